"""Criteria, ratings and other lists laid out to mislead the reader, and the pages that ask."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.desk.forms.choices import Choices
from ledger.importing.documents import FILE_KINDS, read_sheets
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.tables import Answers, open_sheets
from tests.acts.conftest import HEAD, PARTY, member
from tests.desk.test_office_files import A, load, score, workbook

LEVELS = [*PARTY_LEVELS.values()]
CRITERIA, RATINGS = "criteria.issue", "party-rating.record-all"
TWO_BLOCKS = [
    ("KẾT QUẢ XẾP LOẠI TỔ CHỨC ĐẢNG NĂM 2024",),
    ("STT", "Tổ chức đảng", "Tự xếp loại", None, None, None, "Cấp ủy cấp trên xếp loại"),
    (None, None, *LEVELS, *LEVELS),
    (1, "Đảng bộ PX01", "x", None, None, None, None, None, "x"),
    (2, "Đảng bộ PX02", None, "x", None, None, None, None, None, "x"),
]


@pytest.fixture
def fill(office):
    """Return a function that fills an act's form from rows, answering its questions in turn."""

    def filled(act, rows, *answers, **more):
        by, place = (PARTY, {}) if act == RATINGS else (HEAD, {"cluster": "C1", "group": "MOI"})
        choices = Choices(office.stand.ledger, by, ACTIONS[act], {"season": "2024", **place})
        typed = [
            (f"ratings.{n}.organisation", c) for n, c in enumerate(choices.names("organisation"))
        ]
        sheets, chosen = open_sheets("bang.xlsx", workbook(*rows, sheet="Bảng", **more)), ()
        for answer in (*answers, None):
            table = read_sheets(
                sheets, FILE_KINDS[act].columns, Answers(chosen=chosen), {}, (2024,)
            )
            form = FILE_KINDS[act].fill(table, choices, typed if act == RATINGS else [])
            chosen += ((table.questions[0].key, answer),) if answer else ()
        table.report_skipped_rows()
        return table, dict(form.typed)

    return filled


def criteria(fields):
    rows = [name.removesuffix("code") for name in fields if name.endswith(".code")]
    return [
        " ".join(fields.get(row + part, "-") for part in ("code", "max", "type")) for row in rows
    ]


def ratings(fields):
    return [level for name, level in fields.items() if name.endswith(".level")]


def offered(table):
    (question,) = table.questions
    return [says for _, says in question.choices]


def test_a_part_whose_name_begins_like_a_total_keeps_its_rows(fill):
    rows = [
        ("STT", "Nội dung tiêu chí", "Điểm chuẩn"),
        ("II", "Xây dựng Đảng, đoàn thể", 20),
        (1, "Xây dựng tổ chức đảng", 12),
        (2, "Tổng hợp, báo cáo", 8),
        ("III", "Công tác thi đua, khen thưởng", 15),
        (1, "Phát động phong trào thi đua", 10),
        (2, "Nhân rộng điển hình tiên tiến", 5),
        (None, "Tổng cộng", 35),
    ]
    table, fields = fill(CRITERIA, rows)
    assert criteria(fields) == [
        "II 20,00 -", "II.1 12,00 graded", "II.2 8,00 graded",
        "III 15,00 -", "III.1 10,00 graded", "III.2 5,00 graded",
    ]  # fmt: skip
    assert table.faults == table.remarks == []


def test_letters_below_numbers_and_rows_below_deductions_keep_their_places(fill):
    rows = [
        ("STT", "Nội dung", "Điểm chuẩn"),
        ("A", "Phần chính", 100),
        ("I", "Chuyên môn", 100),
        (1, "Kế hoạch", 60),
        ("a)", "Lập", 60),
        (None, "Chậm một ngày trừ 1 điểm"),
        (2, "Báo cáo", 40),
        ("a)", "Đúng hạn", 30),
        ("2.1", "Đủ nội dung", 5),
        ("B", "Điểm trừ"),
        (1, "Thủ trưởng bị phê bình", 10),
        ("C", "Khiếu nại kéo dài", -5),
        (None, "Tổng cộng", 100),
    ]
    table, fields = fill(CRITERIA, rows)
    assert criteria(fields) == [
        "A 100,00 -", "A.I 100,00 -", "A.I.1 60,00 -", "A.I.1.a 60,00 graded", "A.I.2 40,00 -",
        "A.I.2.a 30,00 graded", "A.I.2.1 5,00 graded", "B - -", "B.1 10,00 penalty",
        "C 5,00 penalty",
    ]  # fmt: skip
    assert table.remarks == [
        "trang «Bảng», dòng 7: mục A.I.2 in 40,00, các dòng cộng lại là 35,00",
        "trang «Bảng», dòng 13: tổng cộng in 100,00, các dòng cộng lại là 95,00",
        "bỏ qua dòng 6 «Chậm một ngày trừ 1 điểm» của trang «Bảng»: không có số mục và điểm tối đa",
    ]


def test_a_number_used_twice_and_points_without_a_name_are_errors(fill):
    rows = [("STT", "Nội dung", "Điểm chuẩn"), (1, "Thu", 60), (1, "Chi", 30), (2, None, 10)]
    table, fields = fill(CRITERIA, rows)
    assert criteria(fields) == []
    assert [fault.cell for fault in table.faults] == ["A3", "C4"]


def test_two_tables_of_criteria_and_two_columns_of_maxima_are_asked_about(fill):
    draft = [("STT", "Nội dung", "Điểm chuẩn"), ("I", "Thu", 900)]
    table, fields = fill(CRITERIA, draft, "2", Chốt=[draft[0], ("I", "Thu", 1000)])
    assert criteria(fields) == ["I 1000,00 graded"]
    assert "bỏ qua trang «Bảng»" in table.remarks
    rows = [("STT", "Nội dung", "Điểm tối đa", "Điểm chuẩn"), ("I", "Thu", 900, 1000)]
    assert offered(fill(CRITERIA, rows)[0]) == ["cột C «Điểm tối đa»", "cột D «Điểm chuẩn»"]
    assert criteria(fill(CRITERIA, rows, "D")[1]) == ["I 1000,00 graded"]


def test_a_rating_in_words_under_an_unknown_heading_is_a_candidate_too(fill):
    rows = [("Tổ chức đảng", "Xếp loại", "Quận ủy quyết định"), ("Đảng bộ PX01", LEVELS[0], "HTNV")]
    table, fields = fill(RATINGS, rows)
    assert offered(table)[:2] == ["cột B «Xếp loại»", "cột C «Quận ủy quyết định»"]
    assert ratings(fields) == []
    assert ratings(fill(RATINGS, rows, "C")[1]) == ["COMPLETED"]


def test_a_self_rating_alone_is_not_taken_without_a_question(fill):
    table, fields = fill(RATINGS, [row[:6] for row in TWO_BLOCKS])
    assert offered(table) == ["cột C–F «Tự xếp loại»", "không ghi bảng này"]
    assert ratings(fields) == []


def test_zeros_are_no_marks_two_marks_are_an_error_and_counts_are_checks(fill):
    rows = [
        ("Tổ chức đảng", *LEVELS),
        ("Đảng bộ PX01", 0, 1, 0, 0),
        ("Đảng bộ PX02", "x", "x"),
        ("Đảng bộ PX04", None, None, None, "chưa xếp loại"),
        ("Đảng bộ PX05",),
        ("Tổng cộng", 0, 2),
    ]
    table, fields = fill(RATINGS, rows)
    assert ratings(fields) == ["GOOD"]
    assert [fault.cell for fault in table.faults] == ["C3", "E4"]
    assert table.remarks == [
        f"trang «Bảng», dòng 6: «{LEVELS[1]}» in 2, các dòng cộng lại là 1",
        "bỏ qua dòng 5 «Đảng bộ PX05» của trang «Bảng»: không ghi mức xếp loại",
    ]


def test_a_header_printed_again_is_left_out_and_one_in_another_order_ends_the_reading(fill):
    head = ("Tổ chức đảng", *LEVELS)
    rows = [head, ("Đảng bộ PX01", "x"), head, ("Đảng bộ PX02", None, "x")]
    table, fields = fill(RATINGS, [*rows, (head[0], *LEVELS[::-1]), ("Đảng bộ PX04", "x")])
    assert ratings(fields) == ["EXCELLENT", "GOOD"]
    assert [fault.line for fault in table.faults] == [5]


def test_the_only_ratings_of_a_list_are_confirmed_if_their_heading_is_unknown(fill):
    rows = [("Tổ chức đảng", "Xếp loại", "Năm trước"), ("Đảng bộ PX01", None, LEVELS[0])]
    assert offered(fill(RATINGS, rows)[0]) == ["cột C «Năm trước»", "không ghi bảng này"]


def answer(browser, page, value):
    assert not page.main.all("button", value="fill")
    name = page.main.one("input", type="radio", value=value).attributes["name"]
    return browser.send(page.response.url.path, **{name: value})


def test_the_page_asks_which_block_of_ratings_counts(at_desk):
    party = at_desk(PARTY.person)
    page = load(party, "BTC:PARTY_ORG_COMMITTEE", RATINGS, workbook(*TWO_BLOCKS), season="2024")
    assert "cột G–J «Cấp ủy cấp trên xếp loại»" in page.main.text
    form = party.send(answer(party, page, "G").response.url.path, _do="fill")
    chosen = [o.attributes["value"] for o in form.main.all("option") if "selected" in o.attributes]
    assert [level for level in chosen if level in PARTY_LEVELS] == ["COMPLETED", "NOT_COMPLETED"]


@pytest.mark.resting
def test_a_column_of_another_year_makes_way_for_one_with_an_unknown_heading(at_desk):
    party = at_desk(PARTY.person)
    rows = [
        ("Đơn vị", "Xếp loại 2023", "KQ năm nay"),
        (A, "Không hoàn thành nhiệm vụ", "Hoàn thành nhiệm vụ"),
    ]
    page = load(party, "BTC:PARTY_ORG_COMMITTEE", RATINGS, workbook(*rows), season="2024")
    year = page.main.one("input", type="radio", value="co").attributes["name"]
    page = party.send(page.response.url.path, **{year: "khong"})
    assert "chọn lại ở đầu cột" in page.main.text
    new = page.main.all("select")[2].attributes["name"]
    page = party.send(page.response.url.path, **{new: "Xếp loại"})
    form = party.send(page.response.url.path, _do="fill")
    chosen = [o.attributes["value"] for o in form.main.all("option") if "selected" in o.attributes]
    assert [level for level in chosen if level in PARTY_LEVELS] == ["COMPLETED"]


def test_the_page_asks_about_the_year_and_the_column_before_it_shows_a_total(at_desk):
    unit = at_desk(member(A).person)
    rows = [
        ("BẢNG TỰ CHẤM NĂM 2023",),
        ("Mã", "Điểm đạt", "Phường tự chấm"),
        ("I.1", 400, 380),
        ("I.2", 125, 120),
    ]
    page = score(unit, workbook(*rows))
    assert "Đọc được" not in page.main.text
    page = answer(unit, answer(unit, page, "co"), "C")
    assert "cộng lại 500,00 điểm" in page.main.all("ul", class_="file-sums")[0].all("li")[0].text
    assert page.main.all("button", value="fill")


def test_a_units_form_takes_neither_a_strangers_line_nor_one_of_two_figures(at_desk):
    rows = [
        ("Đơn vị", "Mã tiêu chí", "Điểm tự chấm"),
        (A, "I.1", 380),
        (A, "I.2", 120),
        (A, "I.2", 100),
        ("Phường Lạ", "I.3", 70),
    ]
    says = score(at_desk(member(A).person), workbook(*rows)).main.text
    assert "cộng lại 380,00 điểm" in says
    assert "ô B4: «I.2» đơn vị đã chấm tiêu chí này ở dòng 3" in says

"""Self-scores laid out to mislead the reader. Each is read rightly, asked about, or refused.

The right figures are those of `kept/F00-doi-chung`, 928,50 points in all.
"""

import pytest

from ledger.tables import Answers, open_sheets
from ledger.tables.scores.score_forms import find_self_scores
from tests.desk.test_office_files import workbook
from tests.tables.test_layouts import ISSUED, KNOWN, POINTS

OF_2024 = KNOWN._replace(years=(2024,))
LEAVES = [criterion for criterion in ISSUED if criterion.type]
HEAD = [("UBND PHƯỜNG MẪU HƯNG",), ("BẢNG TỰ CHẤM ĐIỂM THI ĐUA NĂM 2024",)]
OWN = {code: float(points) for code, points in POINTS.items()}
MOST = {c.code: None if c.type == "penalty" else float(c.max) for c in LEAVES}
LOWER = {code: max(points - 2, 0) for code, points in OWN.items()}


def form(headings, *columns, head=HEAD):
    """A printed form with a column for each mapping of points."""
    rows = [(c.code, c.name, *(column.get(c.code) for column in columns)) for c in LEAVES]
    return [*head, ("STT", "Nội dung", *headings), *rows]


def lines(headings, *columns, unit="F00-A"):
    rows = [(unit, c.code, *(column.get(c.code) for column in columns)) for c in LEAVES]
    return [("Mã đơn vị", "Mã tiêu chí", *headings), *rows]


def read(rows, *answers, sheet="Bảng", **more):
    """Read a workbook, and answer its questions in turn."""
    sheets, chosen = open_sheets("diem.xlsx", workbook(*rows, sheet=sheet, **more)), ()
    table = find_self_scores(sheets, OF_2024)
    for answer in answers:
        chosen += ((table.questions[0].key, answer),)
        table = find_self_scores(sheets, OF_2024, Answers(chosen=chosen))
    return table


def points(table, unit="F00-A"):
    assert [str(fault) for fault in table.faults] == []
    rows = [row for row in table.rows if row["unit"] == unit]
    assert len(rows) == len(POINTS)
    return {row["code"]: f"{row['points'] or 0:.2f}" for row in rows}


def offered(table):
    (question,) = table.questions
    return [says for _, says in question.choices]


@pytest.mark.parametrize("layout", [form, lines])
def test_a_column_of_maxima_under_the_heading_of_scores_is_asked_about(layout):
    rows = layout(("Điểm đạt", "Phường tự chấm"), MOST, OWN)
    asked = read(rows)
    assert offered(asked) == ["cột C «Điểm đạt»", "cột D «Phường tự chấm»"]
    assert "«Phường tự chấm» cộng lại 928,50; cột C bằng điểm tối đa" in asked.faults[0].says
    assert asked.rows == ()
    assert points(read(rows, "D")) == POINTS


@pytest.mark.parametrize("layout", [form, lines])
def test_a_heading_that_does_not_say_whose_points_they_are_loses_to_no_guess(layout):
    rows = layout(("Điểm", "Xã đề xuất"), LOWER, OWN)
    assert offered(read(rows)) == ["cột C «Điểm»", "cột D «Xã đề xuất»"]
    assert points(read(rows, "D")) == POINTS


def test_a_reviewers_column_beside_the_self_score_needs_no_question():
    table = read(form(("Điểm tự chấm", "Điểm thẩm định"), OWN, LOWER))
    assert points(table) == POINTS
    assert "bỏ qua cột «Điểm thẩm định»" in table.remarks


def test_a_second_heading_of_scores_over_the_maxima_needs_no_question():
    assert points(read(form(("Điểm đạt", "Điểm tự chấm"), MOST, OWN))) == POINTS


def test_two_years_side_by_side_are_asked_about_by_their_merged_headings():
    rows = form(("Năm 2023", None, "Năm 2024", None), LOWER, {}, OWN, {})
    rows.insert(3, (None, None, "Điểm tự chấm", "Ghi chú", "Điểm tự chấm", "Ghi chú"))
    assert offered(read(rows)) == [
        "cột C «Năm 2023: Điểm tự chấm»",
        "cột E «Năm 2024: Điểm tự chấm»",
    ]
    assert points(read(rows, "E")) == POINTS


def test_one_heading_merged_over_two_columns_of_points_is_asked_about():
    rows = form(("Điểm tự chấm", None), LOWER, OWN)
    rows.insert(3, (None, None, "Giữa năm", "Cả năm"))
    assert offered(read(rows)) == ["cột C «Điểm tự chấm»", "cột D không có tiêu đề"]
    assert points(read(rows, "D")) == POINTS


def test_a_total_that_fits_another_column_is_asked_about():
    rows = [*form(("Điểm tự chấm", "Sửa lại"), LOWER, OWN), ("Tổng điểm tự chấm: 928,5 điểm",)]
    assert "cột C không khớp các dòng tổng" in read(rows).faults[0].says
    assert points(read(rows, "D")) == POINTS


def test_the_only_column_of_points_is_confirmed_if_it_has_the_maxima():
    rows = form(("Điểm",), MOST)
    assert offered(read(rows)) == ["đúng", "không phải"]
    assert [f.says for f in read(rows, "khong").faults] == ["bảng không có cột điểm tự chấm"]
    assert points(read(rows, "co"))["I.1"] == "250.00"


def test_a_self_score_of_full_marks_is_confirmed_and_taken_with_a_warning():
    table = read(form(("Điểm tự chấm",), MOST), "co")
    assert points(table)["I.1"] == "250.00"
    assert any("bằng điểm tối đa ở mọi tiêu chí" in says for says in table.remarks)


@pytest.mark.parametrize(
    "name",
    [
        "Thủ trưởng đơn vị bị phê bình bằng văn bản",
        "Tổng điểm trừ do báo cáo chậm",
        "Nơi nhận báo cáo phản ánh chậm",
    ],
)
def test_a_row_with_points_is_no_signature_and_no_total(name):
    rows = [*form(("Điểm tự chấm",), OWN)[:-1], ("V", "Điểm trừ"), (1, name, -5)]
    assert [(fault.cell, fault.found) for fault in read(rows).faults] == [("B12", name)]


def test_the_day_of_a_signature_in_the_column_of_points_is_named_as_left_out():
    table = read([*form(("Điểm tự chấm",), OWN), (None, None, "Ngày 05 tháng 12 năm 2024")])
    assert points(table) == POINTS
    assert table.remarks[-1].startswith("bỏ qua dòng 12 «Ngày 05 tháng 12 năm 2024»")


def test_a_heading_of_deductions_above_its_criterion_is_a_check():
    rows = form(("Điểm tự chấm",), OWN | {"P.1": -5})
    rows.insert(-1, ("V", "Điểm trừ", -10))
    table = read(rows, "co")
    assert points(table) == POINTS | {"P.1": "-5.00"}
    assert "dòng 11: mục P.1 in -10,00, các dòng cộng lại là -5,00" in table.remarks[-1].replace(
        "−", "-"
    )


def test_sums_of_groups_called_total_and_a_total_over_a_thousand_are_checks():
    rows = [*form(("Điểm tự chấm",), OWN), (None, "Tổng cộng", 1028.5)]
    rows.insert(6, (None, "Cộng", 575.5))
    table = read(rows, "co")
    assert points(table) == POINTS
    assert table.remarks[2:] == [
        "trang «Bảng», dòng 13: tổng cộng in 1.028,50, các dòng cộng lại là 928,50"
    ]


def test_a_bonus_that_differs_between_its_two_columns_is_refused():
    (fault,) = read(form(("Điểm tự chấm", "Điểm thưởng"), OWN, {"IV": 20})).faults
    assert (fault.cell, fault.finding) == ("C10", "«10» khác với «20» ghi ở cùng dòng")


def test_a_second_part_with_its_columns_in_another_order_is_refused():
    rows = form(("Điểm chuẩn", "Điểm tự chấm"), MOST, OWN)
    rows[6:] = [(*row[:2], row[3], row[2]) for row in (rows[2], *rows[6:])]
    table = read(rows)
    assert [fault.line for fault in table.faults] == [7]
    assert "II.2" not in table.rows_by("code")


def test_a_form_on_another_scale_is_warned_of():
    table = read(form(("Điểm chuẩn", "Điểm tự chấm"), MOST | {"I.1": 300}, OWN))
    assert "dòng 4: điểm tối đa in 300,00, đã ban hành 250,00" in table.remarks[-1]


def test_a_decimal_comma_without_quotes_does_not_cut_the_points_of_a_form():
    text = "UBND phường Mẫu Hưng\nMục,Nội dung,Điểm tự chấm\nI.1,Thu ngân sách trên địa bàn,240,5\n"
    (fault,) = find_self_scores(open_sheets("diem.csv", text.encode()), KNOWN).faults
    assert (fault.line, fault.says[:6]) == (3, "có 4 ô")


def test_last_years_sheet_in_the_same_workbook_is_asked_about_and_can_be_left_out():
    old = form(("Điểm tự chấm",), LOWER, head=[HEAD[0], ("BẢNG TỰ CHẤM ĐIỂM NĂM 2023",)])
    new = form(("Điểm tự chấm",), OWN)
    (fault,) = read(old, Sheet2=new).faults
    assert (fault.cell, fault.says) == ("A2", "ghi năm 2023, không phải năm 2024")
    assert points(read(old, "khong", Sheet2=new)) == POINTS


@pytest.mark.parametrize(
    ("title", "asked"),
    [
        ("Mẫu Hưng, ngày 05 tháng 01 năm 2025", False),
        ("(Kèm theo Kế hoạch thi đua năm 2023)", False),
        ("KẾT QUẢ NĂM 2024 SO VỚI NĂM 2023", False),
        ("BẢNG TỰ CHẤM (Năm 2023)", True),
        ("Năm học 2023 - 2024", True),
    ],
)
def test_only_a_title_of_another_year_is_a_question(title, asked):
    rows = form(("Điểm tự chấm",), OWN, head=[HEAD[0], (title,)])
    assert bool(read(rows).questions) == asked


def test_a_copied_sheet_whose_head_names_another_unit_than_its_tab_is_asked_about():
    rows = form(("Điểm tự chấm",), OWN)
    assert offered(read(rows, sheet="Mẫu Thịnh")) == [*KNOWN.units.values()]
    assert points(read(rows, "F00-B", sheet="Mẫu Thịnh"), "F00-B") == POINTS


def test_groups_and_totals_between_lines_are_checks():
    rows = [
        *lines(("Điểm tự chấm",), OWN),
        ("F00-A", "I", 575.5),
        ("F00-A", "II", 240),
        ("Cộng phường Mẫu Hưng", None, 928.5),
        *lines(("Điểm tự chấm",), LOWER, unit="F00-B")[1:],
        ("F00-B", "Tổng cộng", 900),
        ("Tổng cộng", None, 1843),
    ]
    table = read(rows, "co")
    assert points(table) == POINTS
    assert table.remarks[1:] == [
        "trang «Bảng», dòng 11: mục II in 240,00, các dòng cộng lại là 245,00",
        "trang «Bảng», dòng 21: tổng cộng in 900,00, các dòng cộng lại là 914,50",
    ]


def test_a_line_without_its_unit_is_no_signature():
    rows = lines(("Điểm tự chấm", "Ghi chú"), OWN, {})
    rows[-1] = (None, "P.1", -5, "Thủ trưởng bị phê bình")
    assert [(fault.cell, fault.says) for fault in read(rows).faults] == [("A9", "để trống")]


def test_a_deduction_in_a_column_beside_the_lines_is_not_read_as_none():
    (fault,) = read(lines(("Điểm tự chấm", "Điểm trừ"), OWN | {"P.1": None}, {"P.1": 5})).faults
    assert (fault.cell, fault.finding) == ("D9", "«5» chưa có trong điểm tự chấm của dòng này")


def test_figures_under_no_heading_and_above_the_header_are_asked_about():
    table = read([("F00-B", "I.1", 200), *lines(("Điểm tự chấm", "Ghi chú"), OWN, {}, LOWER)])
    assert [fault.says for fault in table.faults if fault.question] == [
        "cột E không có tiêu đề có số liệu chưa được đọc",
        "có nội dung nhưng chưa được đọc",
    ]
    assert table.remarks == [
        "bỏ qua cột E (không có tiêu đề)",
        "bỏ qua dòng 1 «F00-B I.1 200» của trang «Bảng»: ở trên dòng tiêu đề",
    ]


def test_a_summary_without_names_of_criteria_does_not_hide_the_sheets_after_it():
    first, second = (form([name], OWN, head=()) for name in KNOWN.units.values())
    nameless = [("STT", KNOWN.units["F00-A"]), (9, 240)]
    table = read(first, "khong", nameless=nameless, second=second)
    assert points(table, "F00-A") == points(table, "F00-B") == POINTS
    assert not table.readable

"""What was read lies beside the file, and its sender overrules it there, without scripts."""

from decimal import Decimal

import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import Layer
from ledger.importing.enrolment.unit_list import read_unit_list
from ledger.tables.answers import Preview, parse_answers
from tests.acts.conftest import HEAD, STANDING, member
from tests.desk.test_office_files import PRINTED, A, load, score, workbook
from tests.pages.clerk import Clerk

SOUND = [(*row[:3], 575, *row[4:]) if row[0] == "I" else row for row in PRINTED]
LINES = (
    ("I.1", 400, 380, 370), ("I.2", 125, 120, 125), ("I.3", 75, 75, 70), ("II.1", 180, 170, 160),
    ("II.4", 20, 20, 20), ("III.1", 150, 140, 150), ("V.1", 50, 10, None), ("P.1", 30, None, 5),
)  # fmt: skip
PLACE = {"season": "2024", "cluster": "C1"}


@pytest.fixture
def unit(at_desk):
    return at_desk(member(A).person)


class Previewing(Clerk):
    def __init__(self, browser, page):
        self.client, self.page = browser.client, page

    def rule(self, button="Đọc lại", **rulings):
        typed = {self.named(f"-{at.lstrip('_')}")[-1]: says for at, says in rulings.items()}
        is_asked = "Trả lời và đọc lại" in self.page.main.text
        return self.press("Trả lời" if is_asked else button, typed)

    def answer(self, begins):
        (field,) = (
            a.one("input") for a in self.page.main.all("label") if a.text.startswith(begins)
        )
        return self.press("Trả lời", {field.attributes["name"]: field.attributes["value"]})

    def taken(self):
        return {
            one.attributes["name"].rpartition("-")[2]: one.all("option")[0].text
            for one in self.page.main.all("select")
        }


def changed(name, points):
    return [(*row[:3], points, *row[4:]) if row[1:2] == (name,) else row for row in SOUND]


def test_each_column_and_row_says_what_it_is_and_a_cell_what_is_recorded(unit):
    seen = Previewing(unit, score(unit, workbook(*SOUND)))
    assert [seen.taken()[at] for at in ("D", "1", "4", "5", "6", "7", "16")] == [
        "Điểm tự chấm", "Bỏ qua", "Tiêu đề", "Tổng", "Nhóm", "Dòng", "Bỏ qua",
    ]  # fmt: skip
    assert [one.text for one in seen.page.main.all("ins")] == [
        "ghi: 120",
        "ghi: 75",
        "ghi: 170",
        "ghi: -5",
    ]
    assert "open" not in seen.page.main.one("details", class_="as-read").attributes
    assert seen.press("Đưa vào phiếu").startswith("Kiểm tra")


@pytest.mark.resting
def test_one_slip_is_one_question_at_its_cell_and_can_be_taken_back(unit):
    seen = Previewing(unit, score(unit, workbook(*changed("Tiêu chí I.1", 308))))
    assert "Ô D7 ghi 308 có đúng không?" in seen.page.main.one("legend").text
    assert "Ô D7 ghi 308 có đúng không?" in seen.page.main.one("p", role="alert").text
    assert "Ô D7 là dòng «Tiêu chí I.1», cột «" in seen.page.main.one("fieldset").text
    assert "open" in seen.page.main.all("details", class_="as-read")[0].attributes
    assert not seen.page.main.all("button", value="fill")
    assert "ô D7: «308» sửa thành «380»" in seen.answer("Sửa thành 380")
    assert "942,50 điểm" in seen.press("Đọc lại")
    assert "Ô D7 ghi 308" in seen.rule(D7="308")


@pytest.mark.resting
def test_a_change_is_shown_before_it_goes_into_the_form(unit):
    seen = Previewing(unit, score(unit, workbook(*SOUND)))
    assert "sửa thành «(trống)»" in seen.rule("Đưa vào phiếu", G7="")
    assert "sửa thành" not in seen.press("Bỏ mọi chỗ sửa")


def test_a_row_in_other_words_is_given_its_criterion_and_a_stray_one_is_left_out(unit):
    rows = [(None, "Việc khác", None, 75) if row[0] == 3 else row for row in SOUND]
    seen = Previewing(unit, score(unit, workbook(*rows, (None, "Nháp", None, 9))))
    seen.rule(_9="Dòng", _17="Bỏ qua")
    says = seen.answer("I.3")
    assert ("8 trên 8 tiêu chí, cộng lại 942,50" in says, "không dùng được" in says) == (
        True,
        False,
    )


@pytest.mark.resting
def test_criteria_under_unknown_headings_are_named_and_held_against_the_scale(at_desk):
    head = at_desk(HEAD.person)
    rows = ("Ký hiệu", "Việc", "Mức"), (1, "Thu", 400), (2, "Chi", 350), (3, "Số hóa", 2501)
    seen = Previewing(
        head, load(head, f"{HEAD.body}:HEAD", "criteria.issue", workbook(*rows), **PLACE)
    )
    assert "thang điểm là 1.000,00. Ô C4 ghi 2501" in seen.rule(
        A="Mục", B="Nội dung", C="Điểm tối đa"
    )
    assert "cộng lại 1.000,00 điểm" in seen.answer("Sửa thành 250")


@pytest.mark.resting
def test_a_long_table_is_shown_in_parts(unit):
    seen = Previewing(unit, score(unit, workbook(*SOUND, *[("Ghi thêm",)] * 300)))
    seen.rule(G7="Đã có số liệu")
    assert "316" not in seen.taken()
    assert "«Đã có số liệu»" in seen.press("301–316")
    assert ("316" in seen.taken(), "7" in seen.taken()) == (True, False)


def test_a_summary_gives_the_self_score_of_each_unit_and_asks_about_an_unknown_one(at_desk):
    clerk = at_desk(STANDING.person)
    rows = [(code, f"Tiêu chí {code}", *figures) for code, *figures in LINES]
    book = workbook(("TT", "Nội dung", "Điểm chuẩn", f"Phường {A}", "P. Bốn"), *rows)
    seen = Previewing(
        clerk, load(clerk, "PNV:STANDING_BODY", "cluster.submit-scores", book, **PLACE)
    )
    says = seen.answer("Phường PX04")
    assert f"{A}: 8 trên 8 tiêu chí, cộng lại 915,00" in says
    assert "PX04: 8 trên 8 tiêu chí, cộng lại 890,00" in says
    assert seen.taken()["E"] == "Phường PX04"


@pytest.mark.resting
def test_a_summary_of_the_review_changes_only_the_figures_that_differ(office, at_desk):
    office.reviewing(A)
    head, hat = at_desk(HEAD.person), f"{HEAD.body}:HEAD"
    before = dict(head.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL))
    template = head.client.get(
        f"/desk/{hat}/loads/cluster.adjust", params={"template": "", **PLACE}
    )
    same = Previewing(head, load(head, hat, "cluster.adjust", template.content, **PLACE))
    assert "không phải ghi lại" in same.press("Đọc lại", {same.named("-bang")[0]: "nhap"})
    book = workbook(
        ("TT", "Nội dung", f"Phường {A}"),
        (None, None, "Tự chấm", "Thẩm định"),
        ("I.1", "Tiêu chí I.1", before["I.1"], 301.5),
        ("I.2", "Tiêu chí I.2", before["I.2"], before["I.2"]),
        ("I.3", "Tiêu chí I.3", before["I.3"], None),
    )
    seen = Previewing(head, load(head, hat, "cluster.adjust", book, **PLACE))
    seen.press("Đưa vào phiếu", {"reason": "Theo số liệu quyết toán"})
    seen.record({"documents.0.printed": "Biên bản số 3/BB"})
    after = head.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL)
    assert dict(after) == before | {"I.1": Decimal("301.5")}


@pytest.mark.resting
def test_a_row_that_is_left_out_later_leaves_the_shared_draft_and_another_file_adds_to_it(
    office, at_desk
):
    office.reviewing(A)
    head, hat = at_desk(HEAD.person), f"{HEAD.body}:HEAD"
    before = dict(head.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL))

    def sent(name, *lines):
        book = workbook(
            ("TT", "Nội dung", f"Phường {A}"), *((c, f"Tiêu chí {c}", n) for c, n in lines)
        )
        return Previewing(head, load(head, hat, "cluster.adjust", book, name, **PLACE))

    seen = sent("mot.xlsx", ("I.1", 301), ("I.2", 101))
    preview = seen.page.response.url.path
    seen.press("Đưa vào phiếu", {"reason": "Theo quyết toán"})
    seen.open(preview)
    seen.rule(_3="Bỏ qua")
    seen.press("Đưa vào phiếu")
    (seen := sent("hai.xlsx", ("I.3", 51))).press("Đưa vào phiếu")
    assert "mot.xlsx" in seen.record({"documents.0.printed": "Biên bản số 3/BB"})
    after = head.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL)
    assert dict(after) == before | {"I.1": 301, "I.3": 51}


def test_a_typed_line_that_a_file_removed_comes_back_when_the_files_row_is_left_out(
    office, at_desk
):
    office.reviewing(A)
    before = dict(office.card(A).figures(Layer.COUNCIL))
    head = at_desk(HEAD.person)
    sheet = f"/desk/{HEAD.body}:HEAD/seasons/2024/clusters/C1/review?criterion=I.2"
    typing = Previewing(head, head.read(sheet))
    (points_field,) = typing.named(".points")
    typing.press("Lưu", {points_field: "60", points_field.replace("points", "reason"): "Nộp muộn"})
    seen = review(
        at_desk, ("TT", "Nội dung", f"Phường {A}"),
        ("I.1", "Tiêu chí I.1", 301), ("I.2", "Tiêu chí I.2", before["I.2"]),
    )  # fmt: skip
    preview = seen.page.response.url.path
    seen.press("Đưa vào phiếu", {"reason": "Theo quyết toán"})
    assert "Nộp muộn" not in head.read(sheet).response.text
    seen.open(preview)
    seen.rule(_3="Bỏ qua")
    seen.press("Đưa vào phiếu")
    seen.record({"documents.0.printed": "Biên bản số 3/BB"})
    assert dict(office.card(A).figures(Layer.COUNCIL)) == before | {"I.1": 301, "I.2": 60}


def test_a_unit_that_is_left_out_still_begins_its_cluster_and_doubtful_cells_are_asked_about():
    def read(*rows, **said):
        raw, preview = workbook(("Tên đơn vị", "Cụm"), *rows), Preview()
        return read_unit_list("a", raw, parse_answers(said, preview)), *preview.sheets.values()

    rows = ("Xã An", "Cụm 1"), ("Xã Cao", "Cụm 2"), ("Xã Dài", None)
    table, _ = read(*rows, **{f"{read(*rows)[1].grid.key}3": "out"})
    assert [(row["unit"], row["cluster"]) for row in table.rows] == [rows[0], ("Xã Dài", "Cụm 2")]
    for cell in "Trường THCS\nTrường Chinh", "Phòng Nội vụ, Tư pháp, Y tế":
        assert len(read((cell, "Cụm 1"))[0].questions) == 1


def review(at_desk, *rows):
    head = at_desk(HEAD.person)
    return Previewing(
        head, load(head, f"{HEAD.body}:HEAD", "cluster.adjust", workbook(*rows), **PLACE)
    )


@pytest.mark.parametrize(
    "header",
    [
        [("TT", "Nội dung", f"Phường {A}"), (None, None, "Tự chấm", "Điểm trừ")],
        [("TT", "Nội dung", f"Phường {A} (tự chấm)", f"Phường {A} (chênh lệch)")],
        [("BẢNG ĐIỂM TỰ CHẤM",), ("TT", "Nội dung", "Điểm chuẩn", f"Phường {A}")],
    ],
)
def test_a_column_that_is_called_something_else_is_not_taken_for_the_review(
    office, at_desk, header
):
    office.reviewing(A)
    seen = review(at_desk, *header, ("I.1", "Tiêu chí I.1", 400, 2))
    assert "Cột nào là điểm rà soát" in seen.page.main.one("legend").text
    assert not seen.page.main.all("button", value="fill")


def test_a_column_in_words_is_read_and_is_not_displaced_by_a_ruling(office, at_desk):
    office.reviewing(A)
    seen = review(
        at_desk, ("TT", "Nội dung", f"Phường {A}", "Tổng"), ("I.1", "Tiêu chí I.1", "không", 7)
    )
    assert seen.taken()["C"] == f"Phường {A}"
    assert "Cột nào là điểm rà soát" in seen.rule(D=f"Phường {A}")


@pytest.mark.resting
def test_a_review_opens_the_card_unless_that_is_open(office, at_desk):
    office.submitted(A)
    seen = review(at_desk, ("TT", "Nội dung", f"Phường {A}"), ("I.1", "Tiêu chí I.1", 301))
    preview, paper = seen.page.response.url.path, {seen.named("van-ban")[0]: "Biên bản số 3/BB"}
    assert "2 sự kiện sau" in seen.press("Đưa vào phiếu", {"reason": "Theo quyết toán", **paper})
    office.put("scorecard.open-review", HEAD, **office.of(A))
    assert "1 mục khác với sổ" in seen.open(preview)
    assert "1 sự kiện sau" in seen.press("Đưa vào phiếu")


def test_a_dash_in_a_review_changes_no_figure(office, at_desk):
    office.reviewing(A)
    lines = ("I.1", "Tiêu chí I.1", 301), ("I.2", "Tiêu chí I.2", "-")
    seen = review(at_desk, ("TT", "Nội dung", f"Phường {A}"), *lines)
    assert "1 mục khác với sổ" in seen.page.main.text

"""Where a table is in doubt, its preview asks a question that can be answered there."""

from tests.acts.conftest import HEAD, STANDING
from tests.desk.test_office_files import A, load, workbook
from tests.desk.test_preview import PLACE
from tests.tables.test_word_tables import word


def test_the_unit_of_the_only_form_is_asked_for_beside_other_tables(at_desk):
    clerk = at_desk(STANDING.person)
    form = [("TT", "Nội dung", "Điểm tự chấm"), ("I.1", "Tiêu chí I.1", "380")]
    paper = word([("Xã", "Số điểm"), ("An", "9")], "Phụ lục", form)
    page = load(clerk, "PNV:STANDING_BODY", "cluster.submit-scores", paper, "a.docx", **PLACE)
    of_other_table, of_unit = page.main.all("legend")
    assert "đơn vị nào?" in of_unit.text
    assert "Có đọc a.docx" in of_other_table.text


def test_a_ranking_of_units_is_named_as_a_summary(at_desk):
    book = workbook(("Thứ hạng", "Đơn vị", "Điểm đạt được"), (1, f"Phường {A}", 82.78))
    page = load(
        at_desk(STANDING.person), "PNV:STANDING_BODY", "cluster.submit-scores", book, **PLACE
    )
    assert "là bảng tổng hợp" in page.main.text


def test_an_error_shows_a_line_break_as_a_blank_and_no_figure_as_recorded(at_desk):
    book = workbook(("STT", "Nội dung", "Điểm chuẩn"), (1, "Thi", "8 điểm/giải\n6 điểm/giải"))
    page = load(at_desk(HEAD.person), f"{HEAD.body}:HEAD", "criteria.issue", book, **PLACE)
    assert "«8 điểm/giải 6 điểm/giải» không phải là số" in page.main.text
    assert not page.main.all("ins")


def test_one_slip_is_one_question_also_where_the_total_leaves_the_bonus_out(at_desk):
    book = workbook(
        ("STT", "Nội dung", "Điểm chuẩn"), ("I", "Kinh tế", 600), (1, "Thu", 350), (2, "Chi", 520),
        ("II", "Xã hội", 400), ("III", "Điểm thưởng", 50), (None, "Tổng cộng", 1000),
    )  # fmt: skip
    page = load(at_desk(HEAD.person), f"{HEAD.body}:HEAD", "criteria.issue", book, **PLACE)
    (question,) = (one for one in page.main.all("legend") if "cộng lại" in one.text)
    assert "Ô C4 ghi 520" in question.text

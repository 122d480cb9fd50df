"""Struck, hidden and merged cells, other years, doubtful sums and near names are never guessed."""

import io
import struct

import openpyxl
import pytest
from openpyxl.styles import Font

from ledger.importing.documents import FILE_KINDS, read_sheets
from ledger.importing.season_files.summary_comparison import compare_summary
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.tables import Answers, open_sheets
from ledger.tables.files.sheets import SheetMarks
from ledger.tables.scores.score_forms import find_self_scores
from tests.acts.conftest import CRITERIA as ISSUED
from tests.acts.conftest import OFFICE, member
from tests.acts.conftest import OWN as SENT
from tests.desk.test_lasting_drafts import reissue
from tests.desk.test_lists_accounted_for import UNITS, reprimands
from tests.desk.test_misleading_files import (  # noqa: F401 — `fill` is a fixture
    CRITERIA,
    RATINGS,
    answer,
    criteria,
    fill,
    ratings,
)
from tests.desk.test_office_files import into_form, score, workbook
from tests.desk.test_recording import confirm
from tests.tables.proposal_lists import read_proposals
from tests.tables.test_layouts import POINTS
from tests.tables.test_misleading import LOWER, OF_2024, OWN, form, lines, offered, points, read
from tests.tables.test_shown_cells import changed, container, ods

SCORE = "Điểm tự chấm"


def marked(rows, struck="", hidden=None, merged=""):
    book = openpyxl.Workbook()
    sheet = book.active
    for row in rows:
        sheet.append(row)
    if struck:
        sheet[struck].font = Font(strike=True)
    if hidden:
        of = sheet.row_dimensions if isinstance(hidden, int) else sheet.column_dimensions
        of[hidden].hidden = True
    if merged:
        sheet.merge_cells(merged)
    book.save(written := io.BytesIO())
    return open_sheets("bang.xlsx", written.getvalue())


def scores(sheets, chosen=None):
    table = find_self_scores(sheets, OF_2024)
    if chosen is None:
        return table
    return find_self_scores(sheets, OF_2024, Answers(chosen=((table.questions[0].key, chosen),)))


@pytest.mark.parametrize("mark", [{"struck": "C10"}, {"hidden": 10}])
def test_a_struck_or_hidden_row_counts_only_if_a_person_says_so(mark):
    sheets = marked(form((SCORE,), OWN), **mark)
    assert offered(scores(sheets)) == ["vẫn đọc", "không đọc"]
    assert points(scores(sheets, "co")) == POINTS
    without = scores(sheets, "khong")
    assert points(without) == POINTS | {"IV": "0.00"}
    assert any(says.startswith("bỏ qua dòng 10 «IV") for says in without.remarks)


def test_a_struck_row_of_a_list_is_left_out_of_its_form():
    sheets = marked([("Số văn bản", "Đơn vị"), ("45/UBND", "A"), ("46/UBND", "B")], struck="A2")
    columns = FILE_KINDS["reprimand.forward"].columns
    (question,) = read_sheets(sheets, columns, Answers(), {}).questions
    table = read_sheets(sheets, columns, Answers(chosen=((question.key, "khong"),)), {})
    assert [row.text("printed") for row in table.rows(table.parts[0])] == ["46/UBND"]


def test_xls_and_ods_tell_what_is_struck_or_hidden():
    def part(kind, *records):
        records = ((0x809, struct.pack("<2H12x", 0x600, kind)), *records, (0x0A, b""))
        return b"".join(struct.pack("<2H", one, len(data)) + data for one, data in records)

    looks = [(0x31, struct.pack("<2H12x", 200, flags)) for flags in (0, 0, 0, 0, 8)]
    looks += [(0xE0, struct.pack("<H18x", font)) for font in (0, 5)]
    listed = (0x85, struct.pack("<I2x2B", len(part(5, *looks)) + 13, 1, 0) + b"S")
    hidden = [(0x7D, struct.pack("<6H", 0, 0, 0, 0, 1, 0)), (0x208, struct.pack("<H10xI", 2, 0x20))]
    cells = [(0x203, struct.pack("<3Hd", n, 0, n == 1, 5)) for n in range(3)]
    xls = container("Workbook", part(5, *looks, listed) + part(0x10, *hidden, *cells))
    number = 'office:value-type="float" office:value="5"'
    style = b'<text:style text:name="s"><text:x text:text-line-through-style="solid"/></text:style>'
    row = b"<table:table-row><table:table-cell last"
    saved = changed(
        ods((number, "5"), (f'{number} table:style-name="s"', "5"), (f"last {number}", "5")),
        (b"<office:body>", style + b"<office:body>"),
        (b'name="S">', b'name="S"><table:table-column table:visibility="collapse"/>'),
        (row, b'<table:table-row table:visibility="filter"><table:table-cell'),
    )
    for raw in (xls, saved):
        assert open_sheets("bang", raw).sheets[0].marks == SheetMarks({2}, {3}, {0})


def test_a_hidden_column_of_scores_does_not_win_over_the_one_that_people_see():
    sheets = marked(form((SCORE, "Điểm chính thức"), LOWER, OWN), hidden="C")
    assert points(scores(sheets, "D")) == POINTS


def test_a_unit_merged_down_over_its_lines_is_that_of_each():
    assert points(scores(marked(lines((SCORE,), OWN), merged="A2:A9"))) == POINTS


def test_a_heading_may_name_its_year_and_another_year_is_asked_about():
    assert points(read(form((f"{SCORE} năm 2024",), OWN))) == POINTS
    assert offered(read(form((f"{SCORE} (năm 2023)",), OWN)))[0] == "dùng cho năm 2024"
    assert points(read(form((f"{SCORE} năm 2023", "Năm 2024"), LOWER, OWN), "D")) == POINTS


@pytest.mark.parametrize("years", [(2024, 2023), (2023, 2024)])
def test_of_two_tables_on_a_sheet_only_the_seasons_is_read(years):
    of = {2024: OWN, 2023: LOWER}
    titles = {year: [(f"Kết quả năm {year}",)] for year in years}
    rows = [row for year in years for row in form((SCORE,), of[year], head=titles[year])]
    assert points(read(rows, "khong", sheet="Mẫu Hưng")) == POINTS


@pytest.mark.parametrize(
    "rows",
    [
        [*form((SCORE,), OWN), (None, "Tổng cộng", 923.5)],
        [*lines((SCORE,), OWN), ("F00-A", "I", 570)],
        form(("Điểm tối đa", SCORE), dict.fromkeys(OWN, 300), OWN),
    ],
)
def test_scores_that_the_sheet_itself_contradicts_are_confirmed_before_they_are_recorded(rows):
    assert offered(read(rows)) == ["đúng", "không phải"]
    assert [fault.says for fault in read(rows, "khong").faults] == ["điểm tự chấm chưa đúng"]
    assert points(read(rows, "co")) == POINTS


def test_a_total_that_agrees_outweighs_a_groups_sum_that_does_not():
    rows = [*lines((SCORE,), OWN), ("F00-A", "I", 570), ("F00-A", "Tổng cộng", 928.5)]
    assert points(read(rows)) == POINTS


def test_a_line_whose_number_is_another_criterions_is_remarked_on():
    rows = form((SCORE,), OWN)
    rows[3] = ("I.2", *rows[3][1:])
    assert any("ghi mục I.2, đọc theo tên là tiêu chí I.1" in says for says in read(rows).remarks)


def test_a_near_name_is_taken_once_a_person_confirms_it():
    rows = lines((SCORE,), OWN, unit="Phường Mẫu Hung")
    assert points(read(rows, "F00-A")) == POINTS
    refused = read(rows, "khong")
    assert (len(refused.faults), refused.questions) == (len(OWN), ())
    sheets = open_sheets("ds.csv", "Tên tập thể;Danh hiệu\nTrường THCS Mầu 08;Giấy khen".encode())
    (fault,) = read_proposals(sheets, UNITS).faults
    confirmed = read_proposals(sheets, UNITS, Answers(chosen=((fault.question, "B"),)))
    assert [one.unit for one in confirmed.proposals] == ["B"]


def test_the_page_asks_about_a_near_name_and_records_the_chosen_unit(at_desk):
    clerk = at_desk(OFFICE.person)
    page = reprimands(clerk, ("45/UBND", "05/11/2024", "Phê bình", "Các phường PX01, Phường PX002"))
    confirm(clerk, into_form(clerk, answer(clerk, page, "PX02")))
    assert clerk.ledger.journal.at(clerk.recorded).facts.documents[0].units == ("PX01", "PX02")


def test_lists_take_figures_as_numbers_a_minus_as_a_penalty_and_say_their_year(fill, office):  # noqa: F811
    rows = [("STT", "Nội dung", "Điểm chuẩn"), (1, "Điểm cộng, điểm trừ"), (1.1, "Khen", 5)]
    _, fields = fill(CRITERIA, [*rows, (1.2, "Phê bình", -5)])
    assert criteria(fields)[1:] == ["1.1 5,00 bonus", "1.2 5,00 penalty"]
    rows = [("Tổ chức đảng", "Xếp loại năm 2023", "Năm 2024")]
    _, fields = fill(
        RATINGS, [*rows, ("Đảng bộ PX001", PARTY_LEVELS["GOOD"], "Không HTNV")], "C", "DB-PX01"
    )
    assert ratings(fields) == ["NOT_COMPLETED"]
    book = workbook(("TỔNG HỢP NĂM 2023",), ("Đơn vị", "Tự chấm", "Hạng"), ("PX01", 900, 1))
    assert "ghi năm 2023" in compare_summary(office.stand.ledger, "2024", "C1", "a", book).words()


def test_a_file_with_a_line_that_was_issued_after_the_card_was_sent_is_not_called_known(
    office, at_desk
):
    office.submitted("PX01")
    reissue(office, [*ISSUED, ISSUED[-1] | {"code": "P.2", "name": "Nộp muộn"}])
    rows = [(code, float(points)) for code, points in (SENT | {"P.2": "-5"}).items()]
    page = score(at_desk(member("PX01").person), workbook(("Mã", SCORE), *rows))
    assert "không phải ghi lại" not in page.main.text
    assert "cộng lại 942,50" in page.main.text

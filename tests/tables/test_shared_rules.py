"""What holds for every kind of table: unread columns, shorthand, unusable cells, partial names."""

from decimal import Decimal
from types import SimpleNamespace

import pytest

from ledger.acts.act import ACTIONS
from ledger.importing.documents import FILE_KINDS, FilledForm, ratings, reprimands, results
from ledger.importing.documents.row_limits import check_row_limits
from ledger.importing.documents.scores import cards
from ledger.importing.enrolment.unit_list import read_unit_list
from ledger.importing.season_files.files import UNITS
from ledger.importing.season_files.printed_criteria import (
    COLUMNS,
    codes_lacking_column,
    criteria_rows,
    read_criteria,
)
from ledger.tables import Answers, Sheet, SheetRow, Sheets, read_table
from ledger.tables.answers import Preview
from ledger.tables.overruling import apply_rulings
from ledger.tables.scores.printed_sums import is_warning
from ledger.tables.table import ask_for_missing, read_sheets
from tests.tables.generated.drafts import Item
from tests.tables.generated.verdicts import season_of
from tests.tables.proposal_lists import read_proposals

NAMES = {"A": "UBND phường Mẫu A", "B": "UBND phường Mẫu B"}
TITLE, MERIT = "Tập thể lao động xuất sắc", "Bằng khen của Bộ Văn hóa, Thể thao và Du lịch"
FIRST, SECOND = (f"Quyết định số {n}/QĐ-UBND ngày 10/01/2023" for n in (12, 77))
HEAD = ("Tên tập thể", "Năm", "Danh hiệu thi đua", "Quyết định")


def sheets(*tables):
    rows = ([SheetRow(*row) for row in enumerate(table, 1)] for table in tables)
    return Sheets("tep.docx", tuple(Sheet(f"Bảng {n}", own) for n, own in enumerate(rows, 1)))


def earlier(*tables, chosen=()):
    """Return unit, year, name and decision of each result that goes into the form, and the errors."""
    answers = Answers(chosen=chosen, preview=Preview())
    table = read_sheets(apply_rulings(sheets(*tables), answers), results.COLUMNS, answers, {})
    ask_for_missing(table)
    new = SimpleNamespace(add_row=lambda *_: True)
    choices = SimpleNamespace(names=lambda _: NAMES, result_list=lambda: new)
    typed = dict(results.fill(table, choices, []).typed)
    rows = [name.removesuffix("kind") for name in typed if name.endswith("kind")]
    parts = ("unit", "year", "name", "document.printed")
    return [tuple(typed.get(row + part) for part in parts) for row in rows], table.faults


@pytest.mark.parametrize("ditto", ["-nt-", "nt", "NT.", "Như trên", '"', "-//-"])
def test_as_above_means_the_cell_above_and_is_an_error_without_one(ditto):
    first, second = ("A", "2022", TITLE, FIRST), ("B", ditto, ditto, ditto)
    assert earlier([HEAD, first, second]) == ([first, ("B", *first[1:])], [])
    lines, faults = earlier([HEAD, second, first])
    assert (lines, [fault.cell for fault in faults]) == ([first], ["B2", "C2", "D2"])


def test_shorthand_is_read_in_season_files_and_lists_of_units_but_a_code_stays_a_code():
    text = "unit;name;cluster;from;to\nA;Một;C;2024-01-01;-\nNT;Hai;-nt-;nt;không\n"
    table = read_table(UNITS, text.encode())
    assert not table.faults
    assert table.rows[1].cells == {**table.rows[0].cells, "unit": "NT", "name": "Hai"}
    text = "Đơn vị;Khối;Chi bộ\nXã Một;Khối xã;Không có\nXã Hai;nt;-\n"
    rows = read_unit_list("ds.csv", text.encode(), Answers()).rows
    assert [(row["cluster"], row["party"]) for row in rows] == [("Khối xã", None)] * 2


@pytest.mark.parametrize("none", ["-", "0", "Chưa có", "Không có.", "Ko", "N/A", "…"])
def test_none_is_no_award(none):
    lines, faults = earlier([HEAD, ("A", 2022, none, none)])
    assert lines in ([], [("A", "2022", None, None)])
    assert not faults


@pytest.mark.parametrize("between", ["; ", ", ", "\n", " và ", ";\n- "])
def test_several_results_in_a_cell_go_with_their_decisions(between):
    row = ("A", 2022, TITLE + between + MERIT, FIRST + between + SECOND)
    assert earlier([HEAD, row]) == ([("A", "2022", TITLE, FIRST), ("A", "2022", MERIT, SECOND)], [])


def test_titles_and_awards_are_both_read_and_a_column_of_other_results_is_asked_about():
    rows = [("A", 2022, TITLE, FIRST, "Không"), ("A", 2022, "", SECOND, MERIT)]
    both = [("A", "2022", TITLE, FIRST), ("A", "2022", MERIT, SECOND)], []
    assert earlier([(*HEAD, "Hình thức khen thưởng"), *rows]) == both
    unknown = [(*HEAD, "Được tặng"), *rows]
    (fault,) = earlier(unknown)[1]
    assert earlier(unknown, chosen=((fault.question, "award"),)) == both


def test_unread_figures_are_a_question_on_a_page_and_in_a_command():
    raw = "STT;unit;name;cluster;from;to;Điện thoại;Đợt\n1;A;Một;C;2024-01-01;;0912;2\n".encode()
    (question,) = read_table(UNITS, raw, answers=Answers(preview=Preview())).questions
    assert "«Đợt»" in question.asks
    assert read_table(UNITS, raw).questions == (question,)
    assert read_table(UNITS, raw, answers=Answers(chosen=((question.key, "khong"),))).faults == []


@pytest.mark.parametrize("cell", ["#N/A", "Giấy\u202c khen", "a" * 4001], ids=len)
@pytest.mark.parametrize("at", range(4))
def test_a_cell_that_cannot_be_used_stops_its_row(cell, at):
    row = ("A", "2022", TITLE, FIRST)
    lines, (fault,) = earlier([HEAD, (*row[:at], cell, *row[at + 1 :]), row])
    assert (lines, fault.cell) == ([row], f"{'ABCD'[at]}2")


def test_a_day_that_cannot_be_read_stops_its_row():
    row = ("A", "2022", TITLE, FIRST)
    lines, (fault,) = earlier([(*HEAD, "Ngày ký"), ("B", *row[1:], "31/02/2023"), (*row, "-")])
    assert (lines, fault.cell) == ([row], "E2")
    rows = [(f"{n}/UBND-VP", "A", day) for n, day in ((45, "31/02/2024"), (46, "01/03/2024"))]
    listed = sheets([("Số văn bản", "Đơn vị", "Ngày"), *rows])
    table = read_sheets(listed, reprimands.COLUMNS, Answers(), {})
    typed = reprimands.fill(table, season_of(NAMES, ()), []).typed
    assert [value for name, value in typed if name.endswith("document.printed")] == ["46/UBND-VP"]
    assert [fault.cell for fault in table.faults] == ["C2"]


def test_a_dash_in_a_table_of_criteria_is_a_blank():
    head = ("STT", "Nội dung", "Điểm chuẩn", "Thuộc mục", "Người chấm", "Mức trần")
    listed = sheets([head, ("I", "Kinh tế", *"----"), (1, "Thu", 50, "-", "-", "Không")])
    table = read_sheets(listed, COLUMNS, Answers(), {})
    rows = read_criteria(table, criteria_rows(table))
    assert [(r.parent, r.max, r.cap) for r in rows.values()] == [
        ("", "50,00", ""),
        ("I", "50,00", ""),
    ]
    assert (table.faults, codes_lacking_column(rows, "scored_by")) == ([], ["I.1"])


def test_unit_year_and_decision_are_read_above_a_table():
    paper = "Số, ngày, tháng, năm của quyết định; cơ quan ban hành"
    titles = [("Năm", "Danh hiệu thi đua", paper), (2022, TITLE, FIRST)]
    awards = [("2. Khen thưởng",), ("Năm", "Hình thức khen thưởng", paper), (2022, MERIT, SECOND)]
    both = [("A", "2022", TITLE, FIRST), ("A", "2022", MERIT, SECOND)]
    assert earlier([(f"Tên tập thể: {NAMES['A']}",), *titles], awards) == (both, [])
    stranger = [("Tên tập thể: Phường Lạ",), *awards]
    lines, (fault,) = earlier([(NAMES["A"],), *titles], stranger)
    assert (lines, bool(fault.question)) == (both[:1], True)
    head = [("DANH SÁCH KHEN THƯỞNG NĂM 2022",), (f"(Kèm theo {FIRST})",)]
    assert earlier([*head, ("Đơn vị", "Danh hiệu"), ("A", TITLE)]) == (both[:1], [])


@pytest.mark.parametrize(
    "rows",
    [
        [("A", "Bằng khen của Liên đoàn Lao động Thành phố")],
        [("A", "Cờ thi đua của Công an Thành phố")],
        [("A", "Giấy khen của Quận ủy")],
        [("A", "Giấy khen (Công an quận)")],
        [("I. Giấy khen Hội Nông dân",), ("A", "Giấy khen")],
    ],
)
def test_an_award_that_matches_only_in_part_is_a_question(rows):
    file = sheets([("Tên tập thể", "Hình thức khen thưởng"), *rows])
    (fault,) = read_proposals(file, NAMES).faults
    for (answer, _), taken in zip(fault.asked.choices, (1, 0), strict=True):
        read = read_proposals(file, NAMES, Answers(chosen=((fault.question, answer),)))
        assert (len(read.proposals), read.faults) == (taken, [])


@pytest.mark.parametrize(("rows", "is_refused"), [(2000, False), (2001, True)])
def test_more_rows_than_an_act_takes_are_told_before_the_form(rows, is_refused):
    table = read_sheets(sheets([HEAD]), results.COLUMNS, Answers(), {})
    form = FilledForm([(f"lines.{n}.unit", "A") for n in range(rows)])
    check_row_limits(table, form, ACTIONS[results.ACT])
    assert form.is_empty is bool(table.faults) is is_refused


def test_titles_and_awards_are_both_proposed():
    head = ("Tên tập thể", "Danh hiệu thi đua", "Hình thức khen thưởng")
    rows = [("A", "Cờ thi đua Thành phố", "Không"), ("B", "", "Giấy khen"), ("B", "-", "Không")]
    read = read_proposals(sheets([head, *rows]), NAMES)
    assert ([one.level for one in read.proposals], read.faults) == (
        ["CITY_FLAG", "LOCAL_MERIT"],
        [],
    )


def test_words_added_to_a_units_name_are_a_question_on_a_page_and_a_warning_in_a_command():
    rows = [(name, "Giấy khen") for name in ("Phường Mẫu A (Công đoàn)", "Mẫu B (Khối trưởng)")]
    listed = sheets([("Tên tập thể", "Hình thức khen thưởng"), *rows])
    asked = read_proposals(listed, NAMES, Answers(preview=Preview()))
    assert [one.unit for one in asked.proposals] == ["B"]
    assert [fault.asked.choices[0][0] for fault in asked.faults] == ["A"]
    taken = read_proposals(listed, NAMES)
    assert [one.unit for one in taken.proposals] == ["A", "B"]
    assert any(map(is_warning, taken.remarks))


def test_an_earlier_result_of_a_part_of_a_unit_is_not_taken_for_the_units():
    lines, (fault,) = earlier([HEAD, ("Phường Mẫu A (Công đoàn)", "2022", TITLE, FIRST)])
    assert (lines, fault.asked.choices[0][0]) == ([], "A")


def in_form(kind, rows, *ends):
    """Return the values of some fields that a table fills, and the cells with errors."""
    answers = Answers(preview=Preview())
    table = read_sheets(apply_rulings(sheets(rows), answers), kind.columns, answers, {})
    blank = [(f"ratings.{n}.unit", unit) for n, unit in enumerate(NAMES)]
    typed = kind.fill(table, season_of(NAMES, ()), blank).typed
    return [v for name, v in typed if name.endswith(ends)], [f.cell for f in table.faults]


@pytest.mark.parametrize(("again", "kept"), [("HTXSNV", []), ("HTTNV", ["GOOD"])])
def test_an_organisation_with_two_levels_gets_neither(again, kept):
    rows = [("Đơn vị", "Xếp loại"), ("A", "HTTNV"), ("A", again), ("B", "HTNV")]
    assert in_form(FILE_KINDS[ratings.UNIT_RATINGS_ACT], rows, "level") == (
        [*kept, "COMPLETED"],
        ["A3"],
    )


@pytest.mark.parametrize(
    "spoilt",
    [
        [("45/UBND-VP", "A; Công ty Lạ", "")],
        [("45/UBND-VP", "A", ""), ("", "Công ty Lạ", "")],
        [("45/UBND-VP", "A", ""), ("", "#N/A", "")],
        [("45/UBND-VP", "A", "Ch?m n?p")],
    ],
)
def test_a_reprimand_waits_as_a_whole_for_a_cell_that_cannot_be_used(spoilt):
    rows = [("Số văn bản", "Đơn vị", "Trích yếu"), *spoilt, ("46/UBND-VP", "B", "")]
    values, faults = in_form(FILE_KINDS[reprimands.ACT], rows, "document.printed", "units")
    assert (values, len(faults)) == (["46/UBND-VP", "B"], 1)


def test_lost_letters_stop_a_row_of_earlier_years():
    row = ("A", "2022", TITLE, FIRST)
    lines, (fault,) = earlier([HEAD, ("B", "2022", "Gi?y khen", FIRST), row])
    assert (lines, fault.cell) == ([row], "C2")


@pytest.mark.parametrize(
    ("strays", "stopped"),
    [
        ([("#N/A", "II", -2)], ["A"]),
        ([("Công ty Lạ", "II", -2)], ["A"]),
        ([("Công ty Lạ", "I", 90), ("Công ty Lạ", "II", -2)], []),
    ],
)
def test_a_score_without_a_known_unit_stops_the_units_that_it_may_belong_to(strays, stopped):
    items = [Item((1,), "Thu", Decimal(100), "graded", None)]
    items.append(Item((2,), "Nộp chậm", Decimal(10), "penalty", None))
    rows = [("Đơn vị", "Mã tiêu chí", "Điểm tự chấm"), ("A", "I", 90), *strays]
    rows += [("B", "I", 80), ("B", "II", 0)]
    table = read_sheets(sheets(rows), cards.COLUMNS, Answers(), {})
    read = cards.read_cards(table, season_of(NAMES, items), "")
    assert ([*read], [unit for unit in read if read[unit].is_stopped]) == (["A", "B"], stopped)

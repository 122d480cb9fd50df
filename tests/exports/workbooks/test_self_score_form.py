"""The self-scoring form: what it accepts, what it computes, and how it is read back."""

from decimal import Decimal
from io import BytesIO
from pathlib import Path

import openpyxl
import pytest

from ledger.exports.workbooks.rule_formulas import points_formula
from ledger.exports.workbooks.sheet import workbook
from ledger.kernel.refusals import Refused
from ledger.rulebook.formulas import FormulaInput
from ledger.rulebook.leaf import Leaf
from ledger.tables.files.opening import open_sheets
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.score_forms import find_self_scores
from tests.exports.workbooks.form import CRITERIA, FILLED, POINTS, form
from tests.spreadsheet import worked_out

SAVED = Path(__file__).with_name("saved")
"""The form as filled in and saved by LibreOffice."""
OPEN = {"D": "result", "E": "points", "F": "evidence", "G": "note"}


def read(name, content, season="2024", version=2):
    units = {"PA": "UBND phường Mẫu A"}
    issued = ReferenceData(units, lambda _: CRITERIA, season, lambda _: version)
    return find_self_scores(open_sheets(name, content), issued)


def written(entries=None):
    return workbook([form(entries)], form().criteria.as_of)


@pytest.mark.parametrize("name", ["as it was written", *sorted(f.name for f in SAVED.iterdir())])
def test_a_form_is_read_back_as_it_was_filled_in(name):
    ours = name == "as it was written"
    table = read(name, written(FILLED) if ours else (SAVED / name).read_bytes())
    assert (table.faults, table.remarks) == ([], [])
    assert [(row["unit"], row["code"]) for row in table.rows] == [("PA", code) for code in FILLED]
    for row in table.rows:
        entry = FILLED[row["code"]]
        assert row["measured"] == (entry.entered.replace(",", ".") or None)
        assert row["note"] == (entry.note or None)
        papers = [paper.strip() for paper in (row["evidence"] or "").split("\n") if paper]
        assert papers == [*entry.evidence]
        if not ours or entry.points:
            assert row["points"] == (
                Decimal(POINTS[row["code"]]) if row["code"] in POINTS else None
            )


def test_a_form_of_another_year_is_refused_and_one_of_older_criteria_is_to_be_looked_at():
    (fault,) = read("phieu.xlsx", written(FILLED), season="2025").faults
    assert "là phiếu của năm thi đua 2024, không phải năm 2025" in str(fault)
    later = read("phieu.xlsx", written(FILLED), version=3)
    assert later.faults == []
    assert "ban hành lần 2, nay dùng lần 3" in later.remarks[0]


def test_only_the_cells_that_are_to_be_filled_in_are_open_and_each_says_what_it_takes():
    book = openpyxl.load_workbook(BytesIO(written()))
    sheet = book["Tự chấm"]
    assert sheet.protection.sheet
    assert book["thidua"].sheet_state == "veryHidden"
    rows = {row[0].value: row[0].row for row in sheet.iter_rows(min_row=7)}
    wanted = set()
    for criterion in CRITERIA:
        if criterion.type:
            entry = "D" if criterion.rule else "E"
            wanted |= {f"{column}{rows[criterion.code]}" for column in (entry, "F", "G")}
    cells = [cell for row in sheet.iter_rows() for cell in row]
    assert {cell.coordinate for cell in cells if not cell.protection.locked} == wanted
    checked = {str(rule.sqref) for rule in sheet.data_validations.dataValidation if rule.prompt}
    assert checked == {at for at in wanted if at[0] in "DE"}


@pytest.mark.parametrize(
    ("entries", "says"),
    [
        ({}, "Còn 7 tiêu chí chưa chấm"),
        ({"I.1": FILLED["I.1"], "V": FILLED["V"]}, "Còn 6 tiêu chí chưa chấm"),
        (FILLED, "Đã chấm đủ mọi tiêu chí"),
    ],
)
def test_it_counts_what_is_missing_where_blank_does_not_mean_none(entries, says):
    sheet = openpyxl.load_workbook(BytesIO(written(entries)), data_only=True)["Tự chấm"]
    assert sheet["A4"].value == says


def test_its_sums_are_right_before_any_program_has_computed_them():
    sheet = openpyxl.load_workbook(BytesIO(written(FILLED)), data_only=True)["Tự chấm"]
    sums = {row[0].value: row[4].value for row in sheet.iter_rows(min_row=7)}
    assert (sums["I"], sums["II"], sums["TỔNG CỘNG"]) == (491.13, 205, 691.13)


@pytest.mark.parametrize("code", ["I.1", "I.3", "II.3"])
@pytest.mark.parametrize(
    "typed", ["0", "1", "3", "16", "17", "49.999999", "50", "80", "97.25", "120", "400"]
)
def test_points_are_computed_as_the_ledger_computes_them(code, typed):
    (criterion,) = [one for one in CRITERIA if one.code == code]
    leaf = Leaf(criterion.type, criterion.max, "SELF", rule=criterion.rule)
    formula = points_formula(leaf.rule, leaf, "CELL", "PA").removeprefix("=")
    try:
        points, _ = leaf.resolve_points(code, None, FormulaInput("PA", typed))
    except Refused:
        return  # a part of an occurrence, which the cell does not accept either
    assert worked_out(formula.replace("CELL", typed)) == float(points)

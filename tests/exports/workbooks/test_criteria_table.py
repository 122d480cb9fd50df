"""Points by criterion: the formulas give what the ledger has recorded, also where it rescales."""

from decimal import Decimal

import pytest

from ledger.exports.workbooks.criteria_table import ABSENT, CriteriaTable
from ledger.exports.workbooks.sheet import workbook
from ledger.questions.scoring.card_results import CardResult
from ledger.questions.scoring.scorecard import LayerPoints, LineTold, ScorecardTold
from ledger.rulebook.scale import Rescaling, TotalCalculator
from tests.spreadsheet import Computed

TREE = (
    ("I", None, "1000", None),
    ("I.1", "I", "600", "quantitative"),
    ("I.2", "I", "350", "graded"),
    ("I.3", "I", "50", "bonus"),
    ("P", None, "20", "penalty"),
)
SHEET = "Điểm"


def card(points, rescaling=None):
    """A card with the same figures in every layer."""
    figures = {code: Decimal(given) for code, given in points.items()}
    lines = [
        LineTold(
            criterion=code, name=f"Tiêu chí {code}", parent=parent, heading=kind is None,
            type=kind, max=Decimal(most), own=figures.get(code), review=figures.get(code),
        )
        for code, parent, most, kind in TREE
        if kind is None or code in figures
    ]  # fmt: skip
    total, whole = (
        TotalCalculator(rescaling=rescaling).total(figures),
        TotalCalculator(rescaling=rescaling).unclamped_total(figures),
    )
    view = ScorecardTold.model_construct(
        lines=tuple(lines),
        totals=LayerPoints(own=total, review=total),
        uncut=LayerPoints(own=whole, review=whole) if whole != total else None,
    )
    return CardResult(view, rescaling, ())


ORDINARY = card({"I.1": "580.25", "I.2": "301.5", "I.3": "10", "P": "-5"})
CASES = {
    "ordinary": ORDINARY,
    "more than the scale": card({"I.1": "600", "I.2": "350", "I.3": "70", "P": "0"}),
    "less than nothing": card({"I.1": "0", "I.2": "0", "I.3": "0", "P": "-20"}),
    "a criterion does not apply": card(
        {"I.1": "577.77", "I.3": "10", "P": "-5"}, Rescaling(reach="650", outside=("P",))
    ),
}


@pytest.mark.parametrize("of", CASES.values(), ids=CASES)
def test_the_total_is_worked_out_as_the_ledger_does(of):
    table = CriteriaTable(SHEET, "Điểm", "", [("Đơn vị Mẫu", ORDINARY), ("Đơn vị khác", of)])
    book = Computed(workbook([table]))
    rows = {row[0].value: row for row in book.book[SHEET].iter_rows(min_row=6) if row[0].value}
    recorded = rows["Tổng ghi trong sổ cái"]
    assert recorded[7].value == float(of.card.totals.own)
    for label in ("TỔNG CỘNG", "I"):
        for cell in (rows[label][3], rows[label][7]):
            saved = book.saved[SHEET][cell.coordinate].value
            assert book.value(SHEET, cell.coordinate) == pytest.approx(saved, abs=1e-9)
    assert book.value(SHEET, rows["TỔNG CỘNG"][7].coordinate) == recorded[7].value


def test_a_layer_that_is_not_reached_has_no_total_and_a_criterion_that_does_not_apply_a_dash():
    of = CASES["a criterion does not apply"]
    sheet = Computed(workbook([CriteriaTable(SHEET, "Điểm", "", [("Đơn vị Mẫu", of)])])).book[SHEET]
    rows = {row[0].value: [cell.value for cell in row] for row in sheet.iter_rows(min_row=6)}
    assert "I.2" not in rows
    assert rows["TỔNG CỘNG"][5:7] == [None, None]
    both = CriteriaTable(SHEET, "Điểm", "", [("Đơn vị Mẫu", of), ("Đơn vị Mẫu", ORDINARY)])
    sheet = Computed(workbook([both])).book[SHEET]
    rows = {row[0].value: [cell.value for cell in row] for row in sheet.iter_rows(min_row=6)}
    assert [*rows][:5] == ["I", "I.1", "I.2", "I.3", "P"]
    assert rows["I.2"][3:9] == [ABSENT, ABSENT, ABSENT, ABSENT, 301.5, 301.5]

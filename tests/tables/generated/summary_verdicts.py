"""Check generated summaries, and compare what is told with what was planted."""

import unicodedata
from typing import NamedTuple

from ledger.importing.summary_check.awards import TypedAward, typed_rules
from ledger.importing.summary_check.checking import check_files
from ledger.importing.summary_check.findings import REMARKS
from ledger.tables.answers import Answers
from ledger.tables.faults import FaultyFiles
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import column_letters
from tests.tables.generated.summaries import Summary, drafted

SUMMARIES = [range(first, 500, 21) for first in range(21)]
"""In parts, each with sound tables and several kinds of fault."""
_KINDS = {
    "sum": "SUM", "maximum": "MAXIMUM", "rank": "RANK", "twice": "TWICE",
    "passed over": "PASSED_OVER", "threshold": "RULES", "number": "RULES", "changed": "CHANGED",
}  # fmt: skip


class SummaryVerdict(NamedTuple):
    seed: int
    summary: Summary
    failure: str
    is_asked: bool = False
    """Whether a sound table got a question, or a fault was told only after an answer."""

    def __str__(self):
        fault = self.summary.fault or "sound"
        return f"summary {self.seed} ({fault}): {self.failure}\n    {self.summary.habits}"


def judged_summary(seed):
    summary = drafted(seed)
    awards = [TypedAward(name, *rung) for name, rung in summary.ladder.items()]
    rules = typed_rules(awards) if summary.is_typed else None
    try:
        checked = check_files(summary.files, rules)[-1]
    except FaultyFiles as refused:
        return SummaryVerdict(seed, summary, f"refused: {refused}")
    failure, asked = _failure(summary, checked), checked.questions
    if asked and summary.fault in {"sum", "rank"} and failure.startswith("not told"):
        chosen = (
            (one.question, "khong" if "bảng xếp hạng theo" in one.says else "co") for one in asked
        )
        checked = check_files(summary.files, rules, Answers(chosen=tuple(chosen)))[-1]
        summary.following += _capped(summary)  # the answer denies the cap
        return SummaryVerdict(seed, summary, _failure(summary, checked), is_asked=True)
    if asked and not _capped(summary):
        failure = f"asked: {asked[0]}"
    return SummaryVerdict(seed, summary, failure, bool(asked and not summary.fault))


def _capped(summary):
    """Return the totals that may be cut to the scale, which no table says in words."""
    is_cut = summary.habits.drawn.get("totals cut to the scale")
    cells = ((unit, (n, "total")) for unit in summary.units for n in range(len(summary.layers)))
    return [(unit, key) for unit, key in cells if is_cut and unit.cells[key] == summary.scale]


def _failure(summary, checked):
    """Return what is wrong: a unit misread, another cell told, or a planted fault not told."""
    read = [(row.unit, checked.printed_totals.get(row)) for row in checked.summary.rows]
    meant = [(unit.cells["unit"], summary.total(unit)) for unit in summary.units]
    if read != meant:
        return f"read {[r for r in read if r not in meant][:2]}, not {[m for m in meant if m not in read][:2]}"
    cells = _cells(summary)
    told = {
        (f.fault.sheet, f.fault.cell, f.kind): f for f in checked.findings if f.kind not in REMARKS
    }
    expected = {cells.get(one) for one in (*summary.planted, *summary.following)}
    stray = [str(finding.fault) for at, finding in told.items() if at[:2] not in expected]
    if stray:
        return f"told wrongly: {stray[:2]}"
    for planted in summary.planted:
        if (*cells[planted], _KINDS[summary.fault]) not in told:
            return f"not told: {cells[planted]}; told: {[*told]}; {checked.unchecked}"
    return ""


def _cells(summary):
    """Return sheet and cell by unit and key. A unit's row is the next that has its name."""
    left = int(bool(summary.habits.drawn.get("margin")))
    rows = (
        (sheet.name, row) for sheet in open_sheets(*summary.files[-1]).visible for row in sheet.rows
    )
    cells = {}
    for unit in summary.units:
        name = unit.cells["unit"]
        sheet, row = next(
            one
            for one in rows
            if name in (unicodedata.normalize("NFC", str(c)) for c in one[1].cells)
        )
        for at, key in enumerate(summary.keys, left):
            cells[unit, key] = sheet, f"{column_letters(at)}{row.number}"
    return cells

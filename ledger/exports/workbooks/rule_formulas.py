"""Spreadsheet formulas for a criterion's points from its result, and for a scorecard's total.

They mirror `ledger.rulebook.formulas` and `scale`; the ledger recomputes the values itself.
A "leaf" is a criterion that has its own points. A "rest" holds points that were stated for
a whole group or the total. A "surplus" is a leaf's points above its maximum, counted as bonus.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal

from xlsxwriter.utility import xl_rowcol_to_cell

from ledger.exports.workbooks.book import cells_in
from ledger.rulebook.formulas import Counted, Graded, Quantitative, Rule
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import Summing

_NEAR_ZERO = "0.000000001"
"""Less than any result that can be typed, so that a result of 0 gives the highest points."""


def points_formula(rule: Rule, leaf: Leaf, cell: str, unit: str) -> str | None:
    """Return the formula that turns the result in `cell` into points, blank while the cell is.

    Return None if the points depend on other units, on an unset target, or on a chosen level.
    """
    exact = _exact(rule, leaf, cell, unit)
    return f'=IF(ISNUMBER({cell}),ROUND({exact},2),"")' if exact else None


def _exact(rule: Rule, leaf: Leaf, cell: str, unit: str) -> str | None:
    """Return the expression for the unrounded points, or None if the rule has no formula."""
    low, high = leaf.span()
    match rule:
        case Quantitative(formula="LINEAR_CAPPED") if target := rule.target_of(unit):
            if rule.lower_is_better:
                return f"MIN({leaf.max}*{target}/MAX({cell},{_NEAR_ZERO}),{high})"
            return f"MIN({leaf.max}*{cell}/{target},{high})"
        case Graded(bands=bands):
            # Each band that is reached adds its difference from the band below it.
            steps, before = [], Decimal(0)
            for band in sorted(bands, key=lambda b: Decimal(b.at_least)):
                steps.append(f"({cell}>={band.at_least})*({band.points - before})")
                before = band.points
            return "+".join(steps)
        case Counted():
            least = low if rule.at_least is None else max(low, rule.at_least)
            most = high if rule.at_most is None else min(high, rule.at_most)
            return f"MIN(MAX({rule.start or 0}+({rule.each})*{cell},{least}),{most})"
        case _:
            return None


def total_formula(summing: Summing, rows: Mapping[str, int], column: int) -> str:
    """Return the formula of a card's total, without `=`; `rows` has the row of each leaf.

    A rescaled sum is rounded to six places first, which removes the errors of floating point.
    """
    scale = summing.scale
    terms: dict[str, str | None] = dict.fromkeys(rows)  # None: the cell as it is
    surpluses = []
    for code, leaf in summing.leaves.items():
        if code in rows and leaf.span()[1] > leaf.max:
            cell = f"SUM({xl_rowcol_to_cell(rows[code], column)})"  # a blank result gives text
            terms[code] = f"MIN({cell},{leaf.max})"
            surpluses.append(f"MAX({cell}-{leaf.max},0)")

    def sum_of(codes: Sequence[str]) -> str:
        cells = cells_in(column, sorted(rows[code] for code in codes if terms[code] is None))
        arguments = ",".join(filter(None, (cells, *(terms[code] for code in codes))))
        return f"SUM({arguments})" if arguments else "0"

    last = [code for code, covers in summing.rests.items() if code in rows and not covers]
    added_last = f"+{sum_of(last)}" if last else ""
    terms = {code: term for code, term in terms.items() if code not in last}
    # Replace the terms under each cap with one capped term, stored under the first one's code.
    for cap in scale.caps:
        rests = (code for code, covers in summing.rests.items() if {*covers} <= {*cap.criteria})
        if below := [code for code in (*cap.criteria, *rests) if code in terms]:
            cap_formula = _at_most(
                sum_of(below), cap.cap, is_deduction=summing.part(below[0]) == "penalty"
            )
            for code in below:
                del terms[code]
            terms[below[0]] = cap_formula
    base, bonus, penalty = (
        sum_of([code for code in terms if summing.part(code) == part])
        for part in ("base", "bonus", "penalty")
    )
    surplus = f"+{_at_most('+'.join(surpluses), scale.surplus_highest)}" if surpluses else ""
    bonus_term = _at_most(bonus + surplus, scale.bonus_highest)
    total = f"{base}+{bonus_term}+{_at_most(penalty, scale.penalty_highest, is_deduction=True)}"
    if summing.rescaling is not None:
        inside = f"+{_at_most(bonus, scale.bonus_highest)}" if summing.rescales_bonus else ""
        reach = summing.rescaling.reach
        total = f"ROUNDDOWN(ROUND({total}+({base}{inside})*{scale.total - reach}/{reach},6),2)"
    return f"MAX(0,MIN({scale.top},{total}{added_last}))"


def _at_most(formula: str, limit: Decimal | None, *, is_deduction: bool = False) -> str:
    """Return a formula for points, or for a deduction, that does not exceed a limit."""
    if limit is None:
        return formula
    return f"MAX({formula},-{limit})" if is_deduction else f"MIN({formula},{limit})"

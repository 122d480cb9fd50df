"""Spreadsheet formulas for a criterion's points from its result, and for a scorecard's total.

They mirror `ledger.rulebook.formulas` and `scale`; the ledger recomputes the values itself.
A "leaf" is a criterion that has its own points. A "rest" holds points that were stated for
a whole group or the total. A "surplus" is a leaf's points above its maximum, counted as bonus.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal

from xlsxwriter.utility import xl_rowcol_to_cell

from ledger.exports.workbooks.book import cell_ranges
from ledger.rulebook.formulas import Counted, Graded, Quantitative, Rule
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import TotalCalculator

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
    low, high = leaf.span()  # the points allowed; `high` exceeds `max` if a surplus is rewarded
    match rule:
        case Quantitative(formula="LINEAR_CAPPED") if target := rule.target_of(unit):
            # Points in proportion to how much of the target was met.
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
        case Counted():  # starting points, plus so many for each occurrence
            least = low if rule.at_least is None else max(low, rule.at_least)
            most = high if rule.at_most is None else min(high, rule.at_most)
            return f"MIN(MAX({rule.start or 0}+({rule.each})*{cell},{least}),{most})"
        case _:
            return None


def total_formula(summing: TotalCalculator, rows: Mapping[str, int], column: int) -> str:
    """Return the formula of a card's total, without `=`; `rows` has the row of each leaf.

    The total is base points, bonus and (negative) penalty. Groups of criteria are capped first,
    then the bonus and the penalty as a whole.
    """
    scale = summing.scale
    terms = _Terms(summing, rows, column)
    surpluses = terms.split_off_surpluses()
    rest_of_total = terms.split_off_rest_of_total()  # it is added last, so it is not rescaled
    terms.apply_group_caps()
    base, bonus, penalty = map(terms.sum_of_part, ("base", "bonus", "penalty"))
    surplus = f"+{_at_most('+'.join(surpluses), scale.surplus_highest)}" if surpluses else ""
    bonus_term = _at_most(bonus + surplus, scale.bonus_highest)
    total = f"{base}+{bonus_term}+{_at_most(penalty, scale.penalty_highest, is_deduction=True)}"
    if summing.rescaling is not None:
        # A card that can only reach 80 of 100 points gets 20/80 of its base on top.
        reach = summing.rescaling.reach
        rescaled_part = base
        if summing.rescales_bonus:
            rescaled_part += f"+{_at_most(bonus, scale.bonus_highest)}"
        top_up = f"({rescaled_part})*{scale.total - reach}/{reach}"
        # Rounding to six places first removes the errors of floating point.
        total = f"ROUNDDOWN(ROUND({total}+{top_up},6),2)"
    return f"MAX(0,MIN({scale.highest_total},{total}{rest_of_total}))"


class _Terms:
    """The terms that add up to a card's total. At first each is the plain cell of a leaf."""

    def __init__(self, summing: TotalCalculator, rows: Mapping[str, int], column: int) -> None:
        self._summing, self._rows, self._column = summing, rows, column
        self._formulas: dict[str, str | None] = dict.fromkeys(rows)  # None: the plain cell

    def split_off_surpluses(self) -> list[str]:
        """Limit the leaves that may exceed their maximum to it; return each excess as a formula."""
        surpluses = []
        for code, leaf in self._summing.leaves.items():
            if code not in self._rows:
                continue
            _, highest_points = leaf.span()
            if highest_points > leaf.max:
                # SUM makes 0 of the empty text that a blank result gives.
                cell = f"SUM({xl_rowcol_to_cell(self._rows[code], self._column)})"
                self._formulas[code] = f"MIN({cell},{leaf.max})"
                surpluses.append(f"MAX({cell}-{leaf.max},0)")
        return surpluses

    def split_off_rest_of_total(self) -> str:
        """Remove the total's rest, which covers no leaves; return it as «+SUM(…)», or empty."""
        rests = self._summing.rests
        codes = [code for code, covers in rests.items() if code in self._rows and not covers]
        addition = f"+{self._sum(codes)}" if codes else ""
        for code in codes:
            del self._formulas[code]
        return addition

    def apply_group_caps(self) -> None:
        """Replace the terms under each cap with one capped term, under the first one's code."""
        summing = self._summing
        for cap in summing.scale.caps:
            rests = (code for code, covers in summing.rests.items() if {*covers} <= {*cap.criteria})
            if codes := [code for code in (*cap.criteria, *rests) if code in self._formulas]:
                is_deduction = summing.part_of(codes[0]) == "penalty"
                capped_sum = _at_most(self._sum(codes), cap.cap, is_deduction=is_deduction)
                for code in codes:
                    del self._formulas[code]
                self._formulas[codes[0]] = capped_sum

    def sum_of_part(self, part: str) -> str:
        """Return the formula for all base points, all bonus or all penalty."""
        return self._sum([code for code in self._formulas if self._summing.part_of(code) == part])

    def _sum(self, codes: Sequence[str]) -> str:
        plain_rows = sorted(self._rows[code] for code in codes if self._formulas[code] is None)
        formulas = (self._formulas[code] for code in codes)
        arguments = ",".join(filter(None, (cell_ranges(self._column, plain_rows), *formulas)))
        return f"SUM({arguments})" if arguments else "0"


def _at_most(formula: str, limit: Decimal | None, *, is_deduction: bool = False) -> str:
    """Return a formula for points, or for a deduction, that does not exceed a limit."""
    if limit is None:
        return formula
    return f"MAX({formula},-{limit})" if is_deduction else f"MIN({formula},{limit})"

"""The chart on a hearing sheet: who gets the award for each range of the disputed points.

The axis is the points that the council could decide on. Each row is a scenario (a
«supposition»), divided into bands within which the same units get the award.
"""

from collections.abc import Iterable, Iterator
from decimal import Decimal
from itertools import groupby
from typing import NamedTuple

from ledger.kernel.values import CENT, viet
from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.stake import StakeSupposition
from ledger.questions.disagreements.stake_words import describe_winner, rivals_at_stake, top_award

_MIN_LABEL_GAP = 18
"""The minimum distance between two axis labels, in per cent of the axis."""


class ChartBand(NamedTuple):
    """A range of points with one winner (`says`), placed in per cent of the axis."""

    start: float
    width: float
    label: str
    says: str
    is_won: bool  # the disputed unit gets the top award


class AxisLabel(NamedTuple):
    """A label on the axis: its position in per cent, and its points."""

    percent: float
    points: Decimal


class StakeChart(NamedTuple):
    """The axis labels, the points at which the result changes, and each scenario's bands.

    There are no labels or bands if the dispute is about a rating rather than points.
    """

    ticks: list[AxisLabel]
    tipping_points: list[AxisLabel]
    rows: list[tuple[StakeSupposition, list[ChartBand]]]


def stake_chart(sheet: HearingSheet) -> StakeChart | None:
    """Return the chart of a hearing, or None if no award depends on the dispute."""
    if not ((stake := sheet.stake).awards and stake.suppositions):
        return None
    first, unit = stake.suppositions[0].bands, rivals_at_stake(stake)[0]
    lowest, highest = first[0].lowest, first[-1].highest
    if lowest is None or highest is None or lowest == highest:
        return StakeChart([], [], [(case, []) for case in stake.distinct_suppositions])

    def percent_of(points: Decimal | None) -> float:
        return round(float(((points or 0) - lowest) * 100 / (highest - lowest)), 2)

    def stretches(supposition: StakeSupposition) -> Iterator[ChartBand]:
        runs = groupby(supposition.bands, lambda band: describe_winner(stake, band))
        for says, (first, *rest) in runs:
            last = rest[-1] if rest else first
            start = percent_of(first.lowest)
            end = min(percent_of((last.highest or 0) + CENT), 100)
            label = f"từ {viet(first.lowest)} điểm" if rest else first.label
            is_won = unit in top_award(stake, first).units
            yield ChartBand(start, round(end - start, 2), label, says, is_won)

    def spaced_ticks(figures: Iterable[Decimal]) -> list[AxisLabel]:
        ticks: list[AxisLabel] = []
        for points in figures:
            if all(abs(percent_of(points) - other.percent) >= _MIN_LABEL_GAP for other in ticks):
                ticks.append(AxisLabel(percent_of(points), points))
        return ticks

    rows = [(case, [*stretches(case)]) for case in stake.distinct_suppositions]
    starts = {stretch.start for _, bands in rows for stretch in bands[1:]}
    option_points = (option.points for option in sheet.consequences.options if not option.refused)
    tips = spaced_ticks(points for points in stake.tips if percent_of(points) in starts)
    return StakeChart(spaced_ticks((lowest, highest, *option_points)), tips, rows)

"""Step chart (biểu đồ bậc thang): a unit's total from day to day, against the thresholds.

Days are spaced evenly. `x` is in per cent of the width, `y` in pixels from the top. The axis shows
only the stretch that the total moved in and the thresholds near it.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from api.pages.scoring.timeline import TimelineDay

TOP, FLOOR, HEIGHT = 44, 214, 256
"""In pixels: the `y` of the axis's highest and lowest values, and the chart's height."""
_BEYOND = 248
"""The pixel of a threshold that is too far below to be on the axis."""
_LINE = 16
"""The height of a label."""
_NEAR, _LEAST = Decimal("0.05"), Decimal("0.01")
"""As fractions of full marks: how near a threshold must be to join the axis; its least span."""


class Tread(NamedTuple):
    """A day's total: from `x` to the next day at height `y`, after a step from height `was`."""

    day: TimelineDay
    x: float
    width: float
    y: int
    was: int


class ThresholdLine(NamedTuple):
    """A threshold's line; `beyond`: below a break of the axis; `crowded`: its label goes left."""

    points: Decimal
    name: str
    y: int
    beyond: bool = False
    crowded: bool = False


class Claim(NamedTuple):
    """A disagreement that asks for `more` points; `ended_on` is None while it is open.

    `stood` is the unit's total when it was raised. If None, that day's closing total is used.
    """

    raised_on: date
    ended_on: date | None
    more: Decimal
    stood: Decimal | None = None


class ClaimBand(NamedTuple):
    """A claim as a band from the actual total (height `stood`) to the claimed one (`y`)."""

    x: float
    width: float
    y: int
    stood: int
    total: Decimal


class StepChart(NamedTuple):
    """The whole chart; `columns` has the `x` of each day."""

    treads: tuple[Tread, ...]
    thresholds: tuple[ThresholdLine, ...]
    claims: tuple[ClaimBand, ...]
    columns: Mapping[date, float]
    height: int = HEIGHT


def step_chart(
    days: Sequence[TimelineDay],
    thresholds: Mapping[Decimal, str],
    out_of: Decimal,
    claims: Sequence[Claim] = (),
) -> StepChart:
    """Return the chart of some days, of which the first has a total."""
    column = 100 / len(days)
    columns = {day.on: round((n + 0.5) * column, 2) for n, day in enumerate(days)}
    totals = {day.on: day.total for day in days if day.total is not None}
    last = max(totals)

    def nearest_day(on: date | None) -> date:
        return next((day for day in totals if on and day >= on), last)

    def total_on(on: date) -> Decimal:
        return totals[max((day for day in totals if day <= on), default=last)]

    claim_bases = [(c, total_on(c.raised_on) if c.stood is None else c.stood) for c in claims]
    figures = [*totals.values(), *(stood + claim.more for claim, stood in claim_bases)]
    figures.append(totals[days[0].on] - days[0].delta)
    least = min(figures)
    most = max(figures)
    near = out_of * _NEAR
    above = min((points for points in thresholds if points > most), default=most)
    on_axis = [p for p in thresholds if least - near <= p <= max(most + near, above)]
    low = min([least, *on_axis])
    high = max([most, *on_axis])
    low = min(low, high - out_of * _LEAST)

    def y(points: Decimal) -> int:
        return round(TOP + (high - points) * (FLOOR - TOP) / (high - low))

    lines: list[ThresholdLine] = []
    for points in sorted(on_axis, reverse=True):
        is_crowded = bool(lines) and not lines[-1].crowded and y(points) - lines[-1].y < _LINE
        lines.append(ThresholdLine(points, thresholds[points], y(points), crowded=is_crowded))
    if below := max((points for points in thresholds if points < low), default=None):
        lines.append(ThresholdLine(below, thresholds[below], _BEYOND, beyond=True))
    treads = [
        Tread(
            day, columns[day.on], round(column, 2) if day.on < last else 0,
            y(day.total), y(day.total - day.delta),
        )
        for day in days
        if day.total is not None
    ]  # fmt: skip
    bands = []
    for claim, stood in claim_bases:
        start, total = columns[nearest_day(claim.raised_on)], stood + claim.more
        width = max(columns[nearest_day(claim.ended_on)] - start, column / 3)
        bands.append(ClaimBand(start, round(width, 2), y(total), y(stood), total))
    return StepChart(tuple(treads), tuple(lines), tuple(bands), columns)

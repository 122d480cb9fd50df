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
_OFF_AXIS_Y = 248
"""The pixel of a threshold that is too far below to be on the axis."""
_LABEL_HEIGHT = 16
"""The height of a label."""
_NEAR, _LEAST = Decimal("0.05"), Decimal("0.01")
"""As fractions of full marks: how near a threshold must be to join the axis; its least span."""


class Tread(NamedTuple):
    """A day's total: a level line at `y` from `x` to the next day, stepping from `previous_y`."""

    day: TimelineDay
    x: float
    width: float
    y: int
    previous_y: int


class ThresholdLine(NamedTuple):
    """A threshold's line: below an axis break if `is_off_axis`; labelled left if `is_crowded`."""

    points: Decimal
    name: str
    y: int
    is_off_axis: bool = False
    is_crowded: bool = False


class Claim(NamedTuple):
    """A disagreement that asks for `extra_points` points; `ended_on` is None while it is open.

    If the unit's `total_when_raised` is None, its total at the end of that day is used.
    """

    raised_on: date
    ended_on: date | None
    extra_points: Decimal
    total_when_raised: Decimal | None = None


class ClaimBand(NamedTuple):
    """A claim as a band from the actual total (height `actual_y`) to the claimed one (`y`)."""

    x: float
    width: float
    y: int
    actual_y: int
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

    claim_bases = [
        (
            claim,
            total_on(claim.raised_on)
            if claim.total_when_raised is None
            else claim.total_when_raised,
        )
        for claim in claims
    ]
    figures = [
        *totals.values(),
        *(base_total + claim.extra_points for claim, base_total in claim_bases),
    ]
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
        is_crowded = (
            bool(lines) and not lines[-1].is_crowded and y(points) - lines[-1].y < _LABEL_HEIGHT
        )
        lines.append(ThresholdLine(points, thresholds[points], y(points), is_crowded=is_crowded))
    if below := max((points for points in thresholds if points < low), default=None):
        lines.append(ThresholdLine(below, thresholds[below], _OFF_AXIS_Y, is_off_axis=True))
    treads = [
        Tread(
            day, columns[day.on], round(column, 2) if day.on < last else 0,
            y(day.total), y(day.total - day.delta),
        )
        for day in days
        if day.total is not None
    ]  # fmt: skip
    bands = []
    for claim, base_total in claim_bases:
        start, total = columns[nearest_day(claim.raised_on)], base_total + claim.extra_points
        width = max(columns[nearest_day(claim.ended_on)] - start, column / 3)
        bands.append(ClaimBand(start, round(width, 2), y(total), y(base_total), total))
    return StepChart(tuple(treads), tuple(lines), tuple(bands), columns)

"""The small graphic beside a signal, from its figures. Across in per cent, down in pixels."""

from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.audit.signals.view import SignalFigure

_LEFT, _RIGHT = 14, 86
_TOP, _HEIGHT = 16, 30
_WIDEST = 9.0


class ArrowSketch(NamedTuple):
    """A total without and with some points, and the threshold between the two."""

    before: Decimal
    after: Decimal
    mark: Decimal | None
    start: float
    end: float
    mark_x: float | None


class SketchBar(NamedTuple):
    """One figure among others; `is_named` if its value is written beside it."""

    value: Decimal
    x: float
    y: float
    height: float
    is_own: bool
    is_named: bool


class BarsSketch(NamedTuple):
    """The observed figure among those of its peers, ascending; `zero` is the axis."""

    bars: tuple[SketchBar, ...]
    width: float
    zero: float


def sketch_of(figures: Sequence[SignalFigure]) -> ArrowSketch | BarsSketch | None:
    """Return bars where a unit is compared with several, else the arrow of its total, if any."""
    value = {figure.part: figure.value for figure in figures}
    if "OWN" in value and sum(figure.part == "PEER" for figure in figures) > 1:
        return _bars([figure for figure in figures if figure.part in {"OWN", "PEER"}])
    if "BEFORE" in value and "AFTER" in value and value["BEFORE"] != value["AFTER"]:
        return _arrow(value["BEFORE"], value["AFTER"], value.get("MARK"))
    return None


def _arrow(before: Decimal, after: Decimal, mark: Decimal | None) -> ArrowSketch:
    shown = [before, after, *([] if mark is None else [mark])]
    low, high = min(shown), max(shown)

    def x(value: Decimal) -> float:
        return round(_LEFT + float((value - low) / (high - low)) * (_RIGHT - _LEFT), 1)

    return ArrowSketch(before, after, mark, x(before), x(after), None if mark is None else x(mark))


def _bars(figures: Sequence[SignalFigure]) -> BarsSketch:
    ordered = sorted(figures, key=lambda figure: (figure.value, figure.part == "OWN"))
    low, high = min(ordered[0].value, Decimal(0)), max(ordered[-1].value, Decimal(0))
    per_point = _HEIGHT / float(high - low or 1)
    zero = _TOP + float(high) * per_point
    step = (_RIGHT - _LEFT + _WIDEST) / len(ordered)
    own = next(n for n, figure in enumerate(ordered) if figure.part == "OWN")
    farthest = 0 if own >= len(ordered) / 2 else len(ordered) - 1
    bars = tuple(
        SketchBar(
            figure.value,
            round(50 + (n - (len(ordered) - 1) / 2) * step, 1),
            round(zero - float(max(figure.value, Decimal(0))) * per_point, 1),
            round(float(abs(figure.value)) * per_point, 1),
            figure.part == "OWN",
            n in {own, farthest},
        )
        for n, figure in enumerate(ordered)
    )
    return BarsSketch(bars, round(min(step * 0.75, _WIDEST), 1), round(zero, 1))

"""The chart of a season's totals: a row per cluster, a dot per unit, a tail to its self-score.

Vertical lines mark the thresholds for awards and grades. A unit "fell" if its self-score reached a
threshold that its present total does not. Dots that would overlap go into separate "lanes" of a
row. A "scale" is a scorecard's maximum total; if scales differ, totals are drawn in per cent.

Horizontal positions are in per cent of the axis and vertical ones in pixels, so that text keeps
its size at any width.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import ROUND_CEILING, ROUND_FLOOR, Decimal
from functools import lru_cache
from typing import NamedTuple

from api.pages.short_names import short_names
from ledger.kernel.values import SCALE, viet
from ledger.questions.scoring.season_overview import has_completed_layer
from ledger.questions.scoring.standings import Standing
from ledger.rulebook.regulation import AwardRule, GradeRule, Regulation

MANY_CLUSTERS = 12
"""With more clusters than this, rows are drawn closer and without names beside the dots."""
_DESKTOP_PIXELS, _PHONE_PIXELS = 540, 250
"""The minimum width of the axis in pixels, on a desktop and on a phone."""
_LETTER_PIXELS = 6.8
"""The width of a letter in pixels, on average."""
_END = Decimal(100)
_LABEL_HEIGHT = 17
_MOST_NAMED = 16
_MOST_LANES = 7
"""More equal totals than this are drawn over each other."""


class BarScale(NamedTuple):
    """Where an axis of totals begins and ends."""

    low: Decimal
    high: Decimal

    def percent_along(self, points: Decimal) -> Decimal:
        """Return where a figure lies, in per cent of the axis."""
        share = (points - self.low) * 100 / (self.high - self.low)
        return share.quantize(Decimal("0.01"))

    def round_figures(self, least: Decimal = Decimal(0)) -> Iterator[Decimal]:
        """Yield at most six round tick values, none below `least` or at the axis's very end."""
        span = self.high - self.low
        steps = (digit * Decimal(10) ** power for power in range(-1, 9) for digit in (1, 2, 5))
        step = next(size for size in steps if size * 6 > span)
        value = (max(self.low, least) / step).to_integral_value(ROUND_CEILING) * step + 0
        while value < self.high - span / 24:
            yield value
            value += step


class Threshold(NamedTuple):
    """The minimum total for some awards or grades, and a label for them."""

    value: Decimal
    name: str


class AxisLine(NamedTuple):
    """A vertical line: a threshold if it has a name, otherwise a grid line.

    `name_visibility` says when its name is shown: `ALWAYS`, `ROOMY` (only on a wide screen) or
    `NEVER`. `value_visibility` says likewise when its value, `says`, is shown.
    """

    x: Decimal
    says: str
    name: str = ""
    name_visibility: str = "NEVER"
    value_visibility: str = "ROOMY"


class Dot(NamedTuple):
    """A unit's dot. `tail` is the position of its self-score, or None if that equals its total.

    `label` is the name beside the dot, drawn to its left if `is_label_left`. `needs_wide_screen`
    means that the label fits only on a wide screen.
    """

    row: Standing
    says: str
    x: Decimal
    tail: Decimal | None
    fell_below_threshold: bool
    final: bool
    y: int = 0
    label: str = ""
    is_label_left: bool = True
    needs_wide_screen: bool = False

    @property
    def earns_award(self) -> bool:
        """Whether the unit's rank in its cluster earns it an award."""
        return bool(self.row.place and self.row.place.awards)

    @property
    def awaits_tie(self) -> bool:
        """Whether it has no award yet, and one waits for a tie to be broken."""
        return self.row.awaits_tie and not self.earns_award


class DotRow(NamedTuple):
    """A cluster's dots; `leaders` are the short names of those ranked first."""

    cluster: str
    height: int
    dots: tuple[Dot, ...]
    leaders: tuple[str, ...]


class DotChart(NamedTuple):
    """All rows on one axis, whose `unit` is «điểm» (points) or «%».

    The axis is fitted to the scores, and `off_axis` holds the thresholds outside it. `top` is the
    highest threshold, and `count_at_top` counts the units at or above it.
    """

    rows: tuple[DotRow, ...]
    lines: tuple[AxisLine, ...]
    off_axis: tuple[AxisLine, ...]
    top: AxisLine | None
    unit: str
    count_at_top: int

    @property
    def dots(self) -> list[Dot]:
        """The dots of all rows."""
        return [dot for row in self.rows for dot in row.dots]


def dot_chart(
    clusters: Mapping[str, Sequence[Standing]],
    rules: Regulation,
    names: Mapping[str, str],
    *,
    shows_names: bool = False,
) -> DotChart | None:
    """Return the chart of the ranked units of some clusters; None if there is no such unit.

    With `shows_names`, in rows of at most `_MOST_NAMED` dots, every dot has its own lane and its
    name, not only those that fell. A chart of more than `MANY_CLUSTERS` shows no names.
    """
    ranked_rows = {code: [row for row in rows if row.rank] for code, rows in clusters.items()}
    scales = {row.out_of or SCALE for rows in ranked_rows.values() for row in rows}
    if not scales:
        return None
    scale = min(scales) if len(scales) == 1 else None
    limits = thresholds(rules, scale)

    totals = [_axis_value(row, None, scale) for rows in ranked_rows.values() for row in rows]
    self_scores = [
        _axis_value(row, row.own, scale) for rows in ranked_rows.values() for row in rows
    ]
    low = min(*totals, *self_scores)
    high = max(*totals, *self_scores)
    full_marks = scale or Decimal(100)
    reach = max((high - low) / 2, full_marks / 20)
    near = (limit.value for limit in limits if low - reach <= limit.value <= high + reach)
    axis = axis_for([low, high, *near], full_marks)
    assert axis is not None  # noqa: S101 — there are totals
    frame = _Frame(
        axis, scale, (*limits,), is_compact=len(clusters) > MANY_CLUSTERS, shows_names=shows_names
    )
    dot_rows = [
        _row(code, (*rows,), tuple(names.get(row.unit, row.unit) for row in rows), frame)
        for code, rows in clusters.items()
    ]
    marks = _threshold_lines(axis, limits)
    on_axis = [mark for mark in marks if 0 <= mark.x <= _END]
    return DotChart(
        tuple(dot_rows),
        (*on_axis, *_grid(axis, on_axis)),
        tuple(mark for mark in marks if mark not in on_axis),
        top=marks[-1]._replace(x=min(max(marks[-1].x, Decimal(0)), _END)) if marks else None,
        unit="điểm" if scale else "%",
        count_at_top=sum(total >= limits[-1].value for total in totals) if limits else 0,
    )


class _Frame(NamedTuple):
    """What the rows of a chart have in common."""

    axis: BarScale
    scale: Decimal | None
    limits: tuple[Threshold, ...]
    is_compact: bool
    shows_names: bool


def _axis_value(row: Standing, points: Decimal | None, scale: Decimal | None) -> Decimal:
    """Return points, by default the unit's total, in the axis's unit: per cent if no `scale`."""
    points = (row.figure or Decimal(0)) if points is None else points
    return points if scale else points * 100 / (row.out_of or SCALE)


@lru_cache(maxsize=256)  # an event seldom changes more than one row
def _row(cluster: str, rows: tuple[Standing, ...], names: tuple[str, ...], frame: _Frame) -> DotRow:
    axis, scale, limits, close, shows_names = frame
    unit_names = {row.unit: name for row, name in zip(rows, names, strict=True)}
    short, dots = short_names(unit_names, unit_names), []
    for row in (row for row in rows if row.rank):
        now = _axis_value(row, None, scale)
        self_score = _axis_value(row, row.own, scale)
        says = brief_points(now) + ("" if scale else " %")
        tail = None if self_score == now else axis.percent_along(self_score)
        fell = any(now < limit.value <= self_score for limit in limits)
        dots.append(
            Dot(row, says, axis.percent_along(now), tail, fell, has_completed_layer(row, "COUNCIL"))
        )
    height, laid = _in_lanes(
        dots, short, close=close, all_named=shows_names and len(dots) <= _MOST_NAMED
    )
    return DotRow(cluster, height, laid, tuple(short[row.unit] for row in rows if row.rank == 1))


def thresholds(rules: Regulation, scale: Decimal | None) -> list[Threshold]:
    """Return a regulation's thresholds in points out of `scale`, or in per cent, lowest first.

    Awards that share a threshold are labelled by the common start of their names, else by the name
    of the lowest. Who grants them is left out if the labels stay distinct. A threshold given in
    points is converted proportionally to any other scale.
    """
    full_marks = scale or Decimal(100)
    total = rules.scale.total if isinstance(rules.scale.total, Decimal) else scale
    names_by_value: dict[Decimal, list[str]] = {}
    award_and_grade_rules: list[AwardRule | GradeRule] = [*rules.awards, *rules.grades]
    for rule in award_and_grade_rules:
        least = [rule.threshold * full_marks / total] if rule.threshold and total else []
        least += [rule.threshold_percent * full_marks / 100] if rule.threshold_percent else []
        if least:
            name = (rule.short or rule.name) if isinstance(rule, AwardRule) else rule.name
            names_by_value.setdefault(max(least), []).append(name)
    limits = []
    for value, names in sorted(names_by_value.items()):
        words = names[-1].split()
        while words and not all(name.split()[: len(words)] == words for name in names):
            words.pop()
        limits.append(Threshold(value, " ".join(words) if len(words) > 1 else names[-1]))
    short = [limit._replace(name=limit.name.partition(" của")[0]) for limit in limits]
    return short if len({limit.name for limit in short}) == len(short) else limits


def axis_for(figures: Sequence[Decimal], full_marks: Decimal = SCALE) -> BarScale | None:
    """Return an axis fitted around some totals, with a margin; None if there are none.

    Its ends are rounded to about a hundredth of `full_marks`, a scorecard's maximum total.

    >>> axis_for([Decimal("938.50"), Decimal("871.25")])
    BarScale(low=Decimal('860'), high=Decimal('950'))
    """
    if not figures:
        return None
    step = (full_marks / 100).to_integral_value() or Decimal(1)
    margin = max((max(figures) - min(figures)) / 25, step / 2)
    low = ((min(figures) - margin) / step).to_integral_value(ROUND_FLOOR) * step
    high = ((max(figures) + margin) / step).to_integral_value(ROUND_CEILING) * step
    return BarScale(low, high)


def brief_points(figure: Decimal) -> str:
    """Return a figure with two decimals or none, and never rounded up to a threshold.

    >>> tuple(brief_points(Decimal(text)) for text in ("899.999", "968.50", "1000.00"))
    ('899,99', '968,50', '1.000')
    """
    return viet(figure.quantize(Decimal("0.01"), ROUND_FLOOR)).removesuffix(",00")


def _threshold_lines(axis: BarScale, limits: Sequence[Threshold]) -> list[AxisLine]:
    """Return the thresholds, each with as much of its label as fits before the next."""
    marks, places = [], [axis.percent_along(limit.value) for limit in limits]
    for limit, place, end in zip(limits, places, [*places[1:], _END], strict=False):
        says, free_share = brief_points(limit.value), float(min(end, _END) - place) / 100
        name_fit = _visibility(f"{says} {limit.name}", free_share)
        figure_fit = _visibility(f"{says} %", free_share)
        marks.append(AxisLine(place, says, limit.name, name_fit, figure_fit))
    return marks


def _visibility(label: str, free_share: float) -> str:
    """Return on which screens a label fits into a share of the axis."""
    if _label_pixels(label) < free_share * _PHONE_PIXELS:
        return "ALWAYS"
    return "ROOMY" if _label_pixels(label) < free_share * _DESKTOP_PIXELS else "NEVER"


def _grid(axis: BarScale, marks: Sequence[AxisLine]) -> Iterator[AxisLine]:
    """Yield a grid line at each round value where no threshold's label stands."""
    widths = (
        8
        if mark.name_visibility == "NEVER"
        else _label_pixels(f"{mark.says} {mark.name}") * 100 / _DESKTOP_PIXELS
        for mark in marks
    )
    taken_spans = [
        (float(mark.x) - 7, float(mark.x) + width)
        for mark, width in zip(marks, widths, strict=True)
    ]
    for value in axis.round_figures():
        if not any(first <= axis.percent_along(value) <= last for first, last in taken_spans):
            yield AxisLine(
                axis.percent_along(value),
                brief_points(value),
                value_visibility="ROOMY" if marks else "ALWAYS",
            )


def _label_pixels(label: str) -> float:
    return len(label) * 6.2 + 8


def _in_lanes(
    dots: Sequence[Dot], short: Mapping[str, str], *, close: bool, all_named: bool
) -> tuple[int, tuple[Dot, ...]]:
    """Spread dots over lanes so that few overlap; labelled dots go on top.

    Return the row's height and the dots. `close` is the compact layout, without labels.
    """
    if close:
        edge, pitch, most = 6, 7, _MOST_LANES // 2
    else:
        has_badges = any(dot.earns_award or dot.awaits_tie for dot in dots)
        edge, pitch, most = 15, 17 if has_badges else 12, _MOST_LANES
    named_lanes: list[list[tuple[float, float]]] = []
    unlabelled_lanes: list[list[tuple[float, float]]] = []
    above, below = [], []
    for dot in dots:
        first, last = sorted((float(dot.x), float(dot.x if dot.tail is None else dot.tail)))
        if close:  # tails may cross
            first = last = float(dot.x)
        if close or not (dot.fell_below_threshold or all_named):
            lane = free_lane(
                unlabelled_lanes, first - (2 if dot.fell_below_threshold else 1), last + 1
            )
            below.append((dot, lane % most))
        else:
            labelled_dot, stretch = _with_label(dot, short[dot.row.unit], first, last)
            lane = free_lane(named_lanes, *((0, 100) if all_named else stretch))
            above.append((labelled_dot, lane))
    lanes = min(len(unlabelled_lanes), most)
    labels_height = _LABEL_HEIGHT * len(named_lanes)
    used_height = labels_height + pitch * (lanes - 1) if lanes else labels_height - _LABEL_HEIGHT
    height = max(used_height + 2 * edge, 26 if close else 52)
    top = (height - used_height) // 2
    middle = top + labels_height + pitch * ((lanes - 1) // 2)
    laid = [dot._replace(y=middle + pitch * lane_offset(lane)) for dot, lane in below]
    laid += [dot._replace(y=top + _LABEL_HEIGHT * lane) for dot, lane in above]
    return height, tuple(sorted(laid, key=lambda dot: (dot.row.rank or 0, dot.row.unit)))


def _with_label(dot: Dot, name: str, first: float, last: float) -> tuple[Dot, tuple[float, float]]:
    """Label a dot that spans `first` to `last` with its tail. Return it and its new interval."""
    letters = len(name) + (len(dot.says) + 2 if dot.fell_below_threshold else 0)
    pixels = letters * _LETTER_PIXELS + 16
    is_left = first * _PHONE_PIXELS / 100 > pixels or first > 100 - last
    free_share = (first if is_left else 100 - last) / 100
    label = name if pixels < free_share * _DESKTOP_PIXELS else ""
    percent = pixels * 100 / _PHONE_PIXELS
    stretch = (first - percent, last + 3) if is_left else (first - 5, last + percent)
    return dot._replace(
        label=label, is_label_left=is_left, needs_wide_screen=pixels > free_share * _PHONE_PIXELS
    ), stretch


def lane_offset(lane: int) -> int:
    """Return how many lanes below the middle a lane lies: 0, 1, -1, 2, -2 and so on."""
    return (lane + 1) // 2 if lane % 2 else -lane // 2


def free_lane(lanes: list[list[tuple[float, float]]], first: float, last: float) -> int:
    """Reserve an interval in the first lane where it fits, or a new one. Return the lane index."""
    for number, lane in enumerate(lanes):
        if all(last <= begins or ends <= first for begins, ends in lane):
            lane.append((first, last))
            return number
    lanes.append([(first, last)])
    return len(lanes) - 1

"""The layout of the report charts. Each is rows of marks on one axis, so one template draws all.

As in `api.pages.scoring.dot_plot`, horizontal positions are in per cent of the axis and vertical
ones in pixels. Dots that would overlap are spread over "lanes" within their row. A row's "figure"
is the number printed with it. `UnitYears` and `ClusterYears` compare a season with the one before.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from api.pages.scoring.dot_plot import AxisLine, BarScale, brief_points, free_lane, lane_offset
from api.pages.short_names import short_names
from ledger.exports.season_reports.rows import (
    ClusterAwards,
    ClusterYears,
    CriterionLoss,
    DisagreementCourse,
    UnitYears,
)
from ledger.exports.season_reports.years import round_points
from ledger.kernel.values import viet, viet_signed
from ledger.questions.disagreements.ending import ENDINGS
from ledger.rulebook.total_line import code_prefix

MOST_ROWS = 8
"""A chart shows no more clusters or criteria than this; its table has them all."""
_MOST_UNITS = 6
_MOST_CRITERIA = 6
_MOST_LANES = 5
_LANE_PIXELS = 10
_MOST_NAMED_CLUSTERS = 3
_BLOCKS = 20
"""If no cluster has more awards than this, each award is drawn as a separate block."""


class Mark(NamedTuple):
    """A `dot`, a `mean` or a `bar` from `x` to `end`. `tone` is its class in the stylesheet."""

    shape: str
    tone: str
    x: Decimal
    end: Decimal = Decimal(0)
    y: int = 0
    """Its distance from the middle of the row."""
    says: str = ""
    link: str = ""


class ChartRow(NamedTuple):
    """A name, its marks, and its figure; `note` stands under the name, `aside` by the figure."""

    name: str
    link: str
    marks: Sequence[Mark]
    figure: str
    note: str = ""
    aside: str = ""
    tone: str = ""
    height: int = 22


class ReportChart(NamedTuple):
    """`legend` has a mark for each meaning; `note` says what is measured and what is left out."""

    title: str
    rows: Sequence[ChartRow]
    note: str = ""
    lines: Sequence[AxisLine] = ()
    legend: Sequence[Mark] = ()


class Measure(NamedTuple):
    """How totals are shown: as the change since last season if `is_change`, else as they are.

    They are in points if the units share one maximum, `scale`, and otherwise in per cent.
    """

    is_change: bool
    scale: Decimal | None

    def figure_of(self, row: UnitYears | ClusterYears) -> Decimal | None:
        """Return the figure of a unit or a cluster."""
        if self.is_change:
            return row.change_points if self.scale else row.change
        return row.points if self.scale else row.percent

    def format_figure(self, figure: Decimal | None) -> str:
        """Return a figure as it is printed."""
        if figure is None:
            return "—"
        text = viet_signed(figure) if self.is_change else viet(figure)
        return text if self.scale else f"{text}\N{NO-BREAK SPACE}%"

    def tone(self, figure: Decimal | None) -> str:
        """Return the class of a figure: a gain, a loss, or neither."""
        return ("up" if figure > 0 else "down") if self.is_change and figure else ""


class ReportCharts:
    """Lays out the charts of one season; `link` is `Page.link`, for addresses within it."""

    def __init__(self, season: str, names: Mapping[str, str], link: Callable[..., str]) -> None:
        """Take the season's code and the names of its units and clusters."""
        self._season_path, self._names, self._link = f"/seasons/{season}", names, link

    def clusters(
        self,
        rows: Sequence[ClusterYears],
        units: Sequence[UnitYears],
        measure: Measure,
        before: str,
    ) -> ReportChart:
        """Chart each cluster's mean and a dot per unit. `before` names the previous season.

        Of more than `MOST_ROWS` clusters, only the highest and the lowest are shown.
        """
        title = (
            f"Tăng, giảm so với {before}" if measure.is_change else "Điểm trung bình từng cụm, khối"
        )
        short = short_names([row.cluster or "" for row in rows], self._names)
        scored_rows = sorted(
            (row for row in rows if measure.figure_of(row) is not None),
            key=lambda row: -(measure.figure_of(row) or 0),
        )
        shown_rows = _first_and_last(scored_rows, MOST_ROWS)
        if not shown_rows:
            return ReportChart(title, ())
        dots: dict[str | None, list[tuple[Decimal, UnitYears]]] = {
            row.cluster: [] for row in shown_rows
        }
        for unit in units:
            if unit.cluster in dots and (figure := measure.figure_of(unit)) is not None:
                dots[unit.cluster].append((figure, unit))
        figures = [figure for pairs in dots.values() for figure, _ in pairs]
        axis = _axis_around([*figures, Decimal(0)] if measure.is_change else figures)
        chart_rows = []
        for row in shown_rows:
            mean, unit_count = measure.figure_of(row) or Decimal(0), len(dots[row.cluster])
            marks, height = _in_lanes(
                Mark(
                    "dot",
                    "open" if unit.provisional or unit.previous_provisional else "",
                    axis.percent_along(figure),
                    says=f"{unit.unit_name}: {measure.format_figure(figure)}",
                    link=self._scorecard_link(unit),
                )
                for figure, unit in dots[row.cluster]
            )
            chart_rows.append(
                ChartRow(
                    short[row.cluster or ""],
                    self._link(f"{self._season_path}/clusters/{row.cluster}/standings"),
                    [Mark("mean", "", axis.percent_along(mean)), *marks],
                    measure.format_figure(mean),
                    note=f"{unit_count} đơn vị",
                    tone=measure.tone(mean),
                    height=height,
                )
            )
        waiting = [short[row.cluster or ""] for row in rows if measure.figure_of(row) is None]
        note = _unscored_note(waiting, measure)
        if len(scored_rows) > len(shown_rows):
            note += (
                f"Hình chỉ có {len(shown_rows)} cụm, khối cao nhất và thấp nhất "
                f"trong {len(scored_rows)}."
            )
        meanings = {
            ("dot", ""): "chính thức",
            ("dot", "open"): "chưa ghi nhận thẩm định",
            ("mean", ""): "trung bình",
        }
        return ReportChart(
            title, chart_rows, note, _grid(axis, measure), _legend(chart_rows, meanings)
        )

    def units(
        self, units: Sequence[UnitYears], measure: Measure, overall: ClusterYears
    ) -> ReportChart:
        """Chart the units that rose and fell most, or the highest and lowest unless `is_change`."""
        title = "Tăng, giảm nhiều nhất" if measure.is_change else "Cao nhất, thấp nhất"
        figures = [
            (figure, unit) for unit in units if (figure := measure.figure_of(unit)) is not None
        ]
        shown_units = _first_and_last(sorted(figures, key=lambda pair: -pair[0]), _MOST_UNITS)
        if not shown_units:
            return ReportChart(title, ())
        base = Decimal(0) if measure.is_change else measure.figure_of(overall) or Decimal(0)
        axis = _axis_around([base, *(figure for figure, _ in shown_units)])
        rows = []
        for figure, unit in shown_units:
            first, last = sorted((axis.percent_along(base), axis.percent_along(figure)))
            bar = Mark("bar", measure.tone(figure), first, last)
            rows.append(
                ChartRow(
                    unit.unit_name,
                    self._scorecard_link(unit),
                    [bar],
                    measure.format_figure(figure),
                    tone=bar.tone,
                    height=16,
                )
            )
        note = "" if measure.is_change else "Vạch giữa là điểm trung bình."
        shown_figures = {figure for figure, _ in shown_units}
        if hidden_ties := sum(figure in shown_figures for figure, _ in figures) - len(shown_units):
            note = f"{note} Còn {hidden_ties} đơn vị cùng mức: xem bảng.".strip()
        return ReportChart(title, rows, note, [AxisLine(axis.percent_along(base), "", "base")])

    def losses(self, rows: Sequence[CriterionLoss]) -> ReportChart:
        """Chart the criterion that lost most points in each criteria set, relative to its scale."""
        worst: dict[tuple[str | None, str], CriterionLoss] = {}
        for row in rows:
            if row.lost:
                worst.setdefault((row.cluster, row.criteria_set), row)
        shown_rows = sorted(worst.values(), key=_share_lost, reverse=True)[:_MOST_CRITERIA]
        short = short_names({row.cluster or "" for row in rows}, self._names)
        shares = [_share_lost(row) for row in shown_rows]
        chart_rows = [
            ChartRow(
                f"{code_prefix(row.criterion)}{row.criterion_name}",
                self.loss_link(row),
                [Mark("bar", "down", Decimal(0), round(share * 100 / shares[0], 2))],
                viet_signed(-row.average_lost),
                note=f"{short[row.cluster or '']} · ở {row.units_losing}/{row.units} đơn vị",
                aside=f"/{brief_points(row.max)}" if row.max else "",
                tone="down",
            )
            for row, share in zip(shown_rows, shares, strict=True)
        ]
        note = "Số điểm trung bình một đơn vị bị mất, trên điểm tối đa của tiêu chí."
        if len(worst) > len(shown_rows):
            note += f" Hình chỉ có {len(shown_rows)} trong {len(worst)} bộ tiêu chí."
        if len({row.out_of for row in shown_rows}) > 1:
            note += " Thanh dài theo tỷ lệ với thang điểm."
        return ReportChart("Mỗi cụm, khối mất điểm nhiều nhất ở đâu", chart_rows, note)

    def awards(
        self, rows: Sequence[ClusterAwards], clusters: Sequence[ClusterYears]
    ) -> ReportChart:
        """Return each cluster's awards: granted, still considered, and not granted."""
        codes = [row.cluster for row in clusters] + [row.cluster for row in rows] if rows else []
        # Each tally is keyed by the tone of its marks; the tone "" counts the granted awards.
        counts = {code or "": Counter[str]() for code in codes}
        for row in rows:
            tally = counts[row.cluster or ""]
            tally.update({"": row.granted, "open": row.waiting, "void": row.not_granted})
        meanings = {"": "đã tặng", "open": "đang xét", "void": "không tặng, đã hủy"}
        short = short_names(counts, {**self._names, "": "Ngoài cụm, khối"})
        most = max([_BLOCKS // 2, *(tally.total() for tally in counts.values())])
        axis = BarScale(Decimal(0), Decimal(most))
        most_granted = sorted(counts, key=lambda code: (-counts[code][""], -counts[code].total()))
        chart_rows = []
        for code in most_granted[:MOST_ROWS]:
            tally, link = counts[code], self._link(f"{self._season_path}/awards", cluster=code)
            marks, start = [], Decimal(0)
            # Unary plus drops the zero counts of a Counter.
            for tone, count in (+tally).items():
                block_sizes = [1] * count if most <= _BLOCKS else [count]
                for size in block_sizes:
                    ends = (
                        axis.percent_along(start),
                        axis.percent_along(start + size - Decimal("0.2")),
                    )
                    marks.append(Mark("bar", tone, *ends, 0, f"{count} {meanings[tone]}", link))
                    start += size
            figure, aside = (str(tally[""]), f"/{tally.total()}") if marks else ("", "chưa có")
            chart_rows.append(ChartRow(short[code], link, marks, figure, aside=aside))
        note = f"Hình chỉ có {len(chart_rows)} trong {len(counts)} cụm, khối."
        return ReportChart(
            "Khen thưởng",
            chart_rows,
            note if len(counts) > len(chart_rows) else "",
            legend=_legend(chart_rows, {("bar", tone): says for tone, says in meanings.items()}),
        )

    def disagreements(self, rows: Sequence[DisagreementCourse]) -> ReportChart:
        """Return a dot for each disagreement at its number of days, by how it ended."""
        longest = Decimal(max([5, *(row.days for row in rows)]))
        axis = BarScale(-longest / 25, longest * Decimal("1.1"))
        chart_rows = []
        for ending, name in ENDINGS.items():
            if not (with_ending := [row for row in rows if row.ending == ending]):
                continue
            marks, height = _in_lanes(
                Mark(
                    "dot",
                    "" if row.ended_on else "open",
                    axis.percent_along(Decimal(row.days)),
                    says=f"{row.raised_by_name}: {row.days} ngày",
                    link=self._link(f"{self._season_path}/disputes/{row.code}/hearing"),
                )
                for row in with_ending
            )
            state = "OPEN" if ending == "OPEN" else "CLOSED"
            link = self._link(f"{self._season_path}/disputes", state=state)
            chart_rows.append(
                ChartRow(
                    name,
                    link,
                    marks,
                    mean_days(with_ending),
                    note=f"{len(with_ending)} ý kiến",
                    aside=" ngày",
                    height=height,
                )
            )
        note = "Mỗi chấm là một ý kiến; số bên phải là số ngày trung bình."
        lines = [
            AxisLine(axis.percent_along(days), brief_points(days)) for days in axis.round_figures()
        ]
        return ReportChart("Ý kiến khác nhau kéo dài bao lâu", chart_rows, note, lines)

    def loss_link(self, row: CriterionLoss) -> str:
        """Return the address of the page that shows who lost what on a criterion."""
        cluster, _, group = row.criteria_set.partition("/")
        params = {"cluster": cluster, "group": group, "criterion": row.criterion}
        return self._link(f"{self._season_path}/losses", **params)

    def _scorecard_link(self, unit: UnitYears) -> str:
        return self._link(f"{self._season_path}/units/{unit.unit}/scorecard")


def mean_days(rows: Sequence[DisagreementCourse]) -> str:
    """Return the mean duration of some disagreements in days, formatted for display."""
    return brief_points(round_points(Decimal(sum(row.days for row in rows)) / len(rows)))


def _unscored_note(names: Sequence[str], measure: Measure) -> str:
    """Return a sentence that names, or counts, the clusters without a figure; empty if none."""
    if not names:
        return ""
    clusters = f"{len(names)} cụm, khối" if len(names) > _MOST_NAMED_CLUSTERS else "; ".join(names)
    return f"Chưa có điểm{' để so sánh' if measure.is_change else ''}: {clusters}. "


def _share_lost(row: CriterionLoss) -> Decimal:
    return row.lost / row.units / row.out_of


def _first_and_last[T](rows: Sequence[T], most: int) -> list[T]:
    """Return at most `most` rows: if there are more, half from the start and half from the end."""
    return [*rows] if len(rows) <= most else [*rows[: most // 2], *rows[-(most // 2) :]]


def _axis_around(figures: Sequence[Decimal]) -> BarScale:
    """Return an axis with room at both ends."""
    margin = max((max(figures) - min(figures)) / 20, Decimal("0.2"))
    return BarScale(min(figures) - margin, max(figures) + margin)


def _grid(axis: BarScale, measure: Measure) -> list[AxisLine]:
    """Return grid lines at round values, negative ones too. In a chart of changes, 0 is named."""
    return [
        AxisLine(
            axis.percent_along(value),
            measure.format_figure(value).replace(",00", ""),
            "0" if measure.is_change and not value else "",
        )
        for value in axis.round_figures(axis.low)
    ]


def _in_lanes(dots: Iterable[Mark]) -> tuple[list[Mark], int]:
    """Spread dots vertically so that few overlap. Return them and the height of their row."""
    lanes: list[list[tuple[float, float]]] = []
    laid = []
    for dot in dots:
        lane = free_lane(lanes, float(dot.x) - 1.1, float(dot.x) + 1.1) % _MOST_LANES
        laid.append(dot._replace(y=_LANE_PIXELS * lane_offset(lane)))
    return laid, max(44, 2 * max(abs(dot.y) for dot in laid) + 18)


def _legend(rows: Sequence[ChartRow], meanings: Mapping[tuple[str, str], str]) -> list[Mark]:
    """Return a mark for each meaning that occurs."""
    used_kinds = {(mark.shape, mark.tone) for row in rows for mark in row.marks}
    return [
        Mark(*kind, Decimal(0), says=says) for kind, says in meanings.items() if kind in used_kinds
    ]

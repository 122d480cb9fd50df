"""The layout of the report charts. Each is rows of marks on one axis, so one template draws all.

As in `api.pages.scoring.dots`, horizontal positions are in per cent of the axis and vertical ones
in pixels. Dots that would overlap are spread over "lanes" within their row.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from api.pages.scoring.dots import AxisLine, BarScale, brief, free_lane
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
from ledger.rulebook.total_line import before_name

MOST_ROWS = 8
"""A chart shows no more clusters or criteria than this; its table has them all."""
_MOST_UNITS, _MOST_CRITERIA, _MOST_LANES, _PITCH = 6, 6, 5, 10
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
    """How totals are shown: as the change since last season if `change`, else as they are.

    They are in points if the units share one maximum, `scale`, and otherwise in per cent.
    """

    change: bool
    scale: Decimal | None

    def of(self, row: UnitYears | ClusterYears) -> Decimal | None:
        """Return the figure of a unit or a cluster."""
        if self.change:
            return row.change_points if self.scale else row.change
        return row.points if self.scale else row.percent

    def says(self, figure: Decimal | None) -> str:
        """Return a figure as it is printed."""
        if figure is None:
            return "—"
        text = viet_signed(figure) if self.change else viet(figure)
        return text if self.scale else f"{text}\N{NO-BREAK SPACE}%"

    def tone(self, figure: Decimal | None) -> str:
        """Return the class of a figure: a gain, a loss, or neither."""
        return ("up" if figure > 0 else "down") if self.change and figure else ""


class ReportCharts:
    """Lays out the charts of one season; `link` is `Page.link`, for addresses within it."""

    def __init__(self, season: str, names: Mapping[str, str], link: Callable[..., str]) -> None:
        """Take the season's code and the names of its units and clusters."""
        self._at, self._names, self._link = f"/seasons/{season}", names, link

    def clusters(
        self,
        rows: Sequence[ClusterYears],
        units: Sequence[UnitYears],
        measure: Measure,
        before: str,
    ) -> ReportChart:
        """Return a dot for each unit and the mean, by cluster. `before` names the last season."""
        title = (
            f"Tăng, giảm so với {before}" if measure.change else "Điểm trung bình từng cụm, khối"
        )
        short = short_names([row.cluster or "" for row in rows], self._names)
        scored_rows = sorted(
            (row for row in rows if measure.of(row) is not None),
            key=lambda row: -(measure.of(row) or 0),
        )
        shown_rows = _ends(scored_rows, MOST_ROWS)
        if not shown_rows:
            return ReportChart(title, ())
        dots: dict[str | None, list[tuple[Decimal, UnitYears]]] = {
            row.cluster: [] for row in shown_rows
        }
        for unit in units:
            if unit.cluster in dots and (figure := measure.of(unit)) is not None:
                dots[unit.cluster].append((figure, unit))
        figures = [figure for pairs in dots.values() for figure, _ in pairs]
        axis = _around([*figures, Decimal(0)] if measure.change else figures)
        chart_rows = []
        for row in shown_rows:
            mean, unit_count = measure.of(row) or Decimal(0), len(dots[row.cluster])
            marks, height = _in_lanes(
                Mark(
                    "dot",
                    "open" if unit.provisional or unit.previous_provisional else "",
                    axis.place(figure),
                    says=f"{unit.unit_name}: {measure.says(figure)}",
                    link=self._card(unit),
                )
                for figure, unit in dots[row.cluster]
            )
            chart_rows.append(
                ChartRow(
                    short[row.cluster or ""],
                    self._link(f"{self._at}/clusters/{row.cluster}/standings"),
                    [Mark("mean", "", axis.place(mean)), *marks],
                    measure.says(mean),
                    note=f"{unit_count} đơn vị",
                    tone=measure.tone(mean),
                    height=height,
                )
            )
        waiting = [short[row.cluster or ""] for row in rows if measure.of(row) is None]
        waiting_text = f"{len(waiting)} cụm, khối" if waiting[3:] else "; ".join(waiting)
        note = (
            f"Chưa có điểm{' để so sánh' if measure.change else ''}: {waiting_text}. "
            if waiting
            else ""
        )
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
        """Return the units that rose and fell most; without a change, the highest and lowest."""
        title = "Tăng, giảm nhiều nhất" if measure.change else "Cao nhất, thấp nhất"
        figures = [(figure, unit) for unit in units if (figure := measure.of(unit)) is not None]
        shown_units = _ends(sorted(figures, key=lambda pair: -pair[0]), _MOST_UNITS)
        if not shown_units:
            return ReportChart(title, ())
        base = Decimal(0) if measure.change else measure.of(overall) or Decimal(0)
        axis = _around([base, *(figure for figure, _ in shown_units)])
        rows = []
        for figure, unit in shown_units:
            first, last = sorted((axis.place(base), axis.place(figure)))
            bar = Mark("bar", measure.tone(figure), first, last)
            rows.append(
                ChartRow(
                    unit.unit_name,
                    self._card(unit),
                    [bar],
                    measure.says(figure),
                    tone=bar.tone,
                    height=16,
                )
            )
        note = "" if measure.change else "Vạch giữa là điểm trung bình."
        shown_figures = {figure for figure, _ in shown_units}
        if hidden_ties := sum(figure in shown_figures for figure, _ in figures) - len(shown_units):
            note = f"{note} Còn {hidden_ties} đơn vị cùng mức: xem bảng.".strip()
        return ReportChart(title, rows, note, [AxisLine(axis.place(base), "", "base")])

    def losses(self, rows: Sequence[CriterionLoss]) -> ReportChart:
        """Chart the criterion that lost most points in each criteria set, relative to its scale."""
        worst: dict[tuple[str | None, str], CriterionLoss] = {}
        for row in rows:
            if row.lost:
                worst.setdefault((row.cluster, row.criteria_set), row)
        shown_rows = sorted(worst.values(), key=lambda r: -r.lost / r.units / r.out_of)[
            :_MOST_CRITERIA
        ]
        short = short_names({row.cluster or "" for row in rows}, self._names)
        shares = [row.lost / row.units / row.out_of for row in shown_rows]
        chart_rows = [
            ChartRow(
                f"{before_name(row.criterion)}{row.criterion_name}",
                self.loss(row),
                [Mark("bar", "down", Decimal(0), round(share * 100 / shares[0], 2))],
                viet_signed(-row.average_lost),
                note=f"{short[row.cluster or '']} · ở {row.units_losing}/{row.units} đơn vị",
                aside=f"/{brief(row.max)}" if row.max else "",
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
        codes = [row.cluster for row in clusters if rows] + [row.cluster for row in rows]
        counts = {code or "": Counter[str]() for code in codes}
        for row in rows:
            tally = counts[row.cluster or ""]
            tally.update({"": row.granted, "open": row.waiting, "void": row.not_granted})
        meanings = {"": "đã tặng", "open": "đang xét", "void": "không tặng, đã hủy"}
        short = short_names(counts, {**self._names, "": "Ngoài cụm, khối"})
        most = max([_BLOCKS // 2, *(tally.total() for tally in counts.values())])
        axis, chart_rows = BarScale(Decimal(0), Decimal(most)), []
        for code in sorted(counts, key=lambda c: (-counts[c][""], -counts[c].total()))[:MOST_ROWS]:
            tally, link = counts[code], self._link(f"{self._at}/awards", cluster=code)
            marks, start = [], Decimal(0)
            # Unary plus drops the zero counts of a Counter.
            for tone, count in (+tally).items():
                for size in [1] * count if most <= _BLOCKS else [count]:
                    ends = axis.place(start), axis.place(start + size - Decimal("0.2"))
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
                    axis.place(Decimal(row.days)),
                    says=f"{row.raised_by_name}: {row.days} ngày",
                    link=self._link(f"{self._at}/disputes/{row.code}/hearing"),
                )
                for row in with_ending
            )
            state = "OPEN" if ending == "OPEN" else "CLOSED"
            link = self._link(f"{self._at}/disputes", state=state)
            chart_rows.append(
                ChartRow(
                    name,
                    link,
                    marks,
                    mean_days(with_ending),
                    f"{len(with_ending)} ý kiến",
                    " ngày",
                    "",
                    height,
                )
            )
        note = "Mỗi chấm là một ý kiến; số bên phải là số ngày trung bình."
        lines = [AxisLine(axis.place(days), brief(days)) for days in axis.round_figures()]
        return ReportChart("Ý kiến khác nhau kéo dài bao lâu", chart_rows, note, lines)

    def loss(self, row: CriterionLoss) -> str:
        """Return the address of the page that shows who lost what on a criterion."""
        cluster, _, group = row.criteria_set.partition("/")
        params = {"cluster": cluster, "group": group, "criterion": row.criterion}
        return self._link(f"{self._at}/losses", **params)

    def _card(self, unit: UnitYears) -> str:
        return self._link(f"{self._at}/units/{unit.unit}/scorecard")


def mean_days(rows: Sequence[DisagreementCourse]) -> str:
    """Return the mean of the days of some disagreements."""
    return brief(round_points(Decimal(sum(row.days for row in rows)) / len(rows)))


def _ends[T](rows: Sequence[T], most: int) -> list[T]:
    """Return at most `most` rows: if there are more, half from the start and half from the end."""
    return [*rows] if len(rows) <= most else [*rows[: most // 2], *rows[-(most // 2) :]]


def _around(figures: Sequence[Decimal]) -> BarScale:
    """Return an axis with room at both ends."""
    margin = max((max(figures) - min(figures)) / 20, Decimal("0.2"))
    return BarScale(min(figures) - margin, max(figures) + margin)


def _grid(axis: BarScale, measure: Measure) -> list[AxisLine]:
    """Return grid lines at round values, negative ones too. In a chart of changes, 0 is named."""
    return [
        AxisLine(
            axis.place(value),
            measure.says(value).replace(",00", ""),
            "0" if measure.change and not value else "",
        )
        for value in axis.round_figures(axis.low)
    ]


def _in_lanes(dots: Iterable[Mark]) -> tuple[list[Mark], int]:
    """Spread dots vertically so that few overlap. Return them and the height of their row."""
    lanes: list[list[tuple[float, float]]] = []
    laid = []
    for dot in dots:
        lane = free_lane(lanes, float(dot.x) - 1.1, float(dot.x) + 1.1) % _MOST_LANES
        # Lane 0 is the middle of the row; the next lanes alternate below and above it.
        laid.append(dot._replace(y=_PITCH * ((lane + 1) // 2 if lane % 2 else -lane // 2)))
    return laid, max(44, 2 * max(abs(dot.y) for dot in laid) + 18)


def _legend(rows: Sequence[ChartRow], meanings: Mapping[tuple[str, str], str]) -> list[Mark]:
    """Return a mark for each meaning that occurs."""
    used_kinds = {mark[:2] for row in rows for mark in row.marks}
    return [
        Mark(*kind, Decimal(0), says=says) for kind, says in meanings.items() if kind in used_kinds
    ]

"""The figures and charts of the page «Báo cáo»."""

from decimal import Decimal

import pytest

from api.pages.current_page import Page
from api.pages.reporting.charts import MOST_ROWS, Measure, ReportCharts
from api.pages.reporting.routes import reports_heading
from ledger.exports.season_reports.losses import points_lost
from ledger.exports.season_reports.years import cluster_means, ranked_units, with_previous_season
from ledger.questions.scoring.season_overview import ClusterOverview
from tests.pages.test_season_page import unit

CHARTS = ReportCharts("2026", {}, Page("", as_of=7).link)


def season(out_of="1000", **clusters):
    return ranked_units(
        (
            ClusterOverview(
                cluster=code, kind="CUM", rows=tuple(unit(*u, out_of=out_of) for u in of.items())
            )
            for code, of in clusters.items()
        ),
        {},
    )


def test_a_unit_is_compared_with_itself_on_any_scale_and_in_any_cluster():
    before = season(X={"A": "900", "GONE": "500"}, Y={"MOVED": "950", "LATE": None})
    now = season("100", X={"A": "92", "MOVED": "94", "NEW": "60", "LATE": "70", "EMPTY": None})
    rows = with_previous_season(now, before)
    assert [(r.unit, r.previous_cluster, r.change_points) for r in rows] == [
        ("A", "X", 2), ("MOVED", "Y", -1), ("NEW", None, None), ("LATE", None, None),
    ]  # fmt: skip
    mean = cluster_means(rows, "X", "X")
    assert (mean.units, mean.points, mean.compared, mean.rose, mean.fell) == (4, 79, 2, 1, 1)
    assert (mean.compared_percent, mean.previous_percent, mean.change) == (93, 92.5, 0.5)


@pytest.mark.parametrize(
    ("now", "before", "says"),
    [
        ([], [], "Chưa đơn vị nào có đủ điểm để báo cáo"),
        (season("100", X={"A": "90"}), [], "1 đơn vị đạt trung bình 90,00 trên 100 điểm"),
        (
            season("100", X={"A": "90"}) + season(Y={"B": "800"}),
            season(X={"C": "1"}),
            "2 đơn vị đạt trung bình 85,00\xa0% thang điểm",
        ),
        (season(X={"A": "899.99"}), season(X={"A": "900"}), "1 đơn vị giảm điểm so với năm 2024"),
        (
            season("100", X={"A": "90"}),
            season(X={"A": "900"}),
            "Không đơn vị nào tăng hay giảm điểm so với năm 2024",
        ),
    ],
)
def test_the_heading_says_how_the_units_did(now, before, says):
    whole = cluster_means(with_previous_season(now, before), None, None)
    assert reports_heading(whole, Measure(whole.compared > 0, whole.out_of), "năm 2024") == says


@pytest.mark.parametrize(
    ("kind", "points", "lost"),
    [
        ("graded", 7, 3),
        ("graded", 11, 0),
        ("penalty", -2, 2),
        ("penalty", 0, 0),
        ("bonus", 0, None),
    ],
)
def test_a_shortfall_and_a_deduction_are_lost_but_no_bonus(kind, points, lost):
    assert points_lost(kind, Decimal(10), Decimal(points)) == lost


@pytest.mark.parametrize(("last", "told"), [("800", True), ("700", False)])
def test_nobody_is_named_lowest_without_a_word_of_those_as_low(last, told):
    points = ["950", "940", "930", "800", last, last, last]
    units = season(X={f"U{n}": figure for n, figure in enumerate(points)})
    chart = CHARTS.units(
        units, Measure(is_change=False, scale=Decimal(1000)), cluster_means(units, "X", "X")
    )
    assert ("Còn 1 đơn vị cùng mức" in chart.note) == told


def test_of_600_units_the_chart_keeps_both_ends_and_says_what_it_leaves_out():
    def of(step):
        return {
            f"C{c}": {f"U{c}-{u}": str(850 + step * (c - 10) + u % 2) for u in range(20)}
            for c in range(30)
        }

    units, by = (
        with_previous_season(season(**of(2)), season(**of(0))),
        Measure(is_change=True, scale=Decimal(1000)),
    )
    rows = [cluster_means([u for u in units if u.cluster == code], code, code) for code in of(0)]
    chart = CHARTS.clusters(rows, units, by, "năm 2024")
    assert (len(chart.rows), chart.rows[0].figure, chart.rows[-1].figure) == (
        MOST_ROWS, "+38,00", "−20,00",
    )  # fmt: skip
    assert "trong 30" in chart.note
    assert [line.says for line in chart.lines if line.name] == ["0"]
    for row in chart.rows:
        assert row.height < 60
        assert all(0 < mark.x < 100 and abs(mark.y) < row.height / 2 for mark in row.marks)
        assert all(mark.link.endswith("?as_of=7") for mark in row.marks if mark.shape == "dot")

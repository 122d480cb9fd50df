"""A season at a glance: its heading, its chart of totals, and the list of its units."""

from dataclasses import replace
from decimal import Decimal
from itertools import combinations

import pytest

from api.pages.scoring.dot_plot import dot_chart, thresholds
from api.pages.scoring.season_summary import heading, slowest_first, steps_of
from ledger.importing.summary_check.awards import TypedAward, typed_rules
from ledger.questions.scoring.season_overview import ClusterOverview
from ledger.questions.scoring.standings import Standing
from ledger.rulebook.regulation import from_text, regulation
from tests.regulations.ward import WARD

RULES = regulation()


def unit(code, figure=None, own=None, stage="VERIFIED", out_of="1000"):
    points = figure and Decimal(figure)
    return Standing(
        unit=code, rank=1 if figure else None, stage=stage, figure=points,
        own=Decimal(own) if own else points, out_of=Decimal(out_of),
    )  # fmt: skip


@pytest.mark.parametrize(
    ("stages", "says"),
    [
        ([], "Chưa có đơn vị nào dự thi đua"),
        ([["EMPTY", "EMPTY"]], "2 đơn vị dự thi đua; chưa đơn vị nào gửi điểm tự chấm"),
        ([["SUBMITTED", "EMPTY"]], "1 trong 2 đơn vị đã gửi điểm tự chấm"),
        ([["SUBMITTED", "REVIEW"]], "2 đơn vị đã gửi điểm tự chấm, đang chờ rà soát"),
        ([["VERIFIED"], ["AGREED"]], "Một cụm đã có kết quả; 1 đơn vị còn chờ thẩm định"),
        ([["VERIFIED"], ["EMPTY"]], "Một cụm đã có kết quả; 1 đơn vị còn đang chấm điểm"),
        ([["VERIFIED", "MISSING"], ["CLOSED"]], "Cả hai cụm đã có kết quả"),
    ],
)
def test_the_heading_says_how_far_the_season_has_come(stages, says):
    clusters = [
        ClusterOverview(
            cluster=f"C{n}",
            kind="CUM",
            rows=tuple(
                unit("A", None if s in {"EMPTY", "MISSING"} else "900", stage=s) for s in of
            ),
        )
        for n, of in enumerate(stages)
    ]
    assert heading(clusters, steps_of(RULES)) == says


def test_clusters_are_ordered_by_their_step_and_then_by_the_units_that_lack_it():
    stages = {"A": ["VERIFIED"], "B": ["AGREED"], "C": ["AGREED", "AGREED"], "D": ["SUBMITTED"]}
    clusters = [
        ClusterOverview(cluster=code, kind="CUM", rows=tuple(unit("U", "900", stage=s) for s in of))
        for code, of in stages.items()
    ]
    assert [one.cluster for one in slowest_first(clusters, steps_of(RULES))] == [*"DCBA"]


def test_a_unit_fell_only_if_its_self_score_reached_a_threshold_that_it_misses():
    rows = [unit("A", "899.99", "900"), unit("B", "900", "950"), unit("C", "860", "899.99")]
    chart = dot_chart({"C1": rows}, RULES, {})
    assert [(dot.says, dot.fell_below_threshold) for dot in chart.dots] == [
        ("899,99", True), ("900", False), ("860", False),
    ]  # fmt: skip
    assert (chart.top.says, chart.top.name, chart.count_at_top) == ("900", "Cờ thi đua", 1)


def test_equal_totals_do_not_hide_each_other_and_all_lie_within_the_row():
    rows = [*(unit(code, "900") for code in "ABCDE"), unit("F", "0"), unit("G", "840", "1020")]
    (row,) = dot_chart({"C1": rows}, RULES, {}).rows
    assert all(a.x != b.x or abs(a.y - b.y) >= 10 for a, b in combinations(row.dots, 2))
    assert all(0 < d.x < 100 and (d.tail or 1) < 100 and 5 < d.y < row.height - 5 for d in row.dots)


def test_the_rows_of_fifty_clusters_are_close_whatever_their_totals():
    rows = [unit(f"U{n}", "899", "905") for n in range(12)]
    chart = dot_chart({f"C{n}": rows for n in range(50)}, RULES, {})
    assert len(chart.dots) == 600
    assert {row.height for row in chart.rows} == {26}


def test_cards_of_different_scales_are_drawn_in_per_cent():
    chart = dot_chart({"C1": [unit("A", "450", out_of="500")], "C2": [unit("B", "900")]}, RULES, {})
    assert {(dot.x, dot.says) for dot in chart.dots} == {(chart.top.x, "90 %")}


def test_the_axis_fits_the_scores_and_labels_of_close_thresholds_do_not_meet():
    rules = typed_rules(TypedAward(f"Mức {n}", Decimal(n)) for n in (50, 90, 91))
    rows = [unit("A", "85", out_of="100"), unit("B", "97", out_of="100")]
    chart = dot_chart({"C": rows}, rules, {})
    low, high = sorted(dot.x for dot in chart.dots)
    assert high - low > 80
    assert [line.name for line in chart.off_axis] == ["Mức 50"]
    assert [line.value_visibility for line in chart.lines if line.name] == ["ROOMY", "ALWAYS"]
    assert dot_chart({"C": rows[:1]}, typed_rules([TypedAward("Mức", Decimal(50))]), {}).top.x == 0


def test_thresholds_are_those_of_the_regulation():
    rules = from_text(WARD)
    stated = {rule.threshold for rule in (*rules.awards, *rules.grades) if rule.threshold}
    assert stated
    assert {found.value for found in thresholds(rules, rules.scale.total)} == stated


def test_the_season_and_its_units_are_shown_as_they_were(visit):
    now, then = (visit.read(f"/seasons/2024{cut}") for cut in ("", "?as_of=26"))
    assert "Phường An Bình: 926,75" in now.main.one(class_="dots").text
    assert "Phường An Bình: 947,5" in then.main.one(class_="dots").text
    assert then.response.headers["Ledger-Position"] == "26"
    assert all("as_of=26" in link for link in then.links if link.startswith("/seasons/2024/"))
    units = visit.read("/seasons/2024/units?as_of=26")
    assert units.main.one("h1").text == "4 đơn vị trong 1 cụm, khối"
    assert "/seasons/2024/units/PA/scorecard?as_of=26" in units.links
    assert "947,50" in units.main.text
    visit.read("/seasons/2031/units", 404)


def test_before_any_unit_has_scored_itself_the_next_deadline_is_shown_instead(visit):
    urgent = visit.read("/seasons/2024?valid_on=2024-02-01").main.all(class_="urgent")[-1]
    assert "Hạn gần nhất" in urgent.text
    assert "chưa gửi điểm tự chấm" not in urgent.text
    for link in urgent.all("a"):
        visit.read(link.attributes["href"])


def test_a_unit_that_was_scored_without_a_self_score_has_a_result():
    scored = replace(unit("A", "80", stage="VERIFIED"), own=None)
    clusters = [ClusterOverview(cluster=code, kind="CUM", rows=(scored,)) for code in "AB"]
    assert heading(clusters, steps_of(RULES)) == "Cả hai cụm đã có kết quả"

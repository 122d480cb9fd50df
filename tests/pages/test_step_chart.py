"""The chart of a unit's total and its months: within the axis, few days, nothing dropped."""

from datetime import date, timedelta
from decimal import Decimal
from types import SimpleNamespace

from api.pages.scoring.step_chart import FLOOR, TOP, Claim, step_chart
from api.pages.scoring.timeline import (
    MOST_CHANGES,
    MOST_DAYS,
    Milestone,
    TimelineRow,
    chart_days_of,
    timeline_months,
)
from api.pages.scoring.unit_course import gravest_ground

FIRST = date(2024, 12, 1)
SCALE = Decimal(1000)
THRESHOLDS = {Decimal(900): "Cờ", Decimal(850): "Bằng khen"}


def event(n, on):
    return SimpleNamespace(position=n, on=on, topic="scorecard.criterion-adjusted.v1")


def rows(total, *changes):
    """A first score, and a change on each following day."""
    total = Decimal(total)
    found = [TimelineRow(event(100, FIRST), Milestone("pen", "Tự chấm"), total)]
    for n, change in enumerate(map(Decimal, changes), 1):
        total += change
        move = SimpleNamespace(total=SimpleNamespace(delta=change))
        on = FIRST + timedelta(n)
        found.append(TimelineRow(event(100 + n, on), Milestone("pen", "Đổi"), total, move))
    return found


def test_the_chart_marks_what_bars_all_awards_before_a_later_fact_that_bars_only_the_highest():
    charge, rating = rows("905", "0")
    bars = SimpleNamespace(effect="EXCLUDES", positions=[charge.event.position])
    limits = SimpleNamespace(effect="UNMET", positions=[rating.event.position])
    assert gravest_ground([charge, rating], [bars, limits]) == (
        charge,
        "không được xét khen thưởng",
    )
    assert gravest_ground([rating], [limits]) == (rating, "chưa đủ để xét mức cao nhất")


def test_a_total_a_hundredth_below_a_threshold_is_never_drawn_above_it():
    chart = step_chart(chart_days_of(rows("905", "-5.01")), THRESHOLDS, SCALE)
    assert chart.treads[0].y < chart.thresholds[0].y <= chart.treads[1].y


def test_a_far_threshold_stands_below_a_break_and_a_claim_on_the_axis():
    claim = Claim(FIRST + timedelta(1), None, Decimal(30))
    chart = step_chart(chart_days_of(rows("947.5", "-10", "3")), THRESHOLDS, SCALE, [claim])
    assert [(line.points, line.is_off_axis) for line in chart.thresholds] == [
        (900, False),
        (850, True),
    ]
    assert [(band.total, band.y) for band in chart.claims] == [(Decimal("967.5"), TOP)]
    assert all(TOP <= tread.y <= FLOOR for tread in chart.treads)


def test_one_total_without_thresholds_has_a_chart():
    chart = step_chart(chart_days_of(rows("0")), {}, Decimal(100))
    assert [(tread.x, tread.width) for tread in chart.treads] == [(50, 0)]


def test_a_later_change_to_zero_points_has_its_day():
    later = event(200, FIRST + timedelta(5))
    vars(later).update(before=Decimal(5), after=Decimal(0), voided_by=None)
    last = chart_days_of(rows("905"), [later])[-1]
    assert (last.on, last.mark.label) == (later.on, "Điều chỉnh")


def test_quiet_days_go_and_the_changes_still_add_up():
    days = chart_days_of(rows("900", *["-1"] * 10, "-40", *["-1"] * 10))
    assert len(days) == MOST_DAYS
    assert FIRST + timedelta(11) in {day.on for day in days}
    assert (sum(day.delta for day in days), days[-1].total) == (-60, 840)


def test_the_largest_changes_are_shown_and_quiet_months_are_counted_together():
    listed = rows("900", "-40", *["-1"] * 27)
    routine = [event(1, date(2024, 1, 5)), event(2, date(2024, 7, 5)), event(3, FIRST)]
    december, before = timeline_months(listed, routine + [row.event for row in listed])
    assert listed[1] in december.rows
    assert (len(december.rows), len(december.folded_rows)) == (MOST_CHANGES + 1, 28 - MOST_CHANGES)
    assert (december.routine_count, before.routine_count) == (1, 2)
    assert (before.first.month, before.last.month) == (1, 7)

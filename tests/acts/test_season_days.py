"""A season's regulation that serves no more, the days that lie in a season, and terms too long."""

from datetime import date

import pytest

from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.organising.directory import directory
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import calendar, findings_of_cluster
from ledger.questions.working_year.year import year
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, PAPER, STANDING, UNITS, A, Office, actor

OLD, NEW = "ha-dong-2024", "sau-2025-07"
ENDED = date(2025, 7, 1)
B = UNITS[3]


def opened(office: Office, code: str, first: date, last: date, kind: str = "CALENDAR") -> None:
    office.put(
        "season.open", STANDING, first, code=code, name=f"Năm thi đua {code}", kind=kind,
        starts_on=first, ends_on=last, council="HD",
    )  # fmt: skip


def adopt(office: Office, season: str, regulation: str, from_day: date):
    receipt = office.put(
        "season.adopt-regulation", STANDING, from_day, season=season, regulation=regulation,
        from_day=from_day,
    )  # fmt: skip
    return receipt.events[0]


def found(office: Office, season: str, code: str, on: date):
    told = findings_of_cluster(office.stand.ledger, season, "C1", valid_on=on)
    return [f for f in told.findings if f.finding == code]


@pytest.fixture
def season_2026(office: Office) -> Office:
    opened(office, "2026", date(2026, 1, 1), date(2026, 12, 31))
    return office


@pytest.mark.clause("C.2")
def test_a_regulation_out_of_date_is_adopted_and_everything_says_what_serves_now(season_2026):
    office, ledger = season_2026, season_2026.stand.ledger
    event = adopt(office, "2026", OLD, date(2026, 1, 1))
    assert (event.facts.served_until, event.facts.instead) == (date(2025, 6, 30), NEW)
    assert "30/06/2025" in event.facts.words()
    assert NEW in event.facts.words()
    on = date(2026, 5, 4)
    (finding,) = found(office, "2026", "REGULATION_OUT_OF_DATE", on)
    assert (finding.positions, finding.arose_on) == ((event.position,), date(2026, 1, 1))
    assert OLD in finding.says
    assert NEW in finding.says
    answers = (
        calendar(ledger, "2026", "C1", valid_on=on),
        findings_of_cluster(ledger, "2026", "C1", valid_on=on),
        award_register(ledger, "2026", valid_on=on),
        standings(ledger, "2026", "C1"),
        next(s for s in directory(ledger).seasons if s.season == "2026"),
    )
    for told in answers:
        assert told.regulation == OLD
        assert f"chỉ có bản dựng tham khảo {NEW}" in told.regulation_status


@pytest.mark.clause("C.2")
def test_a_season_that_changes_over_in_time_has_nothing_out_of_date(office):
    opened(office, "2025", date(2025, 1, 1), date(2025, 12, 31))
    adopt(office, "2025", OLD, date(2025, 1, 1))
    assert not found(office, "2025", "REGULATION_OUT_OF_DATE", date(2025, 6, 30))
    (finding,) = found(office, "2025", "REGULATION_OUT_OF_DATE", ENDED)
    assert finding.arose_on == ENDED
    adopt(office, "2025", NEW, ENDED)
    assert not found(office, "2025", "REGULATION_OUT_OF_DATE", date(2025, 12, 1))


def test_a_season_that_was_over_before_is_as_it_was_however_late_it_is_looked_at(office):
    office.submitted(A)
    ledger = office.stand.ledger
    assert eligibility(ledger, "2024", A).regulation_status == "theo văn bản"
    assert calendar(ledger, "2024", "C1", valid_on=date(2026, 1, 1)).regulation_status == (
        "theo văn bản"
    )
    assert not found(office, "2024", "REGULATION_OUT_OF_DATE", date(2026, 1, 1))


@pytest.mark.clause("B.II.1")
def test_the_last_day_for_self_scores_lies_in_the_season_though_the_rules_are_of_last_year(
    season_2026,
):
    office, ledger = season_2026, season_2026.stand.ledger
    head = actor(f"n-{HEAD_UNIT}", HEAD_UNIT, "HEAD")
    office.put(
        "cluster.assign-leadership", COUNCIL, date(2026, 1, 2), cluster="C1", unit=HEAD_UNIT,
        role="HEAD", from_day=date(2026, 1, 2), season="2026",
    )  # fmt: skip
    adopted = {"season": "2026", "cluster": "C1", "kind": "REGULATION", "document": PAPER}
    on = date(2026, 2, 1)
    first = office.put(
        "year.adopt-document", head, on, adopted_on="2025-02-20", self_score_due="2025-06-30",
        **adopted,
    )  # fmt: skip
    assert year(ledger, "2026", "C1").self_score_due == date(2026, 6, 30)
    told = calendar(ledger, "2026", "C1", valid_on=on)
    assert {d.due for d in told.duties if d.duty.startswith("SELF_SCORE/")} == {date(2026, 6, 30)}
    days = [day for d in told.duties for day in (d.due, d.boundary) if day]
    assert date(2026, 1, 1) <= min(days) <= max(days) <= date(2026, 12, 31)
    (finding,) = found(office, "2026", "DAY_OUTSIDE_SEASON", on)
    assert "30/06/2025" in finding.says
    again = office.put(
        "year.adopt-document", head, on, self_score_due="2026-06-15", replaces=first.position,
        **adopted,
    )  # fmt: skip
    (finding,) = found(office, "2026", "DAY_OUTSIDE_SEASON", on)
    assert finding.cured_by == (again.position,)


@pytest.mark.clause("A.II.3.1.a", "A.II.3.3.a")
@pytest.mark.parametrize(
    ("first", "last", "kind", "yearend"),
    [
        (date(2025, 7, 1), date(2025, 12, 31), "CALENDAR", date(2025, 12, 30)),
        (date(2025, 1, 1), date(2025, 6, 30), "CALENDAR", date(2025, 6, 29)),
        (date(2025, 2, 10), date(2025, 12, 31), "CALENDAR", date(2025, 12, 30)),
        (date(2025, 9, 5), date(2026, 5, 31), "SCHOOL", date(2026, 5, 30)),
        (date(2025, 9, 1), date(2026, 8, 31), "SCHOOL", date(2026, 8, 30)),
    ],
)
def test_every_day_of_the_calendar_lies_in_the_season(office, first, last, kind, yearend):
    opened(office, "N25", first, last, kind)
    told = calendar(office.stand.ledger, "N25", "C1", valid_on=first)
    due = {d.duty: d.due for d in told.duties}
    assert due["YEAREND"] == yearend
    days = [day for d in told.duties for day in (d.due, d.boundary) if day]
    assert first <= min(days) <= max(days) <= last


# Terms (A.I.2)


def term(office: Office, from_day: date, to_day: date, season: str = "2025") -> int:
    receipt = office.put(
        "cluster.assign-leadership", COUNCIL, date(2024, 12, 20), cluster="C1", unit=B, role="HEAD",
        from_day=from_day, to_day=to_day, season=season,
    )  # fmt: skip
    return receipt.position


@pytest.mark.clause("A.I.2")
@pytest.mark.parametrize(
    ("first", "last", "long"),
    [
        (date(2025, 1, 1), date(2026, 12, 31), True),
        (date(2025, 1, 1), date(2025, 12, 31), False),
        (date(2025, 1, 1), date(2026, 1, 1), True),
        (date(2025, 3, 1), date(2026, 2, 28), False),
        (date(2025, 3, 1), date(2026, 3, 1), True),
    ],
)
def test_a_term_of_more_than_a_year_is_recorded_and_found(office, first, last, long):
    opened(office, "2025", date(2025, 1, 1), date(2025, 12, 31))
    position = term(office, first, last)
    findings = found(office, "2025", "LONG_TERM", date(2025, 4, 1))
    assert [f.positions for f in findings] == ([(position,)] if long else [])
    assert all((f.clause, f.unit) == ("A.I.2", B) for f in findings)


@pytest.mark.clause("A.I.2")
def test_a_term_from_one_year_end_conference_to_the_next_is_one_term(office):
    opened(office, "2025", date(2025, 1, 1), date(2025, 12, 31))
    term(office, date(2024, 12, 24), date(2025, 12, 30))
    assert not found(office, "2024", "LONG_TERM", date(2024, 12, 31))


@pytest.mark.clause("A.I.2")
def test_a_long_term_is_cured_when_it_is_ended_in_time(office):
    opened(office, "2025", date(2025, 1, 1), date(2025, 12, 31))
    term(office, date(2025, 1, 1), date(2026, 12, 31))
    ended = office.put(
        "cluster.end-leadership", COUNCIL, date(2025, 6, 1), cluster="C1", unit=B, role="HEAD",
        season="2025", to_day=date(2025, 12, 31), reason="đúng nhiệm kỳ",
    )  # fmt: skip
    (finding,) = found(office, "2025", "LONG_TERM", date(2025, 7, 1))
    assert finding.cured_by == (ended.position,)


@pytest.mark.clause("A.II.3.3.a")
def test_a_conference_planned_after_its_last_day_puts_off_nothing(office):
    office.put(
        "meeting.propose", HEAD, date(2024, 12, 1), season="2024", meeting="TK", kind="YEAREND",
        cluster="C1", on_day="2027-12-20",
    )  # fmt: skip
    told = calendar(office.stand.ledger, "2024", "C1", valid_on=date(2026, 12, 20))
    seen = {d.duty.partition("/")[0]: d for d in told.duties}
    assert (seen["NOTICE"].due, seen["NOTICE"].state) == (date(2024, 12, 25), "MISSING")
    assert (seen["PREPARATORY"].due, seen["PREPARATORY"].state) == (date(2024, 12, 29), "MISSING")
    assert seen["NEXT_HEAD"].due == date(2024, 12, 30)


@pytest.mark.clause("A.II.3.2.a")
def test_overdue_days_are_counted_from_the_last_day_in_time(office):
    told = calendar(office.stand.ledger, "2024", "C1", valid_on=date(2026, 12, 20))
    midyear = next(d for d in told.duties if d.duty == "MIDYEAR")
    assert (midyear.due, midyear.days) == (date(2024, 7, 29), 874)

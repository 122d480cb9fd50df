"""A step is judged at its own day, by everything known now, whatever the order of typing."""

from datetime import date

from ledger.kernel.refusals import Refused
from ledger.public import award_register, signals
from ledger.questions.awarding.changed_awards import changed_awards
from ledger.questions.inspecting.history import event, history
from ledger.questions.reporting.feeds import feed
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import CITY, COUNCIL, INSPECTORATE, A
from tests.acts.review_flags import AWARD, YEAR_END, open_flags
from tests.acts.test_history_by_day import EARLY_CUT, REVIEW, Clerk, notify
from tests.acts.typed_year import TypedYear


def inspect(office, on):
    fields = {"code": "TT1", "body": "Thanh tra", "signs_of_violation": True, **office.of(A)}
    return office.put("conduct.open-inspection", INSPECTORATE, on, **fields).events[0].position


def grant(office, day=24):
    decision = {"outcome": "GRANTED", "document": {"printed": "Quyết định số 61/QĐ-UBND"}, **AWARD}
    return office.put("award.decide", CITY, date(2024, 12, day), **decision).events[0].position


def award_of(ledger, **moment):
    return award_register(ledger, "2024", **moment).awards[0]


def test_an_inspection_typed_after_a_later_award_makes_it_unlawful_when_made(office):
    ledger = TypedYear(office).verified().ledger
    granted = grant(office)
    inspection = inspect(office, date(2024, 10, 7))
    award = award_of(ledger)
    assert (award.verdict_then.headline, award.verdict_then.against_rules) == ("DEFERRED", True)
    assert (award.lapsed, open_flags(ledger)) == (None, 0)
    (step,) = award.rejudged
    assert (step.first_recorded.headline, step.late) == ("ELIGIBLE", (inspection,))

    findings = findings_of_season(ledger, "2024", valid_on=YEAR_END).findings
    (finding,) = (found for found in findings if found.finding == "AGAINST_RULES")
    (signal,) = (s for s in signals(ledger, "2024").signals if s.signal.startswith("AWARD_"))
    assert signal.signal == "AWARD_AGAINST_RULES"
    for report in (finding, signal):
        assert inspection in report.positions
        assert step.first_recorded.says in report.says
    assert [e.rejudged for e in history(ledger, "2024", A).entries if e.rejudged] == [step]
    assert event(ledger, granted).rejudged == step
    (fed,) = feed(ledger, "awards").rows
    assert (fed["headline"], fed["contradicts"]) == ("DEFERRED", True)

    known_then = award_of(ledger, as_of=granted)
    assert (known_then.verdict_then.against_rules, known_then.rejudged) == (False, ())
    office.refused(Refused, "award.close-review", COUNCIL, reason="vẫn đủ", **AWARD)


def test_an_award_whose_total_a_late_cut_changed_is_listed_and_flagged_for_that_cut(office):
    clerk = Clerk(office, [REVIEW, EARLY_CUT])
    clerk.type(REVIEW)
    notify(office)
    grant(office)
    assert not changed_awards(clerk.ledger, "2024").awards
    clerk.type(EARLY_CUT)
    (row,) = changed_awards(clerk.ledger, "2024").awards
    step = row.award.late_change
    assert step.first_recorded.points - step.by_date.points == 60
    (flag,) = (e for e in clerk.ledger.journal.history(f"award/2024/{A}") if "flagged" in e.topic)
    assert clerk.ledger.journal.at(flag.facts.because_of).on == EARLY_CUT.day


def test_a_late_conclusion_clears_a_breach_which_stays_in_sight(office):
    ledger = TypedYear(office).verified().ledger
    inspect(office, date(2024, 10, 7))
    grant(office)
    conclusion = office.put(
        "conduct.conclude-inspection", INSPECTORATE, date(2024, 11, 4), inspection="TT1", outcome="CLEAN",
        document={"printed": "Kết luận số 3/KL-TT"}, **office.of(A),
    ).events[0]  # fmt: skip
    award = award_of(ledger)
    assert (award.faults, open_flags(ledger)) == ((), 0)
    (step,) = award.rejudged
    assert (step.first_recorded.against_rules, step.by_date.against_rules) == (True, False)
    assert step.late == (conclusion.position,)


def test_a_grant_typed_after_a_later_inspection_is_flagged_until_it_is_reviewed(office):
    ledger = TypedYear(office).verified().ledger
    inspect(office, date(2024, 12, 27))
    grant(office)
    award = award_of(ledger)
    assert (award.verdict_then.against_rules, award.rejudged, open_flags(ledger)) == (False, (), 1)
    office.put("award.close-review", COUNCIL, date(2024, 12, 29), reason="vẫn đủ", **AWARD)
    assert open_flags(ledger) == 0


def test_a_review_closes_an_earlier_change_that_is_typed_after_it(office):
    ledger = TypedYear(office).verified().ledger
    grant(office)
    inspect(office, date(2024, 12, 26))
    office.put("award.close-review", COUNCIL, date(2024, 12, 29), reason="vẫn đủ", **AWARD)
    office.put(
        "conduct.conclude-inspection", INSPECTORATE, date(2024, 12, 27), inspection="TT1",
        outcome="REMEDIATION_REQUIRED", document={"printed": "Kết luận số 3/KL-TT"}, **office.of(A),
    )  # fmt: skip
    assert open_flags(ledger) == 0

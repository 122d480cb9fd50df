"""An award is lowered by one level in all, from the level the unit was nominated for."""

from datetime import date

import pytest

from ledger.cli.inspecting.score_wording import award_lines
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.kernel.values import viet
from ledger.projections.awards import AWARD, AwardDraft
from ledger.projections.projection import rows_in_memory
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility, verdict_words
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.inspecting.history import history
from ledger.questions.reporting.feeds import feed
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    UNITS,
    A,
    Office,
)

pytestmark = pytest.mark.clause("B.III.1.2-3")


def lacking(office: Office, code: str = "HC1") -> None:
    office.put(
        "conduct.find-shortcoming", COUNCIL, code=code, kind="LIMITATION", ground="chậm báo cáo",
        document=PAPER, **office.of(A),
    )  # fmt: skip


def nominate(office: Office, level: str, code: str):
    return nomination(office, level, code).events[0].facts


def nomination(office: Office, level: str, code: str):
    office.put(
        "meeting.hold", HEAD, date(2024, 12, 24), season="2024", meeting=code, kind="YEAREND",
        cluster="C1", chair=HEAD_UNIT, present=list(UNITS),
    )  # fmt: skip
    return office.put("award.nominate", HEAD, level=level, meeting=code, **office.of(A))


def propose(office: Office, level: str, by=COUNCIL):
    receipt = office.put("award.propose", by, level=level, document=PAPER, **office.of(A))
    return receipt.events[0].facts


def grant(office: Office, level: str):
    of = {"outcome": "GRANTED", "level": level, "document": PAPER}
    return office.put("award.decide", CITY, **of, **office.of(A)).events[0].facts


def with_one_flag(office: Office) -> None:
    quotas = [{"cluster": "C1", "level": lv, "number": 1} for lv in ("CITY_FLAG", "CITY_MERIT")]
    office.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)


@pytest.fixture
def excellent(office: Office) -> Office:
    """Unit A has more than 900 points, its party organisation is excellent."""
    office.verified(A)
    office.rated(A)
    return office


def test_proposing_and_granting_the_level_a_unit_was_lowered_to_fits_the_rules(excellent):
    lacking(excellent)
    first = nominate(excellent, "GOV_FLAG", "TK")
    assert (first.verdict.award, first.contradicts) == ("CITY_FLAG", False)
    for facts in (
        propose(excellent, "CITY_FLAG"),
        propose(excellent, "CITY_FLAG", DISTRICT),
        grant(excellent, "CITY_FLAG"),
    ):
        assert (facts.verdict.requested, facts.verdict.award) == ("GOV_FLAG", "CITY_FLAG")
        assert not facts.contradicts
    rows = {r.level: r for r in award_register(excellent.stand.ledger, "2024").awards}
    found = {c.code for c in rows["CITY_FLAG"].contradictions}
    assert found.isdisjoint({"AGAINST_RULES", "NOT_NOMINATED"})


def test_a_nomination_that_is_lowered_is_not_against_the_rules(excellent):
    lacking(excellent)
    facts = nominate(excellent, "GOV_FLAG", "TK")
    assert "hạ một mức, được xét Cờ thi đua Thành phố" in facts.words()
    recorded_before = facts.model_copy(update={"contradicts": True})
    assert "TRÁI" not in facts.words() + recorded_before.words()
    (event,) = excellent.stand.journal.history(f"award/2024/{A}")
    older = event.model_copy(update={"facts": recorded_before})
    (row,) = rows_in_memory(AwardDraft, event.stream, [older])[AWARD.name].values()
    assert row[AWARD.names.index("contradicts") - AWARD.key] is False  # as the feed has it
    found = findings_of_cluster(excellent.stand.ledger, "2024", "C1").findings
    assert "AGAINST_RULES" not in {f.finding for f in found}


def test_a_lowered_unit_nominated_above_its_points_is_against_the_rules(office):
    office.verified(A, I_1="290")
    office.rated(A)
    lacking(office)
    assert nominate(office, "GOV_FLAG", "TK").contradicts


def test_one_answer_says_what_a_lowered_unit_may_get(excellent):
    lacking(excellent)
    nominate(excellent, "GOV_FLAG", "TK")
    told = eligibility(excellent.stand.ledger, "2024", A)
    assert [verdict_words(v, told.lowered) for v in told.verdicts] == [
        "Hạ một mức, còn Cờ thi đua Thành phố",
        "Được xét mức này, không hạ thêm",
        "Được xét mức này, không hạ thêm",
    ]


def test_a_unit_that_may_not_get_a_flag_does_not_read_as_eligible_for_it(office):
    office.verified(A)
    office.rated(A, "GOOD")
    told = eligibility(office.stand.ledger, "2024", A)
    assert [verdict_words(v, told.lowered) for v in told.verdicts] == [
        "Chưa đủ điều kiện; chỉ được xét Bằng khen Thành phố",
        "Chưa đủ điều kiện; chỉ được xét Bằng khen Thành phố",
        "Đủ điều kiện",
    ]
    said = nominate(office, "CITY_FLAG", "TK").words()
    assert "chưa đủ điều kiện xét Cờ thi đua Thành phố, chỉ được xét Bằng khen" in said


def test_several_shortcomings_lower_one_level_in_all(excellent):
    lacking(excellent)
    lacking(excellent, "HC2")
    nominate(excellent, "GOV_FLAG", "TK")
    assert not propose(excellent, "CITY_FLAG").contradicts


def test_a_unit_nominated_for_the_lower_award_itself_is_lowered_from_there(excellent):
    with_one_flag(excellent)
    lacking(excellent)
    nominate(excellent, "CITY_FLAG", "TK")
    facts = propose(excellent, "CITY_FLAG")
    assert (facts.verdict.award, facts.contradicts) == ("CITY_MERIT", True)
    assert not propose(excellent, "CITY_MERIT").contradicts


def test_nominated_again_for_what_it_was_lowered_to_it_is_not_lowered_again(excellent):
    nominate(excellent, "GOV_FLAG", "TK1")
    lacking(excellent)
    assert not nominate(excellent, "CITY_FLAG", "TK2").contradicts
    assert not propose(excellent, "CITY_FLAG").contradicts


def test_a_cluster_that_asks_for_less_before_any_shortcoming_is_lowered_from_that(excellent):
    with_one_flag(excellent)
    nominate(excellent, "GOV_FLAG", "TK1")
    assert nominate(excellent, "CITY_FLAG", "TK2").verdict.requested == "CITY_FLAG"
    lacking(excellent)
    assert propose(excellent, "CITY_FLAG").contradicts


def test_a_proposal_that_was_returned_is_made_again_at_the_same_level(excellent):
    lacking(excellent)
    nominate(excellent, "GOV_FLAG", "TK")
    propose(excellent, "CITY_FLAG")
    excellent.put(
        "award.return-proposal", CITY, level="CITY_FLAG", proposed_by="COUNCIL", reason="thiếu dấu",
        document=PAPER, **excellent.of(A),
    )  # fmt: skip
    assert not propose(excellent, "CITY_FLAG").contradicts


def test_the_city_may_grant_the_lower_award_on_a_proposal_for_the_higher(excellent):
    nominate(excellent, "GOV_FLAG", "TK")
    propose(excellent, "GOV_FLAG")
    lacking(excellent)
    assert not grant(excellent, "CITY_FLAG").contradicts
    rows = {r.level: r for r in award_register(excellent.stand.ledger, "2024").awards}
    found = {c.code for c in rows["CITY_FLAG"].contradictions}
    assert found.isdisjoint({"AGAINST_RULES", "NOT_NOMINATED", "NOT_PROPOSED"})


def test_a_shortcoming_found_after_the_grant_flags_the_award_that_still_fits(excellent):
    nominate(excellent, "GOV_FLAG", "TK")
    grant(excellent, "CITY_FLAG")
    receipt = excellent.put(
        "conduct.find-shortcoming", COUNCIL, code="HC1", kind="LIMITATION", ground="chậm báo cáo",
        document=PAPER, **excellent.of(A),
    )  # fmt: skip
    flag = receipt.events[-1].facts
    assert (flag.after.award, flag.contradicts) == ("CITY_FLAG", False)


def test_the_answer_says_what_a_lowered_unit_may_be_proposed_for(excellent):
    ledger = excellent.stand.ledger
    lacking(excellent)
    assert eligibility(ledger, "2024", A).lowered is None
    nominate(excellent, "GOV_FLAG", "TK")
    told = eligibility(ledger, "2024", A)
    assert told.lowered is not None
    assert (told.lowered.nominated, told.lowered.award) == ("GOV_FLAG", "CITY_FLAG")
    assert {v.requested: v.award for v in told.verdicts} == {
        "GOV_FLAG": "CITY_FLAG", "CITY_FLAG": "CITY_MERIT", "CITY_MERIT": "LOCAL_MERIT",
    }  # fmt: skip


def test_an_act_that_names_nobody_as_nominated_is_judged_by_its_own_level(excellent):
    with_one_flag(excellent)
    lacking(excellent)
    excellent.put(
        "award.propose", STANDING, level="CITY_FLAG", document=PAPER, on_behalf_of="HD",
        **excellent.of(A),
    )  # fmt: skip
    assert grant(excellent, "CITY_FLAG").contradicts


def test_the_register_says_the_points_of_the_day_beside_those_of_now(office):
    office.verified(A)
    office.rated(A)
    nominate(office, "CITY_FLAG", "TK")
    then = office.total(A, "council")
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="thẩm định",
        lines=[{"criterion": "I.1", "points": "350", "seen": "380.00"}], **office.of(A),
    )  # fmt: skip
    register = award_register(office.stand.ledger, "2024")
    (row,) = register.awards
    assert (row.points, row.points_then) == (office.total(A, "council"), then)
    assert row.points != then
    assert row.points_then_on == date(2024, 12, 20)
    first, *_ = award_lines(AnswerFormatter(office.stand.ledger, register, "2024"), row)
    assert f"khi xét ngày 20/12/2024 có {viet(then)}" in first
    (fed,) = feed(office.stand.ledger, "awards").rows
    assert (fed["points"], fed["points_now"]) == (str(row.points_then), str(row.points))


def test_a_breach_whose_ground_is_void_by_now_is_cleared_but_stays_in_sight(excellent):
    lacking(excellent)
    at = excellent.stand.journal.head()[0]
    nominate(excellent, "GOV_FLAG", "TK")
    assert propose(excellent, "GOV_FLAG").contradicts
    voiding = excellent.put("event.declare-error", COUNCIL, position=at, reason="nhầm đơn vị")
    ledger = excellent.stand.ledger
    rows = {r.level: r for r in award_register(ledger, "2024").awards}
    proposal = rows["GOV_FLAG"].rejudged[-1]
    assert (proposal.first_recorded.against_rules, proposal.by_date.against_rules) == (True, False)
    assert proposal.late == (voiding.position,)
    found = findings_of_cluster(ledger, "2024", "C1").findings
    assert "AGAINST_RULES" not in {f.finding for f in found}
    marked = {e.position: attribution(e).void for e in history(ledger, "2024", A).entries}
    assert "vô hiệu" in marked[at]


@pytest.mark.parametrize("typed_late", [False, True])
def test_a_grant_of_what_the_placing_gives_breaks_no_rule_in_either_order(excellent, typed_late):
    with_one_flag(excellent)
    steps = [lacking, lambda office: grant(office, "CITY_MERIT")]
    for step in reversed(steps) if typed_late else steps:
        step(excellent)
    (row,) = award_register(excellent.stand.ledger, "2024").awards
    assert (row.faults, row.verdict_now.allowed) == ((), "CITY_MERIT")
    (fed,) = feed(excellent.stand.ledger, "awards").rows
    assert (fed["breaks_rules"], "NOT_PROPOSED" in fed["not_recorded"]) == (False, True)


@pytest.mark.parametrize(("numbered", "left"), [(True, "CITY_MERIT"), (False, "LOCAL_MERIT")])
def test_whoever_nominates_a_lowered_unit_is_told_the_higher_award(excellent, numbered, left):
    if numbered:
        with_one_flag(excellent)
    lacking(excellent)
    receipt = nomination(excellent, "CITY_MERIT", "TK")
    assert receipt.events[0].facts.verdict.award == left
    assert "từ Cờ thi đua Thành phố" in "".join(receipt.notices)

"""The endings of a disagreement: who may record them, when, and what corrections make of them."""

from decimal import Decimal

import pytest

from ledger.aggregates.cluster import LeadershipAssigned
from ledger.aggregates.dispute import Dispute
from ledger.kernel.refusals import NotAllowed, Refused, WrongStage
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import COUNCIL, HEAD, PAPER, PARTY, STANDING, UNITS, A, member

YK = {"season": "2024", "dispute": "YK"}
CARRIED = {"members": 3, "votes_for": 2}


def disagree(office, **about):
    about = about or {"kind": "SCORE", "criterion": "I.3", "claimed": "70"}
    given = {"season": "2024", "cluster": "C1", "code": "YK", "unit": A, "reason": "sai"}
    return office.put("dispute.raise", member(A), documents=[PAPER], **given, **about)


def report(office):
    office.put("dispute.escalate", HEAD, reason="chưa xong", **YK)


def waiting(office, by):
    return [turn.says for turn in turns(office.stand.ledger, "2024", by) if turn.dispute]


def instead_of(position):
    return {"corrects": {"position": position, "reason": "gõ nhầm", "whole": True}}


def test_settled_points_are_corrected_and_missed_together_with_their_adjustment(office):
    office.reviewing(A)
    disagree(office)
    first = office.put("dispute.settle", HEAD, outcome="xong", points="73", **YK).events[0]
    mended = office.put("dispute.settle", HEAD, outcome="xong", points="72", **YK, **instead_of(first.position))  # fmt: skip
    assert (office.total(A, "review"), waiting(office, HEAD)) == (Decimal("944.50"), [])
    office.put("event.declare-error", HEAD, position=mended.events[-2].position, reason="nhầm")
    assert "Phiếu chưa có 72 điểm" in waiting(office, HEAD)[0]


def test_a_locked_card_takes_no_settled_points(office):
    office.agreed(A)
    disagree(office)
    office.refused(Refused, "dispute.settle", HEAD, outcome="xong", points="73", **YK)
    assert "vẫn giữ 75,00" in office.put("dispute.settle", HEAD, outcome="xong", **YK).notices[0]


@pytest.mark.parametrize(
    ("by", "paper"),
    [(HEAD, {"documents": [PAPER]}), (STANDING, {"on_behalf_of": HEAD.body, "source": PAPER})],
)
def test_a_reported_one_is_settled_by_a_paper_and_leaves_the_council(office, by, paper):
    office.reviewing(A)
    disagree(office)
    report(office)
    office.refused(WrongStage, "dispute.settle", HEAD, outcome="xong", points="73", **YK)
    office.put("dispute.settle", by, outcome="xong", points="73", **paper, **YK)
    assert (office.total(A, "review"), waiting(office, COUNCIL)) == (Decimal("945.50"), [])
    office.refused(WrongStage, "dispute.record-ballot", COUNCIL, ballot=CARRIED, **YK)


def test_no_paper_settles_what_the_council_has_voted_on(office):
    office.agreed(A)
    disagree(office)
    report(office)
    office.put("dispute.record-ballot", COUNCIL, ballot=CARRIED, motion={"points": "60"}, **YK)
    office.refused(WrongStage, "dispute.settle", HEAD, outcome="xong", documents=[PAPER], **YK)


def test_only_the_raiser_withdraws_and_not_after_a_lost_vote(office):
    office.agreed(A)
    disagree(office)
    office.refused(NotAllowed, "dispute.withdraw", member(UNITS[3]), **YK)
    report(office)
    office.put("dispute.record-ballot", COUNCIL, ballot=CARRIED, motion={"points": "60"}, **YK)
    office.refused(WrongStage, "dispute.withdraw", member(A), **YK)


@pytest.mark.parametrize("again", [False, True])
def test_a_referral_outlasts_a_withdrawn_round_and_ends_with_a_new_rating(office, again):
    office.agreed(A)
    office.rated(A, "GOOD")
    assert "về xếp loại tổ chức đảng" in disagree(office, kind="ELIGIBILITY").notices[0]
    report(office)
    office.put("dispute.decide", COUNCIL, outcome="ACCEPTED", document=PAPER, reasons="đúng", **YK)
    if again:
        office.put("dispute.reopen", member(A), reason="thêm", **YK)
        office.put("dispute.withdraw", member(A), **YK)
    assert [one.body for one in eligibility(office.stand.ledger, "2024", A).referred] == [
        PARTY.body
    ]
    assert "xem xét lại" in waiting(office, PARTY)[0]
    office.put(
        "party-rating.revise", PARTY, season="2024", organisation=f"DB-{A}", level="EXCELLENT",
        seen="GOOD", rated_by="Quận ủy", document=PAPER, reason="xét lại",
    )  # fmt: skip
    assert (eligibility(office.stand.ledger, "2024", A).referred, waiting(office, PARTY)) == (
        (),
        [],
    )


def test_a_ballot_follows_a_corrected_workplace(office):
    office.agreed(A)
    disagree(office)
    report(office)
    members = ["UBQ", "PNV", "VP"]
    held = {"season": "2024", "meeting": "HD", "kind": "COUNCIL", "chair": "UBQ"}
    held |= {"members": members, "present": members}
    wrong = office.put("meeting.hold", STANDING, workplaces=[{"member": "VP", "unit": A}], **held)
    votes = [{"member": code, "opinion": "FOR"} for code in members]
    voted = office.put("dispute.record-ballot", COUNCIL, votes=votes, meeting="HD", **YK)
    assert voted.events[0].facts.flaws == ("OWN_UNIT",)
    office.put("meeting.hold", STANDING, **held, **instead_of(wrong.position))
    assert office.stand.ledger.state(Dispute, "2024", "YK").ballot.flaws == ()


def test_a_head_is_unheard_again_once_its_report_is_taken_back(office):
    def unheard():
        [row] = disputes(office.stand.ledger, "2024").disputes
        return [party.code for party in row.unheard]

    office.reviewing(A)
    disagree(office)
    reported, _frozen = office.put("dispute.escalate", HEAD, reason="chưa xong", **YK).events
    assert unheard() == []
    office.put("event.declare-error", STANDING, position=reported.position, reason="nhầm")
    assert unheard() == [HEAD.body]


def test_a_disagreement_without_a_head_waits_for_the_council_and_its_standing_body(office):
    office.submitted(A)
    disagree(office)
    assert waiting(office, COUNCIL) == waiting(office, STANDING) == []
    history = office.stand.journal.history("cluster/C1")
    term = next(r for r in history if isinstance(r.facts, LeadershipAssigned))
    office.put("event.declare-error", COUNCIL, position=term.position, reason="nhầm")
    [task] = waiting(office, COUNCIL)
    assert "chưa có cụm, khối trưởng" in task
    assert waiting(office, STANDING)


def test_the_council_is_told_when_a_card_lacks_the_points_that_it_decided(office):
    def is_told(by):
        return any("chưa có 70 điểm Hội đồng đã quyết định" in task for task in waiting(office, by))

    office.agreed(A)
    disagree(office)
    report(office)
    effects = [{"unit": A, "criterion": "I.3", "points": "70", "seen": "75"}]
    _decision, points = office.put(
        "dispute.decide", COUNCIL, effects=effects, document=PAPER, reasons="đúng", **YK
    ).events
    office.put("dispute.notify", HEAD, addressees=[A], document=PAPER, **YK)
    assert not is_told(COUNCIL)
    office.put("event.declare-error", COUNCIL, position=points.position, reason="nhầm")
    assert [by for by in (COUNCIL, STANDING, HEAD) if is_told(by)] == [COUNCIL, STANDING]

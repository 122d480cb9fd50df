"""A mistake is taken back in one act with all that rests on it, and one act restores it."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.acts.correcting.void_cascade import find_void_cascade
from ledger.exports.season_reports.query import season_report
from ledger.kernel.events import EnteredInError
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    FIRST,
    HEAD,
    INSPECTORATE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)

DECLARE = "event.declare-error"
C1 = {"season": "2024", "cluster": "C1"}
YK = {"season": "2024", "dispute": "YK1"}
LAST = UNITS[-1]


def take_back(office, position, by=STANDING, along="DEPENDENT"):
    return office.put(DECLARE, by, position=position, reason="ghi nhầm", along=along)


def refused(office, kind, position, by=STANDING, along="DEPENDENT"):
    return office.refused(kind, DECLARE, by, position=position, reason="nhầm", along=along).says


def voided(office, receipt):
    """The topics of what a correction declared errors, each checked to be in its own stream."""
    declared = [e for e in receipt.events if isinstance(e.facts, EnteredInError)]
    meant = [office.stand.journal.at(e.facts.position) for e in declared]
    assert [e.stream for e in declared] == [e.stream for e in meant]
    return sorted(e.topic.removesuffix(".v1") for e in meant)


def first_of(office, stream):
    return office.stand.journal.history(stream)[0].position


def ranks(office):
    return [(r.unit, r.rank, r.figure) for r in standings(office.stand.ledger, "2024", "C1").rows]


def adjusted(office, points="11", seen="120"):
    line = {"criterion": "I.2", "points": points, "seen": seen, "reason": "đối chiếu"}
    return office.put("scorecard.adjust", HEAD, **line, documents=[PAPER], **office.of(A))


def raised(office):
    told = {"kind": "SCORE", "unit": A, "criterion": "I.2", "claimed": "125", "reason": "chưa đúng"}
    return office.put("dispute.raise", member(A), code="YK1", **told, **C1).position


def as_administrator_too(office):
    role = {"body": "PNV", "role": "ADMIN", "from_day": FIRST}
    office.put("role.grant", ADMIN, FIRST, person=STANDING.person, **role)


def test_a_duplicate_unit_goes_with_its_membership_role_party_and_card_and_comes_back(office):
    office.reviewed(LAST)
    as_administrator_too(office)
    before = ranks(office)
    receipt = take_back(office, first_of(office, f"unit/{LAST}"))
    assert voided(office, receipt) == [
        "cluster.member-admitted", "party-organisation.unit-covered", "role.granted",
        "scorecard.review-completed", "scorecard.review-opened", "scorecard.self-score-submitted",
        "unit.registered",
    ]  # fmt: skip
    assert {e.by.role for e in receipt.events if e.stream.startswith("role/")} == {"ADMIN"}
    assert [unit for unit, _, _ in ranks(office)] == [*UNITS[:-1]]
    restored = take_back(office, receipt.events[-1].position, along="ACT")
    assert {e.facts.position for e in restored.events} == {e.position for e in receipt.events}
    assert ranks(office) == before


def test_a_ballot_from_before_a_mistaken_admission_stays(office):
    office.put("unit.register", STANDING, code="X9", name="Phường Mới", from_day=FIRST)
    vote = {"level": "CITY_FLAG", "members": 15, "present": 15, "document": PAPER}
    results = [{"unit": "X9", "in_favour": 15}]
    office.put("award.record-ballot", STANDING, season="2024", results=results, **vote)
    admission = {"unit": "X9", "from_day": FIRST, "document": PAPER, "on_behalf_of": "TP"}
    admitted = office.put("cluster.admit", STANDING, cluster="C1", **admission).position
    assert voided(office, take_back(office, admitted)) == ["cluster.member-admitted"]


def test_a_card_falls_with_the_readmission_of_a_unit_that_left_before_the_season(office):
    long_ago = date(2023, 1, 1)
    given = {"cluster": "C2", "unit": "X9", "document": PAPER}
    office.put("unit.register", STANDING, code="X9", name="Phường Mới", from_day=long_ago)
    office.put(
        "cluster.establish", CITY, code="C2", name="Cụm 2", kind="CUM", council="HD",
        from_day=long_ago, document=PAPER,
    )  # fmt: skip
    office.put("cluster.admit", CITY, from_day=long_ago, **given)
    office.put("cluster.leave", CITY, to_day=date(2023, 6, 30), **given)
    vote = {"level": "CITY_FLAG", "members": 15, "present": 15, "document": PAPER}
    results = [{"unit": "X9", "in_favour": 15}]
    office.put("award.record-ballot", STANDING, season="2024", results=results, **vote)
    again = office.put("cluster.admit", CITY, from_day=FIRST, **given | {"cluster": "C1"}).position
    missed = office.put("scorecard.miss", HEAD, reason="chưa gửi", **office.of("X9")).position
    assert [*find_void_cascade(office.stand.ledger, again, "ACT").dependents] == [missed]


def test_a_bundle_that_was_handed_over_does_not_go_with_its_unit(office):
    office.reviewed(LAST)
    as_administrator_too(office)
    made = office.put("evidence-bundle.make", STANDING, reason="gửi", **office.of(LAST)).position
    assert (
        made
        in find_void_cascade(
            office.stand.ledger, first_of(office, f"unit/{LAST}"), "ACT"
        ).still_valid
    )
    assert "evidence-bundle.made" not in voided(
        office, take_back(office, first_of(office, f"unit/{LAST}"))
    )


def test_nothing_goes_if_the_author_may_not_take_back_one_of_them(office):
    says = refused(office, NotAllowed, first_of(office, f"unit/{LAST}"))
    assert "người quản trị" in says
    assert f"sự kiện số {first_of(office, f'role/n-{LAST}')}" in says


def test_a_lock_stops_the_cluster_but_not_the_standing_body(office):
    office.agreed(A)
    opened = office.stand.journal.history(f"scorecard/2024/{A}")[1].position
    refused(office, NotAllowed, opened, HEAD)
    assert len(voided(office, take_back(office, opened))) == 3
    assert office.card(A).stage == "SUBMITTED"


def test_without_the_option_only_the_event_itself_goes(office):
    office.reviewed(A)
    sent = first_of(office, f"scorecard/2024/{A}")
    assert len(office.put(DECLARE, STANDING, position=sent, reason="nhầm").events) == 1


def test_what_only_went_by_a_wrong_figure_stays_and_is_named(office):
    office.reviewing(A)
    wrong = adjusted(office).position
    completed = office.put("scorecard.complete-review", HEAD, **office.of(A)).position
    disputed = raised(office)
    assert find_void_cascade(office.stand.ledger, wrong, "DEPENDENT").still_valid.keys() == {
        completed,
        disputed,
    }
    assert voided(office, take_back(office, wrong, HEAD)) == ["scorecard.criterion-adjusted"]
    assert office.total(A, "review") == Decimal("947.50")


def test_a_whole_meeting_goes_as_one_and_its_head_can_restore_a_meeting(office):
    office.agreed(A)
    held = first_of(office, f"meeting/2024/TB-{A}")
    assert voided(office, take_back(office, held)) == ["meeting.held", "scorecard.scores-agreed"]
    own = first_of(office, f"meeting/2024/{office.prepared()}")
    take_back(office, take_back(office, own, HEAD).position, HEAD, "ACT")


def test_a_decision_of_the_council_stops_it_and_is_named(office):
    office.agreed(A)
    began = raised(office)
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **YK)
    effects = [{"unit": A, "criterion": "I.2", "points": "125", "seen": "120"}]
    decided = office.put(
        "dispute.decide", COUNCIL, effects=effects, document=PAPER, reasons="có", **YK
    )
    decision = decided.events[0].position
    assert f"sự kiện số {decision}" in refused(office, Refused, began)
    assert voided(office, take_back(office, decision, COUNCIL)) == [
        "dispute.council-decision-issued", "scorecard.council-score-determined",
    ]  # fmt: skip
    assert voided(office, take_back(office, began)) == [
        "dispute.disagreement-escalated", "dispute.disagreement-raised",
    ]  # fmt: skip


def test_a_granted_award_stays_and_is_flagged_once(office):
    office.verified(A)
    office.rated(A)
    office.granted(A)
    receipt = take_back(office, first_of(office, f"scorecard/2024/{A}"))
    flags = [e.topic for e in receipt.events if e.stream.startswith("award/")]
    assert flags == ["award.review-flagged.v1"]


def test_what_was_recorded_anew_or_lost_its_ground_is_not_restored(office):
    office.reviewing(A)
    first = take_back(office, adjusted(office).position).position
    anew = adjusted(office, "119").position
    assert f"đã ghi lại ở sự kiện số {anew}" in refused(office, Refused, first, along="ACT")
    sent = first_of(office, f"scorecard/2024/{A}")
    take_back(office, sent)
    assert f"sự kiện số {sent}" in refused(office, Refused, first, along="ACT")


def test_an_act_on_many_cards_goes_whole_or_for_one_card(office):
    for unit in UNITS[:3]:
        office.put("scorecard.submit", member(unit), lines=lines(), **office.of(unit))
    opened = office.put("cluster.open-reviews", HEAD, **C1).events
    assert len(take_back(office, opened[1].position, HEAD).events) == 1
    assert len(take_back(office, opened[0].position, HEAD, "ACT").events) == 2


# What stored ledgers have: errors on which something still rests


def test_findings_are_told_after_an_admission_was_an_error(office):
    admitted = office.stand.journal.history("cluster/C1")[1].position
    office.put(DECLARE, STANDING, position=admitted, reason="nhầm")
    rows = [row.says for row in findings_of_season(office.stand.ledger, "2024").findings]
    assert rows
    assert not [says for says in rows if A in says]


def test_a_disagreement_whose_raising_was_an_error_is_in_no_feed(office):
    office.reviewed(A)
    began = raised(office)
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **YK)
    gone = office.put(DECLARE, member(A), position=began, reason="nhầm").position
    assert feed(office.stand.ledger, "disagreements").rows == ()
    [row] = feed(office.stand.ledger, "disagreements", after=began).rows
    assert (row["stage"], row["deleted"]) == (None, True)
    office.put(DECLARE, member(A), position=gone, reason="không nhầm")
    assert [row["stage"] for row in feed(office.stand.ledger, "disagreements").rows] == [
        "ESCALATED"
    ]


@pytest.mark.parametrize(("nominated", "waiting"), [(True, [1]), (False, [])])
def test_an_award_waits_only_while_its_nomination_stands(office, nominated, waiting):
    office.verified(A)
    held = {"kind": "YEAREND", "chair": HEAD.body, "present": UNITS}
    office.put("meeting.hold", HEAD, date(2024, 12, 22), meeting="TK", **held, **C1)
    level = {"level": "CITY_MERIT", **office.of(A)}
    nomination = office.put("award.nominate", HEAD, meeting="TK", **level).position
    days = {"first_day": "2024-12-20", "last_day": "2024-12-30", "place": "Cổng thông tin"}
    office.put("award.publish", STANDING, document=PAPER, **days, **level)
    if not nominated:
        take_back(office, nomination)
    assert [r.waiting for r in season_report(office.stand.ledger, "2024", "awards").rows] == waiting


def test_the_document_of_a_cancelled_award_is_the_one_that_cancels_it(office):
    office.granted(A)
    cancelling = {"document": {"printed": "QĐ 99"}, "reason": "khai man", "ground": "FRAUD"}
    office.put("award.cancel", CITY, level="CITY_FLAG", **cancelling, **office.of(A))
    assert [row["document"] for row in feed(office.stand.ledger, "awards").rows] == ["QĐ 99"]


def test_a_wide_correction_keeps_an_administrator(office):
    of_body = {"name": "Tổ tin học", "kind": "OTHER", "from_day": FIRST}
    office.put("body.register", STANDING, FIRST, code="CNTT", **of_body)
    for one in ("q-02", "q-20"):
        office.put(
            "role.grant", ADMIN, FIRST, person=one, body="CNTT", role="ADMIN", from_day=FIRST
        )
    office.put(DECLARE, ADMIN, position=first_of(office, "role/q-01"), reason="nhầm")
    assert "không còn người quản trị" in refused(office, Refused, first_of(office, "body/CNTT"))


def test_a_card_is_not_restored_for_a_void_unit(office):
    as_administrator_too(office)
    office.submitted(LAST)
    gone = take_back(office, first_of(office, f"scorecard/2024/{LAST}")).position
    take_back(office, first_of(office, f"unit/{LAST}"))
    assert "đang là ghi nhầm" in refused(office, Refused, gone, along="ACT")


def test_taking_back_a_restoring_voids_only_what_it_restored(office):
    office.reviewed(A)
    opened = office.stand.journal.history(f"scorecard/2024/{A}")[1].position
    alone = take_back(office, opened, along="NOTHING").position
    restoring = take_back(office, alone, along="ACT").position
    assert voided(office, take_back(office, restoring, along="ACT")) == ["fact.entered-in-error"]


def test_a_term_that_began_after_a_mistaken_ending_stays_and_is_named(office):
    of, last = {"council": "HD", "body": "PNV"}, date(2024, 12, 25)
    ended = office.put("council.end-standing-body", COUNCIL, to_day=last, **of).position
    again = office.put("council.name-standing-body", COUNCIL, from_day=date(2025, 1, 1), **of)
    of_ending = find_void_cascade(office.stand.ledger, ended, "DEPENDENT")
    assert (of_ending.dependents, [*of_ending.still_valid]) == ({}, [again.position])


def test_a_revision_that_is_taken_back_does_not_make_its_rating_the_later_of_two(office):
    office.rated(A)
    office.rated(LAST)
    of = {"season": "2024", "document": PAPER}
    certified = {"units": [A], "certified_by": "Quận ủy"}
    office.put("party-rating.certify-coverage", PARTY, organisation=f"DB-{LAST}", **certified, **of)
    office.put(
        "party-rating.revise", PARTY, organisation=f"DB-{LAST}", level="NOT_COMPLETED",
        seen="EXCELLENT", rated_by="Quận ủy", reason="xét lại", **of,
    )  # fmt: skip
    office.submitted(A)
    before = office.eligibility(A, "CITY_FLAG")
    revised = {"organisation": f"DB-{A}", "level": "GOOD", "seen": "EXCELLENT", "reason": "xét lại"}
    wrong = office.put("party-rating.revise", PARTY, rated_by="Quận ủy", **revised, **of).position
    assert office.eligibility(A, "CITY_FLAG") != before
    take_back(office, wrong)
    assert office.eligibility(A, "CITY_FLAG") == before


def test_a_unit_is_not_restored_beside_one_that_was_registered_again_by_its_name(office):
    def register(code, name):
        return office.put("unit.register", STANDING, code=code, name=name, from_day=FIRST).position

    gone = [take_back(office, register(code, f"Tổ {code}")).position for code in ("T1", "T2")]
    again = register("T1-2", "Tổ T1")
    assert f"đã ghi lại ở sự kiện số {again}" in refused(office, Refused, gone[0], along="ACT")
    assert take_back(office, gone[1], along="ACT").events


@pytest.mark.parametrize(
    ("act", "by", "given", "clashes"),
    [
        ("cluster.leave", CITY, {"unit": LAST, "to_day": date(2025, 12, 30)}, True),
        ("cluster.leave", CITY, {"unit": LAST, "to_day": date(2025, 12, 31)}, False),
        ("cluster.assign-leadership", COUNCIL, {"unit": A, "from_day": date(2025, 12, 31)}, True),
        ("cluster.assign-leadership", COUNCIL, {"unit": A, "from_day": date(2026, 1, 1)}, False),
    ],
)
def test_a_term_is_not_restored_beside_a_later_departure_or_term(office, act, by, given, clashes):
    term = {"cluster": "C1", "role": "HEAD", "document": PAPER}
    begun = office.put(
        "cluster.assign-leadership", COUNCIL, unit=LAST, from_day=date(2025, 1, 1), **term
    )
    gone = take_back(office, begun.position).position
    more = term if by is COUNCIL else {"cluster": "C1", "document": PAPER}
    later = office.put(act, by, **given, **more).events[0].position
    if clashes:
        assert f"(sự kiện số {later}), ghi sau đó" in refused(office, Refused, gone, along="ACT")
    else:
        assert take_back(office, gone, along="ACT").events


def staying(office, receipt):
    return [*find_void_cascade(office.stand.ledger, receipt.events[0].position, "ACT").still_valid]


def test_an_exception_is_named_as_staying_when_the_conclusion_before_it_is_taken_back(office):
    case = {"inspection": "TT1", "document": PAPER, **office.of(A)}
    office.put(
        "conduct.open-inspection", INSPECTORATE, code="TT1", body="Thanh tra quận",
        signs_of_violation=False, **office.of(A),
    )  # fmt: skip
    concluded = office.put(
        "conduct.conclude-inspection", INSPECTORATE, outcome="REMEDIATION_REQUIRED", **case
    )
    excepted = office.put(
        "conduct.approve-exception", STANDING, authority="UBND TP", reason="chính đáng",
        on_behalf_of="TP", **case,
    )  # fmt: skip
    assert staying(office, concluded) == [excepted.position]


def test_a_nomination_is_named_as_staying_when_the_one_that_it_replaced_is_taken_back(office):
    office.verified(A)
    office.rated(A)
    office.put(
        "meeting.hold", HEAD, meeting="TK", kind="YEAREND", chair=HEAD.body, present=UNITS, **C1
    )
    _first, wrong, again = (
        office.put("award.nominate", HEAD, level=level, meeting="TK", **office.of(A))
        for level in ("CITY_FLAG", "CITY_MERIT", "CITY_FLAG")
    )
    assert staying(office, wrong) == [again.position]


def test_a_pledge_is_named_as_staying_when_a_signers_late_admission_is_taken_back(office):
    day = date(2025, 1, 1)
    office.put("unit.register", STANDING, day, code="MOI", name="Phường Mới", from_day=day)
    admitted = office.put(
        "cluster.admit", CITY, day, cluster="C1", unit="MOI", from_day=day, document=PAPER
    )
    pledged = office.put(
        "year.adopt-document", HEAD, day, kind="PLEDGE", signers=[A, "MOI"], document=PAPER, **C1
    )
    assert staying(office, admitted) == [pledged.position]


@pytest.mark.parametrize("act", ["scorecard.verify", "scorecard.close"])
def test_a_step_is_named_as_staying_when_the_decision_that_reopened_its_card_is_taken_back(
    office, act
):
    close = {"outcome": "NOT_ASSESSED", "reason": "không xét"}
    office.agreed(A)
    office.put("scorecard.close", STANDING, **close, **office.of(A))
    kept = [{"criterion": "I.2", "points": "120", "seen": "120"}]
    reopened = office.put(
        "scorecard.determine", COUNCIL, lines=kept, document=PAPER, reason="xét lại", **office.of(A)
    )
    later = office.put(act, STANDING, **(close if act == "scorecard.close" else {}), **office.of(A))
    assert staying(office, reopened) == [later.position]

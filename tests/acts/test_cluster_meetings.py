"""A meeting and what it decided are one act: the same events as one by one, all of them or none."""

from datetime import date
from decimal import Decimal
from functools import partial

import pytest

from ledger.audit.evidence.bundle import bundle
from ledger.kernel.events import standing
from ledger.kernel.refusals import Conflict, NotAllowed, Refused
from tests.acts.conftest import (
    DEPUTY,
    FIRST,
    HEAD,
    HEAD_UNIT,
    INSPECTOR,
    PAPER,
    STANDING,
    UNITS,
    A,
    member,
)
from tests.audit.evidence.published import Log
from tests.audit.evidence.standalone import verified_alone

OF_CLUSTER = {"season": "2024", "cluster": "C1"}
B, C = UNITS[3:5]
DAY, DAY_AFTER = date(2024, 12, 21), date(2024, 12, 24)


def came(*units: str, absent=(), **more):
    """Who came from each unit; the others are absent."""
    parts = ["LEADER", "SECTION"]
    return {
        "meeting": "HOP-01",
        "chair": HEAD_UNIT,
        "attendance": [
            *({"unit": unit, "came": parts} for unit in units),
            *({"unit": unit, "in_writing": True} for unit in absent),
        ],
        **more,
    }


def topics(receipt):
    return [event.topic for event in receipt.events]


@pytest.mark.clause("B.II.4")
def test_a_preparatory_meeting_with_figures_and_agreed_cards_is_one_act(office):
    for unit in (A, B):
        office.reviewed(unit)
    office.put(
        "dispute.raise", member(A), code="YK-01", kind="SCORE", unit=A, criterion="II.1",
        claimed="175", reason="Đã xử lý xong", **OF_CLUSTER,
    )  # fmt: skip
    done = office.put(
        "cluster.hold-preparatory", HEAD, DAY, **OF_CLUSTER,
        **came(*UNITS[:5], absent=UNITS[5:6], minutes=PAPER, content="Thống nhất điểm"),
        lines=[{"unit": A, "criterion": "I.1", "points": "370", "seen": "380", "reason": "Sai số"}],
        settled=[{"dispute": "YK-01", "outcome": "Giữ 170 điểm"}],
        cards=[{"unit": A, "seen": "947.50"}, {"unit": B, "unsettled": ["II.1"]}],
    )  # fmt: skip
    assert topics(done) == [
        "meeting.held.v1",
        "meeting.attendance-detailed.v1",
        "meeting.content-recorded.v1",
        "scorecard.criterion-adjusted.v1",
        "dispute.disagreement-settled.v1",
        "scorecard.scores-agreed.v1",
        "scorecard.scores-agreed.v1",
    ]
    assert {event.on for event in done.events} == {DAY}
    held = done.events[0].facts
    assert (held.quorate, held.present_count, held.absent_in_writing) == (True, 5, UNITS[5:6])
    assert done.events[3].facts.documents[0].printed == PAPER["printed"]
    assert done.events[5].facts.total == Decimal("937.50")  # counts the figure changed before it
    assert done.events[6].facts.unsettled == ("II.1",)
    assert office.card(A).stage == "AGREED"


def test_without_a_quorum_nothing_is_agreed_and_the_meeting_alone_can_be_recorded(office):
    office.reviewed(A)
    few = came(HEAD_UNIT, A)
    answer = office.refused(
        Refused, "cluster.hold-preparatory", HEAD, cards=[{"unit": A}], **few, **OF_CLUSTER
    )
    assert "không đủ 2/3" in answer.says
    office.put("cluster.hold-preparatory", HEAD, **few, **OF_CLUSTER)
    assert office.card(A).stage == "REVIEWED"


def test_all_faults_of_a_meeting_are_told_at_once_with_their_places(office):
    office.reviewed(A)
    office.submitted(B)
    wrong = came(A, B, "PX99")  # the chair did not come either
    answer = office.refused(
        Refused, "cluster.hold-preparatory", HEAD, **wrong, **OF_CLUSTER,
        lines=[{"unit": A, "criterion": "I.1", "points": "999", "seen": "380", "reason": "Sai"}],
        cards=[{"unit": A}, {"unit": B}],
    )  # fmt: skip
    places = {fault.path for fault in answer.errors}
    assert {("attendance", 2, "unit"), ("chair",), ("lines", 0, "points")} <= places
    assert any(path[:2] == ("cards", 1) for path in places)


def test_a_card_whose_total_moved_since_it_was_seen_is_asked_about(office):
    office.reviewed(A)
    answer = office.refused(
        Conflict, "cluster.hold-preparatory", HEAD, cards=[{"unit": A, "seen": "950"}],
        **came(*UNITS), **OF_CLUSTER,
    )  # fmt: skip
    (fault,) = answer.errors
    assert (fault.path, fault.standing) == (("cards", 0, "seen"), "947.50")


@pytest.mark.clause("A.II.3.3.b")
def test_a_conference_with_ballots_nominations_and_next_leaders_is_one_act(office):
    office.agreed(A)
    done = office.put(
        "cluster.hold-conference", HEAD, DAY_AFTER, **OF_CLUSTER,
        **came(*UNITS[:6], absent=UNITS[6:], minutes=PAPER, council_observer=True),
        items=["YEAR_ASSESSED", "AWARDS_DELIBERATED", "LEADERSHIP_INTRODUCED"],
        elected=[
            {"unit": A, "level": "CITY_FLAG", "in_favour": 7},
            {"unit": B, "level": "CITY_MERIT", "in_favour": 2, "against": 5, "nominated": False},
        ],
        introduced=[{"unit": B, "role": "HEAD"}, {"unit": C, "role": "DEPUTY"}], for_season="2025",
    )  # fmt: skip
    assert topics(done)[3:] == [
        "award.ballot-recorded.v1",
        "award.nominated.v1",
        "award.ballot-recorded.v1",
        "cluster.leadership-introduced.v1",
        "cluster.leadership-introduced.v1",
    ]
    ballot, nominated = done.events[3].facts, done.events[4].facts
    assert (ballot.members, ballot.present, ballot.in_writing, ballot.met) == (7, 6, 1, True)
    assert nominated.verdict.points == Decimal("947.50")
    assert [e.version for e in done.events if e.stream == f"award/2024/{A}"] == [1, 2]


def test_a_command_sent_twice_holds_the_meeting_once(office):
    first = office.put(
        "cluster.hold-preparatory", HEAD, command="c-1", **came(*UNITS), **OF_CLUSTER
    )
    again = office.put(
        "cluster.hold-preparatory", HEAD, command="c-1", **came(*UNITS), **OF_CLUSTER
    )
    assert again.again
    assert again.events == first.events
    office.refused(Refused, "cluster.hold-preparatory", HEAD, **came(*UNITS), **OF_CLUSTER)


def test_a_deputy_holds_a_meeting_only_as_delegated(office):
    office.refused(NotAllowed, "cluster.hold-preparatory", DEPUTY, **came(*UNITS), **OF_CLUSTER)


def test_votes_that_cannot_be_are_refused_with_the_unit_they_are_about(office):
    office.agreed(A)
    answer = office.refused(
        Refused, "cluster.hold-conference", HEAD, **came(*UNITS), **OF_CLUSTER,
        items=["YEAR_ASSESSED"],
        elected=[
            {"unit": B, "level": "CITY_FLAG", "in_favour": 9},
            {"unit": A, "level": "CITY_FLAG", "in_favour": 9},
        ],
    )  # fmt: skip
    places = {fault.path for fault in answer.errors}
    assert {("elected", 0), ("elected", 1), ("document",), ("content",)} <= places


@pytest.mark.parametrize(("typed", "right"), [(DAY_AFTER, FIRST), (FIRST, DAY_AFTER)])
def test_the_list_of_delegates_follows_the_corrected_admission_of_an_absent_unit(
    office, typed, right
):
    office.put("unit.register", STANDING, FIRST, code="PX99", name="Phường Mới", from_day=FIRST)
    admit = partial(
        office.put, "cluster.admit", STANDING, FIRST, cluster="C1", unit="PX99", document=PAPER,
        on_behalf_of="TP",
    )  # fmt: skip
    wrong = admit(from_day=typed)
    office.put("cluster.hold-preparatory", HEAD, DAY, **came(*UNITS), **OF_CLUSTER)
    admit(from_day=right, corrects={"position": wrong.position, "reason": "gõ nhầm"})
    held, listed = (r.facts for r in standing(office.stand.journal.history("meeting/2024/HOP-01")))
    assert ("PX99" in held.members) == (right == FIRST)
    assert tuple(row.unit for row in listed.delegates) == held.members


@pytest.mark.clause("B.II.4")
def test_a_conference_changes_and_agrees_open_cards_where_a_preparatory_meeting_was_to(office):
    for unit in (A, B):
        office.reviewed(unit)
    done = office.put(
        "cluster.hold-conference", HEAD, DAY, **OF_CLUSTER, **came(*UNITS, minutes=PAPER),
        lines=[{"unit": A, "criterion": "I.1", "points": "382", "seen": "380", "reason": "Sai số"}],
        cards=[{"unit": A}],
    )  # fmt: skip
    later = office.put(
        "cluster.agree-scores", HEAD, DAY, **OF_CLUSTER, meeting="HOP-01", cards=[{"unit": B}]
    )
    assert (office.total(A, "review"), office.total(A, "agreed")) == (947.5, 949.5)
    assert [r.facts.at_conference for r in (done.events[-1], *later.events)] == [True, True]
    said = [*(r.facts.words() for r in done.events), office.card(A).describe_stage()]
    assert "trừ bị" not in " ".join(said)


def test_the_verifier_takes_a_tables_change_for_the_meetings_though_it_names_none(office, tmp_path):
    log = Log(office.stand, tmp_path / "log")
    office.reviewed(A)
    changed, *_ = office.put(
        "cluster.adjust", HEAD, DAY, **OF_CLUSTER, documents=[PAPER], reason="Sai số",
        lines=[{"unit": A, "criterion": "I.1", "points": "382", "seen": "380"}],
        table=[{"unit": unit, "at_conference": True, "agreed": unit == A} for unit in UNITS],
    ).events  # fmt: skip
    assert (changed.facts.layer, changed.facts.meeting) == ("AGREED", None)
    made = office.put("evidence-bundle.make", INSPECTOR, reason="thanh tra", **office.of(A))
    log.publish()
    verified_alone(bundle(office.stand.ledger, made.position), tmp_path)

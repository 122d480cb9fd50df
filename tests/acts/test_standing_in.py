"""The standing body enters others' acts from their paper, and can do no more than they can."""

import json
from datetime import date, timedelta

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.policy import TABLE
from ledger.inspection.signals.query import signals
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.projections.cited_documents import paper_code
from ledger.questions.answer import event_view
from ledger.questions.inspecting.attribution import objections_at, objections_to
from ledger.questions.inspecting.document import document
from ledger.questions.inspecting.event_list import EventListFilter, event_list
from ledger.questions.inspecting.history import event as event_whole
from ledger.questions.inspecting.proxy_entries import acts_entered_for, contested_entries
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    DEPUTY,
    DEPUTY_UNIT,
    FIRST,
    HEAD,
    HEAD_UNIT,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    actor,
    lines,
    member,
    second_council,
)
from tests.acts.test_disputes import DECISION, EFFECT, OF, escalated
from tests.acts.test_reprimands import forward, paper

MINUTES = {"printed": "Biên bản rà soát số 3/BB-KTĐ ngày 10/12/2024"}
FOR_HEAD = {"on_behalf_of": HEAD_UNIT, "source": MINUTES}
CHANGE = {"criterion": "I.1", "points": "370", "seen": "380", "reason": "Sai số liệu"}
OF_CLUSTER = {"season": "2024", "cluster": "C1"}
DELEGATION = {
    "cluster": "C1", "deputy": DEPUTY_UNIT, "scope": "mọi việc", "document": PAPER,
    "on_behalf_of": HEAD_UNIT,
}  # fmt: skip


def adjusted(office, unit=A, by=STANDING, **more):
    given = {**CHANGE, "documents": [PAPER], **FOR_HEAD, **more}
    return office.put("scorecard.adjust", by, **given, **office.of(unit)).events[0]


def signed(office, paper):
    kept = office.stand.ledger.keep_file(
        b"%PDF-1.7 signed", "application/pdf", by=STANDING, command="tep"
    )
    return {**paper, "file": kept.sha256}


def competing(office):
    """Make unit A the standing body, and return its clerk."""
    clerk = actor("q-70", A, "STANDING_BODY")
    office.put("role.grant", ADMIN, person="q-70", body=A, role=clerk.role, from_day=FIRST)
    office.put("council.end-standing-body", COUNCIL, body="PNV", to_day="2024-06-30", council="HD")
    office.put("council.name-standing-body", COUNCIL, body=A, from_day="2024-07-01", council="HD")
    return clerk


def test_an_entry_names_the_clerk_the_body_its_role_and_the_paper(office):
    office.reviewing(A)
    event = adjusted(office)
    assert (event.by, event.on_behalf_of, event.represented) == (STANDING, HEAD_UNIT, Role.HEAD)
    assert office.stand.journal.at(event.position).source.printed == MINUTES["printed"]
    view = event_view(event)
    assert (view.author.body, view.author.role, view.by.body) == (HEAD_UNIT, "HEAD", "PNV")
    assert [one.printed for one in view.documents] == [PAPER["printed"], MINUTES["printed"]]
    cited = document(office.stand.ledger, paper_code(event.source))
    assert [one.position for one in cited.events] == [event.position]


def test_an_own_act_is_stored_without_the_new_fields(office):
    office.reviewing(A)
    with office.stand.ledger.reading() as connection:
        stored = connection.execute("select state from ledger.events where topic ^@ 'scorecard'")
        names = {name for (state,) in stored for name in json.loads(bytes(state))}
    assert "by" in names
    assert not names & {"represented", "source", "clerk"}


def test_the_paper_is_required_and_is_asked_for_with_the_other_faults(office):
    office.reviewing(A)
    given = {**CHANGE, "reason": None, "documents": [PAPER], **office.of(A)}
    answer = office.refused(Refused, "scorecard.adjust", STANDING, on_behalf_of=HEAD_UNIT, **given)
    assert {fault.path for fault in answer.errors} == {("source",), ("reason",)}


def test_an_acts_own_paper_stands_for_the_source(office):
    given = {"lines": lines(), "on_behalf_of": A, **office.of(A)}
    assert office.refused(Refused, "scorecard.submit", STANDING, **given).field == "source"
    (event,) = office.put("scorecard.submit", STANDING, document=PAPER, **given).events
    assert (event.represented, event.source) == (Role.MEMBER, event.facts.document)
    assert len(event_view(event).documents) == 1


def test_what_needed_no_paper_needs_none_and_gets_its_role(office):
    sent = {"season": "2024", "batch": "2024-05", "month": "2024-05", "sent_on": "2024-05-26"}
    (event,) = office.put("reprimand.forward", STANDING, on_behalf_of="VP", nil=True, **sent).events
    assert (event.represented, event.source) == (Role.OFFICE, None)


def test_a_clerk_who_names_nobody_is_told_for_whom_the_act_can_be_entered(office):
    office.reviewing(A)
    refusal = office.refused(NotAllowed, "scorecard.adjust", STANDING, **CHANGE, **office.of(A))
    assert refusal.field == "on_behalf_of"
    assert refusal.says.endswith(f"ở «Ghi thay», như {HEAD_UNIT}")


def test_a_card_that_can_no_longer_be_returned_names_the_acts_that_are_left(office):
    office.reviewing(A)
    says = office.refused(Refused, "scorecard.return", HEAD, reason="thiếu", **office.of(A)).says
    for act in ("scorecard.request-explanation", "scorecard.adjust"):
        assert f"«{ACTIONS[act].says}»" in says


@pytest.mark.parametrize("body", [A, "VP", "HD", "KHONG-CO"])
def test_nothing_is_entered_for_a_body_that_has_no_such_right(office, body):
    office.reviewing(A)
    given = {**CHANGE, **FOR_HEAD, "on_behalf_of": body, **office.of(A)}
    assert body in office.refused(NotAllowed, "scorecard.adjust", STANDING, **given).says


def test_only_the_councils_own_standing_body_enters_for_others(office):
    second_council(office)
    office.reviewing(A)
    given = {**CHANGE, "documents": [PAPER], **FOR_HEAD, **office.of(A)}
    for other in (actor("r-2", "PNV2", "STANDING_BODY"), COUNCIL, OFFICE, member(A)):
        office.refused(NotAllowed, "scorecard.adjust", other, **given)
    own = {**given, "on_behalf_of": None}
    assert office.refused(Refused, "scorecard.adjust", HEAD, **own).field == "source"


def test_the_clerk_is_in_office_today_and_the_head_on_the_papers_day(office):
    office.reviewing(A)
    today, new = office.stand.ledger.today(), actor("q-71", "PNV", "STANDING_BODY")
    office.put("role.grant", ADMIN, person="q-71", body="PNV", role=new.role, from_day=today)
    office.put("role.end", ADMIN, person="q-02", body="PNV", role=new.role, to_day="2024-12-11")
    given = {**CHANGE, "documents": [PAPER], **FOR_HEAD, **office.of(A)}
    office.refused(NotAllowed, "scorecard.adjust", STANDING, on=date(2024, 12, 10), **given)
    office.refused(NotAllowed, "scorecard.adjust", new, on=date(2023, 12, 10), **given)
    assert office.put("scorecard.adjust", new, date(2024, 12, 10), **given).events[0].by == new


@pytest.mark.parametrize(
    ("act", "given"),
    [
        ("cluster.dissolve", {"cluster": "C1"}),
        (
            "unit.reorganise",
            {"transfers": [{"predecessor": A, "successor": HEAD_UNIT}], "end_memberships": True},
        ),
    ],
)
def test_a_new_clerk_enters_a_reshaping_from_before_her_time(office, act, given):
    today, new = office.stand.ledger.today(), actor("q-71", "PNV", "STANDING_BODY")
    office.put("role.grant", ADMIN, person="q-71", body="PNV", role=new.role, from_day=today)
    paper = {"on_behalf_of": CITY.body, "document": PAPER, "to_day": "2024-12-10"}
    first = office.put(act, new, date(2024, 12, 10), **given, **paper).events[0]
    assert (first.by, first.author.body) == (new, CITY.body)


def test_the_heads_lock_and_conflict_hold_for_the_clerk(office):
    office.agreed(A)
    office.refused(
        Refused, "scorecard.adjust", STANDING, documents=[PAPER], **CHANGE, **FOR_HEAD,
        on="2024-12-22", **office.of(A),
    )  # fmt: skip
    office.reviewing(HEAD_UNIT)
    assert adjusted(office, HEAD_UNIT).facts.conflict == "OWN_UNIT"
    found = findings_of_cluster(office.stand.ledger, "2024", "C1").findings
    assert {f.unit for f in found if f.finding in {"OWN_UNIT", "WITHOUT_DEPUTY"}} == {HEAD_UNIT}
    assert "WITHOUT_DEPUTY" in {f.finding for f in found}


def test_a_deputy_is_stood_in_for_only_within_the_delegation(office):
    report = {"document": PAPER, "on_behalf_of": DEPUTY_UNIT, "to": ["COUNCIL"], "group": "CHUNG"}
    office.refused(NotAllowed, "criteria.report", STANDING, **report, **OF_CLUSTER)
    office.put(
        "cluster.delegate", HEAD, cluster="C1", deputy=DEPUTY_UNIT, scope="mọi việc",
        from_day=FIRST, to_day=office.stand.ledger.today(), document=PAPER,
    )  # fmt: skip
    (event,) = office.put("criteria.report", STANDING, **report, **OF_CLUSTER).events
    assert (event.on_behalf_of, event.represented) == (DEPUTY_UNIT, Role.DEPUTY)


def test_where_two_roles_fit_the_clerk_says_which(office):
    office.agreed(A)
    escalated(office)
    stated = {"statement": "Giữ điểm", **FOR_HEAD, **OF}
    answer = office.refused(Refused, "dispute.state-position", STANDING, **stated)
    assert (answer.field, "HEAD" in answer.says) == ("represented", True)
    office.refused(Refused, "dispute.state-position", STANDING, represented="DEPUTY", **stated)


def test_the_councils_decision_needs_the_signed_file(office):
    office.agreed(A)
    escalated(office)
    decision = {**DECISION, "effects": [EFFECT], "on_behalf_of": "HD", **OF}
    answer = office.refused(Refused, "dispute.decide", STANDING, **decision)
    assert [fault.path for fault in answer.errors] == [("document", "file")]
    decision["document"] = signed(office, decision["document"])
    done = office.put("dispute.decide", STANDING, **decision)
    assert {(e.by, e.author.role) for e in done.events} == {(STANDING, Role.COUNCIL)}
    assert len(done.events) > 1


@pytest.mark.parametrize("body", [HEAD_UNIT, DEPUTY_UNIT])
def test_a_deputys_confirmation_needs_the_signed_file(office, body):
    office.reviewing(A)
    adjusted(office)
    given = {"on_behalf_of": body, **OF_CLUSTER}
    office.refused(Refused, "cluster.confirm-changes", STANDING, document=PAPER, **given)
    office.put("cluster.confirm-changes", STANDING, document=signed(office, PAPER), **given)


def test_so_does_a_change_that_is_said_to_be_made_with_the_deputy(office):
    office.reviewing(A)
    with pytest.raises(Refused, match="bản đã ký"):
        adjusted(office, with_deputy=True)
    assert adjusted(office, with_deputy=True, source=signed(office, MINUTES)).facts.with_deputy


def test_every_part_of_a_meeting_is_the_heads(office):
    for unit in UNITS:
        office.reviewed(unit)
    done = office.put(
        "cluster.hold-preparatory", STANDING, date(2024, 12, 21), chair=HEAD_UNIT,
        meeting="TB", attendance=[{"unit": unit, "came": ["LEADER"]} for unit in UNITS], cards=[{"unit": A}], minutes=MINUTES, on_behalf_of=HEAD_UNIT, **OF_CLUSTER,
    )  # fmt: skip
    assert len({event.stream for event in done.events}) > 1
    assert {(e.by, e.author.role, e.source.printed) for e in done.events} == {
        (STANDING, Role.HEAD, MINUTES["printed"])
    }


def test_these_acts_are_never_entered_for_others(office):
    never = {
        "event.declare-error", "event.correct-name", "event.object", "erasure.order",
        "inquiry.ask", "inquiry.answer", "evidence-bundle.make", "calendar.issue-address",
        "calendar.revoke-address",
    }  # fmt: skip
    assert {act for act, row in TABLE.items() if row.entering == "NEVER"} == never
    for act in (*never, "person.erase", "role.grant", "account.link"):
        assert "source" not in ACTIONS[act].body.model_fields
    asked = office.put("inquiry.ask", actor("q-09", "TTT", "INSPECTOR"), question="Vì sao?", **office.of(A))  # fmt: skip
    answer = {"inquiry": asked.position, "answer": "Vì thế", "document": PAPER, **office.of(A)}
    office.refused(NotAllowed, "inquiry.answer", STANDING, on_behalf_of=A, **answer)


def test_the_body_sees_its_entries_and_objects_and_only_it_takes_that_back(office):
    office.reviewing(A)
    entry, ledger, head = adjusted(office).position, office.stand.ledger, member(HEAD_UNIT)
    assert [
        (one.event.position, one.is_contested) for one in acts_entered_for(ledger, HEAD_UNIT)
    ] == [(entry, False)]
    objection = {"entry": entry, "reason": "Biên bản ghi 375"}
    office.refused(Refused, "event.object", member(A), **objection)
    office.refused(NotAllowed, "event.object", STANDING, on_behalf_of=HEAD_UNIT, **objection)
    raised = office.put("event.object", head, **objection).position
    office.refused(Refused, "event.object", head, **objection)
    assert [one.reason for one in objections_to(objections_at(ledger), {entry})] == [
        "Biên bản ghi 375"
    ]
    assert [one.position for one in contested_entries(ledger)] == [entry]
    for other in (STANDING, COUNCIL):
        office.refused(NotAllowed, "event.declare-error", other, position=raised, reason="Bỏ")

    office.put("event.declare-error", STANDING, position=entry, reason="Nhầm", along="ACT")
    assert (contested_entries(ledger), acts_entered_for(ledger, HEAD_UNIT)) == ([], [])
    assert objections_to(objections_at(ledger), {entry})
    office.put("event.declare-error", head, position=raised, reason="Xem nhầm")
    assert not objections_to(objections_at(ledger), {entry})


def test_the_inspector_lists_all_entries_and_finds_them_under_the_represented_role(office):
    office.reviewing(HEAD_UNIT)
    office.put(
        "scorecard.adjust", DEPUTY, documents=[PAPER], **CHANGE, **office.of(HEAD_UNIT)
    )  # fmt: skip
    entry = adjusted(office, HEAD_UNIT, points="360", seen="370").position

    def found(**wanted):
        return [
            e.position
            for e in event_list(office.stand.ledger, "2024", EventListFilter(**wanted)).events
        ]

    assert found(entered=True, kind="scorecard") == found(entered_for=HEAD_UNIT) == [entry]
    assert entry in found(role="HEAD", own_unit=True)


def test_an_entry_where_the_standing_body_competes_is_a_signal(office):
    def seen():
        found = signals(office.stand.ledger, "2024").signals
        return [(s.units, s.strength) for s in found if s.signal == "OWN_CLUSTER"]

    office.reviewing(A)
    adjusted(office)
    rival, clerk = UNITS[3], competing(office)
    office.submitted(rival)
    assert seen() == []
    office.put("scorecard.open-review", clerk, **FOR_HEAD, **office.of(rival))
    assert seen() == [((A,), "WEAK")]
    adjusted(office, rival, clerk)
    assert seen() == [((A,), "STRONG")]


def test_the_code_of_a_reprimand_is_not_the_paper_from_which_its_deduction_is_entered(office):
    forward(office, "2024-11", paper())
    office.reviewing(A)
    act = "scorecard.apply-reprimand"
    given = {"batch": "2024-11", "document": "VB1", "criterion": "P.1", "points": "-5", "seen": "0"}
    given |= {"on_behalf_of": HEAD_UNIT, **office.of(A)}
    assert office.refused(Refused, act, STANDING, **given).field == "source"
    (event,) = office.put(act, STANDING, source=MINUTES, **given).events
    assert event.source.printed == MINUTES["printed"]


def test_a_body_objects_at_once_to_an_entry_that_is_dated_ahead(office):
    day = office.stand.ledger.today() + timedelta(5)
    entry = office.put("cluster.delegate", STANDING, day, from_day=day, to_day=day, **DELEGATION)
    office.put("event.object", member(HEAD_UNIT), entry=entry.position, reason="Không ủy quyền")
    assert [one.position for one in contested_entries(office.stand.ledger)] == [entry.position]


def test_an_entry_tells_that_its_paper_was_recalled(office):
    office.reviewing(A)
    entry = adjusted(office).position
    recall = {"document": MINUTES, "recall": {"printed": "CV 9/KTĐ"}, "reason": "Sai số liệu"}
    recalled = office.put("paper.recall", STANDING, season="2024", **recall).position
    assert [fate.position for fate in event_whole(office.stand.ledger, entry).papers] == [recalled]


def test_a_delegation_that_a_competing_standing_body_enters_is_a_signal(office):
    office.submitted(A)
    clerk = competing(office)
    days = {"from_day": "2024-12-01", "to_day": "2024-12-31"}
    entry = office.put("cluster.delegate", clerk, **days, **DELEGATION).position
    found = signals(office.stand.ledger, "2024").signals
    assert [s.positions for s in found if s.signal == "OWN_CLUSTER"] == [(entry,)]

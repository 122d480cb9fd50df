"""Histories, outcomes and signals go by the days of documents, whenever those were typed."""

import pytest

from ledger.inspection.signals.query import signals
from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.inspecting.history import history
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import HEAD, HEAD_UNIT, STANDING, A
from tests.acts.late_clerk import C1, Clerk, Paper, december
from tests.acts.reprimanding import forward, paper

REVIEW = Paper("review", december(2), {(A, "I.1"): "-10"})
EARLY_CUT = Paper("review", december(5), {(A, "I.1"): "-60"})
LATE_CUT = Paper("review", december(19), {(A, "I.1"): "-60"})
NOTIFIED = "scorecard.result-notified.v1"


def notify(office, by=STANDING):
    body = {"addressees": [{"kind": "UNIT", "code": A}], "units": [A], **C1}
    if by == STANDING:
        body |= {"on_behalf_of": HEAD_UNIT, "represented": "HEAD"}
    office.put("cluster.notify-results", by, december(13), document={"printed": "TB 13/TB"}, **body)


def typed(office, cut, *, is_notice_first, notice_by=STANDING):
    clerk = Clerk(office, [REVIEW, cut])
    clerk.type(REVIEW)
    if is_notice_first:
        notify(office, notice_by)
    clerk.type(cut)
    if not is_notice_first:
        notify(office, notice_by)
    return clerk.ledger


def reported(ledger):
    findings = {f.finding for f in findings_of_season(ledger, "2024").findings if f.unit == A}
    strong = (s for s in signals(ledger, "2024").signals if s.strength == "STRONG")
    return (findings | {s.signal for s in strong}) & {"MOVED_AFTER_NOTICE", "CROSSED"}


def notice_of(ledger):
    return next(e for e in history(ledger, "2024", A).entries if e.topic == NOTIFIED)


@pytest.mark.parametrize("is_notice_first", [True, False])
def test_a_cut_after_the_notice_is_reported_whichever_is_typed_first(office, is_notice_first):
    ledger = typed(office, LATE_CUT, is_notice_first=is_notice_first)
    assert "937,50" in notice_of(ledger).says
    assert notice_of(ledger).typed_late is not is_notice_first
    assert reported(ledger) == {"MOVED_AFTER_NOTICE", "CROSSED"}


def test_a_cut_before_the_notice_that_is_typed_after_it_is_named_beside_both_totals(office):
    ledger = typed(office, EARLY_CUT, is_notice_first=True, notice_by=HEAD)
    assert reported(ledger) == set()
    notice = notice_of(ledger)
    [revision] = notice.revisions
    assert "937,50 điểm (sau khi có văn bản ghi muộn: 877,50 điểm)" in notice.says
    assert ledger.journal.at(revision.late_entry).on == EARLY_CUT.day
    assert f"ngày 05/12/2024, sự kiện số {revision.late_entry}" in revision.says

    outcomes = cluster_outcomes(ledger.reckoning(), "2024", "C1", december(31))[A]
    assert [step.events[0].on for step in outcomes.steps] == [REVIEW.day, EARLY_CUT.day]
    assert (outcomes.baseline("NOTICE").position, outcomes.baseline("NOTICE").total) == (
        notice.position,
        877.5,
    )


def test_a_history_lists_an_appended_document_at_its_day_and_says_that_it_came_late(office):
    ledger = typed(office, LATE_CUT, is_notice_first=True)
    forward(office, "2024-11", paper("VB1", "1", units=[A]), on=december(4))
    entries = [entry for entry in history(ledger, "2024", A).entries if entry.on > december(1)]
    assert [entry.on for entry in entries] == sorted(entry.on for entry in entries)
    [late] = (entry for entry in entries if entry.typed_late)
    assert (late.on, late.inserted_at) == (december(4), None)
    assert "ghi muộn ngày" in attribution(late).entry_note


def test_a_typo_that_the_head_corrects_at_once_crosses_nothing(office):
    clerk = Clerk(office, [REVIEW])
    clerk.type(REVIEW, HEAD)
    notify(office, HEAD)
    cut = {"criterion": "I.1", "seen": "370", "reason": "thiếu", **office.of(A)}
    cut["documents"] = [LATE_CUT.cited]
    typo = office.put("scorecard.adjust", HEAD, december(19), points="36", **cut)
    assert "CROSSED" in reported(clerk.ledger)
    corrects = {"position": typo.events[0].position, "reason": "gõ nhầm"}
    office.put("scorecard.adjust", HEAD, december(19), points="369", corrects=corrects, **cut)
    assert "CROSSED" not in reported(clerk.ledger)


def test_an_inserted_document_follows_what_was_typed_before_it_for_the_same_day(office):
    clerk = Clerk(office, [REVIEW, EARLY_CUT])
    clerk.type(REVIEW)
    notify(office)
    forward(office, "2024-11", paper("VB1", "1", units=[A]), on=EARLY_CUT.day)
    clerk.type(EARLY_CUT)
    entries = history(clerk.ledger, "2024", A).entries
    kinds = [entry.stream.partition("/")[0] for entry in entries if entry.on == EARLY_CUT.day]
    assert kinds[:2] == ["reprimand", "scorecard"]

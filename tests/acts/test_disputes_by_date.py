"""A disagreement's points and effects follow the documents' days, whatever the order of typing."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.journal.journal import Cut
from ledger.questions.disagreements.dispute import dispute, hearing_file
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.disagreements.rulings import decided_ruling
from tests.acts.conftest import (
    COUNCIL,
    HEAD,
    HEAD_UNIT,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)

YK = {"season": "2024", "dispute": "YK"}
RIVAL = UNITS[3]


def november(day):
    return date(2024, 11, day)


def self_score(office, unit=A, **other):
    office.put(
        "scorecard.submit", member(unit), november(1), lines=lines(**other), **office.of(unit)
    )
    office.put("scorecard.open-review", HEAD, november(2), **office.of(unit))


def cut(office, day, seen, points, unit=A, criterion="I.3"):
    receipt = office.put(
        "scorecard.adjust", STANDING, november(day), criterion=criterion, seen=seen, points=points,
        reason=f"thiếu báo cáo số {day}", documents=[{"printed": f"Báo cáo số {day}/BC"}],
        on_behalf_of=HEAD_UNIT, source={"printed": f"Thông báo số {day}/TB"}, **office.of(unit),
    )  # fmt: skip
    return next(
        r for r in receipt.events if r.facts.topic.startswith("scorecard.") and not r.corrects
    )


def disagree(office, **about):
    about = about or {"kind": "SCORE", "criterion": "I.3", "claimed": "75"}
    given = {"season": "2024", "cluster": "C1", "code": "YK", "unit": A, "reason": "sai"}
    return office.put("dispute.raise", member(A), november(22), **given, **about).events[0]


def escalate(office):
    return office.put("dispute.escalate", HEAD, november(24), reason="chưa xong", **YK).events[1]


def decide(office, seen, points):
    effects = [{"unit": A, "criterion": "I.3", "seen": seen, "points": points}]
    office.put(
        "dispute.decide",
        COUNCIL,
        november(26),
        effects=effects,
        document=PAPER,
        reasons="đã xét",
        **YK,
    )


def row(office, **point_in_time):
    return disputes(office.stand.ledger, "2024", **point_in_time).disputes[0]


@pytest.mark.parametrize("is_late", [False, True])
def test_a_cut_counts_in_the_disputed_points_by_its_day(office, is_late):
    self_score(office)
    cut(office, 3, "75", "70")
    if is_late:
        raising = disagree(office)
    entry = cut(office, 10, "70", "61")
    if not is_late:
        raising = disagree(office)
    listed, sheet = row(office), hearing_sheet(office.stand.ledger, "2024", "YK")
    assert (listed.figure, listed.in_dispute, listed.changed_to) == (61, 14, None)
    assert [option.points for option in sheet.consequences.options] == [61, 75]
    assert [said.points for side in sheet.sides for said in side.statements] == [75, 75, 70, 61]
    assert listed.recorded_figure == (70 if is_late else None)
    assert row(office, as_of=raising.position).figure == raising.facts.figure
    restated = [(s.recorded, s.points, [e.position for e in s.entries]) for s in sheet.restated]
    assert restated == [(70, 61, [entry.position])] * is_late


def test_a_later_cut_changes_the_points_but_not_those_that_were_disputed(office):
    self_score(office)
    cut(office, 3, "75", "70")
    cut(office, 23, "70", "61")
    disagree(office)
    assert (row(office).figure, row(office).changed_to) == (70, 61)


@pytest.mark.parametrize(
    ("criterion", "claim", "expected"), [("I.3", "70", (75, 70)), ("P.1", "5", (0, -5))]
)
def test_a_disagreement_typed_before_the_self_score_gets_its_points(
    office, criterion, claim, expected
):
    raising = disagree(office, kind="SCORE", criterion=criterion, claimed=claim)
    self_score(office)
    answer = dispute(office.stand.ledger, "2024", "YK")
    assert (raising.facts.figure, (answer.figure, answer.claimed)) == (None, expected)


@pytest.mark.parametrize("is_late", [False, True])
def test_a_decision_changed_what_stood_on_its_day(office, is_late):
    self_score(office)
    cut(office, 3, "75", "70")
    if not is_late:
        cut(office, 10, "70", "61")
    disagree(office)
    escalate(office)
    decide(office, "70" if is_late else "61", "70")
    if is_late:
        cut(office, 10, "70", "61")
    listed, ledger = row(office), office.stand.ledger
    assert (listed.figure, listed.changed_to, listed.decided) == (61, None, 70)
    assert (listed.outcome, listed.outcome_says) == ("OTHERWISE", "chấp nhận một phần ý kiến")
    [shift] = decided_ruling(ledger, "2024", "YK", Cut(ledger.journal.head()[0])).shifts
    assert (shift.before.total, shift.after.total) == (Decimal("933.50"), Decimal("942.50"))


@pytest.mark.parametrize("is_late", [False, True])
def test_the_ranks_that_a_decision_changed_are_those_of_its_day(office, is_late):
    self_score(office)
    self_score(office, RIVAL)
    cut(office, 3, "75", "60")
    if not is_late:
        cut(office, 10, "75", "70", RIVAL)
    disagree(office)
    escalate(office)
    decide(office, "60", "73")
    if is_late:
        cut(office, 10, "75", "70", RIVAL)
    cut(office, 28, "70", "50", RIVAL)
    shifts = hearing_sheet(office.stand.ledger, "2024", "YK").ruling.shifts
    assert {s.unit: (s.before.rank, s.after.rank) for s in shifts} == {A: (2, 1), RIVAL: (1, 2)}


def test_a_sealed_file_stays_and_shows_the_late_entries_beside_it(office):
    self_score(office)
    cut(office, 3, "75", "70")
    disagree(office)
    frozen = escalate(office)
    decide(office, "70", "73")
    entries = cut(office, 10, "70", "61"), cut(office, 11, "120", "118", criterion="I.2")
    answer = hearing_file(office.stand.ledger, "2024", "YK")
    assert (answer.reproduced, answer.sha256, answer.file.figure) == (True, frozen.facts.sha256, 70)
    _, sealed = answer.restated
    assert (sealed.recorded, sealed.points) == (70, 61)
    assert (sealed.recorded_total, sealed.total) == (Decimal("942.50"), Decimal("931.50"))
    assert [entry.position for entry in sealed.entries] == [entry.position for entry in entries]


@pytest.mark.parametrize("is_late", [False, True])
@pytest.mark.parametrize("kind", ["rating", "discipline"])
def test_a_disagreement_that_names_no_fact_means_the_only_one_before_its_day(office, kind, is_late):
    if is_late:
        disagree(office, kind="ELIGIBILITY")
    if kind == "rating":
        receipt = office.put(
            "party-rating.record", PARTY, november(5), season="2024", organisation=f"DB-{A}",
            level="GOOD", status="OFFICIAL", rated_by="Quận ủy", document=PAPER,
        )  # fmt: skip
    else:
        receipt = office.put(
            "conduct.record-discipline", STANDING, november(5), on_behalf_of="UBQ", code="KL", leader=True, form="WARNING",
            person="cb-1", offence_from="2024-05-02", offence_to="2024-05-20", document=PAPER,
            **office.of(A),
        )  # fmt: skip
    if not is_late:
        disagree(office, kind="ELIGIBILITY")
    assert row(office).fact_at == receipt.events[0].position


def test_a_report_that_is_typed_after_later_cuts_seals_a_file_that_reproduces(office):
    self_score(office)
    cut(office, 3, "75", "70")
    disagree(office)
    cut(office, 28, "70", "61")
    escalate(office)
    assert hearing_file(office.stand.ledger, "2024", "YK").reproduced


def test_a_decision_that_is_typed_after_a_later_cut_is_still_told_by_its_own_points(office):
    self_score(office)
    cut(office, 3, "75", "70")
    disagree(office)
    escalate(office)
    cut(office, 28, "120", "100", criterion="I.2")
    decide(office, "70", "73")
    sheet = hearing_sheet(office.stand.ledger, "2024", "YK")
    assert (sheet.matter.changed_to, sheet.matter.unapplied, sheet.restated) == (None, None, ())
    [shift] = sheet.ruling.shifts
    assert (shift.before.total, shift.after.total) == (Decimal("942.50"), Decimal("945.50"))

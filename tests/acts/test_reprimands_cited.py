"""One paper, one deduction: a reprimand counts wherever a deduction cites it (C.3-2, R-28)."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.questions.supposing.scenario import Scenario, WithdrawReprimand
from ledger.questions.supposing.what_if import what_if
from ledger.questions.working_year.calendar import findings_of_unit
from tests.acts.conftest import COUNCIL, HEAD, OFFICE, PAPER, A, lines, member
from tests.acts.test_reprimands import agree, apply, forward, paper, ref, reverse, told, withdraw

pytestmark = pytest.mark.clause("C.3-2")

TYPED = {"printed": "Công văn 12/UBND-VP"}
"""The reprimand as somebody types it, without issuer and day."""


def adjust(office, points="-5", seen="0", document=TYPED, criterion="P.1") -> int:
    return office.put(
        "scorecard.adjust", HEAD, criterion=criterion, points=points, seen=seen,
        reason="bị phê bình", documents=[document], with_deputy=True, **office.of(A),
    ).position  # fmt: skip


def by_the_unit(office) -> int:
    scored = [
        {**line, "evidence": [TYPED]} if line["criterion"] == "P.1" else line
        for line in lines(P_1="-5")
    ]
    sent = office.put("scorecard.submit", member(A), lines=scored, **office.of(A))
    office.put("scorecard.open-review", HEAD, **office.of(A))
    return sent.position


def by_the_head(office) -> int:
    office.reviewing(A)
    return adjust(office)


def by_the_council(office) -> int:
    office.agreed(A)
    return office.put(
        "scorecard.determine", COUNCIL, document=ref(), reason="bị phê bình", on="2024-12-23",
        lines=[{"criterion": "P.1", "points": "-5", "seen": "0"}], **office.of(A),
    ).position  # fmt: skip


def on_a_disagreement(office) -> int:
    office.agreed(A)
    of = {"season": "2024", "dispute": "YK-1"}
    office.put(
        "dispute.raise", member(A), season="2024", cluster="C1", code="YK-1", kind="SCORE", unit=A,
        criterion="P.1", claimed="-1", reason="xem lại",
    )  # fmt: skip
    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **of)
    decided = office.put(
        "dispute.decide", COUNCIL, outcome="OTHERWISE", reasons="bị phê bình",
        document={"printed": "Quyết định 9/QĐ-HĐ trừ điểm theo văn bản 12/UBND-VP"},
        effects=[{"unit": A, "criterion": "P.1", "points": "-5", "seen": "0"}], **of,
    )  # fmt: skip
    return next(e.position for e in decided.events if e.stream.startswith("scorecard/"))


def about_reprimands(office):
    found = findings_of_unit(office.stand.ledger, "2024", A).findings
    return [f for f in found if f.rule == "R-28"]


@pytest.mark.parametrize(
    ("deduct", "by"),
    [
        (by_the_unit, "UNIT"),
        (by_the_head, "HEAD"),
        (by_the_council, "COUNCIL"),
        (on_a_disagreement, "COUNCIL"),
    ],
)
def test_a_deduction_that_cites_a_reprimand_applies_it_though_its_batch_comes_later(
    office, deduct, by
):
    position = deduct(office)
    forward(office, "2024-11", paper())
    (one,) = told(office)
    assert (one.state, one.turn) == ("APPLIED", None)
    assert (one.application.position, one.application.by) == (position, by)
    assert one.application.points_lost == 5
    assert about_reprimands(office) == []


@pytest.mark.parametrize(
    "other",
    [
        {"printed": "Công văn 112/UBND-VP"},
        {**TYPED, "date": "2023-11-12"},
        {**TYPED, "issuer": "UBND phường Mẫu"},
    ],
    ids=["number", "year", "issuer"],
)
def test_a_deduction_on_another_paper_does_not_apply_it(office, other):
    forward(office, "2024-11", paper())
    office.reviewing(A)
    adjust(office, document=other)
    assert told(office)[0].state == "UNAPPLIED"


def test_a_change_that_cites_a_reprimand_and_raises_points_does_not_apply_it(office):
    forward(office, "2024-11", paper())
    office.reviewing(A)
    adjust(office, "125", "120", criterion="I.2")
    assert told(office)[0].state == "UNAPPLIED"


def test_a_second_deduction_is_recorded_and_is_a_finding_until_it_is_given_back(office):
    forward(office, "2024-11", paper())
    forward(office, "2024-12", paper("VB7"))
    first = by_the_unit(office)
    second = apply(office, points="-10", seen="-5").position
    (twice,) = about_reprimands(office)
    assert (twice.finding, twice.positions) == ("REPRIMAND_TWICE", (first, second))
    assert twice.cured_on is None
    back = adjust(office, "-5", "-10", PAPER)
    assert [f.cured_by for f in about_reprimands(office)] == [(back,)]


def test_a_deduction_that_is_moved_to_another_criterion_or_only_confirmed_is_one(office):
    forward(office, "2024-11", paper())
    by_the_unit(office)
    apply(office, points="-5", seen="-5")
    adjust(office, "0", "-5", PAPER)
    adjust(office, "70", "75", criterion="I.3")
    assert about_reprimands(office) == []


def test_the_head_gives_back_what_a_cited_reprimand_cost_once_it_is_withdrawn(office):
    forward(office, "2024-11", paper())
    deducted = by_the_head(office)
    withdrawal = withdraw(office)
    assert told(office)[0].state == "WITHDRAWN_UNANSWERED"
    assert reverse(office, withdrawal).events[0].facts.application == deducted
    assert told(office)[0].state == "WITHDRAWN_ANSWERED"


def test_the_council_gives_it_back_after_the_lock(office):
    forward(office, "2024-11", paper())
    by_the_head(office)
    agree(office)
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="đã thu hồi",
        withdrawals=[withdraw(office)], lines=[{"criterion": "P.1", "points": "0", "seen": "-5"}],
        **office.of(A),
    )  # fmt: skip
    assert told(office)[0].state == "WITHDRAWN_ANSWERED"


def test_a_shortcoming_drawn_from_a_cited_reprimand_says_that_it_cost_points(office):
    forward(office, "2024-11", paper())
    deducted = by_the_head(office)
    found = office.put(
        "conduct.find-shortcoming", COUNCIL, code="HC1", kind="LIMITATION", document=TYPED,
        ground="bị phê bình", **office.of(A),
    )  # fmt: skip
    assert found.events[0].facts.double_effect == (deducted,)


@pytest.mark.parametrize("deduct", [by_the_head, by_the_council])
def test_supposing_a_reprimand_away_takes_away_a_deduction_that_only_cites_it(office, deduct):
    deduct(office)
    forward(office, "2024-11", paper())
    away = WithdrawReprimand(kind="WITHDRAW_REPRIMAND", batch="2024-11", document="VB1")
    supposed = what_if(office.stand.ledger, Scenario(season="2024", decisions=(away,)))
    (unit,) = [one for one in supposed.units if one.unit == A]
    assert (unit.before.figure, unit.after.figure) == (Decimal("942.50"), Decimal("947.50"))


@pytest.mark.parametrize(
    ("day", "notices"), [("2024-11-19", 1), ("2024-11-20", 0), ("2024-12-21", 0)]
)
def test_a_paper_that_was_due_in_an_earlier_batch_is_taken_with_a_notice(office, day, notices):
    receipt = office.put(
        "reprimand.forward", OFFICE, date(2024, 12, 22), season="2024", batch="2024-12",
        month="2024-12", documents=[paper(day=day)],
    )  # fmt: skip
    assert len(receipt.notices) == notices

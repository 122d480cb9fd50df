"""Going on with a review, obeying the council and doing a listed task override nothing."""

from datetime import date

from ledger.questions.awarding.award_faults import awards_heading
from ledger.questions.awarding.award_register import award_register
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.owed.debts import debts
from ledger.questions.reporting.feeds import feed
from tests.acts.conftest import COUNCIL, DISTRICT, HEAD, PAPER, UNITS, A, member

YEAR, B = {"season": "2024"}, UNITS[3]
SIGNED = {"document": PAPER, **YEAR}


def overriding(office):
    return [one.event.position for one in overrides_in(office.stand.ledger.reckoning(), "2024")]


def adjust(office, criterion, seen, points):
    return office.put(
        "scorecard.adjust", HEAD, criterion=criterion, seen=seen, points=points,
        reason="Theo biên bản", documents=[PAPER], **office.of(A),
    ).position  # fmt: skip


def decide(office, raised_by, matter, ruling):
    office.put(
        "dispute.raise", member(raised_by), cluster="C1", code="YK", reason="Chưa đúng", **matter,
        **YEAR,
    )  # fmt: skip
    office.put("dispute.escalate", HEAD, dispute="YK", reason="Chưa thống nhất", **YEAR)
    office.put("dispute.decide", COUNCIL, dispute="YK", reasons="Đã xem", **ruling, **SIGNED)


def nominate(office, unit, level):
    office.put("award.nominate", HEAD, unit=unit, level=level, meeting="TK", **SIGNED)


def test_an_early_decision_settles_only_its_own_criterion(office):
    office.reviewing(A)
    adjust(office, "I.3", "75", "60")
    adjust(office, "I.1", "380", "378")
    line = {"unit": A, "criterion": "I.3"}
    effects = [{**line, "seen": "60", "points": "70"}]
    decide(office, A, {"kind": "SCORE", "claimed": "70", **line}, {"effects": effects})
    adjust(office, "I.1", "378", "375")
    adjust(office, "II.4", "20", "18")
    adjust(office, "I.3", "70", "65")
    against = adjust(office, "I.3", "70", "62")
    adjust(office, "I.3", "70", "70")
    assert overriding(office) == [against - 1, against]


def test_ordering_a_tie_that_is_listed_as_a_task_is_no_override(office):
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
    office.put("guidance.issue", DISTRICT, quotas=quotas, **SIGNED)
    tie = {"cluster": "C1", "level": "CITY_FLAG", "reason": "Theo biểu quyết", **SIGNED}
    for unit in (A, B):
        office.agreed(unit)
        office.rated(unit)
    office.put("guidance.decide-tie", COUNCIL, units=[A, B], **tie)
    office.agreed(third := UNITS[4])
    office.rated(third)
    owed = debts(office.stand.ledger.reckoning(), "2024", date(2024, 12, 31))
    assert [debt.code for debt in owed] == ["TIE_UNORDERED"]

    asked = office.put("guidance.decide-tie", COUNCIL, units=[third, A, B], **tie).position
    again = office.put("guidance.decide-tie", COUNCIL, units=[B, A, third], **tie).position
    assert [at for at in overriding(office) if at >= asked] == [again]


def test_a_nomination_that_the_council_ended_is_not_under_consideration(office):
    for unit in (A, B):
        office.agreed(unit)
        office.rated(unit)
    office.put(
        "meeting.hold", HEAD, date(2024, 12, 23), meeting="TK", kind="YEAREND", cluster="C1",
        chair=HEAD.body, present=UNITS, **YEAR,
    )  # fmt: skip
    nominate(office, A, "CITY_FLAG")
    nominate(office, B, "CITY_MERIT")
    matter = {"kind": "NOMINATION", "unit": A, "level": "CITY_FLAG"}
    decide(office, B, matter, {"outcome": "ACCEPTED"})
    ledger = office.stand.ledger
    assert awards_heading(award_register(ledger, "2024").awards, []).startswith("1 đơn vị đang")
    [row] = (row for row in feed(ledger, "awards").rows if row["unit"] == A)
    assert (row["waiting"], row["status_name"].lower()) == (False, "không còn được suy tôn")

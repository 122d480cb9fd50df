"""A grant goes by the facts of its day, and is reviewed only if they change for the worse."""

from datetime import date

import pytest

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.public import award_register, signals
from tests.acts.conftest import CITY, COUNCIL, DISTRICT, PAPER, A
from tests.mistyping import read_back

DECISION = {"printed": "Quyết định số 61/QĐ-UBND ngày 22/12/2024"}


def grant(office, day):
    of = {"outcome": "GRANTED", "level": "CITY_FLAG", "document": DECISION, **office.of(A)}
    return office.put("award.decide", CITY, date(2024, 12, day), **of).events[0].position


def state(office):
    (row,) = award_register(office.stand.ledger, "2024").awards
    return [fault.code for fault in row.faults], row.review_flagged


def told(office, kind):
    return [one for one in signals(office.stand.ledger, "2024").signals if one.signal == kind]


@pytest.mark.parametrize(("points", "flagged"), [(1, False), (-1, True)])
def test_only_a_fall_of_points_asks_for_a_review_and_either_is_a_signal(office, points, flagged):
    office.verified(A)
    office.rated(A)
    grant(office, 22)
    seen = office.stand.ledger.state(Scorecard, "2024", A).figures(Layer.COUNCIL)["I.1"]
    lines = [{"criterion": "I.1", "seen": str(seen), "points": str(seen + points)}]
    office.put(
        "scorecard.determine",
        COUNCIL,
        document=PAPER,
        reason="Xét lại",
        lines=lines,
        **office.of(A),
    )
    assert (state(office), len(told(office, "AWARD_MOVED"))) == (([], flagged), 1)


def test_an_awaited_rating_that_turns_out_well_asks_for_no_review(office):
    office.verified(A)
    grant(office, 22)
    office.rated(A)
    assert state(office) == ([], False)
    assert [one.strength for one in told(office, "AWARD_MOVED")] == ["WEAK"]


@pytest.mark.parametrize("day", [22, 23])
def test_a_corrected_day_brings_its_verdict_and_the_first_one_stays_in_sight(office, day):
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
    office.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)
    office.verified(A)
    office.rated(A)
    office.put(
        "conduct.find-shortcoming", COUNCIL, date(2024, 12, 25), code="HC", kind="LIMITATION",
        ground="chậm", document={"printed": "Kết luận số 5/KL-HĐ ngày 25/12/2024"}, **office.of(A),
    )  # fmt: skip
    act = read_back(office.stand.ledger, position := grant(office, 28))
    assert state(office) == (["AGAINST_RULES"], False)
    act.body["corrects"] = {"position": position, "reason": "gõ nhầm ngày"}
    office.put(act.name, CITY, date(2024, 12, day), **act.path, **act.body)
    assert state(office) == (["AGAINST_RULES_NOW"], True)
    (row,) = award_register(office.stand.ledger, "2024").awards
    (step,) = row.rejudged
    assert (step.first_recorded.against_rules, step.by_date.against_rules) == (True, False)
    assert step.late == (step.position,)
    if day == 22:
        (shown,) = told(office, "OVERRIDE")
        assert "28/12/2024" in shown.says
        assert "22/12/2024" in shown.says

"""The signals about awards and facts, from real acts."""

from ledger.public import signals
from tests.acts.conftest import (  # noqa: F401 — fixtures
    COUNCIL,
    CRITERIA,
    DISTRICT,
    HEAD,
    PAPER,
    STANDING,
    UNITS,
    office,
    template,
)
from tests.regulations import test_awards as own
from tests.regulations.test_places import BY_PLACE
from tests.regulations.ward import SEASON, under

A, B, C = UNITS[0], *UNITS[3:5]


def strong(ledger, season, **cut):
    return {s.key: s.says for s in signals(ledger, season, **cut).signals if s.strength == "STRONG"}


def test_grants_and_a_named_fact_are_compared_with_what_was_recorded(office):  # noqa: F811
    ledger = office.stand.ledger
    table = [row | {"rewards": "PARTY_RATED"} if row["code"] == "I.3" else row for row in CRITERIA]
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", criteria=table,
        bonus_inside=True, reason="thêm việc để đối chiếu",
    )  # fmt: skip
    for unit, level in ((A, "EXCELLENT"), (B, "COMPLETED")):
        office.verified(unit)
        office.rated(unit, level)
        office.granted(unit)
    before = ledger.journal.head()[0]
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="thẩm định",
        lines=[{"criterion": "I.1", "points": "332", "seen": "380"}], **office.of(A),
    )  # fmt: skip
    assert strong(ledger, "2024", as_of=before).keys() == {f"AWARD_AGAINST_RULES~{B}~CITY_FLAG"}
    (fact,) = (
        s for s in signals(ledger, "2024", as_of=before).signals if s.signal == "CONTRADICTED"
    )
    assert (fact.units, fact.stake != "AWARD") == ((B,), True)  # its rating closes the awards
    moved = strong(ledger, "2024")[f"AWARD_MOVED~{A}~CITY_FLAG"]
    assert "khi có 947,50 điểm; sau đó điểm thay đổi, nay xét theo quy định: 899,50 điểm" in moved


def test_an_award_by_place_is_against_the_rules_outside_its_places(office):  # noqa: F811
    ward = under(office.stand, BY_PLACE)
    for n, unit in enumerate((A, B, C)):
        ward.submitted(unit, I_1=str(380 - 10 * n))
    ward.put("conduct.confirm-conditions", STANDING, alike=[B, C], **ward.of(A))
    for unit in (B, C):
        ward.put(
            "award.decide", DISTRICT, outcome="GRANTED", level="CO", document=PAPER, **ward.of(unit)
        )
    ((key, says),) = strong(ward.stand.ledger, SEASON).items()
    assert key == f"AWARD_AGAINST_RULES~{C}~CO"
    assert says.endswith("ở ngoài số suất.")


def test_a_title_s_decision_does_not_answer_the_nomination_for_another_award(office):  # noqa: F811
    ward = under(office.stand, own.BY_PLACE)
    own.scored(ward, {A: 950, B: 900})
    for unit in (A, B):
        own.nominate(ward, unit, "CO")
    own.decide(ward, DISTRICT, B, "TT")
    assert f"AWARD_AGAINST_RULES~{B}~CO" in strong(ward.stand.ledger, SEASON)
    own.decide(ward, DISTRICT, B, "GK")
    assert f"AWARD_AGAINST_RULES~{B}~CO" not in strong(ward.stand.ledger, SEASON)

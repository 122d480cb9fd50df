"""Units are ranked by their one total, provisional or not, before it is cut to the scale."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.exports.workbooks.results import cluster_results
from ledger.projections.card_score import NO_SCORE
from ledger.projections.rosters import MemberPlace
from ledger.questions.awarding.award_register import award_register
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import rank_members, standings
from ledger.rulebook.regulation import regulation
from tests.acts.conftest import COUNCIL, CRITERIA, DISTRICT, HEAD, PAPER, UNITS, A, Office, member
from tests.importing.summary_check.summaries import passed

B, C = UNITS[3:5]
FULL = {"I.1": "400", "I.2": "175", "I.3": "75", "II.1": "180", "II.4": "20", "III.1": "150"}


def criteria(office: Office, **changed: dict[str, str]) -> None:
    """Issue a table in which bonus stands outside the scale, and lines that others score."""
    rows = [
        row | {"I": {"max": "650"}, "I.2": {"max": "175"}, **changed}.get(row["code"], {})
        for row in CRITERIA
    ]
    office.put(
        "criteria.issue", HEAD, date(2024, 3, 25), season="2024", cluster="C1", group="CHUNG",
        criteria=rows, bonus_inside=False, document=PAPER, reason="sửa thang điểm",
    )  # fmt: skip


def sent(office: Office, unit: str, **other: str) -> None:
    figures = FULL | {"V.1": "0", "P.1": "0"} | {c.replace("_", "."): p for c, p in other.items()}
    lines = [{"criterion": c, "points": p} for c, p in figures.items()]
    office.put("scorecard.submit", member(unit), lines=lines, **office.of(unit))


def rows(office: Office, **cut: object):
    told = standings(office.stand.ledger, "2024", "C1", **cut)
    return [(r.unit, r.rank, r.figure, r.layer) for r in told.rows if r.rank]


def fed(office: Office):
    told = feed(office.stand.ledger, "standings").rows
    found = [
        (r["unit"], r["rank"], Decimal(str(r["figure"])), r["layer"]) for r in told if r["rank"]
    ]
    return sorted(found, key=lambda r: (r[1], r[0]))


@pytest.mark.clause("B.II.2")
def test_the_leader_keeps_total_and_rank_when_its_review_opens(office):
    criteria(office, **{"II.4": {"scored_by": "HEAD"}})
    sent(office, A, I_1="328.50")
    sent(office, B, I_1="283.75")
    before = [(A, 1, Decimal("928.50"), "SELF"), (B, 2, Decimal("883.75"), "SELF")]
    assert rows(office) == fed(office) == before
    office.put("scorecard.open-review", HEAD, **office.of(A))
    assert rows(office) == fed(office) == [(A, 1, Decimal("928.50"), "REVIEW"), before[1]]
    (leader, *_) = standings(office.stand.ledger, "2024", "C1").rows
    assert (leader.stage, leader.lacking) == ("REVIEW", 1)
    office.put(
        "scorecard.score", HEAD, criterion="II.4", points="18", reason="chậm báo cáo",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip
    assert rows(office)[0] == fed(office)[0] == (A, 1, Decimal("926.50"), "REVIEW")


@pytest.mark.clause("B.I")
def test_units_beyond_the_scale_are_ranked_by_their_sums_and_the_cut_is_named(office):
    criteria(office)
    sent(office, A, V_1="5")
    sent(office, B, V_1="20")
    sent(office, C)
    full = Decimal("1000.00")
    expected = [(B, 1, full, "SELF"), (A, 2, full, "SELF"), (C, 3, full, "SELF")]
    assert rows(office) == fed(office) == expected
    head = office.stand.journal.head()[0]
    assert rows(office, as_of=head) == expected
    ledger = office.stand.ledger
    told = standings(ledger, "2024", "C1")
    assert [r.uncut for r in told.rows[:3]] == [Decimal("1020.00"), Decimal("1005.00"), None]
    assert (told.scale.clause, told.scale.regulation) == ("B.I", "ha-dong-2024")
    card = scorecard(ledger, "2024", B)
    assert (card.totals.own, card.uncut.own, card.scale.clause) == (full, Decimal("1020.00"), "B.I")
    assert scorecard(ledger, "2024", C).uncut is None
    assert office.total(B, "self") == full
    checked = passed(cluster_results(ledger, "2024", "C1"))
    assert [*checked.places.values()] == [1, 2, 3]


@pytest.mark.clause("B.III.2")
def test_the_last_place_of_a_quota_goes_to_the_higher_sum(office):
    criteria(office)
    sent(office, A, V_1="5")
    sent(office, B, V_1="20")
    for unit in (A, B):
        office.put("award.propose", COUNCIL, level="CITY_FLAG", document=PAPER, **office.of(unit))
    office.put(
        "guidance.issue", DISTRICT, season="2024", document=PAPER,
        quotas=[{"cluster": "C1", "level": "CITY_FLAG", "number": 1}],
    )  # fmt: skip
    told = award_register(office.stand.ledger, "2024")
    (quota,) = told.structure
    assert quota.tie == "NONE"
    assert {a.unit: a.within_quota for a in told.awards} == {A: False, B: True}


def test_a_regulation_may_rank_by_totals_as_they_are_cut():
    scores = {
        unit: NO_SCORE._replace(figure=Decimal(min(whole, 1000)), whole_sum=Decimal(whole))
        for unit, whole in ((A, 1005), (B, 1020), (C, 990))
    }
    places = [MemberPlace(unit, None) for unit in scores]
    rules = regulation()
    as_cut = rules.model_copy(update={"scale": rules.scale.model_copy(update={"ranked": "CAPPED"})})
    for under, expected in ((rules, {B: 1, A: 2, C: 3}), (as_cut, {A: 1, B: 1, C: 3})):
        assert {r.unit: r.rank for r in rank_members(places, scores, {}, under)} == expected

"""A unit has one total at a time, which is provisional while criteria await their scorer."""

from decimal import Decimal
from random import Random

import pytest

from ledger.aggregates.dispute import Dispute
from ledger.audit.evidence.bundle import result_of
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.disagreements.dispute_options import dispute_options
from ledger.questions.disagreements.stake import stakes_of
from ledger.questions.disagreements.supposed_cluster import SupposedCluster
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.acts.conftest import CRITERIA, DISTRICT, HEAD, OWN, PAPER, UNITS, A, member

YEAR, WHY = {"season": "2024"}, {"reason": "Theo biên bản", "documents": [PAPER]}


def leave_to_head(office, codes):
    criteria = [row | {"scored_by": "HEAD"} if row["code"] in codes else row for row in CRITERIA]
    office.put(
        "criteria.issue", HEAD, cluster="C1", group="CHUNG", criteria=criteria, document=PAPER,
        reason="Giao cụm trưởng chấm", **YEAR,
    )  # fmt: skip


def cut(office, unit, size):
    line = {"criterion": "I.1", "seen": "380", "points": str(380 - size)}
    return office.put("scorecard.adjust", HEAD, **line, **WHY, **office.of(unit))


def test_every_reader_counts_an_incomplete_review_and_marks_the_total(office):
    ledger = office.stand.ledger
    leave_to_head(office, {"II.4"})
    office.reviewing(A)
    office.rated(A)
    position = cut(office, A, 50).position

    total = Decimal("897.50")
    row, verdicts = standings(ledger, "2024", "C1").rows[0], eligibility(ledger, "2024", A)
    supposed = what_if(ledger, Scenario(without=[position], **YEAR)).units[0]
    [fed] = feed(ledger, "standings").rows
    assert (row.figure, row.lacking) == (verdicts.points, verdicts.lacking) == (total, 1)
    assert (supposed.before.figure, supposed.before.lacking) == (total, 1)
    assert (fed["figure"], fed["lacking"]) == (str(total), 1)
    assert scorecard(ledger, "2024", A).figure == total
    assert supposed.after.figure == total + 50
    assert office.eligibility(A, "CITY_FLAG") == ("ELIGIBLE", "CITY_MERIT")
    assert {(r["points"], r["provisional"]) for r in feed(ledger, "eligibility").rows} == {
        (str(total), True)
    }
    sealed = result_of(ledger, office.of(A), position)["eligibility"]["verdicts"]
    assert {verdict["headline"] for verdict in sealed.values()} == {"PENDING"}


@pytest.mark.parametrize("seed", range(4))
def test_scoring_the_remaining_criteria_at_the_self_score_changes_no_forecast(office, seed):
    ledger, rng = office.stand.ledger, Random(seed)  # noqa: S311 - a seeded test
    units, waiting = (A, *UNITS[3:6]), rng.sample(["I.3", "II.1", "II.4", "III.1"], 2)
    leave_to_head(office, waiting)
    quotas = [{"cluster": "C1", "level": code, "number": 1} for code in ("CITY_FLAG", "CITY_MERIT")]
    office.put("guidance.issue", DISTRICT, document=PAPER, quotas=quotas, **YEAR)
    for unit in units:
        office.reviewing(unit, I_2=str(rng.randrange(100, 121)))
        office.rated(unit)
        cut(office, unit, rng.randrange(25, 55))
    claimant, code = rng.choice(units), waiting[0] if seed % 2 else "I.1"
    office.put(
        "dispute.raise", member(claimant), cluster="C1", code="YK", kind="SCORE", unit=claimant,
        criterion=code, claimed=str(Decimal(OWN[code]) - seed), reason="Chưa đúng", **YEAR,
    )  # fmt: skip

    def forecast():
        read = ledger.reckoning()
        dispute, cluster = (
            read.state(Dispute, "2024", "YK"),
            SupposedCluster(read, "2024", claimant),
        )
        options = dispute_options(read, dispute, cluster).options
        stake = stakes_of(read, "2024", ["YK"])["YK"]
        rows = standings(ledger, "2024", "C1").rows
        return (
            [(option.points, option.total, option.rank, option.award) for option in options],
            stake.awards,
            [(row.unit, row.figure, row.rank, row.place and row.place.awards) for row in rows],
        )

    expected = forecast()
    assert len({total for _, total, _, _ in expected[0]}) == 2
    unscored = [(unit, criterion) for unit in units for criterion in waiting]
    for unit, criterion in rng.sample(unscored, len(unscored)):
        line = {"criterion": criterion, "points": OWN[criterion]}
        office.put("scorecard.score", HEAD, **line, **WHY, **office.of(unit))
        assert forecast() == expected

"""Effects on awards in a real ledger: equal to their what-ifs, and told by every reader."""

import sys
from datetime import date, timedelta
from random import Random

import pytest

from ledger.questions.awarding.award_state import state_pairs
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.reporting.feeds import feed
from ledger.questions.supposing.effect import effect
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.acts.conftest import CITY, DISTRICT, INSPECTOR, PAPER, A
from tests.acts.late_clerk import SENT, B, Clerk, Paper, december
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture


def typed(office, papers):
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
    office.put("guidance.issue", DISTRICT, SENT, season="2024", quotas=quotas, document=PAPER)
    clerk = Clerk(office, papers)
    for paper in papers:
        clerk.type(paper)
    return clerk.ledger


@pytest.mark.parametrize("seed", range(3))
def test_each_supposed_state_is_that_of_the_what_if_of_its_scenario(office, seed):
    rng = Random(seed)  # noqa: S311 — seeded
    moves = [
        {(rng.choice([A, B]), line): rng.choice([-50, -9, -1]) for line in lines}
        for lines in (["I.1", "I.2"], ["I.1"], ["II.1"])
    ]
    ledger = typed(office, [Paper("review", december(2 + n), m) for n, m in enumerate(moves)])
    changes = [r.position for r in ledger.journal.all() if "criterion-adjusted" in r.topic]
    assert changes
    for without in (changes, *([position] for position in changes)):
        before, after = effect(ledger.reckoning(), "2024", "C1", frozenset(without))
        answer = what_if(ledger, Scenario(season="2024", without=without))
        supposed = {unit.unit: unit.states for unit in answer.units}
        for pair in state_pairs(before, after, [A, B]):
            assert (pair, pair.after.misses) == (own := supposed[pair.unit], own.after.misses)


def test_outcomes_names_every_cut_of_a_document(office, thidua, monkeypatch):  # noqa: F811
    typed(office, [Paper("review", december(2), {(A, "I.1"): -30, (A, "I.2"): -30})])
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    printed = thidua(office, "outcomes", "2024")[1]
    assert ("I.1" in printed, "I.2" in printed) == (True, True)


def test_in_the_feed_eligible_means_the_requested_award(office):
    office.reviewed(A, I_1="320")
    office.rated(A)
    rows = feed(office.stand.ledger, "eligibility").rows
    assert {row["requested"]: row["headline"] for row in rows if row["unit"] == A} == {
        "GOV_FLAG": "LOWER_ONLY", "CITY_FLAG": "LOWER_ONLY", "CITY_MERIT": "ELIGIBLE",
    }  # fmt: skip


def test_a_unit_that_left_its_cluster_is_eligible_nowhere(office, at_desk, thidua):  # noqa: F811
    office.reviewed(A)
    office.rated(A)
    before = office.stand.ledger.journal.head()[0]
    left_on = date(2024, 12, 20)
    office.put("cluster.leave", CITY, left_on, cluster="C1", unit=A, to_day=left_on, document=PAPER)

    rows = [
        r for r in feed(office.stand.ledger, "eligibility", after=before).rows if r["unit"] == A
    ]
    assert {(r["headline"], r["requested_met"], str(r["left_on"])) for r in rows} == {
        ("LEFT", False, "2024-12-20")
    }
    for cut, day in (
        ({}, left_on),
        ({"valid_on": left_on + timedelta(1)}, left_on),
        ({"as_of": before}, None),
    ):
        assert eligibility(office.stand.ledger, "2024", A, **cut).left_on == day
    visit = at_desk(INSPECTOR.person)
    for page in (f"units/{A}/eligibility", f"units/{A}/scorecard", "clusters/C1/standings"):
        assert not visit.read(f"/seasons/2024/{page}").main.all(class_="eligible"), page
    printed = thidua(office, "eligibility", "2024", A)[1]
    assert ("đã rời cụm, khối" in printed, "đủ điều kiện" in printed) == (True, False)

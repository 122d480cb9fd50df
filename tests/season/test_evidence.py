"""What a bundle's verifier works out by its own programs is what the ledger tells, over whole seasons."""

import tomllib
from importlib.resources import files

import pytest

from ledger.audit.evidence.awards import case_of, verdicts
from ledger.audit.evidence.bundle import result_of
from ledger.audit.evidence.card import card_of, mismatched_totals
from ledger.audit.evidence.decisions import departures_from_decision
from ledger.kernel.refusals import Unknown
from ledger.rulebook.regulation import SHIPPED
from tests.season.verifying import shown
from tests.season.walking import play

ACTS = 150


def rules(regulation):
    text = files("ledger.rulebook").joinpath(f"{SHIPPED[regulation]}.toml").read_text("utf-8")
    return tomllib.loads(text)


def compared(ledger):
    """Compare every card of a ledger; return how many there were, and how many had verdicts."""
    events, head = shown(ledger), ledger.journal.head()[0]
    cards = judged = 0
    for stream in ledger.journal.streams("scorecard/"):
        _, season, unit = stream.split("/")
        try:
            told = result_of(ledger, {"season": season, "unit": unit}, head)
        except Unknown:
            continue  # every event of the unit was an error: nothing is told of it
        history = [event for event in events if event.stream == stream]
        card = card_of(history)
        assert list(mismatched_totals(history)) == []
        assert list(departures_from_decision(events, history, unit)) == []
        assert card.as_result() == told["score"], stream
        cards += 1
        if "eligibility" in told:
            case = case_of(events, {"season": season, "unit": unit}, card)
            said = verdicts(case, rules(told["eligibility"]["regulation"]))
            assert said == told["eligibility"]["verdicts"], stream
            judged += 1
    return cards, judged


@pytest.mark.parametrize("seed", range(2))
@pytest.mark.resting
def test_a_season_is_worked_out_again_alike(stands, seed):
    with stands() as stand:
        for _ in play(stand, seed, ACTS):
            pass
        cards, judged = compared(stand.ledger)
        assert cards
        assert judged


@pytest.mark.parametrize("seed", range(400, 440))
@pytest.mark.resting
def test_many_seasons_are_worked_out_again_alike(stands, seed):
    with stands() as stand:
        for n, _ in enumerate(play(stand, seed, ACTS)):
            if n % 30 == 0:
                compared(stand.ledger)
        compared(stand.ledger)

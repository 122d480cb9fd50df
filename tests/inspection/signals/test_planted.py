"""The signals find cases planted in invented seasons, and stay quiet in honest ones.

`make signals` plays twenty seeds and prints the figures of docs/inspector/inspecting.md.
"""

# ruff: noqa: S311, T201 — seeded draws are no secrets, and the figures are printed to be read

import os
from collections import Counter
from contextlib import closing
from functools import partial
from random import Random
from statistics import mean

import pytest

from bench.invented.cases import CASES, plant
from bench.invented.honest import SIXTY, honest, rosters, slip
from bench.invented.playing import SEASON, found, play
from ledger.inspection.signals.query import signals
from ledger.questions.scoring.standings import standings
from tests.conftest import built, standing
from tests.inspection.signals.honest_clerk import enter_in_december
from tests.opening import open_ledger

pytestmark = pytest.mark.slow

TOP = 10


@pytest.fixture(scope="module")
def signals_of(postgres, template):
    """A function that plays a season in a new ledger, and returns its signals."""

    def directory(stand):
        with closing(open_ledger(stand.owner)) as owner:
            found(owner, SIXTY)

    founded = built(postgres, template, "invented_directory", directory)

    def played(stories, record=play):
        with standing(postgres, founded) as stand:
            record(stand.ledger, stories)
            rows = [r for c in rosters(SIXTY) for r in standings(stand.ledger, SEASON, c).rows]
            assert {r.unit: r.figure for r in rows} == {s.unit: s.total for s in stories}
            return signals(stand.ledger, SEASON).signals

    return played


def with_slips(seed):
    rng = Random(seed)
    stories = honest(SIXTY, rng)
    slip(stories, rng)
    return stories


def strong_when_honest(signals_of, seeds):
    """Print what honest seasons raise, and return the mean number of strong signals."""
    seasons = [signals_of(with_slips(seed)) for seed in seeds]
    strong = [[s.signal for s in season if s.strength == "STRONG"] for season in seasons]
    average = mean(map(len, strong))
    print(f"\nHonest: {average:.2f} strong a season, at most {max(map(len, strong))}")
    print(f"  strong: {Counter(code for season in strong for code in season).most_common()}")
    print(f"  all: {mean(map(len, seasons)):.1f} a season")
    return average


def share_at_the_top(signals_of, seeds, *, aimed=True):
    """Print what became of the cases, and return the share that is among the first ten signals.

    A case counts only if the signal of its own kind names its unit.
    """
    planted, listed, top = Counter(), Counter(), Counter()
    for seed in seeds:
        rng = Random(seed)
        stories = honest(SIXTY, rng)
        cases = plant(stories, rng, aimed=aimed)
        assert len(cases) == CASES
        raised = signals_of(stories)
        for kind, unit in cases:
            places = [n for n, s in enumerate(raised, 1) if s.signal == kind and unit in s.units]
            planted[kind] += 1
            listed[kind] += bool(places)
            top[kind] += any(place <= TOP for place in places)
    share = top.total() / planted.total()
    print(f"\nPlanted {'where it matters' if aimed else 'anywhere'}: {share:.1%} in the first ten")
    print(f"  {'':<14}{'planted':>8}{'listed':>8}{'first ten':>11}")
    for kind in sorted(planted):
        print(f"  {kind:<14}{planted[kind]:>8}{listed[kind]:>8}{top[kind]:>11}")
    print(f"  {'all':<14}{planted.total():>8}{listed.total():>8}{top.total():>11}")
    return share


FIRST_SEED = int(os.environ.get("FIRST_SEED", "0"))
TWENTY = range(FIRST_SEED, FIRST_SEED + 20)
SEEDS = [pytest.param([1], id="single"), pytest.param(TWENTY, id="twenty")]


@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.resting
def test_an_honest_season_with_slips_has_on_average_less_than_half_a_strong_signal(
    signals_of, seeds
):
    assert strong_when_honest(signals_of, seeds) < 0.5


@pytest.mark.parametrize("seeds", SEEDS[1:])
@pytest.mark.resting
def test_so_has_one_that_a_clerk_enters_in_december_with_typos_and_out_of_order(signals_of, seeds):
    slips = Counter()
    record = partial(enter_in_december, counts=slips)
    average = strong_when_honest(partial(signals_of, record=record), seeds)
    print(f"  by one clerk: {slips.most_common()}")
    assert average < 0.5


@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.resting
def test_nine_in_ten_planted_cases_are_among_the_first_ten_signals(signals_of, seeds):
    assert share_at_the_top(signals_of, seeds) >= 0.9


@pytest.mark.parametrize("seeds", SEEDS[1:])
@pytest.mark.resting
def test_nine_in_ten_are_among_the_first_ten_even_where_they_gain_nothing(signals_of, seeds):
    assert share_at_the_top(signals_of, seeds, aimed=False) >= 0.9

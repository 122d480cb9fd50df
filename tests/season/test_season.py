"""Seeded walks: seasons with people's mistakes, beside the oracle and under the laws."""

import pytest

from tests.season.starts import Start
from tests.season.walking import BrokenError, shortest, walk_on
from tests.seeds import MENDED, REACHED, rotating

ACTS = 150
MANY = range(100, 300)
"""The seeds of the walks that the oracle follows."""
WITHOUT_ORACLE = [*((Start.ISSUED, n) for n in range(24)), *((Start.DEMO, n) for n in range(12))]
SHORTER = {Start.DEMO: 80}
TRIES = 60
"""How many shorter walks are tried after a failure."""


@pytest.fixture
def walked(stands, record_property):
    """Walk from a start; every tenth walk ends by reading every route."""

    def walk(start, seed):
        try:
            with walk_on(stands, seed, start) as way:
                for _ in way.go(SHORTER.get(start, ACTS), whole=seed % 10 == 0):
                    pass
        except BrokenError as broken:
            few = shortest(stands, seed, start, way.steps, broken.probe, TRIES)
            where = f"{start} seed {seed}, step {len(way.steps)}"
            raise AssertionError(
                "\n".join([f"{where}: {broken}", "", "the shortest way:", *map(str, few)])
            ) from broken.__cause__
        record_property(REACHED, sorted(way.accepted))
        record_property(MENDED, dict(way.mending.counted))

    return walk


@pytest.mark.slow
@pytest.mark.parametrize("seed", rotating([1, 2, 3, 188]))  # 188: a ballot outside a session
def test_a_season_goes_as_the_guidance_says(walked, seed):
    walked(Start.SHIPPED, seed)


@pytest.mark.slow
@pytest.mark.parametrize("seed", rotating(MANY, parts=len(MANY)))
def test_many_seasons_go_as_the_guidance_says(walked, seed):
    walked(Start.SHIPPED, seed)


@pytest.mark.slow
@pytest.mark.parametrize("walk", rotating(WITHOUT_ORACLE), ids=lambda walk: f"{walk[0]}-{walk[1]}")
def test_the_laws_hold_under_issued_regulations_and_in_the_demo(walked, walk):
    walked(*walk)

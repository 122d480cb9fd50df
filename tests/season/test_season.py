"""Seeded walks: seasons with people's mistakes, beside the oracle and under the laws."""

import re
from contextlib import suppress
from functools import partial
from random import Random

import pytest

from tests.exploring import TimeIsUp
from tests.season.excuses import FIRED
from tests.season.office_mix import MIXED, tally
from tests.season.reordering import REORDERED
from tests.season.starts import Start
from tests.season.walking import BrokenError, fails_again, shortest, walk_on
from tests.seeds import EXCUSED, MENDED, PINNED, REACHED

ACTS = 150
MANY = (*range(100, 299), 303, 322, 333)
"""The seeds of the walks that the oracle follows."""
SEEDS = {Start.SHIPPED: (1, 2, 3, *MANY), Start.ISSUED: range(24), Start.DEMO: range(12)}
DRAWN = {Start.SHIPPED: 75, Start.ISSUED: 25, Start.DEMO: 4}
"""How many new walks `make explore` draws."""
SHORTER = {Start.DEMO: 80}
SHRINK_SECONDS = 120
"""For how long shorter walks are tried after a failure."""


def pytest_generate_tests(metafunc):
    """Take the fixed seeds, or new ones when exploring; and any that are pinned or asked for."""
    config, seeds = metafunc.config, SEEDS
    if config.getoption("explore") is not None:
        rng = Random(config.getoption("hypothesis_seed") or "0")  # noqa: S311 — no secret
        seeds = {start: rng.sample(range(1_000, 10**9), many) for start, many in DRAWN.items()}
    named = re.findall(
        r"test_the_laws_hold\[(\w+)-(\d+)(-office)?\]", " ".join([*sorted(PINNED), *config.args])
    )
    # Half get an office's mix. Not by parity: walks of both mixes are to read every route.
    walks = [(start, n, n % 4 < 2) for start in seeds for n in seeds[start]]
    walks += ((Start(start), int(n), bool(office)) for start, n, office in named)
    by_id = {f"{start}-{n}{'-office' * office}": (start, n, office) for start, n, office in walks}
    metafunc.parametrize(("start", "seed", "office"), [*by_id.values()], ids=[*by_id])


@pytest.mark.rotates(only_pinned=True)
def test_the_laws_hold(stands, record_property, start, seed, office):
    """Every tenth walk ends by reading every route."""
    FIRED.clear()
    begin = partial(walk_on, stands, seed, start, office=office)
    try:
        with begin() as way:
            for _ in way.go(SHORTER.get(start, ACTS), whole=seed % 10 == 0):
                pass
    except BrokenError as broken:
        few = way.steps
        with suppress(TimeIsUp):  # the failure is still reported
            fails = partial(fails_again, begin, broken.probe)
            few = shortest(few, fails, SHRINK_SECONDS)
        where = f"{start} seed {seed}, step {len(way.steps)}"
        raise AssertionError(
            "\n".join([f"{where}: {broken}", "", "the shortest way found:", *map(str, few)])
        ) from broken.__cause__
    record_property(REACHED, sorted({act.name for act in way.accepted}))
    record_property(MIXED, tally(way) if office else {})
    record_property(MENDED, dict(way.mending.counted))
    record_property(REORDERED, dict(way.reordered))
    record_property(EXCUSED, dict(FIRED))

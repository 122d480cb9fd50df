"""Signals: those of a season against its findings, and against a tenth of the units.

The seasons are invented ones with planted cases, each in a ledger of its own. Nothing is cached:
only a request of the service uses the ledger's cache.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from random import Random

from bench.figures import Figure, in_turns
from bench.ground import Ground, another
from bench.history import settle
from bench.invented.cases import plant
from bench.invented.honest import honest
from bench.invented.playing import SEASON, found, play
from bench.signing import KEYS
from ledger.bootstrap import open_ledger
from ledger.ledger import Ledger
from ledger.questions.calendar import findings_of_season
from ledger.signals.query import signals

NAMES = ("signals-against-findings", "signals-of-ten-times-the-units")
_TIMES = 10
_EACH = 4


def figures(on: Ground, sizes: Sequence[int], rounds: int, rng: Random) -> Iterator[Figure]:
    """Measure on a season with clusters of these sizes, and on one with ten times as many."""
    units = sum(sizes)
    asked = [[SEASON] * _EACH] * rounds
    with _season(on, sizes, 1, rng) as small, _season(on, sizes, _TIMES, rng) as large:
        findings_of_season(small, SEASON)
        turns = in_turns(
            lambda season: signals(small, season),
            lambda season: findings_of_season(small, season),
            asked,
        )
        yield Figure(
            name=NAMES[0],
            says=f"dấu hiệu của một năm {units} đơn vị, so với phát hiện",
            figure=turns.ratio,
            bound=3.0,
            beside=turns.milliseconds(),
        )
        turns = in_turns(
            lambda season: signals(large, season), lambda season: signals(small, season), asked
        )
        yield Figure(
            name=NAMES[1],
            says=f"dấu hiệu của {_TIMES * units} đơn vị, so với {units} đơn vị",
            figure=turns.ratio,
            bound=12.0,
            beside=turns.milliseconds(),
        )


@contextmanager
def _season(on: Ground, sizes: Sequence[int], times: int, rng: Random) -> Iterator[Ledger]:
    """Yield a ledger with so many times the clusters and the cases, asked once already."""
    clusters = [*sizes] * times
    stories = honest(clusters, rng)
    for _ in range(times):
        plant(stories, rng)
    with another(on, f"signals_{times}") as own:
        with closing(open_ledger(own.owner, KEYS)) as owner:
            found(owner, clusters)
            play(owner, stories)
        settle(own.owner)
        with closing(open_ledger(own.service, KEYS)) as ledger:
            signals(ledger, SEASON)
            yield ledger

"""Signals: those of a season against its findings, and against a tenth of the units.

The seasons are invented ones with planted cases, each in a ledger of its own. Every question
reads, decodes and folds anew: a small season would fit into the process's caches, a large one not.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from random import Random

from bench import views
from bench.figures import Figure, in_turns
from bench.ground import Ground, another, collecting_rarely
from bench.history import settle
from bench.invented.cases import plant
from bench.invented.honest import honest
from bench.invented.playing import SEASON, found, play
from bench.signing import KEYS
from ledger.audit.signals.query import signals
from ledger.journal.event_rows import decode_known
from ledger.kernel.events import _FOLDED
from ledger.ledger import Ledger
from ledger.operations.bootstrap import open_ledger
from ledger.questions.working_year.calendar import findings_of_season

NAMES = ("signals-against-findings", "signals-of-ten-times-the-units", *views.PAGES)
_TIMES = 10
_EACH = 4


def figures(on: Ground, sizes: Sequence[int], rounds: int, rng: Random) -> Iterator[Figure]:
    """Measure on a season with clusters of these sizes, and on one with ten times as many."""
    units = sum(sizes)
    asked = [[SEASON] * _EACH] * rounds
    with (
        _season(on, sizes, 1, rng) as small,
        _season(on, sizes, _TIMES, rng) as large,
        collecting_rarely(),
    ):
        of_small, of_large = _uncached(signals, small), _uncached(signals, large)
        findings = _uncached(findings_of_season, small)
        turns = in_turns(of_small, findings, asked)
        yield Figure(
            name=NAMES[0],
            says=f"dấu hiệu của một năm {units} đơn vị, so với phát hiện",
            rounds=turns.ratios,
            bound=3.0,
            beside=turns.milliseconds(),
        )
        turns = in_turns(of_large, of_small, asked)
        yield Figure(
            name=NAMES[1],
            says=f"dấu hiệu của {_TIMES * units} đơn vị, so với {units} đơn vị",
            rounds=turns.ratios,
            bound=12.0,
            beside=turns.milliseconds(),
        )
        yield from views.figures(small, large, (units, _TIMES * units), rounds)


def _uncached(question: Callable[[Ledger, str], object], ledger: Ledger) -> Callable[[str], None]:
    """Return a question that leaves no event and no fold in memory; it has been asked once."""

    def ask(season: str) -> None:
        question(ledger, season)
        decode_known.cache_clear()
        _FOLDED.clear()

    ask(SEASON)
    return ask


@contextmanager
def _season(on: Ground, sizes: Sequence[int], times: int, rng: Random) -> Iterator[Ledger]:
    """Yield a ledger with so many times the clusters and the cases."""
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
            yield ledger

"""Signals: those of a season against its findings, and against a tenth of the units.

The seasons are invented ones with planted cases, each in a ledger of its own. Every question
reads, decodes and folds anew: a small season would fit into the process's caches, a large one not.
"""

from collections.abc import Callable, Iterator

from bench.figures import Figure, in_turns
from bench.ground import collecting_rarely
from bench.invented.honest import SEASON
from bench.invented.ledgers import InventedLedgers
from ledger.audit.signals.query import signals
from ledger.journal.event_rows import decode_known
from ledger.kernel.events import _FOLDED
from ledger.ledger import Ledger
from ledger.questions.working_year.calendar import findings_of_season

NAMES = ("signals-against-findings", "signals-of-ten-times-the-units")
_TIMES = 10
_EACH = 4


def figures(ledgers: InventedLedgers, rounds: int) -> Iterator[Figure]:
    """Measure on the small season and on the large one."""
    units = sum(ledgers.sizes)
    asked = [[SEASON] * _EACH] * rounds
    small, large = ledgers.small.ledger, ledgers.large.ledger
    with collecting_rarely():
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


def _uncached(question: Callable[[Ledger, str], object], ledger: Ledger) -> Callable[[str], None]:
    """Return a question that leaves no event and no fold in memory; it has been asked once."""

    def ask(season: str) -> None:
        question(ledger, season)
        decode_known.cache_clear()
        _FOLDED.clear()

    ask(SEASON)
    return ask

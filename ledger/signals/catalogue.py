"""All kinds of signals, and the order in which a season's signals are read.

A new kind is a module with a function of the record, and a line in `FINDERS`.
"""

from collections.abc import Callable, Iterable

from ledger.signals.award_against_rules import award_against_rules
from ledger.signals.award_moved import award_moved
from ledger.signals.backdated import backdated
from ledger.signals.contradicted import contradicted
from ledger.signals.copied import copied
from ledger.signals.crossed import crossed
from ledger.signals.lenient import lenient
from ledger.signals.own_unit import own_unit
from ledger.signals.record import SeasonRecord
from ledger.signals.rival import rival
from ledger.signals.same_file import same_file
from ledger.signals.twice import twice
from ledger.signals.uneven import uneven
from ledger.signals.unexplained import unexplained
from ledger.signals.view import STAKES, SignalView

FINDERS: tuple[Callable[[SeasonRecord], Iterable[SignalView]], ...] = (
    crossed,
    own_unit,
    rival,
    unexplained,
    backdated,
    uneven,
    twice,
    same_file,
    copied,
    contradicted,
    lenient,
    award_against_rules,
    award_moved,
)  # fmt: skip

_STAKE_ORDER = {stake: place for place, stake in enumerate(STAKES)}


def signals_in(record: SeasonRecord) -> tuple[SignalView, ...]:
    """Return the signals of a season, the most important first."""
    return by_importance(signal for find in FINDERS for signal in find(record))


def by_importance(signals: Iterable[SignalView]) -> tuple[SignalView, ...]:
    """Return signals by strength, stake and points, without a CROSSED that only repeats others.

    Within each strength, a unit's further signals come last, so that one story does not fill the
    top.
    """
    ordered = sorted(
        signals, key=lambda s: (_STAKE_ORDER[s.stake], s.routine, -s.points, s.positions, s.key)
    )
    covered: set[int] = set()
    leading: set[str] = set()
    ranked: list[SignalView] = []
    for strength in ("STRONG", "WEAK"):
        alike = [s for s in ordered if s.strength == strength]
        covered.update(at for s in alike if s.signal != "CROSSED" for at in s.positions)
        further = []
        for signal in alike:
            if signal.signal == "CROSSED" and covered.issuperset(signal.positions):
                continue
            if leading.isdisjoint(signal.units[:1]):
                leading.update(signal.units[:1])
                ranked.append(signal)
            else:
                further.append(signal)
        ranked += further
    return tuple(ranked)

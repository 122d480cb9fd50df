"""All kinds of signals, and the order in which a season's signals are read.

A new kind is a module with a function of the record, and a line in `FINDERS`.
"""

from collections.abc import Callable, Container, Iterable

from ledger.audit.signals.award_against_rules import award_against_rules
from ledger.audit.signals.award_moved import award_moved
from ledger.audit.signals.backdated import backdated
from ledger.audit.signals.contradicted import contradicted
from ledger.audit.signals.copied import copied
from ledger.audit.signals.crossed import crossed
from ledger.audit.signals.lenient import lenient
from ledger.audit.signals.own_cluster import own_cluster
from ledger.audit.signals.own_unit import own_unit
from ledger.audit.signals.passed_over import passed_over
from ledger.audit.signals.postdated import postdated
from ledger.audit.signals.record import SeasonRecord
from ledger.audit.signals.rival import rival
from ledger.audit.signals.same_file import same_file
from ledger.audit.signals.signed_late import signed_late
from ledger.audit.signals.twice import twice
from ledger.audit.signals.uneven import uneven
from ledger.audit.signals.unexplained import unexplained
from ledger.audit.signals.view import STAKES, SignalView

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
    own_cluster,
    passed_over,
    postdated,
    signed_late,
)  # fmt: skip

_STAKE_ORDER = {stake: place for place, stake in enumerate(STAKES)}


def signals_in(record: SeasonRecord) -> tuple[SignalView, ...]:
    """Return the signals of a season, the most important first."""
    late = {c.position for unit in record.units.values() for c in unit.changes if c.late}
    steps = (step for history in record.outcomes.values() for step in history.steps)
    late |= {record.present(r) for step in steps if step.corrector for r in step.events}
    return by_importance((signal for find in FINDERS for signal in find(record)), late)


def by_importance(
    signals: Iterable[SignalView], late: Container[int] = ()
) -> tuple[SignalView, ...]:
    """Return strong, then weak, then routine signals, each group by stake and points.

    Within each group, a unit's further signals come last, so that one story does not fill the top.
    A CROSSED that only repeats others is left out. That an event is `late`, after the notice of the
    result, only BACKDATED says too.
    """
    ordered = sorted(signals, key=lambda s: (_STAKE_ORDER[s.stake], -s.points, s.positions, s.key))
    covered: set[int] = set()
    leading: set[str] = set()
    ranked: list[SignalView] = []
    for group in ("STRONG", False), ("WEAK", False), ("WEAK", True):
        alike = [s for s in ordered if (s.strength, s.routine) == group]
        covered.update(
            at
            for s in alike
            for at in s.positions
            if s.signal == "BACKDATED" or (s.signal != "CROSSED" and at not in late)
        )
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

"""How queries read events that a correction in place (sửa sai) recorded anew (ADR 51).

A replaced event is void, but its step did happen. A copy that only followed the mistake is carried.
"""

from collections.abc import Callable, Collection, Iterable, Sequence
from operator import attrgetter

from ledger.aggregates.inquiry import ReasonVolunteered
from ledger.journal.journal import Journal
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.ledger import Ledger


def carried_from(recorded: AnyRecorded) -> int | None:
    """Return the position of the event of which this one is a carried copy."""
    corrects = recorded.corrects
    return (
        corrects.replaced[-1] if corrects and corrects.replaced and not corrects.changes else None
    )


def copies_from(ledger: Ledger, position: int) -> list[AnyRecorded]:
    """Return the events, void ones too, that corrections put at a position or after it."""
    query = "select at_position from reading.event where stands_at >= %s and voids is null"
    with ledger.glancing() as connection:
        positions = [at for (at,) in connection.execute(query, (position,))]
    return ledger.journal.chosen(positions)


def superseded(history: Sequence[AnyRecorded], *, with_undone: bool = True) -> set[int]:
    """Return the positions that no history shows.

    These are replaced events, the copies of an undone correction, and the declarations on both.
    `with_undone`, the entry that an undone correction changed is still shown.
    """
    if not (copies := [r for r in history if r.corrects]):
        return set()
    gone, declared = voided(history), [r for r in history if type(r.facts) is EnteredInError]
    hidden = {r.facts.position for r in declared if r.corrects and r.position not in gone}
    hidden |= gone & {r.position for r in copies if (at := carried_from(r)) and at not in hidden}
    undone = {r.act for r in declared if r.corrects and r.position in gone}
    left = (r for r in copies if r.act in undone and r.position in gone)
    hidden |= {r.position for r in left if carried_from(r) or not with_undone}
    for r in declared:
        if r.corrects or r.facts.position in hidden:
            hidden.add(r.position)
    return hidden


def as_corrected(
    history: Sequence[AnyRecorded], *, with_undone: bool = True
) -> Sequence[AnyRecorded]:
    """Return a stored history with each step once, as it reads now and where it first stood."""
    if not any(r.corrects for r in history):
        return history
    hidden = superseded(history, with_undone=with_undone)
    return sorted((r for r in history if r.position not in hidden), key=attrgetter("order"))


def mistaken(history: Sequence[AnyRecorded]) -> set[int]:
    """Return void positions, except those with a valid carried copy."""
    gone = {*voided(history)}
    for r in reversed(history) if gone else ():
        if r.position not in gone and (position := carried_from(r)):
            gone.discard(position)
    return gone


def as_typed(journal: Journal, events: Sequence[AnyRecorded]) -> dict[int, AnyRecorded]:
    """Return each event by its position; for a carried copy, the last one that somebody typed."""
    earlier = [position for r in events if r.corrects for position in r.corrects.replaced]
    typed: dict[int, AnyRecorded] = {}
    for r in (*(journal.chosen(earlier) if earlier else ()), *events):
        typed[r.position] = typed.get(carried_from(r) or 0, r)
    return {r.position: typed[r.position] for r in events}


def first_acts(events: Iterable[AnyRecorded]) -> Callable[[AnyRecorded], object]:
    """Return what tells, among some events, the act that first entered a step.

    A copy names its act by position, which events before format 5 do not know; it has their time.
    """
    older = {r.recorded_at: r.act for r in events if not r.act_from}
    return lambda r: older.get(r.first_recorded_at, (r.corrects.act_from,)) if r.corrects else r.act


def reasoned_acts(events: Iterable[AnyRecorded]) -> set[object]:
    """Return the commands and acts whose author gave a reason on the check page."""
    reasons = (r for r in events if type(r.facts) is ReasonVolunteered)
    return {key for r in reasons for key in (r.command, r.act_from or r.recorded_at) if key}


def is_reasoned(recorded: AnyRecorded, acts: Collection[object]) -> bool:
    """Tell whether an event is of one of the `reasoned_acts`, or a copy of such an event."""
    if (copy := recorded.corrects) and (copy.act_from in acts or copy.first_recorded_at in acts):
        return True
    return recorded.command in acts and not carried_from(recorded)

"""The notice of a narrow declaration: what still rests on the void event."""

from ledger.acts.act import Desk
from ledger.acts.correcting.falling import falling
from ledger.aggregates.scorecard.movements import lines_set
from ledger.kernel.events import AnyRecorded, EnteredInError, viet_stream


def depending(desk: Desk, meant: AnyRecorded) -> tuple[str, ...]:
    """Return in words, stream by stream, the events that would fall with one or that went by it.

    A later change of the same line is left out: the notice of its remainder says what to do.
    """
    if isinstance(meant.facts, EnteredInError):
        return ()
    of, left = falling(desk.ledger, meant.position, "DEPENDENT"), dict[str, list[str]]()
    own = {line.criterion for line in lines_set(meant.facts)}
    staying = (
        r.position
        for r in (of.events[position] for position in of.staying)
        if r.stream != meant.stream or own.isdisjoint(n.criterion for n in lines_set(r.facts))
    )
    for position in sorted({*of.along, *staying}):
        left.setdefault(of.events[position].stream, []).append(str(position))
    return tuple(f"{viet_stream(s)} (sự kiện số {', '.join(at)})" for s, at in left.items())

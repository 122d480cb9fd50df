"""The notice of a narrow declaration: what still rests on the void event."""

from ledger.acts.act import Desk
from ledger.acts.correcting.falling import falling
from ledger.kernel.events import AnyRecorded, EnteredInError, viet_stream


def depending(desk: Desk, meant: AnyRecorded) -> tuple[str, ...]:
    """Return in words, stream by stream, the events that would fall with one or that went by it."""
    if isinstance(meant.facts, EnteredInError):
        return ()
    of, left = falling(desk.ledger, meant.position, "DEPENDENT"), dict[str, list[str]]()
    for position in sorted({*of.along, *of.staying}):
        left.setdefault(of.events[position].stream, []).append(str(position))
    return tuple(f"{viet_stream(s)} (sự kiện số {', '.join(at)})" for s, at in left.items())

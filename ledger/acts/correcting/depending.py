"""The notice of a declaration: what still rests on the void event."""

from ledger.acts.act import Desk
from ledger.acts.correcting.falling import Falling, falling
from ledger.aggregates.dispute import CouncilDecisionIssued
from ledger.aggregates.scorecard.movements import lines_set
from ledger.kernel.events import AnyRecorded, EnteredInError, standing, viet_stream


def depending(desk: Desk, meant: AnyRecorded, of: Falling | None = None) -> tuple[str, ...]:
    """Return in words, stream by stream, the events that stay though they rest on a void one.

    `of` is all that is voided; by default only `meant` is. Points that a decision set name it too.
    A later change of the same line is left out: the notice of its remainder says what to do.
    """
    if isinstance((of.meant[0] if of else meant).facts, EnteredInError):
        return ()
    gone = {r.position for r in (of.declared if of else [meant])}
    of, left = of or falling(desk.ledger, meant.position, "DEPENDENT"), dict[str, list[str]]()
    own = {line.criterion for line in lines_set(meant.facts)}
    staying = (
        r.position
        for r in (of.events[position] for position in of.staying)
        if r.stream != meant.stream or own.isdisjoint(n.criterion for n in lines_set(r.facts))
    )
    resting = {*of.along, *staying}
    acts = {of.events[position].act for position in resting}
    beside = (r for r in standing([*of.events.values()]) if r.act in acts)
    decisions = {r.position for r in beside if isinstance(r.facts, CouncilDecisionIssued)}
    for position in sorted((resting | decisions) - gone):
        left.setdefault(of.events[position].stream, []).append(str(position))
    return tuple(f"{viet_stream(s)} (sự kiện số {', '.join(at)})" for s, at in left.items())

"""The notice of a declaration: what still rests on the void event."""

from ledger.acts.act import Desk
from ledger.acts.correcting.falling import Falling, falling
from ledger.aggregates.dispute import CouncilDecisionIssued
from ledger.aggregates.scorecard.movements import lines_set
from ledger.kernel.events import AnyRecorded, EnteredInError, standing, viet_stream


def depending(desk: Desk, meant: AnyRecorded, fallout: Falling | None = None) -> tuple[str, ...]:
    """Return in words, stream by stream, the events that stay though they rest on a void one.

    `fallout` is all that is voided; by default only `meant` is. Points that a decision set name it too.
    A later change of the same line is left out: the notice of its remainder says what to do.
    """
    if isinstance((fallout.meant[0] if fallout else meant).facts, EnteredInError):
        return ()
    gone = {r.position for r in (fallout.declared if fallout else [meant])}
    fallout = fallout or falling(desk.ledger, meant.position, "DEPENDENT")
    criteria = {line.criterion for line in lines_set(meant.facts)}
    resting = {*fallout.along}
    for position in fallout.staying:
        event = fallout.events[position]
        is_on_same_line = event.stream == meant.stream and any(
            line.criterion in criteria for line in lines_set(event.facts)
        )
        if not is_on_same_line:
            resting.add(event.position)
    acts = {fallout.events[position].act for position in resting}
    beside = (r for r in standing([*fallout.events.values()]) if r.act in acts)
    decisions = {r.position for r in beside if isinstance(r.facts, CouncilDecisionIssued)}
    left = dict[str, list[str]]()
    for position in sorted((resting | decisions) - gone):
        left.setdefault(fallout.events[position].stream, []).append(str(position))
    return tuple(f"{viet_stream(s)} (sự kiện số {', '.join(at)})" for s, at in left.items())

"""List the valid events that still depend on a voided one, to warn whoever voids it."""

from ledger.acts.act import Desk
from ledger.acts.correcting.falling import Falling, falling
from ledger.aggregates.dispute import CouncilDecisionIssued
from ledger.aggregates.scorecard.movements import lines_set
from ledger.kernel.events import AnyRecorded, EnteredInError, standing, viet_stream


def depending(desk: Desk, target: AnyRecorded, fallout: Falling | None = None) -> tuple[str, ...]:
    """Describe in Vietnamese, by stream, the events that stay valid but depend on a voided one.

    `fallout` is everything that is voided; by default only `target` is. If a dependent event was
    recorded by a council decision on a dispute, that decision is listed too. A later change of
    the same criterion is left out, because a separate notice says what to do about it.
    """
    if isinstance((fallout.meant[0] if fallout else target).facts, EnteredInError):
        return ()
    void = {event.position for event in (fallout.declared if fallout else [target])}
    fallout = fallout or falling(desk.ledger, target.position, "DEPENDENT")
    criteria = {line.criterion for line in lines_set(target.facts)}
    resting = {*fallout.along}
    for position in fallout.staying:
        event = fallout.events[position]
        is_on_same_line = event.stream == target.stream and any(
            line.criterion in criteria for line in lines_set(event.facts)
        )
        if not is_on_same_line:
            resting.add(event.position)
    acts = {fallout.events[position].act for position in resting}
    act_events = (event for event in standing([*fallout.events.values()]) if event.act in acts)
    decisions = {
        event.position for event in act_events if isinstance(event.facts, CouncilDecisionIssued)
    }
    by_stream = dict[str, list[str]]()
    for position in sorted((resting | decisions) - void):
        by_stream.setdefault(fallout.events[position].stream, []).append(str(position))
    return tuple(
        f"{viet_stream(stream)} (sự kiện số {', '.join(positions)})"
        for stream, positions in by_stream.items()
    )

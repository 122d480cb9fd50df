"""List the valid events that still depend on a voided one, to warn whoever voids it."""

from ledger.acts.act import Desk
from ledger.acts.correcting.void_cascade import VoidCascade, find_void_cascade
from ledger.aggregates.dispute import CouncilDecisionIssued
from ledger.aggregates.scorecard.movements import line_movements
from ledger.kernel.events import AnyRecorded, EnteredInError, standing, viet_stream


def describe_dependents(
    desk: Desk, target: AnyRecorded, fallout: VoidCascade | None = None
) -> tuple[str, ...]:
    """Describe in Vietnamese, by stream, the events that stay valid but depend on a voided one.

    `fallout` is everything that is voided; by default only `target` is. If a dependent event was
    recorded by a council decision on a dispute, that decision is listed too. A later change of
    the same criterion is left out, because a separate notice says what to do about it. The result
    is empty if the target is itself an error declaration.
    """
    first_target = fallout.targets[0] if fallout else target
    if isinstance(first_target.facts, EnteredInError):
        return ()
    void = {event.position for event in (fallout.events_to_void if fallout else [target])}
    fallout = fallout or find_void_cascade(desk.ledger, target.position, "DEPENDENT")
    criteria = {line.criterion for line in line_movements(target.facts)}
    # `dependents` are voided only in a cascade; `still_valid` use the target but are never voided.
    dependents = {*fallout.dependents}
    for position in fallout.still_valid:
        event = fallout.events[position]
        is_on_same_line = event.stream == target.stream and any(
            line.criterion in criteria for line in line_movements(event.facts)
        )
        if not is_on_same_line:
            dependents.add(event.position)
    acts = {fallout.events[position].act for position in dependents}
    act_events = (event for event in standing([*fallout.events.values()]) if event.act in acts)
    decisions = {
        event.position for event in act_events if isinstance(event.facts, CouncilDecisionIssued)
    }
    by_stream = dict[str, list[str]]()
    for position in sorted((dependents | decisions) - void):
        by_stream.setdefault(fallout.events[position].stream, []).append(str(position))
    return tuple(
        f"{viet_stream(stream)} (sự kiện số {', '.join(positions)})"
        for stream, positions in by_stream.items()
    )

"""For a what-if scenario, find which other events drop out if some events had not happened.

`omissions` are the positions of the events left out. Each event provides some keys, such as its
position or a meeting, and needs others (`event_dependencies`). Causes come before their effects, so
one pass in order, which remembers the latest provider of each key (`givers`), finds them all. An
event drops out if a key that it needs comes from a dropped event: without a meeting, the scores
agreed at it drop out too.

A later decision stays, even if it was based on points that change; `reliant_decisions` finds those.
A later reprimand stays with its amount (`supposed_cards`). An attribution is the council's decision
on which unit a case of discipline or prosecution counts against.
"""

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from ledger.aggregates.conduct import ConductAttributed
from ledger.aggregates.scorecard import CouncilScoreDetermined, ReprimandApplied
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.projections.entry_keys import entry_keys
from ledger.projections.versions import carried_from, is_correction
from ledger.questions.inspecting.stored_event import positions_named
from ledger.questions.supposing.event_dependencies import (
    Key,
    cited_keys,
    declared_dependencies,
    provided_keys,
    providers_of_late_events,
    required_keys,
)

Paper = tuple[str, str]
"""A reprimand document: its batch's stream and its code."""

WITHDRAWN_REASON = phrase("văn bản phê bình, nhắc nhở được giả định là không có hiệu lực")
_ATTRIBUTION_LOOKBACK = 3
"""How many positions to look back, to include the first event of a conduct attribution."""


class ExclusionCause(NamedTuple):
    """Why an event is affected: the position that it depends on, and an explanation.

    `because_of` is None if the cause is a hypothetical decision.
    """

    because_of: int | None
    why: str


class Exclusions(NamedTuple):
    """The events that drop out, and those that stay although they cite one; by position."""

    dropped: Mapping[int, ExclusionCause]
    citing_dropped: Mapping[int, ExclusionCause]


def scan_start_position(events: Sequence[AnyRecorded]) -> int:
    """Return the position after which other events may be affected by leaving out `events`."""
    return min(map(_first_affected_position, events)) - _ATTRIBUTION_LOOKBACK


def _first_affected_position(event: AnyRecorded) -> int:
    if is_correction(event):  # it is undone as a whole, from the first event of its command
        return event.act_from or event.position
    return event.stands_at  # where it sorts, which is earlier if it was corrected or entered late


def independent_positions(events: Sequence[AnyRecorded]) -> set[int]:
    """Return the positions of the events whose omission makes no other event drop out."""
    needed_keys = set[Key]()
    for event in events:
        mentions = declared_dependencies(event, is_needed=False, in_scenarios=False)
        needed_keys.update(key for key, _ in (*required_keys(event, available=()), *mentions))
        needed_keys.update(
            ("event", position) for position in vars(event.facts).get("relies_on", ())
        )
    return {
        event.position
        for event in events
        if not isinstance(event.facts, EnteredInError | ConductAttributed)
        and needed_keys.isdisjoint(provided_keys(event))
    }


def dependants(
    events: Sequence[AnyRecorded], omissions: Collection[int], withdrawn: Collection[Paper] = ()
) -> Exclusions:
    """Like `consequences`, but omitting a correction's error declaration undoes all of it.

    The correction's events drop out with their later copies, and the versions that they replaced
    count again. So nothing else drops out with them.
    """
    entry_of = entry_keys(events)
    corrections = {
        entry_of(event): event.position
        for event in events
        if event.position in omissions and is_correction(event)
    }
    undone: dict[int, ExclusionCause] = {}
    for event in events if corrections else ():
        # An event is undone if the correction wrote it, or if it is a replayed copy of such a one.
        if declared_at := corrections.get(entry_of(event)):
            undone[event.position] = ExclusionCause(
                declared_at, phrase("cùng lần sửa với sự kiện số {event}", event=declared_at)
            )
        elif cause := undone.get(carried_from(event) or 0):
            undone[event.position] = cause
    others = [event for event in events if event.position not in undone]
    drop_causes, citing_dropped = consequences(others, {*omissions} - undone.keys(), withdrawn)
    also_undone = {key: cause for key, cause in undone.items() if key not in omissions}
    return Exclusions({**also_undone, **drop_causes}, citing_dropped)


def consequences(
    events: Sequence[AnyRecorded], omissions: Collection[int], withdrawn: Collection[Paper] = ()
) -> Exclusions:
    """Return what follows from leaving out the events at `omissions` and withdrawing documents.

    `events` are in the journal's order, from the first one left out on. What was entered in error
    does not count anyway: it provides no keys and is not reported.
    """
    declarations_of_corrections = {
        event.position for event in events if event.corrects and type(event.facts) is EnteredInError
    }
    ignored_positions = (voided(events, omissions) | declarations_of_corrections) - set(omissions)
    valid_events = [event for event in events if event.position not in ignored_positions]
    valid_events.sort(key=lambda event: event.order)
    outcome = _trace_exclusions(valid_events, omissions, withdrawn, exemptions={})
    # The first pass may drop events that a later attribution needs. If so, repeat it, keeping them.
    exemptions = _attributed_again(valid_events, omissions, outcome.dropped)
    return (
        _trace_exclusions(valid_events, omissions, withdrawn, exemptions) if exemptions else outcome
    )


def _trace_exclusions(
    events: Sequence[AnyRecorded],
    omissions: Collection[int],
    withdrawn: Collection[Paper],
    exemptions: Mapping[int, ExclusionCause],
) -> Exclusions:
    """Return the result of one pass in order; events in `exemptions` stay, for that reason."""
    givers = providers_of_late_events(events)
    excluded_at = set(omissions)
    drop_causes: dict[int, ExclusionCause] = {}
    citing_dropped: dict[int, ExclusionCause] = {}
    for recorded in events:
        position = recorded.position
        if position in exemptions:
            citing_dropped[position] = exemptions[position]
        elif position not in excluded_at:
            if cause := _cause(recorded, givers, excluded_at, withdrawn):
                drop_causes[position] = cause
                excluded_at.add(position)
            elif citation := _excluded_citation(recorded, givers, excluded_at):
                citing_dropped[position] = citation
        for key in provided_keys(recorded):
            is_command_key = key[0] == "act"  # its provider stays the command's first event
            if not (is_command_key and key in givers):
                givers[key] = position
    return Exclusions(drop_causes, citing_dropped)


def _cause(
    recorded: AnyRecorded,
    givers: Mapping[Key, int],
    excluded_at: Collection[int],
    withdrawn: Collection[Paper],
) -> ExclusionCause | None:
    """Return why an event drops out; None if it stays."""
    facts = recorded.facts
    if isinstance(facts, ReprimandApplied) and _paper(facts) in withdrawn:
        return ExclusionCause(None, WITHDRAWN_REASON)
    for key, reason in required_keys(recorded, givers):
        giver = givers.get(key)
        if giver in excluded_at:
            return ExclusionCause(
                giver, both(reason.format(giver), f"it follows from event {giver}")
            )
    return _cause_if_all_grounds_lost(recorded, givers, excluded_at, withdrawn)


def _cause_if_all_grounds_lost(
    recorded: AnyRecorded,
    givers: Mapping[Key, int],
    excluded_at: Collection[int],
    withdrawn: Collection[Paper],
) -> ExclusionCause | None:
    """Return why an event drops out that was based on several others, if none of them is left."""
    facts = recorded.facts
    grounds: list[int | None] = [*getattr(facts, "relies_on", ())]
    lost_grounds = [p for p in grounds if p in excluded_at]
    if isinstance(facts, CouncilScoreDetermined):
        # The council's decision also rests on each reprimand that it cites. One is lost if its
        # batch drops out, or if the scenario withdraws it, which has no position (None).
        batches = declared_dependencies(recorded, is_needed=False, in_scenarios=False)
        for citation, (batch, _) in zip(facts.reprimands, batches, strict=True):
            giver = givers.get(batch)
            grounds.append(giver)
            if giver in excluded_at:
                lost_grounds.append(giver)
            elif (citation.batch, citation.code) in withdrawn:
                lost_grounds.append(None)
    if not grounds or len(lost_grounds) < len(grounds):
        return None
    lost_positions = [p for p in lost_grounds if p is not None]
    if not lost_positions:
        return ExclusionCause(None, WITHDRAWN_REASON)
    return ExclusionCause(
        lost_positions[0], phrase("chỉ căn cứ sự kiện số {events}", events=lost_positions)
    )


def _attributed_again(
    events: Sequence[AnyRecorded], omissions: Collection[int], left: Mapping[int, ExclusionCause]
) -> dict[int, ExclusionCause]:
    """Return the copied conduct events that stay, because a later attribution needs them too.

    The first attribution of a case to a unit copies the case to that unit's stream, and later
    ones do not. Without the first, the next one would have made the copy.
    """
    last_attribution: dict[tuple[str, str], int] = {}
    for recorded in events:
        facts, position = recorded.facts, recorded.position
        stays = position not in left and position not in omissions
        is_to_this_unit = isinstance(facts, ConductAttributed) and recorded.stream.endswith(
            f"/{facts.after}"
        )
        if stays and is_to_this_unit:
            last_attribution[recorded.stream, facts.code] = position
    exemptions: dict[int, ExclusionCause] = {}
    for recorded in events:
        cause, position = left.get(recorded.position), recorded.position
        code = getattr(recorded.facts, "code", "")
        later = last_attribution.get((recorded.stream, code), 0)
        if cause and later > position and not isinstance(recorded.facts, ConductAttributed):
            reason = phrase(
                "ghi theo sự kiện số {event}, nhưng sự kiện số {later} cũng tính cho đơn vị này",
                event=str(cause.because_of),
                later=later,
            )
            exemptions[position] = ExclusionCause(cause.because_of, reason)
    return exemptions


def _excluded_citation(
    recorded: AnyRecorded, givers: Mapping[Key, int], excluded_at: Collection[int]
) -> ExclusionCause | None:
    """Return a cause naming the dropped event that `recorded` cites; None if it cites none."""
    for key, reason in cited_keys(recorded):
        giver = givers.get(key)
        if giver in excluded_at:
            return ExclusionCause(giver, both(reason.format(giver), f"it relies on event {giver}"))
    # A position in the event's data may be that of a replaced version, so find the current one.
    cited_positions = positions_named(recorded.facts)
    current_positions = (givers.get(("event", position), position) for position in cited_positions)
    positions = sorted(position for position in current_positions if position in excluded_at)
    if not positions:
        return None
    return ExclusionCause(
        positions[0], phrase("dựa vào sự kiện số {events}", events=[*dict.fromkeys(positions)])
    )


def _paper(applied: ReprimandApplied) -> Paper:
    return applied.reprimand, applied.reprimand_code

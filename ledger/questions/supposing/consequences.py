"""Which other events would be missing if some events had not happened?

Causes come before their effects in the journal, so one pass in order finds them all. An event drops
out if it needs something that only a dropped event provides (`causes`). A later decision stays,
even if it was based on figures that change; `resting` lists those. A later reprimand stays with its
amount (`supposed_cards`).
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
from ledger.questions.inspecting.entry import positions_named
from ledger.questions.supposing.causes import Key, given_before, gives, leanings, needs, rested_on

Paper = tuple[str, str]
"""A reprimand document: its batch's stream and its code."""

WITHDRAWN = phrase("văn bản phê bình, nhắc nhở được giả định là không có hiệu lực")
_ACT = 3
"""How many positions to look back, to include the first event of a conduct attribution."""


class ExclusionCause(NamedTuple):
    """Why an event is affected: the position that it depends on, and an explanation.

    `because_of` is None if the cause is a hypothetical decision.
    """

    because_of: int | None
    why: str


class Outcome(NamedTuple):
    """The events that drop out, and those that stay although they cite one; by position."""

    left: Mapping[int, ExclusionCause]
    leaning: Mapping[int, ExclusionCause]


def read_from(events: Sequence[AnyRecorded]) -> int:
    """Return the position after which events may be affected by leaving out the `events` ones."""
    begins = (r.act_from or r.position if is_correction(r) else r.stands_at for r in events)
    return min(begins) - _ACT


def independent_positions(events: Sequence[AnyRecorded]) -> set[int]:
    """Return the positions of the events whose omission makes no other event drop out."""
    needed_keys = set[Key]()
    for event in events:
        grounds = rested_on(event, is_needed=False, in_scenarios=False)
        needed_keys.update(key for key, _ in (*needs(event, ()), *grounds))
        needed_keys.update(
            ("event", position) for position in vars(event.facts).get("relies_on", ())
        )
    return {
        event.position
        for event in events
        if not isinstance(event.facts, EnteredInError | ConductAttributed)
        and needed_keys.isdisjoint(gives(event))
    }


def dependants(
    events: Sequence[AnyRecorded], omissions: Collection[int], withdrawn: Collection[Paper] = ()
) -> Outcome:
    """Like `consequences`, but an error declaration of a correction stands for all of it.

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
        if declared_at := corrections.get(entry_of(event)):
            undone[event.position] = ExclusionCause(
                declared_at, phrase("cùng lần sửa với sự kiện số {event}", event=declared_at)
            )
        elif cause := undone.get(carried_from(event) or 0):
            undone[event.position] = cause
    others = [event for event in events if event.position not in undone]
    left, leaning = consequences(others, {*omissions} - undone.keys(), withdrawn)
    return Outcome(
        {
            **{
                position: reason for position, reason in undone.items() if position not in omissions
            },
            **left,
        },
        leaning,
    )


def consequences(
    events: Sequence[AnyRecorded], omissions: Collection[int], withdrawn: Collection[Paper] = ()
) -> Outcome:
    """Return what follows from leaving out the events at `omissions` and withdrawing documents.

    `events` are in the journal's order, from the first one left out on. What was entered in error
    does not count anyway: it gives nothing and is not told.
    """
    replacing = {r.position for r in events if r.corrects and type(r.facts) is EnteredInError}
    void = (voided(events, omissions) | replacing) - set(omissions)
    valid_events = sorted((r for r in events if r.position not in void), key=lambda r: r.order)
    outcome = _trace_exclusions(valid_events, omissions, withdrawn, {})
    exemptions = _attributed_again(valid_events, omissions, outcome.left)
    return (
        _trace_exclusions(valid_events, omissions, withdrawn, exemptions) if exemptions else outcome
    )


def _trace_exclusions(
    events: Sequence[AnyRecorded],
    omissions: Collection[int],
    withdrawn: Collection[Paper],
    exemptions: Mapping[int, ExclusionCause],
) -> Outcome:
    """Return the result of one pass in order; events in `exemptions` stay, for that reason."""
    givers = given_before(events)
    excluded_at = set(omissions)
    left: dict[int, ExclusionCause] = {}
    leaning: dict[int, ExclusionCause] = {}
    for recorded in events:
        position = recorded.position
        if position in exemptions:
            leaning[position] = exemptions[position]
        elif position not in excluded_at:
            if cause := _cause(recorded, givers, excluded_at, withdrawn):
                left[position] = cause
                excluded_at.add(position)
            elif leans := _excluded_citation(recorded, givers, excluded_at):
                leaning[position] = leans
        for key in gives(recorded):
            if key[0] != "act" or key not in givers:  # an act is known by its first event
                givers[key] = position
    return Outcome(left, leaning)


def _cause(
    recorded: AnyRecorded,
    givers: Mapping[Key, int],
    excluded_at: Collection[int],
    withdrawn: Collection[Paper],
) -> ExclusionCause | None:
    """Return why an event drops out; None if it stays."""
    facts = recorded.facts
    if isinstance(facts, ReprimandApplied) and _paper(facts) in withdrawn:
        return ExclusionCause(None, WITHDRAWN)
    for key, reason in needs(recorded, givers):
        giver = givers.get(key)
        if giver in excluded_at:
            return ExclusionCause(
                giver, both(reason.format(giver), f"it follows from event {giver}")
            )
    return _groundless(recorded, givers, excluded_at, withdrawn)


def _groundless(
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
        batches = rested_on(recorded, is_needed=False, in_scenarios=False)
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
        return ExclusionCause(None, WITHDRAWN)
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
        to_it = isinstance(facts, ConductAttributed) and recorded.stream.endswith(f"/{facts.after}")
        if stays and to_it:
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
    """Return the dropped event that an event cites although it stays; None if there is none."""
    for key, reason in leanings(recorded):
        giver = givers.get(key)
        if giver in excluded_at:
            return ExclusionCause(giver, both(reason.format(giver), f"it relies on event {giver}"))
    present = (givers.get(("event", p), p) for p in positions_named(recorded.facts))
    positions = sorted(p for p in present if p in excluded_at)
    if not positions:
        return None
    return ExclusionCause(
        positions[0], phrase("dựa vào sự kiện số {events}", events=[*dict.fromkeys(positions)])
    )


def _paper(applied: ReprimandApplied) -> Paper:
    return applied.reprimand, applied.reprimand_code

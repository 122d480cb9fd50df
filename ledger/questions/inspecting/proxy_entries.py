"""Query: what did the secretariat enter on behalf of others (việc ghi thay), and who objects?

The council's secretariat (the "standing body") may record a command for another organisation (a
"body"). The events of such a command (an "act") are an "entry", and the organisation may object.

A correction voids an event, records a new version, and replays later events as copies ("carried"
events). A copy still belongs to the entry of its last "typed" version, which a person entered.
"""

from typing import NamedTuple

from ledger.aggregates.objection import Objections
from ledger.journal.journal import Cut, Journal
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.answer import EventTold, event_view
from ledger.questions.inspecting.corrections import copies_from
from ledger.questions.supposing.previews import unit_of

_BODIES = (
    "select distinct behalf from reading.event"
    " where behalf is not null and role = 'STANDING_BODY' order by 1"
)
_LATEST = (
    "select at_position from reading.event where behalf = %s and role = 'STANDING_BODY'"
    " order by at_position desc limit 500"
)


class EnteredAct(NamedTuple):
    """An act that was entered for a body: its first event, and how many more it has."""

    event: EventTold
    other_event_count: int
    is_contested: bool
    unit: str | None = None
    """The unit that the first event is about."""


def bodies_entered_for(ledger: Ledger) -> list[str]:
    """Return the codes of the bodies for which something was entered."""
    return ledger.column(_BODIES)


def acts_entered_for(ledger: Ledger, body: str) -> list[EnteredAct]:
    """Return the latest acts that were entered for a body and still count, the latest first."""
    positions = ledger.column(_LATEST, (body,))
    if not positions:
        return []
    events = ledger.journal.events_at(positions)
    objected_entries = ledger.state(Objections, body).entries
    versions = FactVersions.around(ledger.journal, events, Cut(LAST_POSITION))
    void = versions.voiders
    typed_versions = {event.position: versions.last_typed_version(event) for event in events}
    contested_acts = {
        event.act for event in typed_versions.values() if event.position in objected_entries
    }
    acts: dict[object, list[AnyRecorded]] = {}
    for event in sorted(events, key=lambda event: typed_versions[event.position].position):
        entry = typed_versions[event.position]
        is_original_or_edited = not entry.corrects or entry.corrects.changes
        if event.position not in void and is_original_or_edited:
            # A replayed copy is shown with the correction of its typed version, if that has one.
            shown_event = event.model_copy(update={"corrects": entry.corrects or event.corrects})
            acts.setdefault(entry.act, []).append(shown_event)
    return [
        EnteredAct(event_view(first), len(others), act in contested_acts, unit_of(first))
        for act, (first, *others) in reversed(acts.items())
    ]


def first_of_entry(journal: Journal, recorded: AnyRecorded) -> int:
    """Return the position that an objection to this event must cite: the first of its entry.

    If the event was corrected, the correction counts as the entry.
    """
    act = journal.with_its_act(FactVersions((), journal).last_typed_version(recorded))
    return next(
        event.position
        for event in act
        if event.entered_for == recorded.entered_for and not carried_from(event)
    )


def contested_entries(ledger: Ledger) -> list[AnyRecorded]:
    """Return the entries that still count though their body has objected."""
    positions = [
        entry for objections in ledger.states(Objections).values() for entry in objections.entries
    ]
    if not positions:
        return []
    entries = ledger.journal.events_at(positions)
    # A correction may have moved an entry to another scorecard.
    entries += copies_from(ledger, min(event.stands_at for event in entries))
    streams = sorted({event.stream for event in entries if _is_objected_to(event, positions)})
    events = [event for history in ledger.journal.histories(streams).values() for event in history]
    void = voided(events)
    valid = (event for event in events if event.position not in void)
    return ledger.journal.events_at(
        [event.position for event in valid if _is_objected_to(event, positions)]
    )


def _is_objected_to(event: AnyRecorded, objected_positions: list[int]) -> bool:
    """Return whether an objection cites the event, or any earlier version of it."""
    earlier_versions = event.corrects.replaced if event.corrects else ()
    return not {*earlier_versions, event.position}.isdisjoint(objected_positions)

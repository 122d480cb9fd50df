"""Query: what did the standing body enter for a body (việc ghi thay), and who has objected?"""

from typing import NamedTuple

from ledger.aggregates.objection import Objections
from ledger.journal.journal import Cut, Journal
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.answer import EventTold, event_view
from ledger.questions.inspecting.corrected import copies_from
from ledger.questions.supposing.foreseen import unit_of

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
    more: int
    objected: bool
    unit: str | None = None
    """The unit that the first event is about."""


def bodies_entered_for(ledger: Ledger) -> list[str]:
    """Return the codes of the bodies for which something was entered."""
    return ledger.column(_BODIES)


def entered_for(ledger: Ledger, body: str) -> list[EnteredAct]:
    """Return the latest acts that were entered for a body and still count, the latest first."""
    found = ledger.column(_LATEST, (body,))
    if not found:
        return []
    events, objected = ledger.journal.chosen(found), ledger.state(Objections, body).entries
    versions = FactVersions.around(ledger.journal, events, Cut(LAST_POSITION))
    void, typed = versions.voiders, {r.position: versions.typed(r) for r in events}
    contested_acts = {r.act for r in typed.values() if r.position in objected}
    acts: dict[object, list[AnyRecorded]] = {}
    for r in sorted(events, key=lambda r: typed[r.position].position):
        entry = typed[r.position]
        if r.position not in void and (not entry.corrects or entry.corrects.changes):
            shown = r.model_copy(update={"corrects": entry.corrects or r.corrects})
            acts.setdefault(entry.act, []).append(shown)
    return [
        EnteredAct(event_view(first), len(more), act in contested_acts, unit_of(first))
        for act, (first, *more) in reversed(acts.items())
    ]


def first_of_entry(journal: Journal, recorded: AnyRecorded) -> int:
    """Return the position by which an objection names an event's entry; a correction is one too."""
    act = journal.with_its_act(FactVersions((), journal).typed(recorded))
    return next(
        r.position for r in act if r.entered_for == recorded.entered_for and not carried_from(r)
    )


def contested(ledger: Ledger) -> list[AnyRecorded]:
    """Return the entries that still count though their body has objected."""
    named = [entry for of_body in ledger.states(Objections).values() for entry in of_body.entries]
    if not named:
        return []
    entries = ledger.journal.chosen(named)
    entries += copies_from(ledger, min(r.stands_at for r in entries))  # perhaps on another card
    streams = sorted({r.stream for r in entries if {*_versions(r)} & {*named}})
    events = [r for history in ledger.journal.histories(streams).values() for r in history]
    gone = voided(events)
    valid = (r for r in events if r.position not in gone)
    return ledger.journal.chosen([r.position for r in valid if {*_versions(r)} & {*named}])


def _versions(step: AnyRecorded) -> list[int]:
    """Return the positions that a step has had; an objection outlasts its correction."""
    return [*(step.corrects.replaced if step.corrects else ()), step.position]

"""Query: is an event a new fact, or a correction, copy, voiding or restoration of an old one?

A "fact" is one business event, which corrections and replays may record in several versions.
Projections that follow the journal use this to count each fact once. A "declaration" is an
`EnteredInError` event, which voids another event.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Literal, NamedTuple

from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.answer import EventTold, event_view

VersionKind = Literal["NEW", "CORRECTED", "COPY", "REPLACED", "VOIDED", "RESTORED"]


class FactVersion(NamedTuple):
    """What an event does to a fact.

    `event` is the version that it records, or that it voids or restores. `first` is the position
    of the fact's first version. `counts` is 1 if `event` begins to count, -1 if it ends, else 0.
    """

    kind: VersionKind
    event: AnyRecorded
    first: int
    counts: int


def version_of(ledger: Ledger, event: AnyRecorded) -> FactVersion:
    """Classify an event: new fact, correction, copy or voiding. Later events never change this."""
    journal, is_declaration = ledger.journal, type(event.facts) is EnteredInError
    declarations = (
        journal.error_declarations([event.stream], Cut(event.position)) if is_declaration else ()
    )
    return version_among(FactVersions(declarations, journal), event)


def version_among(versions: FactVersions, event: AnyRecorded) -> FactVersion:
    """Classify an event like `version_of`, but with the error declarations already loaded.

    `versions` must hold all declarations in the event's stream up to the event.
    """
    if type(event.facts) is not EnteredInError:
        if not (event.corrects and event.corrects.replaced):
            return FactVersion("NEW", event, event.position, 1)
        first = event.corrects.replaced[0]
        return FactVersion("COPY" if carried_from(event) else "CORRECTED", event, first, 1)
    earlier = [r for r in versions.declarations_in(event.stream) if r.position < event.position]
    target = versions.fact(event)
    was_void = target.position in voided(earlier)
    is_void = target.position in voided([*earlier, event])
    kind: VersionKind = "VOIDED" if is_void else "RESTORED"
    if event.corrects:  # the voiding is part of a correction, which records a new version
        kind = "REPLACED"
    # Blank the erasable fields, so that the result does not depend on a later erasure.
    text_free = target.facts.model_copy(update=dict.fromkeys(target.facts.erasable))
    target = target.model_copy(update={"facts": text_free})
    return FactVersion(kind, target, version_among(versions, target).first, was_void - is_void)


def act_views(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[EventTold]:
    """Return views of recorded or dry-run events, each described as a version of its fact."""
    versions = FactVersions(events, ledger.journal)
    return [replace(event_view(event), says=versions.says(event)) for event in events]

"""Describe corrections (đã sửa) for web pages and the terminal.

A correction in place voids the wrong event with an error declaration (`EnteredInError`),
records the right one at the same point of the history, and replays the later events.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import viet_moment
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.answer import EventTold, reason_of
from ledger.questions.organising.directory import names_over_time
from ledger.questions.plain_words import reword_for_officials


def describe_corrections(ledger: Ledger, event: EventTold) -> list[str]:
    """Return in Vietnamese each correction of an event so far: what, by whom, when and why."""
    if not (event.corrects or event.revisions):
        return []
    journal = ledger.journal
    names = names_over_time(ledger, None, None)
    descriptions = []
    recorded = journal.at(event.position)
    declarations = [journal.at(event.voided_by)] if event.replaced_by and event.voided_by else []
    for copy, change, *_ in FactVersions([recorded, *declarations], journal).revisions(recorded):
        body = (copy.corrects or copy).by.body
        first = journal.at(copy.act_from or copy.position)
        reason = reason_of(first.facts) if isinstance(first.facts, EnteredInError) else None
        byline = f"{names.get(body, body)}, {viet_moment(copy.recorded_at)}"
        because = f", vì «{reason}»" if reason else ""
        descriptions.append(f"{reword_for_officials(change, names)} ({byline}{because})")
    return descriptions


def replacement(ledger: Ledger, declaration_position: int | None) -> AnyRecorded | None:
    """Return the event that replaced the one which an error declaration voids, or None."""
    declaration = ledger.journal.at(declaration_position) if declaration_position else None
    if declaration is None or declaration.corrects is None:
        return None
    return FactVersions((), ledger.journal).replacement(declaration)


class NetEffect(NamedTuple):
    """The events of a correction, sorted into changed, dropped and merely replayed ones."""

    changed: list[AnyRecorded]
    """The right entries, then what is new because of them, such as flags on awards."""
    dropped: list[AnyRecorded]
    carried: list[AnyRecorded]
    """The replayed copies of later events."""


def net_effect(ledger: Ledger, events: Sequence[AnyRecorded]) -> NetEffect:
    """Return the net effect of a correction, whether recorded or only tried in a dry run."""
    net = NetEffect([], [], [])
    for event in events:
        if isinstance(event.facts, EnteredInError):
            if not event.corrects:
                net.dropped.append(ledger.journal.at(event.facts.position))
        elif carried_from(event) or event.makes_room:
            net.carried.append(event)
        else:
            net.changed.append(event)
    return net

"""What pages and the terminal tell of corrections in place (đã sửa)."""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import viet_moment
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.answer import EventTold, reason_of
from ledger.questions.organising.directory import names_over_time
from ledger.questions.plain_words import for_officials


def corrections_said(ledger: Ledger, event: EventTold) -> list[str]:
    """Return in Vietnamese each correction of a step so far: what, by whom, when and why."""
    if not (event.corrects or event.revisions):
        return []
    journal = ledger.journal
    names = names_over_time(ledger, None, None)
    said = []
    recorded = journal.at(event.position)
    declared = [journal.at(event.voided_by)] if event.replaced_by and event.voided_by else []
    for copy, what, _ in FactVersions([recorded, *declared], journal).revisions(recorded):
        body = (copy.corrects or copy).by.body
        first = journal.at(copy.act_from or copy.position)
        why = reason_of(first.facts) if isinstance(first.facts, EnteredInError) else None
        who = f"{names.get(body, body)}, {viet_moment(copy.recorded_at)}"
        said.append(f"{for_officials(what, names)} ({who}{f', vì «{why}»' if why else ''})")
    return said


def replacement(ledger: Ledger, declared: int | None) -> AnyRecorded | None:
    """Return what was put in the place of the event that a declaration voids, if anything."""
    declaration = ledger.journal.at(declared) if declared else None
    if declaration is None or declaration.corrects is None:
        return None
    return FactVersions((), ledger.journal).replacement(declaration)


class NetEffect(NamedTuple):
    """What the events of a correction come to."""

    changed: list[AnyRecorded]
    """The right entries, then what is new because of them, such as flags on awards."""
    dropped: list[AnyRecorded]
    carried: list[AnyRecorded]
    """The later steps that were decided again."""


def net_effect(ledger: Ledger, events: Sequence[AnyRecorded]) -> NetEffect:
    """Return the net effect of a correction, recorded or rehearsed."""
    net = NetEffect([], [], [])
    for r in events:
        if not isinstance(r.facts, EnteredInError):
            (net.carried if carried_from(r) or r.makes_room else net.changed).append(r)
        elif not r.corrects:
            net.dropped.append(ledger.journal.at(r.facts.position))
    return net

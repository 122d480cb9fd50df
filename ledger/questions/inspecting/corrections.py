"""Queries on corrections in place (sửa sai, ADR 51): where they are and what they replaced.

A correction in place voids a wrong event and appends a new version that sorts at the old
position (`stands_at`). Later events that depend on it are replayed as copies in the same way.
On both, `corrects` holds the metadata; only a version that a person entered lists `changes`.

An "act" is the events of one transaction, and `act_from` is its first position. An "entry" is the
events entered from one document: usually an act, but each row of a bulk import is its own entry.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from ledger.aggregates.inquiry import ReasonVolunteered
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import VIETNAM, viet_day
from ledger.ledger import Ledger
from ledger.projections.entry_keys import EntryKey, entry_keys
from ledger.projections.history import units_of
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.organising.directory import NamesView
from ledger.questions.plain_words import reword_for_officials


def copies_from(ledger: Ledger, position: int) -> list[AnyRecorded]:
    """Return the events, void ones too, that corrections put at a position or after it."""
    query = "select at_position from reading.event where stands_at >= %s and voids is null"
    return ledger.journal.events_at(ledger.column(query, (position,)))


def corrected_streams(ledger: Ledger, season: str, cut: Cut) -> Mapping[str, Sequence[AnyRecorded]]:
    """Return the histories of streams that have corrections and belong to `season` or to none."""
    query = "select distinct stream from reading.event where stands_at is not null"
    query += " and season in (%s, '')"
    streams = ledger.column(query, (season,))
    return ledger.journal.histories(sorted(streams), cut) if streams else {}


def corrected_figures(
    ledger: Ledger, season: str, cut: Cut, names: NamesView
) -> Iterator[tuple[AnyRecorded, str]]:
    """Yield the events whose points were corrected, each with its note for printed documents.

    An event whose points changed only as the result of another's correction gets a note only if it
    is a notice, vote or verification (`settles`).
    """
    for history in corrected_streams(ledger, season, cut).values():
        versions = FactVersions(history, ledger.journal)
        for step in versions.visible_history():
            is_void = step.position in versions.voiders and not versions.replacement(step)
            if is_void or type(step.facts) is EnteredInError:
                continue
            units = units_of(step)
            criterion = vars(step.facts).get("criterion")
            subject_parts = (
                *(units if len(units) == 1 else ()),
                f"«{step.facts.short_label}» ngày {viet_day(step.on)}",
                *([f"tiêu chí {criterion}"] if criterion else ()),
            )
            for revision, description, moves_figure, _ in versions.revisions(step):
                if not (moves_figure and revision.corrects):
                    continue
                is_corrected_by_person = bool(revision.corrects.changes)
                if is_corrected_by_person or step.facts.settles:
                    day = viet_day(revision.recorded_at.astimezone(VIETNAM).date())
                    # "Recorded" if a late document was inserted before it, or else "corrected".
                    verb = "ghi" if revision.makes_room else "sửa"
                    note = (
                        f"{', '.join(subject_parts)}, {description} "
                        f"({revision.corrects.by.body} {verb} ngày {day})."
                    )
                    yield step, reword_for_officials(note, names)


def original_entry_key(events: Iterable[AnyRecorded]) -> EntryKey:
    """Return a key function that groups `events` by the entry that first recorded each fact.

    Pass the void events too: a corrected or replayed event has the key of its original.
    """
    by_position = {event.position: event for event in events}
    entry_of = entry_keys(by_position.values())
    # A copy refers to its original transaction by `act_from`. Events stored before format 5 lack
    # that field, so their transaction is found by its recording time.
    by_time = {event.recorded_at: event.act for event in by_position.values() if not event.act_from}

    def first_entry_of(event: AnyRecorded) -> object:
        if (corrects := event.corrects) is None:
            return entry_of(event)
        transaction = by_time.get(event.first_recorded_at, (corrects.act_from,))
        # An event that a correction added belongs to the event beside which it stands.
        first_version = corrects.replaced[:1]  # empty for such an event
        for original in map(by_position.get, (*first_version, corrects.stands_at)):
            if original and not original.corrects and original.act == transaction:
                return entry_of(original)
        return transaction

    return first_entry_of


def acts_with_reason(events: Iterable[AnyRecorded]) -> set[object]:
    """Return keys of the commands whose author, warned that they look suspicious, gave a reason.

    The keys are for `has_given_reason`: command ids, and first positions or else recording times.
    """
    reasons = (r for r in events if type(r.facts) is ReasonVolunteered)
    return {key for r in reasons for key in (r.command, r.act_from or r.recorded_at) if key}


def has_given_reason(recorded: AnyRecorded, acts: Collection[object]) -> bool:
    """Return whether an event is of one of the `acts_with_reason`, or a copy of such an event."""
    if (copy := recorded.corrects) and (copy.act_from in acts or copy.first_recorded_at in acts):
        return True
    return recorded.command in acts and not carried_from(recorded)

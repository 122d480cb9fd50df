"""Arrange a cluster's events into the "acts" of a replay, in the order of their days (ADR 66).

An act is the events that one command entered for one day. Example: a cut of 3 November is typed
after the notice of the 20th, which is therefore voided and recorded anew. The acts are the cut,
then the notice's copy. The original notice and its error declaration do not appear.

A correction or voiding (an "amendment") is an act too. It withdraws some events and may add
others. A correction has no day of its own, so it keeps its recorded place.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import chain, groupby
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.aggregates.season import SeasonOpened
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, EnteredInError, Histories, standing
from ledger.projections.day_order import DayKey, day_keys
from ledger.projections.entry_keys import EntryKey, entry_keys
from ledger.projections.versions import first_position
from ledger.questions.inspecting.corrections import original_entry_key

ActEvents = tuple[AnyRecorded, ...]
BEGINNING: DayKey = (date.min, 0, 0)


class ReplayAct(NamedTuple):
    """One turn of a replay; `when` sorts it. It makes `added` valid, and the `withdrawn` void.

    `amendment` has the events that a correction or voiding recorded; it is empty for a document.
    """

    when: DayKey
    added: ActEvents
    withdrawn: ActEvents = ()
    amendment: ActEvents = ()

    @property
    def events(self) -> ActEvents:
        """All events of the command."""
        return self.amendment or self.added

    @property
    def corrector(self) -> Actor | None:
        """Who made the correction; None for a document or a plain voiding."""
        return next((event.corrects.by for event in self.amendment if event.corrects), None)

    @property
    def shown_events(self) -> ActEvents:
        """The events that represent it; of a correction, those that it changed or its first."""
        if not self.corrector:
            return self.events
        return tuple(r for r in self.events if r.corrects and r.corrects.changes) or self.events[:1]


@dataclass
class _Validity:
    """A period in which an event is valid, with the entry keys of the amendments that bound it."""

    event: AnyRecorded
    added_by: object = None
    withdrawn_by: object = None


def acts_by_day(histories: Histories, *, with_amendments: bool) -> list[ReplayAct]:
    """Return the acts of some streams in order; without amendments, only of the valid events."""
    events = sorted(chain(*histories.values()), key=attrgetter("position"))
    entry_of = entry_keys(events)
    amendments = _amendments(events, entry_of) if with_amendments else {}
    periods = [
        period
        for history in histories.values()
        for period in (
            _validities(history, amendments, entry_of)
            if amendments
            else map(_Validity, standing(history))
        )
    ]
    keys = _replay_keys([period.event for period in periods], amendments.values())

    withdrawals, additions = defaultdict(list), defaultdict(list)
    for period in periods:
        withdrawals[period.withdrawn_by].append(period)
    whens: dict[object, DayKey] = {None: BEGINNING}
    for entry, amendment in amendments.items():  # Each follows whatever it withdraws.
        first = amendment[0].position
        days = [min(keys[event.position][0] for event in amendment if _is_declaration(event))]
        for period in withdrawals[entry]:
            days += keys[period.event.position][0], whens.get(period.added_by, BEGINNING)[0]
        whens[entry] = (max(days), first, first)
    for period in periods:  # A replacement with a later day waits for that day.
        is_due = keys[period.event.position][0] <= whens[period.added_by][0]
        additions[period.added_by if is_due else None].append(period.event)

    acts = _document_acts(additions[None], keys, original_entry_key(events))
    acts += (
        ReplayAct(
            whens[entry], (*additions[entry],), (*(p.event for p in withdrawals[entry]),), recorded
        )
        for entry, recorded in amendments.items()
    )
    return sorted(acts, key=attrgetter("when"))


def _is_declaration(event: AnyRecorded) -> bool:
    return type(event.facts) is EnteredInError


def _amendments(events: Sequence[AnyRecorded], entry_of: EntryKey) -> dict[object, ActEvents]:
    """Return the events of each correction or voiding by its entry key, as recorded."""
    entries = defaultdict(list)
    for event in events:
        if not event.makes_room:
            entries[entry_of(event)].append(event)
    return {key: (*entry,) for key, entry in entries.items() if any(map(_is_declaration, entry))}


def _validities(
    history: Sequence[AnyRecorded], amendments: Mapping[object, ActEvents], entry_of: EntryKey
) -> list[_Validity]:
    """Return when each event of a stream is valid. A late document's copies replace originals."""
    past_periods: list[_Validity] = []
    valid: dict[int, _Validity] = {}
    displaced_periods: dict[int, _Validity] = {}
    count = 0
    for entry, (*recorded,) in groupby(history, entry_of):
        count += len(recorded)
        if entry in amendments:
            now_valid = {event.position: event for event in standing(history[:count])}
            for position in valid.keys() - now_valid.keys():
                valid[position].withdrawn_by = entry
                past_periods.append(valid.pop(position))
            for position in now_valid.keys() - valid.keys():
                valid[position] = _Validity(now_valid[position], added_by=entry)
            continue
        for event in recorded:
            if not _is_declaration(event):
                earlier_versions = event.corrects.replaced if event.corrects else ()
                original = displaced_periods.get(earlier_versions[-1]) if earlier_versions else None
                valid[event.position] = _Validity(event, original and original.added_by)
            elif event.facts.position in valid:
                displaced_periods[event.facts.position] = valid.pop(event.facts.position)
    return [*past_periods, *valid.values()]


def _replay_keys(
    events: Sequence[AnyRecorded], amendments: Iterable[ActEvents]
) -> dict[int, DayKey]:
    """Return `day_keys`, except that no event precedes what it needs in order to count."""
    # A correction's declaration repeats the day of the wrong event, which is not its own.
    declarations = (
        event.model_copy(update={"dated": None, "source": None}) if event.corrects else event
        for event in filter(_is_declaration, chain(*amendments))
    )
    keys = day_keys([*events, *declarations])
    scored_on: dict[str, date] = {}
    for event in sorted(events, key=attrgetter("order")):
        day, typed_at, position = keys[event.position]
        if type(event.facts) is SeasonOpened:
            day = date.min
        elif type(event.facts) is SelfScoreSubmitted:
            scored_on[event.stream] = day
        keys[event.position] = (max(day, scored_on.get(event.stream, day)), typed_at, position)
    return keys


def _document_acts(
    events: Iterable[AnyRecorded], keys: Mapping[int, DayKey], entry_of: EntryKey
) -> list[ReplayAct]:
    """Group events by command, day and represented body, keeping the order of each stream."""
    groups: list[list[AnyRecorded]] = []
    by_document: dict[object, int] = {}
    last_of_stream: dict[str, int] = {}
    for event in sorted(events, key=lambda event: keys[event.position]):
        document = entry_of(event), keys[event.position][0], event.on_behalf_of
        if by_document.get(document, -1) < last_of_stream.get(event.stream, 0):
            by_document[document] = len(groups)
            groups.append([])
        groups[by_document[document]].append(event)
        last_of_stream[event.stream] = by_document[document]
    return [
        ReplayAct(keys[group[0].position], (*sorted(group, key=first_position),))
        for group in groups
    ]

"""Group events into "entries": those that were entered together from one document (lần ghi).

Usually these are the events of one command, and so of one transaction (`Recorded.act`). But the
bulk import `thidua load` records many commands in one transaction. There each row of an imported
table is an entry of its own, with its derived events and restatements (events that only keep a
group's subtotal), and so is each correction. What the season's setup files record, and the events
that the load adds to make a row possible, form one further entry.

An entry is found from the stored events alone, so any subset of a transaction can be passed.
A correction voids events by "declarations" (`EnteredInError`); its events have `corrects` set.
`makes_room` marks those recorded only to insert a late document before later events.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from operator import attrgetter

from ledger.aggregates.award import Award, AwardDecided
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reprimand import ReprimandBatchForwarded, ReprimandDocumentWithdrawn
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    ReprimandReversed,
    ReviewOpened,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.kernel.events import AnyRecorded, EnteredInError

LOAD = "load"
"""The `correlation` of the events of a load."""
EntryKey = Callable[[AnyRecorded], object]
_ROW_KINDS = frozenset(
    {CriterionAdjusted, CriterionScored, ReprimandApplied, CouncilScoreDetermined}
    | {ReprimandReversed, AwardDecided, ReprimandBatchForwarded, ReprimandDocumentWithdrawn}
)


def entry_keys(events: Iterable[AnyRecorded]) -> EntryKey:
    """Return a key function that groups `events` by the entry that recorded them.

    A correction is one entry, with its error declarations and the later steps that it replays.
    """
    transactions = defaultdict[object, list[AnyRecorded]](list)
    for event in events:
        if event.command is None or event.correlation == LOAD:
            transactions[event.act].append(event)
    entry_starts: dict[int, int] = {}
    for transaction in transactions.values():
        if _is_load(transaction):
            entry_starts.update(_entry_starts(sorted(transaction, key=attrgetter("position"))))

    def entry_key(event: AnyRecorded) -> object:
        if event.position in entry_starts:
            return *event.act, entry_starts[event.position]
        return event.act

    return entry_key


def entered_with(event: AnyRecorded, events: Iterable[AnyRecorded]) -> list[AnyRecorded]:
    """Return those of some events that belong to the same entry as `event`."""
    transaction = [other for other in events if other.act == event.act]
    entry_of = entry_keys([*transaction, event])
    return [other for other in transaction if entry_of(other) == entry_of(event)]


def _is_load(transaction: Sequence[AnyRecorded]) -> bool:
    """Return whether events come from a load.

    Not every stored load is marked as one. So also count the "origins": each correction, and each
    distinct (day, source document) of a row. A single command has at most one origin.
    """
    origins = set[object]()
    for event in transaction:
        if event.correlation == LOAD:
            return True
        if type(event.facts) is EnteredInError and event.corrects and not event.makes_room:
            origins.add(event.causation or event.position)
        elif _is_row(event):
            # One list of reprimands is split into a batch for each month, each with its day.
            is_batch = type(event.facts) is ReprimandBatchForwarded
            origins.add((None if is_batch else event.on, event.source and event.source.printed))
    return len(origins) > 1


def _is_row(event: AnyRecorded) -> bool:
    """Return whether an event is a new fact of a kind that a row of a flat table states."""
    facts = event.facts
    is_rating = PartyRating.owns(event.stream) and type(facts) is not EnteredInError
    is_new_fact = not (event.corrects or vars(facts).get("restates") or facts.nature == "DERIVED")
    return is_new_fact and (is_rating or type(facts) in _ROW_KINDS)


def _entry_starts(load: Sequence[AnyRecorded]) -> Iterator[tuple[int, int]]:
    """Yield (position, position of its entry's first event) for events of rows and corrections.

    A row or a correction starts an entry. The events after it belong to that entry, until the next
    one starts or a preparatory event comes. A late row's entry starts with the declarations that
    make room for it.
    """
    declarations = [event for event in load if type(event.facts) is EnteredInError]
    causes = {event.causation for event in declarations}
    entry_start: int | None = None
    awaits_late_row = False
    for event in load:
        if type(event.facts) is EnteredInError:
            # A correction's first declaration is the `causation` of its other declarations.
            starts_correction = event.corrects or event.position in causes
            entry_start = event.causation or (event.position if starts_correction else None)
            awaits_late_row = event.makes_room
        elif awaits_late_row and event.inserted_at and not event.corrects:
            awaits_late_row = type(event.facts) is ReviewOpened
        elif _is_row(event):
            entry_start = event.position
        elif not event.corrects and _is_preparation(event):
            entry_start = None
        if entry_start:
            yield event.position, entry_start


def _is_preparation(event: AnyRecorded) -> bool:
    """Return whether an event comes from the season's files, or only makes a row possible."""
    if type(event.facts) in {SelfScoreSubmitted, ReviewOpened}:
        return True
    is_scoring_or_award = Scorecard.owns(event.stream) or Award.owns(event.stream)
    may_result_from_row = is_scoring_or_award or event.facts.nature == "DERIVED"
    return not may_result_from_row

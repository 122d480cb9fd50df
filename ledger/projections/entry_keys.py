"""Which events were entered together from one document (lần ghi).

Usually these are the events of one command, and so of one transaction (`Recorded.act`). But
`thidua load` records many commands in one transaction. There each row is an entry of its own, with
its restatements and derived events, and so is each correction. What the season's files record, and
the steps that the load adds to reach a row, form one further entry.

An entry is found from the stored events alone, so any subset of a transaction can be passed.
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
    rows: dict[int, int] = {}
    for transaction in transactions.values():
        if _is_load(transaction):
            rows.update(_rows(sorted(transaction, key=attrgetter("position"))))
    return lambda event: (*event.act, rows[event.position]) if event.position in rows else event.act


def entered_with(event: AnyRecorded, events: Iterable[AnyRecorded]) -> list[AnyRecorded]:
    """Return those of some events that belong to the same entry as `event`."""
    transaction = [other for other in events if other.act == event.act]
    entry_of = entry_keys([*transaction, event])
    return [other for other in transaction if entry_of(other) == entry_of(event)]


def _is_load(transaction: Sequence[AnyRecorded]) -> bool:
    """Return whether events come from a load.

    Not every stored load is marked. One command cannot make two corrections, or record rows with
    different days or source documents.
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
    is_typed = not (event.corrects or vars(facts).get("restates") or facts.nature == "DERIVED")
    return is_typed and (is_rating or type(facts) in _ROW_KINDS)


def _rows(load: Sequence[AnyRecorded]) -> Iterator[tuple[int, int]]:
    """Yield the position of each event of a row or correction, with that of its first event."""
    declarations = [event for event in load if type(event.facts) is EnteredInError]
    causes = {event.causation for event in declarations}
    first: int | None = None
    for event in load:
        if type(event.facts) is EnteredInError:  # the first one of a correction causes the others
            is_first = event.corrects or event.position in causes
            first = event.causation or (event.position if is_first else None)
        elif _is_row(event):
            first = event.position
        elif not event.corrects and _is_preparation(event):
            first = None
        if first:
            yield event.position, first


def _is_preparation(event: AnyRecorded) -> bool:
    """Return whether an event comes from the season's files, or only makes a row possible."""
    is_of_unit = Scorecard.owns(event.stream) or Award.owns(event.stream)
    is_consequence = is_of_unit or event.facts.nature == "DERIVED"
    return not is_consequence or type(event.facts) in {SelfScoreSubmitted, ReviewOpened}

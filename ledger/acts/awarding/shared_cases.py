"""Keep a discipline or prosecution ("case") consistent across several units' records (R-23).

A "record" is a unit's conduct stream. When the council attributes a case to another unit,
that unit's record gets a copy under the same code. Later events of the case are recorded on
every record that has it, in one transaction, and voiding one of them voids it everywhere.
If a voided attribution is restored, the copy gets the events that it missed, in the same
transaction.
"""

from collections.abc import Callable, Mapping, Sequence
from operator import attrgetter

from ledger.acts.act import Desk
from ledger.acts.scoring.recomputing import stream_versions
from ledger.aggregates.conduct import (
    Conduct,
    ConductAttributed,
    DisciplineRecorded,
    ProsecutionRecorded,
)
from ledger.aggregates.document_register import is_same_document
from ledger.journal.journal import Act, Receipt
from ledger.kernel.events import AnyRecorded, Chronicle, EnteredInError, Event, standing, voided
from ledger.kernel.refusals import Refused

Records = Mapping[str, Sequence[AnyRecorded]]
"""The histories of conduct records by stream, the one named by the act first."""


def records_sharing_case(desk: Desk, season: str, unit: str, code: str) -> Records:
    """Return a unit's record, and every other that has or ever had its case."""
    own_stream = Conduct.stream_id(season, unit)
    streams = {own_stream, *desk.ledger.journal.streams(Conduct.stream_prefix(season))}
    histories = desk.ledger.journal.histories(sorted(streams))
    links = []
    for stream, history in histories.items():
        for event in history:
            if isinstance(event.facts, ConductAttributed) and event.facts.code == code:
                units = event.facts.concerns()
                links.append({stream, *(Conduct.stream_id(season, other) for other in units)})
    # Follow the attributions transitively: a case can pass from unit to unit.
    linked_streams = {own_stream}
    while new_links := [link for link in links if link & linked_streams and link - linked_streams]:
        linked_streams.update(*new_links)
    others = sorted(linked_streams - {own_stream})
    return {stream: histories.get(stream, ()) for stream in (own_stream, *others)}


def has_case(record: Sequence[AnyRecorded], code: str, own_record: Sequence[AnyRecorded]) -> bool:
    """Return whether `code` denotes the same case on `record` as it does on `own_record`."""
    other_start, own_start = (_opening_event(standing(r), code) for r in (record, own_record))
    return (
        other_start is not None
        and own_start is not None
        and _is_same_opening(other_start, own_start)
    )


def record_on_shared_case(
    desk: Desk, season: str, unit: str, code: str, decision: Callable[[Conduct], Event]
) -> Receipt:
    """Record a decision on a case on the unit's record, and on every other that has the case.

    Records on which nothing is left to decide are skipped.
    """
    records = records_sharing_case(desk, season, unit, code)
    return desk.record(acts_on_records(records, code, decision), relies_on=stream_versions(records))


def acts_on_records(
    records: Records, code: str, decision: Callable[[Conduct], Event]
) -> list[Act[Conduct]]:
    """Bind `decision` to the first record, and to each other that has the case and accepts it."""
    (own_stream, history), *others = records.items()
    follow = [
        Act(Conduct, stream, decision, caused_by=0)
        for stream, other in others
        if has_case(other, code, history) and _is_accepted(decision, Conduct.folded(stream, other))
    ]
    return [Act(Conduct, own_stream, decision), *follow]


def counterparts_to_void(position: int, records: Records) -> dict[str, list[int]]:
    """Return, by record, the positions to void along with an event of the first record.

    That is the same event of the case on the other records. For an attribution or a declaration of
    error it is also everything that was recorded because of it, on the first record too.
    """
    own_stream = next(iter(records))
    target = next(recorded for recorded in records[own_stream] if recorded.position == position)
    includes_caused_events = isinstance(target.facts, ConductAttributed | EnteredInError)
    positions: dict[str, list[int]] = {}
    for stream, history in records.items():
        void_positions = voided(history) | {position}
        if stream == own_stream and not includes_caused_events:
            continue
        counterparts = [
            event.position
            for event in history
            if event.position not in void_positions and _is_counterpart(event, target)
        ]
        if counterparts:
            positions[stream] = counterparts
    return positions


def catch_up_acts(
    desk: Desk,
    code: str,
    records: Records,
    voided_positions: Mapping[str, Sequence[int]],
    reason: str | None,
) -> list[Act[Chronicle]]:
    """Return the acts that bring the records of a case up to date after a declaration of error.

    `voided_positions` are the positions that it declares entered in error, by stream. A copy gets
    nothing while its attribution is void. When the copy is valid again, it gets all that the case's
    first record has gained meanwhile: events that are void there become void here, and the case
    counts for the same unit. If the record of that unit has no valid copy, it gets a new one.
    """
    # `standing` keeps the valid events; here, those that stay valid after the declaration.
    after = {s: standing(history, voided_positions.get(s, ())) for s, history in records.items()}
    missed_events: dict[str, list[Event]] = {}
    for stream in voided_positions:
        opening = _opening_event(after[stream], code)
        if opening is None or opening.causation is None or opening in standing(records[stream]):
            continue
        first = after[_origin_stream(records, opening)]
        missed_events[stream] = _catch_up_events(desk, code, opening, first, after[stream], reason)
    for stream in voided_positions:
        opening = _opening_event(after[stream], code)
        last = _last_attribution(after[stream], code)
        if opening is None or last is None or stream != _origin_stream(records, opening):
            continue
        target_stream = stream.rpartition("/")[0] + f"/{last.facts.after}"
        if target_stream in records and _opening_event(after[target_stream], code) is None:
            missed_events[target_stream] = _full_facts(desk, case_events(after[stream], code))
    return [
        Act(Chronicle, stream, _fixed_decision(events), caused_by=0)
        for stream, events in missed_events.items()
        if events
    ]


def _origin_stream(records: Records, began: AnyRecorded) -> str:
    """Return the record on which a case was first recorded."""
    same_case = (r for h in records.values() for r in h if r.facts == began.facts)
    return min(same_case, key=attrgetter("position")).stream


def _full_facts(desk: Desk, events: Sequence[AnyRecorded]) -> list[Event]:
    """Return the facts of events with their erasable parts."""
    return [r.facts for r in desk.ledger.journal.events_at([r.position for r in events])]


def _catch_up_events(
    desk: Desk,
    code: str,
    began: AnyRecorded,
    source: Sequence[AnyRecorded],
    copy: Sequence[AnyRecorded],
    reason: str | None,
) -> list[Event]:
    """Return the events that a copy needs to agree with the first record."""
    origin = _opening_event(source, code)
    same_case = origin is not None and origin.facts == began.facts
    source_events = case_events(source, code) if same_case else []
    copy_events = case_events(copy, code)
    source_facts = [event.facts for event in source_events]
    copy_facts = [event.facts for event in copy_events]
    void = [event for event in copy_events if event.facts not in source_facts]
    missing = [event for event in source_events if event.facts not in copy_facts]
    events: list[Event] = [
        EnteredInError(position=event.position, units=event.facts.concerns(), reason=reason)
        for event in void
    ]
    events += _full_facts(desk, missing)
    source_attribution, copy_attribution = (
        _last_attribution(source, code),
        _last_attribution(copy, code),
    )
    # An attribution moves a case from the unit `before` to the unit `after`. Without one, the case
    # counts for the unit in the stream's id.
    counts_for = copy_attribution.facts.after if copy_attribution else began.stream.split("/")[2]
    if same_case and source_attribution and source_attribution.facts.after != counts_for:
        (attribution,) = _full_facts(desk, [source_attribution])
        events.append(attribution.model_copy(update={"before": counts_for}))
    return events


def case_events(record: Sequence[AnyRecorded], code: str) -> list[AnyRecorded]:
    """Return the events of a case on a record, without the attributions."""
    of_code = [r for r in record if getattr(r.facts, "code", None) == code]
    return [r for r in of_code if not isinstance(r.facts, ConductAttributed)]


def _last_attribution(record: Sequence[AnyRecorded], code: str) -> AnyRecorded | None:
    """Return the last attribution of a case on a record."""
    for recorded in reversed(record):
        if isinstance(recorded.facts, ConductAttributed) and recorded.facts.code == code:
            return recorded
    return None


def _fixed_decision(events: Sequence[Event]) -> Callable[[Chronicle], Sequence[Event]]:
    return lambda _: events


def case_code_of(desk: Desk, event: AnyRecorded) -> str | None:
    """Return the code of the case that an event, or a declaration of error about it, concerns."""
    while isinstance(event.facts, EnteredInError):
        event = desk.ledger.journal.at(event.facts.position)
    code = getattr(event.facts, "code", None)
    return code if isinstance(code, str) else None


def _is_counterpart(recorded: AnyRecorded, target: AnyRecorded) -> bool:
    """Return whether `recorded` must be voided with `target`; see `counterparts_to_void`."""
    if isinstance(target.facts, ConductAttributed | EnteredInError):
        first = target.causation or target.position
        return first in {recorded.position, recorded.causation}
    return bool(recorded.facts == target.facts)


def _opening_event(record: Sequence[AnyRecorded], code: str) -> AnyRecorded | None:
    """Return the event that put a case on a record; `record` holds the valid events only."""
    for recorded in reversed(record):
        facts = recorded.facts
        if isinstance(facts, DisciplineRecorded | ProsecutionRecorded) and facts.code == code:
            return recorded
    return None


def _is_same_opening(event: AnyRecorded, other: AnyRecorded) -> bool:
    if event.topic != other.topic:
        return False
    document, other_document = event.facts.document, other.facts.document
    if document and other_document:
        return is_same_document(document, other_document)
    return document is other_document


def _is_accepted(decision: Callable[[Conduct], Event], record: Conduct) -> bool:
    try:
        decision(record)
    except Refused:
        return False
    return True

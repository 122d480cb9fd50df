"""Query: the stored bytes of an event, and the events that it is related to."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import date
from typing import NamedTuple

from pydantic import BaseModel

from ledger.aggregates.award import AwardDecided, AwardNominated, AwardProposed
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.events import NEEDS_SELF_SCORE
from ledger.aggregates.year import ClusterYear
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.event_rows import SELECT_EVENTS
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.fields import EVENT, STREAM, fields_with
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import Moment
from ledger.questions.disagreements.disputed_facts import (
    disagreements_about,
    load_disputed_position,
)
from ledger.questions.supposing.event_dependencies import Key, provided_keys, required_keys

_PREVIOUS_STAGE: Mapping[type[Event], type[Event]] = {
    AwardProposed: AwardNominated,
    AwardDecided: AwardProposed,
}
"""Maps each stage of the award procedure to the stage before it."""
_EVENT_AT_POSITION = SELECT_EVENTS + "where notification_id = %s"
_KINDS = frozenset({"award", "criteria", "dispute", "meeting", "reprimand"})
"""The kinds of stream whose links with other streams are followed."""


class Related(Value):
    """Another event, in words."""

    position: int
    stream: str
    says: str


class ActSpan(NamedTuple):
    """The first and last position of what one act recorded."""

    first: int
    last: int


class StoredEvent(Value):
    """An event as it is stored, byte for byte, and its related events at a point in time.

    `rests_on`: what it names, the last event of each stream it names, what it needs of its own
    stream, and for a disagreement the event that gave the figure. `followed_by`: the same relations
    seen from the earlier event, in its own stream and in the histories of the units it concerns.
    """

    stored: str
    act: ActSpan | None = None
    rests_on: tuple[Related, ...] = ()
    followed_by: tuple[Related, ...] = ()


def entry(
    ledger: Ledger, position: int, *, as_of: Moment = None, valid_on: date | None = None
) -> StoredEvent:
    """Return a stored event with its related events. Raises Unknown if there is none."""
    cut, _ = ledger.cut(as_of, valid_on)
    recorded = ledger.journal.at(position)
    row = ledger.row(
        "select convert_from(state, 'UTF8'), first, last from ledger.events"
        " left join ledger.commands c on c.person = %s and c.id = %s"
        " where notification_id = %s",
        ((recorded.corrects or recorded).by.person, recorded.command, position),
    )
    if row is None:
        raise Unknown(both(f"không có sự kiện số {position}", f"There is no event {position}."))
    stored_text, first, last = row
    if first is None and recorded.act_from:  # the command has no row in ledger.commands
        first, last = recorded.act_from, ledger.journal.with_its_act(recorded)[-1].position
    histories = ledger.journal.histories(_streams_near(recorded))
    prerequisites = _prerequisites(histories[recorded.stream])
    before = _events_relied_on(ledger, recorded, prerequisites[position])
    after = _followers(ledger, recorded, histories, prerequisites)
    return StoredEvent(
        stored=stored_text,
        act=None if first is None else ActSpan(first, min(last, cut.position)),
        rests_on=_related_views(ledger, before, cut),
        followed_by=_related_views(ledger, after, cut),
    )


class RawEvent(NamedTuple):
    """The stored text of an event; `says` is its sentence, or None if it is not what was signed."""

    text: str
    says: str | None


def raw_event(ledger: Ledger, position: int) -> RawEvent | None:
    """Return what is stored at a position, even if it is forged; None if nothing is."""
    with ledger.glancing() as connection:
        if not (rows := connection.execute(_EVENT_AT_POSITION, (position,)).fetchall()):
            return None
        says = None
        with suppress(Damaged):
            says = ledger.checked.events(connection, rows)[0].facts.words()
    return RawEvent((rows[0][1] or b"").decode(errors="replace"), says)


def _events_relied_on(
    ledger: Ledger, recorded: AnyRecorded, prerequisites: Iterable[int]
) -> list[AnyRecorded]:
    """Return the events that an event depends on, in recorded order."""
    positions = {*positions_named(recorded.facts), *prerequisites}
    if recorded.causation is not None:
        positions.add(recorded.causation)
    if (figure := load_disputed_position(ledger, recorded)) is not None:
        positions.add(figure)
    named_events = ledger.journal.events_at(sorted(positions)) if positions else ()
    events = {event.position: event for event in named_events}
    streams = [stream for stream in _streams_named(recorded.facts) if stream != recorded.stream]
    if streams:
        histories = ledger.journal.histories(streams, Cut(recorded.position))
        events.update(
            (history[-1].position, history[-1]) for history in histories.values() if history
        )
    return [events[position] for position in sorted(events) if position != recorded.position]


def _streams_near(recorded: AnyRecorded) -> list[str]:
    """Return an event's own stream, and the streams that usually hold its followers."""
    kind, _, rest = recorded.stream.partition("/")
    streams = [recorded.stream]
    if kind in _KINDS:
        season = rest.partition("/")[0]
        streams += [Scorecard.stream_id(season, unit) for unit in recorded.facts.concerns()]
        if cluster := getattr(recorded.facts, "cluster", None):
            streams += [Cluster.stream_id(cluster), ClusterYear.stream_id(season, cluster)]
    return streams


def _followers(
    ledger: Ledger,
    recorded: AnyRecorded,
    histories: Mapping[str, Sequence[AnyRecorded]],
    prerequisites: Mapping[int, frozenset[int]],
) -> list[AnyRecorded]:
    """Return the later events that depend on an event, in recorded order."""
    followers = {
        event.position: event
        for history in (*histories.values(), _possible_followers(ledger, recorded))
        for event in history
        if event.position > recorded.position and _refers_to(event, recorded)
    }
    own_history = histories[recorded.stream]
    followers |= {
        event.position: event
        for event in own_history
        if recorded.position in prerequisites[event.position]
    }
    if Scorecard.owns(recorded.stream):
        followers |= {
            event.position: event
            for event in disagreements_about(ledger, recorded.position, own_history)
        }
    return [followers[position] for position in sorted(followers)]


def _refers_to(event: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Return whether `earlier` caused an event, or the event names its position or its stream."""
    return (
        event.causation == earlier.position
        or earlier.position in positions_named(event.facts)
        or (event.stream != earlier.stream and earlier.stream in _streams_named(event.facts))
    )


def _prerequisites(history: Sequence[AnyRecorded]) -> Mapping[int, frozenset[int]]:
    """Map each event of a stream to the earlier ones there that it depends on, by position.

    All events of a scorecard depend on its self-score, which is too obvious to list.
    """
    # Each event provides some keys and requires others. This has each key's latest provider.
    providers: dict[Key, int] = {}
    prerequisites = {}
    for recorded in history:
        previous_type = _PREVIOUS_STAGE.get(type(recorded.facts))
        keys = [
            key
            for key, _ in required_keys(recorded, providers)
            if key[0] != NEEDS_SELF_SCORE.topics
        ]
        prerequisites[recorded.position] = frozenset(
            providers[key] for key in (*keys, (previous_type,)) if key in providers
        )
        providers.update(dict.fromkeys(provided_keys(recorded), recorded.position))
        providers[type(recorded.facts),] = recorded.position
    return prerequisites


def _possible_followers(ledger: Ledger, recorded: AnyRecorded) -> Sequence[AnyRecorded]:
    """Return later events, of any stream, that may depend on an event; `_refers_to` decides.

    This is a cheap search of the stored bytes. It finds events that it caused at the same
    instant, and events about the same units that contain its position or its stream's id.
    """
    positions = ledger.column(
        "select notification_id from ledger.events"
        " where recorded_at = %(at)s and notification_id > %(position)s"
        " and position(%(caused)s in state) > 0"
        " union select notification_id from reading.history of_it"
        " join reading.history later on later.unit = of_it.unit"
        " join ledger.events on notification_id = later.at_position"
        " where of_it.at_position = %(position)s and later.at_position > %(position)s"
        " and (position(%(digits)s in state) > 0"
        " or originator_id <> %(stream)s and position(%(named)s in state) > 0)",
        {
            "position": recorded.position,
            "at": recorded.recorded_at,
            "stream": recorded.stream,
            "caused": b'"causation":%d,' % recorded.position,
            "digits": b"%d" % recorded.position,
            "named": recorded.stream.encode(),
        },
    )
    return ledger.journal.events_at(positions) if positions else ()


def positions_named(facts: BaseModel) -> Iterator[int]:
    """Yield every journal position that an event's payload refers to, in nested records too."""
    position_fields = fields_with(type(facts), EVENT)
    for name in type(facts).model_fields:
        value = getattr(facts, name)
        for element in value if isinstance(value, tuple) else (value,):
            if isinstance(element, Value):
                yield from positions_named(element)
            elif name in position_fields and type(element) is int:
                yield element


def _streams_named(facts: Event) -> list[str]:
    streams = [getattr(facts, name) for name in fields_with(type(facts), STREAM)]
    return [stream for stream in streams if stream and stream.partition("/")[0] in _KINDS]


def _related_views(ledger: Ledger, events: Sequence[AnyRecorded], cut: Cut) -> tuple[Related, ...]:
    says = FactVersions(events, ledger.journal).says
    known_events = filter(cut.keeps, events)
    return tuple(
        Related(position=event.position, stream=event.stream, says=says(event))
        for event in known_events
    )


def is_in_effect(ledger: Ledger, position: int, day: date) -> bool:
    """Return whether an event is in effect by `day`. Raises Unknown if there is none."""
    return Cut(position, day).keeps(ledger.journal.at(position))

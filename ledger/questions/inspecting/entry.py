"""Query: the stored bytes of an event, and the events that it is related to."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import date
from typing import NamedTuple

from pydantic import BaseModel

from ledger.aggregates.award import AwardDecided, AwardNominated, AwardProposed
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.events import ON_THE_SELF_SCORE
from ledger.aggregates.year import ClusterYear
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.event_rows import PLAIN
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.fields import EVENT, STREAM, fields_with
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import Moment
from ledger.questions.disagreements.disputed import disagreements_about, figure_of
from ledger.questions.supposing.causes import Key, gives, needs

_STEPS: Mapping[type[Event], type[Event]] = {
    AwardProposed: AwardNominated,
    AwardDecided: AwardProposed,
}
"""The step before, on the way to an award."""
_AT = PLAIN + "where notification_id = %s"
_KINDS = frozenset({"award", "criteria", "dispute", "meeting", "reprimand"})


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
    """Return the stored event at a position. Unknown: there is none."""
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
    stored, first, last = row
    if first is None and recorded.act_from:  # an act without a key
        first, last = recorded.act_from, ledger.journal.with_its_act(recorded)[-1].position
    histories = ledger.journal.histories(_streams_near(recorded))
    needed = _needed(histories[recorded.stream])
    before = _before(ledger, recorded, needed[position])
    after = _after(ledger, recorded, histories, needed)
    return StoredEvent(
        stored=stored,
        act=None if first is None else ActSpan(first, min(last, cut.position)),
        rests_on=_related(ledger, before, cut),
        followed_by=_related(ledger, after, cut),
    )


class RawEvent(NamedTuple):
    """The stored text of an event; `says` is its sentence, or None if it is not what was signed."""

    text: str
    says: str | None


def raw_event(ledger: Ledger, position: int) -> RawEvent | None:
    """Return what is stored at a position, even if it is forged; None if nothing is."""
    with ledger.glancing() as connection:
        if not (rows := connection.execute(_AT, (position,)).fetchall()):
            return None
        says = None
        with suppress(Damaged):
            says = ledger.checked.events(connection, rows)[0].facts.words()
    return RawEvent((rows[0][1] or b"").decode(errors="replace"), says)


def _before(ledger: Ledger, recorded: AnyRecorded, needed: Iterable[int]) -> list[AnyRecorded]:
    named = {*positions_named(recorded.facts), *needed}
    if recorded.causation is not None:
        named.add(recorded.causation)
    if (figure := figure_of(ledger, recorded)) is not None:
        named.add(figure)
    found = {r.position: r for r in ledger.journal.chosen(sorted(named))} if named else {}
    streams = [s for s in _streams_named(recorded.facts) if s != recorded.stream]
    if streams:
        known = ledger.journal.histories(streams, Cut(recorded.position))
        found.update((h[-1].position, h[-1]) for h in known.values() if h)
    return [found[position] for position in sorted(found) if position != recorded.position]


def _streams_near(recorded: AnyRecorded) -> list[str]:
    """Return an event's own stream, and those in which others usually go on from it."""
    kind, _, rest = recorded.stream.partition("/")
    streams = [recorded.stream]
    if kind in _KINDS:
        season = rest.partition("/")[0]
        streams += [Scorecard.stream_id(season, unit) for unit in recorded.facts.concerns()]
    cluster = getattr(recorded.facts, "cluster", None)
    if kind in _KINDS and cluster:
        streams += [
            Cluster.stream_id(cluster),
            ClusterYear.stream_id(rest.partition("/")[0], cluster),
        ]
    return streams


def _after(
    ledger: Ledger,
    recorded: AnyRecorded,
    histories: Mapping[str, Sequence[AnyRecorded]],
    needed: Mapping[int, frozenset[int]],
) -> list[AnyRecorded]:
    """Return the later events that depend on an event, in recorded order."""
    found = {
        r.position: r
        for history in (*histories.values(), _may_follow(ledger, recorded))
        for r in history
        if r.position > recorded.position and _refers_to(r, recorded)
    }
    own = histories[recorded.stream]
    found |= {r.position: r for r in own if recorded.position in needed[r.position]}
    if Scorecard.owns(recorded.stream):
        found |= {r.position: r for r in disagreements_about(ledger, recorded.position, own)}
    return [found[position] for position in sorted(found)]


def _refers_to(event: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Return whether `earlier` caused an event, or the event names its position or its stream."""
    return (
        event.causation == earlier.position
        or earlier.position in positions_named(event.facts)
        or (event.stream != earlier.stream and earlier.stream in _streams_named(event.facts))
    )


def _needed(history: Sequence[AnyRecorded]) -> Mapping[int, frozenset[int]]:
    """Return, for each event of a stream, the earlier ones there that it goes on from.

    All events of a card go on from its self-score, which nobody needs to be told.
    """
    given: dict[Key, int] = {}
    found = {}
    for recorded in history:
        step = _STEPS.get(type(recorded.facts))
        keys = [key for key, _ in needs(recorded, given) if key[0] != ON_THE_SELF_SCORE.topics]
        found[recorded.position] = frozenset(given[k] for k in (*keys, (step,)) if k in given)
        given.update(dict.fromkeys(gives(recorded), recorded.position))
        given[type(recorded.facts),] = recorded.position
    return found


def _may_follow(ledger: Ledger, recorded: AnyRecorded) -> Sequence[AnyRecorded]:
    """Return later events, of any stream, that may go on from an event.

    These are what it caused at the same instant, and events about the same units whose bytes have
    the digits of its position or the id of its stream.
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
    return ledger.journal.chosen(positions) if positions else ()


def positions_named(facts: BaseModel) -> Iterator[int]:
    """Yield every place in the journal that an event's facts name, in records inside it too."""
    places = fields_with(type(facts), EVENT)
    for name in type(facts).model_fields:
        value = getattr(facts, name)
        for one in value if isinstance(value, tuple) else (value,):
            if isinstance(one, Value):
                yield from positions_named(one)
            elif name in places and type(one) is int:
                yield one


def _streams_named(facts: Event) -> list[str]:
    named = [getattr(facts, name) for name in fields_with(type(facts), STREAM)]
    return [stream for stream in named if stream and stream.partition("/")[0] in _KINDS]


def _related(ledger: Ledger, events: Sequence[AnyRecorded], cut: Cut) -> tuple[Related, ...]:
    says = FactVersions(events, ledger.journal).says
    kept = filter(cut.keeps, events)
    return tuple(Related(position=r.position, stream=r.stream, says=says(r)) for r in kept)


def is_in_effect(ledger: Ledger, position: int, day: date) -> bool:
    """Return whether the ledger as of a day has an event. Unknown: there is no such event."""
    return Cut(position, day).keeps(ledger.journal.at(position))

"""A view of a journal with other events than are stored, for commands that are only tried out.

A preview, a combined command and a correction all run ordinary commands against events that differ
from the stored ones. Every read of such a view must agree with every other, so each is implemented
once, here. Subclasses decide only what `record` does.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import datetime
from itertools import chain
from operator import attrgetter

from ledger.journal.inserting import PositionSpan
from ledger.journal.journal import PAGE, Cut, Journal
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import LAST_POSITION

History = tuple[AnyRecorded, ...]
Histories = dict[str, History]


class Overlay(Journal):
    """Shows a journal (`base`) up to a point in time, with events left out, replaced or appended.

    Replaced and appended events have provisional positions, so a caller's `until` never hides them.
    An event that is left out can still be looked up by its position, as a voided event can.
    """

    def __init__(
        self,
        journal: Journal,
        until: Cut | None = None,
        select: Callable[[str, History], History] | None = None,
        *,
        snapshot: bool = False,
    ) -> None:
        """A `snapshot` reads each stream once, with its erasable fields, into `base_histories`.

        `select` picks the events to show from a stream's history. It implies a snapshot, and makes
        reads ignore their own `until`; the one given here still applies.
        """
        self.base, self.recorder, self._select = journal, journal.recorder, select
        self._is_snapshot = snapshot or select is not None
        self.has_read_models = journal.has_read_models and not self._is_snapshot
        self._head = journal.head() if self._is_snapshot else None
        self._until = until or (self._head and Cut(self._head[0]))
        self.base_histories: Histories = {}
        self._listed: dict[str, Sequence[str]] = {}
        self.rewritten: Histories = {}
        """The histories that replace those of `base`, by stream."""
        self.appended: Histories = {}
        """The events that follow those of `base`, by stream; see `append`."""
        self._appended_count = 0
        self._appended_by_kind = defaultdict[str, list[str]](list)

    def append(self, event: AnyRecorded) -> None:
        """Show an event after all others."""
        if event.stream not in self.appended:
            self._appended_by_kind[event.stream.partition("/")[0]].append(event.stream)
        self.appended[event.stream] = (*self.appended.get(event.stream, ()), event)
        self._appended_count += 1

    def head(self) -> tuple[int, datetime]:
        """Return the last position in use, even after `until`, so new events get unused ones."""
        position, recorded_at = self._head or self.base.head()
        return position + self._appended_count, recorded_at

    def histories(
        self, streams: Sequence[str], until: Cut | None = None, *, whole: bool = False
    ) -> Histories:
        """Return the events of several streams, keyed by stream."""
        if not self._is_snapshot:
            return self._overlaid(self.base.histories(streams, self._cut(until), whole=whole))
        if unread := [stream for stream in streams if stream not in self.base_histories]:
            self.base_histories |= self.base.histories(unread, self._until, whole=True)
        if until and not self._select:
            return self._overlaid(
                {s: tuple(filter(until.keeps, self.base_histories[s])) for s in streams}
            )
        return self._overlaid({stream: self.base_histories[stream] for stream in streams})

    def below(self, *prefixes: str, until: Cut | None = None) -> Histories:
        """Return the histories of the streams that have events and one of these prefixes."""
        own_streams = self._own_streams(prefixes)
        if not self._is_snapshot:
            from_base = self.base.below(*prefixes, until=self._cut(until))
            histories = self._overlaid(
                from_base | {s: () for s in own_streams if s not in from_base}
            )
        else:
            self._listed |= {p: self.base.streams(p) for p in prefixes if p not in self._listed}
            streams = {*own_streams}.union(*map(self._listed.__getitem__, prefixes))
            histories = self.histories(sorted(streams), until)
        return {stream: history for stream, history in histories.items() if history}

    def streams(self, prefix: str, until: Cut | None = None) -> tuple[str, ...]:
        """Return the ids of the streams that have events and begin with a prefix, in order."""
        if self._is_snapshot or self.rewritten:
            return tuple(sorted(self.below(prefix, until=until)))
        from_base = self.base.streams(prefix, self._cut(until))
        return tuple(sorted({*from_base, *self._own_streams((prefix,))}))

    def iter_histories(
        self, streams: Sequence[str], until: Cut
    ) -> Iterator[tuple[str, list[AnyRecorded]]]:
        """Yield the id and the events of each of these streams that has any."""
        return ((s, [*events]) for s, events in self.histories(streams, until).items() if events)

    def events_after(self, streams: Sequence[str], after: int, until: Cut) -> list[AnyRecorded]:
        """Return the events of these streams after the position `after`."""
        from_base = self.base.events_after(streams, after, until)
        return self._merge_visible(from_base, lambda e: e.stream in streams and e.position > after)

    def error_declarations(self, streams: Sequence[str], until: Cut) -> list[AnyRecorded]:
        """Return the `EnteredInError` events of these streams."""
        from_base = self.base.error_declarations(streams, until)
        return self._merge_visible(
            from_base, lambda e: e.stream in streams and type(e.facts) is EnteredInError
        )

    def since(self, position: int, *, limit: int = PAGE, whole: bool = True) -> list[AnyRecorded]:
        """Return the next events after a position, at most `limit`."""
        from_base = self.base.since(position, limit=LAST_POSITION, whole=whole)
        return self._merge_visible(from_base, lambda event: event.position > position)[:limit]

    def matching(
        self,
        span: PositionSpan,
        limit: int,
        streams: Sequence[str] = (),
        prefixes: Sequence[str] = (),
        topics: Sequence[str] | None = None,
    ) -> list[AnyRecorded]:
        """Return the first `limit` events in a range of positions that pass the given filters."""

        def passes(event: AnyRecorded) -> bool:
            is_named = event.stream in streams or event.stream.startswith(tuple(prefixes))
            has_topic = not topics or event.topic in topics
            is_within = span.first <= event.position <= span.last
            return is_within and has_topic and (is_named or not (streams or prefixes))

        from_base = self.base.matching(span, LAST_POSITION, streams, prefixes, topics)
        return self._merge_visible(from_base, passes)[:limit]

    def recorded_after(self, instant: datetime) -> list[AnyRecorded]:
        """Return the events whose recording time is later than `instant`."""
        return self._merge_visible(
            self.base.recorded_after(instant), lambda event: event.recorded_at > instant
        )

    def position_at(self, instant: datetime) -> int:
        """Return the last position recorded at or before an instant."""
        base_position = min(
            self.base.position_at(instant), (self._until or Cut(LAST_POSITION)).position
        )
        new_events = chain(*self.appended.values())
        new_positions = [event.position for event in new_events if event.recorded_at <= instant]
        return max([base_position, *new_positions])

    def events_at(self, positions: Sequence[int]) -> list[AnyRecorded]:
        """Return the events at these positions, leaving out positions that do not exist."""
        position_set = {*positions}
        return self._merge(
            self.base.events_at(positions), lambda event: event.position in position_set
        )

    def at(self, position: int, field: str | None = None) -> AnyRecorded:
        """Return the event at a position. Raises Unknown if there is none."""
        for event in self.events_at([position]):
            return event
        raise Unknown(
            both(f"không có sự kiện số {position}", f"There is no event {position}."), field=field
        )

    def with_their_acts(self, events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
        """Return all events of the same commands as `events`."""
        acts = {event.act for event in events}
        return self._merge(self.base.with_their_acts(events), lambda event: event.act in acts)

    def _cut(self, until: Cut | None) -> Cut | None:
        """Return the earlier of a caller's point in time and the overlay's."""
        if until is None or self._until is None:
            return until or self._until
        days = filter(None, (until.valid_on, self._until.valid_on))
        return Cut(min(until.position, self._until.position), min(days, default=None))

    def _own_streams(self, prefixes: tuple[str, ...]) -> list[str]:
        kinds = [self._appended_by_kind.get(prefix.partition("/")[0], ()) for prefix in prefixes]
        return sorted([s for s in {*self.rewritten}.union(*kinds) if s.startswith(prefixes)])

    def _overlaid(self, from_base: Histories) -> Histories:
        """Turn histories of `base` into those of the overlay."""
        for stream, history in from_base.items():
            if stream in self.rewritten:
                from_base[stream] = self.rewritten[stream]
            elif self._select:
                from_base[stream] = self._select(stream, history)
            from_base[stream] += self.appended.get(stream, ())
        return from_base

    def _merge(
        self, from_base: Iterable[AnyRecorded], is_wanted: Callable[[AnyRecorded], bool]
    ) -> list[AnyRecorded]:
        """Merge events of `base` with the overlay's own that pass `is_wanted`, by position."""
        own_events = filter(is_wanted, chain(*self.rewritten.values(), *self.appended.values()))
        from_base = filter(self._until.keeps, from_base) if self._until else from_base
        return sorted(
            {e.position: e for e in (*from_base, *own_events)}.values(), key=attrgetter("position")
        )

    def _merge_visible(
        self, from_base: Sequence[AnyRecorded], is_wanted: Callable[[AnyRecorded], bool]
    ) -> list[AnyRecorded]:
        """Like `_merge`, but without the events that the overlay's histories leave out."""
        changed_streams = {
            event.stream for event in from_base if self._select or event.stream in self.rewritten
        }
        histories = self.histories([*changed_streams]) if changed_streams else {}
        positions = {event.position for history in histories.values() for event in history}
        visible = (
            event
            for event in from_base
            if event.stream not in changed_streams or event.position in positions
        )
        return self._merge(visible, is_wanted)

"""Filter the journal by stream and topic for programs that follow it (ADR 47).

A subscriber gets the events that match, and also those that void, restore, respell or erase
a matching event; otherwise its copy would go stale. `candidates` reads a superset from the
database, and `narrow` drops the rest.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.aggregates.erasure_register import ErasureOrdered, ErasureRegister
from ledger.journal.inserting import PositionSpan
from ledger.journal.journal import Journal
from ledger.journal.mapper import UPCASTERS
from ledger.journal.notifications import stored_topics
from ledger.kernel.events import STREAMS, TOPICS, AnyRecorded
from ledger.kernel.refusals import Faults
from ledger.projections.versions import AMENDING, FactVersions


class EventFilter(NamedTuple):
    """Events of any of the streams or prefixes, with any of the topics; empty means all."""

    stream: Sequence[str] = ()
    stream_prefix: Sequence[str] = ()
    topic: Sequence[str] = ()

    def check(self) -> None:
        """Refuse a filter that no event can ever match: its subscriber would wait for ever."""
        faults = Faults()
        kinds = tuple(kind.stream_prefix() for kind in STREAMS.values())
        for topic in self.topic:
            says = f"không có loại sự kiện {topic}; xem /v1/topics"
            faults.check(topic in TOPICS and topic not in UPCASTERS, says, field="topic")
        for stream in self.stream:
            kind = STREAMS.get(stream.partition("/")[0])
            fits = kind and stream.count("/") == len(kind.stream_key) and not stream.endswith("/")
            says = f"mã có dạng {kind.stream_template}" if kind else f"có: {', '.join(kinds)}"
            faults.check(fits, f"không có chuỗi sự kiện {stream}; {says}", field="stream")
        for prefix in self.stream_prefix:
            fits = prefix.startswith(kinds) or any(kind.startswith(prefix) for kind in kinds)
            says = f"không chuỗi sự kiện nào có mã bắt đầu bằng {prefix}; có: {', '.join(kinds)}"
            faults.check(fits, says, field="stream_prefix")
        faults.refuse()

    def candidates(self, journal: Journal, after: int, upto: int, limit: int) -> list[AnyRecorded]:
        """Return the next events that match or may amend one that does, at most `limit`."""
        prefixes, topics = [*self.stream_prefix], [*self.topic]
        if self.stream or prefixes:
            prefixes.append(ErasureRegister.stream_prefix())
        if topics:
            topics += [kind.topic for kind in (*AMENDING, ErasureOrdered)]
        span = PositionSpan(min(after, upto) + 1, upto)
        return journal.matching(span, limit, self.stream, prefixes, stored_topics(topics))

    def narrow(
        self, journal: Journal, candidates: Sequence[AnyRecorded], versions: FactVersions
    ) -> Sequence[AnyRecorded]:
        """Return the candidates that match, or void, restore, respell or erase one that does."""
        if not any(self):
            return candidates

        def is_wanted(event: AnyRecorded | None) -> bool:
            while event and not self._matches(event):
                event = versions.target_of(event) if type(event.facts) in AMENDING else None
            return event is not None

        orders = {
            event.position: facts.positions
            for event in candidates
            if type(facts := event.facts) is ErasureOrdered
        }
        erased_positions = [position for positions in orders.values() for position in positions]
        erased_events = journal.events_at(erased_positions) if orders else ()
        wanted_erased = {event.position for event in erased_events if is_wanted(event)}
        return [
            event
            for event in candidates
            if is_wanted(event) or wanted_erased & {*orders.get(event.position, ())}
        ]

    def _matches(self, event: AnyRecorded) -> bool:
        prefixes = tuple(self.stream_prefix)
        is_of_stream = event.stream in self.stream or event.stream.startswith(prefixes)
        if (self.stream or self.stream_prefix) and not is_of_stream:
            return False
        return not self.topic or event.topic in self.topic


EVERY_EVENT = EventFilter()

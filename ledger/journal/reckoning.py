"""Memoises pure functions of the events up to a point in time (ADR 56).

A `Reckoning` is a read-only view of the journal at that point:

    @reckoned
    def stage(reckoning: Reckoning, season: str, unit: str) -> CardStage:
        return reckoning.state(Scorecard, season, unit).stage

While such a function runs, the streams that it reads and the other such functions that it calls are
recorded. It runs again only when one of those has changed. A "name" is what such a read is recorded
under: a stream's id, or a prefix whose streams were listed. A `Cut` is the last position to read
and, optionally, the last effective date (`valid_on`).
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from functools import wraps
from typing import Any, Concatenate, Literal, NamedTuple, cast

from ledger.journal.journal import Cut, Journal
from ledger.journal.read_tracing import ANY, READS, note_reads, reads_outdated_by
from ledger.journal.regulations import Regulations
from ledger.kernel.events import AnyRecorded, State, standing
from ledger.kernel.refusals import LedgerError

Histories = dict[str, tuple[AnyRecorded, ...]]
_Call = tuple[Callable[..., Any], tuple[Hashable, ...]]
_Form = Literal["list", "events", "whole events"]
"""What is cached under a name; the name alone is ambiguous, as a stream's id may be a prefix."""
MOST_EVENTS, MOST_RESULTS = 60_000, 6_000
"""A `ReckonedMemory` above these sizes is replaced by an empty one. A season of 600 units fits."""


class _Result(NamedTuple):
    """A value that is valid at position `position`, with the streams, prefixes and calls it read.

    `mark` is a token that changes with the value. Dependent results store it in their `calls`
    instead of the value, so that they do not keep an outdated value in memory.
    """

    position: int
    value: Any
    names: Collection[str]
    calls: Sequence[tuple[_Call, object]] = ()
    mark: object = None


@dataclass
class ReckonedMemory:
    """The cache that reckonings share: what was read (`stored`) and what was computed (`results`).

    `changes[i]` has the names that the event at position `begun + 1 + i` made stale.
    """

    begun: int
    changes: list[Sequence[str]] = field(default_factory=list)
    stored: dict[tuple[str, _Form], _Result] = field(default_factory=dict)
    results: dict[_Call, _Result] = field(default_factory=dict)
    events: int = 0

    @property
    def is_full(self) -> bool:
        """Whether the cache has exceeded `MOST_EVENTS` or `MOST_RESULTS`."""
        size = self.events + len(self.stored) + len(self.changes)
        return size > MOST_EVENTS or len(self.results) > MOST_RESULTS


class Reckoning:
    """A read-only view of the journal at a point in time (`cut`), for use by one thread.

    Of the methods of `regulations`, use only `by_id` and `for_season`.
    """

    def __init__(
        self,
        journal: Journal,
        regulations: Regulations,
        cut: Cut,
        memory: ReckonedMemory | None = None,
        expect_complete: Callable[[], None] = lambda: None,
    ) -> None:
        """Create a view; `memory` is the shared cache, and must know all changes up to `cut`.

        Without `memory`, nothing is shared. Rankings and eligibility checks call `expect_complete`,
        which raises Damaged if events were deleted.
        """
        self.expect_complete = expect_complete
        self.regulations, self.valid_on = regulations, cut.valid_on
        self._journal, self.cut = journal, cut
        self._memory = memory or ReckonedMemory(cut.position)
        self._results = self._memory.results if cut.valid_on is None else {}
        self._added_events: Histories = defaultdict(tuple)
        self._omitted_positions: dict[str, set[int]] = defaultdict(set)
        self._supposed_changes: set[str] = set()
        self._until: int | None = None  # the position passed to `at`
        self._changes: dict[int, set[str]] = {}  # the cache of `_changed_since`
        self._current: dict[_Call, _Result] = {}  # the results known to be valid in this view
        # What the running function has read and called so far, and how deeply it is nested.
        self._names: set[str] = set()
        self._calls: dict[_Call, object] = {}
        self._depth = 0

    def supposing(
        self, coming: Iterable[AnyRecorded] = (), without: Iterable[AnyRecorded] = ()
    ) -> Reckoning:
        """Return a what-if view that adds the events `coming` and leaves out those in `without`.

        Call it outside reckoned functions: what the other reckoning reads is not recorded here.
        """
        other = Reckoning(
            self._journal, self.regulations, self.cut, self._memory, self.expect_complete
        )
        other._results = self._results
        for event in coming:
            other._added_events[event.stream] += (event,)
            other._supposed_changes.update(
                reads_outdated_by(event.stream, is_first=event.version <= 1)
            )
        for event in without:
            other._omitted_positions[event.stream].add(event.position)
        other._supposed_changes.update(other._omitted_positions)
        return other

    def at(self, position: int) -> Reckoning:
        """Return a view as of an earlier position; streams that began later are empty.

        A `@reckoned` function may call this, because no later event changes what it reads there.
        """
        if position > self.cut.position:  # the position of an event added by `supposing`
            added_events = [event for events in self._added_events.values() for event in events]
            earlier = [event for event in added_events if event.position <= position]
            return self.supposing(earlier) if len(earlier) < len(added_events) else self
        other = self.supposing()
        other._until = position  # noqa: SLF001 — of this class
        return other

    # Reading

    def streams(self, prefix: str) -> Sequence[str]:
        """Return in order the ids of streams that begin with a prefix, which ends in a slash."""
        if not prefix.endswith("/"):
            raise ValueError(f"{prefix} is no prefix of streams")
        listing = self._read(
            [prefix], "list", lambda _: {prefix: self._journal.streams(prefix, self.cut)}
        )
        new_streams = [stream for stream in self._added_events if stream.startswith(prefix)]
        return sorted({*listing[prefix], *new_streams}) if new_streams else listing[prefix]

    def histories(
        self, streams: Sequence[str], *, whole: bool = False, undated: bool = False
    ) -> Histories:
        """Return the events of each stream, with their erasable fields if `whole`.

        With `undated`, also return those that take effect after `valid_on`.
        """
        undated_cut = Cut(self.cut.position)
        by_stream = self._read(
            streams,
            "whole events" if whole else "events",
            lambda unread: self._journal.histories(unread, undated_cut, whole=whole),
        )
        if self.valid_on and not undated:
            by_stream = {
                stream: tuple(filter(self.cut.keeps, history))
                for stream, history in by_stream.items()
            }
        if (until := self._until) is not None:
            for stream in filter(self._has_later_events, streams):
                by_stream[stream] = tuple(r for r in by_stream[stream] if r.position <= until)
        for stream in self._supposed_changes & by_stream.keys():
            if left_out := self._omitted_positions.get(stream):
                by_stream[stream] = standing(by_stream[stream], left_out)
            by_stream[stream] += self._added_events.get(stream, ())
        return by_stream

    def below(self, prefix: str, *, undated: bool = False) -> Histories:
        """Return the histories of the streams that begin with a prefix and have events."""
        by_stream = self.histories(self.streams(prefix), undated=undated)
        return {stream: history for stream, history in by_stream.items() if history}

    def state[S: State](self, kind: type[S], *codes: str, undated: bool = False) -> S:
        """Return the state of the stream with these codes."""
        stream = kind.stream_id(*codes)
        return kind.folded(stream, self.histories([stream], undated=undated)[stream])

    def states[S: State](self, kind: type[S], *codes: str, undated: bool = False) -> dict[str, S]:
        """Return the states of all streams whose first codes are these, by the rest of the id."""
        prefix = kind.stream_prefix(*codes)
        histories = self.below(prefix, undated=undated)
        return {s.removeprefix(prefix): kind.folded(s, history) for s, history in histories.items()}

    def events_at(self, positions: Collection[int]) -> list[AnyRecorded]:
        """Return in order, with erasable parts, the events at positions that other events name."""
        in_journal = [position for position in positions if position <= self.cut.position]
        coming = (r for new in self._added_events.values() for r in new if r.position in positions)
        recorded = self._journal.events_at(in_journal) if in_journal else []
        return [*recorded, *sorted(coming, key=lambda r: r.position)]

    def with_its_act(self, recorded: AnyRecorded) -> list[AnyRecorded]:
        """Return the events of the same command as `recorded`, in order, with erasable fields."""
        if recorded.position <= self.cut.position:
            act = self._journal.with_its_act(recorded)
            return [r for r in act if r.position <= self.cut.position]
        coming = (r for new in self._added_events.values() for r in new if r.act == recorded.act)
        return sorted(coming, key=lambda r: r.position)

    def _read[T](
        self,
        names: Sequence[str],
        form: _Form,
        load: Callable[[Sequence[str]], dict[str, tuple[T, ...]]],
    ) -> dict[str, tuple[T, ...]]:
        """Return the data for each stream or prefix, calling `load` only for stale entries."""
        self._names.update(names)
        note_reads(names)
        memory, position = self._memory, self.cut.position
        entries = {name: memory.stored.get((name, form), _NOTHING) for name in names}
        values = {name: result.value for name, result in entries.items()}
        unread = [
            name
            for name, result in entries.items()
            if result is _NOTHING or name in self._changed_since(result.position)
        ]
        if unread:
            values |= load(unread)
        for name, result in entries.items():
            if result.position < position:
                memory.events += len(values[name]) - len(result.value)
                memory.stored[name, form] = _Result(position, values[name], ())
        return values

    def _has_later_events(self, name: str) -> bool:
        """Return whether a stream that was read has events after the position passed to `at`."""
        if self._until is None:
            return False
        forms: tuple[_Form, ...] = ("events", "whole events")
        entries = (self._memory.stored.get((name, form), _NOTHING) for form in forms)
        return any(entry.value[-1].position > self._until for entry in entries if entry.value)

    # Working out

    def value_of(self, call: _Call) -> Any:  # noqa: ANN401 — what the function returns
        """Return a memoised call's value, and record it as a dependency of the caller."""
        self._calls[call] = None  # if it raises, a caller that goes on is not reused
        result = self._result(call)
        self._calls[call] = result.mark
        # `READS` collects the dependencies of a surrounding cached query; `ANY` means all streams.
        if not self._depth and (reads := READS.get()) is not None and ANY not in reads:
            self._report_reads(result, reads)
        return result.value

    def _report_reads(self, result: _Result, reads: set[str]) -> None:
        """Add a result's direct and indirect dependencies to the query cache's `reads`."""
        results, seen_calls = [result], set[_Call]()
        while results:
            result = results.pop()
            reads.update(result.names)
            for call, mark in result.calls:
                if mark is None:  # it raised, after reads that nobody kept
                    reads.add(ANY)
                elif call not in seen_calls:
                    seen_calls.add(call)
                    results.append(self._result(call))

    def _result(self, call: _Call) -> _Result:
        if call in self._current:
            return self._current[call]
        position, previous = self.cut.position, self._results.get(call)
        if previous and self._is_still_valid(previous):
            result = _Result(
                position, previous.value, previous.names, previous.calls, previous.mark
            )
        else:
            result = self._run(call)
            # An equal tuple keeps its old mark, so the results that depend on it stay valid.
            if previous and type(result.value) is tuple and result.value == previous.value:
                result = result._replace(value=previous.value, mark=previous.mark)
        if self._is_shareable(result) and (previous is None or previous.position <= position):
            self._results[call] = result
        self._current[call] = result
        return result

    def _is_shareable(self, result: _Result) -> bool:
        """Return whether a result may enter the shared cache.

        It may not if `supposing` or `at` could have made it differ from the result for the recorded
        events.
        """
        if self._until is None:
            return not self._supposed_changes
        dependencies = ((self._results.get(call, _NOTHING), mark) for call, mark in result.calls)
        return not any(map(self._has_later_events, result.names)) and all(
            other.position == result.position and other.mark is mark for other, mark in dependencies
        )

    def _is_still_valid(self, result: _Result) -> bool:
        """Return whether a cached result's dependencies are unchanged, checking calls in order."""
        if self._until is not None:
            if any(map(self._has_later_events, result.names)):
                return False
        elif result.position == self.cut.position and not self._supposed_changes:
            return True
        changes = self._changed_since(result.position), self._supposed_changes
        try:
            return all(names.isdisjoint(result.names) for names in changes) and all(
                self._result(call).mark is mark for call, mark in result.calls
            )
        except LedgerError:
            return False

    def _run(self, call: _Call) -> _Result:
        function, arguments = call
        outer = self._names, self._calls, self._depth
        self._names, self._calls, self._depth = set(), {}, self._depth + 1
        try:
            value = function(self, *arguments)
            return _Result(self.cut.position, value, self._names, (*self._calls.items(),), object())
        finally:
            self._names, self._calls, self._depth = outer

    def _changed_since(self, position: int) -> set[str]:
        """Return the streams and prefixes that differ between a position and this one."""
        if position not in self._changes:
            first, last = sorted(end - self._memory.begun for end in (position, self.cut.position))
            self._changes[position] = set().union(*self._memory.changes[first:last])
        return self._changes[position]


_NOTHING = _Result(-1, (), ())


def reckoned[**P, T](
    function: Callable[Concatenate[Reckoning, P], T],
) -> Callable[Concatenate[Reckoning, P], T]:
    """Memoise a function whose arguments are a reckoning and hashable, positional values.

    The function must read nothing else: no clock, read model or ledger, nor the position of the
    cut. Threads share its result, so that must not be mutated or refer to the reckoning. A
    plain tuple that equals the previous result counts as unchanged, so its callers do not run
    again.
    """

    @wraps(function)
    def wrapper(reckoning: Reckoning, *arguments: Hashable) -> T:
        return cast("T", reckoning.value_of((function, arguments)))

    return cast("Callable[Concatenate[Reckoning, P], T]", wrapper)

"""A query cache; a result stays valid until a stream that it read gets a new event (ADR 56).

Every page needs to know who the user is, what things are called, and which commands are allowed
next. All that depends on streams that change rarely, such as roles and clusters, while on the last
day of a season scorecards change all the time. So a new score must not invalidate cached roles.

While a query runs, the names of what it reads are traced: streams ("unit/PA"), stream prefixes
("unit/*") and tables. The cache notes the position at which each name last changed, and reuses a
result if none of its names has changed since it was computed.

Only a request that has called `refresh` to check for new events uses the cache; all others query
the database. The whole cache is dropped when the head position has moved back, when a known
position holds a different event, and when a different database server responds: a result may be
newer than the last check, and come from events that a failover has lost.

The head position does not count as a read, so a cached result may name an earlier position with the
same content. Nor does an event that is fetched by position: only an erasure changes it, and that
clears the cache. A cached object that reads lazily must declare those reads when it is made, as
`MeetingNames` does.
"""

from collections.abc import Callable, Collection, Hashable
from contextvars import ContextVar
from dataclasses import dataclass, field
from itertools import repeat
from threading import Lock
from time import monotonic
from typing import Any, NamedTuple
from warnings import warn

from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.journal.checking.deletions import DELETION_MARK, DeletionDetector
from ledger.journal.read_tracing import (
    ANY,
    all_streams_under,
    note_reads,
    reads_outdated_by,
    run_tracing_reads,
)
from ledger.journal.reckoning import ReckonedMemory
from ledger.journal.recorder import LedgerRecorder

MOST_CACHED_RESULTS = 20_000
"""The limit on cached results: a ledger has many pages and may not change for months."""
_MOST_NEW_EVENTS = 1_000
"""After more new events than this, the whole cache is cleared."""
_ERASES = all_streams_under(ErasureRegister.stream_prefix())
"""The erasure streams. Their events can erase text in any stream, so they clear the whole cache."""
_NAMING = (all_streams_under(NameRegister.stream_prefix()),)
_TABLES: dict[str, Collection[str]] = {
    "ledger.head": (),  # a cached result may report another position with the same data
    "ledger.reading_lock": (),
    "ledger.events": (ANY,),
    "ledger.erasable": (),
    "ledger.names": _NAMING,
    "ledger.earlier_names": _NAMING,
    "ledger.files": (),  # files are looked up by content hash
}
"""The tables besides read models that a cached query may read, with the streams they depend on."""
_SELECT_BACK_TO = (
    "select notification_id, originator_id, salt, originator_version,"
    f" (select {DELETION_MARK}) from ledger.events"
    " where notification_id between (select %s::bigint) and (select position from ledger.head)"
    f" order by notification_id desc limit {_MOST_NEW_EVENTS + 1}"
)
"""Selects the events from the head back to a known position. The random salt identifies an event
as well as its hash would, without a second table. With both bounds in subqueries, the server plans
the statement only once.
"""
_ENABLED_CACHE: ContextVar[QueryCache | None] = ContextVar("looked", default=None)


class _Head(NamedTuple):
    """The last position that was seen, and the salt that identifies the event there."""

    position: int
    salt: bytes | None


class _CachedResult(NamedTuple):
    """A cached result, with the position it was computed at, its dependencies and its input."""

    computed_at: int
    value: Any
    reads: Collection[str]
    source: object


@dataclass(slots=True)
class _Cache:
    """The cached results for one version of the event history.

    It is replaced rather than emptied, because other threads may still be writing to it.
    """

    generation: int
    """The history's generation, which rises whenever a position may hold a different event."""
    begun: int
    """The head position when this cache was created."""
    head: _Head
    changed: dict[str, int] = field(default_factory=dict)
    """For each traced name, the head position at which it was last seen to have changed."""
    answers: dict[Hashable, _CachedResult] = field(default_factory=dict)
    memory: ReckonedMemory = field(init=False)
    """A second cache, for memoised functions. Its `changes` lists the names each event outdated."""

    def __post_init__(self) -> None:
        self.memory = ReckonedMemory(self.begun)

    def last_change(self, reads: Collection[str]) -> int:
        """Return the position at which any of the dependencies in `reads` last changed.

        Earlier changes are unknown, so the result is at least the position where this cache began.
        """
        return max([*map(self.changed.get, reads, repeat(0)), self.begun])

    def is_valid_at(self, entry: _CachedResult, position: int) -> bool:
        """Return whether a cached result is also the result of its query at `position`."""
        if entry.computed_at == position:
            return True
        return self.last_change(entry.reads) <= min(entry.computed_at, position)


class QueryCache:
    """The query cache of one ledger in one process."""

    def __init__(self, recorder: LedgerRecorder) -> None:
        """Start with an empty cache."""
        self._recorder = recorder
        self._deletions = DeletionDetector(recorder)
        self._lock = Lock()
        self._refreshed_at = 0.0
        self._verdict_length = 0
        # A placeholder: its generation is older than any real one, so `refresh` replaces it.
        self._cache = _Cache(generation=-1, begun=-1, head=_Head(position=-1, salt=None))

    def refresh(self, since: float | None = None) -> None:
        """Invalidate outdated results, and enable the cache for the current request.

        One SQL statement checks for new or lost events. `since` is when the request arrived, by
        `time.monotonic`. Under load, another request has often checked since then, and the
        statement is skipped.
        """
        if since is not None and self._refreshed_at > since:
            self.enable()
            return
        started_at = monotonic()
        recorder = self._recorder
        # A repair changes results without an event, but always extends the integrity verdict file.
        verdict_length = recorder.checked_reads.verdicts.read().length
        if verdict_length != self._verdict_length:
            self._verdict_length = verdict_length
            recorder.history_changed()
        with recorder.reading(()) as connection:
            generation = recorder.history_generation()
            old_cache = self._cache
            old_head = old_cache.head
            # Rows of (position, stream, salt, version, deletion mark), newest first.
            rows = connection.execute(
                _SELECT_BACK_TO, (old_head.position,), prepare=True
            ).fetchall()
            if old_head.position > 0 and not rows:  # the head has gone back
                rows = connection.execute(_SELECT_BACK_TO, (0,), prepare=True).fetchall()
        head_position, _, salt, _, deletion_mark = rows[0] if rows else (0, "", None, 0, None)
        new_head = _Head(head_position, salt)
        if deletion_mark:
            self._deletions.observe(deletion_mark)
        # If that found deletions, it has extended the verdict file: start again.
        if recorder.checked_reads.verdicts.last.length != verdict_length:
            self.refresh()
            return
        # The old head now holds another event, or is too far back to check.
        is_history_replaced = old_head.position > 0 and not _continues_from(old_head, rows)
        changes = {
            position: reads_outdated_by(stream, is_first=version == 1)
            for position, stream, _, version, _ in reversed(rows)
            if 0 <= old_head.position < position  # the placeholder has nothing to outdate
        }
        with self._lock:
            # Start a new generation, unless another thread has already done so.
            is_current = old_cache.generation == generation == recorder.history_generation()
            if is_history_replaced and is_current:
                recorder.history_changed()
                generation += 1
            is_far_behind = new_head.position - old_head.position > _MOST_NEW_EVENTS
            has_gap = is_far_behind or old_cache.generation != generation
            self._advance_cache(generation, new_head, changes, has_gap=has_gap)
            self._refreshed_at = max(self._refreshed_at, started_at)
        self.enable()

    def _advance_cache(
        self, generation: int, head: _Head, changes: dict[int, list[str]], *, has_gap: bool
    ) -> None:
        """Bring the cache up to `head`, or replace it with an empty one. Call it under the lock.

        `changes` has the names that each new event outdates. With `has_gap`, some may be missing.
        """
        cache = self._cache
        if cache.generation < generation:
            self._cache = _Cache(generation, head.position, head)
            return
        if cache.generation > generation or cache.head.position >= head.position:
            return  # nothing is new, or another thread has seen more
        changed_names = set[str]().union(*changes.values())
        if has_gap or len(cache.changed) > MOST_CACHED_RESULTS or _ERASES in changed_names:
            self._cache = _Cache(generation, head.position, head)
            return
        cache.changed |= dict.fromkeys(changed_names, head.position)
        cache.memory.changes += [
            names for position, names in changes.items() if position > cache.head.position
        ]
        cache.head = head  # last, because other threads read without the lock

    def expect_complete(self, *, recount_for: object = None, mark: str | None = None) -> None:
        """Raise Damaged if events were deleted. After `refresh`, this usually needs no statement.

        Callers that store or print an integrity verdict pass `recount_for`: see
        `DeletionDetector.expect_none`. `mark` is the value of `DELETION_MARK`, an SQL expression
        that changes when events are deleted, if the caller has just read it.
        """
        if mark:
            self._deletions.observe(mark)
        elif recount_for is None and _ENABLED_CACHE.get() is not self:
            self._deletions.read_mark()
        self._deletions.expect_none(recount_for)

    def head_since(self, since: float) -> int:
        """Return the event store's last position, as read after the monotonic time `since`.

        Concurrent callers share one database check.
        """
        self.refresh(since)
        return self._cache.head.position

    def enable(self) -> None:
        """Enable the cache in this context, for a request that ran `refresh` in another thread."""
        _ENABLED_CACHE.set(self)

    def memory_at(self, position: int) -> ReckonedMemory | None:
        """Return the shared cache of `@reckoned` (memoised) functions, for use at `position`.

        Return None if this request has not enabled caching, if the event history was replaced, or
        if the cache does not cover that position.
        """
        if _ENABLED_CACHE.get() is not self:
            return None
        if position > self._cache.head.position:
            self.refresh()
        with self._lock:
            cache = self._cache
            if cache.memory.is_full:
                cache.memory = ReckonedMemory(cache.head.position)
            is_current = cache.generation == self._recorder.history_generation()
            covers_position = cache.memory.begun <= position <= cache.head.position
            return cache.memory if is_current and covers_position else None

    def cached_result[T](
        self, key: Hashable, ask: Callable[[], T], *, at: int | None = None, source: object = None
    ) -> T:
        """Return the cached result of the query `ask`, running it if its dependencies have changed.

        `at` is the event position that the query is for; None means the latest. Any input that
        `ask` does not read from the database belongs in `key`, or else in `source`. Only the result
        for the latest `source` is cached under each key. A query that reads data that events do not
        control, such as a draft, is not cached and issues a warning.
        """
        cache = self._cache
        is_enabled = _ENABLED_CACHE.get() is self  # has this request called `refresh`?
        if not is_enabled or cache.generation != self._recorder.history_generation():
            return ask()
        head_position = cache.head.position
        entry = cache.answers.get(key)
        if at is not None and not cache.begun <= at <= head_position:
            return ask()  # the cache does not know what changed outside this range
        position = head_position if at is None else at
        if entry and cache.is_valid_at(entry, position) and entry.source == source:
            value: T = entry.value
            note_reads(entry.reads)
            if entry.source is not source:  # identical objects compare faster than equal ones
                cache.answers[key] = entry._replace(source=source)
            return value
        value, reads = run_tracing_reads(ask)
        note_reads(reads)
        streams = self._streams(reads, key)
        # It is stored as the result at the head, so its streams must be unchanged since `position`.
        if streams is not None and cache.last_change(streams) <= position:
            if len(cache.answers) >= MOST_CACHED_RESULTS:
                cache.answers = {}
            cache.answers[key] = _CachedResult(head_position, value, streams, source)
        return value

    def _streams(self, reads: set[str], key: Hashable) -> Collection[str] | None:
        """Return the streams that a query depends on, replacing each table by its source streams.

        Warn and return None if a table has no known sources: the result could never be invalidated.
        """
        tables = {name for name in reads if "/" not in name and "." in name}
        sources = {**_TABLES, **self._recorder.read_models.sources} if tables else {}
        if unknown_tables := tables - sources.keys():
            warn(
                f"the answer {key!r} read {sorted(unknown_tables)}, which no event changes",
                stacklevel=3,
            )
            return None
        streams = (reads - tables).union(*map(sources.__getitem__, tables))
        return (ANY,) if ANY in streams else streams


def _continues_from(old_head: _Head, rows: list[Any]) -> bool:
    """Return whether the rows reach back to the very event that was last seen."""
    if not rows:
        return False
    _, _, oldest_salt, _, _ = rows[-1]
    return bool(oldest_salt == old_head.salt)

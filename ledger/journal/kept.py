"""A query cache; a result stays valid until a stream that it read gets a new event (ADR 56).

Every page needs to know who the user is, what things are called, and which commands are allowed
next. All that depends on streams that change rarely, such as roles and clusters, while on the last
day of a season scorecards change all the time. So a new score must not invalidate cached roles.

Only a request that has called `look` to check for new events uses the cache. For all other callers
each query goes to the database. The whole cache is dropped when the head position has moved back,
when a known position holds a different event, and when a different database server responds: a
result may be newer than the last check, and come from events that a failover has lost.

The head position does not count as a read, so a cached result may name an earlier position with the
same content. Nor does an event that is fetched by position: only an erasure changes it, and that
clears the cache. An object that reads later must declare so when it is made, as `MeetingNames`
does.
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
from ledger.journal.checking.deletions import DELETION_MARK, Deletions
from ledger.journal.reads import ANY, all_under, changed_by, note, run_tracing_reads
from ledger.journal.reckoning import ReckonedMemory
from ledger.journal.recorder import LedgerRecorder

MOST = 20_000
"""The limit on cached results: a ledger has many pages and may not change for months."""
_FAR = 1_000
"""After more new events than this, the whole cache is cleared."""
_ERASES = all_under(ErasureRegister.stream_prefix())
"""The erasure streams. Their events can erase text in any stream, so they clear the whole cache."""
_NAMING = (all_under(NameRegister.stream_prefix()),)
_TABLES: dict[str, Collection[str]] = {
    "ledger.head": (),  # a cached result may report another position with the same data
    "ledger.reading_lock": (),
    "ledger.events": (ANY,),
    "ledger.erasable": (),
    "ledger.names": _NAMING,
    "ledger.earlier_names": _NAMING,
    "ledger.files": (),  # files are looked up by content hash
}
"""For each table that is not a read model, the streams whose events change it."""
_SINCE = (
    "select notification_id, originator_id, salt, originator_version,"
    f" (select {DELETION_MARK}) from ledger.events"
    " where notification_id between (select %s::bigint) and (select position from ledger.head)"
    f" order by notification_id desc limit {_FAR + 1}"
)
"""Selects the events from the head back to a known position. The random salt identifies an event
as well as its hash would, without a second table. With both bounds in subqueries, the server plans
the statement only once.
"""
_LOOKED: ContextVar[Kept | None] = ContextVar("looked", default=None)


class _Answer(NamedTuple):
    """A cached result, with the position it was computed at, its dependencies and its input."""

    since: int
    value: Any
    reads: Collection[str]
    source: object


@dataclass(slots=True)
class _Cache:
    """The cached results for one version of the event history.

    It is replaced rather than emptied, because other threads may still be writing to it.
    """

    history: int
    begun: int
    head: tuple[int, bytes | None]
    """The last position that was seen, and the salt of its event."""
    changed: dict[str, int] = field(default_factory=dict)
    answers: dict[Hashable, _Answer] = field(default_factory=dict)
    memory: ReckonedMemory = field(init=False)

    def __post_init__(self) -> None:
        self.memory = ReckonedMemory(self.begun)

    def last_change(self, reads: Collection[str]) -> int:
        """Return the position at which any of the dependencies in `reads` last changed.

        Earlier changes are unknown, so the result is at least the position where this cache began.
        """
        return max([*map(self.changed.get, reads, repeat(0)), self.begun])


class Kept:
    """The query cache of one ledger in one process."""

    def __init__(self, recorder: LedgerRecorder) -> None:
        """Start with an empty cache."""
        self._recorder = recorder
        self._deletions = Deletions(recorder)
        self._lock = Lock()
        self._looked, self._verdict_length = 0.0, 0
        self._cache = _Cache(-1, -1, (-1, None))

    def look(self, since: float | None = None) -> None:
        """Invalidate outdated results, and enable the cache for the current request.

        One SQL statement checks for new or lost events. `since` is when the request arrived, by
        `time.monotonic`. Under load, another request has often checked since then, and the
        statement is skipped.
        """
        if since is not None and self._looked > since:
            self.go_on()
            return
        started_at, recorder = monotonic(), self._recorder
        # A repair changes results without an event, but always extends the integrity verdict file.
        if (length := recorder.checked.verdicts.read().length) != self._verdict_length:
            self._verdict_length = length
            recorder.history_changed()
        with recorder.reading(()) as connection:
            history, old_cache = recorder.history(), self._cache
            old_head, mark = old_cache.head
            rows = connection.execute(_SINCE, (old_head,), prepare=True).fetchall()
            if old_head > 0 and not rows:  # the head has gone back
                rows = connection.execute(_SINCE, (0,), prepare=True).fetchall()
        upto, _, salt, _, deletion_mark = rows[0] if rows else (0, "", None, 0, None)
        if deletion_mark:
            self._deletions.observe(deletion_mark)
        if recorder.checked.verdicts.last.length != length:  # it has found a gap
            self.look()
            return
        is_other = old_head > 0 and not (rows and rows[-1][2] == mark)  # or too far back to check
        changes = {
            position: changed_by(stream, is_first=version == 1)
            for position, stream, _, version, _ in reversed(rows)
            if position > old_head > -1
        }
        changed_names = set[str]().union(*changes.values())
        with self._lock:
            if is_other and old_cache.history == history == recorder.history():
                recorder.history_changed()
                history += 1
            cache = self._cache
            if cache.history < history:
                self._cache = _Cache(history, upto, (upto, salt))
            elif cache.history == history and upto > cache.head[0]:
                far = upto - old_head > _FAR or old_cache.history != history
                if far or len(cache.changed) > MOST or _ERASES in changed_names:
                    self._cache = _Cache(history, upto, (upto, salt))
                else:  # update the head last, because other threads read without the lock
                    cache.changed |= dict.fromkeys(changed_names, upto)
                    cache.memory.changes += [
                        names for pos, names in changes.items() if pos > cache.head[0]
                    ]
                    cache.head = upto, salt
            self._looked = max(self._looked, started_at)
        self.go_on()

    def expect_complete(self, *, recount_for: object = None, mark: str | None = None) -> None:
        """Raise Damaged if events were deleted. After `look`, this usually needs no statement.

        Whatever stores or prints a verdict passes `recount_for`: see `Deletions.expect_none`.
        `mark` is the value of `DELETION_MARK`, if the caller has just read it.
        """
        if mark:
            self._deletions.observe(mark)
        elif recount_for is None and _LOOKED.get() is not self:
            self._deletions.read_mark()
        self._deletions.expect_none(recount_for)

    def head_since(self, since: float) -> int:
        """Return the event store's last position, as read after the monotonic time `since`.

        Concurrent callers share one database check.
        """
        self.look(since)
        return self._cache.head[0]

    def go_on(self) -> None:
        """Enable the cache in this context, for a request that called `look` in another thread."""
        _LOOKED.set(self)

    def memory_at(self, position: int) -> ReckonedMemory | None:
        """Return the shared cache of `@reckoned` (memoised) functions, for use at `position`.

        Return None if this request has not enabled caching, if the event history was replaced, or
        if the cache does not cover that position.
        """
        if _LOOKED.get() is not self:
            return None
        if position > self._cache.head[0]:
            self.look()
        with self._lock:
            cache = self._cache
            if cache.memory.is_full:
                cache.memory = ReckonedMemory(cache.head[0])
            is_ours = cache.history == self._recorder.history()
            is_known = cache.memory.begun <= position <= cache.head[0]
            return cache.memory if is_ours and is_known else None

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
        if _LOOKED.get() is not self or cache.history != self._recorder.history():
            return ask()
        now, entry = cache.head[0], cache.answers.get(key)
        if at is not None and not cache.begun <= at <= now:
            return ask()
        at = now if at is None else at
        if (
            entry
            and (entry.since == at or cache.last_change(entry.reads) <= min(entry.since, at))
            and entry.source == source
        ):
            value: T = entry.value
            note(entry.reads)
            if entry.source is not source:  # identical objects compare faster than equal ones
                cache.answers[key] = entry._replace(source=source)
            return value
        value, reads = run_tracing_reads(ask)
        note(reads)
        if (streams := self._streams(reads, key)) is not None and cache.last_change(streams) <= at:
            if len(cache.answers) >= MOST:
                cache.answers = {}
            cache.answers[key] = _Answer(now, value, streams, source)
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

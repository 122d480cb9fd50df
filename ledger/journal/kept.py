"""A cache of answers; each is valid until something that it has read gets a new event (ADR 70).

Every page asks who its reader is, what things are called, and which acts may come next. All that
depends on streams that change rarely, such as roles and clusters, while on the last day of a season
scorecards change all the time.

Only a request that has called `look` to check for new events uses the cache. For all other callers
each question goes to the database. Everything is dropped when the head has gone back, when a known
position has another event, and when another server answers: an answer may be newer than the last
look, and come from events that a failover has lost.
"""

from collections.abc import Callable, Collection, Hashable
from contextvars import ContextVar
from dataclasses import dataclass, field
from itertools import repeat
from threading import Lock
from time import monotonic
from typing import Any, NamedTuple, TypeVar
from warnings import warn

from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.journal.reads import ANY, all_under, changed_by, note, traced
from ledger.journal.reckoning import ReckonedMemory
from ledger.journal.recorder import LedgerRecorder

T = TypeVar("T")

MOST = 20_000
"""The most answers that are cached: a ledger has many pages and may not change for months."""
_FAR = 1_000
"""After more new events than this, the whole cache is cleared."""
_ERASES = all_under(ErasureRegister.stream_prefix())
"""The streams whose events take words out of any other, so they clear the whole cache."""
_NAMING = (all_under(NameRegister.stream_prefix()),)
_TABLES: dict[str, Collection[str]] = {
    "ledger.head": (),  # an answer may name another position with the same content
    "ledger.reading_lock": (),
    "ledger.events": (ANY,),
    "ledger.erasable": (),
    "ledger.names": _NAMING,
    "ledger.earlier_names": _NAMING,
    "ledger.files": (),  # they are found by their content's hash
}
"""For the tables that are no read models, the streams whose events change them."""
_SINCE = (
    "select notification_id, originator_id, salt, originator_version from ledger.events"
    " where notification_id between (select %s::bigint) and (select position from ledger.head)"
    f" order by notification_id desc limit {_FAR + 1}"
)
"""The events back to a known one. The random salt tells an event from another at its position as
its hash does, without a second table. With both ends in subqueries the server plans it only once.
"""
_LOOKED: ContextVar["Kept | None"] = ContextVar("looked", default=None)


class _Answer(NamedTuple):
    """An answer that was right at a position, with what it read and what it was given."""

    since: int
    value: Any
    reads: Collection[str]
    source: object


@dataclass(slots=True)
class _Cache:
    """Answers from one history. It is replaced, never emptied: other threads still write to it."""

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
        """Return the position from which on these reads give what they give now."""
        return max([*map(self.changed.get, reads, repeat(0)), self.begun])


class Kept:
    """The kept answers of one ledger in one process."""

    def __init__(self, recorder: LedgerRecorder) -> None:
        """Keep nothing yet."""
        self._recorder = recorder
        self._lock = Lock()
        self._looked, self._verdict_length = 0.0, 0
        self._cache = _Cache(-1, -1, (-1, None))

    def look(self, since: float | None = None) -> None:
        """Check for new or lost events with one statement, and enable the cache for this request.

        `since` is when the request arrived, by `time.monotonic`. Under load, another request has
        often checked since then, and the statement is skipped.
        """
        if since is not None and self._looked > since:
            self.go_on()
            return
        looked, recorder = monotonic(), self._recorder
        # A repair changes answers without an event, and always extends the verdict.
        if (length := recorder.checked.verdicts.read().length) != self._verdict_length:
            self._verdict_length = length
            recorder.history_changed()
        with recorder.reading(()) as connection:
            history, seen = recorder.history(), self._cache
            known, mark = seen.head
            rows = connection.execute(_SINCE, (known,), prepare=True).fetchall()
            if known > 0 and not rows:  # the head has gone back
                rows = connection.execute(_SINCE, (0,), prepare=True).fetchall()
        upto, _, salt, _ = rows[0] if rows else (0, "", None, 0)
        is_other = known > 0 and not (rows and rows[-1][2] == mark)  # or too far back to tell
        changes = {
            position: changed_by(stream, is_first=version == 1)
            for position, stream, _, version in reversed(rows)
            if position > known > -1
        }
        changed = set[str]().union(*changes.values())
        with self._lock:
            if is_other and seen.history == history == recorder.history():
                recorder.history_changed()
                history += 1
            cache = self._cache
            if cache.history < history:
                self._cache = _Cache(history, upto, (upto, salt))
            elif cache.history == history and upto > cache.head[0]:
                far = upto - known > _FAR or seen.history != history
                if far or len(cache.changed) > MOST or _ERASES in changed:
                    self._cache = _Cache(history, upto, (upto, salt))
                else:  # the head last: other threads read without the lock
                    cache.changed |= dict.fromkeys(changed, upto)
                    cache.memory.changes += [of for at, of in changes.items() if at > cache.head[0]]
                    cache.head = upto, salt
            self._looked = max(self._looked, looked)
        self.go_on()

    def head_since(self, since: float) -> int:
        """Return the last position as it was seen after an instant; callers share one `look`."""
        self.look(since)
        return self._cache.head[0]

    def go_on(self) -> None:
        """Enable the cache in this context; its request called `look` in another thread."""
        _LOOKED.set(self)

    def memory_at(self, position: int) -> ReckonedMemory | None:
        """Return the memory that reckonings share, if it knows the changes up to a position."""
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

    def cached(
        self, key: Hashable, ask: Callable[[], T], *, at: int | None = None, source: object = None
    ) -> T:
        """Return the answer to a question; it is asked again when something it read has changed.

        `at` is the position that it is asked for, if not the present one. What `ask` is given and
        does not read belongs in `key`, or else in `source`, of which only the last is kept. An
        answer that reads what no event changes, such as a draft, is not cached and warns.
        """
        cache = self._cache
        if _LOOKED.get() is not self or cache.history != self._recorder.history():
            return ask()
        now, known = cache.head[0], cache.answers.get(key)
        if at is not None and not cache.begun <= at <= now:
            return ask()
        at = now if at is None else at
        if (
            known
            and (known.since == at or cache.last_change(known.reads) <= min(known.since, at))
            and known.source == source
        ):
            value: T = known.value
            note(known.reads)
            if known.source is not source:  # the same objects compare quicker than equal ones
                cache.answers[key] = known._replace(source=source)
            return value
        value, reads = traced(ask)
        note(reads)
        if (streams := self._streams(reads, key)) is not None and cache.last_change(streams) <= at:
            if len(cache.answers) >= MOST:
                cache.answers = {}
            cache.answers[key] = _Answer(now, value, streams, source)
        return value

    def _streams(self, reads: set[str], key: Hashable) -> Collection[str] | None:
        """Return reads with each table replaced by the streams behind it; None if one has none."""
        tables = {name for name in reads if "/" not in name and "." in name}
        known = {**_TABLES, **self._recorder.read_models.sources} if tables else {}
        if untraced := tables - known.keys():
            warn(
                f"the answer {key!r} read {sorted(untraced)}, which no event changes", stacklevel=3
            )
            return None
        streams = (reads - tables).union(*map(known.__getitem__, tables))
        return (ANY,) if ANY in streams else streams

"""A cache of answers; each is valid until a stream that it depends on gets a new event.

Every page asks who its reader is, what things are called, and which acts may come next. All that
depends on streams that change rarely, such as roles and clusters, while on the last day of a season
scorecards change all the time.

Only a request that has called `look` to check for new events uses the cache. For all other callers
each question goes to the database.
"""

from collections.abc import Callable, Collection, Hashable
from contextvars import ContextVar
from itertools import repeat
from threading import Lock
from time import monotonic
from typing import Any, TypeVar

from ledger.journal.recorder import LedgerRecorder

T = TypeVar("T")

MOST = 20_000
"""The most answers that are cached: a ledger has many pages and may not change for months."""
_FAR = 1_000
"""After more new events than this, the whole cache is cleared."""
_ERASES = "erasure"
"""The kind of stream whose events take words out of any other, so they clear the whole cache."""
_CHANGED = (
    "select position, array(select distinct originator_id from ledger.events"
    " where notification_id > greatest(%s, position - %s)) from ledger.head"
)
_LOOKED: ContextVar["Kept | None"] = ContextVar("looked", default=None)


class Kept:
    """The kept answers of one ledger in one process."""

    def __init__(self, recorder: LedgerRecorder) -> None:
        """Keep nothing yet."""
        self._recorder = recorder
        self._lock = Lock()
        self._begun = self._upto = -1
        self._looked = 0.0
        self._changed: dict[str, int] = {}
        self._answers: dict[Hashable, tuple[int, Any]] = {}

    def look(self, since: float | None = None) -> None:
        """Check for new events with one statement, and enable the cache for this request.

        `since` is when the request arrived, by `time.monotonic`. Under load, another request has
        often checked since then, and the statement is skipped.
        """
        if since is not None and self._looked > since:
            self.go_on()
            return
        looked = monotonic()
        known = self._upto
        with self._recorder.reading() as connection:
            row = connection.execute(_CHANGED, (known, _FAR), prepare=True).fetchone()
        upto, streams = row or (0, [])
        changed = {*streams, *(stream.partition("/")[0] for stream in streams)}
        with self._lock:
            if known < 0 or upto - known > _FAR or len(self._changed) > MOST or _ERASES in changed:
                self._begun = max(self._upto, upto)  # first: other threads read without the lock
                self._answers, self._changed = {}, {}
            else:
                self._changed |= {name: max(upto, self._changed.get(name, 0)) for name in changed}
            self._upto = max(self._upto, upto)
            self._looked = max(self._looked, looked)
        self.go_on()

    def go_on(self) -> None:
        """Enable the cache in this context; its request called `look` in another thread."""
        _LOOKED.set(self)

    def answer(
        self, kinds: Collection[str], key: Hashable, ask: Callable[[], T], *, at: int | None = None
    ) -> T:
        """Return the answer to a question that depends on some kinds of streams only.

        `kinds` may name single streams too. `at` is the position that it is asked for, if not the
        present one.
        """
        if _LOOKED.get() is not self:
            return ask()
        now = self._upto
        last = max([*map(self._changed.get, kinds, repeat(0)), self._begun])
        if at is not None and not last <= at <= now:
            return ask()
        since, answer = self._answers.get(key, (-1, None))
        if since < last:
            answer = ask()
            if len(self._answers) >= MOST:
                self._answers = {}
            self._answers[key] = now, answer
        kept: T = answer
        return kept

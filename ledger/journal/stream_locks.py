"""Serialises the commands on a stream that has had recent concurrency conflicts (lượt).

While conflicts are rare, nothing is locked: a command decides on what it read, and is retried if
that has changed. On the last day of a season many people change the same scorecards, and the same
few would win again and again. So such commands take turns, by an advisory lock on the stream.
"""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any

from psycopg import Connection

CONTENDED_SECONDS = 5.0
"""How long after a conflict on a stream all acts on it take turns."""
_STREAMS_KEPT = 1_000

_TAKE = "select pg_advisory_lock(727, hashtext(%s))"
_END = "select pg_advisory_unlock(727, hashtext(%s))"


class StreamLocks:
    """Takes the per-stream advisory locks, which also hold back other processes."""

    def __init__(self, connection: Callable[[], AbstractContextManager[Connection[Any]]]) -> None:
        """Take a function that lends a connection, which is held as long as the lock."""
        self._connection = connection
        self._thread = threading.local()
        self._contended_until: dict[str, float] = {}

    def is_contended(self, stream: str) -> bool:
        """Return whether the stream had a concurrency conflict in the last `CONTENDED_SECONDS`."""
        return self._contended_until.get(stream, 0.0) > time.monotonic()

    def note_conflict(self, stream: str) -> None:
        """Record a concurrency conflict on a stream, so that its next commands take turns."""
        if len(self._contended_until) >= _STREAMS_KEPT:
            self._contended_until.clear()
        self._contended_until[stream] = time.monotonic() + CONTENDED_SECONDS

    @contextmanager
    def take_turn(self, stream: str | None) -> Iterator[None]:
        """Hold a stream's advisory lock within the block; with None, lock nothing.

        To avoid deadlocks, a thread holds one such lock at a time: a nested call locks nothing.
        """
        if stream is None or getattr(self._thread, "turn", False):
            yield
            return
        with self._connection() as connection:
            connection.execute(_TAKE, (stream,))
            self._thread.turn = True
            try:
                yield
            finally:
                self._thread.turn = False
                if not connection.closed:
                    connection.execute(_END, (stream,))

"""Let a reader detect that the events it has read were replaced, as after a restore.

After a restore the positions beyond the backup are given to other events, so a position alone does
not identify an event. Its mark, the hash of its signed entry, does: it covers the event's time and
a random salt.
"""

from collections.abc import Callable
from datetime import UTC
from hashlib import sha256
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row


class HistoryBoundCache[T]:
    """A cache of values derived from events, which is emptied when the history is replaced."""

    def __init__(self, history: Callable[[], int]) -> None:
        """Take a function that returns a counter, which changes when history is replaced."""
        self._history = history
        self._cache: tuple[int, dict[str, T]] = history(), {}

    def current(self) -> dict[str, T]:
        """Return the cache. Call this before reading, so stale data never enters a new cache."""
        cache, history = self._cache, self._history()
        if cache[0] != history:
            self._cache = cache = history, {}
        return cache[1]


def mark_at(connection: Connection[Any], position: int) -> bytes | None:
    """Return the hash of the entry at a position: empty at 0, and None beyond the head.

    An old event that has no signed entry yet is marked by the hash of its time.
    """
    return next(iter(_marks(connection, position)), None)


def same_history(connection: Connection[Any], position: int, mark: bytes) -> bool:
    """Return whether the ledger still has the event for which `mark_at` once gave this mark."""
    return mark in _marks(connection, position)


def _marks(connection: Connection[Any], position: int) -> list[bytes]:
    if position == 0:
        return [b""]
    cursor = connection.cursor(row_factory=tuple_row)
    row = cursor.execute(
        "select n.leaf, e.recorded_at from ledger.events e"
        " left join ledger.entries n on n.position = e.notification_id"
        " where e.notification_id = %s",
        (position,),
    ).fetchone()
    if row is None:
        return []
    leaf, recorded_at = row
    of_time = sha256(recorded_at.astimezone(UTC).isoformat().encode()).digest()
    return [of_time] if leaf is None else [bytes(leaf), of_time]

"""Marks by which a reader finds out whether what it has read is still this ledger's history.

After a restore the positions beyond the backup are given to other events, so a position alone does
not tell. The hash of the signed entry does: it covers the event's time and a random salt.
"""

from collections.abc import Callable
from datetime import UTC
from hashlib import sha256
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row


class OfThisHistory[T]:
    """A cache by name of what recorded events say; it is empty again when the history changes."""

    def __init__(self, history: Callable[[], int]) -> None:
        """Take what returns the number of the present history."""
        self._history = history
        self._kept: tuple[int, dict[str, T]] = history(), {}

    def now(self) -> dict[str, T]:
        """Return the cache. Take it before reading, so that nothing older gets into a new one."""
        cache, history = self._kept, self._history()
        if cache[0] != history:
            self._kept = cache = history, {}
        return cache[1]


def mark_at(connection: Connection[Any], position: int) -> bytes | None:
    """Return the hash of the entry at a position: empty at 0, and None beyond the head.

    An event of format 1 that has no entry yet is marked by the hash of its time.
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

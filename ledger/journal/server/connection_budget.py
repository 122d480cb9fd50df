"""A limit on the connections of a whole process, to whichever databases they lead.

At the limit, the connection that has been idle for longest makes room, whichever pool has it. If
all are in use, the caller waits. A process has no limit unless it sets one.
"""

import time
from collections.abc import Callable
from threading import Lock
from typing import Any, Protocol
from weakref import WeakSet

import psycopg
from psycopg import Connection

WAIT_SECONDS = 5.0
_RETRY_SECONDS = 0.01


class IdlePool(Protocol):
    """A pool, as the budget needs it."""

    def idle_since(self) -> float | None:
        """Return when its oldest idle connection was given back; None if it has none."""

    def close_unused(self, before: float) -> None:
        """Close the connections that were given back up to an instant."""


class ConnectionBudget:
    """Counts the open connections, and keeps them at or below `limit`."""

    def __init__(self) -> None:
        """Begin without a limit."""
        self.limit: int | None = None
        self._lock = Lock()
        self._pools: WeakSet[IdlePool] = WeakSet()
        self._connections: WeakSet[Connection[Any]] = WeakSet()
        self._connecting = 0

    def include(self, pool: IdlePool) -> None:
        """Let a pool's idle connections make room for others."""
        with self._lock:
            self._pools.add(pool)

    def open_within_limit[C: Connection[Any]](self, connect: Callable[[], C]) -> C:
        """Call `connect` once there is room; raise psycopg.OperationalError after waiting."""
        if (most := self.limit) is None:
            return connect()
        deadline = time.monotonic() + WAIT_SECONDS
        while not self._reserve(most):
            if time.monotonic() > deadline:
                raise psycopg.OperationalError(f"all {most} connections of this process are in use")
            time.sleep(_RETRY_SECONDS)
        connection = None
        try:
            connection = connect()
        finally:
            with self._lock:
                self._connecting -= 1
                if connection is not None:
                    self._connections.add(connection)
        return connection

    def close_unused(self, before: float) -> None:
        """Close the connections of all pools that were given back up to an instant."""
        with self._lock:
            for pool in self._pools:
                pool.close_unused(before)

    def _reserve(self, most: int) -> bool:
        with self._lock:
            while self._connecting + sum(not c.closed for c in self._connections) >= most:
                idle = {
                    pool: since for pool in self._pools if (since := pool.idle_since()) is not None
                }
                if not idle:
                    return False
                oldest = min(idle, key=idle.__getitem__)
                oldest.close_unused(idle[oldest])
            self._connecting += 1
            return True


BUDGET = ConnectionBudget()
"""The budget of this process."""

"""A pool of connections to one database, in which the waiting thread opens the connection itself.

Existing pools reconnect in the background, at growing intervals: after an outage they still wait
for the last interval when the server is back already. Here the first request after an outage is
answered as soon as the server accepts connections.
"""

import select
import time
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from queue import Empty, SimpleQueue
from typing import Any, NamedTuple, cast
from weakref import WeakKeyDictionary

import psycopg
from psycopg import Connection
from psycopg.pq import TransactionStatus
from psycopg.rows import dict_row

from ledger.journal.server.connecting import connect
from ledger.journal.server.connection_budget import BUDGET
from ledger.journal.server.replication import WAIT_SECONDS, Standbys, WatchedConnection

LIFETIME_SECONDS = 3600
"""Age at which a connection is replaced, because the server's memory for it keeps growing."""
IDLE_SECONDS = 600
"""After this time an unused connection is closed."""
MAX_PREPARED_STATEMENTS = 1_000
"""How many prepared statements a connection keeps: more than the service has, so that none is ever
prepared twice.
"""
_RETRY_SECONDS = 0.1
_NEEDS_ROLLBACK = {TransactionStatus.INTRANS, TransactionStatus.INERROR}


class _Idle(NamedTuple):
    connection: Connection[Any]
    since: float


class Pool:
    """At most `size` connections, each lent to one user at a time, in autocommit."""

    def __init__(
        self, conninfo: str, *, size: int, patience: int, idle_in_transaction: int
    ) -> None:
        """Store the settings; no connection is opened yet.

        `patience`: how many seconds a user waits for a connection. `idle_in_transaction`: after how
        many seconds the server ends a session that is idle in a transaction, and releases its
        locks.
        """
        self.size = size
        self._conninfo, self._patience = conninfo, patience
        self._session = {"idle_in_transaction_session_timeout": f"{idle_in_transaction}s"}
        self._free_slots: SimpleQueue[None] = SimpleQueue()  # faster than a semaphore
        for _ in range(size):
            self._free_slots.put(None)
        self._idle: deque[_Idle] = deque()
        self._opened_at: WeakKeyDictionary[Connection[Any], float] = WeakKeyDictionary()
        self._closed = self._is_server_down = False
        self.standbys = Standbys(WAIT_SECONDS)
        self.history_generation = 0
        """A counter that rises when positions may now hold other events, as after a failover."""
        self._server: str | None = None
        BUDGET.include(self)  # the process-wide limit on open connections

    @property
    def closed(self) -> bool:
        """Return whether the pool was closed."""
        return self._closed

    def open(self, *_: object) -> None:
        """Do nothing: connections are opened when they are needed."""

    @contextmanager
    def connection(self) -> Iterator[Connection[Any]]:
        """Lend a connection. A server that accepts no writes now counts as unavailable."""
        connection = self.getconn()
        try:
            yield connection
        except psycopg.errors.ReadOnlySqlTransaction as error:
            connection.close()  # another server may have taken over; new connections will reach it
            self.close_unused(time.monotonic())
            raise psycopg.OperationalError(str(error)) from error
        finally:
            self.putconn(connection)

    def getconn(self) -> Connection[Any]:
        """Return a working connection, which must be given back.

        Raises psycopg.OperationalError if all are in use, or the server does not answer.
        """
        deadline = time.monotonic() + self._patience
        try:
            self._free_slots.get(timeout=self._patience)
        except Empty:
            says = f"no connection was free within {self._patience} seconds"
            raise psycopg.OperationalError(says) from None
        try:
            return self._reuse_or_open(deadline)
        except BaseException:
            self._free_slots.put(None)
            raise

    def putconn(self, connection: Connection[Any]) -> None:
        """Take a connection back, and roll back a transaction that is still open."""
        try:
            if connection.pgconn.transaction_status in _NEEDS_ROLLBACK:
                with suppress(psycopg.Error):
                    connection.rollback()
            now = time.monotonic()
            idle = connection.pgconn.transaction_status == TransactionStatus.IDLE
            if idle and not self._closed and now - self._opened_at[connection] < LIFETIME_SECONDS:
                self._idle.append(_Idle(connection, now))
            else:
                connection.close()
            self.close_unused(now - IDLE_SECONDS)
        finally:
            self._free_slots.put(None)

    def counts(self) -> dict[str, int]:
        """Return how many connections are allowed, how many exist, and how many are idle."""
        # `keyrefs` copies the keys in one step, as other threads add to the dictionary.
        connections = [ref() for ref in self._opened_at.keyrefs()]
        open_count = sum(
            connection is not None and not connection.closed for connection in connections
        )
        return {"most": self.size, "open": open_count, "idle": len(self._idle)}

    def close(self) -> None:
        """Close the idle connections; those in use are closed when they are given back."""
        self._closed = True
        self.close_unused(time.monotonic())

    def _reuse_or_open(self, deadline: float) -> Connection[Any]:
        while True:
            with suppress(IndexError):
                while True:
                    connection, since = self._idle.pop()
                    # A connection is useless if the server froze or was deposed while it was idle.
                    given_up = cast("WatchedConnection", connection).pulse.given_up_at
                    if since > given_up and not _readable(connection):
                        self._is_server_down = False
                        return connection
                    connection.close()
            if self._closed:
                raise psycopg.OperationalError("the pool is closed")
            try:
                return self._open_connection()
            except psycopg.OperationalError:
                # Waiting helps while a server restarts. After one failed, requests fail at once.
                if self._is_server_down or time.monotonic() + _RETRY_SECONDS > deadline:
                    self._is_server_down = True
                    raise
            time.sleep(_RETRY_SECONDS)

    def _open_connection(self) -> Connection[Any]:
        fresh = connect(
            self._conninfo, autocommit=True, session=self._session, patience=self._patience
        )
        fresh.standbys = self.standbys
        if self._server not in {None, fresh.server_id}:
            self.history_generation += 1
        self._server = fresh.server_id
        connection: Connection[Any] = fresh
        connection.row_factory = dict_row
        connection.prepared_max = MAX_PREPARED_STATEMENTS
        self._opened_at[connection] = time.monotonic()
        self._is_server_down = False
        return connection

    def idle_since(self) -> float | None:
        """Return when the oldest idle connection was given back; None if there is none."""
        with suppress(IndexError):
            return self._idle[0].since
        return None

    def close_unused(self, before: float) -> None:
        """Close the connections that were given back before an instant."""
        with suppress(IndexError):
            while self._idle[0].since <= before:
                self._idle.popleft().connection.close()


def _readable(connection: Connection[Any]) -> bool:
    """Return whether an idle connection has data to read, which means that the server closed it.

    This needs no round trip. A server may send other data unasked, but then the connection is not
    worth keeping either.
    """
    if connection.closed:
        return True
    poll = select.poll()
    poll.register(connection.fileno(), select.POLLIN)
    return bool(poll.poll(0))

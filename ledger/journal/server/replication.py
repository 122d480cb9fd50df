"""Confirm data to users only once the synchronous standbys have it, and limit that wait.

PostgreSQL commits first and waits for its standbys afterwards. If that wait is cancelled, the
session is ended or the server restarts, everybody sees rows that a failover would lose; after a
cancel the client even gets success, with a warning. No timeout of the server limits the wait.

So code that confirms rows that it only read, such as the result of a repeated command, first
commits an empty message to the write-ahead log. Without `synchronous_standby_names` nothing is
written. `synchronous_commit = off` is raised to `on`; with `local`, nothing waits.
"""

import os
import socket
import threading
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from time import monotonic
from typing import Any

import psycopg
from psycopg import Connection
from psycopg.errors import ConnectionTimeout, Diagnostic, QueryCanceled
from psycopg.pq import TransactionStatus
from psycopg.rows import TupleRow

from ledger.journal.server.pulse import PROBE_AFTER_SECONDS, Pulse

WAIT_SECONDS = 5.0
"""How long a request waits for the standbys."""
LONG_WAIT_SECONDS = 60.0
"""How long maintenance, whose transactions may be large, waits for the standbys."""
BRIEF_WAIT_SECONDS = 1.0
"""How long to wait for the standbys once a wait has failed, until one succeeds."""
SILENT_SECONDS = 8.0
"""How long a request or the log waits for a server that gives no sign of life."""
LONG_SILENT_SECONDS = 30.0
"""How long maintenance, which has more to lose, waits for a silent server."""
SERVING_SECONDS = 90.0
"""How long a running service waits for a lock, or for a statement that seems to be running."""
_BEHIND_SECONDS = 0.2
"""How long a request waits for another one that is asking whether the standbys are back."""

SYNCHRONOUS = "current_setting('synchronous_standby_names') <> '' and not pg_is_in_recovery()"
"""The SQL condition that the server's commits wait for standbys."""
UNCONFIRMED = "set_config('synchronous_commit', 'local', true) is not null"
"""An SQL condition, always true, by which a statement's commit waits for no standby. It is for what
a failover may lose and reading must not wait for, such as a time of last use.
"""
# The commit of this message follows all that is visible in the write-ahead log. It locks nothing.
_EMPTY_COMMIT = "select pg_logical_emit_message(true, 'thidua', '')"
_WAITING = "from pg_stat_activity where pid = %s and %s in (wait_event, wait_event_type)"
_SYNC_WAIT_FUNCTION = "SyncRepWaitForLSN"
"""The server's function that warns of an interrupted wait; its words depend on the language."""


class NotReplicated(psycopg.OperationalError):
    """The standbys have not confirmed; what was written may be kept or lost. In Vietnamese."""

    def __init__(self, *says: str) -> None:
        """Use the given message, or by default one that tells the user to retry."""
        super().__init__(*says or (_NOT_REPLICATED,))


_NOT_REPLICATED = (
    "Máy chủ dự phòng của cơ sở dữ liệu chưa xác nhận, nên việc này chưa chắc đã được ghi. Hãy gửi "
    "lại đúng yêu cầu này sau ít giây; gửi với cùng mã lệnh thì việc không bị ghi hai lần."
)


class Standbys:
    """Remembers, for connections to one database, whether its standbys failed to confirm."""

    def __init__(self, patience: float) -> None:
        """Take how many seconds a commit may wait for them."""
        self.patience = patience
        self.are_absent = False
        """Whether the last wait for them failed."""
        self._retry_lock = threading.Lock()

    def require_present(self, wait: Callable[[], None]) -> None:
        """If the last wait for the standbys failed, call `wait` again, one thread at a time.

        Raises NotReplicated if they are still absent. A wait ends the moment they return, so a
        thread that finds another one still waiting gives up almost at once.
        """
        if not self.are_absent:
            return
        if not self._retry_lock.acquire(timeout=_BEHIND_SECONDS):
            raise NotReplicated
        try:
            if self.are_absent:
                wait()
        finally:
            self._retry_lock.release()


class WatchedConnection(Connection[TupleRow]):
    """A connection whose commits raise NotReplicated unless the standbys confirm them in time.

    Any wait raises ConnectionTimeout, and ends the connection, if server or session seems frozen.
    """

    address: dict[str, Any]
    """The parameters that it was opened with, with all hosts."""
    pulse: Pulse
    probe_server: Callable[[], bool] | None = None
    """Asks its server for a sign of life; without it, only its own answer counts as one."""
    probe_stuck_session: Callable[[], bool] | None = None
    """Asks its server whether the session waits for this client."""
    max_silence_seconds = LONG_SILENT_SECONDS
    max_wait_seconds = float("inf")
    """How long any wait may take, even on a server that lives."""
    server_id = ""
    """Differs for another server or database, and after a restart."""
    standbys: Standbys
    patience = LONG_WAIT_SECONDS
    """How long it waits at most, however patient `standbys` is."""
    _watching = _cancelled = False
    _hang_up_reason = ""
    """Why this side has cut the socket."""
    _warnings: list[None] | None = None

    def watch(
        self, pid: int, connect_again: Callable[[], Connection[Any]], *, synchronous: bool
    ) -> None:
        """Start limiting the waits of the session `pid` for its standbys.

        `connect_again` opens another connection to the same server, from which to cancel a wait.
        """
        self.standbys = Standbys(LONG_WAIT_SECONDS)
        self._pid, self._connect_again, self._synchronous = pid, connect_again, synchronous
        self._warnings = warnings = list[None]()

        def on_notice(notice: Diagnostic) -> None:
            if notice.source_function == _SYNC_WAIT_FUNCTION:
                warnings.append(None)

        self.add_notice_handler(on_notice)
        self._watching = True

    def wait[T](self, gen: Generator[Any, Any, T], *args: Any, **kwargs: Any) -> T:  # noqa: ANN401
        """Wait for the server's answer; the driver calls this for every statement."""
        try:
            answer = super().wait(self._with_time_limits(gen), *args, **kwargs)
        except psycopg.OperationalError as error:
            if self._hang_up_reason:
                self.pgconn.finish()
                raise ConnectionTimeout(f"timeout: {self._hang_up_reason}") from None
            if self._warnings or (self._cancelled and isinstance(error, QueryCanceled)):
                raise self._note_absent_standbys() from error
            raise
        if self._warnings:
            raise self._note_absent_standbys()
        return answer

    def _note_absent_standbys(self) -> NotReplicated:
        if self._warnings:
            self._warnings.clear()
        self._cancelled = False
        self.standbys.are_absent = True
        return NotReplicated()

    def _with_time_limits[T](self, steps: Generator[Any, Any, T]) -> Generator[Any, Any, T]:
        """Relay the driver's I/O steps, and enforce the time limits while no reply comes.

        The driver wakes this generator ten times a second. Depending on how long the silence has
        lasted, it probes the server, cancels a wait for the standbys, or closes the socket.
        """
        waiting_since = None  # when the driver first woke without a reply
        silence = woke_at = checked_at = retry_at = 0.0
        is_stuck = False
        try:
            wait_for = next(steps)
            while True:
                if ready := (yield wait_for):
                    woke_at, is_stuck = 0.0, False
                else:
                    now = monotonic()
                    heard_at = 0.0 if is_stuck else self.pulse.last_heard_at
                    # If this process was itself suspended, that is not held against the server.
                    silence = 0.0 if heard_at >= woke_at else silence + min(now - woke_at, 1.0)
                    waiting_since, woke_at = waiting_since or now, now
                    if silence >= self.max_silence_seconds:
                        self.pulse.given_up_at = now
                        self._hang_up(f"the server gave no sign of life for {silence:.0f} seconds")
                    elif now - waiting_since >= self.max_wait_seconds and not self._hang_up_reason:
                        with suppress(psycopg.Error):  # or the session would go on waiting
                            self.cancel_safe(timeout=BRIEF_WAIT_SECONDS)
                        self._hang_up(
                            f"the statement took more than {self.max_wait_seconds:g} seconds"
                        )
                    elif silence >= PROBE_AFTER_SECONDS and self.probe_server:
                        self.pulse.start_probe(self.probe_server)
                    elif heard_at >= max(waiting_since, checked_at) + WAIT_SECONDS:
                        checked_at, is_stuck = now, self._is_stuck()
                    elif self._watching and now >= max(waiting_since + self._patience(), retry_at):
                        self._cancel_if_held_up()
                        pause = BRIEF_WAIT_SECONDS if self._synchronous else LONG_WAIT_SECONDS
                        retry_at = monotonic() + pause
                wait_for = steps.send(ready)
        except StopIteration as end:
            answer: T = end.value
            return answer

    def _is_stuck(self) -> bool:
        """Return whether this client awaits a reply while its session awaits the client."""
        asking = self.pgconn.transaction_status == TransactionStatus.ACTIVE
        return asking and self.probe_stuck_session is not None and self.probe_stuck_session()

    def _patience(self) -> float:
        standbys = self.standbys
        return min(BRIEF_WAIT_SECONDS if standbys.are_absent else standbys.patience, self.patience)

    def _hang_up(self, reason: str) -> None:
        """Cut the socket, so that the driver leaves a pipeline or a COPY as after a crash."""
        self._hang_up_reason = reason
        with suppress(OSError), socket.socket(fileno=os.dup(self.fileno())) as end:
            end.shutdown(socket.SHUT_RDWR)

    def _cancel_if_held_up(self) -> None:
        """Cancel the statement if the standbys hold it up; one that is merely slow goes on.

        Closing the connection would not do: the session would go on waiting, with its locks.
        """
        try:
            with self._connect_again() as other:
                self._synchronous = _is_synchronous(other)
                if self._synchronous:
                    self._cancelled |= _cancel_wait(other, self._pid)
        except psycopg.Error:  # such as no free connection, which a cancel request does not need
            if self._synchronous and min(self.standbys.patience, self.patience) <= WAIT_SECONDS:
                with suppress(psycopg.Error):
                    self.cancel_safe(timeout=BRIEF_WAIT_SECONDS)


@contextmanager
def waits_limited(seconds: float = SERVING_SECONDS) -> Iterator[None]:
    """Within the block, let no connection of this process wait longer for one answer."""
    WatchedConnection.max_wait_seconds = seconds
    try:
        yield
    finally:
        WatchedConnection.max_wait_seconds = float("inf")


def wait_replicated(connection: Connection[Any], *, briefly: bool = False) -> None:
    """Wait until all that a connection has seen is replicated as the server's settings ask.

    Call it after reading, on the same connection: another one may lead to another server.
    Without synchronous standbys it writes nothing. Raises NotReplicated if they do not confirm
    in time, which with `briefly` means within a second.
    """
    idle = connection.info.transaction_status == TransactionStatus.IDLE
    if not (isinstance(connection, WatchedConnection) and connection.autocommit and idle):
        raise TypeError("this needs a connection from `connect`, in autocommit and idle")
    if _is_synchronous(connection):
        connection.patience = BRIEF_WAIT_SECONDS if briefly else WAIT_SECONDS
        try:
            connection.execute(_EMPTY_COMMIT)
        finally:
            connection.patience = LONG_WAIT_SECONDS
    connection.standbys.are_absent = False


def is_not_replicated(error: BaseException) -> bool:
    """Return whether an error is NotReplicated, which the library may have wrapped in its own."""
    return isinstance(error, NotReplicated) or isinstance(error.__cause__, NotReplicated)


def _cancel_wait(connection: Connection[Any], pid: int) -> bool:
    """Cancel a session's wait for the standbys, or for a lock while they are absent.

    A commit keeps its locks while it waits, also that of a process that has died.
    """
    waits_for = "SyncRep"
    if connection.execute(f"select {_WAITING}", (pid, "Lock")).rowcount:
        try:
            wait_replicated(connection, briefly=True)
        except NotReplicated:
            waits_for = "Lock"
    cancel = f"select pg_cancel_backend(pid) {_WAITING}"
    return connection.execute(cancel, (pid, waits_for)).rowcount > 0


def _is_synchronous(connection: Connection[Any]) -> bool:
    return connection.execute(f"select where {SYNCHRONOUS}").rowcount > 0

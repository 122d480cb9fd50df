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

from ledger.journal.server.pulse import ASK_SECONDS, Pulse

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
_WAITS_IN = "SyncRepWaitForLSN"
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
        self.absent = False
        """Whether the last wait for them failed."""
        self._asking = threading.Lock()

    def expect(self, wait: Callable[[], None]) -> None:
        """If the last wait for the standbys failed, call `wait` again, one thread at a time.

        Raises NotReplicated if they are still absent. A wait ends the moment they return, so a
        thread that finds another one still waiting gives up almost at once.
        """
        if not self.absent:
            return
        if not self._asking.acquire(timeout=_BEHIND_SECONDS):
            raise NotReplicated
        try:
            if self.absent:
                wait()
        finally:
            self._asking.release()


class WatchedConnection(Connection[TupleRow]):
    """A connection whose commits raise NotReplicated unless the standbys confirm them in time.

    Any wait raises ConnectionTimeout, and ends the connection, if server or session seems frozen.
    """

    address: dict[str, Any]
    """The parameters that it was opened with, with all hosts."""
    pulse: Pulse
    answers: Callable[[], bool] | None = None
    """Asks its server for a sign of life; without it, only its own answer counts as one."""
    stuck: Callable[[], bool] | None = None
    """Asks its server whether the session waits for this client."""
    silent_most = LONG_SILENT_SECONDS
    longest = float("inf")
    """How long any wait may take, even on a server that lives."""
    server = ""
    """Differs for another server or database, and after a restart."""
    standbys: Standbys
    patience = LONG_WAIT_SECONDS
    """How long it waits at most, however patient `standbys` is."""
    _watching = _cancelled = False
    _hung_up = ""
    """Why this side has cut the socket."""
    _warnings: list[None] | None = None

    def watch(
        self, pid: int, connect_again: Callable[[], Connection[Any]], *, synchronous: bool
    ) -> None:
        """Start limiting the waits of the session `pid` for its standbys.

        `connect_again` opens another connection to the same server, from which to cancel a wait.
        """
        self.standbys = Standbys(LONG_WAIT_SECONDS)
        self._pid, self._beside, self._synchronous = pid, connect_again, synchronous
        self._warnings = warnings = list[None]()

        def on_notice(notice: Diagnostic) -> None:
            if notice.source_function == _WAITS_IN:
                warnings.append(None)

        self.add_notice_handler(on_notice)
        self._watching = True

    def wait[T](self, gen: Generator[Any, Any, T], *args: Any, **kwargs: Any) -> T:  # noqa: ANN401
        """Wait for the server's answer; the driver calls this for every statement."""
        try:
            answer = super().wait(self._with_time_limits(gen), *args, **kwargs)
        except psycopg.OperationalError as error:
            if self._hung_up:
                self.pgconn.finish()
                raise ConnectionTimeout(f"timeout: {self._hung_up}") from None
            if self._warnings or (self._cancelled and isinstance(error, QueryCanceled)):
                raise self._note_absent_standbys() from error
            raise
        if self._warnings:
            raise self._note_absent_standbys()
        return answer

    def _note_absent_standbys(self) -> NotReplicated:
        if self._warnings:
            self._warnings.clear()
        self._cancelled, self.standbys.absent = False, True
        return NotReplicated()

    def _with_time_limits[T](self, steps: Generator[Any, Any, T]) -> Generator[Any, Any, T]:
        """Relay the driver's I/O steps, and enforce the time limits while no reply comes.

        The driver wakes this generator ten times a second. Depending on how long the silence has
        lasted, it probes the server, cancels a wait for the standbys, or closes the socket.
        """
        since, not_before, silent, woke, checked_at, stuck = None, 0.0, 0.0, 0.0, 0.0, False
        try:
            wait_for = next(steps)
            while True:
                if ready := (yield wait_for):
                    woke, stuck = 0.0, False
                else:
                    now = monotonic()
                    heard = 0.0 if stuck else self.pulse.heard
                    # If this process was itself suspended, that is not held against the server.
                    silent = 0.0 if heard >= woke else silent + min(now - woke, 1.0)
                    since, woke = since or now, now
                    if silent >= self.silent_most:
                        self.pulse.given_up = now
                        self._hang_up(f"the server gave no sign of life for {silent:.0f} seconds")
                    elif now - since >= self.longest and not self._hung_up:
                        with suppress(psycopg.Error):  # or the session would go on waiting
                            self.cancel_safe(timeout=BRIEF_WAIT_SECONDS)
                        self._hang_up(f"the statement took more than {self.longest:g} seconds")
                    elif silent >= ASK_SECONDS and self.answers:
                        self.pulse.ask(self.answers)
                    elif heard >= max(since, checked_at) + WAIT_SECONDS:
                        checked_at, stuck = now, self._is_stuck()
                    elif self._watching and now >= max(since + self._patience(), not_before):
                        self._cancel_if_held_up()
                        pause = BRIEF_WAIT_SECONDS if self._synchronous else LONG_WAIT_SECONDS
                        not_before = monotonic() + pause
                wait_for = steps.send(ready)
        except StopIteration as end:
            answer: T = end.value
            return answer

    def _is_stuck(self) -> bool:
        """Return whether this client awaits a reply while its session awaits the client."""
        asking = self.pgconn.transaction_status == TransactionStatus.ACTIVE
        return asking and self.stuck is not None and self.stuck()

    def _patience(self) -> float:
        standbys = self.standbys
        return min(BRIEF_WAIT_SECONDS if standbys.absent else standbys.patience, self.patience)

    def _hang_up(self, reason: str) -> None:
        """Cut the socket, so that the driver leaves a pipeline or a COPY as after a crash."""
        self._hung_up = reason
        with suppress(OSError), socket.socket(fileno=os.dup(self.fileno())) as end:
            end.shutdown(socket.SHUT_RDWR)

    def _cancel_if_held_up(self) -> None:
        """Cancel the statement if the standbys hold it up; one that is merely slow goes on.

        Closing the connection would not do: the session would go on waiting, with its locks.
        """
        try:
            with self._beside() as other:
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
    WatchedConnection.longest = seconds
    try:
        yield
    finally:
        WatchedConnection.longest = float("inf")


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
    connection.standbys.absent = False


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

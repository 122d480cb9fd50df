"""Connections (kết nối): how many the service accepts, and how long it waits for a client.

uvicorn closes a connection that stays idle after a response. It has no time limit for the header of
the first request, for a slow body or for a client that does not read. It also accepts connections
until the process cannot open more files, and then no client is served. This module adds the time
limits, and a limit on connections below the limit on files. When that is reached, the connection
that has waited longest for a request is closed for a new one.

The service protects itself in this way because not every office runs a reverse proxy.

After accepting a connection, a process pauses in proportion to how many it holds. Otherwise the
worker that wakes first would take nearly all of them.
"""

import asyncio
import resource
import socket
from collections.abc import Callable, Collection
from enum import Enum
from pathlib import Path
from typing import Any, cast

from uvicorn.protocols.http.h11_impl import H11Protocol, RequestResponseCycle
from uvicorn.server import ServerState

SPARE_FILES = 100
"""Files that stay free: the database's connections, the log's files, uploads, new connections."""
MIN_CONNECTIONS = 16
MAX_CONNECTIONS = 10_000
"""The bounds of a process's connection limit."""
OPEN_FILES = 65_536
"""How many files the process allows itself to open where its hard limit is higher."""

PAUSE_PER_CONNECTION = 0.0001
"""The pause after accepting a connection, per connection that the process holds. So the process
with fewer connections accepts more."""
LONGEST_PAUSE = 0.002
"""The longest such pause: new clients must not wait either."""
MAX_ACCEPTED_AT_ONCE = 4
"""The most connections accepted at once, to catch up after a busy loop prolonged a pause."""
SECONDS_WITHOUT_FILES = 1.0
"""How long it waits where no more files can be opened."""
QUEUE = 1024
"""How many new connections the system may queue."""

BYTES_PER_SECOND = 1000
"""How fast a body must arrive after the first time limit."""


class WaitStage(Enum):
    """What a connection is waiting for."""

    HEAD = "the head of a request"
    BODY = "the rest of its body"
    READER = "a client that reads more slowly than the answer is written"
    CLOSING = "a client that takes the last bytes"
    WORK = "the service"


PATIENCE = {
    WaitStage.HEAD: 15.0,
    WaitStage.BODY: 20.0,
    WaitStage.READER: 60.0,
    WaitStage.CLOSING: 15.0,
    WaitStage.WORK: float("inf"),
}
"""The time limits for clients, in seconds."""


class Connections(ServerState):
    """The connections of one server."""

    def __init__(self, limit: int, report_refusal: Callable[[str], None]) -> None:
        """Take the limit, and the function that reports a refused connection."""
        super().__init__()
        self.limit = limit
        self._refused = report_refusal

    def admit(self, new: PatientProtocol) -> None:
        """If over the limit, drop the longest idle connection; with none, refuse the new one."""
        if len(self.connections) <= self.limit:
            return
        connections = cast("set[PatientProtocol]", self.connections)
        waiting = [c for c in connections if c is not new and c.may_be_dropped()]
        if waiting:
            min(waiting, key=lambda c: c.heard_at).drop()
        else:
            new.refuse()
        self._refused(
            f"đã đủ {self.limit} kết nối, mức mà giới hạn số tệp mở của tiến trình cho phép; kết "
            "nối chờ lâu nhất mà chưa gửi yêu cầu được đóng để nhận kết nối mới"
        )

    def enforce_time_limits(self, seconds: float) -> None:
        """Check the time limits of every connection, and close those that exceed one."""
        for connection in cast("set[PatientProtocol]", self.connections).copy():
            connection.wait_on(seconds)


class Acceptor:
    """Takes new connections from a socket on which several processes listen, a few at a time.

    asyncio takes all that are waiting. Then the process that wakes first serves a whole crowd, and
    the others have nothing to do.
    """

    def __init__(
        self,
        listening: socket.socket,
        make_protocol: Callable[[], asyncio.Protocol],
        connections: Collection[object],
    ) -> None:
        """Listen on a bound socket, in the running loop.

        `make_protocol` returns the protocol of a connection; `connections` are this process's.
        """
        self._listening, self._make_protocol, self._connections = (
            listening,
            make_protocol,
            connections,
        )
        self._loop = asyncio.get_running_loop()
        self._handshakes: set[asyncio.Task[Any]] = set()
        self._closed = False
        listening.settimeout(0)
        listening.listen(QUEUE)
        self._resume()

    def close(self) -> None:
        """Take no more connections."""
        self._closed = True
        self._loop.remove_reader(self._listening)

    def _resume(self) -> None:
        if not self._closed:
            self._loop.add_reader(self._listening, self._accept)

    def _after_pause(self, began: float) -> None:
        """Resume accepting; if a busy loop prolonged the pause, accept a few at once."""
        missed_turns = int((self._loop.time() - began) / LONGEST_PAUSE)
        if self._closed or not self._accept(min(missed_turns, MAX_ACCEPTED_AT_ONCE)):
            self._resume()

    def _accept(self, most: int = 1) -> bool:
        """Take waiting connections; return whether a pause has begun."""
        pause = None
        try:
            for _ in range(most):
                client, _ = self._listening.accept()
                pause = min(len(self._connections) * PAUSE_PER_CONNECTION, LONGEST_PAUSE)
                client.settimeout(0)
                beginning = self._loop.connect_accepted_socket(self._make_protocol, client)
                task = self._loop.create_task(beginning)
                self._handshakes.add(task)
                task.add_done_callback(self._handshakes.discard)
        except BlockingIOError, InterruptedError, ConnectionAbortedError:
            pass  # another process has taken it, or the client has left
        except OSError:
            pause = SECONDS_WITHOUT_FILES
        if pause is None:
            return False
        self._loop.remove_reader(self._listening)
        self._loop.call_later(pause, self._after_pause, self._loop.time())
        return True


class PatientProtocol(H11Protocol):
    """uvicorn's protocol with time limits."""

    patience = PATIENCE[WaitStage.HEAD]
    heard_at = 0.0
    """When the client last sent something, by the clock of the event loop."""
    _dropped = False

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        """Accept the connection if there is room."""
        super().connection_made(transport)
        self.heard_at = self.loop.time()
        self._at: tuple[WaitStage, Any] = (WaitStage.HEAD, None)
        cast("Connections", self.server_state).admit(self)

    def data_received(self, data: bytes) -> None:
        """Take data; each part of a body extends its time limit, by `BYTES_PER_SECOND`."""
        self.heard_at = self.loop.time()
        if self.stage() is WaitStage.BODY:
            extra_seconds = len(data) / BYTES_PER_SECOND
            self.patience = min(self.patience + extra_seconds, PATIENCE[WaitStage.BODY])
        super().data_received(data)

    def stage(self) -> WaitStage:
        """Return what is being waited for."""
        if self.transport.is_closing():
            return WaitStage.CLOSING
        if self.flow.write_paused:
            return WaitStage.READER
        if self._between_requests():
            return WaitStage.HEAD
        return (
            WaitStage.BODY if self.cycle.more_body and not self.flow.read_paused else WaitStage.WORK
        )

    def _between_requests(self) -> bool:
        cycle: RequestResponseCycle | None = self.cycle
        return cycle is None or cycle.response_complete

    def wait_on(self, seconds: float) -> None:
        """Count `seconds` against the time limit, and drop the connection if it is used up.

        The limit starts afresh with each stage and each request.
        """
        phase = self.stage(), self.cycle
        if phase != self._at:
            self._at, self.patience = phase, PATIENCE[phase[0]]
            return
        self.patience -= seconds
        if self.patience <= 0:
            self.drop()

    def may_be_dropped(self) -> bool:
        """Return whether the connection awaits a request or is closing, and is not dropped."""
        return not self._dropped and self.stage() in {WaitStage.HEAD, WaitStage.CLOSING}

    def drop(self) -> None:
        """Close the connection without a response."""
        self._dropped = True
        self.transport.abort()

    def refuse(self) -> None:
        """Respond that there is no room, and close the connection."""
        self.transport.write(
            b"HTTP/1.1 503 Service Unavailable\r\nRetry-After: 2\r\nContent-Length: 0\r\n"
            b"Connection: close\r\n\r\n"
        )
        self.transport.close()


def connection_capacity() -> int:
    """Return how many connections the process can hold, having raised its soft limit of files."""
    soft, hard = (
        OPEN_FILES if limit == resource.RLIM_INFINITY else limit
        for limit in resource.getrlimit(resource.RLIMIT_NOFILE)
    )
    if soft < min(hard, OPEN_FILES):
        soft = min(hard, OPEN_FILES)
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
    open_files = sum(1 for _ in Path("/proc/self/fd").iterdir())
    return max(MIN_CONNECTIONS, min(MAX_CONNECTIONS, soft - open_files - SPARE_FILES))

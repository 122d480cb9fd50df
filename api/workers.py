"""Workers (tiến trình phụ): further processes that answer requests on the service's own socket.

One Python process uses one processor core. The service itself is the first worker and stays alone
responsible for starting the database, for the transparency log and for logging failures
("incidents"), which the others report to it as JSON lines on their standard output. A worker that
ends or hangs is replaced; if the service ends, so do the workers.

Each worker has only a few threads, because more would just compete for the GIL. Binding a worker to
a core was measured and gained nothing.
"""

import contextlib
import json
import os
import queue
import select
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any, Self

from api.incidents import Cause, Incidents, describe_cause

STOP_SECONDS = 15
"""How long a worker may take to finish its requests before it is killed."""
HUNG_SECONDS = 30
"""A worker that gives no sign of life for so long is killed and replaced."""
_STARTING_SECONDS = 120
"""How long a new worker may take to give its first sign of life."""
_RESTART_DELAYS = (1.0, 2.0, 5.0, 15.0, 60.0)
"""Delays before a worker is restarted; they grow while it keeps exiting soon after its start."""
_LASTED_SECONDS = 60.0
"""A worker that ran for longer than this resets the restart delay."""
_CAUSE_SECONDS = 30.0
"""How long the diagnosed cause of an incident is cached."""


class Workers:
    """The further processes of a service, within a `with` block."""

    def __init__(
        self,
        many: int,
        command: Sequence[str],
        handover: dict[str, Any],
        listener: socket.socket,
        incidents: Incidents,
    ) -> None:
        """Prepare to run `many` processes with `command`, all accepting on the socket `listener`.

        `handover` is what they need to know; each gets it as a JSON line on its standard input.
        """
        self._command, self._socket, self._incidents = command, listener, incidents
        self._handover_line = json.dumps({**handover, "socket": listener.fileno()}).encode() + b"\n"
        self._leaving = threading.Event()
        self._killed_at = float("inf")
        """When workers that were told to stop are killed, by the monotonic clock."""
        self._threads = [
            threading.Thread(target=self._keep_running, name=f"worker-{index + 1}")
            for index in range(many)
        ]
        self._running: set[subprocess.Popen[bytes]] = set()

    def __enter__(self) -> Self:
        """Start them; the service need not wait until they are ready."""
        for thread in self._threads:
            thread.start()
        return self

    def stop(self) -> None:
        """Signal the workers to stop, and return at once."""
        if self._killed_at < float("inf"):
            return
        self._killed_at = time.monotonic() + STOP_SECONDS
        self._leaving.set()
        for worker in list(self._running):
            worker.terminate()

    def __exit__(self, *_: object) -> None:
        """Stop the workers, and wait until they have finished their requests or were killed."""
        self.stop()
        for thread in self._threads:
            thread.join()

    def _keep_running(self) -> None:
        """Keep one worker running."""
        failures = 0
        while not self._leaving.is_set():
            began = time.monotonic()
            status = self._run()
            if self._leaving.is_set():
                return
            failures = 0 if time.monotonic() - began > _LASTED_SECONDS else failures + 1
            wait = _RESTART_DELAYS[min(failures, len(_RESTART_DELAYS) - 1)]
            says = f"kết thúc với mã {status}; khởi động lại sau {wait:g} giây"
            self._incidents.report("một tiến trình phụ của dịch vụ", partial(str, says))
            self._leaving.wait(wait)

    def _run(self) -> int:
        """Run one worker to its end; return its exit status."""
        with subprocess.Popen(  # noqa: S603 — our own program
            self._command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            pass_fds=[self._socket.fileno()],
        ) as worker:
            self._running.add(worker)
            if self._leaving.is_set():
                worker.terminate()
            try:
                return self._supervise(worker)
            finally:
                self._running.discard(worker)

    def _supervise(self, worker: subprocess.Popen[bytes]) -> int:
        """Send a worker its settings, relay its incidents until it ends, and return its status."""
        if worker.stdin is None or worker.stdout is None:
            raise RuntimeError("a worker was started without pipes")
        with contextlib.suppress(BrokenPipeError):
            worker.stdin.write(self._handover_line)
            worker.stdin.flush()
        try:
            for line in filter(None, self._lines(worker.stdout.fileno())):
                name, words, request, is_checkable = json.loads(line)
                self._incidents.report(name, partial(str, words), request, seen=is_checkable)
            return worker.wait(min(STOP_SECONDS, self._killed_at - time.monotonic()))
        except TimeoutError, subprocess.TimeoutExpired:
            worker.kill()
            self._incidents.report("một tiến trình phụ bị treo", lambda: "đã buộc dừng")
            return worker.wait()

    def _lines(self, pipe: int) -> Iterator[bytes]:
        """Yield what a worker writes; an empty line is a sign of life. TimeoutError: it hangs.

        Silence is counted in seconds of waiting, not by the clock: a machine that was suspended
        has no hung workers.
        """
        rest = b""
        patience = _STARTING_SECONDS
        poll = select.poll()
        poll.register(pipe, select.POLLIN)
        while patience > 0 and time.monotonic() < self._killed_at:
            if not poll.poll(1000):
                patience -= 1
            elif chunk := os.read(pipe, 65_536):
                *lines, rest = (rest + chunk).split(b"\n")
                patience = HUNG_SECONDS if b"" in lines else patience
                yield from lines
            else:
                return
        raise TimeoutError


class WorkerIncidents(Incidents):
    """The incidents of a worker, which are reported to the service."""

    def __init__(self, unwell: Callable[[], frozenset[str]]) -> None:
        """Take a function that returns the names of the failing parts."""
        super().__init__()
        self._unwell = unwell
        self._waiting: queue.SimpleQueue[tuple[str, Cause, str | None, bool] | None] = (
            queue.SimpleQueue()
        )
        self._writing = threading.Lock()
        self._cached_causes: dict[str, tuple[float, str]] = {}
        self._sender = threading.Thread(target=self._send, name="incidents", daemon=True)

    def report(
        self, name: str, cause: Cause, request: str | None = None, *, seen: bool = False
    ) -> None:
        """Report a failure; returns at once. `seen`: the health check will detect its end."""
        self._waiting.put((name, cause, request, seen))

    def send_heartbeat(self) -> None:
        """Give the service a sign of life."""
        self._write("")

    def failing_parts(self) -> frozenset[str]:
        """Return the names of the parts that are not well."""
        return self._unwell()

    def __enter__(self) -> Self:
        """Start the thread that reports."""
        self._sender.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Report what is pending."""
        self._waiting.put(None)
        self._sender.join(1.0)

    def _send(self) -> None:
        while (waiting := self._waiting.get()) is not None:
            name, cause, request, is_checkable = waiting
            found_at, words = self._cached_causes.get(name, (0.0, ""))
            if time.monotonic() - found_at > _CAUSE_SECONDS:
                words = describe_cause(cause)
                self._cached_causes[name] = time.monotonic(), words
            self._write(json.dumps([name, words, request, is_checkable]))

    def _write(self, line: str) -> None:
        with self._writing, contextlib.suppress(OSError):
            sys.stdout.write(f"{line}\n")
            sys.stdout.flush()


def read_handover() -> dict[str, Any]:
    """Return what the service handed to this worker; when the service ends, so does the worker."""
    with open(sys.stdin.fileno(), "rb", buffering=0, closefd=False) as stdin:
        handover: dict[str, Any] = json.loads(stdin.readline())

    def watch() -> None:
        os.read(sys.stdin.fileno(), 1)  # the service writes nothing more: it ended
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=watch, name="service", daemon=True).start()
    return handover

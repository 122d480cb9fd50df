"""Processes that check events in parallel when many wait to be integrated.

The integrator appends recorded events, as leaves, to the transparency log's Merkle tree. Each
process reads its own range of rows, and `sound` returns their valid leaves up to the first error.
They are started as new processes and not forked, because the service has threads. They exchange
pickled values over pipes, and exit when the integrator closes their input.
"""

import errno
import gc
import pickle
import subprocess
import sys
from collections.abc import Iterator, Sequence
from typing import IO, Any, Self

import psycopg

from ledger.log.alarm import Alarm
from ledger.log.entry_checks import (
    CheckedBatch,
    CheckedEntry,
    Span,
    Trust,
    connect_to_journal,
    sound,
)

_AHEAD = 3
"""How many ranges per process may be in progress or wait to be integrated."""
_CheckedColumns = tuple[list[tuple[Any, ...]], Alarm | None]
"""The leaves as columns, which pickles faster than row by row; and the first error."""


class Checkers:
    """A number of checker processes, which run inside this context."""

    def __init__(self, conninfo: str, trust: Trust, processes: int) -> None:
        """Take the service's address, the keys to check against, and the number of processes."""
        self._request = conninfo, trust
        self._process_count = processes
        self._processes: list[subprocess.Popen[bytes]] = []
        self._was_gc_enabled = False

    def __enter__(self) -> Self:
        """Start the processes, and pause the cyclic garbage collector.

        Their results hold no reference cycles.
        """
        self._was_gc_enabled = gc.isenabled()
        gc.disable()
        command = [sys.executable, "-c", f"from {__name__} import serve; serve()"]
        for _ in range(self._process_count):
            running = subprocess.Popen(  # noqa: S603 — runs this program's own interpreter
                command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                start_new_session=True,  # only the service handles an interrupt
            )
            self._processes.append(running)
            _send(_pipe(running.stdin), self._request)
        return self

    def __exit__(self, *_: object) -> None:
        """Kill the processes, even if they are working: they only read."""
        if self._was_gc_enabled:
            gc.enable()
        for running in self._processes:
            running.kill()
            running.communicate()
        self._processes.clear()

    def check_spans(self, spans: Sequence[Span]) -> Iterator[CheckedBatch]:
        """Yield the checked leaves of ranges of positions, in order.

        Raises psycopg.Error if the database failed, and BrokenPipeError if a process was killed.
        """
        ahead = _AHEAD * self._process_count
        for index in range(len(spans) + ahead):
            if index < len(spans):
                _send(_pipe(self._processes[index % self._process_count].stdin), spans[index])
            # `ahead` is a multiple of the process count, so this is the process that was given the
            # range `index - ahead`.
            if index >= ahead:
                yield self._answer(_pipe(self._processes[index % self._process_count].stdout))

    def _answer(self, pipe: IO[bytes]) -> CheckedBatch:
        try:
            answer: _CheckedColumns | psycopg.Error = pickle.load(pipe)  # noqa: S301 — of our own process
        except EOFError:
            raise BrokenPipeError(errno.EPIPE, "một tiến trình kiểm tra bị dừng") from None
        if isinstance(answer, psycopg.Error):
            raise answer
        columns, alarm = answer
        return [*map(CheckedEntry._make, zip(*columns, strict=True))], alarm


def serve() -> None:
    """Check the requested ranges until the input ends."""
    gc.disable()  # no reference cycles are created, and collecting takes a tenth of the time
    requests, answers = sys.stdin.buffer, sys.stdout.buffer
    conninfo, trust = pickle.load(requests)  # noqa: S301 — from the process that started this one
    try:
        with connect_to_journal(conninfo) as connection:
            while True:
                first, last = pickle.load(requests)  # noqa: S301
                leaves, alarm = sound(connection, first, last, trust)
                _send(answers, ([*zip(*leaves, strict=True)], alarm))
    except psycopg.Error as error:
        _send(answers, error)
    except EOFError, BrokenPipeError:
        return


def _send(pipe: IO[bytes], message: Any) -> None:  # noqa: ANN401 — of many kinds
    pickle.dump(message, pipe, pickle.HIGHEST_PROTOCOL)
    pipe.flush()


def _pipe(pipe: IO[bytes] | None) -> IO[bytes]:
    if pipe is None:
        raise RuntimeError("a checker without its pipes")
    return pipe

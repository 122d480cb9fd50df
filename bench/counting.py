"""Steps of work, their time, and their counts: statements, rows, buffers, calls, memory."""

import gc
import json
import os
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Generator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

import psycopg
from psycopg import Connection
from psycopg.rows import TupleRow

from bench.calls import counting
from bench.memory import peak_megabytes

Step = Callable[[], object]
Steps = Generator[Step]
"""Endless like steps. Only the steps are measured, not what the generator does between them."""

_READ = """
select (select sum(seq_tup_read) from pg_stat_user_tables)
     + (select sum(idx_tup_read) from pg_stat_user_indexes),
       sum(heap_blks_read + heap_blks_hit) + sum(idx_blks_read + idx_blks_hit)
     + sum(toast_blks_read + toast_blks_hit + tidx_blks_read + tidx_blks_hit)
from pg_statio_user_tables
"""
_OTHERS = "select from pg_stat_activity where datname = current_database() and pid <> all(%s)"
_PATIENCE_SECONDS = 60


class Seconds(float):
    """What a step returns if only a part of its time counts."""


@dataclass(frozen=True)
class Program:
    """A step that is a process of its own: the `main` of a module, with its imports."""

    module: str
    arguments: Sequence[str]
    settings: Mapping[str, str] = field(default_factory=dict)

    def __call__(self, every: float = 0.02) -> int:
        """Run it; return its peak in megabytes, sampled every so many seconds."""
        with self._start("-c", f"from {self.module} import main; main()") as process:
            with ThreadPoolExecutor(1) as thread:
                peak = thread.submit(peak_megabytes, process, every)
                _output(process)
            return peak.result()

    def counts(self) -> Counter[str]:
        """Run it; return its calls and statements."""
        with self._start("-m", "bench.calls", self.module) as process:
            return Counter(json.loads(_output(process).splitlines()[-1]))

    def _start(self, *words: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen(  # noqa: S603 — our own program
            [sys.executable, *words, *self.arguments], env={**os.environ, **self.settings},
            stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        )  # fmt: skip


def timed(step: Step) -> float:
    """Take a step; return its seconds."""
    began = time.perf_counter()
    result = step()
    return result if isinstance(result, Seconds) else time.perf_counter() - began


def counted(step: Step, owner: str) -> Counter[str]:
    """Take a step on the ledger at an address; return its counts."""
    counts = Counter[str]()
    if isinstance(step, Program):
        counts["megabytes"] = step()  # this also saves the bytecode of what it imports
    with psycopg.connect(owner, autocommit=True) as server:
        _flush_statistics(server)
        server.execute("select pg_stat_reset()")
        if isinstance(step, Program):
            counts.update(step.counts())
        else:
            with counting(counts):
                step()
        _flush_statistics(server)
        [(rows, buffers)] = server.execute(_READ)
    counts.update(rows=int(rows), buffers=int(buffers))
    return counts


def _flush_statistics(server: Connection[TupleRow]) -> None:
    """Make this process's sessions report what they read; others report as they end."""
    ours = [c for c in gc.get_objects() if Connection in type(c).__mro__ and not c.closed]
    for connection in ours:
        connection.execute("select pg_stat_force_next_flush()")
    deadline = time.monotonic() + _PATIENCE_SECONDS
    while server.execute(_OTHERS, ([c.info.backend_pid for c in ours],)).rowcount:
        if time.monotonic() > deadline:
            raise TimeoutError("another process is still connected to the counted ledger")
        time.sleep(0.01)


def _output(process: subprocess.Popen[bytes]) -> bytes:
    output, errors = process.communicate()
    if process.returncode:
        raise RuntimeError(f"{process.args!r} failed: {errors.decode()}")
    return output

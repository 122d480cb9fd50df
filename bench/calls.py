"""Counts Python calls and SQL statements, in all threads and in forks.

`python -m bench.calls MODULE …` runs a module's `main`, and prints its counts on the last line.
So this file imports nothing of the product.
"""

import json
import os
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from inspect import CO_GENERATOR
from mmap import mmap
from types import FrameType

from psycopg._queries import PostgresClientQuery, PostgresQuery

_BINDING = (PostgresQuery.dump.__code__, PostgresClientQuery.dump.__code__)
"""The driver calls one of these for each statement, also for each row of `executemany`."""
_PROCESSES = 512


@contextmanager
def counting(into: Counter[str]) -> Iterator[None]:
    """Add the block's `calls` and `statements` to a counter."""
    # Each fork writes to a slot of its own in shared memory, since it may be killed at its end.
    calls, statements = (memoryview(mmap(-1, 8 * _PROCESSES)).cast("q") for _ in range(2))
    slot = forks = 0

    def before_fork() -> None:
        nonlocal forks
        forks += 1

    def in_fork() -> None:
        nonlocal slot
        slot = forks

    def called(frame: FrameType, _event: str, _argument: object) -> None:
        code = frame.f_code
        if code.co_flags & CO_GENERATOR and "psycopg" in code.co_filename:
            return  # how often the driver resumes depends on how soon the server answers
        calls[slot] += 1
        if code.co_name == "dump" and code in _BINDING:
            statements[slot] += 1

    os.register_at_fork(before=before_fork, after_in_child=in_fork)
    threading.settrace_all_threads(called)
    try:
        yield
    finally:
        threading.settrace_all_threads(None)
        into.update(calls=sum(calls), statements=sum(statements))


if __name__ == "__main__":
    counts = Counter[str]()
    try:
        with counting(counts):
            import_module(sys.argv.pop(1)).main()
    finally:
        print(f"\n{json.dumps(counts)}")

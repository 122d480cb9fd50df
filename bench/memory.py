"""Memory: what a process and all below it hold, as proportional set size (PSS)."""

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

_OWN = ("Pss_Anon:", "Pss_Shmem:")
"""Without mapped files: a process's share of a library depends on who else has loaded it."""


def peak_megabytes(process: subprocess.Popen[bytes], every: float) -> int:
    """Wait for a process, and return the most that it held, sampled every so many seconds."""
    most = 0
    while process.poll() is None:
        # The lower of two samples: a fork or an exit during one counts shared pages twice.
        most = max(most, min(held_kib(process.pid, _OWN) for _ in range(2)))
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(every)
    return round(most / 1024)


def held_kib(pid: int, fields: tuple[str, ...] = ("Pss:",)) -> int:
    """Return what a process and everything below it hold now."""
    return sum(_pss(member, fields) for member in _family(pid))


def _family(pid: int) -> Iterator[int]:
    """Return a process and everything below it."""
    yield pid
    for task in Path(f"/proc/{pid}/task").glob("*/children"):
        try:
            children = task.read_text().split()
        except FileNotFoundError, ProcessLookupError:
            continue  # it has just ended
        for child in children:
            yield from _family(int(child))


def _pss(pid: int, fields: tuple[str, ...]) -> int:
    try:
        text = Path(f"/proc/{pid}/smaps_rollup").read_text()
    except FileNotFoundError, ProcessLookupError:
        return 0  # it has just ended
    return sum(int(line.split()[1]) for line in text.splitlines() if line.startswith(fields))

"""A pytest plugin for each test's CPU time: `--times FILE` records it, and `python -m tests.timing FILE` sums it.

A test's time includes its fixtures, the programs that it starts and the browser. A PostgreSQL that
still runs is left out, because the run's server works for all workers at once.
"""

import argparse
import csv
import os
import sys
import time
from collections import Counter
from collections.abc import Generator
from contextlib import suppress
from pathlib import Path

import pytest

FILES_SHOWN = 25
_TICKS_A_SECOND = os.sysconf("SC_CLK_TCK")


def pytest_addoption(parser: pytest.Parser) -> None:
    says = "append a row for each test to this CSV file: id, CPU seconds, elapsed seconds"
    parser.addoption("--times", metavar="FILE", help=says)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    if (name := item.config.getoption("times")) is None:
        return (yield)
    cpu, began = _cpu_seconds(), time.monotonic()
    result = yield
    row = item.nodeid, f"{max(_cpu_seconds() - cpu, 0):.3f}", f"{time.monotonic() - began:.3f}"
    with (item.config.invocation_params.dir / name).open("a", encoding="utf-8", newline="") as rows:
        csv.writer(rows).writerow(row)
    return result


def _cpu_seconds() -> float:
    """Return the CPU time of this process and of its descendants, running or ended."""
    times = os.times()
    ended = times.children_user + times.children_system
    return time.process_time() + ended + _running_ticks(os.getpid()) / _TICKS_A_SECOND


def _running_ticks(parent: int | str) -> int:
    ticks = 0
    for children in Path(f"/proc/{parent}/task").glob("*/children"):
        with suppress(OSError):  # a thread or process has just ended
            for child in children.read_text().split():
                name, _, fields = Path(f"/proc/{child}/stat").read_text().rpartition(")")
                if not name.endswith("(postgres"):
                    ticks += sum(map(int, fields.split()[11:15])) + _running_ticks(child)
    return ticks


def summary(file: Path) -> str:
    """Return the CPU minutes and cases of each test folder, and of the most expensive files."""
    folders, files, cases = Counter(), Counter(), Counter()
    with file.open(encoding="utf-8", newline="") as rows:
        for test, cpu, _ in csv.reader(rows):
            path = test.partition("::")[0]
            folder = (
                "/".join(Path(path).parent.parts[:2]) if path.startswith("tests/") else "ledger"
            )
            folders[folder] += float(cpu)
            files[path] += float(cpu)
            cases.update((folder, path, "in all"))
    tables = {
        "Test folders": [*folders.most_common(), ("in all", folders.total())],
        f"The {FILES_SHOWN} most expensive files": files.most_common(FILES_SHOWN),
    }
    lines = []
    for title, table in tables.items():
        lines += ["", f"CPU minutes   cases  {title}"]
        lines += [f"{seconds / 60:11.2f}  {cases[name]:6}  {name}" for name, seconds in table]
    return "\n".join(lines)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m tests.timing", description=summary.__doc__)
    parser.add_argument("file", type=Path, help="what «pytest --times» has appended to")
    sys.stdout.write(f"{summary(parser.parse_args().file)}\n")

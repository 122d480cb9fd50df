"""Which tests `make test` runs: those without a database, and those in `mission.txt`."""

from collections.abc import Collection, Iterable
from pathlib import Path
from zlib import crc32

import pytest

TESTS = Path(__file__).parent
MISSION = frozenset(
    f"tests/{line}"
    for line in (TESTS / "mission.txt").read_text("utf-8").splitlines()
    if line and not line.startswith("#")
)
SLOW_FOLDERS = {"attacks", "backup", "forgery", "format_1", "verification"}
"""Their tests each tamper with a whole ledger, or restore one."""
QUICK_IN_SLOW_FOLDERS = {"test_archive.py", "test_checksums.py", "test_replaying.py"}
WALKS = TESTS / "season" / "test_season.py"


def mark_slow(items: Iterable[pytest.Item], mission: Collection[str] = MISSION) -> None:
    """Mark resting tests, those of slow folders, and those outside the mission with a database."""
    for item in items:
        in_slow_folder = item.path.parent.name in SLOW_FOLDERS and item.path.is_relative_to(TESTS)
        if in_slow_folder and item.path.name not in QUICK_IN_SLOW_FOLDERS:
            item.add_marker(pytest.mark.slow)
        if item.get_closest_marker("resting"):
            item.add_marker(pytest.mark.slow)
        if item.get_closest_marker("slow") or item.get_closest_marker("browser"):
            continue
        needs_database = "postgres" in item.fixturenames or item.get_closest_marker("database")
        if needs_database and _names(item).isdisjoint(mission):
            item.add_marker(pytest.mark.database)
            item.add_marker(pytest.mark.slow)


def check_mission(items: Iterable[pytest.Item], mission: Collection[str] = MISSION) -> None:
    """Refuse a line that names no test, as after a renaming, or only slow ones."""
    quick = (item for item in items if not item.get_closest_marker("slow"))
    if lost := {*mission}.difference(*map(_names, quick)):
        raise pytest.UsageError(f"tests/mission.txt names no quick test: {sorted(lost)}")


def _names(item: pytest.Item) -> set[str]:
    return {item.nodeid.partition("::")[0], item.nodeid.partition("[")[0]}


def sort_longest_first(items: list[pytest.Item]) -> None:
    """Put the walks first and modules of short tests last, so that workers end together.

    The others are mixed: modules of one folder wait for the same template, or all for timeouts.
    """
    turns = {
        item.path: crc32(item.nodeid.partition("::")[0].encode())
        for item in items
        if item.get_closest_marker("slow") and not item.get_closest_marker("database")
    } | {WALKS: -1}
    items.sort(key=lambda item: turns.get(item.path, 2**32))

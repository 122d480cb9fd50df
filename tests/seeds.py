"""Which tests rest: CI leaves those marked `resting` to `make explore` and `make test-all`.

An expensive test is marked by hand. Of a test marked `rotates`, all seeds and variants are marked
except a fixed part and those in `pinned.txt`.
"""

import re
from collections.abc import Collection, Iterable
from pathlib import Path

import pytest

CHOICE = 1191
"""Picks the part that runs. Any number would do."""
SEED_PARTS = 40
VARIANT_PARTS = 6
PINNED = frozenset(
    line.partition("  #")[0].strip()
    for line in Path(__file__).with_name("pinned.txt").read_text("utf-8").splitlines()
    if line and not line.startswith("#")
)
NEVER_RESTING = {
    "rights": r"/(accounts|sign_in)/|guard|_rights|no_right|permission|authori[sz]|forbidden"
    r"|denied|_40[13]|nobody_else_may|test_withheld_\w+\.py"
    r"|test_(accounts|apart|attribution|identity|policy|roles\w*|sessions|standing_in|token)\.py",
    "tampering and forgery": r"/(attacks|evidence|forgery|interop|proofs|verification)/|tamper"
    r"|forg(e_|ed|er|ing)|/(api|cli)/test_evidence\.py"
    r"|test_(append_only|evidence_bundles|keys|signatures|signer|standing|verifying|witness)\.py",
    "stored formats": r"/(format_\d+|golden)/|test_migrations\.py|(earlier|old)_(release|format)"
    r"|test_(a_)?stored_",
    "erasure": r"_eras",
    "crashes": r"/failover/|crash|_kill|_torn|power_(cut|loss)|interrupted_load"
    r"|test_(faults|frozen|outages|promotion|replication|restarts|two_hosts)\.py",
    "restoring": r"backup|backs_up|test_restor|_restore(_|$)|/(cli|journal|log|operations)/.*restor"
    r"|test_(lost_keys|saving)\.py",
}
"""The subjects whose tests always run, each with a pattern for the tests' ids."""
REACHED = "reached"
"""The property in which a walk reports the acts that the ledger accepted."""
MENDED = "mended"
"""The property in which it counts the corrections and restorings, accepted and refused."""
EXCUSED = "excused"
"""The property in which it counts the cases that its laws let pass."""


def rotating(seeds: Iterable[object]) -> list[object]:
    """Return seeds as parameters, of which one in `SEED_PARTS` runs."""
    return [pytest.param(seed, marks=pytest.mark.rotates(parts=SEED_PARTS)) for seed in seeds]


def rotate(items: Iterable[pytest.Item], pinned: Collection[str] = PINNED) -> None:
    """Of each test that is marked `rotates`, let all variants rest but a part and the pinned ones.

    With `only_pinned=True` there is no such part.
    """
    matrices: dict[str, list[pytest.Item]] = {}
    for item in items:
        if item.get_closest_marker("rotates"):
            matrices.setdefault(item.nodeid.partition("[")[0], []).append(item)
    for variants in matrices.values():
        for n, item in enumerate(variants):
            options = item.get_closest_marker("rotates").kwargs
            parts = min(options.get("parts", VARIANT_PARTS), len(variants))
            is_chosen = n % parts == CHOICE % parts and not options.get("only_pinned")
            item.add_marker(pytest.mark.slow)
            if not is_chosen and item.nodeid not in pinned:
                item.add_marker(pytest.mark.resting)


def check_resting(items: Iterable[pytest.Item]) -> None:
    """Refuse the marks `resting` and `rotates` on a test of a subject in `NEVER_RESTING`."""
    marked = {
        item.nodeid.partition("[")[0]
        for item in items
        if item.get_closest_marker("resting") or item.get_closest_marker("rotates")
    }
    if faults := [
        f"{test} is about {subject} («{match[0]}»), so it must run at every commit:"
        " remove `resting` or `rotates`"
        for test in sorted(marked)
        for subject, pattern in NEVER_RESTING.items()
        if (match := re.search(pattern, test))
    ]:
        raise pytest.UsageError("\n".join(faults))


def check_pins(items: Iterable[pytest.Item], pinned: Collection[str] = PINNED) -> None:
    """Refuse a pin that names no test, as after a renaming, or one that rests all the same."""
    running = {item.nodeid for item in items if not item.get_closest_marker("resting")}
    if lost := {*pinned} - running:
        raise pytest.UsageError(f"tests/pinned.txt names no test that runs: {sorted(lost)}")

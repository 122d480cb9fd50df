"""Which seeds and variants `make slow` runs: a fixed part of each test's, and those in `pinned.txt`.

The others are marked `resting`, and left to `make explore` and `make test-all`.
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
NEVER_ROTATING = re.compile(
    r"/(attacks|verification|evidence|proofs|interop|sign_in|golden|format_\d+)/|test_policy"
)
"""Where rights, tampering and stored formats are tested."""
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

    Tests of a module with the same `among=` are variants of one matrix. With `only_pinned=True`
    there is no such part.
    """
    matrices: dict[str, list[pytest.Item]] = {}
    for item in items:
        if mark := item.get_closest_marker("rotates"):
            module, _, test = item.nodeid.partition("[")[0].partition("::")
            matrices.setdefault(f"{module}::{mark.kwargs.get('among', test)}", []).append(item)
    for name, variants in matrices.items():
        if NEVER_ROTATING.search(name):
            raise pytest.UsageError(f"{name} must run at every commit")
        for n, item in enumerate(variants):
            options = item.get_closest_marker("rotates").kwargs
            parts = min(options.get("parts", VARIANT_PARTS), len(variants))
            is_chosen = n % parts == CHOICE % parts and not options.get("only_pinned")
            item.add_marker(pytest.mark.slow)
            if not is_chosen and item.nodeid not in pinned:
                item.add_marker(pytest.mark.resting)


def check_pins(items: Iterable[pytest.Item], pinned: Collection[str] = PINNED) -> None:
    """Refuse a pin that names none of all the tests, as after a renaming."""
    if lost := {*pinned} - {item.nodeid for item in items}:
        raise pytest.UsageError(f"tests/pinned.txt names no test: {sorted(lost)}")

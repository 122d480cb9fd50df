"""Which seeds and variants a commit runs in `make slow`; `make test-all` runs all."""

import re
import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path

import pytest

PARTS = 40
VARIANT_PARTS = 6
NEVER_ROTATING = re.compile(
    r"/(attacks|verification|evidence|proofs|interop|sign_in|golden|format_\d+)/|test_policy"
)
"""Where rights, tampering and stored formats are tested."""
REACHED = "reached"
"""The property in which a walk reports the acts that the ledger accepted."""
MENDED = "mended"
"""The property in which it counts the corrections and restorings, accepted and refused."""


def rotating(seeds: Iterable[object], parts: int = PARTS) -> list[object]:
    """Return seeds as parameters, marked `resting` unless it is their turn at this commit."""
    seeds = [*seeds]
    parts = min(parts, len(seeds))
    turn, seeded, resting = _commit() % parts, pytest.mark.seeded, pytest.mark.resting
    return [
        pytest.param(seed, marks=[seeded] if n % parts == turn else [seeded, resting])
        for n, seed in enumerate(seeds)
    ]


def rotate(items: Iterable[pytest.Item]) -> None:
    """Of each test that is marked `rotates`, let all variants rest but a part, and at least one.

    Tests of a module with the same `among=` are variants of one matrix.
    """
    matrices: dict[str, list[pytest.Item]] = {}
    for item in items:
        if mark := item.get_closest_marker("rotates"):
            module, _, test = item.nodeid.partition("[")[0].partition("::")
            matrices.setdefault(f"{module}::{mark.kwargs.get('among', test)}", []).append(item)
    for name, variants in matrices.items():
        if NEVER_ROTATING.search(name):
            raise pytest.UsageError(f"{name} must run at every commit")
        parts = min(VARIANT_PARTS, len(variants))
        for n, item in enumerate(variants):
            item.add_marker(pytest.mark.slow)
            if n % parts != _commit() % parts:
                item.add_marker(pytest.mark.resting)


@cache
def _commit() -> int:
    """Return the commit's hash as a number; 0 outside a clone."""
    asked = ["git", "-C", str(Path(__file__).parent), "rev-parse", "HEAD"]
    answer = subprocess.run(asked, capture_output=True, text=True, check=False)
    return int(answer.stdout, 16) if answer.returncode == 0 else 0

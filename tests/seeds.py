"""Which of the long runs on generated input a commit makes in `make slow`; `make seeds` makes all."""

import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path

import pytest

PARTS = 12
REACHED = "reached"
"""The property in which a walk reports the acts that the ledger accepted."""


def rotating(seeds: Iterable[object], parts: int = PARTS) -> list[object]:
    """Return seeds as parameters, marked `resting` unless it is their turn at this commit."""
    turn, seeded, resting = _commit() % parts, pytest.mark.seeded, pytest.mark.resting
    return [
        pytest.param(seed, marks=[seeded] if n % parts == turn else [seeded, resting])
        for n, seed in enumerate(seeds)
    ]


@cache
def _commit() -> int:
    """Return the commit's hash as a number; 0 outside a clone."""
    asked = ["git", "-C", str(Path(__file__).parent), "rev-parse", "HEAD"]
    answer = subprocess.run(asked, capture_output=True, text=True, check=False)
    return int(answer.stdout, 16) if answer.returncode == 0 else 0

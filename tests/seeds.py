"""Which of the many seeded seasons a commit plays in `make slow`; `make seasons` plays them all."""

import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path

import pytest

PARTS = 12


def rotating(seeds: Iterable[int]) -> list[object]:
    """Return seeds as parameters, marked `resting` unless it is their turn at this commit."""
    turn, seeded, resting = _turn(), pytest.mark.seeded, pytest.mark.resting
    return [
        pytest.param(seed, marks=[seeded] if seed % PARTS == turn else [seeded, resting])
        for seed in seeds
    ]


@cache
def _turn() -> int:
    """Return the part that the commit's hash picks; the first one outside a clone."""
    asked = ["git", "-C", str(Path(__file__).parent), "rev-parse", "HEAD"]
    answer = subprocess.run(asked, capture_output=True, text=True, check=False)
    return int(answer.stdout, 16) % PARTS if answer.returncode == 0 else 0

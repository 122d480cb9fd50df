"""The bare loop for figures with no reference of their own: it parses and hashes JSON texts.

It runs no code of the product, so only the machine moves it. To change it moves their bounds.
"""

import json
from hashlib import sha256
from statistics import median
from timeit import repeat

TEXTS = 1_000
_TEXT = json.dumps({f"field-{n}": f"the value number {n}" for n in range(20)}).encode()


def bare_loop() -> None:
    """Parse and hash `TEXTS` texts, each as long as an event."""
    for _ in range(TEXTS):
        json.loads(_TEXT)
        sha256(_TEXT).digest()


def bare_seconds() -> float:
    """Return how long this machine now takes for the loop."""
    return median(repeat(bare_loop, number=1, repeat=101))

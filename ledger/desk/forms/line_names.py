"""Give each line of a score sheet a row number that is the same on every page.

People who share a sheet may have different rows open. So a line's number is computed from
the two codes that say what it is about, and sorts in the order of the table. A line that
was typed before keeps its number.
"""

from collections.abc import Mapping, Sequence
from hashlib import sha256
from itertools import count

_EACH = 10**9
"""The size of the range of row numbers for each item of the order; a hash picks one in it."""


class LineNames:
    """How the names of each line's fields begin, such as `lines.7.`."""

    def __init__(self, existing: Mapping[tuple[str, str], str], order: Sequence[str]) -> None:
        """Take existing lines' prefixes by (first, second) code, and the order of `second`."""
        self._known = existing
        self._taken = frozenset(existing.values())  # also by lines that followed their criterion
        self._order = {code: n for n, code in enumerate(order)}

    def __call__(self, first: str, second: str) -> str:
        """Return how the names of a line's fields begin; lines go in the order of `second`."""
        if existing := self._known.get((first, second)):
            return existing
        offset = int(sha256(f"{first} {second}".encode()).hexdigest()[:12], 16) % _EACH
        names = (f"lines.{n}." for n in count(self._order.get(second, 0) * _EACH + offset))
        return next(name for name in names if name not in self._taken)

"""Give each line of a score sheet a row number that is the same on every page.

A sheet is a web form whose fields are named like `lines.7.unit`. People who share its draft may
have different rows open, so numbering the visible rows would give one line several numbers. The
number is therefore computed from the line's two codes, such as (unit, criterion): the index of the
second in the table's order, times 10**9, plus a hash of both. Lines thus sort in the table's order.
A line that was typed before keeps its number.
"""

from collections.abc import Mapping, Sequence
from hashlib import sha256
from itertools import count

_NUMBERS_PER_ITEM = 10**9
"""The size of the range of row numbers for each item of the order; a hash picks one in it."""


class RowPrefixes:
    """How the names of each line's fields begin, such as `lines.7.`."""

    def __init__(self, existing: Mapping[tuple[str, str], str], order: Sequence[str]) -> None:
        """Take the draft's prefixes by (unit, criterion), and the criteria in the table's order."""
        self._prefix_by_codes = existing
        # A line keeps its prefix when its criterion is renumbered, so any prefix may be in use.
        self._used_prefixes = frozenset(existing.values())
        self._index_in_table = {code: index for index, code in enumerate(order)}

    def __call__(self, first: str, second: str) -> str:
        """Return the prefix of the line with two codes, such as a unit and a criterion."""
        if existing_prefix := self._prefix_by_codes.get((first, second)):
            return existing_prefix
        range_start = self._index_in_table.get(second, 0) * _NUMBERS_PER_ITEM
        codes_hash = int(sha256(f"{first} {second}".encode()).hexdigest()[:12], 16)
        preferred_number = range_start + codes_hash % _NUMBERS_PER_ITEM
        prefixes = (f"lines.{number}." for number in count(preferred_number))
        return next(prefix for prefix in prefixes if prefix not in self._used_prefixes)

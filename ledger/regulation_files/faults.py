"""Collect and word the faults found in a regulation's TOML file.

A fault's place is its path of table, row and key, such as `("awards", 0, "code")`.
"""

from collections.abc import Collection, Mapping
from difflib import get_close_matches
from itertools import islice
from typing import NamedTuple

from ledger.kernel.refusals import Path

MAX_FAULTS = 200
"""The check ends at this many faults, which bounds its time on a file that is no regulation."""
_MAX_CHOICES_LISTED = 24
_MAX_CODES_COMPARED = 300
_MAX_QUOTED_LENGTH = 60


class RegulationFault(NamedTuple):
    """One fault: what is wrong and what is accepted, its table, row and key, and its line.

    `stands` is that line of the file. A fault of the whole file has no path, and line 0.
    """

    says: str
    path: Path = ()
    line: int = 0
    stands: str = ""

    def __str__(self) -> str:
        """Return the fault with its line, for somebody who mends the file."""
        return f"dòng {self.line} («{self.stands}»): {self.says}" if self.line else self.says


class TooManyFaultsError(Exception):
    """The check ends early."""


class FaultList:
    """Collects the faults of one file; the first one at a place hides those that follow from it."""

    def __init__(self) -> None:
        self.faults: list[RegulationFault] = []
        self._places: set[Path] = set()

    def add(self, says: str, *path: str | int, line: int = 0) -> None:
        """Add a fault. Without `line`, it is dropped if one at or above its path exists.

        Raises TooManyFaultsError once there are `MAX_FAULTS` faults.
        """
        if not line and self.has_at_or_above(*path):
            return
        if path:
            self._places.add(path)
        self.faults.append(RegulationFault(says, path, line))
        if len(self.faults) >= MAX_FAULTS:
            raise TooManyFaultsError

    def has_at_or_above(self, *path: str | int) -> bool:
        """Return whether there is a fault at this place, or at one that contains it."""
        return any(path[:n] in self._places for n in range(1, len(path) + 1))

    def has_at_or_below(self, *path: str | int) -> bool:
        """Return whether there is a fault at this place, or inside it."""
        return any(place[: len(path)] == path for place in self._places)


def quote_value(value: object) -> str:
    """Return the beginning of a value in quotation marks, without characters that do not print."""
    return f"«{printable(str(value), _MAX_QUOTED_LENGTH)}»"


def printable(text: str, most: int) -> str:
    """Return the beginning of a text, safe for a terminal."""
    start = "".join(c if c.isprintable() else " " for c in text[:most])
    return f"{start}…" if len(text) > most else start


def closest_spelling(spelling: object, known_codes: Collection[str]) -> str | None:
    """Return the known name that a misspelt one is most like; None if none is near."""
    by_lower = {name.lower(): name for name in islice(known_codes, _MAX_CODES_COMPARED)}
    near = get_close_matches(str(spelling)[:_MAX_QUOTED_LENGTH].lower(), by_lower, 1, 0.7)
    return by_lower[near[0]] if near else None


def describe_choices(spelling: object, known_codes: Collection[str]) -> str:
    """Return what was probably meant, and what is accepted; a mapping gives the codes' names.

    >>> describe_choices("CO-T", {"CO-TP": "Cờ", "BK": "Bằng khen"})
    'có phải là «CO-TP»? Chấp nhận: CO-TP (Cờ), BK (Bằng khen)'
    """
    if not known_codes:
        return "quy định chưa ghi mục nào như thế"
    names = known_codes if isinstance(known_codes, Mapping) else {}
    listing = ", ".join(
        f"{code} ({printable(names[code], _MAX_QUOTED_LENGTH)})" if names.get(code) else code
        for code in islice(known_codes, _MAX_CHOICES_LISTED)
    )
    listing += ", …" if len(known_codes) > _MAX_CHOICES_LISTED else ""
    suggestion = closest_spelling(spelling, known_codes)
    return (
        f"có phải là «{suggestion}»? Chấp nhận: {listing}"
        if suggestion
        else f"chấp nhận: {listing}"
    )

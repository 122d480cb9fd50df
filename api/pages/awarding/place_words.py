"""What a unit's place gives it, in few words, for headings and table cells."""

import re

from ledger.rulebook.quota import TIES

_RANKED, _MAY, _MISSED = "Đứng thứ ", "có thể được xét ", "ngoài số lượng "
_NUMBER = re.compile(r" \(có \d+ suất\)")


def is_tied(says: str) -> bool:
    """Return whether a unit's award waits for a tie to be broken."""
    return any(_is_tie(part) for part in says.split("; "))


def place_gist(says: str, *, ranked: bool = True) -> str:
    """Return the sentence about a place with a tie said once, and without the awards missed.

    `ranked`: it begins with the rank.

    >>> place_gist("Đứng thứ 5, ngoài số lượng Cờ (có 2 suất), Bằng khen (có 1 suất)")
    'Đứng thứ 5, ngoài số lượng được xét'
    """
    if not says.startswith(_RANKED):
        return says
    rank, _, rest = says.partition(", ")
    parts = rest.split("; ")
    may = [_NUMBER.sub("", part.removeprefix(_MAY)) for part in parts if part.startswith(_MAY)]
    said = [part for part in parts if not (part.startswith((_MAY, _MISSED)) or _is_tie(part))]
    if may:
        said.insert(0, _MAY + ", ".join(may))
    if is_tied(says):
        said.append("ngang nhau, chờ phân định")
    elif not (may or any(part.startswith("được xét ") for part in said)):
        said += [f"{_MISSED}được xét" for part in parts if part.startswith(_MISSED)]
    return (f"{rank}, " if ranked else "") + "; ".join(said)


def _is_tie(part: str) -> bool:
    return part.endswith((TIES["OPEN"], "còn chờ phân định ở mức trên"))

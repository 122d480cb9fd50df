"""The rows of a draft are known by what they are about, such as a criterion or a unit.

A row's number is only part of its fields' names. Two pages that were opened before and after a
change of criteria or members may give one number to different rows, so rows are matched before a
page is saved.
"""

from collections import defaultdict
from collections.abc import Mapping

from ledger.desk.drafts.forms import Typed
from ledger.kernel import patterns as re

Subject = tuple[tuple[str, str], ...]
"""The fields that say what a row is about, with their values; empty if a person chooses that."""

_ROW = re.compile(r"[a-z_]+\.\d{1,18}\.")
_SUBJECTS = ("unit", "criterion", "about", "organisation", "dispute", "role")
"""They say what a row is about if its hidden field `_` names them as filled in by the desk."""
_TICKED = {"cards": "unit"}
"""Lists without that hidden field: a row is there while the box with its subject is ticked."""


def row_of(name: str) -> str:
    """Return how the names in a field's row begin; empty for a field outside of lists.

    >>> row_of("lines.3.evidence.0.printed"), row_of("reason")
    ('lines.3.', '')
    """
    row = _ROW.match(name)
    return row[0] if row else ""


def subjects(typed: Typed) -> dict[str, Subject]:
    """Return what each row is about."""
    values = dict(typed)
    return {row: _subject_of(row, values) for row in dict.fromkeys(map(row_of, values)) if row}


def _subject_of(row: str, values: Mapping[str, str]) -> Subject:
    prefilled = values.get(f"{row}_", _TICKED.get(_list_of(row), "")).split()
    return tuple(
        (name, values[row + name])
        for name in _SUBJECTS
        if name in prefilled and values.get(row + name)
    )


def renumbering(sent: Typed, stored: Typed) -> dict[str, str]:
    """Return the rows of a page that have another number in the stored draft, or need a new one.

    >>> def row(n, unit):
    ...     return [(f"lines.{n}._", "unit"), (f"lines.{n}.unit", unit)]
    >>> renumbering([*row(0, "A"), *row(1, "B")], row(0, "B"))
    {'lines.1.': 'lines.0.', 'lines.0.': 'lines.2.'}
    """
    ours, theirs = subjects(sent), subjects(stored)
    moved = [row for row, subject in ours.items() if theirs.get(row) != subject]
    free: dict[tuple[str, Subject], list[str]] = defaultdict(list)
    for row, subject in theirs.items():
        if subject and ours.get(row) != subject:
            free[_list_of(row), subject].append(row)
    moves = {row: same.pop(0) for row in moved if (same := free[_list_of(row), ours[row]])}
    last: dict[str, int] = defaultdict(int)
    for row in (*ours, *theirs):
        last[_list_of(row)] = max(last[_list_of(row)], int(row.split(".")[1]))
    for row in moved:
        if row not in moves and theirs.get(row):
            last[_list_of(row)] += 1
            moves[row] = f"{_list_of(row)}.{last[_list_of(row)]}."
    return moves


def renamed(name: str, moves: Mapping[str, str]) -> str:
    """Return the name of a field after its row got another number."""
    row = row_of(name)
    return moves.get(row, row) + name.removeprefix(row)


def _list_of(row: str) -> str:
    return row.partition(".")[0]

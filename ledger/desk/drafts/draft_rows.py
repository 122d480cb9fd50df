"""Match the rows of a submitted page to those of a stored draft by subject, not by number.

A row is one item of a list in a form: `lines.3.points` is a field of the row `lines.3.`.
Its subject is what it is about, such as a criterion or a unit. Two pages that were opened
before and after a change of criteria or members may give one number to different rows, so
rows are matched before a page is saved.
"""

from collections import defaultdict
from collections.abc import Mapping

from ledger.desk.drafts.forms import Typed
from ledger.kernel import patterns as re

Subject = tuple[tuple[str, str], ...]
"""The fields that say what a row is about, with their values; empty if a person chooses that."""

_ROW = re.compile(r"[a-z_]+\.\d{1,18}\.")
_SUBJECTS = ("unit", "criterion", "about", "organisation", "dispute", "role")
"""Fields that identify a row, if its hidden field `_` lists them as prefilled."""
_CHECKBOX_LISTS = {"cards": "unit"}
"""Lists without that hidden field: a row is there while the box with its subject is ticked."""


def row_of(name: str) -> str:
    """Return how the names in a field's row begin; empty for a field outside of lists.

    >>> row_of("lines.3.evidence.0.printed"), row_of("reason")
    ('lines.3.', '')
    """
    row = _ROW.match(name)
    return row[0] if row else ""


def row_subjects(fields: Typed) -> dict[str, Subject]:
    """Return what each row is about."""
    values = dict(fields)
    return {row: _subject_of(row, values) for row in dict.fromkeys(map(row_of, values)) if row}


def _subject_of(row: str, values: Mapping[str, str]) -> Subject:
    set_by_desk = values.get(f"{row}_", _CHECKBOX_LISTS.get(_list_of(row), "")).split()
    return tuple(
        (name, values[row + name])
        for name in _SUBJECTS
        if name in set_by_desk and values.get(row + name)
    )


def renumbering(page_fields: Typed, draft_fields: Typed) -> dict[str, str]:
    """Return the rows of a page that have another number in the stored draft, or need a new one.

    >>> def row(n, unit):
    ...     return [(f"lines.{n}._", "unit"), (f"lines.{n}.unit", unit)]
    >>> renumbering([*row(0, "A"), *row(1, "B")], row(0, "B"))
    {'lines.1.': 'lines.0.', 'lines.0.': 'lines.2.'}
    """
    page_rows, draft_rows = row_subjects(page_fields), row_subjects(draft_fields)
    differing_rows = [row for row, subject in page_rows.items() if draft_rows.get(row) != subject]
    free_rows: dict[tuple[str, Subject], list[str]] = defaultdict(list)
    for row, subject in draft_rows.items():
        if subject and page_rows.get(row) != subject:
            free_rows[_list_of(row), subject].append(row)
    moves: dict[str, str] = {}
    for row in differing_rows:
        if matches := free_rows[_list_of(row), page_rows[row]]:
            moves[row] = matches.pop(0)
    last_number: dict[str, int] = defaultdict(int)
    for row in (*page_rows, *draft_rows):
        last_number[_list_of(row)] = max(last_number[_list_of(row)], int(row.split(".")[1]))
    for row in differing_rows:
        if row not in moves and draft_rows.get(row):
            last_number[_list_of(row)] += 1
            moves[row] = f"{_list_of(row)}.{last_number[_list_of(row)]}."
    return moves


def renumber_field(name: str, moves: Mapping[str, str]) -> str:
    """Return the name of a field after its row got another number."""
    row = row_of(name)
    return moves.get(row, row) + name.removeprefix(row)


def _list_of(row: str) -> str:
    return row.partition(".")[0]

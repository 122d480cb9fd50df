"""Undo what a file has put into a shared draft, before a file fills that draft again."""

import json

from ledger.desk.drafts.forms import Typed
from ledger.kernel import patterns as re

_ROW = re.compile(r"\w+\.\d+\.")


def rows_changed(before: Typed, after: Typed) -> str:
    """Return JSON that maps each changed row or single field to its values before and after."""
    old, new = _rows(before), _rows(after)
    return json.dumps({r: (old.get(r, []), new[r]) for r in new if old.get(r) != new[r]})


def without_changes(draft: Typed, changes: str) -> Typed:
    """Return a draft with `changes` (from `rows_changed`) undone, except in rows edited since."""
    rows = _rows(draft)
    for row, (before, after) in json.loads(changes).items():
        if all(field in after for field in rows.get(row, ()) if field[1] and field[0][-1] != "_"):
            rows[row] = before
    return [(name, value) for fields in rows.values() for name, value in fields]


def _rows(typed_fields: Typed) -> dict[str, list[list[str]]]:
    rows: dict[str, list[list[str]]] = {}
    for name, value in typed_fields:
        rows.setdefault(row[0] if (row := _ROW.match(name)) else name, []).append([name, value])
    return rows

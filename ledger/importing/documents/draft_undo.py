"""Undo what an imported file has put into a shared draft, before a file fills that draft again.

A draft is an unsubmitted form, held as (field name, value) pairs (`Typed`). Fields that share a
prefix such as `lines.3.` are one row; any other field is a row by itself. An import saves the rows
that it changed, so that the next one can restore them without losing what people typed since.
"""

import json

from ledger.desk.drafts.forms import Typed
from ledger.kernel import patterns as re

_ROW = re.compile(r"\w+\.\d+\.")


def rows_changed(before: Typed, after: Typed) -> str:
    """Return JSON that maps each added, changed or removed row to its values before and after."""
    old, new = _rows(before), _rows(after)
    changed_rows = [row for row in new | old if old.get(row) != new.get(row)]
    return json.dumps({row: (old.get(row, []), new.get(row, [])) for row in changed_rows})


def without_changes(draft: Typed, changes: str) -> Typed:
    """Return a draft with `changes` (from `rows_changed`) undone, except in rows edited since."""
    rows = _rows(draft)
    for row, (before, after) in json.loads(changes).items():
        if not _is_edited(rows.get(row, []), imported_fields=after):
            rows[row] = before
    return [(name, value) for fields in rows.values() for name, value in fields]


def _is_edited(fields: list[list[str]], *, imported_fields: list[list[str]]) -> bool:
    """Return whether a row has a value that the import did not put there; blanks do not count."""
    # A name that ends with `_` is a row's hidden marker field, which no person types.
    filled_fields = ([name, value] for name, value in fields if value and name[-1] != "_")
    return any(field not in imported_fields for field in filled_fields)


def _rows(typed_fields: Typed) -> dict[str, list[list[str]]]:
    """Group fields by row. Each is a [name, value] list, to compare equal to one read from JSON."""
    rows: dict[str, list[list[str]]] = {}
    for name, value in typed_fields:
        row_prefix = _ROW.match(name)
        rows.setdefault(row_prefix[0] if row_prefix else name, []).append([name, value])
    return rows

"""Rows (dòng): the buttons «Thêm dòng» and «Bỏ dòng» of the lists in a form.

They post the whole form like every button, so they work without a script and lose nothing.
"""

from collections.abc import Sequence

from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.form_fields import GIVEN, Filled
from ledger.kernel import patterns as re

ADD, DROP = "add:", "drop:"
"""Begin the values of the buttons, before the name of the list or of the row."""
AFTER = "after:"
"""Begins the value of a button that adds a row below another one, whose name follows."""
FILL = "fill:"
"""Begins the value of a button that fills one field of a list where it is empty.

The list, the field and its value follow, such as `fill:lines:outcome:GRANTED`; after the list may
stand the only rows to fill, as in `fill:lines@3,7:outcome:GRANTED`.
"""

APART = 1024
"""The gap between row numbers in a list that allows inserting rows between others."""
_ROOM = 2


def with_rows(fields: Typed, do: str) -> Typed:
    """Return the fields after the button `do` has added, dropped or filled rows.

    >>> with_rows([("lines.0.a", "1"), ("lines.1.a", "2")], "drop:lines.0")
    [('lines.1.a', '2')]
    >>> with_rows([("lines.4.a", "1")], "add:lines")
    [('lines.4.a', '1'), ('lines.5._', '')]
    >>> with_rows([("lines.1000.a", "1"), ("lines.2000.a", "2")], "after:lines.1000")[-1]
    ('lines.1500._', '')
    >>> with_rows([("lines.1.a", ""), ("lines.2.a", "2")], "fill:lines:a:3")
    [('lines.2.a', '2'), ('lines.1.a', '3')]
    >>> with_rows([("lines.1.a", ""), ("lines.2.a", "")], "fill:lines@2:a:3")
    [('lines.1.a', ''), ('lines.2.a', '3')]
    """
    if do.startswith(DROP):
        row = do.removeprefix(DROP) + "."
        return [(name, value) for name, value in fields if not name.startswith(row)]
    if after := re.fullmatch(rf"{AFTER}(.+)\.(\d+)", do):
        rows, number = after.groups()
        return [*fields, (f"{rows}.{_below(Filled(fields).rows(rows), int(number))}.{GIVEN}", "")]
    if fill := re.fullmatch(rf"{FILL}([^:@]+)(?:@([\d,]+))?:([^:]+):(.*)", do):
        rows, only, part, value = fill.groups()
        form_input = Filled(fields)
        numbers = [n for n in form_input.rows(rows) if not only or str(n) in only.split(",")]
        empty = [name for n in numbers if not form_input.value(name := f"{rows}.{n}.{part}")]
        empty_names = set(empty)
        other_fields = [(name, text) for name, text in fields if name not in empty_names]
        return [*other_fields, *((name, value) for name in empty)]
    if do.startswith(ADD):
        rows = do.removeprefix(ADD)
        last = Filled(fields).rows(rows)[-1]
        return [*fields, (f"{rows}.{last + 1}.{GIVEN}", "")]
    return fields


def _below(rows: Sequence[int], number: int) -> int:
    """Return a number for a row below another one; the last place if there is no room between."""
    after = next((n for n in rows if n > number), None)
    if after is None or after - number < _ROOM:
        return rows[-1] + APART
    return (number + after) // 2


def list_of(do: str) -> str:
    """Return the name of the list that a button belongs to, or of the row that it adds below.

    It is empty for other buttons.

    >>> list_of("drop:lines.2"), list_of("add:lines"), list_of("save")
    ('lines', 'lines', '')
    """
    if do.startswith(DROP):
        return do.removeprefix(DROP).rpartition(".")[0]
    if do.startswith(AFTER):
        return do.removeprefix(AFTER)
    return do.removeprefix(ADD) if do.startswith(ADD) else ""

"""Handle the buttons that add, drop or fill the rows (dòng) of a list in a web form.

They post the whole form like every button, so they work without a script and lose nothing. A field
is named `list.row_number.field`. A new row starts as just its hidden marker field, `_`.
"""

from collections.abc import Sequence

from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormInput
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

ROW_NUMBER_GAP = 1024
"""The gap between row numbers in a list that allows inserting rows between others."""
_MIN_GAP = 2


def apply_row_button(fields: Typed, do: str, draft: Typed = ()) -> Typed:
    """Return the fields after the button `do` has added, dropped or filled rows.

    An added row takes no number that a colleague's row has in the shared `draft`.

    >>> apply_row_button([("lines.0.a", "1"), ("lines.1.a", "2")], "drop:lines.0")
    [('lines.1.a', '2')]
    >>> apply_row_button([("lines.4.a", "1")], "add:lines")
    [('lines.4.a', '1'), ('lines.5._', '')]
    >>> apply_row_button([("lines.1000.a", "1"), ("lines.2000.a", "2")], "after:lines.1000")[-1]
    ('lines.1500._', '')
    >>> apply_row_button([("lines.1.a", ""), ("lines.2.a", "2")], "fill:lines:a:3")
    [('lines.2.a', '2'), ('lines.1.a', '3')]
    >>> apply_row_button([("lines.1.a", ""), ("lines.2.a", "")], "fill:lines@2:a:3")
    [('lines.1.a', ''), ('lines.2.a', '3')]
    """
    if do.startswith(DROP):
        row = do.removeprefix(DROP) + "."
        return [(name, value) for name, value in fields if not name.startswith(row)]
    if after := re.fullmatch(rf"{AFTER}(.+)\.(\d+)", do):
        rows, number = after.groups()
        return [
            *fields,
            (
                (
                    f"{rows}.{_number_after(FormInput(fields).row_numbers(rows), int(number))}."
                    f"{PREFILLED_MARKER}"
                ),
                "",
            ),
        ]
    if fill := re.fullmatch(rf"{FILL}([^:@]+)(?:@([\d,]+))?:([^:]+):(.*)", do):
        rows, only, part, value = fill.groups()
        form_input = FormInput(fields)
        numbers = [n for n in form_input.row_numbers(rows) if not only or str(n) in only.split(",")]
        names = (f"{rows}.{number}.{part}" for number in numbers)
        empty = [name for name in names if not form_input.value(name)]
        empty_names = set(empty)
        other_fields = [(name, text) for name, text in fields if name not in empty_names]
        return [*other_fields, *((name, value) for name in empty)]
    if do.startswith(ADD):
        rows = do.removeprefix(ADD)
        last = FormInput([*fields, *draft]).row_numbers(rows)[-1]
        return [*fields, (f"{rows}.{last + 1}.{PREFILLED_MARKER}", "")]
    return fields


def _number_after(rows: Sequence[int], number: int) -> int:
    """Return a number for a row below another one; the last place if there is no room between."""
    after = next((n for n in rows if n > number), None)
    if after is None or after - number < _MIN_GAP:
        return rows[-1] + ROW_NUMBER_GAP
    return (number + after) // 2


def list_of_button(do: str) -> str:
    """Return the list that an ADD or DROP button changes, or the row that an AFTER button names.

    It is empty for other buttons, including FILL.

    >>> list_of_button("drop:lines.2"), list_of_button("add:lines"), list_of_button("save")
    ('lines', 'lines', '')
    """
    if do.startswith(DROP):
        return do.removeprefix(DROP).rpartition(".")[0]
    if do.startswith(AFTER):
        return do.removeprefix(AFTER)
    return do.removeprefix(ADD) if do.startswith(ADD) else ""

"""Let an imported table give a unit's or cluster's name in a column that expects its code."""

from collections.abc import Mapping
from dataclasses import replace
from functools import wraps

from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import BadCell, NearName, Reader, a_code, cell_text
from ledger.tables.file_table import Layout
from ledger.tables.files.sheets import Cell
from ledger.text.names import suggest_units, unit_named


def accepting_names(layout: Layout, by_name: Mapping[str, Mapping[str, str]]) -> Layout:
    """Return a layout in which some code columns also accept an unambiguous name.

    `by_name` maps each such column to its names by code.
    """

    def reader(names: Mapping[str, str]) -> Reader:
        @wraps(a_code)
        def code_or_name(cell: Cell, answers: Answers = NOTHING_ANSWERED) -> str:
            try:
                return a_code(cell, answers)
            except BadCell:
                if code := unit_named(cell_text(cell), names, keep_brackets=True):
                    return code
                if hint := suggest_units(cell_text(cell), names):
                    raise NearName(names, hint) from None
                raise

        return code_or_name

    columns = (
        column._replace(reader=reader(by_name[column.name])) if column.name in by_name else column
        for column in layout.columns
    )
    return replace(layout, columns=tuple(columns), units=by_name.get("unit", layout.units))

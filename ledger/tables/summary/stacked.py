"""Split a spreadsheet on which several summary tables are stacked, each with its own headings.

A summary has a row of points for each unit; a "cluster" is a group of units that compete. The rows
are scanned from the top. A heading row has no numbers and at least three different texts, and the
one-cell rows just above it are its titles. It starts a new table if the current table already has
numbers, it heads a rank or total column, and it is not a mere repeat of the current headings.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace

from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import Sheet, SheetRow
from ledger.tables.headings import is_figure, normalised_text
from ledger.tables.summary.columns import WHOLE_TABLE, summary_columns

_FEWEST_HEADINGS = 3
_ROWS_TRIED = 12


def stacked_tables(sheet: Sheet, is_cluster: Callable[[str], object]) -> Iterator[Sheet]:
    """Yield each table of a sheet, with its titles, as a sheet of the same name.

    Repeated headings, as on a new page, continue the table above. They start a new one only under
    a new title that names no cluster (`is_cluster`), if the row numbers do not run on.
    """
    rows = sheet.rows
    table_start, has_data = 0, False
    seen_headings: set[tuple[str, ...]] = set()  # the heading and title rows of the current table
    for index, row in enumerate(rows):
        if any(map(is_figure, row.cells or ())):
            if seen_headings:  # numbers above the headings are not data
                has_data = True
            continue
        headings = _texts(row)
        if len(set(headings)) < _FEWEST_HEADINGS:
            continue
        titles_start = index
        while titles_start > table_start and len(_texts(rows[titles_start - 1])) == 1:
            titles_start -= 1
        title_rows = rows[titles_start:index]
        titles = {_texts(title) for title in title_rows}
        title_texts = (cell_text(cell) for title in title_rows for cell in title.cells or ())
        has_new_title = bool(titles - seen_headings) and not any(map(is_cluster, title_texts))
        is_repeat = headings in seen_headings and (not has_new_title or _counts_on(sheet, index))
        if (
            has_data
            and not is_repeat
            and _is_summary(replace(sheet, rows=rows[index : index + _ROWS_TRIED]))
        ):
            yield replace(sheet, rows=rows[table_start:titles_start])
            table_start, has_data, seen_headings = titles_start, False, set()
        if not has_data:
            seen_headings |= {headings, *titles}
    yield replace(sheet, rows=rows[table_start:]) if table_start else sheet


def _texts(row: SheetRow) -> tuple[str, ...]:
    return tuple(filter(None, map(normalised_text, row.cells or ())))


def _counts_on(sheet: Sheet, header: int) -> bool:
    """Return whether the rows below a header are numbered, and do not start again at 1."""
    for row in sheet.rows[header + 1 : header + _ROWS_TRIED]:
        texts = _texts(row)
        if texts and texts[0].isdigit():
            return texts[0].lstrip("0") != "1"  # a new table starts again at 1
    return False


def _is_summary(sheet: Sheet) -> bool:
    """Return whether a sheet's first row is a summary's header with a total or a rank column."""
    columns = summary_columns(sheet, WHOLE_TABLE, guess=True)
    if columns is None or columns.header.first_row != 0:
        return False
    return "rank" in columns.header.places or any(
        column.is_called_total for column in columns.figures.values()
    )

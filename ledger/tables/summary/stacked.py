"""Divide a sheet on which several summaries stand below each other, each with its own headings."""

from collections.abc import Callable, Iterator
from dataclasses import replace

from ledger.tables.cells import words
from ledger.tables.files.sheets import Sheet, SheetRow
from ledger.tables.headings import is_figure, plain
from ledger.tables.summary.columns import WHOLE_TABLE, summary_columns

_FEWEST_HEADINGS = 3
_ROWS_TRIED = 12


def stacked_tables(sheet: Sheet, is_cluster: Callable[[str], object]) -> Iterator[Sheet]:
    """Yield each table of a sheet, with its titles, as a sheet of the same name.

    Headings that are repeated continue the table above: on a new page, or under a title for which
    `is_cluster` holds.
    """
    rows, begins, has_figures = sheet.rows, 0, False
    seen_headings: set[tuple[str, ...]] = set()
    for index, row in enumerate(rows):
        if any(map(is_figure, row.cells or ())):
            has_figures = has_figures or bool(seen_headings)
            continue
        if len({*(headings := _texts(row))}) < _FEWEST_HEADINGS:
            continue
        top = index
        while top > begins and len(_texts(rows[top - 1])) == 1:
            top -= 1
        titles = {_texts(title) for title in rows[top:index]}
        title_texts = (words(cell) for title in rows[top:index] for cell in title.cells or ())
        is_titled = bool(titles - seen_headings) and not any(map(is_cluster, title_texts))
        is_new = headings not in seen_headings or (is_titled and not _counts_on(sheet, index))
        if (
            has_figures
            and is_new
            and _is_summary(replace(sheet, rows=rows[index : index + _ROWS_TRIED]))
        ):
            yield replace(sheet, rows=rows[begins:top])
            begins, has_figures, seen_headings = top, False, set()
        if not has_figures:
            seen_headings |= {headings, *titles}
    yield replace(sheet, rows=rows[begins:]) if begins else sheet


def _texts(row: SheetRow) -> tuple[str, ...]:
    return tuple(filter(None, map(plain, row.cells or ())))


def _counts_on(sheet: Sheet, header: int) -> bool:
    """Return whether the running numbers below a header continue those above it."""
    below = (_texts(row)[:1] for row in sheet.rows[header + 1 : header + _ROWS_TRIED])
    numbers = (first[0] for first in below if first and first[0].isdigit())
    return next(numbers, "1").lstrip("0") != "1"


def _is_summary(sheet: Sheet) -> bool:
    """Return whether a sheet's first row heads units with a total or a rank."""
    columns = summary_columns(sheet, WHOLE_TABLE, guess=True)
    if columns is None or columns.header.first:
        return False
    return "rank" in columns.header.places or any(
        column.is_called_total for column in columns.figures.values()
    )

"""Write plain tables as a workbook (XLSX) or as CSV."""

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import NamedTuple

from ledger.exports.workbooks.book import (
    HEAD_GREY,
    TITLE_ROWS,
    Book,
    Cell,
    Drawable,
    WrappedText,
    print_on_a4,
    set_height,
)
from ledger.kernel.csv_cells import csv_lines
from ledger.kernel.values import VIETNAM
from ledger.questions.answer import CutTold

XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
CSV = "text/csv; charset=utf-8"


class TabColumn(NamedTuple):
    """A column: its name, its width in characters, and whether it is in bold."""

    name: str
    width: int = 16
    bold: bool = False


class Tab(NamedTuple):
    """A table with its name, columns and rows.

    A `title` and its `subtitle` are printed above the table. The first `frozen_columns` columns
    stay in view, and are repeated where a table is printed over several pages.
    """

    name: str
    columns: Sequence[TabColumn]
    rows: Iterable[Sequence[Cell]]
    title: str = ""
    subtitle: str = ""
    frozen_columns: int = 0

    def draw(self, book: Book) -> None:
        """Add the table to a workbook, with a header that stays in view, and filters."""
        page = book.add_sheet(self.name)
        head = TITLE_ROWS if self.title else 0
        if self.title:
            book.write_title(page, self.title, self.subtitle)
        for index, column in enumerate(self.columns):
            page.set_column(index, index, column.width)
            book.write(
                page, head, index, column.name, bold=True, align="center", bg_color=HEAD_GREY
            )
        set_height(page, head, [WrappedText(c.name, c.width - 2, bold=True) for c in self.columns])
        last = head
        for last, row in enumerate(self.rows, start=head + 1):
            for index, (column, cell) in enumerate(zip(self.columns, row, strict=True)):
                if column.bold:
                    book.write(page, last, index, cell, bold=True)
                else:
                    book.write(page, last, index, cell)
            texts = zip(self.columns, row, strict=True)
            set_height(
                page,
                last,
                [WrappedText(t, c.width, c.bold) for c, t in texts if isinstance(t, str)],
            )
        page.freeze_panes(head + 1, self.frozen_columns)
        page.autofilter(head, 0, last, len(self.columns) - 1)
        page.repeat_rows(head)
        print_on_a4(page, [column.width for column in self.columns], kept=self.frozen_columns)


def workbook(sheets: Iterable[Drawable], as_of: CutTold | None = None, foot: str = "") -> bytes:
    """Return the sheets as XLSX. The page footer is `foot`, or else describes `as_of`."""
    book = Book(as_of, foot)
    for sheet in sheets:
        sheet.draw(book)
    return book.close()


def csv_text(sheet: Tab) -> bytes:
    """Return a table as CSV in UTF-8, with days as 2024-12-31 and points as 70.50.

    Text that a spreadsheet would take for a formula gets an apostrophe before it.
    """
    headings = [column.name for column in sheet.columns]
    lines = csv_lines([headings, *(map(_plain, row) for row in sheet.rows)])
    return "".join(lines).encode("utf-8-sig")  # without the mark Excel spoils the accents


def _plain(cell: Cell) -> str:
    match cell:
        case None:
            return ""
        case datetime():
            return cell.astimezone(VIETNAM).isoformat(timespec="seconds")
        case date():
            return cell.isoformat()
        case _:
            return str(cell)

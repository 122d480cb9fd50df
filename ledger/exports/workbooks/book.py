"""A workbook (XLSX) as an office prints it: one font, A4, and rows as high as their text.

Text that people typed stays text, whatever it begins with. Numbers and days are real ones, so that
they can be sorted and summed.

Row heights are computed from the widths of the font's letters, because spreadsheet programs do not
set them reliably for wrapped text. So a row does not grow when somebody types more into it.
"""

from collections.abc import Iterable, Sequence
from datetime import date, datetime, time
from decimal import Decimal
from io import BytesIO
from typing import NamedTuple, Protocol

import xlsxwriter
from xlsxwriter.format import Format
from xlsxwriter.utility import xl_range
from xlsxwriter.worksheet import Worksheet

from ledger.exports.workbooks.wrapping import column_points, wrapped_line_count
from ledger.kernel.values import VIETNAM, viet_moment
from ledger.questions.answer import CutTold

Cell = str | int | Decimal | date | datetime | None

LONGEST_TEXT = 32_767
"""No cell of a workbook holds more characters."""
LONGEST_NAME = 31
_LONGEST_FOOTER = 255
_NOT_IN_NAMES = str.maketrans(dict.fromkeys("[]:*?/\\", " "))
_EVERYWHERE = "A1:XFD1048576"
FONT, SIZE = "Times New Roman", 11
_LINE, _PADDING, _MAX_ROW_HEIGHT = 1.28, 3.0, 409.0
"""A line's height as a multiple of the font size; points around it; no row is higher."""
_A4, _SHORT_SIDE, _LONG_SIDE = 9, 595.0, 842.0  # Excel's code for A4, and its sides in points
_MARGIN, _FOOT, _AN_INCH = 0.5, 0.6, 72.0  # margin and bottom margin in inches; points per inch
PAGE_HEIGHT = _SHORT_SIDE - (_MARGIN + _FOOT) * _AN_INCH
"""How high the rows on a page in landscape can be together, in points."""
_SAFETY_FACTOR = 0.95
"""Programs differ a little in how wide they make a column."""
_SMALLEST_PRINT = 0.6
"""The smallest print scale; a table that would need less is split across several pages."""
POINTS_FORMAT = "#,##0.00_)"
"""The number format of scores: two decimals, and a little space before the cell's border."""
GREY, HEAD_GREY = "#F2F2F2", "#E6E6E6"
TITLE_ROWS = 3
"""The rows that a title takes above a table."""


class WrappedText(NamedTuple):
    """A text that wraps in a column of so many characters."""

    text: str
    characters: float
    bold: bool = False


class Drawable(Protocol):
    """What can be put into a workbook."""

    def draw(self, book: Book) -> None:
        """Add it to a workbook."""


class Book:
    """A workbook being written. With `as_of`, the same content gives the same bytes."""

    def __init__(self, as_of: CutTold | None = None, foot: str = "") -> None:
        """Take the point in time that the workbook shows, and what stands at the foot of pages."""
        self._buffer = BytesIO()
        options = {
            "in_memory": True,
            "strings_to_formulas": False,
            "strings_to_numbers": False,
            "strings_to_urls": False,
            "default_format_properties": {"font_name": FONT, "font_size": SIZE},
        }
        self._book = xlsxwriter.Workbook(self._buffer, options)
        self._formats: dict[tuple[tuple[str, object], ...], Format] = {}
        self._names: set[str] = set()
        self._footer = foot
        if as_of is not None:
            moment = viet_moment(as_of.recorded_at)
            source_line = f"Lập từ sổ cái thi đua đến hết sự kiện số {as_of.position}, lúc {moment}"
            self._footer = foot or source_line
            created_at = as_of.recorded_at.astimezone(VIETNAM).replace(tzinfo=None, microsecond=0)
            self._book.set_properties({"author": "Sổ cái thi đua", "created": created_at})

    def cell_format(self, **properties: object) -> Format:
        """Return a cached cell format: bordered and wrapping, unless `properties` override that."""
        key = tuple(sorted(properties.items()))
        if key not in self._formats:
            style = {"border": 1, "valign": "vcenter", "text_wrap": True, **properties}
            self._formats[key] = self._book.add_format(
                {"font_name": FONT, "font_size": SIZE, **style}
            )
        return self._formats[key]

    def add_sheet(self, name: str) -> Worksheet:
        """Add an A4 sheet with the footer; an invalid, too long or taken name is changed."""
        plain = name.translate(_NOT_IN_NAMES).strip("' ") or "Trang"
        fits, number = plain[:LONGEST_NAME], 1
        while fits.casefold() in self._names:
            number += 1
            mark = f" ({number})"
            fits = plain[: LONGEST_NAME - len(mark)] + mark
        self._names.add(fits.casefold())
        page = self._book.add_worksheet(fits)
        page.ignore_errors({"number_stored_as_text": _EVERYWHERE})  # codes such as 1.10
        page.set_paper(_A4)
        page.set_margins(left=_MARGIN, right=_MARGIN, top=_MARGIN, bottom=_FOOT)
        style = f'&"{FONT},Regular"&8'
        left, right, foot = f"&L{style}", f"&R{style}Trang &P/&N", self._footer
        room = _LONGEST_FOOTER - len(left + right)
        if len(foot) > room:  # both ends stay: a regulation's title in between may be long
            half = (room - 1) // 2
            foot = f"{foot[:half].rstrip('&')}…{foot[-half:].lstrip('&')}"
        page.set_footer(left + foot + right)
        return page

    def write_title(
        self, page: Worksheet, title: str, subtitle: str, repeated_widths: Sequence[float] = ()
    ) -> float:
        """Write a title and a subtitle in the first `TITLE_ROWS` rows; return their height.

        `repeated_widths` are the widths of the columns that are repeated on every page; the
        subtitle wraps within them.
        """
        plain = {"border": 0, "text_wrap": False}
        page.write_string(0, 0, title, self.cell_format(**plain, bold=True, font_size=14))
        page.set_row(0, 22)
        page.set_row(2, 6)
        if not repeated_widths:
            page.write_string(1, 0, subtitle, self.cell_format(**plain, italic=True))
            return 22 + 16 + 6
        page.merge_range(
            1, 0, 1, len(repeated_widths) - 1, "", self.cell_format(border=0, italic=True)
        )
        page.write_string(1, 0, subtitle, self.cell_format(border=0, italic=True))
        return 22 + set_height(page, 1, [WrappedText(subtitle, sum(repeated_widths))]) + 6

    def write(
        self, page: Worksheet, row: int, column: int, cell: Cell, **properties: object
    ) -> None:
        """Write a value as what it is: text, a number, a day or an instant."""
        match cell:
            case None | "":
                page.write_blank(row, column, None, self.cell_format(**properties))
            case datetime():
                local = cell.astimezone(VIETNAM).replace(tzinfo=None, microsecond=0)
                look = self.cell_format(**{"num_format": "dd/mm/yyyy hh:mm:ss", **properties})
                page.write_datetime(row, column, local, look)
            case date():
                look = self.cell_format(
                    **{"num_format": "dd/mm/yyyy", "align": "center", **properties}
                )
                page.write_datetime(row, column, datetime.combine(cell, time.min), look)
            case Decimal():
                look = self.cell_format(**{"num_format": POINTS_FORMAT, **properties})
                page.write_number(row, column, float(cell), look)
            case int():
                look = self.cell_format(**{"num_format": "0", "align": "center", **properties})
                page.write_number(row, column, cell, look)
            case str():
                aside = {} if "align" in properties else {"indent": 1}
                look = self.cell_format(**aside, **properties)
                page.write_string(row, column, cell[:LONGEST_TEXT], look)

    def close(self) -> bytes:
        """Finish the workbook and return its content."""
        self._book.close()
        return self._buffer.getvalue()


def set_height(
    page: Worksheet, row: int, texts: Iterable[WrappedText], size: float = SIZE, least: float = 16.0
) -> float:
    """Make a row as high as the text that takes most lines in it, and return its height."""
    lines = max(
        (wrapped_line_count(text, width, size, bold=bold) for text, width, bold in texts if text),
        default=1,
    )
    height = min(max(lines * size * _LINE + _PADDING, least), _MAX_ROW_HEIGHT)
    page.set_row(row, height)
    return height


def short_points(points: Decimal | None) -> Decimal | int | None:
    """Return points as a whole number where they are one, which is shorter to read."""
    return int(points) if points is not None and points == int(points) else points


def cell_ranges(column: int, rows: Sequence[int]) -> str:
    """Return the cells of a column in some rows, as the arguments of a function.

    >>> cell_ranges(3, [5, 6, 7, 9])
    'D6:D8,D10'
    """
    parts: list[list[int]] = []
    for row in rows:
        if parts and parts[-1][-1] == row - 1:
            parts[-1].append(row)
        else:
            parts.append([row])
    return ",".join(xl_range(part[0], column, part[-1], column) for part in parts)


def print_on_a4(
    page: Worksheet,
    widths: Sequence[float],
    *,
    kept: int = 0,
    blocks: int = 1,
    smallest: float = _SMALLEST_PRINT,
    height: float | None = None,
) -> None:
    """Set up printing: fit a table to the page's width, or split it if that is unreadable.

    `smallest` is the lowest acceptable scale. The first `kept` columns repeat on every page. The
    rest break only between groups of `blocks` columns. If `height` is given, the table is
    printed in portrait, and shrunk to one page's height if it stays readable.
    """
    side, other = (_LONG_SIDE, _SHORT_SIDE) if height is None else (_SHORT_SIDE, _LONG_SIDE)
    if height is None:
        page.set_landscape()
    printable_width = (side - 2 * _MARGIN * _AN_INCH) * _SAFETY_FACTOR
    height_scale = (
        (other - (_MARGIN + _FOOT) * _AN_INCH) * _SAFETY_FACTOR / height if height else 0.0
    )
    points = [column_points(width) for width in widths]
    if printable_width / sum(points) >= smallest:
        page.fit_to_pages(1, 1 if height_scale >= _SMALLEST_PRINT else 0)
        return
    repeated_width = sum(points[:kept])
    block_widths = [
        sum(points[index : index + blocks]) for index in range(kept, len(points), blocks)
    ]
    breaks, page_width, widest = [], repeated_width, 0.0
    for index, part in enumerate(block_widths):
        if page_width > repeated_width and (page_width + part) * smallest > printable_width:
            breaks.append(kept + index * blocks)
            page_width = repeated_width
        page_width += part
        widest = max(widest, page_width)
    scale = min(printable_width / widest, 1.0)
    if _SMALLEST_PRINT <= height_scale < scale:
        scale = height_scale
    page.set_print_scale(max(int(scale * 100), 10))
    page.set_v_pagebreaks(breaks)
    if kept:
        page.repeat_columns(0, kept - 1)

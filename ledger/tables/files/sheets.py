"""Sheets (trang tính) of a file, whichever program wrote it: rows of cells with their places."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, time
from itertools import chain
from typing import Literal, NamedTuple

from ledger.tables.grids import SheetGrid

Cell = str | int | float | bool | date | datetime | time
"""The content of a cell; an empty one is an empty text. Text files have only text."""
ListKind = Literal["units", "ratings", "awards", "proposals", "reprimands"]
"""The kinds of list that a document can give in sentences instead of a table."""


class PaddedNumber(float):
    """A number that its format shows with zeros at the end. As a code, 1.10 is not 1.1."""

    shown: str


class SheetRow(NamedTuple):
    """A row that is not blank, and its number as editors and spreadsheets show it.

    `cells` is None for a line of a text file whose quotation marks are wrong; `fault` says why.
    """

    number: int
    cells: Sequence[Cell] | None
    fault: str = ""


class ProseRow(NamedTuple):
    """A name that was read from a paragraph, and its cluster, level, award or reprimand."""

    paragraph: int
    name: str
    value: str
    is_person: bool = False


class Prose(NamedTuple):
    """A document's paragraphs by number, and the rows made from them (last on its sheet)."""

    paragraphs: Mapping[int, str]
    rows: Sequence[ProseRow]
    other_cells: Sequence[str] = ()
    """The cells after the name and value, for a row that a person adds by hand."""


class SheetMarks(NamedTuple):
    """A sheet's formatting and other metadata. Rows count from 1, columns from 0."""

    struck_rows: frozenset[int] = frozenset()
    """Rows in which a filled cell is struck out."""
    hidden_rows: frozenset[int] = frozenset()
    hidden_columns: frozenset[int] = frozenset()
    merged: Sequence[tuple[int, int, int]] = ()
    """Column, first and last row of each cell that is merged downwards."""
    paragraphs_below: frozenset[int] = frozenset()
    """Rows that are paragraphs below a table in Word."""
    noted: Mapping[tuple[int, int], str] = {}
    """Figures as they are written with their note marks, by row and column."""
    rounded_rows: frozenset[int] = frozenset()
    """Rows in which a figure was read as shown, though it is stored with more digits."""
    in_word: Mapping[int, str] = {}
    """Which table of a Word file each row is in, and which row of it."""
    hides_merges: bool = False
    """Whether there may be merged cells that are missing from `merged`, as in an .ods."""
    has_comments: bool = False
    """Whether its file has comments, which are never recorded."""
    comments: tuple[tuple[str, str], ...] = ()
    """The cell and the text of each comment in an Excel file, on whichever sheet."""
    is_prose: bool = False
    """Whether it is a document's running text; any table in it was generated from its lists."""
    listed: ListKind | None = None
    """The subject of that table, if there is one."""
    prose: Prose | None = None
    """The paragraphs from which that table was generated."""


@dataclass(frozen=True, slots=True)
class Sheet:
    """A sheet and its rows. Text files have one sheet without a name, but with a delimiter."""

    name: str
    rows: Sequence[SheetRow]
    hidden: bool = False
    delimiter: str = ""
    marks: SheetMarks = SheetMarks()  # noqa: RUF009 — it cannot be changed
    grid: SheetGrid = field(default_factory=SheetGrid, compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class Sheets:
    """The sheets of a file, and remarks on how it was read, such as its code page."""

    file: str
    sheets: tuple[Sheet, ...]
    remarks: tuple[str, ...] = ()

    @property
    def visible(self) -> tuple[Sheet, ...]:
        """Return the sheets that people see."""
        return tuple(sheet for sheet in self.sheets if not sheet.hidden)


def width_of(rows: Iterable[SheetRow]) -> int:
    """Return the number of cells in the longest row."""
    return max((len(row.cells or ()) for row in rows), default=0)


def column_letters(column: int) -> str:
    """Return the letters of a column, counted from 0.

    >>> tuple(map(column_letters, (0, 25, 26, 701, 702)))
    ('A', 'Z', 'AA', 'ZZ', 'AAA')
    """
    name, rest = "", column + 1
    while rest:
        rest, letter = divmod(rest - 1, 26)
        name = chr(ord("A") + letter) + name
    return name


def texts_in(rows: Iterable[SheetRow]) -> set[str]:
    """Return the distinct cells of some rows that hold text."""
    cells = set(chain.from_iterable([row.cells or () for row in rows]))
    return {cell for cell in cells if isinstance(cell, str)}

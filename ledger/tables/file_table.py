"""Define the columns that an importer expects (`Layout`) and the rows it gets (`FileTable`).

A fault is an error in the file; a remark is a note that does not block the import.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import time
from typing import Any, NamedTuple

from ledger.kernel.bilingual import both
from ledger.tables.cells import Reader
from ledger.tables.faults import FileFault, questions_of
from ledger.tables.files.sheets import Sheet, column_letters
from ledger.tables.headings import Header, header_of
from ledger.tables.questions import FileQuestion
from ledger.text.unreadable import UnreadableFile


class Column(NamedTuple):
    """An expected column: its name, the function that parses its cells, and accepted headings.

    `optional`: the column may be missing. `blank`: its cells may be empty.

    `asks_if_ambiguous`: if the headings of two columns fit, a person says which is meant. Otherwise
    the better heading wins, and the other column is reported as left out.

    `may_be_in_title`: the text above the table may give one value for all rows instead, such as the
    year.

    `personal`: it holds personal data, so the record of a manual correction does not quote
    its cells (ADR 14).
    """

    name: str
    reader: Reader
    optional: bool = False
    blank: bool = False
    headings: tuple[str, ...] = ()
    asks_if_ambiguous: bool = False
    may_be_in_title: bool = False
    personal: bool = False

    @property
    def usual_heading(self) -> str:
        """Return its usual heading."""
        return self.headings[0] if self.headings else self.name


def optional_column(name: str, reader: Reader, *headings: str, personal: bool = False) -> Column:
    """Return an optional column whose cells may also be empty."""
    return Column(name, reader, optional=True, blank=True, headings=headings, personal=personal)


def whole_header(sheet: Sheet, columns: Sequence[Column]) -> Header | None:
    """Return the header of a sheet if it has all the needed columns."""
    required_names = frozenset(column.name for column in columns if not column.optional)
    header = header_of(sheet, {c.name: (c.name, *c.headings) for c in columns}, required_names)
    return header if header and required_names <= header.places.keys() else None


@dataclass(frozen=True, slots=True)
class Layout:
    """The expected name and columns of a file. `units` has the known units' names, by code.

    `years` are those of the season. `significant_headings` are the headings of columns that are not
    imported, although any word in them could change a result, so a person is asked about
    them.
    """

    file: str
    columns: tuple[Column, ...]
    units: Mapping[str, str] = field(default_factory=dict, compare=False)
    years: Sequence[int] = field(default=(), compare=False)
    significant_headings: tuple[str, ...] = ()

    @property
    def names(self) -> str:
        """Return the columns' names, with optional ones in brackets."""
        return ", ".join(f"[{c.name}]" if c.optional else c.name for c in self.columns)

    def describe_missing(self, missing: Collection[str]) -> str:
        """Return in English which required columns are missing, each with its English headings."""
        names = []
        for column in self.columns:
            if column.name in missing:
                headings = (column.name, *column.headings)
                english = (text for text in headings if text.isascii() and text.islower())
                names.append("/".join(dict.fromkeys(english)))
        return f"Required columns are missing: {', '.join(names)}."


@dataclass(frozen=True, slots=True)
class TablePart:
    """The part of a table that stands on one sheet: where its columns are, and their headings.

    `file` is given where a table was put together from several files.
    """

    sheet: str = ""
    column_indexes: Mapping[str, int] = field(default_factory=dict)
    headings: Mapping[str, str] = field(default_factory=dict)
    file: str = ""


@dataclass(frozen=True, slots=True)
class FileRow:
    """A row: the line where it begins, its cells by column, and its unreadable columns."""

    line: int
    cells: Mapping[str, Any]
    unreadable_columns: frozenset[str] = frozenset()
    part: TablePart = field(default_factory=TablePart)
    times: tuple[tuple[str, time], ...] = ()
    """The columns whose day came with a time, each with that time."""

    @property
    def is_readable(self) -> bool:
        """Return whether every cell could be read."""
        return not self.unreadable_columns

    def could_read(self, *columns: str) -> bool:
        """Return whether the cells in some columns could be read, empty or not."""
        return self.unreadable_columns.isdisjoint(columns)

    def __getitem__(self, column: str) -> Any:  # noqa: ANN401 — each column has its own type
        """Return a cell; None if it is empty, missing or unreadable."""
        return self.cells.get(column)


@dataclass(frozen=True, slots=True)
class FileTable:
    """A table as it was found; `readable` is false if nothing is known about its rows.

    `remarks` say what was ignored, and what was read in which way. `faults` include one for each
    open question. `totals` are the rows of printed totals, with their figures only.
    """

    layout: Layout
    rows: tuple[FileRow, ...] = ()
    readable: bool = True
    faults: list[FileFault] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    file_name: str = ""
    _cache: dict[object, Any] = field(default_factory=dict, repr=False, compare=False)
    """Cache for `rows_by` and `could_read`; the rows never change."""
    totals: tuple[FileRow, ...] = ()

    @property
    def file(self) -> str:
        """Return the name of the file that was read."""
        return self.file_name or self.layout.file

    @property
    def place(self) -> str:
        """Return the file's name, with the table's sheet if the file is not named after it."""
        sheets = {row.part.sheet for row in self.rows}
        is_own_file = self.file.lower().startswith(self.layout.file.partition(".")[0])
        sheet = "" if is_own_file or len(sheets) != 1 else sheets.pop()
        location = FileFault(self.file, 0, "", "", sheet=sheet)
        return both(location.place, location.english_place) if sheet else self.file

    @property
    def questions(self) -> tuple[FileQuestion, ...]:
        """Return what a person must decide before the table can be read in full."""
        return tuple(questions_of(self.faults))

    @property
    def columns(self) -> Mapping[str, str]:
        """Return which columns were found, and what the file calls them."""
        parts = {id(row.part): row.part for row in self.rows}.values()
        return {name: heading for part in parts for name, heading in part.headings.items()}

    def rows_by(self, column: str) -> Mapping[Any, Sequence[FileRow]]:
        """Return the rows by their value in a column; empty and unreadable cells are under None."""
        if column not in self._cache:
            rows: dict[Any, list[FileRow]] = {}
            for row in self.rows:
                rows.setdefault(row[column], []).append(row)
            self._cache[column] = rows
        return self._cache[column]  # type: ignore[no-any-return]

    def knows_all(self, column: str) -> bool:
        """Return whether every row has a readable, non-empty value in a column."""
        return self.readable and None not in self.rows_by(column)

    def could_read(self, *columns: str) -> bool:
        """Return whether the cells of all rows in some columns could be read, empty or not."""
        if columns not in self._cache:
            self._cache[columns] = all(row.could_read(*columns) for row in self.rows)
        return self.readable and bool(self._cache[columns])

    def fault(
        self, row: FileRow, column: str, says: str, content: str | None, accepts: str | None = None
    ) -> FileFault:
        """Return an error with the place of a cell; without a column, of the whole row."""
        file = row.part.file or self.file
        return fault_at(file, row.part, row.line, column, says, content, accepts)


def fault_at(
    file: str,
    part: TablePart,
    line: int,
    column: str,
    says: str,
    content: str | None = None,
    accepts: str | None = None,
    question: str = "",
) -> FileFault:
    """Return an error with its location as a spreadsheet program shows it, such as cell B7."""
    heading = part.headings.get(column, "")
    cell = f"{column_letters(part.column_indexes.get(column, 0))}{line}" if line else ""
    return FileFault(
        file, line, column, says, content, accepts, part.sheet, cell, heading, question
    )


def unreadable_table(layout: Layout, file: str, error: UnreadableFile) -> FileTable:
    """Return a table of which nothing could be read."""
    fault = FileFault(file, error.line, "", error.says, accepts=error.accepts)
    return FileTable(layout, readable=False, faults=[fault], file_name=file)


def merge_tables(tables: Sequence[FileTable]) -> FileTable:
    """Return the tables of several files as one; each row keeps the name of its file.

    If there are several, the result has their faults, but not their remarks or totals.
    """
    first, *others = tables
    if not others:
        return first
    rows: list[FileRow] = []
    for table in tables:
        parts = {id(r.part): replace(r.part, file=table.file) for r in table.rows}
        rows += (replace(row, part=parts[id(row.part)]) for row in table.rows)
    return FileTable(
        first.layout,
        tuple(rows),
        readable=all(table.readable for table in tables),
        faults=[fault for table in tables for fault in table.faults],
    )

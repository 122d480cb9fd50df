"""Find a table (bảng) in a file by its headings, read its rows, and collect all errors.

`find_table` reads every cell into a `FileTable`. It keeps a row that has an error and notes the
unreadable cells, so that later checks report no error twice. An importer that fills a form
instead calls `TableReading.find`, `walk` and `RowReading.value`, and reads only the cells that
it needs, so a signature is no error.

A "fault" is an error or an unanswered question; a "remark" is a note that blocks nothing. A
"part" is the table on one sheet, and `places` maps column names to indexes. A row is "ruled" if
a person set its role by hand, and "meant" unless they excluded it.

A `Layout` lists the expected columns, each with a `reader` that parses its cells. What is unclear
becomes a question, and the file is read again with the person's `Answers`. A sheet's `grid` holds
their choices and what the preview shows. `says` is a message, or a heading's text; `both` pairs a
Vietnamese message with its English.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, time
from functools import cached_property
from inspect import unwrap
from itertools import pairwise
from typing import Any, NamedTuple
from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, extend_message, join_messages
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import (
    AmbiguousCell,
    BadCell,
    NearName,
    Reader,
    a_code,
    a_criterion,
    a_day,
    a_score,
    a_text,
    cell_text,
    points,
    swap_day_and_month,
    written_day_first,
)
from ledger.tables.choice_questions import (
    choose,
    column_texts,
    confirmed_unit,
    remark,
    with_chosen_columns,
    with_named_columns,
)
from ledger.tables.days import time_in
from ledger.tables.faults import (
    FileFault,
    MinorRemark,
    printable_excerpt,
    questions_of,
    too_many_faults,
)
from ledger.tables.file_table import (
    Column,
    FileRow,
    FileTable,
    Layout,
    TablePart,
    fault_at,
    unreadable_table,
)
from ledger.tables.files.limits import MOST_FAULTS
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, Sheets
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    HEADER_SEARCH_ROWS,
    REORDERED_HEADER,
    Header,
    bonus_or_penalty_in,
    header_of,
    is_average,
    is_figure,
    is_signature_row,
    is_total,
    normalised_text,
)
from ledger.tables.overruling import apply_rulings
from ledger.tables.paper_head import is_dateline_or_signers
from ledger.tables.questions import QUESTIONS, FileQuestion, QuestionKey
from ledger.tables.row_selection import COLUMNS_WITHOUT_DITTO, NO_TABLE_FOR_SEASON, select_rows
from ledger.tables.scores.printed_sums import LOOK_AGAIN, parse_figure
from ledger.tables.shorthand import is_ditto, says_none
from ledger.tables.unread_content import (
    ask_about_unread_columns,
    ask_to_waive,
    can_parse,
    is_choice,
    remarks_around_table,
    remarks_on_skipped_rows,
    report_unread_comments,
    report_unread_sheets,
    row_text,
)
from ledger.text.damage import missing_value_problem, text_damage
from ledger.text.unreadable import UnreadableFile

_DECIMALS = 2
_SWAPPED = "dao"
_NO_HEADER = Header(0, 0, {}, ())
_DAY = re.compile(r"[0-9]+[-/.][0-9]+[-/.][0-9]+")
_NO_COLUMNS: frozenset[str] = frozenset()
"""Shared by all rows without errors: a new empty set takes more memory than the rest of a row."""


class FileColumn(NamedTuple):
    """A column of the file: its index, its heading, and the expected column it matched, if any."""

    column_index: int
    says: str
    column: str | None


@dataclass(frozen=True)
class SheetLayout:
    """A sheet with a table: where its header ends, and what its columns are."""

    sheet: Sheet
    headings: tuple[FileColumn, ...]
    last_header_row: int
    """The index of the header's last row in `sheet.rows`, which omits blank rows."""
    header: Header = _NO_HEADER
    values_above: Mapping[str, str] = field(default_factory=dict)
    """Values stated above the table that apply to every row, by the name of a missing column."""

    @classmethod
    def of(cls, sheet: Sheet, header: Header, written: Sheet | None = None) -> SheetLayout:
        """Return the table under a header; `written` is the sheet with the file's own headings."""
        says = [*header.headings]
        for row in written.rows[header.first_row : header.last_row + 1] if written else ():
            for index, cell in enumerate(row.cells or ()):
                if (
                    len(normalised_text(cell)) > 1 and not is_figure(cell) and index < len(says)
                ):  # not «(3)»
                    says[index] = cell_text(cell)
        headings = tuple(FileColumn(index, text, None) for index, text in enumerate(says) if text)
        return cls(sheet, headings, header.last_row).with_header(header)

    @cached_property
    def places(self) -> Mapping[str, int]:
        """Return where the known columns are."""
        return self.header.places or {h.column: h.column_index for h in self.headings if h.column}

    @cached_property
    def table_part(self) -> TablePart:
        """Return the sheet's name, columns and headings, which errors need to name a cell."""
        headings = {h.column: h.says for h in self.headings if h.column}
        return TablePart(self.sheet.name, self.places, headings)

    def with_header(self, header: Header) -> SheetLayout:
        """Return a copy with this header, and each heading matched to its column there."""
        means = {index: name for name, index in header.places.items()}
        headings = tuple(
            heading._replace(column=means.get(heading.column_index)) for heading in self.headings
        )
        return replace(self, headings=headings, header=header)


class RowReading(NamedTuple):
    """A row of a sheet, with its number there."""

    table: TableReading
    part: SheetLayout
    number: int
    cells: Sequence[Cell]

    @property
    def ruled_role(self) -> str | None:
        """The role that a person assigned to the row (see `ROW_ROLES`), or None."""
        return self.part.sheet.grid.ruled_rows.get(self.number)

    def note_role(self, role: str, note: str = "") -> None:
        """Store, for the preview, the role in which the row was read."""
        self.part.sheet.grid.note_role(self.number, role, note)

    def note_value(self, column: str, value: object) -> None:
        """Note for the preview what will be recorded for a cell."""
        self.part.sheet.grid.note_value(self.number, self.part.places.get(column), value)

    def text(self, column: str) -> str:
        """Return a cell's text; if blank or absent, the column's `values_above` entry, or ""."""
        text = normalize("NFC", cell_text(cell_at(self, self.part.places.get(column))))
        return text or self.part.values_above.get(column, "")

    def text_unless_none(self, column: str) -> str:
        """Return a cell as `text` does; empty also if it says «none»."""
        return "" if says_none(text := self.text(column)) else text

    def value(self, column: str) -> Any:  # noqa: ANN401 — each column has its own type
        """Return the value of a cell; None if it is empty, or cannot be read, which is an error."""
        if not cell_text(cell := cell_at(self, self.part.places.get(column))):
            return None
        column_cells = ((c, cell) for c in self.table.columns if c.name == column)
        return self.table.parse_row(self.number, column_cells, self.part.table_part)[column]

    def fails(self, column: str) -> bool:
        """Return whether a cell says something that cannot be read; if so, add the error."""
        return bool(self.text_unless_none(column)) and self.value(column) is None

    def is_signature(self) -> bool:
        """Return whether it belongs to the signatures, unless a person has said otherwise."""
        return not self.ruled_role and is_dateline_or_signers(self.cells)

    def is_usable(self) -> bool:
        """Return whether each known cell has text that can be stored; if not, add the error."""
        cells = ((Column(c, a_text), text) for c in self.part.places if (text := self.text(c)))
        return not self.table.parse_row(self.number, cells, self.part.table_part).unreadable_columns

    def fault_at(self, column: str, says: str, accepts: str | None = None) -> FileFault:
        """Return an error in a cell, or in the whole row, without adding it."""
        content = self.text(column) or None
        return fault_at(
            self.table.file, self.part.table_part, self.number, column, says, content, accepts
        )


def cell_at(row: SheetRow | RowReading, index: int | None) -> Cell:
    """Return a cell of a row; a blank one if the row or the table has no such column."""
    return row.cells[index] if row.cells and index is not None and index < len(row.cells) else ""


def read_table(
    layout: Layout,
    raw: bytes,
    file: str = "",
    answers: Answers = NOTHING_ANSWERED,
    *,
    years: Sequence[int] = (),
) -> FileTable:
    """Return the table with these columns in a file; its errors are in `faults`."""
    file = file or layout.file
    try:
        sheets = apply_rulings(open_sheets(file, raw), answers)
    except UnreadableFile as unreadable:
        return unreadable_table(layout, file, unreadable)
    return find_table(layout, sheets, answers, years=years)


def find_table(
    layout: Layout,
    sheets: Sheets,
    answers: Answers = NOTHING_ANSWERED,
    *,
    years: Sequence[int] = (),
    read_sheet: Callable[[TableReading, Sheet, Header], None] | None = None,
) -> FileTable:
    """Return the rows under the headings of a layout, from every visible sheet that has them.

    A title with a year that is not among the season's `years` is a question. `read_sheet` reads a
    sheet in place of `TableReading.read`.
    """
    layout = replace(layout, years=years or layout.years)
    reading = TableReading(layout, sheets.file, answers)
    reading.find(sheets, {}, years, guess=answers.preview is not None)
    ask_for_missing(reading)
    if not reading.missing:
        for part in reading.parts:
            header = part.header
            if not read_sheet:
                header = ask_about_unread_columns(reading, part.sheet, header, layout)
            (read_sheet or TableReading.read)(reading, part.sheet, header)
        reading.report_other_sheets()
    elif not reading.faults:
        return _no_table(reading)
    return reading.table()


def read_sheets(
    sheets: Sheets,
    columns: Sequence[Column],
    answers: Answers,
    meanings: Mapping[str, str],
    years: Sequence[int] = (),
) -> TableReading:
    """Find a file's tables with `TableReading.find`, without reading any row yet."""
    reading = TableReading(Layout(sheets.file, tuple(columns)), sheets.file, answers)
    reading.find(sheets, meanings, years)
    return reading


def ask_for_missing(table: TableReading) -> None:
    """Ask a person to identify the required columns whose headings were not recognised."""
    is_above = any(c.may_be_in_title and table.missing == (c.name,) for c in table.columns)
    required_names = set() if is_above else {*table.missing}
    parts = [
        part.with_header(with_named_columns(table, part.sheet, part.header, required_names))
        for part in table.parts
    ]
    complete_parts = [part for part in parts if required_names <= part.places.keys()]
    if table.missing and complete_parts:
        table.settle(complete_parts)


def _no_table(reading: TableReading) -> FileTable:
    """Return a table without its headings: which ones are missing, or why they were not found."""
    layout, sheets, parts = reading.layout, reading.sheets, reading.parts
    sheet = parts[0].sheet if parts else (*sheets.visible, Sheet("", ()))[0]
    header = parts[0].header if parts else None
    accepts = both(f"các cột {layout.names}", f"the columns {layout.names}")
    index = header.first_row if header else 0
    row = sheet.rows[index] if sheet.rows else SheetRow(1, ())
    part = TablePart(sheet.name)
    above = [
        (row.number, cell_text(cell)) for row in sheet.rows[: index + 1] for cell in row.cells or ()
    ]
    faults = []
    for line, cell in above:
        if damage := text_damage(cell):
            problem, remedy = damage
            faults.append(fault_at(sheets.file, part, line, "", problem, cell, remedy))
    if header is None:
        says = "không có dòng tiêu đề" if not sheet.rows else "không tìm thấy dòng tiêu đề"
        says = both(says, _unknown_header(layout, row))
    else:
        says = both(
            f"thiếu cột {', '.join(reading.missing)}",
            f"Missing columns: {', '.join(reading.missing)}.",
        )
    faults.append(fault_at(sheets.file, part, row.number, "", says, accepts=accepts))
    return FileTable(layout, readable=False, faults=faults, file_name=sheets.file)


def _unknown_header(layout: Layout, row: SheetRow) -> str:
    """Return in English why a sheet's first row was not taken as its header."""
    first_row = [heading for heading in map(cell_text, row.cells or ()) if heading]
    plain_headings = {*map(normalised_text, first_row)}
    missing = [
        column.name
        for column in layout.columns
        if not column.optional
        and plain_headings.isdisjoint(map(normalised_text, (column.name, *column.headings)))
    ]
    if not (first_row and missing):
        return "No header row was found."
    headings = ", ".join(f"«{printable_excerpt(heading)}»" for heading in first_row)
    return f"{layout.describe_missing(missing)} The first row has these headings: {headings}."


class TableReading:
    """A file that is being read: its tables, and the rows, errors and remarks so far."""

    sheets: Sheets
    """The sheets without excluded rows, and with standard headings for those a person mapped."""
    parts: tuple[SheetLayout, ...] = ()
    missing: tuple[str, ...] = ()
    """Required columns that even the best table lacks; `parts` are then the closest tables."""
    years: Sequence[int] = ()

    def __init__(self, layout: Layout, file: str, answers: Answers) -> None:
        self.layout, self.columns = layout, layout.columns
        self.file, self.sheets = file, Sheets(file, ())
        self.answers = answers
        self.parsed_rows: list[FileRow] = []
        self.faults: list[FileFault] = []
        self.remarks: list[str] = []
        self.totals: list[FileRow] = []
        self.outsiders: dict[str, None] = {}
        """The names in a list that are of no unit in the ledger."""
        self.is_complete = True
        """False if rows were left unread, as for an open question or too many errors."""
        self._judged_sheets: set[str] = set()
        """The sheets in which a table was found, whether or not it is then read."""
        self._question_counts: Counter[str] = Counter()
        self._values: dict[tuple[Reader, str, type, Cell], Any] = {}
        # For `_as_typed`, by (sheet, column): whether it has dates as text, whether it has date
        # cells that cannot have been swapped, and the person's answers about swapping.
        self._has_text_days: dict[tuple[str, str], bool] = {}
        self._has_true_days: set[tuple[str, str]] = set()
        self._swaps: dict[tuple[str, str, Cell | None], str | None] = {}
        self._added: set[FileFault] = set()
        self._left_out: dict[tuple[str, str], dict[int, SheetRow]] = {}
        self._code_columns = {
            column.name
            for column in layout.columns
            if unwrap(column.reader) in {a_code, a_criterion}
        }
        self._column_names = frozenset(column.name for column in layout.columns)
        self._mandatory_columns = [
            column.name for column in layout.columns if not (column.optional or column.blank)
        ]

    @property
    def questions(self) -> list[FileQuestion]:
        """Return what a person must decide, in the order in which it was met."""
        return questions_of(self.faults)

    # Finding the tables

    def find(
        self,
        sheets: Sheets,
        meanings: Mapping[str, str],
        years: Sequence[int],
        *,
        guess: bool = True,
    ) -> None:
        """Find the visible sheets that have the required columns, and store them in `parts`.

        `meanings` maps normalised headings to column names, and takes precedence over the usual
        headings. A title with a year outside the season's `years` is a question.
        """
        usual = {c.name: c.usual_heading for c in self.columns}
        headings_by_column = {c.name: (c.name, *c.headings) for c in self.columns}
        required_names = [c.name for c in self.columns if not c.optional]
        self.sheets = _with_usual_headings(
            sheets, {h: usual.get(c, IGNORED) for h, c in meanings.items()}
        )
        self.years = years
        for sheet in sheets.sheets:
            sheet.grid.personal.update(c.usual_heading for c in self.columns if c.personal)
        tables = [
            SheetLayout.of(sheet, header, original_sheet)
            for sheet, original_sheet in zip(self.sheets.visible, sheets.visible, strict=True)
            if sheet.marks.listed or not sheet.marks.is_prose  # sentences have no columns
            if (
                header := header_of(
                    sheet, headings_by_column, frozenset(required_names), guess=guess
                )
            )
        ]

        def lacks(part: SheetLayout) -> tuple[str, ...]:
            return tuple(name for name in required_names if name not in part.places)

        def complete_and_largest_first(part: SheetLayout) -> tuple[bool, int, int]:
            return bool(lacks(part)), -len(part.places), -len(part.sheet.rows)

        best = sorted(tables, key=complete_and_largest_first)
        self.missing = lacks(best[0]) if tables else tuple(required_names)
        self.parts = tuple(
            part
            for part in tables
            if lacks(part) == self.missing and (part.places or part.headings == best[0].headings)
        )
        self.remarks += sheets.remarks
        self.remarks += dict.fromkeys(s for p in self.parts for s in _unread_as_before(p, meanings))
        if not self.missing:
            self.settle(self.parts)

    def settle(self, tables: Sequence[SheetLayout]) -> None:
        """Ask which sheets, rows and columns are meant, and keep only those, also in `sheets`."""
        asked_names = [column.name for column in self.columns if column.asks_if_ambiguous]
        parts = {part.sheet.name: part for part in tables}
        self._judged_sheets.update(parts)
        # Hide each sheet that has a table; the loop puts back those that are meant.
        sheets = {
            sheet.name: replace(sheet, hidden=sheet.hidden or sheet.name in parts)
            for sheet in self.sheets.sheets
        }
        self.parts, self.missing = (), ()
        for sheet, before in self.select_tables([(p.sheet, p.header) for p in tables], self.years):
            if header := with_chosen_columns(self, sheet, before, asked_names):
                sheets[sheet.name] = sheet
                self.parts += (replace(parts[sheet.name], sheet=sheet).with_header(header),)
            else:
                self.is_complete = False
        self.sheets = replace(self.sheets, sheets=tuple(sheets.values()))

    def select_tables(
        self, tables: Sequence[tuple[Sheet, Header]], years: Sequence[int]
    ) -> list[tuple[Sheet, Header]]:
        """Return the tables without the sheets and rows that a person said are not meant."""
        columns = self.columns if any(sheet.marks.merged for sheet, _ in tables) else ()
        choice_columns = [c.name for c in columns if is_choice(c) and not can_parse(c.reader, "1")]
        meant_tables = [
            (rows, header)
            for sheet, header in tables
            if (rows := select_rows(self, sheet, header, years, self._code_columns, choice_columns))
        ]
        if not meant_tables:
            self.is_complete = False
            way_out = "nếu một cột khác là của năm này, hãy chọn lại ở đầu cột đó"
            advice = way_out if self.answers.preview else None
            self.add(FileFault(self.file, 0, "", NO_TABLE_FOR_SEASON, accepts=advice))
        return meant_tables

    # Rows and cells

    def walk(
        self,
        part: SheetLayout,
        *,
        sums: bool = False,
        is_note: Callable[[RowReading], bool] | None = None,
    ) -> Iterator[RowReading]:
        """Yield the rows below a header; lines whose cells cannot be told apart are errors.

        `sums`: also yield the rows that a person marked as groups or totals.
        `is_note` picks rows to leave out; a stray comma in them is no error.
        """
        lines = part.sheet.rows[part.last_header_row + 1 :]
        for index, line in enumerate(lines):
            if len(self.faults) >= MOST_FAULTS:
                self.is_complete = False
                self.faults.insert(0, too_many_faults(self.file, len(lines) - index))
                return
            row = RowReading(self, part, line.number, line.cells or ())
            if not sums and row.ruled_role in {"group", "total"}:
                continue
            repetition = None if row.ruled_role else part.header.repetition_in(row.cells)
            if is_note and row.cells and is_note(row):
                self.leave_out(
                    row, both("không ghi mã và số liệu", "They have no code and no figures.")
                )
            elif says := line.fault or split_by_comma(part.sheet, part.header, line):
                self._refuse(row, says)
            elif repetition == "moved":
                self._refuse(row, REORDERED_HEADER)
                return
            elif repetition and not bonus_or_penalty_in(row.text("max")):
                self.leave_out(row, both("lặp lại tiêu đề", "They repeat the header."))
            else:
                row.note_role(row.ruled_role or "line")
                yield row

    def rows(self, part: SheetLayout) -> Iterator[RowReading]:
        """Yield the usable rows, for importers in which no row depends on the one before it."""
        return filter(RowReading.is_usable, self.walk(part, is_note=RowReading.is_signature))

    def read(self, sheet: Sheet, header: Header) -> None:
        """Read every cell of the rows below a header."""
        sheet_layout = SheetLayout.of(sheet, header)
        part, line = sheet_layout.table_part, sheet.rows[header.first_row].number
        for name in header.tied_columns:
            says_twice = both("cột ghi hai lần", "This column appears twice.")
            self.add(fault_at(self.file, part, line, name, says_twice))
        for unread in remarks_around_table(sheet, header):
            self.remark(unread)
        columns = [
            (column, header.places[column.name])
            for column in self.columns
            if column.name in part.column_indexes
        ]
        widths = {
            len(row.cells) for row in sheet.rows[header.last_row + 1 :] if row.cells is not None
        }
        width = len(header.headings) if sheet.delimiter else 0
        figures = [
            (column.name, index) for column, index in columns if column.reader in {points, a_score}
        ]

        def looks_like_non_data(row: RowReading) -> bool:
            return not row.ruled_role and self._is_non_data_row(row.cells, part)

        # Whether to skip a row: an average, or a non-data row without values. If the latter may
        # still state something, a person is asked.
        def is_note(row: RowReading) -> bool:
            if not looks_like_non_data(row) or _has_values(row, columns):
                is_incomplete = not (row.ruled_role or all(map(row.text, self._mandatory_columns)))
                return is_incomplete and is_average(next(filter(cell_text, row.cells), ""))
            if self._may_be_data(row, columns):
                self._ask_about_row(sheet, SheetRow(row.number, row.cells))
            return True

        self._ask_about_rows_above(sheet_layout, columns)
        for row in self.walk(sheet_layout, is_note=is_note):
            if figures and looks_like_non_data(row) and any(map(is_total, row.cells)):
                sums = {
                    name: parse_figure(cell_at(row, index), self.answers.decimal)
                    for name, index in figures
                }
                self.totals.append(FileRow(row.number, sums, part=part))
                row.note_role("total")
            elif width and (
                says := _misalignment_error(
                    row.cells, width, sheet.delimiter, uniform=len(widths) == 1
                )
            ):
                self._refuse(row, says)
            else:
                column_cells = [(column, cell_at(row, index)) for column, index in columns]
                self.parsed_rows.append(self.parse_row(row.number, column_cells, part))
        self.report_skipped_rows()

    def _may_be_data(self, row: RowReading, columns: Sequence[tuple[Column, int]]) -> bool:
        """Return whether an incomplete row may state something, unlike a title or a signature."""
        if is_signature_row(row.cells) or row.part.header.repetition_in(row.cells):
            return False
        cells = [
            (column, text) for column, index in columns if (text := cell_text(cell_at(row, index)))
        ]
        tokens = re.findall(r"[\w-]+", " ".join(text for _, text in cells))
        if cells and len(self._mandatory_columns) == 1:
            return True  # one cell can be a whole row of such a table
        if len(cells) > 1 and not (
            is_dateline_or_signers(row.cells) or any(map(is_total, row.cells))
        ):
            return True
        if any(is_choice(column) and can_parse(column.reader, text) for column, text in cells):
            return True
        return any(word in self.layout.units for word in tokens if len(word) > 1)

    def _ask_about_rows_above(
        self, part: SheetLayout, columns: Sequence[tuple[Column, int]]
    ) -> None:
        """Ask about the rows above the header that would be complete rows below it."""
        for above in part.sheet.rows[: part.header.first_row]:
            row = RowReading(self, part, above.number, above.cells or ())
            if (
                not row.ruled_role
                and all(map(row.text, self._mandatory_columns))
                and _has_values(row, columns)
            ):
                self._ask_about_row(part.sheet, above)

    def _ask_about_row(self, sheet: Sheet, row: SheetRow) -> None:
        says = both(
            "có nội dung nhưng chưa được đọc", "This row is not read, but may state something."
        )
        way = both(
            "dòng ở dưới tiêu đề, ghi đủ "
            f"{', '.join(self._mandatory_columns)}; mã không có dấu cách",
            "a row below the header with "
            f"{', '.join(self._mandatory_columns)} (a code has no spaces)",
        )
        ask_to_waive(
            self, FileFault(self.file, row.number, "", says, row_text(row), way, sheet.name)
        )

    def _is_non_data_row(self, cells: Sequence[Cell], part: TablePart) -> bool:
        """Return whether a row looks like a group's name, a total or a signature."""
        required_columns = [part.column_indexes[name] for name in self._mandatory_columns]
        filled_columns = [
            index for index in required_columns if index < len(cells) and cell_text(cells[index])
        ]
        if any(missing_value_problem(cell_text(cells[index])) for index in filled_columns):
            return False  # an error such as #REF! must be reported, not skipped
        key_column = required_columns[0]  # in a data row, it usually holds a code
        has_key = key_column in filled_columns
        if "max" in part.column_indexes and has_key and is_total(cells[key_column]):
            return True  # in a table of maxima, a total may fill the other cells too
        is_half_filled = len(filled_columns) * 2 >= len(required_columns)
        if is_half_filled and len(required_columns) > 1:
            name_column = part.column_indexes.get("name")
            is_sum = any(is_total(cells[index]) for index in filled_columns if index == name_column)
            return not has_key and (is_sum or is_signature_row(cells))
        if not has_key:
            return True
        try:
            a_code(cells[key_column])
        except BadCell:
            return True
        return is_total(cells[key_column])

    def parse_row(
        self, line: int, given: Iterable[tuple[Column, Cell]], part: TablePart
    ) -> FileRow:
        """Parse (column, cell) pairs into a row, adding any errors to `faults`."""
        values: dict[str, Any] = {}
        broken: list[str] = []
        times: tuple[tuple[str, time], ...] = ()
        for column, raw_cell in given:
            cell = (
                self._as_typed(part, line, column, raw_cell)
                if swap_day_and_month(raw_cell)
                else raw_cell
            )
            if cell is None:
                broken.append(column.name)
                continue
            if column.reader is a_day and (clock := time_in(raw_cell)):
                times += ((column.name, clock),)
            key = (column.reader, column.name, type(cell), cell)
            try:
                if key not in self._values:
                    self._values[key] = self._value(column, cell)
                values[column.name] = self._values[key]
            except NearName as near:
                fault = fault_at(self.file, part, line, column.name, near.says, cell_text(cell))
                if unit := confirmed_unit(self, fault, cell_text(cell), near.units):
                    values[column.name] = self._values[key] = unit
                else:
                    broken.append(column.name)
            except BadCell as bad:
                broken.append(column.name)
                self._add_bad(bad, part, line, column.name, cell_text(cell) or None)
        if (grid := self.answers.grid(self.file, part.sheet)).key:
            grid.roles.setdefault(line, ("line", ""))
            for name, value in values.items():
                grid.note_value(
                    line, part.column_indexes.get(name), None if isinstance(value, str) else value
                )
        return FileRow(line, values, frozenset(broken) if broken else _NO_COLUMNS, part, times)

    def _as_typed(self, part: TablePart, line: int, column: Column, cell: Cell) -> Cell | None:
        """Return a date cell as it was meant; None while that is an open question.

        A spreadsheet that expects the month first turns 05/11 into 11 May, and leaves 21/11 as
        text. So among days written as text, a date cell is asked about: once for its column, or
        by itself if the column has date cells that cannot have been swapped.
        """
        if column.reader is not a_day:
            return cell
        if (place := (part.sheet, column.name)) not in self._has_text_days:
            self._survey_date_column(part, column)
        if not self._has_text_days[place]:
            return cell
        is_asked_per_cell = place in self._has_true_days
        key = (*place, cell if is_asked_per_cell else None)
        if key not in self._swaps:
            shown_day, other = cell_text(cell), cell_text(swap_day_and_month(cell) or "")
            says = both(
                "là ô ngày giữa các ngày gõ dạng chữ; bảng tính có thể đã đảo ngày với tháng",
                "The spreadsheet may have swapped day and month in this cell.",
            )
            fault = fault_at(self.file, part, line, column.name, says, shown_day)
            scope_note = "" if is_asked_per_cell else "; các ô như vậy trong cột cũng thế"
            options = {
                _SWAPPED: both(
                    f"{other}, bị đảo{scope_note}", f"it means {swap_day_and_month(cell)}"
                ),
                "dung": both(f"{shown_day}, không bị đảo{scope_note}", f"it means {cell}"),
            }
            self._swaps[key] = choose(self, fault, f"Ô ghi {shown_day} là ngày nào?", options)
        if (answer := self._swaps[key]) is None:
            return None
        return swap_day_and_month(cell) if answer == _SWAPPED else cell

    def _survey_date_column(self, part: TablePart, column: Column) -> None:
        """Note whether a column has dates as text, and date cells that cannot have been swapped."""
        place = (part.sheet, column.name)
        index = part.column_indexes.get(column.name)
        sheets = (sheet for sheet in self.sheets.sheets if sheet.name == part.sheet)
        cells = [cell_at(row, index) for sheet in sheets for row in sheet.rows]
        self._has_text_days[place] = any(map(written_day_first, cells))
        dates = (cell for cell in cells if isinstance(cell, date))
        if any(day.day != day.month and not swap_day_and_month(day) for day in dates):
            self._has_true_days.add(place)

    def _value(self, column: Column, cell: Cell) -> object:
        content = cell.strip() if isinstance(cell, str) else cell
        if is_ditto(content) and column.name not in {*COLUMNS_WITHOUT_DITTO, *self._code_columns}:
            raise BadCell(
                both(
                    "không rõ là như ô nào ở trên", "It is unclear which cell above this repeats."
                ),
                both("ghi đủ nội dung của ô", "the full value"),
            )
        if content == "" and column.blank:
            return None
        if content == "":
            raise BadCell(both("để trống", "This cell must not be empty."))
        try:
            return column.reader(content, self.answers)
        except BadCell:
            may_lack = column.optional or (column.reader is a_day and column.blank)
            if (
                may_lack
                and column.name not in COLUMNS_WITHOUT_DITTO
                and says_none(cell_text(content))
            ):
                return None
            raise

    # Errors, questions and remarks

    def add(self, fault: FileFault) -> None:
        """Add an error unless it is known: some cells are read more than once."""
        if fault not in self._added:
            self._added.add(fault)
            self.faults.append(fault)

    def fault(self, row: RowReading, column: str, says: str, accepts: str | None = None) -> None:
        """Add an error in a cell, or in a whole row."""
        self.add(row.fault_at(column, says, accepts))

    def _refuse(self, row: RowReading, says: str) -> None:
        """Add an error for a whole row, and keep the row with every cell marked unreadable."""
        self.fault(row, "", says)
        self.parsed_rows.append(FileRow(row.number, {}, self._column_names, row.part.table_part))

    def add_cell_error(self, row: RowReading, column: str, bad: BadCell) -> None:
        """Add the error of a cell that an importer parsed by itself."""
        self._add_bad(bad, row.part.table_part, row.number, column, row.text(column))

    def _add_bad(
        self, bad: BadCell, part: TablePart, line: int, column: str, content: str | None
    ) -> None:
        """Add the error of a cell, or ask the file's question if the cell is ambiguous."""
        if isinstance(bad, AmbiguousCell):
            self.ask(part, line, column, bad.says, bad.key, content)
        else:
            self.add(fault_at(self.file, part, line, column, bad.says, content, bad.accepts))

    def ask(
        self,
        part: TablePart,
        line: int,
        column: str,
        says: str,
        key: QuestionKey,
        found: str | None = None,
    ) -> None:
        """Add a question; it is asked once for the whole file."""
        self._question_counts[key] += 1
        if self._question_counts[key] == 1:
            way = both("ghi rõ trong tệp, hoặc chọn", "a correction in the file, or")
            accepts = join_messages(" ", [way, QUESTIONS[key].option])
            self.faults.append(fault_at(self.file, part, line, column, says, found, accepts, key))

    def remark(self, says: str) -> None:
        """Add a remark unless it was made already."""
        remark(self, says)

    def report_ignored(self) -> None:
        """Ask about unread columns with figures or results; name the others, and other sheets."""
        self.parts = tuple(
            part.with_header(ask_about_unread_columns(self, part.sheet, part.header, self.layout))
            for part in self.parts
        )
        for part in self.parts:
            for says in remarks_around_table(part.sheet, part.header):
                self.remark(says)
        self.report_other_sheets()

    def report_other_sheets(self) -> None:
        """Name the sheets that are not read, and ask about those that hold a table."""
        read_names = {part.sheet.name for part in self.parts}
        others = [sheet for sheet in self.sheets.sheets if sheet.name not in read_names]
        report_unread_sheets(self, others, self.layout, self._judged_sheets)
        report_unread_comments(self, self.sheets.sheets)

    def leave_out(self, row: RowReading, reason: str) -> None:
        """Note a row that is not taken; `report_skipped_rows` makes one remark for each reason."""
        rows = self._left_out.setdefault((row.part.sheet.name, reason), {})
        rows[row.number] = SheetRow(row.number, row.cells)

    def report_skipped_rows(self) -> None:
        """Remark on the rows that were not taken."""
        for (sheet, reason), rows in self._left_out.items():
            empty_sheet = Sheet(sheet, (), grid=self.answers.grid(self.file, sheet))
            self.remarks += remarks_on_skipped_rows(empty_sheet, [*rows.values()], reason)
        self._left_out.clear()

    def table(self) -> FileTable:
        """Return the table that was read."""
        if any(reader is a_day and written_day_first(cell) for reader, _, _, cell in self._values):
            order = "tháng/ngày/năm" if self.answers.dates == "month" else "ngày/tháng/năm"
            english = f"Days were read with the {self.answers.dates or 'day'} first."
            self.remarks.append(MinorRemark(both(f"ngày được đọc theo thứ tự {order}", english)))
        for index, fault in enumerate(self.faults):
            if (further_count := self._question_counts[fault.question] - 1) > 0:
                suffix = both(
                    f" (và {further_count} ô khác như vậy)", f"Further such cells: {further_count}."
                )
                self.faults[index] = fault._replace(says=extend_message(fault.says, after=suffix))
        return FileTable(
            self.layout,
            tuple(self.parsed_rows),
            readable=self.is_complete and not self.missing,
            faults=self.faults,
            remarks=self.remarks,
            file_name=self.file,
            totals=tuple(self.totals),
        )


def _with_usual_headings(sheets: Sheets, usual: Mapping[str, str]) -> Sheets:
    """Replace each explained heading with the usual one, or with a dash if its column is ignored.

    Only the first row with a heading changes: «Điểm thưởng» may also be a criterion below it.
    """
    if not usual:
        return sheets

    def replace_in_sheet(sheet: Sheet) -> Sheet:
        rows, left = [*sheet.rows], dict(usual)
        for index, row in enumerate(rows[:HEADER_SEARCH_ROWS]):
            if met := left.keys() & map(normalised_text, row.cells or ()):
                rows[index] = row._replace(
                    cells=tuple(left.get(normalised_text(c), c) for c in row.cells or ())
                )
                left = {heading: says for heading, says in left.items() if heading not in met}
        return replace(sheet, rows=rows)

    return replace(sheets, sheets=tuple(map(replace_in_sheet, sheets.sheets)))


def _unread_as_before(part: SheetLayout, meanings: Mapping[str, str]) -> Iterator[str]:
    """Yield a warning for each filled column that is ignored as was chosen for an earlier file."""
    for index, says, means in part.headings:
        is_said = means or index in part.sheet.grid.ruled_columns
        is_unread = not is_said and meanings.get(normalised_text(says)) == IGNORED
        if is_unread and any(column_texts(part.sheet, part.header, index)):
            yield f"bỏ qua cột «{says}», như đã chọn cho một tệp trước, {LOOK_AGAIN}"


def _has_values(row: RowReading, columns: Iterable[tuple[Column, int]]) -> bool:
    """Return whether a row has points or a day, and so is no heading and no signature."""
    for column, index in columns:
        text = cell_text(cell_at(row, index))
        if column.reader in {points, a_score} and (is_figure(text) or missing_value_problem(text)):
            return True
        if column.reader is a_day and _DAY.fullmatch(text):
            return True
    return False


def split_by_comma(sheet: Sheet, header: Header, row: SheetRow) -> str | None:
    """Return an error message if an unquoted comma made a CSV line longer than the header."""
    width = len(header.headings)
    if sheet.delimiter != "," or not any(map(cell_text, (row.cells or ())[width:])):
        return None
    return _misalignment_error(row.cells or (), width, ",", uniform=False)


def _misalignment_error(
    cells: Sequence[Cell], width: int, delimiter: str, *, uniform: bool
) -> str | None:
    """Return an error message if a line's cells may be in the wrong columns; otherwise None.

    Missing cells at the end are harmless, as are extra blank ones if all lines are equally long
    (`uniform`), unless a cell seems to have been split at a comma.
    """
    if len(cells) == width:
        return None
    has_extra_cells = any(cell_text(cell) for cell in cells[width:])
    split = delimiter == "," and _has_a_split_cell([str(cell) for cell in cells])
    if not has_extra_cells and not split and (len(cells) < width or uniform):
        return None
    return both(
        f"có {len(cells)} ô, dòng tiêu đề có {width} cột; ô có chứa dấu ngăn cột, kể cả dấu phẩy "
        "thập phân, phải đặt trong ngoặc kép",
        f"The row has {len(cells)} cells, but the header has {width}. Put a cell in quotation "
        "marks if it contains the separator or a decimal comma.",
    )


def _has_a_split_cell(cells: Sequence[str]) -> bool:
    """Return whether two cells look like one that was split at a comma, as `240,5` or `a, b`."""
    for before, after in pairwise(cells):
        if before.strip().lstrip("+-").isdigit() and after.isdigit() and len(after) <= _DECIMALS:
            return True
        if after[:1] == " " and after.strip():
            return True
    return False

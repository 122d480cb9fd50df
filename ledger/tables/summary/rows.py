"""Read a cluster's summary (bảng tổng hợp điểm): a row per unit, with sums but no criteria.

Its numbers are totals or sums of groups, so they are never read as points of single criteria.
Every number that is not read is reported with a reason. A "layer" is a stage of scoring, such
as self-score or review. "Feet" are footer rows, such as totals or averages. To read `freely` is
to accept unknown headings, and numbers that are not points.

Each sheet's columns are identified first. Then the rows that are not "meant" (of other years, or
struck out) are dropped, asking the user where needed. Each remaining row is a cluster's heading, a
footer or a unit. A "ruled" row or column has a role that the user set, which overrides the guess.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from statistics import mean
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import BadCell, any_figure, cell_text, points
from ledger.tables.choice_questions import NO, YES, choose, column_texts, with_chosen_columns
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Layout
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, Sheets, column_letters
from ledger.tables.headings import is_figure, is_total, normalised_text
from ledger.tables.paper_head import is_dateline_or_signers
from ledger.tables.row_selection import rows_with_merges_filled, select_rows
from ledger.tables.shorthand import AWARD_BEGINS, says_none
from ledger.tables.summary.columns import (
    NUMBERING,
    REASON,
    WHOLE_TABLE,
    WITH_REASONS,
    HeadingMeanings,
    SummaryColumns,
    maximum_in,
    one_line,
    rank_in,
    summary_columns,
)
from ledger.tables.summary.contents import MISSING, decimal_mark
from ledger.tables.summary.stacked import stacked_tables
from ledger.tables.table import TableReading, cell_at
from ledger.text.damage import missing_value_problem
from ledger.text.names import unit_named

IS_SUMMARY_MESSAGE = (
    "là bảng tổng hợp của cụm, khối: mỗi dòng một đơn vị, điểm theo nhóm, nên không phải là điểm "
    "tự chấm từng tiêu chí; dùng lệnh thidua season compare để đối chiếu với sổ cái"
)
NO_SUMMARY = "không thấy bảng tổng hợp"

_UNRANKED = re.compile("(?:khong|chua)(?: xe[pt].*)?|khuyen khich|kk")
_AN_AWARD = re.compile(f"(?i)(?:đề nghị |đề xuất |tặng )*((?:{AWARD_BEGINS}).*)")
_A_CLUSTER = re.compile(r"(?i)(?:\w{1,4}[-–.:/) ]+)?((?:cụm|khối)\b.*?)(?:\s*\(?\d+ đơn vị\)?)?")
_A_SECTION = re.compile(r"(?:[IVX]+|[A-E])[-–.:/) ]+\w\w|(?i:các|cấp|nhóm) ")
_NO_UNIT = re.compile(
    "(?:diem |gia tri |chi so |ty le )?(?:trung binh|binh quan).*|(?:tong )?cong (?:cum|khoi).*"
    "|(?:diem |gia tri |chi so |ty le )?(?:(?:cao|thap|lon|nho) nhat|trung vi)"
    "|ca nuoc|toan (?:tinh|quoc)|min(?:imum)?|max(?:imum)?|median|mean|average|totals"
)
_FEW, _MOST_FEET = 3, 8
_DECIMALS = re.compile(r"[.,](\d{1,9})$")
_TICKS = frozenset("xX✓✔√")
_READ_AS = {
    "own": "Tổng tự chấm", "review": "Tổng cụm, khối chấm", "agreed": "Tổng cụm, khối chấm",
    "council": "Tổng thẩm định", None: "Tổng điểm",
}  # fmt: skip


class SummaryFigure(NamedTuple):
    """A sum of a unit: the group's heading (nothing: the whole card), the layer, and its cell.

    `layer` is None for the total on which the ranking stands.
    """

    unit: str
    group: str
    layer: str | None
    points: Decimal
    place: str


@dataclass(frozen=True, eq=False)
class SummaryTable:
    """A sheet with a summary, without the rows that are not meant."""

    file: str
    sheet: Sheet
    columns: SummaryColumns
    decimal_marks: Mapping[int, Answers] = field(default_factory=dict)
    """The decimal mark of each column whose figures are only checked, and need not be points."""

    def skip_reason(self, index: int) -> str:
        """Return the reason to report for skipping a column that is not a sum."""
        heading = one_line(self.columns.header.heading(index))
        return f"cột «{heading or column_letters(index)}» không có trong các số đối chiếu"


@dataclass(eq=False, slots=True)
class SummaryRow:
    """A unit's row. `cluster` is empty where the table names none."""

    table: SummaryTable
    number: int
    unit: str
    cluster: str
    figures: dict[int, Decimal] = field(default_factory=dict)
    """The row's numbers, including its rank, by column index."""
    unreadable_cells: dict[int, FileFault] = field(default_factory=dict)
    """The cells that should have a figure, and cannot be read."""
    words: dict[str, tuple[int, str]] = field(default_factory=dict)
    """Column index and text of its `award`, `grade` and `reason`, if it has any."""
    texts: dict[int, str] = field(default_factory=dict)
    """The other filled cells, and the ranks as they are written."""
    decimals: dict[int, int] = field(default_factory=dict)
    """The number of decimals of each number that was typed as text, by column index."""
    percentages: frozenset[int] = frozenset()
    """The figures that are written with a per cent sign."""

    def text_in(self, column: str) -> str:
        """Return its award, grade or reason; empty if it has none."""
        return self.words[column][1] if column in self.words else ""

    def place(self, index: int) -> str:
        """Return the location of one of its cells, for messages."""
        sheet = self.table.sheet.name
        return (
            f"trang «{sheet}», ô {column_letters(index)}{self.number}"
            if sheet
            else f"dòng {self.number}"
        )

    def fault_at(self, index: int, says: str, found: str | None = None) -> FileFault:
        """Return an error or a note about one of the row's cells."""
        table, heading = self.table, self.table.columns.header.heading(index)
        column = one_line(heading) or column_letters(index)
        return FileFault(
            table.file,
            self.number,
            column,
            says,
            found,
            sheet=table.sheet.name,
            cell=f"{column_letters(index)}{self.number}",
            word_location=table.sheet.marks.in_word.get(self.number, ""),
        )


@dataclass(slots=True)
class ClusterSummary:
    """The contents of a summary. `unread` maps a reason to the locations skipped for it."""

    tables: list[SummaryTable] = field(default_factory=list)
    rows: list[SummaryRow] = field(default_factory=list)
    unread: dict[str, list[str]] = field(default_factory=dict)
    remarks: list[str] = field(default_factory=list)
    faults: list[FileFault] = field(default_factory=list)
    """The open questions."""
    unassigned_rows: list[FileFault] = field(default_factory=list)
    """The rows with figures that belong to no unit, or whose cells cannot be told apart."""
    skipped_parts: list[FileFault] = field(default_factory=list)
    """The questions about tables and lines that may have totals, and were not read."""
    footer_rows: list[SummaryRow] = field(default_factory=list)
    """The rows with the sums or means of the others, or outside their numbering."""

    @property
    def figures(self) -> list[SummaryFigure]:
        """Return the sums that a scorecard has too."""
        return [
            SummaryFigure(row.unit, *row.table.columns.sums[index], figure, row.place(index))
            for row in self.rows
            for index, figure in row.figures.items()
            if index in row.table.columns.sums
        ]

    @property
    def reasons(self) -> dict[str, str]:
        """Return the reason beside each unit's name."""
        return {row.unit: row.text_in(REASON) for row in self.rows}

    def note_in_preview(self, units: Mapping[str, str]) -> None:
        """Note for the preview that the totals of these units were read."""
        for row in (row for row in self.rows if unit_named(row.unit, units, keep_brackets=True)):
            grid, columns = row.table.sheet.grid, row.table.columns
            for index, (group, layer) in columns.sums.items():
                if not group and index in row.figures:
                    grid.note_role(row.number, "line")
                    grid.note_value(row.number, index, row.figures[index])
                    grid.meanings[index] = _READ_AS[layer]
            if REASON in columns.header.places:
                grid.meanings[columns.header.places[REASON]] = "Lý do"

    def note_unread(self, place: str, reason: str) -> None:
        """Report a location as not compared, for a reason."""
        self.unread.setdefault(reason, []).append(place)


def read_summary(sheets: Sheets, answers: Answers = NOTHING_ANSWERED) -> list[SummaryFigure] | None:
    """Return the sums in a cluster's summary; None if the file is not a summary."""
    sheet_columns = [
        (sheet, None if sheet.hidden else summary_columns(sheet)) for sheet in sheets.sheets
    ]
    summary = _summary(sheets, sheet_columns, answers)
    return summary.figures if summary else None


def whole_summary(
    sheets: Sheets, answers: Answers = NOTHING_ANSWERED, *, freely: bool = False
) -> ClusterSummary | None:
    """Read all columns of a summary, and note them for the preview; None if it is no summary.

    `freely`: its headings may be unknown, and its figures need not be points.
    """
    summary = _read_meant_rows(
        TableReading(Layout(sheets.file, ()), sheets.file, answers),
        sheets,
        WHOLE_TABLE,
        freely=freely,
    )
    if summary is None:
        return None
    if answers.preview:
        for table in reversed(summary.tables):
            table.columns.note_in_preview(table.sheet)
    for row in summary.rows:
        row.table.sheet.grid.note_role(row.number, "line")
    return summary


def summary_on_page(table: TableReading, extra_columns: HeadingMeanings) -> ClusterSummary | None:
    """Read a summary with its reasons, adding its questions to `table`; one sum is enough."""
    asking = TableReading(table.layout, table.file, table.answers)
    asking.years = table.years
    if summary := _read_meant_rows(asking, table.sheets, {**extra_columns, **WITH_REASONS}):
        table.faults += [fault for fault in summary.faults if fault not in table.faults]
    return summary


def _read_meant_rows(
    asking: TableReading, sheets: Sheets, extra_columns: HeadingMeanings, *, freely: bool = False
) -> ClusterSummary | None:
    """Return a summary of the rows that are meant; ask about years, struck rows and reasons."""
    if freely:
        tables = (
            table
            for sheet in sheets.sheets
            for table in ([sheet] if sheet.hidden else stacked_tables(sheet, _cluster_named))
        )
        sheets = replace(sheets, sheets=tuple(tables))
    columns_by_sheet = {
        id(sheet): summary_columns(sheet, extra_columns) for sheet in sheets.visible
    }
    aside = TableReading(asking.layout, asking.file, asking.answers)

    def settle_sheet(sheet: Sheet) -> tuple[Sheet, SummaryColumns | None]:
        columns = columns_by_sheet.get(id(sheet))
        is_first = any(sheet.name == first.name for first in sheets.visible[:1])
        is_main = not any(columns_by_sheet.values()) or is_first or sheet.grid.ruled_columns
        if freely and not (columns or sheet.hidden):
            # No known heading was found. A main sheet is read by guessing; others only if wanted.
            columns = summary_columns(sheet, extra_columns, guess=True)
            if columns and not is_main and not _is_wanted(aside, sheet, columns):
                return sheet, None
        if not columns:
            return sheet, None
        header, first = columns.header, columns.header.last_row + 1
        sheet = _with_merged_figures(sheet, columns) if freely else sheet
        meant_sheet = select_rows(asking, sheet, header, asking.years)
        body = (
            row
            for row in (meant_sheet.rows[first:] if meant_sheet else ())
            if not is_dateline_or_signers(row.cells or ())
        )
        sheet = replace(sheet, rows=[*sheet.rows[:first], *body])
        header = with_chosen_columns(asking, sheet, header, [REASON]) or header
        return sheet, columns._replace(header=header)

    if summary := _summary(
        sheets, [*map(settle_sheet, sheets.sheets)], asking.answers, freely=freely
    ):
        summary.faults = asking.faults
        summary.skipped_parts += aside.faults
        summary.remarks += asking.remarks
    return summary


def _is_wanted(asking: TableReading, sheet: Sheet, columns: SummaryColumns) -> bool:
    """Return whether a further table with unknown headings is to be read.

    Only if a person says yes, and they are asked only if it seems to have totals or maxima.
    """
    header = columns.header  # a guessed header has renamed the column of names
    names = cell_text(cell_at(sheet.rows[header.first_row], header.places["unit"]))
    if "tieu chi" in map(normalised_text, (names, *header.headings[:_FEW])):
        return False  # its rows are criteria, not units
    figures, asks = columns.figures.values(), f"Có soát cả trang «{sheet.name}» không?"
    fault = FileFault(asking.file, 0, "", f"bảng này chưa được soát. {asks[:-1]}", sheet=sheet.name)
    matters = len(figures) > 1 and any(
        column.is_called_total
        or column.is_called_maximum
        or column.maximum
        or maximum_in(column.heading_above)
        for column in figures
    )
    return matters and choose(asking, fault, asks, {YES: "có", NO: "không, bỏ qua"}) == YES


def _with_merged_figures(sheet: Sheet, columns: SummaryColumns) -> Sheet:
    """Return a sheet in which a merged cell counts for each unit that it stands beside."""
    header = columns.header
    unit, first = header.places["unit"], header.last_row + 1
    shared_columns = {*range(unit + 1, len(header.headings)), *columns.indexes_of("rank")}
    row_pairs = zip(
        sheet.rows[first:], rows_with_merges_filled(sheet, header, shared_columns), strict=True
    )
    body = (merged_row if cell_at(row, unit) else row for row, merged_row in row_pairs)
    return replace(sheet, rows=[*sheet.rows[:first], *body])


def _summary(
    sheets: Sheets,
    sheet_columns: Sequence[tuple[Sheet, SummaryColumns | None]],
    answers: Answers,
    *,
    freely: bool = False,
) -> ClusterSummary | None:
    if not any(columns for _, columns in sheet_columns):
        return None
    summary = ClusterSummary(remarks=[*sheets.remarks])
    answers = answers._replace(decimal=answers.decimal or ",")  # no sum has three decimals
    for sheet, columns in sheet_columns:
        if columns:
            cells_of = (
                (index, column_texts(sheet, columns.header, index))
                for index in columns.figures
                if freely
            )
            marks = {index: Answers(decimal_mark(texts)) for index, texts in cells_of}
            table = SummaryTable(sheets.file, sheet, columns, marks)
            summary.tables.append(table)
            for row, cells in _rows(summary, table, answers):
                _read_row(summary, row, cells, answers)
            if freely:
                _set_aside_foot_rows(summary, table)
        elif sheet.hidden:
            summary.remarks.append(f"bỏ qua trang ẩn «{sheet.name}»")
        elif sheet.rows:
            summary.note_unread(f"trang «{sheet.name}»", NO_SUMMARY)
    return summary


def _set_aside_foot_rows(summary: ClusterSummary, table: SummaryTable) -> None:
    """Move to `footer_rows` the rows that lie outside the numbered units, or only sum them up.

    Column 0 usually has the units' serial numbers. If most rows have one, a row without it is set
    aside if it has other text there, or lies outside the numbered rows (for a ranked row, by more
    than one row).
    """
    sheet, ranks = table.sheet, table.columns.indexes_of("rank")
    rows = [row for row in summary.rows if row.table is table]
    serials = {row.number: one_line(cell_at(row, 0)) for row in sheet.rows}
    has_serial_column = 0 not in {*ranks, *table.columns.figures, *table.columns.indexes_of("unit")}
    numbered_rows = [
        row.number for row in rows if has_serial_column and serials[row.number][:1].isdigit()
    ]
    units: list[SummaryRow] = []
    if not rows:
        summary.note_unread(f"trang «{sheet.name}»", NO_SUMMARY)
    for row in rows:
        serial = serials[row.number]
        has_rank = bool(row.figures.keys() & ranks)
        margin = 1 if has_rank else 0
        may_be_footer = row.number not in sheet.grid.ruled_rows and serial != str(len(units) + 1)
        is_unnumbered = (
            may_be_footer and len(numbered_rows) * 2 > len(rows) and not serial[:1].isdigit()
        )
        if may_be_footer and not has_rank and row in rows[-_MOST_FEET:] and _sums_up(row, units):
            summary.footer_rows.append(row)
        elif is_unnumbered and (
            serial or not numbered_rows[0] - margin <= row.number <= numbered_rows[-1] + margin
        ):
            summary.footer_rows.append(row)
            summary.unassigned_rows.append(
                row.fault_at(0, f"«{row.unit}» không có số thứ tự như các đơn vị")
            )
        else:
            units.append(row)
    summary.rows[len(summary.rows) - len(rows) :] = units


def _sums_up(row: SummaryRow, above: Sequence[SummaryRow]) -> bool:
    """Return whether nearly all of a row's numbers are the max, min, mean or sum of those above."""
    hits: Counter[int] = Counter()
    for index, figure in row.figures.items():
        figures = [other.figures[index] for other in above if index in other.figures]
        values = (
            (max(figures), min(figures), mean(figures), sum(figures))
            if len(figures) >= _FEW and len({*figures}) > 1
            else ()
        )
        hits.update(n for n, value in enumerate(values) if abs(value - figure) * 100 <= 1)
    is_tied = any(other.figures == row.figures for other in above)
    return not is_tied and any(n >= max(len(row.figures) * 0.9, _FEW) for n in hits.values())


def _rows(
    summary: ClusterSummary, table: SummaryTable, answers: Answers
) -> Iterator[tuple[SummaryRow, SheetRow]]:
    """Yield the rows that may have a unit, with the cluster that is named beside or above each."""
    sheet, columns, header = table.sheet, table.columns, table.columns.header
    cluster = _last_cluster_named(sheet.rows[: header.first_row])
    unit_at = min(columns.indexes_of("unit"))
    header_rows = sheet.rows[header.first_row : header.last_row + 1]
    header_starts = {one_line(*(row.cells or ())[: unit_at + 1]) for row in header_rows} - {""}
    headings = {normalised_text(cell_text(cell)) for row in header_rows for cell in row.cells or ()}
    headings.add("")  # a blank cell is no new heading
    is_read_freely = bool(table.decimal_marks)
    for row_index, row in enumerate(sheet.rows[header.last_row + 1 :]):
        cells, ruled_role = row.cells or (), sheet.grid.ruled_rows.get(row.number)
        unit, leading_text = one_line(cell_at(row, unit_at)), one_line(*cells[: unit_at + 1])
        has_figures = any(cell_text(cell_at(row, index)) for index in columns.figures)
        has_extra_cells = sheet.delimiter and any(map(cell_text, cells[len(header.headings) :]))
        is_header = (
            row_index > 1
            and not ruled_role
            and (
                leading_text in header_starts
                or normalised_text(cell_text(cell_at(row, 0))) in NUMBERING
            )
        )
        if (
            is_read_freely
            and is_header
            and not any(map(is_figure, cells))
            and {normalised_text(cell_text(cell)) for cell in cells} - headings
        ):
            # «Another table begins here, and was not checked; can it have its own sheet?»
            reason = "từ đây là một bảng khác, chưa được soát; có tách ra trang riêng được không"
            fault = SummaryRow(table, row.number, unit="", cluster="").fault_at(0, reason)
            summary.unassigned_rows.append(fault)
            summary.skipped_parts.append(fault)
            return
        if row.cells is None or has_extra_cells:
            _report_malformed_row(summary, table, row)
        elif ruled_role == "group" or (
            not ruled_role
            and not has_figures
            and (_cluster_named(leading_text) or _A_SECTION.match(leading_text))
        ):
            cluster = _cluster_named(leading_text) or unit or leading_text
            sheet.grid.note_role(row.number, "group")
        elif not ruled_role and _is_foot(unit or leading_text, row, columns):
            sheet.grid.note_role(row.number, "total")
            foot = SummaryRow(table, row.number, unit or leading_text, cluster="")
            # A throwaway summary keeps the footer's figures, and drops any reports about them.
            _read_row(ClusterSummary(rows=summary.footer_rows), foot, row, answers)
        elif ruled_role == "line" or not (
            ruled_role or leading_text in header_starts or header.repetition_in(cells)
        ):
            cluster_cell = one_line(cell_at(row, header.places.get("cluster")))
            cluster = _cluster_named(cluster_cell) or cluster_cell or cluster
            yield SummaryRow(table, row.number, unit, cluster), row


def _last_cluster_named(title_rows: Sequence[SheetRow]) -> str:
    """Return the last cluster that a line of these rows names, or "" if none does."""
    titles = "\n".join(cell_text(cell) for row in title_rows for cell in row.cells or ())
    return next(filter(None, map(_cluster_named, reversed(titles.split("\n")))), "")


def _report_malformed_row(summary: ClusterSummary, table: SummaryTable, row: SheetRow) -> None:
    """Report as unread a row that could not be split into cells, or has more than the header."""
    sheet = table.sheet
    location = f"trang «{sheet.name}», dòng {row.number}" if sheet.name else f"dòng {row.number}"
    reason = row.fault or "có nhiều ô hơn dòng tiêu đề"
    summary.note_unread(location, reason)
    fault = FileFault(table.file, row.number, "", reason, sheet=sheet.name)
    summary.unassigned_rows.append(fault)
    summary.skipped_parts.append(fault)


def _is_foot(name: str, row: SheetRow, columns: SummaryColumns) -> bool:
    """Return whether a row is a total or average. A numbered «Bình Quân» (average) is a ward."""
    is_counted = any(is_figure(cell_at(row, index)) for index in (0, *columns.indexes_of("rank")))
    return is_total(name) or (bool(_NO_UNIT.fullmatch(normalised_text(name))) and not is_counted)


def _cluster_named(text: str) -> str:
    """Return the name of a cluster without its number in the list and the count of its units.

    >>> _cluster_named("II. Khối các trường (5 đơn vị)"), _cluster_named("Trường Mẫu")
    ('Khối các trường', '')
    """
    match = _A_CLUSTER.fullmatch(one_line(text[:300]))
    return match[1] if match else ""


def _read_row(
    summary: ClusterSummary, row: SummaryRow, sheet_row: SheetRow, answers: Answers
) -> None:
    """Read a row's figures and words into the summary; report numbers that are no sum or rank."""
    columns, header = row.table.columns, row.table.columns.header
    unit_at = min(columns.indexes_of("unit"))
    ranks = columns.indexes_of("rank")
    handled_columns = {
        unit_at,
        *header.declined_indexes,
        *columns.indexes_of("cluster"),
        *_read_words(row, sheet_row),
    }
    has_figures = False
    for index, cell in enumerate(sheet_row.cells or ()):
        text, heading = one_line(cell), one_line(header.heading(index))
        if (
            index in handled_columns
            or not text.strip("-–—")
            or normalised_text(heading) in NUMBERING
        ):
            continue
        is_compared = row.unit and (index in columns.sums or index in ranks)
        may_be_number = any(map(str.isdigit, text)) or missing_value_problem(text)
        if may_be_number and not is_compared:
            no_unit_name = "dòng không có tên đơn vị"
            reason = row.table.skip_reason(index) if row.unit else no_unit_name
            summary.note_unread(row.place(index), reason)
        if index in ranks:
            expects_figure = not _UNRANKED.fullmatch(normalised_text(text))
        else:
            expects_figure = index in columns.figures
        if index not in columns.figures:
            row.texts[index] = text
        if not expects_figure:
            continue
        has_figures |= bool(may_be_number or text.casefold() == "n/a")
        error = _read_figure(row, index, cell, answers)
        if error and is_compared:
            summary.note_unread(row.place(index), f"«{printable_excerpt(text)}» {error}")
    if not row.unit and row.figures:
        summary.unassigned_rows.append(row.fault_at(unit_at, "dòng có điểm mà không có tên đơn vị"))
    elif row.unit and (has_figures or is_figure(cell_at(sheet_row, 0))):
        summary.rows.append(row)


def _read_figure(row: SummaryRow, index: int, cell: Cell, answers: Answers) -> str:
    """Store a cell's number or rank in the row; return the error message, or "" on success."""
    column = row.table.columns.figures.get(index)
    mark = row.table.decimal_marks.get(index)
    text = one_line(cell)
    is_points = not mark and index in row.table.columns.sums
    figure = text.rstrip("" if is_points else "% ") if isinstance(cell, str) else cell
    if text.endswith("%"):
        row.percentages |= {index}
    try:
        if not column or column.kind == "place":
            row.figures[index], row.texts[index] = _rank(text), text
        else:
            row.figures[index] = any_figure(figure, mark) if mark else points(figure, answers)
            if isinstance(figure, str) and (decimals := _DECIMALS.search(figure)):
                row.decimals[index] = len(decimals[1])
    except BadCell as bad:
        if not (row.table.decimal_marks and MISSING.fullmatch(text)):
            row.unreadable_cells[index] = row.fault_at(index, bad.says, text)
        return bad.says
    return ""


def _read_words(row: SummaryRow, sheet_row: SheetRow) -> list[int]:
    """Take a row's award, grade and reason; return their columns.

    A tick («x») means the award in its heading. Without an award column, a note may name one.
    """
    columns = row.table.columns
    text_columns = {
        index: name for name, index in columns.header.places.items() if name in {"grade", REASON}
    }
    text_columns |= dict.fromkeys(columns.indexes_of("award"), "award")
    for index, column in text_columns.items():
        text = cell_text(cell_at(sheet_row, index))
        text = columns.header.heading(index) if column == "award" and text in _TICKS else text
        may_name_award = column == REASON and "award" not in text_columns.values()
        if may_name_award and (award := _AN_AWARD.fullmatch(one_line(text))):
            row.words["award"] = index, award[1]
        elif not says_none(text):
            first, before = row.words.get(column, (index, ""))
            row.words[column] = first, "; ".join(filter(None, (before, one_line(text))))
    return [*text_columns, *columns.indexes_of(REASON)]


def _rank(text: str) -> Decimal:
    if (rank := rank_in(text)) is None:
        raise BadCell("không phải là số thứ hạng")
    return rank

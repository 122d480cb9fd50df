"""Decide which rows of a table are meant: not all that a sheet stores is to be recorded.

A person is asked about a table or a column of another year, and about rows that are struck out or
hidden. While a question is open its rows are read, so that their other errors are found too.

Questions, errors and remarks accumulate in `reading`. A "ruling" (`ruled_rows`) is the role that
the person gave a row in the preview; "line" means data. A header's `places` map column names to
indexes, and `rivals` lists all candidates for a name that several headings fit.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import replace

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.cells import (
    RETYPE_AS_TEXT_HINT,
    TURNED_INTO_DATE,
    cell_text,
    changed_by_spreadsheet,
)
from ledger.tables.choice_questions import (
    NO,
    YES,
    FileReading,
    choose,
    column_texts,
    fault_at_heading,
    remark,
)
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import TablePart, fault_at
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, column_letters, texts_in
from ledger.tables.headings import YEARLY_COLUMNS, Header, normalised_text
from ledger.tables.paper_head import other_year, years_in
from ledger.tables.scores.printed_sums import LOOK_AGAIN, remark_on_line
from ledger.tables.shorthand import is_ditto
from ledger.tables.unread_content import remarks_on_skipped_rows, row_text

NO_TABLE_FOR_SEASON = both(
    "không có bảng nào của năm thi đua này", "The file has no table for this season."
)
COLUMNS_WITHOUT_DITTO = ("note", "number", "measured")
"""Columns in which a ditto mark («-nt-») is kept as written, not read as the cell above."""

_MERGEABLE_COLUMNS = (
    "unit", "units", "cluster", "level", "award", "title", "year", "document", "by", "reprimand",
)  # fmt: skip
"""Columns in which a merged cell applies to each of its rows. Merged points are not repeated."""
_DOCUMENTS = ("document", "decision", "printed", "reprimand")
"""Columns with the numbers of documents."""
_MONTH = r"(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|thg ?\d\d?)"
_SAVED_AS_DAY = re.compile(rf"(?i)(?:\d\d?-{_MONTH}|{_MONTH}-\d\d)")
"""How Excel writes 5/12 and 12/2024 to a text file, once it has made days of them."""
_A_YEAR = re.compile(r"(?:\w{1,3} )?nam(?: hoc)? 20\d\d(?: 20\d\d)?")
# At most: filled cells in a title, rows from a title to its header, rows listed in a question.
_TITLE_CELLS, _TITLE_ROWS, _MOST_NAMED = 2, 3, 12


def select_rows(
    reading: FileReading,
    sheet: Sheet,
    header: Header,
    years: Sequence[int],
    code_columns: Container[str] = (),
    choice_columns: Iterable[str] = (),
) -> Sheet | None:
    """Return a sheet without the rows that a person excluded; None if the whole table is excluded.

    Merged cells and ditto marks are filled in. `years` are those of the season, if they are
    known. In `code_columns`, «NT» is a code and not a ditto mark. `choice_columns` hold
    days or listed values, for which a merged cell applies to each row.
    """
    head = sheet.rows[: header.last_row + 1]
    rows = rows_with_merges_filled(
        sheet, header, {*map(header.places.get, (*_MERGEABLE_COLUMNS, *choice_columns))}
    )
    rows = [*_with_dittos(reading, sheet, header, rows, code_columns)]
    rows = _without_non_table_rows(reading, sheet, rows)
    if years:
        tables = _split_by_year(head[: header.first_row], rows, header)
        season_tables = [
            table_rows
            for table_index, (titles, table_rows) in enumerate(tables)
            if _is_table_of_season(years, reading, sheet, titles, is_first=table_index == 0)
        ]
        if not season_tables or not _are_columns_of_season(years, reading, sheet, header):
            return None
        rows = [row for table_rows in season_tables for row in table_rows]
    marks = sheet.marks
    rows = _without_declined_rows(reading, sheet, rows)
    for index in sorted(marks.hidden_columns.intersection(header.places.values())):
        if any(column_texts(sheet, header, index)):
            says = f"{header.label(index)} đang bị ẩn; {LOOK_AGAIN}"
            remark(reading, remark_on_line(sheet.name, head[header.first_row].number, says))
    _check_document_numbers(reading, sheet, header, rows)
    remaining_marks = marks._replace(struck_rows=frozenset(), hidden_rows=frozenset())
    return replace(sheet, rows=[*head, *rows], marks=remaining_marks)


def _without_non_table_rows(
    reading: FileReading, sheet: Sheet, rows: Sequence[SheetRow]
) -> Sequence[SheetRow]:
    """Drop the rows ruled to be left out or headings, and Word paragraphs without a ruling."""
    if ruled_rows := sheet.grid.ruled_rows:
        for row in rows:
            if (role := ruled_rows.get(row.number, "line")) != "line":
                sheet.grid.note_role(row.number, role)
        rows = [row for row in rows if ruled_rows.get(row.number) not in {"out", "heading"}]
    if paragraph_numbers := sheet.marks.paragraphs_below.difference(ruled_rows):
        paragraphs = [row for row in rows if row.number in paragraph_numbers]
        reason = "là đoạn văn ở dưới bảng"  # "is a paragraph below the table"
        reading.remarks.extend(remarks_on_skipped_rows(sheet, paragraphs, reason))
        rows = [row for row in rows if row.number not in paragraph_numbers]
    return rows


def _without_declined_rows(
    reading: FileReading, sheet: Sheet, rows: Sequence[SheetRow]
) -> Sequence[SheetRow]:
    """Ask about struck and hidden rows that have no ruling; drop those that are not to be read."""
    for marked_numbers, reason in (
        (sheet.marks.struck_rows, both("bị gạch ngang", "This row is struck out.")),
        (sheet.marks.hidden_rows, both("đang bị ẩn", "This row is hidden.")),
    ):
        numbers = marked_numbers.difference(sheet.grid.ruled_rows)
        marked_rows = [row for row in rows if row.number in numbers]
        if marked_rows and not _ask_to_read_rows(reading, sheet, marked_rows, reason):
            reading.remarks.extend(remarks_on_skipped_rows(sheet, marked_rows, reason))
            rows = [row for row in rows if row.number not in numbers]
    return rows


def _check_document_numbers(
    reading: FileReading, sheet: Sheet, header: Header, rows: Sequence[SheetRow]
) -> None:
    """Add an error for each document number that a spreadsheet has made a day or a fraction."""
    for column in filter(header.places.__contains__, _DOCUMENTS):
        index = header.places[column]
        part = TablePart(sheet.name, header.places, {column: header.heading(index)})
        for number, cells, _ in rows:
            cell = cells[index] if cells and index < len(cells) else ""
            is_day = isinstance(cell, str) and _SAVED_AS_DAY.fullmatch(cell.strip())
            says = TURNED_INTO_DATE if is_day else changed_by_spreadsheet(cell)
            # A day that stands alone in its row is that of the signatures.
            if says and sum(bool(cell_text(other)) for other in cells or ()) > 1:
                fault = fault_at(
                    reading.file, part, number, column, says, cell_text(cell), RETYPE_AS_TEXT_HINT
                )
                reading.faults.append(fault)


def rows_with_merges_filled(
    sheet: Sheet, header: Header, shared_columns: Container[int | None]
) -> Sequence[SheetRow]:
    """Return the rows below a header, copying merged cells down in `shared_columns`."""
    rows = sheet.rows[header.last_row + 1 :]
    merges = [
        (column, first, last)
        for column, first, last in sheet.marks.merged
        if column in shared_columns
    ]
    if not merges:
        return rows
    cells = {row.number: [*(row.cells or ())] for row in rows}
    for column, first, last in merges:
        if merged_cell := cells.get(first, [])[column : column + 1]:
            for number in range(first + 1, min(last, rows[-1].number) + 1):
                if (row_cells := cells.get(number)) is not None:
                    row_cells += [""] * (column + 1 - len(row_cells))
                    row_cells[column : column + 1] = merged_cell
    return [SheetRow(number, row_cells) for number, row_cells in cells.items()]


def _with_dittos(
    reading: FileReading,
    sheet: Sheet,
    header: Header,
    rows: Sequence[SheetRow],
    code_columns: Container[str],
) -> Iterator[SheetRow]:
    """Yield the rows with each ditto mark («-nt-») replaced by the last filled cell above it."""
    if not any(map(is_ditto, texts_in(rows))):
        yield from rows
        return
    names = {
        index: column
        for column, best in header.places.items()
        for index in header.rivals.get(column, (best,))
    }
    above: dict[int, Cell] = {}
    for row in rows:
        cells = [*(row.cells or ())]
        for index, cell in enumerate(cells):
            name = names.get(index)
            text = cell_text(cell)
            # A bare «nt» is ordinary text in a column of codes or in an unrecognised column.
            if not is_ditto(cell) or (
                text.rstrip(".").isalpha() and (not name or name in code_columns)
            ):
                if text not in {"", header.heading(index)}:
                    above[index] = cell
            elif index in above and name not in COLUMNS_WITHOUT_DITTO:
                cells[index] = above[index]
                sheet.grid.note_value(row.number, index, cell_text(above[index]))
                remark(
                    reading,
                    both(
                        f"«{text}» được đọc như ô ở trên", f"«{text}» is read as the cell above it."
                    ),
                )
        yield row if cells == [*(row.cells or ())] else row._replace(cells=cells)


def _split_by_year(
    titles: Sequence[SheetRow], rows: Sequence[SheetRow], header: Header
) -> Iterator[tuple[Sequence[SheetRow], Sequence[SheetRow]]]:
    """Yield titles and rows of each table on a sheet; a title with a year begins a further one."""
    table_start = 0
    for index, row in enumerate(rows):
        texts = [cell for cell in row.cells or () if cell != ""]
        if len(texts) > _TITLE_CELLS or not years_in(title := row_text(row)):
            continue
        repeated_headers = (
            header.repetition_in(next_row.cells or ())
            for next_row in rows[index + 1 : index + 1 + _TITLE_ROWS]
        )
        if _A_YEAR.fullmatch(normalised_text(title)) or (len(texts) == 1 and any(repeated_headers)):
            yield titles, rows[table_start:index]
            titles, table_start = [row], index
    yield titles, rows[table_start:]


def _is_table_of_season(
    years: Sequence[int],
    reading: FileReading,
    sheet: Sheet,
    titles: Sequence[SheetRow],
    *,
    is_first: bool,
) -> bool:
    """Return whether a table is to be read; ask if its title or sheet's name has another year."""
    for row in titles:
        for index, title in enumerate(map(cell_text, row.cells or ())):
            if other := other_year(years_in(title), years):
                cell = f"{column_letters(index)}{row.number}"
                fault = FileFault(
                    reading.file, row.number, "", "", title, sheet=sheet.name, cell=cell
                )
                row_label = "" if is_first else f", dòng {row.number}"
                subject = _source_label(reading, sheet) + row_label
                return _ask_to_use_other_year(years, other, reading, fault, subject)
    # The sheet's name counts only for its first table; later ones have a year in their title.
    if is_first and (other := other_year(years_in(sheet.name, bare=True), years)):
        fault = FileFault(reading.file, 0, "", "", sheet.name, sheet=sheet.name, cell="")
        return _ask_to_use_other_year(years, other, reading, fault, _source_label(reading, sheet))
    return True


def _are_columns_of_season(
    years: Sequence[int], reading: FileReading, sheet: Sheet, header: Header
) -> bool:
    """Return whether a table is to be read; ask if only columns of other years have its figures."""
    for name in filter(header.places.__contains__, YEARLY_COLUMNS):
        places = header.rivals.get(name, (header.places[name],))
        headings = {
            index: f"{header.blocks.get(index, '')} {header.heading(index)}" for index in places
        }
        others = {
            index: other_year(years_in(text, bare=True), years) for index, text in headings.items()
        }
        filled_columns = [
            index
            for index in places
            if any(others.values()) and any(column_texts(sheet, header, index))
        ]
        if filled_columns and all(others[index] for index in filled_columns):
            index = filled_columns[0]
            fault = fault_at_heading(reading, sheet, header, index, "")._replace(
                found=header.heading(index)
            )
            subject = f"{_source_label(reading, sheet)}, {header.label(index)}"
            return _ask_to_use_other_year(years, others[index], reading, fault, subject)
    return True


def _ask_to_use_other_year(
    years: Sequence[int], other: str, reading: FileReading, base_fault: FileFault, subject: str
) -> bool:
    season = "-".join(map(str, years))
    fault = base_fault._replace(says=f"ghi năm {other}, không phải năm {season}")
    asks = f"{subject} ghi năm {other}. Có dùng cho năm thi đua {season} không?"
    candidates = {YES: f"dùng cho năm {season}", NO: "không đọc bảng này"}
    return choose(reading, fault, asks, candidates) != NO


def _ask_to_read_rows(
    reading: FileReading, sheet: Sheet, rows: Sequence[SheetRow], reason: str
) -> bool:
    """Ask whether rows that are struck out or hidden count."""
    first, numbers = rows[0], ", ".join(str(row.number) for row in rows[:_MOST_NAMED])
    numbers += f" và {len(rows) - _MOST_NAMED} dòng khác" if len(rows) > _MOST_NAMED else ""
    fault = FileFault(reading.file, first.number, "", reason, row_text(first), sheet=sheet.name)
    source = _source_label(reading, sheet)
    asks = f"{source} của tệp {reading.file}: dòng {numbers} {reason}. Có đọc không?"
    candidates = {YES: both("vẫn đọc", "read it"), NO: both("không đọc", "leave it out")}
    return choose(reading, fault, asks, candidates) != NO


def _source_label(reading: FileReading, sheet: Sheet) -> str:
    return f"Trang «{printable_excerpt(sheet.name)}»" if sheet.name else f"Tệp {reading.file}"

"""Decide which rows of a table are meant: not all that a sheet stores is to be recorded.

A person is asked about a table or a column of another year, and about rows that are struck out or
hidden. While a question is open its rows are read, so that their other errors are found too.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import replace

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.candidates import NO, YES, FileReading, at_header, choose, column_of, remark
from ledger.tables.cells import AS_TEXT, MADE_A_DAY, changed_by_spreadsheet, words
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import TablePart, fault_at
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, letters, texts_in
from ledger.tables.headings import YEARLY, Header, plain
from ledger.tables.left_out import row_words, rows_left_out
from ledger.tables.paper_head import other_year, years_in
from ledger.tables.scores.printed_sums import LOOK_AGAIN, on_line
from ledger.tables.shorthand import is_ditto

NONE_OF_SEASON = both(
    "không có bảng nào của năm thi đua này", "The file has no table for this season."
)
AS_WRITTEN = ("note", "number", "measured")
"""Columns in which a ditto mark («-nt-») is kept as written, not read as the cell above."""

_SHARED = (
    "unit", "units", "cluster", "level", "award", "title", "year", "document", "by", "reprimand",
)  # fmt: skip
"""Columns in which a merged cell applies to each of its rows. Merged points are not repeated."""
_DOCUMENTS = ("document", "decision", "printed", "reprimand")
"""Columns with the numbers of documents."""
_MONTH = r"(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|thg ?\d\d?)"
_SAVED_AS_DAY = re.compile(rf"(?i)(?:\d\d?-{_MONTH}|{_MONTH}-\d\d)")
"""How Excel writes 5/12 and 12/2024 to a text file, once it has made days of them."""
_A_YEAR = re.compile(r"(?:\w{1,3} )?nam(?: hoc)? 20\d\d(?: 20\d\d)?")
_TITLE_CELLS, _TITLE_ROWS, _MOST_NAMED = 2, 3, 12


def meant_rows(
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
    head = sheet.rows[: header.last + 1]
    rows = with_merged(sheet, header, {*map(header.places.get, (*_SHARED, *choice_columns))})
    rows = [*_with_dittos(reading, sheet, header, rows, code_columns)]
    if ruled_rows := sheet.grid.ruled_rows:
        for row in (row for row in rows if ruled_rows.get(row.number, "line") != "line"):
            sheet.grid.took(row.number, ruled_rows[row.number])
        rows = [row for row in rows if ruled_rows.get(row.number) not in {"out", "heading"}]
    if below := sheet.marks.paragraphs_below.difference(ruled_rows):
        paragraphs = [row for row in rows if row.number in below]
        reading.remarks.extend(rows_left_out(sheet, paragraphs, "là đoạn văn ở dưới bảng"))
        rows = [row for row in rows if row.number not in below]
    if years:
        tables = enumerate(_split_by_year(head[: header.first], rows, header))
        season_tables = [
            table_rows
            for table_index, (top, table_rows) in tables
            if _is_table_of_season(years, reading, sheet, top, first=not table_index)
        ]
        if not season_tables or not _are_columns_of_season(years, reading, sheet, header):
            return None
        rows = [row for table_rows in season_tables for row in table_rows]
    marks = sheet.marks
    for numbers, reason in (
        (marks.struck_rows, both("bị gạch ngang", "This row is struck out.")),
        (marks.hidden_rows, both("đang bị ẩn", "This row is hidden.")),
    ):
        marked_rows = [
            row for row in rows if row.number in numbers and row.number not in ruled_rows
        ]
        if marked_rows and not _ask_to_read_rows(reading, sheet, marked_rows, reason):
            reading.remarks.extend(rows_left_out(sheet, marked_rows, reason))
            rows = [row for row in rows if row.number not in numbers or row.number in ruled_rows]
    for index in sorted(marks.hidden_columns.intersection(header.places.values())):
        if any(column_of(sheet, header, index)):
            says = f"{header.label(index)} đang bị ẩn; {LOOK_AGAIN}"
            remark(reading, on_line(sheet.name, head[header.first].number, says))
    _check_document_numbers(reading, sheet, header, rows)
    remaining_marks = marks._replace(struck_rows=frozenset(), hidden_rows=frozenset())
    return replace(sheet, rows=[*head, *rows], marks=remaining_marks)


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
            says = MADE_A_DAY if is_day else changed_by_spreadsheet(cell)
            # A day that stands alone in its row is that of the signatures.
            if says and sum(bool(words(other)) for other in cells or ()) > 1:
                fault = fault_at(reading.file, part, number, column, says, words(cell), AS_TEXT)
                reading.faults.append(fault)


def with_merged(
    sheet: Sheet, header: Header, shared_columns: Container[int | None]
) -> Sequence[SheetRow]:
    """Return the rows below a header, copying merged cells down in `shared_columns`."""
    rows = sheet.rows[header.last + 1 :]
    merges = [merge for merge in sheet.marks.merged if merge[0] in shared_columns]
    if not merges:
        return rows
    cells = {row.number: [*(row.cells or ())] for row in rows}
    for column, first, last in merges:
        if name := cells.get(first, [])[column : column + 1]:
            for number in range(first + 1, min(last, rows[-1].number) + 1):
                if (row_cells := cells.get(number)) is not None:
                    row_cells += [""] * (column + 1 - len(row_cells))
                    row_cells[column : column + 1] = name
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
            text = words(cell)
            if not is_ditto(cell) or (
                text.rstrip(".").isalpha() and (not name or name in code_columns)
            ):
                above |= {index: cell} if text not in {"", header.heading(index)} else {}
            elif index in above and name not in AS_WRITTEN:
                cells[index] = above[index]
                sheet.grid.records(row.number, index, words(above[index]))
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
    begins = 0
    for index, row in enumerate(rows):
        texts = [cell for cell in row.cells or () if cell != ""]
        if len(texts) > _TITLE_CELLS or not years_in(title := row_words(row)):
            continue
        below = (
            header.again(next_row.cells or ())
            for next_row in rows[index + 1 : index + 1 + _TITLE_ROWS]
        )
        if _A_YEAR.fullmatch(plain(title)) or (len(texts) == 1 and any(below)):
            yield titles, rows[begins:index]
            titles, begins = [row], index
    yield titles, rows[begins:]


def _is_table_of_season(
    years: Sequence[int],
    reading: FileReading,
    sheet: Sheet,
    titles: Sequence[SheetRow],
    *,
    first: bool,
) -> bool:
    """Return whether a table is to be read; ask if its title or sheet's name has another year."""
    places = [
        (row.number, f"{letters(index)}{row.number}", words(cell), years_in(words(cell)))
        for row in titles
        for index, cell in enumerate(row.cells or ())
    ]
    if first:
        places.append((0, "", sheet.name, years_in(sheet.name, bare=True)))
    for line, cell, title, spans in places:
        if other := other_year(spans, years):
            fault = FileFault(reading.file, line, "", "", title, sheet=sheet.name, cell=cell)
            subject = _source_label(reading, sheet) + ("" if first else f", dòng {line}")
            return _ask_to_use_other_year(years, other, reading, fault, subject)
    return True


def _are_columns_of_season(
    years: Sequence[int], reading: FileReading, sheet: Sheet, header: Header
) -> bool:
    """Return whether a table is to be read; ask if only columns of other years have its figures."""
    for name in filter(header.places.__contains__, YEARLY):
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
            if any(others.values()) and any(column_of(sheet, header, index))
        ]
        if filled_columns and all(others[index] for index in filled_columns):
            index = filled_columns[0]
            fault = at_header(reading, sheet, header, index, "")._replace(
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
    fault = FileFault(reading.file, first.number, "", reason, row_words(first), sheet=sheet.name)
    source = _source_label(reading, sheet)
    asks = f"{source} của tệp {reading.file}: dòng {numbers} {reason}. Có đọc không?"
    return (
        choose(
            reading,
            fault,
            asks,
            {YES: both("vẫn đọc", "read it"), NO: both("không đọc", "leave it out")},
        )
        != NO
    )


def _source_label(reading: FileReading, sheet: Sheet) -> str:
    return f"Trang «{printable_excerpt(sheet.name)}»" if sheet.name else f"Tệp {reading.file}"

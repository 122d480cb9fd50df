"""Find what a file holds beside what was read from it (phần chưa đọc).

A stored file can be opened by every reader of the ledger, and is never deleted. Nobody has checked
the columns and sheets that were not read, and they often hold names, telephones and addresses.
"""

from collections.abc import Container, Iterator

from ledger.kernel import patterns as re
from ledger.tables.answers import Preview
from ledger.tables.cells import words
from ledger.tables.files.sheets import Sheet, SheetRow, letters
from ledger.tables.headings import plain
from ledger.tables.scores.printed_forms import MARKS
from ledger.tables.scores.self_scores import FORM

_NUMBERING_OR_POINTS = re.compile(r"\W*(?:(?:\d{1,3}|[IVX]+|\w)(?:[.,]\d{1,2})*|1[.,]?000)?\W*")
"""A cell such as «12», «II.1», «a)» or «-2,5», which says nothing about a person."""
_CONTACT = re.compile(r"(?<![\d.,])(?:0|\+84)(?:[ .)-]{0,2}\d){9,10}(?!\d)|\w@\w+\.\w")
"""A telephone number or an e-mail address. Other text around a table is the document's own."""
_LETTERHEAD_COLUMNS = 2
_IMPERSONAL = {
    "don vi",
    "ten don vi",
    *(plain(heading) for heading in FORM["name"] if "tieu ch" in plain(heading)),
    *(plain(heading) for column in ("max", "bonus", "penalty") for heading in FORM[column]),
}
"""Headings of the columns that only repeat a unit's name, or a criterion's name and points."""


def unread_parts(preview: Preview) -> list[str]:
    """Return the Vietnamese names of the filled columns, sheets and contacts that were not read."""
    sheets = (s for s in preview.sheets.values() if s.name != MARKS and not s.marks.is_prose)
    return [*dict.fromkeys(part for sheet in sheets for part in _unread_in(sheet))]


def has_table_of_contacts(sheet: Sheet) -> bool:
    """Return whether a row of three or more cells has a phone, e-mail or address heading."""
    rows = ([*filter(None, map(words, row.cells or ()))] for row in sheet.rows)
    cells = (cell for row in rows if len(row) > _LETTERHEAD_COLUMNS for cell in row)
    return any(_CONTACT.search(cell) or plain(cell).startswith("dia chi") for cell in cells)


def _unread_in(sheet: Sheet) -> Iterator[str]:
    grid = sheet.grid
    lines = [row for row in sheet.rows if grid.role(row.number)[0] == "line"]
    if not lines:
        if sheet.rows:
            yield f"trang «{sheet.name}»" if sheet.name else "cả bảng"
        return
    if sheet.marks.has_comments:
        yield "chú thích trong tệp"
    for row in sheet.rows:
        is_read = grid.role(row.number)[0] == "line"
        if not is_read and any(_CONTACT.search(words(cell)) for cell in row.cells or ()):
            yield f"dòng {row.number}"
    unread_columns = {column for row in lines for column in _unread_columns(row, grid.meanings)}
    header = [row.cells or () for row in sheet.rows if row.number in grid.header_rows]
    for column in sorted(unread_columns):
        headings = (words(cells[column]) for cells in header if column < len(cells))
        heading = next(filter(None, headings), "")
        if plain(heading) not in _IMPERSONAL:
            yield f"cột «{heading}»" if heading else f"cột {letters(column)}"


def _unread_columns(row: SheetRow, read_columns: Container[int]) -> Iterator[int]:
    """Yield the unread columns in which a row has more than a row number or points."""
    for column, cell in enumerate(row.cells or ()):
        if column not in read_columns and not _NUMBERING_OR_POINTS.fullmatch(words(cell)):
            yield column

"""Find the parts of an uploaded table that the import did not read (phần chưa đọc).

A stored file can be opened by every reader of the ledger, and is never deleted. Nobody has checked
the columns and sheets that were not read, and they often hold names, telephones and addresses.
A sheet's `grid` records what the import made of it: a row that was read has the role "line", and
`meanings` has the columns that were read.
"""

from collections.abc import Container, Iterator

from ledger.kernel import patterns as re
from ledger.tables.answers import Preview
from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import Sheet, SheetRow, column_letters
from ledger.tables.headings import normalised_text
from ledger.tables.scores.printed_forms import HIDDEN_SHEET_NAME
from ledger.tables.scores.self_scores import FORM_HEADINGS

_NUMBERING_OR_POINTS = re.compile(r"\W*(?:(?:\d{1,3}|[IVX]+|\w)(?:[.,]\d{1,2})*|1[.,]?000)?\W*")
"""A cell such as «12», «II.1», «a)» or «-2,5», which says nothing about a person."""
_CONTACT = re.compile(r"(?<![\d.,])(?:0|\+84)(?:[ .)-]{0,2}\d){9,10}(?!\d)|\w@\w+\.\w")
"""A telephone number or an e-mail address. Other text around a table is the document's own."""
_LETTERHEAD_COLUMNS = 2
_IMPERSONAL = {
    "don vi",
    "ten don vi",
    *(
        normalised_text(heading)
        for heading in FORM_HEADINGS["name"]
        if "tieu ch" in normalised_text(heading)
    ),
    *(
        normalised_text(heading)
        for column in ("max", "bonus", "penalty")
        for heading in FORM_HEADINGS[column]
    ),
}
"""Headings of the columns that only repeat a unit's name, or a criterion's name and points."""


def unread_parts(preview: Preview) -> list[str]:
    """Name in Vietnamese the unread sheets, columns, comments and rows with contact details."""
    sheets = (
        sheet
        for sheet in preview.sheets.values()
        if sheet.name != HIDDEN_SHEET_NAME and not sheet.marks.is_prose
    )
    return [*dict.fromkeys(part for sheet in sheets for part in _unread_in(sheet))]


def has_table_of_contacts(sheet: Sheet) -> bool:
    """Return whether a row of three or more filled cells has contact details.

    That is a phone number, an e-mail address, or a cell that begins «Địa chỉ» (address).
    """
    rows = ([*filter(None, map(cell_text, row.cells or ()))] for row in sheet.rows)
    cells = (cell for row in rows if len(row) > _LETTERHEAD_COLUMNS for cell in row)
    return any(
        _CONTACT.search(cell) or normalised_text(cell).startswith("dia chi") for cell in cells
    )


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
        if not is_read and any(_CONTACT.search(cell_text(cell)) for cell in row.cells or ()):
            yield f"dòng {row.number}"
    unread_columns = {column for row in lines for column in _unread_columns(row, grid.meanings)}
    header = [row.cells or () for row in sheet.rows if row.number in grid.header_rows]
    for column in sorted(unread_columns):
        headings = (cell_text(cells[column]) for cells in header if column < len(cells))
        heading = next(filter(None, headings), "")
        if normalised_text(heading) not in _IMPERSONAL:
            yield f"cột «{heading}»" if heading else f"cột {column_letters(column)}"


def _unread_columns(row: SheetRow, read_columns: Container[int]) -> Iterator[int]:
    """Yield the unread columns in which a row has more than a row number or points."""
    for column, cell in enumerate(row.cells or ()):
        if column not in read_columns and not _NUMBERING_OR_POINTS.fullmatch(cell_text(cell)):
            yield column

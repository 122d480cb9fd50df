"""Let a person overrule the reader (sửa cách đọc): what a column or a row is, what a cell says.

A ruling is an answer like any other. Its key is that of its sheet, followed by a column (`D`), a
row (`11`) or a cell (`D11`). The file itself is never changed.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import reduce
from hashlib import sha256

from ledger.kernel import patterns as re
from ledger.tables.answers import Answers, Preview
from ledger.tables.cells import words
from ledger.tables.faults import FileFault, shown
from ledger.tables.files.sheets import Sheet, SheetRow, Sheets, letters
from ledger.tables.grids import IGNORED, ROW_ROLES, SheetGrid
from ledger.tables.personal import looks_personal
from ledger.tables.questions import RULING

EMPTIED = "(trống)"
"""The ruling on a cell that is to be read as blank."""
_PLACE = re.compile(r"([A-Z]{0,2})([0-9]{0,7})")


def overruled(sheets: Sheets, answers: Answers) -> Sheets:
    """Return the sheets with their grids and corrected cells; the preview gets them as they are."""
    if answers.preview is None:
        return sheets
    ruled = []
    for sheet in sheets.sheets:
        grid = SheetGrid(
            f"{RULING}{sha256(repr((sheets.file, sheet.name)).encode()).hexdigest()[:8]}-"
        )
        for key, value in answers.chosen:
            if key.startswith(grid.key):
                _rule(grid, key.removeprefix(grid.key), value)
        answers.preview.sheets[sheets.file, sheet.name] = replace(sheet, grid=grid)
        changed = {number for number, _ in grid.ruled_cells}
        rows = [_corrected(row, grid) if row.number in changed else row for row in sheet.rows]
        ruled.append(replace(sheet, rows=rows, grid=grid))
    return replace(sheets, sheets=tuple(ruled))


def _rule(grid: SheetGrid, place: str, value: str) -> None:
    column, row = named.groups() if (named := _PLACE.fullmatch(place)) else ("", "")
    at = reduce(lambda n, letter: 26 * n + ord(letter) - ord("A") + 1, column, 0) - 1
    if column and row:
        grid.ruled_cells[int(row), at] = "" if value == EMPTIED else value
    elif column:
        grid.ruled_columns[at] = value
    elif row and value in ROW_ROLES:
        grid.ruled_rows[int(row)] = value


def _corrected(row: SheetRow, grid: SheetGrid) -> SheetRow:
    own = {at: value for (number, at), value in grid.ruled_cells.items() if number == row.number}
    cells = dict(enumerate(row.cells or ())) | own
    return SheetRow(row.number, [cells.get(at, "") for at in range(max(cells) + 1)])


def not_followed(preview: Preview) -> Iterator[FileFault]:
    """Yield an error for each row or column that cannot be read as it was ruled."""
    for (file, name), sheet in preview.sheets.items():
        for at, heading in sheet.grid.ruled_columns.items():
            if heading != IGNORED and at not in sheet.grid.meanings:
                says = f"ở bảng kiểu này, cột {letters(at)} không đọc được là «{shown(heading)}»"
                yield FileFault(file, 0, "", says, sheet=name)
        for row, ruled in sheet.grid.ruled_rows.items():
            role, why = sheet.grid.role(row)
            if ruled in {"line", "group"} and role != ruled:
                why = why or ("các dòng dưới thuộc về nó" if role == "group" else "")
                says = f"không đọc được như một {ROW_ROLES[ruled].lower()}"
                yield FileFault(file, row, "", f"{says}: {why}" if why else says, sheet=name)


def rulings_said(preview: Preview) -> list[str]:
    """Return in Vietnamese each thing that was overruled, with its file and sheet.

    This is recorded, so it has no person's data (ADR 14). A row is named by its number, and a cell
    is quoted only if it is read, in a column that is not meant for persons.
    """
    return [
        f"{FileFault(_unnamed(file), 0, '', '', sheet=_unnamed(name)).place}, {says}"
        for (file, name), sheet in preview.sheets.items()
        for says in _said(sheet)
    ]


def _unnamed(name: str) -> str:
    """Return the name of a file or a sheet, unless it seems to have a person's."""
    return "(có tên người)" if name and looks_personal(name.replace("_", " ")) else name


def _said(sheet: Sheet) -> Iterator[str]:
    grid = sheet.grid
    for at, heading in sorted(grid.ruled_columns.items()):
        read_as = "bỏ qua" if heading == IGNORED else f"đọc là «{shown(heading)}»"
        yield f"cột {letters(at)}: {read_as}"
    for row in sheet.rows if grid.ruled_rows or grid.ruled_cells else ():
        if role := grid.ruled_rows.get(row.number):
            read_as = "bỏ qua" if role == "out" else f"đọc là {ROW_ROLES[role].lower()}"
            yield f"dòng {row.number}: {read_as}"
        for (number, at), value in grid.ruled_cells.items():
            if number == row.number:
                was = "".join(map(words, (row.cells or ())[at : at + 1]))
                yield f"ô {letters(at)}{number}: {_change(grid, number, at, was, value)}"


def _change(grid: SheetGrid, row: int, column: int, *texts: str) -> str:
    """Return what a cell said and what it says now, as far as that may be recorded."""
    meaning = grid.meanings.get(column)
    if meaning in grid.personal:
        return f"đã sửa ở cột «{meaning}»"
    if meaning is None or grid.role(row)[0] == "out":
        return "đã sửa, ở chỗ sổ không đọc"
    was, now = (
        "thông tin cá nhân" if looks_personal(text) else f"«{' '.join(text.split()) or EMPTIED}»"
        for text in texts
    )
    return f"{was} sửa thành {now}"

"""Let a person overrule the table parser (sửa cách đọc) on a column, a row or a cell's text.

Such an override, a "ruling", is stored among the person's answers to the parser's questions. Its
key is that of its sheet, followed by a column (`D`), a row (`11`) or a cell (`D11`). A sheet's
"grid" holds its rulings and how the parser read it. The file itself is never changed.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import reduce
from hashlib import sha256

from ledger.kernel import patterns as re
from ledger.tables.answers import Answers, Preview
from ledger.tables.cells import cell_text
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.files.sheets import Sheet, SheetRow, Sheets, column_letters
from ledger.tables.grids import IGNORED, ROW_ROLES, SheetGrid
from ledger.tables.personal import looks_personal
from ledger.tables.questions import RULING_PREFIX

EMPTIED = "(trống)"
"""The ruling on a cell that is to be read as blank."""
_PLACE = re.compile(r"([A-Z]{0,2})([0-9]{0,7})")


def apply_rulings(sheets: Sheets, answers: Answers) -> Sheets:
    """Return the sheets with grids and corrected cells; store the originals in the preview.

    Without a preview, rulings are ignored and the sheets are returned unchanged.
    """
    if answers.preview is None:
        return sheets
    new_sheets = []
    for sheet in sheets.sheets:
        grid = SheetGrid(
            f"{RULING_PREFIX}{sha256(repr((sheets.file, sheet.name)).encode()).hexdigest()[:8]}-"
        )
        for key, value in answers.chosen:
            if key.startswith(grid.key):
                _add_ruling(grid, key.removeprefix(grid.key), value)
        answers.preview.sheets[sheets.file, sheet.name] = replace(sheet, grid=grid)
        changed_rows = {number for number, _ in grid.ruled_cells}
        rows = [
            _corrected_row(row, grid) if row.number in changed_rows else row for row in sheet.rows
        ]
        new_sheets.append(replace(sheet, rows=rows, grid=grid))
    return replace(sheets, sheets=tuple(new_sheets))


def _add_ruling(grid: SheetGrid, place: str, value: str) -> None:
    """Store a ruling on a column (`D`), row (`11`) or cell (`D11`); ignore a malformed one."""
    column, row = match.groups() if (match := _PLACE.fullmatch(place)) else ("", "")
    index = reduce(lambda n, letter: 26 * n + ord(letter) - ord("A") + 1, column, 0) - 1
    if column and row:
        grid.ruled_cells[int(row), index] = "" if value == EMPTIED else value
    elif column:
        grid.ruled_columns[index] = value
    elif row and value in ROW_ROLES:
        grid.ruled_rows[int(row)] = value


def _corrected_row(row: SheetRow, grid: SheetGrid) -> SheetRow:
    corrections = {
        index: value for (number, index), value in grid.ruled_cells.items() if number == row.number
    }
    cells = dict(enumerate(row.cells or ())) | corrections
    return SheetRow(row.number, [cells.get(index, "") for index in range(max(cells) + 1)])


def unmet_ruling_faults(preview: Preview) -> Iterator[FileFault]:
    """Yield an error for each column, line or group row that was not read as ruled."""
    for (file, name), sheet in preview.sheets.items():
        for index, heading in sheet.grid.ruled_columns.items():
            if heading != IGNORED and index not in sheet.grid.meanings:
                says = (
                    f"ở bảng kiểu này, cột {column_letters(index)} không "
                    f"đọc được là «{printable_excerpt(heading)}»"
                )
                yield FileFault(file, 0, "", says, sheet=name)
        for row, ruled_role in sheet.grid.ruled_rows.items():
            role, reason = sheet.grid.role(row)
            if ruled_role in {"line", "group"} and role != ruled_role:
                reason = reason or ("các dòng dưới thuộc về nó" if role == "group" else "")
                says = f"không đọc được như một {ROW_ROLES[ruled_role].lower()}"
                yield FileFault(file, row, "", f"{says}: {reason}" if reason else says, sheet=name)


def describe_all_rulings(preview: Preview) -> list[str]:
    """Describe each ruling in Vietnamese, with its file and sheet.

    This is recorded, so it has no person's data (ADR 14). A row is named by its number, and a cell
    is quoted only if it is read, in a column that is not meant for persons.
    """
    return [
        f"{FileFault(_anonymous_name(file), 0, '', '', sheet=_anonymous_name(name)).place}, {says}"
        for (file, name), sheet in preview.sheets.items()
        for says in _describe_rulings(sheet)
    ]


def _anonymous_name(name: str) -> str:
    """Return a file's or sheet's name, or a placeholder if it seems to have personal data."""
    return "(có tên người)" if name and looks_personal(name.replace("_", " ")) else name


def _describe_rulings(sheet: Sheet) -> Iterator[str]:
    grid = sheet.grid
    for index, heading in sorted(grid.ruled_columns.items()):
        read_as = "bỏ qua" if heading == IGNORED else f"đọc là «{printable_excerpt(heading)}»"
        yield f"cột {column_letters(index)}: {read_as}"
    for row in sheet.rows if grid.ruled_rows or grid.ruled_cells else ():
        if role := grid.ruled_rows.get(row.number):
            read_as = "bỏ qua" if role == "out" else f"đọc là {ROW_ROLES[role].lower()}"
            yield f"dòng {row.number}: {read_as}"
        for (number, index), value in grid.ruled_cells.items():
            if number == row.number:
                old_text = "".join(map(cell_text, (row.cells or ())[index : index + 1]))
                change = _describe_change(grid, number, index, old_text, value)
                yield f"ô {column_letters(index)}{number}: {change}"


def _describe_change(grid: SheetGrid, row: int, column: int, *texts: str) -> str:
    """Describe a cell's correction from its old and new text, omitting personal data."""
    meaning = grid.meanings.get(column)
    if meaning in grid.personal:
        return f"đã sửa ở cột «{meaning}»"
    if meaning is None or grid.role(row)[0] == "out":
        return "đã sửa, ở chỗ sổ không đọc"
    old_text, new_text = (
        "thông tin cá nhân" if looks_personal(text) else f"«{' '.join(text.split()) or EMPTIED}»"
        for text in texts
    )
    return f"{old_text} sửa thành {new_text}"

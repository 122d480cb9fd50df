"""Give a file back as a workbook with its faults as notes (ghi chú) on the cells.

An .xlsx keeps its formats, its formulas and their values. Other formats come back as a new .xlsx
with the same cells. What could not be read in a file is no more readable in its copy.
"""

import io
import re
import warnings
from collections import defaultdict
from collections.abc import Container, Iterable
from functools import partial
from pathlib import PurePath
from typing import Any
from xml.sax.saxutils import escape
from zipfile import ZIP_DEFLATED, ZipFile

from openpyxl import Workbook, load_workbook
from openpyxl.comments import Comment
from openpyxl.styles import PatternFill
from openpyxl.utils.datetime import to_excel

from ledger.tables.faults import FileFault
from ledger.tables.limits import MEGABYTE
from ledger.tables.opening import open_sheets
from ledger.tables.sheets import width_of
from ledger.tables.workbooks import ZIP

AUTHOR = "Sổ cái thi đua"
KEPT_UP_TO = 3 * MEGABYTE
"""A larger .xlsx is written anew, because keeping everything in it takes too much memory."""

_MARKED = PatternFill("solid", fgColor="FFF2A8")
_NOT_PRINTABLE = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f]")
_NOT_IN_NAMES = re.compile(r"[\[\]:*?/\\]")
_FORMULA = re.compile(r'<c r="(\w+)"( s="\d+")?[^>]*>(<f[^>]*/>|<f[^>]*>[^<]*</f>)<v ?(?:/>|></v>)')
"""A formula as openpyxl writes it: always without its value."""
_SPLIT = "dấu ngăn cột"
"""Stands in the fault of a line of text whose cells cannot be told apart."""


def with_notes(file: str, raw: bytes, faults: Iterable[FileFault]) -> tuple[str, bytes]:
    """Return a workbook's name and content: the given file with a note on each cell with a fault.

    Faults of a whole row stand in its first cell, and those of the whole file in the first of all.
    UnreadableFile: nothing in the file can be read, so there are no cells to put notes on.
    """
    faults = tuple(faults)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # openpyxl warns of parts that it does not keep
        kept = _kept(raw)
        book = kept or _anew(file, raw, {f.line for f in faults if _SPLIT in f.says})
        notes: dict[tuple[str, str], list[str]] = defaultdict(list)
        for fault in faults:
            sheet = fault.sheet if kept else _title(fault.sheet)
            sheet = sheet if sheet in book.sheetnames else book.sheetnames[0]
            place = fault.cell or f"A{max(fault.line, 1)}"
            notes[sheet, place].append(fault.message)
        for (sheet, place), says in notes.items():
            cell = _first_of_merged(book[sheet], place)
            text = _NOT_PRINTABLE.sub("", "\n".join(says))
            cell.comment = Comment(text, AUTHOR, height=40 + 20 * len(text) // 40, width=320)
            cell.fill = _MARKED
        out = io.BytesIO()
        book.save(out)
        content = _with_values(out, raw) if kept else out.getvalue()
    return f"{PurePath(file).stem}-ghi-chu.xlsx", content


def _kept(raw: bytes) -> Any:  # noqa: ANN401 — openpyxl has no types
    """Return an .xlsx as it is; None for other formats, Strict OOXML and large ones."""
    if len(raw) > KEPT_UP_TO or not raw.startswith(ZIP):
        return None
    with ZipFile(io.BytesIO(raw)) as package:
        parts = package.infolist()
    if "xl/workbook.xml" not in {part.filename for part in parts}:
        return None
    if sum(part.file_size for part in parts) > 10 * KEPT_UP_TO:
        return None
    try:
        book = load_workbook(io.BytesIO(raw))
    except Exception:  # noqa: BLE001 — openpyxl has no error of its own for what it cannot read
        return None
    return book if book.worksheets else None


def _with_values(saved: io.BytesIO, raw: bytes) -> bytes:
    """Return a saved workbook with the values that the original has stored beside its formulas."""
    original = load_workbook(io.BytesIO(raw), data_only=True)
    sheets = {f"xl/worksheets/sheet{n}.xml": s for n, s in enumerate(original.worksheets, start=1)}
    out = io.BytesIO()
    with ZipFile(saved) as package, ZipFile(out, "w", ZIP_DEFLATED) as copy:
        for name in package.namelist():
            part = package.read(name)
            if name in sheets:
                part = _FORMULA.sub(partial(_with_value, sheets[name]), part.decode()).encode()
            copy.writestr(name, part)
    return out.getvalue()


def _with_value(sheet: Any, formula: re.Match[str]) -> str:  # noqa: ANN401 — likewise
    place, style, text = formula.groups("")
    cell = sheet[place]
    kind, value = {"s": "str", "d": "n"}.get(cell.data_type, cell.data_type), cell.value
    if cell.data_type == "d":
        value = to_excel(value, sheet.parent.epoch)
    written = "" if value is None else escape(str(int(value) if kind == "b" else value))
    return f'<c r="{place}"{style} t="{kind}">{text}<v>{written}</v>'


def _anew(file: str, raw: bytes, split: Container[int]) -> Any:  # noqa: ANN401 — likewise
    """Return a new workbook with the cells of a file at the places that its faults name."""
    book = Workbook()
    book.remove(book.active)
    for sheet in open_sheets(file, raw).sheets:
        page = book.create_sheet(_title(sheet.name))
        page.sheet_state = "hidden" if sheet.hidden else "visible"
        width = width_of(sheet.rows)
        for row in sheet.rows:
            cells = row.cells
            if cells is None or row.number in split:  # errors, until somebody types the row again
                cells = [*["#N/A"] * width, sheet.delimiter.join(map(str, cells or ()))]
            for n, value in enumerate(cells):
                if value != "":
                    cell = page.cell(row.number, n + 1)
                    cell.value = _NOT_PRINTABLE.sub("", value) if isinstance(value, str) else value
                    if isinstance(value, str):
                        cell.data_type = "s"  # never a formula
    return book


def _title(name: str) -> str:
    return _NOT_IN_NAMES.sub(" ", name)[:31] or "Tệp"


def _first_of_merged(sheet: Any, place: str) -> Any:  # noqa: ANN401 — likewise
    """Return a cell, or the first one of the merged cells that it belongs to."""
    for merged in sheet.merged_cells.ranges:
        if place in merged:
            return sheet.cell(merged.min_row, merged.min_col)
    return sheet[place]

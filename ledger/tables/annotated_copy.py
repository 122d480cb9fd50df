"""Return an uploaded file as a workbook with its errors as comments (ghi chú) on the cells.

The copy must lose nothing. An .xlsx is copied if openpyxl preserves all of it, and a text file
becomes an .xlsx with the same cells. For any other file, the errors (faults) are listed in a
separate workbook.
"""

import io
import warnings
from collections import defaultdict
from collections.abc import Container, Iterable, Sequence
from functools import partial
from pathlib import PurePath
from typing import Any, NamedTuple
from xml.sax.saxutils import escape
from zipfile import ZIP_DEFLATED, ZipFile

from openpyxl import Workbook, load_workbook
from openpyxl.comments import Comment
from openpyxl.styles import Alignment, Font, PatternFill
from openpyxl.utils.datetime import to_excel

from ledger.kernel import patterns as re
from ledger.tables.faults import FileFault
from ledger.tables.files.limits import MEGABYTE
from ledger.tables.files.opening import WORKBOOKS, open_sheets
from ledger.tables.files.sheets import width_of
from ledger.tables.files.workbooks import ZIP_SIGNATURE

AUTHOR = "Sổ cái thi đua"
MOST_COPIED_BYTES = 3 * MEGABYTE
"""A larger .xlsx is not copied, because keeping everything in it takes too much memory."""

NOTES_APART_NOTICE = "Ghi chú để riêng, vì bản sao có thể mất một phần nội dung của tệp gốc"

_KEPT_PARTS = re.compile(
    r".*(/|\.rels)|\[Content_Types\]\.xml|docProps/.*"
    r"|xl/(workbook|styles|sharedStrings|calcChain|theme/theme1|(worksheets|tables)/\w+)\.xml"
)
"""The zip members that openpyxl preserves. It drops or reformats notes, drawings and macros."""
_COMPARED_PARTS = re.compile(r"xl/(workbook|sharedStrings|(worksheets|tables)/\w+)\.xml")
_ELEMENT = re.compile(rb"<(?:\w+:)?(\w+)(?![\w:]| ?/>)")
_FRAGILE = re.compile(
    rb"<(?:\w+:)?(?:(?:Company|Manager|HyperlinkBase)>[^<]+"
    rb"|(?:odd|even|first)(?:Header|Footer)[^<>/]*>[^<]*(?:\n|&#10;|&#x[aA];|_x000[aA]_)[^<]*)"
)
"""What openpyxl may lose: properties such as Company, and print headers of several lines."""
_NO_CONTENT = frozenset({
    b"sst", b"si", b"is", b"v", b"phoneticPr", b"fileVersion", b"AlternateContent", b"Choice",
    b"absPath", b"revisionPtr", b"extLst", b"ext", b"calcFeatures", b"feature", b"extCalcPr",
    b"workbookPr",
})  # fmt: skip
"""Elements that only wrap others, store the same text in another way, or describe the program."""
_MARKED = PatternFill("solid", fgColor="FFF2A8")
_NOT_PRINTABLE = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f]")
_FORMULA = re.compile(r'<c r="(\w+)"( s="\d+")?[^>]*>(<f[^>]*/>|<f[^>]*>[^<]*</f>)<v ?(?:/>|></v>)')
"""A formula as openpyxl writes it: always without its value."""
_FULL_CALCULATION = re.compile(rb"fullCalcOnLoad=.[1t]")
_SPLIT = "dấu ngăn cột"
"""Words that identify the error message for a line that cannot be split into cells."""


class AnnotatedFile(NamedTuple):
    """A workbook with a file's faults: its copy, or else only their list."""

    name: str
    content: bytes
    is_copy: bool


def annotate_file(file: str, raw: bytes, faults: Iterable[FileFault]) -> AnnotatedFile:
    """Return a copy of a file with its faults as comments, or only their list if a copy is lossy.

    A fault of a whole row goes on its first cell, and one of the whole file on A1. Raises
    UnreadableFile if nothing in the file can be read, so there are no cells to comment on.
    """
    faults = tuple(faults)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # openpyxl warns of parts that it does not keep
        copy = _annotated_copy(file, raw, faults)
    name = f"{PurePath(file).stem}-ghi-chu.xlsx"
    return AnnotatedFile(name, copy or _fault_list_workbook(file, faults), is_copy=bool(copy))


def _annotated_copy(file: str, raw: bytes, faults: Sequence[FileFault]) -> bytes | None:
    """Return an .xlsx copy with the faults as comments; None if it would lose any content."""
    is_text = not raw.startswith(WORKBOOKS)
    book = (
        _workbook_from_text(file, raw, {f.line for f in faults if _SPLIT in f.says})
        if is_text
        else _load_if_lossless(raw)
    )
    if book is None:
        return None
    notes: dict[Any, list[str]] = defaultdict(list)
    for fault in faults:
        sheet = book[fault.sheet] if fault.sheet in book.sheetnames else book.worksheets[0]
        notes[_first_of_merged(sheet, fault.cell or f"A{max(fault.line, 1)}")].append(fault.message)
    for cell, says in notes.items():
        text = _NOT_PRINTABLE.sub("", "\n".join(says))
        cell.comment = Comment(text, AUTHOR, height=40 + 20 * len(text) // 40, width=320)
        if not cell.fill.fill_type:  # the office's own colour may mean something
            cell.fill = _MARKED
    book.save(out := io.BytesIO())
    if is_text:
        return out.getvalue()
    copy = _with_values(out, raw)
    return None if _contents(raw) - _contents(copy) else copy


def _contents(workbook: bytes) -> set[bytes]:
    """Return the kinds of XML elements in a workbook, and the texts that openpyxl may drop."""
    with ZipFile(io.BytesIO(workbook)) as package:
        parts = {name: package.read(name) for name in package.namelist()}
    compared_parts = (part for name, part in parts.items() if _COMPARED_PARTS.fullmatch(name))
    kinds = {
        element[1] for part in compared_parts for element in _ELEMENT.finditer(part)
    } - _NO_CONTENT
    return kinds.union(*map(_FRAGILE.findall, parts.values()))


def _hides_values(book: Any, raw: bytes) -> bool:  # noqa: ANN401 — openpyxl has no types
    """Return whether values lie under merged cells; openpyxl keeps these only when read-only."""
    read_only_book = load_workbook(io.BytesIO(raw), read_only=True)
    for sheet in (sheet for sheet in book.worksheets if sheet.merged_cells.ranges):
        read_only_book[sheet.title].reset_dimensions()
        filled_cells = (
            cell
            for row in read_only_book[sheet.title].rows
            for cell in row
            if cell.value not in (None, "")
        )
        if any(sheet[cell.coordinate].value is None for cell in filled_cells):
            return True
    return False


def _fault_list_workbook(file: str, faults: Sequence[FileFault]) -> bytes:
    book = Workbook()
    page = book.active
    page.title = "Ghi chú"
    rows = [
        (file, f"{NOTES_APART_NOTICE}."),
        ("Ở đâu", "Ghi chú"),
        *((f.place, f.message) for f in faults),
    ]
    for number, row in enumerate(rows, 1):
        for column, text in enumerate(row, 1):
            _put(page, number, column, text).alignment = Alignment(wrap_text=True, vertical="top")
    for letter, width in (("A", 45), ("B", 90)):
        page.column_dimensions[letter].width = width
        page[f"{letter}2"].font = Font(bold=True)
    book.save(out := io.BytesIO())
    return out.getvalue()


def _load_if_lossless(raw: bytes) -> Any:  # noqa: ANN401 — openpyxl has no types
    """Load an .xlsx with openpyxl; None if it is large, unsupported or would lose content."""
    if len(raw) > MOST_COPIED_BYTES or not raw.startswith(ZIP_SIGNATURE):
        return None
    with ZipFile(io.BytesIO(raw)) as package:
        parts = package.infolist()
    if not all(_KEPT_PARTS.fullmatch(part.filename) for part in parts):
        return None
    if sum(part.file_size for part in parts) > 10 * MOST_COPIED_BYTES:
        return None
    try:
        book = load_workbook(io.BytesIO(raw))
    except Exception:  # noqa: BLE001 — openpyxl has no error of its own for what it cannot read
        return None
    if book.calculation:  # openpyxl turns this on, and a result of 0 then counts as not computed
        with ZipFile(io.BytesIO(raw)) as package:
            is_asked = _FULL_CALCULATION.search(package.read("xl/workbook.xml"))
        book.calculation.fullCalcOnLoad = bool(is_asked)
    return book if book.worksheets and not _hides_values(book, raw) else None


def _with_values(saved_copy: io.BytesIO, raw: bytes) -> bytes:
    """Return a saved workbook with the values that the original has stored beside its formulas."""
    original = load_workbook(io.BytesIO(raw), data_only=True)
    sheets = {f"xl/worksheets/sheet{n}.xml": s for n, s in enumerate(original.worksheets, start=1)}
    out = io.BytesIO()
    with ZipFile(saved_copy) as package, ZipFile(out, "w", ZIP_DEFLATED) as copy:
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
    value_text = "" if value is None else escape(str(int(value) if kind == "b" else value))
    return f'<c r="{place}"{style} t="{kind}">{text}<v>{value_text}</v>'


def _workbook_from_text(file: str, raw: bytes, unsplit_lines: Container[int]) -> Any:  # noqa: ANN401 — likewise
    """Return a new workbook with the cells of a text file at the places that its faults name."""
    book = Workbook()
    book.remove(book.active)
    for sheet in open_sheets(file, raw).sheets:
        page = book.create_sheet("Tệp")
        width = width_of(sheet.rows)
        for row in sheet.rows:
            cells = row.cells
            # Fill the row with #N/A, so that it stays an error until somebody retypes it.
            if cells is None or row.number in unsplit_lines:
                cells = [*["#N/A"] * width, sheet.delimiter.join(map(str, cells or ()))]
            for column, value in enumerate(cells):
                if value != "":
                    original = sheet.marks.noted.get((row.number, column), value)
                    _put(page, row.number, column + 1, original)
    return book


def _put(page: Any, row: int, column: int, text: object) -> Any:  # noqa: ANN401 — likewise
    cell = page.cell(row, column, _NOT_PRINTABLE.sub("", str(text)))
    cell.data_type = "s"  # never a formula
    return cell


def _first_of_merged(sheet: Any, place: str) -> Any:  # noqa: ANN401 — likewise
    """Return a cell, or the first one of the merged cells that it belongs to."""
    for merged_range in sheet.merged_cells.ranges:
        if place in merged_range:
            return sheet.cell(merged_range.min_row, merged_range.min_col)
    return sheet[place]

"""Read workbooks (sổ tính) of Excel and LibreOffice: XLSX, XLS, ODS.

The library (calamine) runs in a process of its own with a cap on memory and time. It allocates the
whole rectangle of a sheet's cells, so a small file can ask for gigabytes. A "package" is a file in
a zip-based format, and a "part" is one of its members.
"""

import io
import json
import subprocess
import sys
import threading
import zipfile
import zlib
from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime, time
from html import unescape
from pathlib import Path
from typing import IO, Any

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.files.limits import (
    MEGABYTE,
    MOST_BYTES,
    MOST_ROWS,
    SizeCounter,
    check_rows,
    check_sheets,
    check_unpacked,
)
from ledger.tables.files.note_marks import joined_runs
from ledger.tables.files.sheets import (
    Cell,
    PaddedNumber,
    Sheet,
    SheetMarks,
    SheetRow,
    Sheets,
    column_letters,
)
from ledger.tables.files.word_tables import main_part, read_word
from ledger.text.unreadable import UnreadableFile

ACCEPTED_FILE_KINDS = both(
    "sổ tính .xlsx, .xls, .ods, bảng trong Word .docx, hoặc văn bản .csv, .txt",
    ".csv, .txt, .xlsx, .xls, .ods, or a table in a .docx",
)
MEMORY, SECONDS = 1_500 * MEGABYTE, 60
"""The most address space and processor time for reading one workbook."""

ZIP_SIGNATURE = b"PK\x03\x04"
"""The first bytes of a zip. Its other signatures also occur in an .xls with a theme or drawing."""

_NO_SHEETS = {
    "password": (
        both("có đặt mật khẩu", "The file has a password."),
        both("bỏ mật khẩu rồi lưu lại", "the file, saved without it"),
    ),
    "word": ("là văn bản Word kiểu cũ (.doc)", "mở bằng Word, chọn «Lưu thành» kiểu .docx"),
    "binary": (
        both("là sổ tính kiểu .xlsb", "This is a binary workbook (.xlsb)."),
        both("mở bằng Excel rồi lưu lại thành .xlsx", "the file, saved from Excel as .xlsx"),
    ),
    "other": (both("không phải bảng tính", "This is not a workbook."), ACCEPTED_FILE_KINDS),
}
_UNBOUNDED = (zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA)
"""Refused methods: no office program uses them, and `zipfile` unpacks them without a limit."""
_MOST_NAMED = 10
"""The most rounded cells that a remark lists for one sheet."""
_LONG_PART = 2 * MEGABYTE
_ROW_END = re.compile(rb"</(?:\w+:)?(?:row|tr|table-row)>")
_FILLED = re.compile(rb"<(?:\w+:)?[vtp](?: [^<>]*)?>[^<\s]")
_SPANNED = re.compile(rb'number-rows-spanned="(?!1")')
_ANNOTATION = re.compile(rb"<office:annotation")
_COMMENT = re.compile(
    r'(?is)<(?:threaded)?comment [^<>]*?ref="(\w+)"[^<>]*>(.*?)</(?:threaded)?comment>'
)
_MOST_COMMENT_PARTS, _COMMENT_BYTES = 50, 200_000
_COMMENTS = re.compile(r"(?i)(xl|word)/(threaded)?comments")
_PROGRAM = Path(__file__).with_name("calamine_process.py")


def read_workbook(file: str, raw: bytes, most_rows: int = MOST_ROWS) -> Sheets:
    """Return the sheets of a workbook or Word file.

    Raises UnreadableFile if it is damaged, has a password or is too large.
    """
    if raw.startswith(ZIP_SIGNATURE) and (document := _checked_package(raw, most_rows)):
        return read_word(file, raw, document, most_rows)
    process = subprocess.Popen(  # noqa: S603 — runs this program's own interpreter
        [sys.executable, "-I", str(_PROGRAM), str(MEMORY), str(SECONDS)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
    )
    with process:
        assert process.stdin is not None and process.stdout is not None  # noqa: S101, PT018
        feeding = threading.Thread(target=_feed, args=(process.stdin, raw), daemon=True)
        feeding.start()
        try:
            sheets = _sheets(file, process.stdout, SizeCounter(most_rows=most_rows))
        except BaseException:
            process.kill()
            raise
        finally:
            feeding.join()
    if process.returncode:
        raise _damaged_error()
    if raw.startswith(ZIP_SIGNATURE) and _has_unread_merges(raw):
        says = "ô gộp nhiều dòng của tệp này chỉ tính cho dòng đầu; lưu thành .xlsx để đọc đủ"
        marked_sheets = (
            replace(sheet, marks=sheet.marks._replace(hides_merges=True)) for sheet in sheets.sheets
        )
        return Sheets(file, tuple(marked_sheets), (*sheets.remarks, says))
    return sheets


def with_comments_marked(sheets: Sheets, raw: bytes) -> Sheets:
    """Mark the sheets of a package that has comments."""
    if not raw.startswith(ZIP_SIGNATURE):
        return sheets
    with zipfile.ZipFile(io.BytesIO(raw)) as package:
        has_comment_part = any(map(_COMMENTS.match, package.namelist()))
        if not has_comment_part and not _ods_contains(package, _ANNOTATION):
            return sheets
        comments = (*_comments_in(package),)
    marked_sheets = (
        replace(sheet, marks=sheet.marks._replace(has_comments=True, comments=comments))
        for sheet in sheets.sheets
    )
    return Sheets(sheets.file, tuple(marked_sheets), sheets.remarks)


def _comments_in(package: zipfile.ZipFile) -> Iterator[tuple[str, str]]:
    """Yield the cell and the text of each comment in an Excel workbook."""
    for name in [*filter(_COMMENTS.match, package.namelist())][:_MOST_COMMENT_PARTS]:
        with package.open(name) as part:
            xml = part.read(_COMMENT_BYTES).decode(errors="replace")
        for cell, text in _COMMENT.findall(xml):
            yield cell, " ".join(unescape(re.sub(r"<[^<>]*>", " ", text)).split())


def _has_unread_merges(raw: bytes) -> bool:
    """Return whether an .ods has cells merged downwards, which the library does not report."""
    with zipfile.ZipFile(io.BytesIO(raw)) as package:
        return _ods_contains(package, _SPANNED)


def _ods_contains(package: zipfile.ZipFile, markup: re.Pattern[bytes]) -> bool:
    """Return whether a package is an .ods with some markup in its content."""
    if "content.xml" not in package.namelist():
        return False
    with package.open("content.xml") as part:
        return any(map(markup.search, iter(lambda: part.read(MEGABYTE), b"")))


def _damaged_error() -> UnreadableFile:
    says = both(
        "không đọc được: sổ tính bị hỏng, hoặc cần quá nhiều bộ nhớ",
        "The workbook is damaged, or needs too much memory.",
    )
    return UnreadableFile(
        says,
        both(
            "mở bằng Excel hoặc LibreOffice rồi lưu lại thành .xlsx",
            "the file, saved again as .xlsx",
        ),
    )


def _feed(pipe: IO[bytes], raw: bytes) -> None:
    with suppress(BrokenPipeError), pipe:  # the process ended early; its exit code says why
        pipe.write(raw)


def _checked_package(raw: bytes, most_rows: int) -> str | None:
    """Validate a zip; return the name of its main part if it is a Word file, None if a workbook.

    Raises UnreadableFile if it is neither, or is damaged, encrypted or too large.
    """
    try:
        with zipfile.ZipFile(io.BytesIO(raw)) as package:
            parts = package.infolist()
            names = package.namelist()
            if any(part.compress_type in _UNBOUNDED for part in parts):
                raise _damaged_error()
            kind, manifest = (_beginning(package, n) for n in ("mimetype", "META-INF/manifest.xml"))
            if b"encryption-data" in manifest or any(part.flag_bits & 1 for part in parts):
                raise UnreadableFile(*_NO_SHEETS["password"])
            if "ppt/presentation.xml" in names or (kind and b"spreadsheet" not in kind):
                raise UnreadableFile(*_NO_SHEETS["other"])
            if "xl/workbook.bin" in names:
                raise UnreadableFile(*_NO_SHEETS["binary"])
            is_workbook = any(name.startswith("xl/") or name == "content.xml" for name in names)
            document = None if is_workbook else main_part(package)
            if not (is_workbook or document):
                raise UnreadableFile(
                    both("là tệp nén, không phải bảng tính", "This is an archive, not a workbook."),
                    ACCEPTED_FILE_KINDS,
                )
            check_unpacked(sum(part.file_size for part in parts))
            _count_ahead(package, document, most_rows)
    except zipfile.BadZipFile, zlib.error, EOFError, NotImplementedError, OSError:
        raise _damaged_error() from None
    return document


def _count_ahead(package: zipfile.ZipFile, document: str | None, most_rows: int) -> None:
    """Raise UnreadableFile early if the raw XML has too many rows; a parser would load it all."""
    rows, tables = 0, document or ("xl/worksheets/", "content.xml")
    for part in package.infolist():
        if part.file_size > _LONG_PART and part.filename.startswith(tables):
            with package.open(part) as markup:
                while markup.tell() < MOST_BYTES and (piece := markup.read(MEGABYTE)):
                    complete_rows = _ROW_END.split(piece)[:-1] if _FILLED.search(piece) else ()
                    rows += sum(1 for row in complete_rows if _FILLED.search(row))
                    check_rows(rows, most_rows)


def _beginning(package: zipfile.ZipFile, name: str) -> bytes:
    """Return the beginning of a part; nothing if it is missing or has a password."""
    if name not in package.namelist() or package.getinfo(name).flag_bits & 1:
        return b""
    with package.open(name) as part:
        return part.read(MEGABYTE)


def _sheets(file: str, lines: IO[bytes], counting: SizeCounter) -> Sheets:
    """Decode the JSON lines of `calamine_process.py`, whose docstring describes the format."""
    first = lines.readline()
    if not first:
        raise _damaged_error()
    sheet_list = json.loads(first)
    if isinstance(sheet_list, str):
        raise UnreadableFile(*_NO_SHEETS[sheet_list])
    check_sheets(len(sheet_list))
    rows: list[list[SheetRow]] = [[] for _ in sheet_list]
    rounding_notes: list[list[str]] = [[] for _ in sheet_list]
    rounded_rows: list[set[int]] = [set() for _ in sheet_list]
    shortened_cells: list[list[str]] = [[] for _ in sheet_list]
    marks = [SheetMarks() for _ in sheet_list]
    for line in lines:
        try:
            nth, number, cells = json.loads(line)
        except ValueError:
            raise _damaged_error() from None  # the process ended in the middle of a line
        if not number:  # row 0 has what is struck out, hidden or merged in sheet `nth`
            marks[nth] = _marks(rows[nth], *cells)
            continue
        counting.add(len(cells), len(line))
        for column, cell in enumerate(cells):
            if isinstance(cell, list) and len(cell) > 1:  # a number that is read as shown, rounded
                cells[column], stored_text, shown_text = cell
                says = f"ô {column_letters(column)}{number} lưu {stored_text}, đọc là {shown_text}"
                rounded_rows[nth].add(number)
                rounding_notes[nth].append(says.replace(".", ","))
            elif isinstance(cell, dict) and "rounded" in cell:
                cells[column] = cell["number"]
                shortened_cells[nth].append(
                    f"{column_letters(column)}{number} ({cell['shown']}: {cells[column]:.15g})"
                )
        rows[nth].append(SheetRow(number, tuple(map(_cell, cells))))
    sheets = tuple(
        Sheet(
            name,
            tuple(sheet_rows),
            hidden,
            marks=sheet_marks._replace(rounded_rows=frozenset(numbers)),
        )
        for (name, hidden), sheet_rows, sheet_marks, numbers in zip(
            sheet_list, rows, marks, rounded_rows, strict=True
        )
    )
    remarks = (
        _rounding_remark(sheet, notes)
        for sheet, notes in zip(sheets, rounding_notes, strict=True)
        if notes and not sheet.hidden
    )
    warnings = (
        _hidden_decimals_warning(sheet, cells)
        for sheet, cells in zip(sheets, shortened_cells, strict=True)
        if cells and not sheet.hidden
    )
    return Sheets(file, sheets, (*remarks, *warnings))


def _marks(rows: list[SheetRow], *marks: list[Any]) -> SheetMarks:
    """Return the marks of a sheet, as far as they concern its filled rows and columns."""
    struck, hidden_rows, hidden_columns, merged_ranges = marks
    cells = {row.number: row.cells or () for row in rows}
    numbers, width = [*cells], max(map(len, cells.values()), default=0)
    return SheetMarks(
        struck_rows=frozenset(
            row + 1
            for row, column in struck
            if any(x != "" for x in cells.get(row + 1, ())[column : column + 1])
        ),
        hidden_rows=frozenset(
            number
            for first, last in hidden_rows
            for number in numbers[bisect_left(numbers, first + 1) : bisect_right(numbers, last + 1)]
        ),
        hidden_columns=frozenset(
            column_index
            for first, last in hidden_columns
            for column_index in range(first, min(last + 1, width))
        ),
        merged=tuple(
            (column, first + 1, last + 1)
            for (first, column), (last, _) in merged_ranges
            if last > first
        ),
    )


def _rounding_remark(sheet: Sheet, cells: list[str]) -> str:
    rest = f"; và {len(cells) - _MOST_NAMED} ô khác" if len(cells) > _MOST_NAMED else ""
    return (
        f"trang «{sheet.name}», số được đọc như ô hiển thị: {'; '.join(cells[:_MOST_NAMED])}{rest}"
    )


def _hidden_decimals_warning(sheet: Sheet, cells: list[str]) -> str:
    """Return the warning about numbers whose format hides decimals that points can have."""
    cell_list = ", ".join(cells[:_MOST_NAMED]) + (", …" if len(cells) > _MOST_NAMED else "")
    return both(
        f"trang «{sheet.name}», ô hiển thị số đã làm tròn được đọc theo số đã gõ, hãy xem lại: "
        f"{cell_list}",
        f"Sheet «{sheet.name}»: These cells show a rounded number, and are read with all their "
        f"decimals: {cell_list}.",
    )


def _cell(raw_cell: Any) -> Cell:  # noqa: ANN401 — what JSON can hold
    """Return a cell; dates and times come as lists with one ISO text."""
    if isinstance(raw_cell, dict) and "runs" in raw_cell:
        return joined_runs(raw_cell["runs"])
    if isinstance(raw_cell, dict):
        number = PaddedNumber(raw_cell["number"])
        number.shown = raw_cell["shown"]
        return number
    if not isinstance(raw_cell, list):
        return raw_cell  # type: ignore[no-any-return]
    (text,) = raw_cell
    if "T" in text:
        moment = datetime.fromisoformat(text)
        return moment.date() if moment.time() == time() else moment
    return date.fromisoformat(text) if "-" in text else time.fromisoformat(text)

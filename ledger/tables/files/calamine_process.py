"""Read a workbook from standard input and write its rows as lines of JSON, as people see them.

A cell's "look" is what its raw value lacks: its number format, or a text to show instead.

This runs in a process of its own (see `workbooks.py`), because a damaged or malicious
workbook can take all memory, which ends the process that reads it. It imports nothing of the
ledger, so that it starts quickly.

The first line lists the sheets, or is a word for why there are none. Each further line is a row
that is not blank: the sheet's number, the row's number and its cells. Dates and times are lists
with one ISO text. A number that is shown rounded is a list: [value to use, stored, shown].
Text with raised or lowered parts is an object with its `runs`. A fraction that is shown with zeros
at its end, or with too few decimals, is an object with its `number` and what is `shown`.
After the rows of a sheet comes row 0, with what is struck out, hidden or merged in it.

Calamine gives no formats, and returns formulas without a value as empty text. So
these are read here: of .xlsx and .ods (ECMA-376, ODF), and with xlrd of .xls.
Merged cells are read only of .xlsx and .xls.
"""

import io
import json
import re
import resource
import sys
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date, time, timedelta
from decimal import ROUND_HALF_UP, Decimal
from functools import cache, partial
from itertools import pairwise, product
from typing import IO
from xml.etree.ElementTree import Element, iterparse
from zipfile import ZipFile

import xlrd
from python_calamine import (
    CalamineError,
    CalamineWorkbook,
    CellError,
    PasswordError,
    SheetTypeEnum,
    SheetVisibleEnum,
)
from xlrd.compdoc import CompDoc

_Look = tuple[str, str]
"""A cell's number format, and a text that replaces its value (such as 007); one is empty."""
_Looks = Iterator[tuple[int, int, _Look]]
"""Row, column and look of the cells of a sheet that have one, counted from 0."""

_STRUCK: _Look = ("struck", "struck")
"""Marks a cell that is struck out; it may have another look too."""
_HIDDEN_ROWS: _Look = ("hidden", "rows")
_HIDDEN_COLUMNS: _Look = ("hidden", "columns")
"""Mark a hidden range. They come with its first and last index instead of row and column."""
_RUNS = "runs"
"""Used as a look's format when its text is a JSON list of (text, vertical alignment) pieces."""
_OFF = frozenset({"0", "false"})

_UNCOMPUTED = "=…"
_ERROR = re.compile(r"#[A-Z][A-Z0-9/_]*[!?]|#N/A|Err:\d+")
_BUILT_IN = {
    9: "0%", 10: "0.00%", **dict.fromkeys((1, 3, 5, 6, 37, 38, 41, 42), "0"),
    **dict.fromkeys((2, 4, 7, 8, 39, 40, 43, 44), "0.00"),
}  # fmt: skip
"""Number formats that no workbook needs to declare, by id."""
_LITERAL = re.compile(r'"[^"]*"|[\\_*].|\[[^\]<>=]*\]')
_CODE_FORMAT = re.compile(r'(?:"[^"]*"|\\.)*0+(?:(?:-|"[^"]*"|\\.)+0+)*')
"""A format that writes a whole number as a code: 00000, "P"00 or 00-000."""
_LEAST_PLACES = 2
"""Points have two decimals, so a format with fewer would hide a part of them."""
_NOISE = Decimal("1e-9")
_ZIP = b"PK\x03\x04"


# Numbers


@cache
def _format(code: str, *, negative: bool = False) -> tuple[bool, int | None]:
    r"""Return whether a format is a percentage, and the decimals it rounds to (None if unsure).

    >>> _format("0.00%"), _format('0.0"%"'), _format(r"#,##0.00\%"), _format("0.00E+00")
    ((True, 2), (False, 1), (False, 2), (False, None))
    """
    sections = _LITERAL.sub("", code).split(";")
    section = sections[1] if negative and len(sections) > 1 else sections[0]
    decimals = re.fullmatch(r"[^\[.eE/]*?(?:0|\.([0#?]+))[^0#?,.eE/]*", section)
    return "%" in section, len(decimals[1] or "") if decimals else None


def _as_code(number: float, code: str) -> str | None:
    """Return an integer as a code format shows it; None for other formats, or if unchanged.

    >>> _as_code(9538, "00000"), _as_code(7, '"P"00'), _as_code(1234, "00-000"), _as_code(25, "00")
    ('09538', 'P07', '01-234', None)
    """
    if not (_CODE_FORMAT.fullmatch(code) and number >= 0 and number % 1 == 0):
        return None
    parts = re.findall(r'"([^"]*)"|\\(.)|(-)|0', code)
    places = [*map("".join, parts)]
    digits = f"{number:0{places.count('')}.0f}"
    # The first 0 of the format takes any surplus digits.
    first_width = len(digits) - places.count("") + 1
    filling = iter([digits[:first_width], *digits[first_width:]])
    code_text = "".join(literal or next(filling) for literal in places)
    return None if code_text == f"{number:.0f}" else code_text


def _round_half_up(number: Decimal, places: int) -> Decimal:
    if -int(number.as_tuple().exponent) <= places:
        return number
    return number.quantize(Decimal(1).scaleb(-places), ROUND_HALF_UP) + 0


def _encode_cell(cell: object, look: _Look | None) -> object:
    """Return a cell in the JSON form that the module's docstring describes."""
    if isinstance(cell, CellError):  # the readers of cells know no translated error names
        return cell.value if _ERROR.fullmatch(cell.value) else "#N/A"
    code, text = look or ("", "")
    if text:
        return {_RUNS: json.loads(text)} if code == _RUNS else text
    if isinstance(cell, date | time):
        return [cell.isoformat()]
    if not code or isinstance(cell, bool) or not isinstance(cell, int | float):
        return str(cell) if isinstance(cell, timedelta) else cell
    return _as_code(cell, code) or _encode_number(cell, code)


def _encode_number(cell: float, code: str) -> object:
    """Return the JSON form of a number that has the number format `code`."""
    is_percentage, places = _format(code, negative=cell < 0)
    stored_number = Decimal(f"{cell * 100:.10g}" if is_percentage else f"{cell:.15g}")
    shown_number = stored_number if places is None else _round_half_up(stored_number, places)
    hides_decimals = (places or 0) < _LEAST_PLACES  # then the stored number counts, not the shown
    if "%" in code and hides_decimals:
        return _as_percentage(stored_number)
    is_rounded = abs(shown_number - stored_number) > _NOISE
    if "%" in code:
        text = _as_percentage(shown_number)
        return [text, f"{stored_number:f}%", f"{shown_number:f}%"] if is_rounded else text
    if hides_decimals:
        with_shown_text = {"number": cell, "shown": f"{shown_number:f}", "rounded": True}
        return with_shown_text if is_rounded else cell
    number = cell if shown_number == stored_number else float(shown_number)
    if is_rounded:
        return [number, f"{stored_number:f}", f"{shown_number:f}"]
    if shown_number % 1 and (padded_text := f"{shown_number:.{places}f}").endswith("0"):
        return {"number": number, "shown": padded_text}  # 1.10 may be a code, distinct from 1.1
    return number


def _as_percentage(number: Decimal) -> str:
    """Return a percentage as text, padding three decimals so they do not look like thousands."""
    text = f"{number:f}"
    return f"{text}0%" if re.search(r"\.\d{3}$", text) else f"{text}%"


def _significant_looks(formats: Mapping[int, str], format_ids: Iterable[int]) -> dict[int, _Look]:
    """Return the number formats that can change how a number reads, by cell style index."""
    codes = (formats.get(format_id) or _BUILT_IN.get(format_id, "") for format_id in format_ids)
    return {
        style: (code, "")
        for style, code in enumerate(codes)
        if "%" in code or {_format(code)[1], _format(code, negative=True)[1]} != {None}
    }


# Packages of XML


def _local(name: str) -> str:
    """Return a name without its namespace, which differs in Strict OOXML."""
    return name.rpartition("}")[2]


def _attributes(element: Element) -> dict[str, str]:
    return {_local(name): value for name, value in element.attrib.items()}


def _part(package: ZipFile, name: str) -> str | None:
    """Return the actual name of a zip member, or None; programs differ in case and slashes."""
    names = package.namelist()
    return next((n for n in names if n.replace("\\", "/").lower() == name.lower()), None)


def _elements(package: ZipFile, name: str, *tags: str) -> Iterator[tuple[str, Element]]:
    """Yield some elements of a part, each when it is complete; it is emptied afterwards."""
    if part := _part(package, name):
        with package.open(part) as content:
            yield from _parse_elements(content, *tags)


def _parse_elements(markup: IO[bytes], *tags: str) -> Iterator[tuple[str, Element]]:
    for _, element in iterparse(markup):  # noqa: S314 — memory and time are capped
        if (tag := _local(element.tag)) in tags:
            yield tag, element
            element.clear()


def _targets(package: ZipFile, book: str) -> dict[str, str]:
    """Return the parts that a workbook refers to, by the id of the reference."""
    return {
        link.get("Id", ""): f"xl/{link.get('Target', '').lstrip('/').removeprefix('xl/')}"
        for _, link in _elements(package, f"xl/_rels/{book}.rels", "Relationship")
    }


def _xlsx_styles(package: ZipFile) -> tuple[dict[int, _Look], set[int]]:
    """Return the significant number formats by style index, and the styles that strike out."""
    formats: dict[int, str] = {}
    format_ids: list[int] = []
    fonts: set[int] = set()
    struck: set[int] = set()
    for tag, section in _elements(package, "xl/styles.xml", "numFmts", "fonts", "cellXfs"):
        ids = [int(entry.get("numFmtId") or 0) for entry in section]
        if tag == "fonts":
            parts = ((index, part) for index, font in enumerate(section) for part in font)
            fonts = {
                index
                for index, part in parts
                if _local(part.tag) == "strike" and part.get("val") not in _OFF
            }
        elif tag == "cellXfs":
            format_ids = ids
            struck = {
                index
                for index, style in enumerate(section)
                if int(style.get("fontId") or 0) in fonts
            }
        else:
            formats = dict(
                zip(ids, (entry.get("formatCode", "") for entry in section), strict=True)
            )
    return _significant_looks(formats, format_ids), struck


def _xlsx_looks(package: ZipFile) -> dict[str, _Looks]:
    """Return the looks of the cells of an .xlsx, by sheet name."""
    looks, struck = _xlsx_styles(package)
    targets = _targets(package, "workbook.xml")
    texts = enumerate(_elements(package, "xl/sharedStrings.xml", "si"))
    shifted_texts = {
        str(index): look for index, (_, text) in texts if (look := _xlsx_shifted(text))
    }
    # XlsxWriter stores 0 for each formula, and asks whoever opens the file to compute them all.
    settings = _elements(package, "xl/workbook.xml", "calcPr")
    is_uncomputed = any(setting.get("fullCalcOnLoad", "0") not in _OFF for _, setting in settings)
    look_of = partial(_xlsx_look, looks, shifted_texts, {"", "0"} if is_uncomputed else {""})
    has_styles = bool(looks or struck or shifted_texts)
    sheets = (_attributes(sheet) for _, sheet in _elements(package, "xl/workbook.xml", "sheet"))
    return {
        sheet["name"]: _xlsx_sheet(
            package, targets.get(sheet.get("id", ""), ""), look_of, struck, has_styles=has_styles
        )
        for sheet in sheets
    }


def _xlsx_shifted(text: Element) -> _Look | None:
    """Return the look of a text of which a part is raised or lowered."""
    runs = [
        (run.findtext("{*}t", ""), "".join(a.get("val", "") for a in run.findall("*/{*}vertAlign")))
        for run in text.findall("{*}r")
    ]
    if not any(alignment.endswith("script") for _, alignment in runs):
        return None
    return _RUNS, json.dumps([(text.findtext("{*}t", ""), ""), *runs])


# Signs of a look in a sheet's XML: raised or lowered text, a formula, something hidden.
_NOT_PLAIN = re.compile(rb"""vertAlign|[<:]f[\s/>]|hidden=["'][1t]""")
_EMPTY_ROWS = re.compile(
    rb"""(?:<row r="(?![^<>]*hidden=["'][1t])[^<>]*+"""
    rb"(?:(?<=/)>|>(?:<c [^<>]*+(?<=/)>)*+</row>)){1,999}(?=<row r=|</sheetData>)"
)
"""Numbered, visible rows with only formats. A whole column may have one, down to row 1,048,576."""


def _xlsx_sheet(
    package: ZipFile,
    name: str,
    look_of: Callable[[Element], _Look | None],
    struck: Collection[int],
    *,
    has_styles: bool,
) -> _Looks:
    """Yield the looks of one sheet; skip the XML parsing if a quick search shows it has none."""
    part = _part(package, name)
    markup = _EMPTY_ROWS.sub(b"", package.read(part)) if part else b""
    if not (markup and (has_styles or _NOT_PLAIN.search(markup))):
        return
    row = 0
    for tag, cells in _parse_elements(io.BytesIO(markup), "col", "row"):
        hidden = cells.get("hidden", "0") not in _OFF
        if tag == "col":
            if hidden:
                yield int(cells.get("min", 0)) - 1, int(cells.get("max", 0)) - 1, _HIDDEN_COLUMNS
            continue
        row, column = int(cells.get("r") or row + 1), 0
        if hidden:
            yield row - 1, row - 1, _HIDDEN_ROWS
        for cell in cells:
            if place := cell.get("r"):
                letters = place.rstrip("0123456789")
                row = int(place[len(letters) :])
                column = _column(letters)
            if look := look_of(cell):
                yield row - 1, column, look
            if int(cell.get("s") or 0) in struck:
                yield row - 1, column, _STRUCK
            column += 1


def _xlsx_look(
    looks: Mapping[int, _Look],
    shifted_texts: Mapping[str, _Look],
    no_results: set[str],
    cell: Element,
) -> _Look | None:
    """Return the look of a cell; `no_results` are what is stored for a formula never computed."""
    children = {_local(child.tag): child.text for child in cell}
    kind, value = cell.get("t"), children.get("v") or ""
    if kind == "s":  # the value is an index into the shared strings
        return shifted_texts.get(value)
    if "is" in children:  # an inline string
        return _xlsx_shifted(cell.findall("{*}is")[0])
    is_formula = "f" in children
    has_text_result = kind == "str" and "v" in children
    if is_formula and value in no_results and not has_text_result:
        return "", _UNCOMPUTED
    return looks.get(int(cell.get("s") or 0)) if value else None


@cache
def _column(letters: str) -> int:
    """Return the number of a column, counted from 0.

    >>> _column("A"), _column("AB")
    (0, 27)
    """
    number = 0
    for letter in letters.upper():
        number = number * 26 + ord(letter) - ord("A") + 1
    return number - 1


def _ods_looks(package: ZipFile) -> dict[str, _Looks]:
    sheets: dict[str, _Looks] = {}
    looks: list[tuple[int, int, _Look]] = []
    struck: set[str] = set()
    shifts: dict[str, str] = {}
    counts = {"row": 0, "column": 0}
    tags = ("style", "table", "table-column", "table-row")
    for tag, element in _elements(package, "content.xml", *tags):
        attributes = _attributes(element)
        if tag == "style":
            if any(
                _attributes(child).get("text-line-through-style", "none") != "none"
                for child in element
            ):
                struck.add(attributes.get("name", ""))
            height = "".join(_attributes(child).get("text-position", "") for child in element)
            if height and not height.startswith("0"):
                is_lowered = height.startswith(("-", "sub"))
                shifts[attributes.get("name", "")] = "subscript" if is_lowered else "superscript"
        elif tag == "table":
            sheets[attributes.get("name", "")] = iter(looks)
            looks = []
            counts = dict.fromkeys(counts, 0)
        else:
            kind = tag.removeprefix("table-")
            span = range(
                counts[kind], counts[kind] + int(attributes.get(f"number-{kind}s-repeated", 1))
            )
            if attributes.get("visibility", "visible") != "visible":
                looks.append(
                    (span.start, span.stop - 1, _HIDDEN_ROWS if kind == "row" else _HIDDEN_COLUMNS)
                )
            looks += _ods_cells(element, span, struck, shifts)
            counts[kind] = span.stop
    return sheets


def _ods_cells(
    cells: Element, rows: range, struck: Collection[str], shifts: Mapping[str, str]
) -> _Looks:
    column = 0
    for cell in cells:
        attributes = _attributes(cell)
        after = column + int(attributes.get("number-columns-repeated", 1))
        is_struck = len(cell) and attributes.get("style-name") in struck
        cell_look = (_ods_shifted(cell, shifts) if shifts else None) or _ods_look(cell)
        for look in filter(None, (cell_look, _STRUCK if is_struck else None)):
            yield from ((r, c, look) for r, c in product(rows, range(column, after)))
        column = after


def _ods_shifted(cell: Element, shifts: Mapping[str, str]) -> _Look | None:
    """Return the look of a cell with superscript or subscript text; None for other cells."""
    runs = []
    for index, line in enumerate(cell.findall("{*}p")):
        line_break = "\n" if index else ""
        runs.append((line_break + (line.text or ""), ""))
        for span in line:
            shift = shifts.get(_attributes(span).get("style-name", ""), "")
            runs += ("".join(span.itertext()) or " ", shift), (span.tail or "", "")
    if not any(shift for _, shift in runs):
        return None
    return _RUNS, json.dumps([(text, shift) for text, shift in runs if text])


_ODS_CODE = re.compile(r"0\d+|[A-Za-z]+[-.]?\d+|\d+(?:-\d+)+")


def _ods_look(cell: Element) -> _Look | None:
    """Return the look of a cell; the text that it shows is stored with it and tells its format."""
    kinds = {value for name, value in cell.attrib.items() if _local(name) == "value-type"}
    lines = ["".join(child.itertext()) for child in cell if _local(child.tag) == "p"]
    attributes = _attributes(cell)
    text = "".join(lines).strip()
    if "formula" in attributes and _ERROR.fullmatch(text):
        return "", text  # an error that is stored as the number 0, which calamine would return
    if (
        "formula" in attributes
        and not lines
        and not any(name.endswith("value") for name in attributes)
    ):
        return "", _UNCOMPUTED
    if "value" not in attributes:
        return None
    if "float" in kinds and _ODS_CODE.fullmatch(text):
        digits = re.sub(r"\D", "", text)
        if Decimal(digits) == Decimal(attributes["value"]):
            return "", text
    number_format = _infer_format(text, attributes["value"], is_percentage="percentage" in kinds)
    return (number_format, "") if number_format else None


def _infer_format(text: str, stored_value: str, *, is_percentage: bool) -> str | None:
    """Return a number format, such as 0.00%, that shows a value as `text`; None if none matters."""
    literal_sign = '"%"' if text.endswith("%") else ""  # quoted, it does not multiply by 100
    sign = "%" if is_percentage else literal_sign
    if decimals := re.search(r"[.,](\d+)\D*$", text):
        places = len(decimals[1])
        number = abs(Decimal(stored_value)) * (100 if is_percentage else 1)
        shown_number = Decimal(re.sub(r"\D", "", text)).scaleb(-places)
        # They differ if the mark only separates thousands.
        if _round_half_up(Decimal(f"{number:.15g}"), places) == shown_number:
            return f"0.{'0' * places}{sign}"
    hides_decimals = re.fullmatch(r"-?\d+", text) and "." in stored_value
    return f"0{sign}" if sign or hides_decimals else None


# Formats of .xls

_ESCAPEMENTS = {1: "superscript", 2: "subscript"}


def _open_xls(raw: bytes, **options: bool) -> xlrd.Book:
    return xlrd.open_workbook(
        file_contents=raw, logfile=io.StringIO(), ignore_workbook_corruption=True, **options
    )


def _xls_looks(raw: bytes) -> dict[str, _Looks]:
    book = _open_xls(raw, formatting_info=True, ragged_rows=True)
    formats = {key: definition.format_str for key, definition in book.format_map.items()}
    looks = _significant_looks(formats, (style.format_key for style in book.xf_list))
    return {sheet.name: _xls_sheet(book, sheet, looks) for sheet in book.sheets()}


def _xls_sheet(book: xlrd.Book, sheet: xlrd.sheet.Sheet, looks: Mapping[int, _Look]) -> _Looks:
    yield from ((n, n, _HIDDEN_ROWS) for n, row in sheet.rowinfo_map.items() if row.hidden)
    yield from ((n, n, _HIDDEN_COLUMNS) for n, column in sheet.colinfo_map.items() if column.hidden)
    struck = {n for n, font in enumerate(book.font_list) if font.struck_out}
    for row, cells in enumerate(sheet.get_rows()):
        for column, cell in enumerate(cells):
            if cell.ctype in {xlrd.XL_CELL_EMPTY, xlrd.XL_CELL_BLANK}:
                continue
            font = book.xf_list[cell.xf_index].font_index
            if font in struck:
                yield row, column, _STRUCK
            if changes := sheet.rich_text_runlist_map.get((row, column)):
                if look := _xls_shifted(book, cell.value, [(0, font), *changes]):
                    yield row, column, look
            elif cell.xf_index in looks:
                yield row, column, looks[cell.xf_index]


def _xls_shifted(book: xlrd.Book, text: str, fonts: Sequence[tuple[int, int]]) -> _Look | None:
    """Return the look of a text with a raised or lowered part; `fonts` begin at these offsets."""
    runs = [
        (text[start:end], _ESCAPEMENTS.get(book.font_list[font].escapement, ""))
        for (start, font), (end, _) in pairwise([*fonts, (len(text), 0)])
        if start < end
    ]
    return (_RUNS, json.dumps(runs)) if any(shift for _, shift in runs) else None


# The whole workbook


def _refusal(raw: bytes) -> str | None:
    """Return why an OLE file (the container of .xls) has no readable sheets; None if it has."""
    streams = {entry.name.lower() for entry in CompDoc(raw, logfile=io.StringIO()).dirlist}
    if "encryptedpackage" in streams:
        return "password"
    if streams.isdisjoint({"workbook", "book"}):
        return "word" if "worddocument" in streams else "other"
    try:
        _open_xls(raw, on_demand=True)
    except xlrd.XLRDError as error:
        if "encrypted" not in str(error):
            raise
        return "password"
    return None


def _looks(raw: bytes) -> Mapping[str, _Looks]:
    """Return the looks of each sheet by its name. The first bytes say what kind of file it is."""
    if not raw.startswith(_ZIP):
        return _xls_looks(raw)
    package = ZipFile(io.BytesIO(raw))
    return _ods_looks(package) if _is_ods(raw) else _xlsx_looks(package)


def _is_ods(raw: bytes) -> bool:
    return raw.startswith(_ZIP) and bool(_part(ZipFile(io.BytesIO(raw)), "content.xml"))


def _without_dimensions(raw: bytes) -> io.BytesIO:
    """Return an .xlsx without its used ranges; the library refuses one of whole rows, as 1:8."""
    with ZipFile(io.BytesIO(raw)) as package, ZipFile(out := io.BytesIO(), "w") as copy:
        for name in package.namelist():
            copy.writestr(name, re.sub(rb"<dimension [^<>]*/>", b"", package.read(name), count=1))
    return io.BytesIO(out.getvalue())


def main(memory: int, seconds: int) -> None:
    """Read the workbook within these limits of memory in bytes and processor time."""
    resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
    resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds))
    raw = sys.stdin.buffer.read()
    if not raw.startswith(_ZIP) and (refusal := _refusal(raw)):
        _write_line(refusal)
        return
    try:
        book = CalamineWorkbook.from_filelike(io.BytesIO(raw))
    except PasswordError:
        _write_line("password")
        return
    worksheets = [s for s in book.sheets_metadata if s.typ is SheetTypeEnum.WorkSheet]
    _write_line([(s.name, s.visible is not SheetVisibleEnum.Visible) for s in worksheets])
    looks = _looks(raw)
    has_merges = not _is_ods(raw)  # the library refuses to read those of an .ods
    for nth, metadata in enumerate(worksheets):
        try:
            sheet = book.get_sheet_by_name(metadata.name, load_merged_cells=has_merges)
        except CalamineError:
            book = CalamineWorkbook.from_filelike(_without_dimensions(raw))
            sheet = book.get_sheet_by_name(metadata.name, load_merged_cells=has_merges)
        rows = sheet.to_python(skip_empty_area=True, preserve_errors=True) if sheet.start else []
        marks = _write_sheet(nth, rows, *(sheet.start or (0, 0)), looks[metadata.name])
        _write_line([nth, 0, [*marks, sheet.merged_cell_ranges if has_merges else []]])


def _write_sheet(
    nth: int, rows: Sequence[Sequence[object]], first_row: int, first_column: int, looks: _Looks
) -> list[list[tuple[int, int]]]:
    """Write a sheet; return its struck cells, and the spans of its hidden rows and columns.

    Cells without a value may lie outside the rows that the library found.
    """
    marks: dict[_Look, list[tuple[int, int]]] = {_STRUCK: [], _HIDDEN_ROWS: [], _HIDDEN_COLUMNS: []}
    by_row: dict[int, dict[int, _Look]] = defaultdict(dict)
    for row, column, look in looks:
        if look in marks:
            marks[look].append((row, column))
        else:
            by_row[row][column] = look
    data_rows = range(first_row, first_row + len(rows))
    for row in sorted({*data_rows, *by_row}):
        cells = [*[""] * first_column, *rows[row - first_row]] if row in data_rows else []
        row_looks = by_row.get(row, {})
        cells += [""] * (max(row_looks, default=0) + 1 - len(cells))
        cells = [_encode_cell(cell, row_looks.get(n)) for n, cell in enumerate(cells)]
        while cells and (cells[-1] == "" or cells[-1] is None):
            cells.pop()
        if cells:
            _write_line([nth, row + 1, cells])
    return [*marks.values()]


def _write_line(line: object) -> None:
    sys.stdout.write(json.dumps(line, ensure_ascii=False) + "\n")


if __name__ == "__main__":
    sys.stdin.reconfigure(encoding="utf-8")  # type: ignore[union-attr]
    sys.stdout.reconfigure(encoding="utf-8")  # type: ignore[union-attr]
    main(int(sys.argv[1]), int(sys.argv[2]))

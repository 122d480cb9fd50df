"""Read the tables of a Word file (bảng trong tệp Word) as sheets.

Terms: a "paper" is an official document; "stationery" is its letterhead and signature block,
which are often typed as tables; a "run" is a piece of text in one format.

Each table is a sheet, with the paragraphs and the letterhead above it as its title rows. A table
that only continues the one before it stays on that sheet. Text is read as Word shows it: with
automatic numbers, styles and chosen entries, and without tracked deletions. A paper without a
table of data gets one from the lists in its prose.

The standard library parses the markup, because python-docx would load every picture, repeat merged
cells and give no automatic numbers.
"""

import io
import posixpath
import time
import zipfile
import zlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, groupby, takewhile
from typing import NamedTuple
from unicodedata import normalize
from xml.etree.ElementTree import Element, SubElement, TreeBuilder
from xml.parsers.expat import ExpatError, ParserCreate

from ledger.kernel import patterns as re
from ledger.tables.files.limits import MEGABYTE, SizeCounter, check_sheets
from ledger.tables.files.note_marks import joined_runs
from ledger.tables.files.sheets import Sheet, SheetMarks, SheetRow, Sheets
from ledger.tables.headings import (
    is_figure,
    is_row_number,
    is_signature_row,
    is_stationery,
    normalised_text,
)
from ledger.tables.paper_head import paper_head
from ledger.tables.prose_lists.prose import ProseTable, prose_table
from ledger.text.unreadable import UnreadableFile

MOST_MARKUP = 16 * MEGABYTE
"""The size limit of one unpacked XML part; parsed, it takes some ten times that in memory."""
MOST_TAGS = 1_000_000
"""Tags and attributes of one part together; each becomes an object, however short it is."""
SECONDS = 10
"""The most processor time for the text. Each paragraph is looked up in all of its list's levels."""

_MOST_BASES = 20
"""How far a chain of styles that are based on each other is followed."""
_MOST_COLUMNS = 64
"""Word allows 63."""
_LETTERHEAD_ROWS = 3
_LIST = "pPr/numPr/numId"
_OFF = frozenset({"0", "false", "off"})
_NOT_SHOWN = frozenset({"del", "moveFrom", "Fallback", "pPr", "rPr", "tcPr"})
_SIGNS = {"tab": " ", "ptab": " ", "br": "\n", "cr": "\n", "noBreakHyphen": "-", "sym": "□"}
_EQUATION_PREFIXES = {"num": "(", "den": "/(", "sup": "(", "sub": "(", "deg": "("}
"""The parts of an equation that stand above or below the line, and what is read before each."""
_NOTES = ("footnoteReference", "endnoteReference")
_LEAST_SHIFT = 3
"""In half points. Text converted from PDF is often off its line by one or two, unseen."""
_MOTTO = re.compile(r"CỘNG H(?:ÒA|OÀ) XÃ HỘI |ĐẢNG CỘNG SẢN VIỆT NAM|Độc lập ?[-–] ?Tự do")
_PLACE_AND_DAY = re.compile(
    # «à-ỹ» includes Đ, so a repeated word `[A-ZĐ][a-zà-ỹ]*` would take exponential time on «ĐĐĐ…».
    r"(?:TP\.? ?|Thành phố |Thị xã |Thị trấn )?[A-ZĐ](?:[A-Za-zà-ỹ]| [A-ZĐ])*(?: \d\d?)? ?"
    r", ngày .*20\d\d"
)
_BELOW_LETTERHEAD = re.compile(
    r"(?i)(?:quyết định|thông báo|biên bản|báo cáo|tờ trình|nghị quyết|kế hoạch|bảng|phiếu"
    r"|danh sách|kết quả|tổng hợp|phụ lục|kính gửi|căn cứ|(?:tên )?đơn vị)\b"
)
_LETTERHEAD_LINES = 10
_HAS_ANNEX = "tệp có cả danh sách đơn vị và một bảng khác; mỗi lần gửi chỉ ghi một trong hai"
_ROMAN = ("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX")


class _Row(NamedTuple):
    """A paragraph or a table's row; in `merged_columns` it is merged with the row above."""

    cells: Sequence[str]
    struck: bool = False
    hidden: bool = False
    merged_columns: Sequence[int] = ()
    is_paragraph: bool = False
    place: str = ""
    is_bulleted: bool = False
    is_stationery: bool = False


class _Run(NamedTuple):
    """A piece of text in one format; `position` is its height above the line in half points."""

    text: str
    alignment: str = ""
    position: float = 0
    struck: bool = False
    hidden: bool = False
    is_note: bool = False


def main_part(package: zipfile.ZipFile) -> str | None:
    """Return the name of the part with the text, if there is one; programs name it differently."""
    name = _related_part(package, "", "officeDocument", "word/document.xml")
    return name if name in package.namelist() else None


def _related_part(package: zipfile.ZipFile, source: str, kind: str, usual: str) -> str:
    """Return the name of the part of some kind that a part, or the package, refers to."""
    folder, name = posixpath.split(source)
    for link in _part(package, posixpath.join(folder, "_rels", f"{name}.rels")):
        if link.get("Type", "").endswith(f"/{kind}"):
            return posixpath.normpath(posixpath.join(folder, link.get("Target", ""))).lstrip("/")
    return usual


def read_word(file: str, raw: bytes, document: str, most_rows: int) -> Sheets:
    """Return the tables of a .docx as sheets; `document` names its main XML part.

    Raises UnreadableFile if it is damaged or too large, or has no table and does not look
    like an official document.
    """
    try:
        with zipfile.ZipFile(io.BytesIO(raw)) as package:
            body = _part(package, document)
            numbering, styles = (
                _part(package, _related_part(package, document, kind, f"word/{kind}.xml"))
                for kind in ("numbering", "styles")
            )
        parts = _rows_by_sheet(
            body, _TextReader(numbering, styles), SizeCounter(most_rows=most_rows)
        )
    except (
        zipfile.BadZipFile, zlib.error, EOFError, NotImplementedError, RecursionError,
        LookupError, OSError,
    ):  # fmt: skip
        raise _damaged_error() from None
    parts[0] = [*_with_letterhead(parts[0])]
    return _sheets_of_tables_and_prose(file, parts)


def _sheets_of_tables_and_prose(file: str, parts: Sequence[Sequence[_Row]]) -> Sheets:
    """Make a sheet of each part's rows; add one for lists in the opening prose if they are data."""
    rows = [*takewhile(lambda row: row.is_paragraph or row.is_stationery, parts[0])]
    prose_sheet = _prose_sheet(rows)
    has_tables = any(not (row.is_paragraph or row.is_stationery) for row in parts[0])
    texts = {
        index: ("- " if row.is_bulleted else "") + normalize("NFC", row.cells[0])
        for index, row in enumerate(rows)
        if row.is_paragraph
    }
    head = paper_head(prose_sheet)
    table = prose_table(texts, head)
    if has_tables:
        sheets = tuple(_sheet(f"Bảng {n}", rows) for n, rows in enumerate(parts, start=1))
        # A decision may list a cluster's units in its prose, and have the criteria as an annex.
        has_unit_table = any(map(_has_unit_heading, chain(*parts)))
        if table and table.rows and table.list_kind == "units" and not has_unit_table:
            unit_list = _sheet_with_lists(rows, table)
            return Sheets(file, (unit_list, *sheets), (*table.remarks, _HAS_ANNEX))
        return Sheets(file, sheets)
    if table:
        return Sheets(file, (_sheet_with_lists(rows, table),), tuple(table.remarks))
    if not (head.paper or head.issuer or any(row.is_stationery for row in rows)):
        accepts = "gửi tệp có bảng gõ trong Word hoặc Excel; ảnh chụp bảng thì không đọc được"
        raise UnreadableFile("là văn bản Word không có bảng nào", accepts)
    return Sheets(file, (prose_sheet,))


def _has_unit_heading(row: _Row) -> bool:
    cells = () if row.is_paragraph or row.is_stationery else map(normalised_text, row.cells)
    return any(
        re.match("(?:ten |cac )?(?:don vi|thanh vien|co quan|truong)(?! tinh)", cell)
        for cell in cells
    )


def _sheet_with_lists(rows: Sequence[_Row], table: ProseTable) -> Sheet:
    """Return a paper's letterhead and text, and below them the table of its lists."""
    first = next(index for index, row in enumerate(rows) if row.is_paragraph)
    text = (
        row
        for index, row in enumerate(rows)
        if index < first or (row.is_paragraph and index not in table.items)
    )
    list_rows = (_Row(cells, rows[index].struck, rows[index].hidden) for index, cells in table.rows)
    return _prose_sheet([*text, _Row(table.header), *list_rows], table)


def _prose_sheet(rows: Sequence[_Row], table: ProseTable | None = None) -> Sheet:
    sheet = _sheet("Lời văn", rows)
    subject, prose = (table.list_kind, table.prose) if table else (None, None)
    return replace(sheet, marks=sheet.marks._replace(is_prose=True, listed=subject, prose=prose))


def _with_letterhead(rows: Sequence[_Row]) -> Sequence[_Row]:
    """Convert a letterhead typed as paragraphs into the two-column table that it imitates.

    Its two columns may be typed side by side, or one below the other.
    """
    top = takewhile(lambda row: row.is_paragraph, rows[:_LETTERHEAD_LINES])
    lines = (" ".join(normalize("NFC", row.cells[0][:300]).split()) for row in top)
    split = [*map(_columns, takewhile(lambda line: not _BELOW_LETTERHEAD.match(line), lines))]
    if not (end := max((n for n, (_, right) in enumerate(split, 1) if right), default=0)):
        return rows
    left, right = ([*filter(None, column)] for column in zip(*split[:end], strict=True))
    issuer = [*takewhile(lambda line: not re.match(r"(?i)số\b", line), left)]
    table = [("\n".join(issuer), "\n".join(right)), ("\n".join(left[len(issuer) :]), "")]
    return [*(_Row(cells, is_stationery=True) for cells in table if any(cells)), *rows[end:]]


def _columns(line: str) -> tuple[str, str]:
    """Return a letterhead's line as its left part, and the motto or dateline on its right."""
    for word in re.finditer(r"\S+", line):
        left, right = line[: word.start()].rstrip(), line[word.start() :]
        may_be_place = not word[0].isupper() or word[0].startswith("TP")
        if _MOTTO.match(right) or (may_be_place and _PLACE_AND_DAY.fullmatch(right)):
            return left, right
    return line, ""


def _damaged_error() -> UnreadableFile:
    says = "không đọc được: văn bản Word bị hỏng"
    return UnreadableFile(says, "mở bằng Word rồi lưu lại thành .docx")


def _too_long_error() -> UnreadableFile:
    return UnreadableFile("là văn bản Word quá dài", "chép riêng bảng cần nạp sang một tệp mới")


def _part(package: zipfile.ZipFile, name: str) -> Element:
    """Return a part as a tree without namespaces, which differ between ordinary and Strict files.

    They are not even resolved: the parser would copy a namespace of any length into every name.
    """
    if name not in package.namelist():
        return Element("missing")
    with package.open(name) as part:
        markup = part.read(MOST_MARKUP + 1)
    if len(markup) > MOST_MARKUP or markup.count(b"<") + markup.count(b"=") > MOST_TAGS:
        raise _too_long_error()
    tree = TreeBuilder()
    parser = ParserCreate()

    def start(tag: str, attributes: dict[str, str]) -> None:
        tree.start(_local(tag), {_local(key): value for key, value in attributes.items()})

    def doctype(*_: object) -> None:
        """Refuse entities: Word never declares any, and they can expand without limit."""
        raise _damaged_error()

    parser.StartElementHandler, parser.StartDoctypeDeclHandler = start, doctype
    parser.EndElementHandler = lambda tag: tree.end(_local(tag))
    parser.CharacterDataHandler, parser.buffer_text = tree.data, True
    try:
        parser.Parse(markup, True)  # noqa: FBT003 — takes no keywords
    except ExpatError, LookupError, ValueError:  # also a code page that the parser does not know
        raise _damaged_error() from None
    return tree.close()


def _local(name: str) -> str:
    return name.rpartition(":")[2]


def _value(element: Element | None, path: str, default: str = "") -> str:
    """Return the `val` attribute at `path`: "on" if it has none, `default` if nothing is there."""
    setting = None if element is None else element.find(path)
    return default if setting is None else setting.get("val", "on")


def _count(element: Element | None, path: str, default: int) -> int:
    """Return the number at `path`, or `default` if it is missing or not of one to four digits."""
    value = _value(element, path)
    return int(value) if re.fullmatch(r"[0-9]{1,4}", value) else default


def _children(element: Element, *tags: str) -> Iterator[Element]:
    """Yield the nearest elements of some kinds, also from within content controls."""
    for child in element:
        if child.tag in tags:
            yield child
        elif child.tag not in _NOT_SHOWN:
            yield from _children(child, *tags)


def _runs(element: Element) -> Iterator[Element]:
    """Yield a paragraph's runs, with brackets that keep the digits of an equation apart."""
    for child in _children(element, "r", *_EQUATION_PREFIXES):
        if child.tag == "r":
            yield child
            continue
        before, after = Element("r"), Element("r")
        SubElement(before, "t").text, SubElement(after, "t").text = (
            _EQUATION_PREFIXES[child.tag],
            ")",
        )
        yield from (before, *_runs(child), after)


def _nearest_value(formats: Sequence[Element], path: str, default: str = "") -> str:
    return next(filter(None, (_value(source, path) for source in formats)), default)


def _selected_entry(field: Element) -> str:
    """Return the entry that a drop-down form field shows."""
    entries = field.findall("listEntry")
    index = _count(field, "result", _count(field, "default", 0))
    return "".join(entry.get("val", "") for entry in entries[index : index + 1])


def _without_hidden(runs: Sequence[_Run]) -> Sequence[_Run]:
    """Return a paragraph's visible runs; if all are hidden, keep them so a person can be asked."""
    visible = [run for run in runs if not run.hidden]
    return visible if any(run.text.strip() for run in visible) else runs


def _visible_text(runs: Sequence[_Run]) -> str:
    """Return a paragraph's text. Hidden or struck digits never join those beside them."""
    has_note = any(run.is_note for run in runs)
    runs = _without_hidden(runs)
    if is_figure(
        "".join(run.text for run in runs if not (run.struck or "script" in run.alignment))
    ):
        runs = [run for run in runs if not run.struck]
    line = min((run.position for run in runs if run.text.strip()), key=abs, default=0)
    text = joined_runs(
        (run.text, run.alignment)
        if abs(run.position - line) < _LEAST_SHIFT
        else (run.text, "superscript" if run.position > line else "subscript")
        for run in runs
    )
    return f"{text.rstrip()}*" if has_note and is_figure(text) else text


class _TextReader:
    """Reads paragraphs in their order, and counts those that Word numbers by itself."""

    def __init__(self, numbering: Element, styles: Element) -> None:
        self._styles = {style.get("styleId"): style for style in styles.findall("style")}
        self._kinds = {kind.get("abstractNumId"): kind for kind in numbering.findall("abstractNum")}
        self._lists = {entry.get("numId"): entry for entry in numbering.findall("num")}
        self._counts: dict[str, dict[int, int]] = {}
        self._started_levels: set[tuple[str, int]] = set()
        self._default_styles = {
            style.get("type"): style.get("styleId", "")
            for style in styles.findall("style")
            if style.get("default", "0") not in _OFF
        }
        self._deadline = time.thread_time() + SECONDS

    def read(self, element: Element, table: Sequence[Element], met: list[_Run]) -> str:
        """Return the text of a paragraph or cell under a table's formats; add its runs to `met`."""
        if element.tag != "p":
            return "\n".join(self.read(p, table, met) for p in _children(element, "p")).strip()
        styles = self.styles(
            _value(element, "pPr/pStyle", self._default_styles.get("paragraph", ""))
        )
        runs = []
        for run in _runs(element):
            text = ""
            for part in _children(run, "t", "p", "ddList", *_SIGNS):
                if part.tag == "p":
                    text += f"\n{self.read(part, (), met)}\n"
                elif part.tag == "ddList":
                    text += _selected_entry(part)
                else:
                    text += _SIGNS.get(part.tag, part.text or "")
            runs.append(self._run(text, run, styles, table))
        met += (run for run in _without_hidden(runs) if run.text.strip())
        return f"{self._number(element, styles)} {_visible_text(runs)}".strip()

    def _run(
        self, text: str, run: Element, paragraph: Sequence[Element], table: Sequence[Element]
    ) -> _Run:
        layers = (self.styles(_value(run, "rPr/rStyle")), paragraph, table)
        formats: dict[str, str] = {}
        for source in (run, *(style for layer in layers for style in layer)):
            for setting in source.findall("rPr/*"):
                formats.setdefault(setting.tag, setting.get("val", "on"))
        height = re.fullmatch(r"(-?[0-9]{1,4}(?:\.[0-9]+)?)(pt)?", formats.get("position", ""))
        half_points_per_unit = 2 if height and height[2] else 1
        return _Run(
            text,
            alignment=formats.get("vertAlign", ""),
            position=float(height[1]) * half_points_per_unit if height else 0,
            struck=any(formats.get(line, "0") not in _OFF for line in ("strike", "dstrike")),
            hidden=formats.get("vanish", "0") not in _OFF,
            is_note=any(part.tag in _NOTES for part in run),
        )

    def styles(self, name: str) -> list[Element]:
        """Return a style and those that it is based on, the nearest first."""
        if time.thread_time() > self._deadline:
            raise _too_long_error()
        styles: list[Element] = []
        while name in self._styles and len(styles) < _MOST_BASES:
            styles.append(self._styles[name])
            name = _value(styles[-1], "basedOn")
        return styles

    def is_bulleted(self, paragraph: Element) -> bool:
        """Return whether a paragraph is an item of one of Word's bulleted lists."""
        formats = [paragraph, *self.styles(_value(paragraph, "pPr/pStyle"))]
        word_list = self._lists.get(_nearest_value(formats, _LIST))
        levels = self._kinds.get(self._kind(word_list), Element("none")).findall("lvl")
        depth = str(_depth(formats, levels))
        return any(
            _value(level, "numFmt") == "bullet" for level in levels if level.get("ilvl") == depth
        )

    def _kind(self, word_list: Element | None) -> str:
        """Return the id of a list's abstract numbering definition, following a style link."""
        kind = _value(word_list, "abstractNumId")
        style = self._styles.get(_value(self._kinds.get(kind), "numStyleLink"))
        return _value(self._lists.get(_value(style, _LIST)), "abstractNumId", kind)

    def _number(self, paragraph: Element, styles: Sequence[Element]) -> str:
        """Advance the list counters and return a paragraph's automatic number; "" if none."""
        formats = [paragraph, *styles]
        name = _nearest_value(formats, _LIST)
        word_list = self._lists.get(name)
        kind = self._kind(word_list)
        if (
            word_list is None
            or kind not in self._kinds
            or paragraph.find("pPr/rPr/del") is not None
        ):
            return ""
        definitions = (*self._kinds[kind].findall("lvl"), *word_list.findall("lvlOverride/lvl"))
        levels = {level.get("ilvl"): level for level in definitions}
        depth = _depth(formats, definitions)
        level = levels.get(str(depth))
        if _value(level, "numFmt") in {"bullet", "none"}:
            return ""
        counts = _continuing_counters(self._counts.get(kind, {}), levels, depth)
        counts[depth] = counts[depth] + 1 if depth in counts else _count(level, "start", 1)
        # Lists of one kind share counters, but each may restart a level when it first uses it.
        if (name, depth) not in self._started_levels:
            restart = f"lvlOverride[@ilvl='{depth}']/startOverride"
            counts[depth] = _count(word_list, restart, counts[depth])
            self._started_levels.add((name, depth))
        for skipped_depth in range(depth):  # a level that was skipped has used up its first number
            counts.setdefault(skipped_depth, _count(levels.get(str(skipped_depth)), "start", 1))
        self._counts[kind] = counts

        def fill_placeholder(place: re.Match[str]) -> str:
            above = levels.get(str(level_depth := int(place[1]) - 1))
            style = (
                "decimal" if _value(level, "isLgl", "0") not in _OFF else _value(above, "numFmt")
            )
            return _format_number(counts.get(level_depth, _count(above, "start", 1)), style)

        return re.sub(r"%([1-9])", fill_placeholder, _value(level, "lvlText")[:_MOST_COLUMNS])


def _continuing_counters(
    counts: dict[int, int], levels: dict[str | None, Element], item_depth: int
) -> dict[int, int]:
    """Return the counters, by depth, that an item does not restart; by default deeper ones do."""
    continuing = {}
    for depth, count in counts.items():
        restarts_above = min(depth, _count(levels.get(str(depth)), "lvlRestart", depth))
        if item_depth >= restarts_above:
            continuing[depth] = count
    return continuing


def _depth(formats: Sequence[Element], levels: Sequence[Element]) -> int:
    """Return a paragraph's list level: the one linked to its style or set by `ilvl`, else 0."""
    depth_by_style = {_value(level, "pStyle"): level.get("ilvl", "") for level in levels}
    for source in formats:
        depth = depth_by_style.get(source.get("styleId", "?")) or _value(source, "pPr/numPr/ilvl")
        if re.fullmatch(r"[0-8]", depth):
            return int(depth)
    return 0


def _format_number(number: int, style: str) -> str:
    text = f"{number:02}" if style == "decimalZero" else str(number)
    if style.endswith("Roman"):
        text = "X" * min(number // 10, 9) + _ROMAN[number % 10]
    elif style.endswith("Letter"):
        text = chr(ord("A") + (number - 1) % 26)
    return text.lower() if style.startswith("lower") else text


def _rows(table: Element, text: _TextReader, counting: SizeCounter) -> Iterator[_Row]:
    """Yield the rows of a table; a merged cell has its text in its first row and column."""
    styles = text.styles(_value(table, "tblPr/tblStyle"))
    for row in _children(table, "tr"):
        if row.find("trPr/del") is not None:
            continue
        cells = [""] * min(_count(row, "trPr/gridBefore", 0), _MOST_COLUMNS)
        merged_columns, runs = [], list[_Run]()
        for cell in _children(row, "tc"):
            if _value(cell, "tcPr/vMerge", "restart") == "restart":
                cells.append(text.read(cell, styles, runs))
            else:
                merged_columns.append(len(cells))
                cells.append("")
            cells += [""] * (min(_count(cell, "tcPr/gridSpan", 1), _MOST_COLUMNS) - 1)
            if len(cells) > _MOST_COLUMNS * _MOST_COLUMNS:
                raise _damaged_error()
        counting.add(len(cells), blank=not any(cells))
        struck, hidden = any(run.struck for run in runs), any(run.hidden for run in runs)
        yield _Row(cells, struck, hidden, merged_columns)


@dataclass
class _SheetDraft:
    """The rows of one sheet, and the first row of its table."""

    rows: list[_Row] = field(default_factory=list)
    header: Sequence[str] = ()

    def is_continued_by(self, first: Sequence[str], between: Sequence[_Row]) -> bool:
        """Return whether a table whose first row is `first` continues this one.

        It does if this sheet has no table yet, if it repeats the header with nothing in between,
        or if it has the same width and begins with data instead of headings.
        """
        if not self.header:
            return True
        if first == self.header:
            return not between
        return len(first) == len(self.header) and (
            any(map(is_figure, first)) or any(map(is_row_number, first[:1]))
        )


def _blocks(element: Element) -> Iterator[Element]:
    """Yield paragraphs and tables, unwrapping text boxes and one-column tables around a table."""
    for block in _children(element, "p", "tbl"):
        is_frame = next(_children(block, "tbl"), None) is not None and (
            block.tag == "p"
            or all(len([*_children(row, "tc")]) == 1 for row in _children(block, "tr"))
        )
        yield from _blocks(block) if is_frame else [block]


def _is_stationery(rows: Sequence[_Row]) -> bool:
    """Return whether a small table without figures is empty, a letterhead or the signatures."""
    cells = [cell for row in rows for cell in row.cells]
    is_small = len(rows) <= _LETTERHEAD_LINES and not any(map(is_figure, cells))
    is_narrow = all(sum(map(bool, row.cells)) <= _LETTERHEAD_ROWS for row in rows)
    return is_small and is_narrow and (not any(cells) or is_stationery(cells))


def _rows_by_sheet(body: Element, text: _TextReader, counting: SizeCounter) -> list[list[_Row]]:
    """Return the rows of each sheet; stationery and short tables without figures start none."""
    parts, tables = [_SheetDraft()], 0
    between: list[_Row] = []
    for block in _blocks(body):
        if block.tag == "p":
            runs: list[_Run] = []
            if says := text.read(block, (), runs):
                counting.add(1)
                struck, hidden = any(r.struck for r in runs), any(r.hidden for r in runs)
                row = _Row([says], struck, hidden, is_paragraph=True)
                between.append(row._replace(is_bulleted=text.is_bulleted(block)))
            continue
        rows = [*_rows(block, text, counting)]
        if _is_stationery(rows):
            between += (row._replace(is_stationery=True) for row in rows)
            continue
        if len(rows) <= _LETTERHEAD_ROWS and not any(is_figure(c) for r in rows for c in r.cells):
            between += rows
            continue
        if not parts[-1].is_continued_by(rows[0].cells, between):
            parts.append(_SheetDraft())
            check_sheets(len(parts))
        part = parts[-1]
        tables += 1
        rows = [row._replace(place=f"bảng {tables}, dòng {n}") for n, row in enumerate(rows, 1)]
        part.rows += [*between, *(rows[1:] if rows[0].cells == part.header else rows)]
        part.header = part.header or rows[0].cells
        between = []
    parts[-1].rows += between
    return [part.rows for part in parts]


def _sheet(name: str, rows: Sequence[_Row]) -> Sheet:
    by_number = dict(enumerate(rows, start=1))
    begins: dict[tuple[int, int], int] = {}
    """The first row of each cell that is merged downwards, by its column and last row."""
    for number, row in by_number.items():
        for column in row.merged_columns:
            begins[column, number] = begins.pop((column, number - 1), number - 1)
    marks = SheetMarks(
        in_word={number: row.place for number, row in by_number.items()},
        paragraphs_below=_paragraphs_below_table(by_number),
        struck_rows=frozenset(
            number for number, row in by_number.items() if row.struck and not row.is_paragraph
        ),
        hidden_rows=frozenset(
            number for number, row in by_number.items() if row.hidden and not row.is_paragraph
        ),
        merged=tuple((column, first, last) for (column, last), first in begins.items()),
    )
    filled_rows = (
        SheetRow(number, tuple(row.cells)) for number, row in by_number.items() if any(row.cells)
    )
    return Sheet(name, tuple(filled_rows), marks=marks)


def _paragraphs_below_table(rows: dict[int, _Row]) -> frozenset[int]:
    """Return the numbers of the paragraphs that no further part of the table follows."""
    below: set[int] = set()
    width = max((len(row.cells) for row in rows.values()), default=0)
    for is_paragraph, block in groupby(rows, key=lambda number: rows[number].is_paragraph):
        block_cells = {number: rows[number].cells for number in block}
        if is_paragraph:
            below.update(block_cells)
            continue
        has_figures = any(is_figure(cell) for cells in block_cells.values() for cell in cells)
        top_row = block_cells[min(block_cells)]
        if has_figures or (len(top_row) == width and not is_signature_row(top_row)):
            below.clear()  # the table goes on, so these were headings within it
    return frozenset(below)

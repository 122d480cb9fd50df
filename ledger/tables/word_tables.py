"""Read the tables of a Word file (bảng trong tệp Word) as sheets.

Each table is a sheet, with the paragraphs and the letterhead above it as its title rows. A table
that only continues the one before it stays on that sheet. Text is read as Word shows it: with
automatic numbers, and without what tracked changes have deleted.
"""

import io
import re
import time
import zipfile
import zlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple
from xml.etree.ElementTree import Element, TreeBuilder
from xml.parsers.expat import ExpatError, ParserCreate

from ledger.tables.headings import is_figure, is_number
from ledger.tables.limits import MEGABYTE, Counting, check_sheets
from ledger.tables.sheets import Sheet, SheetMarks, SheetRow, Sheets, UnreadableFile

DOCUMENT = "word/document.xml"
MOST_MARKUP = 16 * MEGABYTE
"""The unpacked text with its formats, without pictures; it takes some ten times that in memory."""
MOST_TAGS = 1_000_000
"""Tags and attributes of one part together; each becomes an object, however short it is."""
SECONDS = 10
"""The most processor time for the text. Each paragraph is looked up in all of its list's levels."""

_PARTS = (DOCUMENT, "word/numbering.xml", "word/styles.xml")
_MOST_BASES = 20
"""How far a chain of styles that are based on each other is followed."""
_MOST_COLUMNS = 64
"""Word allows 63."""
_LETTERHEAD_ROWS = 3
_LIST = "pPr/numPr/numId"
_OFF = frozenset({"0", "false", "off"})
_NOT_SHOWN = frozenset({"del", "moveFrom", "Fallback", "pPr", "rPr", "tcPr"})
_SIGNS = {"tab": " ", "br": "\n", "cr": "\n", "noBreakHyphen": "-", "sym": "□"}
_ROMAN = ("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX")


class _Row(NamedTuple):
    """A paragraph or a row of a table; `continued` are the columns merged with the row above."""

    cells: Sequence[str]
    struck: bool = False
    hidden: bool = False
    continued: Sequence[int] = ()


def read_word(file: str, raw: bytes) -> Sheets:
    """Return the tables of a .docx. UnreadableFile: it has none, is damaged or too large."""
    try:
        with zipfile.ZipFile(io.BytesIO(raw)) as package:
            body, numbering, styles = (_part(package, name) for name in _PARTS)
        if body.find(".//tbl") is None:
            accepts = "gửi tệp có bảng gõ trong Word hoặc Excel; ảnh chụp bảng thì không đọc được"
            raise UnreadableFile("là văn bản Word không có bảng nào", accepts)
        parts = _by_table(body, _Text(numbering, styles))
    except (
        zipfile.BadZipFile, zlib.error, EOFError, NotImplementedError, ExpatError, RecursionError,
        LookupError, OSError,
    ):  # fmt: skip
        raise _damaged() from None
    return Sheets(file, tuple(_sheet(f"Bảng {n}", rows) for n, rows in enumerate(parts, start=1)))


def _damaged() -> UnreadableFile:
    says = "không đọc được: văn bản Word bị hỏng"
    return UnreadableFile(says, "mở bằng Word rồi lưu lại thành .docx")


def _too_long() -> UnreadableFile:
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
        raise _too_long()
    tree, parser = TreeBuilder(), ParserCreate()

    def start(tag: str, attributes: dict[str, str]) -> None:
        tree.start(_local(tag), {_local(key): value for key, value in attributes.items()})

    def doctype(*_: object) -> None:
        """Refuse entities: Word never declares any, and they can expand without limit."""
        raise _damaged()

    parser.StartElementHandler, parser.StartDoctypeDeclHandler = start, doctype
    parser.EndElementHandler = lambda tag: tree.end(_local(tag))
    parser.CharacterDataHandler, parser.buffer_text = tree.data, True
    try:
        parser.Parse(markup, True)  # noqa: FBT003 — takes no keywords
    except ValueError:  # a code page that the parser does not know
        raise _damaged() from None
    return tree.close()


def _local(name: str) -> str:
    return name.rpartition(":")[2]


def _value(element: Element | None, path: str, default: str = "") -> str:
    found = None if element is None else element.find(path)
    return default if found is None else found.get("val", "on")


def _count(element: Element | None, path: str, default: int) -> int:
    value = _value(element, path)
    return int(value) if re.fullmatch(r"[0-9]{1,4}", value) else default


def _children(element: Element, *tags: str) -> Iterator[Element]:
    """Yield the nearest elements of some kinds, also from within content controls."""
    for child in element:
        if child.tag in tags:
            yield child
        elif child.tag not in _NOT_SHOWN:
            yield from _children(child, *tags)


def _is_marked(element: Element, *marks: str) -> bool:
    """Tell whether some words in an element have one of these formats."""
    return any(
        _value(run, f"rPr/{mark}", "0") not in _OFF
        for run in _children(element, "r")
        if run.findtext("t", "").strip()
        for mark in marks
    )


class _Text:
    """Reads paragraphs in their order, and counts those that Word numbers by itself."""

    def __init__(self, numbering: Element, styles: Element) -> None:
        self._styles = {one.get("styleId"): one for one in styles.findall("style")}
        self._kinds = {one.get("abstractNumId"): one for one in numbering.findall("abstractNum")}
        self._lists = {one.get("numId"): one for one in numbering.findall("num")}
        self._counts: dict[str, dict[int, int]] = {}
        self._begun: set[tuple[str, int]] = set()
        self._until = time.thread_time() + SECONDS

    def of(self, element: Element) -> str:
        """Return the text of a paragraph, or of all paragraphs in a cell."""
        if element.tag != "p":
            return "\n".join(map(self.of, _children(element, "p"))).strip()
        if time.thread_time() > self._until:
            raise _too_long()
        parts = _children(element, "t", "p", *_SIGNS)
        text = "".join(
            f"\n{self.of(part)}\n" if part.tag == "p" else _SIGNS.get(part.tag, part.text or "")
            for part in parts
        )
        return f"{self._number(element)} {text}".strip()

    def _formats(self, paragraph: Element) -> list[Element]:
        """Return a paragraph, its style and the styles that this is based on, the nearest first."""
        formats, name = [paragraph], _value(paragraph, "pPr/pStyle")
        while name in self._styles and len(formats) <= _MOST_BASES:
            formats.append(self._styles[name])
            name = _value(formats[-1], "basedOn")
        return formats

    def _kind(self, own: Element | None) -> str:
        """Return which definition has the levels of a list; a list style stands for another."""
        kind = _value(own, "abstractNumId")
        style = self._styles.get(_value(self._kinds.get(kind), "numStyleLink"))
        return _value(self._lists.get(_value(style, _LIST)), "abstractNumId", kind)

    def _number(self, paragraph: Element) -> str:
        formats = self._formats(paragraph)
        name = next(filter(None, (_value(one, _LIST) for one in formats)), "")
        own = self._lists.get(name)
        kind = self._kind(own)
        if own is None or kind not in self._kinds or paragraph.find("pPr/rPr/del") is not None:
            return ""
        found = (*self._kinds[kind].findall("lvl"), *own.findall("lvlOverride/lvl"))
        levels = {level.get("ilvl"): level for level in found}
        depth = _depth(formats, found)
        level = levels.get(str(depth))
        if _value(level, "numFmt") in {"bullet", "none"}:
            return ""
        counts = {d: n for d, n in self._counts.get(kind, {}).items() if d <= depth}
        counts[depth] = counts[depth] + 1 if depth in counts else _count(level, "start", 1)
        if (name, depth) not in self._begun:
            restart = f"lvlOverride[@ilvl='{depth}']/startOverride"
            counts[depth] = _count(own, restart, counts[depth])
            self._begun.add((name, depth))
        self._counts[kind] = counts

        def written(place: re.Match[str]) -> str:
            above = levels.get(str(at := int(place[1]) - 1))
            style = (
                "decimal" if _value(level, "isLgl", "0") not in _OFF else _value(above, "numFmt")
            )
            return _written(counts.get(at, _count(above, "start", 1)), style)

        return re.sub(r"%([1-9])", written, _value(level, "lvlText")[:_MOST_COLUMNS])


def _depth(formats: Sequence[Element], levels: Sequence[Element]) -> int:
    """Return a paragraph's level in its list: the one that names its style, or that it names."""
    of_style = {_value(level, "pStyle"): level.get("ilvl", "") for level in levels}
    for one in formats:
        depth = of_style.get(one.get("styleId", "?")) or _value(one, "pPr/numPr/ilvl")
        if re.fullmatch(r"[0-8]", depth):
            return int(depth)
    return 0


def _written(number: int, style: str) -> str:
    text = str(number)
    if style.endswith("Roman"):
        text = "X" * min(number // 10, 9) + _ROMAN[number % 10]
    elif style.endswith("Letter"):
        text = chr(ord("A") + (number - 1) % 26)
    return text.lower() if style.startswith("lower") else text


def _rows(table: Element, text: _Text, counting: Counting) -> Iterator[_Row]:
    """Yield the rows of a table; a merged cell has its text in its first row and column."""
    for row in _children(table, "tr"):
        if row.find("trPr/del") is not None:
            continue
        cells = [""] * min(_count(row, "trPr/gridBefore", 0), _MOST_COLUMNS)
        continued = []
        for cell in _children(row, "tc"):
            if _value(cell, "tcPr/vMerge", "restart") == "restart":
                cells.append(text.of(cell))
            else:
                continued.append(len(cells))
                cells.append("")
            cells += [""] * (min(_count(cell, "tcPr/gridSpan", 1), _MOST_COLUMNS) - 1)
            if len(cells) > _MOST_COLUMNS * _MOST_COLUMNS:
                raise _damaged()
        counting.add(len(cells))
        struck, hidden = _is_marked(row, "strike", "dstrike"), _is_marked(row, "vanish")
        yield _Row(cells, struck, hidden, continued)


@dataclass
class _Part:
    """The rows of one sheet, and the first row of its table."""

    rows: list[_Row] = field(default_factory=list)
    header: Sequence[str] = ()

    def goes_on_with(self, first: Sequence[str], between: Sequence[_Row]) -> bool:
        """Tell whether a table continues this one: without headings, or at once with the same."""
        if not self.header:
            return True
        if first == self.header:
            return not between
        return len(first) == len(self.header) and (
            any(map(is_figure, first)) or any(map(is_number, first[:1]))
        )


def _by_table(body: Element, text: _Text) -> list[list[_Row]]:
    """Return the rows of each sheet. Short tables without figures are letterheads or signatures."""
    parts, counting = [_Part()], Counting()
    between: list[_Row] = []
    for block in _children(body, "p", "tbl"):
        if block.tag == "p":
            if says := text.of(block):
                counting.add(1)
                between.append(_Row([says]))
            continue
        rows = [*_rows(block, text, counting)]
        if len(rows) <= _LETTERHEAD_ROWS and not any(is_figure(c) for r in rows for c in r.cells):
            between += rows
            continue
        if not parts[-1].goes_on_with(rows[0].cells, between):
            parts.append(_Part())
            check_sheets(len(parts))
        part = parts[-1]
        part.rows += [*between, *(rows[1:] if rows[0].cells == part.header else rows)]
        part.header, between = part.header or rows[0].cells, []
    parts[-1].rows += between
    return [part.rows for part in parts]


def _sheet(name: str, rows: Sequence[_Row]) -> Sheet:
    numbered = dict(enumerate(rows, start=1))
    begins: dict[tuple[int, int], int] = {}
    """The first row of each cell that is merged downwards, by its column and last row."""
    for number, row in numbered.items():
        for at in row.continued:
            begins[at, number] = begins.pop((at, number - 1), number - 1)
    marks = SheetMarks(
        struck_rows=frozenset(n for n, row in numbered.items() if row.struck),
        hidden_rows=frozenset(n for n, row in numbered.items() if row.hidden),
        merged=tuple((at, first, last) for (at, last), first in begins.items()),
    )
    filled = (SheetRow(n, tuple(row.cells)) for n, row in numbered.items() if any(row.cells))
    return Sheet(name, tuple(filled), marks=marks)

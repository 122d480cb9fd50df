"""Save rows of cells as CSV, .xlsx, .xls and .ods, with number formats and either date system."""

import csv
import io
import struct
import zipfile
from datetime import date, datetime, timedelta
from typing import NamedTuple
from xml.sax.saxutils import escape

import xlsxwriter


class Typed(NamedTuple):
    """A cell: what a workbook stores, its number format, and the text that its author sees."""

    stored: object
    look: str
    shown: str


def as_text(text):
    return Typed(text, "General", text)


def packed(parts):
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w") as package:
        for name, content in parts.items():
            package.writestr(name, content)
    return out.getvalue()


def changed(raw, *pairs):
    with zipfile.ZipFile(io.BytesIO(raw)) as package:
        parts = {name: package.read(name) for name in package.namelist()}
    for old, new in pairs:
        parts = {name: part.replace(old, new) for name, part in parts.items()}
    return packed(parts)


def container(name, stream):
    """The file system of an .xls with one stream."""
    stream = stream.ljust(4096, b"\0")
    free, end = 0xFFFFFFFF, 0xFFFFFFFE
    head = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(16)
    head += struct.pack("<5H6x9I", 0x3E, 3, 0xFFFE, 9, 6, 0, 1, 1, 0, 4096, end, 0, end, 0)
    head += struct.pack("<109I", 0, *[free] * 108)
    chain = struct.pack("<128I", 0xFFFFFFFD, end, *range(3, 10), end, *[free] * 118)
    entries = b"".join(
        struct.pack(
            "<64sH2B3I36xIQ", n.encode("utf-16-le"), 2 * len(n) + 2, kind, 1, free, free, *at
        )
        for n, kind, *at in (("Root Entry", 5, 1, end, 0), (name, 2, free, 2, 4096))
    )
    return head + chain + entries.ljust(512, b"\0") + stream


def as_csv(rows, *, delimiter, encoding):
    csv.writer(out := io.StringIO(), delimiter=delimiter).writerows(
        [cell.shown for cell in row] for row in rows
    )
    return out.getvalue().encode(encoding)


def as_xlsx(rows, *, from_1904=False):
    out = io.BytesIO()
    with xlsxwriter.Workbook(out, {"date_1904": from_1904}) as book:
        sheet = book.add_worksheet("S")
        for n, row in enumerate(rows):
            for at, cell in enumerate(row):
                sheet.write(n, at, cell.stored, book.add_format({"num_format": cell.look}))
    return out.getvalue()


def as_xls(rows, *, from_1904=False):
    """The records must fit into 4096 bytes."""

    def part(kind, records):
        records = [(0x809, struct.pack("<2H12x", 0x600, kind)), *records, (0x0A, b"")]
        return b"".join(struct.pack("<2H", one, len(data)) + data for one, data in records)

    def text(words):
        return struct.pack("<HB", len(words), 1) + words.encode("utf-16-le")

    looks = sorted({cell.look for row in rows for cell in row})
    book, cells = [(0x22, struct.pack("<H", from_1904))], []
    book += [(0x41E, struct.pack("<H", 164 + n) + text(look)) for n, look in enumerate(looks)]
    book += [(0xE0, struct.pack("<2H16x", 0, 164 + n)) for n in range(len(looks))]
    epoch = datetime.fromisoformat("1904-01-01" if from_1904 else "1899-12-30")
    for n, row in enumerate(rows):
        for at, (value, look, _) in enumerate(row):
            place = struct.pack("<3H", n, at, looks.index(look))
            if isinstance(value, str):
                cells.append((0x204, place + text(value)))
            elif isinstance(value, bool):
                cells.append((0x205, place + bytes([value, 0])))
            elif isinstance(value, date):
                days = (datetime.fromisoformat(value.isoformat()) - epoch) / timedelta(days=1)
                cells.append((0x203, place + struct.pack("<d", days)))
            else:
                cells.append((0x203, place + struct.pack("<d", value)))
    listed = (0x85, struct.pack("<I2x2B", len(part(5, book)) + 13, 1, 0) + b"S")
    stream = part(5, [*book, listed]) + part(0x10, cells)
    assert len(stream) <= 4096
    return container("Workbook", stream)


def as_ods(rows):
    def stored(value, look):
        if isinstance(value, str):
            return '"string"'
        if isinstance(value, bool):
            return f'"boolean" office:boolean-value="{str(value).lower()}"'
        if isinstance(value, date):
            return f'"date" office:date-value="{value.isoformat()}"'
        return f'"{"percentage" if "%" in look else "float"}" office:value="{value}"'

    def cells(row):
        return "".join(
            f"<table:table-cell office:value-type={stored(value, look)}>"
            f"<text:p>{escape(shown)}</text:p></table:table-cell>"
            for value, look, shown in row
        )

    spaces = " ".join(f'xmlns:{name}="urn:{name}"' for name in ("office", "table", "text"))
    table = "".join(f"<table:table-row>{cells(row)}</table:table-row>" for row in rows)
    return packed(
        {
            "mimetype": "application/vnd.oasis.opendocument.spreadsheet",
            "META-INF/manifest.xml": "<manifest:manifest></manifest:manifest>",
            "content.xml": f"<office:document-content {spaces}><office:body><office:spreadsheet>"
            f'<table:table table:name="S">{table}</table:table>'
            "</office:spreadsheet></office:body></office:document-content>",
        }
    )

"""Read text files of rows (CSV, TSV, «Unicode text») as offices and their programs save them."""

import csv
from collections.abc import Iterator
from math import inf

from charset_normalizer import from_bytes

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.damage import CONVERT, from_tcvn3, from_vni
from ledger.tables.limits import MOST_ROWS, Counting, check_cells
from ledger.tables.sheets import Sheet, SheetRow, Sheets, UnreadableFile
from ledger.tables.syllables import marked_words

UTF8 = both(
    "UTF-8 (trong Excel: «Lưu thành», kiểu «CSV UTF-8»)", "UTF-8 (in Excel, save as «CSV UTF-8»)"
)

_ENCODINGS = ["utf_8", "cp1258", "utf_16", "utf_16_le", "utf_16_be", "utf_32"]
_DELIMITERS = [",", ";", "\t"]
_SAMPLE, _SAMPLE_LINES = 4_000, 40
_MOSTLY = 10
_LINE = re.compile(r"[^\r\n]+\r?\n?|\r\n?|\n")
_SEP = re.compile(r'\s*"?sep=(.)"?[,;\t]*\r?\n?', re.IGNORECASE)


def decode(raw: bytes) -> tuple[str, str | None]:
    """Return a file's text, and a remark if its code page had to be recognised.

    UnreadableFile: it is no text, or its code page is not certain.
    """
    # No threshold: odd characters are reported later, with their cell.
    matches = from_bytes(raw, cp_isolation=_ENCODINGS, threshold=inf)
    # A short UTF-8 file with a few symbols can score better as UTF-16, which always has NULs.
    first = min(matches, key=lambda match: _ENCODINGS.index(match.encoding), default=None)
    match = matches.best() if 0 in raw else first
    if match is not None and match.encoding != "cp1258":
        return _whole(str(match).removeprefix("\ufeff")), None
    good, bad = marked_words(text := str(match or ""))
    if good and bad * _MOSTLY <= good:
        return _whole(text), "tệp dùng bảng mã cũ Windows-1258, đã đọc đủ dấu"
    raise _unknown_encoding(raw)


def _whole(text: str) -> str:
    if "\x00" in text:
        line = text[: text.index("\x00")].count("\n") + 1
        raise UnreadableFile(
            both(
                "có ký tự U+0000; tệp không phải văn bản",
                "This is no text file: it has the character U+0000.",
            ),
            UTF8,
            line,
        )
    return text


def _unknown_encoding(raw: bytes) -> UnreadableFile:
    """Return the refusal of text that is neither Unicode nor Vietnamese in Windows-1258."""
    valid = raw[:-1].decode(errors="replace").partition("\ufffd")[0].encode()
    line, byte = valid.count(b"\n") + 1, raw[len(valid)]
    shown = raw.decode("cp1252", "replace")
    for font, read in (("TCVN3 (ABC)", from_tcvn3), ("VNI", from_vni)):
        good, bad = marked_words(read(shown))
        if good > bad * 2:
            return UnreadableFile(f"gõ bằng phông chữ cũ {font}", CONVERT, line)
    says = both(
        f"không phải UTF-8 (gặp byte 0x{byte:02X}), không rõ bảng mã",
        f"This is not UTF-8 (byte 0x{byte:02X}).",
    )
    return UnreadableFile(says, UTF8, line)


def read_text(file: str, raw: bytes, most_rows: int = MOST_ROWS) -> Sheets:
    """Return the rows of a text file. UnreadableFile: it is no text, or too large."""
    text, remark = decode(raw)
    first_line, delimiter = 1, None
    if named := _SEP.match(text):
        text, delimiter, first_line = text[named.end() :], named[1], 2
    delimiter = delimiter or _delimiter(text)
    check_cells(text.count(delimiter))  # before the memory for them is taken
    rows = tuple(_rows(text, delimiter, first_line, Counting(most_rows=most_rows)))
    return Sheets(file, (Sheet("", rows, delimiter=delimiter),), (remark,) if remark else ())


def _delimiter(text: str) -> str:
    """Return the separator of cells; a comma if the text has only one column."""
    from clevercsv import Detector  # noqa: PLC0415 — it takes 0.2 s, and most commands read no CSV

    sample = "\n".join(text[:_SAMPLE].splitlines()[:_SAMPLE_LINES])
    dialect = Detector().detect(sample, delimiters=_DELIMITERS)
    return (dialect and dialect.delimiter) or ","


def _rows(text: str, delimiter: str, first_line: int, counting: Counting) -> Iterator[SheetRow]:
    lines = (line[0] for line in _LINE.finditer(text))
    reader = csv.reader(lines, delimiter=delimiter, strict=True)
    while True:
        begins = reader.line_num + first_line
        try:
            cells = next(reader)
        except StopIteration:
            return
        except csv.Error as error:
            counting.add(0)
            yield SheetRow(begins, None, _broken(error))
            continue
        if any(cell.strip() for cell in cells):
            counting.add(len(cells))
            yield SheetRow(begins, tuple(cells))


def _broken(error: csv.Error) -> str:
    says = str(error)
    if "field larger" in says:
        return both(
            f"có ô dài hơn {csv.field_size_limit()} ký tự",
            f"A cell is longer than {csv.field_size_limit()} characters.",
        )
    if "unexpected end" in says:
        return both(
            "mở dấu ngoặc kép mà không đóng, nên phần còn lại của tệp không đọc được",
            "A quotation mark is never closed, so the rest of the file cannot be read.",
        )
    return both(
        "dấu ngoặc kép đặt sai; trong ô có ngoặc kép phải viết hai dấu liền nhau",
        "A quotation mark is misplaced. Within a quoted cell, write it twice.",
    )

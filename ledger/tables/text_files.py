"""Read text files of rows (CSV, TSV, «Unicode text») as offices and their programs save them."""

import csv
from collections import Counter
from collections.abc import Iterator

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.damage import CONVERT, from_tcvn3, from_vni
from ledger.tables.limits import MOST_ROWS, Counting, check_cells
from ledger.tables.sheets import Sheet, SheetRow, Sheets, UnreadableFile
from ledger.tables.syllables import marked_words

UTF8 = both(
    "UTF-8 (trong Excel: «Lưu thành», kiểu «CSV UTF-8»)", "UTF-8 (in Excel, save as «CSV UTF-8»)"
)

_BOMS = (
    (b"\xef\xbb\xbf", "utf-8"),
    (b"\xff\xfe\x00\x00", "utf-32"),
    (b"\x00\x00\xfe\xff", "utf-32"),
    (b"\xff\xfe", "utf-16"),
    (b"\xfe\xff", "utf-16"),
)
_SAMPLE = 100_000
_SOME_NULS = 0.2
_MOSTLY = 10
_LINE = re.compile(r"[^\r\n]+\r?\n?|\r\n?|\n")
_SEP = re.compile(r'\s*"?sep=(.)"?[,;\t]*\r?\n?', re.IGNORECASE)


def decode(raw: bytes) -> tuple[str, str | None]:
    """Return a file's text, and a remark if its code page had to be recognised.

    UnreadableFile: it is no text, or its code page is not certain.
    """
    for mark, name in _BOMS:
        if raw.startswith(mark):
            try:
                return _whole(raw.decode(name).removeprefix("\ufeff")), None
            except UnicodeDecodeError as error:
                raise _not_utf8(raw, error.start, "") from None
    head = raw[:_SAMPLE]
    if head.count(0) > len(head) * _SOME_NULS:
        name = "utf-16-le" if head[1::2].count(0) > head[::2].count(0) else "utf-16-be"
        try:
            return _whole(raw.decode(name)), None
        except UnicodeDecodeError:
            pass
    try:
        return _whole(raw.decode()), None
    except UnicodeDecodeError as error:
        return _old_page(raw, error.start)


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


def _old_page(raw: bytes, at: int) -> tuple[str, str]:
    """Return text in Windows-1258 if its words are Vietnamese; other code pages are refused."""
    try:
        text = raw.decode("cp1258")
    except UnicodeDecodeError:
        text = ""
    good, bad = marked_words(text)
    if good and bad * _MOSTLY <= good:
        return text, "tệp dùng bảng mã cũ Windows-1258, đã đọc đủ dấu"
    shown = raw.decode("cp1252", "replace")
    for font, read in (("TCVN3 (ABC)", from_tcvn3), ("VNI", from_vni)):
        good, bad = marked_words(read(shown))
        if good > bad * 2:
            raise UnreadableFile(f"gõ bằng phông chữ cũ {font}", CONVERT, _line(raw, at))
    raise _not_utf8(raw, at, ", không rõ bảng mã")


def _line(raw: bytes, at: int) -> int:
    return raw[:at].count(b"\n") + 1


def _not_utf8(raw: bytes, at: int, more: str) -> UnreadableFile:
    says = both(
        f"không phải UTF-8 (gặp byte 0x{raw[at]:02X}){more}",
        f"This is not UTF-8 (byte 0x{raw[at]:02X}).",
    )
    return UnreadableFile(says, UTF8, _line(raw, at))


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
    """Return the mark that stands equally often in most lines, outside quotation marks."""
    bare = "".join(text[:_SAMPLE].split('"')[::2])
    lines = [line for line in bare.splitlines() if line.strip()]
    best, most = ",", 0
    for mark in ",;\t":
        counts = Counter(n for line in lines if (n := line.count(mark)))
        weight = max((times * n for n, times in counts.items()), default=0)
        if weight > most:
            best, most = mark, weight
    return best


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

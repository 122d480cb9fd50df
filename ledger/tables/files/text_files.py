"""Read text files of rows (CSV, TSV, «Unicode text») as offices and their programs save them."""

import csv
import io
from collections import deque
from collections.abc import Iterator

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.files.limits import MEGABYTE, MOST_ROWS, SizeCounter, check_cells
from ledger.tables.files.sheets import Sheet, SheetRow, Sheets
from ledger.text.decoding import decode

_DELIMITERS = [",", ";", "\t"]
_SAMPLE = 4_000
"""CleverCSV advises a sample for large files. One long word of 100,000 letters takes it 20 s."""
_QUOTED_CELL = re.compile(r'(?<![^,;\t\r\n])"(?:[^"]++|"")*+"?')
_SEP = re.compile(r'\s*"?sep=(.)"?[,;\t]*\r?\n?', re.IGNORECASE)  # Excel's first line «sep=;»


def read_text(file: str, raw: bytes, most_rows: int = MOST_ROWS) -> Sheets:
    """Return a text file as one sheet. Raises UnreadableFile if it is binary or too large."""
    text, remark = decode(raw)
    first_line, delimiter = 1, None
    if declaration := _SEP.match(text):
        text, delimiter, first_line = text[declaration.end() :], declaration[1], 2
    delimiter = delimiter or _delimiter(text)
    check_cells(text.count(delimiter))  # before the memory for them is taken
    if max(text.count("\n"), text.count("\r")) > most_rows:  # likewise; some lines may be empty
        # Count the rows without storing them; this raises if there are too many.
        deque(_rows(text, delimiter, first_line, SizeCounter(most_rows=most_rows)), maxlen=0)
    rows = tuple(_rows(text, delimiter, first_line, SizeCounter(most_rows=most_rows)))
    return Sheets(file, (Sheet("", rows, delimiter=delimiter),), (remark,) if remark else ())


def _delimiter(text: str) -> str:
    """Return the separator of cells; a comma if the text has only one column."""
    from clevercsv import Detector  # noqa: PLC0415 — it takes 0.2 s, and most commands read no CSV

    # Quoted cells are emptied. CleverCSV also tries dialects without quotes, so it takes the lines
    # of a long cell for rows, even if it gets the whole file.
    sample = _QUOTED_CELL.sub('""', text[:MEGABYTE])[:_SAMPLE]
    dialect = Detector().detect(sample, delimiters=_DELIMITERS)
    return (dialect and dialect.delimiter) or ","


def _rows(text: str, delimiter: str, first_line: int, counting: SizeCounter) -> Iterator[SheetRow]:
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=delimiter, strict=True)
    while True:
        begins = reader.line_num + first_line
        try:
            cells = next(reader)
        except StopIteration:
            return
        except csv.Error as error:
            counting.add(0)
            yield SheetRow(begins, None, _describe_csv_error(error))
            continue
        if "".join(cells).strip():
            counting.add(len(cells))
            yield SheetRow(begins, tuple(cells))
        else:
            counting.add(1, blank=True)


def _describe_csv_error(error: csv.Error) -> str:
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

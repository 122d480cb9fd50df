"""How large a file may be (giới hạn của tệp): far more than a season needs, and safe to read."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from ledger.kernel import patterns
from ledger.kernel.bilingual import both
from ledger.text.unreadable import UnreadableFile

MEGABYTE = 2**20
MOST_BYTES = 50 * MEGABYTE
READ_BYTES = MOST_BYTES + 1
"""How much is read of a file or pipe: just enough to detect that it is too large."""
MOST_ROWS = 500_000
MOST_ROWS_SHOWN = 20_000
"""The lower row limit for a file that is read during a web request."""
MOST_SHEETS = 50
MOST_CELLS = 5_000_000
MOST_TEXT = 200 * MEGABYTE
"""All cells of a workbook together; one text that is used in many cells counts each time."""
MOST_FAULTS, FAULTS_LISTED = 1_000, 100
"""The number of faults at which checking a file stops, and the number that are printed."""
MOST_UNPACKED = 1_000 * MEGABYTE
"""A workbook is a packed file; a small one can unpack to more than the machine's memory."""


@dataclass(slots=True)
class SizeCounter:
    """Counts the rows and cells of a file. UnreadableFile is raised at the first one too many."""

    rows: int = 0
    cells: int = 0
    text: int = 0
    most_rows: int = MOST_ROWS

    def add(self, cells: int, text: int = 0, *, blank: bool = False) -> None:
        """Count a row with the length of its text; of a blank one only the cells."""
        self.rows += not blank
        self.cells += cells
        self.text += text
        if self.text > MOST_TEXT:
            says = both("có quá nhiều chữ trong các ô", "The cells hold too much text.")
            raise UnreadableFile(says, _at_most(MOST_TEXT // MEGABYTE, " MB"))
        check_rows(self.rows, self.most_rows)
        check_cells(self.cells)


def check_rows(rows: int, most: int) -> None:
    """Raise UnreadableFile if there are too many rows."""
    if rows > most:
        says = both(f"có hơn {_with_thousands_dots(most)} dòng", "The file has too many rows.")
        raise UnreadableFile(says, _at_most(most))


def check_cells(cells: int) -> None:
    """Raise UnreadableFile if there are too many cells."""
    if cells > MOST_CELLS:
        says = both(f"có hơn {_with_thousands_dots(MOST_CELLS)} ô", "The file has too many cells.")
        raise UnreadableFile(says, _at_most(MOST_CELLS))


def check_size(raw: bytes) -> None:
    """Raise UnreadableFile if a file is too large."""
    if len(raw) > MOST_BYTES:
        says = both(f"lớn hơn {MOST_BYTES // MEGABYTE} MB", "The file is too large.")
        raise UnreadableFile(says, _at_most(MOST_BYTES // MEGABYTE, " MB"))


def check_sheets(sheets: int) -> None:
    """Raise UnreadableFile if a workbook has too many sheets."""
    if sheets > MOST_SHEETS:
        says = both(f"có {sheets} trang tính", f"The workbook has {sheets} sheets.")
        raise UnreadableFile(says, both(f"tối đa {MOST_SHEETS} trang", f"at most {MOST_SHEETS}"))


def check_unpacked(size: int) -> None:
    """Raise UnreadableFile if a packed file would grow too large."""
    if size > MOST_UNPACKED:
        says = both(
            f"giải nén ra hơn {MOST_UNPACKED // MEGABYTE} MB, có thể là tệp hỏng",
            f"The file unpacks to more than {MOST_UNPACKED // MEGABYTE} MB, and may be damaged.",
        )
        accepts = both(
            "lưu lại bằng Excel hoặc LibreOffice, chỉ giữ trang cần nạp",
            "the file, saved again with only the sheets to be loaded",
        )
        raise UnreadableFile(says, accepts)


@contextmanager
def reading_in_time(file: str = "") -> Iterator[None]:
    """Limit the time that regular expressions spend on a file; raise UnreadableFile beyond it.

    Within a request, all files share its budget. Give `file` unless the caller adds the
    name.
    """
    try:
        with patterns.budget(share=True):
            yield
    except patterns.TooSlow as slow:
        prefix = f"«{file}»: " if file else ""
        beginning = " ".join(slow.text[:40].split())
        says = (
            f"{prefix}đọc quá lâu nên đã dừng ở đoạn «{beginning}…»; hãy rút ngắn hoặc xóa những "
            "đoạn rất dài, lặp đi lặp lại như vậy trong tệp, rồi thử lại"
        )
        raise UnreadableFile(says) from None


def _at_most(number: int, unit: str = "") -> str:
    return both(f"tối đa {_with_thousands_dots(number)}{unit}", f"at most {number}{unit}")


def _with_thousands_dots(number: int) -> str:
    return f"{number:,}".replace(",", ".")

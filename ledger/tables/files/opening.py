"""Open a file by its content, because names often lie: a workbook may be named `.csv`."""

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.tables.files.limits import MOST_ROWS, check_size, reading_in_time
from ledger.tables.files.note_marks import without_note_marks
from ledger.tables.files.sheets import Sheets
from ledger.tables.files.text_files import read_text
from ledger.tables.files.workbooks import (
    ACCEPTED_FILE_KINDS,
    ZIP_SIGNATURE,
    read_workbook,
    with_comments_marked,
)
from ledger.text.unreadable import UnreadableFile

WORKBOOKS = (ZIP_SIGNATURE, b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")
_OTHERS = {
    b"PK\x05\x06": "là tệp nén trống",
    b"Rar!\x1a": "là tệp nén, không phải bảng tính",
    b"7z\xbc\xaf": "là tệp nén, không phải bảng tính",
    b"\x1f\x8b": "là tệp nén, không phải bảng tính",
    b"\x89PNG": "là ảnh, không phải bảng tính",
    b"\xff\xd8\xff": "là ảnh, không phải bảng tính",
    b"{\\rtf": "là văn bản RTF, không phải bảng tính",
}
_WEB_PAGE = re.compile(rb"(?:\xef\xbb\xbf)?\s*<(?:!doctype|html|table|\?xml)", re.IGNORECASE)


def open_sheets(file: str, raw: bytes, *, most_rows: int = MOST_ROWS) -> Sheets:
    """Return the sheets of a file. Raises UnreadableFile if nothing in it can be read.

    That is also raised as soon as more than `most_rows` filled rows are met, in all sheets
    together; titles and headers count too.
    """
    check_size(raw)
    with reading_in_time():
        return without_note_marks(_read(file, raw, most_rows))


def _read(file: str, raw: bytes, most_rows: int) -> Sheets:
    if raw.startswith(WORKBOOKS):
        return with_comments_marked(read_workbook(file, raw, most_rows), raw)
    if raw.startswith(b"%PDF"):
        accepts = "xin tệp Word hoặc Excel gốc ở nơi soạn văn bản, hoặc gõ lại bảng vào tệp mẫu"
        raise UnreadableFile("là tệp PDF, không phải bảng tính", accepts)
    for begins, says in _OTHERS.items():
        if raw.startswith(begins):
            raise UnreadableFile(both(says, "This is not a table."), ACCEPTED_FILE_KINDS)
    if _WEB_PAGE.match(raw):
        says = both(
            "là trang web hoặc XML, dù tên tệp có thể là .xls",
            "This is a web page or XML, whatever its name says.",
        )
        raise UnreadableFile(
            says,
            both("mở bằng Excel rồi lưu lại thành .xlsx", "the file, saved from Excel as .xlsx"),
        )
    return read_text(file, raw, most_rows)

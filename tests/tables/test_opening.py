"""Files are read by what is in them, however a program saved them."""

import io
import zipfile
from datetime import date
from pathlib import Path

import pytest
import xlsxwriter

from ledger.kernel import patterns
from ledger.tables import Answers, Column, Layout, open_sheets, read_table
from ledger.tables.cells import a_code, a_day, a_measurement, a_text, points
from ledger.tables.files import limits
from ledger.tables.files.limits import MOST_BYTES
from ledger.text.unreadable import UnreadableFile

SAVED = Path(__file__).with_name("saved")
LAYOUT = Layout(
    "units.csv",
    (
        Column("unit", a_code, headings=("Mã đơn vị",)),
        Column("name", a_text, headings=("Tên đơn vị",)),
        Column("from", a_day, headings=("Từ ngày",)),
        Column("points", points, blank=True, headings=("Điểm",)),
    ),
)
CLEAN = "unit,name,from,points\nP1,UBND phường Mẫu Hưng,2024-12-05,70.5\n"
ROW = {"unit": "P1", "name": "UBND phường Mẫu Hưng", "from": date(2024, 12, 5), "points": 70.5}
OFFICE = CLEAN.replace("70.5", "70;5").replace(",", ";").replace("70;5", "70,5")

TEXTS = {
    "clean": CLEAN.encode(),
    "byte order mark": b"\xef\xbb\xbf" + CLEAN.encode(),
    "semicolons and decimal comma": OFFICE.encode(),
    "tabs": OFFICE.replace(";", "\t").encode(),
    "Excel's Unicode text": OFFICE.replace(";", "\t").encode("utf-16"),
    "big-endian UTF-16": f"\ufeff{OFFICE}".encode("utf-16-be"),
    "UTF-32": OFFICE.encode("utf-32"),
    "sep": b"sep=;\r\n" + OFFICE.encode(),
    "separators at line ends": OFFICE.replace("\n", ";;\n").encode(),
    "blank lines": ("\n;;;\n" + OFFICE + ";;;\n\n").encode(),
    "carriage returns": CLEAN.replace("\n", "\r\n").encode(),
    "day first": CLEAN.replace("2024-12-05", "5/12/2024").encode(),
    "two digits for the year": CLEAN.replace("2024-12-05", "5/12/24").encode(),
    "a month as Excel names it": CLEAN.replace("2024-12-05", "05-Thg12-24").encode(),
    "a month as an English Excel names it": CLEAN.replace("2024-12-05", "5-Dec-24").encode(),
    "dots in the date": CLEAN.replace("2024-12-05", "05.12.2024").encode(),
    "year first with slashes": CLEAN.replace("2024-12-05", "2024/12/05").encode(),
    "title rows": ("BẢNG ĐƠN VỊ;;;\n(dữ liệu mẫu);;;\n" + OFFICE).encode(),
    "Vietnamese headings": OFFICE.replace(
        "unit;name;from;points", "STT;Mã đơn vị;Tên đơn vị;Từ ngày;Điểm"
    ).replace("P1;", "1;P1;").encode(),
}  # fmt: skip


@pytest.mark.parametrize("name", TEXTS)
def test_what_programs_make_of_a_text_file_is_read_like_a_clean_one(name):
    table = read_table(LAYOUT, TEXTS[name])
    assert table.faults == []
    assert [dict(row.cells) for row in table.rows] == [ROW]


def test_windows_1258_is_read_where_its_words_are_vietnamese():
    text = CLEAN.replace("UBND phường Mẫu Hưng", "Đô thi\u0323 Hưng")
    table = read_table(LAYOUT, text.encode("cp1258"))
    assert [row["name"] for row in table.rows] == ["Đô thị Hưng"]
    assert table.remarks == ["tệp dùng bảng mã cũ Windows-1258, đã đọc đủ dấu"]


@pytest.mark.parametrize("padding", ["", " "])
@pytest.mark.parametrize("begins", ["", "\ufeff", "\ufffd"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_a_bad_byte_in_utf_8_is_named_with_its_row_at_any_length(padding, begins, end):
    raw = (begins + CLEAN + padding).replace("\n", end).encode() + b"P2,\xff"
    with pytest.raises(UnreadableFile, match="byte 0xFF") as refusal:
        open_sheets("units.csv", raw)
    assert refusal.value.line == 3


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
def test_utf_16_without_its_byte_order_mark_is_refused(encoding):
    with pytest.raises(UnreadableFile, match=r"UTF-8|U\+0000"):
        open_sheets("units.csv", OFFICE.encode(encoding))


def test_damaged_utf_16_is_not_blamed_on_an_old_font():
    raw = "a,b\nThiếu số liệu quý IV của phường,1".encode("utf-16")
    with pytest.raises(UnreadableFile, match="UTF-16"):
        open_sheets("units.csv", raw.replace(b"\xbf\x1e", b"\xbf\xd8"))


def test_utf_16_that_is_cut_off_is_refused_with_its_row():
    with pytest.raises(UnreadableFile, match=r"UTF-16 \(gặp byte 0x50") as refusal:
        open_sheets("units.csv", f"{OFFICE}P".encode("utf-16")[:-1])
    assert refusal.value.line == 3


@pytest.mark.parametrize("lines", [60, 1_000])
@pytest.mark.parametrize(("delimiter", "other"), [(";", ","), (",", ";"), ("\t", ",")])
def test_what_a_quoted_cell_holds_does_not_decide_the_separator(lines, delimiter, other):
    note = f'việc ""một""{other} việc hai{other} việc ba\n' * lines
    rows = ["unit", "note"], ["P1", f'"{note}"'], ["P2", "xong"]
    (sheet,) = open_sheets("units.csv", "\n".join(map(delimiter.join, rows)).encode()).sheets
    assert [row.cells[0] for row in sheet.rows] == ["unit", "P1", "P2"]


def workbook(*rows, hidden=False):
    """A workbook with real numbers and dates; its table does not begin in the first cell."""
    out = io.BytesIO()
    book = xlsxwriter.Workbook(out, {"default_date_format": "dd/mm/yyyy"})
    sheet = book.add_worksheet("Đơn vị")
    for n, row in enumerate(rows):
        sheet.write_row(n + 2, 1, row)
    other = book.add_worksheet("Danh mục")
    other.write("A1", "x")
    if hidden:
        other.hide()
    book.close()
    return out.getvalue()


def test_a_workbook_is_read_by_its_content_whatever_its_name():
    raw = workbook(
        ["Mã đơn vị", "Tên đơn vị", "Từ ngày", "Điểm"],
        ["P1", "UBND phường Mẫu Hưng", date(2024, 12, 5), 70.5],
    )
    table = read_table(LAYOUT, raw, "units.csv")
    assert table.faults == []
    assert [dict(row.cells) for row in table.rows] == [ROW]
    assert table.remarks == ["bỏ qua trang «Danh mục»"]


def test_a_percentage_is_read_as_people_see_it():
    out = io.BytesIO()
    book = xlsxwriter.Workbook(out)
    sheet = book.add_worksheet("Kết quả")
    for n, (value, look) in enumerate(
        [(0.9725, "0.00%"), (1, "0%"), (0.97255, "0.000%"), (0.5, "0.0")]
    ):
        sheet.write_number(n, 28, value, book.add_format({"num_format": look}))
    book.close()
    (page,) = open_sheets("ket-qua.xlsx", out.getvalue()).sheets
    cells = [row.cells[-1] for row in page.rows]
    assert cells == ["97.25%", "100%", "97.2550%", 0.5]
    assert a_measurement(cells[0]) == "97.25"


@pytest.mark.parametrize("name", ["ti-le.ods", "ti-le.xls", "ti-le-dai.xls"])
def test_a_percentage_in_a_workbook_of_another_kind_is_read_as_people_see_it(name):
    results, quarters = open_sheets(name, (SAVED / name).read_bytes()).sheets
    cells = [row.cells[-1] for row in results.rows]
    assert cells == ["97.25%", "100%", "97.2550%", 0.5, "75%"]
    assert [row.cells for row in quarters.rows[:2]] == [("50%", "50%", "50%"), ("", "25%", "", 7)]


def test_a_fault_in_a_workbook_names_its_sheet_and_cell():
    raw = workbook(
        ["Mã đơn vị", "Tên đơn vị", "Từ ngày", "Điểm"],
        ["P1", "UBND phu?ng M?u", date(2024, 12, 5), "bảy"],
    )
    found = read_table(LAYOUT, raw, "don-vi.xlsx").faults
    assert [fault.place for fault in found] == [
        "don-vi.xlsx, trang «Đơn vị», ô C4",
        "don-vi.xlsx, trang «Đơn vị», ô E4",
    ]


@pytest.mark.parametrize(
    ("given", "key", "answers", "value"),
    [
        ("1.000", "decimal", Answers(decimal=","), 1000),
        ("1.000", "decimal", Answers(decimal="."), 1),
        ("12/05/2024", None, Answers(dates="month"), date(2024, 12, 5)),
        ("12/31/2024", "dates", Answers(dates="month"), date(2024, 12, 31)),
        ("05/12", "year", Answers(year="2024"), date(2024, 12, 5)),
    ],
)
def test_what_has_two_meanings_is_asked(given, key, answers, value):
    column = "points" if "." in given else "from"
    text = CLEAN.replace("70.5" if column == "points" else "2024-12-05", given)
    asked = read_table(LAYOUT, text.encode())
    assert [question.key for question in asked.questions] == ([key] if key else [])
    (row,) = read_table(LAYOUT, text.encode(), answers=answers).rows
    assert row[column] == value


def test_a_question_is_asked_once_for_the_whole_file():
    text = CLEAN + "P2,UBND phường Mẫu Thịnh,2024-12-05,1.000\n" * 3
    (fault,) = read_table(LAYOUT, text.encode()).faults
    assert "(và 2 ô khác như vậy)" in str(fault)


REFUSED = {
    "too large": (lambda: b"a" * (MOST_BYTES + 1), "lớn hơn 50 MB"),
    "a damaged workbook": (lambda: workbook(["a"])[:-60], "không đọc được"),
    "a PDF": (lambda: b"%PDF-1.7", "là tệp PDF"),
    "a web page named .xls": (lambda: b"<html><table>", "là trang web"),
    "a font of before": (lambda: "UBND ph\u00adêng MÉu, x· T©n".encode("cp1252"), "TCVN3"),
}


@pytest.mark.parametrize("name", REFUSED)
def test_a_file_that_cannot_be_read_says_why(name):
    make, says = REFUSED[name]
    with pytest.raises(UnreadableFile, match=says):
        open_sheets("units.csv", make())


def test_a_workbook_with_too_many_sheets_is_refused():
    out = io.BytesIO()
    book = xlsxwriter.Workbook(out)
    for _ in range(51):
        book.add_worksheet()
    book.close()
    with pytest.raises(UnreadableFile, match="có 51 trang tính"):
        open_sheets("units.xlsx", out.getvalue())


def test_rows_are_counted_up_to_the_limit():
    assert len(open_sheets("units.csv", b"a\n\n\nb\nc\n", most_rows=3).sheets[0].rows) == 3
    with pytest.raises(UnreadableFile, match="có hơn 3 dòng"):
        open_sheets("units.csv", b"a\nb\nc\nd\n", most_rows=3)


def test_too_many_rows_are_refused_as_such_and_not_as_too_slow(monkeypatch):
    monkeypatch.setattr(patterns, "CALL_SECONDS", 0.01)
    monkeypatch.setattr(patterns, "ALLOWANCE_PER_CHARACTER", 0)
    with pytest.raises(UnreadableFile, match="có hơn 3 dòng"):
        open_sheets("units.csv", b"a\n" * 5_000_000, most_rows=3)


def test_endless_blank_lines_are_refused(monkeypatch):
    monkeypatch.setattr(limits, "MOST_CELLS", 100)
    with pytest.raises(UnreadableFile, match="có hơn 100 ô"):
        open_sheets("units.csv", b"\n" * 101)


@pytest.mark.parametrize(
    ("part", "row"),
    [
        ("xl/worksheets/sheet1.xml", "<row><c><v>1</v></c></row>"),
        ("content.xml", "<text:p>1</text:p></table:table-row>"),
        ("word/document.xml", "<w:tr><w:t>1</w:t></w:tr>"),
    ],
)
def test_a_long_list_is_refused_before_a_parser_could_find_it_damaged(part, row):
    with zipfile.ZipFile(out := io.BytesIO(), "w") as package:
        package.writestr(part, row * 300_000)
    with pytest.raises(UnreadableFile, match="có hơn 900 dòng"):
        open_sheets("units", out.getvalue(), most_rows=900)


def test_a_package_that_would_grow_too_large_is_not_opened(monkeypatch):
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as package:
        package.writestr("xl/worksheets/sheet1.xml", bytes(3 * limits.MEGABYTE))
    assert len(out.getvalue()) < 10_000
    monkeypatch.setattr(limits, "MOST_UNPACKED", 2 * limits.MEGABYTE)
    with pytest.raises(UnreadableFile, match="giải nén ra hơn 2 MB"):
        open_sheets("units.xlsx", out.getvalue())


@pytest.mark.parametrize("rows", [1, 2])
def test_merged_rows_of_an_ods_are_said_to_be_unread(rows):
    cell, out = b"<table:table-cell ", io.BytesIO()
    merged = cell + b'table:number-rows-spanned="%d" ' % rows
    with (
        zipfile.ZipFile(Path(__file__).parent / "saved/ti-le.ods") as old,
        zipfile.ZipFile(out, "w") as new,
    ):
        for name in old.namelist():
            new.writestr(name, old.read(name).replace(cell, merged, 1))
    assert ("ô gộp" in str(open_sheets("a.ods", out.getvalue()).remarks)) is (rows > 1)


@pytest.mark.parametrize(
    "note", [b"", b"<office:annotation><text:p>a</text:p></office:annotation>"]
)
def test_a_comment_in_an_ods_is_noticed(note):
    end, out = b"</table:table-cell>", io.BytesIO()
    with (
        zipfile.ZipFile(Path(__file__).parent / "saved/ti-le.ods") as old,
        zipfile.ZipFile(out, "w") as new,
    ):
        for name in old.namelist():
            new.writestr(name, old.read(name).replace(end, note + end, 1))
    assert open_sheets("a.ods", out.getvalue()).sheets[0].marks.has_comments is bool(note)


def test_a_raised_note_mark_in_an_xls_is_no_digit_of_its_figure():
    """LibreOffice saved 25 with a raised 1, 5 m with a raised 2, and 25 with a bold 5."""
    (sheet,) = open_sheets("so-mu.xls", (SAVED / "so-mu.xls").read_bytes()).sheets
    assert sheet.rows[0].cells == ("25", "5 m²", "25")
    assert sheet.marks.noted == {(1, 0): "25¹"}

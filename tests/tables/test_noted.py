"""The same workbook comes back with its faults as notes on the cells."""

import io
from pathlib import Path

import openpyxl
import pytest
import xlsxwriter

from ledger.importing.season_files.files import UNITS
from ledger.tables import read_table
from ledger.tables.annotated_copy import NOTES_APART_NOTICE, annotate_file
from ledger.tables.faults import FileFault

pytestmark = pytest.mark.filterwarnings("ignore:Workbook contains no default style")


def notes(raw):
    """The notes of a workbook by sheet and cell."""
    book = openpyxl.load_workbook(io.BytesIO(raw))
    return {
        (sheet.title, cell.coordinate): cell.comment.text
        for sheet in book
        for row in sheet.iter_rows()
        for cell in row
        if cell.comment
    }


def test_a_workbook_keeps_its_cells_and_gets_notes():
    out = io.BytesIO()
    book = xlsxwriter.Workbook(out)
    sheet = book.add_worksheet("Đơn vị")
    sheet.write_row("B3", ["Mã đơn vị", "Tên đơn vị", "Cụm", "Từ ngày", "Đến ngày"])
    sheet.write_row("B4", ["Phường 1", "UBND phường Mẫu 1", "C1", "2024-13-01"])
    sheet.write_formula("H4", "=1+1", None, 2)
    book.close()
    table = read_table(UNITS, out.getvalue(), "don-vi.xlsx")
    name, noted, _ = annotate_file("don-vi.xlsx", out.getvalue(), table.faults)
    assert name == "don-vi-ghi-chu.xlsx"
    assert {place: text.partition(";")[0] for place, text in notes(noted).items()} == {
        ("Đơn vị", "B4"): "«Phường 1» không dùng làm mã được",
        ("Đơn vị", "E4"): "«2024-13-01» không có trong lịch",
        ("Đơn vị", "H3"): "cột H không có tiêu đề có số liệu chưa được đọc",
    }
    assert openpyxl.load_workbook(io.BytesIO(noted))["Đơn vị"]["H4"].value == "=1+1"


def test_a_text_file_comes_back_as_a_workbook_without_formulas():
    raw = b"unit,name,cluster,from,to\nP1,=1+1,C1,2024-02-30,\n"
    table = read_table(UNITS, raw)
    name, noted, _ = annotate_file("units.csv", raw, table.faults)
    assert name == "units-ghi-chu.xlsx"
    assert list(notes(noted)) == [("Tệp", "D2")]
    cell = openpyxl.load_workbook(io.BytesIO(noted)).active["B2"]
    assert (cell.value, cell.data_type) == ("=1+1", "s")


WRONG = FileFault("bang.xlsx", 6, "", "=cộng sai", sheet="Sheet1", cell="D6")
SAVED = Path(__file__).parent / "saved"
LOST = {
    "raised mark": lambda b, s: s.write_rich_string("A1", "27,5", b.add_format({"font_script": 1}), "1"),
    "own note": lambda _, s: s.write_comment("D6", "Đã hỏi lại"),
    "text box": lambda _, s: s.insert_textbox("F1", "Dự thảo"),
    "picture": lambda _, s: s.insert_image("F1", next(Path("api/pages/static").rglob("*.png"))),
    "macro": lambda b, _: b.add_vba_project(io.BytesIO(b"macro"), is_stream=True),
    "sparkline": lambda _, s: s.add_sparkline("F6", {"range": "A6:D6"}),
    "under merged cells": lambda _, s: (s.merge_range("A1:A2", 7), s.write("A2", 8)),
    "header of two lines": lambda _, s: s.set_header("&CUBND\nPhòng Nội vụ"),
    "company": lambda b, _: b.set_properties({"company": "UBND"}),
    "read only": lambda b, _: b.read_only_recommended(),
}  # fmt: skip


def made(fill):
    with xlsxwriter.Workbook(out := io.BytesIO()) as book:
        fill(book, book.add_worksheet())
    return out.getvalue()


@pytest.mark.parametrize("lost", [*LOST, "notes-and-text-box.xlsx"])
def test_where_a_copy_would_lose_something_the_faults_are_listed_apart(lost):
    raw = made(LOST[lost]) if lost in LOST else (SAVED / lost).read_bytes()
    noted = annotate_file("bang.xlsx", raw, [WRONG])
    (sheet,) = openpyxl.load_workbook(io.BytesIO(noted.content), data_only=True)
    said, _, fault = sheet.values
    assert (noted.is_copy, said[1], fault) == (
        False,
        f"{NOTES_APART_NOTICE}.",
        (WRONG.place, "=cộng sai"),
    )


def test_a_copy_keeps_the_offices_colour_and_has_every_note_of_merged_cells():
    raw = made(lambda b, s: s.merge_range("D5:D6", 7, b.add_format({"bg_color": "#00FF00"})))
    noted = annotate_file("bang.xlsx", raw, [WRONG, WRONG._replace(cell="D5", says="khác")])
    cell = openpyxl.load_workbook(io.BytesIO(noted.content)).active["D5"]
    assert (cell.fill.fgColor.rgb, cell.comment.text) == ("FF00FF00", "=cộng sai\nkhác")


def test_the_copy_of_a_text_file_keeps_a_note_mark():
    noted = annotate_file("bang.csv", "Tên;Điểm\nA;27,5¹".encode(), [])
    assert openpyxl.load_workbook(io.BytesIO(noted.content)).active["B2"].value == "27,5¹"

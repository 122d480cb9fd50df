"""The same workbook comes back with its faults as notes on the cells."""

import io

import openpyxl
import pytest
import xlsxwriter

from ledger.office.season_files.files import UNITS
from ledger.tables import read_table
from ledger.tables.noted import with_notes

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
    name, noted = with_notes("don-vi.xlsx", out.getvalue(), table.faults)
    assert name == "don-vi-ghi-chu.xlsx"
    assert {place: text.partition(";")[0] for place, text in notes(noted).items()} == {
        ("Đơn vị", "B4"): "«Phường 1» không dùng làm mã được",
        ("Đơn vị", "E4"): "«2024-13-01» không có trong lịch",
    }
    assert openpyxl.load_workbook(io.BytesIO(noted))["Đơn vị"]["H4"].value == "=1+1"


def test_a_text_file_comes_back_as_a_workbook_without_formulas():
    raw = b"unit,name,cluster,from,to\nP1,=1+1,C1,2024-02-30,\n"
    table = read_table(UNITS, raw)
    name, noted = with_notes("units.csv", raw, table.faults)
    assert name == "units-ghi-chu.xlsx"
    assert list(notes(noted)) == [("Tệp", "D2")]
    cell = openpyxl.load_workbook(io.BytesIO(noted)).active["B2"]
    assert (cell.value, cell.data_type) == ("=1+1", "s")

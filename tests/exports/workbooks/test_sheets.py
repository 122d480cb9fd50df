"""Spreadsheets: what people typed stays text, and figures stay figures."""

import csv
from datetime import date
from decimal import Decimal
from io import BytesIO, StringIO

import openpyxl
import pytest

from ledger.exports.workbooks.sheet import Tab, TabColumn, csv_text, workbook


def sheet(*cells):
    return Tab("Thử", [TabColumn(f"Cột {n}") for n in range(len(cells))], [cells])


def in_csv(*cells):
    text = csv_text(sheet(*cells)).decode("utf-8-sig")
    return list(csv.reader(StringIO(text)))[1]


@pytest.mark.parametrize(
    "typed", ["=1+1/QĐ-UBND", "+84 24", "-5 điểm", "@tong", "\t=1", "http://x", "007", "1e5"]
)
def test_typed_text_never_becomes_a_formula_a_link_or_a_number(typed):
    cell = openpyxl.load_workbook(BytesIO(workbook([sheet(typed)]))).active["A2"]
    assert (cell.data_type, cell.value, cell.hyperlink) == ("s", typed, None)
    assert in_csv(typed)[0][0] not in "=+-@\t"


def test_negative_points_stay_numbers_and_days_stay_days():
    cells = (Decimal("-5.00"), date(2024, 12, 5), 7, None)
    row = openpyxl.load_workbook(BytesIO(workbook([sheet(*cells)]))).active[2]
    assert [cell.data_type for cell in row] == ["n", "d", "n", "n"]
    assert (row[0].value, row[1].value.date(), row[2].value, row[3].value) == (-5, *cells[1:])
    assert in_csv(*cells) == ["-5.00", "2024-12-05", "7", ""]

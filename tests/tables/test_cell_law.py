"""A cell means what its author saw. If the reader cannot know that, it names the cell."""

import io
import random
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from functools import partial

import openpyxl
import pytest
import xlsxwriter

from ledger.tables import Answers, Column, Layout, open_sheets, read_table
from ledger.tables.annotated_copy import annotate_file
from ledger.tables.cells import (
    BadCell,
    a_code,
    a_day,
    a_score,
    a_text,
    points,
    typed_day,
    written_day_first,
)
from ledger.tables.days import time_in
from tests.tables.saving import Typed, as_csv, as_ods, as_text, as_xls, as_xlsx, changed

LAYOUT = Layout(
    "table.csv",
    (
        Column("code", a_code),
        Column("points", a_score),
        Column("day", a_day),
        Column("document", a_text),
    ),
)
WAYS = {
    "commas": partial(as_csv, delimiter=",", encoding="utf-8"),
    "semicolons": partial(as_csv, delimiter=";", encoding="utf-8-sig"),
    "Windows-1258": partial(as_csv, delimiter=";", encoding="cp1258"),
    "Unicode text": partial(as_csv, delimiter="\t", encoding="utf-16"),
    "xlsx": as_xlsx,
    "xlsx from 1904": partial(as_xlsx, from_1904=True),
    "xls": as_xls,
    "xls from 1904": partial(as_xls, from_1904=True),
    "ods": as_ods,
}
REFUSED = object()
MAY_BE_REFUSED = "1.1"
"""As a number, this code may have been 1.10; as text it is certain."""


def some_codes(chance):
    number = chance.randrange(1, 9999)
    cells = [
        as_text(f"0{number}"),
        Typed(number, "General", str(number)),
        Typed(number, "00000", f"{number:05}"),
        Typed(number, '"P"0000', f"P{number:04}"),
        Typed(number, "00-000", f"{number // 1000:02}-{number % 1000:03}"),
        Typed(2.1, "0.00", "2.10"),
        Typed(1.1, "General", MAY_BE_REFUSED),
    ]
    made_a_day = Typed(date(2024, 2, 1), "dd/mm/yyyy", "01/02/2024")
    return [*((cell, cell.shown) for cell in cells), (made_a_day, REFUSED)]


def some_points(chance):
    figure = Decimal(chance.randrange(100, 99999)) / 100
    share = chance.randrange(1, 100)
    return [
        (Typed(float(figure), "General", str(figure)), figure),
        (Typed(float(figure) + 0.004, "0.00", f"{figure:.2f}"), figure),
        (Typed(float(figure), "0.0000E+00", f"{float(figure):.4E}"), figure),
        (as_text(f"{figure:.2f}".replace(".", ",")), figure),
        (Typed(share, "000", f"{share:03}"), share),
        (Typed(share / 100, "0%", f"{share}%"), REFUSED),
        (as_text(f"{share} %"), REFUSED),
        (Typed(stored=True, look="General", shown="TRUE"), REFUSED),
    ]


def some_days(chance):
    day = date(2024, 1, 1) + timedelta(chance.randrange(366))
    moment = datetime.combine(day, time(chance.randrange(24), chance.randrange(60)))
    cells = [
        Typed(day, "yyyy-mm-dd", day.isoformat()),
        Typed(day, "d-mmm-yy", f"{day.day}-{day:%b-%y}"),
        Typed(moment, "yyyy-mm-dd hh:mm", f"{moment:%Y-%m-%d %H:%M}"),
        as_text(f"{moment.isoformat()}+07:00"),
        as_text(f"{(moment - timedelta(hours=7)).isoformat()}Z"),
        as_text(f"{day:%B} {day.day}, 2024"),
        as_text(f"ngày {day.day} tháng {day.month} năm 2024"),
    ]
    return [*((cell, day) for cell in cells), (Typed(45635, "General", "45635"), REFUSED)]


def some_documents(chance):
    number = chance.randrange(1, 999)
    cells = [
        as_text(f"{number}/QĐ-UBND"),
        as_text("Công văn, thông báo, đơn, thư, báo cáo"),
        as_text('Thư "A"; công văn'),
        Typed(number, "General", str(number)),
        Typed(number, "0000", f"{number:04}"),
    ]
    made_days = [
        Typed(date(2024, 12, 1), "mmm-yy", "Dec-24"),
        Typed(date(2024, 12, 5), "d-mmm", "5-Dec"),
    ]
    return [*((cell, cell.shown) for cell in cells), *((cell, REFUSED) for cell in made_days)]


@pytest.mark.parametrize("seed", range(2))
@pytest.mark.parametrize("way", WAYS)
def test_a_cell_is_read_as_shown_or_refused_by_its_place(way, seed):
    chance = random.Random(f"{way} {seed}")  # noqa: S311 — seeded draws are no secrets
    columns = [
        chance.sample(kinds := some(chance) + some(chance), len(kinds))[:14]
        for some in (some_codes, some_points, some_days, some_documents)
    ]
    rows = [*zip(*columns, strict=True)]
    header = [as_text(column.name) for column in LAYOUT.columns]
    table = read_table(LAYOUT, WAYS[way]([header, *([cell for cell, _ in row] for row in rows)]))
    named = {(fault.line, fault.column) for fault in table.faults}
    for read, row in zip(table.rows, rows, strict=True):
        for column, (cell, meant) in zip(LAYOUT.columns, row, strict=True):
            if (read.line, column.name) in named:
                assert meant in {REFUSED, MAY_BE_REFUSED}, (cell, table.faults)
            else:
                assert read[column.name] == meant, cell


@pytest.mark.parametrize(
    "text",
    [
        "2024-12-16 14:30:00",
        "2024-12-16T00:00:00Z",
        "2024-12-15T13:00:00-05:00",
        "2024-12-15 20:00:00.5+00",
        "2024/12/16 11:30:00 PM GMT+7",
        "16/12/2024 8:15",
        "16/12/2024, 2:30:00 CH",
        "14 giờ 30 ngày 16/12/2024",
        "Thứ Hai, 16/12/2024",
        "Monday, December 16th, 2024",
        "2024-12-15 18:30Z",
        "2024-12-15 18:30+00:00",
        "2024-12-15t18:30:00z",
        "ngày 16 tháng mười hai năm 2024",
    ],
)
def test_a_day_with_a_time_a_zone_or_a_months_name_is_its_day_in_vietnam(text):
    assert a_day(text) == date(2024, 12, 16)


@pytest.mark.parametrize(
    ("text", "hour"),
    [
        ("05/12/2024 14 giờ-17 giờ", 14),
        ("05/12/2024 14:00-17", 14),
        ("05/12/2024 8:00-11:00", 8),
        ("2024-12-05 14:00-17:00", 14),
        ("05/12/2024 18:00 GMT +7", 18),
        ("05/12/2024 20:00:00-05:00", 20),
        ("5 Dec 2024 20:00 UTC", 20),
        ("2024-12-05 20:00 CST", 20),
        ("2024-12-05T14:00-16:00", 14),
        ("2024-12-05 08:00-11:00", 8),
        ("Thu Dec 05 2024 23:00:00 GMT+0700 (Indochina Time)", 23),
    ],
)
def test_the_written_day_and_time_count_unless_the_text_is_an_iso_instant(text, hour):
    assert (a_day(text), time_in(text)) == (date(2024, 12, 5), time(hour))


@pytest.mark.parametrize(
    "text",
    [
        "Dec 2024",
        "Dec-24",
        "32-Dec-24",
        "16-20 Dec 2024",
        "16/12/2024 - 20/12/2024",
        "16/12/2024 25:00",
        "16/12/2024 22:00-17/12/2024",
        "2024-12-16T25:00Z",
    ],
)
def test_nothing_is_guessed_to_make_a_text_a_day(text):
    with pytest.raises(BadCell, match="không phải là ngày"):
        a_day(text)


def test_the_order_of_day_and_month_holds_for_a_day_with_a_time():
    assert written_day_first("05/11/2024 8:15")
    assert not written_day_first("2024-11-05 8:15")
    assert typed_day("05/11/2024 8:15") == date(2024, 11, 5)
    assert a_day("05/11/2024 8:15", Answers(dates="month")) == date(2024, 5, 11)


def test_a_percentage_is_no_number_of_points():
    with pytest.raises(BadCell, match="là tỷ lệ phần trăm"):
        points("90%")


def with_formula(*result):
    with xlsxwriter.Workbook(out := io.BytesIO()) as book:
        sheet = book.add_worksheet()
        sheet.write_row(0, 0, [column.name for column in LAYOUT.columns])
        sheet.write_row(1, 0, ["A", "", "2024-12-05", "Note 1"])
        sheet.write_formula(1, 1, "=200-20", None, *result)
    return out.getvalue()


def test_the_zero_that_stands_in_for_a_formulas_result_is_refused():
    (fault,) = read_table(LAYOUT, with_formula()).faults
    assert (fault.cell, fault.says) == ("B2", "là công thức chưa có kết quả")


@pytest.mark.parametrize("result", [180, 0.0])
def test_a_formulas_stored_result_is_read(result):
    """The ledger's own forms store a result of zero as 0.0."""
    assert read_table(LAYOUT, with_formula(result)).rows[0]["points"] == result


def test_a_computed_zero_stays_one_in_the_copy_with_notes():
    book = openpyxl.load_workbook(io.BytesIO(with_formula()))
    book.calculation.fullCalcOnLoad = None
    book.save(out := io.BytesIO())
    computed = changed(out.getvalue(), (b"<v />", b"<v>0</v>"), (b"<v></v>", b"<v>0</v>"))
    copy = annotate_file("table.xlsx", computed, [])
    assert copy.is_copy
    assert [read_table(LAYOUT, raw).rows[0]["points"] for raw in (computed, copy.content)] == [0, 0]


@pytest.mark.parametrize("save", [as_xlsx, as_xls, as_ods])
def test_a_number_whose_format_hides_its_decimals_is_named(save):
    sheets = open_sheets("table", save([[Typed(899.6, "0", "900"), Typed(900, "0", "900")]]))
    assert sheets.sheets[0].rows[0].cells == (899.6, 900)
    assert sheets.remarks[0].endswith("hãy xem lại: A1 (900: 899.6)")


def test_a_short_file_in_utf_8_is_never_taken_for_another_encoding():
    rows = open_sheets("table", "a,b\nU0,–\nU1,✅\nU2,ư\nU3,✅\n".encode()).sheets[0].rows
    assert [row.cells[1] for row in rows] == ["b", "–", "✅", "ư", "✅"]


def test_commas_in_names_do_not_make_a_semicolon_file_one_of_commas():
    name = "Kinh tế, tài chính, ngân sách, đầu tư, đất đai"
    text = "code;name;max\n" + "".join(f"I.{n};{name};100\n" for n in range(5))
    assert open_sheets("criteria.csv", text.encode()).sheets[0].rows[1].cells == (
        "I.0",
        name,
        "100",
    )

"""What a cell shows counts, in every kind of workbook and in the copy with notes."""

import io
import struct
import zipfile
from decimal import Decimal

import openpyxl
import pytest
import xlsxwriter

from ledger.tables import Column, Layout, open_sheets, read_table
from ledger.tables.annotated_copy import annotate_file
from ledger.tables.cells import a_code, a_score, a_text
from ledger.text.unreadable import UnreadableFile
from tests.tables.saving import changed, container, packed

pytestmark = pytest.mark.filterwarnings("ignore:Workbook contains no default style")

LAYOUT = Layout(
    "diem.csv",
    (
        Column("code", a_code),
        Column("points", a_score, blank=True),
        Column("note", a_text, optional=True, blank=True),
    ),
)
NUMBERS = [
    (240.5037, "#,##0.00_)", 240.5),
    (2.675, "0.00", 2.68),
    (899.6, "0", 899.6),
    (899.65, "0.0", 899.65),
    (97.25, '0.00"%"', "97.25%"),
    (97.25, "0.00\\%", "97.25%"),
    (0.972549, "0.00%", "97.25%"),
    (0.9725, "0%", "97.25%"),
    (-5.004, "0.00;[Red]-0.00", -5),
]
"""What is stored, its format, and what is read."""


def xlsx(*formulas):
    """A table with a formula in each row, given with the value stored beside it."""
    out = io.BytesIO()
    with xlsxwriter.Workbook(out) as book:
        sheet = book.add_worksheet("Điểm")
        sheet.write_row(0, 0, ["code", "points"])
        for n, (value, look) in enumerate(formulas, start=1):
            sheet.write(n, 0, f"I.{n}")
            sheet.write_formula(n, 1, "=C1", book.add_format({"num_format": look}), value)
    return out.getvalue()


def strict(raw):
    old, new = b"http://schemas.openxmlformats.org/", b"http://purl.oclc.org/ooxml/"
    kinds = (b"spreadsheetml/2006/main", b"officeDocument/2006/relationships")
    return changed(raw, *((old + kind, new + kind.replace(b"2006/", b"")) for kind in kinds))


def xls(first=(), last=b""):
    """A column with the numbers, an error that was typed, and one that was computed."""

    def part(kind, records):
        records = [(0x809, struct.pack("<2H12x", 0x600, kind)), *records, (0x0A, b"")]
        return b"".join(struct.pack("<2H", one, len(data)) + data for one, data in records)

    looks, cells = [*first], []
    for n, (value, look, _) in enumerate(NUMBERS):
        looks.append((0x41E, struct.pack("<2HB", 164 + n, len(look), 1) + look.encode("utf-16-le")))
        looks.append((0xE0, struct.pack("<2H16x", 0, 164 + n)))
        cells.append((0x203, struct.pack("<3Hd", n, 0, n, value)))
    cells.append((0x205, struct.pack("<3H2B", 20, 0, 0, 0x17, 1)))
    cells.append((0x06, struct.pack("<3HBxB3xH6xH2B", 21, 0, 0, 2, 0x0F, 0xFFFF, 2, 0x1C, 0x0F)))
    begins = len(part(5, looks)) + 13
    listed = (0x85, struct.pack("<I2x2B", begins, 1, 0) + b"S")
    return container("Workbook", part(5, [*looks, listed]) + part(0x10, cells) + last)


def ods(*cells, manifest=""):
    spaces = " ".join(
        f'xmlns:{name}="urn:{name}"' for name in ("office", "table", "text", "calcext")
    )
    rows = "".join(
        f"<table:table-row><table:table-cell {given}>{text and f'<text:p>{text}</text:p>'}"
        "</table:table-cell></table:table-row>"
        for given, text in cells
    )
    return packed(
        {
            "mimetype": "application/vnd.oasis.opendocument.spreadsheet",
            "META-INF/manifest.xml": f"<manifest:manifest>{manifest}</manifest:manifest>",
            "content.xml": f"<office:document-content {spaces}><office:body><office:spreadsheet>"
            f'<table:table table:name="S">{rows}</table:table>'
            "</office:spreadsheet></office:body></office:document-content>",
        }
    )


def column(raw):
    return [row.cells[-1] for row in open_sheets("bang", raw).sheets[0].rows]


@pytest.mark.parametrize("saved", [bytes, strict])
def test_a_number_is_read_as_shown_unless_its_format_has_fewer_than_two_decimals(saved):
    raw = saved(xlsx(*(one[:2] for one in NUMBERS)))
    assert column(raw)[1:] == [read for *_, read in NUMBERS]
    assert open_sheets("diem.xlsx", raw).remarks == (
        "trang «Điểm», số được đọc như ô hiển thị: ô B2 lưu 240,5037, đọc là 240,50; "
        "ô B3 lưu 2,675, đọc là 2,68; ô B8 lưu 97,2549%, đọc là 97,25%; ô B10 lưu -5,004, đọc là -5,00",
        "trang «Điểm», ô hiển thị số đã làm tròn được đọc theo số đã gõ, hãy xem lại: "
        "B4 (900: 899.6), B5 (899.7: 899.65)",
    )


def test_a_binary_workbook_is_read_as_shown_with_its_errors():
    assert column(xls()) == [*(read for *_, read in NUMBERS), "#REF!", "#VALUE!"]


def test_a_workbook_of_libreoffice_is_read_as_shown_with_its_errors():
    number, formula = 'office:value-type="float" office:value=', 'table:formula="of:=1" '
    raw = ods(
        (f'{number}"240.5037"', "240,50"),
        (f'{number}"899.6"', "900"),
        (f'{number}"1234.4"', "1.234"),
        (f'{number}"97.25"', "97,25%"),
        (f'{formula}{number}"0"', "#DIV/0!"),
        (f'{formula}office:value-type="string" calcext:value-type="error"', "Err:502"),
        (formula, ""),
    )
    assert column(raw) == [240.5, 899.6, 1234.4, "97.25%", "#DIV/0!", "Err:502", "=…"]


def test_an_error_with_a_translated_name_is_still_an_error():
    error = 'table:formula="of:=1" office:value-type="string" calcext:value-type="error"'
    assert column(ods((error, "#TÊN?"))) == ["#N/A"]
    assert column(changed(xlsx(("#REF!", "0")), (b"#REF!", "#TÊN?".encode())))[1:] == ["#N/A"]


def test_errors_and_formulas_without_a_value_are_faults_and_no_blanks():
    book = openpyxl.Workbook()
    for row in (
        ["code", "points", "note"],
        ["V.1", "#VALUE!"],
        ["P.1", "=-5*1"],
        ["P.2", 0, "#REF!"],
    ):
        book.active.append(row)
    book.save(out := io.BytesIO())
    assert [(f.cell, f.found, f.says) for f in read_table(LAYOUT, out.getvalue()).faults] == [
        ("B2", "#VALUE!", "là ô báo lỗi, không có giá trị"),
        ("B3", "=…", "là công thức chưa có kết quả"),
        ("C4", "#REF!", "là ô báo lỗi, không có giá trị"),
    ]


def test_the_copy_with_notes_is_read_like_the_original():
    raw = xlsx(
        (-5, "0"), ("#REF!", "0"), ("a<b", "0"), (240.5037, "0.00"), ("EMPTY", "0"), ("", "0")
    )
    raw = changed(raw, (b"EMPTY", b""))
    table = read_table(LAYOUT, raw)
    assert [fault.cell for fault in table.faults] == ["B3", "B4", "B7"]
    assert read_table(LAYOUT, strict(raw)).faults == table.faults
    assert not annotate_file("diem.xlsx", strict(raw), table.faults).is_copy
    again = read_table(LAYOUT, annotate_file("diem.xlsx", raw, table.faults)[1])
    assert (again.rows, again.faults) == (table.rows, table.faults)
    assert [row["points"] for row in again.rows[:4]] == [-5, None, None, Decimal("240.50")]


def test_lines_of_text_that_could_not_be_told_apart_are_faults_in_the_copy_too():
    raw = b'code,points,note\nI.1,240,5,\nI.2,"1"x,\nI.3,7,\n'
    _, copy, _ = annotate_file("diem.csv", raw, read_table(LAYOUT, raw).faults)
    again = read_table(LAYOUT, copy)
    assert {fault.line for fault in again.faults} == {2, 3}
    assert [row["points"] for row in again.rows] == [None, None, 7]


def test_an_xls_with_a_package_inside_is_an_xls():
    raw = xls(last=packed({"drs/shapexml.xml": "<a/>"}))
    assert zipfile.is_zipfile(io.BytesIO(raw))
    assert column(raw)[0] == 240.5
    assert not annotate_file("bang.xls", raw, []).is_copy


@pytest.mark.parametrize(
    ("make", "says"),
    [
        (lambda: container("EncryptedPackage", b"x"), "có đặt mật khẩu"),
        (lambda: xls(first=[(0x2F, bytes(6))]), "có đặt mật khẩu"),
        (lambda: ods(manifest="<manifest:encryption-data/>"), "có đặt mật khẩu"),
        (lambda: container("WordDocument", b"x"), "là văn bản Word"),
        (lambda: packed({"xl/workbook.bin": b"x"}), "là sổ tính kiểu .xlsb"),
        (lambda: b"Rar!\x1a\x07\x00", "là tệp nén"),
    ],
)
def test_a_file_that_has_no_sheets_to_read_is_called_what_it_is(make, says):
    with pytest.raises(UnreadableFile, match=says):
        open_sheets("bang.xlsx", make())

"""Tables in Word files are read like sheets."""

import io
import zipfile

import docx
import pytest

from ledger.tables import open_sheets
from ledger.tables.files.word_tables import MOST_MARKUP, MOST_TAGS
from ledger.text.unreadable import UnreadableFile

HEADER = ("STT", "Nội dung", "Điểm chuẩn")


def word(*blocks, change=lambda _: None):
    """Return a Word file of paragraphs (texts) and tables (lists of rows)."""
    document = docx.Document()
    for block in blocks:
        if isinstance(block, str):
            document.add_paragraph(block)
            continue
        table = document.add_table(0, len(block[0]))
        for row in block:
            for cell, text in zip(table.add_row().cells, row, strict=True):
                cell.text = text
    change(document)
    document.save(saved := io.BytesIO())
    return saved.getvalue()


def package(body, numbering="", before="", styles=""):
    with zipfile.ZipFile(saved := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as parts:
        parts.writestr("word/document.xml", f"{before}<document><body>{body}</body></document>")
        parts.writestr("word/numbering.xml", f"<numbering>{numbering}</numbering>")
        parts.writestr("word/styles.xml", f"<styles>{styles}</styles>")
    return saved.getvalue()


def packed_by(method):
    with zipfile.ZipFile(saved := io.BytesIO(), "w", method) as parts:
        parts.writestr("word/document.xml", "<document><tbl/></document>")
    return saved.getvalue()


def cells(raw):
    return [[row.cells for row in sheet.rows] for sheet in open_sheets("a.docx", raw).sheets]


def test_each_table_is_a_sheet_with_its_letterhead_unless_it_continues_the_last():
    first, second, third = ("1", "Thu", "60"), ("2", "Chi", "30"), ("3", "Vay", "10")
    raw = word(
        [("Phường A", "Quốc hiệu")], [HEADER, first], [HEADER, second], "", [third],
        "Phường B", [HEADER, first], [("Người lập", "Chủ tịch")],
    )  # fmt: skip
    assert cells(raw) == [
        [("Phường A", "Quốc hiệu"), HEADER, first, second, third],
        [("Phường B",), HEADER, first, ("Người lập", "Chủ tịch")],
    ]


def test_merged_points_are_read_once_and_struck_rows_are_marked():
    def change(document):
        table = document.tables[0]
        table.cell(1, 0).merge(table.cell(1, 1))
        table.cell(2, 2).merge(table.cell(3, 2))
        table.cell(3, 1).paragraphs[0].runs[0].font.strike = True

    rows = [HEADER, ("I. Kinh tế", "", "9"), ("1", "Thu", "9"), ("2", "Chi", "")]
    raw = word(rows, change=change)
    assert cells(raw) == [rows]
    marks = open_sheets("a.docx", raw).sheets[0].marks
    assert (marks.merged, marks.struck_rows) == (((2, 3, 4),), {4})


def test_automatic_numbers_are_read_and_deleted_text_is_not():
    numbering = (
        '<abstractNum abstractNumId="0">'
        '<lvl ilvl="0"><numFmt val="upperRoman"/><lvlText val="%1."/></lvl>'
        '<lvl ilvl="1"><numFmt val="decimal"/><lvlText val="%1.%2"/></lvl>'
        '</abstractNum><num numId="1"><abstractNumId val="0"/></num>'
    )
    row = (
        '<tr><tc><p><pPr><numPr><ilvl val="{}"/><numId val="1"/></numPr></pPr></p></tc>'
        "<tc><p><del><r><delText>9</delText></r></del><ins><r><t>5</t></r></ins></p></tc></tr>"
    )
    raw = package(f"<tbl>{''.join(map(row.format, '01101'))}</tbl>", numbering)
    assert cells(raw) == [[(number, "5") for number in ("I.", "I.1", "I.2", "II.", "II.1")]]


def test_numbers_may_come_from_styles():
    numbering = (
        '<abstractNum abstractNumId="0">'
        '<lvl ilvl="0"><numFmt val="upperRoman"/><lvlText val="%1."/></lvl>'
        '<lvl ilvl="1"><pStyle val="Muc"/><isLgl/><lvlText val="%1.%2"/></lvl></abstractNum>'
        '<abstractNum abstractNumId="1"><numStyleLink val="Phan"/></abstractNum>'
        '<num numId="1"><abstractNumId val="0"/></num><num numId="2"><abstractNumId val="1"/></num>'
    )
    listed = '<numPr><numId val="{}"/></numPr>'.format
    styles = (
        f'<style styleId="Phan"><pPr>{listed(1)}</pPr></style>'
        '<style styleId="Muc"><basedOn val="Phan"/></style>'
        '<style styleId="Dam"><basedOn val="Muc"/></style>'
        '<style styleId="Vong"><basedOn val="Vong"/></style>'
    )
    styled = '<pStyle val="{}"/>'.format
    numbers = {
        styled("Phan"): "I.",
        styled("Muc"): "1.1",
        styled("Muc") + listed(0): "",
        styled("Muc") + "<rPr><del/></rPr>": "",
        styled("Dam"): "1.2",
        styled("Vong"): "",
        listed(2): "II.",
    }
    row = "<tr><tc><p><pPr>{}</pPr></p></tc><tc><p><r><t>5</t></r></p></tc></tr>"
    raw = package(f"<tbl>{''.join(map(row.format, numbers))}</tbl>", numbering, styles=styles)
    assert cells(raw) == [[(number, "5") for number in numbers.values()]]


@pytest.mark.parametrize(
    ("make", "says", "way_out"),
    [
        (lambda: word("Chỉ có lời"), "không có bảng nào", "gõ trong Word"),
        (lambda: package("<tbl>"), "bị hỏng", "lưu lại"),
        (lambda: package("<tbl/>", before='<!DOCTYPE d [<!ENTITY a "b">]>'), "bị hỏng", "lưu lại"),
        (lambda: package(f"<tbl>{'<a>' * 5000}{'</a>' * 5000}</tbl>"), "bị hỏng", "lưu lại"),
        (lambda: package(" " * MOST_MARKUP), "quá dài", "chép riêng bảng"),
        (lambda: package("<tbl/>" * MOST_TAGS), "quá dài", "chép riêng bảng"),
        (lambda: packed_by(zipfile.ZIP_BZIP2), "hỏng", "lưu lại"),
        (lambda: packed_by(zipfile.ZIP_LZMA), "hỏng", "lưu lại"),
        (lambda: b"%PDF-1.7", "là tệp PDF", "xin tệp Word hoặc Excel gốc"),
    ],
)
def test_what_cannot_be_read_is_named_with_the_way_out(make, says, way_out):
    with pytest.raises(UnreadableFile, match=says) as refused:
        open_sheets("a.docx", make())
    assert way_out in refused.value.accepts


def test_reading_ends_when_its_time_is_used_up(monkeypatch):
    monkeypatch.setattr("ledger.tables.files.word_tables.SECONDS", -1)
    with pytest.raises(UnreadableFile, match="quá dài"):
        open_sheets("a.docx", package("<p/><tbl/>"))

"""Write letters as Word files, for people who change their words by hand before they are issued.

The head and the styles are in `templates/letter.docx`, which can be changed in Word.
"""

from collections.abc import Iterator, Sequence
from io import BytesIO
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

import docx
from docx.blkcntnr import BlockItemContainer
from docx.document import Document
from docx.enum.section import WD_ORIENT
from docx.enum.table import WD_CELL_VERTICAL_ALIGNMENT
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml import OxmlElement
from docx.oxml.ns import qn
from docx.shared import Mm, Pt
from docx.table import Table as WordTable
from docx.text.paragraph import Paragraph as WordParagraph
from docxtpl.template import DocxTemplate

from ledger.exports.documents.lettering import MISSING_GLYPH, replace_letters
from ledger.exports.documents.parts import (
    WIDE_TEXT,
    Annex,
    BlankBallot,
    Cell,
    Centred,
    Closing,
    Heading,
    Notes,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedTable,
    Receivers,
    Signature,
    Signatures,
    signature_ranges,
)

DOCX = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
_TEMPLATE = Path(__file__).parent / "templates" / "letter.docx"
_WIDTH = 165.0
"""The width of a letter's text, in millimetres."""
_SHORT_TABLE = 10
_ZIP_EPOCH = (1980, 1, 1, 0, 0, 0)
_NOT_IN_XML = dict.fromkeys((0xFFFE, 0xFFFF), MISSING_GLYPH)
"""Code points that a text of the ledger may have, and XML may not."""
_ALIGNED = {
    "left": WD_ALIGN_PARAGRAPH.LEFT,
    "center": WD_ALIGN_PARAGRAPH.CENTER,
    "right": WD_ALIGN_PARAGRAPH.RIGHT,
}


def render_docx(paper: PrintedPaper) -> bytes:
    """Return a letter as a Word file. The same letter has the same bytes."""
    paper = replace_letters(paper, _NOT_IN_XML)
    template = DocxTemplate(str(_TEMPLATE))
    context = {
        "over": paper.over.upper(),
        "issuer": paper.issuer.upper(),
        "number": paper.number,
        "place": paper.place,
        "title": paper.title.upper(),
        "about": paper.about,
        "under": paper.under,
        "to": "; ".join(paper.to),
        "proof": paper.proof,
    }
    template.render(context, autoescape=True)
    letterhead = BytesIO()
    template.save(letterhead)
    document = docx.Document(letterhead)
    if not paper.over:  # the issuer's name then stands level with that of the state
        empty = document.tables[0].cell(0, 0).paragraphs[0].paragraph_format.element
        empty.getparent().remove(empty)
    if paper.layout == "wide":
        _turn_page(document)
    before_signature = {
        index for first, last in signature_ranges(paper.parts) for index in range(first, last)
    }
    for index, part in enumerate(paper.parts):
        _add_part(document, part)
        if index in before_signature:
            _keep_with_next(document, part)
    archive = BytesIO()
    document.save(archive)
    return _without_timestamps(archive)


def _turn_page(document: Document) -> None:
    """Lay the page on its side, and spread the letterhead over it."""
    page = document.sections[0]
    page.orientation = WD_ORIENT.LANDSCAPE
    page.page_width, page.page_height = page.page_height, page.page_width
    page.left_margin, page.right_margin = Mm(20), Mm(15)
    _set_widths(document.tables[0], (WIDE_TEXT * 0.45, WIDE_TEXT * 0.55))


def _text_width(document: Document) -> float:
    """Return the width within the margins, in millimetres."""
    return WIDE_TEXT if document.sections[0].orientation == WD_ORIENT.LANDSCAPE else _WIDTH


def _keep_with_next(document: Document, part: Part) -> None:
    """Keep the part that was added last on a page with what follows; of a long table, its end."""
    paragraphs = [document.paragraphs[-1]]
    if isinstance(part, PrintedTable):
        rows = [*document.tables[-1].rows]
        last_rows = rows if len(rows) <= _SHORT_TABLE else rows[-2:]
        paragraphs += [cell.paragraphs[0] for row in last_rows for cell in row.cells]
    for paragraph in paragraphs:
        paragraph.paragraph_format.keep_with_next = True


def _add_part(document: Document, part: Part) -> None:
    """Add a part at the end of a document."""
    match part:
        case Heading():
            document.add_paragraph(part.text, style="Section")
        case Centred():
            line = document.add_paragraph(part.text, style="Section").paragraph_format
            line.alignment = WD_ALIGN_PARAGRAPH.CENTER
            line.left_indent = line.first_line_indent = Mm(0)
            line.space_before = line.space_after = Pt(9)
        case Paragraph():
            paragraph = document.add_paragraph(style="Text")
            if part.lead:
                paragraph.add_run(f"{part.lead} ").bold = True
            paragraph.add_run(part.text).italic = part.italic
        case PrintedTable():
            _add_table(document, part)
        case Annex():
            _begin_section(document)
            for line in part.lines:
                document.add_paragraph(line, style="Annex")
            document.add_paragraph(style="Addressee").add_run(part.note).italic = True
        case Notes():
            note = Cell("\n".join(part.lines), part.align, italic=part.italic)
            _fill(document.add_paragraph(), note, 11, document.styles["Cell"].style_id)
        case BlankBallot():
            raise TypeError(f"{part.kind}: only forms have this part, and they are only printed")
        case _:
            _add_end(document, part)


def _begin_section(document: Document) -> None:
    """Begin a page that counts as the first. Headers and footers stay those of the letter."""
    document.add_section()
    section = document.element.body.sectPr  # the library cannot number pages
    if section.find(qn("w:pgNumType")) is None:
        numbering = OxmlElement("w:pgNumType", {qn("w:start"): "1"})
        section.insert_element_before(numbering, "w:cols", "w:titlePg", "w:docGrid")


def _add_end(document: Document, part: Closing | Signatures | Receivers) -> None:
    """Add who signs and who receives a letter."""
    match part:
        case Closing():
            document.add_paragraph(part.last, style="Text").paragraph_format.keep_with_next = True
            left, right = _side_by_side(document, (72, 93))
            _add_receivers(left, part.receivers)
            _add_signature(right, part.sign)
        case Signatures():
            count = len(part.signs)
            cells = _side_by_side(document, (_text_width(document) / count,) * count)
            for cell, sign in zip(cells, part.signs, strict=True):
                _add_signature(cell, sign)
        case Receivers():
            (cell,) = _side_by_side(document, (_WIDTH,))
            _add_receivers(cell, part.receivers)
            cell.paragraphs[0].paragraph_format.space_before = Pt(12)


def _add_table(document: Document, part: PrintedTable) -> None:
    """Add a table with its widths on columns and cells, as Word and LibreOffice each want them."""
    rows = (*part.head, *part.rows)
    table = document.add_table(len(rows), len(part.widths), style="Table Grid")
    table.autofit = False
    spare_width = _text_width(document) - sum(width or 0 for width in part.widths)
    flexible_width = spare_width / (part.widths.count(None) or 1)
    widths = [flexible_width if width is None else width for width in part.widths]
    _set_widths(table, widths)
    table_xml = document.element.body.tbl_lst[-1]
    if _text_width(document) == WIDE_TEXT:  # its columns leave 0.8 mm beside a figure
        margins = OxmlElement("w:tblCellMar")
        for side in ("w:left", "w:right"):
            margins.append(OxmlElement(side, {qn("w:w"): "40", qn("w:type"): "dxa"}))
        table_xml.tblPr.insert_element_before(margins, "w:tblLook")
    grid = [list(row.cells) for row in table.rows]
    style = document.styles["Cell"].style_id
    for top, left, cell in _cell_positions(part, len(widths)):
        target = grid[top][left]
        if cell.across > 1 or cell.down > 1:
            target = target.merge(grid[top + cell.down - 1][left + cell.across - 1])
        target.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.CENTER
        _fill(target.paragraphs[0], cell, part.size, style)
        target.paragraphs[0].paragraph_format.keep_with_next = part.together
    for index, row in enumerate(table_xml.tr_lst):
        properties = row.get_or_add_trPr()
        properties.append(OxmlElement("w:cantSplit"))
        if index < len(part.head):
            properties.append(OxmlElement("w:tblHeader"))
    document.add_paragraph(style="Receivers")


def _cell_positions(part: PrintedTable, columns: int) -> Iterator[tuple[int, int, Cell]]:
    """Yield (row, column, cell), skipping the positions that cells above span."""
    spanned_cells: set[tuple[int, int]] = set()
    for top, row in enumerate((*part.head, *part.rows)):
        free = (column for column in range(columns) if (top, column) not in spanned_cells)
        for cell in row.cells:
            left = next(free)
            for _ in range(cell.across - 1):
                next(free)
            yield top, left, cell
            spanned_cells |= {
                (top + down, left + across)
                for down in range(1, cell.down)
                for across in range(cell.across)
            }


def _fill(paragraph: WordParagraph, cell: Cell, size: float, style: str) -> None:
    paragraph.paragraph_format.element.style = style  # `paragraph.style` searches all styles
    paragraph.alignment = _ALIGNED[cell.align]
    run = paragraph.add_run(cell.text)
    run.bold, run.italic, run.font.size = cell.bold, cell.italic, Pt(size)


def _side_by_side(document: Document, widths: Sequence[float]) -> tuple[BlockItemContainer, ...]:
    """Return the cells of a table without lines, which stays on one page."""
    table = document.add_table(1, len(widths))
    table.autofit = False
    _set_widths(table, widths)
    (row_xml,) = document.element.body.tbl_lst[-1].tr_lst
    row_xml.get_or_add_trPr().append(OxmlElement("w:cantSplit"))
    return tuple(table.rows[0].cells)


def _set_widths(table: WordTable, widths: Sequence[float]) -> None:
    for column, width in zip(table.columns, widths, strict=True):
        column.width = Mm(width)
    for row in table.rows:
        for cell, width in zip(row.cells, widths, strict=True):
            cell.width = Mm(width)


def _add_receivers(cell: BlockItemContainer, receivers: Sequence[str]) -> None:
    first = cell.paragraphs[0]
    first.style = "Receivers"
    run = first.add_run("Nơi nhận:")
    run.bold = run.italic = True
    run.font.size = Pt(12)
    for receiver in receivers:
        cell.add_paragraph(f"- {receiver}", style="Receivers")


def _add_signature(cell: BlockItemContainer, sign: Signature) -> None:
    cell.paragraphs[0].style = "Signature"
    cell.paragraphs[0].add_run("\n".join(line.upper() for line in sign.lines))
    if sign.how:
        instruction = cell.add_paragraph(style="Signature").add_run(sign.how)
        instruction.bold, instruction.italic, instruction.font.size = False, True, Pt(11)
    cell.add_paragraph("\n\n\n", style="Signature")
    cell.add_paragraph(sign.name, style="Signature")


def _without_timestamps(archive: BytesIO) -> bytes:
    """Return a Word file without the time at which its parts were packed."""
    output = BytesIO()
    with ZipFile(archive) as source, ZipFile(output, "w", ZIP_DEFLATED) as target:
        for part in source.infolist():
            target.writestr(ZipInfo(part.filename, _ZIP_EPOCH), source.read(part), ZIP_DEFLATED)
    return output.getvalue()

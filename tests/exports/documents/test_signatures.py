"""Wherever a paper's last page begins, its signature has some of the text above it."""

import json
from dataclasses import asdict
from io import BytesIO
from pathlib import Path

import docx
import pytest
import typst

from ledger.exports import documents
from ledger.exports.documents.lettering import FONTS
from ledger.exports.documents.office import Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import (
    Cell,
    Paragraph,
    PrintedRow,
    PrintedTable,
    header_row,
    signature_ranges,
)
from ledger.exports.documents.word import render_docx

LETTER = Letterhead(OfficeSettings(signs_as=("Chủ tịch",)), Particulars(), "TTr", "")
TEXT = "Một đoạn văn dài hơn hai dòng của tờ trình. " * 4


def paper(count: int, *, table: bool):
    rows = tuple(PrintedRow((Cell(f"Mục {n}."),)) for n in range(count))
    body = [Paragraph(f"Mục {n}. {TEXT}") for n in range(count)]
    parts = [PrintedTable((None,), header_row("Tên"), rows)] if table else body
    return LETTER.paper(title="Tờ trình", parts=(*parts, LETTER.closing("Kính trình")))


MARKING = r"""
#show regex("Mục \d+\.|(?i)chủ tịch"): it => context [#it#metadata((it.text, here().page()))<seen>]
#include "/paper.typ"
"""


def pages_of(printing) -> dict[str, int]:
    """Return the page on which the template sets each item and the signer."""
    data = json.dumps({**asdict(printing), "signed_ends": signature_ranges(printing.parts)})
    seen = typst.query(
        MARKING.encode(), "<seen>", field="value", root=Path(documents.__file__).parent / "templates",
        font_paths=[FONTS], ignore_system_fonts=True, sys_inputs={"data": data},
    )  # fmt: skip
    return {text.lower(): page for text, page in json.loads(seen)}


@pytest.mark.parametrize(("table", "counts"), [(False, range(8, 13)), (True, range(26, 38, 2))])
def test_the_last_page_of_a_pdf_has_two_paragraphs_or_rows(table, counts):
    lengths = set()
    for count in counts:
        pages = pages_of(paper(count, table=table))
        assert pages[f"mục {count - 2}."] == pages["chủ tịch"]
        lengths.add(pages["chủ tịch"])
    assert lengths == {1, 2}


def test_word_keeps_the_last_paragraphs_or_rows_with_the_signature():
    def kept(paragraphs) -> list[str]:
        return [one.text[:7] for one in paragraphs if one.paragraph_format.keep_with_next]

    letter = docx.Document(BytesIO(render_docx(paper(12, table=False))))
    assert kept(letter.paragraphs)[-3:] == ["Mục 10.", "Mục 11.", "Kính tr"]
    rows = docx.Document(BytesIO(render_docx(paper(12, table=True)))).tables[-2].rows
    assert kept(row.cells[0].paragraphs[0] for row in rows) == ["Mục 10.", "Mục 11."]

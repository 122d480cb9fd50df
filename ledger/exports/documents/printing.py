"""Print documents ("papers") as PDF/A, with bundled fonts, so they look alike everywhere."""

import json
from collections.abc import Mapping
from dataclasses import asdict
from datetime import datetime
from functools import cache
from pathlib import Path
from threading import Lock
from typing import Any

import typst

from ledger.exports.documents.lettering import FONTS, printable
from ledger.exports.documents.parts import PrintedPaper, signature_ranges

PDF = "application/pdf"
_TEMPLATE = Path(__file__).parent / "templates" / "paper.typ"
_printing = Lock()


def render_pdf(paper: PrintedPaper, recorded_at: datetime) -> bytes:
    """Return a paper as PDF. The same paper with the same time has the same bytes.

    `recorded_at` is when the last event that the paper counts was recorded; it becomes the file's
    creation time.
    """
    inputs = {**asdict(paper), "signed_ends": signature_ranges(paper.parts)}
    data = json.dumps(_printable(inputs), ensure_ascii=False)
    with _printing:  # the compiler keeps what it has read, for one paper at a time
        pdf = _compiler().compile(
            format="pdf",
            sys_inputs={"data": data},
            pdf_standards="a-2a",
            timestamp=int(recorded_at.timestamp()),
        )
    if not isinstance(pdf, bytes):
        raise TypeError("a paper was made as several files")
    return pdf


@cache
def _compiler() -> typst.Compiler:
    fonts = typst.Fonts(
        include_system_fonts=False, include_embedded_fonts=False, font_paths=[FONTS]
    )
    return typst.Compiler(_TEMPLATE, root=_TEMPLATE.parent, font_paths=fonts)


def _printable(part: Any) -> Any:  # noqa: ANN401 — any JSON value
    match part:
        case str():
            return printable(part)
        case Mapping():
            return {name: _printable(value) for name, value in part.items()}
        case list() | tuple():
            return [_printable(value) for value in part]
        case _:
            return part

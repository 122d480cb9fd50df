"""Note marks (dấu chú thích): a raised or lowered sign is never a digit of the figure beside it."""

from collections.abc import Iterable
from dataclasses import replace
from itertools import groupby

from ledger.kernel import patterns as re
from ledger.tables.files.sheets import Sheets, letters, texts_in

_RAISED, _LOWERED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁽⁾", "₀₁₂₃₄₅₆₇₈₉₍₎"
_SHIFTED = {
    "superscript": str.maketrans("0123456789()", _RAISED),
    "subscript": str.maketrans("0123456789()", _LOWERED),
}
_SMALL = f"[{_RAISED}{_LOWERED}]"
_MARKED = re.compile(
    r"\s*+([-+−–]? ?[0-9][0-9.,/]*+(?<=[0-9]))(\s?(?:điểm|đ|%))?"
    rf"(?:\s?(?:[⁽₍][a-c*][⁾₎]|{_SMALL},?|\*|[(\[](?:[1-9a-c]|\*+|{_SMALL}+)[)\]]))++"
    r"(\s?(?:điểm|đ|%))?\s*"
)
_NAMED = 10


def joined_runs(runs: Iterable[tuple[str, str]]) -> str:
    """Return pieces of text, each given with its vertical alignment, as they look together.

    >>> joined_runs([("25 m", ""), ("2", "superscript"), (" CO", ""), ("2", "subscript")])
    '25 m² CO₂'
    """
    text = ""
    for alignment, alike in groupby(runs, key=lambda run: run[1]):
        piece = "".join(run[0] for run in alike)
        if alignment in _SHIFTED and text[-1:].isdigit() and piece in {"a", "b", "c"}:
            piece = f"({piece})"
        text += piece.translate(_SHIFTED.get(alignment, {}))
    return text


def without_note_marks(sheets: Sheets) -> Sheets:
    """Return the sheets with bare figures in place of marked ones, and a remark that names them."""
    bare, remarks = [], [*sheets.remarks]
    for sheet in sheets.sheets:
        rows, said, written = [*sheet.rows], [], {}
        marked = {text: match for text in texts_in(rows) if (match := _MARKED.fullmatch(text))}
        for n, row in enumerate(sheet.rows if marked else ()):
            cells = None
            for at, cell in enumerate(row.cells or ()):
                if isinstance(cell, str) and cell in marked:
                    cells = cells or [*(row.cells or ())]
                    cells[at] = "".join(marked[cell].groups(""))
                    written[row.number, at] = cell.strip()
                    said.append(f"ô {letters(at)}{row.number} «{cell.strip()}» đọc là {cells[at]}")
            if cells:
                rows[n] = row._replace(cells=tuple(cells))
        bare.append(replace(sheet, rows=tuple(rows), marks=sheet.marks._replace(noted=written)))
        if said and not sheet.hidden:
            where = f"trang «{sheet.name}», " if sheet.name else ""
            more = f"; và {len(said) - _NAMED} ô khác" if len(said) > _NAMED else ""
            remarks.append(f"{where}bỏ dấu chú thích sau số: {'; '.join(said[:_NAMED])}{more}")
    return replace(sheets, sheets=tuple(bare), remarks=tuple(remarks))

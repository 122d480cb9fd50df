"""Strip footnote marks (dấu chú thích) from numbers, so that 25¹ is read as 25, not 251."""

from collections.abc import Iterable
from dataclasses import replace
from itertools import groupby

from ledger.kernel import patterns as re
from ledger.tables.files.sheets import Sheets, column_letters, texts_in

_RAISED, _LOWERED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁽⁾", "₀₁₂₃₄₅₆₇₈₉₍₎"
_SHIFTED = {
    "superscript": str.maketrans("0123456789()", _RAISED),
    "subscript": str.maketrans("0123456789()", _LOWERED),
}
_SMALL = f"[{_RAISED}{_LOWERED}]"
# A number with footnote marks such as ¹, * or (a). The groups capture the number and any unit.
_MARKED = re.compile(
    r"\s*+([-+−–]? ?[0-9][0-9.,/]*+(?<=[0-9]))(\s?(?:điểm|đ|%))?"
    rf"(?:\s?(?:[⁽₍][a-c*][⁾₎]|{_SMALL},?|\*|[(\[](?:[1-9a-c]|\*+|{_SMALL}+)[)\]]))++"
    r"(\s?(?:điểm|đ|%))?\s*"
)
_MOST_LISTED = 10


def joined_runs(runs: Iterable[tuple[str, str]]) -> str:
    """Return pieces of text, each given with its vertical alignment, as they look together.

    >>> joined_runs([("25 m", ""), ("2", "superscript"), (" CO", ""), ("2", "subscript")])
    '25 m² CO₂'
    """
    text = ""
    for alignment, group in groupby(runs, key=lambda run: run[1]):
        piece = "".join(run[0] for run in group)
        # Letters are not translated, so bracket one after a digit to keep it visible as a mark.
        if alignment in _SHIFTED and text[-1:].isdigit() and piece in {"a", "b", "c"}:
            piece = f"({piece})"
        text += piece.translate(_SHIFTED.get(alignment, {}))
    return text


def without_note_marks(sheets: Sheets) -> Sheets:
    """Return the sheets with footnote marks removed from numbers, and remarks that list them."""
    bare, remarks = [], [*sheets.remarks]
    for sheet in sheets.sheets:
        rows, changes, originals = [*sheet.rows], [], {}
        matches = {text: match for text in texts_in(rows) if (match := _MARKED.fullmatch(text))}
        for row_index, row in enumerate(sheet.rows if matches else ()):
            cells = None
            for column, cell in enumerate(row.cells or ()):
                if isinstance(cell, str) and cell in matches:
                    cells = cells or [*(row.cells or ())]
                    cells[column] = "".join(matches[cell].groups(""))
                    originals[row.number, column] = cell.strip()
                    changes.append(
                        f"ô {column_letters(column)}{row.number} «{cell.strip()}» "
                        f"đọc là {cells[column]}"
                    )
            if cells:
                rows[row_index] = row._replace(cells=tuple(cells))
        bare.append(replace(sheet, rows=tuple(rows), marks=sheet.marks._replace(noted=originals)))
        if changes and not sheet.hidden:
            prefix = f"trang «{sheet.name}», " if sheet.name else ""
            suffix = (
                f"; và {len(changes) - _MOST_LISTED} ô khác" if len(changes) > _MOST_LISTED else ""
            )
            remarks.append(
                f"{prefix}bỏ dấu chú thích sau số: {'; '.join(changes[:_MOST_LISTED])}{suffix}"
            )
    return replace(sheets, sheets=tuple(bare), remarks=tuple(remarks))

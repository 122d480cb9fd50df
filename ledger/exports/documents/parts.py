"""The model of a generated document: text and tables, independent of PDF or Word rendering."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

_WITH_A_SIGNATURE, _FITS_A_PAGE = 300, 1_500
"""Lengths in characters: the text to keep with a signature, and the longest paragraph to keep."""

Align = Literal["left", "center", "right"]
Layout = Literal["letter", "form", "wide"]
"""A letter has margins for binding, a form has page numbers at the foot, and wide is landscape."""
WIDE_TEXT = 262
"""The width of a wide paper within its margins, in millimetres."""


@dataclass(frozen=True)
class Cell:
    """A cell of a table; `across` and `down` are how many columns and rows it covers."""

    text: str = ""
    align: Align = "left"
    bold: bool = False
    italic: bool = False
    across: int = 1
    down: int = 1


@dataclass(frozen=True)
class PrintedRow:
    """A row of a table.

    `group`: it heads the rows after it. `under` are lines below its cells, over the whole width
    right of the first column.
    """

    cells: tuple[Cell, ...]
    group: bool = False
    under: tuple[str, ...] = ()


@dataclass(frozen=True)
class PrintedTable:
    """A table. `widths` are in millimetres, None shares what is left; `size` is in points.

    `together`: it stays on one page.
    """

    widths: tuple[float | None, ...]
    head: tuple[PrintedRow, ...]
    rows: tuple[PrintedRow, ...]
    size: float = 12
    together: bool = False
    kind: str = "table"


@dataclass(frozen=True)
class Heading:
    """The heading of a section."""

    text: str
    kind: str = "heading"


@dataclass(frozen=True)
class Centred:
    """A bold line in the middle, such as who decides."""

    text: str
    kind: str = "centred"


@dataclass(frozen=True)
class Paragraph:
    """A paragraph; `lead` are its first words, in bold."""

    text: str
    lead: str = ""
    italic: bool = False
    kind: str = "paragraph"


@dataclass(frozen=True)
class Notes:
    """Short lines in small letters, such as those below a table."""

    lines: tuple[str, ...]
    italic: bool = False
    align: Align = "left"
    kind: str = "notes"


@dataclass(frozen=True)
class Annex:
    """The title of an annex (phụ lục), which begins a page and counts its pages from 1."""

    lines: tuple[str, ...]
    note: str = ""
    kind: str = "annex"


@dataclass(frozen=True)
class Signature:
    """A place to sign: in what capacity, how, and the name."""

    lines: tuple[str, ...]
    how: str = ""
    name: str = ""


@dataclass(frozen=True)
class Signatures:
    """Places to sign next to each other."""

    signs: tuple[Signature, ...]
    kind: str = "signatures"


@dataclass(frozen=True)
class Closing:
    """The end of a letter: its last paragraph, who receives it, and who signs.

    No page has a signature alone: see `signature_ranges`.
    """

    last: str
    receivers: tuple[str, ...]
    sign: Signature
    kind: str = "closing"


@dataclass(frozen=True)
class Receivers:
    """Who receives a paper, where that does not stand beside the signature."""

    receivers: tuple[str, ...]
    kind: str = "receivers"


@dataclass(frozen=True)
class BlankBallot:
    """A ballot to be filled in by hand."""

    title: str
    how: str
    choices: tuple[str, ...]
    kind: str = "ballot"


Part = (
    PrintedTable | Heading | Paragraph | Notes | Annex | Signatures | Closing | Receivers
    | BlankBallot | Centred
)  # fmt: skip


@dataclass(frozen=True)
class PrintedPaper:
    """A whole document: header, body parts, and `proof`, the footer naming its source data.

    `over` is the parent organisation, printed above the `issuer`. `number` and `place` are the
    complete lines for the reference number and for place and date; empty if there are none.
    """

    layout: Layout
    over: str
    issuer: str
    title: str
    parts: tuple[Part, ...]
    proof: str
    number: str = ""
    place: str = ""
    about: str = ""
    under: tuple[str, ...] = ()
    """Lines below the title."""
    to: tuple[str, ...] = ()


def signature_ranges(parts: Sequence[Part]) -> list[tuple[int, int]]:
    """Return for each signature the first and last index of the parts to keep on its page.

    A signature must not stand alone, so the range includes a few lines of preceding text. If it
    begins with a table, only that table's last rows need to stay with the signature.

    >>> signature_ranges(
    ...     [Paragraph("…" * 400), Heading("2."), Paragraph("Không có."), Signatures(())]
    ... )
    [(0, 3)]
    """
    ends = []
    for last, end in enumerate(parts):
        if not isinstance(end, Closing | Signatures):
            continue
        first = last
        letters = len(end.last) if isinstance(end, Closing) else 0
        while first and letters < _WITH_A_SIGNATURE:
            match part := parts[first - 1]:
                case Paragraph() | Heading() | Centred() if len(part.text) < _FITS_A_PAGE:
                    letters += len(part.text)
                case Notes():
                    pass  # small print is no text to sign
                case PrintedTable() if part.rows:
                    letters = _WITH_A_SIGNATURE
                case _:
                    break
            first -= 1
        ends.append((first, last))
    return ends


def header_row(*names: str) -> tuple[PrintedRow, ...]:
    """Return the head of a table with one row."""
    return (PrintedRow(tuple(Cell(name, "center", bold=True) for name in names)),)

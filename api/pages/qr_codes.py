"""QR codes as the path of an SVG picture, which a page can hold without loading anything."""

from typing import NamedTuple

import segno


class QrPicture(NamedTuple):
    """The dark cells as a path, and how many cells a side has, with the margin."""

    path: str
    width: int


def qr_picture(text: str) -> QrPicture:
    """Return the QR code of a text."""
    cells = list(segno.make(text, error="m", micro=False).matrix_iter(border=4))
    dark = ((x, y) for y, row in enumerate(cells) for x, cell in enumerate(row) if cell)
    return QrPicture("".join(f"M{x} {y}h1v1h-1z" for x, y in dark), len(cells))

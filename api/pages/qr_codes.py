"""QR codes as SVG pictures, which a page can hold without loading anything."""

import segno
from markupsafe import Markup


def qr_picture(text: str) -> Markup:
    """Return the QR code of a text, as an `svg` element that scales to its place."""
    code = segno.make(text, error="m", micro=False)
    return Markup(code.svg_inline(omitsize=True))  # noqa: S704 — only lines, none of the text

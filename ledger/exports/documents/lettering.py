"""Replace the characters that the documents' font cannot print.

PDF/A refuses a character without a glyph. A recorded text cannot be changed, so such a character
is replaced by a box, and the document is made all the same.
"""

import struct
import unicodedata
from collections.abc import Mapping
from dataclasses import is_dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

FONTS = Path(__file__).parent / "templates" / "fonts"
"""Liberation Serif, as wide as Times New Roman; its licence is beside it."""
MISSING_GLYPH = "□"
PRESERVED_WHITESPACE = frozenset({"\n", "\u00a0"})
"""Whitespace that is preserved: line breaks and no-break spaces."""
_WINDOWS_UNICODE = (3, 1)
_SEGMENTED_FORMAT = 4
"""The «cmap» subtable format that maps Unicode's Basic Multilingual Plane in segments."""


def replace_letters(part: Any, letters: Mapping[int, str]) -> Any:  # noqa: ANN401 — a paper, or anything in it
    """Return a paper, or a part of one, with some letters replaced in all its texts."""
    if isinstance(part, str):
        return part.translate(letters)
    if isinstance(part, tuple | list):
        return tuple(replace_letters(child, letters) for child in part)
    if is_dataclass(part) and not isinstance(part, type):
        return replace(
            part, **{name: replace_letters(child, letters) for name, child in vars(part).items()}
        )
    return part


def printable(text: str) -> str:
    r"""Return a text as the font can print it: composed, with boxes for what it lacks.

    >>> printable("Đạt ✓\tmục\u200b 1 👍")
    'Đạt □ mục 1 □'
    """
    return "".join(map(_printable, unicodedata.normalize("NFC", text)))


def _printable(letter: str) -> str:
    if ord(letter) in printable_code_points() and letter.isprintable():
        return letter
    if letter in PRESERVED_WHITESPACE:
        return letter
    if letter.isspace():
        return " "
    unseen = unicodedata.category(letter) in {"Cf", "Mn"}  # marks, and signs for the order of text
    return "" if unseen else MISSING_GLYPH


@cache
def printable_code_points() -> frozenset[int]:
    """Return the code points for which every style of the font has a glyph."""
    return frozenset.intersection(*(_letters_in(file) for file in sorted(FONTS.glob("*.ttf"))))


def _letters_in(file: Path) -> frozenset[int]:
    """Return the code points of one font file (OpenType, «cmap», format 4)."""
    font = file.read_bytes()
    (tables,) = struct.unpack_from(">H", font, 4)
    offsets = {
        tag: offset
        for tag, _, offset, _ in (
            struct.unpack_from(">4sIII", font, 12 + 16 * index) for index in range(tables)
        )
    }
    cmap = offsets[b"cmap"]
    (maps,) = struct.unpack_from(">H", font, cmap + 2)
    for index in range(maps):
        *platform, offset = struct.unpack_from(">HHI", font, cmap + 4 + 8 * index)
        start = cmap + offset
        is_unicode = tuple(platform) == _WINDOWS_UNICODE
        if is_unicode and struct.unpack_from(">H", font, start)[0] == _SEGMENTED_FORMAT:
            return frozenset(_in_segments(font, start))
    raise ValueError(f"{file.name} has no table of Unicode letters")


def _in_segments(font: bytes, table_start: int) -> list[int]:
    """Return the code points that a format 4 «cmap» subtable maps to a glyph."""
    count = struct.unpack_from(">H", font, table_start + 6)[0] // 2
    row = f">{count}H"
    ends = struct.unpack_from(row, font, table_start + 14)
    starts = struct.unpack_from(row, font, table_start + 16 + 2 * count)
    deltas = struct.unpack_from(row, font, table_start + 16 + 4 * count)
    offsets_at = table_start + 16 + 6 * count
    offsets = struct.unpack_from(row, font, offsets_at)
    code_points = []
    for index, (start, end, delta, offset) in enumerate(
        zip(starts, ends, deltas, offsets, strict=True)
    ):
        for code in range(start, min(end, 0xFFFE) + 1):
            # The glyph id is `delta` plus the code point or a glyph array entry; 0 means no glyph.
            glyph_id = code
            if offset:
                (glyph_id,) = struct.unpack_from(
                    ">H", font, offsets_at + 2 * index + offset + 2 * (code - start)
                )
                if not glyph_id:
                    continue
            if (glyph_id + delta) & 0xFFFF:
                code_points.append(code)
    return code_points

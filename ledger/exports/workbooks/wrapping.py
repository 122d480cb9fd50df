"""How many lines a text takes in a cell: no program sets the height of wrapped rows reliably.

Widths are those of Times New Roman, in thousandths of the font size; fonts made to replace it have
the same. Letters with marks are as wide as those without.
"""

import unicodedata
from functools import lru_cache

_BY_WIDTH = {
    180: "'", 200: "|", 250: " ,.", 278: "/:;\\ijlt", 333: "!()-I[]`fr", 389: "Js", 408: '"',
    444: "?acez", 480: "{}", 556: "FPSơư", 564: "+<=>", 611: "ELTZ", 667: "BCR",
    722: "ADGHKNOQUVXYwĐ", 778: "&mƠƯ", 833: "%", 889: "M", 921: "@", 944: "W", 1000: "…",
}  # fmt: skip
_WIDTHS = {letter: width for width, letters in _BY_WIDTH.items() for letter in letters}
_DEFAULT_WIDTH = 500
"""The width of digits and of most small letters."""
_BOLD = 1.07
_PIXELS_A_CHARACTER, _MARGINS, _INDENT = 7, 5, 9
"""Pixels: per character of a column's width, for its margins, and for a cell's indent."""
_POINTS_A_PIXEL = 0.75


def column_points(characters: float) -> float:
    """Return how wide a column is on paper, in points."""
    return (characters * _PIXELS_A_CHARACTER + _MARGINS) * _POINTS_A_PIXEL


def wrapped_line_count(text: str, characters: float, size: float, *, bold: bool = False) -> int:
    """Return how many lines a text takes in a column of so many characters.

    >>> wrapped_line_count("Tiêu chí", 10, 11)
    1
    >>> wrapped_line_count("Quản lý đất đai, trật tự xây dựng", 20, 11)
    2
    """
    room = (characters * _PIXELS_A_CHARACTER - _INDENT) * _POINTS_A_PIXEL
    scale = size / 1000 * (_BOLD if bold else 1)
    return sum(_lines(line, room, scale) for line in text.split("\n"))


def _lines(text: str, room: float, scale: float) -> int:
    if len(text) * scale * _WIDTHS["W"] <= room:
        return 1
    lines, line_width, blank = 1, 0.0, _WIDTHS[" "] * scale
    for word in text.split(" "):
        width = _width(word) * scale
        if line_width and line_width + width > room:
            lines, line_width = lines + 1, 0.0
        if width > room:  # a word is broken where it does not fit
            extra_lines = int(width // room)
            lines, width = lines + extra_lines, width - extra_lines * room
        line_width += width + blank
    return lines


@lru_cache(maxsize=8_192)
def _width(word: str) -> int:
    bare = (
        _WIDTHS.get(letter) or _WIDTHS.get(unicodedata.normalize("NFD", letter)[0], _DEFAULT_WIDTH)
        for letter in word
    )
    return sum(bare)

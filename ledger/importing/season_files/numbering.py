"""Turn a printed table's row numbers (số mục), which restart in each group, into full codes.

Rows numbered I, 1 and a give `I.1.a`. A style is a way of numbering, such as Roman numerals.
The open levels are a stack: the last numbered row and its ancestors. A number in the style
of an open level is normally its sibling; any other style begins a level below.

A mark is the word or sign that goes with a number, such as «Phần» or a bracket. A ruling is
the user's statement, on the preview, that a row is a group.
"""

from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.headings import RowNumber

_STYLES = {
    "I": r"[IVXL]+", "A": r"[A-ZĂÂĐÊÔƠƯ]", "1": r"[0-9]+[a-zđ]?", "i": r"[ivx]+",
    "a": r"[a-zăâđêôơư]",
}  # fmt: skip
"""The pattern of each numbering style. A style is named after its first number."""
_TELEX = {"ă": "aw", "â": "aa", "đ": "dd", "ê": "ee", "ô": "oo", "ơ": "ow", "ư": "uw"}
_IN_CODES = str.maketrans(_TELEX | {own.upper(): keys.upper() for own, keys in _TELEX.items()})
_LETTER_AFTER = {"i": "h", "l": "k", "v": "uư", "x": "vw"}
"""Maps a Roman numeral to the letters after which it is read as a letter, as «i» after «h»."""
_JOINED = re.compile(r"([^\W\d]+)([0-9].*)|([0-9]+)([a-zđ])")
_OUTSIDE, _RULED, _DOTTED = "outside", "ruled", "dotted"
"""Pseudo-styles: an unnumbered section («Điểm thưởng»), a ruled group, the `2` of `1.2`."""


class _Level(NamedTuple):
    style: str
    code: str
    number: str = ""
    mark: str = ""


class Numbering:
    """Gives the rows of one table their codes, from top to bottom."""

    def __init__(self) -> None:
        """Begin above the first row."""
        self._open_levels: list[_Level] = []
        """The last numbered row, and each group above it."""
        self._bullets: list[tuple[str, int]] = []
        """The sign and the count of each level of rows without numbers below that."""
        self._used_codes: set[str] = set()

    def code(self, label: RowNumber, after: RowNumber) -> str:
        """Return the code of a numbered row; `after` is the next number in the table."""
        first, _, rest = self._with_dots(label.number).partition(".")
        styles = {level.style for level in self._open_levels}
        if first in {"ii", "iii", "iv"} and "I" in styles and "i" not in styles:
            first = first.upper()  # no «i» has begun a level, so it goes on from «I»
        style = self._style(first, after.number)
        depth = self._depth(style, first, label.mark, is_dotted=bool(rest))
        sibling = self._open_levels[depth] if depth < len(self._open_levels) else _Level("", "")
        if style == "A" and first != "A" and sibling.style != "A":
            style = "I"  # as «P» for deductions after I, II, III
        keeps_mark = sibling.style == style and (rest or not label.mark.isalpha())
        code = self._enter(depth, style, first, sibling.mark if keeps_mark else label.mark)
        if rest:
            is_repeated = rest in {*"123456789"} and f"{code}.{rest}" in self._used_codes
            if is_repeated and f"{code}.{int(rest) * 10 - 1}" in self._used_codes:
                rest += "0"  # a spreadsheet keeps 1.10 as 1.1
            code = self._enter(depth + 1, _DOTTED, rest)
        return code

    def begin_section(self, code: str) -> str:
        """Begin an unnumbered top-level section, such as «Điểm thưởng», and return its code."""
        return self._enter(0, _OUTSIDE, code)

    def begin_group(self, name: str, below: RowNumber) -> str:
        """Return the code of an unnumbered row ruled a group; `below` is the row it heads."""
        styles = [level.style for level in self._open_levels]
        # `first` is the part of a number before its first dot.
        first, dot, _ = self._with_dots(below.number).partition(".")
        if _RULED in styles:
            depth = styles.index(_RULED)
        elif not first:
            ends_deepest_level = styles and styles[-1] not in {"A", "I", _OUTSIDE}
            depth = len(styles) - 1 if ends_deepest_level else len(styles)
        else:
            depth = self._depth(self._style(first, ""), first, below.mark, is_dotted=bool(dot))
            if depth < len(styles) and dot:  # a group that heads 1.2 goes inside the open row 1
                depth += 1 if self._open_levels[depth].number == first else 0
            elif 0 < depth < len(styles) and first in _STYLES:
                depth -= 1  # the count begins anew, so the group before has ended
        return self._enter(depth, _RULED, name)

    def unnumbered_code(self, bullet: str) -> str:
        """Return the code of a row without a number; «+» after «-» is a level below it."""
        signs = [sign for sign, _ in self._bullets]
        new_depth = len(signs) if bullet else 0
        depth = signs.index(bullet) if bullet in signs else new_depth
        sign, count = self._bullets[depth] if depth < len(signs) else (bullet, 0)
        self._bullets[depth:] = [(sign, count + 1)]
        above = [level.code for level in self._open_levels[-1:]]
        return ".".join([*above, *(str(count) for _, count in self._bullets)])

    def _enter(self, depth: int, style: str, number: str, mark: str = "") -> str:
        """Close the levels from `depth` on, open one for `number`, and return its full code."""
        code = f"{self._open_levels[depth - 1].code}.{number}" if depth else number
        code = code.translate(_IN_CODES)
        self._open_levels[depth:] = [_Level(style, code, number, mark)]
        self._bullets = []
        self._used_codes.add(code)
        return code

    def _with_dots(self, number: str) -> str:
        """Insert the dot that a joined number leaves out, if the row it extends is open.

        Below row `a`, both `a1` and `A1` give `a.1`. Below `1`, `1a` gives `1.1a`; below `A`,
        `A1` gives `A.A1`.
        """
        if match := _JOINED.fullmatch(number):
            first, rest = filter(None, match.groups())
            numbers = {level.number for level in self._open_levels if level.style != _DOTTED}
            for spelt in (first, first.lower()):
                if spelt in numbers:
                    return f"{spelt}.{rest if spelt.islower() else number}"
            if re.fullmatch(_STYLES["a"], first) and any(
                level.style == "a" for level in self._open_levels
            ):
                return f"{first}.{rest}"
        return number

    def _style(self, number: str, after: str) -> str:
        """Return a number's style, or "". The next number, `after`, tells «i» from Roman one."""
        style = next((s for s, shape in _STYLES.items() if re.fullmatch(shape, number)), "")
        if before := _LETTER_AFTER.get(number.lower()):
            letters = "A" if number.isupper() else "a"
            follows = any(
                level.style == letters and level.number.lower() in before
                for level in self._open_levels
            )
            if follows and after != number * 2:
                return letters
        return style

    def _depth(self, style: str, first: str, mark: str, *, is_dotted: bool) -> int:
        """Return how many open levels stay above a number; `first` is its part before any dot."""
        levels, styles = self._open_levels, [level.style for level in self._open_levels]
        # The levels that the number may continue, the deepest first.
        depths = [n for n in reversed(range(len(levels))) if styles[n] == style]
        if is_dotted:
            if not style or not (depths or style in {"1", "I"}):
                return 0  # the number is already a full code
            # For 1.2, prefer the level that is at 1, and then a level with a dotted row below it.
            depths = [n for n in depths if levels[n].number == first] or depths
            depths = [n for n in depths if styles[n + 1 : n + 2] == [_DOTTED]] or depths
        else:
            depths = self._sibling_depths(depths, style, first, mark)
        return depths[0] if depths else self._new_level_depth(style, first, mark)

    def _sibling_depths(self, depths: list[int], style: str, number: str, mark: str) -> list[int]:
        """Return those of the levels in a number's style that it most likely continues."""
        levels = self._open_levels
        same_mark = [n for n in depths if levels[n].mark == mark]
        in_sequence = [n for n in depths if _follows(number, levels[n].number)]
        begins_count = number.lstrip("0") == style  # 1, 01, a, I
        if begins_count:
            return same_mark
        has_word_mark = mark.isalpha() or any(levels[n].mark.isalpha() for n in depths)
        if has_word_mark:
            # Under another mark, it can only go on counting a level above the deepest.
            return same_mark or [n for n in in_sequence if n < len(levels) - 1]
        # Punctuation is typed carelessly, so the sequence is the better guide.
        return [n for n in same_mark if n in in_sequence] or in_sequence or same_mark or depths

    def _new_level_depth(self, style: str, number: str, mark: str) -> int:
        """Return where a number that continues no level goes: to the top (0), or below them all."""
        levels, styles = self._open_levels, [level.style for level in self._open_levels]
        ends_unnumbered_section = styles[:1] == [_OUTSIDE] and mark.isalpha() and number != style
        if mark == "phan" or ends_unnumbered_section:  # «Phần» is "Part"
            return 0
        if style not in {"A", "I"}:
            return len(levels)
        # Capitals and Roman numerals are top-level, except in these cases.
        is_under_heading = bool(levels) and (levels[-1].mark.isalpha() or styles[-1] == _RULED)
        if is_under_heading or "A" in styles:
            return len(levels)
        if styles == ["I"] and number == "A":
            nests_capitals_in_roman = levels[0].number == "I" or "I.A" in self._used_codes
            return len(levels) if nests_capitals_in_roman else 0
        # After top-level capitals, an «I» belongs to the unnumbered section above it.
        is_in_section = styles == [_OUTSIDE] and number == "I" and "A" in self._used_codes
        return len(levels) if is_in_section else 0


def _follows(number: str, before: str) -> bool:
    return re.fullmatch(r"[0-9]{1,3}", before) is not None and number == str(int(before) + 1)

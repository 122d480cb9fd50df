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
        self._open: list[_Level] = []
        """The last numbered row, and each group above it."""
        self._bullets: list[tuple[str, int]] = []
        """The sign and the count of each level of rows without numbers below that."""
        self._given: set[str] = set()

    def code(self, label: RowNumber, after: RowNumber) -> str:
        """Return the code of a numbered row; `after` is the next number in the table."""
        first, _, rest = self._with_dots(label.number).partition(".")
        styles = {level.style for level in self._open}
        if first in {"ii", "iii", "iv"} and "I" in styles and "i" not in styles:
            first = first.upper()  # no «i» has begun a level, so it goes on from «I»
        style = self._style(first, after.number)
        depth = self._depth(style, first, label.mark, is_dotted=bool(rest))
        sibling = self._open[depth] if depth < len(self._open) else _Level("", "")
        if style == "A" and first != "A" and sibling.style != "A":
            style = "I"  # as «P» for deductions after I, II, III
        keeps_mark = sibling.style == style and (rest or not label.mark.isalpha())
        code = self._enter(depth, style, first, sibling.mark if keeps_mark else label.mark)
        if rest:
            is_repeated = rest in {*"123456789"} and f"{code}.{rest}" in self._given
            if is_repeated and f"{code}.{int(rest) * 10 - 1}" in self._given:
                rest += "0"  # a spreadsheet keeps 1.10 as 1.1
            code = self._enter(depth + 1, _DOTTED, rest)
        return code

    def part(self, code: str) -> str:
        """Begin an unnumbered top-level section, such as «Điểm thưởng», and return its code."""
        return self._enter(0, _OUTSIDE, code)

    def group(self, name: str, below: RowNumber) -> str:
        """Return the code of an unnumbered row ruled a group; `below` is the row it heads."""
        styles = [level.style for level in self._open]
        first, dot, _ = self._with_dots(below.number).partition(".")
        if _RULED in styles:
            depth = styles.index(_RULED)
        elif not first:
            depth = len(styles) - (bool(styles) and styles[-1] not in {"A", "I", _OUTSIDE})
        else:
            depth = self._depth(self._style(first, ""), first, below.mark, is_dotted=bool(dot))
            if depth < len(styles) and dot:
                depth += self._open[depth].number == first
            elif 0 < depth < len(styles) and first in _STYLES:
                depth -= 1  # the count begins anew, so the group before has ended
        return self._enter(depth, _RULED, name)

    def free(self, bullet: str) -> str:
        """Return the code of a row without a number; «+» after «-» is a level below it."""
        signs = [sign for sign, _ in self._bullets]
        depth = signs.index(bullet) if bullet in signs else len(signs) if bullet else 0
        sign, count = self._bullets[depth] if depth < len(signs) else (bullet, 0)
        self._bullets[depth:] = [(sign, count + 1)]
        above = [level.code for level in self._open[-1:]]
        return ".".join([*above, *(str(count) for _, count in self._bullets)])

    def _enter(self, depth: int, style: str, number: str, mark: str = "") -> str:
        """Close the levels from `depth` on, open one for `number`, and return its full code."""
        code = f"{self._open[depth - 1].code}.{number}" if depth else number
        code = code.translate(_IN_CODES)
        self._open[depth:], self._bullets = [_Level(style, code, number, mark)], []
        self._given.add(code)
        return code

    def _with_dots(self, number: str) -> str:
        """Insert the dot that a joined number leaves out, if the row it extends is open.

        Below row `a`, both `a1` and `A1` give `a.1`. Below `1`, `1a` gives `1.1a`; below `A`,
        `A1` gives `A.A1`.
        """
        if match := _JOINED.fullmatch(number):
            first, rest = filter(None, match.groups())
            numbers = {level.number for level in self._open if level.style != _DOTTED}
            for spelt in (first, first.lower()):
                if spelt in numbers:
                    return f"{spelt}.{rest if spelt.islower() else number}"
            if re.fullmatch(_STYLES["a"], first) and any(
                level.style == "a" for level in self._open
            ):
                return f"{first}.{rest}"
        return number

    def _style(self, number: str, after: str) -> str:
        """Return a number's style, or "". The next number, `after`, tells «i» from Roman one."""
        style = next((s for s, shape in _STYLES.items() if re.fullmatch(shape, number)), "")
        if before := _LETTER_AFTER.get(number.lower()):
            letters = "A" if number.isupper() else "a"
            follows = any(o.style == letters and o.number.lower() in before for o in self._open)
            if follows and after != number * 2:
                return letters
        return style

    def _depth(self, style: str, first: str, mark: str, *, is_dotted: bool) -> int:
        """Return how many of the open levels stay above a number."""
        levels, styles = self._open, [level.style for level in self._open]
        depths = [n for n in reversed(range(len(levels))) if styles[n] == style]
        if is_dotted:
            same_number = [n for n in depths if levels[n].number == first]
            with_dots = [n for n in same_number or depths if styles[n + 1 : n + 2] == [_DOTTED]]
            if not style or not (depths or style in {"1", "I"}):
                return 0  # the number is already a full code
            depths = with_dots or same_number or depths
        else:
            same_mark = [n for n in depths if levels[n].mark == mark]
            in_sequence = [n for n in depths if _follows(first, levels[n].number)]
            # A first number (1, a, I) continues only a level that has the same mark.
            if first.lstrip("0") == style:
                depths = same_mark
            elif mark.isalpha() or any(levels[n].mark.isalpha() for n in depths):
                depths = same_mark or [n for n in in_sequence if n < len(levels) - 1]
            else:  # punctuation is typed carelessly, so the sequence is the better guide
                depths = (
                    [n for n in same_mark if n in in_sequence] or in_sequence or same_mark or depths
                )
        if depths:
            return depths[0]
        # No open level continues: the row starts either a top-level section or a deeper level.
        if mark == "phan" or (styles[:1] == [_OUTSIDE] and mark.isalpha() and first != style):
            return 0
        if style in {"A", "I"}:
            is_title = bool(levels) and (levels[-1].mark.isalpha() or styles[-1] == _RULED)
            is_lettered = styles == ["I"] and (levels[0].number == "I" or "I.A" in self._given)
            is_below = "A" in styles or (first == "A" and is_lettered)
            is_below |= styles == [_OUTSIDE] and first == "I" and "A" in self._given
            return len(levels) if is_title or is_below else 0
        return len(levels)


def _follows(number: str, before: str) -> bool:
    return re.fullmatch(r"[0-9]{1,3}", before) is not None and number == str(int(before) + 1)

"""Find where a text names the ledger's units (organisations), in time linear in the text.

From each word, a match grows word by word while it is the beginning of some indexed name. Names
are compared without accents and with abbreviations expanded. The search is generous, because its
result is only shown to a person: «Lê Văn Tám» may mean the school of that name.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.text.names import loose_spelling, spelling, unit_named, written_forms

_TOKEN = re.compile(r"[^\W_]+|[^\w\s]")
_WITHIN_NAMES = frozenset({"-", "–", ",", ".", "&", "(", ")", "và", "số"})
_PLACES = frozenset({"phường", "xã", "quận", "huyện", "tỉnh", "phố"})


class Token(NamedTuple):
    """A word or a punctuation mark, with its place in the text."""

    text: str
    start: int
    end: int


class UnitMention(NamedTuple):
    """A stretch of text, and the codes of the units that it may name."""

    start: int
    end: int
    codes: Sequence[str]


def tokens_of(text: str) -> list[Token]:
    """Return the words and punctuation marks of a text."""
    return [Token(match[0], *match.span()) for match in _TOKEN.finditer(text)]


class UnitFinder:
    """An index of the units' names: whole, without «UBND», and as proper names alone.

    >>> finder = UnitFinder({"A": "Trường Tiểu học An Mẫu", "B": "Thôn Đông"})
    >>> [m.codes for m in finder.mentions(tokens_of("trường TH An Mẫu, Đông; đông đủ ở Hà Đông"))]
    [['A'], ['B']]
    """

    def __init__(self, units: Mapping[str, str]) -> None:
        """Take names by code."""
        self.units = units
        self._units_by_full_name = defaultdict[str, dict[str, str]](dict)
        self._units_by_short_name = defaultdict[str, dict[str, str]](dict)
        for code, name, forms in written_forms(units):
            # The proper name is the run of capitalised words at the end, never the first word.
            proper = [*takewhile(lambda word: word[0].isupper(), name.split()[:0:-1])][::-1]
            proper = [word for word in proper if not (word.isupper() and len(word) > 1)]
            for form in {*forms, spelling(" ".join(proper))}:
                is_whole = form in forms[:3]  # these keep the kind of unit, such as «Trường»
                if is_whole or (len(form) > 1 and not form.isdigit()):
                    (self._units_by_full_name if is_whole else self._units_by_short_name)[
                        _key(form)
                    ][code] = name
        keys = (key.split() for key in (*self._units_by_full_name, *self._units_by_short_name))
        self._beginnings = {" ".join(key[:n]) for key in keys for n in range(1, len(key) + 1)}

    def unit_of(self, name: str) -> str | None:
        """Return the unit whose name this is."""
        codes = (code for mention in self.mentions(tokens_of(name)) for code in mention.codes)
        return unit_named(name, {code: self.units[code] for code in codes})

    def mentions(self, tokens: Sequence[Token]) -> Iterator[UnitMention]:
        """Yield the names from left to right; of two that begin together, the longer."""
        first = 0
        while first < len(tokens):
            last, codes = self._longest(tokens, first)
            if codes:
                yield UnitMention(tokens[first].start, tokens[last].end, codes)
            first = last + 1

    def _longest(self, tokens: Sequence[Token], first: int) -> tuple[int, list[str]]:
        """Return the last token and unit codes of the longest name that begins at `first`."""
        longest: tuple[int, list[str]] = first, []
        key = ""
        for last in range(first, len(tokens)):
            if tokens[last].text in _WITHIN_NAMES and key:
                if (
                    tokens[last - 1].text in _WITHIN_NAMES
                    and tokens[last - 2].text in _WITHIN_NAMES
                ):
                    break
                continue
            word = _key(spelling(tokens[last].text))
            if not word or (key := f"{key} {word}".lstrip()) not in self._beginnings:
                break
            if units := self._units_by_full_name.get(key) or self._by_proper_name(
                key, tokens, first, last
            ):
                text = " ".join(token.text for token in tokens[first : last + 1])
                exact = unit_named(text, units) if len(units) > 1 else None
                longest = last, [exact] if exact else [*units]
        return longest

    def _by_proper_name(
        self, key: str, tokens: Sequence[Token], first: int, last: int
    ) -> dict[str, str]:
        """Return code -> name of the units with the short name `key`, such as «Đông».

        Empty if the words have no capital, or are part of a longer name («Hà Đông»). After a word
        such as «phường» (ward), only units whose name has that word match.
        """
        before = tokens[first - 1].text if first else ""
        after = tokens[last + 1].text if last + 1 < len(tokens) else ""
        is_part = after.istitle() or (before.istitle() and first == last)
        if is_part or not any(token.text[0].isupper() for token in tokens[first : last + 1]):
            return {}
        units = {}
        for code, name in self._units_by_short_name.get(key, {}).items():
            is_spelt_alike = first < last or spelling(tokens[last].text) in spelling(name).split()
            if is_spelt_alike and (before.lower() not in _PLACES or before.lower() in name.lower()):
                units[code] = name
        return units


def _key(spelt: str) -> str:
    """Return the lookup key of a name; it is built word by word, so prefixes can be matched."""
    words = (word for word in spelt.split() if word not in {spelling("và"), spelling("số")})
    return " ".join(filter(None, map(loose_spelling, words)))

"""Match a name that is written in a file to one of the known units (tên đơn vị).

An exact name wins. Diacritics (marks) are significant: Thạnh is not Thành. Text without any
marks matches if only one unit fits. Anything else is at most a suggestion. Case, punctuation,
the Unicode form and the position of a tone (Hoà, Hòa) do not matter.

In «UBND phường Mẫu», «UBND» is the body and «phường» the kind; both may be left out. A
spelling (`spelt`) is a name normalised by `spelling`. Idle words, such as «số», are optional.
"""

import unicodedata
from collections.abc import Callable, Iterable, Iterator, Mapping
from difflib import get_close_matches
from functools import lru_cache
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both

_TONE = re.compile("[\u0300\u0301\u0303\u0309\u0323]")
_MARK = re.compile("[\u0300-\u036f]")
_WORD = re.compile("(?:[^\\W_]|[\u0300-\u036f])+")
_IN_BRACKETS = re.compile(r"\([^()]*\)")
_A_LEAD = re.compile(r"(?i)\((?:\s|cụm|khối|trưởng|phó|[*,])*\)")
_BODY = re.compile(
    r"(?:(?:to chuc (?:co so )?dang|dang (?:bo|uy)|chi bo|ubnd|uy ban nhan dan"
    r"|nhan dan (?:va )?can bo|can bo (?:va )?nhan dan) (?=\w))*"
)
"""Optional prefixes that name a unit's organ, such as «UBND» or «Chi bộ» (party cell)."""
_PLACE = re.compile(r"(?i) ((?:quận|huyện|thị xã|thành phố|tỉnh) \w.*)")
"""Where a body is, at the end of its name."""
_KINDS = (
    "phường", "xã", "thị trấn", "thị xã", "quận", "huyện", "thành phố", "phòng", "ban", "sở",
    "trường", "trung tâm", "công ty", "cụm thi đua", "khối thi đua",
)  # fmt: skip
"""Words before a proper name. They may be left out, but «xã Mẫu» is not «phường Mẫu»."""
_HAMLETS = "thôn", "ấp", "bản", "khóm", "xóm", "làng", "buôn", "khu phố", "khu dân cư", "tổ dân phố"
"""Kinds that only a whole cell may leave out: a sentence with «thống nhất» names no hamlet."""
_AFTER_A_NAME = re.compile(
    r"$|[^\w ]| (?:n[aă]m \d|qu[aậ]n |huy[eệ]n |th[aà]nh ph[oố] |t[iỉ]nh |thu[oộ]c |t[uự] ch[aấ]m)",
    re.IGNORECASE,
)
"""Where a name may end in a title: «phường Mẫu» is not named by «phường Mẫu Lạ»."""
_ABBREVIATIONS = {
    "th": "tiểu học", "mn": "mầm non", "mg": "mẫu giáo", "thcs": "trung học cơ sở",
    "thpt": "trung học phổ thông", "tdp": "tổ dân phố", "tyt": "trạm y tế", "vp": "văn phòng",
    "htx": "hợp tác xã", "bql": "ban quản lý",
}  # fmt: skip
"""Unambiguous abbreviations, with their full forms."""
_ALIKE, _SUGGESTED = 0.8, 3
"""The least similarity of a suggested name, and the most names to suggest."""
_IDLE = re.compile(
    r"(?<!co )\bso ?(?=\d|[ivx]+\b)|(?<!\d)0+(?=\d)|\bva\b|(?:(?<=cum)|(?<=khoi)) (?:thi dua|td)\b"
)
"""What offices write or leave out in one name: «số», leading zeros, «và», a cluster's «thi đua»."""
_SYLLABLE = re.compile(r"(?:ngh?|[cgknpt]h|tr|[^aeiouy])?[aeiouy]+(?:ch|ng|nh|[cmnpt])?")


class SeasonNames(dict[str, str]):
    """Names by code at the end of a season; `earlier` has those given up during it."""

    def __init__(self, names: Mapping[str, str], earlier: Iterable[tuple[str, str]] = ()) -> None:
        """Take the last names, and pairs of a code and an earlier name."""
        super().__init__(names)
        self.earlier = tuple((code, name) for code, name in earlier if code in names)


class Namesakes:
    """Finds the names that may be another way to write a name (tên có thể trùng).

    They differ in marks, case, «số», leading zeros, words cut down to their initials, or a kind
    that one of them leaves out. Names are indexed by their initials, which «TDP 05» and «Tổ dân
    phố số 5» share, so a search costs about the same however many names there are.

    >>> units = Namesakes({"A": "Tổ dân phố số 5", "B": "Trường Trung học cơ sở Mẫu"})
    >>> [[*units.similar_to(name)] for name in ("TDP 05", "THCS Mẫu", "TDP số 6", "Trường TH Mẫu")]
    [['A'], ['B'], [], []]
    """

    def __init__(self, names: Mapping[str, str]) -> None:
        """Take names by code."""
        self._by_initials: dict[tuple[str, ...], list[tuple[str, str, _NameWords]]] = {}
        for code, name in names.items():
            self.add(code, name)

    def add(self, code: str, name: str) -> None:
        """Take one more name."""
        for reading in _abbreviable(name):
            self._by_initials.setdefault(reading.initials, []).append((code, name, reading))

    def similar_to(self, name: str) -> dict[str, str]:
        """Return by code the names that may be the same as this one."""
        return {
            code: other_name
            for reading in _abbreviable(name)
            for code, other_name, other in self._by_initials.get(reading.initials, ())
            if _may_be_same(reading, other)
        }


class _NameWords(NamedTuple):
    """A name word by word. A number is its own initial; an abbreviated word is empty."""

    initials: tuple[str, ...]
    words: tuple[str, ...]
    is_whole: bool
    """False if the name's body, kind or brackets were left out."""


def _may_be_same(reading: _NameWords, other: _NameWords) -> bool:
    """Return whether one reading is whole, and they agree in each word that both write out."""
    if not (reading.is_whole or other.is_whole):
        return False
    return all(a == b or not a or not b for a, b in zip(reading.words, other.words, strict=True))


@lru_cache(maxsize=16_384)
def _abbreviable(name: str) -> frozenset[_NameWords]:
    """Return the readings of a name, whole and without its kind.

    Letters that form no syllable are initials. «CA» in capitals is read both ways.
    """
    spaced_name = re.sub(r"\b[A-ZĐ]{2,}\b", lambda letters: " ".join(letters[0]), name)
    readings = set()
    for full_form, *parts in map(_forms, {name, spaced_name}):
        for form in {full_form, *parts}:
            words = re.findall(r"\d+|[^\W\d]+", _IDLE.sub(" ", _without_marks(form)))
            pairs: list[tuple[str, str]] = []
            for place, word in enumerate(words, 1):
                # A last letter («Mẫu A») and a Roman numeral stand for themselves.
                is_letter = len(word) == 1 and place < len(words) and word not in "iv"
                if word.isdigit():
                    pairs.append((word, word))
                elif is_letter or (len(word) > 1 and not _SYLLABLE.fullmatch(word)):
                    pairs += ((letter, "") for letter in word)
                else:
                    pairs.append((word[0], word))
            if pairs:
                initials, full_words = zip(*pairs, strict=True)
                readings.add(_NameWords(initials, full_words, form == full_form))
    return frozenset(readings)


def numbers_differ(name: str, other: str) -> bool:
    """Return whether two names both have numbers, and not the same: «số 5» is not «số 6»."""
    numbers, other_numbers = (re.findall(r"0*(\d+)", text) for text in (name, other))
    return bool(numbers and other_numbers) and numbers != other_numbers


def unit_named(name: str, units: Mapping[str, str], *, keep_brackets: bool = False) -> str | None:
    """Return the code of the only unit with this code or name, or None.

    Prefixes such as «UBND» are ignored. So are added words in brackets, such as «(cơ sở 2)»;
    with `keep_brackets`, only those that name a cluster's head or deputy are ignored.

    >>> units = {"A": "UBND phường Mẫu Thành", "B": "UBND phường Hoà Mẫu"}
    >>> [unit_named(name, units) for name in ("HÒA MẪU", "phuong Mau Thanh", "phường Mẫu Thạnh")]
    ['B', 'A', None]
    >>> unit_named("Đảng bộ phường Mẫu", {"B": "Tổ chức đảng UBND phường Mẫu"})
    'B'
    """
    if name in units:
        return name
    if not (key := spelling(name)):
        return None
    idle = _A_LEAD if keep_brackets else _IN_BRACKETS
    short = _without_body(spelling(idle.sub(" ", unicodedata.normalize("NFC", name))))
    forms = [(code, _forms(unit_name)) for code, unit_name in _codes_and_names(units)]
    for normalise in _normalisers(key):
        # From the strictest comparison to the loosest; the first with any match decides.
        for codes in (
            {code for code, variants in forms if key in (normalise(variants.full), spelling(code))},
            {code for code, variants in forms if _without_body(key) == normalise(variants.bare)},
            {
                code
                for code, variants in forms
                if _without_body(key) in map(normalise, (*variants, _hamlet(variants.short)))
            },
            {
                code
                for code, variants in forms
                if short in map(normalise, (variants.bare, variants.bare_without_kind))
            },
        ):
            if codes:
                return codes.pop() if len(codes) == 1 else None
    codes = {
        code for code, variants in forms if _in_full(_without_body(key)) in map(_in_full, variants)
    }
    return codes.pop() if len(codes) == 1 else None


@lru_cache(maxsize=16_384)
def _in_full(spelt: str) -> str:
    return " ".join(
        spelling(_ABBREVIATIONS[word]) if word in _ABBREVIATIONS else word for word in spelt.split()
    )


def without_own_place(text: str, units: Mapping[str, str], bodies: Iterable[str]) -> str:
    """Strip a place that follows a name («, huyện B») if one of the names in `bodies` has it.

    Another place stays, since wards of two districts may have one name.

    >>> [without_own_place(f"xã A, huyện {y}, tỉnh C", {}, ["UBND huyện B"]) for y in "BD"]
    ['xã A', 'xã A, huyện D, tỉnh C']
    """
    if not _PLACE.search(nfc_text := unicodedata.normalize("NFC", text)):
        return text
    places = "|".join(re.escape(place[1]) for body in bodies if (place := _PLACE.search(body)))
    if not places or unit_named(text, units, keep_brackets=True):
        return text
    above = r"(?:, ?(?:thành phố|tp\.?|tỉnh) [^,;\n]+)?"
    return re.sub(rf"(?i)(?:,| [-–]| thuộc)\s+(?:{places}){above}(?=[,;.\n]| và |$)", "", nfc_text)


def bare_name(name: str) -> str:
    """Return the spelling of a name without «UBND», «Chi bộ» and the like."""
    return _without_body(spelling(name))


def unit_in_head(head: Iterable[str], title: str, units: Mapping[str, str]) -> str | None:
    """Return the only unit that the texts above a table name, or else the title of its sheet.

    >>> unit_in_head(["Đơn vị: UBND PHƯỜNG MẪU HƯNG"], "", {"A": "phường Mẫu Hưng", "B": "Mẫu"})
    'A'
    """
    texts = (text for text in head if not text.casefold().startswith("kính gửi"))  # the addressee
    codes = {code for text in texts for code in _units_in_text(text, units)}
    if codes:
        return (codes.pop() or None) if len(codes) == 1 else None
    return unit_named(title, units)


def units_mentioned(text: str, units: Mapping[str, str]) -> set[str]:
    """Return the units that a sentence may speak of; good for a question, not for an entry.

    >>> units = {"A": "Tổ dân phố 1", "B": "Tổ dân phố 12", "C": "Trường Tiểu học Mẫu"}
    >>> sorted(units_mentioned("TDP số 12 và trường TH Mẫu chưa nhất trí", units))
    ['B', 'C']
    """
    forms = {
        (loose_spelling(form), code)
        for code, _, variants in written_forms(units)
        for form in variants[:-1]  # the last lacks a hamlet's kind, which a sentence must have
    }
    rest = loose_spelling(spelling(text))
    codes: set[str] = set()
    for name in sorted({name for name, _ in forms if name}, key=lambda name: (-len(name), name)):
        if _has_words(rest, name):
            codes |= {code for form, code in forms if form == name}
            rest = f" {rest} ".replace(f" {name} ", " | ")
    return codes


def written_forms(units: Mapping[str, str]) -> Iterator[tuple[str, str, tuple[str, ...]]]:
    """Yield each code and name with the name's spellings: three with its kind, three without."""
    for code, name in _codes_and_names(units):
        yield code, name, (*_forms(name), _hamlet(_forms(name).short))


@lru_cache(maxsize=16_384)
def loose_spelling(spelt: str) -> str:
    """Return a spelling without marks and idle words, and with usual abbreviations in full."""
    return " ".join(_IDLE.sub(" ", _without_marks(_in_full(spelt))).split())


def suggest_units(name: str, units: Mapping[str, str]) -> str | None:
    """Return what would be accepted in place of a name that is no unit's; None if nothing is alike.

    >>> suggest_units("Mẫu Thạnh", {"A": "UBND phường Mẫu Thành", "B": "UBND phường Mẫu Hưng"})
    '«UBND phường Mẫu Thành» (mã A), nếu đúng là đơn vị này'
    """
    near = [*near_names(name, units)]
    names = " hoặc ".join(f"«{unit_name}» (mã {code})" for code, unit_name in near)
    english = " or ".join(f"{code} («{unit_name}»)" for code, unit_name in near)
    return both(f"{names}, nếu đúng là đơn vị này", f"perhaps {english}") if near else None


def near_names(name: str, units: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return code and name of the few units that a name may be meant for."""
    if "(" in name and (code := unit_named(name, units)):
        return [(code, units[code])]
    without_place = _PLACE.sub("", name)
    if without_place != name and (code := unit_named(without_place, units)):
        return [(code, units[code])]
    key = _without_marks(_without_kind(_without_body(spelling(name))))
    proper_names = [
        ((code, unit_name), _without_marks(_forms(unit_name).short_without_kind))
        for code, unit_name in _codes_and_names(units)
    ]
    matches = [unit for unit, proper_name in proper_names if proper_name == key]
    if not matches:
        matches = [unit for unit, proper_name in proper_names if _has_words(proper_name, key)]
    if not matches:
        candidates = [proper_name for _, proper_name in proper_names]
        close_names = get_close_matches(key, candidates, _SUGGESTED, _ALIKE)
        matches = [unit for unit, proper_name in proper_names if proper_name in close_names]
    return matches[:_SUGGESTED] if key else []


def is_collective(name: str) -> bool:
    """Return whether a name begins as that of a body does, and no person's.

    >>> is_collective("Trường THCS Mẫu"), is_collective("UBND xã Mẫu"), is_collective("Trương Mẫu")
    (True, True, False)
    """
    key = spelling(name)
    return _without_body(key) != key or key.startswith(_BEGINNINGS)


@lru_cache(maxsize=4096)
def spelling(name: str) -> str:
    """Return the words of a name for comparing: small letters, each tone at the end of its word.

    >>> spelling("Hoà  Thuý") == spelling("HÒA-THÚY"), spelling("Thạnh") == spelling("Thành")
    (True, False)
    """
    letters = unicodedata.normalize("NFKD", name.casefold()).replace("ð", "đ")
    return " ".join(_TONE.sub("", w) + "".join(_TONE.findall(w)) for w in _WORD.findall(letters))


_BEGINNINGS = tuple(f"{spelling(kind)} " for kind in _KINDS)


def _codes_and_names(units: Mapping[str, str]) -> list[tuple[str, str]]:
    return [*units.items(), *(units.earlier if isinstance(units, SeasonNames) else ())]


@lru_cache(maxsize=4096)
def _without_marks(spelt: str) -> str:
    return _MARK.sub("", spelt).replace("đ", "d")


def _normalisers(spelt: str) -> tuple[Callable[[str], str], ...]:
    """Return the normalisers to try on known names: identity, then removal of marks.

    The second applies only if the text to match, `spelt`, has no marks itself.
    """
    return (str, _without_marks) if spelt == _without_marks(spelt) else (str,)


@lru_cache(maxsize=4096)
def _without_body(spelt: str) -> str:
    body = _BODY.match(_without_marks(spelt))
    return spelt.split(" ", body[0].count(" ") if body else 0)[-1]


@lru_cache(maxsize=4096)
def _without_kind(spelt: str) -> str:
    kinds = (kind for beginning in _BEGINNINGS for kind in (beginning, _without_marks(beginning)))
    return next((spelt.removeprefix(kind) for kind in kinds if spelt.startswith(kind)), spelt)


@lru_cache(maxsize=4096)
def _hamlet(spelt: str) -> str:
    """Return a hamlet's name without its kind, unless only a number or a letter would be left."""
    rests = (spelt.removeprefix(f"{spelling(kind)} ") for kind in _HAMLETS)
    rest = min(rests, key=len)
    return spelt if re.fullmatch(r"(?:so )?(?:\d+\w?|[ivx]+|\w)", _without_marks(rest)) else rest


class _Forms(NamedTuple):
    """The spellings of a name. `bare` lacks its body («UBND»); `short` lacks brackets too."""

    full: str
    bare: str
    short: str
    bare_without_kind: str
    short_without_kind: str


@lru_cache(maxsize=4096)
def _forms(name: str) -> _Forms:
    full = spelling(name)
    bare = _without_body(full)
    short = _without_body(spelling(_IN_BRACKETS.sub(" ", name)))
    return _Forms(full, bare, short, _without_kind(bare), _without_kind(short))


def _units_in_text(text: str, units: Mapping[str, str]) -> set[str]:
    """Return the units whose whole names stand in a text; an empty code if marks differ."""
    text = unicodedata.normalize("NFC", text)
    names = [(code, _forms(unit_name).short) for code, unit_name in _codes_and_names(units)]
    ends = [spelling(text[: end.start()]) for end in _AFTER_A_NAME.finditer(text)]
    matches = {
        bare
        for bare in (_without_marks(name) for _, name in names)
        if any(f" {_without_marks(part)}".endswith(f" {bare}") for part in ends)
    }
    longest = {
        name for name in matches if not any(_has_words(other, name) for other in matches - {name})
    }
    key = spelling(text)
    for normalise in _normalisers(key):
        if codes := {
            code
            for code, name in names
            if _without_marks(name) in longest and _has_words(key, normalise(name))
        }:
            return codes
    return {""} if matches else set()


def _has_words(text: str, words: str) -> bool:
    return f" {words} " in f" {text} "

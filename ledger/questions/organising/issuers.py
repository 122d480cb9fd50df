"""Guess which organisation issued a document (cơ quan ban hành), from its symbol and letterhead.

The «symbol» is the letters in a document's number: in «2/HD-HĐTĐKT», HD is the kind of
document and HĐTĐKT is the issuer's initials.

The result is a guess: callers that record it must show it and let the user change it.
"""

from collections.abc import Iterable, Mapping, Sequence
from unicodedata import combining, normalize

from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents, printed_number

_MAX_KIND_LENGTH = 3
"""The maximum length of the abbreviation for a kind of document, such as QĐ or TTr."""
_MIN_INITIALS = 2
_ISSUER_LINES = 2
"""How many lines at the top of a letterhead name the issuer and its parent organisation."""
_ABBREVIATIONS = {
    "ubnd": "ủy ban nhân dân",
    "hđnd": "hội đồng nhân dân",
    "tđkt": "thi đua khen thưởng",
}


def issuer_name(issuer: str, names: Iterable[str], letterhead: Sequence[str] = ()) -> str:
    """Return the ledger's name of the body that a letterhead names; else the issuer as printed.

    A name also matches as the issuer followed by the last words (the place) of its parent body.

    >>> names = ("UBND xã Mẫu Thành", "Hội đồng Thi đua - Khen thưởng xã Mẫu Thành")
    >>> [issuer_name(f"UỶ BAN NHÂN DÂN XÃ MẪU {end}", names) for end in ("THÀNH", "THẠNH")]
    ['UBND xã Mẫu Thành', 'UỶ BAN NHÂN DÂN XÃ MẪU THẠNH']
    >>> heads = ("UBND XÃ MẪU THÀNH HỘI ĐỒNG TĐKT", "UBND TỈNH MẪU")
    >>> [issuer_name("HỘI ĐỒNG TĐKT", names, [head]) for head in heads]
    ['Hội đồng Thi đua - Khen thưởng xã Mẫu Thành', 'HỘI ĐỒNG TĐKT']
    """
    issuer_words = _spelling(issuer)
    above = (_spelling(line.removesuffix(issuer)) for line in letterhead[:_ISSUER_LINES])
    places = (words[n:] for words in above for n in range(len(words)))
    spellings = (
        {issuer_words, *(issuer_words + place for place in places)} if issuer_words else set()
    )
    fitting = {name for name in names if _spelling(name) in spellings}
    return fitting.pop() if len(fitting) == 1 else issuer


def is_namesake(issuer: str, name: str) -> bool:
    """Return whether two names have the same initials, and yet other words.

    >>> [is_namesake(one, "UBND quận Mẫu") for one in ("UBND QUẬN MINH", "UBND QUẬN MẪU", "UBND")]
    [True, False, False]
    """
    words, other = (fold_accents(" ".join(_spelling(text))).split() for text in (issuer, name))
    return words != other and [word[0] for word in words] == [word[0] for word in other]


def _spelling(name: str) -> tuple[str, ...]:
    """Return a name's words, normalised for comparison, with abbreviations expanded.

    Diacritics move to the end of each word, so that «ủy» and «uỷ» compare equal.
    """
    words = re.findall(r"\w+", normalize("NFC", name).casefold())
    full_name = normalize("NFD", " ".join(_ABBREVIATIONS.get(word, word) for word in words))
    return tuple("".join(sorted(word, key=combining)) for word in full_name.split())


def issuer_initials(line: str, letterhead: str | None = None) -> str:
    """Return the initials of the issuer of a paper that a line cites; empty if nothing names one.

    A symbol has them after its kind (Nghị định 30/2020, annex I). A letterhead says more, but only
    counts if it agrees: a table may stand under another letterhead than the decision that it cites.

    >>> lines = ("Hướng dẫn số 2/HD-HĐTĐKT", "Công văn số 31/UBND-VP", "Quyết định số 15/QĐ")
    >>> [issuer_initials(line) for line in lines]
    ['HDTDKT', 'UBND', '']
    >>> [issuer_initials(line, "UBND TỈNH MẪU") for line in lines]
    ['HDTDKT', 'UBNDTM', 'UBNDTM']
    """
    symbol = printed_number(line).get("symbol", "")
    short = next(
        (part for n, part in enumerate(_words(symbol)) if n or len(part) > _MAX_KIND_LENGTH), ""
    )
    from_letterhead = _initials(letterhead or "")
    return from_letterhead if from_letterhead.startswith(short) else short


def issuer_among(initials: str, names: Mapping[str, str]) -> str | None:
    """Return the code of the only one among some bodies that fits the initials which were read.

    >>> names = {"HD": "Hội đồng Thi đua - Khen thưởng", "UB": "Ủy ban nhân dân xã Mẫu"}
    >>> [issuer_among(read, names) for read in ("HDTDKT", "UBND", "HDND", "UBNDTM")]
    ['HD', 'UB', None, None]
    """
    if len(initials) < _MIN_INITIALS:
        return None
    fitting = []
    for code, name in names.items():
        letters = _initials(name)
        shares_prefix = letters.startswith(initials) or initials.startswith(letters)
        if len(letters) >= _MIN_INITIALS and shares_prefix:
            fitting.append(code)
    return fitting[0] if len(fitting) == 1 else None


def _initials(name: str) -> str:
    """Return each word's first letter; UBND and words without a vowel are kept whole."""
    return "".join(w if w == "UBND" or not re.search("[AEIOUY]", w) else w[0] for w in _words(name))


def _words(text: str) -> list[str]:
    return re.findall("[A-Z]+", fold_accents(text).upper())

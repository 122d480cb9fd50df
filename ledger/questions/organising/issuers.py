"""Whose paper is it (cơ quan ban hành)? Read from its symbol and its letterhead.

This is a reading, not a fact: whoever records by it must show it and let it be changed.
"""

import re
from collections.abc import Mapping
from unicodedata import normalize

from ledger.kernel.values import DocumentRef, printed_number

_KIND = 3
"""The most letters of a kind of paper in a symbol, such as QĐ or TTr."""


def issuer_initials(paper: DocumentRef) -> str:
    """Return the initials of a paper's issuer; empty if it names none.

    A symbol has them after its kind (Nghị định 30/2020, annex I). A letterhead says more, but only
    counts if it agrees: a table may stand under another letterhead than the decision that it cites.

    >>> lines = ("Hướng dẫn số 2/HD-HĐTĐKT", "Công văn số 31/UBND-VP", "Quyết định số 15/QĐ")
    >>> [issuer_initials(DocumentRef(printed=line)) for line in lines]
    ['HDTDKT', 'UBND', '']
    """
    symbol = paper.symbol or printed_number(paper.printed).get("symbol", "")
    parts = re.findall(r"[A-Z]+", _capitals(symbol))
    short = next((part for n, part in enumerate(parts) if n or len(part) > _KIND), "")
    whole = _initials(paper.issuer or "")
    return whole if whole.startswith(short) else short


def issuer_among(paper: DocumentRef, names: Mapping[str, str]) -> str | None:
    """Return the code of the only one among some bodies that a paper can be of.

    >>> names = {"HD": "Hội đồng Thi đua - Khen thưởng", "UB": "Ủy ban nhân dân xã Mẫu"}
    >>> symbols = ("QĐ-HĐTĐKT", "QĐ-UBND", "NQ-HĐND")
    >>> [issuer_among(DocumentRef(printed=f"Số 2/{symbol}"), names) for symbol in symbols]
    ['HD', 'UB', None]
    >>> issuer_among(DocumentRef(printed="Số 2/QĐ-UBND", issuer="UBND TỈNH MẪU"), names)
    """
    read = issuer_initials(paper)
    fitting = [
        code
        for code, name in names.items()
        if read[1:] and (own := _initials(name))[1:] and own[: len(read)] == read[: len(own)]
    ]
    return fitting[0] if len(fitting) == 1 else None


def _initials(name: str) -> str:
    """Return the first letter of each word, and the whole of an abbreviation such as UBND."""
    words = re.findall(r"[A-Z]+", _capitals(name))
    return "".join(w if w == "UBND" or not re.search("[AEIOUY]", w) else w[0] for w in words)


def _capitals(text: str) -> str:
    return re.sub("[\u0300-\u036f]", "", normalize("NFD", text.upper().replace("Đ", "D")))

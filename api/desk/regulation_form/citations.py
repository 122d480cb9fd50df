"""Citations (viện dẫn): the clause that «Điều 7 khoản 2» means, and a letter split into clauses."""

import re
from typing import NamedTuple

from ledger.values import fold_marks

_PARTS = (r"điều\s*(\d+[a-zđ]?(?:\.\d+)?)\b", r"khoản\s*(\d+)", r"điểm\s+(\d+|[a-zđ])\b")
_NO_PART_OF_ID = frozenset({"muc", "phan", "khoan", "diem", "cua"})

_ARTICLE = re.compile(r"(?P<label>Đ(?:iều|IỀU)\s+(?P<n>\d+[a-zđ]?)\s*(?:[.:]|$))\s*(?P<text>.*)")
_SECTION = re.compile(r"(?P<label>(?P<n>[IVX]{1,5})\s*[./-])\s+(?P<text>.*)")
_PARAGRAPH = re.compile(r"(?P<label>(?P<n>\d{1,2})[.)])(?!\d)\s*(?P<text>.*)")
_POINT = re.compile(r"(?P<label>(?P<n>[a-zđ])(?:\)|\.\s))\s*(?P<text>.*)")
_BETWEEN = re.compile(r"Nơi nhận|TM\.\s|KT\.\s|(?:Chương|CHƯƠNG)\s+[IVX\d]+\b|Mục \d+\.")
"""Begins what belongs to no clause: addressees, signature, headings."""


def clause_id(citation: str) -> str:
    """Return the id of the clause that a citation means, in whichever order its parts stand.

    >>> clause_id("Điều 7 khoản 2"), clause_id("điểm đ, khoản 2 Điều 7"), clause_id("Mục II điểm 3")
    ('7.2', '7.2.dd', 'II.3')
    """
    left, parts = citation, []
    if re.search(_PARTS[0], left, re.IGNORECASE):
        for pattern in _PARTS:
            if found := re.search(pattern, left, re.IGNORECASE):
                parts.append(found[1].lower().replace("đ", "dd"))
                left = left.replace(found[0], " ", 1)
    plain = ("dd" if word == "đ" else word for word in re.findall(r"\w[\w+-]*", left))
    plain = (word if word.isascii() else fold_marks(word) for word in plain)
    parts += [word for word in plain if word.lower() not in _NO_PART_OF_ID]
    return ".".join(parts) or "0"


class PastedClause(NamedTuple):
    """An article, paragraph or point, without the text of those below it."""

    cited: str
    label: str
    lines: list[str]


class PastedLetter(NamedTuple):
    """What was recognised in a letter's text."""

    legal_bases: list[str]
    clauses: list[PastedClause]


def split_letter(text: str) -> PastedLetter:
    r"""Split a letter into Điều, khoản and điểm; one without articles into Mục, khoản and điểm.

    Where the articles begin again with 1, those before are of the decision that issues the rules.

    >>> [c.cited for c in split_letter("Điều 2. Điểm\n1. Thang 100:\na) Thưởng").clauses]
    ['Điều 2', 'Điều 2 khoản 1', 'Điều 2 khoản 1 điểm a']
    """
    lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
    top = ("Điều", _ARTICLE) if any(map(_ARTICLE.match, lines)) else ("Mục", _SECTION)
    levels = (top, ("khoản", _PARAGRAPH), ("điểm", _POINT))
    letter, above = PastedLetter([], []), list[str]()
    decision = 0
    for line in lines:
        begun = ((n, word, m) for n, (word, p) in enumerate(levels) if (m := p.match(line)))
        depth, word, mark = next(begun, (0, "", None))
        if _BETWEEN.match(line):
            above = []
        elif mark and (above or not depth):
            if not depth and mark["n"] == "1" and not decision:
                decision = len(letter.clauses)
            higher = [word for word, _ in levels[:depth]]
            above = [*(one for one in above if one.split()[0] in higher), f"{word} {mark['n']}"]
            own = [mark["text"]] if mark["text"] else []
            letter.clauses.append(PastedClause(" ".join(above), mark["label"].strip(), own))
        elif above:
            letter.clauses[-1].lines.append(line)
        elif line.startswith("Căn cứ") and not letter.clauses:
            letter.legal_bases.append(line)
    letter.clauses[:decision] = [
        one._replace(cited=f"{one.cited} của Quyết định") for one in letter.clauses[:decision]
    ]
    return letter

"""The legal basis (căn cứ) of a paper: the season's regulation, and what that one rests on."""

from dataclasses import replace
from datetime import date

from ledger.exports.documents.parts import Paragraph, Part, PrintedPaper
from ledger.kernel import patterns as re
from ledger.rulebook.construction import SourcePaper
from ledger.rulebook.laws import full_citation
from ledger.rulebook.regulation import Regulation

_KINDS = {
    "QH": "Luật", "NĐ": "Nghị định", "TT": "Thông tư", "NQ": "Nghị quyết", "QĐ": "Quyết định",
    "QC": "Quy chế", "HD": "Hướng dẫn", "KH": "Kế hoạch",
}  # fmt: skip
"""Kinds of documents by the letters with which their symbols begin."""
_COMMITTEE_LAWS = ("Luật Tổ chức chính quyền địa phương", "Luật Thi đua, khen thưởng")
"""The laws from which any people's committee has its power to award, whatever its regulation."""
_NUMBER_ALONE = re.compile(r"\d+(?:/\d{4})?/(\S+)")


def legal_basis(rules: Regulation) -> list[str]:
    """Return the «Căn cứ» (pursuant to) lines that open a document.

    A regulation that is only an example, or has no official text, is marked as such.

    >>> from ledger.rulebook.regulation import regulation
    >>> legal_basis(regulation())
    ['Căn cứ Hướng dẫn năm 2024 của Ủy ban nhân dân quận Hà Đông;']
    """
    paper = rules.paper
    if paper is None or paper.unwritten:
        return [f"Căn cứ {rules.known_as} ({rules.status});"]
    if rules.is_shipped:
        return [f"Căn cứ {rules.known_as};"]
    citation = _citation(paper) + (f" ({rules.status})" if paper.example else "")
    return [f"Căn cứ {basis};" for basis in (*map(_normalise_basis, paper.legal_bases), citation)]


def committee_basis(rules: Regulation) -> list[str]:
    """Return `legal_basis` preceded by any missing laws that empower a people's committee.

    >>> from ledger.rulebook.regulation import regulation
    >>> committee_basis(regulation())[:2]
    ['Căn cứ Luật Tổ chức chính quyền địa phương;', 'Căn cứ Luật Thi đua, khen thưởng;']
    """
    bases = legal_basis(rules)
    bases_text = " ".join(bases).lower()
    return [*(f"Căn cứ {law};" for law in _COMMITTEE_LAWS if law.lower() not in bases_text), *bases]


def with_laws_dated(paper: PrintedPaper, day: date) -> PrintedPaper:
    """Return a copy whose legal bases cite each law once, in full, as in force on `day`."""
    parts: list[Part] = []
    for part in paper.parts:
        if isinstance(part, Paragraph) and part.italic and (law := full_citation(part.text, day)):
            ground = replace(part, text=f"Căn cứ {law}{part.text[-1]}")
            parts += [] if ground in parts else [ground]
        else:
            parts.append(part)
    return replace(paper, parts=tuple(parts))


def _normalise_basis(basis: str) -> str:
    """Normalise a legal basis: drop «Căn cứ» and final punctuation, and expand a bare number.

    >>> _normalise_basis("152/2025/NĐ-CP"), _normalise_basis("Căn cứ Luật Thi đua, khen thưởng;")
    ('Nghị định số 152/2025/NĐ-CP', 'Luật Thi đua, khen thưởng')
    """
    text = re.sub(r"(?i)^căn cứ\s+", "", basis.strip()).rstrip(" ;.,")
    alone = _NUMBER_ALONE.fullmatch(text)
    return f"{_kind(alone[1])} số {text}" if alone else text


def _citation(paper: SourcePaper) -> str:
    """Return a document as it is cited: kind, number, day, who issued it, and its subject."""
    subject = re.sub(r"(?i)^v/v\b", "về việc", paper.subject.strip()).rstrip(" ;.")
    first, _, rest = subject.partition(" ")
    if f"{first} {rest}".lower().startswith(("ban hành", "về ")):
        subject = f"{first.lower()} {rest}"
    elif _kind(paper.symbol) == "Quyết định" and subject.startswith(("Quy chế", "Quy định")):
        subject = f"ban hành {subject}"
    elif subject:
        subject = f"«{subject}»"
    parts = (
        _kind(paper.symbol),
        paper.number_and_day,
        f"của {paper.issuer}",
        subject,
    )
    return " ".join(part for part in parts if part)


def _kind(symbol: str) -> str:
    return _KINDS.get(symbol.partition("-")[0].rstrip("0123456789"), "Văn bản")

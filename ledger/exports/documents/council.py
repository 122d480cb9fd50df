"""Helpers for the year-end documents: names of organisations, and the layout of a decision.

A "paper" is a generated document. Its "grounds" are the opening lines that cite its legal
bases. A people's committee (UBND) is a local government; the "standing body" is the
secretariat of the council that judges the competition.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ledger.exports.documents.legal_basis import committee_basis, legal_basis
from ledger.exports.documents.office import Letterhead, day_in_words
from ledger.exports.documents.parts import Annex, Centred, Closing, Paragraph, Part, PrintedPaper
from ledger.kernel import patterns as re
from ledger.questions.awarding.proceedings import Proceedings
from ledger.questions.organising.directory import NamesView, short_name
from ledger.rulebook.regulation import Regulation

COMMITTEE = "Ủy ban nhân dân"


@dataclass(frozen=True)
class CouncilYear:
    """The data of a season that the council's documents need; `clusters` maps unit to cluster."""

    council: str
    standing_body: str
    names: NamesView
    clusters: Mapping[str, str]
    rules: Regulation
    proceedings: Proceedings

    def name(self, code: str) -> str:
        """Return the name of a unit or a cluster."""
        return self.names.get(code, code)

    def cluster_of(self, unit: str) -> str:
        """Return the short name of a unit's cluster; nothing if it has none."""
        return short_name(self.name(self.clusters.get(unit, "")))

    def award_phrase(self, level: str) -> str:
        """Return an award's name in the form that follows the verb «tặng» (to grant)."""
        rule = self.rules.award(level)
        if rule is None:
            return self.rules.award_name(level)
        bare = rule.beside and not rule.name.lower().startswith("danh hiệu")
        return f"danh hiệu {rule.name}" if bare else rule.name

    def grounds(self, letter: Letterhead) -> list[str]:
        """Return the legal bases of an office's paper."""
        return (committee_basis if is_committee(letter.issuer) else legal_basis)(self.rules)


def full_body_name(name: str) -> str:
    """Return a body's name as its own papers spell it.

    >>> full_body_name("UBND xã Mẫu"), full_body_name("Uỷ ban nhân dân xã Mẫu")
    ('Ủy ban nhân dân xã Mẫu', 'Ủy ban nhân dân xã Mẫu')
    """
    return re.sub(r"(?i)\b(UBND|(Ủy|Uỷ) ban nhân dân)\b", COMMITTEE, name)


def is_committee(name: str) -> bool:
    """Return whether a body is a people's committee."""
    return full_body_name(name).startswith(COMMITTEE)


def with_committee_head(paper: PrintedPaper) -> PrintedPaper:
    """Spell out an issuing people's committee in the header, with its locality on a new line."""
    if not is_committee(paper.issuer):
        return paper
    return replace(
        paper, issuer=full_body_name(paper.issuer).replace(f"{COMMITTEE} ", f"{COMMITTEE}\n")
    )


def collectives_text(count: int) -> str:
    """Return a count of units as text, padded to two digits, such as «03 tập thể»."""
    return f"{count:02d} tập thể"


def list_items(lines: Sequence[str], *, numbered: bool = False) -> list[Paragraph]:
    """Return lines as the items of a list."""
    items = [
        f"{line.rstrip('.')}{';' if number < len(lines) else '.'}"
        for number, line in enumerate(lines, 1)
    ]
    return [
        Paragraph(f"{number}. {line}" if numbered else f"- {line}")
        for number, line in enumerate(items, 1)
    ]


def ground_paragraphs(grounds: Iterable[str]) -> list[Paragraph]:
    """Return the grounds of a paper: each ends with a semicolon, the last with a full stop."""
    *first, last = [ground.rstrip(" ;.") for ground in grounds]
    return [
        Paragraph(ground, italic=True)
        for ground in (*(f"{ground};" for ground in first), f"{last}.")
    ]


def annex(title: str, kind: str, letter: Letterhead, over: str = "DANH SÁCH") -> Annex:
    """Return the heading of an annex, which cites the document (of type `kind`) it belongs to."""
    day = day_in_words(letter.particulars)
    return Annex(
        (over, title),
        f"(Kèm theo {kind} số {letter.number} {day}\ncủa {full_body_name(letter.issuer)})",
    )


def decision_paper(  # noqa: PLR0913 — each is a part of the form
    letter: Letterhead,
    year: CouncilYear,
    *,
    about: str,
    by_council: bool,
    grounds: Iterable[str],
    articles: Sequence[Sequence[Part]],
    bound: str,
    annexed: Sequence[Part] = (),
    copies: Sequence[str] = (),
) -> PrintedPaper:
    """Return a decision in the official layout (Nghị định 30/2020/NĐ-CP, Phụ lục III, mẫu 1.2).

    Each article must begin with a paragraph. A final article is appended, naming who is `bound`
    to carry out the decision. The council decides collectively; any other office decides through
    its head, who signs without «TM.» (on behalf of). `copies` are further recipients of a
    council's decision, which it asks to act but does not bind.
    """
    article_parts: list[Part] = []
    for number, (begin, *rest) in enumerate(articles, start=1):
        article_parts += [
            replace(begin, lead=f"Điều {number}.") if isinstance(begin, Paragraph) else begin
        ]
        article_parts += rest
    final = f"Điều {len(articles) + 1}"
    sign = letter.signature
    if not by_council:
        sign = replace(sign, lines=tuple(line for line in sign.lines if not line.startswith("TM.")))
    issuer = full_body_name(letter.issuer)
    return with_committee_head(
        letter.paper(
            title="Quyết định",
            about=about,
            parts=(
                Centred((issuer if by_council else _head_of(issuer, year.rules)).upper()),
                *ground_paragraphs((*year.grounds(letter), *grounds)),
                Centred("QUYẾT ĐỊNH:"),
                *article_parts,
                Paragraph("Quyết định này có hiệu lực kể từ ngày ký.", f"{final}."),
                Closing(
                    f"{bound} chịu trách nhiệm thi hành Quyết định này./.",
                    letter.receivers((f"Như {final}", *(copies if by_council else [year.council]))),
                    sign,
                ),
                *annexed,
            ),
        )
    )


def head_title(name: str, rules: Regulation) -> str:
    """Return the title of an organisation's head.

    It is «Chủ tịch» for a people's committee; otherwise the regulation's, or the customary one.
    """
    if is_committee(name):
        return "Chủ tịch"
    usual = "Giám đốc" if name.startswith("Sở ") else "Thủ trưởng"
    return rules.names.get("CHAIR", usual).removesuffix(f" {name}")


def _head_of(issuer: str, rules: Regulation) -> str:
    chair_title = None if is_committee(issuer) else rules.names.get("CHAIR")
    return chair_title or f"{head_title(issuer, rules)} {issuer}"

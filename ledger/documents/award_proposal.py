"""The proposal of awards (tờ trình), with the list of units as its annex."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ledger.aggregates.award import AUTHORITIES
from ledger.aggregates.award.terms import GRANTS
from ledger.documents.legal_basis import legal_basis
from ledger.documents.office import Letterhead
from ledger.documents.parts import (
    Annex,
    Cell,
    Heading,
    Paragraph,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    head,
)
from ledger.questions.award_register import AwardProgress, AwardRegister
from ledger.questions.directory import NamesView
from ledger.refusals import Refused
from ledger.rulebook.regulation import Regulation
from ledger.values import viet


@dataclass(frozen=True)
class ProposingCouncil:
    """The council that proposes, the body that it proposes to, and the season's regulation."""

    name: str
    to: str
    names: NamesView
    rules: Regulation


def proposed(register: AwardRegister) -> list[AwardProgress]:
    """Return what the council proposes: of each unit the highest award.

    Before it has recorded a proposal, that is what passed its ballot and met the standards.
    """
    ladder: list[str] = list(GRANTS)
    best: dict[str, AwardProgress] = {}
    for award in sorted(register.awards, key=lambda award: ladder.index(award.level)):
        passed = bool(award.ballot_met and award.standards_met is not False)
        if "COUNCIL" in award.proposed_by or passed:
            best.setdefault(award.unit, award)
    return list(best.values())


def award_proposal(
    register: AwardRegister, council: ProposingCouncil, letter: Letterhead
) -> PrintedPaper:
    """Return the proposal with its list (B.II.3). Refused: there is nothing to propose."""
    awards: dict[str, str] = {award.code: award.name for award in council.rules.awards}
    found = proposed(register)
    by_level = {level: [award for award in found if award.level == level] for level in awards}
    named = {level: of_level for level, of_level in by_level.items() if of_level}
    count = len(found)
    if not count:
        raise Refused(
            f"{council.name} chưa đề nghị khen thưởng tập thể nào và chưa ghi kết quả bỏ phiếu, "
            "nên chưa lập được tờ trình"
        )
    voted = all(award.ballot_met is not None for award in found)
    judged = ", xét điều kiện và bỏ phiếu" if voted else " và xét điều kiện"
    guidance = register.guidance
    grounds = legal_basis(council.rules)
    if guidance:
        grounds.append(f"Căn cứ {guidance.document.printed};")
    return letter.paper(
        title="Tờ trình",
        about=f"Đề nghị khen thưởng các đơn vị thuộc cụm, khối thi đua năm {register.season}",
        to=(council.to,),
        parts=(
            *(Paragraph(ground, italic=True) for ground in grounds),
            Paragraph(
                f"{council.name} trình {council.to} xem xét khen thưởng và đề nghị cấp trên khen "
                f"thưởng thành tích năm {register.season} như sau:"
            ),
            Heading("1. Kết quả xét khen thưởng"),
            Paragraph(
                f"{council.name} đã tổng hợp kết quả chấm điểm{judged}. Có "
                f"{count} tập thể được đề nghị khen thưởng; danh sách ở Phụ lục."
            ),
            Heading("2. Số lượng đề nghị"),
            _counts(register, named, awards, count),
            letter.closing(f"Kính trình {council.to} xem xét, quyết định"),
            Annex(
                ("Phụ lục", f"Danh sách tập thể đề nghị khen thưởng năm {register.season}"),
                f"(Kèm theo Tờ trình số {letter.number})",
            ),
            _list(council, named, awards, count),
        ),
    )


def _counts(
    register: AwardRegister,
    named: Mapping[str, Sequence[AwardProgress]],
    awards: Mapping[str, str],
    count: int,
) -> PrintedTable:
    granted_by: dict[str, str] = {
        level: AUTHORITIES[authority] for level, authority in GRANTS.items()
    }
    rows = []
    for level, found in named.items():
        quotas = [q.quota for q in register.structure if q.level == level and q.quota is not None]
        cells = (
            Cell(awards[level]),
            Cell(granted_by[level], "center"),
            Cell(str(sum(quotas)) if quotas else "không giao", "center"),
            Cell(str(len(found)), "center", bold=True),
        )
        rows.append(PrintedRow(cells))
    total = PrintedRow(
        (Cell("Cộng", "center", bold=True, across=3), Cell(str(count), "center", bold=True))
    )
    return PrintedTable(
        widths=(None, 44, 28, 20),
        head=head("Hình thức khen thưởng", "Cấp khen thưởng", "Số lượng theo hướng dẫn", "Đề nghị"),
        rows=(*rows, total),
    )


def _list(
    council: ProposingCouncil,
    named: Mapping[str, Sequence[AwardProgress]],
    awards: Mapping[str, str],
    count: int,
) -> PrintedTable:
    rows, nth = [], 0
    for level, found in named.items():
        rows.append(
            PrintedRow((Cell(f"{awards[level]} ({len(found)})", bold=True, across=4),), group=True)
        )
        for award in sorted(found, key=lambda one: (one.cluster or "", -(one.points or 0))):
            nth += 1
            cells = (
                Cell(str(nth), "center"),
                Cell(council.names.get(award.unit, award.unit)),
                Cell(council.names.get(award.cluster or "", "")),
                Cell(viet(award.points), "right"),
            )
            rows.append(PrintedRow(cells))
    total = PrintedRow((Cell(f"Tổng cộng: {count} tập thể", bold=True, across=4),))
    return PrintedTable(
        widths=(12, None, 66, 22),
        head=head("STT", "Tên tập thể", "Cụm, khối", "Tổng điểm"),
        rows=(*rows, total),
    )

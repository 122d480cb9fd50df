"""The decision on awards (quyết định khen thưởng), with its list of collectives."""

from collections.abc import Sequence

from ledger.aggregates.award import AwardDecided, AwardProposed, ProposalReturned
from ledger.exports.documents.council import CouncilYear, annex, collectives, decision, listed
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    head,
)
from ledger.exports.documents.scores import papers
from ledger.kernel.events import Recorded
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.proceedings import subject
from ledger.questions.plain_words import sentence

Awarded = Recorded[AwardDecided] | Recorded[AwardProposed]
_WITHHELD = {"REFUSED": "Không tặng", "DEFERRED": "Chưa xét tặng"}


def award_decision(year: CouncilYear, letter: Letterhead) -> PrintedPaper:
    """Return the office's last decision on awards. Refused: it has decided none."""
    decided = year.proceedings.last_decisions()
    if not decided:
        raise Refused(
            f"{letter.issuer} chưa quyết định khen thưởng tập thể nào; hãy lập dự thảo từ phiếu "
            "«Quyết định khen thưởng nhiều đơn vị»"
        )
    granted = by_award(year, [r for r in decided if r.facts.outcome == "GRANTED"])
    articles: list[Sequence[Part]] = []
    if granted:
        articles += [
            _granting(year, granted, letter),
            [Paragraph("Mức tiền thưởng và nguồn chi thực hiện theo quy định hiện hành.")],
        ]
    articles += _withholding(year, decided)
    proposals = council_proposals(year, decided)
    title = f"Tập thể được khen thưởng {letter.year}"
    return decision(
        letter,
        year,
        about=f"Về việc khen thưởng thành tích thi đua {letter.year}",
        by_council=False,
        grounds=[
            f"Theo đề nghị của {year.council} tại {proposals}"
            if proposals
            else f"Xét kết quả thi đua {letter.year} của các cụm, khối"
        ],
        articles=articles,
        bound=f"{year.standing_body}, các cơ quan có liên quan và các tập thể nêu trên",
        annexed=(annex(title, "Quyết định", letter), award_list(year, granted)) if granted else (),
    )


def by_award(year: CouncilYear, events: Sequence[Awarded]) -> dict[str, list[str]]:
    """Return the units of each award, the highest award first, the units by cluster and name."""
    return {
        level: sorted(
            (subject(r) for r in events if r.facts.level == level),
            key=lambda unit: (year.cluster_of(unit), year.name(unit)),
        )
        for level in year.rules.in_order(r.facts.level for r in events)
    }


def council_proposals(year: CouncilYear, events: Sequence[Awarded]) -> str:
    """Return the documents by which the council last proposed the awards of some events.

    A proposal that was returned to the council before the event is no ground for it.
    """
    proposed = year.proceedings.of(AwardProposed, lambda e: e.proposed_by == "COUNCIL")
    last = {(r.stream, r.facts.level): r for r in proposed}
    returned = year.proceedings.of(ProposalReturned, lambda e: e.proposed_by == "COUNCIL")
    back = {(r.stream, r.facts.level): r.position for r in returned}
    return papers(
        [
            proposal.facts.document
            for r in events
            if (proposal := last.get(key := (r.stream, r.facts.level)))
            and not proposal.position < back.get(key, 0) < r.position
        ]
    )


def award_list(year: CouncilYear, units: dict[str, list[str]]) -> PrintedTable:
    """Return the list of collectives, under the name of each award."""
    rows = []
    for level, named in units.items():
        award = year.award(level)
        title = f"{award[:1].upper()}{award[1:]}: {collectives(len(named))}"
        rows.append(PrintedRow((Cell(title, bold=True, across=3),), group=True))
        rows += [
            PrintedRow((Cell(str(n), "center"), Cell(year.name(unit)), Cell(year.cluster_of(unit))))
            for n, unit in enumerate(named, start=1)
        ]
    return PrintedTable((13, None, 70), head("STT", "Tên tập thể", "Cụm, khối"), tuple(rows), 13)


def _granting(year: CouncilYear, units: dict[str, list[str]], letter: Letterhead) -> list[Part]:
    each = [f"{year.award(level)} cho {collectives(len(of))}" for level, of in units.items()]
    merit = f"có thành tích trong phong trào thi đua {letter.year} (có danh sách kèm theo)"
    if len(each) == 1:
        return [Paragraph(f"Tặng {each[0]} {merit}.")]
    return [
        Paragraph(f"Khen thưởng các tập thể {merit}:"),
        *listed([f"Tặng {one}" for one in each], numbered=True),
    ]


def _withholding(year: CouncilYear, decided: Sequence[Recorded[AwardDecided]]) -> list[list[Part]]:
    """Return an article for each award that is refused, and for each that is put off."""
    units: dict[str, list[str]] = {}
    for r in decided:
        if ruling := _WITHHELD.get(r.facts.outcome):
            why = f". Lý do: {r.facts.reason}" if r.facts.reason else ""
            named = units.setdefault(f"{ruling} {year.award(r.facts.level)} cho", [])
            named.append(f"{year.name(subject(r))}{why}")
    return [
        [Paragraph(sentence(f"{says} {named[0]}"))]
        if len(named) == 1
        else [Paragraph(f"{says} các tập thể sau:"), *listed(named, numbered=True)]
        for says, named in units.items()
    ]

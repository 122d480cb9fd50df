"""The printed decision on awards (quyết định khen thưởng), with its list of collectives.

It is issued by the office that runs the competition, on its council's proposal. A
"collective" is a competing unit, and a "level" is the code of an award.
"""

from collections.abc import Sequence

from ledger.aggregates.award import AwardDecided, AwardProposed, ProposalReturned
from ledger.exports.documents.council import (
    CouncilYear,
    annex,
    collectives_text,
    decision_paper,
    list_items,
)
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.exports.documents.scores import document_names
from ledger.kernel.events import Recorded
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.proceedings import subject_code
from ledger.questions.plain_words import sentence

AwardEvent = Recorded[AwardDecided] | Recorded[AwardProposed]
_WITHHELD = {"REFUSED": "Không tặng", "DEFERRED": "Chưa xét tặng"}


def award_decision(year: CouncilYear, letter: Letterhead) -> PrintedPaper:
    """Return the office's latest decision on awards. Raises Refused if there is none."""
    decisions = year.proceedings.last_decisions()
    if not decisions:
        raise Refused(
            f"{letter.issuer} chưa quyết định khen thưởng tập thể nào; hãy lập dự thảo từ phiếu "
            "«Quyết định khen thưởng nhiều đơn vị»"
        )
    granted_units = units_by_award(year, [r for r in decisions if r.facts.outcome == "GRANTED"])
    articles: list[Sequence[Part]] = []
    if granted_units:
        articles += [
            _granting_article(year, granted_units, letter),
            [Paragraph("Mức tiền thưởng và nguồn chi thực hiện theo quy định hiện hành.")],
        ]
    articles += _withholding_articles(year, decisions)
    proposals = council_proposals(year, decisions)
    title = f"Tập thể được khen thưởng {letter.year}"
    return decision_paper(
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
        annexed=(annex(title, "Quyết định", letter), award_list(year, granted_units))
        if granted_units
        else (),
    )


def units_by_award(year: CouncilYear, events: Sequence[AwardEvent]) -> dict[str, list[str]]:
    """Return the units of each award, the highest award first, the units by cluster and name."""
    return {
        level: sorted(
            (subject_code(r) for r in events if r.facts.level == level),
            key=lambda unit: (year.cluster_of(unit), year.name(unit)),
        )
        for level in year.rules.in_order(r.facts.level for r in events)
    }


def council_proposals(year: CouncilYear, events: Sequence[AwardEvent]) -> str:
    """Return citations of the documents in which the council last proposed these awards.

    A proposal is omitted if it was sent back to the council before the award's event.
    """
    proposals = year.proceedings.events_of_type(AwardProposed, lambda e: e.proposed_by == "COUNCIL")
    last_proposals = {(event.stream, event.facts.level): event for event in proposals}
    returns = year.proceedings.events_of_type(
        ProposalReturned, lambda e: e.proposed_by == "COUNCIL"
    )
    return_positions = {(event.stream, event.facts.level): event.position for event in returns}
    documents = []
    for event in events:
        key = (event.stream, event.facts.level)
        if proposal := last_proposals.get(key):
            was_returned = proposal.position < return_positions.get(key, 0) < event.position
            if not was_returned:
                documents.append(proposal.facts.document)
    return document_names(documents)


def award_list(year: CouncilYear, units: dict[str, list[str]]) -> PrintedTable:
    """Return the list of collectives, under the name of each award."""
    rows = []
    for level, level_units in units.items():
        award = year.award_phrase(level)
        title = f"{award[:1].upper()}{award[1:]}: {collectives_text(len(level_units))}"
        rows.append(PrintedRow((Cell(title, bold=True, across=3),), group=True))
        rows += [
            PrintedRow(
                (Cell(str(number), "center"), Cell(year.name(unit)), Cell(year.cluster_of(unit)))
            )
            for number, unit in enumerate(level_units, start=1)
        ]
    return PrintedTable(
        (13, None, 70), header_row("STT", "Tên tập thể", "Cụm, khối"), tuple(rows), 13
    )


def _granting_article(
    year: CouncilYear, units: dict[str, list[str]], letter: Letterhead
) -> list[Part]:
    grants = [
        f"{year.award_phrase(level)} cho {collectives_text(len(codes))}"
        for level, codes in units.items()
    ]
    merit = f"có thành tích trong phong trào thi đua {letter.year} (có danh sách kèm theo)"
    if len(grants) == 1:
        return [Paragraph(f"Tặng {grants[0]} {merit}.")]
    return [
        Paragraph(f"Khen thưởng các tập thể {merit}:"),
        *list_items([f"Tặng {grant}" for grant in grants], numbered=True),
    ]


def _withholding_articles(
    year: CouncilYear, decisions: Sequence[Recorded[AwardDecided]]
) -> list[list[Part]]:
    """Return an article for each award that is refused, and for each that is put off."""
    units: dict[str, list[str]] = {}
    for event in decisions:
        if ruling := _WITHHELD.get(event.facts.outcome):
            reason = f". Lý do: {event.facts.reason}" if event.facts.reason else ""
            entries = units.setdefault(f"{ruling} {year.award_phrase(event.facts.level)} cho", [])
            entries.append(f"{year.name(subject_code(event))}{reason}")
    return [
        [Paragraph(sentence(f"{says} {entries[0]}"))]
        if len(entries) == 1
        else [Paragraph(f"{says} các tập thể sau:"), *list_items(entries, numbered=True)]
        for says, entries in units.items()
    ]

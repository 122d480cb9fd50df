"""Generate the letter (tờ trình) in which the office proposes awards that a higher body grants.

"DISTRICT" is the code of the office that organises the competition, and "CITY" of its superior.
"""

from ledger.exports.documents.award_decision import award_list, council_proposals, units_by_award
from ledger.exports.documents.council import (
    CouncilYear,
    annex,
    collectives_text,
    full_body_name,
    ground_paragraphs,
    list_items,
    with_committee_head,
)
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import Paragraph, PrintedPaper
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.proceedings import subject_code
from ledger.rulebook.regulation import Regulation


def awards_granted_above(rules: Regulation) -> list[str]:
    """Return the awards that the office can only propose."""
    return [award.code for award in rules.awards if award.granted_by != "DISTRICT"]


def upward_proposal(year: CouncilYear, letter: Letterhead) -> PrintedPaper:
    """Return the office's latest proposal to its superior. Raises Refused if it has made none."""
    rules = year.rules
    events = year.proceedings.last_proposals(awards_granted_above(rules))
    if not events:
        raise Refused(
            f"{letter.issuer} chưa đề nghị cấp trên khen thưởng tập thể nào; hãy lập dự thảo từ "
            "phiếu «Đề nghị khen thưởng nhiều đơn vị»"
        )
    units = units_by_award(year, events)
    addressee = full_body_name(rules.name_of("CITY"))
    requests = []
    for level, level_units in units.items():
        grantor = rules.grantor(level)
        grants = "Tặng" if grantor == "CITY" else f"Trình {rules.grantor_name(grantor)} tặng"
        requests.append(
            f"{grants} {year.award_phrase(level)} cho {collectives_text(len(level_units))}"
        )
    proposals = council_proposals(year, events)
    basis = (
        f"đề nghị của {year.council} tại {proposals}"
        if proposals
        else f"kết quả thi đua {letter.year} của các cụm, khối"
    )
    ballots = {(event.stream, event.facts.level): event for event in year.proceedings.ballots()}
    cited_ballots = []
    votes = []
    for event in events:
        if ballot := ballots.get((event.stream, event.facts.level)):
            cited_ballots.append(ballot)
            votes.append(
                f"{year.name(subject_code(event))}, {year.award_phrase(event.facts.level)}: "
                f"{ballot.facts.in_favour}/{ballot.facts.members} thành viên đồng ý"
            )
    return with_committee_head(
        letter.paper(
            title="Tờ trình",
            about=f"Về việc đề nghị khen thưởng thành tích thi đua {letter.year}",
            to=(addressee,),
            parts=(
                *ground_paragraphs(year.grounds(letter)),
                Paragraph(
                    f"Trên cơ sở {basis}, {full_body_name(letter.issuer)} đề nghị {addressee} "
                    "khen thưởng các "
                    f"tập thể có thành tích trong phong trào thi đua {letter.year} (có danh sách "
                    "kèm theo) như sau:"
                ),
                *list_items(requests, numbered=len(requests) > 1),
                *([Paragraph(f"Kết quả bỏ phiếu của {year.council}:")] if votes else []),
                *list_items(votes),
                *(
                    Paragraph(note, "Lưu ý:")
                    for note in year.proceedings.notes(cited_ballots, year.name)
                ),
                letter.closing(
                    f"Kính trình {addressee} xem xét, quyết định", ("Như trên", year.council)
                ),
                annex(f"Tập thể đề nghị khen thưởng {letter.year}", "Tờ trình", letter),
                award_list(year, units),
            ),
        )
    )

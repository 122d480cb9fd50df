"""The office's own proposal (tờ trình) of the awards that a higher body grants."""

from ledger.exports.documents.award_decision import award_list, by_award, council_proposals
from ledger.exports.documents.council import (
    CouncilYear,
    annex,
    collectives,
    grounded,
    headed,
    in_full,
    listed,
)
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import Paragraph, PrintedPaper
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.proceedings import subject
from ledger.rulebook.regulation import Regulation


def granted_above(rules: Regulation) -> list[str]:
    """Return the awards that the office can only propose."""
    return [award.code for award in rules.awards if award.granted_by != "DISTRICT"]


def upward_proposal(year: CouncilYear, letter: Letterhead) -> PrintedPaper:
    """Return the office's last proposal to the body above it. Refused: it has made none."""
    rules = year.rules
    proposed = year.proceedings.last_proposals(granted_above(rules))
    if not proposed:
        raise Refused(
            f"{letter.issuer} chưa đề nghị cấp trên khen thưởng tập thể nào; hãy lập dự thảo từ "
            "phiếu «Đề nghị khen thưởng nhiều đơn vị»"
        )
    units = by_award(year, proposed)
    to = in_full(rules.name_of("CITY"))
    asked = []
    for level, named in units.items():
        grantor = rules.grantor(level)
        grants = "Tặng" if grantor == "CITY" else f"Trình {rules.grantor_name(grantor)} tặng"
        asked.append(f"{grants} {year.award(level)} cho {collectives(len(named))}")
    proposals = council_proposals(year, proposed)
    basis = (
        f"đề nghị của {year.council} tại {proposals}"
        if proposals
        else f"kết quả thi đua {letter.year} của các cụm, khối"
    )
    ballots = {(r.stream, r.facts.level): r for r in year.proceedings.ballots()}
    cited = filter(None, (ballots.get((r.stream, r.facts.level)) for r in proposed))
    votes = [
        f"{year.name(subject(r))}, {year.award(r.facts.level)}: "
        f"{ballot.facts.in_favour}/{ballot.facts.members} thành viên đồng ý"
        for r in proposed
        if (ballot := ballots.get((r.stream, r.facts.level)))
    ]
    return headed(
        letter.paper(
            title="Tờ trình",
            about=f"Về việc đề nghị khen thưởng thành tích thi đua {letter.year}",
            to=(to,),
            parts=(
                *grounded(year.grounds(letter)),
                Paragraph(
                    f"Trên cơ sở {basis}, {in_full(letter.issuer)} đề nghị {to} khen thưởng các "
                    f"tập thể có thành tích trong phong trào thi đua {letter.year} (có danh sách "
                    "kèm theo) như sau:"
                ),
                *listed(asked, numbered=len(asked) > 1),
                *([Paragraph(f"Kết quả bỏ phiếu của {year.council}:")] if votes else []),
                *listed(votes),
                *(Paragraph(note, "Lưu ý:") for note in year.proceedings.notes(cited, year.name)),
                letter.closing(f"Kính trình {to} xem xét, quyết định", ("Như trên", year.council)),
                annex(f"Tập thể đề nghị khen thưởng {letter.year}", "Tờ trình", letter),
                award_list(year, units),
            ),
        )
    )

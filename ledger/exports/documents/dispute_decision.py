"""The council's decision (quyết định) on a disagreement."""

from collections.abc import Sequence

from ledger.aggregates.dispute import CouncilDecisionIssued, DisagreementReopened
from ledger.aggregates.dispute.events import Effect
from ledger.aggregates.meeting import Meeting
from ledger.exports.documents.council import CouncilYear, decision
from ledger.exports.documents.disagreement_report import matter, orders
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import Paragraph, Part, PrintedPaper
from ledger.exports.documents.scores import ClusterNames, papers, sentence
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.proceedings import subject
from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.organising.directory import short_name

_RULINGS = {
    "STANDS": "Không chấp nhận ý kiến của {unit}; giữ nguyên kết quả đã có.",
    "ACCEPTED": "Chấp nhận ý kiến của {unit}.",
    "OTHERWISE": "Hội đồng quyết định khác với ý kiến của các bên.",
}


def dispute_decision(
    sheet: HearingSheet,
    known: ClusterNames,
    year: CouncilYear,
    letter: Letterhead,
    referral: tuple[str, str] | None = None,
) -> PrintedPaper:
    """Return the decision as it was recorded, or before that as the council voted.

    `referral` is the body that must carry it out, and what it is asked to do.
    Refused: the council has neither decided nor carried a motion.
    """
    row, voted = sheet.matter, sheet.ballot
    unit = year.name(row.raised_by)
    past = [r for r in year.proceedings.of(CouncilDecisionIssued) if subject(r) == sheet.dispute]
    decided = past.pop().facts if sheet.decision and past else None
    if decided:
        ruling, reasons = _ruling(year, unit, decided.outcome, decided.effects), decided.reasons
    elif voted and voted.motion and voted.ballot.carried:
        about, points = row.unit or row.raised_by, voted.motion.points
        effects = (
            []
            if points is None
            else [Effect(unit=about, criterion=row.criterion or "", after=points)]
        )
        ruling, reasons = _ruling(year, unit, voted.motion.outcome, effects), None
    else:
        raise Refused(
            f"{year.council} chưa thông qua phương án nào về ý kiến này; hãy biểu quyết trước, "
            "hoặc lập dự thảo từ phiếu ghi quyết định"
        )
    ruling = " ".join((ruling, *orders(sheet, known)))
    articles: list[Sequence[Part]] = [
        [
            Paragraph(f"Giải quyết ý kiến của {unit} về kết quả thi đua {letter.year} như sau:"),
            Paragraph(f"1. Nội dung: {matter(sheet, known, introduced=True)}"),
            Paragraph(f"2. Kết luận: {ruling}"),
            *([Paragraph(f"3. Lý do: {sentence(reasons)}")] if reasons else []),
        ]
    ]
    concerned = [row.raised_by, row.unit, *(effect.unit for effect in sheet.effects)]
    if referral:
        body, asked = referral
        concerned.append(body)
        asks = f"Đề nghị {year.name(body)} {known.within(asked)} và trả lời Hội đồng."
        articles.append([Paragraph(asks)])
    names = (year.name(code) for code in concerned if code)
    *bound, last = dict.fromkeys((year.standing_body, short_name(known.cluster), *names))
    reopened = [r for r in year.proceedings.of(DisagreementReopened) if subject(r) == sheet.dispute]
    if past and reopened:
        articles.append([Paragraph(f"Quyết định này thay thế {past[-1].facts.document.printed}.")])
    articles.append([Paragraph(f"{row.head} thông báo Quyết định này tới các đơn vị thành viên.")])
    report = papers(sheet.report.documents) if sheet.report else ""
    return decision(
        letter,
        year,
        about=f"Về việc giải quyết ý kiến khác nhau của {unit}",
        by_council=True,
        grounds=[
            f"Xét ý kiến ngày {viet_day(row.raised_on)} của {unit}{report and f' và {report}'}",
            *_vote(sheet, decided, year),
        ],
        articles=articles,
        bound=f"{', '.join(bound)} và {last}",
    )


def _ruling(year: CouncilYear, unit: str, outcome: str | None, effects: Sequence[Effect]) -> str:
    """Return what is decided; points that neither side asked for speak for themselves."""
    lines = [
        f"Điểm tiêu chí {e.criterion} của {year.name(e.unit)} là {viet(e.after)} điểm."
        for e in effects
    ]
    if outcome and not (lines and outcome == "OTHERWISE"):
        lines.insert(0, _RULINGS[outcome].format(unit=unit))
    return " ".join(lines)


def _vote(
    sheet: HearingSheet, decided: CouncilDecisionIssued | None, year: CouncilYear
) -> list[str]:
    """Return the ground that cites session and vote, with what was voted on."""
    voted = sheet.ballot
    count = voted.ballot if voted else decided.ballot if decided else None
    meeting = (voted.meeting if voted else None) or (decided.meeting if decided else None) or ""
    held = year.proceedings.sessions().get(Meeting.stream_id(sheet.season, meeting.split("/")[-1]))
    at = f" tại phiên họp ngày {viet_day(held.held_on)}" if held else ""
    if count is None:
        return [f"Theo kết quả xem xét của Hội đồng{at}"] if held else []
    motion = f" với phương án {voted.motion.words()}" if voted and voted.motion else ""
    agreed = f"{count.votes_for}/{count.members} thành viên đồng ý{motion}"
    agreed = ". ".join((agreed, *(voted.notes if voted else ())))
    return [f"Theo kết quả biểu quyết của Hội đồng{at} ({agreed})"]

"""The council's decision (quyết định) on a disagreement, and the cluster head's notice of it.

Both are built from the `HearingSheet`, the query result for one disagreement. Its `matter`
is what is disputed, and its `ruling` describes the decision's consequences.
"""

from collections.abc import Sequence
from dataclasses import replace

from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    CouncilDecisionNotified,
    DisagreementReopened,
)
from ledger.aggregates.dispute.events import Effect
from ledger.aggregates.meeting import Meeting
from ledger.exports.documents.council import CouncilYear, decision, list_items
from ledger.exports.documents.disagreement_report import matter, orders
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import Paragraph, PrintedPaper
from ledger.exports.documents.scores import ClusterNames, papers
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.proceedings import subject
from ledger.questions.disagreements.handovers import FollowUp
from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.rulings import RulingView
from ledger.questions.organising.directory import short_name
from ledger.questions.plain_words import plainly, sentence

_RULINGS = {
    "STANDS": "Không chấp nhận ý kiến của {unit}; giữ nguyên kết quả đã có.",
    "ACCEPTED": "Chấp nhận ý kiến của {unit}.",
    "OTHERWISE": "Hội đồng quyết định khác với ý kiến của các bên.",
}


def dispute_decision(
    sheet: HearingSheet, names: ClusterNames, year: CouncilYear, letter: Letterhead
) -> PrintedPaper:
    """Return the recorded decision or, until there is one, a draft from the council's vote.

    It binds the council's secretariat, the cluster and the units concerned; other organisations
    only get requests. Raises Refused if the council has neither decided nor passed a motion.
    """
    row, ruling = sheet.matter, sheet.ruling or RulingView()
    unit = year.name(row.raised_by)
    verdict = _current_decision(sheet, year)
    units = [row.raised_by, row.unit, row.instead, verdict and verdict.chosen]
    units += (effect.unit for effect in sheet.effects)
    units += (shift.unit for shift in ruling.shifts if shift.at_stake)
    asked_bodies = [request.body for request in _requests(ruling, year)]
    asked_bodies += (
        [ruling.referred_to]
        if ruling.referred_to and ruling.referred_to not in asked_bodies
        else []
    )
    is_outside = bool(sheet.fact) or row.kind == "SCORE"
    units += [] if is_outside else [ruling.referred_to]
    units += (code for code in asked_bodies if code == names.head_unit)
    cluster, unit_names = short_name(names.cluster), (year.name(code) for code in units if code)
    *bound, last = dict.fromkeys((year.standing_body, cluster, *unit_names))
    copies = [
        name for name in map(year.name, asked_bodies) if name not in {*bound, last, year.council}
    ]
    copies += [f"{cluster} (để thực hiện)"] if names.head_unit in asked_bodies else []
    notice = Paragraph(f"{row.head} thông báo Quyết định này tới các đơn vị thành viên.")
    notices = [[notice]] if year.rules.asks_for("dispute.notice") else []
    report = papers(sheet.report.documents) if sheet.report else ""
    return decision(
        letter,
        year,
        about=f"Về việc giải quyết ý kiến khác nhau của {unit}",
        by_council=True,
        grounds=[
            f"Xét ý kiến ngày {viet_day(row.raised_on)} của {unit}{report and f' và {report}'}",
            *_vote_grounds(sheet, verdict, year),
        ],
        articles=[*_articles(sheet, names, year, letter), *notices],
        bound=f"{', '.join(bound)} và {last}",
        copies=copies,
    )


def dispute_notice(
    sheet: HearingSheet, names: ClusterNames, year: CouncilYear, letter: Letterhead
) -> PrintedPaper:
    """Return the notice, which quotes the decision's articles. Raises Refused if none is made."""
    if not (verdict := _current_decision(sheet, year)) or not sheet.decision:
        raise Refused(f"{year.council} chưa quyết định về ý kiến này, nên chưa có gì để thông báo")
    notices = [
        event
        for event in year.proceedings.of(CouncilDecisionNotified)
        if subject(event) == sheet.dispute
    ]
    notices = [event for event in notices if event.order > sheet.decision.order]
    members = (unit for unit, cluster in year.clusters.items() if cluster == sheet.matter.cluster)
    addressees = [*map(year.name, notices[-1].facts.addressees if notices else members)]
    unit = year.name(sheet.matter.raised_by)
    articles = [
        part
        for number, (begin, *rest) in enumerate(_articles(sheet, names, year, letter), 1)
        for part in (replace(begin, lead=f"Điều {number}."), *rest)
    ]
    return letter.paper(
        title="Thông báo",
        about=f"Quyết định giải quyết ý kiến khác nhau của {unit}",
        parts=(
            Paragraph(f"{year.council} đã ban hành {verdict.document.printed}, với nội dung:"),
            *articles,
            letter.closing(
                f"{sheet.matter.head} thông báo để các đơn vị biết và thực hiện",
                (*addressees, year.standing_body),
            ),
        ),
    )


def _current_decision(sheet: HearingSheet, year: CouncilYear) -> CouncilDecisionIssued | None:
    return _decisions(sheet, year)[-1] if sheet.decision else None


def _decisions(sheet: HearingSheet, year: CouncilYear) -> list[CouncilDecisionIssued]:
    events = year.proceedings.of(CouncilDecisionIssued)
    return [r.facts for r in events if subject(r) == sheet.dispute]


def _articles(
    sheet: HearingSheet, names: ClusterNames, year: CouncilYear, letter: Letterhead
) -> list[list[Paragraph]]:
    """Return the articles: the ruling, its effects, requests to others, the decision replaced."""
    row, vote, ruling = sheet.matter, sheet.ballot, sheet.ruling or RulingView()
    unit = year.name(row.raised_by)
    verdict = _current_decision(sheet, year)
    if verdict:
        conclusion = _ruling(year, sheet, verdict.outcome, verdict.effects)
    elif vote and vote.motion and vote.ballot.carried:
        scored_unit, line, points = (
            row.unit or row.raised_by,
            row.criterion or "",
            vote.motion.points,
        )
        effects = [] if points is None else [Effect(unit=scored_unit, criterion=line, after=points)]
        conclusion = _ruling(year, sheet, vote.motion.outcome or ruling.outcome, effects)
        if sheet.open_tie:  # a vote names no order, so the paper leaves room for it
            conclusion += f" Thứ tự xét {year.rules.award_name(sheet.open_tie)}: ……………"
    else:
        raise Refused(
            f"{year.council} chưa thông qua phương án nào về ý kiến này; hãy biểu quyết trước, "
            "hoặc lập dự thảo từ phiếu ghi quyết định"
        )
    does = (sentence(names.within(sheet.matter.led(says))) for says in ruling.does)
    is_named = verdict and (verdict.effects or verdict.chosen or sheet.orders)
    is_open = row.outcome != "STANDS" if sheet.is_in_words else row.outcome == "OTHERWISE"
    reasons = verdict and verdict.reasons
    reasons_label = "Cụ thể" if is_open and not is_named else "Lý do"
    topic = "công tác" if row.kind in {"LEADERSHIP", "OTHER"} else "kết quả"
    articles = [
        [
            Paragraph(f"Giải quyết ý kiến của {unit} về {topic} thi đua {letter.year} như sau:"),
            Paragraph(f"1. Nội dung: {matter(sheet, names, introduced=True)}"),
            Paragraph(
                " ".join(filter(None, ("2. Kết luận:", conclusion, *does, *orders(sheet, names))))
            ),
            *([Paragraph(f"3. {reasons_label}: {sentence(reasons)}")] if reasons else []),
        ]
    ]
    if ruling.changes:
        changes = list_items([names.within(says) for says in ruling.changes])
        articles.append(
            [Paragraph("Theo Điều 1, kết quả của các đơn vị thay đổi như sau:"), *changes]
        )
    requests = [
        f"Đề nghị {year.name(request.body)}"
        f"{f' ({row.head})' if request.body == names.head_unit else ''} "
        f"{names.within(request.asks)}."
        for request in _requests(ruling, year)
    ]
    if requests[1:]:
        articles.append([Paragraph("Tổ chức thực hiện:"), *list_items(requests, numbered=True)])
    elif requests:
        articles.append([Paragraph(requests[0])])
    # Earlier decisions on this disagreement, without the current one.
    past = _decisions(sheet, year)[: -1 if verdict else None]
    if past and any(subject(r) == sheet.dispute for r in year.proceedings.of(DisagreementReopened)):
        articles.append([Paragraph(f"Quyết định này thay thế {past[-1].document.printed}.")])
    return articles


def _requests(ruling: RulingView, year: CouncilYear) -> list[FollowUp]:
    """Return what the decision asks of others, beginning with the body that it is referred to."""
    if not (ruling.referred_to and ruling.asks):
        return [*ruling.follow_ups]
    referral = FollowUp(body=ruling.referred_to, asks=f"{ruling.asks} và trả lời Hội đồng")
    forwarder = year.name(ruling.referred_to)
    if ruling.issuer and ruling.issuer.casefold() != forwarder.casefold():
        referral = FollowUp(body=ruling.issuer, asks=f"{referral.asks} qua {forwarder}")
    return [referral, *ruling.follow_ups]


def _ruling(
    year: CouncilYear, sheet: HearingSheet, outcome: str | None, effects: Sequence[Effect]
) -> str:
    """Return the sentences of the ruling: its outcome, and the points that it sets.

    The outcome "decided otherwise" is omitted if new points or a tie-break make it evident.
    """
    unit = year.name(sheet.matter.raised_by)
    lines = [
        f"{plainly(f'Điểm tiêu chí {effect.criterion}')} của {year.name(effect.unit)} "
        f"là {viet(effect.after)} điểm"
        + (", đã tính trong điểm chưa chia theo tiêu chí." if effect.itemises else ".")
        for effect in effects
    ]
    if sheet.ruling and sheet.ruling.is_partial:
        lines.insert(0, f"Chấp nhận một phần ý kiến của {unit}.")
    elif outcome and not (outcome == "OTHERWISE" and (lines or sheet.orders or sheet.open_tie)):
        lines.insert(0, _RULINGS[outcome].format(unit=unit))
    return " ".join(lines)


def _vote_grounds(
    sheet: HearingSheet, verdict: CouncilDecisionIssued | None, year: CouncilYear
) -> list[str]:
    """Return the preamble line that cites the session, vote and motion; empty if none is known."""
    vote = sheet.ballot
    count = vote.ballot if vote else verdict.ballot if verdict else None
    meeting = (vote.meeting if vote else None) or (verdict.meeting if verdict else None) or ""
    session = year.proceedings.sessions().get(
        Meeting.stream_id(sheet.season, meeting.split("/")[-1])
    )
    at_session = f" tại phiên họp ngày {viet_day(session.held_on)}" if session else ""
    if count is None:
        return [f"Theo kết quả xem xét của Hội đồng{at_session}"] if session else []
    motion = f" với phương án {vote.motion.words()}" if vote and vote.motion else ""
    if sheet.tied and vote and vote.motion and vote.motion.outcome == "OTHERWISE":
        motion = f" với phương án không xếp {year.name(sheet.matter.raised_by)} trước"
    tally = f"{count.votes_for}/{count.members} thành viên đồng ý{motion}"
    return [f"Theo kết quả biểu quyết của Hội đồng{at_session} ({tally})"]

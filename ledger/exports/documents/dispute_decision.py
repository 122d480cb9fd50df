"""Build two documents: the council's decision (quyết định) on a disagreement, and its notice.

A unit disagrees with a score or result, the awards council decides, and the cluster's head notifies
the members. A decision has a preamble (`grounds`), numbered articles, the parties `bound` by it,
and those who get `copies`.

Both are built from the `HearingSheet`, the query result for one disagreement. Its `matter` is what
is disputed, `fact` a disputed rating or document of another organisation, `effects` the points that
the decision set, `orders` the ties that it broke, and `ruling` its other consequences.
`year.name` and `names.within` turn codes into names, alone and inside a sentence.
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
from ledger.exports.documents.council import CouncilYear, decision_paper, list_items
from ledger.exports.documents.disagreement_report import describe_matter, tie_break_sentences
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import Paragraph, PrintedPaper
from ledger.exports.documents.scores import ClusterNames, document_names
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.proceedings import subject_code
from ledger.questions.disagreements.handovers import FollowUp
from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.rulings import RulingView
from ledger.questions.organising.directory import short_name
from ledger.questions.plain_words import reword_plainly, sentence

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
    matter = sheet.matter
    unit = year.name(matter.raised_by)
    verdict = _current_decision(sheet, year)
    asked_bodies = _asked_bodies(sheet.ruling or RulingView(), year)
    is_head_asked = names.head_unit in asked_bodies
    bound_codes = _parties(sheet, verdict)
    if is_head_asked:  # the unit that heads the cluster is bound, not merely asked
        bound_codes.append(names.head_unit)
    cluster = short_name(names.cluster)
    unit_names = (year.name(code) for code in bound_codes if code)
    bound_names = [*dict.fromkeys((year.standing_body, cluster, *unit_names))]
    copies = [
        name for name in map(year.name, asked_bodies) if name not in {*bound_names, year.council}
    ]
    if is_head_asked:
        copies.append(f"{cluster} (để thực hiện)")  # "for action"
    notice = Paragraph(f"{matter.head} thông báo Quyết định này tới các đơn vị thành viên.")
    notices = [[notice]] if year.rules.asks_for("dispute.notice") else []
    report = document_names(sheet.report.documents) if sheet.report else ""
    return decision_paper(
        letter,
        year,
        about=f"Về việc giải quyết ý kiến khác nhau của {unit}",
        by_council=True,
        grounds=[
            f"Xét ý kiến ngày {viet_day(matter.raised_on)} của {unit}{report and f' và {report}'}",
            *_vote_grounds(sheet, verdict, year),
        ],
        articles=[*_articles(sheet, names, year, letter), *notices],
        bound=f"{', '.join(bound_names[:-1])} và {bound_names[-1]}",
        copies=copies,
    )


def _asked_bodies(ruling: RulingView, year: CouncilYear) -> list[str]:
    """Return the organisations that the decision asks to act, or refers the matter to."""
    bodies = [request.body for request in _requests(ruling, year)]
    if ruling.referred_to and ruling.referred_to not in bodies:
        bodies.append(ruling.referred_to)
    return bodies


def _parties(sheet: HearingSheet, verdict: CouncilDecisionIssued | None) -> list[str | None]:
    """Return the codes of those whom the decision names or affects; None fills an empty role."""
    matter, ruling = sheet.matter, sheet.ruling or RulingView()
    # `instead` is the unit claimed to deserve a nomination or the leadership.
    parties = [matter.raised_by, matter.unit, matter.instead, verdict.chosen if verdict else None]
    parties += (effect.unit for effect in sheet.effects)
    parties += (shift.unit for shift in ruling.shifts if shift.at_stake)  # an award or grade moves
    # On a score or another organisation's fact, a referral is a request and binds nobody.
    is_referral_a_request = bool(sheet.fact) or matter.kind == "SCORE"
    if not is_referral_a_request:
        parties.append(ruling.referred_to)
    return parties


def dispute_notice(
    sheet: HearingSheet, names: ClusterNames, year: CouncilYear, letter: Letterhead
) -> PrintedPaper:
    """Return the notice, which quotes the decision's articles. Raises Refused if none is made."""
    if not (verdict := _current_decision(sheet, year)) or not sheet.decision:
        raise Refused(f"{year.council} chưa quyết định về ý kiến này, nên chưa có gì để thông báo")
    notices = [
        event
        for event in year.proceedings.events_of_type(CouncilDecisionNotified)
        if subject_code(event) == sheet.dispute
    ]
    notices = [event for event in notices if event.order > sheet.decision.order]
    members = (unit for unit, cluster in year.clusters.items() if cluster == sheet.matter.cluster)
    addressees = [*map(year.name, notices[-1].facts.addressees if notices else members)]
    unit = year.name(sheet.matter.raised_by)
    articles: list[Paragraph] = []
    for number, (opening, *rest) in enumerate(_articles(sheet, names, year, letter), 1):
        articles += (replace(opening, lead=f"Điều {number}."), *rest)  # "Article 1."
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
    events = year.proceedings.events_of_type(CouncilDecisionIssued)
    return [event.facts for event in events if subject_code(event) == sheet.dispute]


def _articles(
    sheet: HearingSheet, names: ClusterNames, year: CouncilYear, letter: Letterhead
) -> list[list[Paragraph]]:
    """Return the articles: the ruling, its effects, requests to others, the decision replaced."""
    ruling = sheet.ruling or RulingView()
    articles = [_ruling_article(sheet, names, year, letter)]
    if ruling.changes:
        changes = list_items([names.within(says) for says in ruling.changes])
        articles.append(
            [Paragraph("Theo Điều 1, kết quả của các đơn vị thay đổi như sau:"), *changes]
        )
    requests = []
    for request in _requests(ruling, year):
        head_title = f" ({sheet.matter.head})" if request.body == names.head_unit else ""
        addressee = f"{year.name(request.body)}{head_title}"
        requests.append(f"Đề nghị {addressee} {names.within(request.asks)}.")
    if len(requests) > 1:
        articles.append([Paragraph("Tổ chức thực hiện:"), *list_items(requests, numbered=True)])
    elif requests:
        articles.append([Paragraph(requests[0])])
    if old_decision := _replaced_decision(sheet, year):
        articles.append([Paragraph(f"Quyết định này thay thế {old_decision.document.printed}.")])
    return articles


def _ruling_article(
    sheet: HearingSheet, names: ClusterNames, year: CouncilYear, letter: Letterhead
) -> list[Paragraph]:
    """Return Article 1: the matter (Nội dung), the conclusion (Kết luận), and any reasons."""
    matter, ruling = sheet.matter, sheet.ruling or RulingView()
    unit = year.name(matter.raised_by)
    verdict = _current_decision(sheet, year)
    if verdict:
        conclusion = _ruling(year, sheet, matter.outcome, verdict.effects)
    else:
        conclusion = _ruling_from_vote(year, sheet, ruling)
    other_rulings = (
        sentence(names.within(matter.with_leader_titles(says))) for says in ruling.does
    )
    topic = "công tác" if matter.kind in {"LEADERSHIP", "OTHER"} else "kết quả"  # work, results
    article = [
        Paragraph(f"Giải quyết ý kiến của {unit} về {topic} thi đua {letter.year} như sau:"),
        Paragraph(f"1. Nội dung: {describe_matter(sheet, names, introduced=True)}"),
    ]
    sentences = ("2. Kết luận:", conclusion, *other_rulings, *tie_break_sentences(sheet, names))
    article.append(Paragraph(" ".join(filter(None, sentences))))
    if verdict and verdict.reasons:
        label = _reasons_label(sheet, verdict)
        article.append(Paragraph(f"3. {label}: {sentence(verdict.reasons)}"))
    return article


def _reasons_label(sheet: HearingSheet, verdict: CouncilDecisionIssued) -> str:
    """Return "Specifically" if only the free text says what was decided, else "Reasons"."""
    if verdict.effects or verdict.chosen or sheet.orders:
        return "Lý do"
    if sheet.is_in_words:  # such a matter has no remedy other than free text
        return "Lý do" if sheet.matter.outcome == "STANDS" else "Cụ thể"
    return "Cụ thể" if sheet.matter.outcome == "OTHERWISE" else "Lý do"


def _replaced_decision(sheet: HearingSheet, year: CouncilYear) -> CouncilDecisionIssued | None:
    """Return the previous decision if the disagreement was reopened, else None."""
    decisions = _decisions(sheet, year)
    earlier_decisions = decisions[:-1] if sheet.decision else decisions  # a draft is not among them
    if not earlier_decisions:
        return None
    reopenings = year.proceedings.events_of_type(DisagreementReopened)
    was_reopened = any(subject_code(event) == sheet.dispute for event in reopenings)
    return earlier_decisions[-1] if was_reopened else None


def _ruling_from_vote(year: CouncilYear, sheet: HearingSheet, ruling: RulingView) -> str:
    """Return the ruling of a draft, from the motion that passed. Raises Refused if none did."""
    row, vote = sheet.matter, sheet.ballot
    if not (vote and vote.motion and vote.ballot.has_passed):
        raise Refused(
            f"{year.council} chưa thông qua phương án nào về ý kiến này; hãy biểu quyết trước, "
            "hoặc lập dự thảo từ phiếu ghi quyết định"
        )
    effects = []
    if vote.motion.points is not None:
        unit = row.unit or row.raised_by
        effects.append(Effect(unit=unit, criterion=row.criterion or "", after=vote.motion.points))
    text = _ruling(year, sheet, vote.motion.outcome or ruling.outcome, effects)
    if sheet.open_tie:  # a vote names no order, so the paper leaves room for it
        text += f" Thứ tự xét {year.rules.award_name(sheet.open_tie)}: ……………"
    return text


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
        f"{reword_plainly(f'Điểm tiêu chí {effect.criterion}')} của {year.name(effect.unit)} "
        f"là {viet(effect.after)} điểm"
        + (", đã tính trong điểm chưa chia theo tiêu chí." if effect.itemises else ".")
        for effect in effects
    ]
    is_outcome_evident = outcome == "OTHERWISE" and (lines or sheet.orders or sheet.open_tie)
    if sheet.ruling and sheet.ruling.is_partial:
        lines.insert(0, f"Chấp nhận một phần ý kiến của {unit}.")  # "accepted in part"
    elif outcome and not is_outcome_evident:
        lines.insert(0, _RULINGS[outcome].format(unit=unit))
    return " ".join(lines)


def _vote_grounds(
    sheet: HearingSheet, verdict: CouncilDecisionIssued | None, year: CouncilYear
) -> list[str]:
    """Return the preamble line that cites the session, vote and motion; empty if none is known."""
    vote = sheet.ballot
    vote_or_verdict = vote or verdict  # a decision may carry its own count of votes
    count = vote_or_verdict.ballot if vote_or_verdict else None
    meeting = (vote.meeting if vote else None) or (verdict.meeting if verdict else None) or ""
    meeting_code = meeting.split("/")[-1]
    session = year.proceedings.sessions().get(Meeting.stream_id(sheet.season, meeting_code))
    at_session = f" tại phiên họp ngày {viet_day(session.held_on)}" if session else ""
    if count is None:
        return [f"Theo kết quả xem xét của Hội đồng{at_session}"] if session else []
    motion = f" với phương án {vote.motion.words()}" if vote and vote.motion else ""
    if sheet.tied and vote and vote.motion and vote.motion.outcome == "OTHERWISE":
        # On a tie, "otherwise" is worded as "not to rank the claiming unit first".
        motion = f" với phương án không xếp {year.name(sheet.matter.raised_by)} trước"
    tally = f"{count.votes_for}/{count.members} thành viên đồng ý{motion}"
    return [f"Theo kết quả biểu quyết của Hội đồng{at_session} ({tally})"]

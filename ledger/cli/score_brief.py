"""What a terminal shows of a score, worded as on its page. The ledger must still be open."""

from collections.abc import Mapping, Sequence
from functools import partial

from ledger.aggregates.award.terms import Authority
from ledger.cli.event_lines import layer_said, why_erased
from ledger.cli.screen import ShortAnswer
from ledger.exports.documents.result_statement import result_sentences
from ledger.journal.checked_reads import Damaged
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import signed, viet, viet_day
from ledger.ledger import Ledger
from ledger.office.desk.corrected import corrections_said
from ledger.questions.answer import EventView, Moment, ObjectionView
from ledger.questions.awarding.unit_result import result_on_card
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.inspecting.proof import proof_line
from ledger.questions.organising.directory import NamesView, names_in_season, season_in_words
from ledger.questions.plain_words import for_officials, role_at, with_titles
from ledger.questions.scoring.explanation import Explanation, PostingView
from ledger.questions.scoring.reprimands import reprimands
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.unitemised import code_shown


def short_explanation(
    ledger: Ledger,
    answer: Explanation,
    as_of: Moment,
    clauses: Mapping[int, str],
    rules: Regulation,
    *,
    of_criterion: bool,
) -> ShortAnswer:
    """Return a criterion's points with every step, or the total with what changed it."""
    names = names_in_season(ledger, answer.season, as_of, answer.valid_on)
    source = partial(source_said, ledger, names, objections=answer.contested)

    whose = f"{names.get(answer.unit, answer.unit)}, {season_in_words(ledger, answer.season)}"
    layer = f" ({layer_said(answer.layer, rules)})" if answer.layer else ""
    total = "chưa có tổng điểm" if answer.figure is None else f"tổng {viet(answer.figure)} điểm"
    head, foot = [f"{whose}: {total}{layer}"], [f"{proof_line(answer.proof)}."]
    cut, valid = answer.as_of.position, answer.valid_on
    try:
        papers = reprimands(
            ledger, answer.season, unit=answer.unit, as_of=cut, valid_on=valid
        ).papers
    except (Unknown, Damaged):  # a void opening or a damaged batch; the card can still be read
        papers = ()
    if of_criterion:
        code = answer.lines[0].stated_as
        papers = tuple(p for p in papers if any(line.criterion == code for line in p.lines))
    if papers:
        listed = (f"· {paper.document.printed}: {paper.standing}" for paper in papers)
        foot[:0] = ["Văn bản phê bình, nhắc nhở:", *listed]
    if not of_criterion:
        head += [
            *_result_said(ledger, answer, names),
            answer.parts.says if answer.parts else "",
            answer.scale.says if answer.scale else "",
        ]
        so_far = [last.total for last in answer.postings[-1:] if last.total != answer.figure]
        head += [f"Tính cả phần đang chấm dở: {viet(points)} điểm" for points in so_far]
        events = answer.events()
        rows = [
            _posting_said(row, source(events[row.position]) if row.position in events else "")
            for row in answer.postings
            if row.amount or row.kind == "FIRST"
        ]
        if quiet := len(answer.postings) - len(rows):
            foot.insert(0, f"{quiet} lần chấm không làm đổi điểm được tính.")
        return ShortAnswer(head, rows, foot, noun="lần đổi điểm")
    line, rows = answer.lines[0], []
    reached = [p for p in (line.own, line.review, line.agreed, line.council) if p is not None]
    points = f"{viet(reached[-1])} điểm" if reached else "chưa có điểm"
    points = "nhóm tiêu chí" if line.heading else points
    left = [p for p in answer.postings if p.kind == "REMAINDER" and p.criterion == line.stated_as]
    foot[:0] = (f"{row.kind_name}: {signed(row.amount)} điểm." for row in left)
    for step in line.steps:
        was = "" if step.before is None else f"{viet(step.before)} → "
        was = "giữ nguyên " if step.restates else was
        rows.append(f"· {was}{viet(step.after)}: {source(step)}")
        if step.computed:
            rows.append(f"  {for_officials(step.says, names, step.on)}")
        if step.reason or step.erased:
            rows.append(f"  Lý do: {step.reason or why_erased(step)}")
        grounds = [*(paper.printed for paper in step.documents), clauses.get(step.position)]
        if any(grounds):
            rows.append(f"  Căn cứ: {'; '.join(filter(None, grounds))}")
    said = f"{line.criterion} {line.name}: {points} (tối đa {viet(line.max)})"
    return ShortAnswer([f"{line.name}: {points}" if line.rest_of else said, *head], rows, foot)


def _result_said(ledger: Ledger, answer: Explanation, names: NamesView) -> list[str]:
    try:
        result = result_on_card(ledger, answer)
        said = result_sentences(ledger, result, names)
    except Damaged:
        return ["Chưa nêu được thứ hạng và kết quả, vì có dữ liệu liên quan đã bị sửa."]
    # The rows below have only the unit's own changes of points.
    causes = (
        f"{f'{step.rival}: ' if step.rival else ''}{step.says} (sự kiện {step.event.position})."
        f" {step.claim.says}."
        for step in result.steps
        if step.claim and not step.postings
    )
    return [
        *(f"{lead} {text}" for lead, text in said.items()),
        *(for_officials(cause, names) for cause in causes),
    ]


def _posting_said(row: PostingView, source: str) -> str:
    """Return its size, line and running total; below them its author, reason and papers."""
    what = f"{code_shown(row.criterion or '')} {row.criterion_name or ''}".strip() or row.kind_name
    what += f", giữ nguyên {viet(row.after)}" if row.restates else ""
    size = viet(row.amount) if row.kind == "FIRST" else signed(row.amount)
    effect = "" if row.effect == row.amount else f" (tính vào tổng {signed(row.effect)})"
    said = [
        (row.author and source) or f"{row.kind_name}, {viet_day(row.on)}",
        f"ghi sổ ngày {viet_day(row.entered_on)}" if row.entered_on else "",
        row.reason and f"«{row.reason}»",
        *(paper.printed for paper in row.documents),
        *row.reprimands,
        *(f"văn bản phê bình đã thu hồi ngày {viet_day(one.on)}" for one in row.withdrawals),
        *(one.says for one in row.amendments),
    ]
    return f"{size:>8}  {what}{effect} → {viet(row.total)}\n{'':10}{'; '.join(filter(None, said))}"


def source_said(
    ledger: Ledger, names: NamesView, event: EventView, objections: Sequence[ObjectionView]
) -> str:
    """Return on one line whose act an event is, its day and position, and its corrections."""
    by, behalf = event.author, event.on_behalf_of
    role = with_titles(ledger, by.role_name, [by.body], event.on)
    who = role_at(role, names.on(by.body, event.on))
    named = behalf and (names_of(Authority).get(behalf) or names.on(behalf, event.on))
    who += str(attribution(event, named, objections))
    said = f"{who}, {viet_day(event.on)} (sự kiện {event.position})"
    return "; ".join([said, *corrections_said(ledger, event)])

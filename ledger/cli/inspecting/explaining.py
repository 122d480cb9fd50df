"""`thidua explain`: show how a unit's total, or one criterion's points, came about.

A "line" is a criterion on the unit's scorecard, and a "step" an event that set its points.
A "posting" is one change of the total, as in bookkeeping; a "remainder" is a posting that no
valid event explains. A "paper" here is a reprimand, which costs points.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from fractions import Fraction
from functools import partial
from typing import Annotated

import typer

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.dispute.terms import Kind
from ledger.aggregates.scorecard.statement import POSTING_KINDS
from ledger.cli.console import end_with_json, tr
from ledger.cli.inspecting.result_lines import result_lines
from ledger.cli.inspecting.score_wording import (
    criterion_label,
    open_review_lines,
    pending_recomputation_lines,
    scale_lines,
    stated_figure_label,
    total_line,
)
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    criterion_code_text,
    day_text,
    document_text,
    event_kind_name,
    join_parts,
    points,
    signed_points,
    source_suffix,
)
from ledger.cli.opening import (
    AsOf,
    Json,
    Season,
    Unit,
    ValidOn,
    option_date,
    parse_as_of,
    reading_ledger,
)
from ledger.cli.screen import All, say_lines
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Unknown
from ledger.log.view import Proven
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.inspecting.proof import ProofTold
from ledger.questions.scoring.explanation import (
    Explanation,
    FigureStep,
    LineExplained,
    PostingView,
    explanation,
)
from ledger.questions.scoring.reprimand_states import STATES, ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.rulebook.scale import codes_under
from ledger.rulebook.total_line import TOTAL_LINE

app = typer.Typer()


@app.command("explain")
def explain_command(
    season: Season,
    unit: Unit,
    criterion: Annotated[str | None, typer.Argument(metavar="TIÊU_CHÍ")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Vì sao điểm này là như vậy: từng bước, ai, vai trò gì, văn bản nào, theo điều khoản nào."""
    with reading_ledger() as ledger:
        ask = partial(
            explanation,
            ledger,
            season,
            unit,
            as_of=parse_as_of(as_of),
            valid_on=option_date(valid_on),
        )
        if criterion and criterion.upper() == "TOTAL":
            # A real criterion wins; a card that states no total has only the sum to explain.
            codes = {line.stated_as for line in ask().lines}
            criterion = next((c for c in (criterion, "TOTAL", TOTAL_LINE) if c in codes), None)
        answer = with_objections(ledger, ask(criterion))
        end_with_json(answer, wanted=json)
        words = AnswerFormatter(ledger, answer, season, whole=whole)
        line = answer.lines[0] if criterion else None
        if line and (line.heading or line.rest_of):  # a group is explained by its criteria
            answer = with_objections(ledger, ask())
        say_lines(explanation_lines(words, answer, line))


def explanation_lines(
    words: AnswerFormatter, card: Explanation, line: LineExplained | None
) -> Iterator[str]:
    """Yield one `line` with every step, or the unit's result and what changed its total."""
    papers: Sequence[ReprimandTold] = ()
    with suppress(Unknown, Damaged):  # a void opening or a damaged batch; the card can be read
        position, on = card.as_of.position, card.valid_on
        papers = reprimands(
            words.ledger, card.season, unit=card.unit, as_of=position, valid_on=on
        ).papers
    changes = _ChangeLayout(words, card, papers)
    if line:
        yield _criterion_heading(line)
    parents = {row.criterion: row.parent for row in card.lines}
    codes = [line.stated_as, *codes_under(parents, line.stated_as)] if line else []
    total = card.figure is not None and tr(
        "tổng {total}", total=words.total(card.figure, card.layer)
    )
    yield total_line(words, card.season, card.unit, total or "")
    yield from open_review_lines(words, card)
    if card.postings and (running := card.postings[-1].total) != card.figure:
        yield tr("Tính cả phần đang chấm dở: {points} điểm", points=running)
    yield from scale_lines(words, card)
    if not line:
        yield from result_lines(words, card)
    with suppress(Damaged):
        yield from _open_disagreements(words, card, codes)
    yield ""
    for leaf in card.lines:
        if leaf.stated_as in codes[1:] and not leaf.heading:
            yield from (_criterion_heading(leaf), *changes.criterion_lines(leaf))
    yield from changes.criterion_lines(line) if line else changes.total_lines()
    yield from pending_recomputation_lines(card)
    for paper in papers:
        if not line or any(cost.criterion in codes for cost in paper.lines):
            yield _reprimand_line(paper)
    yield from (_proof_line(card.proof), *words.footer_lines())


def _criterion_heading(line: LineExplained) -> str:
    """Return a criterion's heading: its name, current points and maximum."""
    points_text = tr(
        "nhóm tiêu chí" if line.heading else "{points} điểm", points=points(line.latest)
    )
    if line.rest_of:
        return tr(
            "Phần chênh ở {figure}: {points}",
            figure=stated_figure_label(line.rest_of),
            points=points_text,
        )
    limit = tr(" (trừ tối đa {max})" if line.type == "penalty" else " (tối đa {max})", max=line.max)
    heading = f"{criterion_label(line.criterion, line.name)}: {points_text}"
    return heading if line.max is None else f"{heading}{limit}"


def _open_disagreements(
    words: AnswerFormatter, card: Explanation, codes: list[str]
) -> Iterator[str]:
    """Yield the unit's unresolved disagreements on the criteria `codes`; all if that is empty."""
    reckoning = words.ledger.reckoning(words.cut)
    streams = reckoning.streams(Dispute.stream_prefix(card.season))
    for stream, history in reckoning.histories(streams).items():
        dispute = Dispute.folded(stream, history)
        matter = dispute.matter
        if not matter or not (dispute.is_with_cluster or dispute.is_with_council):
            continue
        is_on_line = not codes or matter.criterion in codes
        if is_on_line and card.unit == (matter.unit or matter.raised_by):
            yield join_parts(
                tr(
                    "{code} chưa giải quyết xong: về {matter}",
                    code=dispute.code(2),
                    matter=code_name(matter.kind, names_of(Kind)),
                ),
                matter.criterion
                and tr("tiêu chí {code}", code=criterion_code_text(matter.criterion)),
                matter.level and words.award_name(matter.level),
                dispute.claimed is not None and tr("đề nghị {points} điểm", points=dispute.claimed),
                between=", ",
            )


@dataclass(frozen=True)
class _ChangeLayout:
    """Lays out the changes of a card's points; `papers` are the unit's reprimands."""

    words: AnswerFormatter
    card: Explanation
    papers: Sequence[ReprimandTold]

    def criterion_lines(self, line: LineExplained) -> Iterator[str]:
        """Yield every event that set a criterion's points."""
        for step in line.steps:
            yield from self._step_lines(step, _step_figures(step))
        for posting in self.card.postings:
            if posting.kind == "REMAINDER" and posting.criterion == line.stated_as:
                yield from self._posting_lines(posting, None)
        yield ""

    def total_lines(self) -> Iterator[str]:
        """Yield the postings that add up to the total, then the steps that do not count."""
        card, show_all = self.card, self.words.show_all
        events = card.events()
        hidden_count = 0
        steps = {(s.position, s.criterion): s for line in card.lines for s in line.steps}
        for posting in card.postings:
            step = steps.get((posting.position, posting.criterion or ""))
            if step and step.overruled_by and not posting.amount:
                continue
            if not (show_all or posting.amount or posting.kind == "FIRST"):
                hidden_count += 1
            elif posting.kind == "REMAINDER":
                yield from self._posting_lines(posting, None)
            else:
                yield from self._posting_lines(posting, step or events[posting.position])
        yield ""
        for step in steps.values():
            if step.overruled_by:
                yield from self._step_lines(
                    step, f"{criterion_code_text(step.criterion)} {_step_figures(step)}"
                )
        for step in events.values():
            if show_all and step.voided_by:
                yield from self._step_lines(step, "")  # it may have set many criteria
        if hidden_count:
            yield tr("Số bước không làm đổi điểm: {count}. Để xem, thêm --all.", count=hidden_count)

    def _posting_lines(self, posting: PostingView, step: FigureStep | None) -> Iterator[str]:
        """Yield one change of the total; a remainder has no `step`."""
        figures = (
            points(posting.amount) if posting.kind == "FIRST" else signed_points(posting.amount)
        )
        if code := posting.criterion:
            is_stated = any(line.rest_of == code for line in self.card.lines)
            name = (
                stated_figure_label(code)
                if is_stated
                else criterion_label(code, posting.criterion_name)
            )
            figures = tr("{change} ở {criterion}", change=figures, criterion=name)
        figures = join_parts(
            figures,
            posting.restates and tr("giữ nguyên {points}", points=posting.after),
            posting.effect != posting.amount
            and tr("tính vào tổng {change}", change=signed_points(posting.effect)),
            posting.kind != "FIRST" and tr("tổng thành {points}", points=posting.total),
            between=", ",
        )
        if step is None:
            yield f"· {day_text(posting.on)}  {figures}: {code_name(posting.kind, POSTING_KINDS)}"
            return
        yield from self._step_lines(step, figures, posting)
        for later in (*posting.withdrawals, *posting.amendments):
            description = event_kind_name(later) + source_suffix(None, [later.position])
            yield "    " + tr("Sau đó, ngày {day}: {event}", day=later.on, event=description)

    def _step_lines(
        self, step: FigureStep, figures: str, posting: PostingView | None = None
    ) -> Iterator[str]:
        yield from self.words.event_lines(step, figures, [*_notes(step, posting)])
        if step.computed and Fraction(step.computed.unrounded) != step.after:
            yield "    " + tr("Giá trị chưa làm tròn: {value}", value=step.computed.unrounded)
        if step.computed and (leader := step.computed.leader):
            yield "    " + tr(
                "Đơn vị dẫn đầu: {unit}, đạt {value}",
                unit=self.words.name(leader.unit),
                value=leader.measured,
            )
        # A step names a reprimand as it is printed, or only by its number.
        documents = [paper.document for paper in self.papers]
        subjects = {key: document_text(d) for d in documents for key in (d.number, d.printed)}
        references = dict.fromkeys(paper for cause in step.causes for paper in cause.reprimands)
        if reprimand_names := [subjects.get(key, key) for key in references or step.cited_numbers]:
            yield "    " + tr("Vì văn bản phê bình: {papers}", papers=join_parts(*reprimand_names))
        if step.causes:
            causes = (tr("sự kiện {numbers}", numbers=cause.position) for cause in step.causes)
            yield "    " + tr("Phát sinh từ: {events}", events=join_parts(*causes))


def _step_figures(step: FigureStep) -> str:
    if step.restates:
        return tr("giữ nguyên {points}", points=step.after)
    return join_parts(
        step.before is not None and points(step.before), points(step.after), between=" → "
    )


def _notes(step: FigureStep, posting: PostingView | None) -> Iterator[str]:
    """Yield warnings on a step or its `posting`: overruled, conflict of interest, or restated."""
    if step.overruled_by and not (posting and posting.criterion is None):
        yield tr(
            "Điểm này không được tính, vì Hội đồng đã quyết định ở sự kiện {event}.",
            event=step.overruled_by,
        )
    change = posting or step
    if step.conflict and change.before is not None and change.after > change.before:
        yield tr("Người ghi tự nâng điểm đơn vị mình.")
    elif step.conflict:
        yield tr("Người ghi tự chấm đơn vị mình.")
    if change.restates and change.restates == change.criterion:
        yield tr("Điểm tự chấm được sửa sai, điểm này giữ nguyên.")
    elif change.restates:
        yield tr("Phần thay đổi ở {code} đã tính trong điểm này.", code=change.restates)


def _reprimand_line(paper: ReprimandTold) -> str:
    least, most = paper.points_least, paper.points_most
    return join_parts(
        tr(
            "Phê bình, nhắc nhở {paper}: {state}",
            paper=document_text(paper.document),
            state=code_name(paper.state, STATES),
        ),
        tr(
            "điểm bị trừ: {lost}"
            if least == most
            else "điểm bị trừ: từ {least} đến {most}; sổ không xác định được",
            lost=paper.points_lost,
            least=least,
            most=most,
        ),
        paper.points_returned and tr("đã trả lại: {points}", points=paper.points_returned),
        paper.unpaid and tr("còn phải trừ: {points}", points=paper.unpaid),
        paper.self_deducted
        and tr("đơn vị đã tự trừ {points}, có thể vì văn bản này", points=paper.self_deducted),
    )


def _proof_line(proof: ProofTold) -> str:
    """Return a sentence on whether independent witnesses have confirmed the data."""
    if proof.stopped:
        return tr("Việc chứng thực sổ ĐÃ DỪNG: hãy chạy «thidua verify».")
    if proof.state is not Proven.WITNESSED:
        return tr("Số liệu mới nhất chưa được chứng thực.")
    others = [w.called or w.name for w in proof.witnesses if not (w.here or w.same_operator)]
    return tr(
        "Sổ đã được {witnesses} xác nhận." if others else "Sổ chưa có xác nhận độc lập.",
        witnesses=others,
    )

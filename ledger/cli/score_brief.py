"""What a terminal shows of a score, worded as on its page. The ledger must still be open."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import assert_never

from ledger.aggregates.award.terms import Authority
from ledger.cli.event_lines import layer_said, why_erased
from ledger.cli.explanation_rows import (
    DisagreementRow,
    DueRow,
    FigureRow,
    OpenReviewRow,
    PartyRatingRow,
    PostingRow,
    ResultRow,
    Row,
    StepRow,
    TotalRow,
    UnchangedRow,
    explanation_rows,
    step_notes,
)
from ledger.cli.screen import ShortAnswer
from ledger.journal.checked_reads import Damaged
from ledger.kernel.code_names import names_of
from ledger.kernel.values import signed, viet, viet_day
from ledger.ledger import Ledger
from ledger.office.desk.corrected import corrections_said
from ledger.questions.answer import EventTold, Moment, ObjectionView
from ledger.questions.awarding.result_sentences import result_sentences
from ledger.questions.awarding.unit_result import UnitResult
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.inspecting.proof import ProofTold, proof_line
from ledger.questions.organising.directory import NamesView, names_in_season, season_in_words
from ledger.questions.plain_words import for_officials, role_at, with_titles
from ledger.questions.scoring.explanation import Explanation, FigureStep, LineExplained, PostingView
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.scorecard import ScaleCut, TotalParts
from ledger.rulebook.regulation import PartyLevel, Regulation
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
    words = _VietnameseRows(ledger, answer, names, clauses, rules)
    # The long answer has the steps that `whole` would add.
    rows = explanation_rows(ledger, answer, of_criterion=of_criterion, whole=False)
    head, changes, foot = ([line for row in part for line in words.said(row)] for part in rows)
    return ShortAnswer(head, changes, foot, noun=None if of_criterion else "lần đổi điểm")


@dataclass(frozen=True)
class _VietnameseRows:
    """Words the rows of an explanation in Vietnamese."""

    ledger: Ledger
    answer: Explanation
    names: NamesView
    clauses: Mapping[int, str]
    rules: Regulation

    def said(self, row: Row) -> Iterator[str]:  # noqa: C901, PLR0912 — one case for each row
        """Yield the lines of a row."""
        match row:
            case LineExplained():
                yield _criterion_said(row)
            case TotalRow(figure, layer):
                unit, season = self.answer.unit, season_in_words(self.ledger, self.answer.season)
                total = "chưa có tổng điểm" if figure is None else f"tổng {viet(figure)} điểm"
                total += f" ({layer_said(layer, self.rules)})" if layer else ""
                yield f"{self.names.get(unit, unit)}, {season}: {total}"
            case OpenReviewRow(own, is_in_review, lacking):
                parts = (
                    "Đang rà soát" if is_in_review else "Chưa chấm xong",
                    own is not None and f"điểm ban đầu {viet(own)}",
                    lacking and f"điểm tạm tính, còn {lacking} tiêu chí chưa chấm",
                )
                yield "; ".join(str(part) for part in parts if part)
            case FigureRow("RUNNING", points):
                yield f"Tính cả phần đang chấm dở: {viet(points)} điểm"
            case FigureRow(_, points):
                yield f"Tổng điểm quy đổi từ {viet(points)} điểm áp dụng cho đơn vị"
            case TotalParts() | ScaleCut():
                yield row.says
            case ResultRow(result):
                yield from _result_said(self.ledger, result, self.names)
            case PartyRatingRow(level):
                yield f"Xếp loại tổ chức đảng: {names_of(PartyLevel)[level]}"
            case DisagreementRow(code, matter, claimed):
                claim = "" if claimed is None else f", đề nghị {viet(claimed)} điểm"
                about = f"{for_officials(matter.words(), self.names)}{claim}"
                yield f"{code} chưa giải quyết xong: {about}"
            case PostingRow(posting, step):
                yield _posting_said(posting, self._source(step, posting) if step else "")
            case StepRow(step, is_apart):
                yield from self._step(step, is_apart=is_apart)
            case UnchangedRow(postings):
                yield f"{postings} lần chấm không làm đổi điểm được tính."
            case DueRow(criterion, points):
                yield f"Tiêu chí {criterion} tính lại là {viet(points)}, chờ Hội đồng quyết định."
            case ReprimandTold():
                yield f"Phê bình, nhắc nhở: {row.document.printed}: {row.standing}"
            case ProofTold():
                yield f"{proof_line(row)}."
            case _:
                assert_never(row)

    def _source(self, step: FigureStep, posting: PostingView | None = None) -> str:
        notes = (note.vietnamese for note in step_notes(step, posting))
        return "; ".join(
            [source_said(self.ledger, self.names, step, self.answer.contested), *notes]
        )

    def _step(self, step: FigureStep, *, is_apart: bool) -> Iterator[str]:
        was = "" if step.before is None else f"{viet(step.before)} → "
        was = "giữ nguyên " if step.restates else was
        where = f"{code_shown(step.criterion)} " if is_apart else ""
        yield f"· {where}{was}{viet(step.after)}: {self._source(step)}"
        if step.computed:
            yield f"  {for_officials(step.says, self.names, step.on)}"
        if step.reason or step.erased:
            yield f"  Lý do: {step.reason or why_erased(step)}"
        papers = (paper.printed for paper in step.documents)
        if any(grounds := [*papers, *step.reprimands, self.clauses.get(step.position)]):
            yield f"  Căn cứ: {'; '.join(filter(None, grounds))}"


def _criterion_said(line: LineExplained) -> str:
    points = "chưa có điểm" if line.latest is None else f"{viet(line.latest)} điểm"
    points = "nhóm tiêu chí" if line.heading else points
    if line.rest_of:
        return f"{line.name}: {points}"
    return f"{line.criterion} {line.name}: {points} (tối đa {viet(line.max)})"


def _result_said(ledger: Ledger, result: UnitResult | None, names: NamesView) -> list[str]:
    said = None
    with suppress(Damaged):
        said = result and result_sentences(ledger, result, names)
    if not (result and said):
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
    ledger: Ledger, names: NamesView, event: EventTold, objections: Sequence[ObjectionView]
) -> str:
    """Return on one line whose act an event is, its day and position, and its corrections."""
    by, behalf = event.author, event.on_behalf_of
    role = with_titles(ledger, by.role_name, [by.body], event.on)
    who = role_at(role, names.on(by.body, event.on))
    named = behalf and (names_of(Authority).get(behalf) or names.on(behalf, event.on))
    who += str(attribution(event, named, objections))
    said = f"{who}, {viet_day(event.on)} (sự kiện {event.position})"
    return "; ".join([said, *corrections_said(ledger, event)])

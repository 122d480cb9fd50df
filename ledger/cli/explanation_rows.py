"""The facts that `explain` tells about a score, as one list of rows for both languages.

This module decides what is told and in which order. `score_brief` words the rows in Vietnamese and
`in_english.answers` in English; the type checker makes each of them handle every kind of row.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from typing import Literal, NamedTuple

from ledger.aggregates.dispute import Dispute, DisputeMatter
from ledger.journal.checked_reads import Damaged
from ledger.journal.cut import Cut
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.unit_result import UnitResult, result_on_card
from ledger.questions.inspecting.proof import ProofTold
from ledger.questions.scoring.explanation import (
    Explanation,
    FigureStep,
    LineExplained,
    PostingView,
)
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.scoring.scorecard import ScaleCut, TotalParts


class TotalRow(NamedTuple):
    """The unit's total; None while a criterion has neither points nor a self-score."""

    figure: Decimal | None
    layer: str | None


class OpenReviewRow(NamedTuple):
    """The scoring is not finished: the self-score, and how many criteria lack points."""

    own: Decimal | None
    is_in_review: bool
    lacking: int


@dataclass(frozen=True)
class FigureRow:
    """A figure beside the total.

    `RUNNING` is the total with the unfinished scoring, and `RESCALED` the points that apply to the
    unit, from which its total was rescaled.
    """

    kind: Literal["RUNNING", "RESCALED"]
    points: Decimal


class ResultRow(NamedTuple):
    """The unit's rank and award; None if data that they depend on was tampered with."""

    result: UnitResult | None


class PartyRatingRow(NamedTuple):
    """The code of the party rating that counts for the unit."""

    level: str


class DisagreementRow(NamedTuple):
    """A disagreement about the unit that has no result yet."""

    code: str
    matter: DisputeMatter
    claimed: Decimal | None


class PostingRow(NamedTuple):
    """A posting of the total, with its event; a remainder belongs to no event."""

    posting: PostingView
    step: FigureStep | None


class StepRow(NamedTuple):
    """An event that set a criterion's points; `is_apart`: it is told outside that criterion."""

    step: FigureStep
    is_apart: bool = False


class UnchangedRow(NamedTuple):
    """How many postings are left out because they changed no points."""

    postings: int


class DueRow(NamedTuple):
    """What a locked criterion's formula gives now; the council has yet to decide on it."""

    criterion: str
    points: Decimal


Row = (
    LineExplained | TotalRow | OpenReviewRow | FigureRow | TotalParts | ScaleCut | ResultRow
    | PartyRatingRow | DisagreementRow | PostingRow | StepRow | UnchangedRow | DueRow
    | ReprimandTold | ProofTold
)  # fmt: skip


class ExplanationRows(NamedTuple):
    """The conclusion, the changes of points, and the notes on them."""

    head: list[Row]
    changes: list[Row]
    foot: list[Row]


def explanation_rows(
    ledger: Ledger, answer: Explanation, *, of_criterion: bool, whole: bool
) -> ExplanationRows:
    """Return the rows about one criterion, or about the total.

    `whole` adds to the total's rows the postings that changed nothing, and the void events.
    """
    line = answer.lines[0] if of_criterion else None
    events, foot = answer.events(), list[Row]()
    steps = {(step.position, step.criterion): step for part in answer.lines for step in part.steps}
    postings = [
        PostingRow(posting, None)
        if posting.kind == "REMAINDER"
        else PostingRow(
            posting,
            steps.get((posting.position, posting.criterion or "")) or events[posting.position],
        )
        for posting in answer.postings
        if not line or (posting.kind == "REMAINDER" and posting.criterion == line.stated_as)
    ]
    if line:
        changes: list[Row] = [*map(StepRow, line.steps), *postings]
    else:
        overruled = {key: step for key, step in steps.items() if step.overruled_by}
        postings = [
            row
            for row in postings
            if row.posting.amount or (row.posting.position, row.posting.criterion) not in overruled
        ]
        changes = [r for r in postings if whole or r.posting.amount or r.posting.kind == "FIRST"]
        foot += [StepRow(step, is_apart=True) for step in overruled.values()]
        foot += [StepRow(s, is_apart=True) for s in events.values() if whole and s.voided_by]
        if unchanged := len(postings) - len(changes):
            foot.append(UnchangedRow(unchanged))
    foot += [DueRow(part.criterion, part.due) for part in answer.lines if part.due is not None]
    foot += [*_reprimands(ledger, answer, line), answer.proof]
    return ExplanationRows([*_head(ledger, answer, line)], changes, foot)


def open_review(answer: Explanation) -> OpenReviewRow | None:
    """Return the row of a scorecard that is under review or lacks points; else None."""
    row = OpenReviewRow(answer.totals.own, answer.stage == "REVIEW", len(answer.lacking))
    return row if row.is_in_review or row.lacking else None


def _head(ledger: Ledger, answer: Explanation, line: LineExplained | None) -> Iterator[Row]:
    yield from [line] if line else ()
    yield TotalRow(answer.figure, answer.layer)
    if review := open_review(answer):
        yield review
    if answer.postings and answer.postings[-1].total != answer.figure:
        yield FigureRow("RUNNING", answer.postings[-1].total)
    if answer.reach:
        yield FigureRow("RESCALED", answer.reach)
    yield from filter(None, (answer.parts, answer.scale))
    at, day = answer.as_of.position, answer.valid_on
    if not line:
        try:
            yield ResultRow(result_on_card(ledger, answer))
        except Damaged:
            yield ResultRow(None)
        with suppress(Unknown, Damaged):
            case = eligibility(ledger, answer.season, answer.unit, as_of=at, valid_on=day)
            yield from [PartyRatingRow(case.party_rating)] if case.party_rating else ()
    with suppress(Damaged):
        read = ledger.reckoning(Cut(at, day))
        for stream, past in read.histories(
            read.streams(Dispute.stream_prefix(answer.season))
        ).items():
            dispute = Dispute.folded(stream, past)
            if (matter := dispute.matter) and (dispute.is_with_cluster or dispute.is_with_council):
                is_on_line = not line or matter.criterion == line.stated_as
                if is_on_line and answer.unit == (matter.unit or matter.raised_by):
                    yield DisagreementRow(dispute.code(2), matter, dispute.claimed)


def _reprimands(
    ledger: Ledger, answer: Explanation, line: LineExplained | None
) -> Iterator[ReprimandTold]:
    at, day = answer.as_of.position, answer.valid_on
    with suppress(Unknown, Damaged):  # a void opening or a damaged batch; the card can be read
        papers = reprimands(ledger, answer.season, unit=answer.unit, as_of=at, valid_on=day).papers
        for paper in papers:
            if not line or any(cost.criterion == line.stated_as for cost in paper.lines):
                yield paper


class StepNote(NamedTuple):
    """A remark on a change of points, in both languages."""

    vietnamese: str
    english: str


def step_notes(step: FigureStep, posting: PostingView | None = None) -> Iterator[StepNote]:
    """Yield what a reader must know of a step beside its figures, or of one `posting` of it."""
    if step.overruled_by and not (posting and posting.criterion is None):
        yield StepNote(
            f"không được tính, vì Hội đồng đã quyết định điểm ở sự kiện {step.overruled_by}",
            f"This does not count: the council had set the points in event {step.overruled_by}.",
        )
    change = posting or step
    if step.conflict and change.before is not None and change.after > change.before:
        yield StepNote(
            "tự nâng điểm đơn vị mình", "Its author raised the points of their own unit."
        )
    elif step.conflict:
        yield StepNote("tự chấm đơn vị mình", "Its author decided on their own unit.")
    if change.restates and change.restates == change.criterion:
        yield StepNote(
            "điểm tự chấm được sửa sai, điểm này giữ nguyên",
            "The self-score was corrected, and this stated figure stays.",
        )
    elif change.restates:
        yield StepNote(
            f"thay đổi ở {change.restates} đã tính trong điểm này",
            f"The stated figure already included the change in {change.restates}.",
        )

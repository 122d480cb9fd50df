"""Commands that start and close a scorecard (phiếu chấm điểm), and exchange explanations on it.

A unit submits its self-score. The cluster's head can return it, ask for explanations, or enter the
first points for a unit that has none. The review itself is in `review.py`.
"""

from collections.abc import Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.days import is_later
from ledger.acts.lookups import check_registered_units, criteria_for
from ledger.acts.offering import SELF_SCORING, Offering
from ledger.acts.required_fields import Needed, NeededWhen, Reason
from ledger.acts.rights import COUNCIL, DEPUTY, HEAD, STANDING_BODY, UNIT
from ledger.acts.scoring.cited_numbers import with_noted_papers
from ledger.acts.scoring.recomputing import load_others_results
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import (
    OPEN_FOR_HEAD,
    OPEN_FOR_UNIT,
    CardStage,
    LineNote,
    Notes,
    ReviewOpened,
    Scorecard,
    SelfScored,
    scorer_of,
)
from ledger.aggregates.scorecard.terms import (
    Accepted,
    ClosedAs,
    Explanation,
    ExplanationAt,
    RequestedAt,
    Successor,
)
from ledger.aggregates.unit import Unit
from ledger.aggregates.year import ClusterYear
from ledger.journal.journal import Receipt
from ledger.kernel.bilingual import both
from ledger.kernel.events import Event
from ledger.kernel.fields import Called
from ledger.kernel.terms import CriterionCode, Document, Documents, ReasonText, SeasonCode, UnitCode
from ledger.kernel.values import DocumentRef
from ledger.rulebook.deadlines import due_in_season, yearly_day
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import is_total_only, total_leaves

CARD_STREAM = Scorecard.stream_template
SCORECARD_PATH = "seasons/{season}/units/{unit}/scorecard"
FirstLines = Annotated[
    tuple[SelfScored, ...],
    Called("Từng tiêu chí", "Điểm hoặc kết quả của mọi tiêu chí, gửi cùng một lần."),
    Field(min_length=1, max_length=1_000),
]


@act(
    "scorecard.submit",
    SCORECARD_PATH + "/submissions",
    says="Gửi điểm tự chấm",
    records="scorecard.self-score-submitted",
    about="score.self",
    may=(UNIT,),
    stream=CARD_STREAM,
    stages=OPEN_FOR_UNIT,
    ends_with_season=True,
    then=("scorecard.open-review",),
    offer=Offering(
        needs=(SELF_SCORING,),
        shared=True,
        restates=True,
        creates=("scorecard.",),
        latest_criteria=True,
    ),
)
def submit(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    lines: FirstLines,
    notes: Notes = (),
    document: Document | None = None,
) -> Receipt:
    """Submit the unit's self-score for all criteria at once.

    Points may be omitted where the criteria set computes them from a measured value, a count or a
    key. Resulting changes to other units' scorecards are recorded in the same transaction.
    """
    return _record_first_points(desk, season, unit, lines, notes, document)


@act(
    "scorecard.enter",
    SCORECARD_PATH + "/first-scores",
    says="Chấm điểm đơn vị không tự chấm",
    records="scorecard.self-score-submitted",
    about="score.review",
    may=(HEAD, DEPUTY),
    stream=CARD_STREAM,
    ends_with_season=True,
    then=("scorecard.complete-review",),
    offer=Offering(
        stages=lambda rules: {CardStage.MISSING} if rules.scoring.self else OPEN_FOR_UNIT,
        is_routine=lambda rules: not rules.scoring.self,
        latest_criteria=True,
    ),
)
def enter(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    lines: FirstLines,
    document: Document | None = None,
) -> Receipt:
    """Enter the first points for a unit that has no self-score, and open the review.

    If the regulation has self-scoring, the self-score must already be recorded as missing. Only
    then may a source document that has just a total be sent as a single line, with the criterion
    `TONG-DIEM`. Points for a criterion that another organisation scores are only a proposal: they
    do not count until that organisation has scored it.
    """
    return _record_first_points(desk, season, unit, lines, (), document, scorer_of(desk.mandate.by))


def _record_first_points(
    desk: Desk,
    season: str,
    unit: str,
    lines: Sequence[SelfScored],
    notes: Sequence[LineNote],
    document: DocumentRef | None,
    entered_by: str | None = None,
) -> Receipt:
    """Record a scorecard's initial points, against the criteria that apply to the unit on its day.

    `entered_by` is None for a self-score. Otherwise it names who scored in the unit's place, and
    the review is opened too.
    """
    criteria, leaves = criteria_for(desk, season, unit)
    if earlier_criteria := _criteria_of_day(desk, criteria, unit, lines):
        criteria, leaves = earlier_criteria, earlier_criteria.leaves(unit)
    unsent = bool(entered_by) and desk.scope.rules.scoring.self
    rescaling = criteria.rescaling(unit)
    if unsent and is_total_only([line.criterion for line in lines]):
        leaves = total_leaves(criteria.scale())
        rescaling = None  # a total is on the scale already
    is_compared = any(leaf.is_against_leader for leaf in leaves.values())
    others, versions = (
        load_others_results(desk, season, unit, criteria.stream) if is_compared else ({}, {})
    )

    def decision(card: Scorecard) -> Event | Sequence[Event]:
        submission = card.submit(
            lines,
            leaves,
            criteria=criteria.stream,
            criteria_version=criteria.latest_version,
            rescaling=rescaling,
            scale=criteria.scale(),
            others=others,
            notes=notes,
            document=document,
            entered_by=entered_by,
            unsent=unsent,
            by_meeting=desk.by_meeting,
        )
        opening = ReviewOpened(submission=submission.submission, implied=True)
        return (submission, opening) if entered_by else with_noted_papers(submission)

    return desk.on(Scorecard, season, unit).decide(
        decision, relies_on={criteria.stream: criteria.version, **versions}
    )


def _criteria_of_day(
    desk: Desk, criteria: CriteriaSet, unit: str, lines: Sequence[SelfScored]
) -> CriteriaSet | None:
    """Return a set without its later-dated versions and exemptions, if `lines` follow that."""
    later_positions = [r.position for r in criteria.past if is_later(r, desk.mandate.on)]
    if not (desk.mandate.dated and later_positions):
        return None
    of_day = CriteriaSet.folded(criteria.stream, criteria.past, without=later_positions)
    codes = {TARIFF_LINE, *(line.criterion for line in lines)}
    is_followed = of_day.covers(unit) and codes == {TARIFF_LINE, *of_day.leaves(unit)}
    return of_day.but(version=criteria.version) if is_followed else None


@act(
    "scorecard.miss",
    SCORECARD_PATH + "/missing-submissions",
    says="Ghi nhận đơn vị không gửi điểm tự chấm",
    records="scorecard.self-score-missing",
    about="score.self",
    may=(HEAD, DEPUTY, STANDING_BODY),
    stream=CARD_STREAM,
    stages={CardStage.EMPTY},
    ends_with_season=True,
    offer=Offering(needs=(SELF_SCORING,)),
)
def miss(desk: Desk, season: SeasonCode, unit: UnitCode, *, reason: Reason = None) -> Receipt:
    """Record that the unit submitted no self-score; allowed only after the deadline."""
    year = desk.ledger.state(ClusterYear, season, desk.scope.cluster)
    due, season_state = year.self_score_due, desk.scope.season_state
    deadline, set_by = None, "quy chế của cụm, khối"
    if season_state and season_state.starts_on and season_state.ends_on:
        days = season_state.starts_on, season_state.ends_on
        school = season_state.kind == "SCHOOL"
        if by_rules := due_in_season(
            "SELF_SCORE", *days, school=school, regulation=desk.scope.rules
        ):
            deadline, set_by = by_rules.last, "quy định"
        elif due:
            deadline = yearly_day(due[0], *days)
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.record_missing_self_score(
            reason=reason,
            on=desk.mandate.on,
            due=deadline,
            set_by=set_by,
            no_head=_has_no_review(desk),
        ),
        relies_on={year.stream: year.version},
    )


@act(
    "scorecard.return",
    SCORECARD_PATH + "/returns",
    says="Trả lại phiếu tự chấm",
    records="scorecard.returned",
    about="score.review",
    may=(HEAD, DEPUTY),
    stream=CARD_STREAM,
    stages={CardStage.SUBMITTED},
    ends_with_season=True,
    then=("scorecard.submit",),
    offer=Offering(needs=(SELF_SCORING,)),
)
def send_back(desk: Desk, season: SeasonCode, unit: UnitCode, *, reason: Reason = None) -> Receipt:
    """Send the card back to the unit for a new self-score, before the review opens."""
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.send_back(reason=reason, no_head=_has_no_review(desk))
    )


@act(
    "scorecard.request-explanation",
    SCORECARD_PATH + "/explanation-requests",
    says="Yêu cầu giải trình",
    records="scorecard.explanation-requested",
    about="score.review",
    may=(HEAD, DEPUTY),
    stream=CARD_STREAM,
    stages=OPEN_FOR_HEAD,
    ends_with_season=True,
    then=("scorecard.explain",),
    offer=Offering(creates=("scorecard.explanation-requested.v1",)),
)
def request_explanation(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    criterion: CriterionCode,
    reason: Reason = None,
) -> Receipt:
    """Ask the unit to justify its points for a criterion."""
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.request_explanation(criterion, reason=reason)
    )


@act(
    "scorecard.explain",
    SCORECARD_PATH + "/explanations",
    says="Giải trình",
    records="scorecard.explanation-given",
    about="score.review",
    may=(UNIT,),
    stream=CARD_STREAM,
    stages=OPEN_FOR_HEAD,
    ends_with_season=True,
    then=("scorecard.answer-explanation",),
    offer=Offering(creates=("scorecard.explanation-given.v1",)),
)
def explain(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    criterion: CriterionCode,
    explanation: Annotated[
        Explanation | None,
        Needed(both("phải ghi nội dung giải trình", "Give the text of the justification.")),
    ] = None,
    request: RequestedAt | None = None,
    documents: Documents = (),
) -> Receipt:
    """Record the unit's justification of its points for a criterion, requested or not."""
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.explain(
            criterion, explanation=explanation, request=request, documents=documents
        )
    )


@act(
    "scorecard.answer-explanation",
    SCORECARD_PATH + "/explanation-answers",
    says="Trả lời giải trình",
    records="scorecard.explanation-answered",
    about="score.review",
    may=(HEAD, DEPUTY),
    stream=CARD_STREAM,
    stages=OPEN_FOR_HEAD,
    ends_with_season=True,
)
def answer_explanation(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    explanation: ExplanationAt,
    accepted: Accepted,
    reason: Annotated[ReasonText | None, NeededWhen("khi không chấp nhận giải trình")] = None,
) -> Receipt:
    """Accept or reject a unit's justification of its points.

    This changes no points; that takes a separate adjustment that cites the explanation.
    """
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.answer_explanation(
            explanation, accepted=accepted, reason=reason, no_head=_has_no_review(desk)
        )
    )


@act(
    "scorecard.close",
    SCORECARD_PATH + "/closings",
    says="Đóng phiếu",
    records="scorecard.closed",
    about="score.council",
    may=(STANDING_BODY, COUNCIL),
    stream=CARD_STREAM,
    stages={*CardStage} - {CardStage.CLOSED},
    locks="Sau khi đóng phiếu, đơn vị và cụm, khối không sửa được gì trong phiếu nữa.",
)
def close(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    outcome: ClosedAs,
    reason: Reason = None,
    successor: Annotated[
        Successor | None, NeededWhen("khi chuyển phiếu cho đơn vị kế thừa")
    ] = None,
    document: Document | None = None,
) -> Receipt:
    """Close a scorecard, freezing its points.

    A closed scorecard can be carried over only to a successor of the unit.
    """
    relies_on: dict[str, int] = {}
    if successor is not None:
        check_registered_units(desk, [successor], "successor")
        predecessor = desk.ledger.state(Unit, unit)
        relies_on[predecessor.stream] = predecessor.version
        if outcome == "CARRIED":
            with desk.faults.at():
                predecessor.must_be_succeeded_by(successor)
    return desk.on(Scorecard, season, unit).decide(
        lambda card: card.close(outcome, reason=reason, successor=successor, document=document),
        relies_on=relies_on,
    )


def _has_no_review(desk: Desk) -> bool:
    """Return whether the regulation has no review of scores by the cluster's head."""
    return not desk.scope.rules.scoring.review

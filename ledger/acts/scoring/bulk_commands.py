"""Bulk commands on the scorecards of a cluster (cả cụm, khối), from one document or meeting.

Each unit has a scorecard ("card") with one "line" per criterion. The unit scores itself, and the
cluster's Head or Deputy then reviews the card. Each command here does what its single-card
counterpart does, for every card or line that it names, atomically.

`desk` is the command context: its `scope` holds the cluster and rules, and `faults` collects
validation errors. An `Act` is a pending decision on one stream, which `desk.record` commits.
A "paper" is the document in which a unit sent its self-score. In `@act`, `may` lists who may submit
the command, `stages` where a card must be for it, and `then` what usually comes next.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.combined import CombinedCommand
from ledger.acts.faults import with_path_prefix
from ledger.acts.guard import card_allows
from ledger.acts.lookups import (
    CLUSTER_PATH,
    check_handled_units,
    conflict_of_interest,
    criteria_for,
    handled_units,
)
from ledger.acts.offering import SELF_SCORING, Offering
from ledger.acts.required_fields import NeededWhen
from ledger.acts.rights import (
    DEPUTY,
    HEAD,
    SCORING,
    STANDING_BODY,
)
from ledger.acts.scope import resolve
from ledger.acts.scoring.cited_numbers import with_noted_papers
from ledger.acts.scoring.recomputing import comparison_after
from ledger.acts.scoring.review import acts_on_lines, require_scorer
from ledger.acts.scoring.review_table import SelfScoredOn
from ledger.acts.scoring.scorecards import CARD_STREAM
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import (
    OPEN_FOR_UNIT,
    CardStage,
    LineNote,
    Scorecard,
    ScoringEntry,
    SelfScored,
)
from ledger.journal.journal import Act, Receipt
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.events import Event
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused, WrongStage
from ledger.kernel.terms import (
    Assumed,
    ClusterCode,
    CriterionCode,
    CriterionPoints,
    Document,
    Documents,
    ReasonText,
    SeasonCode,
    UnitCode,
    WithDeputy,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Text, Value, viet_day
from ledger.rulebook.leaf import Others

Units = Annotated[
    tuple[UnitCode, ...],
    Called(
        "Đơn vị",
        "Từng đơn vị; bỏ trống là mọi đơn vị của cụm, khối có phiếu đang chờ việc này.",
        ["PA", "PB"],
    ),
]


@act(
    "cluster.open-reviews",
    CLUSTER_PATH + "/reviews",
    says="Mở rà soát phiếu của nhiều đơn vị",
    records="scorecard.review-opened",
    about="score.review",
    may=(HEAD, DEPUTY),
    ends_with_season=True,
    then=("cluster.adjust", "cluster.complete-reviews"),
    stages={CardStage.SUBMITTED},
)
def open_reviews(
    desk: Desk, season: SeasonCode, cluster: ClusterCode, *, units: Units = ()
) -> Receipt:
    """Begin the review of several cards."""
    del cluster  # `desk.scope` already has it
    opening = partial(Scorecard.open_review, implied=desk.implies_opening)
    return _record_on_each(desk, season, units, "cluster.open-reviews", opening)


@act(
    "cluster.complete-reviews",
    CLUSTER_PATH + "/review-completions",
    says="Hoàn thành rà soát phiếu của nhiều đơn vị",
    records="scorecard.review-completed",
    about="score.review",
    may=(HEAD, DEPUTY),
    ends_with_season=True,
    then=("cluster.notify-results",),
    stages={CardStage.REVIEW},
)
def complete_reviews(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    units: Units = (),
    with_deputy: WithDeputy = False,
    opening: Annotated[
        bool | None,
        Called("Mở rà soát luôn", "Khi phiếu chưa mở rà soát, và rà soát không đổi điểm nào."),
    ] = None,
) -> Receipt:
    """Close the reviews of several cards, each with its total; with `opening`, begin them first."""
    if opening:
        # Open and close in one transaction. The openings are marked as implied by the closing.
        transaction = CombinedCommand(replace(desk, implies_opening=True))
        with transaction.part() as part:
            open_reviews(part, season, cluster, units=units)
        desk.faults.refuse()  # raises the errors so far, if any
        with transaction.part() as part:
            complete_reviews(part, season, cluster, units=units, with_deputy=with_deputy)
        return transaction.record()

    def closing(card: Scorecard) -> Event:
        if desk.by_meeting:  # the points come from a meeting's minutes, which imply the review
            return card.complete_review(with_deputy=with_deputy, implied=True)
        return card.complete_review(
            with_deputy=with_deputy, conflict=conflict_of_interest(desk, card.unit)
        )

    return _record_on_each(desk, season, units, "cluster.complete-reviews", closing)


class ScoredLine(Value):
    """The first figure of one criterion of one unit, given by the body that scores it."""

    unit: UnitCode
    criterion: CriterionCode
    points: CriterionPoints
    documents: Documents = ()
    reason: ReasonText | None = None


@act(
    "cluster.score",
    CLUSTER_PATH + "/scores",
    says="Chấm tiêu chí do cơ quan khác chấm cho nhiều đơn vị",
    records="scorecard.criterion-scored",
    about="score.review",
    may=SCORING,
    ends_with_season=True,
    offer=Offering(until_agreed=True, shared=True),
)
def score_all(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    lines: Annotated[
        tuple[ScoredLine, ...],
        Called("Từng tiêu chí", "Từng tiêu chí của từng đơn vị được chấm."),
        Field(min_length=1, max_length=5_000),
    ],
    documents: Documents = (),
    reason: Annotated[ReasonText | None, NeededWhen("khi cần giải thích chung")] = None,
) -> Receipt:
    """Give several lines of several units their first points.

    The act's documents and reason apply to every line that has none of its own. Criteria that a
    formula computes from a measured value are scored one by one.
    """
    del cluster  # `desk.scope` already has it

    def scoring(card: Scorecard) -> Sequence[Event]:
        unit = card.unit
        return card.score_all(
            [
                ScoringEntry(
                    line.criterion,
                    line.points,
                    require_scorer(desk, card, line.criterion),
                    line.documents or documents,
                    line.reason or reason,
                )
                for line in lines
                if line.unit == unit
            ],
            conflict=conflict_of_interest(desk, unit),
            by_meeting=desk.by_meeting,
        )

    return desk.record(acts_on_lines(desk, season, [line.unit for line in lines], scoring))


class SentLine(SelfScored):
    """A criterion as a unit scored it on paper or in a file, with the unit's note."""

    unit: UnitCode
    note: Annotated[
        Text | None, Called("Ghi chú", "Điều đơn vị nói thêm về tiêu chí này.", "Chờ số liệu.")
    ] = None

    @property
    def as_self_scored(self) -> SelfScored:
        """Return the line as the unit itself would send it."""
        fields = {name: getattr(self, name) for name in SelfScored.model_fields}
        return SelfScored(**{name: value for name, value in fields.items() if value is not None})


class SentPaper(Value):
    """The paper on which one unit sent its self-score, and its day."""

    unit: UnitCode
    document: Document | None = None
    sent_on: SelfScoredOn = None
    assumed: Assumed = None


@act(
    "cluster.submit-scores",
    CLUSTER_PATH + "/submissions",
    says="Nhập điểm tự chấm mà các đơn vị đã gửi",
    records="scorecard.self-score-submitted",
    about="score.self",
    may=(STANDING_BODY,),
    ends_with_season=True,
    stages=OPEN_FOR_UNIT,
    then=("cluster.open-reviews",),
    offer=Offering(needs=(SELF_SCORING,), latest_criteria=True, names_outsiders=True),
)
def submit_scores(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    lines: Annotated[
        tuple[SentLine, ...],
        Called("Từng tiêu chí", "Mọi tiêu chí của từng đơn vị, như đơn vị đã gửi."),
        Field(min_length=1, max_length=5_000),
    ],
    document: Document | None = None,
    papers: Annotated[
        tuple[SentPaper, ...],
        Called("Văn bản riêng", "Đơn vị có văn bản, ngày riêng, hoặc ở cụm, khối khác."),
        Field(max_length=1_000),
    ] = (),
) -> Receipt:
    """Record the self-scores of several units, each on the unit's behalf: all of them or none.

    Units that are scored against the cluster's leader are compared with what this act records, too.
    A unit in `papers` has its own document and day, and may be of any cluster of the season.
    """
    del cluster  # `desk.scope` already has it
    units = [line.unit for line in lines]
    desk.faults.check_unique((paper.unit for paper in papers), field="papers")
    document_by_unit = {paper.unit: paper.document for paper in papers}
    desk_by_unit = dict.fromkeys(units, desk)
    units_with_paper = set[str]()
    for paper in papers:
        if paper.unit in desk_by_unit:
            desk_by_unit[paper.unit] = _desk_for_paper(desk, season, paper, papers.index(paper))
            units_with_paper.add(paper.unit)
    criteria_stream_by_unit = dict[str, str]()
    for unit, unit_desk in desk_by_unit.items():
        criteria_set, _ = criteria_for(unit_desk, season, unit)
        criteria_stream_by_unit[unit] = criteria_set.stream
    undated_units = {paper.unit for paper in papers if _states_no_date(paper)}

    def submit_card(card: Scorecard, rivals_of: _RivalResults) -> Event:
        unit = card.unit
        unit_lines = [line for line in lines if line.unit == unit]
        criteria, leaf_criteria = criteria_for(desk_by_unit[unit], season, unit)
        with _naming_unit_in_errors(unit):
            submission = card.submit(
                [line.as_self_scored for line in unit_lines],
                leaf_criteria,
                criteria=criteria.stream,
                criteria_version=criteria.latest_version,
                rescaling=criteria.rescaling(unit),
                scale=criteria.scale(),
                others=rivals_of(unit),
                notes=[
                    LineNote(criterion=line.criterion, note=line.note)
                    for line in unit_lines
                    if line.note
                ],
                document=document_by_unit.get(unit) or document,
                assumed=("on",) if unit in undated_units else None,
            )
        return with_noted_papers(submission)  # adds the documents that its notes cite

    def with_paper_metadata(submission: Act[Scorecard]) -> Act[Scorecard]:
        """Give a unit's submission the date and regulation of its own paper, if it has one."""
        unit = submission.on_behalf_of or ""
        if unit not in units_with_paper:
            return submission
        return replace(submission, mandate=submission.apply_overrides(desk_by_unit[unit].mandate))

    def build_submissions(rivals_of: _RivalResults) -> list[Act[Scorecard]]:
        decision = partial(submit_card, rivals_of=rivals_of)
        # `also` admits the units with their own paper, even if they are of another cluster.
        submissions = acts_on_lines(
            desk, season, units, decision, in_their_stead=True, also=units_with_paper
        )
        return [with_paper_metadata(submission) for submission in submissions]

    # Some criteria are scored relative to the cluster's best result, which this very command may
    # change. So build the submissions without rivals first, then again against their results.
    submissions = build_submissions(rivals_of=lambda _unit: {})
    if rivals_of := _rival_results_after(desk, season, criteria_stream_by_unit, submissions):
        submissions = build_submissions(rivals_of)
    return desk.record(submissions)


_RivalResults = Callable[[str], Mapping[str, Others]]
"""Gives, for a unit, what the other units achieved on each criterion that compares them."""


def _rival_results_after(
    desk: Desk,
    season: str,
    criteria_stream_by_unit: Mapping[str, str],
    submissions: list[Act[Scorecard]],
) -> _RivalResults | None:
    """Return rivals' results as `submissions` would leave them; None if no criterion compares."""
    criteria_sets = desk.states(CriteriaSet, sorted({*criteria_stream_by_unit.values()}))
    comparing_streams = {table.stream for table in criteria_sets if table.compares_units}
    if not comparing_streams:
        return None
    comparisons = {
        stream: comparison_after(desk, season, stream, submissions) for stream in comparing_streams
    }

    def rivals_of(unit: str) -> Mapping[str, Others]:
        stream = criteria_stream_by_unit[unit]
        return comparisons[stream].results_of_others(unit) if stream in comparisons else {}

    return rivals_of


def _states_no_date(paper: SentPaper) -> bool:
    """Return whether a paper's date (the field "on") is marked as assumed, and none is given."""
    return "on" in (paper.assumed or ()) and not paper.sent_on


def _desk_for_paper(desk: Desk, season: str, paper: SentPaper, index: int) -> Desk:
    """Return the context of a unit's own paper: its day, and the cluster and rules of that day."""
    on = paper.sent_on or desk.mandate.on
    scope = resolve(desk.ledger, {"season": season, "unit": paper.unit}, on, strict=False)
    says = both(
        f"quy định áp dụng ngày {viet_day(on)} không có bước đơn vị tự chấm điểm",
        f"The regulation in force on {on} has no self-scoring.",
    )
    desk.faults.check(scope.rules.scoring.self, says, path=("papers", index, "sent_on"))
    mandate = replace(
        desk.mandate, on=on, dated=True if paper.sent_on else desk.mandate.dated,
        regulation=scope.regulation, rules=scope.rules,
    )  # fmt: skip
    return replace(desk, scope=scope, mandate=mandate)


@contextmanager
def _naming_unit_in_errors(unit: str) -> Iterator[None]:
    """Name the unit in errors that are about its card and not about one of its lines."""
    try:
        yield
    except Refused as refused:
        prefix = both(f"{unit}: ", f"{unit}:")
        faults = [*refused.errors]
        for index, fault in enumerate(faults):
            is_about_whole_card = len(fault.path) <= 1  # a line's path has its index too
            if is_about_whole_card:
                faults[index] = fault._replace(says=extend_message(fault.says, before=prefix))
        refused.tell(faults)
        raise


def _cluster_cards(desk: Desk, season: str) -> Sequence[Scorecard]:
    streams = [CARD_STREAM.format(season=season, unit=unit) for unit in handled_units(desk)]
    return desk.states(Scorecard, streams)


def _record_on_each(
    desk: Desk,
    season: str,
    units: Sequence[str],
    command: str,
    decision: Callable[[Scorecard], Event],
) -> Receipt:
    """Record `decision` on each unit's card; without `units`, on all that allow `command`."""
    desk.faults.check_unique(units, field="units")
    cluster_units = check_handled_units(desk, units, "units")  # adds an error for each outsider
    if units:
        decisions = [
            (unit, with_path_prefix(decision, "units", index))
            for index, unit in enumerate(units)
            if unit in cluster_units
        ]
    else:
        cards = _cluster_cards(desk, season)
        waiting_cards = [card for card in cards if card_allows(command, card, desk.scope.rules)]
        if not waiting_cards:
            raise no_card_waiting_error(cards)
        decisions = [(card.unit, decision) for card in waiting_cards]
    acts = [
        Act(Scorecard, CARD_STREAM.format(season=season, unit=unit), decide)
        for unit, decide in decisions
    ]
    return desk.record(acts)


def no_card_waiting_error(cards: Sequence[Scorecard]) -> WrongStage:
    """Return the error for when no scorecard is at a command's stage, with a count by stage."""
    # "Scores agreed": a wording that holds whichever meeting agreed them, or if none did.
    stage_names = {CardStage.AGREED: "đã thống nhất điểm"}
    counts = Counter(stage_names.get(card.stage, card.stage.viet) for card in cards)
    summary = "; ".join(f"{count} phiếu ở bước «{stage}»" for stage, count in counts.items())
    return WrongStage(
        both(
            f"chưa có phiếu nào để làm việc này: {summary or 'cụm, khối chưa có đơn vị'}",
            "No scorecard is at the stage for this act.",
        ),
        under=clause_about("score.review"),
        field="units",
    )

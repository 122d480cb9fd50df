"""Acts on many cards of a cluster at once (cả cụm, khối), by one document or meeting.

Each does what an act on one card does, for every card or line that it names: all of them or none.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.combined import Combined
from ledger.acts.faults import of_part
from ledger.acts.guard import card_takes
from ledger.acts.lookups import cards_here, conflict, criteria_for, with_cards_here
from ledger.acts.needed import NeededWhen
from ledger.acts.offering import SELF_SCORING, Offering
from ledger.acts.rights import (
    DEPUTY,
    HEAD,
    SCORING,
    STANDING_BODY,
)
from ledger.acts.scope import resolve
from ledger.acts.scoring.cited_numbers import with_noted_papers
from ledger.acts.scoring.recomputing import others_together
from ledger.acts.scoring.review import OF_CLUSTER, acts_on_lines, scorer
from ledger.acts.scoring.review_table import SelfScoredOn
from ledger.acts.scoring.scorecards import CARD
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import (
    OPEN_FOR_UNIT,
    CardStage,
    LineNote,
    Scorecard,
    Scoring,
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
    OF_CLUSTER + "/reviews",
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
    del cluster  # it is the scope
    opening = partial(Scorecard.open_review, implied=desk.implies_opening)
    return _record_on_each(desk, season, units, "cluster.open-reviews", opening)


@act(
    "cluster.complete-reviews",
    OF_CLUSTER + "/review-completions",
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
        transaction = Combined(replace(desk, implies_opening=True))
        with transaction.part() as part:
            open_reviews(part, season, cluster, units=units)
        desk.faults.refuse()
        with transaction.part() as part:
            complete_reviews(part, season, cluster, units=units, with_deputy=with_deputy)
        return transaction.record()

    def closing(card: Scorecard) -> Event:
        if desk.by_meeting:
            return card.complete_review(with_deputy=with_deputy, implied=True)
        return card.complete_review(with_deputy=with_deputy, conflict=conflict(desk, card.code(2)))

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
    OF_CLUSTER + "/scores",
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
    del cluster  # it is the scope

    def scoring(card: Scorecard) -> Sequence[Event]:
        unit = card.code(2)
        return card.score_all(
            [
                Scoring(
                    line.criterion,
                    line.points,
                    scorer(desk, card, line.criterion),
                    line.documents or documents,
                    line.reason or reason,
                )
                for line in lines
                if line.unit == unit
            ],
            conflict=conflict(desk, unit),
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
    def scored(self) -> SelfScored:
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
    OF_CLUSTER + "/submissions",
    says="Nhập điểm tự chấm mà các đơn vị đã gửi",
    records="scorecard.self-score-submitted",
    about="score.self",
    may=(STANDING_BODY,),
    ends_with_season=True,
    stages=OPEN_FOR_UNIT,
    then=("cluster.open-reviews",),
    offer=Offering(needs=(SELF_SCORING,), latest_criteria=True, outsiders=True),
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
    del cluster  # it is the scope
    units = [line.unit for line in lines]
    desk.faults.once((paper.unit for paper in papers), field="papers")
    desks, documents = dict.fromkeys(units, desk), {p.unit: p.document for p in papers}
    for paper in (paper for paper in papers if paper.unit in desks):
        on = paper.sent_on or desk.mandate.on
        scope = resolve(desk.ledger, {"season": season, "unit": paper.unit}, on, strict=False)
        says = both(
            f"quy định áp dụng ngày {viet_day(on)} không có bước đơn vị tự chấm điểm",
            f"The regulation in force on {on} has no self-scoring.",
        )
        path = "papers", papers.index(paper), "sent_on"
        desk.faults.check(scope.rules.scoring.self, says, path=path)
        mandate = replace(
            desk.mandate, on=on, dated=True if paper.sent_on else desk.mandate.dated,
            regulation=scope.regulation, rules=scope.rules,
        )  # fmt: skip
        desks[paper.unit] = replace(desk, scope=scope, mandate=mandate)
    sets = {
        unit: criteria_for(unit_desk, season, unit)[0].stream for unit, unit_desk in desks.items()
    }
    undated_units = {p.unit for p in papers if "on" in (p.assumed or ()) and not p.sent_on}
    units_with_paper = {unit for unit, unit_desk in desks.items() if unit_desk is not desk}

    def sending(others: Callable[[str], Mapping[str, Others]]) -> list[Act[Scorecard]]:
        def decision(card: Scorecard) -> Event:
            unit = card.code(2)
            unit_lines = [line for line in lines if line.unit == unit]
            criteria, leaves = criteria_for(desks[unit], season, unit)
            with _naming_unit_in_errors(unit):
                submission = card.submit(
                    [line.scored for line in unit_lines],
                    leaves,
                    criteria=criteria.stream,
                    criteria_version=criteria.latest,
                    rescaling=criteria.rescaling(unit),
                    scale=criteria.scale(),
                    others=others(unit),
                    notes=[
                        LineNote(criterion=line.criterion, note=line.note)
                        for line in unit_lines
                        if line.note
                    ],
                    document=documents.get(unit) or document,
                    assumed=("on",) if unit in undated_units else None,
                )
            return with_noted_papers(submission)

        return [
            replace(act, mandate=act.under(desks[unit].mandate))
            if unit in units_with_paper
            else act
            for act in acts_on_lines(
                desk, season, units, decision, in_their_stead=True, also=units_with_paper
            )
            for unit in [act.on_behalf_of or ""]
        ]

    # Build the submissions without rivals first, to learn every unit's results; then, for criteria
    # that compare units, build them again against those results.
    acts = sending(lambda _: {})
    comparing = {s.stream for s in desk.states(CriteriaSet, sorted({*sets.values()})) if s.compares}
    if comparing:
        comparisons = {stream: others_together(desk, season, stream, acts) for stream in comparing}
        acts = sending(
            lambda unit: (
                comparisons[sets[unit]].others_of(unit) if sets[unit] in comparisons else {}
            )
        )
    return desk.record(acts)


@contextmanager
def _naming_unit_in_errors(unit: str) -> Iterator[None]:
    """Name the unit in errors that are about its card and not about one of its lines."""
    try:
        yield
    except Refused as refused:
        refused.tell(
            [
                fault
                if len(fault.path) > 1
                else fault._replace(
                    says=extend_message(fault.says, before=both(f"{unit}: ", f"{unit}:"))
                )
                for fault in refused.errors
            ]
        )
        raise


def _cards(desk: Desk, season: str) -> Sequence[Scorecard]:
    return desk.states(Scorecard, [CARD.format(season=season, unit=u) for u in cards_here(desk)])


def _record_on_each(
    desk: Desk,
    season: str,
    units: Sequence[str],
    name: str,
    decision: Callable[[Scorecard], Event],
) -> Receipt:
    """Record one decision on each card; without units, on all that wait for it."""
    desk.faults.once(units, field="units")
    cluster_units = with_cards_here(desk, units, "units")
    decisions = [
        (unit, of_part(decision, "units", index))
        for index, unit in enumerate(units)
        if unit in cluster_units
    ]
    if not units:
        cards = _cards(desk, season)
        decisions = [(c.code(2), decision) for c in cards if card_takes(name, c, desk.scope.rules)]
        if not decisions:
            raise none_waits(cards)
    acts = [Act(Scorecard, CARD.format(season=season, unit=u), decide) for u, decide in decisions]
    return desk.record(acts)


def none_waits(cards: Sequence[Scorecard]) -> WrongStage:
    """Return the error for when no scorecard is at a command's stage, with a count by stage."""
    names = {CardStage.AGREED: "đã thống nhất điểm"}  # true of any meeting, and of none
    stages = Counter(names.get(card.stage, card.stage.viet) for card in cards)
    summary = "; ".join(f"{n} phiếu ở bước «{stage}»" for stage, n in stages.items())
    return WrongStage(
        both(
            f"chưa có phiếu nào để làm việc này: {summary or 'cụm, khối chưa có đơn vị'}",
            "No scorecard is at the stage for this act.",
        ),
        under=clause_about("score.review"),
        field="units",
    )

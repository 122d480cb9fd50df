"""Figures (điểm): the points of a scorecard in each layer, the fold, and checks for decisions.

A criterion without points in a layer does not count as zero: the layer then has no total. The order
of events and the decisions are in `scorecard.py`.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Self

from ledger.aggregates.scorecard.events import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ExplanationGiven,
    ExplanationRequested,
    ReprimandApplied,
    ReprimandReversed,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
    ScorecardClosed,
    ScorecardReturned,
    ScoresAgreed,
    ScoreVerified,
    SelfScoreMissing,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.recomputation_events import LineRecomputed, RecomputationFlagged
from ledger.aggregates.scorecard.reprimand_references import Applied, Paper, Withdrawal
from ledger.aggregates.scorecard.stages import (
    LOCKED,
    OPEN_FOR_HEAD,
    TAKES,
    CardStage,
    Layer,
    act_towards,
    after_determination,
)
from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.refusals import Conflict, Refused, Unjustified, WrongStage
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet
from ledger.rulebook.formulas import Computed
from ledger.rulebook.leaf import Leaf, no_leaf
from ledger.rulebook.regulation import SHIPPED
from ledger.rulebook.scale import SHIPPED_SCALE, Rescaling, Scale, Summing
from ledger.rulebook.total_line import is_total_only

SELF_SCORE_FIRST = clause_about("score.self")
REVIEW = clause_about("score.review")
AGREEMENT = clause_about("score.agree")
COUNCIL = clause_about("score.council")
SCALE = clause_about("criteria.scale")
COLLECTIVE = clause_about("cluster.quorum")
REPRIMANDS = clause_about("reprimand.batch")

_SELF, _REVIEW, _AGREED, _ = Layer  # asked for so often that looking them up there is felt

Leaves = Mapping[str, Leaf]
Lines = Mapping[str, Decimal]

_BEGUN_BY: Mapping[CardStage, tuple[str, tuple[type[Event], ...]]] = {
    CardStage.EMPTY: ("đơn vị {} chưa gửi điểm tự chấm", ()),
    CardStage.MISSING: ("đơn vị {} đã được ghi nhận không gửi điểm tự chấm", (SelfScoreMissing,)),
    CardStage.SUBMITTED: (
        "đơn vị {} đã gửi điểm tự chấm và phiếu chưa mở rà soát",
        (SelfScoreSubmitted,),
    ),
    CardStage.RETURNED: (
        "phiếu của đơn vị {} đã được trả lại và đơn vị chưa gửi lại",
        (ScorecardReturned,),
    ),
    CardStage.REVIEW: (
        "phiếu của đơn vị {} đã mở rà soát và chưa hoàn thành rà soát",
        (ReviewOpened,),
    ),
    CardStage.REVIEWED: (
        "phiếu của đơn vị {} đã hoàn thành rà soát và chưa thống nhất tại họp trừ bị",
        (ReviewCompleted,),
    ),
    CardStage.AGREED: ("phiếu của đơn vị {} đã được thống nhất tại họp trừ bị", (ScoresAgreed,)),
    CardStage.VERIFIED: ("phiếu của đơn vị {} đã được thẩm định", (ScoreVerified,)),
    CardStage.CLOSED: ("phiếu của đơn vị {} đã đóng", (ScorecardClosed,)),
}
"""The words for each stage of a card, and the kinds of events that begin the stage."""
BEGIN_A_STAGE = frozenset(kind for _, kinds in _BEGUN_BY.values() for kind in kinds)
_WITHOUT_MEETING: Mapping[CardStage, str] = {
    CardStage.REVIEWED: "phiếu của đơn vị {} đã hoàn thành rà soát",
    CardStage.AGREED: "phiếu của đơn vị {} đã được thống nhất điểm",
}
"""The words after a conference's agreement, and under an office's own regulation."""


@dataclass(frozen=True, kw_only=True)
class Figures(State):
    """The points of a card, by criterion.

    `own` are those of the self-score, `moved` those set in the review, `settled` by the cluster's
    meeting, and `determined` by the council. `counting` is the part of `own` that still counts in
    the review: the criteria that the unit scores itself. If the unit sent nothing, `own` is empty
    and `counting` has the reviewer's first points. `early` is what the council determined before
    the cluster was done; the agreement starts from it, and a new self-score keeps it.

    For criteria with a formula, `entered` is the unit's result, `exact` the computed value as long
    as nobody has set other points, and `due` what a locked card would get now. `answered` gives for
    the withdrawal of a reprimand the event that answered it, both by position.
    """

    stage: CardStage = CardStage.EMPTY
    closed_from: CardStage | None = None
    submission: int = 0
    submitted_at: int = 0
    criteria: str = ""
    criteria_version: int = 0
    leaves: Leaves = field(default_factory=dict)
    rescaling: Rescaling | None = None
    scale: Scale = SHIPPED_SCALE
    entered_by: str | None = None
    own: Lines = field(default_factory=dict)
    counting: Lines = field(default_factory=dict)
    moved: Lines = field(default_factory=dict)
    settled: Lines = field(default_factory=dict)
    determined: Lines = field(default_factory=dict)
    early: Lines = field(default_factory=dict)
    reprimands: Mapping[Paper, Applied] = field(default_factory=dict)
    answered: Mapping[int, int] = field(default_factory=dict)
    requests: Mapping[int, str] = field(default_factory=dict)
    explanations: Mapping[int, str] = field(default_factory=dict)
    notified_at: int = 0
    figures_at: int = 0
    outcome: str | None = None
    entered: Mapping[str, str] = field(default_factory=dict)
    exact: Mapping[str, str] = field(default_factory=dict)
    due: Lines = field(default_factory=dict)

    # What the figures are

    @property
    def summing(self) -> Summing:
        """Return how the card's lines become its total."""
        return Summing(self.scale, self.rescaling, self.leaves)

    @property
    def is_total_only(self) -> bool:
        """Return whether the card has a total and no points by criterion."""
        return not self.own and is_total_only(self.leaves)

    @property
    def is_locked(self) -> bool:
        """Return whether the card was agreed or verified, even if it has been closed since."""
        return self.stage in LOCKED or self.closed_from in LOCKED

    def figures(self, layer: Layer) -> dict[str, Decimal]:
        """Return the known points of a layer, at any stage of the card.

        Each layer starts with the points of the layer before it. The review starts with the
        self-score, but only for the criteria that the unit scores itself.
        """
        first, *over = self._set_in(layer)
        figures = dict(first)
        for known in over:
            figures.update(known)
        return figures

    def figure(self, criterion: str, layer: Layer) -> Decimal | None:
        """Return the points of a criterion in a layer; None if it has none."""
        for known in reversed(self._set_in(layer)):
            if criterion in known:
                return known[criterion]
        return None

    def _set_in(self, layer: Layer) -> tuple[Lines, ...]:
        """Return the points that make up a layer; later ones replace earlier ones."""
        if layer is _AGREED:
            return self.counting, self.moved, self.early, self.settled
        if layer is _REVIEW:
            return self.counting, self.moved
        if layer is _SELF:
            return (self.own,)
        return self.counting, self.moved, self.settled, self.determined

    def sum(self, layer: Layer) -> tuple[Decimal | None, tuple[str, ...]]:
        """Return a layer's total, or None and the criteria that have no points yet.

        The total is rescaled if the criteria set says so. A card whose self-score was entered in
        error has no total.
        """
        return self._sum(self.figures(layer))

    def _sum(self, known: Lines) -> tuple[Decimal | None, tuple[str, ...]]:
        lacking: tuple[str, ...] = ()
        if not self.leaves.keys() <= known.keys():
            lacking = tuple(c for c in self.leaves if c not in known)
        if lacking or not self.leaves:
            return None, lacking
        if len(known) > len(self.leaves):
            known = {c: known[c] for c in self.leaves}
        return self.summing.total(known), ()

    def applied(self, places: Iterable[Paper]) -> Applied | None:
        """Return where a reprimand document, found at these places, first changed this card."""
        found = [self.reprimands[place] for place in places if place in self.reprimands]
        return min(found, default=None)

    # Parts of decisions

    def stands(self, stage: CardStage | None = None) -> str:
        """Return in Vietnamese whose card this is, its stage, and the event that began the stage.

        `stage`: an earlier stage to speak of instead.
        """
        says, kinds = _BEGUN_BY[stage or self.stage]
        begun = next((r for r in reversed(self.past) if isinstance(r.facts, kinds)), None)
        at_conference = begun and isinstance(e := begun.facts, ScoresAgreed) and e.at_conference
        if at_conference or (begun and begun.regulation not in {None, *SHIPPED}):
            says = _WITHOUT_MEETING.get(stage or self.stage, says)
        return says.format(self.code(2)) + (f" (sự kiện số {begun.position})" if begun else "")

    def _unapplied(self, printed: str, places: Iterable[Paper], field: str | None = None) -> None:
        """Refuse a reprimand document that has changed this card before, from whatever batch."""
        if first := self.applied(places):
            raise Refused(
                f"văn bản {printed} đã được áp dụng vào phiếu này tại sự kiện số {first.position}",
                under=REPRIMANDS,
                field=field,
                code="duplicate",
            )

    def _unanswered(self, withdrawal: Withdrawal, field: str | None = None) -> Applied:
        """Return what a withdrawn document changed here; Refused: nothing, or it was answered."""
        if (applied := self.applied(withdrawal.places)) is None:
            raise Refused(
                f"văn bản bị thu hồi tại sự kiện số {withdrawal.position} chưa trừ điểm của phiếu "
                "này, nên không có điểm để trả lại",
                under=REPRIMANDS,
                field=field,
            )
        answers = [self.answered[p] for p in withdrawal.positions if p in self.answered]
        if answers:
            raise Refused(
                f"thu hồi tại sự kiện số {withdrawal.position} đã được xử lý tại sự kiện số "
                f"{min(answers)}",
                under=REPRIMANDS,
                field=field,
            )
        return applied

    def _under_review(self, act: str) -> None:
        if self.stage in LOCKED:
            raise WrongStage(f"{self.stands()}; chỉ Hội đồng còn {act} được", under=AGREEMENT)
        if self.stage is CardStage.CLOSED:
            raise WrongStage(f"{self.stands()}; không {act} được nữa", under=AGREEMENT)
        if self.stage not in OPEN_FOR_HEAD:
            raise WrongStage(
                f"chưa {act} được: {self.stands()}",
                under=SELF_SCORE_FIRST,
                first_act=act_towards(self.stage, OPEN_FOR_HEAD),
            )

    def _as_seen(self, criterion: str, seen: Decimal | None) -> None:
        """Refuse a change whose author saw neither the cluster's points nor the council's."""
        if seen is None or seen != self.determined.get(criterion):
            same(criterion, self.figure(criterion, _AGREED), seen)

    def _leaf(self, criterion: str) -> Leaf:
        return leaf_of(self.leaves, criterion, "criterion")

    def _with(
        self, criterion: str, points: Decimal, layer: Layer, beside: Lines | None = None
    ) -> Decimal | None:
        """Return the layer's total with new points for a criterion, and for those in `beside`."""
        known = self.figures(layer)
        if beside:
            known.update(beside)
        known[criterion] = points
        return self._sum(known)[0]

    def _known(self, criterion: str, entered: str | None, how: Computed | None) -> Self:
        """Return the card knowing whether the points of a criterion are computed or set by hand."""
        known = criterion in self.exact
        exact = self.exact
        if known:
            exact = {c: value for c, value in exact.items() if c != criterion}
        if how is None or entered is None:
            return self.but(exact=exact) if known else self
        return self.but(
            exact={**exact, criterion: how.unrounded},
            entered={**self.entered, criterion: entered},
        )

    def _moved(self, criterion: str, points: Decimal, *, settled: bool) -> Self:
        if settled:
            return self.but(settled={**self.settled, criterion: points})
        return self.but(moved={**self.moved, criterion: points})

    def takes(self, criterion: str) -> bool:
        """Tell whether a recomputation counts: the card is open, and nobody has set other points.

        This can change later: if an earlier event is declared entered in error, the points may be
        set by hand again, or the card locked again.
        """
        return criterion in self.exact and self.stage in TAKES

    def _recomputed(self, criterion: str, points: Decimal) -> Self:
        if self.stage is not CardStage.SUBMITTED:
            return self._moved(criterion, points, settled=False)
        counts = criterion in self.counting
        return self.but(
            own={**self.own, criterion: points} if self.own else {},
            counting={**self.counting, criterion: points} if counts else self.counting,
        )

    # The fold

    def after(  # noqa: C901, PLR0911, PLR0912 — one case per event
        self, recorded: AnyRecorded
    ) -> Self:
        """Return the card after one more event."""
        at = recorded.position
        match recorded.facts:
            case CriterionAdjusted() as e:
                c, points = e.criterion, e.after
                card = self._known(c, e.measured, e.computed)
                if e.layer == "AGREED":
                    return card.but(settled={**self.settled, c: points}, figures_at=at)
                return card.but(moved={**self.moved, c: points}, figures_at=at)
            case CriterionScored(criterion=c, after=points) as e:
                card = self._known(c, e.measured, e.computed)
                return card.but(moved={**self.moved, c: points}, figures_at=at)
            case SelfScoreSubmitted() as e:
                summing = e.summing()
                early = {c: points for c, points in self.early.items() if c in summing.leaves}
                return self.but(
                    stage=CardStage.SUBMITTED,
                    submission=e.submission,
                    submitted_at=at,
                    figures_at=at,
                    criteria=e.criteria,
                    criteria_version=e.criteria_version,
                    rescaling=e.rescaling,
                    scale=summing.scale,
                    entered_by=e.entered_by,
                    leaves=summing.leaves,
                    own={} if e.unsent else {line.criterion: line.points for line in e.lines},
                    counting={
                        line.criterion: line.points for line in e.lines if line.scored_by == "SELF"
                    },
                    # What was moved before was moved on figures that no longer stand: a review
                    # opened by error, say, and declared so.
                    moved={},
                    settled={},
                    determined=early,
                    early=early,
                    reprimands={
                        paper: applied
                        for paper, applied in self.reprimands.items()
                        if early.keys() & applied.criteria
                    },
                    answered=self.answered if early else {},
                    outcome=None,
                    entered={
                        line.criterion: line.key or line.measured or ""
                        for line in e.lines
                        if line.computed
                    },
                    exact={
                        line.criterion: line.computed.unrounded for line in e.lines if line.computed
                    },
                    due={},
                )
            case SelfScoreMissing():
                return self.but(stage=CardStage.MISSING)
            case ScorecardReturned():
                return self.but(stage=CardStage.RETURNED)
            case ReviewOpened():
                return self.but(stage=CardStage.REVIEW)
            case LineRecomputed(criterion=c, after=points) as e if self.takes(c):
                card = self._recomputed(c, points)
                exact = {**self.exact, c: e.computed.unrounded}
                due = {other: points for other, points in self.due.items() if other != c}
                return card.but(exact=exact, due=due, figures_at=at)
            case RecomputationFlagged(criterion=c, computed=how):
                return self.but(due={**self.due, c: how.points})
            case ReprimandApplied(criterion=c, after=points) as e:
                card = self._moved(c, points, settled=c in self.settled)
                return card.but(
                    exact=self._known(c, None, None).exact,
                    reprimands={
                        **self.reprimands,
                        (e.reprimand, e.reprimand_code): Applied(at, (c,)),
                    },
                    figures_at=at,
                )
            case ReprimandReversed(criterion=c, after=points) as e:
                card = self._moved(c, points, settled=c in self.settled)
                by_hand = points != e.before
                return card.but(
                    exact=self._known(c, None, None).exact if by_hand else self.exact,
                    answered={**self.answered, e.withdrawal: at},
                    figures_at=at,
                )
            case ReviewCompleted():
                return self.but(stage=CardStage.REVIEWED)
            case ResultNotified(told=figures_at):
                return self.but(notified_at=figures_at)
            case ExplanationRequested(criterion=c):
                return self.but(requests={**self.requests, at: c})
            case ExplanationGiven(criterion=c):
                return self.but(explanations={**self.explanations, at: c})
            case ScoresAgreed():
                return self.but(stage=CardStage.AGREED)
            case ScoreVerified():
                return self.but(stage=CardStage.VERIFIED)
            case CouncilScoreDetermined() as e:
                now = {f.criterion: f.after for f in e.lines}
                cited = {(r.batch, r.code): Applied(at, tuple(now)) for r in e.reprimands}
                if e.early:
                    settled = {c: now.get(c, points) for c, points in self.settled.items()}
                    card = self.but(early={**self.early, **now}, settled=settled)
                else:
                    stage = after_determination(self.stage, self.closed_from, verifies=e.verifies)
                    card = self.but(stage=stage, closed_from=None)
                return card.but(
                    determined={**self.determined, **now},
                    reprimands={**self.reprimands, **cited},
                    answered={**self.answered, **dict.fromkeys(e.relies_on, at)},
                    figures_at=at,
                    due={c: points for c, points in self.due.items() if c not in now},
                )
            case ScorecardClosed(outcome=outcome):
                closed_from = self.stage
                return self.but(stage=CardStage.CLOSED, closed_from=closed_from, outcome=outcome)
            case _:
                return self


def leaf_of(leaves: Leaves, criterion: str, field: str | None = None) -> Leaf:
    """Return the leaf of a criterion; Refused: it does not exist, or is a heading of others."""
    if criterion not in leaves:
        raise Refused(
            no_leaf(criterion, leaves),
            under=SCALE,
            field=field,
            code="unknown",
            expected=(*leaves,),
        )
    return leaves[criterion]


def must(reason: str | None, says: str, under: str) -> None:
    """Refuse an act without its required reason."""
    if not reason:
        raise Unjustified(says, under=under, field="reason")


def same(criterion: str, standing: Decimal | None, seen: Decimal | None) -> None:
    """Refuse an act if the points are not those that its author saw, or if it names none."""
    if seen is None and standing is not None:
        raise Refused(
            f"phải ghi điểm đã xem của tiêu chí {criterion}; điểm đang có là {viet(standing)}",
            under=REVIEW,
            field="seen",
            standing=str(standing),
        )
    if standing != seen:
        raise Conflict(
            f"tiêu chí {criterion} nay là {viet(standing)} điểm, "
            f"không còn là {viet(seen)} như người quyết định đã thấy",
            under=REVIEW,
            field="seen",
            standing="" if standing is None else str(standing),
        )

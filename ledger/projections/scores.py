"""Read model of points: each unit's points in each layer and on each criterion.

`score_line` has a row for each criterion with points, `score` one for each scorecard with its
totals. A layer is None until the card has reached it, and where a figure is missing. Units are
ranked by `whole_sum`: the sum of `whole_layer`, the last complete layer, before it is limited to
the scale. A criterion that the card no longer has keeps an empty row, so that clients of the feed
learn of its removal. `scale` is the card's points in all; `zero` says that a criterion other than
bonus or deduction has no points in the layer that stands; it is None where a card has only a total.
"""

from collections.abc import Callable, Mapping
from decimal import Decimal
from typing import Any, ClassVar

from ledger.aggregates.scorecard import (
    TAKES,
    CardStage,
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    LineRecomputed,
    ReprimandApplied,
    ReprimandReversed,
    ReviewCompleted,
    ReviewOpened,
    ScorecardClosed,
    ScorecardReturned,
    ScoresAgreed,
    ScoreVerified,
    SelfScoreMissing,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.scorecard.stages import after_determination
from ledger.kernel.events import AnyRecorded, Event
from ledger.projections.projection import Projection, RowBuilder, Rows, Table
from ledger.rulebook.leaf import OUTSIDE_BASE
from ledger.rulebook.scale import NOTHING as _NO_POINTS
from ledger.rulebook.scale import Summing
from ledger.rulebook.total_line import is_total_only

SCORE_LINE = Table(
    "score_line",
    (
        ("season", "text"),
        ("unit", "text"),
        ("criterion", "text"),
        ("ordinal", "int4"),
        ("type", "text"),
        ("max", "numeric(6,2)"),
        ("scored_by", "text"),
        ("self", "numeric(6,2)"),
        ("review", "numeric(6,2)"),
        ("agreed", "numeric(6,2)"),
        ("council", "numeric(6,2)"),
        ("position", "int8"),
    ),
    key=3,
)
SCORE = Table(
    "score",
    (
        ("season", "text"),
        ("unit", "text"),
        ("stage", "text"),
        ("self", "numeric(6,2)"),
        ("review", "numeric(6,2)"),
        ("agreed", "numeric(6,2)"),
        ("council", "numeric(6,2)"),
        ("figure", "numeric(6,2)"),
        ("layer", "text"),
        ("lacking", "int4"),
        ("whole_layer", "text"),
        ("whole_sum", "numeric(9,2)"),
        ("scale", "numeric(6,2)"),
        ("zero", "bool"),
        ("rests_on", "int8"),
        ("position", "int8"),
    ),
    key=2,
)

_NOTHING = (None,) * (len(SCORE_LINE.columns) - SCORE_LINE.key - 1)
_ORDINAL, _TYPE, _MAX, _BY, _SELF, _REVIEW, _AGREED, _COUNCIL, _AT = range(9)
FIGURE = 5
"""Where in a row of `score`, after its key, the figure that stands is; its layer follows.

Its last two are the event that the figures rest on and the one that moved the row: they differ when
the latter declared something entered in error."""
_LAYERS = ("SELF", "REVIEW", "AGREED", "COUNCIL")
_TO_REVIEW, _TO_AGREED, _TO_COUNCIL = 2, 3, 4
_REACHED = {
    CardStage.SUBMITTED: 1,
    CardStage.RETURNED: 1,
    CardStage.REVIEW: 2,
    CardStage.REVIEWED: 2,
    CardStage.AGREED: 3,
    CardStage.VERIFIED: 4,
}


class CardDraft(RowBuilder):
    """A scorecard's lines and totals; `gone` are the lines it once had.

    `unsent` has the reviewer's first points for a unit that sent no self-score.
    """

    tables: ClassVar[tuple[Table, ...]] = (SCORE_LINE, SCORE)

    def __init__(self, stream: str) -> None:
        """Start without a card."""
        super().__init__(stream)
        _, self.season, self.unit = self.path
        self.lines: Rows = {}
        self.gone: Rows = {}
        self.reached = 0
        self.stage = CardStage.EMPTY
        self.closed_from: CardStage | None = None
        self.moved: dict[str, Decimal] = {}
        self.settled: dict[str, Decimal] = {}
        self.determined: dict[str, Decimal] = {}
        self._set = {"REVIEW": self.moved, "AGREED": self.settled, "COUNCIL": self.determined}
        self.computed: set[str] = set()
        self.unsent: dict[str, Decimal] = {}
        self.summing = Summing()
        self.at = 0

    def submitted(self, recorded: AnyRecorded, e: SelfScoreSubmitted) -> None:
        """Lay out the lines."""
        for key in self.lines:
            self.gone[key] = [*_NOTHING, recorded.position]
        self.lines.clear()
        for before in (self.moved, self.settled, self.determined):
            before.clear()
        self.summing = e.totalling()
        self.computed = {line.criterion for line in e.lines if line.computed is not None}
        self.unsent = {line.criterion: line.points for line in e.lines} if e.unsent else {}
        for ordinal, line in enumerate(e.lines):
            key = self.season, self.unit, line.criterion
            self.gone.pop(key, None)
            own = None if e.unsent else line.points
            self.lines[key] = [
                ordinal, line.type, line.max, line.scored_by, own, None, None, None,
                recorded.position,
            ]  # fmt: skip
        self._enter(CardStage.SUBMITTED, recorded)

    def entered(self, recorded: AnyRecorded, e: Event) -> None:
        """Enter the stage that an event begins."""
        self._enter(_STAGES[type(e)], recorded)

    def set_lines(self, recorded: AnyRecorded, e: Event) -> None:
        """Set lines in the layers that the event names."""
        for layer, criterion, before, after, computed in lines_set(e, self.settled):
            self._set[layer][criterion] = after
            if computed is not None:
                self.computed.add(criterion)
            elif layer != "COUNCIL" and (before != after or type(e) is not ReprimandReversed):
                self.computed.discard(criterion)  # from now on the points are somebody's own
            self._touch(criterion, recorded.position)

    def recomputed(self, recorded: AnyRecorded, e: LineRecomputed) -> None:
        """Move one line that is scored against the leader: the unit's own until the review.

        Not one that somebody set by hand, nor one of a locked card: see `Figures.takes`.
        """
        if e.criterion not in self.computed or self.stage not in TAKES:
            return
        if self.stage is not CardStage.SUBMITTED:
            self.moved[e.criterion] = e.after
        elif self.unsent:
            self.unsent[e.criterion] = e.after
        elif (row := self.lines.get((self.season, self.unit, e.criterion))) is not None:
            row[_SELF] = e.after
        self._touch(e.criterion, recorded.position)

    def council(self, recorded: AnyRecorded, e: CouncilScoreDetermined) -> None:
        """Set lines by the council's decision, which begins its layer but verifies nothing."""
        self.set_lines(recorded, e)
        stage = after_determination(self.stage, self.closed_from, verifies=e.verifies)
        self._enter(stage, recorded, _TO_COUNCIL)

    folds: ClassVar[Mapping[type, Callable[[Any, AnyRecorded, Any], None]]] = {
        SelfScoreSubmitted: submitted,
        SelfScoreMissing: entered,
        ScorecardReturned: entered,
        ReviewOpened: entered,
        ReviewCompleted: entered,
        CriterionScored: set_lines,
        CriterionAdjusted: set_lines,
        LineRecomputed: recomputed,
        ReprimandApplied: set_lines,
        ReprimandReversed: set_lines,
        ScoresAgreed: entered,
        ScoreVerified: entered,
        CouncilScoreDetermined: council,
        ScorecardClosed: entered,
    }

    def _enter(self, stage: CardStage, recorded: AnyRecorded, layers: int = 0) -> None:
        if stage is CardStage.CLOSED:
            self.closed_from = self.stage
        self.stage = stage
        self.at = recorded.position
        reached = layers or _REACHED.get(stage, self.reached)
        if reached != self.reached:
            self.reached = reached
            for row in self.lines.values():
                row[_AT] = recorded.position

    def _touch(self, criterion: str, position: int) -> None:
        self.at = position
        row = self.lines.get((self.season, self.unit, criterion))
        if row is not None:
            row[_AT] = position

    def succeed(self, before: RowBuilder, position: int) -> None:
        """Keep empty rows for lines that the card no longer has; feeds report them as removed."""
        key = self.season, self.unit
        if key in before.rows["score"] and key not in self.rows["score"]:
            self.rows["score"][key] = []
        for line in before.rows["score_line"]:
            if line not in self.lines:
                self.gone.setdefault(line, [*_NOTHING, position])
        self.finish()
        super().succeed(before, position)

    def finish(self) -> None:
        """Fill in the layers reached, and the totals; `rests_on` is the last event that counts."""
        self.rows["score_line"] = {**self.lines, **self.gone} if self.gone else self.lines
        key = self.season, self.unit
        known = self.rows["score"].get(key)
        if self.at == 0 and known is None:
            return
        self.fill()
        sums, lacking, whole = self.totals()
        scale = self.summing.scale.total if self.lines else None
        row = [
            self.stage.value, *sums, *self.standing(sums), lacking, *whole, scale, self.has_zero(),
            self.at,
        ]  # fmt: skip
        moved = known[-1] if known and known[:-1] == row else self.at
        self.rows["score"][key] = [*row, moved]

    def fill(self) -> None:
        """Fill in the layers of each line that the card has reached."""
        reviewed, agreed_on, decided = (
            self.reached >= layer for layer in (_TO_REVIEW, _TO_AGREED, _TO_COUNCIL)
        )
        for (_, _, criterion), row in self.lines.items():
            own = self.unsent.get(criterion, row[_SELF]) if row[_BY] == "SELF" else None
            review = self.moved.get(criterion, own)
            agreed = self.settled.get(criterion, review)
            row[_REVIEW] = review if reviewed else None
            row[_AGREED] = agreed if agreed_on else None
            row[_COUNCIL] = self.determined.get(criterion, agreed) if decided else None

    def totals(self) -> tuple[list[Decimal | None], int, tuple[str | None, Decimal | None]]:
        """Return each layer's total, how many lines the last lacks, and the last whole layer.

        A total is None where the layer is not reached or lacks a line. The last whole layer comes
        with its sum before it is cut to the scale.
        """
        totals: list[Decimal | None] = [None] * len(_LAYERS)
        lacking = 0
        whole: tuple[str | None, Decimal | None] = (None, None)
        for n, layer in enumerate(_LAYERS[: self.reached]):
            figures = [row[_SELF + n] for row in self.lines.values()]
            lacking = len([f for f in figures if f is None])  # `count` would ask each if it equals
            if figures and not lacking:
                summed = self._sum(figures)
                totals[n] = self.summing.scale.cut(summed)
                whole = layer, summed
        return totals, lacking, whole

    def _sum(self, figures: list[Decimal]) -> Decimal:
        if self.summing.is_plain:
            return sum(figures, _NO_POINTS)
        return self.summing.uncut(dict(zip(self.summing.leaves, figures, strict=True)))

    def latest(self) -> dict[str, Decimal]:
        """Return by criterion the points of the last layer that has some, once it is finished."""
        return {
            criterion: points
            for (_, _, criterion), row in self.lines.items()
            for points in row[_SELF:_AT]
            if points is not None
        }

    def has_zero(self) -> bool | None:
        """Tell whether a criterion, bonus and deductions aside, has 0 in the layer that stands."""
        at = _SELF + max(self.reached - 1, 0)
        without_points = [row for row in self.lines.values() if not row[at]]
        if is_total_only(self.unsent) and not without_points:
            return None
        return any(row[at] is not None and row[_TYPE] not in OUTSIDE_BASE for row in without_points)

    def standing(self, sums: list[Decimal | None]) -> tuple[Decimal | None, str | None]:
        """Return the card's current total and its layer."""
        last = self.reached - 1
        return (sums[last], _LAYERS[last]) if self.reached else (None, None)


_STAGES: dict[type[Any], CardStage] = {
    SelfScoreMissing: CardStage.MISSING,
    ScorecardReturned: CardStage.RETURNED,
    ReviewOpened: CardStage.REVIEW,
    ReviewCompleted: CardStage.REVIEWED,
    ScoresAgreed: CardStage.AGREED,
    ScoreVerified: CardStage.VERIFIED,
    ScorecardClosed: CardStage.CLOSED,
}

SCORES = Projection("scores", (SCORE_LINE, SCORE), {"scorecard": CardDraft})

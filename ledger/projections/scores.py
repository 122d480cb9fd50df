"""Read model of points: each unit's points in each layer and on each criterion.

`score_line` has a row for each criterion with points, `score` one for each scorecard with its
totals. A layer is None until the card has reached it, and where a figure is missing; an early
decision begins the council's layer while lower ones are still None. Units are
ranked by `whole_sum`: the sum of `whole_layer`, the last complete layer, before it is limited to
the scale. A criterion that the card no longer has keeps an empty row, so that clients of the feed
learn of its removal. `scale` is the card's points in all; `zero` says that a criterion other than
bonus or deduction has no points in the layer that stands; it is None where a card has only a total.
"""

from decimal import Decimal
from typing import ClassVar

from ledger.aggregates.scorecard import CardStage, CouncilScoreDetermined, Layer, SelfScoreSubmitted
from ledger.aggregates.scorecard.figures import BEGIN_A_STAGE, Figures
from ledger.kernel.events import AnyRecorded
from ledger.projections.projection import Projection, RowBuilder, Table
from ledger.rulebook.leaf import OUTSIDE_BASE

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
_LAYERS = (*Layer,)
_REACHED = {
    CardStage.SUBMITTED: 1,
    CardStage.RETURNED: 1,
    CardStage.REVIEW: 2,
    CardStage.REVIEWED: 2,
    CardStage.AGREED: 3,
    CardStage.VERIFIED: 4,
}


class CardDraft(RowBuilder):
    """The rows of a card. Its points come from the aggregate's own fold, `Figures.after`.

    `changed` has the last event of each line that the card has or once had, `at` that of the card.
    """

    tables: ClassVar[tuple[Table, ...]] = (SCORE_LINE, SCORE)

    def __init__(self, stream: str) -> None:
        """Start without a card."""
        super().__init__(stream)
        _, self.season, self.unit = self.path
        self.card = Figures(stream=stream)
        self.changed: dict[str, int] = {}
        self.reached = self.at = 0

    def fold(self, recorded: AnyRecorded) -> None:
        """Fold an event into the card, and note which lines it changes."""
        e, at, before, reached = recorded.facts, recorded.position, self.card, self.reached
        self.card = card = before.after(recorded)
        if type(e) is CouncilScoreDetermined:  # it begins its layer, though it verifies nothing
            self.reached = reached if e.early else len(_LAYERS)
            lines = [line.criterion for line in e.lines]
        elif type(e) in BEGIN_A_STAGE:
            self.reached = _REACHED.get(card.stage, reached)
            lines = [*before.leaves, *card.leaves] if type(e) is SelfScoreSubmitted else []
        elif card.figures_at == at:
            lines = [e.criterion]
        else:
            return
        self.at = at
        if type(e) is not SelfScoreSubmitted:
            has_same_layers = (self.reached, bool(card.early)) == (reached, bool(before.early))
            lines = [*card.leaves.keys() & (lines if has_same_layers else card.leaves)]
        self.changed |= dict.fromkeys(lines, at)

    def succeed(self, before: RowBuilder, position: int) -> None:
        """Keep empty rows for lines that the card no longer has; feeds report them as removed."""
        key = self.season, self.unit
        if key in before.rows["score"] and key not in self.rows["score"]:
            self.rows["score"][key] = []
        self.changed = {c: position for _, _, c in before.rows["score_line"]} | self.changed
        self.finish()
        super().succeed(before, position)
        self.changed = {c: row[-1] for (_, _, c), row in self.rows["score_line"].items()}

    def finish(self) -> None:
        """Write the rows; `rests_on` is the last event that counts."""
        card, key, changed = self.card, (self.season, self.unit), self.changed
        layers = {layer: card.figures(layer) for layer in _LAYERS[: self.reached]}
        if card.early and card.leaves:
            layers[Layer.COUNCIL] = card.figures(Layer.COUNCIL)
        columns = (map(layers.get(layer, {}).get, card.leaves) for layer in _LAYERS)
        self.rows["score_line"] = {
            (*key, c): [n, leaf.type, leaf.max, leaf.scored_by, *points, changed[c]]
            for n, ((c, leaf), *points) in enumerate(
                zip(card.leaves.items(), *columns, strict=True)
            )
        } | {(*key, c): [*_NOTHING, at] for c, at in changed.items() if c not in card.leaves}
        known = self.rows["score"].get(key)
        if self.at or known is not None:
            row = [card.stage.value, *self._totals(layers), self._has_zero(layers), self.at]
            self.rows["score"][key] = [*row, known[-1] if known and known[:-1] == row else self.at]

    def _totals(self, layers: dict[Layer, dict[str, Decimal]]) -> list[object]:
        """Return the columns from `self` to `scale`. A layer that lacks a line has no total."""
        leaves, summing = self.card.leaves, self.card.summing
        totals: dict[Layer, Decimal | None] = dict.fromkeys(_LAYERS)
        lacking, whole = 0, list[object]((None, None))
        for layer, figures in layers.items():
            if not (lacking := len(leaves.keys() - figures.keys())) and leaves:
                summed = summing.uncut({c: figures[c] for c in leaves})
                totals[layer], whole = summing.scale.cut(summed), [layer.value, summed]
        last = next(reversed(layers), None)
        standing = (totals[last], last.value) if last else (None, None)
        scale = summing.scale.total if leaves else None
        return [*totals.values(), *standing, lacking, *whole, scale]

    def _has_zero(self, layers: dict[Layer, dict[str, Decimal]]) -> bool | None:
        """Tell whether a criterion, bonus and deductions aside, has 0 in the layer that stands."""
        leaves, figures = self.card.leaves, [*layers.values()][-1] if layers else {}
        without_points = [c for c in leaves if c not in figures or not figures[c]]
        if self.card.is_total_only and not without_points:
            return None
        return any(c in figures and leaves[c].type not in OUTSIDE_BASE for c in without_points)

    def latest(self) -> dict[str, Decimal]:
        """Return by criterion the points of the last layer that has some, once it is finished."""
        return {
            criterion: points
            for (_, _, criterion), row in self.rows["score_line"].items()
            for points in row[-1 - len(_LAYERS) : -1]
            if points is not None
        }


SCORES = Projection("scores", (SCORE_LINE, SCORE), {"scorecard": CardDraft})

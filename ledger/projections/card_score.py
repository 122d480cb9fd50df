"""The totals of a scorecard, by which its unit is ranked."""

from collections.abc import Iterable, Mapping, Sequence
from decimal import Decimal
from typing import Any, NamedTuple

from ledger.aggregates.scorecard import Scorecard
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import total
from ledger.projections.projection import in_memory
from ledger.projections.scores import SCORE, CardDraft
from ledger.rulebook.regulation import Regulation

LAYER_FIELDS = {"SELF": "own", "REVIEW": "review", "AGREED": "agreed", "COUNCIL": "council"}
"""The field of a score or an answer that holds a layer's points, by the code of the layer."""


class Score(NamedTuple):
    """A card's totals, and the last layer that lacks no figure with the sum of its lines."""

    stage: str
    own: Decimal | None
    review: Decimal | None
    agreed: Decimal | None
    council: Decimal | None
    lacking: int
    whole_layer: str | None
    whole_sum: Decimal | None
    position: int | None
    scale: Decimal | None = None
    """The card's points in all."""

    @property
    def figure(self) -> Decimal | None:
        """Return the total of the last complete layer."""
        if self.whole_sum is None or self.whole_layer is None:
            return None
        if self.scale is None:  # on the shipped scale
            return total([self.whole_sum])
        found: Decimal = getattr(self, LAYER_FIELDS[self.whole_layer])
        return found

    @property
    def uncut(self) -> Decimal | None:
        """Return the sum of the lines if the total was limited to the scale; else None."""
        return None if self.whole_sum == self.figure else self.whole_sum

    def ranks_by(self, rules: Regulation) -> Decimal | None:
        """Return the points by which a regulation ranks the unit; None: no layer is complete."""
        return self.figure if rules.scale.ranked == "CAPPED" else self.whole_sum


Scores = Mapping[str, Score]
NO_SCORE = Score("EMPTY", None, None, None, None, 0, None, None, None)


@reckoned
def unit_scores(read: Reckoning, season: str, units: tuple[str, ...]) -> Scores:
    """Return the scores of those units that have a card in a season."""
    return scores_of(read.histories([Scorecard.stream_id(season, unit) for unit in units]).items())


def scores_of(histories: Iterable[tuple[str, Sequence[AnyRecorded]]]) -> dict[str, Score]:
    """Return the scores of each card that these histories give, by unit."""
    return {
        unit: score_in(row)
        for stream, history in histories
        for (_, unit), row in in_memory(CardDraft, stream, history)["score"].items()
    }


def score_in(row: Sequence[Any]) -> Score:
    """Return the scores in a row of the read model, without its key."""
    card = SCORE.by_name(row)
    return Score(*(card["self" if name == "own" else name] for name in Score._fields))

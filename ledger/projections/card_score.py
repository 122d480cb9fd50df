"""The totals of a scorecard, by which its unit is ranked.

A "layer" is the points at one stage of scoring: self-score (`own`), review, agreed, or council.
"""

from collections.abc import Iterable, Mapping, Sequence
from decimal import Decimal
from typing import Any, NamedTuple

from ledger.aggregates.scorecard import Scorecard
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded
from ledger.projections.projection import rows_in_memory
from ledger.projections.scores import SCORE, CardDraft
from ledger.rulebook.regulation import Regulation

LAYER_FIELDS = {"SELF": "own", "REVIEW": "review", "AGREED": "agreed", "COUNCIL": "council"}
"""For each layer code, the field of a `Score` or query result that holds the layer's points."""


class Score(NamedTuple):
    """The total that counts for a unit (`figure`), and its total in each complete layer.

    `layer` is the latest layer; None if there is no total. `lacking` is the number of criteria that
    still count with their self-score, so the total is then provisional. `whole_sum` is the uncapped
    total, and `position` that of the scorecard's last change.
    """

    stage: str
    own: Decimal | None
    review: Decimal | None
    agreed: Decimal | None
    council: Decimal | None
    figure: Decimal | None
    layer: str | None
    lacking: int
    whole_sum: Decimal | None
    position: int | None
    scale: Decimal | None = None
    """The scorecard's maximum total. None means the default scale."""

    @property
    def uncut(self) -> Decimal | None:
        """Return the raw sum of the criteria's points if the total differs from it, else None.

        They differ when the total was limited to the scorecard's scale.
        """
        return None if self.whole_sum == self.figure else self.whole_sum

    def ranks_by(self, rules: Regulation) -> Decimal | None:
        """Return the points to rank the unit by: the capped total or the raw sum, as `rules` say.

        Returns None if there is no total.
        """
        return self.figure if rules.scale.ranked == "CAPPED" else self.whole_sum


Scores = Mapping[str, Score]
NO_SCORE = Score("EMPTY", None, None, None, None, None, None, 0, None, None)


@reckoned
def unit_scores(reckoning: Reckoning, season: str, units: tuple[str, ...]) -> Scores:
    """Return the season's scorecard totals by unit, omitting units that have no scorecard."""
    return scores_from_histories(
        reckoning.histories([Scorecard.stream_id(season, unit) for unit in units]).items()
    )


def scores_from_histories(
    histories: Iterable[tuple[str, Sequence[AnyRecorded]]],
) -> dict[str, Score]:
    """Fold (stream id, events) pairs of scorecards into their totals, keyed by unit code."""
    return {
        unit: score_from_row(row)
        for stream, history in histories
        for (_, unit), row in rows_in_memory(CardDraft, stream, history)["score"].items()
    }


def score_from_row(row: Sequence[Any]) -> Score:
    """Convert a row of the `score` table, without its key columns, to a `Score`."""
    card = SCORE.by_name(row)
    if card["figure"] is None:
        card["layer"] = None
    return Score(*(card["self" if name == "own" else name] for name in Score._fields))

"""Query: the scorecards of several units, each with what changed its points since self-scoring.

A scorecard ("card") has layers of points: the unit's self-score, the cluster's review, the agreed
points and the council's. It is rescaled if some criteria do not apply to its unit.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from ledger.aggregates.scorecard.statement import statement
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import EventTold, Moment, version_view
from ledger.questions.scoring.explanation import restated_criterion
from ledger.questions.scoring.scorecard import ScorecardTold, load_cards, scorecard_view
from ledger.rulebook.scale import Rescaling, TotalCalculator


@dataclass(frozen=True, kw_only=True)
class PointsChange:
    """A criterion's points before and after an event, and the layer in which it set them."""

    criterion: str
    layer: str
    before: Points | None
    after: Points
    event: EventTold
    restates: str | None = None
    """If this only keeps a group's stated subtotal: the criterion whose change it offsets."""


class CardResult(NamedTuple):
    """A card, how it is rescaled if it is, and its changes in the order they were recorded."""

    card: ScorecardTold
    rescaling: Rescaling | None
    changes: tuple[PointsChange, ...]
    summing: TotalCalculator = TotalCalculator()


def card_results(
    ledger: Ledger,
    season: str,
    units: Sequence[str],
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> dict[str, CardResult]:
    """Return the cards of those units that had one by then, by unit."""
    readings = load_cards(ledger, season, units, as_of, valid_on)
    return {
        unit: CardResult(
            scorecard_view(reading, season, unit, valid_on),
            reading.rescaling,
            _changes(FactVersions(reading.history, ledger.journal)),
            reading.summing,
        )
        for unit, reading in readings.items()
    }


def _changes(versions: FactVersions) -> tuple[PointsChange, ...]:
    """Return the valid changes of points; a new self-score drops all but the council's."""
    changes: list[PointsChange] = []
    # `statement` yields the postings that explain the total. One without a criterion is a
    # self-score; a REMAINDER is a difference that belongs to no valid event.
    for row in statement([*versions.events.values()]):
        if row.criterion is None:
            changes = [change for change in changes if change.layer == "COUNCIL"]
        elif row.kind != "REMAINDER" and (row.amount or row.is_first):
            change = PointsChange(
                criterion=row.criterion, layer=row.layer, after=row.after,
                before=None if row.is_first else row.before,
                event=version_view(row.event, versions),
                restates=restated_criterion(row.event.facts, row.criterion),
            )  # fmt: skip
            changes.append(change)
    return tuple(changes)

"""Query: which criteria of a cluster's units still wait for their first points from somebody?"""

from collections.abc import Iterable, Mapping
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.scorecard.stages import scorer_codes_of
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import season_members
from ledger.rulebook.regulation import Regulation, regulation


class AwaitedScore(NamedTuple):
    """A unit's criterion that awaits its assigned scorer; `self_points` is the self-score."""

    unit: str
    criterion: str
    self_points: Decimal | None
    is_computed: bool
    """Whether a formula computes the points from what was measured."""


def cards_in(ledger: Ledger, season: str, cluster: str) -> list[Scorecard]:
    """Return the scorecards of a cluster's members as they are now; none if it is unknown."""
    members = season_members(ledger.state(Cluster, cluster), ledger.state(Season, season))
    return ledger.states_of(Scorecard, [Scorecard.stream_id(season, unit) for unit, _ in members])


@reckoned
def stages_in(reckoning: Reckoning, season: str, cluster: str) -> Mapping[str, CardStage]:
    """Return the scorecard stage of each of a cluster's members, by unit."""
    scores = cluster_result(reckoning, season, cluster).scores
    return {unit: CardStage(score.stage) for unit, score in scores.items()}


def awaited_scores(
    cards: Iterable[Scorecard], actor: Actor, rules: Regulation | None = None
) -> list[AwaitedScore]:
    """Return the criteria that `actor` has yet to score on `cards`, grouped by criterion."""
    scores = [
        AwaitedScore(card.unit, code, card.own.get(code), card.leaves[code].rule is not None)
        for card in cards
        for code in card.unscored_criteria(scorer_codes_of(actor, rules or regulation()))
    ]
    order = {code: n for n, code in enumerate(dict.fromkeys(a.criterion for a in scores))}
    return sorted(scores, key=lambda a: order[a.criterion])


def stages_after(ledger: Ledger, events: Iterable[AnyRecorded]) -> set[CardStage]:
    """Return the current stages of the scorecards that `events` belong to."""
    cards = sorted({event.stream for event in events if Scorecard.owns(event.stream)})
    return {card.stage for card in ledger.states_of(Scorecard, cards)}


def clusters_with_criteria(reckoning: Reckoning, season: str) -> list[str]:
    """Return the clusters that have issued criteria in a season."""
    sets = reckoning.states(CriteriaSet, season).values()
    return [*dict.fromkeys(table.code(2) for table in sets if table.latest_version)]


def has_scoring_begun(ledger: Ledger) -> bool:
    """Return whether anything is recorded on a scorecard, in any season."""
    return bool(ledger.journal.streams(Scorecard.stream_prefix()))

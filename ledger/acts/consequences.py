"""Derive the events that must follow automatically from a command, whichever command it is.

A change to one stream can make others out of date. For example, a new self-score changes the points
of criteria that compare units, and a lower score can undermine an award already granted. The
recomputed points and the review flags on awards are recorded in the command's transaction.
"""

from collections import defaultdict
from collections.abc import Container, Sequence
from typing import Any

from ledger.acts.awarding.award_flags import CAUSES, review_flags_after
from ledger.acts.context import ActContext
from ledger.acts.dry_runs import events_of
from ledger.acts.scoring.recomputing import (
    comparing_sets_of_clusters,
    plan_recomputation,
    stream_versions,
)
from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import OPEN_FOR_UNIT
from ledger.journal.journal import Act
from ledger.kernel.events import Histories, State
from ledger.kernel.refusals import LedgerError
from ledger.projections.projection import kind_of
from ledger.rulebook.leaf import is_against_leader


def consequences(
    desk: ActContext, acts: Sequence[Act[Any]], exempt_awards: Container[str]
) -> tuple[list[Act[Any]], dict[str, int]]:
    """Work out which points to recompute, and which awards to flag, as a result of `acts`.

    Return the additional decisions to record, and the versions of the streams that they depend on,
    for optimistic concurrency. Award streams in `exempt_awards` are never flagged. Nothing is
    recorded here.
    """
    # A party rating is the grade of a party organisation, which may cover several units.
    cards, ratings = (_histories(desk, kind, acts) for kind in (Scorecard, PartyRating))
    rating_versions = stream_versions(ratings)
    criteria = comparing_sets_of_clusters(
        desk, {Cluster.part(a.stream, "cluster") for a in acts if Cluster.owns(a.stream)}
    )
    rated_units = {
        stream: {unit for event in history for unit in event.facts.concerns()}
        for stream, history in ratings.items()
    }
    # Dry-run the decisions: only their events show which units a new party rating covers, and
    # which criteria set a self-score uses.
    for act in acts:
        try:
            if act.stream in ratings:
                events = events_of(act.decision(act.kind.folded(act.stream, ratings[act.stream])))
                rated_units[act.stream].update(
                    unit for event in events for unit in event.concerns()
                )
            elif act.kind is Scorecard:
                criteria += _comparing_criteria_submitted(
                    act, Scorecard.folded(act.stream, cards[act.stream])
                )
        except LedgerError:  # at these versions the journal will refuse it too, with all errors
            return [], rating_versions | stream_versions(cards)

    lines = plan_recomputation(desk, acts, cards, criteria)
    # Map each award stream to the changed streams that it may depend on.
    grounds = defaultdict[str, set[str]](set)
    for act in (*acts, *lines.acts):
        if kind_of(act.stream) in CAUSES:  # the stream types that can affect an award
            _, season, code = act.stream.split("/")
            for unit in sorted(rated_units.get(act.stream, [code])):
                if (award := Award.stream_id(season, unit)) not in exempt_awards:
                    grounds[award].add(act.stream)
    flags, read_versions = review_flags_after(desk, [*acts, *lines.acts], grounds)
    return [*lines.acts, *flags], read_versions | lines.relies_on | rating_versions


def _histories(desk: ActContext, kind: type[State], acts: Sequence[Act[Any]]) -> Histories:
    """Load the events of each stream of aggregate type `kind` that the decisions target."""
    streams = [act.stream for act in acts if kind.owns(act.stream)]
    return desk.ledger.journal.histories(streams) if streams else {}


def _comparing_criteria_submitted(act: Act[Scorecard], card: Scorecard) -> list[str]:
    """Dry-run a decision to find the criteria set of the self-score that it submits.

    The list is empty unless it submits a self-score with a criterion whose formula compares units.
    Such a self-score can change the points of other units.
    """
    events = events_of(act.decision(card)) if card.stage in OPEN_FOR_UNIT else ()
    submissions = (event for event in events if isinstance(event, SelfScoreSubmitted))
    return [
        event.criteria
        for event in submissions
        if any(is_against_leader(line.rule) for line in event.lines)
    ]

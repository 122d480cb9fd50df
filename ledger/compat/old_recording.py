"""How programs for earlier releases record; `Desk.record` finds what they had to name."""

# ruff: noqa: ARG001 — the signatures are promised

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any, NamedTuple

from ledger.acts.act import Desk
from ledger.acts.scoring.recomputing import (
    Histories,
    Recomputed,
    comparing_in,
    lines_after,
    versions,
)
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard
from ledger.journal.journal import Act, Decided, Receipt

Kept = list[Sequence[Decided]]
_Acts = Sequence[Act[Any]]
_Versions = Mapping[str, int] | None


class RatingFound(NamedTuple):
    """The decision on one rating, the units whose awards it may move, and what it relies on."""

    act: Act[PartyRating]
    units: frozenset[str]
    relies_on: Mapping[str, int]


def on_card(
    desk: Desk,
    season: str,
    unit: str,
    decision: Callable[[Scorecard], Decided | Sequence[Decided]],
    *,
    relies_on: _Versions = None,
    criteria: Sequence[str] = (),
) -> Receipt:
    """Record a decision on a card."""
    return desk.on(Scorecard, season, unit).decide(decision, relies_on)


def record_with_reviews(
    desk: Desk,
    season: str,
    units: Sequence[str],
    acts: _Acts,
    *,
    cause: str,
    relies_on: _Versions = None,
    criteria: Sequence[str] = (),
) -> Receipt:
    """Record acts that bear on verdicts."""
    return desk.record(acts, relies_on=relies_on)


def record_of_clusters(
    desk: Desk, clusters: Collection[str], acts: _Acts, *, relies_on: _Versions = None
) -> Receipt:
    """Record acts on memberships."""
    return desk.record(acts, relies_on=relies_on)


def record_on(desk: Desk, season: str, records: Histories, acts: _Acts) -> Receipt:
    """Record acts on records of conduct."""
    return desk.record(acts, relies_on=versions(records))


def recomputations(
    desk: Desk, season: str, acts: _Acts, criteria: Collection[str] = ()
) -> Recomputed:
    """Return how acts on cards change lines."""
    cards = desk.ledger.journal.histories([a.stream for a in acts if Scorecard.owns(a.stream)])
    return lines_after(desk, acts, cards, criteria)


def recomputations_of_clusters(desk: Desk, clusters: Collection[str], acts: _Acts) -> Recomputed:
    """Return how acts on memberships change lines."""
    return recomputations(desk, "", acts, comparing_in(desk, clusters))

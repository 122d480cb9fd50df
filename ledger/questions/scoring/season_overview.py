"""Query: the rankings of all clusters of a season at once, and the progress of their scoring.

A scorecard passes four «layers» of scoring: the unit's self-score, the head's review, the
cluster's agreement and the council's verification.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.ledger import Ledger
from ledger.projections.card_score import NO_SCORE
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import rosters
from ledger.questions.answer import Answer, Moment, cut_view, unknown_season
from ledger.questions.scoring.notified import changed_after_notice
from ledger.questions.scoring.standings import Standing, grants_of, rank_members

_PAST = {
    "SELF": {"SUBMITTED", "REVIEW", "REVIEWED", "AGREED", "VERIFIED", "CLOSED"},
    "REVIEW": {"REVIEWED", "AGREED", "VERIFIED", "CLOSED"},
    "AGREED": {"AGREED", "VERIFIED", "CLOSED"},
    "COUNCIL": {"VERIFIED", "CLOSED"},
}
"""For each layer of scoring, the stages in which a scorecard has completed it."""


@dataclass(frozen=True, kw_only=True)
class ClusterOverview:
    """A cluster's standings, without names and grades, and who led it last."""

    cluster: str
    kind: str
    head: str | None = None
    deputy: str | None = None
    rows: tuple[Standing, ...]
    unverified: frozenset[str] = frozenset()
    """The units whose points were taken for the awards without a verification."""

    @cached_property
    def progress(self) -> Mapping[str, tuple[int, int]]:
        """By layer: how many units have completed it, and how many are expected to."""
        rows = [row for row in self.rows if not is_left_out(row)]
        counts = {layer: (sum(is_past(row, layer) for row in rows), len(rows)) for layer in _PAST}
        verified_count, expected_count = counts["COUNCIL"]
        return counts | {
            "COUNCIL": (
                verified_count,
                expected_count - sum(r.unit in self.unverified for r in rows),
            )
        }


class SeasonOverview(Answer):
    """A season with the clusters that had members in it, by code.

    `regulation` is the one in force on the day asked for, else at the season's end; `chosen` is
    False while the season has none of its own.
    """

    season: str
    name: str
    starts_on: date
    ends_on: date
    council: str
    closed: bool
    chosen: bool
    regulation: str
    regulation_status: str
    clusters: tuple[ClusterOverview, ...]


def season_overview(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> SeasonOverview:
    """Return the ranking of every cluster. Raises `Unknown` if the season did not exist yet."""
    cut, moment = ledger.cut(as_of, valid_on)
    reckoning = ledger.reckoning(cut)
    year = reckoning.state(Season, season, undated=True)
    if year.starts_on is None or year.ends_on is None:
        raise unknown_season(ledger, season)
    day = year.within(valid_on or date.max)
    rules = ledger.regulations.of(year, day)
    return SeasonOverview(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        name=year.name,
        starts_on=year.starts_on,
        ends_on=year.ends_on,
        council=year.council,
        closed=year.closed and reckoning.state(Season, season).closed,
        chosen=year.regulation is not None,
        regulation=rules.id,
        regulation_status=ledger.regulations.status(rules, year, day, cut),
        clusters=tuple(
            cluster_overview(reckoning, season, code)
            for code in rosters(reckoning, season, valid_on)
        ),
    )


@reckoned
def cluster_overview(reckoning: Reckoning, season: str, code: str) -> ClusterOverview:
    """Return the standings of one cluster."""
    cluster = reckoning.state(Cluster, code, undated=True)
    year = reckoning.state(Season, season, undated=True)
    day = year.within(reckoning.valid_on or date.max)
    rules = reckoning.regulations.of(year, day)
    result = cluster_result(reckoning, season, code, rules)
    by_place = result.has_places and any(member.score is not NO_SCORE for member in result.staying)
    return ClusterOverview(
        cluster=code,
        kind=str(cluster.kind),
        head=cluster.holder("HEAD", day, season),
        deputy=cluster.holder("DEPUTY", day, season),
        unverified=frozenset(
            member.unit
            for member in result.staying
            if result.went_unverified and member.card.waits_for_council(rules)
        ),
        rows=rank_members(
            result.members,
            result.scores,
            {},
            rules,
            result.as_asked.placing if by_place else None,
            grants_of(member.award for member in result.units.values()),
        ),
    )


def changes_after_notice(reckoning: Reckoning, season: str) -> int:
    """Count the season's events that changed points after the unit was notified of its result."""
    return sum(
        _after_notice(reckoning, season, cluster)
        for cluster in _cards_by_cluster(reckoning, season)
    )


@reckoned
def _cards_by_cluster(reckoning: Reckoning, season: str) -> Mapping[str | None, list[str]]:
    homes = {
        unit: code
        for code, roster in rosters(reckoning, season, None).items()
        for unit, _ in roster
    }
    cards: dict[str | None, list[str]] = {}
    for stream in reckoning.streams(Scorecard.stream_prefix(season)):
        cards.setdefault(homes.get(Scorecard.part(stream, "unit")), []).append(stream)
    return cards


@reckoned
def _after_notice(reckoning: Reckoning, season: str, cluster: str | None) -> int:
    cards = _cards_by_cluster(reckoning, season)[cluster]
    effective, complete = reckoning.histories(cards), reckoning.histories(cards, undated=True)
    return sum(len(changed_after_notice(complete[stream], effective[stream])) for stream in cards)


def is_past(row: Standing, layer: str) -> bool:
    """Return whether a unit's scorecard has completed a layer of scoring."""
    has_points = row.own is not None or (layer != "SELF" and row.figure is not None)
    return row.stage in _PAST[layer] and has_points


def is_left_out(row: Standing) -> bool:
    """Return whether a unit gets no rank: it left its cluster, or was found to send nothing."""
    is_over = row.stage == "MISSING" or row.stage in _PAST["COUNCIL"]
    return row.left_on is not None or (is_over and row.figure is None)


def progress(clusters: Sequence[ClusterOverview], layer: str) -> tuple[int, int]:
    """Return how many units of `clusters` have completed `layer`, and how many are expected to."""
    each = [cluster.progress[layer] for cluster in clusters]
    return sum(count for count, _ in each), sum(total for _, total in each)

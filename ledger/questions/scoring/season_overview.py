"""Query: the rankings of all clusters of a season at once, and the progress of their scoring.

A cluster is a group of units that are ranked against each other. A unit's scorecard passes four
«layers» of scoring: its self-score (`own`), the review by the cluster's head, the cluster's
agreement and the council's verification. Its `figure` is its current total.

A `Reckoning` is a read-only view of the journal at a point in time (a «cut»), and `@reckoned`
memoises a function of one. With `undated=True` it ignores the limit on effective dates.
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
from ledger.questions.scoring.notified_totals import changed_after_notice
from ledger.questions.scoring.standings import Standing, grants_of, rank_members

_STAGES_AFTER_LAYER = {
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
        rows = [row for row in self.rows if not is_unranked(row)]
        counts = {
            layer: (sum(has_completed_layer(row, layer) for row in rows), len(rows))
            for layer in _STAGES_AFTER_LAYER
        }
        verified_count, expected_count = counts["COUNCIL"]
        expected_count -= sum(row.unit in self.unverified for row in rows)
        return counts | {"COUNCIL": (verified_count, expected_count)}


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
    day = year.clamp_date(valid_on or date.max)
    rules = ledger.regulations.for_season(year, day)
    return SeasonOverview(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        name=year.name,
        starts_on=year.starts_on,
        ends_on=year.ends_on,
        council=year.council,
        # `year` ignores effective dates, so check too that it was closed by the day `valid_on`.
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
    day = year.clamp_date(reckoning.valid_on or date.max)
    rules = reckoning.regulations.for_season(year, day)
    result = cluster_result(reckoning, season, code, rules)
    # "Places" are award slots, which go by rank. They are shown once any member has a score.
    shows_slots = result.has_places and any(
        member.score is not NO_SCORE for member in result.current_members
    )
    return ClusterOverview(
        cluster=code,
        kind=str(cluster.kind),
        head=cluster.holder("HEAD", day, season),
        deputy=cluster.holder("DEPUTY", day, season),
        unverified=frozenset(
            member.unit
            for member in result.current_members
            # Awards were decided with no scorecard verified, so none is awaited any more.
            if result.went_unverified and member.card.waits_for_council(rules)
        ),
        rows=rank_members(
            result.members,
            result.scores,
            {},  # the overview needs no names of units
            rules,
            # `as_requested` leaves the slots empty for the awards that nobody requested.
            result.as_requested.placing if shows_slots else None,
            grants_of(member.award for member in result.units.values()),
        ),
    )


def count_changes_after_notice(reckoning: Reckoning, season: str) -> int:
    """Count the season's events that changed points after the unit was notified of its result."""
    return sum(
        _after_notice(reckoning, season, cluster)
        for cluster in _cards_by_cluster(reckoning, season)
    )


@reckoned
def _cards_by_cluster(reckoning: Reckoning, season: str) -> Mapping[str | None, list[str]]:
    """Return the season's scorecard streams by cluster; under None if the unit is in none."""
    cluster_of_unit = {
        unit: code
        for code, roster in rosters(reckoning, season, None).items()
        for unit, _ in roster
    }
    cards: dict[str | None, list[str]] = {}
    for stream in reckoning.streams(Scorecard.stream_prefix(season)):
        cards.setdefault(cluster_of_unit.get(Scorecard.part(stream, "unit")), []).append(stream)
    return cards


@reckoned
def _after_notice(reckoning: Reckoning, season: str, cluster: str | None) -> int:
    """Count one cluster's changes of points after a notice."""
    cards = _cards_by_cluster(reckoning, season)[cluster]
    effective = reckoning.histories(cards)
    complete = reckoning.histories(cards, undated=True)
    return sum(len(changed_after_notice(complete[stream], effective[stream])) for stream in cards)


def has_completed_layer(row: Standing, layer: str) -> bool:
    """Return whether a unit's scorecard has completed a layer of scoring."""
    # A unit that sent no self-score can still complete the later layers, with others' points.
    has_points = row.own is not None or (layer != "SELF" and row.figure is not None)
    return row.stage in _STAGES_AFTER_LAYER[layer] and has_points


def is_unranked(row: Standing) -> bool:
    """Return whether a unit gets no rank: it left, or its scoring ended without a total."""
    is_scoring_over = row.stage == "MISSING" or row.stage in _STAGES_AFTER_LAYER["COUNCIL"]
    has_ended_without_total = is_scoring_over and row.figure is None
    return row.left_on is not None or has_ended_without_total


def layer_progress(clusters: Sequence[ClusterOverview], layer: str) -> tuple[int, int]:
    """Return how many units of `clusters` have completed `layer`, and how many are expected to."""
    counts = [cluster.progress[layer] for cluster in clusters]
    return sum(done_count for done_count, _ in counts), sum(due_count for _, due_count in counts)

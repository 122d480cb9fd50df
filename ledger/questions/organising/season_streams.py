"""Groups the event streams that concern a season by cluster, including voided streams.

These are the season's own streams and the «registers»: streams that outlast seasons, such as
those of units. A stream that concerns several clusters appears under each of them.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import STREAMS, EnteredInError
from ledger.projections.cluster_result import NO_CLUSTER
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.rosters import season_members

_NAMING_UNITS = ("complaint", "dispute", "meeting", "party-rating", "reprimand")
"""The kinds of streams whose cluster or units are found in their events, not in the stream id."""


def season_of(stream: str) -> str | None:
    """Return the season of a stream; None for a register, which outlasts seasons."""
    kind = STREAMS[kind_of(stream)]
    return kind.part(stream, "season") if "season" in kind.stream_key else None


def season_partitions(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[str]:
    """Return the season's clusters and `NO_CLUSTER`; with `streams`, only those that have any."""
    by_cluster = _streams_by_cluster(reckoning, season)
    if streams is None:
        return [*by_cluster, NO_CLUSTER]
    clusters = [
        cluster
        for cluster, cluster_streams in by_cluster.items()
        if not cluster_streams.isdisjoint(streams)
    ]
    streams_outside_clusters = {*streams}.difference(*by_cluster.values())
    return [*clusters, NO_CLUSTER] if streams_outside_clusters else clusters


@reckoned
def streams_of(reckoning: Reckoning, season: str, cluster: str) -> tuple[str, ...]:
    """Return a cluster's streams, or for `NO_CLUSTER` those of none; some may have no events."""
    by_cluster = _streams_by_cluster(reckoning, season)
    if cluster != NO_CLUSTER:
        return tuple(sorted(by_cluster.get(cluster, ())))
    all_streams: set[str] = set()
    for kind in (kind for kind in STREAMS.values() if not kind.final):  # final: cannot be voided
        if kind.stream_key == ("season",):
            all_streams.add(kind.stream_id(season))
        else:
            codes = [season] if "season" in kind.stream_key else []
            all_streams.update(reckoning.streams(kind.stream_prefix(*codes)))
    return tuple(sorted(all_streams.difference(*by_cluster.values())))


@reckoned
def _streams_by_cluster(reckoning: Reckoning, season: str) -> Mapping[str, set[str]]:
    """Map each cluster to its own streams, its units' streams, and those that name either.

    Streams that name no cluster or unit, and the council's stream, go to every cluster. Clusters
    without units, or of another council, are left out.
    """
    streams_naming = _streams_by_named_code(reckoning, season)
    season_state = reckoning.state(Season, season, undated=True)
    council = season_state.council  # empty if the season is void
    council_streams = [Council.stream_id(council)] if council else []
    # The aggregate types whose stream ids can be built from these three codes alone.
    kinds = [k for k in STREAMS.values() if {*k.stream_key} <= {"season", "cluster", "unit"}]
    by_cluster = {}
    for stream, history in reckoning.below(Cluster.stream_prefix(), undated=True).items():
        cluster = Cluster.part(stream, "cluster")
        cluster_state = Cluster.folded(stream, history)
        # The units that the cluster's voided events named count as well as its members.
        voidings = (event.facts for event in history if type(event.facts) is EnteredInError)
        units = {unit for voiding in voidings for unit in voiding.units}
        units.update(unit for unit, _ in season_members(cluster_state, season_state))
        has_other_council = council and cluster_state.council and cluster_state.council != council
        if not units or has_other_council:
            continue
        keyed_streams = {
            kind.stream_template.format(season=season, cluster=cluster, unit=unit)
            for kind in kinds
            for unit in units
        }
        shared_streams = (streams_naming[code] for code in (None, cluster, *units))
        by_cluster[cluster] = keyed_streams.union(council_streams, *shared_streams)
    return by_cluster


def _streams_by_named_code(reckoning: Reckoning, season: str) -> defaultdict[str | None, set[str]]:
    """Index streams by each cluster or unit that they name; under None, those that name neither."""
    streams_naming = defaultdict[str | None, set[str]](set)
    for kind in _NAMING_UNITS:
        for stream, history in reckoning.below(STREAMS[kind].stream_prefix(season)).items():
            codes_named: set[str | None] = {*filter(None, map(cluster_of, history))}
            if not Meeting.owns(stream):  # a meeting is indexed by its cluster alone
                codes_named.update(*map(units_of, history))
            for code in codes_named or [None]:
                streams_naming[code].add(stream)
    for stream in reckoning.streams(CriteriaSet.stream_prefix(season)):
        streams_naming[CriteriaSet.part(stream, "cluster")].add(stream)
    return streams_naming

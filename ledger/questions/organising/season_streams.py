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
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.rosters import places

ELSEWHERE = ""
"""The code of a pseudo-cluster for the streams that belong to no cluster."""
_NAMING_UNITS = ("complaint", "dispute", "meeting", "party-rating", "reprimand")
"""The kinds of streams whose cluster or units are found in their events, not in the stream id."""


def season_of(stream: str) -> str | None:
    """Return the season of a stream; None for a register, which outlasts seasons."""
    kind = STREAMS[kind_of(stream)]
    return kind.part(stream, "season") if "season" in kind.stream_key else None


def parts_of(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[str]:
    """Return the season's clusters and `ELSEWHERE`; with `streams`, only those that have any."""
    by_cluster = _streams_by_cluster(reckoning, season)
    if streams is None:
        return [*by_cluster, ELSEWHERE]
    having = [
        cluster
        for cluster, own_streams in by_cluster.items()
        if not own_streams.isdisjoint(streams)
    ]
    return [*having, ELSEWHERE] if {*streams}.difference(*by_cluster.values()) else having


@reckoned
def streams_of(reckoning: Reckoning, season: str, cluster: str) -> tuple[str, ...]:
    """Return the streams that bear on a cluster; some may have no events."""
    by_cluster = _streams_by_cluster(reckoning, season)
    if cluster != ELSEWHERE:
        return tuple(sorted(by_cluster.get(cluster, ())))
    all_streams: set[str] = set()
    for kind in (kind for kind in STREAMS.values() if not kind.final):
        if kind.stream_key == ("season",):
            all_streams.add(kind.stream_id(season))
        else:
            codes = [season] if "season" in kind.stream_key else []
            all_streams.update(reckoning.streams(kind.stream_prefix(*codes)))
    return tuple(sorted(all_streams.difference(*by_cluster.values())))


@reckoned
def _streams_by_cluster(reckoning: Reckoning, season: str) -> Mapping[str, set[str]]:
    """Map each cluster to its own streams, its units' streams, and the streams that name either.

    Streams that name no cluster or unit, and the council's stream, go to every cluster.
    """
    naming: dict[str | None, set[str]] = defaultdict(set)
    for kind in _NAMING_UNITS:
        for stream, history in reckoning.below(STREAMS[kind].stream_prefix(season)).items():
            codes_named: set[str | None] = {*filter(None, map(cluster_of, history))}
            codes_named.update(*(() if Meeting.owns(stream) else map(units_of, history)))
            for code in codes_named or [None]:
                naming[code].add(stream)
    for stream in reckoning.streams(CriteriaSet.stream_prefix(season)):
        naming[CriteriaSet.part(stream, "cluster")].add(stream)

    year = reckoning.state(Season, season, undated=True)
    by_cluster = {}
    council = [Council.stream_id(year.council)] if year.council else []  # none in a void season
    kinds = [k for k in STREAMS.values() if {*k.stream_key} <= {"season", "cluster", "unit"}]
    for stream, history in reckoning.below(Cluster.stream_prefix(), undated=True).items():
        cluster = Cluster.part(stream, "cluster")
        state = Cluster.folded(stream, history)
        units = {u for r in history if type(r.facts) is EnteredInError for u in r.facts.units}
        units.update(unit for unit, _ in places(state, year))
        if units and (not (state.council and year.council) or state.council == year.council):
            own_streams = {
                kind.stream_template.format(season=season, cluster=cluster, unit=unit)
                for kind in kinds
                for unit in units
            }
            shared_streams = (naming[code] for code in (None, cluster, *units))
            by_cluster[cluster] = own_streams.union(council, *shared_streams)
    return by_cluster

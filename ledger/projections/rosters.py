"""Who is in which cluster in a season, and which streams of the season bear on a cluster."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import voided
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of


class MemberPlace(NamedTuple):
    """A unit of the cluster in the season, and the last day of its membership when it left."""

    unit: str
    left_on: date | None


def places(cluster: Cluster, season: Season, on: date | None = None) -> list[MemberPlace]:
    """Return the units that were members on any day of the season, and who left before its end.

    With a day within the season: members up to that day, and who had left by then.
    """
    if season.starts_on is None or season.ends_on is None:
        return []
    ends_on = season.ends_on if on is None else min(max(on, season.starts_on), season.ends_on)
    last: dict[str, date | None] = {}
    for binding in sorted(cluster.memberships, key=attrgetter("from_day")):
        if binding.overlaps(season.starts_on, ends_on):
            last[binding.what] = binding.to_day
    return [
        MemberPlace(unit, to_day if to_day is not None and to_day < ends_on else None)
        for unit, to_day in last.items()
    ]


@reckoned
def rosters(
    read: Reckoning, season: str, on: date | None = None
) -> Mapping[str, list[MemberPlace]]:
    """Return the `places` of each cluster of the season's council that has any, by code."""
    year = read.state(Season, season, undated=True)
    return {
        code: members
        for code, cluster in sorted(read.states(Cluster, undated=True).items())
        if cluster.council == year.council and (members := places(cluster, year, on))
    }


def last_clusters(members: Mapping[str, Sequence[MemberPlace]]) -> dict[str, str]:
    """Return by unit the cluster in which it stays, or which it left last."""
    stays = ((left or date.max, unit, code) for code, of in members.items() for unit, left in of)
    return {unit: cluster for _, unit, cluster in sorted(stays)}


def moved_on(members: Mapping[str, Sequence[MemberPlace]], cluster: str) -> frozenset[str]:
    """Return the units that left a cluster for another: their awards count only there."""
    homes = last_clusters(members)
    return frozenset(unit for unit, _ in members.get(cluster, ()) if homes[unit] != cluster)


@reckoned
def clusters_by_unit(read: Reckoning, season: str) -> Mapping[str, str]:
    """Return the `last_clusters` of a season, on the reckoning's day."""
    return last_clusters(rosters(read, season, read.valid_on))


@reckoned
def bearing_on(read: Reckoning, cluster: str, prefix: str) -> tuple[str, ...]:
    """Return a season's meetings, disagreements or ratings, but for those of other clusters alone.

    A unit that was ever named as a member counts as the cluster's.
    """
    stream, naming = Cluster.stream_id(cluster), _naming(read, prefix)
    units = {u for r in read.histories([stream], undated=True)[stream] for u in r.facts.concerns()}
    return tuple(sorted({s for code in (None, cluster, *units) for s in naming.get(code, ())}))


@reckoned
def _naming(read: Reckoning, prefix: str) -> Mapping[str | None, list[str]]:
    """Return streams by the units or the cluster that they name.

    Under None are those that name none, and those with errors, which any cluster may have to tell.
    """
    naming: dict[str | None, list[str]] = defaultdict(list)
    for stream, history in read.below(prefix).items():
        named: set[str | None] = {*filter(None, map(cluster_of, history))}
        if not Meeting.owns(stream):
            named.update(*map(units_of, history))
        for code in named if named and not voided(history) else [None]:
            naming[code].append(stream)
    return naming

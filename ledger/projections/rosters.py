"""Which units are in each cluster during a season, and which streams are relevant to a cluster.

A `Reckoning` is a view of the events up to a position and an effective date (`valid_on`), and
`@reckoned` memoises a function of it. `undated=True` ignores the limit on the effective date.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from itertools import chain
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
    """A cluster's member in a season. `left_on` is its last day as a member, if it left early."""

    unit: str
    left_on: date | None


def season_members(cluster: Cluster, season: Season, on: date | None = None) -> list[MemberPlace]:
    """Return the cluster's members at any time in the season, with the date of any early exit.

    If `on` is given, the season is treated as ending on that date.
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
    reckoning: Reckoning, season: str, on: date | None = None
) -> Mapping[str, list[MemberPlace]]:
    """Return the season's members of each cluster under its council, keyed by cluster code.

    Clusters without members are omitted. If `on` is given, later membership changes are ignored.
    """
    year = reckoning.state(Season, season, undated=True)
    return {
        code: members
        for code, cluster in sorted(reckoning.states(Cluster, undated=True).items())
        if cluster.council == year.council and (members := season_members(cluster, year, on))
    }


def last_clusters(members: Mapping[str, Sequence[MemberPlace]]) -> dict[str, str]:
    """Map each unit to the cluster that it is still in, or else to the one that it left last."""
    stays = (
        (left or date.max, unit, code) for code, roster in members.items() for unit, left in roster
    )
    return {unit: cluster for _, unit, cluster in sorted(stays)}


@reckoned
def departures(reckoning: Reckoning, season: str) -> Mapping[str, date]:
    """Map each unit that has left all clusters by `valid_on` to its last day as a member."""
    members = [*chain(*rosters(reckoning, season, reckoning.valid_on).values())]
    staying = {unit for unit, left_on in members if not left_on}
    return dict(sorted((unit, day) for unit, day in members if day and unit not in staying))


def transferred_from(members: Mapping[str, Sequence[MemberPlace]], cluster: str) -> frozenset[str]:
    """Return the units that moved from `cluster` to another; their awards count only there."""
    homes = last_clusters(members)
    return frozenset(unit for unit, _ in members.get(cluster, ()) if homes[unit] != cluster)


@reckoned
def clusters_by_unit(reckoning: Reckoning, season: str) -> Mapping[str, str]:
    """Map each unit to its latest cluster in the season, as of the date `reckoning.valid_on`."""
    return last_clusters(rosters(reckoning, season, reckoning.valid_on))


@reckoned
def streams_relevant_to(reckoning: Reckoning, cluster: str, prefix: str) -> tuple[str, ...]:
    """Return the ids of the streams under `prefix` that may be relevant to a cluster.

    `prefix` selects a season's meetings, disputes or ratings. Streams that concern only other
    clusters are omitted. A unit counts as the cluster's if it was ever named as a member.
    """
    stream = Cluster.stream_id(cluster)
    naming = _streams_by_code(reckoning, prefix)
    history = reckoning.histories([stream], undated=True)[stream]
    units = {unit for event in history for unit in event.facts.concerns()}
    return tuple(sorted({s for code in (None, cluster, *units) for s in naming.get(code, ())}))


@reckoned
def streams_naming(reckoning: Reckoning, unit: str, prefix: str) -> tuple[str, ...]:
    """Return the ids of the streams under `prefix` that may be relevant to a unit."""
    naming = _streams_by_code(reckoning, prefix)
    return (*naming.get(unit, ()), *naming.get(None, ()))


@reckoned
def _streams_by_code(reckoning: Reckoning, prefix: str) -> Mapping[str | None, list[str]]:
    """Index the ids of the streams under `prefix` by the unit and cluster codes that they mention.

    The key None holds streams that mention neither, and streams with voided events, which any
    cluster may have to report. A meeting is indexed by its cluster only.
    """
    naming: dict[str | None, list[str]] = defaultdict(list)
    for stream, history in reckoning.below(prefix).items():
        codes: set[str | None] = {*filter(None, map(cluster_of, history))}
        if not Meeting.owns(stream):
            codes.update(*map(units_of, history))
        for code in codes if codes and not voided(history) else [None]:
            naming[code].append(stream)
    return naming

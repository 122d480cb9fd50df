"""Queries: the units, the clusters in which they compete, and their criteria, at any time."""

from datetime import date

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet, Criterion
from ledger.aggregates.unit import Unit, UnitKind
from ledger.journal.journal import Cut
from ledger.kernel.values import Points, Value
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment, cut_view, no_cluster, season_at, unknown_season


class MembershipListed(Value):
    """A unit in a cluster; both days are included."""

    cluster: str
    unit: str
    from_day: date
    to_day: date | None = None


class ClusterDescribed(Value):
    """A cluster. Its name and leaders are those of the day asked about, or of the season's end."""

    cluster: str
    name: str
    kind: str
    council: str
    from_day: date
    to_day: date | None = None
    head: str | None = None
    deputy: str | None = None
    members: tuple[MembershipListed, ...]


class ClusterList(Answer):
    """The clusters by code, also those that have ended."""

    clusters: tuple[ClusterDescribed, ...]


class UnitDescribed(Value):
    """A unit. Its name is that of the day asked about, or of the season's end."""

    unit: str
    name: str
    kind: UnitKind | None = None
    from_day: date
    to_day: date | None = None
    clusters: tuple[MembershipListed, ...]


class UnitList(Answer):
    """The units by code, also those that have ended."""

    units: tuple[UnitDescribed, ...]


class CriteriaSetListed(Value):
    """The latest version of a criteria set; without `units` it is for every member.

    `exempt` has, by unit, the criteria that do not apply to it.
    """

    group: str
    version: int
    units: tuple[str, ...]
    base_total: Points
    bonus_total: Points
    bonus_inside: bool
    criteria: tuple[Criterion, ...]
    exempt: dict[str, tuple[str, ...]]


class CriteriaList(Answer):
    """The criteria sets of a cluster in a season, by group."""

    season: str
    cluster: str
    sets: tuple[CriteriaSetListed, ...]


def cluster_list(
    ledger: Ledger, season: str | None = None, *, as_of: Moment = None, valid_on: date | None = None
) -> ClusterList:
    """Return all clusters, or those with members in `season`; raises `Unknown` if it is unknown."""
    cut, moment = ledger.cut(as_of, valid_on)
    clusters, _ = _clusters(ledger, season, cut, ledger.day_asked(as_of, valid_on))
    return ClusterList(as_of=cut_view(moment), valid_on=valid_on, clusters=clusters)


def unit_list(
    ledger: Ledger, season: str | None = None, *, as_of: Moment = None, valid_on: date | None = None
) -> UnitList:
    """Return all units, or the cluster members in `season`; raises `Unknown` if it is unknown."""
    cut, moment = ledger.cut(as_of, valid_on)
    clusters, day = _clusters(ledger, season, cut, ledger.day_asked(as_of, valid_on))
    by_unit: dict[str, list[MembershipListed]] = {}
    for member in sorted((m for c in clusters for m in c.members), key=lambda m: m.from_day):
        by_unit.setdefault(member.unit, []).append(member)
    units = tuple(
        UnitDescribed(
            unit=code, name=unit.names.on(day), kind=unit.kind, from_day=unit.from_day,
            to_day=unit.to_day, clusters=tuple(by_unit.get(code, ())),
        )
        for code, unit in ledger.states(Unit, until=cut).items()
        if unit.from_day and (season is None or code in by_unit)
    )  # fmt: skip
    return UnitList(as_of=cut_view(moment), valid_on=valid_on, units=units)


def _clusters(
    ledger: Ledger, season: str | None, cut: Cut, day: date
) -> tuple[tuple[ClusterDescribed, ...], date]:
    """Return the clusters, and the day whose names and leaders they have."""
    first, last, council = date.min, date.max, None
    if season is not None:
        year = season_at(ledger, season, Cut(cut.position))
        if year.starts_on is None or year.ends_on is None:
            raise unknown_season(ledger, season, "season")
        first, last, council, day = year.starts_on, year.ends_on, year.council, year.clamp_date(day)
    clusters = []
    for code, cluster in ledger.states(Cluster, until=cut).items():
        members = tuple(
            MembershipListed(
                cluster=code, unit=term.what, from_day=term.from_day, to_day=term.to_day
            )
            for term in cluster.memberships
            if term.overlaps(first, last)
        )
        if cluster.from_day and (season is None or (members and cluster.council == council)):
            clusters.append(
                ClusterDescribed(
                    cluster=code, name=cluster.names.on(day), kind=cluster.kind,
                    council=cluster.council, from_day=cluster.from_day, to_day=cluster.to_day,
                    head=cluster.holder("HEAD", day, season),
                    deputy=cluster.holder("DEPUTY", day, season), members=members,
                )
            )  # fmt: skip
    return tuple(clusters), day


def criteria_list(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> CriteriaList:
    """Return a cluster's criteria sets in a season. Raises `Unknown` if either does not exist."""
    cut, moment = ledger.cut(as_of, valid_on)
    season_at(ledger, season, Cut(cut.position))
    if ledger.state(Cluster, cluster, until=Cut(cut.position)).from_day is None:
        raise no_cluster(cluster)
    sets = tuple(
        CriteriaSetListed(
            group=group, version=issue.version, units=issue.units, criteria=issue.criteria,
            base_total=issue.base_total, bonus_total=issue.bonus_total,
            bonus_inside=issue.bonus_inside,
            exempt={
                unit_code: (*codes,)
                for (table_version, unit_code), codes in table.spared.items()
                if table_version == table.latest_version
            },
        )
        for group, table in ledger.states(CriteriaSet, season, cluster, until=cut).items()
        if (issue := table.sets.get(table.latest_version))
    )  # fmt: skip
    return CriteriaList(
        as_of=cut_view(moment), valid_on=valid_on, season=season, cluster=cluster, sets=sets
    )

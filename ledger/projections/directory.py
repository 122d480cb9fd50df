"""Read model of the organisation: seasons, councils, clusters with members, units and bodies."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, ClassVar, NamedTuple

from psycopg import Connection

from ledger.aggregates.body import Body
from ledger.aggregates.cluster import Cluster, MemberAdmitted
from ledger.aggregates.council import Council
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.values import fold_accents
from ledger.projections.projection import Key, Projection, RowBuilder, Table
from ledger.rulebook.binding import NameHistory

Contents = Mapping[Key, tuple[Any, ...]]

SEASON = Table(
    "season",
    (
        ("season", "text"),
        ("name", "text"),
        ("kind", "text"),
        ("starts_on", "date"),
        ("ends_on", "date"),
        ("council", "text"),
        ("regulation", "text"),
        ("closed", "bool"),
        ("position", "int8"),
    ),
    key=1,
)
COUNCIL = Table("council", (("council", "text"), ("name", "text"), ("position", "int8")), key=1)
CLUSTER = Table(
    "cluster",
    (
        ("cluster", "text"),
        ("name", "text"),
        ("kind", "text"),
        ("council", "text"),
        ("to_day", "date"),
        ("position", "int8"),
    ),
    key=1,
)
MEMBER = Table(
    "member",
    (
        ("cluster", "text"),
        ("unit", "text"),
        ("admitted", "int8"),
        ("from_day", "date"),
        ("to_day", "date"),
        ("position", "int8"),
    ),
    key=3,
    indexes=("unit",),
)
UNIT = Table(
    "unit",
    (
        ("unit", "text"),
        ("name", "text"),
        ("search", "text"),
        ("to_day", "date"),
        ("position", "int8"),
    ),
    key=1,
)
BODY = Table(
    "body",
    (
        ("body", "text"),
        ("name", "text"),
        ("kind", "text"),
        ("to_day", "date"),
        ("position", "int8"),
    ),
    key=1,
)

NAME = Table(
    "name",
    (("code", "text"), ("from_day", "date"), ("name", "text"), ("position", "int8")),
    key=2,
)
"""Every name that a unit, body or cluster has had, with its start date. Their codes never clash."""


def tombstone_for(table: Table) -> Mapping[str, tuple[Any, ...]]:
    """Return a table's tombstone for `StateDraft.tombstones`: None for each data column."""
    return {table.name: (None,) * (len(table.columns) - table.key - 1)}


def name_history_rows(code: str, names: NameHistory) -> Contents:
    """Return the `name` table's rows for a unit, body or cluster: one per name it has had."""
    return {(code, since): (name,) for since, name in names.rows}


class StateDraft[S: State](RowBuilder):
    """A row builder that derives its rows from the aggregate's state after each event.

    The position of a row is that of the event that last changed its content.
    """

    kind: type[S]
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = {}
    """For each table, the tombstone content that replaces a row which no longer exists.

    Feed consumers read rows by position, and would not notice a deletion. In tables without a
    tombstone, rows are simply deleted.
    """

    def __init__(self, stream: str) -> None:
        """Start with the aggregate's empty state."""
        super().__init__(stream)
        self.state: S = self.kind(stream=stream)

    def fold(self, recorded: AnyRecorded) -> None:
        """Apply an event to the state, and update the rows whose content has changed."""
        self.state = self.state.after(recorded)
        for table, contents in self.contents(recorded).items():
            rows = self.rows[table]
            tombstones = {key: self.tombstones.get(table) for key in rows if key not in contents}
            for key, content in (*contents.items(), *tombstones.items()):
                if content is None:
                    del rows[key]
                    continue
                row = rows.get(key)
                if row is None or tuple(row[:-1]) != content:
                    rows[key] = [*content, recorded.position]

    def take_over_from(self, before: RowBuilder, position: int) -> None:
        """Take over from the builder `before` after an event was voided at `position`.

        Rows that have disappeared become tombstones, in tables that define one.
        """
        for name, blank in self.tombstones.items():
            for key in before.rows[name]:
                self.rows[name].setdefault(key, [*blank, position])
        super().take_over_from(before, position)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return all rows for the current state, by table and key, without the position column."""
        raise NotImplementedError(type(self).__name__)


class SeasonDraft(StateDraft[Season]):
    """Builds a season's row. Null dates mean that the season's opening was voided."""

    kind = Season
    tables: ClassVar[tuple[Table, ...]] = (SEASON,)
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = tombstone_for(SEASON)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the season's row, which names the regulation in force on its last day."""
        del recorded
        season = self.state
        last = season.regulation(season.ends_on) if season.ends_on else None
        row = (
            season.name,
            season.kind,
            season.starts_on,
            season.ends_on,
            season.council,
            last.regulation if last else None,
            season.closed,
        )
        return {"season": {(self.path[1],): row} if season.ends_on else {}}


class CouncilDraft(StateDraft[Council]):
    """A council's row."""

    kind = Council
    tables: ClassVar[tuple[Table, ...]] = (COUNCIL,)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the council's row, which holds its name."""
        del recorded
        return {"council": {(self.path[1],): (self.state.name,)}}


class ClusterDraft(StateDraft[Cluster]):
    """Builds the rows of a cluster and its memberships, keyed by the admitting event's position.

    A membership ends with the cluster at the latest. Null dates mean that it was voided, or would
    have begun only after the cluster's end.
    """

    kind = Cluster
    tables: ClassVar[tuple[Table, ...]] = (CLUSTER, MEMBER, NAME)
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = tombstone_for(MEMBER)

    def __init__(self, stream: str) -> None:
        """Begin without members."""
        super().__init__(stream)
        self.admitted: list[int] = []

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the rows for the cluster, and for every membership and name that it has had."""
        cluster = self.state
        code = self.path[1]
        if isinstance(recorded.facts, MemberAdmitted):
            self.admitted.append(recorded.position)
        members: dict[Key, tuple[date | None, date | None]] = {}
        for member, position in zip(cluster.members, self.admitted, strict=True):
            period = cluster.truncated_at_dissolution(member)
            days = (period.from_day, period.to_day) if period else (None, None)
            members[code, member.what, position] = days
        return {
            "cluster": {
                (code,): (cluster.names.last, cluster.kind, cluster.council, cluster.to_day)
            },
            "member": members,
            "name": name_history_rows(code, cluster.names),
        }


class UnitDraft(StateDraft[Unit]):
    """A unit's row."""

    kind = Unit
    tables: ClassVar[tuple[Table, ...]] = (UNIT, NAME)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the unit's row with its latest name, and a row for each name it has had."""
        del recorded
        name = self.state.names.last
        code = self.path[1]
        return {
            "unit": {(code,): (name, fold_accents(name), self.state.to_day)},
            "name": name_history_rows(code, self.state.names),
        }


class BodyDraft(StateDraft[Body]):
    """Builds the rows of an organisation ("body")."""

    kind = Body
    tables: ClassVar[tuple[Table, ...]] = (BODY, NAME)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the organisation's row with its latest name, and a row for each name it had."""
        del recorded
        body = self.state
        code = self.path[1]
        return {
            "body": {(code,): (body.names.last, body.kind.value if body.kind else "", body.to_day)},
            "name": name_history_rows(code, body.names),
        }


DIRECTORY = Projection(
    "directory",
    (SEASON, COUNCIL, CLUSTER, MEMBER, UNIT, BODY, NAME),
    {
        "season": SeasonDraft,
        "council": CouncilDraft,
        "cluster": ClusterDraft,
        "unit": UnitDraft,
        "body": BodyDraft,
    },
)


class Membership(NamedTuple):
    """The period during which a unit belongs to a cluster."""

    cluster: str
    unit: str
    from_day: date
    to_day: date | None


def memberships(connection: Connection[Any], unit: str) -> list[Membership]:
    """Return a unit's cluster memberships from the read model, earliest first."""
    rows = connection.execute(
        "select cluster, unit, from_day, to_day from reading.member"
        " where unit = %s and from_day is not null order by from_day, cluster, admitted",
        (unit,),
    ).fetchall()
    return [Membership(*row) for row in rows]


def cluster_on_day(periods: Sequence[Membership], on: date, season: Season | None) -> str | None:
    """Return the code of the cluster that a unit belongs to on a date, or None.

    `periods` holds the unit's memberships, earliest first. With a season, the date is clamped to
    the season, and if no membership covers it, the last membership in that season is used.
    """
    day = on if season is None else season.clamp_date(on)
    if now := [m for m in periods if _covers(m, day, day)]:
        return now[-1].cluster
    if season is None or season.starts_on is None or season.ends_on is None:
        return None
    in_season = [m for m in periods if _covers(m, season.starts_on, season.ends_on)]
    return in_season[-1].cluster if in_season else None


def _covers(membership: Membership, first: date, last: date) -> bool:
    return membership.from_day <= last and (membership.to_day is None or membership.to_day >= first)


_NAMES = (
    "select unit, null::date, name from reading.unit"
    " union all select cluster, null, name from reading.cluster"
    " union all select body, null, name from reading.body"
    " union all select council, null, name from reading.council"
)
_NAME_HISTORY = "select code, from_day, name from reading.name"


def names(connection: Connection[Any]) -> dict[str, str]:
    """Return the current names of units, clusters, bodies and councils, by code."""
    return {code: name for code, _, name in connection.execute(_NAMES)}


def all_names(connection: Connection[Any]) -> tuple[dict[str, str], dict[str, NameHistory]]:
    """Return (current names, name histories), both keyed by code, using one query.

    Both cover units, clusters and organisations. Councils have only a current name.
    """
    now: dict[str, str] = {}
    borne: dict[str, NameHistory] = {}
    for code, since, name in connection.execute(
        f"{_NAMES} union all {_NAME_HISTORY} order by 1, 2"
    ):
        if since is None:
            now[code] = name
        else:
            borne[code] = borne.get(code, NameHistory()).with_name(name, since)
    return now, borne

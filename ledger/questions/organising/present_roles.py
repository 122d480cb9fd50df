"""Query: the roles in which a person can act today, at which organisations, and in which seasons.

A member of a unit also acts as head or deputy of any cluster that the unit leads. All open
seasons of a council are active at once; if it has none, its latest season is used.
"""

from collections.abc import Collection, Iterator, Sequence
from datetime import date, timedelta
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.season import Season
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.projections.directory import cluster_on_day, memberships
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import councils_served, roles_of, standing_bodies
from ledger.rulebook.leadership import Leads, leaders_called
from ledger.rulebook.regulation import BODIES

STALE_AFTER = timedelta(days=90)
"""Seasons and tasks that ended or fell due longer ago than this lose their priority."""

_LEADS: dict[Role, Leads] = {Role.HEAD: "HEAD", Role.DEPUTY: "DEPUTY"}

_BODY_NAMES_SQL = (
    "select code, name from (select unit as code, name from reading.unit"
    " union all select body, name from reading.body"
    " union all select council, name from reading.council) known where code = any(%s)"
)
_SEASONS = (
    "select season, council, starts_on, ends_on, closed from reading.season"
    " where starts_on is not null order by closed, starts_on > %s, starts_on desc, season"
)
"""Open seasons first, and among them those that have begun, the latest first."""
_BYGONE = (
    "select season from reading.season s where not closed and ends_on < %s and exists ("
    " select from reading.season later where later.council = s.council and not later.closed"
    " and later.starts_on > s.ends_on and later.starts_on <= %s)"
)
_COUNCILS = "select cluster, council from reading.cluster where cluster = any(%s)"


class PresentRole(NamedTuple):
    """A role that somebody holds today at the organisation `body`, which is called `name`.

    `seasons` are those in which the role can act, the running one first. For the roles of a unit,
    `cluster` is the unit's cluster in the first of those seasons.
    """

    body: str
    role: Role
    title: str
    name: str
    cluster: str | None = None
    seasons: tuple[str, ...] = ()

    @property
    def viet(self) -> str:
        """Return «title, name»; only the name for a council, or if it has the title."""
        is_in_name = self.role is Role.COUNCIL or self.title in self.name
        return self.name if is_in_name else f"{self.title}, {self.name}"

    def actor(self, person: str) -> Actor:
        """Return a person as acting in this role."""
        return Actor(person=person, body=self.body, role=self.role)


class WorkContext(NamedTuple):
    """The roles of a person today, and the season that is shown if none is asked for."""

    roles: tuple[PresentRole, ...]
    season: str | None


NO_ROLES = WorkContext((), None)
"""The result for a person without any role."""


def work_context(ledger: Ledger, person: str, on: date, season: str | None = None) -> WorkContext:
    """Return a person's roles on a day; the members of a unit that leads a cluster also lead it.

    With a season, open or closed, clusters and leaders are those of that season alone.
    """
    key = ("at work", person, on, season)
    return ledger.cache.cached_result(key, lambda: _load_work_context(ledger, person, on, season))


def roles_of_unit(ledger: Ledger, unit: str, on: date, season: str) -> tuple[PresentRole, ...]:
    """Return the roles that any member of a unit has in a season."""

    def ask() -> tuple[PresentRole, ...]:
        member = PresentRole(unit, Role.MEMBER, Role.MEMBER.viet, unit)
        return tuple(_member_roles(ledger, member, [ledger.state(Season, season)], on))

    return ledger.cache.cached_result(("roles of unit", unit, on, season), ask)


def bygone_seasons(ledger: Ledger, on: date) -> frozenset[str]:
    """Return the seasons that nobody closed, though they are long over and a later one runs."""
    return frozenset(ledger.column(_BYGONE, (on - STALE_AFTER, on)))


def seasons_of(roles: Sequence[PresentRole], body: str, role: Role) -> tuple[str, ...]:
    """Return the seasons in which one of a person's roles works, in any cluster."""
    matches = (present for present in roles if (present.body, present.role) == (body, role))
    return tuple(dict.fromkeys(season for present in matches for season in present.seasons))


def _load_work_context(
    ledger: Ledger, person: str, on: date, only_season: str | None
) -> WorkContext:
    held_roles = roles_of(ledger, person).roles_on(on)
    if not held_roles:
        return NO_ROLES
    with ledger.glancing() as connection:
        names = dict(
            connection.execute(_BODY_NAMES_SQL, ([entry.body for entry in held_roles],)).fetchall()
        )
        all_seasons = [
            Season(
                stream=Season.stream_id(code),
                council=council,
                starts_on=starts_on,
                ends_on=ends_on,
                closed=is_closed,
            )
            for code, council, starts_on, ends_on, is_closed in connection.execute(_SEASONS, (on,))
        ]
    requested_seasons = [season for season in all_seasons if _code(season) == only_season]
    seasons = requested_seasons or _active_seasons(all_seasons)
    roles: list[PresentRole] = []
    for body, role in held_roles:
        if role is Role.COUNCIL and not names.get(body) and ledger.state(Council, body).version:
            continue  # it has events but no name: it was established in error, so it cannot act
        present = PresentRole(body, role, title=role.viet, name=names.get(body, body))
        if role is Role.MEMBER:
            roles += _member_roles(ledger, present, seasons, on)
        else:
            roles.append(_office_role(ledger, present, seasons, on))
    role_seasons = {season for present in roles for season in present.seasons}
    default_season = next((code for code in map(_code, seasons) if code in role_seasons), None)
    return WorkContext(tuple(roles), default_season)


def _office_role(
    ledger: Ledger, present: PresentRole, seasons: Sequence[Season], on: date
) -> PresentRole:
    """Complete a role other than a unit member's: add the seasons of the councils it serves."""
    role = present.role
    if role is Role.COUNCIL:
        return present._replace(seasons=_season_codes_of(seasons, [present.body]))
    councils = councils_served(ledger, present.body, on, standing_bodies(ledger, on))
    role_seasons = _season_codes_of(seasons, councils)
    is_titled_by_regulation = role.value in BODIES and role is not Role.STANDING_BODY
    if is_titled_by_regulation:
        rules = rules_for_wording(ledger, next(iter(role_seasons), None), on)
        present = present._replace(title=role.called(rules.names))
    return present._replace(seasons=role_seasons)


def _code(season: Season) -> str:
    return Season.part(season.stream, "season")


def _active_seasons(seasons: Sequence[Season]) -> list[Season]:
    """Return the open seasons, and the latest of each council that has no open one."""
    # `seasons` is in the order of `_SEASONS`; reversed, each council's first one wins its key.
    first = {season.council: season for season in reversed(seasons)}
    return [season for season in seasons if not season.closed or season is first[season.council]]


def _season_codes_of(seasons: Sequence[Season], councils: Collection[str]) -> tuple[str, ...]:
    """Return the codes of the councils' seasons; a body that serves none works in all."""
    return tuple(_code(season) for season in seasons if not councils or season.council in councils)


def _member_roles(
    ledger: Ledger, member: PresentRole, seasons: Sequence[Season], on: date
) -> Iterator[PresentRole]:
    """Yield the roles of a unit's member: those in which the unit leads, then plain membership."""
    with ledger.glancing() as connection:
        unit_memberships = memberships(connection, member.body)
        council_by_cluster = dict(
            connection.execute(_COUNCILS, ([m.cluster for m in unit_memberships],)).fetchall()
        )
    cluster_by_season: dict[str, str] = {}
    for season in seasons:
        council = season.council
        in_council = [m for m in unit_memberships if council_by_cluster.get(m.cluster) == council]
        if cluster := cluster_on_day(in_council, on, season):
            cluster_by_season[_code(season)] = cluster
    yield from _leader_roles(ledger, member, cluster_by_season, on)
    # A unit that is in no cluster in these seasons works in those of all its clusters' councils.
    yield member._replace(
        cluster=next(iter(cluster_by_season.values()), None),
        seasons=tuple(cluster_by_season) or _season_codes_of(seasons, council_by_cluster.values()),
    )


def _leader_roles(
    ledger: Ledger, member: PresentRole, cluster_by_season: dict[str, str], on: date
) -> Iterator[PresentRole]:
    """Yield a role for each post, head or deputy, that the member's unit holds in its clusters."""
    for cluster in dict.fromkeys(cluster_by_season.values()):
        state = ledger.state(Cluster, cluster)
        seasons = [season for season, code in cluster_by_season.items() if code == cluster]
        for role, post in _LEADS.items():
            seasons_led = tuple(
                season for season in seasons if state.holder(post, on, season) == member.body
            )
            if seasons_led:
                title = leader_title(state, post)
                yield member._replace(role=role, title=title, cluster=cluster, seasons=seasons_led)


def leader_title(cluster: Cluster, role: Leads) -> str:
    """Return what the head or deputy of a cluster, or of a block, is called."""
    return leaders_called(Role(role).viet, cluster.kind or "CUM")

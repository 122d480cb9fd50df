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
from ledger.projections.directory import belongs_to, memberships
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import councils_served, roles_of, standing_bodies
from ledger.rulebook.leadership import Leads, leaders_called
from ledger.rulebook.regulation import BODIES

STALE = timedelta(days=90)
"""Seasons and tasks that ended or fell due longer ago than this lose their priority."""

_LEADS: dict[Role, Leads] = {Role.HEAD: "HEAD", Role.DEPUTY: "DEPUTY"}

_PLACES = (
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
    """A role that somebody holds today; `name` is that of its body, `cluster` that of a unit.

    `seasons` are those in which the role works, the running one first; `cluster` is of the first.
    """

    body: str
    role: Role
    title: str
    name: str
    cluster: str | None = None
    seasons: tuple[str, ...] = ()

    @property
    def viet(self) -> str:
        """Return the Vietnamese title and organisation; only the latter if it has the title."""
        is_in_name = self.role is Role.COUNCIL or self.title in self.name
        return self.name if is_in_name else f"{self.title}, {self.name}"

    def actor(self, person: str) -> Actor:
        """Return a person as acting in this role."""
        return Actor(person=person, body=self.body, role=self.role)


class AtWork(NamedTuple):
    """The roles of a person today, and the season that is shown if none is asked for."""

    roles: tuple[PresentRole, ...]
    season: str | None


NOWHERE = AtWork((), None)
"""The result for a person without any role."""


def at_work(ledger: Ledger, person: str, on: date, season: str | None = None) -> AtWork:
    """Return a person's roles on a day; the members of a unit that leads a cluster also lead it.

    With a season, open or closed, clusters and leaders are those of that season alone.
    """
    key = ("at work", person, on, season)
    return ledger.kept.cached_result(key, lambda: _at_work(ledger, person, on, season))


def roles_of_unit(ledger: Ledger, unit: str, on: date, season: str) -> tuple[PresentRole, ...]:
    """Return the roles that any member of a unit has in a season."""

    def ask() -> tuple[PresentRole, ...]:
        member = PresentRole(unit, Role.MEMBER, Role.MEMBER.viet, unit)
        return tuple(_of_unit(ledger, member, [ledger.state(Season, season)], on))

    return ledger.kept.cached_result(("roles of unit", unit, on, season), ask)


def bygone_seasons(ledger: Ledger, on: date) -> frozenset[str]:
    """Return the seasons that nobody closed, though they are long over and a later one runs."""
    return frozenset(ledger.column(_BYGONE, (on - STALE, on)))


def seasons_of(roles: Sequence[PresentRole], body: str, role: Role) -> tuple[str, ...]:
    """Return the seasons in which one of a person's roles works, in any cluster."""
    matches = (present for present in roles if (present.body, present.role) == (body, role))
    return tuple(dict.fromkeys(season for present in matches for season in present.seasons))


def _at_work(ledger: Ledger, person: str, on: date, only_season: str | None) -> AtWork:
    held_roles = roles_of(ledger, person).held(on)
    if not held_roles:
        return NOWHERE
    with ledger.glancing() as connection:
        names = dict(
            connection.execute(_PLACES, ([entry.body for entry in held_roles],)).fetchall()
        )
        all_seasons = [
            Season(
                stream=Season.stream_id(code),
                council=council,
                starts_on=first,
                ends_on=last,
                closed=over,
            )
            for code, council, first, last, over in connection.execute(_SEASONS, (on,))
        ]
    seasons = [s for s in all_seasons if s.code(1) == only_season] or _in_work(all_seasons)
    roles: list[PresentRole] = []
    for body, role in held_roles:
        if role is Role.COUNCIL and not names.get(body) and ledger.state(Council, body).version:
            continue  # the council was established in error, so all its acts are refused
        present = PresentRole(body, role, role.viet, names.get(body, body))
        if role is Role.MEMBER:
            roles += _of_unit(ledger, present, seasons, on)
            continue
        councils: Collection[str] = (body,)
        if role is not Role.COUNCIL:
            councils = councils_served(ledger, body, on, standing_bodies(ledger, on))
        role_seasons = _of_councils(seasons, councils)
        if role.value in BODIES and role not in {Role.COUNCIL, Role.STANDING_BODY}:
            rules = rules_at_hand(ledger, next(iter(role_seasons), None), on)
            present = present._replace(title=role.called(rules.names))
        roles.append(present._replace(seasons=role_seasons))
    own_seasons = {season for entry in roles for season in entry.seasons}
    return AtWork(
        tuple(roles), next((s.code(1) for s in seasons if s.code(1) in own_seasons), None)
    )


def _in_work(seasons: Sequence[Season]) -> list[Season]:
    """Return the open seasons, and the latest of each council that has no open one."""
    first = {season.council: season for season in reversed(seasons)}
    return [season for season in seasons if not season.closed or season is first[season.council]]


def _of_councils(seasons: Sequence[Season], councils: Collection[str]) -> tuple[str, ...]:
    """Return the codes of the councils' seasons; a body that serves none works in all."""
    return tuple(s.code(1) for s in seasons if not councils or s.council in councils)


def _of_unit(
    ledger: Ledger, member: PresentRole, seasons: Sequence[Season], on: date
) -> Iterator[PresentRole]:
    """Yield the roles of a unit's member: those in which the unit leads, then its own."""
    with ledger.glancing() as connection:
        unit_memberships = memberships(connection, member.body)
        councils = dict(
            connection.execute(_COUNCILS, ([m.cluster for m in unit_memberships],)).fetchall()
        )
    clusters: dict[str, str] = {}
    for season in seasons:
        in_council = [m for m in unit_memberships if councils.get(m.cluster) == season.council]
        if cluster := belongs_to(in_council, on, season):
            clusters[season.code(1)] = cluster
    for cluster in dict.fromkeys(clusters.values()):
        state = ledger.state(Cluster, cluster)
        its_seasons = [season for season, code in clusters.items() if code == cluster]
        for role, leads in _LEADS.items():
            if led := tuple(s for s in its_seasons if state.holder(leads, on, s) == member.body):
                title = leader_title(state, leads)
                yield member._replace(role=role, title=title, cluster=cluster, seasons=led)
    yield member._replace(
        cluster=next(iter(clusters.values()), None),
        seasons=tuple(clusters) or _of_councils(seasons, councils.values()),
    )


def leader_title(cluster: Cluster, role: Leads) -> str:
    """Return what the head or deputy of a cluster, or of a block, is called."""
    return leaders_called(Role(role).viet, cluster.kind or "CUM")

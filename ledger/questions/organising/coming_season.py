"""Query: the defaults for opening the next season (năm sau), carried over from this one.

They cover its code, dates, regulation, clusters, leaders and criteria. A unit is
«introduced» when a cluster's members nominate it as next season's head or deputy.
"""

from collections.abc import Iterator, Mapping
from datetime import date, timedelta
from itertools import chain, count
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster, LeadershipIntroduced
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.kernel import patterns as re
from ledger.kernel.values import ONE_DAY, viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import unknown_season
from ledger.rulebook.binding import years_later
from ledger.rulebook.leadership import VIET_LEADS, Leads
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import out_of_date, regulation_end

_YEAR = re.compile(r"(?<!\d)20\d\d(?!\d)|(?<=20\d\d[-–/])\d\d(?!\d)")


class ComingCluster(NamedTuple):
    """A cluster on the next season's first day, with its likely leaders and its present criteria.

    For `carried_over_roles` nobody was introduced, so this season's holder is proposed.
    """

    state: Cluster
    leaders: Mapping[Leads, str]
    carried_over_roles: tuple[Leads, ...]
    criteria: tuple[CriteriaSet, ...]


class ComingSeason(NamedTuple):
    """The season after one. `members` has each unit that can take part, with its cluster or None.

    `this_ends_on` is the last day of the season before it.
    """

    code: str
    name: str
    starts_on: date
    ends_on: date
    this_ends_on: date
    regulation: str | None
    clusters: Mapping[str, ComingCluster]
    members: Mapping[str, str | None]


def a_year_later(text: str) -> str:
    """Return a season's code or name with each year in it raised by one; empty if it has none.

    >>> [a_year_later(one) for one in ("2026", "Năm học 2026-2027", "NH2026-27", "2024-2", "A")]
    ['2027', 'Năm học 2027-2028', 'NH2027-28', '2025-2', '']
    """
    later, years = _YEAR.subn(lambda year: f"{int(year[0]) + 1:02d}", text)
    return later if years else ""


def next_opened_season(ledger: Ledger, season: str) -> Season | None:
    """Return the first later season of the same council and kind; None if none is opened."""
    seasons = _cached_seasons(ledger)
    if (this := seasons.get(season)) is None or this.ends_on is None:
        return None
    peers = (s for s in seasons.values() if (s.council, s.kind) == (this.council, this.kind))
    later = [s for s in peers if s.starts_on and s.starts_on > this.ends_on]
    return min(later, key=lambda s: s.starts_on or date.max, default=None)


def awaits_next_season(ledger: Ledger, season: str) -> bool:
    """Return whether a season has begun, and none is opened after it."""
    this = _cached_seasons(ledger).get(season)
    has_begun = this is not None and this.starts_on is not None and this.starts_on <= ledger.today()
    return has_begun and next_opened_season(ledger, season) is None


def next_season_days(this: Season) -> tuple[date, date]:
    """Return the default first and last day of the season that follows `this`."""
    after = (this.ends_on or date.min) + ONE_DAY
    anniversary = years_later(this.starts_on or date.min, 1)
    first_day = max(after, anniversary) if this.kind == "SCHOOL" else after
    return first_day, years_later(after, 1) - ONE_DAY


def coming_season(ledger: Ledger, season: str, starts_on: date | None = None) -> ComingSeason:
    """Return the defaults for the season after `season`. Raises `Unknown` if that is unknown."""
    seasons = _seasons(ledger)
    this = seasons.get(season)
    if this is None or this.starts_on is None or this.ends_on is None:
        raise unknown_season(ledger, season)
    usual, last = next_season_days(this)
    first = starts_on or usual
    school = this.kind == "SCHOOL"
    likely = a_year_later(season) or str(first.year)
    codes = chain([likely], (f"{likely}-{n}" for n in count(2)))
    code = next(
        candidate
        for candidate in codes
        if candidate not in seasons or not seasons[candidate].starts_on
    )
    plain = f"Năm học {first.year}-{last.year}" if school else f"Năm thi đua {last.year}"

    clusters = [*ledger.states(Cluster).values()]
    own_clusters = {
        cluster.code(1): cluster
        for cluster in clusters
        if cluster.council == this.council and cluster.existed_on(first)
    }
    cluster_of = {unit: cluster.code(1) for cluster in clusters for unit in cluster.roster(first)}
    units = ledger.states(Unit).values()
    existing = sorted(unit.code(1) for unit in units if unit.exists(first))
    members = {
        unit: cluster_of.get(unit)
        for unit in existing
        if unit not in cluster_of or cluster_of[unit] in own_clusters
    }
    sets = [*ledger.states(CriteriaSet, season).values()]
    coming = {}
    for cluster, state in sorted(own_clusters.items()):
        leaders, staying = _leaders(state, this, code, first)
        criteria = tuple(
            table for table in sets if table.latest_version and table.code(2) == cluster
        )
        coming[cluster] = ComingCluster(state, leaders, staying, criteria)
    regulation = _regulation(ledger, this, first)
    name = a_year_later(this.name) or plain
    return ComingSeason(code, name, first, last, this.ends_on, regulation, coming, members)


def _cached_seasons(ledger: Ledger) -> dict[str, Season]:
    return ledger.cache.cached_result("all seasons", lambda: _seasons(ledger))


def _seasons(ledger: Ledger) -> dict[str, Season]:
    states = ledger.states(Season).values()
    return {state.code(1): state for state in states}


def _leaders(
    cluster: Cluster, this: Season, code: str, first: date
) -> tuple[dict[Leads, str], tuple[Leads, ...]]:
    """Return the proposed leaders of the season `code`, and the roles that are merely carried over.

    Each role goes to the unit already assigned, else the one nominated, else its current holder.
    """
    members = cluster.roster(first)
    season = this.code(1)
    nominees: dict[Leads, str] = {}
    for facts in (event.facts for event in cluster.past):
        if isinstance(facts, LeadershipIntroduced) and (
            facts.season == code or (facts.meeting or "").startswith(Meeting.stream_prefix(season))
        ):
            nominees[facts.role] = facts.unit
    holders = {role: cluster.holder(role, first, code) for role in VIET_LEADS}
    leaders: dict[Leads, str] = {}
    for role, holder in holders.items():
        unit = holder or nominees.get(role)
        if unit and unit in members and (holder or unit not in holders.values()):
            leaders[role] = unit
    staying: list[Leads] = []
    for role in VIET_LEADS:
        unit = cluster.holder(role, this.clamp_date(first), season)
        if role not in leaders and unit and unit in members and unit not in leaders.values():
            leaders[role] = unit
            staying.append(role)
    return leaders, tuple(staying)


def _regulation(ledger: Ledger, this: Season, first: date) -> str | None:
    """Return a season's last regulation, or the one that has replaced it by a day."""
    if not this.regulations:
        return None
    rules = ledger.regulations.by_id(this.regulations[-1].regulation)
    visited_ids: set[str] = set()
    while rules.id not in visited_ids:
        visited_ids.add(rules.id)
        successor = _successor(ledger, rules, this.council)
        if successor and successor.valid_from <= first:
            rules = successor
    return rules.id


def _successor(ledger: Ledger, rules: Regulation, council: str) -> Regulation | None:
    """Return the regulation that replaces `rules`, or None; one the office issued is preferred."""
    for state in reversed(ledger.regulations.issued_regulations()):
        if state.issued and state.issued.replaces == rules.id and state.council in {None, council}:
            return ledger.regulations.by_id(state.code(1))
    expiry = regulation_end(rules)
    return ledger.regulations.by_id(expiry.instead) if expiry and expiry.instead else None


def regulation_remarks(
    ledger: Ledger, this: Season, regulation: str | None, ends_on: date
) -> Iterator[str]:
    """Yield Vietnamese warnings if next season's regulation is missing, different or expiring."""
    if regulation is None:
        yield "năm nay chưa áp dụng quy định nào, nên năm sau cũng chưa có quy định"
        return
    rules = ledger.regulations.by_id(regulation)
    if this.regulations and this.regulations[-1].regulation != regulation:
        yield f"năm sau theo quy định khác năm nay: «{rules.title}» ({rules.status})"
    if late := out_of_date(rules, ends_on, ledger.regulations.successor(rules, this.council)):
        yield late.words()


def first_season_defaults(first: date) -> dict[str, str]:
    """Return form values for a one-year season from `first`; a school year unless on 1 January."""
    last = date(first.year + 1, first.month, 1) + timedelta(days=first.day - 2)
    one_year = first.year == last.year
    return {
        "name": f"Năm {first.year}" if one_year else f"Năm học {first.year}-{last.year}",
        "kind": "CALENDAR" if one_year else "SCHOOL",
        "starts_on": viet_day(first),
        "ends_on": viet_day(last),
    }


def free_season_code(ledger: Ledger, starts_on: str) -> str:
    """Return an unused season code: the year in the text `starts_on`, with a suffix if taken."""
    match = re.search(r"[0-9]{4}", starts_on)
    year = match[0] if match else str(ledger.today().year)
    streams = ledger.journal.streams(Season.stream_prefix())
    codes = (year, *(f"{year}-{n + 2}" for n in range(len(streams))))
    return next(code for code in codes if Season.stream_id(code) not in streams)

"""Query: who led a cluster and when, with rotation, vacancies and delegations.

A cluster is a group of competing units, of which one is its Head and one its Deputy for a season.
The regulation (clause A.I.2) asks for rotation but does not define it. A unit that leads twice in a
row is never refused, but always shown (R-02). Days without a Head or Deputy are shown too, whatever
the reason. The results' fields `assigned`, `introduced`, `granted` and `ended` are event positions.
A `Binding` is a value (`what`) that holds from one day to another.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from itertools import pairwise

from ledger.aggregates.cluster import (
    Cluster,
    DelegationEnded,
    DelegationGranted,
    LeadershipAssigned,
    LeadershipEnded,
    LeadershipIntroduced,
)
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import ONE_DAY, VIETNAM, DocumentRef, Value, viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment, cut_view, not_found
from ledger.rulebook.binding import Binding, NameHistory
from ledger.rulebook.leadership import Leader, Leads

ROLES: tuple[Leads, ...] = ("HEAD", "DEPUTY")


class Term(Value):
    """A unit's term as Head or Deputy, named as on its first day.

    `introduced` and `meeting`: the event and the meeting at which the members introduced the unit
    for that season, if they did. `again`: the unit also held the role last in the season before.
    `left_on`: the last day as a member, where the unit left the cluster within the term.
    """

    role: Leads
    unit: str
    name: str
    season: str | None = None
    from_day: date
    to_day: date
    assigned: int
    document: DocumentRef | None = None
    introduced: int | None = None
    meeting: str | None = None
    ended_early: bool = False
    ended: int | None = None
    reason: str | None = None
    left_on: date | None = None
    again: bool = False


class Vacancy(Value):
    """Days of a season, first and last included, on which a role was vacant."""

    role: Leads
    season: str
    from_day: date
    to_day: date


class ActingTold(Value):
    """A delegation by which the Deputy acted for the Head: in what, and from when to when.

    `acts`: the only acts it is for; none: all that its scope says.
    """

    head: str
    head_name: str
    deputy: str
    deputy_name: str
    scope: str
    acts: tuple[str, ...] = ()
    season: str | None = None
    from_day: date
    to_day: date
    granted: int
    document: DocumentRef
    ended_early: bool = False
    ended: int | None = None
    reason: str | None = None


class ClusterLeadership(Answer):
    """A cluster's terms by role and first day, the days without a leader, and the delegations."""

    cluster: str
    name: str
    terms: tuple[Term, ...]
    vacancies: tuple[Vacancy, ...]
    delegations: tuple[ActingTold, ...]


def leadership(
    ledger: Ledger, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> ClusterLeadership:
    """Return who led a cluster and when. Raises `Unknown` if the cluster did not exist yet.

    Vacancies are listed up to `valid_on`, or else up to the day of the requested point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    stream = Cluster.stream_id(cluster)
    history = ledger.journal.history(stream, cut)
    state = Cluster.folded(stream, history)
    if state.from_day is None:
        raise not_found(ledger, stream, cut, f"không có cụm, khối {cluster}", f"cluster {cluster}")
    events = standing(history)  # without voided events
    names = _names(ledger, state, cut)
    last = valid_on or moment.recorded_at.astimezone(VIETNAM).date()
    return ClusterLeadership(
        as_of=cut_view(moment),
        valid_on=valid_on,
        cluster=cluster,
        name=state.names.on(last),
        terms=tuple(_terms(state, events, names)),
        vacancies=tuple(_vacancies(state, _seasons(ledger, state, cut), last)),
        delegations=tuple(_delegations(state, events, names)),
    )


def _terms(
    state: Cluster, events: Sequence[AnyRecorded], names: dict[str, NameHistory]
) -> list[Term]:
    """Return the terms, Heads first, each role by first day."""
    assignments = [r for r in events if isinstance(r.facts, LeadershipAssigned)]
    rows = list(zip(state.leadership.terms, assignments, strict=True))
    rows.sort(key=lambda row: (ROLES.index(row[0].what.role), row[0].from_day, row[1].position))
    return [
        _term(
            state,
            term,
            assignment,
            events,
            names[term.what.unit],
            is_repeat=_leads_again(term, rows),
        )
        for term, assignment in rows
    ]


def _term(
    state: Cluster,
    term: Binding[Leader],
    assignment: AnyRecorded,
    events: Sequence[AnyRecorded],
    names: NameHistory,
    *,
    is_repeat: bool,
) -> Term:
    unit, role, season = term.what
    first, last = term.from_day, term.to_day or term.from_day

    def events_on_term(kind: type[LeadershipEnded | LeadershipIntroduced]) -> Iterator[AnyRecorded]:
        for event in events:
            facts = event.facts
            if (
                isinstance(facts, kind)
                and Leader(facts.unit, facts.role, facts.season) == term.what
            ):
                yield event

    ending = _last(
        event
        for event in events_on_term(LeadershipEnded)
        if event.position > assignment.position and event.facts.to_day == term.to_day
    )
    introduction = _last(
        event
        for event in events_on_term(LeadershipIntroduced)
        if event.position < assignment.position
    )
    left = [b.to_day for b in state.members if b.what == unit and b.to_day and first <= b.to_day]
    return Term(
        role=role,
        unit=unit,
        name=names.on(first),
        season=season,
        from_day=first,
        to_day=last,
        assigned=assignment.position,
        document=assignment.facts.document,
        introduced=introduction.position if introduction else None,
        meeting=introduction.facts.meeting if introduction else None,
        ended_early=term.ended,
        ended=ending.position if ending else None,
        reason=ending.facts.reason if ending else None,
        left_on=min((day for day in left if day <= last), default=None),
        again=is_repeat,
    )


def _leads_again(
    term: Binding[Leader], rows: Sequence[tuple[Binding[Leader], AnyRecorded]]
) -> bool:
    """Return whether the unit also held the role last before this term's season."""
    before = []
    for other, _ in rows:
        is_same_season = other.what.season is not None and other.what.season == term.what.season
        is_earlier = other.from_day < term.from_day and not is_same_season
        if is_earlier and other.what.role == term.what.role:
            before.append(other.what.unit)
    return bool(before) and before[-1] == term.what.unit


def _vacancies(state: Cluster, seasons: Sequence[Season], last: date) -> Iterator[Vacancy]:
    """Return the days without a leader of each season of the cluster, up to a day."""
    for season in seasons:
        first, end = _days_in(state, season, last)
        if first is None or end is None or end < first:
            continue
        code = season.code(1)
        for role in ROLES:
            for from_day, to_day in _vacant_periods(state, role, code, first, end):
                yield Vacancy(role=role, season=code, from_day=from_day, to_day=to_day)


def _vacant_periods(
    state: Cluster, role: Leads, season: str, first: date, end: date
) -> list[tuple[date, date]]:
    """Return the periods of a season in which a role was vacant."""
    periods: list[tuple[date, date]] = []
    for from_day, to_day in _stretches(state, first, end):
        if state.holder(role, from_day, season) is not None:
            continue
        adjoins = periods and periods[-1][1] + ONE_DAY == from_day
        periods.append((periods.pop()[0] if adjoins else from_day, to_day))
    return periods


def _days_in(state: Cluster, season: Season, last: date) -> tuple[date | None, date | None]:
    """Return the overlap of the season and the cluster's lifetime, cut off at `last`."""
    if season.starts_on is None or season.ends_on is None or state.from_day is None:
        return None, None
    ends = [day for day in (season.ends_on, state.to_day, last) if day is not None]
    return max(season.starts_on, state.from_day), min(ends)


def _stretches(state: Cluster, first: date, end: date) -> list[tuple[date, date]]:
    """Split `first` to `end` into periods within which no term or membership begins or ends."""
    bound = [*state.leadership.terms, *state.members]
    cuts = {first, end + ONE_DAY}
    for binding in bound:
        cuts.update(
            day for day in (binding.from_day, binding.to_day and binding.to_day + ONE_DAY) if day
        )
    days = sorted(day for day in cuts if first <= day <= end + ONE_DAY)
    return [(start, next_start - ONE_DAY) for start, next_start in pairwise(days)]


def _delegations(
    state: Cluster, counting: Sequence[AnyRecorded], names: dict[str, NameHistory]
) -> Iterator[ActingTold]:
    """Return the delegations in the order in which they were granted."""
    grants = [event for event in counting if isinstance(event.facts, DelegationGranted)]
    for row, grant in zip(state.delegations.rows, grants, strict=True):
        ending = _last(
            event
            for event in counting
            if isinstance(event.facts, DelegationEnded) and event.facts.delegation == grant.position
        )
        facts: DelegationGranted = grant.facts
        yield ActingTold(
            head=facts.head,
            head_name=names[facts.head].on(facts.from_day),
            deputy=facts.deputy,
            deputy_name=names[facts.deputy].on(facts.from_day),
            scope=facts.scope,
            acts=facts.acts or (),
            season=facts.season,
            from_day=facts.from_day,
            to_day=row.to_day or facts.to_day,
            granted=grant.position,
            document=facts.document,
            ended_early=row.ended,
            ended=ending.position if ending else None,
            reason=ending.facts.reason if ending else None,
        )


def _last(events: Iterator[AnyRecorded]) -> AnyRecorded | None:
    return max(events, key=lambda r: r.position, default=None)


def _seasons(ledger: Ledger, state: Cluster, cut: Cut) -> list[Season]:
    """Return the seasons of the cluster's council, earliest first."""
    seasons = ledger.states(Season, until=cut).values()
    of_council = [s for s in seasons if s.council == state.council and s.starts_on is not None]
    return sorted(of_council, key=lambda s: (s.starts_on or date.min, s.stream))


def _names(ledger: Ledger, state: Cluster, cut: Cut) -> dict[str, NameHistory]:
    """Return the names of all units that ever led the cluster or had a delegation, by code."""
    units = {t.what.unit for t in state.leadership.terms}
    units |= {u for d in state.delegations.rows for u in (d.what.head, d.what.deputy)}
    states = ledger.states_of(Unit, [Unit.stream_id(u) for u in sorted(units)], cut)
    return {u.code(1): u.names or NameHistory().with_name(u.code(1), date.min) for u in states}


def future_term_note(ledger: Ledger, actor: Actor, place: Mapping[str, str]) -> str:
    """Return a Vietnamese suffix that says when the actor's future term begins; empty if none.

    `place` gives the cluster and the season.
    """
    terms = ledger.state(Cluster, place.get("cluster")).leadership.terms
    leader_keys = {(actor.body, actor.role.value, season) for season in (place.get("season"), None)}
    ahead = [
        term.from_day
        for term in terms
        if term.what in leader_keys and term.from_day > ledger.today()
    ]
    return f": nhiệm kỳ của đơn vị bắt đầu từ ngày {viet_day(min(ahead))}" if ahead else ""

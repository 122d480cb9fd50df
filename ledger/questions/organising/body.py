"""Query: the profile of an organisation («body»): a unit, office, council or cluster.

It lists the organisation's names, people, cluster memberships and terms of leadership.
"""

from collections.abc import Collection, Sequence
from datetime import date

from ledger.aggregates.cluster import Cluster, ClusterDissolved, LeadershipAssigned, MemberAdmitted
from ledger.aggregates.organisation import Dissolved
from ledger.aggregates.role_binding import RoleBinding
from ledger.english.phrases import phrase
from ledger.kernel.events import AnyRecorded, spellings, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.projections.directory import memberships
from ledger.questions.answer import Answer, EventTold, cut_view, event_view
from ledger.questions.organising.directory import RoleListed
from ledger.questions.organising.present_roles import leader_title

_NAMES_SQL = (
    "select kind, says, at_position from reading.findable where code = %s"
    " and kind in ('unit', 'body', 'council', 'cluster') order by at_position"
)
_STAFF_SQL = (
    "select distinct code from reading.findable where kind = 'person' and of = %s order by 1"
)
_SCORED_SEASONS_SQL = (
    "select s.season from reading.score c join reading.season s using (season)"
    " where c.unit = %s order by s.starts_on desc"
)


class NameGiven(Value):
    """A name, and the event that gave it."""

    name: str
    position: int


class WorkedThere(Value):
    """A person with one of their roles at a body."""

    person: str
    role: RoleListed


class MemberOf(Value):
    """A cluster that a unit belongs or belonged to."""

    cluster: str
    from_day: date
    to_day: date | None = None
    position: int | None = None
    """The event that admitted it."""


class TermLed(Value):
    """A term in which a unit led a cluster; `title` is what its head or deputy is called."""

    cluster: str
    unit: str
    title: str
    from_day: date
    to_day: date | None = None
    position: int | None = None
    """The event that began the term."""


class BodyView(Answer):
    """A unit, office, council or cluster: its names, its people, its clusters and its seasons.

    `led` are the terms that a unit led, or in which a cluster was led, the latest first.
    """

    code: str
    kind: str
    names: tuple[NameGiven, ...]
    people: tuple[WorkedThere, ...]
    member_of: tuple[MemberOf, ...]
    led: tuple[TermLed, ...]
    seasons: tuple[str, ...]
    """The seasons in which a unit has a scorecard, the latest first."""
    is_void: bool = False
    """Whether its registration was declared an error."""
    ended: EventTold | None = None
    """The event by which it was dissolved or merged."""


def body(ledger: Ledger, code: str) -> BodyView:
    """Return an organisation's current profile. Raises `Unknown` if none has this code."""
    _, moment = ledger.cut(None)
    with ledger.reading() as connection:
        name_rows = connection.execute(_NAMES_SQL, (code,)).fetchall()
        if not name_rows:
            raise Unknown(phrase("sổ cái không có đơn vị, cơ quan mang mã {code}", code=code))
        role_streams = [
            RoleBinding.stream_id(person) for (person,) in connection.execute(_STAFF_SQL, (code,))
        ]
        clusters = memberships(connection, code)
        seasons = [season for (season,) in connection.execute(_SCORED_SEASONS_SQL, (code,))]
    kind = name_rows[0][0]
    history = ledger.journal.history(f"{kind}/{code}")
    given_names = spellings(history)
    ends = (r for r in standing(history) if isinstance(r.facts, Dissolved | ClusterDissolved))
    # If the registration was voided there is no valid name, so show the last one recorded.
    names = [(spelling.name, spelling.position) for spelling in given_names] or [name_rows[-1][1:]]
    rosters = ledger.journal.histories([Cluster.stream_id(member.cluster) for member in clusters])
    return BodyView(
        as_of=cut_view(moment),
        code=code,
        kind=kind,
        names=tuple(NameGiven(name=name, position=position) for name, position in names),
        people=tuple(
            WorkedThere(
                person=roles.code(1),
                role=RoleListed.of(binding),
            )
            for roles in ledger.states_of(RoleBinding, role_streams)
            for binding in roles.bindings
            if binding.what.body == code
        ),
        member_of=tuple(
            MemberOf(
                cluster=member.cluster,
                from_day=member.from_day,
                to_day=member.to_day,
                position=_start_position(
                    standing(rosters[Cluster.stream_id(member.cluster)]),
                    MemberAdmitted,
                    code,
                    member.from_day,
                ),
            )
            for member in clusters
        ),
        led=_terms(ledger, {code}) if kind == "cluster" else terms_led(ledger, code),
        seasons=tuple(seasons),
        is_void=not given_names,
        ended=next(map(event_view, ends), None),
    )


def _start_position(
    events: Sequence[AnyRecorded], kind: type, unit: str, first: date
) -> int | None:
    """Return the position of the event by which a unit's membership or term began on a day."""
    of_kind = (r for r in reversed(events) if isinstance(r.facts, kind))
    return next(
        (r.position for r in of_kind if (r.facts.unit, r.facts.from_day) == (unit, first)), None
    )


def terms_led(ledger: Ledger, unit: str) -> tuple[TermLed, ...]:
    """Return the terms in which a unit led a cluster, the latest first."""
    with ledger.reading() as connection:
        clusters = {member.cluster for member in memberships(connection, unit)}
    return tuple(term for term in _terms(ledger, clusters) if term.unit == unit)


def _terms(ledger: Ledger, clusters: Collection[str]) -> tuple[TermLed, ...]:
    """Return the terms of heads and deputies of some clusters, the latest first."""
    states = ledger.states_of(Cluster, [Cluster.stream_id(code) for code in sorted(clusters)])
    terms = [
        TermLed(
            cluster=state.code(1),
            position=_start_position(state.past, LeadershipAssigned, term.what.unit, term.from_day),
            unit=term.what.unit,
            title=leader_title(state, term.what.role),
            from_day=term.from_day,
            to_day=term.to_day,
        )
        for state in states
        for term in state.leadership.terms
    ]
    return tuple(sorted(terms, key=lambda term: term.from_day, reverse=True))

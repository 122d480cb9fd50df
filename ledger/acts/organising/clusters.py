"""Commands for a cluster (cụm, khối thi đua), a group of units that compete with each other.

They establish, rename, merge and dissolve clusters, and change their members. The City, which is
the authority above the organising office, submits them, or a clerk does on its behalf (`FOR_CITY`).
An office may instead found its clusters itself: see `ledger.acts.custom_regulations`.

`desk` is the command's context. An `Act` is a decision on one stream, and `relies_on` has the
expected versions of the streams that were read. `state.code(1)` is the code in a stream's id.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date
from typing import Annotated, Any

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.custom_regulations import adapted_rights
from ledger.acts.faults import with_errors_at_field
from ledger.acts.lookups import (
    on_new_stream,
    require_unique,
    require_unused_code,
    with_duplicate_notices,
)
from ledger.acts.offering import Offering
from ledger.acts.policy import require
from ledger.acts.required_fields import Paper
from ledger.acts.rights import CITY, FOR_CITY
from ledger.acts.scope import resolve
from ledger.aggregates.cluster import Cluster, MemberAdmitted, MemberMove
from ledger.aggregates.cluster.terms import KindOfCluster, MemberMoves
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Act, Decided, Receipt
from ledger.kernel.bilingual import both
from ledger.kernel.events import Event
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import ClusterCode, CouncilCode, FromDay, Name, NewCode, ToDay, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY, DocumentRef, viet_day
from ledger.questions.organising.directory import body_above

CLUSTER = Cluster.stream_template
DISSOLVE = "Giải thể cụm, khối"
MERGE = "Sáp nhập cụm, khối"
LEAVE = "Đưa đơn vị ra khỏi cụm, khối"

EndsMemberships = Annotated[
    bool,
    Called(
        "Đưa đơn vị kết thúc hoạt động ra khỏi cụm, khối",
        "Cùng ngày và theo cùng văn bản; đơn vị cũng thôi làm trưởng, phó.",
    ),
]


@act(
    "cluster.establish",
    "clusters",
    says="Thành lập cụm, khối thi đua",
    records="cluster.established",
    about="cluster.members",
    may=(CITY, FOR_CITY),
    names=("council",),
    looks_ahead=True,
    offer=Offering(creates=("cluster",), code_prefix="CUM"),
)
def establish(
    desk: Desk,
    *,
    code: NewCode,
    name: Name,
    kind: KindOfCluster,
    council: CouncilCode,
    from_day: FromDay,
    document: Paper = None,
) -> Receipt:
    """Set up a cluster by a decision of the City, under a new code."""
    receipt = desk.on(Cluster, code).decide(
        on_new_stream(
            lambda cluster: cluster.establish(
                name, kind=kind, council=council, from_day=from_day, document=document
            )
        ),
        relies_on=require_unused_code(desk, "cluster", code),
    )
    return with_duplicate_notices(desk, receipt)


@act(
    "cluster.rename",
    "clusters/{cluster}/names",
    says="Đổi tên cụm, khối",
    records="cluster.renamed",
    about="cluster.members",
    may=(CITY, FOR_CITY),
    stream=CLUSTER,
    looks_ahead=True,
)
def rename(
    desk: Desk,
    cluster: ClusterCode,
    *,
    name: Name,
    from_day: FromDay,
    document: Paper = None,
) -> Receipt:
    """Rename a cluster from a date on."""
    return desk.on(Cluster, cluster).decide(
        lambda c: c.rename(name, from_day=from_day, document=document)
    )


@act(
    "cluster.dissolve",
    "clusters/{cluster}/dissolutions",
    says=DISSOLVE,
    records="cluster.dissolved",
    about="cluster.members",
    may=(CITY, FOR_CITY),
    stream=CLUSTER,
    looks_ahead=True,
    offer=Offering(ends_cluster=True),
)
def dissolve(
    desk: Desk,
    cluster: ClusterCode,
    *,
    to_day: ToDay,
    moves: MemberMoves = (),
    document: Paper = None,
) -> Receipt:
    """Dissolve a cluster after its last day; `moves` puts members into others from the next day on.

    A member that is not moved belongs to no cluster until one admits it; a finding says so.
    """
    require_unique((m.unit for m in moves), "moves")
    return _dissolve_and_move(desk, {cluster: moves}, to_day, document, "moves", DISSOLVE)


@act(
    "cluster.merge",
    "clusters/{cluster}/mergers",
    says=MERGE,
    about="cluster.members",
    may=(CITY, FOR_CITY),
    stream=CLUSTER,
    looks_ahead=True,
    offer=Offering(ends_cluster=True),
)
def merge(
    desk: Desk,
    cluster: ClusterCode,
    *,
    clusters: Annotated[tuple[ClusterCode, ...], Field(min_length=1, max_length=100)],
    to_day: ToDay,
    document: Paper = None,
) -> Receipt:
    """Dissolve clusters after a last day, and put all their members of that day into this one.

    If this cluster is new, it is established first, from the next day on.
    """
    desk.faults.check_unique(clusters, field="clusters")
    desk.faults.check(
        cluster not in clusters,
        f"cụm, khối {cluster} không sáp nhập vào chính mình",
        under=clause_about("cluster.members"),
        field="clusters",
    )
    desk.faults.refuse()
    ending = desk.states(Cluster, [CLUSTER.format(cluster=code) for code in clusters])
    moves = {
        state.code(1): tuple(MemberMove(unit=u, cluster=cluster) for u in state.roster(to_day))
        for state in ending
    }
    return _dissolve_and_move(desk, moves, to_day, document, "clusters", MERGE)


def _dissolve_and_move(
    desk: Desk,
    moves: Mapping[str, Sequence[MemberMove]],
    to_day: date,
    document: DocumentRef | None,
    field: str,
    says: str,
) -> Receipt:
    """Dissolve clusters and let others admit their members, in one transaction.

    Scorecard lines that depend on the members are updated with it. The author needs the right for
    every cluster concerned.
    """
    joining_units: dict[str, list[str]] = {}
    for cluster_moves in moves.values():
        for move in cluster_moves:
            joining_units.setdefault(move.cluster, []).append(move.unit)
    clusters = {c.code(1): c for c in desk.states_below(Cluster, Cluster.stream_prefix())}
    codes = [*moves, *joining_units]
    in_both_roles = moves.keys() & joining_units.keys()
    if invalid_codes := [code for code in codes if code not in clusters or code in in_both_roles]:
        raise Refused(
            f"{', '.join(invalid_codes)} không phải là cụm, khối khác, đang có, để nhận thành viên",
            under=clause_about("cluster.members"),
            field=field,
        )
    for code in codes:
        scope = resolve(desk.ledger, {"cluster": code}, desk.mandate.on)
        may = adapted_rights(scope, "cluster.dissolve")
        require(
            desk.ledger, says, clause_about("cluster.members"), may, *desk.actor_to_authorise, scope
        )
    acts = [
        Act(Cluster, clusters[code].stream, _dissolution_decision(to_day, document, cluster_moves))
        for code, cluster_moves in moves.items()
    ]
    first_day = to_day + ONE_DAY
    read_versions = {c.stream: c.version for c in clusters.values()}
    for code, units in joining_units.items():
        others = [c for c in clusters.values() if c.code(1) not in {*moves, code}]
        joins, unit_versions = _admission_decision(
            desk, units, first_day, None, document, others, field
        )
        acts.append(Act(Cluster, clusters[code].stream, joins, caused_by=0))
        read_versions.update(unit_versions)
    return desk.record(acts, relies_on=read_versions)


def _dissolution_decision(
    to_day: date, document: DocumentRef | None, moves: Sequence[MemberMove]
) -> Callable[[Cluster], Sequence[Event]]:
    return lambda c: c.dissolve(to_day=to_day, document=document, moves=moves)


@act(
    "cluster.admit",
    "clusters/{cluster}/members",
    says="Đưa đơn vị vào cụm, khối",
    records="cluster.member-admitted",
    about="cluster.members",
    may=(CITY, FOR_CITY),
    stream=CLUSTER,
    looks_ahead=True,
    offer=Offering(names_outsiders=True),
)
def admit(
    desk: Desk,
    cluster: ClusterCode,
    *,
    unit: UnitCode,
    from_day: FromDay,
    to_day: ToDay | None = None,
    document: Paper = None,
) -> Receipt:
    """Make a unit a member; it belongs to one cluster at a time.

    The act checks that no other cluster has the unit, and is tried again if one of them changed
    meanwhile: of two clusters that admit one unit at once, the second is refused. A cluster that is
    set up meanwhile cannot have the unit yet.
    """
    stream = CLUSTER.format(cluster=cluster)
    clusters = [c for c in desk.ledger.states(Cluster).values() if c.stream != stream]
    joins, unit_versions = _admission_decision(desk, [unit], from_day, to_day, document, clusters)
    read_versions = {**unit_versions, **{c.stream: c.version for c in clusters}}
    return desk.record([Act(Cluster, stream, joins)], relies_on=read_versions)


def _admission_decision(
    desk: Desk,
    units: Sequence[str],
    from_day: date,
    to_day: date | None,
    document: DocumentRef | None,
    others: Sequence[Cluster],
    field: str = "unit",
) -> tuple[Callable[[Cluster], Decided | Sequence[Decided]], dict[str, int]]:
    """Return a decision that admits `units`, and the versions of their streams.

    Raises `Refused` at once if a unit does not exist on `from_day`. The decision raises it if one
    of `others` has one of the units during the period.
    """
    joining = desk.states(Unit, [Unit.stream_id(unit) for unit in units])
    _must_exist(joining, from_day, field)

    def decision(cluster: Cluster) -> list[Event]:
        return [
            admission_event(cluster, unit, others, from_day, to_day, document) for unit in joining
        ]

    field_decision = (
        decision if field == "unit" else with_errors_at_field(field, ("unit",), decision)
    )
    return field_decision, {u.stream: u.version for u in joining}


def admission_event(
    cluster: Cluster,
    unit: Unit,
    others: Iterable[Cluster],
    from_day: date,
    to_day: date | None,
    document: DocumentRef | None,
) -> MemberAdmitted:
    """Return the event that admits a unit; shared by commands, season imports and unit lists.

    Raises `Refused` if the unit does not exist on `from_day`, or belongs to one of `others`
    during the period.
    """
    _must_exist([unit], from_day, "unit")
    code = unit.code(1)
    clashes = ((other, other.memberships.overlapping(code, from_day, to_day)) for other in others)
    elsewhere = next((f"{other.names.last} {b.days()}" for other, b in clashes if b), None)
    return cluster.admit(
        code, from_day=from_day, to_day=to_day, document=document, elsewhere=elsewhere
    )


def _must_exist(units: Sequence[Unit], day: date, field: str) -> None:
    if missing_units := [unit.code(1) for unit in units if not unit.exists(day)]:
        says = both(
            f"ngày {viet_day(day)} không có đơn vị {', '.join(missing_units)}",
            f"There is no unit {', '.join(missing_units)} on {day}.",
        )
        raise Refused(says, under=clause_about("cluster.members"), field=field)


@act(
    "cluster.leave",
    "clusters/{cluster}/departures",
    records="cluster.member-left",
    says=LEAVE,
    about="cluster.members",
    may=(CITY, FOR_CITY),
    stream=CLUSTER,
    looks_ahead=True,
)
def leave(
    desk: Desk,
    cluster: ClusterCode,
    *,
    unit: UnitCode,
    to_day: ToDay,
    document: Paper = None,
) -> Receipt:
    """End a membership after its last day, and with it the unit's term as Head or Deputy.

    Scores of other members that were computed against the unit are updated with it.
    """
    leaving = Act(
        Cluster,
        CLUSTER.format(cluster=cluster),
        lambda c: c.leave(unit, to_day=to_day, document=document),
    )
    return desk.record([leaving])


def record_with_departures(
    desk: Desk,
    acts: Sequence[Act[Any]],
    units: Sequence[str],
    to_day: date,
    document: DocumentRef | None,
    relies_on: Mapping[str, int] | None = None,
) -> Receipt:
    """Record `acts`, which dissolve units, and take `units` out of their clusters too.

    The author needs the right to `cluster.leave` in each of those clusters. A membership that
    begins after `to_day` cannot be ended; a notice names it.
    """
    if not units or document is None:  # without a document, the acts themselves refuse
        return desk.record(acts, relies_on=relies_on)
    ledger = desk.ledger
    actor, on = desk.actor_to_authorise
    clusters = desk.states_below(Cluster, Cluster.stream_prefix())
    author = desk.mandate.on_behalf_of or desk.mandate.by.body
    departures: dict[str, Act[Cluster]] = {}
    for cluster in clusters:
        if leaving := [unit for unit in units if cluster.memberships.running(unit, to_day)]:
            scope = resolve(ledger, {"cluster": cluster.code(1)}, desk.mandate.on)
            may = adapted_rights(scope, "cluster.leave")
            right = require(ledger, LEAVE, clause_about("cluster.members"), may, actor, on, scope)
            above = body_above(ledger) if right == FOR_CITY else None
            departures[cluster.code(1)] = Act(
                Cluster,
                cluster.stream,
                _departure_decision(leaving, to_day, document),
                # If the mandate names that body already, it has its role too.
                on_behalf_of=None if above == author else above,
                caused_by=0,
            )
    read_versions = {**(relies_on or {}), **{c.stream: c.version for c in clusters}}
    receipt = desk.record([*acts, *departures.values()], relies_on=read_versions)
    later = (
        f"{desk.ledger.state(Unit, term.what).names.last} còn được ghi là thành viên của "
        f"{cluster.names.last} {term.days()}; hãy tuyên bố việc đưa vào đó ghi nhầm"
        for cluster in clusters
        for term in cluster.memberships
        if term.what in units and term.from_day > to_day
    )
    return receipt._replace(notices=(*receipt.notices, *later))


def _departure_decision(
    units: Sequence[str], to_day: date, document: DocumentRef
) -> Callable[[Cluster], Sequence[Event]]:
    return lambda c: [e for unit in units for e in c.leave(unit, to_day=to_day, document=document)]

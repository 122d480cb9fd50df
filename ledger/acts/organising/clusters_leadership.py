"""Commands for a cluster's Head and Deputy (cụm trưởng, cụm phó), which are member units.

The year-end conference "introduces" (proposes) a coming season's leaders, the council assigns and
ends their terms, and the Head can delegate commands ("acts") to the Deputy. `@act` registers a
command in `TABLE`: `may` lists who may send it, `looks_ahead` allows a future date, and `HEADS`
limits it to regulations under which clusters have leaders.
"""

from collections.abc import Sequence
from typing import Annotated

from pydantic import BeforeValidator

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.lookups import held_meeting, rules
from ledger.acts.offering import AT_CONFERENCE, HEADS, Offering
from ledger.acts.policy import TABLE
from ledger.acts.required_fields import FieldRemark, Needed, NeededWhen, Paper, Reason
from ledger.acts.rights import COUNCIL, DELEGATED, HEAD, STANDING_BODY
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.cluster.terms import DelegatedAct, DelegatedScope, DelegationAt, DeputyUnit
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.journal.journal import Receipt
from ledger.kernel.terms import (
    ClusterCode,
    Document,
    FromDay,
    MeetingCode,
    ReasonText,
    SeasonCode,
    ToDay,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.rulebook.leadership import LeadingRole

CLUSTER = Cluster.stream_template
_ALSO_CALLED = {"thống nhất kết quả chấm điểm tại họp trừ bị": "cluster.agree-scores"}
"""Alternative titles by which a delegation may refer to a command."""


def _act_named(text: object) -> object:
    """Return the code of an act that was given by its Vietnamese name; other values as they are."""
    if not isinstance(text, str):
        return text
    title = text.strip().strip("«»").casefold()
    matches = (name for name, row in TABLE.items() if row.says.casefold() == title)
    return next(matches, _ALSO_CALLED.get(title, text))


DelegableAct = Annotated[DelegatedAct, BeforeValidator(_act_named)]
"""An act by its code, such as award.nominate, or by its name, such as «Suy tôn»."""
SeasonMeant = Annotated[
    SeasonCode | None, NeededWhen("khi ngày đó có nhiệm kỳ của hai năm thi đua")
]
TermEnd = Annotated[
    ToDay | None, FieldRemark("Bắt buộc khi quy định không đặt nhiệm kỳ và không nêu năm thi đua.")
]
"""No `NeededWhen`: a term that overlaps another is also refused at this field."""


@act(
    "cluster.introduce-leadership",
    "seasons/{season}/clusters/{cluster}/leadership-introductions",
    says="Giới thiệu cụm trưởng, cụm phó năm sau",
    records="cluster.leadership-introduced",
    about="meeting.yearend",
    may=(HEAD, DELEGATED),
    stream=CLUSTER,
    offer=Offering(needs=(HEADS,), meetings=AT_CONFERENCE),
)
def introduce(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    unit: UnitCode,
    role: LeadingRole,
    for_season: SeasonCode,
    meeting: MeetingCode,
    document: Document | None = None,
) -> Receipt:
    """Introduce a member to lead a coming season, at this season's year-end conference."""
    conference = held_meeting(desk, Meeting.stream_id(season, meeting), MeetingKind.YEAREND)
    on = conference.held_on or desk.mandate.on
    return desk.on(Cluster, cluster).decide(
        lambda state: state.introduce(
            unit,
            role,
            season=for_season,
            on=on,
            quorate=conference.quorate,
            quorum_of=conference.quorum_of,
            meeting=conference.stream,
            document=document,
        ),
        relies_on={conference.stream: conference.version},
    )


@act(
    "cluster.assign-leadership",
    "clusters/{cluster}/leadership-assignments",
    says="Phân công cụm trưởng, cụm phó",
    records="cluster.leadership-assigned",
    about="cluster.leadership",
    may=(COUNCIL, STANDING_BODY),
    stream=CLUSTER,
    names=("season",),
    looks_ahead=True,
    offer=Offering(needs=(HEADS,)),
)
def assign(
    desk: Desk,
    cluster: ClusterCode,
    *,
    unit: UnitCode,
    role: LeadingRole,
    from_day: FromDay,
    to_day: TermEnd = None,
    season: Annotated[SeasonCode | None, JUDGES_OTHERS] = None,
    document: Document | None = None,
) -> Receipt:
    """Assign a member Head or Deputy; without a last day for the whole term.

    Where the regulation sets no term, that is until the end of the season.
    """
    term, season_state = rules(desk).leadership, desk.scope.season_state
    years = term.term_years if term else None
    if to_day is None and term is None and season_state is not None:
        to_day = season_state.ends_on
    return desk.on(Cluster, cluster).decide(
        lambda state: state.assign(
            unit,
            role,
            from_day=from_day,
            to_day=to_day,
            season=season,
            document=document,
            term_years=years,
        )
    )


@act(
    "cluster.hand-over-leadership",
    "clusters/{cluster}/leadership-handovers",
    says="Thay cụm trưởng, cụm phó giữa nhiệm kỳ",
    records="cluster.leadership-ended cluster.leadership-assigned",
    about="cluster.leadership",
    may=(COUNCIL, STANDING_BODY),
    stream=CLUSTER,
    names=("season",),
    looks_ahead=True,
    offer=Offering(needs=(HEADS,)),
)
def hand_over(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    cluster: ClusterCode,
    *,
    unit: UnitCode,
    role: LeadingRole,
    from_day: FromDay,
    reason: Reason = None,
    to_day: TermEnd = None,
    season: SeasonMeant = None,
    document: Document | None = None,
) -> Receipt:
    """Let another unit take over a running term."""
    return desk.on(Cluster, cluster).decide(
        lambda state: state.hand_over(
            unit,
            role,
            from_day=from_day,
            reason=reason,
            to_day=to_day,
            season=season,
            document=document,
        )
    )


@act(
    "cluster.end-leadership",
    "clusters/{cluster}/leadership-endings",
    says="Kết thúc sớm nhiệm kỳ cụm trưởng, cụm phó",
    records="cluster.leadership-ended",
    about="cluster.leadership",
    may=(COUNCIL, STANDING_BODY),
    stream=CLUSTER,
    names=("season",),
    looks_ahead=True,
    offer=Offering(needs=(HEADS,)),
)
def end_leadership(
    desk: Desk,
    cluster: ClusterCode,
    *,
    unit: UnitCode,
    role: LeadingRole,
    to_day: ToDay,
    reason: Reason = None,
    season: SeasonMeant = None,
    document: Document | None = None,
) -> Receipt:
    """End a term early."""
    return desk.on(Cluster, cluster).decide(
        lambda state: state.end_leadership(
            unit, role, to_day=to_day, reason=reason, season=season, document=document
        )
    )


@act(
    "cluster.delegate",
    "clusters/{cluster}/delegations",
    says="Ủy quyền cho cụm phó",
    records="cluster.delegation-granted",
    about="cluster.delegation",
    may=(HEAD,),
    stream=CLUSTER,
    names=("season",),
    looks_ahead=True,
    offer=Offering(needs=(HEADS,), creates=("cluster.delegation-granted.v1",)),
)
def delegate(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    cluster: ClusterCode,
    *,
    deputy: DeputyUnit,
    scope: Annotated[DelegatedScope | None, Needed("phải nêu phạm vi công việc")] = None,
    from_day: FromDay,
    to_day: Annotated[ToDay | None, Needed("phải có thời hạn")] = None,
    season: Annotated[SeasonCode | None, JUDGES_OTHERS] = None,
    document: Paper = None,
    acts: tuple[DelegableAct, ...] = (),
) -> Receipt:
    """Authorise the Deputy to act for the Head in named matters, for a time, in writing.

    `acts` limits it to some acts; without them, the Deputy may do all that a delegation allows.
    Without `season`, it is for the season that is ending if either unit leads that one only.
    """
    _require_delegable(desk, acts)
    return desk.on(Cluster, cluster).decide(
        lambda state: state.delegate(
            desk.mandate.by.body,
            deputy,
            scope=scope,
            from_day=from_day,
            to_day=to_day,
            season=season or desk.scope.season or state.outgoing_season("DEPUTY", deputy, from_day),
            document=document,
            acts=acts,
        )
    )


def _require_delegable(desk: Desk, acts: Sequence[str]) -> None:
    """Refuse acts that cannot be delegated, and say which can."""
    delegable_acts = sorted(name for name, row in TABLE.items() if DELEGATED in row.may)
    desk.faults.check_unique(acts, field="acts")
    choices = "; ".join(f"«{TABLE[name].says}» ({name})" for name in delegable_acts)
    for index, name in enumerate(acts):
        title = f"«{TABLE[name].says}»" if name in TABLE else f"«{name}»"
        desk.faults.check(
            name in delegable_acts,
            f"không ủy quyền việc {title} được; các việc ủy quyền được, ghi theo tên hoặc mã: "
            f"{choices}",
            under=clause_about("cluster.delegation"),
            path=("acts", index),
        )


@act(
    "cluster.end-delegation",
    "clusters/{cluster}/delegation-endings",
    says="Chấm dứt ủy quyền",
    records="cluster.delegation-ended",
    about="cluster.delegation",
    may=(HEAD,),
    stream=CLUSTER,
    names=("season",),
    looks_ahead=True,
    offer=Offering(needs=(HEADS,)),
)
def end_delegation(
    desk: Desk,
    cluster: ClusterCode,
    *,
    delegation: DelegationAt,
    to_day: ToDay,
    season: Annotated[SeasonCode | None, JUDGES_OTHERS] = None,
    reason: ReasonText | None = None,
    document: Document | None = None,
) -> Receipt:
    """End a delegation early; `season` names whose Head ends it, where seasons overlap."""
    del season  # it is the scope
    return desk.on(Cluster, cluster).decide(
        lambda state: state.end_delegation(
            delegation, to_day=to_day, reason=reason, document=document
        )
    )

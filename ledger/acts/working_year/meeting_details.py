"""Commands on the details of a meeting (kỳ họp): objections, host and guests, delegates, content.

`@act` declares a command: `may` lists who may submit it, `about` is the topic of the clause behind
it, and `offer` says when the pages offer it. The `Desk` is the command's context: its `decide`
calls a function on the aggregate's state, and records the resulting events.
"""

from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.lookups import check_cluster_members, require_registered
from ledger.acts.offering import Offering
from ledger.acts.required_fields import NeededWhen, Reason
from ledger.acts.rights import COUNCIL, DELEGATED, HEAD, MEMBER, STANDING_BODY
from ledger.acts.working_year.meetings import (
    LIST_LIMIT,
    MEETING,
    MEETING_PATH,
    is_recording_role,
    require_recorder,
)
from ledger.aggregates.meeting import Delegates, Meeting
from ledger.aggregates.meeting.terms import (
    CouncilObjection,
    Guests,
    HostUnit,
    ItemsTreated,
    ObserverCame,
    PartsCame,
    PlannedFor,
    RightParts,
)
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.fields import Called
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.terms import Content, Document, MeetingCode, SeasonCode, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Value


class UnitCame(Value):
    """Who came from a unit, if anyone, and whether they were the right people."""

    unit: UnitCode
    came: PartsCame = ()
    right: Annotated[RightParts | None, NeededWhen("khi đơn vị có người dự")] = None


@act(
    "meeting.withhold",
    MEETING_PATH + "/objections",
    says="Chưa thống nhất, đề nghị điều chỉnh cuộc họp",
    records="meeting.concurrence-withheld",
    about="meeting.concurrence",
    may=(COUNCIL, STANDING_BODY),
    stream=MEETING,
    offer=Offering(when=lambda meeting: meeting.proposed_for, before_meeting=True),
)
def withhold(
    desk: Desk,
    season: SeasonCode,
    meeting: MeetingCode,
    *,
    outcome: CouncilObjection,
    on_day: Annotated[
        PlannedFor | None,
        Called("Ngày được yêu cầu", "Ngày khác mà Hội đồng yêu cầu, nếu có.", "2024-12-27"),
    ] = None,
    document: Document | None = None,
    reason: Reason = None,
) -> Receipt:
    """Withhold the council's agreement to a proposed meeting, or ask for another day or content."""
    return desk.on(Meeting, season, meeting).decide(
        lambda m: m.withhold_concurrence(outcome, on_day=on_day, document=document, reason=reason)
    )


@act(
    "meeting.arrange",
    MEETING_PATH + "/arrangements",
    says="Ghi đơn vị đăng cai, khách mời của cuộc họp",
    records="meeting.arranged",
    about="meeting.guests",
    may=(HEAD, DELEGATED, STANDING_BODY),
    stream=MEETING,
    offer=Offering(when=lambda meeting: meeting.kind, author_test=is_recording_role),
)
def arrange(
    desk: Desk,
    season: SeasonCode,
    meeting: MeetingCode,
    *,
    host: Annotated[HostUnit | None, NeededWhen("khi không nêu khách mời")] = None,
    guests: Annotated[Guests, LIST_LIMIT] = (),
    document: Document | None = None,
) -> Receipt:
    """Name the member that hosts a meeting, and the bodies or units invited in addition."""
    stream = _authorised_stream(desk, season, meeting)
    check_cluster_members(desk, [host] if host else [], "host")
    desk.faults.check_unique(guests, field="guests")
    require_registered(desk, guests, "guests")
    return desk.decide(
        Meeting, stream, lambda m: m.arrange(host=host, guests=guests, document=document)
    )


@act(
    "meeting.detail-attendance",
    MEETING_PATH + "/delegates",
    says="Ghi thành phần đại biểu dự họp",
    records="meeting.attendance-detailed",
    about="meeting.attendance",
    may=(HEAD, DELEGATED),
    stream=MEETING,
    offer=Offering(when=lambda meeting: meeting.held_on),
)
def detail(
    desk: Desk,
    season: SeasonCode,
    meeting: MeetingCode,
    *,
    delegates: Annotated[
        tuple[UnitCame, ...],
        Called("Thành phần", "Mỗi dòng ghi một đơn vị và những người của đơn vị đã dự."),
        Field(min_length=1, max_length=1_000),
    ],
    council_observer: ObserverCame = False,
    document: Document | None = None,
) -> Receipt:
    """Record who came from each unit; who else should have come is computed from the guidance."""
    cluster = desk.scope.cluster_state
    held_on = desk.ledger.state(Meeting, season, meeting).held_on
    head = cluster.holder("HEAD", held_on, season) if cluster and held_on else None
    came = [Delegates(d.unit, d.came, d.right) for d in delegates]
    return desk.on(Meeting, season, meeting).decide(
        lambda state: state.record_delegates(
            came,
            head=head,
            council_observer=council_observer,
            document=document,
            rules=desk.scope.rules,
        ),
        relies_on={cluster.stream: cluster.version} if cluster else {},
    )


@act(
    "meeting.explain-absence",
    MEETING_PATH + "/absences",
    says="Nêu lý do vắng họp",
    records="meeting.absence-explained",
    about="meeting.attendance",
    may=(HEAD, DELEGATED, MEMBER),
    stream=MEETING,
    offer=Offering(
        when=lambda meeting: meeting.absent,
        author_test=lambda meeting, body, role, _: role != Role.MEMBER or body in meeting.absent,
    ),
)
def explain_absence(
    desk: Desk,
    season: SeasonCode,
    meeting: MeetingCode,
    *,
    unit: UnitCode | None = None,
    reason: Reason = None,
    document: Document | None = None,
) -> Receipt:
    """Record why a member did not come; the member itself or the Head may do so."""
    actor = desk.mandate.by
    if actor.role is Role.MEMBER and unit not in {None, actor.body}:
        raise NotAllowed(
            f"lý do vắng của {unit} do chính đơn vị hoặc cụm, khối trưởng ghi",
            under=clause_about("meeting.attendance"),
        )
    return desk.on(Meeting, season, meeting).decide(
        lambda m: m.explain_absence(unit or actor.body, reason=reason, document=document)
    )


@act(
    "meeting.record-content",
    MEETING_PATH + "/contents",
    says="Ghi nội dung, kết quả cuộc họp",
    records="meeting.content-recorded",
    about="cluster.quorum",
    may=(HEAD, DELEGATED, STANDING_BODY),
    stream=MEETING,
    offer=Offering(when=lambda meeting: meeting.held_on, author_test=is_recording_role),
)
def record_content(
    desk: Desk,
    season: SeasonCode,
    meeting: MeetingCode,
    *,
    items: Annotated[ItemsTreated, Field(max_length=50)],
    content: Annotated[
        Content | None, NeededWhen("khi không dẫn văn bản, biên bản có kết quả")
    ] = None,
    document: Annotated[Document | None, NeededWhen("khi không ghi kết quả")] = None,
) -> Receipt:
    """Record the items and the results of a meeting."""
    stream = _authorised_stream(desk, season, meeting)
    return desk.decide(
        Meeting, stream, lambda m: m.record_content(items, content=content, document=document)
    )


def _authorised_stream(desk: Desk, season: str, meeting: str) -> str:
    """Return the meeting's stream id; raise NotAllowed if the author may not record its kind."""
    stream = MEETING.format(season=season, meeting=meeting)
    if (kind := desk.state(Meeting, stream).kind) is not None:
        require_recorder(desk, kind)
    return stream

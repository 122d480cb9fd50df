"""Commands on meetings (kỳ họp): a cluster's by its head, the council's by its secretariat."""

from collections.abc import Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, PRIVATE, Desk, act
from ledger.acts.lookups import check_registered_units, require_registered, rules
from ledger.acts.offering import Offering
from ledger.acts.organising.names import NamedMember, plan_name_changes
from ledger.acts.required_fields import NeededWhen
from ledger.acts.rights import COUNCIL, DELEGATED, HEAD, STANDING_BODY
from ledger.aggregates.meeting import Attendance, Meeting, MeetingKind
from ledger.aggregates.meeting.terms import (
    AbsentInWriting,
    Chair,
    EndedOn,
    HeldOn,
    KindOfMeeting,
    Members,
    MembersAppointed,
    Minutes,
    NotInMinutes,
    PlannedFor,
    Present,
    Secretary,
    StandingBodyCame,
    Workplaces,
)
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.terms import ClusterCode, Content, Document, MeetingCode, SeasonCode
from ledger.kernel.topics import clause_about
from ledger.questions.organising.directory import roles_of
from ledger.rulebook.quorum import share_needed
from ledger.rulebook.regulation import Regulation

MEETING = Meeting.stream_template
MEETING_PATH = "seasons/{season}/meetings/{meeting}"
LIST_LIMIT = Field(max_length=1_000)
"""The limit of a list of codes in a request."""
Persons = Annotated[
    tuple[NamedMember, ...],
    Called("Họ tên, chức vụ", "Chỉ ghi với phiên họp Hội đồng; lưu ở kho tên, ngoài sổ cái."),
    LIST_LIMIT,
    PRIVATE,
]
_STANDING = Role.STANDING_BODY


def _recording_role(kind: MeetingKind, rules: Regulation) -> Role:
    """Return the role that records a kind of meeting.

    That is the head, unless it is a council session or the regulation has no review by heads.
    """
    return Role.HEAD if kind is not MeetingKind.COUNCIL and rules.scoring.review else _STANDING


def is_recording_role(meeting: Meeting, _body: str, role: str, rules: Regulation) -> bool:
    """Return whether `role` may be offered a meeting's commands; True if it has no kind.

    The standing body records some meetings, and any other role passes for the rest.
    """
    if not meeting.kind:
        return True
    is_for_standing_body = _recording_role(meeting.kind, rules) is _STANDING
    return is_for_standing_body == (role == _STANDING)


@act(
    "meeting.propose",
    MEETING_PATH + "/proposals",
    says="Báo cáo nội dung, thời gian cuộc họp",
    records="meeting.proposed",
    about="meeting.concurrence",
    may=(HEAD, DELEGATED, STANDING_BODY),
    stream=MEETING,
    names=("cluster",),
    then=("meeting.concur",),
    offer=Offering(before_meeting=True, author_test=is_recording_role),
)
def propose(
    desk: Desk,
    season: SeasonCode,
    meeting: Annotated[MeetingCode, NEW_CODE],
    *,
    kind: KindOfMeeting,
    on_day: PlannedFor,
    cluster: Annotated[ClusterCode | None, NeededWhen("trừ phiên họp của Hội đồng")] = None,
    content: Content | None = None,
    document: Document | None = None,
) -> Receipt:
    """Report to the council what a meeting is to be about, and on which day."""
    require_recorder(desk, kind)
    return desk.on(Meeting, season, meeting).decide(
        lambda state: state.propose(
            kind, cluster=cluster, on_day=on_day, content=content, document=document
        )
    )


@act(
    "meeting.concur",
    MEETING_PATH + "/concurrences",
    says="Thống nhất nội dung, thời gian cuộc họp",
    records="meeting.council-concurrence-given",
    about="meeting.concurrence",
    may=(COUNCIL, STANDING_BODY),
    stream=MEETING,
    then=("meeting.hold",),
    offer=Offering(
        when=lambda meeting: meeting.proposed_for,
        called_for=lambda rules: rules.asks_for("meeting.concurrence"),
        before_meeting=True,
    ),
)
def concur(
    desk: Desk,
    season: SeasonCode,
    meeting: MeetingCode,
    *,
    on_day: PlannedFor,
    content: Content | None = None,
    document: Document | None = None,
) -> Receipt:
    """Agree, for the council, to a proposed meeting's content and to a day."""
    return desk.on(Meeting, season, meeting).decide(
        lambda m: m.concur(on_day=on_day, content=content, document=document)
    )


@act(
    "meeting.hold",
    MEETING_PATH + "/minutes",
    says="Ghi nhận cuộc họp đã tổ chức",
    records="meeting.held",
    about="cluster.quorum",
    may=(HEAD, DELEGATED, STANDING_BODY),
    stream=MEETING,
    names=("cluster",),
    then=("meeting.record-content",),
    offer=Offering(
        when=lambda m: not m.held_on,
        before_meeting=True,
        creates=("meeting",),
        holds_meeting=True,
        author_test=is_recording_role,
    ),
)
def hold(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    meeting: Annotated[MeetingCode, NEW_CODE],
    *,
    kind: KindOfMeeting,
    chair: Chair,
    present: Annotated[Present, LIST_LIMIT, JUDGES_OTHERS],
    cluster: Annotated[ClusterCode | None, NeededWhen("trừ phiên họp của Hội đồng")] = None,
    held_on: HeldOn | None = None,
    ended_on: EndedOn | None = None,
    members: Annotated[Members, LIST_LIMIT, JUDGES_OTHERS] = (),
    absent_in_writing: Annotated[AbsentInWriting, LIST_LIMIT] = (),
    standing_body_present: StandingBodyCame = False,
    minutes: Minutes | None = None,
    secretary: Annotated[Secretary | None, JUDGES_OTHERS] = None,
    persons: Annotated[Persons, JUDGES_OTHERS] = (),
    appointment: MembersAppointed | None = None,
    workplaces: Annotated[Workplaces, LIST_LIMIT, JUDGES_OTHERS] = (),
    assumed: Annotated[
        tuple[NotInMinutes, ...],
        Called("Biên bản không ghi", "Sổ chỉ tạm lấy các mục này.", ["chair"]),
    ] = (),
) -> Receipt:
    """Record a meeting with its attendance, by the roster of the day it was held.

    The members of a cluster are taken from the ledger; only a session of the council lists them.
    They need no account: `persons` gives their codes a name and a title, outside the journal.
    With `appointment`, they are the council from that day on, whatever its size was.
    """
    require_recorder(desk, kind)
    day = held_on or desk.mandate.on
    relies_on = {}
    if kind is not MeetingKind.COUNCIL:
        desk.faults.check(
            not members,
            "thành viên cụm, khối lấy theo sổ cái, không ghi trong biên bản",
            under=clause_about("cluster.quorum"),
            field="members",
        )
        desk.faults.check(not appointment, "chỉ ghi với phiên họp Hội đồng", field="appointment")
        if cluster_state := desk.scope.cluster_state:
            members = cluster_state.roster(day)
            relies_on = {cluster_state.stream: cluster_state.version}
    _check_non_members(desk, present, members)
    share = share_needed(rules(desk), council=kind is MeetingKind.COUNCIL)
    attendance = Attendance(
        members, present, chair, absent_in_writing, standing_body_present, secretary, workplaces
    )
    _check_persons(desk, kind, attendance, persons)
    names = plan_name_changes(desk, desk.scope.council or "", persons)
    holding = Act(
        Meeting,
        Meeting.stream_id(season, meeting),
        lambda state: state.hold(
            kind,
            cluster=cluster,
            held_on=day,
            attendance=attendance,
            quorum_of=share,
            ended_on=ended_on,
            minutes=minutes,
            appointment=appointment,
            assumed=assumed,
        ),
    )
    return desk.record(
        [holding, *names.acts], relies_on=relies_on | names.relies_on, beside=names.writes
    )


def _check_non_members(desk: Desk, present: Sequence[str], members: Sequence[str]) -> None:
    """Add an error for each attendee who is neither a member nor a registered organisation."""
    strangers = [None if code in members else code for code in present]
    quorum = clause_about("cluster.quorum")
    for index, code in enumerate(strangers):
        is_person = code and any(roles_of(desk.ledger, code).bindings)
        if is_person:
            says = "người có mặt phải có trong danh sách thành viên"
            desk.faults.check(code in members, says, under=quorum, path=("present", index))
            strangers[index] = None
    require_registered(desk, strangers, "present", under=quorum)


def _check_persons(
    desk: Desk, kind: MeetingKind, attendance: Attendance, persons: Sequence[NamedMember]
) -> None:
    """Validate the named persons, secretary and workplaces, which only a council session has.

    Persons must be members or the secretary, and the secretary a member or have a known name.
    """
    members, secretary, places = attendance.members, attendance.secretary, attendance.workplaces
    if kind is not MeetingKind.COUNCIL:
        desk.faults.check(not persons, "chỉ ghi với phiên họp Hội đồng", field="persons")
        desk.faults.check(not secretary, "chỉ ghi với phiên họp Hội đồng", field="secretary")
        desk.faults.check(not places, "chỉ ghi với phiên họp Hội đồng", field="workplaces")
        return
    check_registered_units(desk, [entry.unit for entry in places], "workplaces")
    for index, place in enumerate(places):
        says = f"{place.member} không là thành viên"
        desk.faults.check(place.member in members, says, path=("workplaces", index))
    for index, entry in enumerate(persons):
        says = f"{entry.member} không là thành viên, cũng không là thư ký"
        desk.faults.check(entry.member in {*members, secretary}, says, path=("persons", index))
    if secretary and secretary not in {*members, *(entry.member for entry in persons)}:
        names = desk.ledger.names(desk.scope.council or "", [secretary])
        desk.faults.check(names, "thư ký chưa có tên trong kho tên", field="secretary")


def require_recorder(desk: Desk, kind: MeetingKind) -> None:
    """Raise NotAllowed unless the author is the standing body exactly if it records `kind`."""
    role = _recording_role(kind, desk.scope.rules)
    if (role is _STANDING) != (desk.mandate.by.role is _STANDING):
        raise NotAllowed(f"{kind.viet} do {role.viet} báo cáo, ghi nhận", under=kind.clause)

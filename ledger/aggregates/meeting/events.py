"""The events of a meeting (kỳ họp, hội nghị) of a cluster of units, or of the awards council.

`ledger.aggregates.meeting.meeting` has the commands, and describes the order of the events.
Class attributes guide generic corrections and date checks: `follows` lists the event types that
come first, `rests_on` the events depended on, and `sets` the values that a later event can
overwrite. `identity` names the fields that tell subjects in one stream apart, and `planned` or
`happened` the date field. `about` is the regulation's topic, and `called` the Vietnamese name.
"""

from typing import Annotated, Any

from pydantic import Field

from ledger.aggregates.meeting.terms import (
    NO_ATTENDANCE,
    VIET_OBJECTION,
    AbsentInWriting,
    Chair,
    CouncilObjection,
    EndedOn,
    Guests,
    HeldOn,
    HostUnit,
    ItemsTreated,
    KindOfMeeting,
    MeetingKind,
    Members,
    MembersAppointed,
    Minutes,
    NotInMinutes,
    ObserverCame,
    PartsCame,
    PlannedFor,
    Present,
    RightParts,
    Secretary,
    StandingBodyCame,
    Workplaces,
)
from ledger.kernel.code_names import names_of
from ledger.kernel.dependence import needs
from ledger.kernel.events import Event, StatedText
from ledger.kernel.fields import Called
from ledger.kernel.setting import Sets
from ledger.kernel.terms import Assumed, ClusterCode, Document, StatedContent, UnitCode
from ledger.kernel.values import Value, citation_suffix, viet_day
from ledger.rulebook.meeting_requirements import (
    AGENDA_CLAUSES,
    DELEGATE_CLAUSES,
    PARTICIPATION,
    VIET_DELEGATE_KIND,
    VIET_ITEM,
    DelegateKind,
)


class MeetingProposed(
    Event,
    topic="meeting.proposed.v1",
    about="meeting.concurrence",
    called="báo cáo Hội đồng về cuộc họp",
):
    """The cluster's head proposed a meeting's agenda and date to the council."""

    planned = "on_day"
    identity = ()
    sets = (Sets("proposal", to="on_day"),)
    rests_on = ()

    kind: KindOfMeeting
    cluster: ClusterCode | None = None
    on_day: PlannedFor
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Báo cáo Hội đồng về {self.kind.viet}{of_cluster(self.cluster)}, "
            f"dự kiến ngày {viet_day(self.on_day)}{citation_suffix(self.document)}"
        )


_NEEDS_PROPOSAL = needs(MeetingProposed, why="trả lời báo cáo về cuộc họp tại sự kiện số {}")


class CouncilConcurrenceGiven(
    Event,
    topic="meeting.council-concurrence-given.v1",
    about="meeting.concurrence",
    called="Hội đồng thống nhất nội dung, thời gian",
):
    """The council agreed to a meeting's agenda and date (thống nhất nội dung, thời gian)."""

    follows = (MeetingProposed,)
    identity = ()
    sets = (Sets("concurrence", to="on_day"),)
    rests_on = (_NEEDS_PROPOSAL,)

    on_day: PlannedFor
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Hội đồng thống nhất nội dung và ngày tổ chức {viet_day(self.on_day)}"
            f"{citation_suffix(self.document)}"
        )


class MeetingHeld(Event, topic="meeting.held.v1", about="cluster.quorum", called="đã họp"):
    """A meeting was held. `members` is the roster on that day, and `present` those who attended.

    `ended_on` is the last day of a meeting that lasted several days. `guests` are other attendees,
    who may speak but do not count towards the quorum. The quorum is `quorum_of[0]` out of every
    `quorum_of[1]` units, or 0 out of 1 if the regulation sets none. A unit is present if anyone
    represents it. If the attendance is `assumed`, every member is listed as present, which proves
    neither the quorum nor that anyone came.
    """

    follows = (MeetingProposed,)
    happened = "held_on"
    identity = ()
    sets = ()
    rests_on = ()

    kind: KindOfMeeting
    cluster: ClusterCode | None = None
    held_on: HeldOn
    ended_on: EndedOn | None = None
    chair: Chair
    members: Members
    present: Present
    absent_in_writing: AbsentInWriting = ()
    guests: Guests = ()
    standing_body_present: StandingBodyCame
    present_count: Annotated[int, Called("Số có mặt")]
    members_count: Annotated[int, Called("Số thành viên")]
    quorum_of: Annotated[tuple[int, int], Called("Tỷ lệ phải có mặt")]
    quorate: Annotated[bool, Called("Đủ số dự họp")]
    minutes: Minutes | None = None
    secretary: Secretary | None = None
    appointment: MembersAppointed | None = None
    workplaces: Workplaces | None = None
    assumed: Assumed = None
    unstated_as = names_of(NotInMinutes)

    @property
    def is_attendance_assumed(self) -> bool:
        """Return whether the attendance was assumed because the minutes do not say who came."""
        return "present" in (self.assumed or ())

    @property
    def placeholder_fields(self) -> frozenset[str]:
        """Return the names of the fields that pages must not present as facts.

        These are the assumed fields, the values computed from an assumed attendance, and
        `standing_body_present` when false, since the minutes may simply not mention it.
        """
        derived_fields = ("present_count", "quorate") if self.is_attendance_assumed else ()
        unknown_fields = () if self.standing_body_present else ("standing_body_present",)
        return super().placeholder_fields.union(derived_fields, unknown_fields)

    def command_arguments(self) -> dict[str, Any]:
        """Reconstruct the arguments of the command that produced this event, to run it again.

        `members` is cleared for a cluster's meeting: only the council's roster is entered by hand.
        """
        return super().command_arguments() | ({"members": None} if self.cluster else {})

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        until = f" đến ngày {viet_day(self.ended_on)}" if self.ended_on else ""
        numerator, denominator = self.quorum_of
        verdict = "đủ" if self.quorate else "không đủ"
        quorum = f", {verdict} {numerator}/{denominator}" if numerator else ""
        appointment = f"; thành viên theo {self.appointment.printed}" if self.appointment else ""
        of_council = self.kind is MeetingKind.COUNCIL  # The secretariat is no guest there.
        # `standing_body_present` is also false if the minutes do not say, so only true is shown.
        secretariat_came = self.standing_body_present and not of_council
        standing = "; có đại diện Thường trực Hội đồng" if secretariat_came else ""
        writing = (
            f"; vắng, gửi ý kiến bằng văn bản: {', '.join(self.absent_in_writing)}"
            if self.absent_in_writing
            else ""
        )
        chair = "" if "chair" in self.placeholder_fields else f", {self.chair} chủ trì"
        count = f"{self.present_count} trên {self.members_count} thành viên dự{quorum}"
        return (
            f"Tổ chức {self.kind.viet}{of_cluster(self.cluster)} "
            f"ngày {viet_day(self.held_on)}{until}"
            f"{chair}: {NO_ATTENDANCE if self.is_attendance_assumed else count}{standing}{writing}"
            f"{citation_suffix(self.minutes)}{appointment}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the member units on that day, present or not. Empty for a council meeting.

        The council's members are people, not units.
        """
        return () if self.kind is MeetingKind.COUNCIL else self.members


class ConcurrenceWithheld(
    Event,
    topic="meeting.concurrence-withheld.v1",
    about="meeting.concurrence",
    called="Hội đồng chưa thống nhất, đề nghị điều chỉnh",
):
    """The council did not agree to a meeting as proposed: it refused, or asked for changes.

    `on_day` is the alternative date that it asked for, if any.
    """

    follows = (MeetingProposed,)
    identity = ()
    sets = (Sets("concurrence"),)
    rests_on = (_NEEDS_PROPOSAL,)

    outcome: CouncilObjection
    proposed_for: PlannedFor
    on_day: Annotated[PlannedFor | None, Called("Ngày được yêu cầu")] = None
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        other = f", yêu cầu ngày {viet_day(self.on_day)}" if self.on_day else ""
        return (
            f"Hội đồng {VIET_OBJECTION[self.outcome]} nội dung, thời gian cuộc họp dự kiến ngày "
            f"{viet_day(self.proposed_for)}{other}{citation_suffix(self.document)}"
        )


class MeetingArranged(
    Event, topic="meeting.arranged.v1", about="meeting.guests", called="đơn vị đăng cai, khách mời"
):
    """A meeting's host unit (đơn vị đăng cai) or additional guests were named."""

    identity = ()
    sets = (Sets("host", to="host"),)
    rests_on = ()

    kind: KindOfMeeting
    cluster: ClusterCode | None = None
    host: HostUnit | None = None
    guests: Guests = ()
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        parts = [
            *([f"{self.host} đăng cai"] if self.host else []),
            *([f"mời thêm {', '.join(self.guests)}"] if self.guests else []),
        ]
        meeting = f"{self.kind.viet}{of_cluster(self.cluster)}"
        return f"Chuẩn bị {meeting}: {'; '.join(parts)}{citation_suffix(self.document)}"

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the host and the guests."""
        return (*([self.host] if self.host else []), *self.guests)


class UnitDelegates(Value):
    """The roles of a unit's delegates (đại biểu) at a meeting. `came` is empty if none attended.

    `right` says whether they were the right people, in the judgement of whoever recorded them.
    `lacking` lists the roles that the regulation requires but that were absent.
    """

    unit: UnitCode
    came: PartsCame = ()
    right: RightParts | None = None
    lacking: Annotated[tuple[DelegateKind, ...], Called("Thành phần còn thiếu")] = ()

    def words(self) -> str:
        """Describe the unit's delegates in plain Vietnamese."""
        if not self.came:
            return f"{self.unit} vắng"
        roles = ", ".join(VIET_DELEGATE_KIND[part] for part in self.came)
        fit = "đúng thành phần" if self.right else "không đúng thành phần"
        lacking = ", ".join(VIET_DELEGATE_KIND[part] for part in self.lacking)
        return f"{self.unit} có {roles} ({fit}{f'; thiếu {lacking}' if lacking else ''})"


_NEEDS_MEETING_HELD = needs(MeetingHeld, why="về cuộc họp ghi ở sự kiện số {}")


class AttendanceDetailed(
    Event,
    topic="meeting.attendance-detailed.v1",
    about="meeting.attendance",
    called="thành phần đại biểu dự họp",
):
    """Each unit's delegates at a meeting were recorded, and whether they were the right people."""

    follows = (MeetingHeld,)
    identity = ()
    sets = (Sets("delegates", of="unit", to="came", rows="delegates"),)
    rests_on = (_NEEDS_MEETING_HELD,)
    asked_as = (("delegates", "attendance"),)

    kind: KindOfMeeting
    cluster: ClusterCode
    held_on: HeldOn
    host: HostUnit | None = None
    delegates: Annotated[tuple[UnitDelegates, ...], Called("Thành phần"), Field(min_length=1)]
    council_observer: ObserverCame = False
    document: Document | None = None

    def governing_clause(self) -> str:
        """Return the clause that says who must attend this kind of meeting."""
        return DELEGATE_CLAUSES.get(self.kind.value, PARTICIPATION)

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        observer = "có" if self.council_observer else "không có"
        return (
            f"Thành phần dự {self.kind.viet}{of_cluster(self.cluster)} "
            f"ngày {viet_day(self.held_on)}: "
            f"{'; '.join(d.words() for d in self.delegates)}; "
            f"{observer} thành viên Hội đồng theo dõi{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units whose attendance was recorded."""
        return tuple(d.unit for d in self.delegates)


class AbsenceExplained(
    Event, topic="meeting.absence-explained.v1", about="meeting.attendance", called="lý do vắng họp"
):
    """A member unit gave its reason for missing a meeting (lý do vắng)."""

    identity = ("unit",)
    sets = ()
    rests_on = (_NEEDS_MEETING_HELD,)

    kind: KindOfMeeting
    cluster: ClusterCode
    held_on: HeldOn
    unit: UnitCode
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đơn vị {self.unit} nêu lý do vắng {self.kind.viet}{of_cluster(self.cluster)} "
            f"ngày {viet_day(self.held_on)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the absent unit."""
        return (self.unit,)


class ContentRecorded(
    Event,
    topic="meeting.content-recorded.v1",
    about="cluster.quorum",
    called="nội dung, kết quả cuộc họp",
):
    """The agenda items and results of a meeting were recorded (nội dung, kết quả)."""

    follows = (MeetingHeld,)
    identity = ("items",)
    sets = ()
    rests_on = (_NEEDS_MEETING_HELD,)

    kind: KindOfMeeting
    cluster: ClusterCode | None = None
    held_on: HeldOn
    items: ItemsTreated
    units: tuple[UnitCode, ...] = ()
    document: Document | None = None
    content: StatedContent = None

    def governing_clause(self) -> str:
        """Return the clause that sets the agenda of this kind of meeting."""
        return AGENDA_CLAUSES.get(self.kind.value, self.kind.clause)

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        items = "; ".join(VIET_ITEM[item] for item in self.items)
        return (
            f"Nội dung {self.kind.viet}{of_cluster(self.cluster)} ngày {viet_day(self.held_on)}: "
            f"{items}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that were members on the day of the meeting."""
        return self.units


def of_cluster(cluster: str | None) -> str:
    """Return the Vietnamese phrase " of <cluster>", or "" if there is no cluster."""
    return f" của {cluster}" if cluster else ""

"""The aggregate for a meeting (kỳ họp, hội nghị) of a cluster or of the council.

    MeetingProposed* -> (CouncilConcurrenceGiven | ConcurrenceWithheld)*    before (A.II.3.N-3)
      -> MeetingHeld                                with attendance and quorum (A.I.3)
      -> AttendanceDetailed*, AbsenceExplained*, ContentRecorded*
    MeetingArranged* at any time: the host and the guests (A.II.3.2.c-2, A.II.3.N-2)

The ledger records meetings as they happened, even irregular ones. A meeting may be proposed again
for another date, or be held without a proposal. If the council's agreement is late or missing, that
is reported as a finding but blocks nothing. A meeting without a quorum is recorded too, but
decisions that need the quorum are refused. A meeting is held only once.

"A.I.3" and the like are clauses of the regulation. An error cites its clause with `under`, and
`first_act` names the command to run first. `Faults` collects errors, and `refuse` raises them all.

Stream: `meeting/<season>/<code>`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import NamedTuple, Self

from ledger.aggregates.meeting.events import (
    AbsenceExplained,
    AttendanceDetailed,
    ConcurrenceWithheld,
    ContentRecorded,
    CouncilConcurrenceGiven,
    MeetingArranged,
    MeetingHeld,
    MeetingProposed,
    UnitDelegates,
    of_cluster,
)
from ledger.aggregates.meeting.terms import (
    NO_ATTENDANCE,
    MeetingKind,
    NotInMinutes,
    Objection,
    Workplace,
)
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Faults, Refused, Unjustified, WrongStage
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet_day
from ledger.rulebook.binding import require_days_in_order
from ledger.rulebook.meeting_requirements import (
    AGENDA_CLAUSES,
    DELEGATE_CLAUSES,
    PARTICIPATION,
    AgendaItem,
    DelegateKind,
    missing_delegates,
)
from ledger.rulebook.regulation import Regulation

QUORUM_CLAUSE = clause_about("cluster.quorum")
CONCURRENCE_CLAUSE = clause_about("meeting.concurrence")
HOST_CLAUSE = clause_about("meeting.midyear-units")
GUESTS_CLAUSE = clause_about("meeting.guests")


class Attendance(NamedTuple):
    """A meeting's roster and attendees: unit codes, or person codes for a council meeting."""

    members: Sequence[str]
    present: Sequence[str]
    chair: str
    absent_in_writing: Sequence[str] = ()
    standing_body: bool = False  # whether the council's secretariat attended
    secretary: str | None = None
    workplaces: Sequence[Workplace] = ()


class Delegates(NamedTuple):
    """The roles that attended for a unit, and whether they were judged to be the right people."""

    unit: str
    came: Sequence[DelegateKind] = ()
    right: bool | None = None


@dataclass(frozen=True, kw_only=True)
class Meeting(State, kind="meeting", key=("season", "meeting"), called="cuộc họp {1}, năm {0}"):
    """The state of one meeting: its proposal, the council's agreement, and its attendance."""

    kind: MeetingKind | None = None
    cluster: str | None = None
    proposed_for: date | None = None
    agreed_for: date | None = None
    held_on: date | None = None
    ended_on: date | None = None
    members: tuple[str, ...] = ()
    present: tuple[str, ...] = ()
    quorate: bool = False
    host: str | None = None
    invited: tuple[str, ...] = ()
    treated: tuple[AgendaItem, ...] = ()  # the agenda items discussed
    quorum_of: tuple[int, int] | None = None  # (2, 3) means that two thirds must attend
    absent_in_writing: tuple[str, ...] = ()  # absent members who sent a written opinion
    workplaces: tuple[Workplace, ...] = ()  # the units at which council members work
    attendance_assumed: bool = False  # the minutes do not say who came

    @property
    def absent(self) -> set[str]:
        """Return the members that did not attend. Empty until the meeting is held."""
        return {*self.members} - {*self.present}

    def propose(
        self,
        kind: MeetingKind,
        *,
        cluster: str | None,
        on_day: date,
        content: str | None = None,
        document: DocumentRef | None = None,
    ) -> MeetingProposed:
        """Propose a meeting's agenda and date to the council. Call again if the date changes.

        Raises Refused if the cluster is missing for a cluster's meeting, or if the kind or cluster
        differs from what was recorded earlier.
        """
        self._require_same_meeting(kind, cluster, CONCURRENCE_CLAUSE)
        return MeetingProposed(
            kind=kind, cluster=cluster, on_day=on_day, document=document, content=content
        )

    def concur(
        self, *, on_day: date, content: str | None = None, document: DocumentRef | None = None
    ) -> CouncilConcurrenceGiven:
        """Record the council's agreement to a proposed meeting's agenda and to the date `on_day`.

        Raises WrongStage if the meeting was not proposed.
        """
        if self.proposed_for is None:
            raise WrongStage(
                "chưa có báo cáo về nội dung, thời gian cuộc họp để Hội đồng thống nhất",
                under=CONCURRENCE_CLAUSE,
                first_act="meeting.propose",
            )
        return CouncilConcurrenceGiven(on_day=on_day, document=document, content=content)

    def withhold_concurrence(
        self,
        outcome: Objection,
        *,
        reason: str | None,
        on_day: date | None = None,
        document: DocumentRef | None = None,
    ) -> ConcurrenceWithheld:
        """Record that the council rejects a meeting as proposed, or asks for changes.

        `on_day` is the date that it asks for instead, if any. Raises WrongStage if the meeting was
        not proposed, and Unjustified if the reason is missing.
        """
        if self.proposed_for is None:
            raise WrongStage(
                "chưa có báo cáo về nội dung, thời gian cuộc họp để Hội đồng cho ý kiến",
                under=CONCURRENCE_CLAUSE,
                first_act="meeting.propose",
            )
        if not reason:
            raise Unjustified(
                "không thống nhất hoặc yêu cầu điều chỉnh phải nêu lý do, nội dung",
                under=CONCURRENCE_CLAUSE,
                field="reason",
            )
        return ConcurrenceWithheld(
            outcome=outcome,
            proposed_for=self.proposed_for,
            on_day=on_day,
            document=document,
            reason=reason,
        )

    def arrange(
        self,
        *,
        host: str | None,
        guests: Sequence[str] = (),
        document: DocumentRef | None = None,
    ) -> MeetingArranged:
        """Name the unit that hosts the meeting, and the guests invited besides the members.

        Raises WrongStage if the meeting was neither proposed nor held. Raises Refused if there is
        neither a host nor a guest, or if a host is named for a meeting without a cluster.
        """
        if self.kind is None:
            raise WrongStage(
                "cuộc họp chưa được báo cáo hay ghi nhận",
                under=CONCURRENCE_CLAUSE,
                first_act="meeting.propose",
            )
        if host is None and not guests:
            raise Refused(
                "phải ghi đơn vị đăng cai hoặc cơ quan, đơn vị được mời",
                under=GUESTS_CLAUSE,
                field="host",
            )
        if host is not None and self.cluster is None:
            raise Refused(
                f"{self.kind.viet} không có đơn vị đăng cai", under=HOST_CLAUSE, field="host"
            )
        return MeetingArranged(
            kind=self.kind,
            cluster=self.cluster,
            host=host,
            guests=tuple(guests),
            document=document,
        )

    def hold(  # noqa: PLR0913 — each is a fact of the event
        self,
        kind: MeetingKind,
        *,
        cluster: str | None,
        held_on: date,
        attendance: Attendance,
        quorum_of: tuple[int, int],
        ended_on: date | None = None,
        minutes: DocumentRef | None = None,
        appointment: DocumentRef | None = None,
        assumed: Sequence[NotInMinutes] = (),
    ) -> MeetingHeld:
        """Record that the meeting was held, who attended, and whether it had a quorum (A.I.3).

        The quorum is the fraction `quorum_of` of the members on that day. The year's three
        conferences are defined in A.II.3.1, A.II.3.2 and A.II.3.3. `assumed` names what the minutes
        do not state. If any member is absent, somebody must have stated the attendance, so it is
        not marked as assumed.

        Raises WrongStage if the meeting was already held, and Refused if the details are
        inconsistent.
        """
        self._require_same_meeting(kind, cluster, kind.clause)
        if self.held_on is not None:
            raise WrongStage(
                f"cuộc họp này đã tổ chức ngày {viet_day(self.held_on)}",
                under=kind.clause,
                field="held_on",
            )
        faults = Faults(kind.clause)
        with faults.at():
            require_days_in_order(held_on, ended_on, under=kind.clause, field="ended_on")
        with faults.at():
            _check_attendance(attendance)
        # Only a cluster's meeting may have assumed details.
        faults.check(cluster or not assumed, "chỉ ghi với cuộc họp của cụm, khối", field="assumed")
        faults.refuse()
        members = attendance.members
        present_members = tuple(code for code in members if code in attendance.present)
        numerator, denominator = quorum_of
        assumed_fields = {*assumed}
        if len(present_members) < len(members):
            assumed_fields.discard("present")
        return MeetingHeld(
            kind=kind,
            cluster=cluster,
            held_on=held_on,
            ended_on=ended_on,
            chair=attendance.chair,
            members=tuple(members),
            present=present_members,
            absent_in_writing=tuple(attendance.absent_in_writing),
            guests=tuple(code for code in attendance.present if code not in members),
            standing_body_present=attendance.standing_body,
            present_count=len(present_members),
            members_count=len(members),
            quorum_of=quorum_of,
            quorate=denominator * len(present_members) >= numerator * len(members),
            minutes=minutes,
            secretary=attendance.secretary,
            appointment=appointment,
            workplaces=tuple(attendance.workplaces) or None,
            assumed=tuple(sorted(assumed_fields)) or None,
        )

    def record_delegates(
        self,
        delegates: Sequence[Delegates],
        *,
        head: str | None,
        council_observer: bool,
        document: DocumentRef | None = None,
        rules: Regulation | None = None,
    ) -> AttendanceDetailed:
        """Record each unit's delegates at a past meeting, and compute the required roles missing.

        `head` is the unit that heads the cluster. Raises WrongStage if the meeting was not held,
        and Refused if it has no cluster or if `delegates` is invalid.
        """
        kind, cluster, held_on = self._require_held(PARTICIPATION)
        self._check_delegates(delegates, clause=DELEGATE_CLAUSES.get(kind.value, PARTICIPATION))
        rows = []
        for unit, roles, are_right_people in delegates:
            if not roles:  # An absent unit has no delegates to judge.
                rows.append(UnitDelegates(unit=unit, came=(), right=None, lacking=()))
                continue
            missing_roles = missing_delegates(
                kind.value, unit, roles, head=head, host=self.host, rules=rules
            )
            distinct_roles = tuple(dict.fromkeys(roles))
            rows.append(
                UnitDelegates(
                    unit=unit, came=distinct_roles, right=are_right_people, lacking=missing_roles
                )
            )
        return AttendanceDetailed(
            kind=kind,
            cluster=cluster,
            held_on=held_on,
            host=self.host,
            delegates=tuple(rows),
            council_observer=council_observer,
            document=document,
        )

    def explain_absence(
        self, unit: str, *, reason: str | None, document: DocumentRef | None = None
    ) -> AbsenceExplained:
        """Record why a member unit missed its cluster's meeting (A.II.2.3.d).

        Raises WrongStage if the meeting was not held. Raises Refused if the unit was not a member,
        is recorded as present, or gives no reason.
        """
        kind, cluster, held_on = self._require_held(PARTICIPATION)
        faults = Faults(PARTICIPATION)
        is_member = unit in self.members
        faults.check(is_member, f"đơn vị {unit} không phải là thành viên ngày họp", field="unit")
        was_present = is_member and unit in self.present
        faults.check(not was_present, self._describe_presence(unit), field="unit")
        faults.require_justification(reason, "phải nêu lý do vắng", field="reason")
        faults.refuse()
        return AbsenceExplained(
            kind=kind,
            cluster=cluster,
            held_on=held_on,
            unit=unit,
            document=document,
            reason=reason,
        )

    def record_content(
        self,
        items: Sequence[AgendaItem],
        *,
        content: str | None,
        document: DocumentRef | None = None,
    ) -> ContentRecorded:
        """Record the agenda items that the meeting discussed, and its results.

        See A.II.3.1.b, A.II.3.2.b and A.II.3.3.b. Raises WrongStage if the meeting was not held,
        and Refused if neither `content` nor `document` gives the results.
        """
        kind = self.kind
        clause = AGENDA_CLAUSES.get(kind.value, kind.clause) if kind else None
        if kind is None or self.held_on is None:
            raise WrongStage(
                "cuộc họp chưa được ghi nhận đã họp",
                under=clause or QUORUM_CLAUSE,
                first_act="meeting.hold",
            )
        if not content and document is None:
            raise Refused(
                "phải ghi kết quả hoặc dẫn văn bản, biên bản có kết quả",
                under=clause,
                field="content",
            )
        return ContentRecorded(
            kind=kind,
            cluster=self.cluster,
            held_on=self.held_on,
            items=tuple(dict.fromkeys(items)),
            # The council's members are people, not units.
            units=() if kind is MeetingKind.COUNCIL else self.members,
            document=document,
            content=content,
        )

    def _require_held(self, clause: str) -> tuple[MeetingKind, str, date]:
        """Return the kind, cluster and date of a cluster's meeting that has been held.

        Raises WrongStage if it was not held, and Refused if it has no cluster. `clause` is the
        clause that the error cites.
        """
        if self.kind is None or self.held_on is None:
            raise WrongStage(
                "cuộc họp chưa được ghi nhận đã họp", under=clause, first_act="meeting.hold"
            )
        if self.cluster is None:
            raise Refused(f"{self.kind.viet} không có đại biểu của đơn vị thành viên", under=clause)
        return self.kind, self.cluster, self.held_on

    def _check_delegates(self, delegates: Sequence[Delegates], *, clause: str) -> None:
        """Raise Refused if a row repeats a unit or contradicts the minutes.

        A unit that sent delegates must also have `right` set: whether they were the right people.
        """
        faults = Faults()
        faults.check_unique((row.unit for row in delegates), under=clause, field="delegates")
        for index, (unit, roles, are_right_people) in enumerate(delegates):
            with faults.at("delegates", index):
                self._check_against_minutes(unit, clause, has_delegates=bool(roles))
            faults.check(
                not roles or are_right_people is not None,
                f"phải ghi đại biểu của {unit} đúng hay không đúng thành phần",
                under=clause,
                path=("delegates", index, "right"),
            )
        faults.refuse()

    def _check_against_minutes(self, unit: str, clause: str, *, has_delegates: bool) -> None:
        """Raise Refused unless `unit` was a member, with delegates exactly if it was present."""
        if unit not in self.members:
            raise Refused(f"đơn vị {unit} không phải là thành viên ngày họp", under=clause)
        if has_delegates != (unit in self.present):
            raise Refused(self._describe_presence(unit), under=clause)

    def _describe_presence(self, unit: str) -> str:
        """Return a Vietnamese error message stating what the minutes say of a unit's presence."""
        if self.attendance_assumed:  # "…; correct the meeting's entry to record the unit as absent"
            return f"{NO_ATTENDANCE}; hãy sửa sai cuộc họp để ghi đơn vị {unit} vắng"
        return f"biên bản ghi đơn vị {unit} {'có' if unit in self.present else 'không'} dự họp"

    def _require_same_meeting(self, kind: MeetingKind, cluster: str | None, clause: str) -> None:
        """Raise Refused unless `kind` and `cluster` match what is already recorded, if anything.

        Every kind of meeting except the council's must also name a cluster.
        """
        if cluster is None and kind is not MeetingKind.COUNCIL:
            raise Refused(f"{kind.viet} phải ghi cụm, khối thi đua", under=clause, field="cluster")
        if self.kind is not None and (self.kind, self.cluster) != (kind, cluster):
            raise Refused(
                f"cuộc họp này đã được báo cáo là {self.kind.viet}{of_cluster(self.cluster)}",
                under=clause,
                field="kind",
            )

    def after(self, recorded: AnyRecorded) -> Self:  # noqa: PLR0911 — one case per event
        """Apply one event and return the new state."""
        match recorded.facts:
            case MeetingProposed() as e:
                return replace(self, kind=e.kind, cluster=e.cluster, proposed_for=e.on_day)
            case CouncilConcurrenceGiven() as e:
                return replace(self, agreed_for=e.on_day)
            case ConcurrenceWithheld():
                return replace(self, agreed_for=None)
            case MeetingArranged() as e:
                return replace(
                    self,
                    host=e.host or self.host,
                    invited=tuple(dict.fromkeys((*self.invited, *e.guests))),
                )
            case ContentRecorded() as e:
                return replace(self, treated=tuple(dict.fromkeys((*self.treated, *e.items))))
            case MeetingHeld() as e:
                return replace(
                    self,
                    kind=e.kind,
                    cluster=e.cluster,
                    held_on=e.held_on,
                    ended_on=e.ended_on,
                    members=e.members,
                    present=e.present,
                    quorate=e.quorate,
                    quorum_of=e.quorum_of,
                    absent_in_writing=e.absent_in_writing,
                    workplaces=e.workplaces or (),
                    attendance_assumed=e.is_attendance_assumed,
                )
            case _:
                return self


def _check_attendance(attendance: Attendance) -> None:
    """Raise Refused if a meeting's attendance is inconsistent.

    The roster must not be empty, and no list may repeat a code. Only absent members may send
    written opinions. The chair must be present, and so must a secretary who is a member.
    """
    members = attendance.members
    attendees = attendance.present
    in_writing = attendance.absent_in_writing
    chair = attendance.chair
    secretary = attendance.secretary
    if not members:
        raise Refused(
            "danh sách thành viên ngày họp để trống", under=QUORUM_CLAUSE, field="members"
        )
    faults = Faults()
    faults.check_unique(members, under=QUORUM_CLAUSE, field="members")
    faults.check_unique(attendees, under=QUORUM_CLAUSE, field="present")
    faults.check_unique(in_writing, under=QUORUM_CLAUSE, field="absent_in_writing")
    for index, code in enumerate(in_writing):
        path = ("absent_in_writing", index)
        faults.check(
            code in members,
            f"{code} không phải là thành viên nên không gửi ý kiến thay dự họp",
            under=QUORUM_CLAUSE,
            path=path,
        )
        faults.check(
            code not in attendees, f"{code} vừa dự họp vừa ghi vắng", under=QUORUM_CLAUSE, path=path
        )
    faults.check(
        chair in attendees, f"{chair} chủ trì mà không dự họp", under=QUORUM_CLAUSE, field="chair"
    )
    faults.check(
        secretary not in members or secretary in attendees,
        f"{secretary} làm thư ký mà không dự họp",
        under=QUORUM_CLAUSE,
        field="secretary",
    )
    faults.refuse()

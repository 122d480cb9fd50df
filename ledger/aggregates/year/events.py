"""Events of a cluster's working year (năm hoạt động của cụm, khối).

A cluster is a group of units that compete with each other, led by one of them, the head. A "model"
(mô hình) is a good practice that other units can copy. See `ClusterYear`'s module for the
commands and the possible order of the events.

`about` names the regulation's topic, and `called` is the Vietnamese name. The class variables serve
corrections and date checks: `identity` has the fields that identify the subject, `sets` the values
that a later event can overwrite, and `rests_on` the prerequisites. `happened` names the field with
the effective date, and `goes_back` the fields that point to events which must not be dated later.
"""

from typing import Annotated, Any

from ledger.aggregates.year.terms import (
    DUTIES,
    VIET_ADOPTED,
    VIET_MODEL,
    VIET_OPINION,
    VIET_PERIOD,
    VIET_RECIPIENT,
    ActivityOn,
    AdoptedOn,
    AppraisingBodies,
    Direction,
    DutyId,
    KindOfModel,
    KindOfPaper,
    ModelAt,
    OpinionAbout,
    Recipients,
    RegisteredOn,
    ReplacedPaperAt,
    ReportedThrough,
    ReportPeriod,
    SelfScoreDue,
    Signers,
    StayedAway,
    Title,
    TookPart,
    Units,
)
from ledger.kernel.dependence import AT_ITS_MEETING
from ledger.kernel.events import Event
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.setting import Sets
from ledger.kernel.terms import CouncilCode, Document, MeetingNamed, SentOn, StatedContent, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, citation_suffix, meeting_suffix, viet_day


class DocumentAdopted(
    Event,
    topic="year.document-adopted.v1",
    about="year.programme",
    called="thông qua quy chế, chương trình, kế hoạch; ký giao ước",
):
    """The cluster adopted its rules, programme or plan, or its units signed the pledge (giao ước).

    `replaces` is the position of the event that adopted the previous version. `units` are the
    cluster's members on that date, and `signers` are the units that signed the pledge.
    `self_score_due` is the deadline that the rules (quy chế) set for sending self-scores.
    """

    happened = "adopted_on"
    goes_back = ("replaces",)
    identity = ("kind",)
    sets = (Sets("self-score deadline", to="self_score_due"),)
    rests_on = (AT_ITS_MEETING,)

    kind: KindOfPaper
    document: Document
    adopted_on: AdoptedOn
    meeting: MeetingNamed | None = None
    units: Units
    signers: Signers = ()
    replaces: ReplacedPaperAt | None = None
    self_score_due: SelfScoreDue | None = None
    content: StatedContent = None

    def governing_clause(self) -> str:
        """Return the regulation clause that covers this event. The pledge has its own clause."""
        return (
            clause_about("year.pledge") if self.kind == "PLEDGE" else clause_about("year.programme")
        )

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        paper = f"{VIET_ADOPTED[self.kind]} {self.document.printed}"
        signing = f"{', '.join(self.signers)} ký {paper}"
        action = signing if self.kind == "PLEDGE" else f"Thông qua {paper}"
        due = (
            f"; hạn gửi điểm tự chấm đến hết ngày {viet_day(self.self_score_due)}"
            if self.self_score_due
            else ""
        )
        instead = f", thay văn bản tại sự kiện số {self.replaces}" if self.replaces else ""
        on = f"ngày {viet_day(self.adopted_on)}"
        when = "" if action.endswith(on) else f" {on}"
        return f"{action}{when}{meeting_suffix(self.meeting)}{instead}{due}"

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the cluster's member units on the date of adoption."""
        return self.units


class ModelRegistered(
    Event,
    topic="year.model-registered.v1",
    about="model.register",
    called="đăng ký mô hình, chuyên đề",
):
    """A member unit registered a model practice or an emulation theme (mô hình, chuyên đề)."""

    happened = "registered_on"
    identity = ("unit", "kind", "title")
    sets = ()
    rests_on = ()

    unit: UnitCode
    kind: KindOfModel
    title: Title
    registered_on: RegisteredOn
    sent_to: Recipients
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        recipients = ", ".join(VIET_RECIPIENT[r] for r in self.sent_to)
        return (
            f"Đơn vị {self.unit} đăng ký {VIET_MODEL[self.kind]} «{self.title}» "
            f"ngày {viet_day(self.registered_on)}, gửi {recipients}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that registered the model practice or theme."""
        return (self.unit,)


class ModelIntroduced(
    Event,
    topic="year.model-introduced.v1",
    about="model.introduce",
    called="giới thiệu mô hình, cách làm mới",
):
    """A model practice was identified and presented to the cluster (phát hiện, giới thiệu).

    `unit` owns the practice, and `by_unit` presented it. `model` is the position of the event that
    registered it, if any.
    """

    goes_back = ("model",)
    identity = ("unit", "title")
    sets = ()
    rests_on = (AT_ITS_MEETING,)

    unit: UnitCode
    by_unit: Annotated[Code, Called("Đơn vị giới thiệu"), CodeOf("unit")]
    title: Title
    model: ModelAt | None = None
    meeting: MeetingNamed | None = None
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        registration = f" (đăng ký tại sự kiện số {self.model})" if self.model else ""
        return (
            f"Đơn vị {self.by_unit} giới thiệu mô hình, cách làm «{self.title}» "
            f"của {self.unit}{registration}{meeting_suffix(self.meeting)}"
            f"{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the unit that owns the practice and the unit that presented it."""
        return tuple(dict.fromkeys((self.unit, self.by_unit)))


class ModelSpread(
    Event, topic="year.model-spread.v1", about="model.spread", called="nhân rộng mô hình"
):
    """Other units adopted a model practice that is recorded in the cluster (nhân rộng)."""

    goes_back = ("model",)
    identity = ("model",)
    sets = ()
    rests_on = ()

    model: ModelAt
    title: Title
    unit: UnitCode
    units: Units
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return (
            f"Nhân rộng mô hình, cách làm «{self.title}» của {self.unit} "
            f"(sự kiện số {self.model}) tới {', '.join(self.units)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the unit that owns the practice and the units that adopted it."""
        return tuple(dict.fromkeys((self.unit, *self.units)))


class OpinionGiven(
    Event, topic="year.opinion-given.v1", about="year.opinion", called="thành viên góp ý"
):
    """A member unit commented on draft rules, a programme, criteria or a points scale (góp ý)."""

    identity = ("unit", "about")
    sets = ()
    rests_on = ()

    unit: UnitCode
    about: OpinionAbout
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return (
            f"Đơn vị {self.unit} góp ý xây dựng {VIET_OPINION[self.about]} "
            f"của cụm, khối{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that commented."""
        return (self.unit,)


class ReportSubmitted(
    Event,
    topic="year.report-submitted.v1",
    about="year.report",
    called="báo cáo định kỳ 6 tháng, 01 năm",
):
    """A periodic report was sent, by the cluster's head to the council or by a member to the head.

    Reports to the council go through its secretariat (R-30), whose code is `through`.
    """

    identity = ("unit", "period")
    sets = ()
    rests_on = ()

    of_cluster: Annotated[bool, Called("Của cụm, khối")]
    unit: UnitCode
    period: ReportPeriod
    sent_on: SentOn
    through: ReportedThrough | None = None
    document: Document
    content: StatedContent = None

    def governing_clause(self) -> str:
        """Return the regulation clause that covers the report: a cluster's or a member's."""
        return clause_about("year.report") if self.of_cluster else clause_about("year.opinion")

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        channel = f" (qua {self.through})" if self.through else ""
        subject = "kết quả thi đua của cụm, khối" if self.of_cluster else "của đơn vị"
        recipient = f"gửi Hội đồng TĐKT{channel}" if self.of_cluster else "gửi cụm, khối trưởng"
        return (
            f"Đơn vị {self.unit} báo cáo {VIET_PERIOD[self.period]} {subject}, {recipient} "
            f"ngày {viet_day(self.sent_on)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that sent the report."""
        return (self.unit,)


class AchievementsAppraised(
    Event,
    topic="year.achievements-appraised.v1",
    about="award.nominate",
    called="thẩm định thành tích",
):
    """The cluster's head, the council and other organisations appraised members' achievements.

    The Vietnamese term is thẩm định thành tích.
    """

    identity = ("units",)
    sets = ()
    rests_on = ()

    units: Units
    council: CouncilCode
    bodies: AppraisingBodies = ()
    document: Document
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        besides = f", cùng {', '.join(self.bodies)}" if self.bodies else ""
        return (
            f"Thẩm định thành tích của {', '.join(self.units)}, phối hợp với Hội đồng "
            f"{self.council}{besides}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units whose achievements were appraised."""
        return self.units


class AgreedScoresReported(
    Event,
    topic="year.agreed-scores-reported.v1",
    about="meeting.concurrence",
    called="báo cáo kết quả chấm điểm đã thống nhất",
):
    """The agreed scores were reported to the council's standing members before the year-end."""

    identity = ("units",)
    sets = ()
    rests_on = (AT_ITS_MEETING,)

    meeting: MeetingNamed
    units: Units
    sent_on: SentOn
    through: ReportedThrough | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        channel = f" (qua {self.through})" if self.through else ""
        return (
            f"Báo cáo Thường trực Hội đồng{channel} kết quả chấm điểm đã thống nhất"
            f"{meeting_suffix(self.meeting)}, ngày {viet_day(self.sent_on)}"
            f"{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the units whose scores were agreed."""
        return self.units


class ActivityHeld(
    Event,
    topic="year.activity-held.v1",
    about="meeting.thematic",
    called="hoạt động khác của cụm, khối",
):
    """The cluster held an activity other than a conference, and recorded the attendance.

    `direction` is the document in which the council asked for the activity.
    """

    identity = ("title", "held_on")
    sets = ()
    rests_on = ()

    title: Title
    held_on: ActivityOn
    took_part: TookPart = ()
    stayed_away: StayedAway = ()
    direction: Direction | None = None
    document: Document | None = None
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        direction = f", theo chỉ đạo tại {self.direction.printed}" if self.direction else ""
        attendees = ", ".join(self.took_part) or "không đơn vị nào"
        away = f"; không tham gia: {', '.join(self.stayed_away)}" if self.stayed_away else ""
        return (
            f"Tổ chức hoạt động «{self.title}» ngày {viet_day(self.held_on)}{direction}: "
            f"{attendees} tham gia{away}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that attended and of the units that were absent."""
        return (*self.took_part, *self.stayed_away)


class Reminded(Event, topic="year.reminder-sent.v1", about="year.remind", called="đôn đốc"):
    """Some units, or the whole cluster through its head, were reminded of a duty (đôn đốc).

    The sender is the council's secretariat (C.2-1) or the head's support staff (A.II.2.4.b).
    """

    identity = ("duty", "units", "sent_on")
    sets = ()
    rests_on = ()

    by_helper: Annotated[bool, Called("Bộ phận giúp việc đôn đốc")]
    duty: DutyId
    whole_cluster: Annotated[bool, Called("Cả cụm, khối")]
    units: Units
    sent_on: SentOn
    document: Document | None = None
    content: StatedContent = None

    def governing_clause(self) -> str:
        """Return the regulation clause that covers the reminder, which depends on its sender."""
        return clause_about("year.follow-up") if self.by_helper else clause_about("year.remind")

    def command_arguments(self) -> dict[str, Any]:
        """Reconstruct the arguments of the command that produced this event, to run it again.

        A command that reminds the whole cluster lists no units, although its event lists the head.
        """
        return super().command_arguments() | ({"units": ()} if self.whole_cluster else {})

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        sender = "Bộ phận giúp việc cụm, khối" if self.by_helper else "Thường trực Hội đồng TĐKT"
        units = ", ".join(self.units)
        whom = f"cụm, khối (qua {units})" if self.whole_cluster else units
        return (
            f"{sender} đôn đốc {whom} về việc {DUTIES.display_name(self.duty)}, "
            f"ngày {viet_day(self.sent_on)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units reminded. For a whole cluster, that is its head."""
        return self.units

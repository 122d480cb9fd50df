"""Commands of a cluster's working year: reports, appraisals, activities and reminders.

A cluster is a group of competing units, led by its Head; `DELEGATED` is its Deputy acting under a
delegation. The standing body is the council's secretariat. `desk` is a command's context, and
`desk.mandate` has its author (`by`) and effective date (`on`).
"""

from collections.abc import Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.lookups import (
    check_cluster_members,
    held_meeting,
    require_registered,
    roster,
    scoring_kind,
)
from ledger.acts.offering import AGREEING, AT_PREPARATORY, HEADS, Offering
from ledger.acts.required_fields import NeededWhen, Paper
from ledger.acts.rights import DELEGATED, HEAD, MEMBER, STANDING_BODY
from ledger.acts.working_year.meetings import LIST_LIMIT
from ledger.acts.working_year.year import YEAR, YEAR_PATH, SomeUnits, Units, acting_unit
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.aggregates.scorecard import Scorecard, ScoresAgreed
from ledger.aggregates.year import FOLLOW_UP_CLAUSE, REMINDER_CLAUSE, ClusterYear, DutyId
from ledger.aggregates.year.terms import (
    ActivityOn,
    AppraisingBodies,
    Direction,
    ReportPeriod,
    StayedAway,
    Title,
    TookPart,
)
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.events import Event, standing
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import ClusterCode, Content, Document, MeetingCode, SeasonCode, SentOn
from ledger.kernel.values import DocumentRef, PastDay, Value
from ledger.questions.organising.directory import standing_bodies
from ledger.questions.working_year.dossier import JournalUpToCut, dossier
from ledger.questions.working_year.duties import duties as duties_of
from ledger.questions.working_year.duties import require_known_duty


@act(
    "year.report",
    YEAR_PATH + "/reports",
    says="Báo cáo định kỳ kết quả thi đua của cụm, khối",
    records="year.report-submitted",
    about="year.report",
    may=(HEAD, DELEGATED),
    stream=YEAR,
)
def report(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    period: ReportPeriod,
    sent_on: SentOn | None = None,
    document: Paper = None,
    content: Content | None = None,
) -> Receipt:
    """Send the cluster's report of six months or a year to the council, by its standing body."""
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.report(
            period,
            unit=acting_unit(desk),
            of_cluster=True,
            sent_on=sent_on or desk.mandate.on,
            through=_receiving_body(desk),
            document=document,
            content=content,
        )
    )


@act(
    "year.report-unit",
    YEAR_PATH + "/unit-reports",
    says="Báo cáo định kỳ của đơn vị thành viên",
    records="year.report-submitted",
    about="year.opinion",
    may=(MEMBER,),
    stream=YEAR,
)
def report_unit(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    period: ReportPeriod,
    sent_on: SentOn | None = None,
    document: Paper = None,
    content: Content | None = None,
) -> Receipt:
    """Send, as a member, the unit's own report of six months or a year to the Head."""
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.report(
            period,
            unit=desk.mandate.by.body,
            of_cluster=False,
            sent_on=sent_on or desk.mandate.on,
            document=document,
            content=content,
        )
    )


@act(
    "year.appraise",
    YEAR_PATH + "/appraisals",
    says="Thẩm định thành tích các thành viên",
    records="year.achievements-appraised",
    about="award.nominate",
    may=(HEAD, DELEGATED, STANDING_BODY),
    stream=YEAR,
)
def appraise(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    units: SomeUnits,
    bodies: Annotated[AppraisingBodies, LIST_LIMIT] = (),
    document: Paper = None,
    content: Content | None = None,
) -> Receipt:
    """Record that the Head, the council and other bodies appraised members' achievements."""
    check_cluster_members(desk, units, "units")
    require_registered(desk, bodies, "bodies")
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.appraise(
            units,
            council=desk.scope.council or "",
            bodies=bodies,
            document=document,
            content=content,
        )
    )


@act(
    "year.report-agreed-scores",
    YEAR_PATH + "/agreed-score-reports",
    says="Báo cáo Thường trực Hội đồng kết quả chấm điểm đã thống nhất",
    records="year.agreed-scores-reported",
    about="meeting.concurrence",
    may=(HEAD, DELEGATED),
    stream=YEAR,
    offer=Offering(
        needs=(HEADS, AGREEING),
        called_for=lambda rules: rules.asks_for("score.report"),
        meetings=AT_PREPARATORY,
    ),
)
def report_agreed(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    meeting: MeetingCode,
    sent_on: SentOn | None = None,
    document: Document | None = None,
) -> Receipt:
    """Report the scores that a meeting agreed; that is due before the year-end conference."""
    stream = Meeting.stream_id(season, meeting)
    kind = MeetingKind(scoring_kind(desk, season, meeting))
    meeting_state = held_meeting(desk, stream, kind, own_day=sent_on, field="sent_on")
    units = _units_agreed_at(desk, season, meeting_state.stream)
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.report_agreed(
            meeting_state.stream,
            units,
            sent_on=sent_on or desk.mandate.on,
            through=_receiving_body(desk),
            document=document,
        ),
        relies_on={meeting_state.stream: meeting_state.version},
    )


@act(
    "year.hold-activity",
    YEAR_PATH + "/activities",
    says="Ghi nhận hoạt động khác của cụm, khối",
    records="year.activity-held",
    about="meeting.thematic",
    may=(HEAD, DELEGATED),
    stream=YEAR,
)
def hold_activity(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    title: Title,
    took_part: Annotated[TookPart, LIST_LIMIT, NeededWhen("khi không nêu đơn vị vắng")] = (),
    stayed_away: Annotated[StayedAway, LIST_LIMIT] = (),
    held_on: ActivityOn | None = None,
    direction: Direction | None = None,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Record an activity other than a conference, and which members took part in it."""
    check_cluster_members(desk, took_part, "took_part")
    check_cluster_members(desk, stayed_away, "stayed_away")
    return desk.on(ClusterYear, season, cluster).decide(
        lambda year: year.hold_activity(
            title,
            held_on=held_on or desk.mandate.on,
            took_part=took_part,
            stayed_away=stayed_away,
            direction=direction,
            document=document,
            content=content,
        )
    )


@act(
    "year.urge",
    YEAR_PATH + "/urgings",
    says="Bộ phận giúp việc đôn đốc đơn vị thành viên",
    records="year.reminder-sent",
    about="year.follow-up",
    may=(HEAD, DELEGATED),
    stream=YEAR,
    offer=Offering(needs=(HEADS,)),
)
def urge(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    duty: DutyId,
    units: SomeUnits,
    sent_on: SentOn | None = None,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Remind members of a duty, as the Head's helper section."""
    check_cluster_members(desk, units, "units")
    owed_duty = OwedDuty(duty=duty, units=units)
    return _remind(desk, season, cluster, [owed_duty], sent_on, document, content)


@act(
    "year.remind",
    YEAR_PATH + "/reminders",
    says="Thường trực Hội đồng đôn đốc cụm, khối hoặc đơn vị",
    records="year.reminder-sent",
    about="year.remind",
    may=(STANDING_BODY,),
    stream=YEAR,
)
def remind(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    duty: DutyId,
    units: Units = (),
    sent_on: SentOn | None = None,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Remind units of a duty, or the whole cluster through its Head, as the standing body."""
    check_cluster_members(desk, units, "units")
    owed_duty = OwedDuty(duty=duty, units=units)
    return _remind(desk, season, cluster, [owed_duty], sent_on, document, content)


class OwedDuty(Value):
    """A duty of the cluster's calendar, and the units that owe it."""

    duty: DutyId
    units: Units = ()


@act(
    "year.remind-all",
    YEAR_PATH + "/reminder-letters",
    says="Đôn đốc nhiều việc của cụm, khối bằng một thư",
    about="year.remind",
    may=(STANDING_BODY,),
    stream=YEAR,
)
def remind_all(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    duties: Annotated[
        tuple[OwedDuty, ...],
        Called("Việc được nhắc", "Từng việc, và đơn vị chưa làm; bỏ trống đơn vị là cả cụm, khối."),
        Field(min_length=1, max_length=1_000),
    ],
    sent_on: SentOn | None = None,
    document: Document | None = None,
    content: Content | None = None,
) -> Receipt:
    """Remind a cluster of several duties by one letter, as the standing body."""
    desk.faults.check_unique((entry.duty for entry in duties), field="duties")
    units = [(n, unit) for n, entry in enumerate(duties) for unit in entry.units]
    check_cluster_members(desk, [unit for _, unit in units], "duties", [n for n, _ in units])
    return _remind(desk, season, cluster, duties, sent_on, document, content, list_field="duties")


def _remind(
    desk: Desk,
    season: str,
    cluster: str,
    owed_duties: Sequence[OwedDuty],
    sent_on: PastDay | None,
    document: DocumentRef | None,
    content: str | None,
    *,
    list_field: str = "",
) -> Receipt:
    """Remind units, or the cluster through its Head, of duties that its calendar has.

    `list_field` is the field that lists the duties; empty if the act is about one.
    """
    cluster_state, on = desk.scope.cluster_state, desk.mandate.on
    # Unless the standing body sends it, the reminder comes from the Head's support staff.
    by_helper = desk.mandate.by.role is not Role.STANDING_BODY
    now, _ = desk.ledger.cut(None)
    snapshot = JournalUpToCut(desk.ledger.journal, now)
    calendar_duties = duties_of(
        dossier(snapshot, season, cluster, on, regulations=desk.ledger.regulations)
    )
    places = [(list_field, n) if list_field else () for n in range(len(owed_duties))]
    for entry, place in zip(owed_duties, places, strict=True):
        with desk.faults.at(*place):
            require_known_duty(
                entry.duty,
                calendar_duties,
                under=FOLLOW_UP_CLAUSE if by_helper else REMINDER_CLAUSE,
            )
    head = cluster_state.holder("HEAD", on, season) if cluster_state else None

    def decision(year: ClusterYear) -> Sequence[Event]:
        faults = Faults()
        reminders = []
        for entry, place in zip(owed_duties, places, strict=True):
            with faults.at(*place):
                reminders.append(
                    year.remind(
                        entry.duty,
                        entry.units or ((head,) if head else ()),
                        by_helper=by_helper,
                        whole_cluster=not entry.units,
                        sent_on=sent_on or on,
                        document=document,
                        content=content,
                    )
                )
        faults.refuse()
        return reminders

    to_all = any(not entry.units for entry in owed_duties)
    return desk.on(ClusterYear, season, cluster).decide(
        decision,
        relies_on={cluster_state.stream: cluster_state.version} if cluster_state and to_all else {},
    )


def _receiving_body(desk: Desk) -> str | None:
    """Return the standing body through which the council receives reports (R-30)."""
    return standing_bodies(desk.ledger, desk.mandate.on).get(desk.scope.council or "")


def _units_agreed_at(desk: Desk, season: str, meeting: str) -> tuple[str, ...]:
    """Return the units whose scores were agreed at a meeting."""
    cards = {Scorecard.stream_id(season, unit): unit for unit in roster(desk)}
    histories = desk.ledger.journal.histories(list(cards))
    return tuple(
        unit
        for stream, unit in cards.items()
        if any(
            isinstance(event.facts, ScoresAgreed) and event.facts.meeting == meeting
            for event in standing(histories[stream])
        )
    )

"""The duties of a cluster's working year: who has them, and how each was met as of a day.

Each function in `PARTS` yields the duties of one area from a dossier (the cluster's events in
the season). There is a duty only where the regulation sets a day for it or has a clause on
its topic; one without a day is listed without a due date. A duty never blocks a command.

Duties are computed, never stored. So a due date moves with the date of the conference, and a
duty is overdue until an event meets it. A cluster has no duties that fell due before it was
established or after it was dissolved, unless they were done.

A cluster is a group of competing units, led by one of them, the Head. The standing body is the
awarding council's secretariat, and a sitting is one meeting. "Shipped" regulations are the built-in
ones; A.I.2 cites a clause of theirs, and R-28 one of the project's interpretations.

The main arguments of `duty` are: code, name, clause, who owes it, when it is due, and the events
that fulfilled it. `rests_on` is the position of the event behind the due date. `begun` marks an
attempt that fell short, and `at_latest` a due date counted from a conference's last lawful day.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from ledger.aggregates.award import Award, AwardNominated, AwardProposed, FileReceived
from ledger.aggregates.cluster import LeadershipAssigned, LeadershipIntroduced
from ledger.aggregates.criteria import CriteriaSetIssued, CriteriaSetReported
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.party_rating import (
    PartyRatingCoverageCertified,
    PartyRatingRecorded,
    PartyRatingRevised,
)
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ResultNotified,
    Scorecard,
    ScoresAgreed,
    ScoreVerified,
    SelfScoreSubmitted,
)
from ledger.aggregates.year import (
    VIET_ADOPTED,
    Adoptable,
    AgreedScoresReported,
    DocumentAdopted,
    ModelRegistered,
    Reminded,
    ReportSubmitted,
)
from ledger.aggregates.year.terms import VIET_PERIOD, Period
from ledger.english.phrases import phrase
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event, Recorded
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY
from ledger.questions.quotations import sentence_cased
from ledger.questions.working_year.dossier import Dossier, Sitting
from ledger.questions.working_year.duties.duty import (
    Duty,
    DutyOwner,
    Fulfilment,
    duty,
    fulfilment_by,
    fulfilment_of_all,
    is_undated,
)
from ledger.rulebook.deadlines import (
    Due,
    due_before,
    reprimand_months,
    reprimand_window,
    timeliness,
    yearly_day,
)
from ledger.rulebook.leadership import VIET_LEADS
from ledger.rulebook.regulation import Duty as DutyCode
from ledger.rulebook.steps import has_meeting

type _EventsByUnit = Mapping[str, Sequence[AnyRecorded]]

CONFERENCES: dict[DutyCode, MeetingKind] = {
    "SIGNING": MeetingKind.SIGNING,
    "MIDYEAR": MeetingKind.MIDYEAR,
    "YEAREND": MeetingKind.YEAREND,
}
"""The three conferences of a year, by the code of their deadline in the regulation."""
ADOPTED_DOCUMENTS: tuple[Adoptable, ...] = ("REGULATION", "PLAN", "PROGRAMME")
"""What a cluster adopts; the pledge is signed by each member."""
_SHIPPED_NAMES = (
    phrase("Đăng ký mô hình, chuyên đề thi đua"),
    phrase("Hội nghị ký giao ước thi đua"),
    phrase("Hội nghị sơ kết 6 tháng đầu năm"),
    phrase("Hội nghị tổng kết, bình xét thi đua"),
    phrase("Họp trừ bị thống nhất kết quả chấm điểm"),
    phrase("Chuyển văn bản phê bình, nhắc nhở hằng tháng"),
)
"""The shipped regulations' deadline names, listed so that the translation catalogue has them."""


def duties(dossier: Dossier) -> tuple[Duty, ...]:
    """Return the duties of a cluster's year with their states on the dossier's day, by due date."""
    all_duties = [
        duty for part in PARTS for duty in part(dossier) if _is_in_lifetime(dossier, duty)
    ]
    if reminders := list(dossier.events_of(Reminded, "year")):
        all_duties = [_with_reminders(task, reminders) for task in all_duties]
    return tuple(sorted(all_duties, key=lambda d: (d.last_day, d.code, d.part, d.unit or "")))


def _is_in_lifetime(dossier: Dossier, task: Duty) -> bool:
    """Return False only for an unmet duty that was due when the cluster did not exist."""
    return task.due is None or task.done_on is not None or dossier.cluster.existed_on(task.due.last)


def _with_reminders(task: Duty, reminders: Sequence[Recorded[Reminded]]) -> Duty:
    """Return a duty with the reminders that named it, as a whole or by its kind."""
    duty_names = task.reminder_names

    def applies(facts: Reminded) -> bool:
        return facts.duty in duty_names and (
            facts.whole_cluster or task.unit is None or task.unit in facts.units
        )

    positions = tuple(reminder.position for reminder in reminders if applies(reminder.facts))
    return replace(task, reminded_by=positions) if positions else task


def require_known_duty(name_given: str, all_duties: Sequence[Duty], *, under: str) -> None:
    """Refuse a reminder that names no duty of the calendar, and list the accepted names."""
    if name_given in DUTIES_OUTSIDE_CALENDAR or any(
        name_given in task.reminder_names for task in all_duties
    ):
        return
    code = name_given.partition("/")[0]
    of_code = [task for task in all_duties if task.code == code]
    names_by_key = {task.key if of_code else task.code: task.name for task in of_code or all_duties}
    raise Refused(
        f"lịch của cụm, khối không có nghĩa vụ {name_given}; hãy ghi một trong các mã: "
        f"{', '.join(f'{key} ({name})' for key, name in names_by_key.items())}",
        under=under,
        field="duty",
    )


DUTIES_OUTSIDE_CALENDAR = frozenset({"ATTENDANCE"})
"""Duties that a reminder may name although they are not in the calendar.

ATTENDANCE is to attend meetings, with the required delegates (A.II.2.3.d).
"""

# Who has a duty


def _head(dossier: Dossier, day: date | None) -> DutyOwner:
    """Return the Head; the standing body where the regulation has no review by a Head."""
    if not dossier.rules.scoring.review:
        return _standing_body(dossier)
    return DutyOwner(role=Role.HEAD, code=dossier.head_on(day or dossier.on))


def _standing_body(dossier: Dossier) -> DutyOwner:
    return DutyOwner(role=Role.STANDING_BODY, code=dossier.season.council)


def _with_english(name: str) -> str:
    """Return a deadline's name, with its English unless an office has worded it itself."""
    return phrase(name) if name in _SHIPPED_NAMES else name


def _name_and_clause(
    dossier: Dossier, code: DutyCode, name: str, topic: str
) -> tuple[str, str | None]:
    """Return a duty's name and clause: its deadline's, or else `name` and the clause on `topic`.

    The clause is None if the regulation has no such duty.
    """
    deadline = dossier.deadline(code)
    if deadline:
        return _with_english(deadline.name), deadline.clause
    return name, dossier.clause_requiring(topic)


def _due_on(clause: str | None, day: date | None) -> Due | None:
    """Return a due date without a day of grace; None if there is no day."""
    return Due(clause, day, day) if day else None


def _date_position(sitting: Sitting | None) -> int | None:
    """Return the position of the event that gives a meeting's day, if any."""
    return sitting.date_event.position if sitting and sitting.date_event else None


# The parts of the year


def leadership(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to appoint a Head and a Deputy (A.I.2).

    They are due when the season starts, or the cluster if that is later. Only the shipped
    regulations have that due date and require a Deputy.
    """
    term, is_shipped = dossier.rules.leadership, dossier.rules.is_shipped
    clause = term.clause if term else dossier.clause_requiring("cluster.leadership")
    if clause is None or not dossier.rules.scoring.review:
        return
    first = max(dossier.starts_on, dossier.cluster.from_day or dossier.starts_on)
    when = Due(clause, first, first) if is_shipped else None
    owed_by = DutyOwner(role=Role.COUNCIL, code=dossier.season.council)
    for role, name in VIET_LEADS.items():
        if role == "DEPUTY" and not is_shipped:
            continue
        assignments = dossier.events_of(LeadershipAssigned, "cluster")
        terms = [r for r in assignments if r.facts.role == role and _is_in_season(r.facts, dossier)]
        fulfilment = fulfilment_by(terms, lambda e: max(e.from_day, first))
        title = phrase("Phân công {role}", role=phrase(name))
        yield duty(dossier, f"LEADERSHIP_{role}", title, clause, owed_by, when, fulfilment)


def _is_in_season(term: LeadershipAssigned, dossier: Dossier) -> bool:
    """Return whether a term of office overlaps the season, and is not for another season."""
    return (
        term.season in {None, dossier.code}
        and term.from_day <= dossier.ends_on
        and term.to_day >= dossier.starts_on
    )


def conferences(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to hold the year's three conferences, each with a quorum (A.II.3, A.I.3).

    The first two also need the council's prior agreement, where the regulation asks for it.
    """
    for code, kind in CONFERENCES.items():
        when = dossier.due(code)
        name, clause = _name_and_clause(
            dossier, code, sentence_cased(phrase(kind.viet)), f"meeting.{code.lower()}"
        )
        sitting = dossier.sitting(kind)
        # A deadline without a due date has no day in this season.
        is_not_required = when is None and (dossier.deadline(code) or clause is None)
        if is_not_required and sitting is None:
            continue
        owed_by = _head(dossier, when.last if when else None)
        if clause:
            yield duty(
                dossier,
                code,
                name,
                clause,
                owed_by,
                when,
                _fulfilment_by_meeting(sitting),
                begun=_was_held(sitting),
            )
        if kind is not MeetingKind.YEAREND and dossier.clause_requiring("meeting.concurrence"):
            yield from _concurrence(dossier, code, kind, sitting)


def _fulfilment_by_meeting(sitting: Sitting | None) -> Fulfilment | None:
    event = sitting.quorate_event if sitting else None
    return fulfilment_by([event] if event else (), lambda e: e.held_on)


def _was_held(sitting: Sitting | None) -> bool:
    """Return whether people met, with or without a quorum."""
    return sitting is not None and sitting.held_event is not None


def _concurrence(
    dossier: Dossier, code: DutyCode, kind: MeetingKind, sitting: Sitting | None
) -> Iterator[Duty]:
    """Yield the duty to agree a conference's content and date with the council beforehand."""
    day = sitting.day if sitting else None
    last = dossier.conference_day(code, sitting)
    clause = dossier.clause_requiring("meeting.concurrence")
    when = _due_on(clause, last)
    consents = [r for r in sitting.concurrences if r.facts.on_day == day] if sitting else []
    name = phrase(
        "Thống nhất với Hội đồng nội dung, thời gian {meeting}", meeting=phrase(kind.viet)
    )
    yield duty(
        dossier, f"CONCURRENCE_{kind.value}", name, clause, _head(dossier, day), when,
        fulfilment_by(consents), rests_on=_date_position(sitting),
    )  # fmt: skip


def criteria(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to issue criteria and report each version (B.I, which sets no day)."""
    owed_by = _head(dossier, None)
    versions = list(dossier.events_of(CriteriaSetIssued, "criteria"))
    name, clause = _name_and_clause(
        dossier, "CRITERIA", phrase("Ban hành bộ tiêu chí"), "criteria.scale"
    )
    if clause:
        yield duty(
            dossier,
            "CRITERIA",
            name,
            clause,
            owed_by,
            dossier.due("CRITERIA"),
            fulfilment_by(versions),
        )
    clause = dossier.clause_requiring("criteria.report")
    office = dossier.rules.name_of("DISTRICT")
    name = phrase(
        "Báo cáo bộ tiêu chí với {office} và Hội đồng", office=both(office, "the organising body")
    )
    if not (clause and dossier.rules.scoring.review):
        return
    for version in versions:
        group = version.stream.split("/")[3]  # criteria/<season>/<cluster>/<group>
        reports = [
            report for report in dossier.events_of(CriteriaSetReported, version.stream)
            if report.facts.version == version.facts.version and report.order > version.order
        ]  # fmt: skip
        fulfilment = fulfilment_of_all(
            fulfilment_by(report for report in reports if recipient in report.facts.to)
            for recipient in ("DISTRICT", "COUNCIL")
        )
        yield duty(
            dossier, "CRITERIA_REPORT", name, clause, owed_by,
            None, fulfilment, part=f"{group}-{version.facts.version}", rests_on=version.position,
        )  # fmt: skip


def reprimands(dossier: Dossier) -> Iterator[Duty]:
    """Yield the office's duty to forward each month's reprimands, even if none (C.3-2, R-28).

    A batch sent in time meets the duty, even if another came too early. A batch with an assumed day
    counts only if the month has no other. One that was entered for the office under the date of one
    of its reprimands is neither early nor late: no document says when it was forwarded.
    """
    all_batches = dossier.events_of(ReprimandBatchForwarded, "reprimand")
    batches = [batch for batch in all_batches if batch.stream.split("/")[1] == dossier.code]
    for month in reprimand_months(dossier.starts_on, dossier.ends_on):
        when = reprimand_window(month, dossier.rules)
        if when is None:
            return
        if when.last < dossier.starts_on or (when.opens or when.last) > dossier.ends_on:
            continue  # the season began after the month's days, or ended before them
        of_month = f"{month:%Y-%m}"
        month_batches = [batch for batch in batches if batch.facts.month == of_month]
        dated_batches = [batch for batch in month_batches if not batch.facts.is_day_assumed]
        candidates = dated_batches or month_batches
        in_time = [r for r in candidates if timeliness(r.facts.sent_on, when).timing == "IN_TIME"]
        candidates = in_time or candidates
        name = phrase(
            "{duty}: tháng {month}",
            duty=_with_english(dossier.rules.windows[0].name),
            month=both(f"{month:%m/%Y}", of_month),
        )
        month_duty = duty(
            dossier, "REPRIMANDS", name, when.clause,
            DutyOwner(role=Role.OFFICE), when, fulfilment_by(candidates, lambda e: e.sent_on),
            part=of_month,
        )  # fmt: skip
        is_untimed = month_duty.state in {"TOO_EARLY", "LATE"} and all(
            is_undated(batch) and not batch.facts.is_day_assumed for batch in candidates
        )
        yield replace(month_duty, state="DONE", days=0) if is_untimed else month_duty


_RATING_EVENTS: tuple[type[Event], ...] = (
    PartyRatingRecorded, PartyRatingRevised, PartyRatingCoverageCertified,
)  # fmt: skip
"""The events that state the party committee's rating of a unit."""


def party_ratings(dossier: Dossier) -> Iterator[Duty]:
    """The rating of each member's party organisation, as of the cutoff day (C.4, R-19)."""
    _, clause = _name_and_clause(dossier, "PARTY_CUTOFF", "", "party.rating")
    if clause is None:
        return
    when = dossier.due("PARTY_CUTOFF")
    rater = Role.PARTY_ORG_COMMITTEE if dossier.rules.is_shipped else Role.PARTY_COMMITTEE
    by_unit: dict[str, list[AnyRecorded]] = defaultdict(list)
    for rating in dossier.events_of(_RATING_EVENTS, "party-rating"):
        for unit in rating.facts.concerns():
            by_unit[unit].append(rating)
    for unit in dossier.members_on(when.last if when else dossier.ends_on):
        yield duty(
            dossier, "PARTY_RATING", phrase("Cung cấp xếp loại tổ chức đảng"), clause,
            DutyOwner(role=rater), when,
            fulfilment_by(by_unit[unit]), cutoff=True, unit=unit,
        )  # fmt: skip


def papers(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to adopt documents and sign the pledge at the signing conference.

    See A.II.3.1.b. Those with a due date share that of the conference.
    """
    at_signing = dossier.clause_requiring("meeting.signing-content")
    when = dossier.due("SIGNING")
    first = when.last if when else dossier.starts_on
    owed_by = _head(dossier, first)
    adoptions = list(dossier.events_of(DocumentAdopted, "year"))
    clause = at_signing or dossier.clause_requiring("year.programme")
    for kind in ADOPTED_DOCUMENTS if clause else ():
        of_kind = [r for r in adoptions if r.facts.kind == kind]
        name = phrase("Thông qua {document}", document=phrase(VIET_ADOPTED[kind]))
        yield duty(
            dossier, f"ADOPT_{kind}", name, clause, owed_by,
            when if at_signing and kind != "PROGRAMME" else None,
            fulfilment_by(of_kind, lambda e: e.adopted_on),
        )  # fmt: skip
    pledges = [r for r in adoptions if r.facts.kind == "PLEDGE"]
    clause = at_signing or dossier.clause_requiring("year.pledge")
    for unit in dossier.members_on(first) if clause else ():
        signings = [r for r in pledges if unit in r.facts.signers]
        yield duty(
            dossier, "PLEDGE", phrase("Ký giao ước thi đua"), clause,
            DutyOwner(role=Role.MEMBER, code=unit), when,
            fulfilment_by(signings, lambda e: e.adopted_on), unit=unit,
        )  # fmt: skip


def models(dossier: Dossier) -> Iterator[Duty]:
    """Yield each member's duty to register its emulation models and topics (A.II.2.3.a).

    The shipped regulations require registering them with both the council and the Head.
    """
    name, clause = _name_and_clause(
        dossier, "MODELS", phrase("Đăng ký mô hình, chuyên đề thi đua"), "model.register"
    )
    when = dossier.due("MODELS")
    if clause is None or (when is None and dossier.deadline("MODELS")):
        return  # a season without that day asks for none
    registrations = list(dossier.events_of(ModelRegistered, "year"))
    for unit in dossier.members_on(when.last if when else dossier.ends_on):
        unit_events = [r for r in registrations if r.facts.unit == unit]
        to_each = [
            [r for r in unit_events if body in r.facts.sent_to] for body in ("COUNCIL", "HEAD")
        ]
        fulfilment = fulfilment_of_all(
            fulfilment_by(events, lambda e: e.registered_on)
            for events in (to_each if dossier.rules.is_shipped else [unit_events])
        )
        yield duty(
            dossier, "MODELS", name, clause, DutyOwner(role=Role.MEMBER, code=unit), when,
            fulfilment, unit=unit, begun=bool(unit_events),
        )  # fmt: skip


def periodic_reports(dossier: Dossier) -> Iterator[Duty]:
    """The reports of six months and of the year (A.II.2.1.a).

    Where the regulation sets a day, each member owes its own; else the Head owes the cluster's.
    """
    for period, code in _REPORTS.items():
        reports = [
            report
            for report in dossier.events_of(ReportSubmitted, "year")
            if report.facts.period == period
        ]
        name = phrase("Báo cáo định kỳ {period}", period=phrase(VIET_PERIOD[period]))
        name, clause = _name_and_clause(dossier, code, name, "year.report")
        if when := dossier.due(code):
            for unit in dossier.members_on(when.last):
                unit_reports = (
                    report
                    for report in reports
                    if report.facts.unit == unit and not report.facts.of_cluster
                )
                yield duty(
                    dossier, code, name, clause, DutyOwner(role=Role.MEMBER, code=unit), when,
                    fulfilment_by(unit_reports, lambda e: e.sent_on), unit=unit,
                )  # fmt: skip
        elif clause and not dossier.deadline(code):
            fulfilment = fulfilment_by(
                (report for report in reports if report.facts.of_cluster), lambda e: e.sent_on
            )
            yield duty(dossier, code, name, clause, _head(dossier, None), None, fulfilment)


_REPORTS: dict[Period, DutyCode] = {"HALF_YEAR": "REPORT_HALF_YEAR", "YEAR": "REPORT_YEAR"}


def self_scores(dossier: Dossier) -> Iterator[Duty]:
    """Each member's self-score, by the regulation's day or else the cluster's own (B.II.1, R-11).

    A unit that left before the season's end is listed if it sent one while it was a member.
    """
    name, _ = _name_and_clause(dossier, "SELF_SCORE", phrase("Gửi điểm tự chấm"), "score.self")
    clause = dossier.self_score_clause
    when = dossier.due("SELF_SCORE")
    rests_on = None
    by_laws = [
        event
        for event in dossier.events_of(DocumentAdopted, "year")
        if event.facts.kind == "REGULATION"
    ]
    day_in_by_laws = by_laws[-1].facts.self_score_due if by_laws else None
    if when is None and day_in_by_laws and dossier.rules.scoring.self:
        day = yearly_day(day_in_by_laws, dossier.starts_on, dossier.ends_on)
        clause = dossier.rules.cite(clause_about("score.self"))
        when = _due_on(clause, day)
        rests_on = by_laws[-1].position
    elif clause is None:
        return
    final_members = dossier.members_on(dossier.ends_on)
    for unit in dict.fromkeys([*final_members, *(place.unit for place in dossier.members)]):
        self_score_events = dossier.events_of(
            SelfScoreSubmitted, Scorecard.stream_id(dossier.code, unit)
        )
        submissions = [event for event in self_score_events if not event.facts.unsent]
        has_left = unit not in final_members
        if has_left and not any(unit in dossier.members_on(event.on) for event in submissions):
            continue
        yield duty(
            dossier, "SELF_SCORE", name, clause, DutyOwner(role=Role.MEMBER, code=unit), when,
            fulfilment_by(submissions), unit=unit, rests_on=rests_on,
        )  # fmt: skip


def results(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to notify, agree and report scores before the year-end conference.

    See B.II.2 and B.II.4.
    """
    rules = dossier.rules
    day = dossier.conference_day("YEAREND", dossier.conference)
    notice_due = due_before("NOTICE", conference=day, regulation=rules) if day else None
    meeting_due = due_before("PREPARATORY", conference=day, regulation=rules) if day else None
    head = _head(dossier, notice_due.last if notice_due else None)
    members = dossier.members_on(day or dossier.ends_on)
    units = [unit for unit in members if unit not in dossier.units_without_card]
    council_notices = {unit: list(filter(_to_council, _notices(dossier, unit))) for unit in units}
    yield from _notify_members(dossier, units, head, notice_due)
    yield from _notify_council(dossier, council_notices, head, notice_due)
    if not (has_meeting(rules, "PREPARATORY") and dossier.agreement_clause):
        return
    if dossier.skipped_preparatory:  # a finding instead: it is too late to meet or report
        return
    yield _hold_preparatory_meeting(dossier, head, meeting_due)
    yield from _report_agreed_scores(dossier, council_notices, head, conference_day=day)


def _counted_from_conference(dossier: Dossier) -> dict[str, Any]:
    """Return the fields of a duty whose due date depends on the year-end conference's day."""
    return {
        "rests_on": _date_position(dossier.conference),
        "at_latest": dossier.undated_conference_due is not None,
    }


def _notices(dossier: Dossier, unit: str) -> Iterator[Recorded[ResultNotified]]:
    return dossier.events_of(ResultNotified, Scorecard.stream_id(dossier.code, unit))


def _notify_members(
    dossier: Dossier, units: Sequence[str], head: DutyOwner, when: Due | None
) -> Iterator[Duty]:
    """Yield for each unit the duty to notify it of its reviewed score."""
    if not (clause := dossier.notice_clause):
        return
    # The shipped regulations have one name for this duty and the council's notice: do not use it.
    lead_time = None if dossier.rules.is_shipped else dossier.rules.lead("NOTICE")
    name = (
        lead_time.name if lead_time else phrase("Thông báo kết quả rà soát tới đơn vị thành viên")
    )
    basis = _counted_from_conference(dossier)
    for unit in units:
        fulfilment = fulfilment_by(each for each in _notices(dossier, unit) if _to_unit(each, unit))
        yield duty(dossier, "NOTICE", name, clause, head, when, fulfilment, unit=unit, **basis)


def _notify_council(
    dossier: Dossier, council_notices: _EventsByUnit, head: DutyOwner, when: Due | None
) -> Iterator[Duty]:
    """Yield the one duty to report the reviewed scores of all units to the council."""
    if dossier.rules.scoring.review and (clause := dossier.clause_requiring("score.report")):
        yield duty(
            dossier, "NOTICE_COUNCIL", phrase("Báo cáo kết quả rà soát với Hội đồng"), clause,
            head, when, fulfilment_of_all(map(fulfilment_by, council_notices.values())),
            begun=any(council_notices.values()), **_counted_from_conference(dossier),
        )  # fmt: skip


def _hold_preparatory_meeting(dossier: Dossier, head: DutyOwner, when: Due | None) -> Duty:
    """Return the duty to meet and agree the scores before the conference."""
    lead_time = dossier.rules.lead("PREPARATORY")
    name = _with_english(lead_time.name) if lead_time else phrase("Họp thống nhất điểm")
    sitting = dossier.sitting(MeetingKind.PREPARATORY)
    return duty(
        dossier, "PREPARATORY", name, dossier.agreement_clause, head, when,
        _fulfilment_by_meeting(sitting), begun=_was_held(sitting),
        **_counted_from_conference(dossier),
    )  # fmt: skip


def _report_agreed_scores(
    dossier: Dossier, council_notices: _EventsByUnit, head: DutyOwner, conference_day: date | None
) -> Iterator[Duty]:
    """Yield the duty to report the agreed scores to the council by the eve of the conference."""
    if dossier.rules.scoring.review and (clause := dossier.clause_requiring("meeting.concurrence")):
        reports = list(_agreed_score_reports(dossier, council_notices))
        name = phrase("Báo cáo Thường trực Hội đồng kết quả đã thống nhất, trước hội nghị")
        eve = conference_day - ONE_DAY if conference_day else None
        yield duty(
            dossier, "AGREED_REPORT", name, clause, head, _due_on(clause, eve),
            fulfilment_of_all(reports), begun=any(reports), **_counted_from_conference(dossier),
        )  # fmt: skip


def _agreed_score_reports(
    dossier: Dossier, council_notices: _EventsByUnit
) -> Iterator[Fulfilment | None]:
    """Yield for each unit how its agreed scores first reached the council; None if they did not.

    Units agreed only at the conference are skipped, unless all were.
    """
    too_late = {Scorecard.part(event.stream, "unit") for event in dossier.agreed_at_conference}
    units = [unit for unit in council_notices if unit not in too_late]
    reports = list(dossier.events_of(AgreedScoresReported, "year"))
    for unit in units or council_notices:
        agreements = list(dossier.events_of(ScoresAgreed, Scorecard.stream_id(dossier.code, unit)))
        by_notice = fulfilment_by(
            notice for notice in council_notices[unit] if _after_agreement(notice, agreements)
        )
        by_report = fulfilment_by(
            (report for report in reports if unit in report.facts.units), lambda e: e.sent_on
        )
        yield min(
            filter(None, (by_notice, by_report)), key=lambda fulfilment: fulfilment.on, default=None
        )


def next_year(dossier: Dossier) -> Iterator[Duty]:
    """Next year's Head and Deputy, introduced at the year-end conference (A.II.3.3.b, R-31)."""
    clause = dossier.clause_requiring("meeting.yearend-content")
    if clause is None or not dossier.rules.scoring.review:
        return
    conference = dossier.conference
    day = dossier.conference_day("YEAREND", conference)

    def is_for_next_year(event: Recorded[LeadershipIntroduced]) -> bool:
        return (
            event.facts.season != dossier.code
            and dossier.starts_on <= event.on
            and conference is not None
            and event.facts.meeting in {None, conference.stream}
        )

    for role, name in VIET_LEADS.items():
        introductions = [
            event
            for event in dossier.events_of(LeadershipIntroduced, "cluster")
            if event.facts.role == role and is_for_next_year(event)
        ]
        title = phrase("Giới thiệu {role} năm sau tại hội nghị tổng kết", role=phrase(name))
        yield duty(
            dossier, f"NEXT_{role}", title, clause,
            _head(dossier, day), _due_on(clause, day),
            fulfilment_by(introductions), **_counted_from_conference(dossier),
        )  # fmt: skip


def verification(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duty to verify each member's scorecard for the council (B.II.3)."""
    name, clause = _name_and_clause(
        dossier, "REVIEW", phrase("Tổng hợp, thẩm định điểm"), "score.council"
    )
    when = dossier.due("REVIEW")
    for unit in dossier.members_on(dossier.ends_on) if clause else ():
        if unit in dossier.units_without_card:
            continue
        stream = Scorecard.stream_id(dossier.code, unit)
        checks: list[AnyRecorded] = [
            *dossier.events_of(ScoreVerified, stream),
            *(r for r in dossier.events_of(CouncilScoreDetermined, stream) if not r.facts.early),
        ]
        yield duty(
            dossier,
            "VERIFICATION",
            name,
            clause,
            _standing_body(dossier),
            when,
            fulfilment_by(checks),
            unit=unit,
        )


def award_files(dossier: Dossier) -> Iterator[Duty]:
    """The file of each unit that is up for an award, where the regulation sets a day for it."""
    deadline = dossier.deadline("FILE")
    when = dossier.due("FILE")
    if deadline is None or when is None:
        return
    for unit in dict.fromkeys(place.unit for place in dossier.members):
        stream = Award.stream_id(dossier.code, unit)
        receipts = list(dossier.events_of(FileReceived, stream))
        if (
            receipts
            or any(dossier.events_of(AwardNominated, stream))
            or any(dossier.events_of(AwardProposed, stream))
        ):
            yield duty(
                dossier, "FILE", deadline.name, deadline.clause,
                DutyOwner(role=Role.MEMBER, code=unit), when,
                fulfilment_by(receipts, lambda e: e.received_on), unit=unit,
            )  # fmt: skip


def _after_agreement(notice: AnyRecorded, agreements: Sequence[AnyRecorded]) -> bool:
    # `told` is the position of the last event that set the points in the notice.
    return bool(agreements) and notice.facts.told >= agreements[0].position


def _to_unit(notice: AnyRecorded, unit: str) -> bool:
    return any(party.kind == "UNIT" and party.code == unit for party in notice.facts.addressees)


def _to_council(recorded: AnyRecorded) -> bool:
    return any(a.kind == "COUNCIL" for a in recorded.facts.addressees)


PARTS: tuple[Callable[[Dossier], Iterator[Duty]], ...] = (
    leadership, models, papers, periodic_reports, conferences, criteria, reprimands,
    party_ratings, self_scores, results, next_year, verification, award_files,
)  # fmt: skip
"""One generator of duties for each area of the year's work."""

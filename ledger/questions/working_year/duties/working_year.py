"""The duties of a cluster's working year: who has them, and how each was met as of a day.

Each function in `PARTS` yields the duties of one area from a dossier (the cluster's events in
the season). There is a duty only where the regulation sets a day for it or has a clause on
its topic; one without a day is listed without a due date. A duty never blocks a command.

Duties are computed, never stored. So a due date moves with the date of the conference, and a
duty is overdue until an event meets it. A cluster has no duties that fell due before it was
established or after it was dissolved, unless they were done.

The Head is the unit that leads the cluster. "Shipped" regulations are the built-in ones.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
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
    Fulfilment,
    Owed,
    done_by,
    done_by_all,
    duty,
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

CONFERENCES: dict[DutyCode, MeetingKind] = {
    "SIGNING": MeetingKind.SIGNING,
    "MIDYEAR": MeetingKind.MIDYEAR,
    "YEAREND": MeetingKind.YEAREND,
}
"""The three conferences of a year, by what the regulation's data call them."""
ADOPTED: tuple[Adoptable, ...] = ("REGULATION", "PLAN", "PROGRAMME")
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
    if reminders := list(dossier.of(Reminded, "year")):
        all_duties = [_with_reminders(task, reminders) for task in all_duties]
    return tuple(sorted(all_duties, key=lambda d: (d.last, d.code, d.part, d.unit or "")))


def _is_in_lifetime(dossier: Dossier, task: Duty) -> bool:
    """Return whether the cluster existed on a duty's last day, or the duty was done anyway."""
    return task.due is None or task.done_on is not None or dossier.cluster.stood(task.due.last)


def _with_reminders(task: Duty, reminders: Sequence[Recorded[Reminded]]) -> Duty:
    """Return a duty with the reminders that named it, as a whole or by its kind."""
    duty_names = task.names

    def applies(facts: Reminded) -> bool:
        return facts.duty in duty_names and (
            facts.whole_cluster or task.unit is None or task.unit in facts.units
        )

    positions = tuple(reminder.position for reminder in reminders if applies(reminder.facts))
    return replace(task, reminded_by=positions) if positions else task


def must_be_named(name_given: str, all_duties: Sequence[Duty], *, under: str) -> None:
    """Refuse a reminder that names no duty of the calendar, and list the accepted names."""
    if name_given in UNDATED or any(name_given in task.names for task in all_duties):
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


UNDATED = frozenset({"ATTENDANCE"})
"""Duties that a reminder may name although they are not in the calendar.

ATTENDANCE is to attend meetings, with the required delegates (A.II.2.3.d).
"""

# Who has a duty


def _head(dossier: Dossier, day: date | None) -> Owed:
    """Return the Head; the standing body where the regulation has no review by a Head."""
    if not dossier.rules.scoring.review:
        return _standing(dossier)
    return Owed(role=Role.HEAD, code=dossier.head_on(day or dossier.on))


def _standing(dossier: Dossier) -> Owed:
    return Owed(role=Role.STANDING_BODY, code=dossier.season.council)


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
    return (
        (_with_english(deadline.name), deadline.clause)
        if deadline
        else (name, dossier.asked(topic))
    )


# The parts of the year


def leadership(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to appoint a Head and a Deputy (A.I.2).

    They are due when the season starts, or the cluster if that is later. Only the shipped
    regulations have that due date and require a Deputy.
    """
    term, is_shipped = dossier.rules.leadership, dossier.rules.is_shipped
    clause = term.clause if term else dossier.asked("cluster.leadership")
    if clause is None or not dossier.rules.scoring.review:
        return
    first = max(dossier.starts_on, dossier.cluster.from_day or dossier.starts_on)
    when = Due(clause, first, first) if is_shipped else None
    owed_by = Owed(role=Role.COUNCIL, code=dossier.season.council)
    for role, name in VIET_LEADS.items():
        if role == "DEPUTY" and not is_shipped:
            continue
        assignments = dossier.of(LeadershipAssigned, "cluster")
        terms = [r for r in assignments if r.facts.role == role and _is_in_season(r.facts, dossier)]
        fulfilment = done_by(terms, lambda e: max(e.from_day, first))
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

    The first two also need the council's prior agreement.
    """
    for code, kind in CONFERENCES.items():
        when = dossier.due(code)
        name, clause = _name_and_clause(
            dossier, code, sentence_cased(phrase(kind.viet)), f"meeting.{code.lower()}"
        )
        sitting = dossier.sitting(kind)
        if when is None and sitting is None and (dossier.deadline(code) or clause is None):
            continue  # the season has no such day, and nobody speaks of the conference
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
                begun=_met(sitting),
            )
        if kind is not MeetingKind.YEAREND and dossier.asked("meeting.concurrence"):
            yield from _concurrence(dossier, code, kind, sitting)


def _fulfilment_by_meeting(sitting: Sitting | None) -> Fulfilment | None:
    event = sitting.valid if sitting else None
    return done_by([event] if event else (), lambda e: e.held_on)


def _met(sitting: Sitting | None) -> bool:
    """Return whether people met, with or without a quorum."""
    return sitting is not None and sitting.held is not None


def _concurrence(
    dossier: Dossier, code: DutyCode, kind: MeetingKind, sitting: Sitting | None
) -> Iterator[Duty]:
    """Yield the duty to agree a conference's content and date with the council beforehand."""
    day = sitting.day if sitting else None
    last = dossier.day_of(code, sitting)
    clause = dossier.asked("meeting.concurrence")
    when = Due(clause, last, last) if last else None
    consents = [r for r in sitting.agreed if r.facts.on_day == day] if sitting else []
    name = phrase(
        "Thống nhất với Hội đồng nội dung, thời gian {meeting}", meeting=phrase(kind.viet)
    )
    yield duty(
        dossier, f"CONCURRENCE_{kind.value}", name, clause, _head(dossier, day), when,
        done_by(consents),
        rests_on=sitting.word.position if sitting and sitting.word else None,
    )  # fmt: skip


def criteria(dossier: Dossier) -> Iterator[Duty]:
    """The criteria, issued by the Head and reported (B.I); the guidance sets no day."""
    owed_by = _head(dossier, None)
    versions = list(dossier.of(CriteriaSetIssued, "criteria"))
    name, clause = _name_and_clause(
        dossier, "CRITERIA", phrase("Ban hành bộ tiêu chí"), "criteria.scale"
    )
    if clause:
        yield duty(
            dossier, "CRITERIA", name, clause, owed_by, dossier.due("CRITERIA"), done_by(versions)
        )
    clause = dossier.asked("criteria.report")
    office = dossier.rules.name_of("DISTRICT")
    name = phrase(
        "Báo cáo bộ tiêu chí với {office} và Hội đồng", office=both(office, "the organising body")
    )
    for version in versions if clause and dossier.rules.scoring.review else ():
        group = version.stream.split("/")[3]
        reports = [
            report for report in dossier.of(CriteriaSetReported, version.stream)
            if report.facts.version == version.facts.version and report.order > version.order
        ]  # fmt: skip
        fulfilment = done_by_all(
            done_by(report for report in reports if recipient in report.facts.to)
            for recipient in ("DISTRICT", "COUNCIL")
        )
        yield duty(
            dossier, "CRITERIA_REPORT", name, clause, owed_by,
            None, fulfilment, part=f"{group}-{version.facts.version}", rests_on=version.position,
        )  # fmt: skip


def reprimands(dossier: Dossier) -> Iterator[Duty]:
    """The office's batch of every month, nil returns included (C.3-2, R-28).

    A second batch of a month, within its days, meets the duty though a first one came too early.
    A batch that was entered for the office under its own document's day is neither early nor late:
    no paper says when it was forwarded. A batch with an assumed day hides no other's lateness.
    """
    all_batches = dossier.of(ReprimandBatchForwarded, "reprimand")
    batches = [batch for batch in all_batches if batch.stream.split("/")[1] == dossier.code]
    for month in reprimand_months(dossier.starts_on, dossier.ends_on):
        when = reprimand_window(month, dossier.rules)
        if when is None:
            return
        if when.last < dossier.starts_on or (when.opens or when.last) > dossier.ends_on:
            continue  # the season began after the month's days, or ended before them
        of_month = f"{month:%Y-%m}"
        candidates = [batch for batch in batches if batch.facts.month == of_month]
        candidates = [batch for batch in candidates if not batch.facts.is_day_assumed] or candidates
        candidates = [
            batch
            for batch in candidates
            if timeliness(batch.facts.sent_on, when).timing == "IN_TIME"
        ] or candidates
        name = phrase(
            "{duty}: tháng {month}",
            duty=_with_english(dossier.rules.windows[0].name),
            month=both(f"{month:%m/%Y}", of_month),
        )
        month_duty = duty(
            dossier, "REPRIMANDS", name, when.clause,
            Owed(role=Role.OFFICE), when, done_by(candidates, lambda e: e.sent_on), part=of_month,
        )  # fmt: skip
        is_untimed = month_duty.state in {"TOO_EARLY", "LATE"} and all(
            is_undated(batch) and not batch.facts.is_day_assumed for batch in candidates
        )
        yield replace(month_duty, state="DONE", days=0) if is_untimed else month_duty


_RATED: tuple[type[Event], ...] = (
    PartyRatingRecorded, PartyRatingRevised, PartyRatingCoverageCertified,
)  # fmt: skip
"""What tells the party committee's rating of a unit."""


def party_ratings(dossier: Dossier) -> Iterator[Duty]:
    """The rating of each member's party organisation, as of the cutoff day (C.4, R-19)."""
    _, clause = _name_and_clause(dossier, "PARTY_CUTOFF", "", "party.rating")
    if clause is None:
        return
    when = dossier.due("PARTY_CUTOFF")
    rater = Role.PARTY_ORG_COMMITTEE if dossier.rules.is_shipped else Role.PARTY_COMMITTEE
    by_unit: dict[str, list[AnyRecorded]] = defaultdict(list)
    for rating in dossier.of(_RATED, "party-rating"):
        for unit in rating.facts.concerns():
            by_unit[unit].append(rating)
    for unit in dossier.members_on(when.last if when else dossier.ends_on):
        yield duty(
            dossier, "PARTY_RATING", phrase("Cung cấp xếp loại tổ chức đảng"), clause,
            Owed(role=rater), when,
            done_by(by_unit[unit]), cutoff=True, unit=unit,
        )  # fmt: skip


def papers(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duties to adopt documents and sign the pledge at the signing conference.

    See A.II.3.1.b. Those with a due date share that of the conference.
    """
    at_signing = dossier.asked("meeting.signing-content")
    when = dossier.due("SIGNING")
    first = when.last if when else dossier.starts_on
    owed_by = _head(dossier, first)
    adoptions = list(dossier.of(DocumentAdopted, "year"))
    clause = at_signing or dossier.asked("year.programme")
    for kind in ADOPTED if clause else ():
        of_kind = [r for r in adoptions if r.facts.kind == kind]
        name = phrase("Thông qua {document}", document=phrase(VIET_ADOPTED[kind]))
        yield duty(
            dossier, f"ADOPT_{kind}", name, clause, owed_by,
            when if at_signing and kind != "PROGRAMME" else None,
            done_by(of_kind, lambda e: e.adopted_on),
        )  # fmt: skip
    pledges = [r for r in adoptions if r.facts.kind == "PLEDGE"]
    clause = at_signing or dossier.asked("year.pledge")
    for unit in dossier.members_on(first) if clause else ():
        signings = [r for r in pledges if unit in r.facts.signers]
        yield duty(
            dossier, "PLEDGE", phrase("Ký giao ước thi đua"), clause,
            Owed(role=Role.MEMBER, code=unit), when, done_by(signings, lambda e: e.adopted_on),
            unit=unit,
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
    registrations = list(dossier.of(ModelRegistered, "year"))
    for unit in dossier.members_on(when.last if when else dossier.ends_on):
        unit_events = [r for r in registrations if r.facts.unit == unit]
        to_each = [
            [r for r in unit_events if body in r.facts.sent_to] for body in ("COUNCIL", "HEAD")
        ]
        fulfilment = done_by_all(
            done_by(events, lambda e: e.registered_on)
            for events in (to_each if dossier.rules.is_shipped else [unit_events])
        )
        yield duty(
            dossier, "MODELS", name, clause, Owed(role=Role.MEMBER, code=unit), when,
            fulfilment, unit=unit, begun=bool(unit_events),
        )  # fmt: skip


def periodic_reports(dossier: Dossier) -> Iterator[Duty]:
    """The reports of six months and of the year (A.II.2.1.a).

    Where the regulation sets a day, each member owes its own; else the Head owes the cluster's.
    """
    for period, code in _REPORTS.items():
        reports = [
            report
            for report in dossier.of(ReportSubmitted, "year")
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
                    dossier, code, name, clause, Owed(role=Role.MEMBER, code=unit), when,
                    done_by(unit_reports, lambda e: e.sent_on), unit=unit,
                )  # fmt: skip
        elif clause and not dossier.deadline(code):
            fulfilment = done_by(
                (report for report in reports if report.facts.of_cluster), lambda e: e.sent_on
            )
            yield duty(dossier, code, name, clause, _head(dossier, None), None, fulfilment)


_REPORTS: dict[Period, DutyCode] = {"HALF_YEAR": "REPORT_HALF_YEAR", "YEAR": "REPORT_YEAR"}


def self_scores(dossier: Dossier) -> Iterator[Duty]:
    """Each member's self-score, by the regulation's day or else the cluster's own (B.II.1, R-11).

    A unit that left before the season's end is listed if it sent one while it was a member.
    """
    name, _ = _name_and_clause(dossier, "SELF_SCORE", phrase("Gửi điểm tự chấm"), "score.self")
    clause, when, rests_on = dossier.self_score_clause, dossier.due("SELF_SCORE"), None
    by_laws = [
        event for event in dossier.of(DocumentAdopted, "year") if event.facts.kind == "REGULATION"
    ]
    if when is None and by_laws and by_laws[-1].facts.self_score_due and dossier.rules.scoring.self:
        day = yearly_day(by_laws[-1].facts.self_score_due, dossier.starts_on, dossier.ends_on)
        clause = dossier.rules.cite(clause_about("score.self"))
        when, rests_on = Due(clause, day, day) if day else None, by_laws[-1].position
    elif clause is None:
        return
    final_members = dossier.members_on(dossier.ends_on)
    for unit in dict.fromkeys([*final_members, *(place.unit for place in dossier.members)]):
        first = dossier.of(SelfScoreSubmitted, Scorecard.stream_id(dossier.code, unit))
        submissions = [event for event in first if not event.facts.unsent]
        if unit not in final_members and not any(
            unit in dossier.members_on(event.on) for event in submissions
        ):
            continue
        yield duty(
            dossier, "SELF_SCORE", name, clause, Owed(role=Role.MEMBER, code=unit), when,
            done_by(submissions), unit=unit, rests_on=rests_on,
        )  # fmt: skip


def results(dossier: Dossier) -> Iterator[Duty]:
    """Duties before the year-end conference: notify results (B.II.2), hold the meeting (B.II.4)."""
    conference = dossier.conference
    day = dossier.day_of("YEAREND", conference)
    basis: dict[str, Any] = {
        "rests_on": conference.word.position if conference and conference.word else None,
        "at_latest": dossier.unnamed_until is not None,
    }
    notice = due_before("NOTICE", conference=day, regulation=dossier.rules) if day else None
    preparatory = (
        due_before("PREPARATORY", conference=day, regulation=dossier.rules) if day else None
    )
    owed_by = _head(dossier, notice.last if notice else None)
    members = [
        unit
        for unit in dossier.members_on(day or dossier.ends_on)
        if unit not in dossier.without_card
    ]
    notices = {
        unit: list(dossier.of(ResultNotified, Scorecard.stream_id(dossier.code, unit)))
        for unit in members
    }
    council = {unit: [event for event in notices[unit] if _to_council(event)] for unit in members}
    if clause := dossier.notice_clause:
        # The name in the shipped regulations covers two duties.
        lead = None if dossier.rules.is_shipped else dossier.rules.lead("NOTICE")
        name = lead.name if lead else phrase("Thông báo kết quả rà soát tới đơn vị thành viên")
        for unit in members:
            fulfilment = done_by(
                event for event in notices[unit]
                if any(a.kind == "UNIT" and a.code == unit for a in event.facts.addressees)
            )  # fmt: skip
            yield duty(
                dossier, "NOTICE", name, clause, owed_by, notice, fulfilment, unit=unit, **basis
            )
    if dossier.rules.scoring.review and (clause := dossier.asked("score.report")):
        yield duty(
            dossier, "NOTICE_COUNCIL", phrase("Báo cáo kết quả rà soát với Hội đồng"), clause,
            owed_by, notice, done_by_all(done_by(council[unit]) for unit in members),
            begun=any(council[unit] for unit in members), **basis,
        )  # fmt: skip
    if not (has_meeting(dossier.rules, "PREPARATORY") and (clause := dossier.agreement_clause)):
        return
    if dossier.skipped_preparatory:  # a finding instead: it is too late to meet or report
        return
    lead = dossier.rules.lead("PREPARATORY")
    name = _with_english(lead.name) if lead else phrase("Họp thống nhất điểm")
    yield duty(
        dossier, "PREPARATORY", name, clause, owed_by, preparatory,
        _fulfilment_by_meeting(dossier.sitting(MeetingKind.PREPARATORY)),
        begun=_met(dossier.sitting(MeetingKind.PREPARATORY)), **basis,
    )  # fmt: skip
    if not (dossier.rules.scoring.review and (clause := dossier.asked("meeting.concurrence"))):
        return
    too_late = {Scorecard.part(event.stream, "unit") for event in dossier.agreed_at_conference}
    members = [unit for unit in members if unit not in too_late] or members
    agreements = {
        unit: list(dossier.of(ScoresAgreed, Scorecard.stream_id(dossier.code, unit)))
        for unit in members
    }
    sent_reports = list(dossier.of(AgreedScoresReported, "year"))
    reports = []
    for unit in members:
        notices_since = [
            event for event in council[unit] if _after_agreement(event, agreements[unit])
        ]
        by_report = done_by(
            (event for event in sent_reports if unit in event.facts.units), lambda e: e.sent_on
        )
        fulfilments = [d for d in (done_by(notices_since), by_report) if d]
        reports.append(min(fulfilments, key=lambda d: d.on, default=None))
    name = phrase("Báo cáo Thường trực Hội đồng kết quả đã thống nhất, trước hội nghị")
    yield duty(
        dossier, "AGREED_REPORT", name, clause, owed_by,
        Due(clause, day - ONE_DAY, day - ONE_DAY) if day else None,
        done_by_all(reports), begun=any(reports), **basis,
    )  # fmt: skip


def next_year(dossier: Dossier) -> Iterator[Duty]:
    """Next year's Head and Deputy, introduced at the year-end conference (A.II.3.3.b, R-31)."""
    clause = dossier.asked("meeting.yearend-content")
    if clause is None or not dossier.rules.scoring.review:
        return
    conference = dossier.conference
    day = dossier.day_of("YEAREND", conference)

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
            for event in dossier.of(LeadershipIntroduced, "cluster")
            if event.facts.role == role and is_for_next_year(event)
        ]
        title = phrase("Giới thiệu {role} năm sau tại hội nghị tổng kết", role=phrase(name))
        yield duty(
            dossier, f"NEXT_{role}", title, clause,
            _head(dossier, day), Due(clause, day, day) if day else None, done_by(introductions),
            rests_on=conference.word.position if conference and conference.word else None,
            at_latest=dossier.unnamed_until is not None,
        )  # fmt: skip


def verification(dossier: Dossier) -> Iterator[Duty]:
    """Yield the duty to verify each member's scorecard for the council (B.II.3)."""
    name, clause = _name_and_clause(
        dossier, "REVIEW", phrase("Tổng hợp, thẩm định điểm"), "score.council"
    )
    when = dossier.due("REVIEW")
    for unit in dossier.members_on(dossier.ends_on) if clause else ():
        if unit in dossier.without_card:
            continue
        stream = Scorecard.stream_id(dossier.code, unit)
        checks: list[AnyRecorded] = [
            *dossier.of(ScoreVerified, stream),
            *(r for r in dossier.of(CouncilScoreDetermined, stream) if not r.facts.early),
        ]
        yield duty(
            dossier,
            "VERIFICATION",
            name,
            clause,
            _standing(dossier),
            when,
            done_by(checks),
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
        receipts = list(dossier.of(FileReceived, stream))
        if (
            receipts
            or any(dossier.of(AwardNominated, stream))
            or any(dossier.of(AwardProposed, stream))
        ):
            yield duty(
                dossier, "FILE", deadline.name, deadline.clause,
                Owed(role=Role.MEMBER, code=unit), when,
                done_by(receipts, lambda e: e.received_on), unit=unit,
            )  # fmt: skip


def _after_agreement(notice: AnyRecorded, agreements: Sequence[AnyRecorded]) -> bool:
    return bool(agreements) and notice.facts.told >= agreements[0].position


def _to_council(recorded: AnyRecorded) -> bool:
    return any(a.kind == "COUNCIL" for a in recorded.facts.addressees)


PARTS: tuple[Callable[[Dossier], Iterator[Duty]], ...] = (
    leadership, models, papers, periodic_reports, conferences, criteria, reprimands,
    party_ratings, self_scores, results, next_year, verification, award_files,
)  # fmt: skip
"""The duties of the guidance, part by part."""

"""The duties of the working year: who has them, and how each was met as of a day.

Duties are computed, never stored: the due date from the regulation, the fulfilment from the events.
So a due date moves with the date of the conference, and a duty is overdue until the ledger has the
event that meets it. Duties without a date in the guidance are listed without one. A cluster has no
duties that fell due before it was established or after it was dissolved, unless they were done. A
duty never prevents an act. There is a duty only where the regulation sets a day for it or has a
clause on its topic.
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
"""What the shipped regulations call their deadlines, so that the catalogue has these names."""


def duties(dossier: Dossier) -> tuple[Duty, ...]:
    """Return the duties of a cluster's year with their states on the dossier's day, by due date."""
    found = [duty for part in PARTS for duty in part(dossier) if _of_its_time(dossier, duty)]
    if reminders := list(dossier.of(Reminded, "year")):
        found = [_reminded(one, reminders) for one in found]
    return tuple(sorted(found, key=lambda d: (d.last, d.code, d.part, d.unit or "")))


def _of_its_time(dossier: Dossier, one: Duty) -> bool:
    """Return whether the cluster existed on a duty's last day, or the duty was done anyway."""
    return one.due is None or one.done_on is not None or dossier.cluster.stood(one.due.last)


def _reminded(one: Duty, reminders: Sequence[Recorded[Reminded]]) -> Duty:
    """Return a duty with the reminders that named it, as a whole or by its kind."""
    duty_names = one.names

    def applies(facts: Reminded) -> bool:
        return facts.duty in duty_names and (
            facts.whole_cluster or one.unit is None or one.unit in facts.units
        )

    positions = tuple(reminder.position for reminder in reminders if applies(reminder.facts))
    return replace(one, reminded_by=positions) if positions else one


def must_be_named(named: str, known: Sequence[Duty], *, under: str) -> None:
    """Refuse a reminder that names no duty of the calendar, and list the accepted names."""
    if named in UNDATED or any(named in one.names for one in known):
        return
    code = named.partition("/")[0]
    of_code = [one for one in known if one.code == code]
    accepted = {one.key if of_code else one.code: one.name for one in of_code or known}
    raise Refused(
        f"lịch của cụm, khối không có nghĩa vụ {named}; hãy ghi một trong các mã: "
        f"{', '.join(f'{key} ({name})' for key, name in accepted.items())}",
        under=under,
        field="duty",
    )


UNDATED = frozenset({"ATTENDANCE"})
"""What may be urged though the calendar has no day for it: to come, and in the right composition
(A.II.2.3.d)."""

# Who has a duty


def _head(dossier: Dossier, day: date | None) -> Owed:
    """Return the Head; the standing body where the regulation has no review by a Head."""
    if not dossier.rules.scoring.review:
        return _standing(dossier)
    return Owed(role=Role.HEAD, code=dossier.head_on(day or dossier.on))


def _standing(dossier: Dossier) -> Owed:
    return Owed(role=Role.STANDING_BODY, code=dossier.season.council)


def _translated(name: str) -> str:
    """Return a deadline's name, with its English unless an office has worded it itself."""
    return phrase(name) if name in _SHIPPED_NAMES else name


def _named(dossier: Dossier, code: DutyCode, name: str, topic: str) -> tuple[str, str | None]:
    """Return a duty's name and clause, those of its deadline if it has one; no clause: no duty."""
    deadline = dossier.deadline(code)
    return (
        (_translated(deadline.name), deadline.clause) if deadline else (name, dossier.asked(topic))
    )


# The parts of the year


def leadership(dossier: Dossier) -> Iterator[Duty]:
    """Head and Deputy at the season's start (A.I.2), or the cluster's, if that came later.

    That day and the Deputy are the shipped regulations'. Others can only ask for a Head.
    """
    term, shipped = dossier.rules.leadership, dossier.rules.is_shipped
    clause = term.clause if term else dossier.asked("cluster.leadership")
    if clause is None or not dossier.rules.scoring.review:
        return
    first = max(dossier.starts_on, dossier.cluster.from_day or dossier.starts_on)
    when = Due(clause, first, first) if shipped else None
    owed = Owed(role=Role.COUNCIL, code=dossier.season.council)
    for role, name in VIET_LEADS.items():
        if role == "DEPUTY" and not shipped:
            continue
        assignments = dossier.of(LeadershipAssigned, "cluster")
        terms = [r for r in assignments if r.facts.role == role and _is_in_season(r.facts, dossier)]
        done = done_by(terms, lambda e: max(e.from_day, first))
        title = phrase("Phân công {role}", role=phrase(name))
        yield duty(dossier, f"LEADERSHIP_{role}", title, clause, owed, when, done)


def _is_in_season(term: LeadershipAssigned, dossier: Dossier) -> bool:
    """Return whether a term of office overlaps the season, and is not for another season."""
    return (
        term.season in {None, dossier.code}
        and term.from_day <= dossier.ends_on
        and term.to_day >= dossier.starts_on
    )


def conferences(dossier: Dossier) -> Iterator[Duty]:
    """The three conferences of a year (A.II.3), and what is agreed with the council before two.

    One without quorum is none (A.I.3).
    """
    for code, kind in CONFERENCES.items():
        when = dossier.due(code)
        name, clause = _named(
            dossier, code, sentence_cased(phrase(kind.viet)), f"meeting.{code.lower()}"
        )
        sitting = dossier.sitting(kind)
        if when is None and sitting is None and (dossier.deadline(code) or clause is None):
            continue  # the season has no such day, and nobody speaks of the conference
        owed = _head(dossier, when.last if when else None)
        if clause:
            yield duty(dossier, code, name, clause, owed, when, _held(sitting), begun=_met(sitting))
        if kind is not MeetingKind.YEAREND and dossier.asked("meeting.concurrence"):
            yield from _concurrence(dossier, code, kind, sitting)


def _held(sitting: Sitting | None) -> Fulfilment | None:
    held = sitting.valid if sitting else None
    return done_by([held] if held else (), lambda e: e.held_on)


def _met(sitting: Sitting | None) -> bool:
    """Return whether people met, with or without a quorum."""
    return sitting is not None and sitting.held is not None


def _concurrence(
    dossier: Dossier, code: DutyCode, kind: MeetingKind, sitting: Sitting | None
) -> Iterator[Duty]:
    day = sitting.day if sitting else None
    last = dossier.day_of(code, sitting)
    clause = dossier.asked("meeting.concurrence")
    when = Due(clause, last, last) if last else None
    agreed = [r for r in sitting.agreed if r.facts.on_day == day] if sitting else []
    name = phrase(
        "Thống nhất với Hội đồng nội dung, thời gian {meeting}", meeting=phrase(kind.viet)
    )
    yield duty(
        dossier, f"CONCURRENCE_{kind.value}", name, clause, _head(dossier, day), when, done_by(agreed),
        rests_on=sitting.word.position if sitting and sitting.word else None,
    )  # fmt: skip


def criteria(dossier: Dossier) -> Iterator[Duty]:
    """The criteria, issued by the Head and reported (B.I); the guidance sets no day."""
    owed = _head(dossier, None)
    issued = list(dossier.of(CriteriaSetIssued, "criteria"))
    name, clause = _named(dossier, "CRITERIA", phrase("Ban hành bộ tiêu chí"), "criteria.scale")
    if clause:
        yield duty(
            dossier, "CRITERIA", name, clause, owed, dossier.due("CRITERIA"), done_by(issued)
        )
    clause = dossier.asked("criteria.report")
    office = dossier.rules.name_of("DISTRICT")
    name = phrase(
        "Báo cáo bộ tiêu chí với {office} và Hội đồng", office=both(office, "the organising body")
    )
    for version in issued if clause and dossier.rules.scoring.review else ():
        group = version.stream.split("/")[3]
        reports = [
            r for r in dossier.of(CriteriaSetReported, version.stream)
            if r.facts.version == version.facts.version and r.order > version.order
        ]  # fmt: skip
        done = done_by_all(
            done_by(r for r in reports if to in r.facts.to) for to in ("DISTRICT", "COUNCIL")
        )
        yield duty(
            dossier, "CRITERIA_REPORT", name, clause, owed,
            None, done, part=f"{group}-{version.facts.version}", rests_on=version.position,
        )  # fmt: skip


def reprimands(dossier: Dossier) -> Iterator[Duty]:
    """The office's batch of every month, nil returns included (C.3-2, R-28).

    A second batch of a month, within its days, meets the duty though a first one came too early.
    A batch that was entered for the office under its own document's day is neither early nor late:
    no paper says when it was forwarded. A batch with an assumed day hides no other's lateness.
    """
    known = dossier.of(ReprimandBatchForwarded, "reprimand")
    batches = [r for r in known if r.stream.split("/")[1] == dossier.code]
    for month in reprimand_months(dossier.starts_on, dossier.ends_on):
        when = reprimand_window(month, dossier.rules)
        if when is None:
            return
        if when.last < dossier.starts_on or (when.opens or when.last) > dossier.ends_on:
            continue  # the season began after the month's days, or ended before them
        of_month = f"{month:%Y-%m}"
        sent = [r for r in batches if r.facts.month == of_month]
        sent = [r for r in sent if not r.facts.is_day_assumed] or sent
        sent = [r for r in sent if timeliness(r.facts.sent_on, when).timing == "IN_TIME"] or sent
        name = phrase(
            "{duty}: tháng {month}",
            duty=_translated(dossier.rules.windows[0].name),
            month=both(f"{month:%m/%Y}", of_month),
        )
        owed = duty(
            dossier, "REPRIMANDS", name, when.clause,
            Owed(role=Role.OFFICE), when, done_by(sent, lambda e: e.sent_on), part=of_month,
        )  # fmt: skip
        is_untimed = owed.state in {"TOO_EARLY", "LATE"} and all(
            is_undated(r) and not r.facts.is_day_assumed for r in sent
        )
        yield replace(owed, state="DONE", days=0) if is_untimed else owed


_RATED: tuple[type[Event], ...] = (
    PartyRatingRecorded, PartyRatingRevised, PartyRatingCoverageCertified,
)  # fmt: skip
"""What tells the party committee's rating of a unit."""


def party_ratings(dossier: Dossier) -> Iterator[Duty]:
    """The rating of each member's party organisation, as of the cutoff day (C.4, R-19)."""
    _, clause = _named(dossier, "PARTY_CUTOFF", "", "party.rating")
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
    """What the signing conference adopts and signs (A.II.3.1.b), within its own time."""
    at_signing = dossier.asked("meeting.signing-content")
    when = dossier.due("SIGNING")
    first = when.last if when else dossier.starts_on
    owed = _head(dossier, first)
    adopted = list(dossier.of(DocumentAdopted, "year"))
    clause = at_signing or dossier.asked("year.programme")
    for kind in ADOPTED if clause else ():
        of_kind = [r for r in adopted if r.facts.kind == kind]
        name = phrase("Thông qua {document}", document=phrase(VIET_ADOPTED[kind]))
        yield duty(
            dossier, f"ADOPT_{kind}", name, clause, owed,
            when if at_signing and kind != "PROGRAMME" else None,
            done_by(of_kind, lambda e: e.adopted_on),
        )  # fmt: skip
    pledges = [r for r in adopted if r.facts.kind == "PLEDGE"]
    clause = at_signing or dossier.asked("year.pledge")
    for unit in dossier.members_on(first) if clause else ():
        signed = [r for r in pledges if unit in r.facts.signers]
        yield duty(
            dossier, "PLEDGE", phrase("Ký giao ước thi đua"), clause,
            Owed(role=Role.MEMBER, code=unit), when, done_by(signed, lambda e: e.adopted_on),
            unit=unit,
        )  # fmt: skip


def models(dossier: Dossier) -> Iterator[Duty]:
    """Each member's models and topics (A.II.2.3.a).

    The shipped regulations have them registered with both the council and the Head.
    """
    name, clause = _named(
        dossier, "MODELS", phrase("Đăng ký mô hình, chuyên đề thi đua"), "model.register"
    )
    when = dossier.due("MODELS")
    if clause is None or (when is None and dossier.deadline("MODELS")):
        return  # a season without that day asks for none
    known = list(dossier.of(ModelRegistered, "year"))
    for unit in dossier.members_on(when.last if when else dossier.ends_on):
        own = [r for r in known if r.facts.unit == unit]
        to_each = [[r for r in own if to in r.facts.sent_to] for to in ("COUNCIL", "HEAD")]
        done = done_by_all(
            done_by(sent, lambda e: e.registered_on)
            for sent in (to_each if dossier.rules.is_shipped else [own])
        )
        yield duty(
            dossier, "MODELS", name, clause, Owed(role=Role.MEMBER, code=unit), when, done, unit=unit,
            begun=bool(own),
        )  # fmt: skip


def periodic_reports(dossier: Dossier) -> Iterator[Duty]:
    """The reports of six months and of the year (A.II.2.1.a).

    Where the regulation sets a day, each member owes its own; else the Head owes the cluster's.
    """
    for period, code in _REPORTS.items():
        sent = [r for r in dossier.of(ReportSubmitted, "year") if r.facts.period == period]
        name = phrase("Báo cáo định kỳ {period}", period=phrase(VIET_PERIOD[period]))
        name, clause = _named(dossier, code, name, "year.report")
        if when := dossier.due(code):
            for unit in dossier.members_on(when.last):
                own = (r for r in sent if r.facts.unit == unit and not r.facts.of_cluster)
                yield duty(
                    dossier, code, name, clause, Owed(role=Role.MEMBER, code=unit), when,
                    done_by(own, lambda e: e.sent_on), unit=unit,
                )  # fmt: skip
        elif clause and not dossier.deadline(code):
            done = done_by((r for r in sent if r.facts.of_cluster), lambda e: e.sent_on)
            yield duty(dossier, code, name, clause, _head(dossier, None), None, done)


_REPORTS: dict[Period, DutyCode] = {"HALF_YEAR": "REPORT_HALF_YEAR", "YEAR": "REPORT_YEAR"}


def self_scores(dossier: Dossier) -> Iterator[Duty]:
    """Each member's self-score, by the regulation's day or else the cluster's own (B.II.1, R-11).

    A unit that left before the season's end is listed if it sent one while it was a member.
    """
    name, _ = _named(dossier, "SELF_SCORE", phrase("Gửi điểm tự chấm"), "score.self")
    clause, when, rests_on = dossier.self_score_clause, dossier.due("SELF_SCORE"), None
    own = [r for r in dossier.of(DocumentAdopted, "year") if r.facts.kind == "REGULATION"]
    if when is None and own and own[-1].facts.self_score_due and dossier.rules.scoring.self:
        day = yearly_day(own[-1].facts.self_score_due, dossier.starts_on, dossier.ends_on)
        clause = dossier.rules.cite(clause_about("score.self"))
        when, rests_on = Due(clause, day, day) if day else None, own[-1].position
    elif clause is None:
        return
    stay = dossier.members_on(dossier.ends_on)
    for unit in dict.fromkeys([*stay, *(place.unit for place in dossier.members)]):
        first = dossier.of(SelfScoreSubmitted, Scorecard.stream_id(dossier.code, unit))
        sent = [r for r in first if not r.facts.unsent]
        if unit not in stay and not any(unit in dossier.members_on(r.on) for r in sent):
            continue
        yield duty(
            dossier, "SELF_SCORE", name, clause, Owed(role=Role.MEMBER, code=unit), when,
            done_by(sent), unit=unit, rests_on=rests_on,
        )  # fmt: skip


def results(dossier: Dossier) -> Iterator[Duty]:
    """Duties before the year-end conference: notify results (B.II.2), hold the meeting (B.II.4)."""
    conference = dossier.conference
    day = dossier.day_of("YEAREND", conference)
    counted: dict[str, Any] = {
        "rests_on": conference.word.position if conference and conference.word else None,
        "at_latest": dossier.unnamed_until is not None,
    }
    notice = due_before("NOTICE", conference=day, regulation=dossier.rules) if day else None
    preparatory = (
        due_before("PREPARATORY", conference=day, regulation=dossier.rules) if day else None
    )
    owed = _head(dossier, notice.last if notice else None)
    members = [
        u for u in dossier.members_on(day or dossier.ends_on) if u not in dossier.without_card
    ]
    notices = {
        unit: list(dossier.of(ResultNotified, Scorecard.stream_id(dossier.code, unit)))
        for unit in members
    }
    council = {unit: [r for r in notices[unit] if _to_council(r)] for unit in members}
    if clause := dossier.notice_clause:
        # The name in the shipped regulations covers two duties.
        lead = None if dossier.rules.is_shipped else dossier.rules.lead("NOTICE")
        name = lead.name if lead else phrase("Thông báo kết quả rà soát tới đơn vị thành viên")
        for unit in members:
            done = done_by(
                r for r in notices[unit]
                if any(a.kind == "UNIT" and a.code == unit for a in r.facts.addressees)
            )  # fmt: skip
            yield duty(dossier, "NOTICE", name, clause, owed, notice, done, unit=unit, **counted)
    if dossier.rules.scoring.review and (clause := dossier.asked("score.report")):
        yield duty(
            dossier, "NOTICE_COUNCIL", phrase("Báo cáo kết quả rà soát với Hội đồng"), clause, owed,
            notice, done_by_all(done_by(council[unit]) for unit in members),
            begun=any(council[unit] for unit in members), **counted,
        )  # fmt: skip
    if not (has_meeting(dossier.rules, "PREPARATORY") and (clause := dossier.agreement_clause)):
        return
    if dossier.skipped_preparatory:  # a finding; neither it nor its report can be made up for
        return
    lead = dossier.rules.lead("PREPARATORY")
    name = _translated(lead.name) if lead else phrase("Họp thống nhất điểm")
    yield duty(
        dossier, "PREPARATORY", name, clause, owed, preparatory,
        _held(dossier.sitting(MeetingKind.PREPARATORY)),
        begun=_met(dossier.sitting(MeetingKind.PREPARATORY)), **counted,
    )  # fmt: skip
    if not (dossier.rules.scoring.review and (clause := dossier.asked("meeting.concurrence"))):
        return
    too_late = {Scorecard.part(r.stream, "unit") for r in dossier.agreed_at_conference}
    members = [unit for unit in members if unit not in too_late] or members
    agreed = {
        unit: list(dossier.of(ScoresAgreed, Scorecard.stream_id(dossier.code, unit)))
        for unit in members
    }
    sent = list(dossier.of(AgreedScoresReported, "year"))
    reports = []
    for unit in members:
        notices_since = [r for r in council[unit] if _after_agreement(r, agreed[unit])]
        by_report = done_by((r for r in sent if unit in r.facts.units), lambda e: e.sent_on)
        known = [d for d in (done_by(notices_since), by_report) if d]
        reports.append(min(known, key=lambda d: d.on, default=None))
    name = phrase("Báo cáo Thường trực Hội đồng kết quả đã thống nhất, trước hội nghị")
    yield duty(
        dossier, "AGREED_REPORT", name, clause, owed,
        Due(clause, day - ONE_DAY, day - ONE_DAY) if day else None,
        done_by_all(reports), begun=any(reports), **counted,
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
        introduced = [
            event
            for event in dossier.of(LeadershipIntroduced, "cluster")
            if event.facts.role == role and is_for_next_year(event)
        ]
        title = phrase("Giới thiệu {role} năm sau tại hội nghị tổng kết", role=phrase(name))
        yield duty(
            dossier, f"NEXT_{role}", title, clause,
            _head(dossier, day), Due(clause, day, day) if day else None, done_by(introduced),
            rests_on=conference.word.position if conference and conference.word else None,
            at_latest=dossier.unnamed_until is not None,
        )  # fmt: skip


def verification(dossier: Dossier) -> Iterator[Duty]:
    """The council's own look at each card (B.II.3)."""
    name, clause = _named(dossier, "REVIEW", phrase("Tổng hợp, thẩm định điểm"), "score.council")
    when = dossier.due("REVIEW")
    for unit in dossier.members_on(dossier.ends_on) if clause else ():
        if unit in dossier.without_card:
            continue
        stream = Scorecard.stream_id(dossier.code, unit)
        looked: list[AnyRecorded] = [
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
            done_by(looked),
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
        received = list(dossier.of(FileReceived, stream))
        if (
            received
            or any(dossier.of(AwardNominated, stream))
            or any(dossier.of(AwardProposed, stream))
        ):
            yield duty(
                dossier, "FILE", deadline.name, deadline.clause, Owed(role=Role.MEMBER, code=unit), when,
                done_by(received, lambda e: e.received_on), unit=unit,
            )  # fmt: skip


def _after_agreement(notice: AnyRecorded, agreed: Sequence[AnyRecorded]) -> bool:
    return bool(agreed) and notice.facts.told >= agreed[0].position


def _to_council(recorded: AnyRecorded) -> bool:
    return any(a.kind == "COUNCIL" for a in recorded.facts.addressees)


PARTS: tuple[Callable[[Dossier], Iterator[Duty]], ...] = (
    leadership, models, papers, periodic_reports, conferences, criteria, reprimands,
    party_ratings, self_scores, results, next_year, verification, award_files,
)  # fmt: skip
"""The duties of the guidance, part by part."""

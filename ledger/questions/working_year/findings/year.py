"""Compute all findings (breaches of the regulation) of a cluster's year, as of a day.

Each function in `PARTS` yields one kind of finding from a dossier, the cluster's events in the
season. A finding begins on a day, names its events and its clause, and may be cured by a later
event. It never blocks a command. There is one only where the regulation has the rule, or where
the records contradict each other.

A hearing file "seals" (freezes) the result of `findings_to_seal`. `findings` adjusts that
result and adds the findings that are never sealed.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from itertools import pairwise

from ledger.aggregates.award import Award, AwardDecided, AwardReviewFlagged
from ledger.aggregates.cluster import (
    ClusterDissolved,
    LeadershipAssigned,
    LeadershipEnded,
    MemberAdmitted,
    MemberLeft,
)
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    CouncilDecisionIssued,
    CouncilDecisionNotified,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementReopened,
    DisagreementSentBack,
    Dispute,
    Flaw,
    decision_flaws,
    flaw_words,
)
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.scorecard import (
    ChangesConfirmed,
    CriterionAdjusted,
    ReprimandApplied,
    ResultNotified,
    ReviewCompleted,
    Scorecard,
    ScoresAgreed,
    SelfScoreMissing,
    SelfScoreSubmitted,
    head_alone,
)
from ledger.aggregates.scorecard.movements import keeps_stated
from ledger.aggregates.season import RegulationAdopted
from ledger.aggregates.unit import UnitDissolved
from ledger.aggregates.year import DocumentAdopted
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.topics import clause_about
from ledger.kernel.values import ONE_DAY, VIETNAM
from ledger.projections.versions import FactVersions, is_forestalled
from ledger.questions.organising.council_size import head_count
from ledger.questions.organising.in_force import out_of_date_in
from ledger.questions.quotations import award_named, event_quoted
from ledger.questions.scoring.notified import corrected_after
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.duties import CONFERENCES, Duty, duties
from ledger.questions.working_year.findings.absences import DISPUTE_ENDS, shared_marked
from ledger.questions.working_year.findings.awards import (
    awards,
    by_their_days,
    over_quota,
    steps_left_out,
    unequal_ties,
    unflagged_grants,
)
from ledger.questions.working_year.findings.charges import off_tariff
from ledger.questions.working_year.findings.duties import findings_on_duties
from ledger.questions.working_year.findings.finding import Finding, clause_of, cure_fields
from ledger.questions.working_year.findings.grades import grades
from ledger.questions.working_year.findings.meetings import (
    absences,
    against_concurrence,
    composition,
    contents,
    quorum,
    without_session,
)
from ledger.questions.working_year.findings.reprimands import reprimands, resized_applications
from ledger.rulebook.binding import years_later
from ledger.rulebook.deadlines import yearly_day
from ledger.rulebook.leadership import VIET_LEADS
from ledger.rulebook.steps import has_meeting

READING = 15
"""The version of the rules that compute findings. It rises when the same events give other findings
or other texts. Findings that a hearing file froze under an earlier version are not recomputed.
"""


def findings(dossier: Dossier, known_duties: Sequence[Duty] | None = None) -> tuple[Finding, ...]:
    """Return a cluster's findings for display, by the day they arose.

    Review flags on awards are left out if they only restore an earlier verdict, or if the award
    has no decision. `known_duties` saves computing the duties; pass () to skip their findings.
    """
    decided_levels = {(r.stream, r.facts.level) for r in dossier.of(AwardDecided, "award")}
    flags = dossier.of(AwardReviewFlagged, "award")
    idle = {r.position for r in flags if (r.stream, r.facts.level) not in decided_levels}
    never_sealed = (f for f in miscounts(dossier) if f.arose_on <= dossier.on)
    all_findings = (
        *shared_marked(dossier, by_their_days(dossier, findings_to_seal(dossier, known_duties))),
        *never_sealed,
        *as_of_its_day(
            dossier,
            [
                *unflagged_grants(dossier),
                *corrected_notices(dossier),
                *resized_applications(dossier),
            ],
        ),
    )
    return tuple(
        finding
        for finding in sorted(all_findings, key=_order)
        if finding.code != "MOVED_AFTER_AWARD"
        or {*finding.cured_by, *idle}.isdisjoint(finding.positions)
    )


def findings_to_seal(
    dossier: Dossier, known_duties: Sequence[Duty] | None = None
) -> tuple[Finding, ...]:
    """Return the findings that a hearing file freezes, by the day they arose."""
    all_duties = duties(dossier) if known_duties is None else known_duties
    return as_of_its_day(
        dossier,
        [
            *findings_on_duties(all_duties),
            *(finding for part in PARTS for finding in part(dossier)),
        ],
    )


def as_of_its_day(dossier: Dossier, candidates: Iterable[Finding]) -> tuple[Finding, ...]:
    """Return in order the findings that arose by the dossier's day, citing its regulation."""
    current = [finding for finding in candidates if finding.arose_on <= dossier.on]
    if not dossier.rules.is_shipped:
        current = [
            replace(finding, clause=dossier.rules.cite(finding.clause), rule="")
            for finding in current
        ]
    return tuple(sorted(current, key=_order))


def _order(finding: Finding) -> tuple[date, str, str, tuple[int, ...]]:
    return finding.arose_on, finding.code, finding.unit or "", finding.positions


def miscounts(dossier: Dossier) -> Iterator[Finding]:
    """Sessions and ballots of the council with another size than its own, or without a quorum.

    A later ballot without a fault cures an earlier one. Hearing files do not seal these findings,
    which depend on other clusters and seasons.
    """
    events = dossier.of(Event, "meeting", "award", "dispute") if dossier.count_faults else ()
    counts = {
        event.position: count
        for event in events
        if (count := head_count(event)) and dossier.is_ours(event)
    }
    faulty = {fault.positions[0] for fault in dossier.count_faults}
    for fault in (fault for fault in dossier.count_faults if fault.positions[0] in counts):
        event, on, *_ = counts[fault.positions[0]]
        unit, subject = None, phrase("Phiên họp ngày {day}", day=on)
        if Award.owns(event.stream):
            unit = Award.part(event.stream, "unit")
            subject = join_messages(
                ", ", [unit, award_named(event.facts.said.award(event.facts.level))]
            )
        elif Dispute.owns(event.stream):
            unit, code = event.facts.matter.raised_by, event.stream.split("/")[2]
            subject = both(
                f"Biểu quyết về {event.facts.matter.words()}", f"Vote on disagreement {code}"
            )
        later = (
            other
            for other in dossier.streams[event.stream]
            if other.subject == event.subject and other.order > event.order
        )
        yield Finding(
            **fault._replace(says=join_messages(": ", [subject, fault.says]))._asdict(), unit=unit,
            arose_on=on, rule="R-05" if dossier.rules.is_shipped else "",
            **cure_fields(other for other in later if other.position in counts.keys() - faulty),
        )  # fmt: skip


def own_unit(dossier: Dossier) -> Iterator[Finding]:
    """Acts by which a unit decided on its own matter: accepted, always shown (R-12)."""
    clause = dossier.asked("score.own-unit")
    for stream, history in dossier.streams.items() if clause else ():
        kind = stream.partition("/")[0]
        if kind not in {"scorecard", "award", "dispute"}:
            continue
        for recorded in history:
            if not getattr(recorded.facts, "conflict", None) or not dossier.is_ours(recorded):
                continue
            if isinstance(recorded.facts, DisagreementEscalated):  # it asks others to decide
                continue
            author = recorded.author
            yield Finding(
                code="OWN_UNIT", clause=clause_of(recorded, dossier.rules) or clause, rule="R-12",
                says=phrase(
                    "{unit} ({role}) quyết định việc của chính mình: {event}",
                    unit=author.body, role=phrase(author.role.viet),
                    event=event_quoted(recorded.facts),
                ),
                unit=author.body, positions=(recorded.position,), arose_on=recorded.on,
            )  # fmt: skip


def without_deputy(dossier: Dossier) -> Iterator[Finding]:
    """Cards moved in the review by the Head without the Deputy (B.II.2, R-03).

    Cured when the Deputy confirms the changes, or closes the review together with the Head.
    """
    if not (dossier.rules.scoring.review and dossier.asked("score.review")):
        return
    for unit in dossier.members:
        stream = Scorecard.stream_id(dossier.code, unit.unit)
        alone, joined_by, _ = head_alone(
            [
                *dossier.of(CriterionAdjusted, stream),
                *dossier.of(ReprimandApplied, stream),
                *dossier.of(ReviewCompleted, stream),
                *dossier.of(ChangesConfirmed, stream),
            ]
        )
        if not dossier.rules.is_shipped:  # there a cluster may do without a Deputy
            alone = tuple(r for r in alone if dossier.cluster.holder("DEPUTY", r.on, dossier.code))
        if not alone:
            continue
        yield Finding(
            code="WITHOUT_DEPUTY", clause=clause_about("score.review"), rule="R-03",
            says=phrase(
                "Cụm, khối trưởng điều chỉnh {count} lần phiếu của {unit} mà không ghi có cụm, "
                "khối phó cùng rà soát",
                count=len(alone), unit=unit.unit,
            ),
            unit=unit.unit, positions=tuple(r.position for r in alone),
            arose_on=min(r.on for r in alone), **cure_fields(joined_by),
        )  # fmt: skip


def moved_after_notice(dossier: Dossier) -> Iterator[Finding]:
    """Points that the cluster changed after the notice, without a new notice (B.II.2, R-13)."""
    for unit in dossier.members if dossier.notice_clause else ():
        stream = Scorecard.stream_id(dossier.code, unit.unit)
        notices = list(dossier.of(ResultNotified, stream))
        if not notices:
            continue
        first = notices[0].facts.told
        moves: list[AnyRecorded] = [
            *dossier.of(CriterionAdjusted, stream),
            *dossier.of(ReprimandApplied, stream),
        ]
        moves = [
            event for event in moves if not (is_forestalled(event) or keeps_stated(event.facts))
        ]
        after = sorted(
            (event for event in moves if event.position > first), key=lambda event: event.position
        )
        if not after:
            continue
        anew = [event for event in notices if event.facts.told >= after[-1].position]
        agreements = [
            event
            for event in dossier.of(ScoresAgreed, stream)
            if event.position > after[-1].position
        ]
        yield Finding(
            code="MOVED_AFTER_NOTICE", clause=dossier.notice_clause, rule="R-13",
            says=phrase("Điểm của {unit} thay đổi sau khi đã thông báo kết quả", unit=unit.unit),
            unit=unit.unit, positions=tuple(event.position for event in after),
            arose_on=after[0].on, **cure_fields([*anew, *agreements]),
        )  # fmt: skip


def corrected_notices(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on notified totals that a correction changed, without a new notice."""
    for unit in dossier.members if dossier.notice_clause else ():
        stream = Scorecard.stream_id(dossier.code, unit.unit)
        card, notices = dossier.with_errors.get(stream, ()), [*dossier.of(ResultNotified, stream)]
        for notice in reversed(notices) if card else ():
            if not (changes := corrected_after(notice, card)):
                continue
            old_total = (FactVersions(card).first_told(notice) or notice).facts.total
            anew: list[AnyRecorded] = [*notices, *dossier.of(ScoresAgreed, stream)]
            yield Finding(
                code="MOVED_AFTER_NOTICE", clause=dossier.notice_clause, rule="R-13",
                unit=unit.unit,
                says=phrase(
                    "Điểm của {unit} được sửa sau khi đã thông báo kết quả: đã thông báo {told}, "
                    "sửa thành {total} điểm",
                    unit=unit.unit, told=old_total, total=notice.facts.total,
                ),
                positions=(*(r.position for r in changes), notice.position),
                arose_on=min(changes[0].recorded_at.astimezone(VIETNAM).date(), dossier.on),
                **cure_fields(r for r in anew if r.stands_at > changes[-1].position),
            )  # fmt: skip
            break


def missing_cards(dossier: Dossier) -> Iterator[Finding]:
    """Units that sent no self-score, as the cluster recorded it (B.II.1, R-11)."""
    for recorded in dossier.of(SelfScoreMissing, "scorecard") if dossier.self_score_clause else ():
        unit = recorded.stream.split("/")[2]
        scores = [r for r in dossier.of(SelfScoreSubmitted, recorded.stream) if not r.facts.unsent]
        yield Finding(
            code="NO_SELF_SCORE", clause=dossier.self_score_clause, rule="R-11",
            says=phrase("{unit} không gửi điểm tự chấm", unit=unit),
            unit=unit, positions=(recorded.position,), arose_on=recorded.on,
            **cure_fields(r for r in scores if r.order > recorded.order),
        )  # fmt: skip


def not_agreed(dossier: Dossier) -> Iterator[Finding]:
    """Cards that the conference was held on without their scores being agreed (B.II.4, R-14)."""
    conference = dossier.conference
    session = conference.held if conference else None
    if session is None or not dossier.agreement_clause:
        return
    day = session.facts.held_on
    for unit in dossier.members_on(day):
        if unit in dossier.without_card:
            continue
        agreements = list(dossier.of(ScoresAgreed, Scorecard.stream_id(dossier.code, unit)))
        if any(r.on <= day for r in agreements):
            continue
        yield Finding(
            code="NOT_AGREED", clause=dossier.agreement_clause, rule="R-14",
            says=phrase(
                "Hội nghị tổng kết họp ngày {day} khi điểm của {unit} chưa được thống nhất",
                day=day, unit=unit,
            ),
            unit=unit, positions=(session.position,), arose_on=day, **cure_fields(agreements),
        )  # fmt: skip


def no_preparatory(dossier: Dossier) -> Iterator[Finding]:
    """Yield a finding if scores were agreed without a preparatory meeting (B.II.4, R-14)."""
    if has_meeting(dossier.rules, "PREPARATORY") and dossier.skipped_preparatory:
        day = min(r.on for r in dossier.agreed_at_conference)
        yield Finding(
            code="NO_PREPARATORY", clause=dossier.agreement_clause, rule="R-14",
            says=phrase(
                "Điểm được thống nhất tại hội nghị tổng kết ngày {day}, không qua họp trừ bị",
                day=day,
            ),
            positions=tuple(sorted(r.position for r in dossier.agreed_at_conference)), arose_on=day,
        )  # fmt: skip


def disagreements(dossier: Dossier) -> Iterator[Finding]:
    """Disagreements not reported to the council in time, or decided without notice (A.I.3)."""
    conference = dossier.conference
    session = conference.held if conference else None
    for stream, history in dossier.streams.items():
        if not Dispute.owns(stream):
            continue
        opening = next((r for r in history if isinstance(r.facts, DisagreementRaised)), None)
        if opening is None or not dossier.is_ours(opening):
            continue
        code = stream.split("/")[2]
        if session is not None and dossier.asked("dispute.council"):
            yield from _not_escalated(code, opening, history, session)
        if dossier.asked("dispute.notice"):
            yield from _not_notified(code, history)
        yield from _flawed_decisions(dossier, code, history)


def _not_escalated(
    code: str, opening: AnyRecorded, history: Sequence[AnyRecorded], session: AnyRecorded
) -> Iterator[Finding]:
    day = session.facts.held_on
    starts: list[AnyRecorded] = [
        opening,
        *(event for event in history if isinstance(event.facts, DisagreementReopened)),
    ]
    for start in starts:
        if start.on > day:
            continue
        ends = [
            event
            for event in history
            if isinstance(event.facts, DISPUTE_ENDS) and event.position > start.position
        ]
        if any(event.on <= day for event in ends):
            continue
        yield Finding(
            code="NOT_ESCALATED", clause=clause_about("dispute.council"), rule="R-04",
            says=phrase(
                "Ý kiến khác nhau {code} chưa thống nhất mà đến hội nghị tổng kết ngày {day} chưa "
                "báo cáo Hội đồng quyết định",
                code=code, day=day,
            ),
            unit=start.facts.matter.raised_by, positions=(start.position, session.position),
            arose_on=day, **cure_fields(ends),
        )  # fmt: skip


def _not_notified(code: str, history: Sequence[AnyRecorded]) -> Iterator[Finding]:
    for decision in history:
        if not isinstance(decision.facts, CouncilDecisionIssued):
            continue
        notices = [
            event for event in history
            if isinstance(event.facts, CouncilDecisionNotified)
            and event.facts.told == decision.position
        ]  # fmt: skip
        if notices and notices[0].on <= decision.on:
            continue
        yield Finding(
            code="DECISION_NOT_TOLD", clause=clause_about("dispute.notice"), rule="R-04",
            says=phrase(
                "Quyết định của Hội đồng về ý kiến khác nhau {code} chưa được thông báo tới các "
                "đơn vị",
                code=code,
            ),
            unit=decision.facts.matter.raised_by, positions=(decision.position,),
            arose_on=decision.on, **cure_fields(notices),
        )  # fmt: skip


def _flawed_decisions(
    dossier: Dossier, code: str, history: Sequence[AnyRecorded]
) -> Iterator[Finding]:
    """Find decisions of the council with something against how they were made (A.I.3, R-04).

    One that departs from the vote is found under every regulation, whichever was recorded first.
    """
    council_clause = dossier.asked("dispute.council")
    quorum_clause = dossier.rules.council.clause if dossier.rules.council else None
    ballot: CouncilBallotRecorded | None = None
    decision: CouncilDecisionIssued | None = None
    for recorded in history:
        flaws: list[Flaw] = []
        match recorded.facts:
            case CouncilBallotRecorded() as new_ballot:
                ballot = new_ballot
                if decision and new_ballot.is_contradicted_by(decision):
                    flaws = ["NOT_AS_VOTED"]
            case DisagreementReopened() | DisagreementSentBack():
                ballot = decision = None
            case CouncilDecisionIssued() as new_decision:
                decision = new_decision
                flaws = [
                    *(ballot.flaws if ballot else ()),
                    *decision_flaws(new_decision, ballot, ()),
                ]
            case _:
                pass
        defects = [
            flaw for flaw in dict.fromkeys(flaws)
            if flaw != "PARTY_NOT_TOLD"
            and (council_clause or flaw in {"NO_QUORUM", "NOT_AS_VOTED"})
        ]  # fmt: skip
        if defects:
            yield Finding(
                code="FLAWED_DECISION", rule="R-04",
                clause=council_clause or (quorum_clause if "NO_QUORUM" in defects else None),
                says=phrase(
                    "Quyết định của Hội đồng về ý kiến khác nhau {code}: {flaws}",
                    code=code,
                    flaws=join_messages("; ", (flaw_words(flaw, ballot) for flaw in defects)),
                ),
                unit=recorded.facts.matter.raised_by, positions=(recorded.position,),
                arose_on=recorded.on, is_absence={*defects} <= {"NO_BALLOT", "NO_MEETING"},
            )  # fmt: skip


def ended_members(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on dissolved units that still count as members in quorums (A.I.1, R-01).

    Recording that the unit left cures the finding. If it left by its last day, there is none.
    """
    for dissolution in dossier.of(UnitDissolved, "unit"):
        unit, after = dissolution.stream.split("/")[1], dissolution.facts.to_day + ONE_DAY
        beyond = [
            membership
            for membership in dossier.cluster.memberships
            if membership.what == unit and membership.overlaps(after, None)
        ]
        if not beyond or not dossier.starts_on <= after <= dossier.ends_on:
            continue
        yield Finding(
            code="ENDED_MEMBER", clause=clause_about("cluster.members"), rule="R-01",
            says=phrase(
                "{unit} kết thúc hoạt động sau ngày {day} mà chưa có quyết định đưa ra khỏi cụm, "
                "khối từ ngày đó; vẫn được tính là thành viên",
                unit=unit, day=dissolution.facts.to_day,
            ),
            unit=unit, positions=(dissolution.position,), arose_on=after,
            **cure_fields(
                event for event in dossier.of(MemberLeft, "cluster")
                if event.facts.unit == unit and event.facts.to_day >= after
            ),
        )  # fmt: skip


def without_cluster(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on units left without a cluster when theirs was dissolved (A.I.1, R-01)."""
    last = dossier.cluster.to_day
    if last is None or not dossier.asked("cluster.members"):
        return
    after = last + ONE_DAY
    (dissolution,) = dossier.of(ClusterDissolved, "cluster")
    last_days = {
        event.stream.split("/")[1]: event.facts.to_day
        for event in dossier.of(UnitDissolved, "unit")
    }
    all_admissions = [
        event for event in dossier.elsewhere if isinstance(event.facts, MemberAdmitted)
    ]
    for unit in dossier.cluster.roster(last):
        admissions = [
            event for event in all_admissions
            if event.facts.unit == unit
            and (event.facts.to_day is None or event.facts.to_day >= after)
        ]  # fmt: skip
        at_once = any(event.facts.from_day <= after for event in admissions)
        if (
            at_once
            or last_days.get(unit, after) < after
            or not dossier.starts_on <= after <= dossier.ends_on
        ):
            continue
        yield Finding(
            code="WITHOUT_CLUSTER", clause=clause_about("cluster.members"), rule="R-01",
            says=phrase(
                "{unit} không thuộc cụm, khối nào từ ngày {day}, sau khi {cluster} giải thể",
                unit=unit, day=after, cluster=dossier.cluster.names.last,
            ),
            unit=unit, positions=(dissolution.position,), arose_on=after,
            **cure_fields(admissions, lambda event: event.facts.from_day),
        )  # fmt: skip


def long_terms(dossier: Dossier) -> Iterator[Finding]:
    """Heads and Deputies assigned for longer than a term (A.I.2, R-02).

    A term may run from one year-end conference to the next, at which the next ones are introduced
    (A.II.3.3.b): what begins after the conference lasts to the end of the next year at most. Cured
    when it is ended early enough.
    """
    if dossier.rules.leadership is None:
        return
    years = dossier.rules.leadership.term_years
    conference = dossier.conference.day if dossier.conference else None
    closing = conference or dossier.ends_on.replace(day=1)
    for assignment in dossier.of(LeadershipAssigned, "cluster"):
        unit, role, term = assignment.facts.unit, assignment.facts.role, assignment.facts
        if not dossier.starts_on <= term.from_day <= dossier.ends_on:
            continue
        begins = dossier.ends_on + ONE_DAY if term.from_day >= closing else term.from_day
        last = years_later(begins, years) - ONE_DAY
        if term.to_day <= last:
            continue
        endings = [
            event for event in dossier.of(LeadershipEnded, "cluster")
            if (event.facts.unit, event.facts.role, event.facts.season) == (unit, role, term.season)
            and event.order > assignment.order and term.from_day <= event.facts.to_day <= last
        ]  # fmt: skip
        yield Finding(
            code="LONG_TERM", clause=dossier.rules.leadership.clause, rule="R-02",
            says=phrase(
                "{unit} được phân công làm {role} từ ngày {first} đến hết ngày {last}, dài hơn "
                "nhiệm kỳ {years} năm (đến hết ngày {limit})",
                unit=unit, role=phrase(VIET_LEADS[role]), first=term.from_day, last=term.to_day,
                years=both(f"{years:02d}", str(years)), limit=last,
            ),
            unit=unit, positions=(assignment.position,), arose_on=assignment.on,
            **cure_fields(endings),
        )  # fmt: skip


def regulation_out_of_date(dossier: Dossier) -> Iterator[Finding]:
    """Days of the season on which its regulation is out of force (C.2, R-32).

    The finding ends when the season adopts another regulation from the first such day on.
    """
    adoptions = list(dossier.of(RegulationAdopted, "season"))
    for stretch in out_of_date_in(dossier.season, dossier.by_id, dossier.successors):
        causes = [r for r in adoptions if r.facts.from_day == stretch.adopted_from]
        yield Finding(
            code="REGULATION_OUT_OF_DATE",
            clause=clause_about("council.standing-body"), rule="R-32",
            says=stretch.late.words(),
            positions=tuple(r.position for r in causes), arose_on=stretch.from_day,
        )  # fmt: skip


def days_of_another_year(dossier: Dossier) -> Iterator[Finding]:
    """Rules of the cluster whose last day for self-scores is of another year (B.II.1, R-11)."""
    adoptions = [r for r in dossier.of(DocumentAdopted, "year") if r.facts.kind == "REGULATION"]
    for count, recorded in enumerate(adoptions, start=1):
        last_day = recorded.facts.self_score_due
        if last_day is None or dossier.starts_on <= last_day <= dossier.ends_on:
            continue
        day = yearly_day(last_day, dossier.starts_on, dossier.ends_on)
        remark = phrase("tính là ngày {day}" if day else "lịch chưa có hạn này", day=day)
        yield Finding(
            code="DAY_OUTSIDE_SEASON", clause=clause_about("score.self"), rule="R-11",
            says=phrase(
                "Quy chế ghi hạn gửi điểm tự chấm ngày {day}, ngoài năm thi đua từ ngày {first} "
                "đến hết ngày {last}; {counted}",
                day=last_day, first=dossier.starts_on, last=dossier.ends_on, counted=remark,
            ),
            positions=(recorded.position,), arose_on=recorded.on, **cure_fields(adoptions[count:]),
        )  # fmt: skip


def rotation(dossier: Dossier) -> Iterator[Finding]:
    """The same unit leading again, where the guidance has units take turns (A.I.2, R-02)."""
    if not dossier.asked("cluster.rotation"):
        return
    remark = phrase(" ({remark})", remark=AGAIN) if dossier.rules.is_shipped else ""
    terms = sorted(dossier.of(LeadershipAssigned, "cluster"), key=lambda r: r.facts.from_day)
    for role, name in VIET_LEADS.items():
        of_role = [r for r in terms if r.facts.role == role]
        for before, after in pairwise(of_role):
            is_same_unit = before.facts.unit == after.facts.unit
            if is_same_unit and dossier.starts_on <= after.facts.from_day <= dossier.ends_on:
                yield Finding(
                    code="SAME_LEADER", clause=clause_about("cluster.rotation"), rule="R-02",
                    says=phrase(
                        "{unit} làm {role} hai nhiệm kỳ liền nhau{remark}",
                        unit=after.facts.unit, role=phrase(name), remark=remark,
                    ),
                    unit=after.facts.unit, positions=(before.position, after.position),
                    arose_on=after.facts.from_day,
                )  # fmt: skip


def sessions(dossier: Dossier) -> Iterator[Finding]:
    """Yield a finding if the year had too few conferences with a quorum (A.II.3, A.I.3).

    A conference is not required if it was due when the cluster did not exist, or before the
    ledger began and nothing is recorded of it. Thematic conferences count where the regulation
    requires more than it sets dates for; they are due by the year's end.
    """
    rule = dossier.rules.sessions
    if rule is None:
        return
    due = {kind: dossier.due(code) for code, kind in CONFERENCES.items() if dossier.deadline(code)}
    recorded = {s.kind for s in dossier.sittings if s.held}

    def asked_from(day: date) -> int:
        """Return how many conferences are required if the ledger began on `day`."""
        in_all = rule.per_year if day <= dossier.ends_on else min(rule.per_year, len(due))
        return in_all - sum(
            when is None
            or not dossier.cluster.stood(when.last)
            or (when.boundary < day and kind not in recorded)
            for kind, when in due.items()
        )

    required_count = asked_from(dossier.kept_from or date.min)
    conferences = [s for s in dossier.sittings if s.kind in CONFERENCES.values() and s.valid]
    thematic = [s for s in dossier.sittings if s.kind is MeetingKind.THEMATIC and s.valid]
    thematic = thematic[: max(rule.per_year - len(due), 0)]
    count = len({s.kind for s in conferences}) + len(thematic)  # held again is not another one
    last = max([dossier.ends_on, *(when.special or when.boundary for when in due.values() if when)])
    if dossier.on > last and count < required_count:
        yield Finding(
            code="FEW_SESSIONS", clause=rule.clause, rule="R-06",
            says=phrase(
                "Trong năm chỉ họp {count} trên {asked} hội nghị của cụm, khối",
                count=count, asked=required_count,
            ),
            positions=tuple(s.held.position for s in (*conferences, *thematic) if s.held),
            arose_on=last + ONE_DAY, before_ledger=count >= asked_from(dossier.knows_from),
        )  # fmt: skip


AGAIN = phrase("luân phiên không được quy định cụ thể; ghi để biết")

PARTS: tuple[Callable[[Dossier], Iterator[Finding]], ...] = (
    quorum, against_concurrence, absences, composition, contents, without_session,
    own_unit, without_deputy, moved_after_notice, missing_cards, not_agreed, no_preparatory,
    disagreements, reprimands, awards, steps_left_out, over_quota, unequal_ties, ended_members,
    without_cluster, rotation, long_terms, regulation_out_of_date, days_of_another_year,
    off_tariff, grades,
    sessions,
)  # fmt: skip
"""The findings of the guidance, part by part."""

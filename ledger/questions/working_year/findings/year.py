"""Compute all findings (breaches of the regulation) of a cluster's year, as of a day.

A cluster is a group of competing units, led by a Head and a Deputy. Each unit scores itself on a
scorecard ("card"); the leaders review it and notify the result; a meeting agrees the scores.

Each function in `PARTS` yields one kind of finding from a dossier, the cluster's events in the
season. A finding begins on a day, names its events and its clause, and may be cured by a later
event (`cure_fields` picks the first). It never blocks a command. There is one only where the
regulation has the rule, or where the records contradict each other. Codes such as B.II.2 are
clauses of the default regulation (the "guidance"), and those such as R-13 are our interpretations
of it (docs/reference/rulebook.md). A "shipped" regulation is one that comes with the program.

A hearing file, on which the council decides a disagreement, "seals" (freezes) the result of
`findings_to_seal`. `findings` adjusts that result and adds the findings that are never sealed.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from itertools import filterfalse, pairwise

from ledger.aggregates.award import Award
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
    head_only_changes,
)
from ledger.aggregates.scorecard.movements import is_self_score_restatement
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
from ledger.questions.organising.outdated_regulation import outdated_periods
from ledger.questions.quotations import quote_event, translate_award_name
from ledger.questions.scoring.notified_totals import corrections_after_notice
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.duties import CONFERENCES, Duty, duties
from ledger.questions.working_year.findings.awards import (
    awards,
    over_quota,
    steps_left_out,
    unequal_ties,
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
from ledger.questions.working_year.findings.unrecorded_steps import (
    DISPUTE_ENDS,
    mark_unrecorded_steps,
)
from ledger.rulebook.binding import years_later
from ledger.rulebook.deadlines import yearly_day
from ledger.rulebook.leadership import VIET_LEADS
from ledger.rulebook.steps import has_meeting

READING = 16
"""The version of the rules that compute findings. It rises when the same events give other findings
or other texts. Findings that a hearing file froze under an earlier version are not recomputed.
"""


def findings(dossier: Dossier, known_duties: Sequence[Duty] | None = None) -> tuple[Finding, ...]:
    """Return a cluster's findings for display, by the day they arose.

    Review flags on awards are left out if they only restore an earlier verdict.
    `known_duties` saves computing the duties; pass () to skip their findings.
    """

    def is_pointless_flag(finding: Finding) -> bool:
        if finding.code != "MOVED_AFTER_AWARD":
            return False
        # A flag that only restores an earlier verdict is cured by an event that it cites itself.
        return not {*finding.cured_by}.isdisjoint(finding.positions)

    all_findings = [*mark_unrecorded_steps(dossier, findings_to_seal(dossier, known_duties))]
    # The remaining kinds are never sealed.
    all_findings += [finding for finding in miscounts(dossier) if finding.arose_on <= dossier.on]
    all_findings += findings_as_of_day(
        dossier,
        [*corrected_notices(dossier), *resized_applications(dossier)],
    )
    return tuple(filterfalse(is_pointless_flag, sorted(all_findings, key=_order)))


def findings_to_seal(
    dossier: Dossier, known_duties: Sequence[Duty] | None = None
) -> tuple[Finding, ...]:
    """Return the findings that a hearing file freezes, by the day they arose."""
    all_duties = duties(dossier) if known_duties is None else known_duties
    return findings_as_of_day(
        dossier,
        [
            *findings_on_duties(all_duties),
            *(finding for part in PARTS for finding in part(dossier)),
        ],
    )


def findings_as_of_day(dossier: Dossier, candidates: Iterable[Finding]) -> tuple[Finding, ...]:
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
    """Yield findings on council sessions and ballots with a wrong member count, or no quorum.

    A later ballot without a fault cures an earlier one. Hearing files do not seal these findings,
    which depend on other clusters and seasons.
    """
    if not dossier.count_faults:
        return
    counts = {
        event.position: count
        for event in dossier.events_of(Event, "meeting", "award", "dispute")
        if (count := head_count(event)) and dossier.is_ours(event)
    }
    # A fault's first position is that of its session or ballot.
    faultless = counts.keys() - {fault.positions[0] for fault in dossier.count_faults}
    for fault in dossier.count_faults:
        count = counts.get(fault.positions[0])
        if count is None:  # it is not in this cluster's dossier
            continue
        event = count.event
        unit, label = _unit_and_label_of_vote(event, count.on)
        repeats = (
            other
            for other in dossier.streams[event.stream]
            if other.subject == event.subject and other.order > event.order
        )
        yield Finding(
            code=fault.code, clause=fault.clause, says=join_messages(": ", [label, fault.says]),
            positions=fault.positions, unit=unit,
            arose_on=count.on, rule="R-05" if dossier.rules.is_shipped else "",
            **cure_fields(repeat for repeat in repeats if repeat.position in faultless),
        )  # fmt: skip


def _unit_and_label_of_vote(event: AnyRecorded, on: date) -> tuple[str | None, str]:
    """Return the unit that a ballot concerns (None for a session), and what to call the event."""
    if Award.owns(event.stream):
        unit = Award.part(event.stream, "unit")
        award = translate_award_name(event.facts.display_names.award(event.facts.level))
        return unit, join_messages(", ", [unit, award])
    if Dispute.owns(event.stream):
        code = event.stream.split("/")[2]
        label = both(f"Biểu quyết về {event.facts.matter.words()}", f"Vote on disagreement {code}")
        return event.facts.matter.raised_by, label
    return None, phrase("Phiên họp ngày {day}", day=on)


def own_unit(dossier: Dossier) -> Iterator[Finding]:
    """Acts by which a unit decided on its own matter: accepted, always shown (R-12)."""
    clause = dossier.clause_requiring("score.own-unit")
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
                    event=quote_event(recorded.facts),
                ),
                unit=author.body, positions=(recorded.position,), arose_on=recorded.on,
            )  # fmt: skip


def without_deputy(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on points that the Head changed in review without the Deputy (B.II.2, R-03).

    Cured when the Deputy confirms the changes, or closes the review together with the Head.
    """
    if not (dossier.rules.scoring.review and dossier.clause_requiring("score.review")):
        return
    for unit in dossier.members:
        stream = Scorecard.stream_id(dossier.code, unit.unit)
        alone, confirmations, _unconfirmed = head_only_changes(
            [
                *dossier.events_of(CriterionAdjusted, stream),
                *dossier.events_of(ReprimandApplied, stream),
                *dossier.events_of(ReviewCompleted, stream),
                *dossier.events_of(ChangesConfirmed, stream),
            ]
        )
        if not dossier.rules.is_shipped:  # other regulations allow a cluster without a Deputy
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
            arose_on=min(r.on for r in alone), **cure_fields(confirmations),
        )  # fmt: skip


def moved_after_notice(dossier: Dossier) -> Iterator[Finding]:
    """Points that the cluster changed after the notice, without a new notice (B.II.2, R-13)."""
    for unit in dossier.members if dossier.notice_clause else ():
        stream = Scorecard.stream_id(dossier.code, unit.unit)
        notices = list(dossier.events_of(ResultNotified, stream))
        if not notices:
            continue
        first = notices[0].facts.told  # the position of the event whose result was notified
        moves: list[AnyRecorded] = [
            *dossier.events_of(CriterionAdjusted, stream),
            *dossier.events_of(ReprimandApplied, stream),
        ]
        # Leave out adjustments that change nothing, or only keep the points after a correction.
        moves = [
            event
            for event in moves
            if not (is_forestalled(event) or is_self_score_restatement(event.facts))
        ]
        after = sorted(
            (event for event in moves if event.position > first), key=lambda event: event.position
        )
        if not after:
            continue
        anew = [event for event in notices if event.facts.told >= after[-1].position]
        agreements = [
            event
            for event in dossier.events_of(ScoresAgreed, stream)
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
        card = dossier.with_errors.get(stream, ())
        notices = [*dossier.events_of(ResultNotified, stream)]
        for notice in reversed(notices) if card else ():
            if not (changes := corrections_after_notice(notice, card)):
                continue
            old_total = (
                FactVersions(card).original_if_figures_changed(notice) or notice
            ).facts.total
            anew: list[AnyRecorded] = [*notices, *dossier.events_of(ScoresAgreed, stream)]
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
    for recorded in (
        dossier.events_of(SelfScoreMissing, "scorecard") if dossier.self_score_clause else ()
    ):
        unit = recorded.stream.split("/")[2]
        scores = [
            submission
            for submission in dossier.events_of(SelfScoreSubmitted, recorded.stream)
            if not submission.facts.unsent
        ]
        yield Finding(
            code="NO_SELF_SCORE", clause=dossier.self_score_clause, rule="R-11",
            says=phrase("{unit} không gửi điểm tự chấm", unit=unit),
            unit=unit, positions=(recorded.position,), arose_on=recorded.on,
            **cure_fields(submission for submission in scores if submission.order > recorded.order),
        )  # fmt: skip


def not_agreed(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on scores not yet agreed when the year-end conference met (B.II.4, R-14)."""
    conference = dossier.conference
    session = conference.held_event if conference else None
    if session is None or not dossier.agreement_clause:
        return
    day = session.facts.held_on
    for unit in dossier.members_on(day):
        if unit in dossier.units_without_card:
            continue
        agreements = list(dossier.events_of(ScoresAgreed, Scorecard.stream_id(dossier.code, unit)))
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
    """Yield findings on disagreements not escalated in time, and on their decisions.

    A council's decision is reported if it is flawed, or not notified by its own day (A.I.3).
    """
    conference = dossier.conference
    session = conference.held_event if conference else None
    for stream, history in dossier.streams.items():
        if not Dispute.owns(stream):
            continue
        opening = next((r for r in history if isinstance(r.facts, DisagreementRaised)), None)
        if opening is None or not dossier.is_ours(opening):
            continue
        code = stream.split("/")[2]
        if session is not None and dossier.clause_requiring("dispute.council"):
            yield from _not_escalated(code, opening, history, session)
        if dossier.clause_requiring("dispute.notice"):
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
    council_clause = dossier.clause_requiring("dispute.council")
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
        # Notice to the parties is checked by `_not_notified`. Without a clause on the council's
        # decisions, only a missing quorum or a departure from the vote is a defect.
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
    for dissolution in dossier.events_of(UnitDissolved, "unit"):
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
                event for event in dossier.events_of(MemberLeft, "cluster")
                if event.facts.unit == unit and event.facts.to_day >= after
            ),
        )  # fmt: skip


def without_cluster(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on units left without a cluster when theirs was dissolved (A.I.1, R-01)."""
    last = dossier.cluster.to_day
    if last is None or not dossier.clause_requiring("cluster.members"):
        return
    after = last + ONE_DAY
    (dissolution,) = dossier.events_of(ClusterDissolved, "cluster")
    last_days = {
        event.stream.split("/")[1]: event.facts.to_day
        for event in dossier.events_of(UnitDissolved, "unit")
    }
    all_admissions = [
        event for event in dossier.other_clusters_events if isinstance(event.facts, MemberAdmitted)
    ]
    for unit in dossier.cluster.roster(last):
        admissions = [
            event for event in all_admissions
            if event.facts.unit == unit
            and (event.facts.to_day is None or event.facts.to_day >= after)
        ]  # fmt: skip
        moved_at_once = any(event.facts.from_day <= after for event in admissions)
        unit_has_ended = last_days.get(unit, after) < after
        if moved_at_once or unit_has_ended or not dossier.starts_on <= after <= dossier.ends_on:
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
    closing = conference or dossier.ends_on.replace(day=1)  # else the start of the last month
    for assignment in dossier.events_of(LeadershipAssigned, "cluster"):
        unit, role, term = assignment.facts.unit, assignment.facts.role, assignment.facts
        if not dossier.starts_on <= term.from_day <= dossier.ends_on:
            continue
        begins = dossier.ends_on + ONE_DAY if term.from_day >= closing else term.from_day
        last = years_later(begins, years) - ONE_DAY
        if term.to_day <= last:
            continue
        endings = [
            event for event in dossier.events_of(LeadershipEnded, "cluster")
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
    adoptions = list(dossier.events_of(RegulationAdopted, "season"))
    for stretch in outdated_periods(dossier.season, dossier.regulation_by_id, dossier.successors):
        causes = [r for r in adoptions if r.facts.from_day == stretch.adopted_from]
        yield Finding(
            code="REGULATION_OUT_OF_DATE",
            clause=clause_about("council.standing-body"), rule="R-32",
            says=stretch.expiry.words(),
            positions=tuple(r.position for r in causes), arose_on=stretch.from_day,
        )  # fmt: skip


def days_of_another_year(dossier: Dossier) -> Iterator[Finding]:
    """Rules of the cluster whose last day for self-scores is of another year (B.II.1, R-11)."""
    adoptions = [
        adoption
        for adoption in dossier.events_of(DocumentAdopted, "year")
        if adoption.facts.kind == "REGULATION"
    ]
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
    if not dossier.clause_requiring("cluster.rotation"):
        return
    remark = phrase(" ({remark})", remark=ROTATION_REMARK) if dossier.rules.is_shipped else ""
    terms = sorted(dossier.events_of(LeadershipAssigned, "cluster"), key=lambda r: r.facts.from_day)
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
    recorded = {sitting.kind for sitting in dossier.sittings if sitting.held_event}

    def asked_from(day: date) -> int:
        """Return how many conferences are required if the ledger began on `day`."""
        in_all = rule.per_year if day <= dossier.ends_on else min(rule.per_year, len(due))
        excused_count = sum(
            when is None  # it has no day in this season
            or not dossier.cluster.existed_on(when.last)
            or (when.boundary < day and kind not in recorded)
            for kind, when in due.items()
        )
        return in_all - excused_count

    required_count = asked_from(dossier.kept_from or date.min)
    conferences = [
        sitting
        for sitting in dossier.sittings
        if sitting.kind in CONFERENCES.values() and sitting.quorate_event
    ]
    thematic = [
        sitting
        for sitting in dossier.sittings
        if sitting.kind is MeetingKind.THEMATIC and sitting.quorate_event
    ]
    thematic = thematic[: max(rule.per_year - len(due), 0)]
    count = len({sitting.kind for sitting in conferences}) + len(
        thematic
    )  # held again is not another one
    # The count is final once the season and every deadline, even an extended one, have passed.
    last = max([dossier.ends_on, *(when.special or when.boundary for when in due.values() if when)])
    if dossier.on > last and count < required_count:
        yield Finding(
            code="FEW_SESSIONS", clause=rule.clause, rule="R-06",
            says=phrase(
                "Trong năm chỉ họp {count} trên {asked} hội nghị của cụm, khối",
                count=count, asked=required_count,
            ),
            positions=tuple(
                sitting.held_event.position
                for sitting in (*conferences, *thematic)
                if sitting.held_event
            ),
            arose_on=last + ONE_DAY, before_ledger=count >= asked_from(dossier.complete_from),
        )  # fmt: skip


ROTATION_REMARK = phrase("luân phiên không được quy định cụ thể; ghi để biết")

PARTS: tuple[Callable[[Dossier], Iterator[Finding]], ...] = (
    quorum, against_concurrence, absences, composition, contents, without_session,
    own_unit, without_deputy, moved_after_notice, missing_cards, not_agreed, no_preparatory,
    disagreements, reprimands, awards, steps_left_out, over_quota, unequal_ties, ended_members,
    without_cluster, rotation, long_terms, regulation_out_of_date, days_of_another_year,
    off_tariff, grades,
    sessions,
)  # fmt: skip
"""The checks whose findings a hearing file seals."""

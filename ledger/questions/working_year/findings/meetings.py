"""Find procedural faults ("findings") in a cluster's meetings: quorum, attendance, agenda.

A `Dossier` holds the valid events of one cluster's year. A "sitting" is one meeting, and `session`
its `MeetingHeld` event. "Concurrence" is the council's agreement to its agenda and date.
`cure_fields` marks a finding as remedied by the first of the given events, if there is one.
"""

from collections.abc import Iterator

from ledger.aggregates.meeting import (
    VIET_ITEM,
    AbsenceExplained,
    AttendanceDetailed,
    ConcurrenceWithheld,
    ContentRecorded,
    Meeting,
    MeetingHeld,
)
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.topics import clause_about
from ledger.projections.day_order import in_day_order, is_before
from ledger.questions.quotations import quote_event, sentence_cased
from ledger.questions.working_year.dossier import Dossier, Sitting
from ledger.questions.working_year.findings.finding import Finding, cure_fields
from ledger.rulebook.meeting_requirements import (
    AGENDA_CLAUSES,
    PARTICIPATION,
    VIET_DELEGATE_KIND,
    missing_agenda_items,
    names_delegates,
    observer_clause,
)


def quorum(of: Dossier) -> Iterator[Finding]:
    """Meetings held without enough of the members of that day (A.I.3, R-05)."""
    for sitting, session in _held_sittings(of):
        if session.facts.quorate:
            continue
        of_kind = (other.quorate_event for other in of.sittings if other.kind is sitting.kind)
        later = [
            event
            for event in of_kind
            if event and is_before(session, event) and not event.facts.is_attendance_assumed
        ]
        numerator, denominator = session.facts.quorum_of
        yield Finding(
            code="NO_QUORUM", clause=of.rules.quorum.clause if of.rules.quorum else None,
            rule="R-05",
            says=phrase(
                "{meeting} có {present} trên {members} thành viên, không đủ {part}/{whole}",
                meeting=_meeting_name(sitting, session), present=session.facts.present_count,
                members=session.facts.members_count, part=numerator, whole=denominator,
            ),
            positions=(session.position,), arose_on=session.facts.held_on,
            **cure_fields(later, lambda r: r.facts.held_on),
        )  # fmt: skip


def against_concurrence(dossier: Dossier) -> Iterator[Finding]:
    """Meetings held though the council had not agreed to content or day (A.II.3.N-3, R-07)."""
    for sitting, session in (
        _held_sittings(dossier) if dossier.clause_requiring("meeting.concurrence") else ()
    ):
        withheld = [
            event
            for event in dossier.events_of(ConcurrenceWithheld, sitting.stream)
            if event.on <= session.facts.held_on
        ]
        if not withheld:
            continue
        last = in_day_order(withheld)[-1]
        consents = [event for event in sitting.concurrences if is_before(last, event)]
        if any(event.on <= session.facts.held_on for event in consents):
            continue
        yield Finding(
            code="AGAINST_CONCURRENCE", clause=clause_about("meeting.concurrence"), rule="R-07",
            says=phrase(
                "{meeting} họp khi Hội đồng chưa thống nhất nội dung, thời gian",
                meeting=_meeting_name(sitting, session),
            ),
            positions=(last.position, session.position), arose_on=session.facts.held_on,
            **cure_fields(consents),
        )  # fmt: skip


def absences(dossier: Dossier) -> Iterator[Finding]:
    """Members that stayed away, until they say why (A.II.2.3.d)."""
    if dossier.clause_requiring("meeting.attendance"):
        yield from absence_findings(dossier)


def absence_findings(dossier: Dossier) -> Iterator[Finding]:
    """Yield the members' absences, whether or not the regulation asks them to attend."""
    for sitting, session in _held_sittings(dossier):
        excuses = list(dossier.events_of(AbsenceExplained, sitting.stream))
        for unit in session.facts.members:
            if unit in {*session.facts.present, *session.facts.absent_in_writing}:
                continue
            meeting = _meeting_name(sitting, session, lower_case=True)
            yield Finding(
                code="ABSENT", clause=PARTICIPATION, rule="R-05", unit=unit,
                says=phrase("{unit} vắng {meeting}", unit=unit, meeting=meeting),
                positions=(session.position,), arose_on=session.facts.held_on,
                **cure_fields(r for r in excuses if r.facts.unit == unit),
            )  # fmt: skip


def composition(dossier: Dossier) -> Iterator[Finding]:
    """Meetings without the delegates or the council's observer that the guidance requires.

    See A.II.3.1.c, A.II.3.2.c, A.II.3.3.c, B.II.4. The latest record of who came counts.
    """
    for sitting, session in _held_sittings(dossier):
        records = list(dossier.events_of(AttendanceDetailed, sitting.stream))
        last = {d.unit: (d, r) for r in records for d in r.facts.delegates}
        is_required = names_delegates(
            sitting.kind.value, dossier.rules
        ) or dossier.clause_requiring("meeting.attendance")
        for unit, (delegates, recorded) in last.items() if is_required else ():
            if delegates.came and (delegates.lacking or delegates.right is False):
                lacking = ", ".join(english(VIET_DELEGATE_KIND[part]) for part in delegates.lacking)
                wrong = f"{unit} sent the wrong delegates{lacking and f' (missing: {lacking})'}"
                yield Finding(
                    code="WRONG_COMPOSITION", clause=recorded.facts.governing_clause(), rule="R-05",
                    says=join_messages(": ",
                    [_meeting_name(sitting, session), both(delegates.words(), wrong)]),
                    unit=unit, positions=(recorded.position,), arose_on=session.facts.held_on,
                )  # fmt: skip
        clause = observer_clause(sitting.kind.value, dossier.rules)
        if records and clause and not any(r.facts.council_observer for r in records):
            yield Finding(
                code="NO_OBSERVER", clause=clause, rule="R-06",
                says=phrase(
                    "{meeting} không ghi thành viên Hội đồng theo dõi cụm, khối dự",
                    meeting=_meeting_name(sitting, session),
                ),
                positions=tuple(r.position for r in records), arose_on=session.facts.held_on,
            )  # fmt: skip


def contents(dossier: Dossier) -> Iterator[Finding]:
    """Required agenda items that a conference has no record of (A.II.3.1.b, .2.b, .3.b)."""
    for sitting, session in _held_sittings(dossier):
        kind = sitting.kind.value
        if kind not in AGENDA_CLAUSES:
            continue
        records = list(dossier.events_of(ContentRecorded, sitting.stream))
        left = missing_agenda_items(
            kind, [item for r in records for item in r.facts.items], dossier.rules
        )
        if not left:
            continue
        yield Finding(
            code="NOT_TREATED", clause=AGENDA_CLAUSES[kind], rule="R-06",
            says=phrase(
                "{meeting} chưa ghi nhận nội dung: {items}",
                meeting=_meeting_name(sitting, session),
                items=join_messages("; ", (phrase(VIET_ITEM[item]) for item in left)),
            ),
            positions=(session.position, *(r.position for r in records)),
            arose_on=session.facts.held_on,
        )  # fmt: skip


def without_session(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on events that cite a meeting no longer recorded as held (A.I.3)."""
    held_streams = {r.stream for r in dossier.events_of(MeetingHeld, "meeting")}
    prefix = Meeting.stream_prefix(dossier.code)
    for recorded in (r for s in _OUTCOMES for r in dossier.events_of(Event, s)):
        kind, *codes = recorded.stream.split("/")
        meeting = recorded.facts.__dict__.get("meeting")
        if not meeting or not meeting.startswith(prefix) or meeting in held_streams:
            continue
        yield Finding(
            code="NO_SESSION", clause=clause_about("cluster.quorum"), rule="R-05",
            says=phrase(
                "Cuộc họp {meeting} không còn được ghi nhận là đã họp, nhưng còn kết quả của nó: "
                "{event}",
                meeting=meeting.split("/")[2], event=quote_event(recorded.facts),
            ),
            unit=codes[1] if kind in {"scorecard", "award"} else None,
            positions=(recorded.position,), arose_on=recorded.on,
        )  # fmt: skip


_OUTCOMES = ("cluster", "year", "scorecard", "award")
"""The streams of the cluster and its members in which events name the meeting they came out of."""


def _held_sittings(dossier: Dossier) -> Iterator[tuple[Sitting, AnyRecorded]]:
    return ((s, s.held_event) for s in dossier.sittings if s.held_event)


def _meeting_name(sitting: Sitting, session: AnyRecorded, *, lower_case: bool = False) -> str:
    name = phrase(
        "{meeting} ngày {day}", meeting=phrase(sitting.kind.viet), day=session.facts.held_on
    )
    return name if lower_case else sentence_cased(name)

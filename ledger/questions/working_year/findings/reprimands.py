"""Findings on reprimands: not deducted, deducted twice, or withdrawn but not refunded.

A reprimand (a "paper") is a document that names units and costs them points. Reprimands are
forwarded in batches. An "application" is the event that deducts the points, and an "answer"
is the event that responds to a withdrawal.

The rules are C.3-2 (R-28). There is no finding if a document was dealt with before the unit
was notified of its result. A finding belongs to the season of the document's date, whatever
batch brought it, or to the batch's season if there is no such season.
"""

from collections.abc import Iterator
from datetime import date
from itertools import pairwise

from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import CouncilScoreDetermined, ReprimandApplied, Scorecard
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.topics import clause_about
from ledger.kernel.values import VIETNAM
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.scoring.reprimand_states import TURNS, ReprimandTold, reprimand_states
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, cure_fields
from ledger.rulebook.tariffs import for_reprimand

_UNAPPLIED = frozenset({"UNAPPLIED", "APPLIED"})
_WITHDRAWN = frozenset({"WITHDRAWN_UNANSWERED", "WITHDRAWN_ANSWERED"})


def papers_of(dossier: Dossier) -> Iterator[ReprimandTold]:
    """Yield the documents of the season that name the cluster's units."""
    members = {m.unit for m in dossier.members}
    # Points may rest on a document whose first batch is void.
    batches = {
        stream: history
        for stream, history in {**dossier.streams, **dossier.with_errors}.items()
        if ReprimandBatch.owns(stream)
    }
    cards = {
        stream: history for stream, history in dossier.streams.items() if Scorecard.owns(stream)
    }
    for paper in reprimand_states(batches, cards, dossier.seasons, members):
        if (paper.belongs_to or paper.season) == dossier.code:
            yield paper


def reprimands(dossier: Dossier) -> Iterator[Finding]:
    """Documents of the season on the cluster's units that are not dealt with, or were too late."""
    histories = (
        history
        for stream, history in dossier.streams.items()
        if stream.startswith((ReprimandBatch.stream_prefix(), Scorecard.stream_prefix()))
    )
    events = {r.position: r for history in histories for r in history}
    twice: dict[tuple[int, ...], Finding] = {}  # two batches may have brought the document
    costs = dossier.rules.windows or dossier.asked("reprimand.batch")
    for paper in papers_of(dossier):
        if paper.state in _UNAPPLIED and (costs or for_reprimand(dossier.rules, paper.kind)):
            yield from _unapplied_findings(paper, events)
        elif paper.state in _WITHDRAWN and paper.withdrawal is not None:
            yield from _withdrawal_findings(paper, events)
        for finding in _twice(paper, events):
            twice.setdefault(finding.positions, finding)
    yield from twice.values()


def resized_applications(dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on reprimand deductions whose amount changed when they were replayed.

    The replay follows a correction of an earlier event; only older ledgers have such cases.
    Correcting the deduction removes the finding. It is cured once the council decides the
    criterion, or the reprimand no longer costs anything. Hearing files do not freeze it.
    """
    for unit in (member.unit for member in dossier.members):
        stream = Scorecard.stream_id(dossier.code, unit)
        for event in dossier.of(ReprimandApplied, stream) if stream in dossier.with_errors else ():
            facts, versions = event.facts, FactVersions(dossier.with_errors[stream]).of(event)
            typed_facts = next(
                (version for version in reversed(versions) if not carried_from(version)), event
            ).facts
            if facts.keeps_figure or typed_facts.size in {None, facts.size}:
                continue
            # The last replayed copy that changed the amount to the present one.
            *_, copy = (new for old, new in pairwise(versions) if old.facts.size != facts.size)
            end_positions = {
                paper.ended
                for paper in papers_of(dossier)
                if (paper.unit, paper.document) == (unit, facts.document)
            }
            cures = (
                later
                for later in dossier.streams[stream]
                if later.order > event.order
                and (
                    later.position in end_positions
                    or _council_decides(later, facts.criterion, after=copy)
                )
            )
            yield Finding(
                code="REPRIMAND_RESIZED", clause=clause_about("reprimand.batch"), rule="R-28",
                says=phrase(
                    "{document} được ghi là trừ {typed} điểm của {unit}, nhưng sau khi sửa một "
                    "việc trước đó thì trừ {size} điểm. Hãy «Sửa sai» lần áp dụng này (sự kiện số "
                    "{event}) và ghi số điểm trừ đúng",
                    document=facts.document.printed, typed=typed_facts.size, unit=unit,
                    size=facts.size, event=event.position,
                ),
                unit=unit, positions=(event.position,),
                arose_on=min(copy.recorded_at.astimezone(VIETNAM).date(), dossier.on),
                **cure_fields(cures),
            )  # fmt: skip


def _council_decides(event: AnyRecorded, criterion: str, *, after: AnyRecorded) -> bool:
    """Return whether the council sets a criterion in `event`, first recorded after `after`."""
    return (
        isinstance(event.facts, CouncilScoreDetermined)
        and event.first_recorded_at > after.recorded_at
        and any(line.criterion == criterion for line in event.facts.lines)
    )


def _twice(paper: ReprimandTold, events: dict[int, AnyRecorded]) -> Iterator[Finding]:
    for repeat in paper.repeated:
        yield Finding(
            code="REPRIMAND_TWICE", clause=clause_about("reprimand.batch"), rule="R-28",
            says=phrase(
                "{unit} bị trừ điểm thêm lần nữa theo {document}; văn bản này đã trừ điểm ngày "
                "{day}",
                unit=paper.unit, document=paper.document.printed, day=_day(events, repeat.earlier),
            ),
            unit=paper.unit, positions=(repeat.earlier, repeat.position),
            arose_on=_day(events, repeat.position),
            **cure_fields([events[repeat.given_back]] if repeat.given_back else []),
        )  # fmt: skip


def _unapplied_findings(paper: ReprimandTold, events: dict[int, AnyRecorded]) -> Iterator[Finding]:
    application = events.get(paper.application.position) if paper.application else None
    if application is not None and not (paper.notified or paper.idle or paper.unpaid):
        return
    says, since = phrase("chưa được áp dụng vào điểm{turn}", turn=_turn(paper)), None
    if paper.idle and application:
        since = events.get(paper.ended or 0, application)
        says = phrase("đã áp dụng mà không trừ điểm nào, không nêu lý do; hãy sửa lần áp dụng đó")
        if paper.ended:
            says = phrase(
                "hết bị trừ điểm sau khi một việc bị bỏ; hãy xem lại sự kiện số {event}",
                event=paper.ended,
            )
    elif paper.unpaid and application:
        since = application
        says = phrase(
            "còn {points} điểm chưa trừ vì khi đó tiêu chí hết mức; hãy áp dụng tiếp",
            points=paper.unpaid,
        )
    elif paper.ended and not application:
        since = events.get(paper.ended)
        says = phrase(
            "hết bị trừ điểm do một lần nâng điểm không dẫn văn bản này{turn}", turn=_turn(paper)
        )
    says = phrase(
        "{document} nêu {unit} {says}", document=paper.document.printed, unit=paper.unit, says=says
    )
    doubt = paper.doubt and both(
        paper.doubt,
        f"; the unit deducted {paper.self_deducted:.2f} points itself, perhaps for this document",
    )
    yield Finding(
        code="UNAPPLIED_REPRIMAND", clause=clause_about("reprimand.batch"), rule="R-28",
        says=says, detail=doubt,
        unit=paper.unit, positions=(paper.forwarded, *([since.position] if since else ())),
        arose_on=since.on if since else paper.sent_on or _day(events, paper.forwarded),
        **cure_fields([application] if application and not since else []),
    )  # fmt: skip


def _withdrawal_findings(paper: ReprimandTold, events: dict[int, AnyRecorded]) -> Iterator[Finding]:
    withdrawal = paper.withdrawal or 0
    answer = events.get(paper.answer) if paper.answer else None
    arose = _day(events, withdrawal)
    if answer is not None and answer.on <= arose:
        return
    yield Finding(
        code="WITHDRAWAL_UNANSWERED", clause=clause_about("reprimand.batch"), rule="R-28",
        says=phrase(
            "{document} đã thu hồi mà điểm của {unit} chưa được trả lại{turn}",
            document=paper.document.printed, unit=paper.unit, turn=_turn(paper),
        ),
        unit=paper.unit, positions=(paper.forwarded, withdrawal), arose_on=arose,
        **cure_fields([answer] if answer else []),
    )  # fmt: skip


def _turn(paper: ReprimandTold) -> str:
    """Return a clause that says who must act next on a reprimand; empty if nobody."""
    if not paper.turn:
        return ""
    party = "council" if paper.turn == "COUNCIL" else "head unit"
    return both(f"; đến lượt {TURNS[paper.turn]}", f"; it is the {party}'s turn")


def _day(events: dict[int, AnyRecorded], position: int) -> date:
    return events[position].on if position in events else date.min

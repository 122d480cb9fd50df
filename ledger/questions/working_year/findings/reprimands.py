"""Findings on reprimands: not deducted, deducted twice, or withdrawn but not refunded.

A reprimand (a "paper") is a document that names units and costs them points. Reprimands are
forwarded in batches. An "application" is the event that deducts the points, and an "answer"
is the event that responds to a withdrawal.

The rules are C.3-2 (R-28). A document counts as applied in time if it was deducted in full before
the unit's result was notified. A finding belongs to the season of the document's date, whatever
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
from ledger.projections.day_order import is_before
from ledger.projections.versions import FactVersions, carried_from
from ledger.questions.scoring.reprimand_states import TURNS, ReprimandTold, reprimand_states
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, cure_fields
from ledger.rulebook.tariffs import reprimand_tariff

_UNAPPLIED = frozenset({"UNAPPLIED", "APPLIED"})
_WITHDRAWN = frozenset({"WITHDRAWN_UNANSWERED", "WITHDRAWN_ANSWERED"})


def reprimands_of_members(dossier: Dossier) -> Iterator[ReprimandTold]:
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
    """Yield the findings on the reprimands of the cluster's units in the season."""
    histories = (
        history
        for stream, history in dossier.streams.items()
        if stream.startswith((ReprimandBatch.stream_prefix(), Scorecard.stream_prefix()))
    )
    events = {r.position: r for history in histories for r in history}
    twice: dict[tuple[int, ...], Finding] = {}  # two batches may have brought the document
    # Unless the regulation has reprimands forwarded, only those with a tariff must be deducted.
    costs = dossier.rules.windows or dossier.clause_requiring("reprimand.batch")
    for paper in reprimands_of_members(dossier):
        if paper.state in _UNAPPLIED and (costs or reprimand_tariff(dossier.rules, paper.kind)):
            yield from _unapplied_findings(paper, events)
        elif paper.state in _WITHDRAWN and paper.withdrawal is not None:
            yield from _withdrawal_findings(paper, events)
        for finding in _double_deductions(paper, events):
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
        if stream not in dossier.with_errors:  # nothing was voided, so nothing was replayed
            continue
        for event in dossier.events_of(ReprimandApplied, stream):
            facts = event.facts
            versions = FactVersions(dossier.with_errors[stream]).versions_up_to(event)
            # The versions that a person entered, as opposed to replayed copies; the latest first.
            typed_versions = (each for each in reversed(versions) if not carried_from(each))
            typed_facts = next(typed_versions, event).facts
            if facts.states_resulting_points:  # it sets the points, rather than deducts an amount
                continue
            if typed_facts.intended_deduction in {None, facts.intended_deduction}:
                continue
            # The last replayed copy that changed the amount to the present one.
            *_, copy = (
                new
                for old, new in pairwise(versions)
                if old.facts.intended_deduction != facts.intended_deduction
            )
            end_positions = {
                paper.ended
                for paper in reprimands_of_members(dossier)
                if (paper.unit, paper.document) == (unit, facts.document)
            }
            cures = (
                later
                for later in dossier.streams[stream]
                if is_before(event, later)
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
                    document=facts.document.printed, typed=typed_facts.intended_deduction,
                    unit=unit, size=facts.intended_deduction, event=event.position,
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


def _double_deductions(paper: ReprimandTold, events: dict[int, AnyRecorded]) -> Iterator[Finding]:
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
    """Yield a finding if a reprimand is not fully deducted, or only after the result's notice."""
    application = events.get(paper.application.position) if paper.application else None
    if application is not None and not (paper.notified or paper.idle or paper.unpaid):
        return  # it was deducted in full, before the unit was notified of its result
    says, since = _why_not_deducted(paper, application, events)
    says = phrase(
        "{document} nêu {unit} {says}", document=paper.document.printed, unit=paper.unit, says=says
    )
    doubt = paper.double_deduction_warning and both(
        paper.double_deduction_warning,
        f"; the unit deducted {paper.self_deducted:.2f} points itself, perhaps for this document",
    )
    yield Finding(
        code="UNAPPLIED_REPRIMAND", clause=clause_about("reprimand.batch"), rule="R-28",
        says=says, detail=doubt,
        unit=paper.unit, positions=(paper.forwarded, *([since.position] if since else ())),
        arose_on=since.on if since else paper.sent_on or _day(events, paper.forwarded),
        **cure_fields([application] if application and not since else []),
    )  # fmt: skip


def _why_not_deducted(
    paper: ReprimandTold, application: AnyRecorded | None, events: dict[int, AnyRecorded]
) -> tuple[str, AnyRecorded | None]:
    """Return what is wrong, and since which event; None if ever since the reprimand was sent.

    `paper.ended` is the position of the event since which the reprimand costs nothing.
    """
    if application and paper.idle:  # applied, but it costs nothing and no reason is stated
        if not paper.ended:
            says = phrase(
                "đã áp dụng mà không trừ điểm nào, không nêu lý do; hãy sửa lần áp dụng đó"
            )
            return says, application
        says = phrase(  # "no longer deducted since an event was voided; review that"
            "hết bị trừ điểm sau khi một việc bị bỏ; hãy xem lại sự kiện số {event}",
            event=paper.ended,
        )
        return says, events.get(paper.ended, application)
    if application and paper.unpaid:  # points that the criterion's minimum stopped, but fit now
        says = phrase(
            "còn {points} điểm chưa trừ vì khi đó tiêu chí hết mức; hãy áp dụng tiếp",
            points=paper.unpaid,
        )
        return says, application
    if not application and paper.ended:  # undone by a raise that does not cite the reprimand
        says = phrase(
            "hết bị trừ điểm do một lần nâng điểm không dẫn văn bản này{turn}",
            turn=_describe_turn(paper),
        )
        return says, events.get(paper.ended)
    says = phrase("chưa được áp dụng vào điểm{turn}", turn=_describe_turn(paper))  # not applied yet
    return says, None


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
            document=paper.document.printed, unit=paper.unit, turn=_describe_turn(paper),
        ),
        unit=paper.unit, positions=(paper.forwarded, withdrawal), arose_on=arose,
        **cure_fields([answer] if answer else []),
    )  # fmt: skip


def _describe_turn(paper: ReprimandTold) -> str:
    """Return a clause that says who must act next on a reprimand; empty if nobody."""
    if not paper.turn:
        return ""
    party = "council" if paper.turn == "COUNCIL" else "head unit"
    return both(f"; đến lượt {TURNS[paper.turn]}", f"; it is the {party}'s turn")


def _day(events: dict[int, AnyRecorded], position: int) -> date:
    return events[position].on if position in events else date.min

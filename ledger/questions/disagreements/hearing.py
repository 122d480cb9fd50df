"""Builds a disagreement's hearing file from events, both to freeze it and to verify it later.

The file is the evidence that the council sees. It is frozen (sealed) with its SHA-256 when
the cluster escalates the disagreement (the «report»). It depends only on the streams that
concern the «matter» (what is disputed), so it can be rebuilt from the journal up to the
position before the report, and the hashes compared.

The file also holds findings on procedure from the cluster's year, as of the position and
day that they name. `READING` is the version of the rules that compute those findings; a
file stores it as `reading`. Classes named `…Heard` are the parts of the file.
"""

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from datetime import date
from hashlib import sha256
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardReviewClosed, AwardReviewFlagged
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import (
    CardHeard,
    DisagreementRaised,
    Dispute,
    DisputeMatter,
    EvidenceHeard,
    FindingHeard,
    HearingFile,
    HearingFileFrozen,
    LineHeard,
    OpenHeard,
    OpinionReserved,
    PositionStated,
    ProcedureHeard,
    SessionHeard,
    SideHeard,
    StepHeard,
)
from ledger.aggregates.dispute.hearing import AttributionHeard
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.objection import Objections, is_covered_by_objection
from ledger.aggregates.scorecard import (
    LOCKED_STAGES,
    CardStage,
    CriterionAdjusted,
    CriterionScored,
    ExplanationGiven,
    ExplanationRequested,
    Layer,
    RecomputationFlagged,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import movements
from ledger.aggregates.scorecard.stages import OPEN_FOR_UNIT
from ledger.journal.journal import Cut
from ledger.journal.mapper import canonical
from ledger.kernel import patterns as re
from ledger.kernel.events import AnyRecorded, Event, Histories, Recorded, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.projections.cluster_result import EventSource
from ledger.projections.versions import carried_from
from ledger.questions.answer import documents_of
from ledger.questions.disagreements.ending import PROCEDURAL_EVENTS
from ledger.questions.working_year.dossier import dossier, regulations_in
from ledger.questions.working_year.findings.year import READING, findings_to_seal
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of

ReadHistories = Callable[[Sequence[str]], Histories]
ReaderAt = Callable[[Cut], EventSource]
"""Returns a reader of the journal as of a point in time."""

_OLD_BODY_NAMES = re.compile("(UBND|Hội đồng TĐKT) quận")


class PreparedHearing(NamedTuple):
    """A hearing file, its SHA-256, and the version of every stream it was computed from."""

    file: HearingFile
    sha256: str
    versions: Mapping[str, int]


def prepare_hearing(
    stream: str,
    read_histories: ReadHistories,
    procedure: ProcedureHeard | None = None,
    *,
    all_rounds: bool = True,
    with_parts: bool = True,
) -> PreparedHearing | None:
    """Compute a hearing file from `read_histories`; return None if nothing is in dispute.

    `read_histories` returns the histories of streams, as `Journal.histories` does; `procedure`
    becomes a part of the file as it is given. Earlier releases sealed files without `all_rounds`,
    and without the steps on the parts of a disputed group (`with_parts`).
    """
    histories = dict(read_histories([stream]))
    matter = Dispute.folded(stream, histories[stream]).matter
    if matter is None:
        return None
    card, award = _card_and_award_streams(stream, matter)
    histories.update(read_histories([card, award]))
    histories.update(read_histories(_sessions(histories[stream], histories[card], matter)))
    scorecard = Scorecard.folded(card, histories[card])
    parts = _parts_of(matter.criterion, scorecard, read_histories) if with_parts else set()
    file = _file(stream, matter, histories, parts, all_rounds=all_rounds)
    events = {r.position: r for h in histories.values() for r in h}
    # `r.whose` would name a deputy acting for its head; sealed files have the head's objections.
    bodies = {*matter.parties, *(r.on_behalf_of or r.by.body for r in events.values())}
    objection_histories = read_histories([*map(Objections.stream_id, sorted(bodies))])
    histories.update(objection_histories)
    objections = [r for history in objection_histories.values() for r in standing(history)]
    attributions = (*_attributions(file, events, objections),) or None
    file = file.model_copy(update={"procedure": procedure, "attributions": attributions})
    return PreparedHearing(
        file, hearing_file_digest(file), {s: len(h) for s, h in histories.items()}
    )


def procedure_findings(
    stream: str, readings: ReaderAt, cluster: str, position: int, on: date
) -> ProcedureHeard | None:
    """Return the findings on procedure that concern a disagreement, as of a position and a day.

    Returns None if the disagreement or the cluster's year did not exist by then. That can
    happen because an escalation may be dated earlier than the events it is about.
    """
    season = stream.split("/")[1]
    try:
        regulations = regulations_in(readings(Cut(position)))
        year = dossier(readings(Cut(position, on)), season, cluster, on, regulations=regulations)
    except Unknown:
        return None
    matter = Dispute.folded(stream, year.streams.get(stream, ())).matter
    if matter is None:
        return None
    streams = (stream, *_card_and_award_streams(stream, matter))
    on_dispute, on_card, on_award = (year.streams.get(key, ()) for key in streams)
    on_meetings = [
        event
        for key in _sessions(on_dispute, on_card, matter)
        for event in year.streams.get(key, ())
    ]
    positions = {event.position for event in (*on_dispute, *on_card, *on_award, *on_meetings)}
    findings = []
    for finding in findings_to_seal(year):
        if finding.unit in matter.parties or positions & {*finding.positions}:
            fields = {name: getattr(finding, name) for name in FindingHeard.model_fields}
            findings.append(FindingHeard.model_validate(fields | {"rule": finding.rule or None}))
    return ProcedureHeard(
        cluster=cluster, at=position, on=on, reading=READING, findings=tuple(findings)
    )


def as_frozen(recorded: Recorded[HearingFileFrozen]) -> HearingFileFrozen:
    """Return the event's data, pointing to the escalation's position before any correction."""
    if recorded.corrects is None:
        return recorded.facts
    return recorded.facts.model_copy(update={"escalated": recorded.stands_at - 1})


def reproduce_hearing(
    stream: str, frozen: HearingFileFrozen, readings: ReaderAt
) -> PreparedHearing | None:
    """Rebuild a frozen hearing file from the journal; return None if that is impossible.

    Findings computed under another `READING` are copied from the frozen file rather than
    recomputed, so only the file's SHA-256 vouches for them.
    """
    part = frozen.file.procedure
    if part is not None and part.at >= frozen.escalated:
        return None  # nothing of a file may be known from after its report
    if part is not None and part.reading == READING:
        procedure = procedure_findings(stream, readings, part.cluster, part.at, part.on)
        part = procedure and _with_frozen_flags(_with_frozen_names(procedure, part), part)
    read_histories = readings(Cut(frozen.escalated - 1)).histories
    all_rounds = bool(frozen.file.all_rounds)
    with_parts = any(step.criterion for step in frozen.file.steps)
    rebuilt_file = prepare_hearing(
        stream, read_histories, part, all_rounds=all_rounds, with_parts=with_parts
    )
    if rebuilt_file and frozen.file.attributions is None:  # earlier versions sealed none
        file = rebuilt_file.file.model_copy(update={"attributions": None})
        rebuilt_file = rebuilt_file._replace(file=file, sha256=hearing_file_digest(file))
    return rebuilt_file and _with_frozen_stage(rebuilt_file, frozen.file.card)


def _with_frozen_names(procedure: ProcedureHeard, frozen: ProcedureHeard) -> ProcedureHeard:
    """Return `procedure` with the frozen wording of findings that differ only by «quận».

    Files that earlier versions froze say «UBND quận» and «Hội đồng TĐKT quận» where findings
    now have the shorter names. Their hashes must still match.
    """
    old_texts = {
        _OLD_BODY_NAMES.sub(r"\1", finding.says): finding.says for finding in frozen.findings
    }
    findings = (
        finding.model_copy(
            update={"says": old_texts.get(_OLD_BODY_NAMES.sub(r"\1", finding.says), finding.says)}
        )
        for finding in procedure.findings
    )
    return procedure.model_copy(update={"findings": tuple(findings)})


def _with_frozen_flags(procedure: ProcedureHeard, frozen: ProcedureHeard) -> ProcedureHeard:
    """Return `procedure` with the closing date and event of award flags as they were frozen.

    Earlier versions never marked these findings as closed, and their hashes must still match.
    """
    flags = {
        finding.positions: finding
        for finding in frozen.findings
        if finding.code == "MOVED_AFTER_AWARD"
    }
    findings = (
        finding.model_copy(update={"cured_on": flag.cured_on, "cured_by": flag.cured_by})
        if finding.cured_by and (flag := flags.get(finding.positions))
        else finding
        for finding in procedure.findings
    )
    return procedure.model_copy(update={"findings": tuple(findings)})


def _with_frozen_stage(rebuilt_file: PreparedHearing, frozen: CardHeard | None) -> PreparedHearing:
    """Return the rebuilt file with the scorecard's stage VERIFIED if it was frozen that way.

    Earlier versions used that stage for an agreed scorecard on which the council had only set
    some points. Their hashes must still match.
    """
    card = rebuilt_file.file.card
    if not (card and frozen) or (card.stage, frozen.stage) != ("AGREED", "VERIFIED"):
        return rebuilt_file
    if all(line.council is None for line in card.lines):
        return rebuilt_file
    file = rebuilt_file.file.model_copy(
        update={"card": card.model_copy(update={"stage": frozen.stage})}
    )
    return rebuilt_file._replace(file=file, sha256=hearing_file_digest(file))


def hearing_file_digest(file: HearingFile) -> str:
    """Return the SHA-256 of a file's canonical JSON, in hexadecimal."""
    return sha256(canonical(file.model_dump(mode="json", exclude_none=True))).hexdigest()


def _card_and_award_streams(stream: str, matter: DisputeMatter) -> tuple[str, str]:
    season, unit = stream.split("/")[1], matter.unit or matter.raised_by
    return Scorecard.stream_id(season, unit), Award.stream_id(season, unit)


def _sessions(
    dispute: Sequence[AnyRecorded], card: Sequence[AnyRecorded], matter: DisputeMatter
) -> list[str]:
    """Return the streams of the meetings at which the matter stayed unsettled.

    Either a party named the meeting, or the scorecard's agreement there left the criterion open.
    """
    meetings = [
        event.facts.meeting
        for event in standing(dispute)
        if isinstance(event.facts, DisagreementRaised | OpinionReserved)
    ]
    meetings += [
        event.facts.meeting
        for event in standing(card)
        if isinstance(event.facts, ScoresAgreed) and matter.criterion in event.facts.unsettled
    ]
    return list(dict.fromkeys(m for m in meetings if m))


def _parts_of(code: str | None, card: Scorecard, read_histories: ReadHistories) -> set[str]:
    """Return the criteria and subgroups within the group or total `code`; empty for a criterion."""
    if not (code and card.leaves) or code in card.leaves:
        return set()
    if code == TOTAL_LINE:
        return {*card.leaves, *card.groups}
    table = CriteriaSet.folded(card.criteria, read_histories([card.criteria])[card.criteria])
    is_issued = card.criteria_version in table.sets
    criteria = {*table.codes_below(code, card.criteria_version)} if is_issued else set()
    groups = {group for group, below in card.groups.items() if criteria >= {*below}}
    return (criteria | groups) - {TOTAL_LINE}


def _file(
    stream: str, matter: DisputeMatter, histories: Histories, parts: set[str], *, all_rounds: bool
) -> HearingFile:
    """Assemble the hearing file, still without findings on procedure and attributions."""
    dispute = [
        event
        for event in standing(histories[stream])
        if all_rounds or type(event.facts) not in PROCEDURAL_EVENTS
    ]
    state = Dispute.folded(stream, histories[stream])
    card, award = _card_and_award_streams(stream, matter)
    on_card = standing(histories[card])
    raising = next(
        (event for event in dispute if isinstance(event.facts, DisagreementRaised)), None
    )
    return HearingFile(
        round=state.round,
        raised=raising.position if raising else None,
        disputed=raising.facts.disputed if raising else None,
        figure=state.figure,
        claimed=state.claimed,
        card=_card(Scorecard.folded(card, histories[card])),
        steps=tuple(_steps(card, on_card, matter.criterion, parts)),
        evidence=tuple(_evidence([*on_card, *dispute], matter.criterion)),
        sides=tuple(_sides(dispute)),
        sessions=tuple(
            _session(event)
            for meeting in _sessions(histories[stream], histories[card], matter)
            for event in standing(histories[meeting])
            if isinstance(event.facts, MeetingHeld)
        ),
        open=tuple(_open_matters(card, on_card, standing(histories[award]), matter.criterion)),
        all_rounds=any(type(event.facts) in PROCEDURAL_EVENTS for event in dispute) or None,
    )


def _card(card: Scorecard) -> CardHeard | None:
    """Return a scorecard's points by criterion and scoring layer; None if it has no events."""
    if not card.version:
        return None
    layers_by_field = {
        "own" if layer is Layer.SELF else layer.value.lower(): layer
        for layer in _layers_reached(card)
    }
    by_layer = {field: card.figures(layer) for field, layer in layers_by_field.items()}
    totals = {}
    for field, layer in layers_by_field.items():
        totals[field], _ = card.total_and_missing(layer)
    maxima = {criterion: leaf.max for criterion, leaf in card.leaves.items()}
    # Points stated for a group beyond its criteria are shown as a line of their own, its "rest".
    for line in map(rest_of, card.groups):
        if any(points.get(line) for points in by_layer.values()):
            maxima[line] = NOTHING
    return CardHeard(
        stream=card.stream,
        version=card.version,
        stage=card.stage.value,
        criteria=card.criteria or None,
        criteria_version=card.criteria_version or None,
        lines=tuple(
            LineHeard(
                criterion=criterion,
                max=maximum,
                **{field: points.get(criterion) for field, points in by_layer.items()},
            )
            for criterion, maximum in maxima.items()
        ),
        **totals,
    )


def _layers_reached(card: Scorecard) -> list[Layer]:
    """Return the scoring layers (self, review, agreed, council) that a scorecard has reached."""
    stage = card.closed_from or card.stage
    layers = [Layer.SELF]
    if stage not in OPEN_FOR_UNIT:
        layers.append(Layer.REVIEW)
    if stage in LOCKED_STAGES:
        layers.append(Layer.AGREED)
    if stage is CardStage.VERIFIED or card.determined:
        layers.append(Layer.COUNCIL)
    return layers


def _steps(
    stream: str, card: Sequence[AnyRecorded], criterion: str | None, parts: Container[str]
) -> Iterator[StepHeard]:
    """Yield in order each event that set the disputed points, or changed one of their `parts`."""
    for recorded, moves in movements(stream, card):
        for move in moves:
            is_disputed = move.criterion == criterion
            if is_disputed or (move.criterion in parts and move.before not in {None, move.after}):
                yield StepHeard(
                    position=recorded.position,
                    layer=move.layer,
                    before=move.before,
                    after=move.after,
                    body=recorded.author.body,
                    role=recorded.author.role.value,
                    conflict=getattr(recorded.facts, "conflict", None),
                    criterion=None if is_disputed else move.criterion,
                )


def _evidence(events: Sequence[AnyRecorded], criterion: str | None) -> Iterator[EvidenceHeard]:
    for event in events:
        for nth, paper in enumerate(evidence_documents(event.facts, criterion), start=1):
            yield EvidenceHeard(position=event.position, nth=nth, file=paper.file or paper.sha256)


def evidence_documents(facts: object, criterion: str | None) -> tuple[DocumentRef, ...]:
    """Return the documents that an event cites as evidence on `criterion` or for a party."""
    match facts:
        case SelfScoreSubmitted(lines=lines):
            return tuple(d for ln in lines if ln.criterion == criterion for d in ln.evidence)
        case CriterionScored() | CriterionAdjusted() | ExplanationGiven() as e:
            return e.documents if e.criterion == criterion else ()
        case ReprimandApplied() | ReprimandReversed() as e:
            return (e.document,) if e.criterion == criterion else ()
        case DisagreementRaised(documents=shown) | PositionStated(documents=shown):
            return shown
        case Event() if type(facts) in PROCEDURAL_EVENTS:
            return documents_of(facts)
        case _:
            return ()


def _sides(dispute: Sequence[AnyRecorded]) -> Iterator[SideHeard]:
    """Yield each statement or procedural step of a disagreement, with the party that made it."""
    for event in dispute:
        match event.facts:
            case DisagreementRaised(matter=matter):
                side = matter.raised_by
            case PositionStated(stated_by=side) | OpinionReserved(unit=side):
                pass
            case _ if type(event.facts) in PROCEDURAL_EVENTS and event.whose:
                side = event.whose
            case _:
                continue
        yield SideHeard(
            position=event.position, topic=event.topic, side=side, commitment=event.commitment
        )


def _attributions(
    file: HearingFile, events: Mapping[int, AnyRecorded], objections: Sequence[AnyRecorded]
) -> Iterator[AttributionHeard]:
    """Yield who entered each event that was entered for another, corrected or objected to."""

    def is_against(objection: AnyRecorded, event: AnyRecorded) -> bool:
        entry, body = objection.facts.entry, objection.by.body
        if entry in events:
            return is_covered_by_objection(event, events[entry], body)
        # The file lacks the event objected to, so check whether the same command recorded both.
        command_start = event.act_from or event.position
        return command_start <= entry <= event.position and event.entered_for in {body, None}

    for event in (events[position] for position in sorted(file.positions)):
        replaced_positions = event.corrects.replaced if event.corrects else ()
        originals = (events[position] for position in replaced_positions if position in events)
        entries = [copy for copy in (*originals, event) if not carried_from(copy)]
        against = sorted(
            {o.position for o in objections for copy in entries if is_against(o, copy)}
        )
        is_corrected = any(copy.corrects and not copy.makes_room for copy in entries)
        if event.on_behalf_of or is_corrected or against:
            yield AttributionHeard(
                position=event.position, body=event.by.body, on_behalf_of=event.on_behalf_of,
                corrected=is_corrected, objections=(*against,),
            )  # fmt: skip


def _session(event: AnyRecorded) -> SessionHeard:
    facts: MeetingHeld = event.facts
    return SessionHeard(
        stream=event.stream,
        position=event.position,
        held_on=facts.held_on,
        members=facts.members,
        present=facts.present,
        absent_in_writing=facts.absent_in_writing,
        quorate=facts.quorate,
        assumed=("present", "quorate") if facts.is_attendance_assumed else None,
    )


def _open_matters(
    stream: str,
    card: Sequence[AnyRecorded],
    award: Sequence[AnyRecorded],
    criterion: str | None,
) -> Iterator[OpenHeard]:
    """Yield the open explanation requests and flags on the criterion, and open award reviews."""
    for position, asked_line in Scorecard.folded(stream, card).open_requests.items():
        if asked_line == criterion:
            yield OpenHeard(position=position, topic=ExplanationRequested.topic)
    if flag := _pending_recomputation(stream, card, criterion):
        yield OpenHeard(position=flag.position, topic=flag.topic)
    reviews = (
        event
        for event in award
        if isinstance(event.facts, AwardReviewClosed) and not event.facts.complaint
    )
    closed_at = {event.facts.level: event.position for event in reviews}
    for event in award:
        facts = event.facts
        if isinstance(facts, AwardReviewFlagged) and event.position > closed_at.get(facts.level, 0):
            yield OpenHeard(position=event.position, topic=event.topic)


def _pending_recomputation(
    stream: str, card: Sequence[AnyRecorded], criterion: str | None
) -> AnyRecorded | None:
    """Return the unresolved flag that a locked criterion's formula now gives other points."""
    flags = [
        event
        for event in card
        if isinstance(event.facts, RecomputationFlagged) and event.facts.criterion == criterion
    ]
    if not flags or flags[-1].facts.computed.points == flags[-1].facts.standing:
        return None
    return flags[-1] if criterion in Scorecard.folded(stream, card).due else None

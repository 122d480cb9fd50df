"""The hearing file of a disagreement, computed from the events, to freeze it and to verify it.

It depends only on the streams that concern the matter. So a frozen file can be computed again from
the journal up to the position before the report, and compared by its SHA-256. Its findings on
procedure are those of the cluster's year, up to the position and day that they name.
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
from ledger.aggregates.objection import Objections, is_objected_with
from ledger.aggregates.scorecard import (
    LOCKED,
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
from ledger.projections.versions import carried_from
from ledger.questions.answer import documents_of
from ledger.questions.disagreements.ending import COURSE
from ledger.questions.working_year.dossier import DossierSources, dossier, regulations_in
from ledger.questions.working_year.findings.year import READING, findings_to_seal
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of

Read = Callable[[Sequence[str]], Histories]
Readings = Callable[[Cut], DossierSources]
"""Where the journal is read up to a cut."""

_DISTRICTS = re.compile("(UBND|Hội đồng TĐKT) quận")


class Prepared(NamedTuple):
    """A hearing file, its SHA-256, and the version of every stream it was computed from."""

    file: HearingFile
    sha256: str
    versions: Mapping[str, int]


def prepared(
    stream: str,
    read: Read,
    procedure: ProcedureHeard | None = None,
    *,
    all_rounds: bool = True,
    with_parts: bool = True,
) -> Prepared | None:
    """Return the hearing file as it stands where `read` looks; None when nothing is in dispute.

    `read` returns the histories of streams, as `Journal.histories` does; `procedure` becomes a part
    of the file as it is given. Earlier releases sealed files without `all_rounds`, and without the
    steps on the parts of a disputed group (`with_parts`).
    """
    histories = dict(read([stream]))
    matter = Dispute.folded(stream, histories[stream]).matter
    if matter is None:
        return None
    card, award = _about(stream, matter)
    histories.update(read([card, award]))
    histories.update(read(_sessions(histories[stream], histories[card], matter)))
    scorecard = Scorecard.folded(card, histories[card])
    parts = _parts_of(matter.criterion, scorecard, read) if with_parts else set()
    file = _file(stream, matter, histories, parts, all_rounds=all_rounds)
    events = {r.position: r for h in histories.values() for r in h}
    # Not `whose`: sealed files have the objections of a head for whom its deputy acted.
    bodies = {*matter.parties, *(r.on_behalf_of or r.by.body for r in events.values())}
    histories.update(objected := read([*map(Objections.stream_id, sorted(bodies))]))
    objections = [r for history in objected.values() for r in standing(history)]
    attributions = (*_attributions(file, events, objections),) or None
    file = file.model_copy(update={"procedure": procedure, "attributions": attributions})
    return Prepared(file, digest(file), {s: len(h) for s, h in histories.items()})


def procedure_heard(
    stream: str, readings: Readings, cluster: str, at: int, on: date
) -> ProcedureHeard | None:
    """Return the findings that concern a disagreement, as of a position and a day.

    None where nothing was in dispute, or there was no such year of the cluster, by then: a report
    may bear an earlier day than what it is about.
    """
    season = stream.split("/")[1]
    try:
        known = regulations_in(readings(Cut(at)))
        of = dossier(readings(Cut(at, on)), season, cluster, on, regulations=known)
    except Unknown:
        return None
    matter = Dispute.folded(stream, of.streams.get(stream, ())).matter
    if matter is None:
        return None
    about = (stream, *_about(stream, matter))
    on_it, on_card, on_award = (of.streams.get(s, ()) for s in about)
    met = [r for s in _sessions(on_it, on_card, matter) for r in of.streams.get(s, ())]
    positions = {r.position for r in (*on_it, *on_card, *on_award, *met)}
    findings = []
    for finding in findings_to_seal(of):
        if finding.unit in matter.parties or positions & {*finding.positions}:
            fields = {name: getattr(finding, name) for name in FindingHeard.model_fields}
            findings.append(FindingHeard.model_validate(fields | {"rule": finding.rule or None}))
    return ProcedureHeard(cluster=cluster, at=at, on=on, reading=READING, findings=tuple(findings))


def as_frozen(recorded: Recorded[HearingFileFrozen]) -> HearingFileFrozen:
    """Return a frozen file with the position that its report had before any correction."""
    if recorded.corrects is None:
        return recorded.facts
    return recorded.facts.model_copy(update={"escalated": recorded.stands_at - 1})


def reproduced(stream: str, frozen: HearingFileFrozen, readings: Readings) -> Prepared | None:
    """Return a frozen file as computed again from the journal; None if that is impossible.

    Findings that were worked out by another reading than today's are not computed again: they
    stand as they were frozen, and only the file's SHA-256 speaks for them.
    """
    part = frozen.file.procedure
    if part is not None and part.at >= frozen.escalated:
        return None  # nothing of a file may be known from after its report
    if part is not None and part.reading == READING:
        found = procedure_heard(stream, readings, part.cluster, part.at, part.on)
        part = found and _with_frozen_flags(_with_frozen_names(found, part), part)
    read = readings(Cut(frozen.escalated - 1)).histories
    all_rounds = bool(frozen.file.all_rounds)
    with_parts = any(step.criterion for step in frozen.file.steps)
    again = prepared(stream, read, part, all_rounds=all_rounds, with_parts=with_parts)
    if again and frozen.file.attributions is None:  # earlier versions sealed none
        file = again.file.model_copy(update={"attributions": None})
        again = again._replace(file=file, sha256=digest(file))
    return again and _with_frozen_stage(again, frozen.file.card)


def _with_frozen_names(again: ProcedureHeard, frozen: ProcedureHeard) -> ProcedureHeard:
    """Accept «UBND quận» and «Hội đồng TĐKT quận» where a finding has the shorter names.

    Files that earlier versions froze call the two bodies so.
    """
    as_frozen = {_DISTRICTS.sub(r"\1", one.says): one.says for one in frozen.findings}
    named = (
        one.model_copy(update={"says": as_frozen.get(_DISTRICTS.sub(r"\1", one.says), one.says)})
        for one in again.findings
    )
    return again.model_copy(update={"findings": tuple(named)})


def _with_frozen_flags(again: ProcedureHeard, frozen: ProcedureHeard) -> ProcedureHeard:
    """Accept a flag on an award as not yet closed: earlier versions closed none."""
    flags = {one.positions: one for one in frozen.findings if one.code == "MOVED_AFTER_AWARD"}
    kept = (
        one.model_copy(update={"cured_on": was.cured_on, "cured_by": was.cured_by})
        if one.cured_by and (was := flags.get(one.positions))
        else one
        for one in again.findings
    )
    return again.model_copy(update={"findings": tuple(kept)})


def _with_frozen_stage(again: Prepared, frozen: CardHeard | None) -> Prepared:
    """Accept the stage VERIFIED for a card on which the council had only determined lines.

    Files that earlier versions froze call such a card so.
    """
    card = again.file.card
    if not (card and frozen) or (card.stage, frozen.stage) != ("AGREED", "VERIFIED"):
        return again
    if all(line.council is None for line in card.lines):
        return again
    file = again.file.model_copy(update={"card": card.model_copy(update={"stage": frozen.stage})})
    return again._replace(file=file, sha256=digest(file))


def digest(file: HearingFile) -> str:
    """Return the SHA-256 of a file's canonical JSON, in hexadecimal."""
    return sha256(canonical(file.model_dump(mode="json", exclude_none=True))).hexdigest()


def _about(stream: str, matter: DisputeMatter) -> tuple[str, str]:
    season, unit = stream.split("/")[1], matter.unit or matter.raised_by
    return Scorecard.stream_id(season, unit), Award.stream_id(season, unit)


def _sessions(
    dispute: Sequence[AnyRecorded], card: Sequence[AnyRecorded], matter: DisputeMatter
) -> list[str]:
    """Return the meetings where it stayed unsettled.

    Told by the parties, or left so by the card's agreement.
    """
    named = [
        r.facts.meeting
        for r in standing(dispute)
        if isinstance(r.facts, DisagreementRaised | OpinionReserved)
    ]
    named += [
        r.facts.meeting
        for r in standing(card)
        if isinstance(r.facts, ScoresAgreed) and matter.criterion in r.facts.unsettled
    ]
    return list(dict.fromkeys(m for m in named if m))


def _parts_of(code: str | None, card: Scorecard, read: Read) -> set[str]:
    """Return the criteria and smaller groups within a group or the total; none for a criterion."""
    if not (code and card.leaves) or code in card.leaves:
        return set()
    if code == TOTAL_LINE:
        return {*card.leaves, *card.groups}
    table = CriteriaSet.folded(card.criteria, read([card.criteria])[card.criteria])
    is_issued = card.criteria_version in table.sets
    criteria = {*table.below(code, card.criteria_version)} if is_issued else set()
    groups = {group for group, below in card.groups.items() if criteria >= {*below}}
    return (criteria | groups) - {TOTAL_LINE}


def _file(
    stream: str, matter: DisputeMatter, histories: Histories, parts: set[str], *, all_rounds: bool
) -> HearingFile:
    dispute = [r for r in standing(histories[stream]) if all_rounds or type(r.facts) not in COURSE]
    state = Dispute.folded(stream, histories[stream])
    card, award = _about(stream, matter)
    on_card = standing(histories[card])
    raised = next((r for r in dispute if isinstance(r.facts, DisagreementRaised)), None)
    return HearingFile(
        round=state.round,
        raised=raised.position if raised else None,
        disputed=raised.facts.disputed if raised else None,
        figure=state.figure,
        claimed=state.claimed,
        card=_card(Scorecard.folded(card, histories[card])),
        steps=tuple(_steps(card, on_card, matter.criterion, parts)),
        evidence=tuple(_evidence([*on_card, *dispute], matter.criterion)),
        sides=tuple(_sides(dispute)),
        sessions=tuple(
            _session(r)
            for meeting in _sessions(histories[stream], histories[card], matter)
            for r in standing(histories[meeting])
            if isinstance(r.facts, MeetingHeld)
        ),
        open=tuple(_open(card, on_card, standing(histories[award]), matter.criterion)),
        all_rounds=any(type(r.facts) in COURSE for r in dispute) or None,
    )


def _card(card: Scorecard) -> CardHeard | None:
    if not card.version:
        return None
    reached = {layer.value.lower(): card.figures(layer) for layer in _reached(card)}
    sums = {layer.value.lower(): card.sum(layer)[0] for layer in _reached(card)}
    own = {"self": "own"}
    most = {criterion: leaf.max for criterion, leaf in card.leaves.items()}
    for line in map(rest_of, card.groups):
        if any(known.get(line) for known in reached.values()):
            most[line] = NOTHING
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
                **{own.get(name, name): known.get(criterion) for name, known in reached.items()},
            )
            for criterion, maximum in most.items()
        ),
        **{own.get(name, name): total for name, total in sums.items()},
    )


def _reached(card: Scorecard) -> list[Layer]:
    """Return the layers that the card has reached."""
    stage = card.closed_from or card.stage
    found = [Layer.SELF]
    if stage not in OPEN_FOR_UNIT:
        found.append(Layer.REVIEW)
    if stage in LOCKED:
        found.append(Layer.AGREED)
    if stage is CardStage.VERIFIED or card.determined:
        found.append(Layer.COUNCIL)
    return found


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
    for r in events:
        for n, paper in enumerate(papers(r.facts, criterion), start=1):
            yield EvidenceHeard(position=r.position, nth=n, file=paper.file or paper.sha256)


def papers(facts: object, criterion: str | None) -> tuple[DocumentRef, ...]:
    """Return the documents that an event presents for a line or for a party, in order."""
    match facts:
        case SelfScoreSubmitted(lines=lines):
            return tuple(d for ln in lines if ln.criterion == criterion for d in ln.evidence)
        case CriterionScored() | CriterionAdjusted() | ExplanationGiven() as e:
            return e.documents if e.criterion == criterion else ()
        case ReprimandApplied() | ReprimandReversed() as e:
            return (e.document,) if e.criterion == criterion else ()
        case DisagreementRaised(documents=shown) | PositionStated(documents=shown):
            return shown
        case Event() if type(facts) in COURSE:
            return documents_of(facts)
        case _:
            return ()


def _sides(dispute: Sequence[AnyRecorded]) -> Iterator[SideHeard]:
    for r in dispute:
        match r.facts:
            case DisagreementRaised(matter=matter):
                side = matter.raised_by
            case PositionStated(stated_by=side) | OpinionReserved(unit=side):
                pass
            case _ if type(r.facts) in COURSE and r.whose:
                side = r.whose
            case _:
                continue
        yield SideHeard(position=r.position, topic=r.topic, side=side, commitment=r.commitment)


def _attributions(
    file: HearingFile, events: Mapping[int, AnyRecorded], objections: Sequence[AnyRecorded]
) -> Iterator[AttributionHeard]:
    def is_against(objection: AnyRecorded, r: AnyRecorded) -> bool:
        entry, body = objection.facts.entry, objection.by.body
        if entry in events:
            return is_objected_with(r, events[entry], body)
        return (r.act_from or r.position) <= entry <= r.position and r.entered_for in {body, None}

    for r in (events[position] for position in sorted(file.positions)):
        replaced = (
            events[at] for at in (r.corrects.replaced if r.corrects else ()) if at in events
        )
        typed = [one for one in (*replaced, r) if not carried_from(one)]
        against = sorted({o.position for o in objections for one in typed if is_against(o, one)})
        corrected = any(one.corrects and not one.makes_room for one in typed)
        if r.on_behalf_of or corrected or against:
            yield AttributionHeard(
                position=r.position, body=r.by.body, on_behalf_of=r.on_behalf_of,
                corrected=corrected, objections=(*against,),
            )  # fmt: skip


def _session(held: AnyRecorded) -> SessionHeard:
    facts: MeetingHeld = held.facts
    return SessionHeard(
        stream=held.stream,
        position=held.position,
        held_on=facts.held_on,
        members=facts.members,
        present=facts.present,
        absent_in_writing=facts.absent_in_writing,
        quorate=facts.quorate,
        assumed=("present", "quorate") if facts.is_attendance_assumed else None,
    )


def _open(
    stream: str,
    card: Sequence[AnyRecorded],
    award: Sequence[AnyRecorded],
    criterion: str | None,
) -> Iterator[OpenHeard]:
    for position, asked in Scorecard.folded(stream, card).open_requests.items():
        if asked == criterion:
            yield OpenHeard(position=position, topic=ExplanationRequested.topic)
    if flag := _waiting(stream, card, criterion):
        yield OpenHeard(position=flag.position, topic=flag.topic)
    reviews = (r for r in award if isinstance(r.facts, AwardReviewClosed) and not r.facts.complaint)
    closed = {r.facts.level: r.position for r in reviews}
    for r in award:
        if isinstance(r.facts, AwardReviewFlagged) and r.position > closed.get(r.facts.level, 0):
            yield OpenHeard(position=r.position, topic=r.topic)


def _waiting(stream: str, card: Sequence[AnyRecorded], criterion: str | None) -> AnyRecorded | None:
    """Return the flag that the locked line would be computed otherwise, while it still waits."""
    flags = [
        r
        for r in card
        if isinstance(r.facts, RecomputationFlagged) and r.facts.criterion == criterion
    ]
    if not flags or flags[-1].facts.computed.points == flags[-1].facts.standing:
        return None
    return flags[-1] if criterion in Scorecard.folded(stream, card).due else None

"""Queries on one disagreement: its rounds, and the hearing file on which the council decided.

A disagreement that a cluster cannot settle is escalated to the council. The evidence is then frozen
in a hearing file with a SHA-256 hash, so that anyone can check later what the council saw.
Reopening a disagreement starts a new round.
"""

from collections.abc import Container, Mapping, Sequence
from datetime import date
from functools import partial
from typing import NamedTuple

from pydantic import SkipValidation

from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    CouncilDecisionIssued,
    DisagreementEscalated,
    DisagreementReopened,
    Dispute,
    DisputeMatter,
    DisputeStage,
    HearingFile,
    HearingFileFrozen,
    flaw_words,
)
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import LOCKED_STAGES
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.values import DocumentRef, Points, Value
from ledger.ledger import AsOf, Ledger
from ledger.projections.day_order import in_day_order
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    event_views_at,
    not_found,
    version_view,
)
from ledger.questions.disagreements.disputed_facts import declined_referral
from ledger.questions.disagreements.ending import ending_of
from ledger.questions.disagreements.figures_by_date import (
    RestatedStep,
    dispute_by_date,
    restated_steps,
)
from ledger.questions.disagreements.hearing import (
    as_frozen,
    evidence_documents,
    prepare_hearing,
    reproduce_hearing,
)
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.owed.debt_types import OwedTold
from ledger.questions.working_year.dossier import JournalUpToCut
from ledger.questions.working_year.findings import READING
from ledger.rulebook.quorum import describe_missed_quorum
from ledger.rulebook.unitemised import group_of_rest, rest_name

NOT_REPORTED = phrase("Ý kiến chưa được báo cáo Hội đồng nên chưa có hồ sơ giải quyết.")
NOT_FROZEN = phrase(
    "Ý kiến được báo cáo khi sổ cái chưa chốt hồ sơ giải quyết: hồ sơ dưới đây được dựng lại từ "
    "các sự kiện đã ghi trước khi báo cáo, không có mã kiểm để đối chiếu."
)
REPRODUCED = phrase("Hồ sơ dựng lại từ sổ cái trùng với hồ sơ đã chốt.")
OTHER_RULES_VERSION = phrase(
    " Các phát hiện về trình tự trong hồ sơ do một phiên bản khác của chương trình lập nên không "
    "được tính lại; mã kiểm SHA-256 bảo đảm chúng vẫn như khi chốt."
)
NOT_REPRODUCED = phrase("CẢNH BÁO: hồ sơ dựng lại từ sổ cái KHÁC với hồ sơ đã chốt.")


class RoundTold(Value):
    """One round of a disagreement: its events in order, outcome, ballot and procedural flaws."""

    round: int
    stage: str
    stage_name: str
    outcome: str | None = None
    events: tuple[EventTold, ...]
    ballot: CouncilBallotRecorded | None = None
    told: tuple[str, ...] = ()
    """Who was notified of the decision."""
    flaws: SkipValidation[tuple[str, ...]] = ()
    """Descriptions of the flaws of the ballot and the decision, which both remain in effect."""


class DisputeTold(Answer):
    """A disagreement with all its rounds, oldest first.

    `points` are the disputed criterion's points when the disagreement ended, or its current points
    while it is open. `declined` is a message, set if the decision was referred to an organisation
    that replied and left the disputed record unchanged. The points are by date; `restated` has the
    steps at which others were first recorded or sealed.
    """

    season: str
    dispute: str
    matter: DisputeMatter
    says: str
    figure: Points | None = None
    claimed: Points | None = None
    points: Points | None = None
    stage: str
    stage_name: str
    rounds: tuple[RoundTold, ...]
    declined: SkipValidation[str | None] = None
    restated: tuple[RestatedStep, ...] = ()

    @property
    def decision(self) -> EventTold | None:
        """The council's valid decision in the last round, if there is one."""
        valid = (event for event in self.rounds[-1].events if not event.voided_by)
        return next((event for event in valid if event.topic == CouncilDecisionIssued.topic), None)


class HearingFileTold(Answer):
    """A hearing file, the event that froze it, and whether the journal still reproduces it.

    `referred` are the events that the file refers to, in order. `papers` has one document for each
    item of evidence. `criteria` maps the scorecard's criterion codes to their names. `restated`
    has the figures by date and the late entries, where the file's figures differ from those.
    """

    season: str
    dispute: str
    round: int
    says: SkipValidation[str]
    frozen: EventTold | None = None
    escalated: EventTold | None = None
    file: HearingFile | None = None
    sha256: str | None = None
    reproduced_sha256: str | None = None
    reproduced: bool | None = None
    referred: tuple[EventTold, ...] = ()
    papers: tuple[DocumentRef | None, ...] = ()
    criteria: Mapping[str, str] = {}
    restated: tuple[RestatedStep, ...] = ()


def dispute(
    ledger: Ledger, season: str, code: str, *, as_of: Moment = None, valid_on: date | None = None
) -> DisputeTold:
    """Return a disagreement with all its rounds.

    Raises `Unknown` if it did not exist at the requested point in time.
    """
    stream = Dispute.stream_id(season, code)
    histories, cut, moment = ledger.histories([stream], as_of, valid_on, whole=True)
    history = histories[stream]
    reckoning = ledger.reckoning(cut)
    state = dispute_by_date(reckoning, Dispute.folded(stream, history))
    if state.matter is None:
        says = f"không có ý kiến khác nhau {code} trong năm thi đua {season}"
        raise not_found(ledger, stream, cut, says, f"disagreement {code} in the season {season}")
    ending = ending_of(reckoning, state)
    return DisputeTold(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        dispute=code,
        matter=state.matter,
        says=state.matter.words(),
        figure=state.figure,
        claimed=state.claimed,
        points=ending.points if state.is_closed else ending.points_before,
        stage=state.stage.value,
        stage_name=state.stage.viet,
        rounds=_rounds(ledger, reckoning, stream, FactVersions(history, ledger.journal)),
        restated=restated_steps(reckoning, state),
        declined=declined_referral(reckoning, state),
    )


def _rounds(
    ledger: Ledger, reckoning: Reckoning, stream: str, versions: FactVersions
) -> tuple[RoundTold, ...]:
    """Split a disagreement's history into rounds at each valid reopening, and describe each."""
    as_stored = versions.visible_history()
    history = in_day_order(as_stored)
    voided_positions = versions.voiders.keys()
    reopenings = [
        index
        for index, event in enumerate(history)
        if isinstance(event.facts, DisagreementReopened) and event.position not in voided_positions
    ]
    spans = zip([0, *reopenings], [*reopenings, len(history)], strict=True)
    rounds = []
    for first, end in spans:
        # A later round can void an event of this one, so voidings come from the whole history.
        so_far = {event.position for event in history[:end]}
        events = [event for event in as_stored if event.position in so_far]
        state = dispute_by_date(reckoning, Dispute.folded(stream, events, voided_positions))
        ballot_flaws = state.ballot.flaws if state.ballot else ()
        flaws = [
            *(flaw_words(flaw, state.ballot) for flaw in ballot_flaws),
            *_without_quorum(ledger, state),
            *(flaw_words(flaw, state.ballot) for flaw in state.flaws),
        ]
        rounds.append(
            RoundTold(
                round=state.round,
                stage=state.stage.value,
                stage_name=state.stage.viet,
                outcome=state.outcome
                if state.stage in {DisputeStage.DECIDED, DisputeStage.NOTIFIED}
                else None,
                events=tuple(version_view(event, versions) for event in history[first:end]),
                ballot=state.ballot,
                told=state.notified,
                flaws=tuple(dict.fromkeys(flaws)),
            )
        )
    return tuple(rounds)


def _without_quorum(ledger: Ledger, state: Dispute) -> tuple[str, ...]:
    """Return a flaw message if the meeting that made the decision had no quorum, else nothing."""
    if state.decision is None or (session := state.decision.meeting) is None:
        return ()
    (meeting,) = ledger.states_of(Meeting, [session])
    if meeting.quorate:
        return ()
    return (phrase("phiên họp {too_few}", too_few=describe_missed_quorum(meeting.quorum_of)),)


def hearing_file(
    ledger: Ledger,
    season: str,
    code: str,
    round: int | None = None,  # noqa: A002 — the word of the trade
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> HearingFileTold:
    """Return the hearing file of a round; by default, of the last round that was escalated.

    The file is rebuilt from the journal. If one was frozen, that one is returned and the hashes are
    compared. If the round was not escalated, the result has no file. Raises `Unknown` if there is
    no such disagreement or round.
    """
    stream = Dispute.stream_id(season, code)
    histories, cut, moment = ledger.histories([stream], as_of, valid_on, whole=True)
    state = Dispute.folded(stream, histories[stream])
    if state.matter is None or (round is not None and not 1 <= round <= state.round):
        says = f"không có ý kiến khác nhau {code}, vòng {round or 1}, năm {season}"
        raise not_found(ledger, stream, cut, says, f"round {round or 1} of the disagreement {code}")
    valid_events = standing(histories[stream])
    round_events = [
        event
        for event in valid_events
        if round is None or _round_of(stream, valid_events, event) == round
    ]
    escalation = _last_of_type(round_events, DisagreementEscalated)
    frozen = _last_of_type(round_events, HearingFileFrozen)
    if escalation and frozen and frozen.facts.escalated != escalation.position:
        frozen = None  # it belongs to a voided escalation; the current one has no frozen file
    round_number = (
        _round_of(stream, valid_events, escalation) if escalation else round or state.round
    )
    if escalation is None:
        return _answer(moment, valid_on, season, code, round_number, NOT_REPORTED)
    readings = partial(JournalUpToCut, ledger.journal)
    if frozen:
        rebuilt_file = reproduce_hearing(stream, as_frozen(frozen), readings)
        file = frozen.facts.file
        hashes_match = rebuilt_file is not None and rebuilt_file.sha256 == frozen.facts.sha256
        says = REPRODUCED if hashes_match else NOT_REPRODUCED
    else:
        rebuilt_file = prepare_hearing(stream, readings(Cut(escalation.stands_at - 1)).histories)
        file = rebuilt_file.file if rebuilt_file else None
        hashes_match = False
        says = NOT_FROZEN
    procedure = file.procedure if file else None
    if hashes_match and procedure is not None and procedure.reading != READING:
        says = join_messages("", [says, OTHER_RULES_VERSION])
    answer_so_far = _answer(moment, valid_on, season, code, round_number, says)
    return answer_so_far.model_copy(
        update={
            "frozen": event_view(frozen) if frozen else None,
            "escalated": event_view(escalation),
            "file": file,
            "sha256": frozen.facts.sha256 if frozen else None,
            "reproduced_sha256": rebuilt_file.sha256 if rebuilt_file else None,
            "reproduced": hashes_match if frozen else None,
            "referred": _referenced_events(ledger, file, cut),
            "papers": _evidence_documents(ledger, file, state.matter.criterion),
            "criteria": _criterion_names(ledger, file, escalation.stands_at),
            "restated": tuple(
                restated
                for restated in restated_steps(ledger.reckoning(cut), state)
                if restated.step.position in {state.positions[0], escalation.position}
            ),
        }
    )


def _answer(
    moment: AsOf, valid_on: date | None, season: str, code: str, round_number: int, says: str
) -> HearingFileTold:
    return HearingFileTold(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        dispute=code,
        round=round_number,
        says=says,
    )


def _last_of_type(events: Sequence[AnyRecorded], kind: type) -> AnyRecorded | None:
    return next((event for event in reversed(events) if isinstance(event.facts, kind)), None)


def _round_of(stream: str, valid_events: Sequence[AnyRecorded], recorded: AnyRecorded) -> int:
    upto = [r for r in valid_events if r.position <= recorded.position]
    return Dispute.folded(stream, upto).round


def _evidence_documents(
    ledger: Ledger, file: HearingFile | None, criterion: str | None
) -> tuple[DocumentRef | None, ...]:
    """Return the document for each item of a hearing file's evidence; None where it is missing."""
    if file is None:
        return ()
    events = ledger.journal.events_at(sorted({part.position for part in file.evidence}))
    documents = {r.position: evidence_documents(r.facts, criterion) for r in events}
    return tuple(
        next(iter(documents.get(part.position, ())[part.nth - 1 : part.nth]), None)
        for part in file.evidence
    )


def _criterion_names(ledger: Ledger, file: HearingFile | None, before: int) -> dict[str, str]:
    """Return the names, by code, of the criteria on a hearing file's scorecard."""
    card = file.card if file else None
    if card is None or card.criteria is None or card.criteria_version is None:
        return {}
    names = line_names(ledger.issued(card.criteria, card.criteria_version, before))
    codes = (line.criterion for line in card.lines)
    return names | {code: rest_name(group) for code in codes if (group := group_of_rest(code))}


def _referenced_events(ledger: Ledger, file: HearingFile | None, cut: Cut) -> tuple[EventTold, ...]:
    """Return the events that a hearing file refers to, without any text erased since."""
    if file is None:
        return ()
    findings = file.procedure.findings if file.procedure else ()
    positions = {*file.positions}.union(*(finding.positions for finding in findings))
    events = ledger.journal.events_at(sorted(positions))
    return event_views_at(ledger, [r for r in events if r.position <= cut.position], cut)


def voided_steps(
    ledger: Ledger, stream: str, cut: Cut, contested_positions: Container[int]
) -> list[EventTold]:
    """Return a disagreement's voided escalations, and other events whose voiding is contested.

    `contested_positions` holds the positions of the events that somebody has objected to.
    """
    versions = FactVersions(ledger.journal.histories([stream], cut)[stream])
    voiders = versions.voiders
    steps = []
    for event in versions.visible_history():
        if event.position not in voiders:
            continue
        if event.facts.nature == "DERIVED" or event.topic == EnteredInError.topic:
            continue
        if (
            isinstance(event.facts, DisagreementEscalated)
            or voiders[event.position] in contested_positions
        ):
            steps.append(event_view(event, voiders[event.position]))
    return steps


class DisputeProgress(NamedTuple):
    """The stage of a disagreement, and the council's last ballot on it."""

    stage: DisputeStage
    is_with_cluster: bool
    is_with_council: bool
    is_closed: bool
    ballot: CouncilBallotRecorded | None


def dispute_progress(ledger: Ledger, season: str, code: str) -> DisputeProgress:
    """Return a disagreement's current stage and the council's last ballot on it."""
    state = ledger.state(Dispute, season, code)
    return DisputeProgress(
        state.stage, state.is_with_cluster, state.is_with_council, state.is_closed, state.ballot
    )


def is_card_locked(ledger: Ledger, season: str, unit: str) -> bool:
    """Return whether a unit's scorecard is locked, so that settling a dispute cannot change it."""
    return ledger.state(Scorecard, season, unit).stage in LOCKED_STAGES


def notifier(ledger: Ledger, season: str, cluster: str | None) -> OwedTold:
    """Return who is currently responsible for notifying a cluster of the council's decision."""
    leaders = Leaders(ledger.reckoning(), ledger.state(Season, season), ledger.today())
    return leaders.reviewer(cluster)

"""Queries: the rounds of a disagreement, and the hearing file on which the council decided."""

from collections.abc import Container, Mapping, Sequence
from datetime import date
from functools import partial
from typing import NamedTuple

from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    DisagreementEscalated,
    DisagreementReopened,
    Dispute,
    DisputeStage,
    HearingFile,
    HearingFileFrozen,
    Matter,
    flaw_words,
)
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import LOCKED
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef, Points, Value
from ledger.ledger import AsOf, Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventView,
    Moment,
    cut_view,
    event_view,
    version_view,
    views_at,
)
from ledger.questions.disagreements.disputed import declined_referral
from ledger.questions.disagreements.ending import ending_of
from ledger.questions.disagreements.hearing import as_frozen, papers, prepared, reproduced
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.owed.terms import OwedBy
from ledger.questions.working_year.dossier import Upto
from ledger.questions.working_year.findings import READING
from ledger.rulebook.quorum import too_few

NOT_REPORTED = "Ý kiến chưa được báo cáo Hội đồng nên chưa có hồ sơ giải quyết."
NOT_FROZEN = (
    "Ý kiến được báo cáo khi sổ cái chưa chốt hồ sơ giải quyết: hồ sơ dưới đây được dựng lại từ "
    "các sự kiện đã ghi trước khi báo cáo, không có mã kiểm để đối chiếu."
)
REPRODUCED = "Hồ sơ dựng lại từ sổ cái trùng với hồ sơ đã chốt."
OTHER_READING = (
    " Các phát hiện về trình tự trong hồ sơ do một phiên bản khác của chương trình lập nên không "
    "được tính lại; mã kiểm SHA-256 bảo đảm chúng vẫn như khi chốt."
)
NOT_REPRODUCED = "CẢNH BÁO: hồ sơ dựng lại từ sổ cái KHÁC với hồ sơ đã chốt."


class RoundView(Value):
    """One round: its events in order, how it ended, its ballot, and what there is against it."""

    round: int
    stage: str
    stage_name: str
    outcome: str | None = None
    events: tuple[EventView, ...]
    ballot: CouncilBallotRecorded | None = None
    told: tuple[str, ...] = ()
    """Who was notified of the decision."""
    flaws: tuple[str, ...] = ()
    """Flaws of the ballot and the decision, in words; both remain effective."""


class DisputeView(Answer):
    """A disagreement with all its rounds, the first first.

    `points` are the disputed line's at the ending; while there is none, now. `declined` says that
    the body to which the decision was referred has answered, and kept its fact.
    """

    season: str
    dispute: str
    matter: Matter
    says: str
    figure: Points | None = None
    claimed: Points | None = None
    points: Points | None = None
    stage: str
    stage_name: str
    rounds: tuple[RoundView, ...]
    declined: str | None = None


class HearingFileView(Answer):
    """A hearing file, the event that froze it, and whether the journal still gives the same.

    `referred` are the events it refers to, in order, so that it can be read; `papers` are the
    documents of its evidence, one for each, and `criteria` the names of the card's criteria.
    """

    season: str
    dispute: str
    round: int
    says: str
    frozen: EventView | None = None
    escalated: EventView | None = None
    file: HearingFile | None = None
    sha256: str | None = None
    reproduced_sha256: str | None = None
    reproduced: bool | None = None
    referred: tuple[EventView, ...] = ()
    papers: tuple[DocumentRef | None, ...] = ()
    criteria: Mapping[str, str] = {}


def dispute(
    ledger: Ledger, season: str, code: str, *, as_of: Moment = None, valid_on: date | None = None
) -> DisputeView:
    """Return a disagreement with every round. Unknown: nothing was recorded of it by then."""
    stream = Dispute.stream_id(season, code)
    histories, cut, at = ledger.histories([stream], as_of, valid_on, whole=True)
    history = histories[stream]
    state = Dispute.folded(stream, history)
    if state.matter is None:
        raise Unknown(f"không có ý kiến khác nhau {code} trong năm thi đua {season}")
    read = ledger.reckoning(cut)
    ending = ending_of(read, state)
    return DisputeView(
        as_of=cut_view(at),
        valid_on=valid_on,
        season=season,
        dispute=code,
        matter=state.matter,
        says=state.matter.words(),
        figure=state.figure,
        claimed=state.claimed,
        points=ending.points if state.is_closed else ending.stood,
        stage=state.stage.value,
        stage_name=state.stage.viet,
        rounds=_rounds(ledger, stream, FactVersions(history, ledger.journal)),
        declined=declined_referral(read, state),
    )


def _rounds(ledger: Ledger, stream: str, versions: FactVersions) -> tuple[RoundView, ...]:
    history, gone = versions.listed(), versions.voiders.keys()
    begins = [
        n
        for n, r in enumerate(history)
        if isinstance(r.facts, DisagreementReopened) and r.position not in gone
    ]
    spans = zip([0, *begins], [*begins, len(history)], strict=True)
    found = []
    for first, end in spans:
        # An event declared in error later counts in no round, so the whole history says what is.
        state = Dispute.folded(stream, history[:end], gone)
        of_ballot = state.ballot.flaws if state.ballot else ()
        flaws = [
            *(flaw_words(flaw, state.ballot) for flaw in of_ballot),
            *_without_quorum(ledger, state),
            *(flaw_words(flaw, state.ballot) for flaw in state.flaws),
        ]
        found.append(
            RoundView(
                round=state.round,
                stage=state.stage.value,
                stage_name=state.stage.viet,
                outcome=state.outcome
                if state.stage in {DisputeStage.DECIDED, DisputeStage.NOTIFIED}
                else None,
                events=tuple(version_view(r, versions) for r in history[first:end]),
                ballot=state.ballot,
                told=state.notified,
                flaws=tuple(dict.fromkeys(flaws)),
            )
        )
    return tuple(found)


def _without_quorum(ledger: Ledger, state: Dispute) -> tuple[str, ...]:
    """Return the flaw of a decision whose session had no quorum."""
    if state.decision is None or (session := state.decision.meeting) is None:
        return ()
    (held,) = ledger.states_of(Meeting, [session])
    return () if held.quorate else (f"phiên họp {too_few(held.quorum_of)}",)


def hearing_file(
    ledger: Ledger,
    season: str,
    code: str,
    round: int | None = None,  # noqa: A002 — the word of the trade
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> HearingFileView:
    """Return the hearing file of a round, the last one reported where none is named.

    It is computed again from the journal and compared. Unknown: no such disagreement or round.
    """
    stream = Dispute.stream_id(season, code)
    histories, cut, at = ledger.histories([stream], as_of, valid_on, whole=True)
    state = Dispute.folded(stream, histories[stream])
    if state.matter is None or (round is not None and not 1 <= round <= state.round):
        raise Unknown(f"không có ý kiến khác nhau {code}, vòng {round or 1}, năm {season}")
    counting = standing(histories[stream])
    of_round = [r for r in counting if round is None or _round_of(stream, counting, r) == round]
    report = next((r for r in reversed(of_round) if _is(r, DisagreementEscalated)), None)
    frozen = next((r for r in reversed(of_round) if _is(r, HearingFileFrozen)), None)
    if report is not None and frozen is not None and frozen.facts.escalated != report.position:
        frozen = None  # of a report declared in error: this one has none
    which = _round_of(stream, counting, report) if report else round or state.round
    if report is None:
        return _answer(at, valid_on, season, code, which, NOT_REPORTED)
    readings = partial(Upto, ledger.journal)
    again = (
        reproduced(stream, as_frozen(frozen), readings)
        if frozen
        else prepared(stream, readings(Cut(report.stands_at - 1)).histories)
    )
    file = frozen.facts.file if frozen else again.file if again else None
    same = frozen is not None and again is not None and again.sha256 == frozen.facts.sha256
    says = NOT_FROZEN if frozen is None else REPRODUCED if same else NOT_REPRODUCED
    part = file.procedure if file else None
    if same and part is not None and part.reading != READING:
        says += OTHER_READING
    answer_so_far = _answer(at, valid_on, season, code, which, says)
    return answer_so_far.model_copy(
        update={
            "frozen": event_view(frozen) if frozen else None,
            "escalated": event_view(report),
            "file": file,
            "sha256": frozen.facts.sha256 if frozen else None,
            "reproduced_sha256": again.sha256 if again else None,
            "reproduced": same if frozen else None,
            "referred": _referred(ledger, file, cut),
            "papers": _papers(ledger, file, state.matter.criterion),
            "criteria": _criteria(ledger, file, report.stands_at),
        }
    )


def _answer(
    at: AsOf, valid_on: date | None, season: str, code: str, which: int, says: str
) -> HearingFileView:
    return HearingFileView(
        as_of=cut_view(at), valid_on=valid_on, season=season, dispute=code, round=which, says=says
    )


def _is(recorded: AnyRecorded, kind: type) -> bool:
    return isinstance(recorded.facts, kind)


def _round_of(stream: str, counting: Sequence[AnyRecorded], recorded: AnyRecorded) -> int:
    upto = [r for r in counting if r.position <= recorded.position]
    return Dispute.folded(stream, upto).round


def _papers(
    ledger: Ledger, file: HearingFile | None, criterion: str | None
) -> tuple[DocumentRef | None, ...]:
    """Return the documents that a file's evidence stands for; None for one that is gone."""
    if file is None:
        return ()
    events = ledger.journal.chosen(sorted({part.position for part in file.evidence}))
    shown = {r.position: papers(r.facts, criterion) for r in events}
    return tuple(
        next(iter(shown.get(part.position, ())[part.nth - 1 : part.nth]), None)
        for part in file.evidence
    )


def _criteria(ledger: Ledger, file: HearingFile | None, before: int) -> dict[str, str]:
    """Return the names of the criteria of a file's card, by code."""
    card = file.card if file else None
    if card is None or card.criteria is None or card.criteria_version is None:
        return {}
    return line_names(ledger.issued(card.criteria, card.criteria_version, before))


def _referred(ledger: Ledger, file: HearingFile | None, cut: Cut) -> tuple[EventView, ...]:
    """Return the events that a file refers to, as they now read: erased words are gone."""
    if file is None:
        return ()
    positions = {
        *file.positions,
        *(p for f in (file.procedure.findings if file.procedure else ()) for p in f.positions),
    }
    found = ledger.journal.chosen(sorted(positions))
    return views_at(ledger, [r for r in found if r.position <= cut.position], cut)


def voided_steps(
    ledger: Ledger, stream: str, cut: Cut, contested: Container[int]
) -> list[EventView]:
    """Return a disagreement's void escalations, and other steps whose voiding is contested."""
    versions = FactVersions(ledger.journal.histories([stream], cut)[stream])
    void = versions.voiders
    return [
        event_view(r, void[r.position])
        for r in versions.listed()
        if r.position in void and r.facts.nature != "DERIVED" and r.topic != EnteredInError.topic
        if isinstance(r.facts, DisagreementEscalated) or void[r.position] in contested
    ]


class DisputeProgress(NamedTuple):
    """How far a disagreement has come, and the council's last ballot on it."""

    stage: DisputeStage
    is_with_cluster: bool
    is_with_council: bool
    is_closed: bool
    ballot: CouncilBallotRecorded | None


def dispute_progress(ledger: Ledger, season: str, code: str) -> DisputeProgress:
    """Return how far a disagreement has come by now."""
    now = ledger.state(Dispute, season, code)
    return DisputeProgress(
        now.stage, now.is_with_cluster, now.is_with_council, now.is_closed, now.ballot
    )


def is_card_locked(ledger: Ledger, season: str, unit: str) -> bool:
    """Tell whether a settlement can no longer change a unit's points."""
    return ledger.state(Scorecard, season, unit).stage in LOCKED


def notifier(ledger: Ledger, season: str, cluster: str | None) -> OwedBy:
    """Return who gives a cluster notice of the council's decision today."""
    leaders = Leaders(ledger.reckoning(), ledger.state(Season, season), ledger.today())
    return leaders.reviewer(cluster)

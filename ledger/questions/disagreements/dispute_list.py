"""Query: the disagreements (ý kiến khác nhau) of a season: what waits, for whom, and since when.

The guidance sets no deadline for a disagreement (A.I.3), so the due date is that of the
next meeting that needs its result: the preparatory meeting, where the cluster can still
settle it itself, and then the year-end conference, which nominates by the scores.

The «matter» is what is disputed. A «figure» is the points on a «line» (criterion) of a
scorecard. A «fact» is a disputed record, such as a party rating or a reprimand, and its
«body» is the organisation that made it. A «reckoning» is the journal at a point in time.
An `OwedTold` names a party by its role and, if known, the code of its organisation.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Literal

from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    DisagreementRaised,
    DisagreementWithdrawn,
    Dispute,
    DisputeStage,
    HearingFileFrozen,
)
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import Points, viet
from ledger.ledger import Ledger
from ledger.projections.cluster_result import result_of_units_cluster
from ledger.projections.day_order import in_day_order
from ledger.questions.answer import Answer, Moment, cut_view, event_view, unknown_season
from ledger.questions.disagreements.disputed_facts import (
    declined_referral,
    disputed_event,
    unapplied_lines,
)
from ledger.questions.disagreements.ending import PROCEDURAL_EVENTS, ending_of
from ledger.questions.disagreements.figures_by_date import dispute_by_date, split_at
from ledger.questions.disagreements.leaders import DisputeDeadline, Leaders
from ledger.questions.disagreements.remedies import body_of, remedy_of
from ledger.questions.disagreements.ties import tied_units
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.owed.debt_types import OwedTold
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.rulebook.leadership import leaders_called

StateAsked = Literal["OPEN", "CLOSED"]
name_codes(StateAsked, {"OPEN": "đang chờ", "CLOSED": "đã xong"})
TurnAsked = Literal["HEAD", "COUNCIL"]
name_codes(TurnAsked, {"HEAD": "cụm, khối trưởng", "COUNCIL": "Hội đồng TĐKT"})

_TURNS: Mapping[DisputeStage, tuple[Role, str]] = {
    DisputeStage.RAISED: (Role.HEAD, "thống nhất trong cụm, khối hoặc báo cáo Hội đồng"),
    DisputeStage.ESCALATED: (Role.COUNCIL, "biểu quyết và quyết định"),
    DisputeStage.DECIDED: (Role.HEAD, "thông báo quyết định cho các thành viên"),
}
"""Whose turn it is at each open stage, and to do what."""


@dataclass(frozen=True, kw_only=True)
class DisputeRow:
    """One disagreement; `waiting_since`, `turn`, `next_step` and `due` only while it is open.

    `in_dispute` is the claimed figure less the one that stood when it was raised. `voted`: the
    council has carried a motion, and its decision is still to be recorded. `changed_to` is the
    line's figure now, or just before the disagreement ended, where that is no longer `figure`.
    """

    dispute: str
    says: str
    kind: str
    subject: str = ""
    """What it is about in a few words, without the units."""
    level: str | None = None
    instead: str | None = None
    """The unit that should be nominated for `level`, or lead next year."""
    cluster: str | None = None
    cluster_kind: str = ""
    head: str
    """What the head of this cluster or block is called."""
    raised_by: str
    unit: str | None = None
    criterion: str | None = None
    stage: str
    stage_name: str
    round: int
    raised_on: date
    waiting_since: date | None = None
    turn: OwedTold | None = None
    next_step: str | None = None
    due: date | None = None
    due_for: str | None = None
    figure: Points | None = None
    recorded_figure: Points | None = None
    """The figure that was known when it was typed, where that is not the one by date."""
    changed_to: Points | None = None
    claimed: Points | None = None
    in_dispute: Points | None = None
    outcome: str | None = None
    outcome_name: str | None = None
    outcome_says: str | None = None
    """The outcome for readers; unlike the name of the code, it tells an acceptance in part."""
    decided: Points | None = None
    decided_on: date | None = None
    voted: bool = False
    settled_at: int | None = None
    settlement: str | None = None
    """That it was withdrawn; or who recorded it as settled, and whether the unit itself did."""
    settled_on: date | None = None
    position: int
    parties: tuple[OwedTold, ...] = ()
    """Who raised it, whose fact it is, their rivals in a tie, and who recorded that fact."""
    unheard: tuple[OwedTold, ...] = ()
    """The parties that have not spoken in this round; nothing waits for them."""
    fact_at: int | None = None
    """The disputed rating or document of another body."""
    referred_to: OwedTold | None = None
    """The body that has yet to answer the council's decision, or to change its fact."""
    declined: str | None = None
    """A clause that follows `outcome_name`: the body answered and kept its fact."""
    sent_back: bool = False
    unapplied: Points | None = None
    """The points that were agreed or decided, while the card does not have them."""

    def with_leader_titles(self, text: str) -> str:
        """Return `text` with the leaders' titles adapted to a cluster or to a block."""
        return leaders_called(text, self.cluster_kind)

    @property
    def declined_suffix(self) -> str:
        """Return `declined` after a comma, to append to the outcome; empty if it is None."""
        return f", {self.declined}" if self.declined else ""

    @property
    def is_unresolved(self) -> bool:
        """Return whether it is open and undecided; awaiting only the notice does not count."""
        return self.turn is not None and self.decided_on is None


class Disputes(Answer):
    """The disagreements of a season: those that wait first, the longest first; then the others."""

    season: str
    on: date
    disputes: tuple[DisputeRow, ...]


def disputes(
    ledger: Ledger,
    season: str,
    *,
    state: StateAsked | None = None,
    turn: TurnAsked | None = None,
    cluster: str | None = None,
    code: str | None = None,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> Disputes:
    """Return a season's disagreements that match the filters; `code` selects a single one.

    Raises `Unknown` if the season did not exist at the requested point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    rows = dispute_rows(ledger, ledger.reckoning(cut), season, code)
    matches = tuple(row for row in rows if _matches_filters(row, state, turn, cluster))
    on = ledger.day_asked(as_of, valid_on)
    return Disputes(
        as_of=cut_view(moment), valid_on=valid_on, season=season, on=on, disputes=matches
    )


def dispute_rows(
    ledger: Ledger, reckoning: Reckoning, season: str, code: str | None = None
) -> list[DisputeRow]:
    """Return a row for each disagreement, open ones first; hypothetical events count too."""
    if not reckoning.state(Season, season).version:
        raise unknown_season(ledger, season)
    on = reckoning.valid_on or ledger.today()
    rows = (
        _rows(reckoning, season, code, on) if code else reckoned(_rows)(reckoning, season, None, on)
    )
    return sorted(rows, key=lambda r: (r.turn is None, r.waiting_since or r.raised_on, r.dispute))


def _rows(reckoning: Reckoning, season: str, code: str | None, on: date) -> list[DisputeRow]:
    leaders = Leaders(reckoning, reckoning.state(Season, season), on)
    prefix = Dispute.stream_prefix(season)
    histories = reckoning.histories(
        [Dispute.stream_id(season, code)] if code else reckoning.streams(prefix)
    )
    return [row for stream, events in histories.items() if (row := _row(stream, events, leaders))]


def arose_on(ledger: Ledger, dispute: Dispute, cut: Cut | None = None) -> date:
    """Return the day on which the current round of a disagreement began; `date.min` without one.

    One that was raised at a meeting arose there, even if it was entered later.
    """
    if (opening := dispute.opening_event) is None:
        return date.min
    if stream := getattr(opening.facts, "meeting", None):
        return ledger.states_of(Meeting, [stream], cut)[0].held_on or opening.on
    return opening.on


def _matches_filters(
    row: DisputeRow, state: StateAsked | None, turn: TurnAsked | None, cluster: str | None
) -> bool:
    return (
        (state is None or (state == "OPEN") == (row.turn is not None))
        and (turn is None or (row.turn is not None and row.turn.role == turn))
        and (cluster is None or row.cluster == cluster)
    )


def _row(stream: str, history: Sequence[AnyRecorded], leaders: Leaders) -> DisputeRow | None:
    """Return the row of a disagreement, or None if it was raised in error."""
    reckoning = leaders.reckoning
    state = dispute_by_date(reckoning, Dispute.folded(stream, history))
    matter, events = state.matter, in_day_order(state.past)
    raising = next((r for r in events if isinstance(r.facts, DisagreementRaised)), None)
    if matter is None or raising is None:
        return None
    cluster = leaders.cluster_of(matter.raised_by, raising.on)
    role, step, deadline = _next_turn(state, raising, leaders, cluster)
    decision = next(
        (r for r in reversed(events) if isinstance(r.facts, CouncilDecisionIssued)), None
    )
    current_decision = decision if state.decision is not None else None
    has_claim = state.claimed is not None and state.figure is not None
    is_voted = state.is_with_council and state.ballot is not None and state.ballot.ballot.has_passed
    if is_voted and state.ballot and state.ballot.sends_back:
        is_voted, step = False, "ghi việc trả lại để làm rõ"
    ends = (r for r in events if r.position == state.result)
    ending = next(ends, None) if state.is_closed else None
    settlement = None if state.is_decided else ending
    head = leaders.title(Role.HEAD, cluster)
    remedy = remedy_of(leaders, cluster, state, matter)
    fact = remedy.fact
    parties = _parties(leaders, cluster, state, fact)
    opening = state.opening_event or raising
    _, statements = split_at(events, opening)
    speakers = {r.whose for r in (opening, *statements) if type(r.facts) is not HearingFileFrozen}
    _, _, points, points_before = ending_of(reckoning, state)
    return DisputeRow(
        dispute=state.code(2),
        says=matter.words(),
        kind=matter.kind,
        subject=matter.subject,
        level=matter.level,
        instead=matter.instead,
        cluster=cluster,
        cluster_kind=leaders.cluster_kind(cluster),
        head=head,
        raised_by=matter.raised_by,
        unit=matter.unit,
        criterion=matter.criterion,
        stage=state.stage.value,
        stage_name=state.stage.viet,
        round=state.round,
        raised_on=raising.on,
        waiting_since=_stage_start(events).on if role else None,
        turn=leaders.role_holder(role, cluster) if role else None,
        next_step="ký và ghi quyết định" if is_voted else step,
        due=deadline.due if deadline else None,
        due_for=deadline.due_for if deadline else None,
        figure=state.figure,
        recorded_figure=None if raising.facts.figure == state.figure else raising.facts.figure,
        changed_to=None if state.figure in {None, points_before} else points_before,
        claimed=state.claimed,
        in_dispute=state.claimed - state.figure if has_claim else None,  # type: ignore[operator]
        outcome=state.outcome if current_decision else None,
        outcome_name=OUTCOMES[state.outcome] if current_decision and state.outcome else None,
        outcome_says=remedy.outcome_says() if current_decision else None,
        decided=points if current_decision else None,
        decided_on=current_decision.on if current_decision else None,
        voted=is_voted,
        settled_at=settlement.position if settlement else None,
        settlement=_settlement(settlement, head) if settlement else None,
        settled_on=settlement.on if settlement else None,
        position=state.positions[-1],
        parties=parties,
        unheard=tuple(
            party for party in parties if party.code not in speakers and not state.is_closed
        ),
        fact_at=fact.position if fact else None,
        referred_to=remedy.awaited_body(),
        declined=declined_referral(reckoning, state),
        sent_back=state.sent_back is not None,
        unapplied=next((due_points for *_, due_points in unapplied_lines(reckoning, state)), None),
    )


def _next_turn(
    state: Dispute, raising: AnyRecorded, leaders: Leaders, cluster: str | None
) -> tuple[Role | None, str | None, DisputeDeadline | None]:
    """Return who must act next, what they must do, and by when; all None if nobody must."""
    role, step = _TURNS.get(state.stage, (None, None))
    if state.is_decided and not leaders.rules.asks_for("dispute.notice"):
        role, step = None, None
    if role is Role.HEAD and not leaders.has_heads:
        role = Role.STANDING_BODY
    deadline = leaders.deadline(cluster, state.stage) if role else None
    if deadline and deadline.due and deadline.due < (state.opening_event or raising).on:
        deadline = None  # it was raised after the meeting that it would have been due for
    if state.sent_back:
        step = "làm rõ và báo cáo lại"
        deadline = DisputeDeadline(state.sent_back.due, "hạn Hội đồng giao")
    return role, step, deadline


def _parties(
    leaders: Leaders, cluster: str | None, state: Dispute, fact: AnyRecorded | None
) -> tuple[OwedTold, ...]:
    """Return the parties: the units concerned, then whoever recorded the disputed points or fact.

    If no such recorder is found, the cluster's reviewer (normally its head) takes that role.
    """
    raising = state.past[0]
    reckoning = leaders.reckoning
    matter = raising.facts.matter
    facts = [fact] if fact else []
    if matter.unit and matter.criterion:
        [card] = reckoning.histories([Scorecard.stream_id(state.code(1), matter.unit)]).values()
        position = disputed_event(raising, card)
        facts += (
            event
            for event in card
            if event.position == position and event.author.role is not Role.MEMBER
        )
        if facts:
            papers = reprimands_in(reckoning, state.code(1), {matter.unit})
            applied_papers = (
                paper
                for paper in papers
                if paper.application and paper.application.position == position
            )
            facts += reckoning.events_at(
                [paper.forwarded for paper in applied_papers if not paper.duplicate_of]
            )
    units = matter.parties
    if matter.kind == "RANKING":
        result = result_of_units_cluster(
            reckoning, state.code(1), matter.unit or matter.raised_by, leaders.rules
        )
        units += tied_units(result, matter)
    reviewer = leaders.reviewer(cluster)
    member = partial(OwedTold, role=Role.MEMBER.value, role_name=Role.MEMBER.viet)
    recorders = [
        reviewer if event.author.role in {Role.HEAD, Role.DEPUTY} else body_of(event)
        for event in facts
    ]
    return tuple(dict.fromkeys((*(member(code=u) for u in units), *(recorders or [reviewer]))))


def _settlement(settlement: AnyRecorded, head: str) -> str:
    """Describe who withdrew a disagreement or recorded it as settled."""
    event = event_view(settlement)
    if type(settlement.facts) is DisagreementWithdrawn:
        return f"Đơn vị{attribution(event, head)._replace(corrected='')} đã rút ý kiến"
    recorder = head if settlement.author.role is Role.HEAD else event.author.role_name
    entry_note = attribution(event, head)._replace(corrected="")
    is_own = settlement.by.body == settlement.facts.matter.raised_by and not settlement.entered_for
    confirmation = "chính đơn vị nêu ý kiến đã ghi" if is_own else "không phải đơn vị tự xác nhận"
    points = "" if settlement.facts.points is None else f" {viet(settlement.facts.points)} điểm"
    return f"{recorder}{entry_note} ghi là đã thống nhất{points}; {confirmation}"


def _stage_start(events: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return the event by which the present stage began."""
    return next(
        event
        for event in reversed(events)
        if isinstance(event.facts, (DisagreementRaised, *PROCEDURAL_EVENTS))
    )

"""Query: the disagreements (ý kiến khác nhau) of a season: what waits, for whom, and since when.

The guidance sets no day for a disagreement (A.I.3). What it must be ready for is one: the
preparatory meeting, where the cluster can still settle it itself, and then the year-end
conference, which nominates by the figures.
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
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import Points, viet
from ledger.ledger import Ledger
from ledger.projections.cluster_result import result_around
from ledger.questions.answer import Answer, Moment, cut_view, event_view, unknown_season
from ledger.questions.disagreements.disputed import (
    declined_referral,
    disputed_event,
    unapplied_lines,
)
from ledger.questions.disagreements.ending import COURSE, ending_of
from ledger.questions.disagreements.leaders import DisputeDeadline, Leaders
from ledger.questions.disagreements.remedies import body_of, remedy_of
from ledger.questions.disagreements.ties import tied_units
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.owed.terms import OwedTold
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

    def led(self, text: str) -> str:
        """Return a text with the leaders called as in its cluster or block."""
        return leaders_called(text, self.cluster_kind)

    @property
    def but_declined(self) -> str:
        """Return `declined` after a comma, to follow whatever tells the decision; or nothing."""
        return f", {self.declined}" if self.declined else ""

    @property
    def is_unresolved(self) -> bool:
        """Return whether it has no result yet; one that only waits for its notice has one."""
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
    """Return a season's disagreements, or one. Unknown: there was no such season by then."""
    cut, at = ledger.cut(as_of, valid_on)
    rows = dispute_rows(ledger, ledger.reckoning(cut), season, code)
    asked = tuple(row for row in rows if _asked(row, state, turn, cluster))
    on = ledger.day_asked(as_of, valid_on)
    return Disputes(as_of=cut_view(at), valid_on=valid_on, season=season, on=on, disputes=asked)


def dispute_rows(
    ledger: Ledger, reckoning: Reckoning, season: str, code: str | None = None
) -> list[DisputeRow]:
    """Return their rows from a reckoning, which may suppose events."""
    if not reckoning.state(Season, season).version:
        raise unknown_season(ledger, season)
    on = reckoning.valid_on or ledger.today()
    rows = (
        _rows(reckoning, season, code, on) if code else reckoned(_rows)(reckoning, season, None, on)
    )
    return sorted(rows, key=lambda r: (r.turn is None, r.waiting_since or r.raised_on, r.dispute))


def _rows(reckoning: Reckoning, season: str, code: str | None, on: date) -> list[DisputeRow]:
    clusters = Leaders(reckoning, reckoning.state(Season, season), on)
    prefix = Dispute.stream_prefix(season)
    histories = reckoning.histories(
        [Dispute.stream_id(season, code)] if code else reckoning.streams(prefix)
    )
    return [row for stream, events in histories.items() if (row := _row(stream, events, clusters))]


def arose_on(ledger: Ledger, dispute: Dispute, cut: Cut | None = None) -> date:
    """Return the day on which the current round of a disagreement began; `date.min` without one.

    One that was raised at a meeting arose there, even if it was entered later.
    """
    if (begun := dispute.arose) is None:
        return date.min
    if stream := getattr(begun.facts, "meeting", None):
        return ledger.states_of(Meeting, [stream], cut)[0].held_on or begun.on
    return begun.on


def _asked(
    row: DisputeRow, state: StateAsked | None, turn: TurnAsked | None, cluster: str | None
) -> bool:
    return (
        (state is None or (state == "OPEN") == (row.turn is not None))
        and (turn is None or (row.turn is not None and row.turn.role == turn))
        and (cluster is None or row.cluster == cluster)
    )


def _row(stream: str, history: Sequence[AnyRecorded], clusters: Leaders) -> DisputeRow | None:
    """Return the row of a disagreement; None: it was raised by error."""
    state = Dispute.folded(stream, history)
    matter, events = state.matter, standing(history)
    raised = next((r for r in events if isinstance(r.facts, DisagreementRaised)), None)
    if matter is None or raised is None:
        return None
    cluster = clusters.of(matter.raised_by, raised.on)
    role, step, deadline = _next_turn(state, raised, clusters, cluster)
    decision = next(
        (r for r in reversed(events) if isinstance(r.facts, CouncilDecisionIssued)), None
    )
    decided = decision if state.decision is not None else None
    claims = state.claimed is not None and state.figure is not None
    voted = state.is_with_council and state.ballot is not None and state.ballot.ballot.carried
    if voted and state.ballot and state.ballot.sends_back:
        voted, step = False, "ghi việc trả lại để làm rõ"
    ends = (r for r in events if r.position == state.result)
    ending = next(ends, None) if state.is_closed else None
    settled = None if state.is_decided else ending
    head = clusters.title(Role.HEAD, cluster)
    read = clusters.read
    remedy = remedy_of(clusters, cluster, state, matter)
    fact = remedy.fact
    parties = _parties(clusters, cluster, state, fact)
    since = state.arose.order if state.arose else raised.order
    spoken = (r for r in events if type(r.facts) is not HearingFileFrozen)
    heard = {r.whose for r in spoken if r.order >= since}
    _, _, points, stood = ending_of(read, state)
    return DisputeRow(
        dispute=state.code(2),
        says=matter.words(),
        kind=matter.kind,
        subject=matter.subject,
        level=matter.level,
        instead=matter.instead,
        cluster=cluster,
        cluster_kind=clusters.kind(cluster),
        head=head,
        raised_by=matter.raised_by,
        unit=matter.unit,
        criterion=matter.criterion,
        stage=state.stage.value,
        stage_name=state.stage.viet,
        round=state.round,
        raised_on=raised.on,
        waiting_since=_began(events).on if role else None,
        turn=clusters.owes(role, cluster) if role else None,
        next_step="ký và ghi quyết định" if voted else step,
        due=deadline.due if deadline else None,
        due_for=deadline.due_for if deadline else None,
        figure=state.figure,
        changed_to=None if state.figure in {None, stood} else stood,
        claimed=state.claimed,
        in_dispute=state.claimed - state.figure if claims else None,  # type: ignore[operator]
        outcome=state.outcome if decided else None,
        outcome_name=OUTCOMES[state.outcome] if decided and state.outcome else None,
        outcome_says=remedy.outcome_says() if decided else None,
        decided=points if decided else None,
        decided_on=decided.on if decided else None,
        voted=voted,
        settled_at=settled.position if settled else None,
        settlement=_settlement(settled, head) if settled else None,
        settled_on=settled.on if settled else None,
        position=state.positions[-1],
        parties=parties,
        unheard=tuple(one for one in parties if one.code not in heard and not state.is_closed),
        fact_at=fact.position if fact else None,
        referred_to=remedy.awaited(),
        declined=declined_referral(read, state),
        sent_back=state.sent_back is not None,
        unapplied=next((named for *_, named in unapplied_lines(read, state)), None),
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
    if deadline and deadline.due and deadline.due < (state.arose or raising).on:
        deadline = None  # it was raised after the meeting that it would have been due for
    if state.sent_back:
        step = "làm rõ và báo cáo lại"
        deadline = DisputeDeadline(state.sent_back.due, "hạn Hội đồng giao")
    return role, step, deadline


def _parties(
    clusters: Leaders, cluster: str | None, state: Dispute, fact: AnyRecorded | None
) -> tuple[OwedTold, ...]:
    """Return the units, then who recorded the disputed fact; where nobody did, the head."""
    raised = state.past[0]
    read = clusters.read
    matter = raised.facts.matter
    facts = [fact] if fact else []
    if matter.unit and matter.criterion:
        [card] = read.histories([Scorecard.stream_id(state.code(1), matter.unit)]).values()
        at = disputed_event(raised, card)
        facts += (r for r in card if r.position == at and r.author.role is not Role.MEMBER)
        if facts:
            papers = reprimands_in(read, state.code(1), {matter.unit})
            own = (p for p in papers if p.application and p.application.position == at)
            facts += read.chosen([p.forwarded for p in own if not p.duplicate_of])
    units = matter.parties
    if matter.kind == "RANKING":
        result = result_around(read, state.code(1), matter.unit or matter.raised_by, clusters.rules)
        units += tied_units(result, matter)
    leads = clusters.reviewer(cluster)
    member = partial(OwedTold, role=Role.MEMBER.value, role_name=Role.MEMBER.viet)
    recorders = [leads if r.author.role in {Role.HEAD, Role.DEPUTY} else body_of(r) for r in facts]
    return tuple(dict.fromkeys((*(member(code=u) for u in units), *(recorders or [leads]))))


def _settlement(settled: AnyRecorded, head: str) -> str:
    event = event_view(settled)
    if type(settled.facts) is DisagreementWithdrawn:
        return f"Đơn vị{attribution(event, head)._replace(corrected='')} đã rút ý kiến"
    who = head if settled.author.role is Role.HEAD else event.author.role_name
    typed = attribution(event, head)._replace(corrected="")
    is_own = settled.by.body == settled.facts.matter.raised_by and not settled.entered_for
    agreed = "chính đơn vị nêu ý kiến đã ghi" if is_own else "không phải đơn vị tự xác nhận"
    points = "" if settled.facts.points is None else f" {viet(settled.facts.points)} điểm"
    return f"{who}{typed} ghi là đã thống nhất{points}; {agreed}"


def _began(events: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return the event by which the present stage began."""
    return next(r for r in reversed(events) if isinstance(r.facts, (DisagreementRaised, *COURSE)))

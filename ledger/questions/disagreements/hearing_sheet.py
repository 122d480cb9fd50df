"""Query: the hearing sheet (phiếu xét), with all that the council needs to decide a disagreement.

It shows the «stake» (which awards depend on the decision), each side with its documents
(«papers»), similar earlier cases, the consequences of each proposed score («figure»), and
how the council voted. Unlike the hearing file it is not frozen, and can be computed for any
point in time.

The «matter» is what is disputed, a «line» is a criterion on a scorecard, and the «report»
is the cluster's escalation to the council. The «course» is the procedural events of all
rounds. A «debt» is a follow-up action that somebody still owes.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from itertools import takewhile
from typing import Any

from ledger.aggregates.award import Award
from ledger.aggregates.award.terms import STEPS
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementReopened,
    Dispute,
    Effect,
    OpinionReserved,
    PositionStated,
)
from ledger.aggregates.dispute.events import Ballot
from ledger.aggregates.dispute.hearing import Motion, Vote
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.meeting.terms import Workplace
from ledger.aggregates.scorecard import Layer, LineRecomputed, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import movements
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef, Points
from ledger.ledger import AsOf, Ledger
from ledger.projections.cluster_result import ClusterResult
from ledger.projections.criteria import with_group
from ledger.projections.day_order import in_day_order
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    reason_of,
    version_view,
)
from ledger.questions.disagreements.decision_prerequisites import Hindrance, decision_prerequisites
from ledger.questions.disagreements.dispute_list import DisputeRow, arose_on, dispute_rows
from ledger.questions.disagreements.dispute_options import DisputeOptions, dispute_options
from ledger.questions.disagreements.ending import PROCEDURAL_EVENTS
from ledger.questions.disagreements.figures_by_date import (
    RestatedStep,
    dispute_by_date,
    restated_steps,
    split_at,
)
from ledger.questions.disagreements.hearing import evidence_documents
from ledger.questions.disagreements.precedents import LikeCase, precedents
from ledger.questions.disagreements.rulings import RulingView, ruling_of
from ledger.questions.disagreements.stake import DisputeStake, stake_of
from ledger.questions.disagreements.supposed_cluster import SupposedCluster
from ledger.questions.disagreements.ties import open_levels, tied_units
from ledger.questions.inspecting.corrections import original_entry_key
from ledger.questions.organising.council_size import ballot_notes, council_size
from ledger.questions.owed.debt_types import Debt
from ledger.questions.owed.debts import debts_of_unit_cluster
from ledger.questions.scoring.scorecard import LineTold, scorecard
from ledger.questions.scoring.standings import units_in_rank_order
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import asks_for_report
from ledger.rulebook.unitemised import codes_below


@dataclass(frozen=True, kw_only=True)
class ShownPaper:
    """A document that a side presented, with the event that names it."""

    document: DocumentRef
    position: int


@dataclass(frozen=True, kw_only=True)
class Statement:
    """An event by which a side set the disputed figure or spoke of it.

    `points` is the figure it set or asks for; `says` are the side's own words.
    """

    event: EventTold
    points: Points | None = None
    says: str | None = None


@dataclass(frozen=True, kw_only=True)
class SideView:
    """What one side did and said about the matter, in order, and its documents.

    `raised` tells whether it is the unit that disagrees.
    """

    body: str
    role: str
    role_name: str
    raised: bool
    statements: tuple[Statement, ...]
    papers: tuple[ShownPaper, ...] = ()


@dataclass(frozen=True, kw_only=True)
class BallotView:
    """How the council voted: by count, and by member where that is known.

    `result` says in words what was voted on and whether it was carried; `meeting` is the session.
    """

    position: int
    on: date
    ballot: Ballot
    votes: tuple[Vote, ...] = ()
    dissent: str | None = None
    motion: Motion | None = None
    result: str | None = None
    meeting: str | None = None
    notes: tuple[str, ...] = ()
    """What is wrong with its size or quorum, and the ballots that it repeats."""


@dataclass(frozen=True, kw_only=True)
class SessionView:
    """A session of the council that was held, with its members."""

    code: str
    held_on: date
    members: tuple[str, ...]
    absent_in_writing: tuple[str, ...] = ()
    workplaces: tuple[Workplace, ...] = ()


@dataclass(frozen=True, kw_only=True)
class PeerPoints:
    """What a member of the cluster has on the disputed criterion; or in all, with its `rank`."""

    unit: str
    points: Points
    rank: int | None = None


@dataclass(frozen=True, kw_only=True)
class AwardStep:
    """How far the unit's award has come: `status` is a code of `AWARD_STATUSES`."""

    level: str
    status: str

    @property
    def verb(self) -> str:
        """Return the step as a Vietnamese verb."""
        return STEPS[self.status]


class HearingSheet(Answer):
    """A disagreement as the council hears it.

    `sessions` are those of the council since the matter arose, at which it can have been heard;
    `session` is the last of them. `votable` and `decidable` tell whether a ballot and a decision
    can still be recorded. `waits_for` is the report that the cluster must make before the council
    can decide. `course` has the reports, results and reopenings of all rounds,
    and `fact` is the disputed rating or document of another body. `effects` are the lines that the
    decision set, and `orders` the ties that it broke, by award. One on a ranking has
    the cluster's `standings`, and the `tied` units that its decision can order. `owed` are its
    debts and, once it has ended, those on its unit's awards.
    """

    season: str
    council: str
    dispute: str
    matter: DisputeRow
    line: LineTold | None = None
    sides: tuple[SideView, ...]
    report: EventTold | None = None
    consequences: DisputeOptions
    award: AwardStep | None = None
    like: tuple[LikeCase, ...] = ()
    ballot: BallotView | None = None
    decision: EventTold | None = None
    session: SessionView | None = None
    sessions: tuple[SessionView, ...] = ()
    council_size: int | None = None
    votable: bool = False
    decidable: bool = False
    waits_for: tuple[Hindrance, ...] = ()
    stake: DisputeStake = DisputeStake()
    course: tuple[EventTold, ...] = ()
    fact: EventTold | None = None
    peers: tuple[PeerPoints, ...] = ()
    effects: tuple[Effect, ...] = ()
    orders: Mapping[str, tuple[str, ...]] = {}
    standings: tuple[PeerPoints, ...] = ()
    tied: tuple[str, ...] = ()
    open_tie: str | None = None
    """The highest award for which the `tied` units are not yet ordered."""
    owed: tuple[Debt, ...] = ()
    ruling: RulingView | None = None
    """What the decision did; before that, what the carried motion or else upholding would do."""
    under_way: Mapping[str, AwardStep] = {}
    """How far the awards of the units have come on which the matter bears."""
    unitemised: tuple[str, ...] = ()
    """The groups above the disputed line that hold a difference; a decision must say `itemises`."""
    partly_scored: tuple[str, ...] = ()
    """The cluster's units whose totals are provisional, because criteria await their scorer."""
    restated: tuple[RestatedStep, ...] = ()
    """The steps whose points by date differ from those first recorded or sealed."""

    @property
    def ruling_caption(self) -> str:
        """Return a Vietnamese caption for what `ruling` assumes: the vote, or acceptance."""
        is_voted = self.ruling and self.ruling.outcome != "ACCEPTED"
        return "Theo kết quả biểu quyết" if is_voted else "Nếu chấp nhận ý kiến"

    @property
    def provisional_note(self) -> str:
        """Return in Vietnamese whose totals are provisional; "" if all are fully scored."""
        units = ", ".join(self.partly_scored)
        return units and f"Tổng điểm của {units} là tạm tính: tiêu chí chưa chấm giữ điểm tự chấm."

    @property
    def is_in_words(self) -> bool:
        """Return whether the matter can be decided only in free text."""
        return self.matter.kind in {"CRITERION", "ELIGIBILITY", "OTHER"} and not self.fact

    @property
    def request(self) -> str | None:
        """Return the reason that the unit gave when it raised the disagreement."""
        statements = (statement for side in self.sides for statement in side.statements)
        return next(
            (
                statement.says
                for statement in statements
                if statement.event.topic == DisagreementRaised.topic
            ),
            None,
        )

    @property
    def other_effects(self) -> list[Effect]:
        """Return the decided lines other than the disputed one."""
        line = self.matter.unit, self.matter.criterion
        return [effect for effect in self.effects if (effect.unit, effect.criterion) != line]

    @property
    def earlier_course(self) -> tuple[EventTold, ...]:
        """Return the procedural events before the decision; none if all are escalations."""
        decided_at = self.decision and self.decision.position
        before = [*takewhile(lambda event: event.position != decided_at, self.course)]
        return tuple(before) if any(e.topic != DisagreementEscalated.topic for e in before) else ()

    @property
    def interested_units(self) -> set[str]:
        """Return the codes of the parties, and of the units whose award is at stake."""
        return {*(party.code for party in self.matter.parties if party.code), *self.stake.units}


def hearing_sheet(
    ledger: Ledger,
    season: str,
    code: str,
    *,
    tried: Decimal | None = None,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> HearingSheet:
    """Return the hearing sheet of a disagreement; `tried` is one more score to evaluate.

    Raises `Unknown` if the disagreement did not exist at the requested point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    return hearing_sheet_in(ledger, ledger.reckoning(cut), moment, season, code, tried)


def hearing_sheet_in(
    ledger: Ledger,
    reckoning: Reckoning,
    moment: AsOf,
    season: str,
    code: str,
    trial_points: Decimal | None = None,
) -> HearingSheet:
    """Build a hearing sheet from `reckoning`, a view of the journal at a point in time.

    It may include hypothetical events, which count for the matter, the ballot and the decision.
    """
    if not (rows := dispute_rows(ledger, reckoning, season, code)):
        raise Unknown(
            both(
                f"không có ý kiến khác nhau {code} trong năm thi đua {season}",
                f"There is no disagreement {code} in the season {season}.",
            )
        ).with_missing_code(Dispute.stream_prefix(season), code)
    row = rows[0]
    cut, valid_on = reckoning.cut, reckoning.valid_on
    unit = row.unit or row.raised_by
    season_stream = Season.stream_id(season)
    card_stream = Scorecard.stream_id(season, unit)
    award_stream = Award.stream_id(season, unit)
    stream = Dispute.stream_id(season, code)
    histories = reckoning.histories([stream, card_stream, award_stream, season_stream], whole=True)
    state = dispute_by_date(reckoning, Dispute.folded(stream, histories[stream]))
    events = in_day_order(state.past)
    card = with_group(
        reckoning, Scorecard.folded(card_stream, histories[card_stream]), row.criterion
    )
    on_card = row.criterion is not None and card.has_criterion_or_group(row.criterion)
    cluster = SupposedCluster(reckoning, season, unit)
    versions = FactVersions(histories[stream], reckoning)
    peers = {u: cluster.figure(u, row.criterion) for u in cluster.result.units}
    year = Season.folded(season_stream, histories[season_stream])
    head = _head(ledger, year, row, cut)
    rules = ledger.regulations.for_season(year, valid_on or ledger.today())
    arose = arose_on(ledger, state, cut)
    sessions = tuple(s for s in _sessions(ledger, season, cut) if s.held_on >= arose)
    result = cluster.result
    stake = stake_of(reckoning, state, trial_points, cluster)
    ruling = ruling_of(ledger, reckoning, state, cluster)
    steps = _award_steps_at_stake(result, stake, ruling, rules)
    award_step = _furthest_award_step(Award.folded(award_stream, histories[award_stream]), rules)
    if award_step and award_step.status == "GRANTED":  # shown even if it is not at stake
        steps[unit] = award_step
    # The tie-breaks on award quotas that this disagreement's decisions caused.
    ties = [event for event in result.guidance.past if event.causation in state.positions]
    procedure = (event for event in events if type(event.facts) in PROCEDURAL_EVENTS)
    course = (
        version_view(event, versions) if event.stream == stream else event_view(event)
        for event in in_day_order((*procedure, *ties))
    )
    return HearingSheet(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        council=year.council,
        dispute=code,
        matter=row,
        line=line_or_group(ledger, card, row.criterion or "", cut) if on_card else None,
        unitemised=(*card.unitemised_groups(row.criterion or "", Layer.COUNCIL),)
        if on_card
        else (),
        partly_scored=tuple(peer for peer, member in result.units.items() if member.score.lacking),
        sides=tuple(_sides(row, head, card, histories[card_stream], events, versions)),
        report=_last_event_view(events, DisagreementEscalated),
        consequences=dispute_options(reckoning, state, cluster, trial_points),
        award=award_step,
        like=precedents(ledger, stream, cut),
        ballot=_ballot(reckoning, state, events),
        decision=_last_event_view(events, CouncilDecisionIssued) if state.decision else None,
        session=sessions[-1] if sessions else None,
        sessions=sessions,
        council_size=council_size(reckoning, season, valid_on or ledger.today()),
        votable=state.can_record_ballot,
        decidable=state.is_decidable(needs_report=asks_for_report(rules)),
        waits_for=decision_prerequisites(rules, row),
        stake=stake,
        ruling=ruling,
        under_way={peer: step for peer, step in steps.items() if step},
        course=tuple(course),
        restated=restated_steps(reckoning, state),
        fact=event_view(reckoning.events_at([row.fact_at])[0]) if row.fact_at else None,
        effects=state.decision.effects if state.decision else (),
        orders=_tie_orders(ties, state),
        standings=tuple(_ranked_totals(result)) if row.kind in {"RANKING", "NOMINATION"} else (),
        tied=tied_units(result, state.matter),
        open_tie=next(iter(open_levels(result, state.matter)), None),
        owed=tuple(
            debt
            for debt in debts_of_unit_cluster(reckoning, season, ledger.today(), unit)
            if _belongs_on_sheet(debt, row, state)
        ),
        peers=_highest_first(peers),
    )


def _award_steps_at_stake(
    result: ClusterResult, stake: DisputeStake, ruling: RulingView | None, rules: Regulation
) -> dict[str, AwardStep | None]:
    """Return how far the award has come for each member that the decision could affect."""
    affected_units = [*stake.units]
    if ruling:
        affected_units += (shift.unit for shift in ruling.shifts if shift.at_stake)
    return {
        unit: _furthest_award_step(result.units[unit].award, rules)
        for unit in affected_units
        if unit in result.units
    }


def _ranked_totals(result: ClusterResult) -> Iterator[PeerPoints]:
    for unit in units_in_rank_order(result.placing):
        if (total := result.units[unit].score.figure) is not None:
            yield PeerPoints(unit=unit, points=total, rank=result.placing.ranks[unit])


def _tie_orders(ties: Sequence[AnyRecorded], state: Dispute) -> dict[str, tuple[str, ...]]:
    """Return by award the order in which the current decision put the tied units."""
    return {
        tie.facts.level: tie.facts.units
        for tie in ties
        if isinstance(tie.facts, QuotaTieDecided)
        and state.decision
        and tie.causation == state.result
    }


def _belongs_on_sheet(debt: Debt, row: DisputeRow, state: Dispute) -> bool:
    """Return whether a follow-up action is the disagreement's own, or a related one of its unit."""
    if debt.dispute == row.dispute:
        return True
    if state.is_closed and debt.level and debt.unit == row.unit and not debt.dispute:
        return True
    return bool(row.fact_at) and (debt.code, debt.unit) == ("WITHDRAWAL_UNANSWERED", row.unit)


def _highest_first(points_by_unit: Mapping[str, Decimal | None]) -> tuple[PeerPoints, ...]:
    """Return the units that have points, from the highest down, then by code."""
    pairs = sorted(points_by_unit.items(), key=lambda pair: (-(pair[1] or 0), pair[0]))
    return tuple(
        PeerPoints(unit=unit, points=points) for unit, points in pairs if points is not None
    )


def scored_line(ledger: Ledger, season: str, unit: str, code: str, cut: Cut) -> LineTold | None:
    """Return a unit's criterion, group or total; None if its scorecard has no such code."""
    reckoning = ledger.reckoning(cut)
    card = with_group(reckoning, reckoning.state(Scorecard, season, unit), code)
    line = line_or_group(ledger, card, code, reckoning.cut)
    return line if card.has_criterion_or_group(code) else None


def line_or_group(ledger: Ledger, card: Scorecard, code: str, cut: Cut) -> LineTold | None:
    """Return a scorecard's line; for a known group or the total, with its maximum and sums."""
    season = Scorecard.part(card.stream, "season")
    unit = card.unit
    view = scorecard(ledger, season, unit, as_of=cut.position, valid_on=cut.valid_on)
    line = next((line for line in view.lines if line.criterion == code), None)
    if code not in card.groups:
        return line
    # The group gets a sum in each scoring layer in which its first criterion has points.
    first = next(part for part in view.lines if part.criterion in card.groups[code])
    layers = zip(Layer, ("own", "review", "agreed", "council"), strict=True)
    sums: dict[str, Any] = {
        field: card.figure(code, layer)
        for layer, field in layers
        if getattr(first, field) is not None
    }
    leaf = card.leaf_or_group(code)
    line = line or LineTold(criterion=code, name="Tổng điểm")
    return replace(line, type=leaf.type, max=leaf.max, **sums)


def _head(ledger: Ledger, season: Season, row: DisputeRow, cut: Cut) -> str | None:
    """Return the unit that led the cluster when the disagreement was raised."""
    cluster = ledger.state(Cluster, row.cluster, until=cut)
    return cluster.holder("HEAD", season.clamp_date(row.raised_on), season.code(1))


def _side_of(recorded: AnyRecorded, head: str | None) -> tuple[str, Role]:
    """Return the organisation and role that an event is attributed to, whoever entered it."""
    if isinstance(recorded.facts, SelfScoreSubmitted) and not recorded.facts.unsent:
        return recorded.stream.rpartition("/")[2], Role.MEMBER
    if isinstance(recorded.facts, LineRecomputed) and head:
        return head, Role.HEAD
    if recorded.on_behalf_of and recorded.by.role is Role.DEPUTY:
        return recorded.on_behalf_of, Role.HEAD
    return recorded.whose or recorded.author.body, recorded.author.role


def _sides(
    row: DisputeRow,
    head: str | None,
    card: Scorecard,
    history: Sequence[AnyRecorded],
    events: Sequence[AnyRecorded],
    versions: FactVersions,
) -> Iterator[SideView]:
    """Yield the sides, the unit that disagrees first.

    A side is a party, has spoken to the matter, or set the disputed line before it was raised.
    """
    raising = next(event for event in events if isinstance(event.facts, DisagreementRaised))
    earlier, _ = split_at(standing(history), raising)
    earlier_positions = {event.position for event in earlier}
    statements = [
        (event, points)
        for event, points in _figures_set(card, history, row.criterion)
        if event.position in earlier_positions
    ]
    statements += [
        (event, vars(event.facts).get("claimed", vars(event.facts).get("points")))
        for event in events
        if type(event.facts)
        in {DisagreementRaised, PositionStated, OpinionReserved, DisagreementReopened}
    ]
    by_side: dict[tuple[str, Role], list[tuple[AnyRecorded, Decimal | None]]] = {}
    for recorded, points in statements:
        by_side.setdefault(_side_of(recorded, head), []).append((recorded, points))
    raising_side = (row.raised_by, Role.MEMBER)
    # A silent party is a side too. Only as a member or the head can one body be a second side.
    for party in row.parties:
        code = head if party.role == Role.HEAD else party.code
        role = Role(party.role)
        is_listed = any(body == code for body, _ in by_side)
        if code and (role in {Role.MEMBER, Role.HEAD} or not is_listed):
            by_side.setdefault((code, role), [])
    for body, role in sorted(by_side, key=lambda side: side != raising_side):
        entries = by_side[body, role]
        yield SideView(
            body=body,
            role=role.value,
            role_name=row.head if role is Role.HEAD else role.viet,
            raised=(body, role) == raising_side,
            statements=tuple(
                Statement(
                    event=version_view(event, versions)
                    if event.position in versions.events
                    else event_view(event),
                    points=points,
                    says=_stated_reason(event.facts, row.criterion),
                )
                for event, points in entries
            ),
            papers=tuple(
                ShownPaper(document=paper, position=event.position)
                for event, _ in entries
                for paper in (
                    *_source_document(event),
                    *evidence_documents(event.facts, row.criterion),
                )
            ),
        )


def _figures_set(
    card: Scorecard, history: Sequence[AnyRecorded], code: str | None
) -> Iterator[tuple[AnyRecorded, Decimal | None]]:
    """Yield the events that set the disputed points, with those points.

    For a group or the total, that is the last event of each command that set anything in it.
    """
    changes = movements(card.stream, standing(history))
    if code is None or code not in card.groups:
        yield from (
            (event, move.after)
            for event, moves in changes
            for move in moves
            if move.criterion == code
        )
        return
    lines = {code, *codes_below(card.groups, code)}
    replayed_card = Scorecard(stream=card.stream)
    last = {}
    entry_of = original_entry_key(history)
    for recorded, moves in changes:
        replayed_card = replayed_card.after(recorded).with_group(code, card.groups[code])
        if any(move.criterion in lines for move in moves):
            layer = Layer.SELF if moves[0].layer == "SELF" else Layer.COUNCIL
            last[entry_of(recorded)] = recorded, replayed_card.figure(code, layer)
    yield from last.values()


def _source_document(statement: AnyRecorded) -> tuple[DocumentRef, ...]:
    """Return the source document from which a side's statement was entered, if any."""
    return (statement.source,) if statement.source and Dispute.owns(statement.stream) else ()


def _stated_reason(facts: Event, criterion: str | None) -> str | None:
    """Return what a side said: its reason, or the note on the criterion in its self-score."""
    if isinstance(facts, SelfScoreSubmitted):
        return next((n.note for n in facts.notes if n.criterion == criterion), None)
    return reason_of(facts)


def _last_event_view(events: Sequence[AnyRecorded], kind: type) -> EventTold | None:
    event = next((r for r in reversed(events) if isinstance(r.facts, kind)), None)
    return event_view(event) if event else None


def _ballot(
    reckoning: Reckoning, state: Dispute, events: Sequence[AnyRecorded]
) -> BallotView | None:
    """Return the current round's ballot, or else the vote count in its decision, or None."""
    vote = state.ballot or state.decision
    if vote is None or vote.ballot is None:
        return None
    recorded = next(
        event
        for event in events
        if event.facts is vote or (vote is state.decision and event.position == state.result)
    )
    return BallotView(
        position=recorded.position,
        on=recorded.on,
        ballot=vote.ballot,
        notes=ballot_notes(reckoning, recorded),
        votes=state.ballot.votes if state.ballot else (),
        dissent=vote.dissent,
        motion=state.ballot.motion if state.ballot else None,
        result=(state.ballot.motion_words() or None) if state.ballot else None,
        meeting=vote.meeting.rpartition("/")[2] if vote.meeting else None,
    )


def _furthest_award_step(award: Award, rules: Regulation) -> AwardStep | None:
    """Return the furthest step of an award: granted, proposed or nominated, the highest first."""
    granted_level = next(
        (level for level in rules.in_order(award.levels) if award.is_granted(level)), None
    )
    for level, status in (
        (granted_level, "GRANTED"),
        (award.proposed_level, "PROPOSED"),
        (award.nominated, "NOMINATED"),
    ):
        if level is not None:
            return AwardStep(level=level, status=status)
    return None


def _sessions(ledger: Ledger, season: str, cut: Cut | None) -> list[SessionView]:
    """Return the council's sessions in the season that name their members, in order."""
    streams = ledger.journal.streams(Meeting.stream_prefix(season), cut)
    sessions = []
    for history in ledger.journal.histories(streams, cut).values():
        for recorded in standing(history):
            facts = recorded.facts
            is_council = isinstance(facts, MeetingHeld) and facts.kind is MeetingKind.COUNCIL
            if is_council and facts.members:
                session = SessionView(
                    code=recorded.stream.rpartition("/")[2],
                    held_on=facts.held_on,
                    members=facts.members,
                    absent_in_writing=facts.absent_in_writing,
                    workplaces=facts.workplaces or (),
                )
                sessions.append(session)
    return sorted(sessions, key=lambda session: (session.held_on, session.code))

"""Query: the effects of a council's decision on a disagreement, recorded or hypothetical.

A «ruling» is the content of a decision, and its «parts» are the commands or events that
carry it out. The view shows how ranks and awards change («shifts»), which awards go to
other units («handovers»), and what other organisations («bodies») are asked to do.

The messages contain the codes of units and organisations; the caller replaces them by names.

The cluster is compared without and with the ruling's events (`SupposedCluster`). A «remedy» gives
the commands that carry out a ruling. A `Reckoning` is a read-only view at one point in time.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from typing import Any

from ledger.aggregates.award import NominationEnded
from ledger.aggregates.cluster import Cluster, LeadershipAssigned, LeadershipEnded
from ledger.aggregates.conduct import ShortcomingWithdrawn
from ledger.aggregates.dispute import Dispute, DisputeMatter, Effect
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.journal import Act, Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.refusals import LedgerError
from ledger.ledger import Ledger
from ledger.projections.cluster_result import ClusterResult, cluster_histories
from ledger.projections.history import units_of
from ledger.questions.awarding.award_state import state_pairs
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.disagreements.figures_by_date import split_at
from ledger.questions.disagreements.handovers import FollowUp, Handover, follow_ups, handovers
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.remedies import (
    ACCEPTED_IN_PART,
    DisputeRemedy,
    Ruling,
    remedy_of,
)
from ledger.questions.disagreements.supposed_cluster import SupposedCluster
from ledger.questions.supposing.shifts import Shift, shifts
from ledger.questions.supposing.supposed_cards import hypothetical_event
from ledger.rulebook.leadership import VIET_LEADS


@dataclass(frozen=True, kw_only=True)
class RulingView:
    """What a ruling `does` besides points and ties, and what it `asks` of the body `referred_to`.

    `shifts` are the totals, ranks and awards that it changes by itself, as of its own moment;
    `changes` has them in words. `handovers` are the awards among them, the highest first, and
    `follow_ups` what other bodies must do about those. `is_partial`: it grants a part of the claim.
    """

    outcome: str | None = None
    does: tuple[str, ...] = ()
    referred_to: str | None = None
    asks: str | None = None
    shifts: tuple[Shift, ...] = ()
    changes: tuple[str, ...] = ()
    handovers: tuple[Handover, ...] = ()
    follow_ups: tuple[FollowUp, ...] = ()
    is_partial: bool = False
    is_order: bool = False
    """Whether it orders tied units."""
    issuer: str | None = None
    """The name of the body that issued the reprimands which it refers, if that is recorded."""

    @property
    def outcome_words(self) -> str:
        """What the council did, in Vietnamese words that follow «Hội đồng»."""
        if self.is_partial:
            return ACCEPTED_IN_PART
        if self.is_order and self.outcome == "OTHERWISE":
            return "xếp thứ tự các đơn vị ngang nhau"
        return next((name for code, name in OUTCOMES.items() if code == self.outcome), "")

    @property
    def orders(self) -> tuple[str, ...]:
        """What it does and asks, in sentences."""
        if not (self.referred_to and self.asks):
            return self.does
        return *self.does, FollowUp(body=self.referred_to, asks=self.asks).says


def remedy_in(
    reckoning: Reckoning,
    state: Dispute,
    matter: DisputeMatter,
    cluster: SupposedCluster,
    on: date | None = None,
) -> DisputeRemedy:
    """Return a disagreement's remedy on a day, by default that of its last event."""
    leaders = Leaders(
        reckoning, reckoning.state(Season, state.code(1)), on or max(r.on for r in state.past)
    )
    return remedy_of(leaders, cluster.result.cluster or None, state, matter)


def describe_outcome(reckoning: Reckoning, state: Dispute) -> str | None:
    """Return the outcome of a disagreement in words for readers; None if it is not decided."""
    if not (state.decision and state.matter):
        return None
    leaders = Leaders(
        reckoning, reckoning.state(Season, state.code(1)), max(r.on for r in state.past)
    )
    cluster = leaders.cluster_of(state.matter.raised_by, state.past[0].on)
    return remedy_of(leaders, cluster, state, state.matter).outcome_says()


def simulate_commands(reckoning: Reckoning, parts: Iterable[Act[Any]]) -> list[AnyRecorded]:
    """Simulate the commands `parts` and return their events, skipping any that is refused."""
    events: list[tuple[str, Any]] = []
    for part in parts:
        with suppress(LedgerError):
            [history] = reckoning.histories([part.stream], undated=True).values()
            new_events = part.decision(part.kind.folded(part.stream, history))
            payloads = new_events if isinstance(new_events, list) else [new_events]
            events += ((part.stream, facts) for facts in payloads)
    return [
        hypothetical_event(*event, position)
        for position, event in enumerate(events, reckoning.cut.position + 1)
    ]


def ruling_of(
    ledger: Ledger, reckoning: Reckoning, state: Dispute, cluster: SupposedCluster
) -> RulingView | None:
    """Return the effects of the council's decision, or a forecast if there is none yet.

    The forecast is for the motion that won the council's vote, or else for accepting the claim.
    Returns None if the disagreement ended without a decision, if the motion changes nothing
    (STANDS), or if it is only about points and no motion with points was carried.
    """
    if not (matter := state.matter) or (state.is_closed and not state.decision):
        return None
    remedy = remedy_in(reckoning, state, matter, cluster, reckoning.valid_on or ledger.today())
    if state.decision:
        return _recorded_ruling(remedy, cluster)
    motion = state.ballot.motion if state.ballot and state.ballot.ballot.has_passed else None
    if motion and motion.points is not None:
        return _forecast_voted_points(remedy, cluster, motion.points)
    ruling = Ruling((motion and motion.outcome) or "ACCEPTED")
    is_only_about_points = matter.kind == "SCORE" and not remedy.fact
    if ruling.outcome == "STANDS" or is_only_about_points:
        return None
    parts = simulate_commands(reckoning, remedy.parts(ruling))
    after = SupposedCluster(reckoning, remedy.season, remedy.unit, parts) if parts else cluster
    body = remedy.follow_up_body(ruling, reckoning)
    return _view(remedy, ruling, parts=parts, body=body, before=cluster, after=after.result)


def _forecast_voted_points(
    remedy: DisputeRemedy, cluster: SupposedCluster, points: Decimal
) -> RulingView:
    """Return the effects of setting the disputed criterion to the points that were voted for."""
    unit, criterion = remedy.unit, remedy.matter.criterion or ""
    current_points = cluster.figure(unit, criterion)
    effects = [Effect(unit=unit, criterion=criterion, before=current_points, after=points)]
    ruling = Ruling(remedy.outcome_by_points(effects), effects)
    members = {**cluster.result.units, unit: cluster.member(unit, {(unit, criterion): points})}
    after = replace(cluster.result, units=members)
    return _view(remedy, ruling, parts=(), body=None, before=cluster, after=after)


def decided_ruling(ledger: Ledger, season: str, code: str, cut: Cut) -> RulingView | None:
    """Return what the decision on a disagreement did; None if its present round has none."""
    reckoning = ledger.reckoning(cut)
    state = reckoning.state(Dispute, season, code)
    if not (state.decision and (matter := state.matter)):
        return None
    cluster = SupposedCluster(reckoning, season, matter.unit or matter.raised_by)
    return ruling_of(ledger, reckoning, state, cluster)


def _recorded_ruling(remedy: DisputeRemedy, cluster: SupposedCluster) -> RulingView:
    """Return the effects of a decision, by comparing the cluster with and without its events."""
    reckoning, decision, result = remedy.reckoning, remedy.decision, cluster.result
    histories = {
        **cluster_histories(reckoning, remedy.season, result.cluster, result.members),
        **reckoning.histories([Cluster.stream_id(result.cluster)]),
    }
    later = [
        event
        for history in histories.values()
        for event in split_at(standing(history), decision)[1]
    ]
    # If the decision was corrected, its events may name a replaced version as their cause.
    versions = {decision.position, *(decision.corrects.replaced if decision.corrects else ())}
    parts = [
        event
        for event in sorted(later, key=lambda event: event.position)
        if event.causation in versions or vars(event.facts).get("dispute") == decision.stream
    ]
    before, after = cluster, cluster
    if parts and decision.position > reckoning.cut.position:  # a dry run, not yet stored
        before = SupposedCluster(reckoning.supposing(), remedy.season, remedy.unit)
    elif parts:
        # The registers that the decision was entered into are needed, whatever their days.
        omitted_events = [
            event
            for event in later
            if not (Season.owns(event.stream) or Cluster.owns(event.stream))
            or event.position > decision.position
        ]
        before = SupposedCluster(reckoning, remedy.season, remedy.unit, without=omitted_events)
        own_events = {part.position for part in parts}
        others = [event for event in omitted_events if event.position not in own_events]
        after = SupposedCluster(reckoning, remedy.season, remedy.unit, without=others)
    ruling, body = remedy.last_ruling, decision.facts.referred_to
    return _view(remedy, ruling, parts=parts, body=body, before=before, after=after.result)


def _view(
    remedy: DisputeRemedy,
    ruling: Ruling,
    *,
    parts: Sequence[AnyRecorded],
    body: str | None,
    before: SupposedCluster,
    after: ClusterResult,
) -> RulingView:
    """Compare the cluster `before` and `after` a ruling; `body` is asked to follow it up."""
    unit_shifts = shifts(before.result.placing, after.placing)
    rules = before.rules
    effect_lines = effect_table(
        state_pairs(before.result, after, (s.unit for s in unit_shifts)), rules
    ).lines()
    award_handovers = tuple(handovers(unit_shifts, after.placing, rules))
    ended_nominations = [
        (units_of(part)[0], part.facts.level)
        for part in parts
        if type(part.facts) is NominationEnded
    ]
    awards = {
        unit: remedy.award_at_decision(unit)
        for unit in before.result.units
        if award_handovers or ended_nominations
    }
    does = (
        says for part in parts if (says := _operative_sentence(remedy, part.facts, units_of(part)))
    )
    issuers = {paper.issuer for paper in remedy.reprimands(ruling)} if body else set()
    broken_ties = {part.facts.level for part in parts if type(part.facts) is QuotaTieDecided}
    return RulingView(
        outcome=ruling.outcome,
        does=(*does, *remedy.declares(ruling)),
        referred_to=body,
        asks=remedy.request(ruling) if body else None,
        shifts=tuple(unit_shifts),
        changes=(*effect_lines, *(handover.says for handover in award_handovers)),
        handovers=award_handovers,
        follow_ups=follow_ups(remedy, award_handovers, ended_nominations, awards, broken_ties),
        is_partial=remedy.is_partial(ruling),
        is_order=bool(broken_ties),
        issuer=issuers.pop() if len(issuers) == 1 else None,
    )


def _operative_sentence(remedy: DisputeRemedy, part: Event, units: Sequence[str]) -> str | None:
    """Return the sentence of the decision's document that orders one of its events, or None."""
    match part:
        case ShortcomingWithdrawn() if remedy.fact:
            paper = remedy.fact.facts.document.printed
            return phrase(
                "Rút kết luận về hạn chế, khuyết điểm của {unit} nêu tại {paper}",
                unit=units[0], paper=paper,
            )  # fmt: skip
        case NominationEnded(level=level):
            award = phrase(part.display_names.award(level))
            return phrase("Thôi suy tôn {award} đối với {unit}", award=award, unit=units[0])
        case LeadershipEnded(unit=unit, role=role, to_day=day):
            lead = phrase(VIET_LEADS[role])
            return phrase("{unit} thôi làm {role} sau ngày {day}", unit=unit, role=lead, day=day)
        case LeadershipAssigned(unit=unit, role=role, season=season, from_day=day):
            return phrase(
                "Phân công {unit} làm {role} năm {season}, từ ngày {day}",
                unit=unit, role=phrase(VIET_LEADS[role]), season=season, day=day,
            )  # fmt: skip
    return None

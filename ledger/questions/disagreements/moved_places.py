"""Query: the nominations, proposals and grants that lost their award slot, and the cause.

Quotas limit each award («level») to a few slots («places»), which go to the best-ranked
units. For example, a nominee loses its slot when the council gives a rival more points.

A slot is lost if the unit holds none today, but held one at a step of its award
(nomination, proposal or grant), either as the ledger knew it then or by the dates of the
documents. A nomination that never had a slot loses none: clusters vote, and may nominate
such a unit.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from ledger.aggregates import award, dispute, scorecard
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.projections.cluster_result import ClusterResult, cluster_result, histories_of, result_of
from ledger.projections.history import units_of
from ledger.projections.inversions import happened_after
from ledger.projections.projection import kind_of
from ledger.projections.rosters import bearing_on, rosters
from ledger.questions.awarding.award_grounds import AwardGrounds
from ledger.questions.awarding.nominations import ENDINGS, dropped_in
from ledger.questions.awarding.outcomes import OutcomeStep, cluster_outcomes
from ledger.questions.disagreements.disputed import is_referred, outside_fact
from ledger.rulebook.placing import AwardPlaces

OUTSIDE = ("party-rating", "reprimand", "conduct")
"""The kinds of streams whose records a decision refers back to the organisation that made them."""


class MovedPlace(NamedTuple):
    """A change in a unit's award slots, and the council's decision that caused it, if any."""

    unit: str
    step: OutcomeStep
    decision: AnyRecorded | None

    @property
    def lost(self) -> set[str]:
        """The awards for which the unit held a slot or was tied, and is now out."""
        before, after = self.step.before, self.step.after
        return {*before.inside, *({*before.tied} - {*after.tied})} - {*after.inside}

    @property
    def won(self) -> set[str]:
        """The awards for which the unit gained a slot."""
        return {*self.step.after.inside} - {*self.step.before.inside}


class LostPlace(NamedTuple):
    """An award in progress or granted that has lost its slot or its nomination.

    `step` is its latest nomination, proposal or grant. `cause` is the event that took the slot,
    or the `decision` on a disagreement that led to that event. `is_unfit` means that there was
    no such decision, and the unit has ceased to qualify for the award.
    """

    unit: str
    level: str
    step: AnyRecorded
    cause: AnyRecorded
    decision: AnyRecorded | None
    is_by_rank: bool
    is_unfit: bool = False


def carries_out(  # noqa: PLR0911 — one for each kind of step
    decision: dispute.CouncilDecisionIssued, stream: str, step: AnyRecorded
) -> bool:
    """Return whether the event `step` is of a kind that implements the council's decision.

    `stream` is the stream of the decided disagreement.
    """
    matter, facts, body = decision.matter, step.facts, decision.referred_to
    if decision.applies_fact and not isinstance(facts, dispute.PositionStated):
        return bool(body) and type(facts) is award.AwardCancelled and matter.unit in units_of(step)
    if isinstance(facts, award.AwardNominated) and matter.kind == "NOMINATION":
        if facts.level != matter.level:  # the unit that was replaced gets another award
            is_moved = decision.carried_out or decision.chosen_level
            return bool(is_moved) and matter.unit in units_of(step)
        return bool(body) and (decision.chosen or matter.instead) in units_of(step)
    if isinstance(facts, QuotaTieDecided | award.AwardNominated):
        is_open = body or type(facts) is QuotaTieDecided
        return bool(is_open) and matter.kind == "RANKING" and decision.outcome != "STANDS"
    if isinstance(facts, scorecard.ReprimandReversed):
        return bool(body) and matter.unit in units_of(step)
    if isinstance(facts, CriteriaSetIssued | scorecard.CriterionAdjusted):
        line = vars(facts).get("criterion", matter.criterion)
        return bool(body) and (matter.kind, matter.criterion) == ("CRITERION", line)
    if isinstance(facts, scorecard.CouncilScoreDetermined) and matter.kind == "CRITERION":
        return bool(body) and all(line.criterion == matter.criterion for line in facts.lines)
    if isinstance(facts, dispute.PositionStated):
        return (step.stream, facts.stated_by) == (stream, body)
    is_its_fact = kind_of(step.stream) in OUTSIDE and matter.unit in units_of(step)
    return bool(body) and is_its_fact and body in {step.whose, step.author.body}


def answers_referral(reckoning: Reckoning, season: str, step: AnyRecorded) -> bool:
    """Return whether `step` is an organisation's first change to a record referred back to it."""
    if kind_of(step.stream) not in OUTSIDE or step.corrects:
        return False
    earlier = reckoning.at((step.act_from or step.position) - 1)
    case_code = vars(step.facts).get("code")
    for state in earlier.states(dispute.Dispute, season).values():
        if state.awaits not in {step.whose, step.author.body, step.by.body} - {None}:
            continue
        if not (state.matter and state.matter.unit in units_of(step)):
            continue
        fact = outside_fact(state, earlier.below)
        if not fact or fact.stream != step.stream:
            continue
        if vars(fact.facts).get("code") in {None, case_code} and is_referred(earlier, state, fact):
            return True
    return False


@reckoned
def decisions_in(reckoning: Reckoning, season: str, cluster: str) -> Sequence[AnyRecorded]:
    """Return in order the decisions on a cluster's disagreements whose outcome is not STANDS."""
    streams = (
        bearing_on(reckoning, cluster, dispute.Dispute.stream_prefix(season)) if cluster else ()
    )
    events = (r for history in reckoning.histories(streams).values() for r in standing(history))
    decisions = (r for r in events if type(r.facts) is dispute.CouncilDecisionIssued)
    members = {unit for unit, _ in rosters(reckoning, season).get(cluster, ())}
    of_members = (r for r in decisions if r.facts.matter.raised_by in members)
    return sorted((r for r in of_members if r.facts.outcome != "STANDS"), key=lambda r: r.order)


def moved_places(reckoning: Reckoning, season: str, cluster: str) -> Sequence[MovedPlace]:
    """Return, by unit and in order, how decisions changed the places in a cluster."""
    moves = _moves(reckoning, season, cluster) if decisions_in(reckoning, season, cluster) else ()
    return [move for move in moves if move.decision]


@reckoned
def _moves(reckoning: Reckoning, season: str, cluster: str) -> Sequence[MovedPlace]:
    """Return every change of award slots in a cluster. Slow: it replays the cluster's year."""
    decisions = decisions_in(reckoning, season, cluster)
    on = reckoning.valid_on or reckoning.state(Season, season).ends_on or date.max
    return [
        MovedPlace(unit, step, next(reversed(_causes(decisions, step.events)), None))
        for unit, history in cluster_outcomes(reckoning, season, cluster, on).items()
        for step in history.steps
        if (step.before.inside, step.before.tied) != (step.after.inside, step.after.tied)
    ]


def _causes(decisions: Sequence[AnyRecorded], act: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the decisions recorded with the events `act`, or else those that they carry out."""
    begins = {r.act_from for r in act} - {None}
    containing = [
        ruling
        for ruling in decisions
        if ruling.act == act[0].act or (ruling.corrects and ruling.corrects.act_from in begins)
    ]
    return containing or [
        ruling
        for ruling in decisions
        if any(r.order > ruling.order and _obeys(ruling, r) for r in act)
    ]


def _obeys(decision: AnyRecorded, step: AnyRecorded) -> bool:
    """Return whether a step carries out a decision, also if a clerk enters it for another body."""
    as_clerks_own = step.model_copy(update={"on_behalf_of": None, "represented": None})
    return any(
        carries_out(decision.facts, decision.stream, event) for event in (step, as_clerks_own)
    )


@reckoned
def lost_places(reckoning: Reckoning, season: str, cluster: str) -> Sequence[LostPlace]:
    """Return a cluster's awards that have lost their slot and still need attention.

    A loss is no longer listed once the nomination, proposal or grant ends, the slot is regained
    or a review upholds the award.
    """
    if not cluster:
        return ()
    full_result = cluster_result(reckoning, season, cluster)
    if not any(member.award.past for member in full_result.staying):
        return ()
    result = full_result.as_asked
    endings = dropped_in(result)
    open_losses = []
    for member in result.staying:
        awards = member.award
        for level in result.rules.in_order(filter(awards.stages_in_quota, awards.levels)):
            reviews = (r for r in awards.past if type(r.facts) is award.AwardReviewClosed)
            on_level = (r for r in reviews if r.facts.level == level and not r.facts.complaint)
            reviewed_at = max(map(_typed_at, on_level), default=0)
            ending = endings.get((member.unit, level))
            is_open = ending == ENDINGS["REPLACED"] and due_instead(full_result, member.unit, level)
            if is_open or not ending:
                losses = [*_losses(reckoning, result, awards, level)]
                open_losses += [loss for position, loss in losses[-1:] if position > reviewed_at]
    return open_losses


def due_instead(result: ClusterResult, unit: str, lost_level: str) -> str | None:
    """Return the award for which a unit that lost a place can now be nominated.

    A lower award counts even if nobody asks for it any more, since its nominee has moved up.
    """
    rules, awards = result.rules, result.units[unit].award
    lower = (c for c in result.placing.gives(unit) if rules.rank[c] > rules.rank[lost_level])
    codes = (*result.as_asked.placing.gives(unit), *lower)
    return next((c for c in codes if c in rules.requestable and not awards.stages(c)), None)


def _losses(
    reckoning: Reckoning, result: ClusterResult, awards: award.Award, level: str
) -> Iterator[tuple[int, LostPlace]]:
    """Yield (position, loss) for each loss of an award's slot or nomination."""
    season, unit = awards.code(1), awards.code(2)
    steps = awards.verdict_events(level)
    if by_rank := _loss_by_rank(reckoning, result, awards, level):
        yield by_rank
    for event in () if awards.is_nominated(level) else awards.past:
        is_ended = type(event.facts) is award.NominationEnded and event.facts.level == level
        if is_ended and any(r.order < event.order for r in steps[1:]):
            for cause in _causes(decisions_in(reckoning, season, result.cluster), [event]):
                yield (
                    event.position,
                    LostPlace(unit, level, steps[-1], cause, cause, is_by_rank=False),
                )


def _loss_by_rank(
    reckoning: Reckoning, result: ClusterResult, awards: award.Award, level: str
) -> tuple[int, LostPlace] | None:
    """Return (position, loss) if an award lost its slot; None if it has one, or never had one."""
    season, unit, cluster = awards.code(1), awards.code(2), result.cluster
    places = result.placing.awards.get(level) if result.has_places else None
    if not places or unit in places.inside:
        return None
    is_overtaken = _is_overtaken(result, unit, level)
    steps = awards.verdict_events(level)
    is_unfit = not is_overtaken and _is_unfit(result, unit, level)
    if not (is_overtaken or is_unfit or decisions_in(reckoning, season, cluster)):
        return None
    moments = (moment for step in reversed(steps) for moment in (_typed_at(step), step.on))
    earlier = (_places_at(reckoning, season, cluster, moment).get(level) for moment in moments)
    # A unit that was tied for the slot then, and still is, has lost nothing.
    if not any(
        unit in past_places.inside or unit in {*past_places.contending} - {*places.contending}
        for past_places in filter(None, earlier)
    ):
        return None
    losses = [m for m in _moves(reckoning, season, cluster) if m.unit == unit and level in m.lost]
    # The replay shows no loss if the document that gave the slot was entered after the one that
    # took it away.
    if not losses:
        loss = LostPlace(unit, level, steps[-1], steps[-1], None, is_by_rank=True)
        return (_typed_at(steps[0]), loss) if is_overtaken else None
    _, move, decision = losses[-1]
    # Ignore award events: a vote or grant that moves a slot is deliberate and needs no warning.
    grounds = [r for r in move.events if not award.Award.owns(r.stream)]
    if not (decision or ((is_overtaken or is_unfit) and grounds)):
        return None
    cause = decision or grounds[0]
    loss = LostPlace(unit, level, steps[-1], cause, decision, is_by_rank=True)
    return move.position, loss._replace(is_unfit=is_unfit and not decision)


def _is_unfit(result: ClusterResult, unit: str, level: str) -> bool:
    """Return whether a nomination or proposal no longer qualifies; a grant gets a review flag."""
    member = result.units[unit]
    if member.award.status(level) not in {"NOMINATED", "PROPOSED"}:
        return False
    grounds = AwardGrounds(member, member.award.verdict_events(level)[-1])
    return grounds.has_lapsed and bool(grounds.now and grounds.now.headline != "PENDING")


def _is_overtaken(result: ClusterResult, unit: str, level: str) -> bool:
    """Return whether only its rank keeps a unit from an award, and it has no higher one."""
    placing, rules = result.placing, result.rules
    ladder = {*placing.gives(unit), *placing.may_give(unit)} - {*rules.titles}
    has_risen = level not in rules.titles and any(rules.rank[c] < rules.rank[level] for c in ladder)
    grounds = placing.grounds[unit]
    return grounds.admits(level) and not grounds.lowers and not has_risen


@reckoned
def _places_at(
    reckoning: Reckoning, season: str, cluster: str, moment: int | date
) -> Mapping[str, AwardPlaces]:
    """Return the slots by award, as recorded up to a position or as dated up to a day.

    Today's members and quotas are used, so that only points and facts differ from today's.
    """
    today = cluster_result(reckoning, season, cluster).as_asked
    histories = histories_of(reckoning, season, cluster, today.members)
    earlier = {}
    for stream, history in histories.items():
        if isinstance(moment, int):
            events = [r for r in history if r.position <= moment]
        else:
            events = [r for r in history if not happened_after(r, moment) or _is_declaration(r)]
        if len(events) < len(history) and not Season.owns(stream):
            earlier[stream] = events
    result = today
    if not all(map(award.Award.owns, earlier)) or (
        earlier and decisions_in(reckoning, season, cluster)
    ):
        past_result = result_of(
            season, cluster, today.members, today.rules, {**histories, **earlier}
        )
        result = replace(today, units=past_result.units, guidance=past_result.guidance)
    return result.placing.awards if result.has_places else {}


def _is_declaration(event: AnyRecorded) -> bool:
    """Return whether an event voids another; that is retroactive, whatever its own date."""
    return type(event.facts) is EnteredInError


def _typed_at(step: AnyRecorded) -> int:
    """Return the position at which a step was first recorded, before any correction."""
    return min(step.corrects.replaced if step.corrects else (), default=step.position)

"""Query: the nominations, proposals and grants that lost their award slot, and the cause.

Quotas limit each award («level») to a few slots («places»), which go to the best-ranked units of a
cluster. For example, a nominee loses its slot when the council gives a rival more points. The
units `inside` hold a slot, and the `contending` ones may yet get one through a tie.

A slot is lost if the unit holds none today, but held one at a step of its award
(nomination, proposal or grant), by the dates of the documents or through an error that was
corrected afterwards. A nomination that never had a slot loses none: clusters vote, and may
nominate such a unit.

To find the cause, the cluster's year is replayed, and each command that changed a slot is matched
with the council's decisions on disagreements. A decision may change things itself, or «refer» a
record back to the organisation that made it, whose later event then «carries it out». A
`Reckoning` is a view of the journal at a point in time, and `@reckoned` memoises a function of one.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates import award, dispute, scorecard
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.projections.cluster_result import (
    ClusterResult,
    cluster_histories,
    cluster_result,
    result_from_histories,
)
from ledger.projections.day_order import in_day_order, is_before
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.rosters import rosters, streams_relevant_to
from ledger.projections.versions import first_position
from ledger.questions.awarding.award_grounds import AwardGrounds
from ledger.questions.awarding.ended_nominations import ENDINGS, ended_nominations
from ledger.questions.awarding.outcomes import OutcomeStep, cluster_outcomes
from ledger.questions.disagreements.disputed_facts import is_referral_open, outside_fact
from ledger.questions.disagreements.figures_by_date import dispute_by_date, split_at
from ledger.rulebook.placing import AwardPlaces

REFERABLE_STREAM_KINDS = ("party-rating", "reprimand", "conduct")
"""The kinds of streams whose records a decision refers back to the organisation that made them."""


class MovedPlace(NamedTuple):
    """A change in a unit's award slots, and the council's decision that caused it, if any."""

    unit: str
    step: OutcomeStep
    decision: AnyRecorded | None

    @property
    def lost_awards(self) -> set[str]:
        """The awards for which the unit held a slot or was tied, and is now out."""
        before, after = self.step.before, self.step.after
        return {*before.inside, *({*before.tied} - {*after.tied})} - {*after.inside}

    @property
    def won_awards(self) -> set[str]:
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


def carries_out(decision: dispute.CouncilDecisionIssued, stream: str, step: AnyRecorded) -> bool:
    """Return whether the event `step` is of a kind that implements the council's decision.

    No event links the two, so this compares `step` with what was disputed (`matter`) and with the
    organisation asked to reconsider (`referred_to`). `stream` is that of the disagreement.
    """
    matter, facts = decision.matter, step.facts
    if isinstance(facts, dispute.PositionStated):  # the reply to the council
        return (step.stream, facts.stated_by) == (stream, decision.referred_to)
    if decision.applies_fact:  # a fact was upheld against the unit, so its award is to be reviewed
        is_cancellation = type(facts) is award.AwardCancelled
        return bool(decision.referred_to) and is_cancellation and matter.unit in units_of(step)
    if isinstance(facts, award.AwardNominated) and matter.kind == "NOMINATION":
        if facts.level != matter.level:  # the unit that was replaced gets another award
            is_replaced = decision.carried_out or decision.chosen_level
            return bool(is_replaced) and matter.unit in units_of(step)
        return bool(decision.referred_to) and (decision.chosen or matter.instead) in units_of(step)
    if isinstance(facts, QuotaTieDecided | award.AwardNominated):
        # The council breaks a tie itself; a nomination follows only from a referral.
        is_expected = decision.referred_to or type(facts) is QuotaTieDecided
        return bool(is_expected) and matter.kind == "RANKING" and decision.outcome != "STANDS"
    return bool(decision.referred_to) and _revises_referred_matter(decision, step)


def _revises_referred_matter(decision: dispute.CouncilDecisionIssued, step: AnyRecorded) -> bool:
    """Return whether `step` changes the points, criterion or record that was referred back."""
    matter, facts = decision.matter, step.facts
    if isinstance(facts, scorecard.ReprimandReversed):
        return matter.unit in units_of(step)
    if isinstance(facts, CriteriaSetIssued | scorecard.CriterionAdjusted):
        # A reissued set of criteria names no single one, so it matches the disputed one.
        criterion = vars(facts).get("criterion", matter.criterion)
        return (matter.kind, matter.criterion) == ("CRITERION", criterion)
    if isinstance(facts, scorecard.CouncilScoreDetermined) and matter.kind == "CRITERION":
        return all(line.criterion == matter.criterion for line in facts.lines)
    is_on_unit = kind_of(step.stream) in REFERABLE_STREAM_KINDS and matter.unit in units_of(step)
    return is_on_unit and decision.referred_to in {step.whose, step.author.body}


def answers_referral(reckoning: Reckoning, season: str, step: AnyRecorded) -> bool:
    """Return whether `step` is an organisation's first change to a record referred back to it."""
    if kind_of(step.stream) not in REFERABLE_STREAM_KINDS or step.corrects:
        return False
    case_code = vars(step.facts).get("code")
    for today in reckoning.states(dispute.Dispute, season).values():
        if not any(vars(r.facts).get("referred_to") for r in today.past):
            continue
        state = dispute.Dispute.folded(today.stream, split_at(today.past, step)[0])
        if state.awaits not in {step.whose, step.author.body, step.by.body} - {None}:
            continue
        if not (state.matter and state.matter.unit in units_of(step)):
            continue
        fact = outside_fact(state, reckoning.below)
        if not fact or fact.stream != step.stream:
            continue
        if vars(fact.facts).get("code") in {None, case_code} and is_referral_open(
            reckoning, state, fact, before=step
        ):
            return True
    return False


@reckoned
def changing_decisions(reckoning: Reckoning, season: str, cluster: str) -> Sequence[AnyRecorded]:
    """Return in order the decisions on a cluster's disagreements, except STANDS ones."""
    streams = (
        streams_relevant_to(reckoning, cluster, dispute.Dispute.stream_prefix(season))
        if cluster
        else ()
    )
    events = (r for history in reckoning.histories(streams).values() for r in standing(history))
    decisions = (r for r in events if type(r.facts) is dispute.CouncilDecisionIssued)
    members = {unit for unit, _ in rosters(reckoning, season).get(cluster, ())}
    of_members = (r for r in decisions if r.facts.matter.raised_by in members)
    return in_day_order(r for r in of_members if _outcome_by_date(reckoning, r) != "STANDS")


def _outcome_by_date(reckoning: Reckoning, decision: AnyRecorded) -> str | None:
    [history] = reckoning.histories([decision.stream]).values()
    events = [r for r in standing(history) if r.position <= decision.position]
    return dispute_by_date(reckoning, dispute.Dispute.folded(decision.stream, events)).outcome


def moved_places(reckoning: Reckoning, season: str, cluster: str) -> Sequence[MovedPlace]:
    """Return, by unit and in order, how decisions changed the places in a cluster."""
    moves = (
        _moves(reckoning, season, cluster) if changing_decisions(reckoning, season, cluster) else ()
    )
    return [move for move in moves if move.decision]


@reckoned
def _moves(reckoning: Reckoning, season: str, cluster: str) -> Sequence[MovedPlace]:
    """Return every change of award slots in a cluster. Slow: it replays the cluster's year."""
    decisions = changing_decisions(reckoning, season, cluster)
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
        if any(is_before(ruling, r) and _obeys(ruling, r) for r in act)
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
    if not any(member.award.past for member in full_result.current_members):
        return ()
    result = full_result.as_requested  # no slots are filled for awards that nobody requested
    endings = ended_nominations(result)
    open_losses = []
    for member in result.current_members:
        awards = member.award
        for level in result.rules.in_order(filter(awards.stages_in_quota, awards.levels)):
            ending = endings.get((member.unit, level))
            # An ended nomination still needs attention if the unit is due another award instead.
            needs_attention = not ending or (
                ending == ENDINGS["REPLACED"] and award_due_instead(full_result, member.unit, level)
            )
            if needs_attention and (losses := [*_losses(reckoning, result, awards, level)]):
                lost_at, latest_loss = losses[-1]
                if not _is_reviewed_since(awards, level, lost_at):
                    open_losses.append(latest_loss)
    return open_losses


def _is_reviewed_since(awards: award.Award, level: str, loss: AnyRecorded) -> bool:
    """Return whether an award's review was closed after a loss, other than on a complaint."""
    reviews = (r for r in awards.past if type(r.facts) is award.AwardReviewClosed)
    on_level = (r for r in reviews if r.facts.level == level and not r.facts.complaint)
    if type(loss.facts) is EnteredInError or (loss.corrects and not loss.makes_room):
        return any(loss.position < first_position(r) for r in on_level)  # it has no day of its own
    return any(is_before(loss, r) for r in on_level)


def award_due_instead(result: ClusterResult, unit: str, lost_level: str) -> str | None:
    """Return the award for which a unit that lost a place can now be nominated.

    A lower award counts even if nobody asks for it any more, since its nominee has moved up.
    """
    rules, awards = result.rules, result.units[unit].award
    lower = (c for c in result.placing.awards_of(unit) if rules.rank[c] > rules.rank[lost_level])
    codes = (*result.as_requested.placing.awards_of(unit), *lower)
    return next((c for c in codes if c in rules.requestable and not awards.stages(c)), None)


def _losses(
    reckoning: Reckoning, result: ClusterResult, awards: award.Award, level: str
) -> Iterator[tuple[AnyRecorded, LostPlace]]:
    """Yield (event, loss) for each loss of an award's slot or nomination."""
    season, unit = awards.code(1), awards.code(2)  # the stream is award/<season>/<unit>
    steps = awards.verdict_events(level)
    if by_rank := _loss_by_rank(reckoning, result, awards, level):
        yield by_rank
    if awards.is_nominated(level):
        return
    for event in awards.past:
        is_ended = type(event.facts) is award.NominationEnded and event.facts.level == level
        if is_ended and any(is_before(r, event) for r in steps[1:]):
            for cause in _causes(changing_decisions(reckoning, season, result.cluster), [event]):
                yield event, LostPlace(unit, level, steps[-1], cause, cause, is_by_rank=False)


def _loss_by_rank(
    reckoning: Reckoning, result: ClusterResult, awards: award.Award, level: str
) -> tuple[AnyRecorded, LostPlace] | None:
    """Return (event, loss) if an award lost its slot; None if it has or never had one.

    Also None unless a council's decision took the slot, or the unit was overtaken or ceased to
    qualify. A slot that only award events moved is not reported.
    """
    season, unit, cluster = awards.code(1), awards.code(2), result.cluster
    places = result.placing.awards.get(level) if result.has_places else None
    if not places or unit in places.inside:
        return None
    is_overtaken = _is_overtaken(result, unit, level)
    steps = awards.verdict_events(level)
    is_unfit = not is_overtaken and _is_unfit(result, unit, level)
    if not (is_overtaken or is_unfit or changing_decisions(reckoning, season, cluster)):
        return None
    if not _was_better_placed(reckoning, cluster, awards, level, places):
        return None
    losses = [
        move
        for move in _moves(reckoning, season, cluster)
        if move.unit == unit and level in move.lost_awards
    ]
    # The replay shows no loss if the document that gave the slot was entered after the one that
    # took it away.
    if not losses:
        loss = LostPlace(unit, level, steps[-1], steps[-1], None, is_by_rank=True)
        return (steps[0], loss) if is_overtaken else None
    _, move, decision = losses[-1]
    # Ignore award events: a vote or grant that moves a slot is deliberate and needs no warning.
    grounds = [r for r in move.events if not award.Award.owns(r.stream)]
    if not (decision or ((is_overtaken or is_unfit) and grounds)):
        return None
    cause = decision or grounds[0]
    loss = LostPlace(unit, level, steps[-1], cause, decision, is_by_rank=True)
    return min(grounds or move.events, key=attrgetter("makes_room")), loss._replace(
        is_unfit=is_unfit and not decision
    )


def _was_better_placed(
    reckoning: Reckoning, cluster: str, awards: award.Award, level: str, today: AwardPlaces
) -> bool:
    """Return whether at a step of its award a unit held a slot, or was tied and no longer is."""
    season, unit = awards.code(1), awards.code(2)
    for step in reversed(awards.verdict_events(level)):
        for with_errors in (False, True):
            moment = step.stream, step.position, with_errors
            places_then = _places_at(reckoning, season, cluster, moment).get(level)
            if places_then and (
                unit in places_then.inside
                or unit in {*places_then.contending} - {*today.contending}
            ):
                return True
    return False


def _is_unfit(result: ClusterResult, unit: str, level: str) -> bool:
    """Return whether a nomination or proposal no longer qualifies; False for a granted award."""
    member = result.units[unit]
    if member.award.status(level) not in {"NOMINATED", "PROPOSED"}:
        return False
    grounds = AwardGrounds(member, member.award.verdict_events(level)[-1])
    return grounds.has_lapsed and bool(
        grounds.current_verdict and grounds.current_verdict.headline != "PENDING"
    )


def _is_overtaken(result: ClusterResult, unit: str, level: str) -> bool:
    """Return whether only its rank keeps a unit from an award, and it has no higher one."""
    placing, rules = result.placing, result.rules
    # Rank 0 is the highest award. Titles are held beside an award, so they are not compared.
    ladder = {*placing.awards_of(unit), *placing.tied_awards_of(unit)} - {*rules.titles}
    has_risen = level not in rules.titles and any(rules.rank[c] < rules.rank[level] for c in ladder)
    grounds = placing.grounds[unit]
    return grounds.qualifies_for(level) and not grounds.is_downgraded and not has_risen


@reckoned
def _places_at(
    reckoning: Reckoning, season: str, cluster: str, moment: tuple[str, int, bool]
) -> Mapping[str, AwardPlaces]:
    """Return the slots by award, as they were just after a step of an award.

    `moment` is the step's stream and position, and whether to go by what was recorded then if an
    error was corrected since. Today's members and quotas are used, so that only points and facts
    differ from today's.
    """
    today = cluster_result(reckoning, season, cluster).as_requested
    histories = cluster_histories(reckoning, season, cluster, today.members)
    step_stream, position, with_errors = moment
    step = next(r for r in histories[step_stream] if r.position == position)
    typed_at = first_position(step)
    since = (r for history in histories.values() for r in history if r.position > typed_at)
    if with_errors and not any(type(r.facts) is EnteredInError and not r.makes_room for r in since):
        return {}
    earlier = {}
    for stream, history in histories.items():
        if with_errors:
            later = {r.position for r in history if r.position > typed_at}
        else:
            later = {r.position for r in split_at(standing(history), step)[1]}
        if later and not Season.owns(stream):
            earlier[stream] = [r for r in history if r.position not in later]
    result = today
    # Later award events alone are ignored, unless the council has changed something by a decision.
    have_facts_changed = not all(map(award.Award.owns, earlier))
    if have_facts_changed or (earlier and changing_decisions(reckoning, season, cluster)):
        past_result = result_from_histories(
            season, cluster, today.members, today.rules, {**histories, **earlier}
        )
        result = replace(today, units=past_result.units, guidance=past_result.guidance)
    return result.placing.awards if result.has_places else {}

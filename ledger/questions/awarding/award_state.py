"""A unit's award state: the one value from which every effect on an award is shown.

Meeting an award's conditions, having a slot for it and being granted it are three separate facts.
For example, a unit may meet the conditions of the flag, rank too low for it, and hold it all the
same. An effect is a pair of states for each unit that differs; `effect_table` words it.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace

from ledger.kernel.values import Points
from ledger.projections.cluster_result import ClusterResult, MemberResult
from ledger.questions.awarding.obstacles import Contender, Obstacle
from ledger.questions.supposing.shifts import allotment, shifts
from ledger.rulebook.placing import open_awards


@dataclass(frozen=True, kw_only=True)
class AwardState:
    """Where a unit stands in its cluster. Awards and grades are codes.

    Attributes:
        total: The points that the standings show.
        is_partly_scored: Whether `total` counts self-scores of criteria that await their scorer.
        provisional: Whether unsettled points, a missing fact or an open tie can still change it.
        left: Whether it is in no cluster. It then meets nothing and has no slot.
        meets: The highest award whose conditions it meets, after any downgrade.
        waits: Whether `meets` assumes that a missing fact turns out well.
        titles: The titles beside the ladder of awards whose conditions it meets.
        places: The awards that its rank gives it; None if no number of slots is set.
        tied: The awards for whose last slot it is in an open tie.
        grade: The grade that the rules give it; `graded` is the decided one.
        granted: The awards that it holds by decision.
        unfounded: Those of `granted` that the rules would not give it.
        cancelled: The awards whose grant was cancelled.
        wanted: The next award or grade above what the rules give it.
        misses: All that keeps it from `wanted`, its rank included.
    """

    total: Points | None = None
    is_partly_scored: bool = field(default=False, compare=False)
    provisional: bool = False
    left: bool = False
    rank: int | None = None
    meets: str | None = None
    waits: bool = False
    titles: tuple[str, ...] = ()
    places: tuple[str, ...] | None = None
    tied: tuple[str, ...] = ()
    grade: str | None = None
    graded: str | None = None
    nominated: tuple[str, ...] = ()
    granted: tuple[str, ...] = ()
    unfounded: tuple[str, ...] = ()
    cancelled: tuple[str, ...] = ()
    wanted: str | None = None
    misses: tuple[Obstacle, ...] = field(default=(), compare=False)


@dataclass(frozen=True)
class StatePair:
    """A unit's state twice: as it is and as it would be, or as it was and as it is."""

    unit: str
    before: AwardState
    after: AwardState


def award_state(result: ClusterResult, unit: str) -> AwardState:
    """Return a unit's state in a cluster. Pass `result.as_requested` to match the standings."""
    if unit not in result.units:
        return AwardState(left=True)
    placing, recorded = result.placing, _recorded_state(result.units[unit])
    has_numbers = any(places.number is not None for places in placing.awards.values())
    if (unit, None) not in result.members:
        return replace(recorded, left=True, places=() if has_numbers else None)

    contender = Contender(result, unit)
    share = allotment(placing, unit)
    meets, waits = _highest_met(contender) if share.rank else (None, False)
    titles = result.rules.in_order(result.rules.titles - contender.ladder.keys())
    next_level = contender.next_rung(contender.sure_rung) if share.rank else None
    return replace(
        recorded,
        is_partly_scored=bool(result.units[unit].score.lacking),
        provisional=placing.is_provisional,
        rank=share.rank,
        meets=meets,
        waits=waits,
        titles=tuple(filter(placing.grounds[unit].qualifies_for, titles)) if share.rank else (),
        places=share.awards if has_numbers else None,
        tied=share.tied,
        grade=share.grade,
        unfounded=tuple(code for code in recorded.granted if not _is_founded(contender, code)),
        wanted=next_level,
        misses=tuple(contender.all_obstacles(next_level)) if next_level else (),
    )


def state_outside_clusters(member: MemberResult) -> AwardState:
    """Return the state of a unit that competes in no cluster."""
    return replace(_recorded_state(member), left=True, places=())


def _recorded_state(member: MemberResult) -> AwardState:
    """Return the part of a unit's state that does not depend on its cluster."""
    award, facts, in_order = member.award, member.entrant.facts, member.rules.in_order
    cancelled_awards = (code for code, decision in award.decisions.items() if decision.cancelled)
    return AwardState(
        total=member.score.figure,
        graded=facts.grade,
        nominated=tuple(in_order(filter(award.is_nominated, award.levels))),
        granted=tuple(in_order(facts.holds)),
        cancelled=tuple(in_order(cancelled_awards)),
    )


def state_pairs(
    before: ClusterResult, after: ClusterResult, subjects: Iterable[str] = ()
) -> tuple[StatePair, ...]:
    """Return the pairs of the `subjects`, then of the units whose award or grade differs."""
    moved_units = (shift.unit for shift in shifts(before.placing, after.placing) if shift.at_stake)
    return tuple(
        StatePair(unit, award_state(before, unit), award_state(after, unit))
        for unit in dict.fromkeys((*subjects, *moved_units))
    )


def _highest_met(contender: Contender) -> tuple[str | None, bool]:
    """Return the highest award whose conditions a unit meets, and whether a fact is missing."""
    result = contender.result
    grounds = result.placing.grounds[contender.unit]
    for award in open_awards(result.rules, result.quotas):
        if award.code in contender.ladder and grounds.qualifies_for(award.code):
            # `at_best(…)[1]` is the award after any downgrade, if missing facts turn out well.
            met = award.code if award.at_discretion else grounds.at_best(award.code)[1]
            if met:
                return met, grounds.verdict(award.code).headline == "PENDING"
    return None, False


def _is_founded(contender: Contender, code: str) -> bool:
    """Return whether the rules give a unit an award, a higher one, or leave it to discretion."""
    result, unit = contender.result, contender.unit
    placing, award = result.placing, result.rules.award(code)
    reached_awards = (*placing.awards_of(unit), *placing.tied_awards_of(unit))
    if award is None or code in reached_awards:  # another regulation's award cannot be judged
        return True
    if code in contender.ladder and any(
        contender.is_at_least(other, code) for other in reached_awards
    ):
        return True
    grounds = placing.grounds[unit]
    if code in result.limited_awards or not grounds.qualifies_for(code):
        return False
    lowered_awards = (
        grounds.at_best(level)[1]
        for level in result.rules.requestable
        if grounds.qualifies_for(level)
    )
    return award.at_discretion or code in lowered_awards

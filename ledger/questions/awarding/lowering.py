"""Downgrading ("lowering") of an award by one level, which must happen only once (R-20).

A unit is downgraded from the award that its rank earns, or from its nomination if it has one. A
proposal or grant of the lower award is then judged as a request for the higher one
(`verdict.requested`); judged alone, it would be downgraded again. If no document sets quotas, a
step one level below an award whose conditions the unit meets gets only a remark, since nothing
shows that there was no slot for the higher award.
"""

from collections.abc import Callable
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award, Level
from ledger.aggregates.award.wording import Wording
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.kernel.events import STREAMS, AnyRecorded, Histories, standing
from ledger.projections.cluster_result import ClusterResult, result_of
from ledger.projections.inversions import days_of, happened_after
from ledger.projections.projection import kind_of
from ledger.projections.rosters import places
from ledger.questions.awarding.nominations import dropped_in
from ledger.questions.quotations import award_named
from ledger.rulebook.regulation import DEFAULT, Regulation


class Lowering(NamedTuple):
    """The award that a unit is downgraded from, and the one that it is downgraded to.

    `is_numbered` means that a quota gives it a slot for the higher award. Otherwise it only
    meets that award's conditions.
    """

    higher: Level
    lower: Level
    is_numbered: bool


def lowering(
    histories: Histories,
    cluster: Cluster,
    award: Award,
    level: Level,
    rules: Regulation,
    day: date | None = None,
) -> Lowering | None:
    """Return a unit's downgrade; None if there is none, or it ends below `level`.

    With a `day`, scores and facts that happened later are left out.
    """
    season, unit = award.code(1), award.code(2)
    up_to_day = {}
    for stream, history in histories.items():
        if day and STREAMS[kind_of(stream)].review_cause:
            up_to_day[stream] = [r for r in standing(history) if not happened_after(r, day)]
    year = Season.folded(Season.stream_id(season), histories[Season.stream_id(season)])
    members = places(cluster, year, day)
    result = result_of(season, cluster.code(1), members, rules, {**histories, **up_to_day})
    return _lowering_in(result, unit, level) or unconfirmed_lowering(result, unit, level)


def unconfirmed_lowering(result: ClusterResult, unit: str, level: Level) -> Lowering | None:
    """Return a possible downgrade to `level` from an award that no quota offers, or None.

    Without a quota document, nobody can say that the cluster had no slot for that award.
    """
    grounds = result.open_placing.grounds.get(unit)
    if result.quotas or level in result.numbered or not grounds:
        return None
    higher = next((c for c in result.omitted_levels if grounds.at_best(c) == (c, level)), None)
    return Lowering(higher, level, is_numbered=False) if higher and higher != level else None


def _lowering_in(result: ClusterResult, unit: str, level: Level) -> Lowering | None:
    placing, rank = result.open_placing, result.rules.rank
    higher = placing.lowered.get(unit)
    lower = higher and placing.grounds[unit].at_best(higher)[1]
    if not (higher and lower) or rank[level] < rank[lower]:
        return None
    return Lowering(higher, lower, result.placing.awards[higher].number is not None)


def lost_place(
    award: Award, level: Level, rules: Regulation, home: Callable[[], ClusterResult]
) -> str | None:
    """Return a fault message if a unit was downgraded from an award it had no slot for, or None.

    A nomination for the higher award counts as a slot, if all nominees fit into the quota.
    `home` loads the result of the unit's cluster.
    """
    higher = award.judged_from(level)
    is_on = level in rules.requestable and award.status(level) in {"PROPOSED", "GRANTED"}
    if not (is_on and higher and higher != level and higher in rules.rank):
        return None
    result, unit = home().as_asked, award.code(2)
    if unit not in (placing := result.open_placing).ranks:
        return None
    grounds, number = placing.grounds[unit], result.placing.awards[higher].limit
    if (
        result.quotas
        and higher in result.omitted_levels
        and not result.units[unit].is_up_for(higher)
    ):
        number = 0
    if number is None or not (grounds.lowers and grounds.admits(higher)):
        return None
    endings = dropped_in(result)
    nominees = [
        member.unit
        for member in result.staying
        if member.award.is_nominated(higher)
        and (placing.grounds[member.unit].lowers or (member.unit, higher) not in endings)
    ]
    if _lowering_in(result, unit, level) or (unit in nominees and len(nominees) <= number):
        return None
    return phrase(
        "Tính là hạ mức từ {award}, mà theo thứ hạng đơn vị không có suất đó",
        award=award_named(rules.award_name(higher)),
    )


def _histories_by_day(
    histories: Histories, award: Award, day: date
) -> dict[str, list[AnyRecorded]]:
    """Return the events dated up to `day`, and all of other units' award events.

    The streams of `award` and of seasons are left out, so that the caller keeps its own.
    """
    by_day = {}
    for stream, history in histories.items():
        if stream == award.stream or Season.owns(stream):
            continue
        events = [r for r in history if Award.owns(stream) or min(days_of(r), default=r.on) <= day]
        # A quota paper that was known counts, even if it is dated later.
        if events or not Guidance.owns(stream):
            by_day[stream] = events
    return by_day


def lowered_once(
    award: Award,
    cluster: Cluster,
    load_histories: Callable[[], Histories],
    rules_of: Callable[[str], Regulation],
) -> Award:
    """Return a unit's awards, with the right verdicts in the steps that lowered it twice.

    Releases before 0.8.0 recorded such steps. One also arises if a paper that gives the unit its
    place is entered after it. `load_histories` gives the histories of the cluster's result.
    """
    corrected_steps = {}
    for step in award.verdict_events():
        facts = step.facts
        if not (facts.against_rules and facts.verdict.headline == "DOWNGRADED"):
            continue
        rules, day = rules_of(facts.verdict.regulation or DEFAULT), step.on if step.dated else None
        valid = {stream: standing(history) for stream, history in load_histories().items()}
        before = {
            stream: [r for r in history if r.order < step.order]
            for stream, history in valid.items()
        }
        by_day = _histories_by_day(valid, award, step.on)
        downgrade = lowering(before, cluster, award, facts.level, rules, day)
        if downgrade := downgrade or lowering(
            before | by_day, cluster, award, facts.level, rules, step.on
        ):
            right = {
                "requested": downgrade.higher,
                "merit": downgrade.higher,
                "award": downgrade.lower,
            }
            verdict = facts.verdict.model_copy(update=right)
            wording = Wording.of(rules).stored(facts.level, *verdict.awards)
            update = {"verdict": verdict, "contradicts": False, "wording": wording}
            corrected_steps[step.position] = step.model_copy(
                update={"facts": facts.model_copy(update=update)}
            )
    return (
        Award.folded(award.stream, [corrected_steps.get(r.position, r) for r in award.past])
        if corrected_steps
        else award
    )

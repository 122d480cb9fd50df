"""Downgrading ("lowering") of an award by one level, which must happen only once (R-20).

A unit with a shortcoming is downgraded from the award that its rank earns, or from its nomination
if it has one. A proposal or grant of the lower award is then judged as a request for the higher one
(`verdict.requested`); judged alone, it would be downgraded again. If no document sets quotas, a
step one level below an award whose conditions the unit meets gets only a remark, since nothing
shows that there was no slot for the higher award.

A `level` is an award's code, and `rules.rank` numbers the awards from the highest down. A step is a
nomination, proposal or decision; it stores a verdict on eligibility. A placing allots a cluster's
quota slots by rank, and `open_placing` assumes room for everybody where a quota is unset.
`grounds.at_best` returns the awards before and after a downgrade, if unknown facts are favourable.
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
from ledger.projections.cluster_result import ClusterResult, result_from_histories
from ledger.projections.inversions import days_of, happened_after
from ledger.projections.projection import kind_of
from ledger.projections.rosters import season_members
from ledger.questions.awarding.ended_nominations import ended_nominations
from ledger.questions.quotations import translate_award_name
from ledger.rulebook.regulation import DEFAULT, Regulation


class AwardDowngrade(NamedTuple):
    """The award that a unit is downgraded from, and the one that it is downgraded to.

    `has_quota_slot` means that a quota gives it a slot for the higher award. Otherwise it only
    meets that award's conditions.
    """

    higher: Level
    lower: Level
    has_quota_slot: bool


def find_downgrade(
    histories: Histories,
    cluster: Cluster,
    award: Award,
    level: Level,
    rules: Regulation,
    day: date | None = None,
) -> AwardDowngrade | None:
    """Return a unit's downgrade; None if there is none, or it ends below `level`.

    With a `day`, scores and facts that happened later are left out.
    """
    season = Award.part(award.stream, "season")
    unit = Award.part(award.stream, "unit")
    up_to_day = {}
    for stream, history in histories.items():
        # Only the kinds of stream that verdicts depend on have a `review_cause`.
        if day and STREAMS[kind_of(stream)].review_cause:
            up_to_day[stream] = [r for r in standing(history) if not happened_after(r, day)]
    year = Season.folded(Season.stream_id(season), histories[Season.stream_id(season)])
    members = season_members(cluster, year, day)
    result = result_from_histories(
        season, Cluster.part(cluster.stream, "cluster"), members, rules, {**histories, **up_to_day}
    )
    return _downgrade_in(result, unit, level) or unconfirmed_downgrade(result, unit, level)


def unconfirmed_downgrade(result: ClusterResult, unit: str, level: Level) -> AwardDowngrade | None:
    """Return a possible downgrade to `level` from an award that no quota offers, or None.

    Without a quota document, nobody can say that the cluster had no slot for that award.
    """
    grounds = result.open_placing.grounds.get(unit)
    if result.quotas or level in result.limited_awards or not grounds:
        return None
    for higher in result.omitted_levels:  # awards that no document offers the cluster
        earned_level, downgraded_to = grounds.at_best(higher)
        if earned_level == higher and downgraded_to == level:
            return AwardDowngrade(higher, level, has_quota_slot=False) if higher != level else None
    return None


def _downgrade_in(result: ClusterResult, unit: str, level: Level) -> AwardDowngrade | None:
    """Return a unit's downgrade from the award that its rank earns; None if below `level`."""
    placing, rank = result.open_placing, result.rules.rank
    if not (higher := placing.lowered_from.get(unit)):
        return None
    _, lower = placing.grounds[unit].at_best(higher)
    if not lower or rank[level] < rank[lower]:
        return None
    has_quota = result.placing.awards[higher].number is not None
    return AwardDowngrade(higher, lower, has_quota_slot=has_quota)


def downgrade_slot_fault(
    award: Award, level: Level, rules: Regulation, home: Callable[[], ClusterResult]
) -> str | None:
    """Return a fault message if a unit was downgraded from an award it had no slot for, or None.

    A nomination for the higher award counts as a slot, if all nominees fit into the quota.
    `home` loads the result of the unit's cluster.
    """
    higher = award.evaluated_level(level)
    is_proposed_or_granted = level in rules.requestable and award.status(level) in {
        "PROPOSED",
        "GRANTED",
    }
    if not (is_proposed_or_granted and higher and higher != level and higher in rules.rank):
        return None
    result = home().as_requested  # with no slots filled for awards that nobody requested
    unit = Award.part(award.stream, "unit")
    if unit not in (placing := result.open_placing).ranks:
        return None
    grounds, slot_count = placing.grounds[unit], result.placing.awards[higher].limit
    is_omitted_by_quota_document = result.quotas and higher in result.omitted_levels
    if is_omitted_by_quota_document and not result.units[unit].is_candidate_for(higher):
        slot_count = 0
    if slot_count is None or not (grounds.is_downgraded and grounds.qualifies_for(higher)):
        return None
    endings = ended_nominations(result)
    nominees = [
        member.unit
        for member in result.current_members
        if member.award.is_nominated(higher)
        and (placing.grounds[member.unit].is_downgraded or (member.unit, higher) not in endings)
    ]
    has_slot_as_nominee = unit in nominees and len(nominees) <= slot_count
    if _downgrade_in(result, unit, level) or has_slot_as_nominee:
        return None
    # "Counted as downgraded from that award, although its rank gives it no slot there."
    return phrase(
        "Tính là hạ mức từ {award}, mà theo thứ hạng đơn vị không có suất đó",
        award=translate_award_name(rules.award_name(higher)),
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


def without_double_downgrades(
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
        rules = rules_of(facts.verdict.regulation or DEFAULT)
        day = step.on if step.dated else None
        valid = {stream: standing(history) for stream, history in load_histories().items()}
        before = {
            stream: [r for r in history if r.order < step.order]
            for stream, history in valid.items()
        }
        by_day = _histories_by_day(valid, award, step.on)
        # Try the events that precede the step; then those dated up to its day, whenever entered.
        downgrade = find_downgrade(before, cluster, award, facts.level, rules, day)
        if not downgrade:
            downgrade = find_downgrade(before | by_day, cluster, award, facts.level, rules, step.on)
        if downgrade:
            corrected_steps[step.position] = _with_single_downgrade(step, downgrade, rules)
    if not corrected_steps:
        return award
    return Award.folded(award.stream, [corrected_steps.get(r.position, r) for r in award.past])


def _with_single_downgrade(
    step: AnyRecorded, downgrade: AwardDowngrade, rules: Regulation
) -> AnyRecorded:
    """Return a copy of a step, judged as a request for the higher award and so as no breach."""
    facts = step.facts
    verdict = facts.verdict.model_copy(
        update={"requested": downgrade.higher, "merit": downgrade.higher, "award": downgrade.lower}
    )
    wording = Wording.of(rules).subset_to_store(facts.level, *verdict.awards)
    update = {"verdict": verdict, "contradicts": False, "wording": wording}
    return step.model_copy(update={"facts": facts.model_copy(update=update)})

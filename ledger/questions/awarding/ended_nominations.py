"""Detection of nominations (suy tôn) that have ended without a proposal, and so use no slot.

A cluster nominates a unit for an award, the council proposes it, and an authority grants it. Each
stage uses a slot of the award's quota. A nomination can lead nowhere, as when the council gave the
whole quota to other units. Mostly no event records that end. It is derived from the facts, so the
nomination becomes active again if they change back.

A `level` is an award's code, an `Award` is one unit's aggregate for all levels, and a `placing` is
the cluster's allocation of slots by rank. A title (`beside`) is held in addition to an award.
"Verdict events" are nominations, proposals and decisions; a verdict says if the unit is eligible.
"""

from collections.abc import Mapping, Sequence
from typing import Literal

from ledger.aggregates.award import (
    Award,
    AwardBallotRecorded,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    Level,
    NominationEnded,
)
from ledger.english.phrases import phrase
from ledger.kernel.events import AnyRecorded
from ledger.projections.cluster_result import ClusterResult, MemberResult
from ledger.projections.day_order import is_before
from ledger.questions.awarding.award_grounds import AwardGrounds
from ledger.questions.awarding.place_views import why_ranked_too_low
from ledger.rulebook.placing import Placing, depends_on_cluster
from ledger.rulebook.regulation import Regulation

Ending = Literal["OTHER_AWARD", "UNMET", "OUTSIDE", "PASSED_OVER", "REPLACED"]
ENDINGS: Mapping[Ending, str] = {
    "OTHER_AWARD": phrase("đơn vị đã được xét mức khác"),
    "UNMET": phrase("đơn vị nay không đủ điều kiện"),
    "OUTSIDE": phrase("đơn vị nay ở ngoài số được xét theo thứ hạng"),
    "PASSED_OVER": phrase("chỉ tiêu đã dành cho đơn vị khác"),
    "REPLACED": phrase("sau đó cụm, khối đã suy tôn đơn vị xếp trên"),
}
EndedNominations = Mapping[tuple[str, Level], str]
"""By unit and award, why a nomination has ended, in Vietnamese."""


def ended_nominations(result: ClusterResult) -> EndedNominations:
    """Return the ended nominations of a whole cluster."""
    goes_by_rank = result.has_nominations and depends_on_cluster(result.rules)
    return ended_nominations_among(result, result.placing if goes_by_rank else None)


def ended_nominations_among(units: ClusterResult, placing: Placing | None) -> EndedNominations:
    """Return the ended nominations of `units`; pass `placing` if the regulation goes by rank."""
    return {
        (member.unit, level): ENDINGS[ending]
        for member in units.current_members
        for level in member.award.levels
        if member.award.status(level) == "NOMINATED"
        and (ending := _ending(member, level, units, placing))
    }


def ended_by_event(award: Award, level: Level) -> str | None:
    """Return in Vietnamese how an event ended a nomination, unless the award has advanced since."""
    if award.status(level) != "PREPARED" or level == award.lowered_to:
        return None
    reason, is_nominated = None, False
    for event in (r.facts for r in award.past):
        if type(event) is AwardNominated and event.level == level:
            reason, is_nominated = None, True
        elif is_nominated and type(event) is NominationEnded and event.level == level:
            # "The council decided to end the nomination."
            reason, is_nominated = "Hội đồng đã quyết định thôi suy tôn", False
        elif is_nominated and type(event) is AwardNominated and not event.beside:
            reason = "cụm, khối đã suy tôn đơn vị ở mức khác"  # "nominated for another award"
        elif type(event) is AwardBallotRecorded and event.level == level:
            reason = None
    return reason


def was_nominated(past: Sequence[AnyRecorded], level: Level, rules: Regulation) -> bool:
    """Return whether a proposal or grant is still backed by a nomination that was replaced.

    A grant always is. A proposal is only if the new nomination is for a higher award.
    """
    nominated_level, last_step = None, None
    for event in (r.facts for r in past):
        if type(event) is AwardNominated and not event.beside:
            nominated_level = event.level
        elif type(event) is NominationEnded and event.level == level:
            nominated_level, last_step = None, None
        elif type(event) in {AwardProposed, AwardDecided} and event.level == level:
            last_step = event if nominated_level == level else None
    if not last_step or not nominated_level or nominated_level == level:
        return False
    are_ranked = {nominated_level, level} <= rules.rank.keys()
    is_higher = are_ranked and rules.rank[nominated_level] < rules.rank[level]
    return is_higher or (type(last_step) is AwardDecided and last_step.outcome == "GRANTED")


def _ending(
    member: MemberResult, level: Level, units: ClusterResult, placing: Placing | None
) -> Ending | None:
    """Return why a nomination without a proposal has ended; None while it is active.

    It ends at once if the unit moves on to a competing award, or can get nothing and has passed no
    council ballot. If the unit only misses this award or ranks too low, it ends once the cluster
    has later proposals or grants. It also ends when chosen units or better nominees fill the quota.
    The organising office's own award often comes first, so it ends only a hopeless nomination.
    """
    award, rules = member.award, member.rules
    nomination = [r for r in award.verdict_events(level) if type(r.facts) is AwardNominated][-1]
    rule = rules.award(level)
    # The office's own awards, which it may grant while another authority decides on `level`.
    preceding_awards = {a.code for a in rules.awards if rule and a.may_precede(rule)}
    other_awards = _awards_pursued_since(nomination, award, rules)
    if other_awards - preceding_awards:
        return "OTHER_AWARD"
    if other_awards and _is_hopeless(member, level, units, placing):  # only preceding awards
        return "OTHER_AWARD"
    grounds = AwardGrounds(member, nomination)
    cluster_moved_on = any(
        _awards_pursued_since(nomination, rival.award, rules) - preceding_awards
        for rival in units.current_members
    )
    if grounds.is_unmet and (now := grounds.current_verdict):
        gets_nothing = now.award is None and now.headline not in {"PENDING", "DEFERRED"}
        if cluster_moved_on or (gets_nothing and not _is_chosen(award, level)):
            return "UNMET"
    if placing and cluster_moved_on and why_ranked_too_low(placing, rules, member.unit, level):
        return "OUTSIDE"
    if is_passed_over(award, level, units, placing):
        return "PASSED_OVER"
    return "REPLACED" if _is_replaced(member, nomination, units, placing) else None


def _awards_pursued_since(nomination: AnyRecorded, award: Award, rules: Regulation) -> set[Level]:
    """Return the awards competing with a nomination that a unit was since proposed for or got."""
    level = nomination.facts.level
    later_levels = {r.facts.level for r in award.verdict_events() if is_before(nomination, r)}
    # A title competes only with itself; all other awards compete with each other.
    competing = later_levels & {level} if level in rules.titles else later_levels - {*rules.titles}
    return {code for code in competing if award.stages(code) - {"NOMINATED"}}


def _is_replaced(
    member: MemberResult, nomination: AnyRecorded, units: ClusterResult, placing: Placing | None
) -> bool:
    """Return whether better nominees fill the quota, one of them nominated on a later day."""
    level = nomination.facts.level
    later = {
        rival.unit
        for rival in units.current_members
        if rival.award.is_nominated(level)
        and rival.award.verdict_events(level)[0].on > nomination.on
    }
    if not later or _is_chosen(member.award, level) or not _is_fit(member, level):
        return False
    fitting = _nominees_within_quota(level, units, placing)
    return member.unit not in fitting and not later.isdisjoint(fitting)


def _is_hopeless(
    member: MemberResult, level: Level, units: ClusterResult, placing: Placing | None
) -> bool:
    """Return whether a nominee is lowered or unfit, or better nominees fill the quota."""
    return member.unit not in _nominees_within_quota(level, units, placing)


def _nominees_within_quota(level: Level, units: ClusterResult, placing: Placing | None) -> set[str]:
    """Return the eligible nominees that fit into the quota, including those in an open tie."""
    unfit = {member.unit for member in units.current_members if not _is_fit(member, level)}
    fitting = units.places_for_award(level, _quota(level, units, placing), without=unfit)
    return {*fitting.inside, *(fitting.tied if fitting.state == "OPEN" else ())}


def _is_fit(member: MemberResult, level: Level) -> bool:
    """Return whether a unit claims a slot for an award, and still qualifies for it."""
    if not member.award.stages_in_quota(level):
        return False
    grounds = AwardGrounds(member, member.award.verdict_events(level)[-1])
    now = grounds.current_verdict
    falls_lower = now and now.headline == "DOWNGRADED" and now.award != level
    return not (grounds.is_unmet or falls_lower)


def is_passed_over(
    award: Award, level: Level, units: ClusterResult, placing: Placing | None
) -> bool:
    """Return whether a mere nominee's award has all its slots taken by units chosen for it."""
    number = _quota(level, units, placing)
    if not number or award.status(level) != "NOMINATED" or _is_chosen(award, level):
        return False
    return sum(_is_chosen(member.award, level) for member in units.current_members) >= number


def came_too_late(award: Award, level: Level, units: ClusterResult, number: int) -> bool:
    """Return whether a unit was nominated after others were proposed or granted for all slots.

    A nomination without a given day must also be recorded after them.
    """
    nomination = award.verdict_events(level)[-1]
    awards_in_quota = (
        member.award for member in units.current_members if member.award.stages_in_quota(level)
    )

    def is_earlier_choice(step: AnyRecorded) -> bool:
        is_nomination = type(step.facts) is AwardNominated
        return not is_nomination and step.on <= nomination.on and is_before(step, nomination)

    rivals = (rival for rival in awards_in_quota if rival.stream != award.stream)
    return number <= sum(
        any(map(is_earlier_choice, rival.verdict_events(level))) for rival in rivals
    )


def _quota(level: Level, units: ClusterResult, placing: Placing | None) -> int | None:
    """Return an award's quota in the cluster; None if it has none."""
    places = placing.awards.get(level) if placing else None
    return places.limit if places else units.quotas.get(level)


def _is_chosen(award: Award, level: Level) -> bool:
    """Return whether an award is proposed, granted, or undecided after winning its ballot.

    Only the council's ballot counts.
    """
    ballot = award.procedure.steps_for(level).ballots.get("COUNCIL")
    # A ballot is the pair (passed, event position).
    has_passed = bool(ballot and ballot[0]) and level not in award.decisions
    return has_passed or bool(award.stages_in_quota(level) - {"NOMINATED"})

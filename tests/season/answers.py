"""The answer on a unit is true: its obstacles are all of its own unmet conditions, or else its gap."""

import re
from decimal import Decimal

from ledger.kernel.refusals import Unknown
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.unit_result import unit_result
from ledger.rulebook.eligibility import UnitGrounds


def answers_hold(season, cluster, walk):
    result = cluster_result(walk.ledger.reckoning(), season, cluster).as_requested
    for member in result.current_members:
        try:
            answer = unit_result(walk.ledger, season, member.unit)
        except Unknown:
            assert member.score.figure is None
            continue
        if answer.wanted is None or answer.total is None or answer.cluster != cluster:
            continue
        places = result.placing.awards.get(answer.wanted)
        if has_place(result, member.unit, answer.wanted, {}):
            assert not answer.obstacles, answer
            assert not answer.otherwise or re.search("nhưng|quyết định", answer.says), answer
            continue
        assert not answer.otherwise, answer
        if answer.obstacles and answer.wanted in (
            *result.rules.requestable,
            *result.rules.grade_rank,
            *result.limited_awards,
        ):
            obstacles_decide(result, member.unit, answer.wanted, answer.obstacles)
        elif not (answer.obstacles or (places and (places.unasked or places.on_request))):
            is_full = places and 0 < (places.number or 0) <= len(
                result.placing.units_granted(answer.wanted)
            )
            assert is_full or any("phân định" in says for says in answer.open), answer


def obstacles_decide(result, unit, wanted, obstacles):
    """Expect that it qualifies with all conditions met and not with fewer; a gap is to a holder."""
    met = {one.fact: one.needed for one in obstacles if not one.holder and one.fact != "quota"}
    placing = result.open_placing
    if met and len(met) < len(obstacles):  # it was lowered to this award, and is beaten there
        fell, grounds = placing.lowered_from[unit], placing.grounds[unit]
        assert grounds.qualifies_for(wanted)
        assert result.rules.rank[grounds.at_best(fell)[1]] <= result.rules.rank[wanted]
        assert qualifies(result, unit, fell, met), (unit, fell, obstacles)
        holders = [one.holder for one in obstacles if one.holder]
        assert all(placing.ranks[holder] <= placing.ranks[unit] for holder in holders)
        return
    if not met and (places := placing.awards.get(wanted)) and places.used_by:
        assert all(user in obstacles[0].says for user in places.used_by), obstacles
    assert qualifies(result, unit, wanted, met), (unit, wanted, obstacles)
    # A grade or a title may be lacking just because of another condition.
    fewer = [{f: met[f] for f in met if f != unmet} for unmet in met.keys() - {"grade", "lacks"}]
    fewer += [met | {"points": met["points"] - Decimal("0.01")}] if "points" in met else []
    for some in fewer:
        some.pop("grade", None)
        assert not qualifies(result, unit, wanted, some), (unit, wanted, some, obstacles)
    for gap in (one for one in obstacles if one.holder):
        assert not met
        assert placing.ranks[gap.holder] <= placing.ranks[unit]
        if all(places.settled for places in placing.awards.values()) and not placing.lowered_from:
            assert has_place(result, unit, wanted, {"points": gap.needed}), (unit, wanted, gap)
            less = {"points": gap.needed - Decimal("0.02")}
            assert not has_place(result, unit, wanted, less, or_higher=False), (unit, wanted, gap)


def qualifies(result, unit, wanted, met):
    rules, facts = result.rules, result.placing.grounds[unit].facts
    facts = facts if rules.awards else facts._replace(beyond=())
    grounds = UnitGrounds(mended(facts, met, rules), rules)
    if rules.awards:
        return grounds.qualifies_for(wanted) and grounds.at_best(wanted)[1] == wanted
    is_closed = any(f.effect in {"DEFERS", "LOWERS"} for f in grounds.grade().findings)
    return (
        not is_closed
        and rules.grade_rank.get(grounds.grade().highest, 99) <= rules.grade_rank[wanted]
    )


def mended(known, met, rules):
    facts = known._asdict()
    for fact in sorted(met, key=lambda fact: (len(fact), fact), reverse=True):
        match fact.rstrip("]").split("["):
            case ["points"]:
                facts[fact] = met[fact]
            case ["party_rating"]:
                facts |= {"party_rating": "EXCELLENT", "rated_by": None}
            case ["grade"]:
                facts[fact] = rules.grades[0].code
            case [name, n]:
                facts[name] = facts[name][: int(n)] + facts[name][int(n) + 1 :]
            case _:
                facts[fact] = type(facts[fact])()
    return known._replace(**facts)


def has_place(result, unit, wanted, met, *, or_higher=True):
    entrant, rules = result.units[unit].entrant, result.rules
    facts = mended(entrant.facts, met, rules)
    supposed = entrant._replace(
        facts=facts, ranks_by=entrant.ranks_by + facts.points - entrant.facts.points
    )
    placing = result.placing_with({unit: supposed}, result.stand_in_quotas, loser=unit)
    if not rules.awards:
        tied = any(one.tied for one in placing.grounds[unit].facts.beyond)
        return (
            rules.grade_rank.get(placing.grades[unit].highest, 99) + tied
            <= rules.grade_rank[wanted]
        )
    higher = rules.awards[: rules.rank[wanted] + 1][0 if or_higher else -1 :]
    return any(
        unit in placing.awards[a.code].inside for a in higher if a.beside == higher[-1].beside
    )

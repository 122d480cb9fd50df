"""The answer on a unit is true by supposition: its obstacles suffice, and it can spare none."""

from decimal import Decimal

from ledger.kernel.refusals import Unknown
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.unit_result import unit_result


def answers_hold(season, cluster, walk):
    result = cluster_result(walk.ledger.reckoning(), season, cluster).as_asked
    for member in result.staying:
        try:
            answer = unit_result(walk.ledger, season, member.unit)
        except Unknown:
            assert member.score.figure is None
            continue
        if answer.wanted is None or answer.total is None or answer.cluster != cluster:
            continue
        assert answer.otherwise == has_place(result, member.unit, answer.wanted, {}), answer
        if answer.otherwise:
            assert "nhưng" in answer.says, answer
        elif answer.obstacles:
            obstacles_decide(result, member.unit, answer.wanted, answer.obstacles)
        else:
            assert any("phân định" in says for says in answer.open), answer


def obstacles_decide(result, unit, wanted, obstacles):
    met = {one.fact: one.needed for one in obstacles}
    assert has_place(result, unit, wanted, met), (unit, wanted, obstacles)
    fewer = [{fact: met[fact] for fact in met if fact != unmet} for unmet in met]
    fewer += [met | {"points": met["points"] - Decimal("0.01")}] if "points" in met else []
    for some in fewer:
        assert not has_place(result, unit, wanted, some), (unit, wanted, some, obstacles)


def has_place(result, unit, wanted, met):
    entrant, rules = result.units[unit].entrant, result.rules
    facts = entrant.facts._asdict()
    for fact in sorted(met, key=lambda fact: (len(fact), fact), reverse=True):
        match fact.rstrip("]").split("["):
            case ["points"]:
                entrant = entrant._replace(ranks_by=entrant.ranks_by + met[fact] - facts[fact])
                facts[fact] = met[fact]
            case ["party_rating"]:
                facts |= {"party_rating": "EXCELLENT", "rated_by": None}
            case ["grade"]:
                facts[fact] = rules.grades[0].code
            case [name, n]:
                facts[name] = facts[name][: int(n)] + facts[name][int(n) + 1 :]
            case _:
                facts[fact] = type(facts[fact])()
    unset = {code: 999 for code, places in result.placing.awards.items() if places.unnumbered}
    supposed = entrant._replace(facts=entrant.facts._replace(**facts))
    placing = result.placing_with({unit: supposed}, unset, loser=unit)
    if not rules.awards:
        tied = any(one.tied for one in placing.grounds[unit].facts.beyond)
        return (
            rules.grade_rank.get(placing.grades[unit].highest, 99) + tied
            <= rules.grade_rank[wanted]
        )
    higher = rules.awards[: rules.rank[wanted] + 1]
    return any(
        unit in placing.awards[a.code].inside for a in higher if a.beside == higher[-1].beside
    )

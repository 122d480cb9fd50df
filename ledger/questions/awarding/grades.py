"""Query: the grades (xếp loại) of a cluster's units, as the rules give them and as decided.

A grade is a unit's year-end classification. Grades may have quotas, so they come from the
"placing", the computed ranking and allocation of the whole cluster.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import cast

from ledger.aggregates.award import Award
from ledger.aggregates.grade import GradeByRules, GradeDecided, UnitGrade, grade_stream
from ledger.aggregates.party_rating import PartyRating
from ledger.journal.journal import Cut
from ledger.kernel.events import standing
from ledger.kernel.terms import Layer
from ledger.ledger import Ledger
from ledger.projections.award_verdicts import counts_on
from ledger.projections.cluster_result import UNIT_AGGREGATES
from ledger.questions.answer import Moment
from ledger.questions.awarding.placing import placing_of
from ledger.questions.scoring.standings import standings
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class GradedUnit:
    """A unit's grade by the rules, with why it is no higher, and the decision that stands.

    `tied_for` is the number of units that may have the grade, if the unit ties for the last place.
    """

    unit: str
    rank: int | None
    by_rules: GradeByRules
    why: tuple[str, ...]
    tied_for: int | None
    decided: GradeDecided | None
    position: int
    differs: bool
    """Whether the decided grade is not what the rules give now."""


def decided_grades(
    ledger: Ledger, season: str, units: Sequence[str], cut: Cut | None = None
) -> dict[str, UnitGrade]:
    """Return the decided grades of some units, by unit."""
    states = ledger.states_of(UnitGrade, [grade_stream(season, unit) for unit in units], cut)
    return {state.code(2): state for state in states}


def cluster_grades(
    ledger: Ledger,
    season: str,
    cluster: str,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    decided_on: date | None = None,
) -> dict[str, GradedUnit]:
    """Return a cluster's grades by unit, in rank order; empty if the regulation has no grades.

    With `decided_on`, the rules leave out the facts that happened after that day.
    """
    ranking = standings(ledger, season, cluster, as_of=as_of, valid_on=valid_on)
    rules = ledger.regulations.by_id(ranking.regulation)
    if not rules.grades:
        return {}
    cut = Cut(ranking.as_of.position, valid_on)
    units, later = [row.unit for row in ranking.rows], []
    if decided_on:
        reckoning = ledger.reckoning(cut)
        histories = reckoning.histories(
            [kind.stream_id(season, u) for u in units for kind in UNIT_AGGREGATES]
        )
        histories |= reckoning.below(PartyRating.stream_prefix(season))
        grounds = (standing(past) for stream, past in histories.items() if not Award.owns(stream))
        later = [
            event for events in grounds for event in events if not counts_on(decided_on, event)
        ]
    placing = placing_of(ledger, season, cluster, cut, later)
    decisions = decided_grades(ledger, season, units, cut)
    grades = {}
    for row in ranking.rows:
        verdict = placing.grades.get(row.unit)
        by_rules, tied_for = grade_by_rules(placing, rules, row.unit, row.layer)
        reasons = tuple(finding.says for finding in verdict.findings) if verdict else ()
        state = decisions[row.unit]
        grades[row.unit] = GradedUnit(
            unit=row.unit, rank=row.rank, by_rules=by_rules, why=reasons, tied_for=tied_for,
            decided=state.decided, position=state.position,
            differs=bool(state.decided and by_rules.is_contradicted_by(state.decided.grade, rules)),
        )  # fmt: skip
    return grades


def grade_by_rules(
    placing: Placing, rules: Regulation, unit: str, layer: str | None
) -> tuple[GradeByRules, int | None]:
    """Return the grade that the rules give a unit, and `GradedUnit.tied_for`."""
    if not (verdict := placing.grades.get(unit)):
        return GradeByRules(pending=True), None
    facts = placing.grounds[unit].facts
    grade = verdict.highest if verdict.pending else verdict.grade
    grounds = (position for finding in verdict.findings for position in finding.positions)
    by_rules = GradeByRules(
        grade=grade,
        name=next((rule.name for rule in rules.grades if rule.code == grade), None),
        points=facts.points,
        layer=cast("Layer", layer) if facts.points is not None else None,
        pending=verdict.pending,
        positions=tuple(sorted({*facts.points_positions, *grounds})),
    )
    return by_rules, next((beyond.number for beyond in facts.beyond if beyond.tied), None)

"""Findings on grades (xếp loại): a decision that gave another grade than the rules."""

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import groupby

from ledger.aggregates.grade import GradeByRules, GradeDecided, UnitGrade
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.events import STREAMS, AnyRecorded, Histories
from ledger.projections.award_verdicts import (
    RejudgedStep,
    counts_for,
    events_counting,
    find_late_entries,
    is_typed_out_of_order,
)
from ledger.projections.cluster_result import ClusterResult, result_from_histories
from ledger.projections.day_order import given_day, in_day_order, is_before
from ledger.projections.projection import kind_of
from ledger.projections.rosters import season_members
from ledger.questions.awarding.first_verdicts import late_entries
from ledger.questions.awarding.grades import grade_by_rules
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, clause_of, cure_fields


def grades(dossier: Dossier) -> Iterator[Finding]:
    """Grades against what the rules gave on their day; a later decision cures the finding.

    Where only too many tied units got a grade, the decision that ends the excess cures it for all.
    """
    decisions = in_day_order(dossier.events_of(GradeDecided, "grade"))
    for index, recorded in enumerate(_judged_by_date(dossier, decisions)):
        if not recorded.facts.contradicts:
            continue
        later = decisions[index + 1 :]
        cures = [r for r in later if r.stream == recorded.stream]
        # The right grade contradicts the rules only if ties took it over its quota of units.
        if recorded.facts.grade == recorded.facts.by_rules.grade:
            if not _are_too_many(dossier, recorded, decisions, recorded):
                continue  # the others' grades were declared errors
            cures += [r for r in later if not _are_too_many(dossier, recorded, decisions, r)]
        says = _against_rules(recorded.facts)
        if isinstance(recorded, RejudgedStep):
            first = recorded.first_facts.by_rules
            first_says = both(first.words(), _rules_give(first))
            says = phrase("{says}; khi ghi sổ: {first}", says=says, first=first_says)
        positions = recorded.position, *recorded.facts.by_rules.positions, *late_entries(recorded)
        yield Finding(
            code="GRADE_AGAINST_RULES", clause=clause_of(recorded, dossier.rules), rule="",
            says=says, unit=recorded.stream.split("/")[2], positions=(*dict.fromkeys(positions),),
            arose_on=recorded.on, **cure_fields(cures),
        )  # fmt: skip


def _judged_by_date(dossier: Dossier, decisions: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield the decisions, each with the grade that the rules gave on its own day."""
    histories = {**dossier.streams, **dossier.with_errors}
    grounds = {
        stream: history
        for stream, history in histories.items()
        if STREAMS[kind_of(stream)].review_cause and not UnitGrade.owns(stream)
    }
    # One document grades many units, so its decisions share one ranking.
    for _, group in groupby(decisions, lambda decision: (decision.act, decision.on)):
        first, *others = group
        if not is_typed_out_of_order(first, grounds.values()):
            yield from (first, *others)
            continue
        rules = dossier.regulation_by_id(first.regulation) if first.regulation else dossier.rules
        members = season_members(dossier.cluster, dossier.season, given_day(first))
        by_day = events_counting(grounds, partial(counts_for, first))
        result = result_from_histories(
            dossier.code, dossier.cluster.code(1), members, rules, {**dossier.streams, **by_day}
        )
        yield from (_with_grade_of(result, decision, grounds) for decision in (first, *others))


def _with_grade_of(result: ClusterResult, decision: AnyRecorded, grounds: Histories) -> AnyRecorded:
    """Return a decision with the grade that `result` gives its unit, if that is another one."""
    facts, unit = decision.facts, UnitGrade.part(decision.stream, "unit")
    if unit not in result.units:
        return decision
    layer = result.units[unit].score.layer
    due, tied_for = grade_by_rules(result.placing, result.rules, unit, layer)
    # Whether a tie took the grade over its quota is checked with the other units' decisions.
    is_breach = due.is_contradicted_by(facts.grade, result.rules)
    is_breach |= tied_for is not None and facts.grade == due.grade
    judged_facts = facts.model_copy(update={"by_rules": due, "contradicts": is_breach})
    if due.words() == facts.by_rules.words():
        return decision.model_copy(update={"facts": judged_facts})
    late = find_late_entries(decision, decision, facts.by_rules, due, grounds)
    return RejudgedStep.of(decision, judged_facts, facts, late)


def _rules_give(due: GradeByRules) -> str:
    points = "" if due.points is None else f"for {due.points:.2f} points "
    at_most = "at most " if due.pending else ""
    gives = f"{at_most}«{due.name}»" if due.name else "no grade"
    return f"{points}the rules give {gives}"


def _against_rules(decision: GradeDecided) -> str:
    gives = _rules_give(decision.by_rules)
    if decision.grade == decision.by_rules.grade:
        gives += ", but not to so many tied units"
    return both(
        decision.words(), f"Graded «{decision.name}» by {decision.document.printed}; {gives}"
    )


def _are_too_many(
    dossier: Dossier, tie: AnyRecorded, decisions: Sequence[AnyRecorded], upto: AnyRecorded
) -> bool:
    """Return whether, just after the decision `upto`, too many units had the grade of `tie`."""
    grade, units = tie.facts.grade, dossier.result.placing.grounds.values()
    earlier = (
        decision
        for decision in decisions
        if decision.first_recorded_at == upto.first_recorded_at or is_before(decision, upto)
    )
    last_grades = {decision.stream: decision.facts.grade for decision in earlier}
    holders = list(last_grades.values()).count(grade)
    limits = [b.number for unit in units for b in unit.facts.beyond if b.grade == grade]
    return holders > min(limits, default=0)

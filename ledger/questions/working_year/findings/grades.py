"""Findings on grades (xếp loại): a decision that gave another grade than the rules."""

from collections.abc import Iterator, Sequence
from operator import attrgetter

from ledger.aggregates.grade import GradeDecided
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, clause_of, cure_fields


def grades(dossier: Dossier) -> Iterator[Finding]:
    """Grades against what the rules gave at the time; a later decision cures the finding.

    Where only too many tied units got a grade, the decision that ends the excess cures it for all.
    """
    decisions = [*dossier.events_of(GradeDecided, "grade")]
    for recorded in (r for r in decisions if r.facts.contradicts):
        later = [r for r in decisions if r.order > recorded.order]
        cures = [r for r in later if r.stream == recorded.stream]
        # The right grade contradicts the rules only if ties took it over its quota of units.
        if recorded.facts.grade == recorded.facts.by_rules.grade:
            if not _are_too_many(dossier, recorded, decisions, recorded):
                continue  # the others' grades were declared errors
            cures += [r for r in later if not _are_too_many(dossier, recorded, decisions, r)]
        yield Finding(
            code="GRADE_AGAINST_RULES", clause=clause_of(recorded, dossier.rules), rule="",
            says=_against_rules(recorded.facts), unit=recorded.stream.split("/")[2],
            positions=(recorded.position, *recorded.facts.by_rules.positions),
            arose_on=recorded.on, **cure_fields(cures),
        )  # fmt: skip


def _against_rules(decision: GradeDecided) -> str:
    due = decision.by_rules
    points = "" if due.points is None else f" for {due.points:.2f} points"
    at_most = "at most " if due.pending else ""
    gives = f"{at_most}«{due.name}»" if due.name else "no grade"
    if decision.grade == due.grade:
        gives += ", but not to so many tied units"
    return both(
        decision.words(),
        f"Graded «{decision.name}» by {decision.document.printed};{points} the rules give {gives}",
    )


def _are_too_many(
    dossier: Dossier, tie: AnyRecorded, decisions: Sequence[AnyRecorded], upto: AnyRecorded
) -> bool:
    """Return whether, just after `upto` was recorded, too many units had the grade of `tie`."""
    grade, units = tie.facts.grade, dossier.result.placing.grounds.values()
    earlier = sorted(
        (r for r in decisions if r.first_recorded_at <= upto.first_recorded_at),
        key=attrgetter("order"),
    )
    last_grades = {decision.stream: decision.facts.grade for decision in earlier}
    holders = list(last_grades.values()).count(grade)
    limits = [b.number for unit in units for b in unit.facts.beyond if b.grade == grade]
    return holders > min(limits, default=0)

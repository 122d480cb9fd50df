"""Findings on grades (xếp loại): a decision that gave another grade than the rules."""

from collections.abc import Iterator

from ledger.aggregates.grade import GradeDecided
from ledger.questions.dossier import Dossier
from ledger.questions.findings.finding import Finding, clause_of, cured


def grades(of: Dossier) -> Iterator[Finding]:
    """Grades against what the rules gave at the time; a later decision cures the finding."""
    for recorded in of.of(GradeDecided, "grade"):
        if recorded.facts.contradicts:
            later = (
                r for r in of.of(GradeDecided, recorded.stream) if r.version > recorded.version
            )
            yield Finding(
                code="GRADE_AGAINST_RULES", clause=clause_of(recorded, of.rules), rule="",
                says=recorded.facts.words(), unit=recorded.stream.split("/")[2],
                positions=(recorded.position, *recorded.facts.by_rules.positions),
                arose_on=recorded.on, **cured(later),
            )  # fmt: skip

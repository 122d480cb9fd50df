"""Query: the inspections, checks and audits of a season, and which of them defer an award."""

from dataclasses import dataclass
from datetime import date

from ledger.aggregates.conduct import Conduct
from ledger.ledger import Ledger
from ledger.questions.awarding.eligibility import eligibilities

_ORDER = ("OPEN", "REMEDIATION_PENDING")
"""What still needs something comes first."""


@dataclass(frozen=True, kw_only=True)
class InspectionView:
    """An inspection of a unit, with its code and its first event.

    `defers`: the unit is not considered for awards because of it (B.III.1.2). `excepted`: it would
    not be, but the competent authority approved an exception.
    """

    unit: str
    code: str
    kind: str
    body: str
    opened_on: date
    signs_of_violation: bool
    status: str
    position: int
    defers: bool
    excepted: bool


def inspections(ledger: Ledger, season: str) -> list[InspectionView]:
    """Return the inspections of a season as they are now: those that need something first."""
    records = ledger.states(Conduct, season).values()
    units = [record.code(2) for record in records if record.inspections]
    deferring: set[int] = set()
    for result in eligibilities(ledger, season, units):
        verdict_findings = (finding for verdict in result.verdicts for finding in verdict.findings)
        for finding in (*result.grade_findings, *verdict_findings):
            if finding.effect == "DEFERS":
                deferring.update(finding.positions)
    views = [
        InspectionView(
            unit=record.code(2),
            code=code,
            kind=inspection.kind,
            body=inspection.body,
            opened_on=inspection.opened_on,
            signs_of_violation=inspection.signs_of_violation,
            status=inspection.status,
            position=inspection.positions[0],
            defers=not deferring.isdisjoint(inspection.positions),
            excepted=inspection.exception is not None,
        )
        for record in records
        for code, inspection in record.inspections.items()
        if inspection.counts
    ]
    last = len(_ORDER)
    return sorted(
        views,
        key=lambda i: (_ORDER.index(i.status) if i.status in _ORDER else last, i.opened_on, i.unit),
    )

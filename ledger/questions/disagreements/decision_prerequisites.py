"""Lists the steps that must be taken before the council can decide a disagreement.

There is one such step: the cluster must escalate it, if the regulation requires that. Its `says`
completes «Chờ <owed_by> …» (waiting for somebody to …), and `act` is the command that takes it.
"""

from dataclasses import dataclass

from ledger.kernel.actors import Role
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.owed.debt_types import OwedTold
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import asks_for_report


@dataclass(frozen=True, kw_only=True)
class Hindrance:
    """A step that must come before the decision; `says` continues «Chờ <whoever owes it> …»."""

    says: str
    owed_by: OwedTold
    act: str


def decision_prerequisites(rules: Regulation, row: DisputeRow) -> tuple[Hindrance, ...]:
    """Return the steps that an unresolved disagreement waits for."""
    if row.is_unresolved and row.turn and row.turn.role != Role.COUNCIL and asks_for_report(rules):
        return (Hindrance(says="báo cáo Hội đồng", owed_by=row.turn, act="dispute.escalate"),)
    return ()

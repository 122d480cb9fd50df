"""Read model of disagreements and their stages."""

from collections.abc import Mapping
from datetime import date
from typing import Any, ClassVar

from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    CouncilDecisionNotified,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementReopened,
    DisagreementSentBack,
    DisagreementSettled,
    Dispute,
)
from ledger.kernel.events import AnyRecorded
from ledger.projections.directory import Contents, StateDraft, nothing_of
from ledger.projections.projection import Projection, Table

DISPUTE = Table(
    "dispute",
    (
        ("season", "text"),
        ("code", "text"),
        ("stage", "text"),
        ("round", "int4"),
        ("kind", "text"),
        ("raised_by", "text"),
        ("unit", "text"),
        ("criterion", "text"),
        ("figure", "numeric(6,2)"),
        ("claimed", "numeric(6,2)"),
        ("escalated_by_role", "text"),
        ("outcome", "text"),
        ("raised_on", "date"),
        ("settled_on", "date"),
        ("escalated_on", "date"),
        ("decided_on", "date"),
        ("notified_on", "date"),
        ("settled_by", "text"),
        ("position", "int8"),
    ),
    key=2,
)
_DAYS: dict[type, int] = {
    DisagreementRaised: 0,
    DisagreementSettled: 1,
    DisagreementEscalated: 2,
    CouncilDecisionIssued: 3,
    CouncilDecisionNotified: 4,
}


class DisputeDraft(StateDraft[Dispute]):
    """Builds a dispute's row. All dates except `raised_on` belong to the current round.

    A null stage means that the event which raised the dispute was voided.
    """

    kind = Dispute
    tables: ClassVar[tuple[Table, ...]] = (DISPUTE,)
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = nothing_of(DISPUTE)

    def __init__(self, stream: str) -> None:
        """Start without dates."""
        super().__init__(stream)
        self.days: list[date | None] = [None] * len(_DAYS)
        self.settled_by: str | None = None

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Update the dispute's dates with an event, and return its current row."""
        dispute = self.state
        if dispute.matter is None:
            return {DISPUTE.name: {}}
        if isinstance(recorded.facts, DisagreementReopened):
            self.days[1:] = [None] * (len(_DAYS) - 1)
        if (index := _DAYS.get(type(recorded.facts))) is not None:
            self.days[index] = recorded.on
        if not dispute.is_decided:
            self.days[_DAYS[CouncilDecisionIssued] :] = None, None
        if isinstance(recorded.facts, DisagreementSentBack):
            self.days[_DAYS[DisagreementEscalated]] = None
        if isinstance(recorded.facts, DisagreementSettled):
            self.settled_by = recorded.by.body
        row = (
            dispute.stage.value, dispute.round, dispute.matter.kind, dispute.matter.raised_by,
            dispute.matter.unit, dispute.matter.criterion, dispute.figure, dispute.claimed,
            dispute.escalated_by_role, dispute.outcome, *self.days,
            self.days[1] and self.settled_by,
        )  # fmt: skip
        return {DISPUTE.name: {(self.path[1], self.path[2]): row}}


DISPUTES = Projection("disputes", (DISPUTE,), {"dispute": DisputeDraft})

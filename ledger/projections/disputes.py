"""Read model with one row for each dispute (a disagreement in a cluster): its stage and dates.

A dispute is raised, then settled or escalated to the council, whose decision is notified. Reopening
it starts a new round. `figure` is the disputed points as known when it was typed, and `claimed`
those that the unit asks for.
"""

from collections.abc import Mapping
from datetime import date
from typing import Any, ClassVar

from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    CouncilDecisionNotified,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementReopened,
    DisagreementSettled,
    Dispute,
)
from ledger.kernel.events import AnyRecorded
from ledger.projections.directory import Contents, StateDraft, tombstone_for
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
    key=2,  # the first two columns are the primary key
)
_DATED_EVENTS = (
    DisagreementRaised,
    DisagreementSettled,
    DisagreementEscalated,
    CouncilDecisionIssued,
    CouncilDecisionNotified,
)
"""The events whose dates fill the columns from `raised_on` to `notified_on`, in that order."""


class DisputeDraft(StateDraft[Dispute]):
    """Builds a dispute's row. All dates except `raised_on` belong to the current round.

    A null stage means that the event which raised the dispute was voided.
    """

    kind = Dispute
    tables: ClassVar[tuple[Table, ...]] = (DISPUTE,)
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = tombstone_for(DISPUTE)

    def __init__(self, stream: str) -> None:
        """Start without dates."""
        super().__init__(stream)
        self.days: dict[type, date | None] = dict.fromkeys(_DATED_EVENTS)
        self.settled_by: str | None = None

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Update the dispute's dates with an event, and return its current row."""
        dispute = self.state
        if dispute.matter is None:
            return {DISPUTE.name: {}}
        if isinstance(recorded.facts, DisagreementReopened):
            raised_on = self.days[DisagreementRaised]
            self.days = {**dict.fromkeys(_DATED_EVENTS), DisagreementRaised: raised_on}
        is_of_earlier_round = recorded.dated and recorded.on < dispute.round_began_on
        if type(recorded.facts) in self.days and not is_of_earlier_round:
            self.days[type(recorded.facts)] = recorded.on
        if not dispute.is_decided:
            self.days[CouncilDecisionIssued] = self.days[CouncilDecisionNotified] = None
        if recorded.facts is dispute.sent_back:
            self.days[DisagreementEscalated] = None
        if isinstance(recorded.facts, DisagreementSettled):
            self.settled_by = recorded.by.body
        row = (
            dispute.stage.value, dispute.round, dispute.matter.kind, dispute.matter.raised_by,
            dispute.matter.unit, dispute.matter.criterion, dispute.figure, dispute.claimed,
            dispute.escalated_by_role, dispute.outcome, *self.days.values(),
            self.settled_by if self.days[DisagreementSettled] else None,
        )  # fmt: skip
        return {DISPUTE.name: {(self.path[1], self.path[2]): row}}


DISPUTES = Projection("disputes", (DISPUTE,), {"dispute": DisputeDraft})

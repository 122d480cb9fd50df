"""A unit's conduct record (sổ theo dõi chấp hành): issues that defer, bar or lower its awards."""

from ledger.aggregates.conduct.conduct import Conduct
from ledger.aggregates.conduct.events import (
    ConditionReplacedByDecision,
    ConditionReplacementWithdrawn,
    ConductAttributed,
    DeepReviewRecorded,
    DeferralExceptionApproved,
    DeferralExceptionRevoked,
    DisciplineAnnulled,
    DisciplineRecorded,
    InspectionConcluded,
    InspectionOpened,
    ProsecutionAdvanced,
    ProsecutionEnded,
    ProsecutionRecorded,
    RemediationCompleted,
    ShortcomingFound,
    ShortcomingWithdrawn,
)
from ledger.aggregates.conduct.grounds import cases_in_force
from ledger.rulebook.regulation import SHORTCOMINGS

__all__ = [
    "SHORTCOMINGS",
    "ConditionReplacedByDecision",
    "ConditionReplacementWithdrawn",
    "Conduct",
    "ConductAttributed",
    "DeepReviewRecorded",
    "DeferralExceptionApproved",
    "DeferralExceptionRevoked",
    "DisciplineAnnulled",
    "DisciplineRecorded",
    "InspectionConcluded",
    "InspectionOpened",
    "ProsecutionAdvanced",
    "ProsecutionEnded",
    "ProsecutionRecorded",
    "RemediationCompleted",
    "ShortcomingFound",
    "ShortcomingWithdrawn",
    "cases_in_force",
]

"""A cluster's working year (năm hoạt động): its documents, activities and reports in a season."""

from ledger.aggregates.year.events import (
    AchievementsAppraised,
    ActivityHeld,
    AgreedScoresReported,
    DocumentAdopted,
    ModelIntroduced,
    ModelRegistered,
    ModelSpread,
    OpinionGiven,
    Reminded,
    ReportSubmitted,
)
from ledger.aggregates.year.routine_commands import FOLLOW_UP_CLAUSE, REMINDER_CLAUSE
from ledger.aggregates.year.terms import (
    VIET_ADOPTED,
    VIET_DUTY,
    Adoptable,
    DutyId,
    ModelKind,
    OpinionOn,
    Period,
    Recipient,
)
from ledger.aggregates.year.year import ClusterSession, ClusterYear, PaperDraft

__all__ = [
    "FOLLOW_UP_CLAUSE",
    "REMINDER_CLAUSE",
    "VIET_ADOPTED",
    "VIET_DUTY",
    "AchievementsAppraised",
    "ActivityHeld",
    "Adoptable",
    "AgreedScoresReported",
    "ClusterSession",
    "ClusterYear",
    "DocumentAdopted",
    "DutyId",
    "ModelIntroduced",
    "ModelKind",
    "ModelRegistered",
    "ModelSpread",
    "OpinionGiven",
    "OpinionOn",
    "PaperDraft",
    "Period",
    "Recipient",
    "Reminded",
    "ReportSubmitted",
]

"""The complaint aggregate (khiếu nại): a formal legal complaint against an award decision."""

from ledger.aggregates.complaint.complaint import Complaint, ComplaintStage
from ledger.aggregates.complaint.events import (
    ComplaintAccepted,
    ComplaintDecided,
    ComplaintDecisionSent,
    ComplaintEvent,
    ComplaintMatter,
    ComplaintReceived,
    ComplaintRefused,
    ComplaintWithdrawn,
    ComplexityDeclared,
    DialogueHeld,
    SecondComplaintReceived,
)
from ledger.aggregates.complaint.terms import Effect

__all__ = [
    "Complaint",
    "ComplaintAccepted",
    "ComplaintDecided",
    "ComplaintDecisionSent",
    "ComplaintEvent",
    "ComplaintMatter",
    "ComplaintReceived",
    "ComplaintRefused",
    "ComplaintStage",
    "ComplaintWithdrawn",
    "ComplexityDeclared",
    "DialogueHeld",
    "Effect",
    "SecondComplaintReceived",
]

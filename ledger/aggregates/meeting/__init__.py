"""Meeting (kỳ họp, hội nghị): a meeting of a cluster or of the council, and who attended it."""

from ledger.aggregates.meeting.events import (
    AbsenceExplained,
    AttendanceDetailed,
    ConcurrenceWithheld,
    ContentRecorded,
    CouncilConcurrenceGiven,
    MeetingArranged,
    MeetingHeld,
    MeetingProposed,
    UnitDelegates,
)
from ledger.aggregates.meeting.meeting import Attendance, Delegates, Meeting
from ledger.aggregates.meeting.terms import MeetingKind
from ledger.rulebook.meeting_requirements import VIET_ITEM

__all__ = [
    "VIET_ITEM",
    "AbsenceExplained",
    "Attendance",
    "AttendanceDetailed",
    "ConcurrenceWithheld",
    "ContentRecorded",
    "CouncilConcurrenceGiven",
    "Delegates",
    "Meeting",
    "MeetingArranged",
    "MeetingHeld",
    "MeetingKind",
    "MeetingProposed",
    "UnitDelegates",
]

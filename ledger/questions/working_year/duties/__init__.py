"""Duties (nghĩa vụ) of a working year: who must do what by when, and how each duty was met."""

from ledger.questions.working_year.duties.duty import VIET_STATE, Duty
from ledger.questions.working_year.duties.working_year import (
    CONFERENCES,
    DUTIES_OUTSIDE_CALENDAR,
    duties,
    require_known_duty,
)

__all__ = [
    "CONFERENCES",
    "DUTIES_OUTSIDE_CALENDAR",
    "VIET_STATE",
    "Duty",
    "duties",
    "require_known_duty",
]

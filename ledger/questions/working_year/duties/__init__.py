"""Duties (nghĩa vụ) of a working year: who must do what by when, and how each duty was met."""

from ledger.questions.working_year.duties.duty import VIET_STATE, Duty
from ledger.questions.working_year.duties.working_year import (
    CONFERENCES,
    UNDATED,
    duties,
    must_be_named,
)

__all__ = ["CONFERENCES", "UNDATED", "VIET_STATE", "Duty", "duties", "must_be_named"]

"""A point in time up to which the journal is read: a position, and optionally an effective date."""

from datetime import date
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected

_FROM_THE_START = frozenset({EnteredInError.topic, NameCorrected.topic})


class Cut(NamedTuple):
    """Events up to a position; with `valid_on`, only those effective on or before that date."""

    position: int
    valid_on: date | None = None

    def keeps(self, recorded: AnyRecorded) -> bool:
        """Tell whether an event is included.

        A declaration that an event was entered in error, and the correction of a misspelt name,
        count from when they were recorded, whatever their effective date.
        """
        if recorded.position > self.position:
            return False
        return (
            self.valid_on is None
            or recorded.on <= self.valid_on
            or recorded.topic in _FROM_THE_START
        )

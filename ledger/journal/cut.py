"""A point in time up to which the journal is read.

Each event has a position (when it was recorded) and an effective date (when it took effect). A
query about the past can limit both: `Cut(1400, date(2024, 11, 30))` asks what was true on 30
November, as far as the ledger knew at position 1400.
"""

from datetime import date
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected

_FROM_THE_START = frozenset({EnteredInError.topic, NameCorrected.topic})


class Cut(NamedTuple):
    """A point in time: the last position to read and, optionally, the last effective date."""

    position: int
    valid_on: date | None = None

    def keeps(self, recorded: AnyRecorded) -> bool:
        """Return whether an event is visible at this point in time.

        Error declarations and corrections of a misspelt name are visible as soon as they are
        recorded, whatever their effective date.
        """
        if recorded.position > self.position:
            return False
        return (
            self.valid_on is None
            or recorded.on <= self.valid_on
            or recorded.topic in _FROM_THE_START
        )

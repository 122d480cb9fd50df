"""Value types with which a scorecard refers to reprimand documents and their withdrawals.

Several batches can list the same document, so a reference includes all of its entries (`places`).
"""

from decimal import Decimal
from typing import NamedTuple

Paper = tuple[str, str]
"""The key of a reprimand document: the stream of its batch, and its code in the batch."""


class Applied(NamedTuple):
    """The position of the event that applied a reprimand, and the criteria that it changed."""

    position: int
    criteria: tuple[str, ...]


class PaperCited(NamedTuple):
    """A reprimand that a decision cites, with all its batch entries, the cited entry first."""

    printed: str
    places: tuple[Paper, ...]
    criterion: str | None = None
    amount: Decimal | None = None


class Withdrawal(NamedTuple):
    """The withdrawal of a reprimand document, which applies in every batch that lists it.

    `positions` holds the journal position of every event that recorded the withdrawal, the cited
    event first. `places` holds the document's batch entries.
    """

    positions: tuple[int, ...]
    places: tuple[Paper, ...]

    @property
    def position(self) -> int:
        """Return the journal position of the withdrawal event that the command cited."""
        return self.positions[0]

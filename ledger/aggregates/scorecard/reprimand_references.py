"""Value types with which a scorecard refers to reprimand documents and their withdrawals.

A reprimand is an official document that costs a unit points. Reprimands are forwarded in batches.
Several batches can list the same document, so a reference includes all of its `batch_entries`.
"""

from decimal import Decimal
from typing import NamedTuple

Paper = tuple[str, str]
"""The key of a reprimand document: the stream of its batch, and its code in the batch."""


class ReprimandApplication(NamedTuple):
    """The position of the event that applied a reprimand, and the criteria that it changed."""

    position: int
    criteria: tuple[str, ...]


class PaperCited(NamedTuple):
    """A reprimand that a decision cites, with all its batch entries, the cited entry first."""

    printed: str
    batch_entries: tuple[Paper, ...]
    criterion: str | None = None
    amount: Decimal | None = None


class Withdrawal(NamedTuple):
    """The withdrawal of a reprimand document, which applies in every batch that lists it.

    `positions` holds the journal position of every event that recorded the withdrawal, the cited
    event first. `batch_entries` holds the document's batch entries.
    """

    positions: tuple[int, ...]
    batch_entries: tuple[Paper, ...]

    @property
    def position(self) -> int:
        """Return the journal position of the withdrawal event that the command cited."""
        return self.positions[0]

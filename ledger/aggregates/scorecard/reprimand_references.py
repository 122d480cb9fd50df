"""Reprimand documents on a scorecard: where they are recorded, what they changed, if withdrawn."""

from decimal import Decimal
from typing import NamedTuple

Paper = tuple[str, str]
"""The place of a reprimand document: the stream of its batch, and its code in the batch."""


class Applied(NamedTuple):
    """The event by which a reprimand document changed a card, and the criteria it changed."""

    position: int
    criteria: tuple[str, ...]


class PaperCited(NamedTuple):
    """A reprimand document that a decision cites, with all its places, the cited one first."""

    printed: str
    places: tuple[Paper, ...]
    criterion: str | None = None
    amount: Decimal | None = None


class Withdrawal(NamedTuple):
    """The withdrawal of a reprimand document, which counts for all batches that contain it.

    `positions` are those of all events that recorded it, the cited one first.
    """

    positions: tuple[int, ...]
    places: tuple[Paper, ...]

    @property
    def position(self) -> int:
        """Return the position of the withdrawal that is cited."""
        return self.positions[0]

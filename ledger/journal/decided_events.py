"""Events that were decided but have no position yet, and how they are serialised with one."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from ledger.journal.mapper import Mandate, Sealer, Stored
from ledger.kernel.events import AnyRecorded, Event

Decided = Event | Callable[[int], Event]
"""An event, or a function that makes it from the first position of its act."""

Sealing = Callable[[int, datetime], tuple[Sequence[AnyRecorded], Sequence[Stored]]]
"""Takes an act's first position and its time; returns events in envelopes, and their rows."""

FIRST_PART, PART = 64, 256
"""How many events are inserted at first, and at most, at a time.

The server stores a part while the next is serialised. A short first part lets it start early.
"""


class DecidedEvent(NamedTuple):
    """A decided event without a position: its stream and version, and its command metadata.

    `cause` is the index, from 0, of the event in the same act that caused it; None if there is
    none.
    """

    stream: str
    version: int
    decided: Decided
    under: Mandate
    cause: int | None = None

    def mandate(self, first: int) -> Mandate:
        """Return the metadata, given the position of the act's first event."""
        return (
            self.under if self.cause is None else replace(self.under, causation=first + self.cause)
        )


def in_parts(drafts: Sequence[DecidedEvent]) -> list[Sealing]:
    """Return the functions that serialise an act's events, in parts that double up to `PART`."""
    parts, done, size = [], 0, FIRST_PART
    while done < len(drafts):
        parts.append(sealing_of(drafts[done : done + size], after=done))
        done, size = done + size, min(2 * size, PART)
    return parts


def sealing_of(drafts: Sequence[DecidedEvent], after: int = 0) -> Sealing:
    """Return the function that serialises events; the act has `after` others before them."""

    def sealing(first: int, at: datetime) -> tuple[Sequence[AnyRecorded], Sequence[Stored]]:
        recorded: list[AnyRecorded] = []
        rows: list[Stored] = []
        sealer: Sealer | None = None
        for position, draft in enumerate(drafts, first + after):
            mandate = draft.mandate(first)
            if sealer is None or sealer.mandate is not mandate:
                sealer = Sealer(mandate, at, first)
            event = draft.decided(first) if callable(draft.decided) else draft.decided
            envelope, row = sealer.seal(event, draft.stream, draft.version, position)
            recorded.append(envelope)
            rows.append(row)
        return recorded, rows

    return sealing

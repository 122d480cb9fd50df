"""Events that were decided but have no position yet, and how they are serialised with one."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from ledger.events import AnyRecorded, Event
from ledger.journal.mapper import Mandate, Sealer, Stored

Decided = Event | Callable[[int], Event]
"""An event, or a function that makes it from the first position of its act."""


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


def sealing_of(
    drafts: Sequence[DecidedEvent],
) -> Callable[[int, datetime], tuple[Sequence[AnyRecorded], Sequence[Stored]]]:
    """Return the function that serialises events, given the first position and the time."""

    def sealing(first: int, at: datetime) -> tuple[Sequence[AnyRecorded], Sequence[Stored]]:
        recorded: list[AnyRecorded] = []
        rows: list[Stored] = []
        sealer: Sealer | None = None
        for position, draft in enumerate(drafts, first):
            mandate = draft.mandate(first)
            if sealer is None or sealer.mandate is not mandate:
                sealer = Sealer(mandate, at)
            event = draft.decided(first) if callable(draft.decided) else draft.decided
            envelope, row = sealer.seal(event, draft.stream, draft.version, position)
            recorded.append(envelope)
            rows.append(row)
        return recorded, rows

    return sealing

"""Joint changes (cùng rà soát): which changes of a card the Head made without the Deputy (B.II.2).

The Head's change stands at once. The Deputy may confirm it later, or close the review together with
the Head. A paper that both signed stands for the confirmation.
"""

from collections.abc import Iterable
from typing import NamedTuple

from ledger.aggregates.scorecard.events import (
    ChangesConfirmed,
    CriterionAdjusted,
    ReprimandApplied,
    ReviewCompleted,
)
from ledger.kernel.events import AnyRecorded


class HeadAlone(NamedTuple):
    """The changes that the Head made alone, and the events by which they became joint ones."""

    changes: tuple[AnyRecorded, ...]
    joined_by: tuple[AnyRecorded, ...]
    """Empty while a change still waits for the Deputy."""
    waiting: tuple[AnyRecorded, ...]
    """The changes that nobody confirmed yet."""


def head_alone(events: Iterable[AnyRecorded]) -> HeadAlone:
    """Return what the Head changed alone in a card's review, from the card's valid events."""
    alone: list[AnyRecorded] = []
    waiting: dict[int, AnyRecorded] = {}
    joined_by: list[AnyRecorded] = []
    for recorded in sorted(events, key=lambda r: r.position):
        match recorded.facts:
            case CriterionAdjusted(meeting=None) | ReprimandApplied() as moved:
                # The Head's own word that a meeting decided does not replace the Deputy.
                if moved.by_meeting and recorded.by.role != "HEAD":
                    continue
                if recorded.author.role == "HEAD" and not moved.with_deputy:
                    alone.append(recorded)
                    waiting[recorded.position] = recorded
                    joined_by.clear()
                continue
            case ReviewCompleted(with_deputy=True):
                waiting.clear()
            case ChangesConfirmed() as confirmed:
                for change in confirmed.changes:
                    waiting.pop(change.position, None)
            case _:
                continue
        if alone and not waiting:
            joined_by.append(recorded)
    return HeadAlone(tuple(alone), tuple(joined_by), tuple(waiting.values()))

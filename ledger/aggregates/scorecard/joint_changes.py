"""Joint changes (cùng rà soát): finds the changes that a cluster's head made without the deputy.

The head and the deputy must review a scorecard together (B.II.2), but the head's change takes
effect at once. The deputy may confirm it later, or complete the review together with the head. A
document that both signed also counts as confirmation.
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
    """The changes that a cluster's head made alone, and the events that confirmed them."""

    changes: tuple[AnyRecorded, ...]
    joined_by: tuple[AnyRecorded, ...]
    """Empty while a change still awaits the deputy's confirmation."""
    waiting: tuple[AnyRecorded, ...]
    """The changes that nobody confirmed yet."""


def head_alone(events: Iterable[AnyRecorded]) -> HeadAlone:
    """Find the changes of points that the cluster's head made without the deputy.

    `events` are one scorecard's valid events. The result also shows which changes still await the
    deputy's confirmation.
    """
    alone: list[AnyRecorded] = []
    waiting: dict[int, AnyRecorded] = {}
    joined_by: list[AnyRecorded] = []
    for recorded in sorted(events, key=lambda r: r.position):
        match recorded.facts:
            case CriterionAdjusted(meeting=None, restates=None) | ReprimandApplied() as facts:
                # The head's own claim that a meeting decided still needs the deputy's confirmation.
                if facts.by_meeting and recorded.by.role != "HEAD":
                    continue
                if recorded.author.role == "HEAD" and not facts.with_deputy:
                    alone.append(recorded)
                    waiting[recorded.position] = recorded
                    joined_by.clear()
                continue
            case ReviewCompleted(with_deputy=True):
                waiting.clear()
            case ChangesConfirmed() as confirmation:
                for change in confirmation.changes:
                    waiting.pop(change.position, None)
            case _:
                continue
        if alone and not waiting:
            joined_by.append(recorded)
    return HeadAlone(tuple(alone), tuple(joined_by), tuple(waiting.values()))

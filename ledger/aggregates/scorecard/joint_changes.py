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


class HeadOnlyChanges(NamedTuple):
    """The changes that a cluster's head made alone, and the events that confirmed them."""

    changes: tuple[AnyRecorded, ...]
    confirmations: tuple[AnyRecorded, ...]
    """Empty while a change still awaits the deputy's confirmation."""
    unconfirmed: tuple[AnyRecorded, ...]
    """The changes that nobody confirmed yet."""


def head_only_changes(events: Iterable[AnyRecorded]) -> HeadOnlyChanges:
    """Find the changes of points that the cluster's head made without the deputy.

    `events` are one scorecard's valid events. The result also shows which changes still await the
    deputy's confirmation.
    """
    head_changes: list[AnyRecorded] = []
    waiting: dict[int, AnyRecorded] = {}
    confirmations: list[AnyRecorded] = []
    for recorded in sorted(events, key=lambda r: r.position):
        match recorded.facts:
            # An adjustment that `restates` only offsets another change, so it is not counted.
            case CriterionAdjusted(meeting=None, restates=None) | ReprimandApplied() as facts:
                # The head's own claim that a meeting decided still needs the deputy's confirmation.
                if facts.by_meeting and recorded.by.role != "HEAD":
                    continue
                if recorded.author.role == "HEAD" and not facts.with_deputy:
                    head_changes.append(recorded)
                    waiting[recorded.position] = recorded
                    confirmations.clear()
                continue
            case ReviewCompleted(with_deputy=True):
                waiting.clear()
            case ChangesConfirmed() as confirmation:
                for change in confirmation.changes:
                    waiting.pop(change.position, None)
            case _:
                continue
        if head_changes and not waiting:
            confirmations.append(recorded)
    return HeadOnlyChanges(tuple(head_changes), tuple(confirmations), tuple(waiting.values()))

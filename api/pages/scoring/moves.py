"""Moves (thay đổi): what changed a scorecard's total, with who did it and on which document."""

from typing import NamedTuple

from ledger.aggregates.scorecard import ResultNotified
from ledger.questions.answer import EventView
from ledger.questions.scoring.explanation import Explanation, FigureStep, TotalStep


class Move(NamedTuple):
    """A step that changed the total; `event` says who, when, and on which document.

    `line` and `name` are those of the criterion; None where the unit sent a new self-score.
    `after_notice`: the result had been made known before.
    """

    total: TotalStep
    event: EventView
    line: FigureStep | None
    name: str
    after_notice: bool


def moves_of(explained: Explanation) -> tuple[Move, ...]:
    """Return what changed the total since the first self-score, in the order it was recorded.

    A line whose scorer confirmed the unit's own figure moved nothing.
    """
    names = {line.criterion: line.name for line in explained.lines}
    steps = {
        (step.position, step.criterion): step for line in explained.lines for step in line.steps
    }
    events = {position: step for (position, _), step in steps.items()}
    notices = [
        e.position
        for e in explained.other
        if e.topic == ResultNotified.topic and e.voided_by is None
    ]
    first_notice = min(notices, default=None)
    return tuple(
        Move(
            total=total,
            event=events[total.position],
            line=steps.get((total.position, total.criterion or "")),
            name=names.get(total.criterion or "", ""),
            after_notice=first_notice is not None and total.position > first_notice,
        )
        for total in explained.way[1:]
        if total.delta and total.position in events
    )

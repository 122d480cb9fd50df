"""The changes ("moves") of a unit's total in the order they were recorded, for its timeline.

A "card" is a scorecard and a "line" one of its criteria. Its `way` lists each step of its total.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from ledger.aggregates.scorecard import ResultNotified
from ledger.kernel.events import EnteredInError
from ledger.questions.answer import EventTold
from ledger.questions.scoring.explanation import Explanation, FigureStep, TotalStep
from ledger.questions.scoring.scorecard import names_of_lines


class Move(NamedTuple):
    """One change of the total; `event` says who made it, when, and on which document.

    `line` and `name` describe the criterion. `line` is None for a new self-score or an error
    declaration. `after_notice` means that the unit had already been notified of its result.
    """

    total: TotalStep
    event: EventTold
    line: FigureStep | None
    name: str
    after_notice: bool


def events_of(card: Explanation, others: Iterable[EventTold] = ()) -> dict[int, EventTold]:
    """Return a scorecard's events by position. `others` adds those of removed criteria."""
    return {event.position: event for event in (*others, *card.other)} | card.events()


def moves_of(
    card: Explanation, way: Sequence[TotalStep] = (), others: Iterable[EventTold] = ()
) -> tuple[Move, ...]:
    """Return the changes of the total since the first self-score, in recording order.

    `way`, if given, is used instead of `card.way`. A scorer who confirms the unit's own points
    makes no change. A replacement for voided points is dated no earlier than the error
    declaration, because the two values never counted at the same time.
    """
    names = names_of_lines(card.lines)
    steps = {(step.position, step.criterion): step for line in card.lines for step in line.steps}
    events = events_of(card, others)
    notices = [notice for notice in card.other if notice.topic == ResultNotified.topic]
    declared_on: dict[str | None, date] = {}
    moves = []
    for total in (way or card.way)[1:]:
        if (event := events.get(total.position)) is None:
            continue
        on = max(
            event.on,
            *(declared_on.get(criterion, event.on) for criterion in (None, total.criterion)),
        )
        if event.topic == EnteredInError.topic and (total.delta or total.layer == "SELF"):
            declared_on[total.criterion] = on
        if total.delta or (total.criterion and total.amount):
            moves.append(
                Move(
                    total=total,
                    event=event if on == event.on else replace(event, on=on),
                    line=steps.get((total.position, total.criterion or "")),
                    name=names.get(total.criterion or "", ""),
                    after_notice=any(
                        notice.order < event.order
                        and (not notice.voided_by or event.order[0] < notice.voided_by)
                        for notice in notices
                    ),
                )
            )
    return tuple(moves)

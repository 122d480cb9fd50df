"""Moves (thay đổi): the changes of a total as they were known, for a unit's timeline."""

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
    """A step that changed the total; `event` says who, when, and on which document.

    `line` and `name` are those of the criterion; no `line` for a new self-score or a declaration.
    `after_notice`: the result had been made known before.
    """

    total: TotalStep
    event: EventTold
    line: FigureStep | None
    name: str
    after_notice: bool


def events_of(card: Explanation, others: Iterable[EventTold] = ()) -> dict[int, EventTold]:
    """Return a card's events by position; `others` supply those of lines that it no longer has."""
    return {event.position: event for event in (*others, *card.other)} | card.events()


def moves_of(
    card: Explanation, way: Sequence[TotalStep] = (), others: Iterable[EventTold] = ()
) -> tuple[Move, ...]:
    """Return what changed the total since the first self-score, in the order it was recorded.

    `way` replaces the card's own. A line whose scorer confirmed the unit's own figure moved
    nothing. What replaces a void figure is dated no earlier than the declaration of error: the two
    never counted together.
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

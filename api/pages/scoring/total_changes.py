"""List the changes of a unit's total score in the order they were recorded, for its timeline.

The input, `card`, is a scorecard with its history: `card.lines` are its criteria, `card.way` the
steps of its total, and `card.other` the events that changed no points. Each step is joined with
its event and criterion. An error declaration (`EnteredInError`) voids an earlier event.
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

_WHOLE_CARD = None
"""The `criterion` of a step that concerns the whole scorecard."""


class TotalChange(NamedTuple):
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


def total_changes_of(
    card: Explanation, way: Sequence[TotalStep] = (), others: Iterable[EventTold] = ()
) -> tuple[TotalChange, ...]:
    """Return the changes of the total or of a criterion after the first score, in recording order.

    `way`, if given, is used instead of `card.way`. Points that replace voided ones are dated no
    earlier than the error declaration, because the two values never counted at the same time.
    """
    criterion_names = names_of_lines(card.lines)
    line_steps = {
        (step.position, step.criterion): step for line in card.lines for step in line.steps
    }
    events = events_of(card, others)
    notices = [notice for notice in card.other if notice.topic == ResultNotified.topic]
    voided_on: dict[str | None, date] = {}  # by criterion: the day of its last error declaration
    changes = []
    for step in (way or card.way)[1:]:  # the first step is the first score, which is no change
        if (event := events.get(step.position)) is None:
            continue
        day = max(
            event.on, voided_on.get(_WHOLE_CARD, event.on), voided_on.get(step.criterion, event.on)
        )
        affects_total_or_self_score = step.delta or step.layer == "SELF"
        if event.topic == EnteredInError.topic and affects_total_or_self_score:
            voided_on[step.criterion] = day
        # `delta` is the change of the total, and `amount` the change that the author recorded.
        changes_criterion = step.criterion and step.amount
        if not (step.delta or changes_criterion):
            continue  # for example, a scorer confirmed the unit's own points
        changes.append(
            TotalChange(
                total=step,
                event=event if day == event.on else replace(event, on=day),
                line=line_steps.get((step.position, step.criterion or "")),
                name=criterion_names.get(step.criterion or "", ""),
                after_notice=any(_was_in_force(notice, event) for notice in notices),
            )
        )
    return tuple(changes)


def _was_in_force(notice: EventTold, event: EventTold) -> bool:
    """Return whether a notice came before `event`, and had not been voided by then."""
    # `order` puts a late or corrected event at an earlier position.
    sort_position, _ = event.order
    has_days = notice.dated and event.dated and notice.on != event.on
    is_earlier = notice.on < event.on if has_days else notice.order < event.order
    return is_earlier and (not notice.voided_by or sort_position < notice.voided_by)

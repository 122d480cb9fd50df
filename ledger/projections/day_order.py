"""The order in which events happened: by day, and within a day as they were recorded (ADR 66).

Every «before», «after» and «since» in an answer uses this order. An event for which nobody gave a
day has only its day of typing, which proves nothing. It stays where it was recorded.

Streams are still folded in stored order. To get a state at some point of this order, pick the
events before that point, and fold them as they are stored.
"""

from collections.abc import Iterable
from datetime import date
from operator import attrgetter

from ledger.aggregates.scorecard import Scorecard
from ledger.kernel.events import AnyRecorded
from ledger.projections.inversions import day_on_paper
from ledger.projections.versions import first_position

DayKey = tuple[date, int, int]


def given_day(event: AnyRecorded) -> date | None:
    """Return the day that an event's author or its document gave; None if neither did.

    On a scorecard only the author's day counts, because only that needs the right to insert.
    """
    if event.dated:
        return event.on
    return None if Scorecard.owns(event.stream) else day_on_paper(event)


def is_before(event: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether `event` happened before `other`."""
    day, other_day = given_day(event), given_day(other)
    if not (day and other_day) or (day == other_day and event.stream == other.stream):
        return event.order < other.order
    return (day, *_as_typed(event)) < (other_day, *_as_typed(other))


def day_keys(events: Iterable[AnyRecorded]) -> dict[int, DayKey]:
    """Return, by position, keys that sort these events as they happened.

    An event without a given day follows all that was recorded before it, unless that would put it
    behind a later event of its own stream, which may build on it.
    """
    as_recorded = sorted(events, key=attrgetter("order"))
    days, latest = {}, date.min
    for event in as_recorded:
        days[event.position] = day = given_day(event) or latest
        latest = max(latest, day)
    next_days: dict[str, date] = {}
    for event in reversed(as_recorded):
        if not given_day(event):
            days[event.position] = min(days[event.position], next_days.get(event.stream, date.max))
        next_days[event.stream] = min(days[event.position], next_days.get(event.stream, date.max))
    previous_days: dict[str, date] = {}
    for event in as_recorded:  # It never precedes what it may itself build on.
        if not given_day(event):
            days[event.position] = max(
                days[event.position], previous_days.get(event.stream, date.min)
            )
        previous_days[event.stream] = max(
            days[event.position], previous_days.get(event.stream, date.min)
        )
    keys: dict[int, DayKey] = {}
    next_keys: dict[str, DayKey] = {}
    for event in reversed(as_recorded):  # Within a day, each stream keeps its stored order.
        day, next_key = days[event.position], next_keys.get(event.stream)
        key = (day, *_as_typed(event))
        if next_key and next_key[0] == day and next_key < key:
            key = (day, *event.order)
        keys[event.position] = next_keys[event.stream] = key
    return keys


def _as_typed(event: AnyRecorded) -> tuple[int, int]:
    """Return what breaks a tie within a day: an inserted event counts where it was typed."""
    return (first_position(event), event.position) if event.inserted_at else event.order


def in_day_order(events: Iterable[AnyRecorded]) -> list[AnyRecorded]:
    """Return events in the order in which they happened."""
    by_position = {event.position: event for event in events}
    keys = day_keys(by_position.values())
    return [by_position[position] for position in sorted(keys, key=keys.__getitem__)]

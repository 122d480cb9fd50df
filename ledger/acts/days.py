"""Validate a command's dates (ngày): not in the future, and in order with earlier events.

Officials often enter a document days after it was signed, so events can arrive out of date order.
A command's date is `on`. If nobody chose it (`dated` is false), it only says when the command was
entered, and is not compared. An event may also have a date of its own, in the field that its
type's `happened` names. There are four checks:

- No future dates. Each date field has a `DayMark` that says whether it may lie ahead.
- Order. An event must not be dated before the event types that it `follows`, nor before the events
  that it cites by position in its `goes_back` fields.
- No "inversion": an event must not replace a value that a later-dated event has set (ADR 66).
- A command that meets a scorecard's later-dated events belongs before them (`late_papers`).

The last three wrap a "decision", a function from a stream's state to new events. A stored event's
payload is its `facts`.
"""

from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, date, datetime
from functools import cache
from types import UnionType
from typing import Annotated, Any, NamedTuple, Union, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.dry_runs import events_of
from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed
from ledger.aggregates.scorecard.movements import depends_on_points_of
from ledger.journal.journal import Decided, Mandate
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, Event, State, standing
from ledger.kernel.refusals import Path, Refused
from ledger.kernel.values import LAST_POSITION, DayMark, viet_day
from ledger.ledger import Ledger
from ledger.projections.inversions import Inversion, inversions, stated_day
from ledger.questions.awarding.ground_conflicts import quote_with_position

_NEVER = datetime.max.replace(tzinfo=UTC)


class DayField(NamedTuple):
    """A date field of a request body: its path without list indexes, and its `DayMark`."""

    path: tuple[str, ...]
    mark: DayMark | None


def day_fields(model: type[BaseModel]) -> tuple[DayField, ...]:
    """Return every date field of a body, at any depth."""
    date_fields: list[DayField] = []
    for name, field in model.model_fields.items():
        for mark, nested_model in _date_marks(field.annotation, tuple(field.metadata)):
            if nested_model is None:
                date_fields.append(DayField((name,), mark))
                continue
            date_fields += [
                DayField((name, *nested_field.path), nested_field.mark)
                for nested_field in day_fields(nested_model)
            ]
    return tuple(date_fields)


def _date_marks(
    hint: Any,  # noqa: ANN401 — any annotation
    marks: tuple[object, ...] = (),
) -> Iterator[tuple[DayMark | None, type[BaseModel] | None]]:
    """Yield (mark, None) for each date in a type annotation, and (None, model) for each model."""
    if get_origin(hint) is Annotated:
        inner, *metadata = get_args(hint)
        yield from _date_marks(inner, (*marks, *metadata))
    elif get_origin(hint) in {Union, UnionType, tuple, list}:
        for argument in get_args(hint):
            yield from _date_marks(argument, marks)
    elif isinstance(hint, type) and issubclass(hint, date | str):
        mark = next((m for m in marks if isinstance(m, DayMark)), None)
        if mark is not None or issubclass(hint, date):  # a marked string is a month: 2024-11
            yield mark, None
    elif isinstance(hint, type) and issubclass(hint, BaseModel):
        yield None, hint


@cache
def _past_date_fields(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the top-level fields of `model` that contain a date which must be in the past."""
    past = (d.path[0] for d in day_fields(model) if d.mark and not d.mark.may_lie_ahead)
    return tuple(dict.fromkeys(past))


def dates_after(last: date, body: BaseModel, path: Path = ()) -> Iterator[tuple[Path, date]]:
    """Yield (field path, date) for each date in a body that must be past but is after `last`."""
    for name in _past_date_fields(type(body)):
        yield from _dates_after_in_value(last, getattr(body, name), (*path, name))


def _dates_after_in_value(last: date, value: object, path: Path) -> Iterator[tuple[Path, date]]:
    if isinstance(value, BaseModel):
        yield from dates_after(last, value, path)
    elif isinstance(value, tuple):
        for index, element in enumerate(value):
            yield from _dates_after_in_value(last, element, (*path, index))
    elif isinstance(value, str) and f"{last:%Y-%m}" < value:  # a month, such as 2024-11
        yield path, date.fromisoformat(f"{value}-01")
    elif isinstance(value, date) and value > last:
        yield path, value


def future_date_error(path: Path, day: date, today: date) -> Refused:
    """Return the refusal of a date in the future."""
    return Refused(
        both(
            f"ngày {viet_day(day)} chưa đến (hôm nay là {viet_day(today)}), nên chưa thể ghi là đã "
            "diễn ra",
            f"{day} is in the future.",
        ),
        path=path,
        code="wrong-day",
        maximum=today,
    )


def with_order_check[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], on: date, *, dated: bool
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Return a decision that refuses events dated before the events that they follow."""

    def decide(state: S) -> Decided | Sequence[Decided]:
        events = decision(state)
        for event in events if isinstance(events, Sequence) else (events,):
            if isinstance(event, Event) and (event.follows or event.goes_back):
                _must_follow(event, state.past, on, is_dated=dated)
        return events

    return decide


class BehindLaterStep(Exception):  # noqa: N818 — it is no error: the act belongs further up
    """Signals that a command met a scorecard's later-dated events."""


def is_later(step: AnyRecorded, day: date) -> bool:
    """Return whether a stored event, or the command that caused it, was dated after `day`."""
    return (stated_day(step) or day) > day


def stop_behind_later(history: Sequence[AnyRecorded], day: date) -> None:
    """Raise `BehindLaterStep` if a valid event of a stream is dated after `day`."""
    if any(event.on > day for event in history) and any(
        is_later(event, day) for event in standing(history)
    ):
        raise BehindLaterStep


def with_later_steps_check[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], on: date
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a scorecard's decision to raise `BehindLaterStep` if the card has later-dated events."""

    def decide(card: S) -> Decided | Sequence[Decided]:
        events = decision(card)
        if events:
            stop_behind_later(card.past, on)
        for event in events_of(events):
            _require_no_undated_reprimand(event, card.past, on)
        return events

    return decide


def _require_no_undated_reprimand(event: Event, past: Sequence[AnyRecorded], day: date) -> None:
    """Refuse a deduction whose points on `day` would include one that has only its typing day.

    A table is exempt, because it states the points of its own date.
    """
    kinds = ReprimandApplied, ReprimandReversed
    if not isinstance(event, kinds) or vars(event).get("from_table"):
        return
    later = [r for r in past if r.on > day and depends_on_points_of(event, r.facts)]
    if later and all(isinstance(step.facts, kinds) for step in later):
        says = both(
            f"sự kiện số {later[0].position} không ghi ngày nên tính từ {viet_day(later[0].on)}; "
            f"ghi sau việc đó thì điểm của ngày {viet_day(day)} sẽ sai. Hãy sửa ngày của việc đó",
            f"Event {later[0].position} has no day, so it counts from {later[0].on}. Recorded "
            f"after it, this would make the points of {day} wrong. Give that event its day.",
        )
        raise Refused(says, under=later[0].clause, field="on", code="wrong-day")


def with_inversion_check[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], mandate: Mandate, void: set[int]
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a decision so that it refuses to replace a value set by a later-dated event.

    `mandate` has the command's author and date. `void` is shared by a transaction's decisions: it
    collects the positions of the events that they void, which the check then ignores.
    """

    def decide(state: S) -> Decided | Sequence[Decided]:
        events = decision(state)
        for event in events_of(events):
            if type(event) is EnteredInError:
                void.add(event.position)
            elif _needs_inversion_check(event, mandate):
                _require_no_inversion(event, state, mandate, void)
        return events

    return decide


def _needs_inversion_check(event: Event, mandate: Mandate) -> bool:
    """Return whether an event sets a value outside scorecards, and has a date to compare."""
    sets_other_value = any(not setting.changes_scorecard for setting in event.sets)
    return sets_other_value and bool(mandate.dated or event.happened)


def _require_no_inversion(event: Event, state: State, mandate: Mandate, void: set[int]) -> None:
    """Raise Refused if `event`, as the stream's last, would replace a later-dated value."""
    new = AnyRecorded(  # the event as if it were stored, with placeholders for version and time
        stream=state.stream,
        position=LAST_POSITION,
        topic=event.topic,
        facts=event,
        on=mandate.on,
        dated=mandate.dated,
        by=mandate.by,
        version=0,
        recorded_at=_NEVER,
    )
    valid_events = (
        stored_event for stored_event in state.past if stored_event.position not in void
    )
    for inversion in inversions([*valid_events, new]):
        # `older` is the event with the earlier date. `is_impossible`: authors gave both dates.
        if inversion.older is new and inversion.is_impossible:
            raise inversion_error(inversion)


def inversion_error(inversion: Inversion) -> Refused:
    """Return the refusal for an event that would replace one with a later date."""
    older, later = inversion.older, inversion.later
    day, its_day = inversion.days
    return Refused(
        both(
            f"việc ngày {viet_day(day)} không thay được việc đã ghi của ngày {viet_day(its_day)}: "
            f"{quote_with_position(later[-1])}",
            f"An act of {day} cannot replace event {later[-1].position}, of the later day "
            f"{its_day}.",
        ),
        under=later[-1].clause,
        field="on" if day == older.on else older.facts.happened,
        code="wrong-day",
        minimum=its_day,
    )


def _must_follow(event: Event, past: Sequence[AnyRecorded], on: date, *, is_dated: bool) -> None:
    """Refuse an event dated before an event that it follows or refers to."""
    if (day := _occurrence_day(event, on, is_dated=is_dated)) is None:
        return
    # If the day is the command's own date, blame `on`: the author may have given no other date.
    date_field = event.happened if day != on else None
    for earlier in _predecessors(event, past):
        if not _is_late_plan(earlier):  # a plan written after the fact sets no lower limit
            must_not_precede(day, earlier, field=date_field or "on")


def _is_late_plan(recorded: AnyRecorded) -> bool:
    """Return whether an event schedules something for a day before the event's own date."""
    scheduled_day_field = recorded.facts.planned
    return bool(scheduled_day_field and getattr(recorded.facts, scheduled_day_field) < recorded.on)


def must_not_precede(day: date, earlier: AnyRecorded, *, field: str) -> None:
    """Raise `Refused` if `day` is before the stated date of `earlier`, an event of any stream."""
    before = stated_day(earlier)
    if before is not None and day < before:
        raise Refused(
            both(
                f"ngày {viet_day(day)} đứng trước ngày {viet_day(before)} của việc phải có trước: "
                f"{quote_with_position(earlier)}",
                f"{day} is before event {earlier.position} ({earlier.topic}), which must come "
                "first.",
            ),
            under=earlier.clause,
            field=field,
            code="wrong-day",
            minimum=before,
        )


def later_dated_predecessors(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the stored events that the dry-run `events` build on, but that are dated later.

    The checks above let this pass if a date was filled in automatically. That date is then
    probably wrong, so forms and imports ask the user.
    """
    histories = ledger.journal.histories([*{new.stream for new in events}])
    predecessors_by_position = {}
    for new in events:
        is_appended = new.stands_at == new.position  # and not inserted earlier in the history
        if not (new.facts.follows and is_appended):
            continue
        past = standing(histories[new.stream])  # without voided events
        for earlier in _predecessors(new.facts, past):
            is_plan = earlier.facts.planned
            if _best_known_day(new) < _best_known_day(earlier) and not is_plan:
                predecessors_by_position[earlier.position] = earlier
    return [*predecessors_by_position.values()]


def _best_known_day(recorded: AnyRecorded) -> date:
    """Return an event's own date, or else its command's, even if nobody chose that."""
    return _occurrence_day(recorded.facts, recorded.on, is_dated=True) or recorded.on


def _predecessors(event: Event, past: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield the events that `event` must come after.

    These are the latest event of each type that it follows, on the same subject, and the
    events that it refers to by position.
    """
    for event_type in event.comes_after():
        for stored_event in reversed(past):
            if isinstance(stored_event.facts, event_type) and _have_same_subject(
                stored_event.facts, event
            ):
                yield stored_event
                break
    cited_positions = {getattr(event, name) for name in event.goes_back}
    yield from (stored_event for stored_event in past if stored_event.position in cited_positions)


def _occurrence_day(event: Event, on: date, *, is_dated: bool) -> date | None:
    """Return the day on which an event happened; None if the date was filled in automatically."""
    own_day = getattr(event, event.happened) if event.happened else None
    if isinstance(own_day, date) and own_day != on:
        return own_day
    return on if is_dated else None


def _have_same_subject(event: Event, other: Event) -> bool:
    """Return whether two events agree on all the identity fields that they have in common."""
    return all(
        getattr(event, name) == getattr(other, name)
        for name in other.identity
        if name in event.identity
    )

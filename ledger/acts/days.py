"""Validate a command's dates (ngày): not in the future, and in order with earlier events.

Every date field is a `PastDay` or an `EffectiveDay`; otherwise the program fails at import.
An event type lists in `follows` the event types that must not be dated after it. A date
that was filled in automatically (`dated` is false) says when an event was entered, not
when it happened, so it is not compared.

An event must also not replace a value that a later-dated event has set (ADR 66). Such a
pair, recorded in the opposite order to its dates, is an "inversion". A "step" is a stored
event, a "card" a scorecard, and a "line" one of its criteria.
"""

from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, date, datetime
from functools import cache
from types import UnionType
from typing import Annotated, Any, NamedTuple, Union, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.judging import events_of
from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed, Scorecard
from ledger.aggregates.scorecard.movements import starts_from
from ledger.journal.journal import Decided, Mandate
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, Event, State, standing
from ledger.kernel.refusals import LedgerError, Path, Refused
from ledger.kernel.values import LAST_POSITION, DayMark, viet_day
from ledger.ledger import Ledger
from ledger.projections.inversions import Inversion, inversions, stated_day
from ledger.projections.projection import kind_of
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
        for mark, inner in _date_marks(field.annotation, tuple(field.metadata)):
            if inner is None:
                date_fields.append(DayField((name,), mark))
            else:
                date_fields += [DayField((name, *d.path), d.mark) for d in day_fields(inner)]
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
        if mark is not None or issubclass(hint, date):  # a month, such as 2024-11
            yield mark, None
    elif isinstance(hint, type) and issubclass(hint, BaseModel):
        yield None, hint


@cache
def _past_date_fields(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the top-level fields of `model` that contain a date which must be in the past."""
    past = (d.path[0] for d in day_fields(model) if d.mark and not d.mark.may_lie_ahead)
    return tuple(dict.fromkeys(past))


def after(last: date, body: BaseModel, path: Path = ()) -> Iterator[tuple[Path, date]]:
    """Yield (field path, date) for each date in a body that must be past but is after `last`."""
    for name in _past_date_fields(type(body)):
        yield from _dates_after(last, getattr(body, name), (*path, name))


def _dates_after(last: date, value: object, path: Path) -> Iterator[tuple[Path, date]]:
    if isinstance(value, BaseModel):
        yield from after(last, value, path)
    elif isinstance(value, tuple):
        for index, element in enumerate(value):
            yield from _dates_after(last, element, (*path, index))
    elif isinstance(value, str) and f"{last:%Y-%m}" < value:
        yield path, date.fromisoformat(f"{value}-01")
    elif isinstance(value, date) and value > last:
        yield path, value


def ahead(path: Path, day: date, today: date) -> Refused:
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


def in_order[S: State](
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


class BehindLaterStep(Exception):  # noqa: N818 — it is no error: the act may belong further up
    """Signals that a dated command depends on points set by an event with a later date."""


def is_later(step: AnyRecorded, day: date) -> bool:
    """Return whether an event's author gave it a date after `day`; derived events never count."""
    return step.facts.nature != "DERIVED" and (stated_day(step) or day) > day


def later_reprimands(event: Event, past: Sequence[AnyRecorded], day: date) -> list[AnyRecorded]:
    """Return the later-dated reprimand events whose points the reprimand `event` starts from.

    They count even if their date was filled in automatically. The list is empty if any other
    later event set the criterion, since its points may or may not include this reprimand.
    """
    kinds = ReprimandApplied, ReprimandReversed
    if not isinstance(event, kinds):
        return []
    later = [step for step in past if step.on > day and starts_from(event, step.facts)]
    return later if all(isinstance(step.facts, kinds) for step in later) else []


def not_behind[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], on: date
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a scorecard decision to raise `BehindLaterStep` if it builds on later-dated points."""

    def decide(card: S) -> Decided | Sequence[Decided]:
        events = decision(card)
        later = [step.facts for step in card.past if step.on > on and is_later(step, on)]
        for event in events_of(events):
            is_behind = any(starts_from(event, step) for step in later)
            if is_behind or later_reprimands(event, card.past, on):
                raise BehindLaterStep
        return events

    return decide


def overruling_nothing[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], mandate: Mandate, void: set[int]
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Wrap a decision so that it refuses to replace a value set by a later-dated event.

    `void` collects the positions that the decisions of this transaction void; those are ignored.
    """

    def decide(state: S) -> Decided | Sequence[Decided]:
        try:
            events = decision(state)
        except Refused as refused:
            # If later-dated events caused the refusal, add advice on reordering. Scorecards need
            # none, because a late document can be inserted into their history at its own date.
            is_card = Scorecard.owns(state.stream)
            if (
                mandate.dated
                and not is_card
                and (later := _blocking_later_events(decision, state, mandate.on))
            ):
                *others, last = refused.errors
                advice = both(
                    f". {_reordering_advice(later)}",
                    f"Event {later[-1].position}, of a later day, is in the way.",
                )
                refused.tell([*others, last._replace(says=extend_message(last.says, after=advice))])
            raise
        for event in events_of(events):
            if type(event) is EnteredInError:
                void.add(event.position)
            elif any(not setting.is_line for setting in event.sets) and (
                mandate.dated or event.happened
            ):
                # Pretend that the event is the stream's last, and look for inversions with it.
                new = AnyRecorded(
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
                for inversion in inversions(
                    [*(step for step in state.past if step.position not in void), new]
                ):
                    if inversion.older is new and inversion.is_impossible:
                        raise overrules(inversion)
        return events

    return decide


def overrules(inversion: Inversion) -> Refused:
    """Return the refusal for an event that would replace one with a later date."""
    older, later, (day, its_day) = inversion.older, inversion.later, inversion.days
    return Refused(
        both(
            f"việc ngày {viet_day(day)} không thay được việc đã ghi của ngày {viet_day(its_day)}: "
            f"{quote_with_position(later[-1])}. {_reordering_advice(later)}",
            f"An act of {day} cannot replace event {later[-1].position}, of the later day "
            f"{its_day}.",
        ),
        under=later[-1].clause,
        field="on" if day == older.on else older.facts.happened,
        code="wrong-day",
        minimum=its_day,
    )


def _blocking_later_events[S: State](
    decision: Callable[[S], object], state: S, day: date
) -> list[AnyRecorded]:
    """Return the events dated after `day` if the decision succeeds without them, else []."""
    later = [step for step in state.past if (stated_day(step) or day) > day]
    try:
        if later and "season" in state.stream_key:  # registers go by periods
            decision(state.folded(state.stream, state.past, [step.position for step in later]))
            return later
    except LedgerError:
        pass
    return []


def _reordering_advice(later: Sequence[AnyRecorded]) -> str:
    """Return Vietnamese advice on who can void the later events, to enter all in date order."""
    if STREAMS[kind_of(later[0].stream)].final:
        return "Muốn đổi thì ghi việc này với ngày hôm nay"
    author, secretariat = later[0].by, Role.STANDING_BODY
    are_own = all(step.by.body == author.body and step.facts.nature != "DERIVED" for step in later)
    is_locked = any(step.facts.goes_by_total for step in later)
    also = (
        f" hoặc {author.body}"
        if are_own and author.role is not secretariat and not is_locked
        else ""
    )
    numbers = ", ".join(str(step.position) for step in later)
    return (
        f"Nếu các ngày đều đúng và cần ghi đủ, {secretariat.viet}{also} "
        "bỏ việc có ngày muộn hơn (sự "
        f"kiện số {numbers}) ở «Sửa sai», rồi ghi lại theo thứ tự ngày"
    )


def _must_follow(event: Event, past: Sequence[AnyRecorded], on: date, *, is_dated: bool) -> None:
    """Refuse an event dated before an event that it follows or refers to."""
    if (day := _occurrence_day(event, on, is_dated=is_dated)) is None:
        return
    # If the day is the command's own date, blame `on`: the author may have given no other date.
    date_field = event.happened if day != on else None
    for earlier in _predecessors(event, past):
        plan_field = earlier.facts.planned
        if plan_field and getattr(earlier.facts, plan_field) < earlier.on:
            continue
        must_not_precede(day, earlier, field=date_field or "on")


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


def out_of_order(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the stored events that the dry-run `events` build on, but that are dated later.

    Their author stated no date, or they only set points. So web pages ask the user about them, and
    the command is not refused.
    """
    histories = ledger.journal.histories([*{step.stream for step in events}])
    later = {}
    for new in (step for step in events if step.facts.follows and step.stands_at == step.position):
        past = standing(histories[new.stream])
        line = getattr(new.facts, "criterion", None)
        figures = (
            step
            for step in past
            if hasattr(step.facts, "after") and hasattr(step.facts, "criterion")
        )
        used_points = (
            step for step in figures if new.facts.goes_by_total or step.facts.criterion == line
        )
        line_changes = (
            step for step in past if new.facts.goes_by_total and _moves_lines(step.facts)
        )
        for earlier in (*_predecessors(new.facts, past), *used_points, *line_changes):
            day, before = (
                _occurrence_day(step.facts, step.on, is_dated=True) or step.on
                for step in (new, earlier)
            )
            if day < before and not earlier.facts.planned:
                later[earlier.position] = earlier
    return [*later.values()]


def _moves_lines(event: Event) -> bool:
    lines = getattr(event, "lines", ())
    return any(hasattr(line, "after") and line.after != line.before for line in lines)


def _predecessors(event: Event, past: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield the events that `event` must come after.

    These are the latest event of each type that it follows, on the same subject, and the
    events that it refers to by position.
    """
    for kind in event.comes_after():
        matches = (
            step
            for step in reversed(past)
            if isinstance(step.facts, kind) and _have_same_subject(step.facts, event)
        )
        if (last := next(matches, None)) is not None:
            yield last
    cited_positions = {getattr(event, name) for name in event.goes_back}
    yield from (step for step in past if step.position in cited_positions)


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

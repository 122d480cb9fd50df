"""Refuse impossible dates (ngày): in the future, or before something that must come first.

Every date that an act takes is a `PastDay` or an `EffectiveDay`; otherwise the program fails at
import. An event lists in `follows` the kinds of events that cannot happen after it. A date that was
filled in automatically says when an event was entered, not when it happened, so it is not compared.
Nor does an event replace what one of a later day has set (ADR 66).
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
from ledger.kernel.bilingual import both, extended
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, Event, State, standing
from ledger.kernel.refusals import LedgerError, Path, Refused
from ledger.kernel.values import LAST_POSITION, DayMark, viet_day
from ledger.ledger import Ledger
from ledger.projections.inversions import Inversion, inversions, stated_day
from ledger.projections.projection import kind_of
from ledger.questions.awarding.ground_conflicts import quoted

_NEVER = datetime.max.replace(tzinfo=UTC)


class DayField(NamedTuple):
    """A date field of a body: its path without list indexes, and its mark."""

    path: tuple[str, ...]
    mark: DayMark | None


def day_fields(model: type[BaseModel]) -> tuple[DayField, ...]:
    """Return every date field of a body, at any depth."""
    found: list[DayField] = []
    for name, field in model.model_fields.items():
        for mark, inner in _days(field.annotation, tuple(field.metadata)):
            if inner is None:
                found.append(DayField((name,), mark))
            else:
                found += [DayField((name, *d.path), d.mark) for d in day_fields(inner)]
    return tuple(found)


def _days(
    hint: Any,  # noqa: ANN401 — any annotation
    marks: tuple[object, ...] = (),
) -> Iterator[tuple[DayMark | None, type[BaseModel] | None]]:
    """Yield the mark of each date in an annotation, and each model that may contain dates."""
    if get_origin(hint) is Annotated:
        inner, *more = get_args(hint)
        yield from _days(inner, (*marks, *more))
    elif get_origin(hint) in {Union, UnionType, tuple, list}:
        for one in get_args(hint):
            yield from _days(one, marks)
    elif isinstance(hint, type) and issubclass(hint, date | str):
        mark = next((m for m in marks if isinstance(m, DayMark)), None)
        if mark is not None or issubclass(hint, date):  # a month, such as 2024-11
            yield mark, None
    elif isinstance(hint, type) and issubclass(hint, BaseModel):
        yield None, hint


@cache
def _holding(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the date fields whose dates must be in the past."""
    past = (d.path[0] for d in day_fields(model) if d.mark and not d.mark.may_lie_ahead)
    return tuple(dict.fromkeys(past))


def after(last: date, body: BaseModel, way: Path = ()) -> Iterator[tuple[Path, date]]:
    """Yield the dates in a body that must be past but are after `last`, with their places."""
    for name in _holding(type(body)):
        yield from _after(last, getattr(body, name), (*way, name))


def _after(last: date, value: object, way: Path) -> Iterator[tuple[Path, date]]:
    if isinstance(value, BaseModel):
        yield from after(last, value, way)
    elif isinstance(value, tuple):
        for n, one in enumerate(value):
            yield from _after(last, one, (*way, n))
    elif isinstance(value, str) and f"{last:%Y-%m}" < value:
        yield way, date.fromisoformat(f"{value}-01")
    elif isinstance(value, date) and value > last:
        yield way, value


def ahead(way: Path, day: date, today: date) -> Refused:
    """Return the refusal of a date in the future."""
    return Refused(
        both(
            f"ngày {viet_day(day)} chưa đến (hôm nay là {viet_day(today)}), nên chưa thể ghi là đã "
            "diễn ra",
            f"{day} is in the future.",
        ),
        path=way,
        code="wrong-day",
        maximum=today,
    )


def in_order[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], on: date, *, dated: bool
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Return a decision that refuses events dated before the events that they follow."""

    def decide(state: S) -> Decided | Sequence[Decided]:
        decided = decision(state)
        for event in decided if isinstance(decided, Sequence) else (decided,):
            if isinstance(event, Event) and (event.follows or event.goes_back):
                _must_follow(event, state.past, on, dated=dated)
        return decided

    return decide


class BehindLaterStep(Exception):  # noqa: N818 — it is no error: the act may belong further up
    """A dated act goes by points that a step of a later day has set."""


def is_later(step: AnyRecorded, day: date) -> bool:
    """Return whether somebody dated a step after a day."""
    return step.facts.nature != "DERIVED" and (stated_day(step) or day) > day


def later_reprimands(event: Event, past: Sequence[AnyRecorded], day: date) -> list[AnyRecorded]:
    """Return the reprimands of later days, stated or not, from whose points a reprimand starts.

    The list is empty if any other later step set the criterion, since its points may or may not
    include this reprimand.
    """
    kinds = ReprimandApplied, ReprimandReversed
    if not isinstance(event, kinds):
        return []
    later = [step for step in past if step.on > day and starts_from(event, step.facts)]
    return later if all(isinstance(step.facts, kinds) for step in later) else []


def not_behind[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], on: date
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Return a decision on a card that raises `BehindLaterStep` where it is."""

    def decide(card: S) -> Decided | Sequence[Decided]:
        decided = decision(card)
        later = [r.facts for r in card.past if r.on > on and is_later(r, on)]
        for event in events_of(decided):
            is_behind = any(starts_from(event, step) for step in later)
            if is_behind or later_reprimands(event, card.past, on):
                raise BehindLaterStep
        return decided

    return decide


def overruling_nothing[S: State](
    decision: Callable[[S], Decided | Sequence[Decided]], mandate: Mandate, void: set[int]
) -> Callable[[S], Decided | Sequence[Decided]]:
    """Return a decision that refuses to replace what an event of a later day has set.

    `void` gathers the positions that the decisions of one record declare errors.
    """

    def decide(state: S) -> Decided | Sequence[Decided]:
        try:
            decided = decision(state)
        except Refused as refused:
            is_card = Scorecard.owns(state.stream)  # it takes a late paper at its own day
            if (
                mandate.dated
                and not is_card
                and (later := _in_the_way(decision, state, mandate.on))
            ):
                *others, last = refused.errors
                way = both(
                    f". {_way_round(later)}",
                    f"Event {later[-1].position}, of a later day, is in the way.",
                )
                refused.tell([*others, last._replace(says=extended(last.says, after=way))])
            raise
        for event in events_of(decided):
            if type(event) is EnteredInError:
                void.add(event.position)
            elif any(not how.is_line for how in event.sets) and (mandate.dated or event.happened):
                new = AnyRecorded(
                    stream=state.stream, position=LAST_POSITION, topic=event.topic, facts=event,
                    on=mandate.on, dated=mandate.dated, by=mandate.by, version=0, recorded_at=_NEVER,
                )  # fmt: skip
                for one in inversions([*(r for r in state.past if r.position not in void), new]):
                    if one.older is new and one.is_impossible:
                        raise overrules(one)
        return decided

    return decide


def overrules(inversion: Inversion) -> Refused:
    """Return the refusal of an inversion."""
    older, later, (day, its_day) = inversion.older, inversion.later, inversion.days
    return Refused(
        both(
            f"việc ngày {viet_day(day)} không thay được việc đã ghi của ngày {viet_day(its_day)}: "
            f"{quoted(later[-1])}. {_way_round(later)}",
            f"An act of {day} cannot replace event {later[-1].position}, of the later day "
            f"{its_day}.",
        ),
        under=later[-1].clause,
        field="on" if day == older.on else older.facts.happened,
        code="wrong-day",
        minimum=its_day,
    )


def _in_the_way[S: State](
    decision: Callable[[S], object], state: S, day: date
) -> list[AnyRecorded]:
    """Return a stream's events of later days, if a refused decision could be made without them."""
    later = [r for r in state.past if (stated_day(r) or day) > day]
    try:
        if later and "season" in state.stream_key:  # registers go by periods
            decision(state.folded(state.stream, state.past, [r.position for r in later]))
            return later
    except LedgerError:
        pass
    return []


def _way_round(later: Sequence[AnyRecorded]) -> str:
    """Return who can take back some events of later days, so that all are entered in order."""
    if STREAMS[kind_of(later[0].stream)].final:
        return "Muốn đổi thì ghi việc này với ngày hôm nay"
    by, above = later[0].by, Role.STANDING_BODY
    are_own = all(r.by.body == by.body and r.facts.nature != "DERIVED" for r in later)
    is_locked = any(r.facts.goes_by_total for r in later)
    also = f" hoặc {by.body}" if are_own and by.role is not above and not is_locked else ""
    numbers = ", ".join(str(r.position) for r in later)
    return (
        f"Nếu các ngày đều đúng và cần ghi đủ, {above.viet}{also} bỏ việc có ngày muộn hơn (sự "
        f"kiện số {numbers}) ở «Sửa sai», rồi ghi lại theo thứ tự ngày"
    )


def _must_follow(event: Event, past: Sequence[AnyRecorded], on: date, *, dated: bool) -> None:
    """Refuse an event dated before an event that it follows or refers to."""
    if (day := _day(event, on, dated=dated)) is None:
        return
    # If the day is the command's own date, blame `on`: the author may have given no other date.
    own = event.happened if day != on else None
    for earlier in _followed(event, past):
        planned = earlier.facts.planned
        if planned and getattr(earlier.facts, planned) < earlier.on:
            continue
        must_not_precede(day, earlier, field=own or "on")


def must_not_precede(day: date, earlier: AnyRecorded, *, field: str) -> None:
    """Refuse a day before that of an earlier event of any stream, if that day is known."""
    before = stated_day(earlier)
    if before is not None and day < before:
        raise Refused(
            both(
                f"ngày {viet_day(day)} đứng trước ngày {viet_day(before)} của việc phải có trước: "
                f"{quoted(earlier)}",
                f"{day} is before event {earlier.position} ({earlier.topic}), which must come "
                "first.",
            ),
            under=earlier.clause,
            field=field,
            code="wrong-day",
            minimum=before,
        )


def out_of_order(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the entries that are dated after a rehearsed event which builds on them.

    Their day was not stated, or they only set a figure. So pages ask, and no act is refused.
    """
    histories = ledger.journal.histories([*{r.stream for r in events}])
    later = {}
    for new in (r for r in events if r.facts.follows and r.stands_at == r.position):
        past = standing(histories[new.stream])
        line = getattr(new.facts, "criterion", None)
        figures = (r for r in past if hasattr(r.facts, "after") and hasattr(r.facts, "criterion"))
        used = (r for r in figures if new.facts.goes_by_total or r.facts.criterion == line)
        decided = (r for r in past if new.facts.goes_by_total and _moves_lines(r.facts))
        for earlier in (*_followed(new.facts, past), *used, *decided):
            day, before = (_day(r.facts, r.on, dated=True) or r.on for r in (new, earlier))
            if day < before and not earlier.facts.planned:
                later[earlier.position] = earlier
    return [*later.values()]


def _moves_lines(event: Event) -> bool:
    lines = getattr(event, "lines", ())
    return any(hasattr(line, "after") and line.after != line.before for line in lines)


def _followed(event: Event, past: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield the last event of each kind that an event follows, and those it names by position."""
    for kind in event.comes_after():
        about = (r for r in reversed(past) if isinstance(r.facts, kind) and _alike(r.facts, event))
        if (last := next(about, None)) is not None:
            yield last
    named = {getattr(event, name) for name in event.goes_back}
    yield from (r for r in past if r.position in named)


def _day(event: Event, on: date, *, dated: bool) -> date | None:
    """Return the day on which an event happened; None if the date was filled in automatically."""
    own = getattr(event, event.happened) if event.happened else None
    if isinstance(own, date) and own != on:
        return own
    return on if dated else None


def _alike(one: Event, other: Event) -> bool:
    """Return whether two events are about the same thing, as far as both name it."""
    return all(getattr(one, n) == getattr(other, n) for n in other.identity if n in one.identity)

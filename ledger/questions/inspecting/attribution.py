"""Attribution: who typed an event, and whether it is corrected, void or contested.

An organisation may object to an event that was entered on its behalf; the event is then
"contested". The objection is in another stream, so queries do not read it: each would need
a second read, and a new query could forget it. Objections are instead added where a result
leaves the ledger (page, JSON, printout, workbook). A program that calls a query in Python
must pass the result to `with_objections` itself.

An objection covers all events of the same command, except those entered for other
organisations, and also their corrected or replayed copies. A hearing file freezes the
attributions of its time; later objections are shown beside it.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import is_dataclass, replace
from datetime import date
from typing import NamedTuple

from ledger.aggregates.objection import EntryObjected, Objections, is_covered_by_objection
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected, Recorded, standing
from ledger.kernel.values import LAST_POSITION, VIETNAM, Value, viet_day
from ledger.ledger import Ledger
from ledger.projections.versions import carried_from
from ledger.questions.answer import Answer, CutTold, EventTold, Moment, ObjectionView
from ledger.questions.inspecting.corrections import copies_from

CONTESTED = "bị phản đối"
_POSITION_FIELD_ENDINGS = (
    "position",
    "positions",
    "_at",
    "_by",
    "because_of",
    "rests_on",
    "forwarded",
    "withdrawal",
)
"""An integer in a query result is an event position if its field's name has such an ending."""


class Attribution(NamedTuple):
    """What follows the name of an event's author, in Vietnamese; empty where it does not apply."""

    entry_note: str
    corrected: str
    void: str
    contested: str

    def __str__(self) -> str:
        """Return all that applies in brackets, after a space."""
        return f" ({'; '.join(filter(None, self))})" if any(self) else ""


def attribution(
    event: EventTold, behalf: str | None = None, objections: Sequence[ObjectionView] = ()
) -> Attribution:
    """Return an event's attribution; `behalf` is the name of the body for which it was recorded."""
    typed_note = f"ghi thay {behalf or event.on_behalf_of}" if event.on_behalf_of else ""
    is_entered = event.represented or (event.on_behalf_of and event.author.role != event.by.role)
    objection_list = ", ".join(
        str(objection.position) for objection in objections if event.position in objection.events
    )
    if is_entered:
        typed_note = "Thường trực ghi thay"
    late_note = ""
    if event.typed_late:
        late_note = f"ghi muộn ngày {viet_day(event.first_recorded_at.astimezone(VIETNAM).date())}"
    corrected_note = "đã tính lại" if event.revisions else ""
    if any(not revision.is_late for revision in event.revisions) or (
        event.corrects and event.corrects.changes
    ):
        corrected_note = "đã sửa"
    return Attribution(
        entry_note=", ".join(filter(None, (typed_note, late_note))),
        corrected=corrected_note,
        void=f"vô hiệu theo sự kiện số {event.voided_by}" if event.voided_by else "",
        contested=f"{CONTESTED} tại sự kiện số {objection_list}" if objection_list else "",
    )


def objections_at(ledger: Ledger, cut: Cut | None = None) -> list[ObjectionView]:
    """Return the objections that stand now or at a point in time, in recorded order."""
    history, views = ledger.cache.cached_result(_read_objections, lambda: _read_objections(ledger))
    return [views[r.position] for r in standing([*filter((cut or _NOW).keeps, history)])]


_NOW = Cut(LAST_POSITION)


def _read_objections(ledger: Ledger) -> tuple[list[AnyRecorded], dict[int, ObjectionView]]:
    """Return all events on objections, and each objection's view."""
    journal, views = ledger.journal, {}
    histories = journal.below(Objections.stream_prefix()).values()
    history = (
        journal.events_at(
            [event.position for stream_events in histories for event in stream_events]
        )
        if histories
        else []
    )
    objections = [event for event in history if isinstance(event.facts, EntryObjected)]
    copies = copies_from(ledger, 0) if objections else []
    for objection in objections:
        entry, body = journal.at(objection.facts.entry), objection.by.body
        act = (
            event
            for event in journal.with_its_act(entry)
            if not (carried_from(event) or event.makes_room)
        )
        streams = {
            event.position: event.stream
            for event in act
            if is_covered_by_objection(event, entry, body)
        }
        for copy in copies:
            if copy.corrects and streams.keys() & copy.corrects.replaced:
                streams[copy.position] = copy.stream
        views[objection.position] = ObjectionView(
            position=objection.position, body=body, on=objection.on, reason=objection.facts.reason,
            entry=entry.position, about=_short_name(ledger, entry), events=(*streams,),
        )  # fmt: skip
    return history, views


def _short_name(ledger: Ledger, entry: AnyRecorded) -> str:
    """Return an event's short name; an error declaration is named after its target."""
    verb = ""
    while isinstance(entry.facts, EnteredInError):
        entry = ledger.journal.at(entry.facts.position)
        verb = "khôi phục " if verb == "bỏ việc " else "bỏ việc "
    return f"{verb}{entry.facts.short_label}"


def former_spelling(
    ledger: Ledger, unit: str, position: int, as_of: Moment, valid_on: date | None
) -> tuple[str, int] | None:
    """Return the old spelling of a unit's name, if it was corrected after the event at `position`.

    The result is the name as it was when that event was recorded, and the position of the last
    correction. It is None if the spelling is unchanged.
    """

    def ask() -> dict[str, Sequence[AnyRecorded]]:
        units = ledger.journal.below(Unit.stream_prefix()).items()
        return {
            stream_id: events
            for stream_id, events in units
            if any(event.topic == NameCorrected.topic for event in events)
        }

    stream = Unit.stream_id(unit)
    if not (history := ledger.cache.cached_result(former_spelling, ask).get(stream)):
        return None
    event, cut = ledger.journal.at(position), ledger.cut(as_of, valid_on)[0]
    known_events = [*filter(cut.keeps, history)]
    before = [r for r in known_events if r.position < event.stands_at]
    old_name, new_name = (
        Unit.folded(stream, events).names.on(event.on) for events in (before, known_events)
    )
    corrections = [
        event
        for event in known_events[len(before) :]
        if isinstance(event.facts, NameCorrected | EnteredInError)
    ]
    if corrections and old_name and old_name != new_name:
        return old_name, corrections[-1].position
    return None


def objections_to(
    objections: Sequence[ObjectionView], positions: Collection[int]
) -> tuple[ObjectionView, ...]:
    """Return the objections to the events at `positions`, with `events` narrowed to those."""
    matches = (
        (objection, tuple(position for position in objection.events if position in positions))
        for objection in objections
    )
    return tuple(replace(objection, events=events) for objection, events in matches if events)


def with_objections[A: Answer](ledger: Ledger, answer: A) -> A:
    """Return an answer with the objections to the events that it shows or cites."""
    all_objections = objections_at(ledger, Cut(answer.as_of.position, answer.valid_on))
    objections = objections_to(all_objections, {*positions_in(answer)}) if all_objections else ()
    return answer.model_copy(update={"contested": objections}) if objections else answer


def positions_in(answer_part: object, name: str = "") -> Iterator[int]:
    """Yield the positions of the events that any part of a query result shows or cites."""
    if type(answer_part) is int:
        if name.endswith(_POSITION_FIELD_ENDINGS):
            yield answer_part
    elif isinstance(answer_part, EventTold | Recorded):
        yield from filter(None, (answer_part.position, vars(answer_part).get("voided_by")))
    elif isinstance(answer_part, tuple | list | Mapping):
        for part in answer_part.values() if isinstance(answer_part, Mapping) else answer_part:
            yield from positions_in(part, name)
    elif (is_dataclass(answer_part) or isinstance(answer_part, Value)) and not isinstance(
        answer_part, CutTold
    ):
        for field, part in getattr(answer_part, "__dict__", {}).items():
            if part and type(part) is not str and field != "proof":
                yield from positions_in(part, field)

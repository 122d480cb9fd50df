"""Attribution: who typed an event, and whether it is corrected, void or contested.

An objection is in another stream than its event, so queries do not read it. It is added where an
answer leaves the ledger: as a page, as JSON, on paper or in a workbook.

Otherwise every query would need a second read, and the next query would forget it. The cost is
that a program which calls a query in Python must pass the result to `with_objections` itself.
An objection covers all events of its command, except those entered for other organisations, and
the copies that corrections made. A hearing file seals the attributions of its time; later
objections stand beside it.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import is_dataclass, replace
from datetime import date
from typing import NamedTuple

from ledger.aggregates.objection import EntryObjected, Objections, is_objected_with
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected, Recorded, standing
from ledger.kernel.values import LAST_POSITION, VIETNAM, Value, viet_day
from ledger.ledger import Ledger
from ledger.projections.versions import carried_from
from ledger.questions.answer import Answer, CutTold, EventTold, Moment, ObjectionView
from ledger.questions.inspecting.corrected import copies_from

CONTESTED = "bị phản đối"
_CITING = "position", "positions", "_at", "_by", "because_of", "rests_on", "forwarded", "withdrawal"
"""How the names of fields end whose numbers are events."""


class Attribution(NamedTuple):
    """What follows the name of an event's author, in Vietnamese; empty where it does not apply."""

    typed: str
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
    typed = f"ghi thay {behalf or event.on_behalf_of}" if event.on_behalf_of else ""
    is_entered = event.represented or (event.on_behalf_of and event.author.role != event.by.role)
    against = ", ".join(str(one.position) for one in objections if event.position in one.events)
    typed, late = "Thường trực ghi thay" if is_entered else typed, ""
    if event.inserted_at:
        late = f"ghi muộn ngày {viet_day(event.first_recorded_at.astimezone(VIETNAM).date())}"
    corrected = "đã tính lại" if event.revisions else ""
    if any(not one.is_late for one in event.revisions) or (
        event.corrects and event.corrects.changes
    ):
        corrected = "đã sửa"
    return Attribution(
        typed=", ".join(filter(None, (typed, late))),
        corrected=corrected,
        void=f"vô hiệu theo sự kiện số {event.voided_by}" if event.voided_by else "",
        contested=f"{CONTESTED} tại sự kiện số {against}" if against else "",
    )


def objections_at(ledger: Ledger, cut: Cut | None = None) -> list[ObjectionView]:
    """Return the objections that stand now or at a point in time, in recorded order."""
    history, views = ledger.kept.cached(_raised, lambda: _raised(ledger))
    return [views[r.position] for r in standing([*filter((cut or _NOW).keeps, history)])]


_NOW = Cut(LAST_POSITION)


def _raised(ledger: Ledger) -> tuple[list[AnyRecorded], dict[int, ObjectionView]]:
    """Return all events on objections, and each objection's view."""
    journal, views = ledger.journal, {}
    histories = journal.below(Objections.stream_prefix()).values()
    history = journal.chosen([r.position for one in histories for r in one]) if histories else []
    raised = [r for r in history if isinstance(r.facts, EntryObjected)]
    copies = copies_from(ledger, 0) if raised else []
    for r in raised:
        entry, body = journal.at(r.facts.entry), r.by.body
        act = (
            one for one in journal.with_its_act(entry) if not (carried_from(one) or one.makes_room)
        )
        streams = {one.position: one.stream for one in act if is_objected_with(one, entry, body)}
        for copy in copies:
            if copy.corrects and streams.keys() & copy.corrects.replaced:
                streams[copy.position] = copy.stream
        views[r.position] = ObjectionView(
            position=r.position, body=body, on=r.on, reason=r.facts.reason, entry=entry.position,
            about=_called(ledger, entry), events=(*streams,),
        )  # fmt: skip
    return history, views


def _called(ledger: Ledger, entry: AnyRecorded) -> str:
    """Return what an event is called; a declaration of error by what it voids or restores."""
    verb = ""
    while isinstance(entry.facts, EnteredInError):
        entry = ledger.journal.at(entry.facts.position)
        verb = "khôi phục " if verb == "bỏ việc " else "bỏ việc "
    return f"{verb}{entry.facts.called_in_short}"


def respelt_since(
    ledger: Ledger, unit: str, position: int, as_of: Moment, valid_on: date | None
) -> tuple[str, int] | None:
    """Return a unit's name when an event was recorded and its last respelling, if they differ."""

    def ask() -> dict[str, Sequence[AnyRecorded]]:
        units = ledger.journal.below(Unit.stream_prefix()).items()
        return {s: h for s, h in units if any(r.topic == NameCorrected.topic for r in h)}

    stream = Unit.stream_id(unit)
    if not (history := ledger.kept.cached(respelt_since, ask).get(stream)):
        return None
    event, cut = ledger.journal.at(position), ledger.cut(as_of, valid_on)[0]
    known = [*filter(cut.keeps, history)]
    before = [r for r in known if r.position < event.stands_at]
    then, now = (Unit.folded(stream, events).names.on(event.on) for events in (before, known))
    since = [r for r in known[len(before) :] if isinstance(r.facts, NameCorrected | EnteredInError)]
    return (then, since[-1].position) if since and then and then != now else None


def concerning(
    objections: Sequence[ObjectionView], positions: Collection[int]
) -> tuple[ObjectionView, ...]:
    """Return the objections to some events, each with only these as its `events`."""
    met = ((one, tuple(at for at in one.events if at in positions)) for one in objections)
    return tuple(replace(one, events=events) for one, events in met if events)


def with_objections[A: Answer](ledger: Ledger, answer: A) -> A:
    """Return an answer with the objections to the events that it shows or cites."""
    every = objections_at(ledger, Cut(answer.as_of.position, answer.valid_on))
    own = concerning(every, {*positions_in(answer)}) if every else ()
    return answer.model_copy(update={"contested": own}) if own else answer


def positions_in(shown: object, name: str = "") -> Iterator[int]:
    """Yield the events in any part of an answer."""
    if type(shown) is int:
        yield from [shown] if name.endswith(_CITING) else ()
    elif isinstance(shown, EventTold | Recorded):
        yield from filter(None, (shown.position, vars(shown).get("voided_by")))
    elif isinstance(shown, tuple | list | Mapping):
        for part in shown.values() if isinstance(shown, Mapping) else shown:
            yield from positions_in(part, name)
    elif (is_dataclass(shown) or isinstance(shown, Value)) and not isinstance(shown, CutTold):
        for field, part in getattr(shown, "__dict__", {}).items():
            if part and type(part) is not str and field != "proof":
                yield from positions_in(part, field)

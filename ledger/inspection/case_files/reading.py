"""Query: a whole case file, with what has become of each matter since it was pinned.

A matter is a pinned snapshot of a signal (a computed hint of an irregularity), of a unit's
points or of an event. A closing is an inspector's conclusion on a signal. It holds only while
the signal cites the same events, or replayed copies of them.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import NamedTuple

from ledger.inspection.case_files.cases import case_heading, cases_of, inspector_roles
from ledger.inspection.case_files.contents import (
    CaseFile,
    CaseNote,
    ConcludedSignal,
    PinKind,
    PinnedFigure,
    PinnedMatter,
    SignalClosing,
)
from ledger.inspection.case_files.pinning import STORED_SIGNAL, figure_at, signals_at
from ledger.inspection.signals.view import SignalView
from ledger.journal.journal import Cut
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import EventTold, cut_view, event_views_at
from ledger.questions.inspecting.inquiries import inquiries
from ledger.questions.organising.directory import names_now
from ledger.questions.supposing.previews import unit_of

_INSPECTORS = "select person from desk.case_inspectors where case_id = %s order by at"
_PINS = """
    select id, kind, subject, position, valid_on, snapshot::text, person, at from desk.case_pins
     where case_id = %s order by at
"""
_NOTES = "select pin, id, written, person, at from desk.case_notes where case_id = %s order by at"
_CLOSINGS = """
    select pin, outcome, written, c.position, positions, c.person, c.at
      from desk.case_closings c join desk.case_pins p on p.id = pin where case_id = %s order by c.at
"""
_QUESTIONS = """
    select pin, q.position from desk.case_questions q join desk.case_pins p on p.id = pin
     where case_id = %s order by q.position
"""
_LAST_CLOSINGS = """
    select distinct on (subject) subject, case_id, pin, outcome, positions, c.position
      from desk.case_closings c join desk.case_pins p on p.id = pin
     where case_id = any(%s) order by subject, c.at desc
"""


class _Pin(NamedTuple):
    id: str
    kind: PinKind
    subject: str
    position: int
    valid_on: date | None
    snapshot: str
    person: str
    at: datetime


def case_file(ledger: Ledger, case: str, person: str) -> CaseFile:
    """Return a case with its current contents. Raises Unknown if the person cannot see it."""
    heading = case_heading(ledger, case, person)
    notes: defaultdict[str | None, list[CaseNote]] = defaultdict(list)
    closings: defaultdict[str, list[SignalClosing]] = defaultdict(list)
    questions: defaultdict[str, list[int]] = defaultdict(list)
    with ledger.reading() as connection:
        inspectors = [inspector for (inspector,) in connection.execute(_INSPECTORS, (case,))]
        pins = [_Pin(*row) for row in connection.execute(_PINS, (case,))]
        for pin_id, note, text, author, written_at in connection.execute(_NOTES, (case,)):
            notes[pin_id].append(CaseNote(id=note, text=text, person=author, at=written_at))
        for row in connection.execute(_CLOSINGS, (case,)):
            pin_id, outcome, reason, seen_position, positions, author, written_at = row
            closing = SignalClosing(
                outcome=outcome,
                reason=reason,
                position=seen_position,
                positions=(*positions,),
                person=author,
                at=written_at,
            )
            closings[pin_id].append(closing)
        for pin_id, position in connection.execute(_QUESTIONS, (case,)):
            questions[pin_id].append(position)

    _, now = ledger.cut(None)
    has_signal = any(pin.kind == "SIGNAL" for pin in pins)
    present = signals_at(ledger, heading.season, now.position) if has_signal else {}
    inquiry_list = inquiries(ledger, heading.season, as_of=now.position)
    inquiry_at = {inquiry.question.position: inquiry for inquiry in inquiry_list.inquiries}
    matters = []
    for pin in _in_list_order(pins, [*present]):
        # A pinned event that is itself a question is shown with its answers.
        if pin.kind == "EVENT" and int(pin.subject) in inquiry_at:
            questions[pin.id].insert(0, int(pin.subject))
        matter = replace(
            _as_pinned(ledger, pin),
            signal_now=present.get(pin.subject) if pin.kind == "SIGNAL" else None,
            notes=(*notes[pin.id],),
            closings=(*closings[pin.id],),
            questions=(*questions[pin.id],),
            inquiries=tuple(
                inquiry_at[position] for position in questions[pin.id] if position in inquiry_at
            ),
            volunteered=tuple(v.event for v in inquiry_list.volunteered if v.signal == pin.subject),
        )
        matter = _with_signal_changes(ledger, matter, now.position)
        if pin.kind == "FIGURE":
            with suppress(Unknown):  # its self-score was entered in error
                figure = figure_at(ledger, heading.season, pin.subject, now.position)
                matter = replace(matter, figure_now=figure)
        matters.append(matter)
    return CaseFile(
        **vars(heading),
        as_of=cut_view(now),
        inspectors=tuple(
            inspector for inspector in inspectors if inspector_roles(ledger, inspector)
        ),
        matters=tuple(matters),
        notes=(*notes[None],),
    )


def _with_signal_changes(ledger: Ledger, matter: PinnedMatter, position: int) -> PinnedMatter:
    """Add the events that a signal gained up to `position`; point closings at replayed copies."""
    if not (matter.signal and matter.signal_now):
        return matter
    follow = partial(_current_positions, ledger, now=matter.signal_now.positions)
    closings = tuple(
        replace(closing, positions=follow(closing.positions)) for closing in matter.closings
    )
    new_positions = {*matter.signal_now.positions} - {*follow(matter.signal.positions)}
    new_events = _event_views(ledger, new_positions, Cut(position, None))
    return replace(matter, closings=closings, added=new_events)


def _in_list_order(pins: Sequence[_Pin], keys: Sequence[str]) -> list[_Pin]:
    """Sort the signal pins into the order of `keys`, leaving other pins at their indexes."""
    ranks = {key: rank for rank, key in enumerate(keys)}
    signal_pins = iter(
        sorted((p for p in pins if p.subject in ranks), key=lambda p: ranks[p.subject])
    )
    return [next(signal_pins) if pin.subject in ranks else pin for pin in pins]


def pinned_subjects(ledger: Ledger, person: str, season: str) -> set[str]:
    """Return the subjects of all pins in the season's cases that a person can see."""
    case_ids = [case.id for case in cases_of(ledger, person) if case.season == season]
    if not case_ids:
        return set()
    query = "select subject from desk.case_pins where case_id = any(%s)"
    return set(ledger.column(query, (case_ids,)))


def concluded_signals(
    ledger: Ledger, person: str, season: str, present: Iterable[SignalView]
) -> dict[str, ConcludedSignal]:
    """Return by key the last conclusion on each `present` signal, in the person's cases."""
    case_ids = [case.id for case in cases_of(ledger, person) if case.season == season]
    if not case_ids:
        return {}
    now = {signal.key: signal.positions for signal in present}
    rows = ledger.rows(_LAST_CLOSINGS, (case_ids,))
    conclusions = {}
    for key, case, pin, outcome, closed_positions, seen_position in rows:
        if key in now:
            is_unchanged = _current_positions(ledger, closed_positions, now[key]) == now[key]
            conclusions[key] = ConcludedSignal(
                case=case,
                matter=pin,
                outcome=outcome if is_unchanged else None,
                position=seen_position,
            )
    return conclusions


def _current_positions(
    ledger: Ledger, earlier: Collection[int], now: Collection[int]
) -> tuple[int, ...]:
    """Map a signal's `earlier` positions to those of their replayed copies in `now`, if any."""
    versions = FactVersions(ledger.journal.events_at([*earlier, *now]), ledger.journal)
    originals = {
        position: versions.last_typed_version(event) for position, event in versions.events.items()
    }
    copies = {entry.position: position for position, entry in originals.items() if position in now}
    return tuple(
        sorted(
            copies.get(entry.position, position)
            for position, entry in originals.items()
            if position in earlier
        )
    )


def _event_views(ledger: Ledger, positions: Collection[int], cut: Cut) -> tuple[EventTold, ...]:
    """Return the views of some events, as they were at a point in time."""
    if not positions:
        return ()
    return event_views_at(ledger, ledger.journal.events_at(sorted(positions)), cut)


def _as_pinned(ledger: Ledger, pin: _Pin) -> PinnedMatter:
    """Build a matter from a stored pin, with its events as they were at the pin's position."""
    signal = STORED_SIGNAL.validate_json(pin.snapshot) if pin.kind == "SIGNAL" else None
    figure = PinnedFigure.model_validate_json(pin.snapshot) if pin.kind == "FIGURE" else None
    snapshot = signal or figure
    positions = snapshot.positions if snapshot else [int(pin.subject)]
    others = signal.others if signal else ()
    cited_positions = {*positions, *(position for other in others for position in other.positions)}
    events = _event_views(ledger, cited_positions, Cut(pin.position, pin.valid_on))
    if signal:
        says = signal.says
        units = tuple(dict.fromkeys(unit for s in (signal, *others) for unit in s.units))
    elif figure:
        label = f"Tiêu chí {figure.criterion}" if figure.criterion else "Tổng điểm"
        unit = names_now(ledger).get(figure.unit, figure.unit)
        says, units = f"{label} của {unit}: {viet(figure.points)} điểm", (figure.unit,)
    else:
        recorded = ledger.journal.events_at(positions)
        own_unit = unit_of(recorded[0])
        says = events[0].says
        units = (own_unit,) if own_unit else tuple(recorded[0].facts.concerns())
    return PinnedMatter(
        id=pin.id, kind=pin.kind, position=pin.position, valid_on=pin.valid_on, person=pin.person,
        at=pin.at, says=says, units=units, events=events, signal=signal, figure=figure,
    )  # fmt: skip


def is_closed(signals: Sequence[SignalView], conclusions: Mapping[str, ConcludedSignal]) -> bool:
    """Return whether the signals of one matter count as closed.

    At least one was closed and none has reopened. Those never closed must cite no event newer
    than what the inspector had seen at the last closing.
    """
    closings = [conclusions[signal.key] for signal in signals if signal.key in conclusions]
    if not closings or not all(closing.outcome for closing in closings):
        return False
    last_seen = max(closing.position for closing in closings)
    others = (signal for signal in signals if signal.key not in conclusions)
    return all(position <= last_seen for signal in others for position in signal.positions)

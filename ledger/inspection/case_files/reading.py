"""Query: a whole case file, with what has become of each matter since it was pinned."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import NamedTuple

from ledger.inspection.case_files.cases import case_heading, cases_of, inspecting_as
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
from ledger.questions.answer import EventTold, cut_view, views_at
from ledger.questions.inspecting.inquiries import inquiries
from ledger.questions.organising.directory import names_now
from ledger.questions.supposing.foreseen import unit_of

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
    """Return a case as one of its inspectors reads it now. Unknown: to everybody else."""
    heading = case_heading(ledger, case, person)
    notes: defaultdict[str | None, list[CaseNote]] = defaultdict(list)
    closings: defaultdict[str, list[SignalClosing]] = defaultdict(list)
    questions: defaultdict[str, list[int]] = defaultdict(list)
    with ledger.reading() as connection:
        inspectors = [one for (one,) in connection.execute(_INSPECTORS, (case,))]
        pins = [_Pin(*row) for row in connection.execute(_PINS, (case,))]
        for pin, note, text, by, at in connection.execute(_NOTES, (case,)):
            notes[pin].append(CaseNote(id=note, text=text, person=by, at=at))
        for pin, outcome, why, seen, positions, by, at in connection.execute(_CLOSINGS, (case,)):
            closing = SignalClosing(
                outcome=outcome,
                reason=why,
                position=seen,
                positions=(*positions,),
                person=by,
                at=at,
            )
            closings[pin].append(closing)
        for pin, position in connection.execute(_QUESTIONS, (case,)):
            questions[pin].append(position)

    _, now = ledger.cut(None)
    has_signal = any(one.kind == "SIGNAL" for one in pins)
    present = signals_at(ledger, heading.season, now.position) if has_signal else {}
    asked = inquiries(ledger, heading.season, as_of=now.position)
    put = {inquiry.question.position: inquiry for inquiry in asked.inquiries}
    matters = []
    for one in _in_list_order(pins, [*present]):
        if one.kind == "EVENT" and int(one.subject) in put:
            questions[one.id].insert(0, int(one.subject))
        matter = replace(
            _as_pinned(ledger, one),
            signal_now=present.get(one.subject) if one.kind == "SIGNAL" else None,
            notes=(*notes[one.id],),
            closings=(*closings[one.id],),
            questions=(*questions[one.id],),
            inquiries=tuple(put[position] for position in questions[one.id] if position in put),
            volunteered=tuple(v.event for v in asked.volunteered if v.signal == one.subject),
        )
        if matter.signal and matter.signal_now:
            pinned = matter.signal
            follow = partial(_followed, ledger, now=matter.signal_now.positions)
            closed = (replace(c, positions=follow(c.positions)) for c in matter.closings)
            matter = replace(matter, closings=(*closed,))
            gained = {*present[one.subject].positions} - {*follow(pinned.positions)}
            matter = replace(matter, added=_as_counted(ledger, gained, Cut(now.position, None)))
        if one.kind == "FIGURE":
            with suppress(Unknown):  # its self-score was entered in error
                figure = figure_at(ledger, heading.season, one.subject, now.position)
                matter = replace(matter, figure_now=figure)
        matters.append(matter)
    return CaseFile(
        **vars(heading),
        as_of=cut_view(now),
        inspectors=tuple(one for one in inspectors if inspecting_as(ledger, one)),
        matters=tuple(matters),
        notes=(*notes[None],),
    )


def _in_list_order(pins: Sequence[_Pin], keys: Sequence[str]) -> list[_Pin]:
    """Return pins with the signals in the order of their `keys`; all others keep their places."""
    ranks = {key: rank for rank, key in enumerate(keys)}
    ranked = iter(sorted((p for p in pins if p.subject in ranks), key=lambda p: ranks[p.subject]))
    return [next(ranked) if pin.subject in ranks else pin for pin in pins]


def pinned_subjects(ledger: Ledger, person: str, season: str) -> set[str]:
    """Return what is pinned in the cases of a season which a person sees."""
    own = [case.id for case in cases_of(ledger, person) if case.season == season]
    if not own:
        return set()
    query = "select subject from desk.case_pins where case_id = any(%s)"
    return set(ledger.column(query, (own,)))


def concluded_signals(
    ledger: Ledger, person: str, season: str, present: Iterable[SignalView]
) -> dict[str, ConcludedSignal]:
    """Return by key the signals that were closed in a case of the season which a person sees."""
    own = [case.id for case in cases_of(ledger, person) if case.season == season]
    if not own:
        return {}
    now = {signal.key: signal.positions for signal in present}
    rows = ledger.rows(_LAST_CLOSINGS, (own,))
    return {
        key: ConcludedSignal(
            case=case,
            matter=pin,
            outcome=outcome if _followed(ledger, then, now[key]) == now[key] else None,
            position=seen,
        )
        for key, case, pin, outcome, then, seen in rows
        if key in now
    }


def _followed(ledger: Ledger, then: Collection[int], now: Collection[int]) -> tuple[int, ...]:
    """Return a signal's earlier positions, those of carried events as they are numbered now."""
    versions = FactVersions(ledger.journal.chosen([*then, *now]), ledger.journal)
    typed = {at: versions.typed(r) for at, r in versions.events.items()}
    copies = {entry.position: at for at, entry in typed.items() if at in now}
    return tuple(
        sorted(copies.get(entry.position, at) for at, entry in typed.items() if at in then)
    )


def _as_counted(ledger: Ledger, positions: Collection[int], cut: Cut) -> tuple[EventTold, ...]:
    """Return events as they counted at a cut."""
    if not positions:
        return ()
    return views_at(ledger, ledger.journal.chosen(sorted(positions)), cut)


def _as_pinned(ledger: Ledger, pin: _Pin) -> PinnedMatter:
    """Return a matter with its snapshot, and its events as they counted then."""
    signal = STORED_SIGNAL.validate_json(pin.snapshot) if pin.kind == "SIGNAL" else None
    figure = PinnedFigure.model_validate_json(pin.snapshot) if pin.kind == "FIGURE" else None
    kept = signal or figure
    positions = kept.positions if kept else [int(pin.subject)]
    others = signal.others if signal else ()
    cited = {*positions, *(position for other in others for position in other.positions)}
    events = _as_counted(ledger, cited, Cut(pin.position, pin.valid_on))
    if signal:
        says = signal.says
        units = tuple(dict.fromkeys(unit for s in (signal, *others) for unit in s.units))
    elif figure:
        what = f"Tiêu chí {figure.criterion}" if figure.criterion else "Tổng điểm"
        unit = names_now(ledger).get(figure.unit, figure.unit)
        says, units = f"{what} của {unit}: {viet(figure.points)} điểm", (figure.unit,)
    else:
        recorded = ledger.journal.chosen(positions)
        own = unit_of(recorded[0])
        says = events[0].says
        units = (own,) if own else tuple(recorded[0].facts.concerns())
    return PinnedMatter(
        id=pin.id, kind=pin.kind, position=pin.position, valid_on=pin.valid_on, person=pin.person,
        at=pin.at, says=says, units=units, events=events, signal=signal, figure=figure,
    )  # fmt: skip


def is_closed(signals: Sequence[SignalView], concluded: Mapping[str, ConcludedSignal]) -> bool:
    """Return whether the reader has closed the matter of some signals, and nothing came since."""
    closings = [concluded[signal.key] for signal in signals if signal.key in concluded]
    if not closings or not all(closing.outcome for closing in closings):
        return False
    seen = max(closing.position for closing in closings)
    others = (signal for signal in signals if signal.key not in concluded)
    return all(position <= seen for signal in others for position in signal.positions)

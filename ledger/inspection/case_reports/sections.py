"""Gather the content of an inspection report: one section for each matter of the case.

A matter is a signal (a suspicious pattern), a score or an event that an inspector has "pinned" to
the case. Its section lists the cited events and the figures (numbers), each with its source: an
event, the regulation (for a threshold, called a MARK), or a computation.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from typing import NamedTuple

from ledger.inspection.case_files.contents import CaseFile, PinnedFigure, PinnedMatter
from ledger.inspection.signals.view import SignalFigure
from ledger.kernel.values import viet, viet_whole
from ledger.ledger import Ledger
from ledger.questions.organising.directory import NamesView, names_in_season

COMPUTED = "Tính ra từ sổ"
_NAMED_UNITS = 3
"""A heading lists the units of its matter only if there are at most this many."""


class ReportedFigure(NamedTuple):
    """A figure as it is printed. `position` is the event that holds it, and `source` says so."""

    name: str
    value: str
    position: int | None
    source: str


@dataclass(frozen=True)
class ReportSection:
    """One matter of a report; `heading` begins with its number."""

    heading: str
    matter: PinnedMatter
    figures: tuple[ReportedFigure, ...]

    @property
    def positions(self) -> list[int]:
        """Return every event that the section names, ascending."""
        exchanges = (
            event
            for inquiry in self.matter.inquiries
            for event in (inquiry.question, *inquiry.answers)
        )
        events = (*self.matter.events, *self.matter.added, *exchanges, *self.matter.volunteered)
        positions = {position for event in events for position in (event.position, event.voided_by)}
        return sorted(filter(None, positions | {figure.position for figure in self.figures}))


def report_sections(ledger: Ledger, case: CaseFile) -> list[ReportSection]:
    """Return the sections of a case's report, in the order of its matters."""
    names = names_in_season(ledger, case.season, None, None)
    return [
        ReportSection(
            f"{number}. {_title(matter, names)}",
            matter,
            tuple(_figure_with_source(ledger, figure, names) for figure in _figures(matter)),
        )
        for number, matter in enumerate(case.matters, 1)
    ]


def _title(matter: PinnedMatter, names: NamesView) -> str:
    if matter.signal:
        topic, codes = matter.signal.title, matter.units or (matter.signal.cluster,)
    elif matter.figure:
        topic, codes = _figure_name(matter.figure), matter.units
    else:
        topic, codes = f"Sự kiện số {matter.events[0].position}", matter.units
    unit_names = ", ".join(names.get(code, code) for code in codes)
    return f"{topic}: {unit_names}" if 0 < len(codes) <= _NAMED_UNITS else topic


def _figure_name(figure: PinnedFigure) -> str:
    return f"Điểm tiêu chí {figure.criterion}" if figure.criterion else "Tổng điểm"


def _figures(matter: PinnedMatter) -> Iterator[SignalFigure]:
    """Yield a signal's figures, or pinned points preceded by the self-score if that differs."""
    if matter.signal:
        yield from matter.signal.figures
    if figure := matter.figure:
        if figure.own is not None and figure.own != figure.points:
            first = min(figure.positions, default=None)
            yield SignalFigure(name="Điểm ban đầu", value=figure.own, position=first)
        last = max(figure.positions, default=None)
        yield SignalFigure(name=_figure_name(figure), value=figure.points, position=last)


def _figure_with_source(ledger: Ledger, figure: SignalFigure, names: NamesView) -> ReportedFigure:
    """Format a figure, citing its event only if the event contains exactly that number."""
    name = names.replace_codes(figure.name)
    unit = names.get(figure.unit or "", "")
    event_numbers = (
        _numbers(ledger.journal.at(figure.position).facts.model_dump()) if figure.position else ()
    )
    position = figure.position if figure.value in event_numbers else None
    otherwise = "Theo quy định" if figure.part == "MARK" else COMPUTED
    return ReportedFigure(
        name if unit in name else f"{name} ({unit})",
        viet_whole(figure.value) if figure.is_count else viet(figure.value),
        position,
        f"Sự kiện số {position}" if position else otherwise,
    )


def _numbers(facts: object) -> Iterator[Decimal]:
    """Yield every Decimal in an event's payload, at any depth."""
    match facts:
        case Decimal():
            yield facts
        case dict():
            yield from _numbers([*facts.values()])
        case list() | tuple():
            for element in facts:
                yield from _numbers(element)

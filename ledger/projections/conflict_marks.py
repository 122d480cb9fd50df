"""Read model that flags ("marks") streams where a unit's eligibility data may conflict (ADR 66).

Finding a conflict needs a stream's events, so the eligibility query reads only the marked streams.
A mark is keyed by unit, season and stream. A stream is marked if it has:

- an unresolved inversion: an event that overwrote a value set by an event with a later date;
- an unresolved inspection or "matter" (an investigation or complaint);
- a unit that a certificate added to a party rating, but that the current rating omits;
- a party organisation's coverage of units, whose periods the mark stores;
- a recalled document, for which the mark stores the period up to the last recall.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import lru_cache
from typing import ClassVar

from msgspec import json

from ledger.aggregates.conduct import Conduct, InspectionOpened
from ledger.aggregates.document_register import DocumentCorrected
from ledger.aggregates.matter import MatterOpened, Matters
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.kernel.events import AnyRecorded
from ledger.projections.history import units_of
from ledger.projections.inversions import days_of, inversions
from ledger.projections.projection import Projection, RowBuilder, Table

MARK = Table(
    "ground_mark",
    (
        ("unit", "text"),
        ("season", "text"),
        ("source", "text"),
        ("periods", "text"),
        ("position", "int8"),
    ),
    key=3,
)
"""A cleared mark keeps its row, with null periods, so that feed consumers see the change."""
WILDCARD = ""
"""The wildcard unit or season, for a mark that applies to all of them."""

Periods = Sequence[tuple[date, date]]
_PeriodsByKey = dict[tuple[str, str], Periods]


@lru_cache(maxsize=4_096)
def periods_in(text: str) -> Periods:
    """Parse the JSON in a mark's `periods` column into (first day, last day) pairs."""
    return json.decode(text, type=list[tuple[date, date]])


def unresolved_openings(valid: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield the opening event of each unresolved inspection or matter in one stream.

    An inspection counts if it defers an award and has no approved exception. A matter counts until
    it is decided whether there was a violation.
    """
    for event in valid:
        if type(event.facts) is InspectionOpened:
            inspection = Conduct.folded(event.stream, valid).inspections[event.facts.code]
            if inspection.may_be_excepted:
                yield event
        elif type(event.facts) is MatterOpened:
            matter = Matters.folded(event.stream, valid).matters[event.facts.code]
            if matter.violation is None:
                yield event


def _units_in_unresolved_inversions(valid: Sequence[AnyRecorded]) -> list[str]:
    units: list[str] = []
    for inversion in inversions(valid):
        if not inversion.ended_by:
            for event in (inversion.older, *inversion.later):
                units += units_of(event) or [WILDCARD]
    return units


class _Marks(RowBuilder):
    """Marks the units affected by an unresolved inversion (events recorded out of date order).

    Every event in the stream updates the position of each mark that it keeps, sets or clears.
    """

    tables: ClassVar[tuple[Table, ...]] = (MARK,)

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self.past: list[AnyRecorded] = []
        self._last_day = date.min
        self._inverted_units: list[str] = []

    def fold(self, recorded: AnyRecorded) -> None:
        self.past.append(recorded)
        days = days_of(recorded) if recorded.facts.sets else ()
        # Only an event that sets a value, and is dated before an earlier one, starts an inversion.
        # While one is unresolved, check after every event whether it still is.
        if self._inverted_units or (days and min(days) < self._last_day):
            self._inverted_units = _units_in_unresolved_inversions(self.past)
        if days:
            self._last_day = max(self._last_day, *days)
        marks = self.current_marks()
        rows = self.rows[MARK.name]
        for row in rows.values():
            old_periods, _position = row
            if old_periods:  # clear the mark; if it still holds, it is set again below
                row[:] = None, recorded.position
        for (unit, season), periods in marks.items():
            rows[unit, season, self.stream] = [json.encode(periods).decode(), recorded.position]

    def take_over_from(self, before: RowBuilder, position: int) -> None:
        """After a rebuild without a voided event, clear vanished marks and give all `position`."""
        rows = self.rows[MARK.name]
        for key in (*before.rows[MARK.name], *rows):
            rows.setdefault(key, [None, 0])[1] = position

    def current_marks(self) -> _PeriodsByKey:
        """Return the periods of this stream's current conflict marks, keyed by (unit, season)."""
        return self._season_marks(self._inverted_units) if self._inverted_units else {}

    def _season_marks(self, units: Iterable[str]) -> _PeriodsByKey:
        """Return a mark without periods for each unit, in the season that the stream id names."""
        return {(unit, self.path[1]): () for unit in units}


class _CaseMarks(_Marks):
    """Also marks the stream's unit, in all seasons, while an inspection or matter is unresolved."""

    def current_marks(self) -> _PeriodsByKey:
        marks = super().current_marks()
        if [*unresolved_openings(self.past)]:
            marks[self.path[2], WILDCARD] = ()  # `path` is [kind, season, unit]
        return marks


class _RatingMarks(_Marks):
    def current_marks(self) -> _PeriodsByKey:
        dropped_units = PartyRating.folded(self.stream, self.past).uncovered_certified_units
        return super().current_marks() | self._season_marks(dropped_units)


class _CoverageMarks(_Marks):
    def current_marks(self) -> _PeriodsByKey:
        periods = defaultdict(list)
        for coverage in PartyOrganisation.folded(self.stream, self.past).coverages:
            periods[coverage.what, WILDCARD].append(
                (coverage.from_day, coverage.to_day or date.max)
            )
        return {**periods}


class _RecallMarks(_Marks):
    def current_marks(self) -> _PeriodsByKey:
        days = [event.on for event in self.past if type(event.facts) is not DocumentCorrected]
        return {(WILDCARD, WILDCARD): [(date.min, max(days))]} if days else {}


MARKING: Mapping[str, type[RowBuilder]] = {
    **dict.fromkeys(("scorecard", "award", "grade", "guidance"), _Marks),
    **dict.fromkeys(("conduct", "matter"), _CaseMarks),
    "party-rating": _RatingMarks,
    "party-organisation": _CoverageMarks,
    "paper": _RecallMarks,
}
MARKS = Projection("marks", (MARK,), MARKING)

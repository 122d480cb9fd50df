"""Read model that flags ("marks") streams where a unit's eligibility data may conflict (ADR 66).

The eligibility query reads a stream's events only if the stream is marked. A mark can have periods:
those in which a party organisation covers the unit, or the time until a document's last recall.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from functools import lru_cache
from typing import ClassVar

from msgspec import json

from ledger.aggregates.conduct import Conduct, InspectionOpened
from ledger.aggregates.matter import MatterOpened, Matters
from ledger.aggregates.paper import DocumentCorrected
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
EVERY = ""
"""The wildcard unit or season, for a mark that applies to all of them."""

Periods = Sequence[tuple[date, date]]
_Marked = dict[tuple[str, str], Periods]


@lru_cache(maxsize=4_096)
def periods_in(text: str) -> Periods:
    """Parse the JSON in a mark's `periods` column into (first day, last day) pairs."""
    return json.decode(text, type=list[tuple[date, date]])


def still_open(valid: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield the opening event of each unresolved inspection or matter in one stream.

    An inspection counts if it defers an award and has no approved exception. A matter counts until
    it is decided whether there was a violation.
    """
    for event in valid:
        if type(event.facts) is InspectionOpened:
            inspection = Conduct.folded(event.stream, valid).inspections[event.facts.code]
            yield from [event] if inspection.may_be_excepted else ()
        elif type(event.facts) is MatterOpened:
            matter = Matters.folded(event.stream, valid).matters[event.facts.code]
            yield from [event] if matter.violation is None else ()


class _Marks(RowBuilder):
    """Marks the units affected by an unresolved inversion (events recorded out of date order).

    Every event in the stream updates the position of the stream's marks.
    """

    tables: ClassVar[tuple[Table, ...]] = (MARK,)

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self.past: list[AnyRecorded] = []
        self._last_day, self._inverted = date.min, list[str]()

    def fold(self, recorded: AnyRecorded) -> None:
        self.past.append(recorded)
        days = days_of(recorded) if recorded.facts.sets else ()
        if self._inverted or (days and min(days) < self._last_day):
            pairs = ((i.older, *i.later) for i in inversions(self.past) if not i.ended_by)
            self._inverted = [u for pair in pairs for r in pair for u in units_of(r) or [EVERY]]
        if days:
            self._last_day = max(self._last_day, *days)
        marks, rows = self.marked(), self.rows[MARK.name]
        for row in rows.values():
            row[:] = (None, recorded.position) if row[0] else row
        for key, periods in marks.items():
            rows[*key, self.stream] = [json.encode(periods).decode(), recorded.position]

    def succeed(self, before: RowBuilder, position: int) -> None:
        rows = self.rows[MARK.name]
        for key in (*before.rows[MARK.name], *rows):
            rows.setdefault(key, [None, 0])[1] = position

    def marked(self) -> _Marked:
        """Return the periods of this stream's current conflict marks, keyed by (unit, season)."""
        return {(unit, self.path[1]): () for unit in self._inverted} if self._inverted else {}


class _CaseMarks(_Marks):
    def marked(self) -> _Marked:
        return super().marked() | ({(self.path[2], EVERY): ()} if [*still_open(self.past)] else {})


class _RatingMarks(_Marks):
    def marked(self) -> _Marked:
        dropped_units = PartyRating.folded(self.stream, self.past).dropped
        return super().marked() | {(unit, self.path[1]): () for unit in dropped_units}


class _CoverageMarks(_Marks):
    def marked(self) -> _Marked:
        periods = defaultdict(list)
        for coverage in PartyOrganisation.folded(self.stream, self.past).coverages:
            periods[coverage.what, EVERY].append((coverage.from_day, coverage.to_day or date.max))
        return {**periods}


class _RecallMarks(_Marks):
    def marked(self) -> _Marked:
        days = [r.on for r in self.past if type(r.facts) is not DocumentCorrected]
        return {(EVERY, EVERY): [(date.min, max(days))]} if days else {}


MARKING: Mapping[str, type[RowBuilder]] = {
    **dict.fromkeys(("scorecard", "award", "grade", "guidance"), _Marks),
    **dict.fromkeys(("conduct", "matter"), _CaseMarks),
    "party-rating": _RatingMarks,
    "party-organisation": _CoverageMarks,
    "paper": _RecallMarks,
}
MARKS = Projection("marks", (MARK,), MARKING)

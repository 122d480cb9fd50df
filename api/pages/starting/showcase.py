"""The demo's first page: an example scorecard, and a "door" for each guided tour.

A door is a tile with a small chart, which starts the tour as a suitable demo person. A tour's
"cast" names the units and events that it is about.
"""

from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import pairwise
from typing import NamedTuple

from api.pages.starting.tours import TOURS, Cast, Tour, cast_for, steps_of
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.organising.directory import SeasonListed, directory, people
from ledger.questions.scoring.explanation import Explanation, explanation
from ledger.questions.scoring.own_card import own_disagreements

_TOP, _DEPTH = 26, 30
"""Pixels: where the highest total is drawn, and how far below it the lowest."""


class Level(NamedTuple):
    """A total in a step chart: `begin` and `end` in per cent, `y` in pixels from the top."""

    total: Decimal
    begin: int
    end: int
    y: int


class TourTile(NamedTuple):
    """A tour as the first page offers it; `figures` are what its chart shows."""

    name: str
    tour: Tour
    person: str
    path: str
    cast: Cast
    figures: Sequence[Decimal]

    @property
    def levels(self) -> list[Level]:
        """Return the figures as the steps of a chart."""
        high = max(self.figures)
        count = len(self.figures)
        span = high - min(self.figures) or 1
        edges = pairwise(1 + 98 * n // count for n in range(count + 1))
        return [
            Level(total, begin, end, _TOP + round((high - total) / span * _DEPTH))
            for total, (begin, end) in zip(self.figures, edges, strict=True)
        ]


class Showcase(NamedTuple):
    """The first season, a card of it, and the doors."""

    season: SeasonListed
    card: Explanation
    doors: Sequence[TourTile]


def showcase(ledger: Ledger) -> Showcase | None:
    """Return the first page's content; None until a unit's first-season dispute is decided."""
    return ledger.cache.cached_result(("showcase", ledger.today()), lambda: _showcase(ledger))


def _showcase(ledger: Ledger) -> Showcase | None:
    for season in directory(ledger).seasons[-1:]:
        for row in sorted(disputes(ledger, season.season).disputes, key=lambda row: row.raised_on):
            if row.unit and row.decided is not None:
                card = explanation(ledger, season.season, row.unit)
                return Showcase(season, card, tuple(_doors(ledger)))
    return None


def _doors(ledger: Ledger) -> Iterator[TourTile]:
    """Yield a door for each tour with something to show, preferring an undisputed criterion."""
    persons = people(ledger)
    for name, tour in TOURS.items():
        holders = (
            holder.person for holder in persons if any(r.role is tour.role for r in holder.roles)
        )
        casts = [(person, cast) for person in holders if (cast := cast_for(ledger, name, person))]
        if casts:
            person, cast = min(casts, key=lambda pair: _count_disagreements(ledger, pair[1]))
            path = steps_of(name, cast)[0].path
            yield TourTile(name, tour, person, path, cast, _figures(ledger, cast))


def _count_disagreements(ledger: Ledger, cast: Cast) -> int:
    disagreements = (
        own_disagreements(ledger, cast["season"], cast["unit"])
        if "criterion" in cast and "unit" in cast
        else ()
    )
    return sum(disagreement.row.criterion == cast["criterion"] for disagreement in disagreements)


def _figures(ledger: Ledger, cast: Cast) -> list[Decimal]:
    """Return the values for a door's chart.

    They are both sides' points in a dispute, or a total before and after a change with the
    threshold that it crossed, or else a scorecard's successive totals.
    """
    season = cast["season"]
    if "dispute" in cast:
        (row,) = disputes(ledger, season, code=cast["dispute"]).disputes
        return sorted(points for points in (row.figure, row.claimed) if points is not None)
    if "event" in cast:
        return [Decimal(cast[part]) for part in ("before", "after", "mark") if part in cast]
    first, *moves = explanation(ledger, season, cast["unit"]).postings
    return [first.total, *(move.total for move in moves if move.effect)]

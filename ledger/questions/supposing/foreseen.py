"""Queries: what follows from events that are not recorded yet, so that people can check them."""

from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from itertools import chain
from typing import NamedTuple

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.ledger import Ledger
from ledger.projections.cluster_result import (
    NO_CLUSTER,
    OF_A_UNIT,
    result_among,
    result_around,
)
from ledger.projections.rosters import MemberPlace
from ledger.questions.supposing.shifts import Allotment, shifts
from ledger.rulebook.placing import Placing, fill_places

_JUDGED = (Scorecard, Conduct, Matters, PartyRating)
"""The kinds of streams on which it depends which award a unit may be proposed for."""


def before_and_after(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[Reckoning, Reckoning]:
    """Return what was recorded before the first of some events, and the same with them."""
    before = ledger.reckoning(Cut(events[0].position - 1))
    return before, before.supposing(events)


class TotalMoved(NamedTuple):
    """A unit's total before and after; None: points are still missing."""

    season: str
    unit: str
    before: Decimal | None
    after: Decimal | None
    provisional: bool = False
    """Whether `after` counts the self-score of criteria that await their scorer."""


def totals_moved(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[TotalMoved, ...]:
    """Return the totals of the scorecards that the events belong to, before and after them."""
    cards = list(dict.fromkeys(e.stream for e in events if Scorecard.owns(e.stream)))
    if not cards:
        return ()
    before, after = (read.histories(cards) for read in before_and_after(ledger, events))
    found = []
    for stream in cards:
        card, then = (Scorecard.folded(stream, histories[stream]) for histories in (before, after))
        is_provisional = then.stage is not CardStage.SUBMITTED and bool(then.sum(Layer.COUNCIL)[1])
        found.append(TotalMoved(card.code(1), card.code(2), card.total, then.total, is_provisional))
    return tuple(found)


def set_last(ledger: Ledger, season: str, unit: str, criterion: str) -> AnyRecorded | None:
    """Return the event that last set the points of a criterion; None if none did.

    Without a criterion, it is the last one that set any points of the unit.
    """
    stream = Scorecard.stream_id(season, unit)
    history = standing(ledger.journal.histories([stream])[stream])
    for recorded in reversed(history):
        lines = {move.criterion for move in lines_set(recorded.facts)}
        if criterion in lines or (lines and not criterion):
            return recorded
    return None


def unit_of(event: AnyRecorded) -> str | None:
    """Return the unit on whose record an event is; None for records of other things."""
    return next((k.part(event.stream, "unit") for k in OF_A_UNIT if k.owns(event.stream)), None)


def units_concerned(events: Sequence[AnyRecorded]) -> tuple[str, ...]:
    """Return the units whose own pages will show the events."""
    units: list[str] = []
    for event in events:
        own = unit_of(event)
        units += [*([own] if own else []), *event.facts.concerns()]
    return tuple(dict.fromkeys(units))


class AwardMoved(NamedTuple):
    """The highest award that a unit may be proposed for, before and after; None: none."""

    unit: str
    before: str | None
    after: str | None
    season: str = ""


def awards_moved(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[AwardMoved, ...]:
    """Return the units that events would give another award than now, their rivals included.

    Units are left out that would lack points, or a fact for that award: nothing is decided then.
    """
    seasons = (k.part(e.stream, "season") for e in events for k in _JUDGED if k.owns(e.stream))
    if (season := next(seasons, None)) is None:
        return ()
    both = before_and_after(ledger, events)
    rules = both[1].regulations.of(both[1].state(Season, season), date.max)

    def placing(reckoning: Reckoning, unit: str) -> Placing:
        result = result_around(reckoning, season, unit, rules) or result_among(
            reckoning, season, NO_CLUSTER, [MemberPlace(unit, None)], rules
        )
        if result.has_places:
            return result.as_asked.placing
        return fill_places([one.entrant for one in result.staying], rules)

    def highest(of: Allotment) -> str | None:
        tied = (f"{rules.award_label(code)} (ngang nhau, chờ phân định)" for code in of.tied)
        return next(chain(tied, map(rules.award_label, of.awards)), None)

    moved: list[AwardMoved] = []
    compared: set[str] = set()
    for unit in (unit for unit in units_concerned(events) if unit not in compared):
        was, would = (placing(read, unit) for read in both)
        compared.update(would.grounds)
        for shift in (shift for shift in shifts(was, would) if shift.rank):
            before, after = highest(shift.before), highest(shift.after)
            verdicts = map(would.grounds[shift.unit].verdict, shift.after.awards)
            if before != after and all(verdict.headline != "PENDING" for verdict in verdicts):
                moved.append(AwardMoved(shift.unit, before, after, season))
    return tuple(moved)


def declared_errors(ledger: Ledger, events: Sequence[AnyRecorded]) -> dict[int, AnyRecorded]:
    """Return the events that others declare errors, by position."""
    meant = [e.facts.position for e in events if isinstance(e.facts, EnteredInError)]
    return {r.position: r for r in ledger.journal.chosen(meant)} if meant else {}

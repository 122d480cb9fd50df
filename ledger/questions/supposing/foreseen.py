"""Previews: the totals and awards that would follow from events that are not recorded yet.

People see them before confirming a command. A `Reckoning` is a view of the journal at one point
in time, optionally with hypothetical events.
"""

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
    """Return reckonings of the ledger just before `events`, and with `events` added."""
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
    before, after = (reckoning.histories(cards) for reckoning in before_and_after(ledger, events))
    totals = []
    for stream in cards:
        card, new_card = (
            Scorecard.folded(stream, histories[stream]) for histories in (before, after)
        )
        is_provisional = new_card.stage is not CardStage.SUBMITTED and bool(
            new_card.sum(Layer.COUNCIL)[1]
        )
        totals.append(
            TotalMoved(card.code(1), card.code(2), card.total, new_card.total, is_provisional)
        )
    return tuple(totals)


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
        owner = unit_of(event)
        units += [*([owner] if owner else []), *event.facts.concerns()]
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
    reckonings = before_and_after(ledger, events)
    rules = reckonings[1].regulations.of(reckonings[1].state(Season, season), date.max)

    def placing(reckoning: Reckoning, unit: str) -> Placing:
        result = result_around(reckoning, season, unit, rules) or result_among(
            reckoning, season, NO_CLUSTER, [MemberPlace(unit, None)], rules
        )
        if result.has_places:
            return result.as_asked.placing
        return fill_places([member.entrant for member in result.staying], rules)

    def highest(share: Allotment) -> str | None:
        tied_labels = (
            f"{rules.award_label(code)} (ngang nhau, chờ phân định)" for code in share.tied
        )
        return next(chain(tied_labels, map(rules.award_label, share.awards)), None)

    changes: list[AwardMoved] = []
    compared_units: set[str] = set()
    for unit in (unit for unit in units_concerned(events) if unit not in compared_units):
        old_placing, new_placing = (placing(reckoning, unit) for reckoning in reckonings)
        compared_units.update(new_placing.grounds)
        for shift in (shift for shift in shifts(old_placing, new_placing) if shift.rank):
            before, after = highest(shift.before), highest(shift.after)
            verdicts = map(new_placing.grounds[shift.unit].verdict, shift.after.awards)
            if before != after and all(verdict.headline != "PENDING" for verdict in verdicts):
                changes.append(AwardMoved(shift.unit, before, after, season))
    return tuple(changes)


def declared_errors(ledger: Ledger, events: Sequence[AnyRecorded]) -> dict[int, AnyRecorded]:
    """Return, by position, the events that the error declarations among `events` void."""
    positions = [e.facts.position for e in events if isinstance(e.facts, EnteredInError)]
    return {r.position: r for r in ledger.journal.chosen(positions)} if positions else {}

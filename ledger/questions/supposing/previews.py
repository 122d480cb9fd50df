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
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.ledger import Ledger
from ledger.projections.cluster_result import (
    NO_CLUSTER,
    UNIT_AGGREGATES,
    result_among,
    result_of_units_cluster,
)
from ledger.projections.rosters import MemberPlace
from ledger.questions.supposing.shifts import Allotment, shifts
from ledger.rulebook.placing import Placing, fill_places

_ELIGIBILITY_AGGREGATES = (Scorecard, Conduct, Matters, PartyRating)
"""The kinds of streams on which it depends which award a unit may be proposed for."""


def before_and_after(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[Reckoning, Reckoning]:
    """Return reckonings of the ledger just before `events`, and with `events` added."""
    before = ledger.reckoning(Cut(events[0].position - 1))
    return before, before.supposing(events)


class PreviewedTotal(NamedTuple):
    """A unit's total before and after; None: points are still missing."""

    season: str
    unit: str
    before: Decimal | None
    after: Decimal | None
    provisional: bool = False
    """Whether `after` counts the self-score of criteria that await their scorer."""


def preview_totals(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[PreviewedTotal, ...]:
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
        is_past_self_score = new_card.stage is not CardStage.SUBMITTED
        is_provisional = is_past_self_score and bool(new_card.total_and_missing(Layer.COUNCIL)[1])
        totals.append(
            PreviewedTotal(card.code(1), card.unit, card.total, new_card.total, is_provisional)
        )
    return tuple(totals)


def last_event_setting_points(
    ledger: Ledger, season: str, unit: str, criterion: str
) -> AnyRecorded | None:
    """Return the event that last set the points of a criterion; None if none did.

    Without a criterion, it is the last one that set any points of the unit.
    """
    stream = Scorecard.stream_id(season, unit)
    history = standing(ledger.journal.histories([stream])[stream])
    for recorded in reversed(history):
        lines = {move.criterion for move in line_movements(recorded.facts)}
        if criterion in lines or (lines and not criterion):
            return recorded
    return None


def unit_of(event: AnyRecorded) -> str | None:
    """Return the unit whose own stream holds an event; None for any other stream."""
    return next(
        (k.part(event.stream, "unit") for k in UNIT_AGGREGATES if k.owns(event.stream)), None
    )


def units_concerned(events: Sequence[AnyRecorded]) -> tuple[str, ...]:
    """Return the units whose own pages will show the events."""
    units: list[str] = []
    for event in events:
        owner = unit_of(event)
        units += [*([owner] if owner else []), *event.facts.concerns()]
    return tuple(dict.fromkeys(units))


class PreviewedAward(NamedTuple):
    """The label of a unit's highest possible award before and after; None if it has none."""

    unit: str
    before: str | None
    after: str | None
    season: str = ""


def preview_awards(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[PreviewedAward, ...]:
    """Return the units whose highest possible award the events would change, rivals included.

    A unit is left out if it would have no rank, or its verdict would still await information.
    """
    seasons = (
        aggregate.part(event.stream, "season")
        for event in events
        for aggregate in _ELIGIBILITY_AGGREGATES
        if aggregate.owns(event.stream)
    )
    if (season := next(seasons, None)) is None:
        return ()
    reckonings = before_and_after(ledger, events)
    rules = reckonings[1].regulations.for_season(reckonings[1].state(Season, season), date.max)

    def placing(reckoning: Reckoning, unit: str) -> Placing:
        """Return the ranks and awards of the unit's cluster, or of it alone if it has none."""
        result = result_of_units_cluster(reckoning, season, unit, rules) or result_among(
            reckoning, season, NO_CLUSTER, [MemberPlace(unit, None)], rules
        )
        if result.has_places:
            return result.as_requested.placing
        return fill_places([member.entrant for member in result.current_members], rules)

    def highest(share: Allotment) -> str | None:
        tied_labels = (
            f"{rules.award_label(code)} (ngang nhau, chờ phân định)" for code in share.tied
        )
        return next(chain(tied_labels, map(rules.award_label, share.awards)), None)

    changes: list[PreviewedAward] = []
    compared_units: set[str] = set()
    for unit in (unit for unit in units_concerned(events) if unit not in compared_units):
        old_placing, new_placing = (placing(reckoning, unit) for reckoning in reckonings)
        compared_units.update(new_placing.grounds)
        for shift in (shift for shift in shifts(old_placing, new_placing) if shift.rank):
            before, after = highest(shift.before), highest(shift.after)
            verdicts = map(new_placing.grounds[shift.unit].verdict, shift.after.awards)
            if before != after and all(verdict.headline != "PENDING" for verdict in verdicts):
                changes.append(PreviewedAward(shift.unit, before, after, season))
    return tuple(changes)


def declared_errors(ledger: Ledger, events: Sequence[AnyRecorded]) -> dict[int, AnyRecorded]:
    """Return, by position, the events that the error declarations among `events` void."""
    positions = [e.facts.position for e in events if isinstance(e.facts, EnteredInError)]
    return {r.position: r for r in ledger.journal.events_at(positions)} if positions else {}

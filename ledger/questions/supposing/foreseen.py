"""Queries: what follows from events that are not recorded yet, so that people can check them."""

from collections.abc import Sequence
from datetime import date
from decimal import Decimal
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
from ledger.projections.cluster_result import OF_A_UNIT, MemberResult, own_results
from ledger.projections.eligibility import case, verdicts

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


def totals_moved(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[TotalMoved, ...]:
    """Return the totals of the scorecards that the events belong to, before and after them."""
    cards = list(dict.fromkeys(e.stream for e in events if Scorecard.owns(e.stream)))
    if not cards:
        return ()
    before, after = (read.histories(cards) for read in before_and_after(ledger, events))
    found = []
    for stream in cards:
        card, then = (Scorecard.folded(stream, histories[stream]) for histories in (before, after))
        found.append(TotalMoved(card.code(1), card.code(2), _total(card), _total(then)))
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
    """Return the units that events would let be proposed for another award than now.

    Units are left out whose points would be incomplete: nothing is decided about them then.
    """
    seasons = (k.part(e.stream, "season") for e in events for k in _JUDGED if k.owns(e.stream))
    if (season := next(seasons, None)) is None:
        return ()

    def highest(read: Reckoning) -> dict[str, str | None]:
        rules = read.regulations.of(read.state(Season, season), date.max)
        members = own_results(read, season, units_concerned(events), rules)
        return {unit: _highest(member) for unit, member in members.items()}

    before, after = map(highest, before_and_after(ledger, events))
    return tuple(
        AwardMoved(unit, None if was == _PENDING else was, after[unit], season)
        for unit, was in before.items()
        if after[unit] not in {_PENDING, was}
    )


def _highest(member: MemberResult) -> str | None:
    """Return the name of the highest award that a unit may be proposed for, or `_PENDING`."""
    if not (member.known.at or member.has_facts):
        return None
    rules = member.rules
    found = [verdict for _, verdict in verdicts(case(member.known), rules)]
    awards = {verdict.award for verdict in found}
    pending = any(verdict.headline == "PENDING" for verdict in found)
    names = (rules.award_label(code) for code in rules.rank if code in awards)
    return next(names, _PENDING if pending else None)


_PENDING = ""


def declared_errors(ledger: Ledger, events: Sequence[AnyRecorded]) -> dict[int, AnyRecorded]:
    """Return the events that others declare errors, by position."""
    meant = [e.facts.position for e in events if isinstance(e.facts, EnteredInError)]
    return {r.position: r for r in ledger.journal.chosen(meant)} if meant else {}


def _total(card: Scorecard) -> Decimal | None:
    return card.sum(Layer.SELF if card.stage is CardStage.SUBMITTED else Layer.COUNCIL)[0]

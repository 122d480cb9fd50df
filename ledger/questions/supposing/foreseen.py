"""Queries: what follows from events that are not recorded yet, so that people can check them."""

from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.ledger import Ledger
from ledger.projections.eligibility import case, known_in_memory, streams_about, verdicts

_JUDGED = (
    Scorecard.stream_prefix(),
    Conduct.stream_prefix(),
    Matters.stream_prefix(),
    PartyRating.stream_prefix(),
)
"""Begins the streams on which it depends which award a unit may be proposed for."""


class TotalMoved(NamedTuple):
    """A unit's total before and after; None: points are still missing."""

    season: str
    unit: str
    before: Decimal | None
    after: Decimal | None


def totals_moved(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[TotalMoved, ...]:
    """Return the totals of the scorecards that the events belong to, before and after them."""
    cards = list(dict.fromkeys(e.stream for e in events if Scorecard.owns(e.stream)))
    histories = ledger.journal.histories(cards) if cards else {}
    found = []
    for stream, history in histories.items():
        card = Scorecard.folded(stream, history)
        then = Scorecard.folded(stream, [*history, *(e for e in events if e.stream == stream)])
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
    kind, *codes = event.stream.split("/")
    return codes[1] if kind in {"scorecard", "award", "conduct", "matter", "grade"} else None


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
    season = next((e.stream.split("/")[1] for e in events if e.stream.startswith(_JUDGED)), None)
    if season is None:
        return ()
    found = []
    for unit in units_concerned(events):
        streams = streams_about(ledger.journal, season, unit)
        streams += [
            e.stream for e in events if e.stream.startswith(PartyRating.stream_prefix(season))
        ]
        histories = ledger.journal.histories(list(dict.fromkeys(streams)))
        then = {s: [*h, *(e for e in events if e.stream == s)] for s, h in histories.items()}
        before, after = (_highest(ledger, h, season, unit) for h in (histories, then))
        if after not in {_PENDING, before}:
            found.append(AwardMoved(unit, None if before == _PENDING else before, after, season))
    return tuple(found)


def _highest(
    ledger: Ledger, histories: Mapping[str, Sequence[AnyRecorded]], season: str, unit: str
) -> str | None:
    """Return the highest award that a unit may be proposed for by these events, by its name.

    `_PENDING` says that this is not known yet.
    """
    known = known_in_memory(histories, season, unit)
    if known is None:
        return None
    of = case(known)
    rules = ledger.regulations.by_id(of.regulation)
    found = [verdict for _, verdict in verdicts(of, rules)]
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

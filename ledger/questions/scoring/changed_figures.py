"""Query: the points («figures») that others changed on a unit's scorecard between two positions."""

from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.movements import line_movements
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.ledger import Ledger
from ledger.rulebook.unitemised import UNITEMISED, rest_of

# The scorecards with an event by another organisation (`body`) than the unit in the stream's id.
_CARDS = (
    "select distinct stream from reading.event where at_position > %s and at_position <= %s"
    " and stream like 'scorecard/%%' and body <> split_part(stream, '/', 3) order by stream"
)


class ChangedFigure(NamedTuple):
    """A criterion whose points others changed; `before` is None where the unit had given none."""

    criterion: str
    name: str
    before: Decimal | None
    after: Decimal | None


class ChangedCard(NamedTuple):
    """A unit's scorecard with the figures that others changed."""

    season: str
    unit: str
    figures: tuple[ChangedFigure, ...]


def changed_cards(ledger: Ledger, after: int, upto: int) -> Iterator[ChangedCard]:
    """Yield the cards that others changed after one position up to another, by season and unit.

    Only the difference counts: a figure that was changed and changed back is left out.
    """
    streams = ledger.column(_CARDS, (after, upto))
    for stream, history in ledger.journal.histories(streams, Cut(upto)).items():
        _, season, unit = stream.split("/")
        if figures := tuple(_changed_figures(ledger, stream, unit, history, after)):
            yield ChangedCard(season, unit, figures)


def _changed_figures(
    ledger: Ledger, stream: str, unit: str, history: tuple[AnyRecorded, ...], after: int
) -> Iterator[ChangedFigure]:
    """Yield the criteria, then the groups, whose points others changed after position `after`."""
    card = Scorecard.folded(stream, history)
    old_card = Scorecard.folded(stream, [event for event in history if event.position <= after])
    old_points = _baseline_points(old_card, card, history)
    new_points = card.figures(Layer.COUNCIL)  # the last layer, so it has the current points
    by_others = _touched_by_others(history, unit, after)
    # A document may give points for a whole group of criteria. Their difference to the sum of the
    # criteria is the group's "rest". A group is listed only if both its rest and its points moved.
    changed_groups: list[ChangedFigure] = []
    for group, group_criteria in {**old_card.groups, **card.groups}.items():
        card_with_group = card.with_group(group, group_criteria)
        if new_points.get(rest_of(group), 0) != old_points.get(rest_of(group), 0):
            old_subtotal = card_with_group.group_figure(group, old_points)
            new_subtotal = card_with_group.group_figure(group, new_points)
            if old_subtotal != new_subtotal:
                changed_groups.append(ChangedFigure(group, UNITEMISED, old_subtotal, new_subtotal))
    changed_codes = [
        code
        for code in card.leaves  # the criteria that carry points, as opposed to headings
        if code in by_others and old_points.get(code) != new_points.get(code)
    ]
    if not (changed_codes or changed_groups):
        return
    names = line_names(ledger.issued(card.criteria, card.criteria_version, card.submitted_at))
    for code in changed_codes:
        yield ChangedFigure(code, names.get(code, ""), old_points.get(code), new_points.get(code))
    yield from (change for change in changed_groups if change.criterion in by_others)


def _baseline_points(
    old_card: Scorecard, card: Scorecard, history: tuple[AnyRecorded, ...]
) -> Mapping[str, Decimal]:
    """Return the points to compare with: the old card's, or a self-score that was sent since."""
    # A corrected event has a new position but sorts where the original did, so compare that.
    sort_positions = {event.position: event.stands_at for event in history}
    if sort_positions.get(old_card.submitted_at) != sort_positions.get(card.submitted_at):
        return card.figures(Layer.SELF)  # the unit's own change is not reported to it
    return old_card.figures(Layer.COUNCIL)


def _touched_by_others(history: tuple[AnyRecorded, ...], unit: str, after: int) -> set[str]:
    """Return the criteria that others set, or whose setting others declared an error."""
    by_position = {recorded.position: recorded for recorded in history}
    criteria: set[str] = set()
    for recorded in history:
        if recorded.position <= after or recorded.author.body == unit:
            continue
        facts = recorded.facts
        while isinstance(facts, EnteredInError):  # follow it to the event voided or restored
            facts = by_position[facts.position].facts
        criteria.update(line.criterion for line in line_movements(facts))
    return criteria

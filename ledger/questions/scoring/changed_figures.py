"""Query: the points («figures») that others changed on a unit's scorecard between two positions."""

from collections.abc import Iterator
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.ledger import Ledger
from ledger.rulebook.unitemised import UNITEMISED, rest_of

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
    now = Scorecard.folded(stream, history)
    earlier = Scorecard.folded(stream, [r for r in history if r.position <= after])
    # A self-score submitted meanwhile is the unit's own change, so it becomes the baseline.
    sort_positions = {r.position: r.stands_at for r in history}
    is_resubmitted = sort_positions.get(earlier.submitted_at) != sort_positions.get(
        now.submitted_at
    )
    before = now.figures(Layer.SELF) if is_resubmitted else earlier.figures(Layer.COUNCIL)
    figures = now.figures(Layer.COUNCIL)
    by_others = _touched_by_others(history, unit, after)
    group_changes = dict[str, tuple[Decimal | None, Decimal | None]]()
    groups = {**earlier.groups, **now.groups}
    for group, covers in groups.items():
        card = now.knowing(group, covers)
        if figures.get(rest_of(group), 0) != before.get(rest_of(group), 0):
            old_points, points = card.group_figure(group, before), card.group_figure(group, figures)
            group_changes |= {group: (old_points, points)} if old_points != points else {}
    changed_codes = [c for c in now.leaves if c in by_others and before.get(c) != figures.get(c)]
    if not (changed_codes or group_changes):
        return
    names = line_names(ledger.issued(now.criteria, now.criteria_version, now.submitted_at))
    for criterion in changed_codes:
        yield ChangedFigure(
            criterion, names.get(criterion, ""), before.get(criterion), figures.get(criterion)
        )
    for group in (group for group in group_changes if group in by_others):
        yield ChangedFigure(group, UNITEMISED, *group_changes[group])


def _touched_by_others(history: tuple[AnyRecorded, ...], unit: str, after: int) -> set[str]:
    """Return the criteria that others set, or whose setting others declared an error."""
    by_position = {recorded.position: recorded for recorded in history}
    criteria: set[str] = set()
    for recorded in history:
        if recorded.position <= after or recorded.author.body == unit:
            continue
        facts = recorded.facts
        while isinstance(facts, EnteredInError):
            facts = by_position[facts.position].facts
        criteria.update(line.criterion for line in lines_set(facts))
    return criteria

"""Movements (thay đổi điểm): which lines of a scorecard an event sets, and in which layer.

Explanations, hearing files, reprimands and scenarios read them here, so that all name the same
steps. What the card then holds is folded in `figures`.
"""

from collections.abc import Callable, Container, Iterator, Sequence
from decimal import Decimal
from typing import Any, NamedTuple

from ledger.aggregates.scorecard.events import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ReprimandApplied,
    ReprimandReversed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.recomputation_events import LineRecomputed
from ledger.aggregates.scorecard.scorecard import Scorecard
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.rulebook.formulas import Computed


class LineMovement(NamedTuple):
    """One line's points as an event sets them; `before` is None for its first points."""

    layer: str
    criterion: str
    before: Decimal | None
    after: Decimal
    computed: Computed | None = None


def lines_set(facts: Event, settled: Container[str] = ()) -> Sequence[LineMovement]:
    """Return the lines that an event sets; none for an event that sets no points.

    A reprimand, or its reversal, sets a line in the agreed layer once a meeting has settled the
    line, and in the review before. `settled` are the criteria that a meeting has settled.
    """
    read = _LINES_SET.get(type(facts))
    return read(facts, settled) if read else ()


def starts_from(facts: Event, other: Event) -> bool:
    """Tell whether an event goes by points that another sets: on the same line, or in its total."""
    lines = {line.criterion for line in lines_set(other)}
    own = {line.criterion for line in lines_set(facts)}
    return bool(lines & own or (lines and facts.goes_by_total))


def moves_by_amount(facts: Event) -> bool:
    """Tell whether an event was given the points that it moves, and not its line's new figure."""
    if isinstance(facts, ReprimandApplied):
        return not (facts.keeps_figure or facts.included)
    return isinstance(facts, ReprimandReversed)


def is_early(facts: Event) -> bool:
    """Tell whether an event is a determination made before the cluster was done."""
    return type(facts) is CouncilScoreDetermined and bool(facts.early)


def is_set_after(card: Scorecard, criterion: str, event: AnyRecorded) -> bool:
    """Tell whether a line was set anew after an event, even to the points that it had."""
    later = (line for r in card.past if r.order > event.order for line in lines_set(r.facts))
    return any(line.criterion == criterion for line in later)


def _changed(e: CriterionAdjusted | LineRecomputed, _: Container[str]) -> Sequence[LineMovement]:
    return (LineMovement(e.layer, e.criterion, e.before, e.after, e.computed),)


def _scored(e: CriterionScored, _: Container[str]) -> Sequence[LineMovement]:
    return (LineMovement("REVIEW", e.criterion, e.self_scored, e.after, e.computed),)


def _sent(e: SelfScoreSubmitted, _: Container[str]) -> Sequence[LineMovement]:
    return [LineMovement(e.layer, n.criterion, None, n.points, n.computed) for n in e.lines]


def _reprimanded(
    e: ReprimandApplied | ReprimandReversed, settled: Container[str]
) -> Sequence[LineMovement]:
    layer = "AGREED" if e.criterion in settled else "REVIEW"
    return (LineMovement(layer, e.criterion, e.before, e.after),)


def _decided(e: CouncilScoreDetermined, _: Container[str]) -> Sequence[LineMovement]:
    return [LineMovement("COUNCIL", n.criterion, n.before, n.after) for n in e.lines]


_LINES_SET: dict[type[Event], Callable[[Any, Container[str]], Sequence[LineMovement]]] = {
    CriterionAdjusted: _changed,
    LineRecomputed: _changed,
    CriterionScored: _scored,
    SelfScoreSubmitted: _sent,
    ReprimandApplied: _reprimanded,
    ReprimandReversed: _reprimanded,
    CouncilScoreDetermined: _decided,
}
"""By the class of the event: a read model asks this of every event of a card."""
SETTING_TOPICS = tuple(kind.topic for kind in _LINES_SET)
"""The topics of the events that set lines."""


def movements(
    stream: str, history: Sequence[AnyRecorded]
) -> Iterator[tuple[AnyRecorded, Sequence[LineMovement]]]:
    """Yield every event of a card with the lines it sets, those entered in error included.

    A recomputation sets nothing if the card no longer takes it: see `Figures.takes`. A line that a
    meeting has settled counts as settled for the rest of the history, also where the self-score is
    sent again: frozen hearing files were made by this rule and are worked out again by it.
    """
    counting = {recorded.position for recorded in standing(history)}
    idle = _idle(stream, history) if any(map(_recomputed, history)) else set()
    settled: set[str] = set()
    for recorded in history:
        moves = () if recorded.position in idle else lines_set(recorded.facts, settled)
        yield recorded, moves
        for move in moves:
            if move.layer == "AGREED" and recorded.position in counting:
                settled.add(move.criterion)


def _recomputed(recorded: AnyRecorded) -> bool:
    return type(recorded.facts) is LineRecomputed


def _idle(stream: str, history: Sequence[AnyRecorded]) -> set[int]:
    """Return the positions of recomputations that the card no longer takes."""
    found = set()
    card = Scorecard(stream=stream)
    for recorded in standing(history):
        if _recomputed(recorded) and not card.takes(recorded.facts.criterion):
            found.add(recorded.position)
        card = card.after(recorded)
    return found

"""Movements (thay đổi điểm): which points an event sets on a scorecard, and in which layer.

Several event types set points, each with different fields. This module converts them to one form,
so that explanations, hearing files, reprimands and scenarios all report the same changes. The
scorecard's resulting state is computed in `figures`.

A layer is a stage of scoring: SELF, REVIEW, AGREED or COUNCIL. A figure is a number of points. A
restatement sets a group of criteria back to its stated points, which already included a change
that was just recorded for one of them.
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
    """An event's change to one criterion's points. `before` is None for its first points."""

    layer: str
    criterion: str
    before: Decimal | None
    after: Decimal
    computed: Computed | None = None


def line_movements(facts: Event, agreed_codes: Container[str] = ()) -> Sequence[LineMovement]:
    """Return the event's change of points for each criterion, or nothing if it sets no points.

    `agreed_codes` holds the criteria whose points the cluster's meeting has set. A reprimand or its
    reversal changes the AGREED layer for those criteria, and the REVIEW layer for the others.
    """
    reader = _LINES_SET.get(type(facts))
    return reader(facts, agreed_codes) if reader else ()


def movements_with_restatements(facts: Event) -> list[tuple[LineMovement, str | None]]:
    """Return `line_movements`, each restatement with the criterion whose change it offsets."""
    if type(facts) is CouncilScoreDetermined:
        return [*zip(line_movements(facts), (line.restates for line in facts.lines), strict=True)]
    return [(move, vars(facts).get("restates")) for move in line_movements(facts)]


def depends_on_points_of(facts: Event, other: Event) -> bool:
    """Return whether the event `facts` depends on points that the event `other` sets.

    It does if both set the same criterion, or if `facts` confirms the total and `other` sets any
    points. A figure for a group counts as setting every criterion below it.
    """
    return sets_same_criterion(facts, other) or bool(facts.goes_by_total and line_movements(other))


def sets_same_criterion(facts: Event, other: Event) -> bool:
    """Return whether two events both set a criterion, directly or by a figure for its group."""
    other_codes = {line.criterion for line in line_movements(other)} | covered_criteria(other)
    codes = {line.criterion for line in line_movements(facts)} | covered_criteria(facts)
    return bool(other_codes & codes)


def covered_criteria(facts: Event) -> set[str]:
    """Return the criteria under each group (or the total) whose points an event sets."""
    if type(facts) is CouncilScoreDetermined:
        return {code for line in facts.lines for code in line.covers or ()}
    return {*(facts.__dict__.get("covers") or ())}


def is_restatement(facts: Event, criterion: str | None) -> bool:
    """Return whether an event's change to a group only offsets a change that itemises it."""
    if type(facts) is CouncilScoreDetermined:
        return any(line.restates and line.criterion == criterion for line in facts.lines)
    return type(facts) is CriterionAdjusted and bool(facts.restates)


def is_self_score_restatement(facts: Event) -> bool:
    """Return whether an adjustment only keeps the cluster's points as they were.

    Such an adjustment offsets a correction of the self-score beneath them.
    """
    return type(facts) is CriterionAdjusted and facts.restates == facts.criterion


def moves_by_amount(facts: Event) -> bool:
    """Return whether an event changes points by a relative amount, rather than to a stated value.

    Only the deduction for a reprimand, or its reversal, can do so.
    """
    if isinstance(facts, ReprimandApplied):
        return not (facts.states_resulting_points or facts.included)
    return isinstance(facts, ReprimandReversed)


def lowers_points(facts: Event) -> bool:
    """Return whether an event sets points, and only to less than they were."""
    lines = line_movements(facts)
    return bool(lines) and all(
        line.before is not None and line.after < line.before for line in lines
    )


def is_early_decision(facts: Event) -> bool:
    """Return whether an event is a council decision on points made before the cluster finished."""
    return type(facts) is CouncilScoreDetermined and bool(facts.early)


def is_set_after(card: Scorecard, criterion: str, event: AnyRecorded) -> bool:
    """Return whether any event after `event` set the criterion's points, even to the same value."""
    later = (line for r in card.past if r.order > event.order for line in line_movements(r.facts))
    return any(line.criterion == criterion for line in later)


def _lines_of_change(
    facts: CriterionAdjusted | LineRecomputed, _: Container[str]
) -> Sequence[LineMovement]:
    return (LineMovement(facts.layer, facts.criterion, facts.before, facts.after, facts.computed),)


def _lines_of_scoring(facts: CriterionScored, _: Container[str]) -> Sequence[LineMovement]:
    return (
        LineMovement("REVIEW", facts.criterion, facts.self_scored, facts.after, facts.computed),
    )


def _lines_of_self_score(facts: SelfScoreSubmitted, _: Container[str]) -> Sequence[LineMovement]:
    return [
        LineMovement(facts.layer, line.criterion, None, line.points, line.computed)
        for line in facts.lines
    ]


def _lines_of_reprimand(
    facts: ReprimandApplied | ReprimandReversed, agreed_codes: Container[str]
) -> Sequence[LineMovement]:
    is_agreed = facts.criterion in agreed_codes or (
        facts.covers and any(c in agreed_codes for c in facts.covers)
    )
    layer = "AGREED" if is_agreed else "REVIEW"
    return (LineMovement(layer, facts.criterion, facts.before, facts.after),)


def _lines_of_decision(facts: CouncilScoreDetermined, _: Container[str]) -> Sequence[LineMovement]:
    return [
        LineMovement("COUNCIL", line.criterion, line.before, line.after) for line in facts.lines
    ]


_LINES_SET: dict[type[Event], Callable[[Any, Container[str]], Sequence[LineMovement]]] = {
    CriterionAdjusted: _lines_of_change,
    LineRecomputed: _lines_of_change,
    CriterionScored: _lines_of_scoring,
    SelfScoreSubmitted: _lines_of_self_score,
    ReprimandApplied: _lines_of_reprimand,
    ReprimandReversed: _lines_of_reprimand,
    CouncilScoreDetermined: _lines_of_decision,
}
"""Keyed by event class for speed: a read model looks up every event of a scorecard here."""
POINT_SETTING_TOPICS = tuple(kind.topic for kind in _LINES_SET)
"""The topics of the events that set points."""


def movements(
    stream: str, history: Sequence[AnyRecorded]
) -> Iterator[tuple[AnyRecorded, Sequence[LineMovement]]]:
    """Yield each event of a scorecard, including voided events, with the points that it sets.

    A recomputation sets nothing if it no longer applies: see `Figures.accepts_recomputation`. Once
    a meeting has set a criterion's points, the criterion counts as agreed for the rest of the
    history, even if the self-score is resubmitted. Frozen hearing files were built by this rule,
    and are rebuilt by it.
    """
    counting = {recorded.position for recorded in standing(history)}
    idle = _idle_recomputations(stream, history) if any(map(_is_recomputation, history)) else set()
    agreed_codes: set[str] = set()
    for recorded in history:
        moves = () if recorded.position in idle else line_movements(recorded.facts, agreed_codes)
        yield recorded, moves
        for move in moves:
            if move.layer == "AGREED" and recorded.position in counting:
                agreed_codes.add(move.criterion)


def _is_recomputation(recorded: AnyRecorded) -> bool:
    return type(recorded.facts) is LineRecomputed


def _idle_recomputations(stream: str, history: Sequence[AnyRecorded]) -> set[int]:
    """Return the positions of the recomputation events that have no effect on replay.

    This happens when, after an earlier event is voided, the formula may no longer update the
    points.
    """
    positions = set()
    card = Scorecard(stream=stream)
    for recorded in standing(history):
        if _is_recomputation(recorded) and not card.accepts_recomputation(recorded.facts.criterion):
            positions.add(recorded.position)
        card = card.after(recorded)
    return positions

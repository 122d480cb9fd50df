"""What a scorecard would hold if some of its events had not happened, or with other amounts.

Dropping an event is not enough, because each later event on its criterion stores the resulting
points. So the later events are read by what their authors meant: a new figure stands, a reprimand
keeps its amount, and an event that only confirmed the points does nothing.
"""

from collections import defaultdict
from collections.abc import Collection, Container, Iterator, Mapping, Sequence
from datetime import UTC, date, datetime
from decimal import Decimal
from itertools import groupby

from ledger.aggregates.scorecard import (
    CardStage,
    CouncilScoreDetermined,
    CriterionAdjusted,
    Figure,
    Layer,
    ReprimandApplied,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import moves_by_amount
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.scorecard.terms import AdjustedLayer
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.values import DocumentRef

SUPPOSED_PAPER = DocumentRef(printed="giả định")


def present_points(card: Scorecard) -> dict[str, Decimal]:
    """Return a scorecard's points, with the self-score where the scorer has given none yet."""
    sent = [event.facts for event in card.past if type(event.facts) is SelfScoreSubmitted]
    first = card.own or {line.criterion: line.points for e in sent[-1:] for line in e.lines}
    return {**first, **card.figures(Layer.COUNCIL)}


def points_without(history: Sequence[AnyRecorded], gone: Collection[int]) -> dict[str, Decimal]:
    """Return the points by criterion that a scorecard would have without the events at `gone`."""
    if not history:
        return {}
    dropped = (event for event in history if event.position in gone)
    tables = {r.first_recorded_at for r in dropped if type(r.facts) is ReprimandApplied}
    card = Scorecard.folded(history[0].stream, history, gone)
    today, supposed = (_carried(events, tables) for events in (standing(history), card.past))
    return {c: points - supposed[c] + today[c] for c, points in present_points(card).items()}


def _carried(events: Sequence[AnyRecorded], tables: Container[datetime]) -> dict[str, Decimal]:
    """Return by criterion the points that come from absent events, and that no later author chose.

    A table of reprimands that loses a row keeps only the amounts of its other rows. `tables` holds
    the times at which such tables were entered.
    """
    carried = defaultdict[str, Decimal](Decimal)
    for (_, code), (*rows,) in groupby(
        statement(events), lambda r: (r.event.position, r.criterion)
    ):
        event, last = rows[0].event, rows[-1]
        is_row = type(event.facts) is ReprimandApplied and event.first_recorded_at in tables
        if code is None:
            carried.clear()
        elif last.kind == "REMAINDER":
            continue  # A higher layer overrides the event.
        elif last.amount and not (is_row or moves_by_amount(event.facts)):
            carried.pop(code, None)
        else:
            carried[code] += sum(row.amount for row in rows[:-1])
    return carried


def settings(
    history: Sequence[AnyRecorded], gone: Collection[int], points: Mapping[str, Decimal], after: int
) -> Iterator[AnyRecorded]:
    """Yield supposed events that give a scorecard these points, within each criterion's range.

    They follow the events of `history` that are not `gone`, at positions above `after`.
    """
    if not history:
        return
    stream = history[0].stream
    card, scored = Scorecard.folded(stream, history, gone), Scorecard.folded(stream, history)
    for code, present in present_points(card).items():
        if code not in card.leaves:
            continue
        lowest, highest = card.leaves[code].span()
        wanted = points.get(code, present)
        # Without its first scoring, a criterion has the self-score rather than no points.
        is_unscored = code not in card.figures(Layer.COUNCIL) and code in scored.moved
        if wanted != present or (is_unscored and card.stage is not CardStage.SUBMITTED):
            facts = _setting(card, code, present, min(max(wanted, lowest), highest))
            yield (event := imagined(stream, facts, after := after + 1))
            card = card.after(event).but(past=(*card.past, event))


def _setting(card: Scorecard, code: str, before: Decimal, points: Decimal) -> Event:
    """Return an event that sets a criterion in the layer that has it, and leaves the stage."""
    if code in card.determined:
        return supposed_decision(card, [Figure(criterion=code, before=before, after=points)])
    if card.stage is CardStage.SUBMITTED:  # only the self-score counts yet
        *_, sent = (e for r in card.past if type(e := r.facts) is SelfScoreSubmitted)
        own = {"points": points}
        lines = (n.model_copy(update=own) if n.criterion == code else n for n in sent.lines)
        return sent.model_copy(update={"lines": tuple(lines)})
    layer: AdjustedLayer = "AGREED" if code in card.settled else "REVIEW"
    return CriterionAdjusted(criterion=code, layer=layer, before=before, after=points)


def supposed_decision(card: Scorecard, lines: Sequence[Figure]) -> CouncilScoreDetermined:
    """Return a decision of the council on some lines, which leaves an open card open."""
    early = not card.is_locked or None
    return CouncilScoreDetermined(lines=tuple(lines), document=SUPPOSED_PAPER, early=early)


def imagined(stream: str, event: Event, position: int) -> AnyRecorded:
    """Return a supposed event as if it were recorded at a position."""
    nobody = Actor(person="gia-dinh", body="gia-dinh", role=Role.COUNCIL)
    return AnyRecorded(
        stream=stream,
        version=0,
        position=position,
        topic=event.topic,
        recorded_at=datetime(2000, 1, 1, tzinfo=UTC),
        on=date(2000, 1, 1),
        by=nobody,
        facts=event,
    )

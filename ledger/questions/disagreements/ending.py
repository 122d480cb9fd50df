"""Works out how a disagreement ended, and the points on the disputed criterion (its «line»).

A disagreement is settled in the cluster, withdrawn, or decided by the council. Reopening it
starts a new «round», which is open again. In a `Dispute`, `past` is its events, `result` the
position of its latest ending, and `figure` the disputed points when it was raised.
"""

from collections.abc import Iterable
from datetime import date
from decimal import Decimal
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    DisagreementEscalated,
    DisagreementReopened,
    DisagreementSentBack,
    DisagreementSettled,
    DisagreementWithdrawn,
    Dispute,
)
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.journal.reckoning import Reckoning
from ledger.projections.criteria import with_group
from ledger.projections.day_order import DayKey, day_keys
from ledger.questions.disagreements.figures_by_date import dispute_by_date, split_at

PROCEDURAL_EVENTS = (
    DisagreementSettled, DisagreementWithdrawn, DisagreementEscalated, DisagreementSentBack,
    CouncilDecisionIssued, DisagreementReopened,
)  # fmt: skip
"""The events by which a disagreement moves on after it was raised."""
ENDINGS = {
    "SETTLED": "Cụm, khối tự thống nhất",
    "WITHDRAWN": "Đơn vị rút ý kiến",
    "ACCEPTED": "Hội đồng chấp nhận",
    "STANDS": "Hội đồng giữ nguyên",
    "OTHERWISE": "Hội đồng quyết định khác",
    "OPEN": "Chưa xong",
}


class DisputeEnding(NamedTuple):
    """How a disagreement ended: a key of `ENDINGS`, the date, and the resulting `points`.

    `points_before` is the criterion's points just before the ending, or now if it is still open.
    """

    code: str
    on: date | None = None
    points: Decimal | None = None
    points_before: Decimal | None = None


def ending_of(reckoning: Reckoning, state: Dispute) -> DisputeEnding:
    """Return the ending of the present round; one that was reopened or sent back is open."""
    state = dispute_by_date(reckoning, state)
    ending = next((r for r in state.past if r.position == state.result and state.is_closed), None)
    unit, criterion = (state.matter.unit, state.matter.criterion) if state.matter else (None, None)
    for effect in state.decision.effects if state.decision else ():
        if ending and state.outcome and (effect.unit, effect.criterion) == (unit, criterion):
            return DisputeEnding(state.outcome, ending.on, effect.after, effect.before)
    points_before = points = None
    if unit and criterion:
        card = reckoning.state(Scorecard, state.code(1), unit)
        earlier, later = split_at(card.past, ending) if ending else (card.past, [])
        if later:
            card = Scorecard.folded(card.stream, earlier)
        card = with_group(reckoning, card, criterion)
        points_before = points = card.figure(criterion, Layer.COUNCIL)
        if ending and criterion in card.groups:  # a decision on its criteria moves a group too
            card_event = next(
                (r for r in later if vars(r.facts).get("dispute") == state.stream), None
            )
            if card_event and state.decision and state.decision.effects:
                points = card.after(card_event).figure(criterion, Layer.COUNCIL)
    if ending is None:
        return DisputeEnding("OPEN", points_before=points_before)
    facts = ending.facts
    # A settlement in words alone may mean points that the card gets only later.
    if isinstance(facts, DisagreementSettled) and (
        facts.points is not None or points_before == state.figure
    ):
        points = facts.points
    code = facts.outcome if isinstance(facts, CouncilDecisionIssued) else state.stage.value
    return DisputeEnding(code, ending.on, points, points_before)


def points_returned(reckoning: Reckoning, on_one_line: Iterable[Dispute]) -> dict[str, Decimal]:
    """Map the stream of each ended disagreement on one criterion to the points that it gained.

    No point is counted twice. Disagreements that were open at the same time share one gain,
    measured from the points when the first was raised. Each is credited with the gain at its own
    ending, less what those that ended earlier were credited with.
    """
    gains: list[_Gain] = []
    states = [dispute_by_date(reckoning, state) for state in on_one_line]
    keys = day_keys(event for state in states for event in state.past)
    for state in states:
        if state.figure is None or (points := ending_of(reckoning, state).points) is None:
            continue
        if state.result:
            raising_key, ending_key = keys[state.positions[0]], keys[state.result]
            gains.append(_Gain(raising_key, ending_key, state.stream, state.figure, points))
    by_stream: dict[str, Decimal] = {}
    counted_gains: list[_Gain] = []
    for gain in sorted(gains, key=attrgetter("ended_order")):
        # Merge with the earlier gains that ended after this disagreement was raised.
        overlaps = []
        while counted_gains and counted_gains[-1].ended_order > gain.raised_order:
            overlaps.append(counted_gains.pop())
        first = min([gain, *overlaps])
        by_stream[gain.stream] = (
            gain.after - first.before - sum(g.after - g.before for g in overlaps)
        )
        counted_gains.append(gain._replace(raised_order=first.raised_order, before=first.before))
    return by_stream


class _Gain(NamedTuple):
    """A line's points when a disagreement was raised, and when it or a later one ended."""

    raised_order: DayKey
    ended_order: DayKey
    stream: str
    before: Decimal
    after: Decimal

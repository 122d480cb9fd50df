"""A disagreement's points at its own days, by everything known now (ADR 66).

Its events store the points that were known when they were typed. For example, a unit disputes 447
points on 22 November, and a cut to 440 of 10 November is typed afterwards. The event keeps 447,
`dispute_by_date` gives 440, and `restated_steps` shows both with the cut.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import groupby
from operator import attrgetter

from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementSettled,
    Dispute,
    Effect,
)
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.values import Points
from ledger.projections.criteria import with_group
from ledger.projections.day_order import day_keys
from ledger.projections.versions import carried_from, first_position
from ledger.questions.answer import EventTold, event_view


def split_at(
    events: Sequence[AnyRecorded], step: AnyRecorded
) -> tuple[list[AnyRecorded], list[AnyRecorded]]:
    """Return the `events` that happened before `step`, and those after it, both as stored.

    The events of one command keep their order, even if those on a scorecard were inserted.
    """
    others = [event for event in events if event.position != step.position]
    keys = day_keys([*others, step])
    before, after = list[AnyRecorded](), list[AnyRecorded]()
    for event in others:
        is_earlier = keys[event.position] < keys[step.position]
        is_added = event.corrects and not event.corrects.replaced
        if is_same_command(event, step) and not is_added:
            is_earlier = first_position(event) < first_position(step)
        (before if is_earlier else after).append(event)
    return before, after


def is_same_command(event: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether one command first recorded both events; False for those before format 5."""
    command, other_command = ((r.corrects or r).act_from for r in (event, other))
    return command is not None and command == other_command


def _as_heard(history: Sequence[AnyRecorded], step: AnyRecorded) -> Sequence[AnyRecorded]:
    """Return the valid events, and those that `step` knew and that were only voided afterwards.

    A head that takes a disputed cut back changes the points, but not what was disputed.
    """
    typed_at = first_position(step)
    voidings = (r for r in history if type(r.facts) is EnteredInError and not r.corrects)
    ignored_positions = {r.position for r in voidings if r.facts.position < typed_at < r.position}
    return standing(
        [r for r in history if r.position not in ignored_positions]
        if ignored_positions
        else history
    )


def _card_heard(reckoning: Reckoning, unit: str, step: AnyRecorded, code: str) -> Scorecard:
    """Return the scorecard that a step of a disagreement was about."""
    stream = Scorecard.stream_id(Dispute.part(step.stream, "season"), unit)
    [history] = reckoning.histories([stream]).values()
    before, _ = split_at(_as_heard(history, step), step)
    return with_group(reckoning, Scorecard.folded(stream, before), code)


def dispute_by_date(reckoning: Reckoning, state: Dispute) -> Dispute:
    """Return a disagreement with the points and the outcome that hold by date.

    Its `past` keeps the events as they are stored. Those also count if the scorecard has no
    self-score by then.
    """
    matter = state.matter
    if matter and matter.unit and (code := matter.criterion):
        card = _card_heard(reckoning, matter.unit, state.past[0], code)
        if card.leaves:
            state = _with_figure(state, card, code)
    if not (state.decision and state.decision.effects):
        return state
    step = next(event for event in state.past if event.position == state.result)
    effects = tuple(_effect_by_date(reckoning, step, effect) for effect in step.facts.effects)
    if effects == step.facts.effects:
        return state
    # Only whether the points change at all can turn a decision into another outcome.
    outcome, implied_outcome = step.facts.outcome, state.outcome_of(effects)
    if outcome == "STANDS" or (implied_outcome == "STANDS" and step.facts.matter.kind == "SCORE"):
        outcome = implied_outcome
    decision = step.facts.model_copy(update={"effects": effects, "outcome": outcome})
    return state.but(decision=decision, outcome=outcome)


def _with_figure(state: Dispute, card: Scorecard, code: str) -> Dispute:
    """Return a disagreement with the disputed points of `card`."""
    if not card.has_criterion_or_group(code):
        return state.but(figure=None)
    claimed_points = state.claimed
    # The command reads a claim on a penalty as a deduction, but only if it finds the scorecard.
    if state.figure is None and claimed_points and card.leaf_or_group(code).type == "penalty":
        claimed_points = -abs(claimed_points)
    return state.but(figure=card.figure(code, Layer.COUNCIL), claimed=claimed_points)


def _effect_by_date(reckoning: Reckoning, decision: AnyRecorded, effect: Effect) -> Effect:
    """Return a decided change with the points that it replaced by date."""
    code = effect.criterion
    card = _card_heard(reckoning, effect.unit, decision, code)
    points = card.figure(code, Layer.COUNCIL)
    if effect.before is None or points in {None, effect.before}:
        return effect
    # `before` may be the cluster's points instead of the council's, without any late entry.
    [history] = reckoning.histories([card.stream]).values()
    typed_at = first_position(decision)
    known_events = Scorecard.folded(card.stream, [r for r in history if r.position < typed_at])
    is_unchanged = with_group(reckoning, known_events, code).figure(code, Layer.COUNCIL) == points
    return effect if is_unchanged else effect.model_copy(update={"before": points})


@dataclass(frozen=True, kw_only=True)
class RestatedStep:
    """A step of a disagreement at which the points by date are not those first recorded.

    `recorded` and `points` are the disputed points as first recorded and by date. The totals are
    given for the report to the council, whose hearing file seals the whole scorecard. `entries`
    were typed after the step, and made the difference.
    """

    step: EventTold
    recorded: Points | None = None
    points: Points | None = None
    recorded_total: Points | None = None
    total: Points | None = None
    entries: tuple[EventTold, ...] = ()

    @property
    def differences(self) -> Iterator[str]:
        """Yield the figures as first recorded and by date, in words."""
        when = _STEP_NAMES[self.step.topic]
        if self.recorded != self.points:
            yield phrase(
                "{when}, sổ ghi {recorded} điểm; tính theo ngày văn bản là {points} điểm",
                when=when, recorded=self.recorded, points=self.points,
            )  # fmt: skip
        if self.recorded_total != self.total:
            yield phrase(
                "{when}, sổ ghi tổng {recorded} điểm; tính theo ngày văn bản là {points} điểm",
                when=when, recorded=self.recorded_total, points=self.total,
            )  # fmt: skip

    @property
    def sentences(self) -> Iterator[str]:
        """Yield the `differences`, and then each late entry."""
        yield from self.differences
        for entry in self.entries:
            yield phrase(
                "Sự kiện số {event}, đề ngày {day}, được ghi sau, lúc {moment}",
                moment=entry.recorded_at, event=entry.position, day=entry.on,
            )  # fmt: skip


_STEP_NAMES = {
    DisagreementRaised.topic: phrase("Khi nêu ý kiến"),
    DisagreementEscalated.topic: phrase("Khi chốt hồ sơ"),
    DisagreementSettled.topic: phrase("Khi thống nhất"),
    CouncilDecisionIssued.topic: phrase("Khi Hội đồng quyết định"),
}
_Figures = tuple[Decimal | None, Decimal | None]
"""The disputed points, and the scorecard's total."""


def restated_steps(reckoning: Reckoning, state: Dispute) -> tuple[RestatedStep, ...]:
    """Return the steps of a disagreement whose points a later entry has changed."""
    if not (matter := state.matter):
        return ()
    stream = Scorecard.stream_id(state.code(1), matter.unit or matter.raised_by)
    [history] = reckoning.histories([stream]).values()
    steps = (
        _restate_step(reckoning, step, stream, history, matter.criterion if matter.unit else None)
        for step in state.past
        if step.topic in _STEP_NAMES
    )
    return tuple(filter(None, steps))


def _restate_step(
    reckoning: Reckoning,
    step: AnyRecorded,
    stream: str,
    history: Sequence[AnyRecorded],
    code: str | None,
) -> RestatedStep | None:
    """Compare the figures at `step` as known when it was typed, and after each later command."""
    is_sealed = type(step.facts) is DisagreementEscalated

    def figures(events: Sequence[AnyRecorded]) -> _Figures:
        card = with_group(reckoning, Scorecard.folded(stream, events), code)
        total = card.total_and_missing(Layer.COUNCIL)[0] if is_sealed and card.leaves else None
        return card.figure(code, Layer.COUNCIL) if code else None, total

    def by_date(events: Sequence[AnyRecorded]) -> _Figures:
        return figures(split_at(_as_heard(events, step), step)[0])

    known_events = [event for event in history if event.position < first_position(step)]
    recorded = latest = by_date(known_events)
    if is_sealed:  # the file holds the scorecard as it was typed, whatever the days
        recorded = figures(known_events)
    elif type(step.facts) is DisagreementRaised:
        recorded = step.facts.figure, None
    if recorded == (present := by_date(history)):
        return None
    entries = []
    for _, group in groupby(history[len(known_events) :], attrgetter("act")):
        known_events += group
        previous, latest = latest, by_date(known_events)
        if latest != previous:
            entries.append(event_view(_entry_of(reckoning.with_its_act(known_events[-1]), stream)))
    return RestatedStep(
        step=event_view(step), recorded=recorded[0], points=present[0],
        recorded_total=recorded[1], total=present[1], entries=(*entries,),
    )  # fmt: skip


def _entry_of(command: Iterable[AnyRecorded], stream: str) -> AnyRecorded:
    """Return the event that a person entered: a fact, else a voiding; in `stream` if possible."""

    def rank(event: AnyRecorded) -> tuple[bool, ...]:
        is_voiding = type(event.facts) is EnteredInError
        is_replay = bool(carried_from(event)) or event.makes_room
        return is_replay, is_voiding, event.facts.nature == "DERIVED", event.stream != stream

    return min(command, key=rank)

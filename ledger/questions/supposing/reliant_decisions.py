"""Find the decisions that relied on a figure which a what-if scenario changes.

The scenario leaves out some events; `omissions` are their positions. Each scorecard, rating and
party organisation is folded twice: with all events, and without those. A later decision relied on
them if its points, total, rating level or covered units differ between the two. A layer is a stage
of scoring, and `standing` returns a history's valid events.
"""

from bisect import bisect_left
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.dispute import DisagreementRaised
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded, PartyRatingRevised
from ledger.aggregates.scorecard import Layer, ResultNotified, Scorecard
from ledger.aggregates.scorecard.movements import line_movements
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.versions import as_corrected
from ledger.questions.supposing.consequences import ExclusionCause
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.rulebook.unitemised import Groups

History = Sequence[AnyRecorded]


class _CardTimeline(NamedTuple):
    """A scorecard's successive states, for looking up its points just before any event.

    `order` has the sort keys of its valid events. `states[i]` is the state before the i-th.
    """

    order: Sequence[tuple[int, int]]
    states: Sequence[Scorecard]

    def figure(
        self, criterion: str, layer: Layer, before: AnyRecorded, groups: Groups
    ) -> Decimal | None:
        """Return the points of a line, or of one of `groups`, before an event."""
        card = self._before(before)
        if criterion in groups:
            card = card.with_group(criterion, groups[criterion])
        return card.figure(criterion, layer)

    def total(self, layer: Layer, before: AnyRecorded) -> Decimal | None:
        """Return a layer's total before an event."""
        return self._before(before).total_and_missing(layer)[0]

    def layer(self, before: AnyRecorded) -> Layer:
        """Return the layer whose points a notice would report just before an event."""
        return self._before(before).notified_layer

    def _before(self, event: AnyRecorded) -> Scorecard:
        return self.states[bisect_left(self.order, event.order)]


def decisions_on_changed_figures(
    histories: Mapping[str, History],
    omissions: Collection[int],
    later_events: Iterable[AnyRecorded],
) -> dict[int, ExclusionCause]:
    """Return the remaining events that relied on a figure which the scenario changes.

    `histories` are of the streams from which something is left out; `later_events` are searched for
    disagreements and ratings, and are in the journal's order.
    """
    causes: dict[int, ExclusionCause] = {}
    cards: dict[str, tuple[_CardTimeline, _CardTimeline]] = {}
    for stream, history in histories.items():
        if Scorecard.owns(stream):
            cards[stream] = (
                _card_timeline(stream, history, ()),
                _card_timeline(stream, history, omissions),
            )
            for recorded in standing(history, omissions):
                lines = _lines(recorded)
                omitted_events = _omitted_before(history, omissions, recorded)
                causes |= _cause_if_points_differ(recorded, *cards[stream], lines, omitted_events)
                causes |= _cause_if_total_differs(
                    recorded, *cards[stream], omitted_events, omissions
                )
        elif PartyRating.owns(stream):
            causes |= _ratings(stream, history, omissions)
    for recorded in standing(list(later_events), omissions):
        facts, season = recorded.facts, recorded.stream.split("/")[1]
        if isinstance(facts, PartyRatingRecorded | PartyRatingRevised):
            organisation = PartyOrganisation.stream_id(recorded.stream.split("/")[2])
            its_history = histories.get(organisation, ())
            causes = {**_lost_coverage(recorded, organisation, its_history, omissions), **causes}
        if not isinstance(facts, DisagreementRaised) or facts.figure is None:
            continue
        card_stream = Scorecard.stream_id(season, facts.matter.unit)
        criterion = facts.matter.criterion
        if card_stream in cards and criterion:
            omitted_events = _omitted_before(histories[card_stream], omissions, recorded)
            causes |= _cause_if_points_differ(
                recorded, *cards[card_stream], [(criterion, Layer.COUNCIL)], omitted_events
            )
    return causes


def _card_timeline(stream: str, history: History, omissions: Collection[int]) -> _CardTimeline:
    states = [Scorecard(stream=stream)]
    valid_events = standing(history, omissions)
    for recorded in valid_events:
        states.append(states[-1].after(recorded))
    return _CardTimeline([r.order for r in valid_events], states)


def _lines(recorded: AnyRecorded) -> Iterator[tuple[str, Layer]]:
    """Yield the lines whose points a decision was based on, each with its layer."""
    if layer := recorded.facts.goes_by_lines:
        yield from ((move.criterion, Layer(layer)) for move in line_movements(recorded.facts))


def _cause_if_points_differ(
    recorded: AnyRecorded,
    actual: _CardTimeline,
    what_if: _CardTimeline,
    lines: Iterable[tuple[str, Layer]],
    omitted_events: History,
) -> dict[int, ExclusionCause]:
    """Map a decision's position to a cause, if its criteria's points differ in the scenario.

    The cause names the last omitted event that changed the first such criterion. `omitted_events`
    are those before the decision.
    """
    position = recorded.position
    reasons, because_of, groups = [], None, actual.states[-1].groups
    for criterion, layer in lines if omitted_events else ():
        before, instead = (
            path.figure(criterion, layer, recorded, groups) for path in (actual, what_if)
        )
        if before != instead:
            criteria = {criterion, *groups.get(criterion, ())}
            changes = [event for event in omitted_events if criteria & _criteria_set_by(event)]
            because_of = because_of or (changes or omitted_events)[-1].position
            reasons.append(
                phrase(
                    "dựa trên điểm tiêu chí {criterion} là {before}, theo giả định thì là "
                    "{instead}",
                    criterion=criterion,
                    before=before,
                    instead=instead,
                )
            )
    return {position: ExclusionCause(because_of, join_messages("; ", reasons))} if reasons else {}


def _cause_if_total_differs(
    recorded: AnyRecorded,
    actual: _CardTimeline,
    what_if: _CardTimeline,
    omitted_events: History,
    omissions: Collection[int],
) -> dict[int, ExclusionCause]:
    """Map an event's position to a cause, if the total it relied on differs in the scenario.

    A notice is skipped if the very event that it reported is omitted, since that is shown
    anyway.
    """
    position, facts = recorded.position, recorded.facts
    layer = Layer(facts.goes_by_total) if facts.goes_by_total else None
    if isinstance(facts, ResultNotified) and facts.told not in omissions:
        layer = actual.layer(recorded)
    if layer is None or not omitted_events:
        return {}
    before, instead = (path.total(layer, recorded) for path in (actual, what_if))
    if before == instead:
        return {}
    changes = [r for r in omitted_events if _criteria_set_by(r)] or omitted_events
    reason = phrase(
        "dựa trên tổng điểm {before}, theo giả định thì là {instead}",
        before=before,
        instead=instead,
    )
    return {position: ExclusionCause(changes[-1].position, reason)}


def _lost_coverage(
    recorded: AnyRecorded, organisation: str, history: History, omissions: Collection[int]
) -> dict[int, ExclusionCause]:
    """Map a rating's position to a cause, if the scenario takes a rated unit out of its scope."""
    facts = recorded.facts
    earlier = [event for event in as_corrected(history) if event.order < recorded.order]
    actual, what_if = (
        PartyOrganisation.folded(organisation, earlier, without).units(facts.as_of)
        for without in ((), omissions)
    )
    lost_units = [u for u in facts.covers if u in actual and u not in what_if]
    if not lost_units:
        return {}
    omitted_events = [
        event
        for event in _omitted_before(history, omissions, recorded)
        if {*lost_units} & {*event.facts.concerns()}
    ]
    reason = phrase(
        "áp dụng cho {units}, theo giả định thì tổ chức đảng không bao gồm trong ngày {day}",
        units=lost_units,
        day=facts.as_of,
    )
    because_of = omitted_events[-1].position if omitted_events else None
    return {recorded.position: ExclusionCause(because_of, reason)}


def _ratings(
    stream: str, history: History, omissions: Collection[int]
) -> dict[int, ExclusionCause]:
    """Return the ratings whose previous level differs in the scenario."""
    causes: dict[int, ExclusionCause] = {}
    for recorded in standing(history, omissions):
        if not isinstance(recorded.facts, PartyRatingRecorded | PartyRatingRevised):
            continue
        earlier = [r for r in as_corrected(history) if r.order < recorded.order]
        actual, what_if = (_level(stream, earlier, without) for without in ((), omissions))
        if actual != what_if:
            reason = phrase(
                "thay xếp loại «{was}», theo giả định thì là «{would}»", was=actual, would=what_if
            )
            because_of = _omitted_before(history, omissions, recorded)[-1].position
            causes[recorded.position] = ExclusionCause(because_of, reason)
    return causes


def _level(stream: str, history: History, omissions: Collection[int]) -> str:
    rating = PartyRating.folded(stream, history, omissions).rating
    return phrase(PARTY_LEVELS[rating.level]) if rating else both("chưa có", "none")


def _omitted_before(
    history: History, omissions: Collection[int], before: AnyRecorded
) -> list[AnyRecorded]:
    """Return the events left out before another, in order."""
    return [r for r in history if r.position in omissions and r.order < before.order]


def _criteria_set_by(recorded: AnyRecorded) -> set[str]:
    """Return the criteria whose points an event set."""
    return {move.criterion for move in line_movements(recorded.facts)}

"""Recompute (tính lại) other units' points when one unit's result on a criterion changes.

Some criteria are scored against the best result in the cluster. A self-score, a correction,
a returned scorecard, an error declaration or a unit's departure can change that result. The
affected "lines" (one criterion on one scorecard) are then recomputed in the same transaction,
each naming its cause; on a locked scorecard they are only flagged. Units are compared within
one criteria set if they belong to its cluster on the season's last day, or on the cluster's
last day if that is earlier. A `criteria` argument is the stream id of such a set. An `Act` is a
pending decision on one stream, and `desk` is the command's context.

Only the cause of a recomputation can be voided. The lines are then computed again and dated
like the voided event, or like their own last change if that is later. So queries about past
days do not show what the voided event caused.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any, NamedTuple

from ledger.acts.context import ActContext
from ledger.acts.dry_runs import would_record
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import (
    LOCKED_STAGES,
    RecomputationFlagged,
    RecomputedFigure,
    Scorecard,
    ScoresAgreed,
)
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.season import Season
from ledger.journal.journal import Act
from ledger.kernel.events import AnyRecorded, Chronicle, EnteredInError, Event, Histories
from ledger.rulebook.formulas import Achieved
from ledger.rulebook.leaf import Others

Decision = Callable[[int], Event]
"""Builds an event from the position of its command's first event, which is not yet known."""

_POINT_NEUTRAL_TOPICS = (
    "scorecard.explanation-", "scorecard.result-notified", "scorecard.changes-confirmed",
    "cluster.renamed", "cluster.leadership-", "cluster.delegation-",
)  # fmt: skip


@dataclass(slots=True)
class RecomputationPlan:
    """The acts that recompute or flag lines, the cards concerned, and the versions relied on."""

    acts: list[Act[Any]] = field(default_factory=list)
    cards: list[tuple[str, str]] = field(default_factory=list)
    relies_on: dict[str, int] = field(default_factory=dict)


class ComparisonGroup(NamedTuple):
    """The cards under one criteria set, and the units that are compared in it."""

    cards: dict[str, Scorecard]
    units: frozenset[str]

    def achievements(self) -> dict[str, dict[str, Achieved]]:
        """Return what the compared units achieved, by criterion and unit."""
        by_criterion: dict[str, dict[str, Achieved]] = {}
        for unit, card in self.cards.items():
            if unit in self.units:
                for criterion, achievement in card.achievements().items():
                    by_criterion.setdefault(criterion, {})[unit] = achievement
        return by_criterion

    def outdated_lines(self) -> Iterator[tuple[Scorecard, RecomputedFigure]]:
        """Yield each outdated line, with its scorecard as the earlier yields leave it."""
        achievements = self.achievements()
        for unit in sorted(self.units & self.cards.keys()):
            card = self.cards[unit]
            for new_figure in card.outdated_figures(_without(achievements, unit)):
                yield card, new_figure
                card = card.with_recomputed(new_figure)

    def results_of_others(self, unit: str) -> dict[str, Others]:
        """Return what the compared units except one achieved, by criterion."""
        return _without(self.achievements(), unit)


def load_others_results(
    desk: ActContext, season: str, unit: str, criteria: str
) -> tuple[dict[str, Others], dict[str, int]]:
    """Return what the other units achieved, by criterion, and the versions relied on."""
    histories, versions = _read_histories(desk, season, criteria)
    comparison = _comparison_from(criteria, histories, _season(desk, season))
    return comparison.results_of_others(unit), versions


def comparison_after(
    desk: ActContext, season: str, criteria: str, acts: Sequence[Act[Any]]
) -> ComparisonGroup:
    """Return a criteria set's cards and compared units as the pending `acts` leave them."""
    histories, _ = _read_histories(desk, season, criteria)
    return _comparison_from(
        criteria, with_events(histories, preview_events(desk, acts)), _season(desk, season)
    )


def others_results_if_measured(
    desk: ActContext, season: str, unit: str, measurement: str | None
) -> tuple[Mapping[str, Others], Mapping[str, int]]:
    """Call `load_others_results` if there is a measurement and the card compares units."""
    if measurement is None:
        return {}, {}
    card = desk.ledger.state(Scorecard, season, unit)
    if not card.has_relative_criteria:
        return {}, {}
    return load_others_results(desk, season, unit, card.criteria)


def plan_recomputation(
    desk: ActContext, acts: Sequence[Act[Any]], cards: Histories, criteria: Collection[str]
) -> RecomputationPlan:
    """Return the recomputations of scorecards that some pending acts cause.

    `cards` are the histories of the acts' own cards. `criteria` are criteria sets, in addition to
    those of these cards, that are known to compare units.
    """
    criteria_sets = dict.fromkeys([*criteria, *_comparing_sets(cards)])
    if not criteria_sets and not _voids_scorecard_events(acts, cards):
        return RecomputationPlan()
    new_events = preview_events(desk, acts)
    if not any(map(may_change_points, new_events)):
        return RecomputationPlan()
    criteria_sets |= dict.fromkeys(_comparing_sets(with_events(cards, new_events)))
    plan = RecomputationPlan(relies_on=stream_versions(cards))
    for criteria_set in criteria_sets:
        _plan_criteria_set(desk, criteria_set, new_events, plan)
    return plan


def _voids_scorecard_events(acts: Sequence[Act[Any]], cards: Histories) -> bool:
    """Return whether an act voids a card's events, which may put it back under a comparing set."""
    return any(act.kind is Chronicle and act.stream in cards for act in acts)


def may_change_points(recorded: AnyRecorded) -> bool:
    """Return whether an event can change points or a verdict; if not, no other cards are read."""
    return not recorded.topic.startswith(_POINT_NEUTRAL_TOPICS)


def comparing_sets_of_clusters(desk: ActContext, clusters: Collection[str]) -> list[str]:
    """Return these clusters' criteria sets that compare units, except in closed seasons."""
    journal = desk.ledger.journal
    all_sets = journal.streams(CriteriaSet.stream_prefix()) if clusters else ()
    streams = [stream for stream in all_sets if CriteriaSet.part(stream, "cluster") in clusters]
    comparing = [s.stream for s in desk.states(CriteriaSet, streams) if s.compares_units]
    return [s for s in comparing if not _season(desk, CriteriaSet.part(s, "season")).closed]


def _plan_criteria_set(
    desk: ActContext, criteria: str, new_events: Sequence[AnyRecorded], plan: RecomputationPlan
) -> None:
    """Add to `plan` one act for each card of a criteria set that `new_events` make outdated."""
    season = CriteriaSet.part(criteria, "season")
    histories, versions = _read_histories(desk, season, criteria, new_events)
    plan.relies_on.update(versions)
    season_state = _stored_or_pending_season(desk, season, new_events)
    old_results = _comparison_from(criteria, histories, season_state).achievements()
    new_comparison = _comparison_from(criteria, with_events(histories, new_events), season_state)
    new_results = new_comparison.achievements()
    decisions_by_unit: dict[str, list[Decision]] = {}
    latest_day_by_unit: dict[str, date] = {}
    for card, new_figure in new_comparison.outdated_lines():
        unit = card.unit
        criterion = new_figure.criterion
        changed_units = _changed_units(
            old_results.get(criterion, {}), new_results.get(criterion, {})
        )
        cause_index, causing_unit = _find_cause(new_events, changed_units, unit)
        decision = recomputation_decision(card, new_figure, cause_index, causing_unit)
        decisions_by_unit.setdefault(unit, []).append(decision)
        if day := _recomputation_day(desk, new_events[cause_index], card, criterion):
            latest_day_by_unit[unit] = max(day, latest_day_by_unit.get(unit, day))
    for unit, decisions in decisions_by_unit.items():
        stream = Scorecard.stream_id(season, unit)
        plan.acts.append(
            Act(Scorecard, stream, _as_decision(decisions), on=latest_day_by_unit.get(unit))
        )
        plan.cards.append((season, unit))


def _stored_or_pending_season(
    desk: ActContext, season: str, new_events: Sequence[AnyRecorded]
) -> Season:
    """Return a season; if it is not opened yet, as the pending `new_events` would open it."""
    stored_season = _season(desk, season)
    if stored_season.ends_on:
        return stored_season
    opening_events = [event for event in new_events if event.stream == stored_season.stream]
    return Season.folded(stored_season.stream, opening_events) if opening_events else stored_season


def _changed_units(before: Mapping[str, Achieved], after: Mapping[str, Achieved]) -> set[str]:
    return {unit for unit in {*before, *after} if before.get(unit) != after.get(unit)}


def _recomputation_day(
    desk: ActContext, cause: AnyRecorded, card: Scorecard, criterion: str
) -> date | None:
    """Return the effective date of a recomputation, or None to use the command's date."""
    if cause.corrects:  # part of a correction that replaces an event
        return None
    if type(cause.facts) is EnteredInError:
        return _day_after_voiding(desk, cause, card, criterion)
    # A change of the cluster's members may take effect before the command's date.
    is_earlier_cluster_change = Cluster.owns(cause.stream) and cause.on < desk.mandate.on
    return cause.on if is_earlier_cluster_change else None


def _day_after_voiding(
    desk: ActContext, declaration: AnyRecorded, card: Scorecard, criterion: str
) -> date:
    """Return the effective date of a recomputation that an error declaration causes.

    A voided event never counted, so the recomputation is dated like that event. But it cannot
    precede the criterion's own last change, nor the agreement that locked the scorecard.
    """
    voided_event = declaration
    while type(voided_event.facts) is EnteredInError:  # a declaration can void another
        voided_event = desk.ledger.journal.at(voided_event.facts.position)

    def must_come_first(facts: Event) -> bool:
        lines = (facts,) if isinstance(facts, RecomputationFlagged) else line_movements(facts)
        return isinstance(facts, ScoresAgreed) or any(line.criterion == criterion for line in lines)

    return max([voided_event.on, *(r.on for r in card.past if must_come_first(r.facts))])


def outdated_lines_of_set(
    desk: ActContext, criteria: str
) -> Iterator[tuple[Scorecard, RecomputedFigure]]:
    """Yield each outdated line of a criteria set, with its card before the recomputation."""
    season = CriteriaSet.part(criteria, "season")
    histories, _ = _read_histories(desk, season, criteria)
    return _comparison_from(criteria, histories, _season(desk, season)).outdated_lines()


def recomputation_decision(
    card: Scorecard, due: RecomputedFigure, nth: int, moved_by: str | None
) -> Decision:
    """Return a function that builds the recomputation event, or a flag if the card is locked.

    It takes the position of the command's first event; the `nth` event after that is the cause.
    `due` is the line's new figure, and `moved_by` the other unit whose result changed it, if any.
    """
    make_event = card.flag_recomputation if card.stage in LOCKED_STAGES else card.recompute
    return lambda first: make_event(due, because_of=first + nth, moved_by=moved_by)


def _as_decision(decisions: Sequence[Decision]) -> Callable[[Scorecard], Sequence[Decision]]:
    return lambda _: decisions


def _find_cause(
    new_events: Sequence[AnyRecorded], changed_units: set[str], unit: str
) -> tuple[int, str | None]:
    """Return the index of the event that made a line of `unit` outdated, and the other unit in it.

    That is the first event about another unit whose result changed. If there is none, the command's
    first event counts as the cause.
    """
    for index, recorded in enumerate(new_events):
        for other_unit in _units_concerned(recorded):
            if other_unit in changed_units and other_unit != unit:
                return index, other_unit
    first_unit = next(iter(_units_concerned(new_events[0])), None)
    return 0, (None if first_unit == unit else first_unit)


def _units_concerned(recorded: AnyRecorded) -> tuple[str, ...]:
    stream_kind, _, _ = recorded.stream.partition("/")
    if stream_kind == "unit":  # a merger changes lines only by the departures that follow from it
        return ()
    if stream_kind == "scorecard":
        return (Scorecard.part(recorded.stream, "unit"),)
    facts: Event = recorded.facts
    return facts.concerns()


def _read_histories(
    desk: ActContext, season: str, criteria: str, new_events: Sequence[AnyRecorded] = ()
) -> tuple[dict[str, Any], dict[str, int]]:
    """Return the histories of a set's cluster and its units' cards, with their versions.

    This includes units that only join the cluster through the pending `new_events`.
    """
    cluster_stream = Cluster.stream_id(CriteriaSet.part(criteria, "cluster"))
    before = desk.ledger.journal.histories([cluster_stream])
    after = with_events(before, new_events)
    old_cluster = Cluster.folded(cluster_stream, before[cluster_stream])
    new_cluster = Cluster.folded(cluster_stream, after[cluster_stream])
    memberships = (*old_cluster.members, *new_cluster.members)
    units = dict.fromkeys(membership.what for membership in memberships)
    histories = desk.ledger.journal.histories(
        [cluster_stream, *(Scorecard.stream_id(season, unit) for unit in units)]
    )
    return dict(histories), stream_versions(histories)


def _comparison_from(criteria: str, histories: Histories, season: Season) -> ComparisonGroup:
    """Fold the histories that `_read_histories` returns: one cluster, and otherwise scorecards."""
    cluster_stream = Cluster.stream_id(CriteriaSet.part(criteria, "cluster"))
    cluster = Cluster.folded(cluster_stream, histories[cluster_stream])
    cards = [
        Scorecard.folded(stream, history)
        for stream, history in histories.items()
        if stream != cluster_stream and history
    ]
    return comparison_of(criteria, cards, cluster, season.ends_on)


def comparison_of(
    criteria: str, cards: Iterable[Scorecard], cluster: Cluster, last: date | None
) -> ComparisonGroup:
    """Return the cards under a criteria set and the compared units: members on the last day.

    That is the season's `last` day, or the cluster's if it ended before. If neither is known, every
    unit that was ever a member is compared.
    """
    last_day = min((day for day in (last, cluster.to_day) if day is not None), default=None)
    members = frozenset(
        membership.what
        for membership in cluster.members
        if last_day is None or membership.covers(last_day)
    )
    cards_by_unit = {card.unit: card for card in cards if card.criteria == criteria}
    return ComparisonGroup(cards_by_unit, members)


def _without(achievements: Mapping[str, Mapping[str, Achieved]], unit: str) -> dict[str, Others]:
    """Return, by criterion, the results of all units except `unit`."""
    return {
        criterion: tuple(achievement for other, achievement in by_unit.items() if other != unit)
        for criterion, by_unit in achievements.items()
    }


def _comparing_sets(histories: Histories) -> list[str]:
    """Return the criteria sets of those scorecards that have criteria which compare units."""
    cards = (Scorecard.folded(stream, history) for stream, history in histories.items())
    return [card.criteria for card in cards if card.has_relative_criteria]


def with_events(
    histories: Histories, new_events: Sequence[AnyRecorded]
) -> dict[str, Sequence[AnyRecorded]]:
    """Return the histories with the pending `new_events` appended to their streams."""
    after = {stream: tuple(history) for stream, history in histories.items()}
    for recorded in new_events:
        if recorded.stream in after:
            after[recorded.stream] = (*after[recorded.stream], recorded)
    return dict(after)


def _season(desk: ActContext, season: str) -> Season:
    command_season = desk.scope.season_state
    if command_season is not None and Season.part(command_season.stream, "season") == season:
        return command_season
    return desk.ledger.state(Season, season)


def stream_versions(histories: Histories) -> dict[str, int]:
    """Return the version of each stream, for an optimistic concurrency check."""
    return {stream: len(history) for stream, history in histories.items()}


def preview_events(desk: ActContext, acts: Sequence[Act[Any]]) -> list[AnyRecorded]:
    """Return the events that the acts would record, with the positions that they would get."""
    return would_record(desk.ledger.journal, acts, desk.mandate)

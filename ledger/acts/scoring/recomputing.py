"""Recompute (tính lại) other units' points when one unit's result on a criterion changes.

Some criteria are scored against the best result in the cluster. A self-score, a correction,
a returned scorecard, an error declaration or a unit's departure can change that result. The
affected "lines" (one criterion on one scorecard) are then recomputed in the same transaction,
each naming its cause; on a locked scorecard they are only flagged. Units are compared within
one criteria set if they belong to its cluster on the season's last day, or on the cluster's
last day if that is earlier.

Only the cause of a recomputation can be voided. The lines are then computed again and dated
like the voided event, or like their own last change if that is later. So queries about past
days do not show what the voided event caused.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any, NamedTuple

from ledger.acts.context import ActContext
from ledger.acts.judging import would_record
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import (
    LOCKED,
    RecomputationFlagged,
    RecomputedFigure,
    Scorecard,
    ScoresAgreed,
)
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.season import Season
from ledger.journal.journal import Act
from ledger.kernel.events import AnyRecorded, Chronicle, EnteredInError, Event, Histories
from ledger.rulebook.formulas import Achieved
from ledger.rulebook.leaf import Others

Decision = Callable[[int], Event]

_MOVING_NOTHING = (
    "scorecard.explanation-", "scorecard.result-notified", "scorecard.changes-confirmed",
    "cluster.renamed", "cluster.leadership-", "cluster.delegation-",
)  # fmt: skip


@dataclass(slots=True)
class Recomputed:
    """The acts that recompute or flag lines, the cards concerned, and the versions relied on."""

    acts: list[Act[Any]] = field(default_factory=list)
    cards: list[tuple[str, str]] = field(default_factory=list)
    reliance: dict[str, int] = field(default_factory=dict)


class Compared(NamedTuple):
    """The cards under one criteria set, and the units that are compared in it."""

    cards: dict[str, Scorecard]
    units: frozenset[str]

    def achievements(self) -> dict[str, dict[str, Achieved]]:
        """Return what the compared units achieved, by criterion and unit."""
        by_criterion: dict[str, dict[str, Achieved]] = {}
        for unit, card in self.cards.items():
            if unit in self.units:
                for criterion, standing in card.achievements().items():
                    by_criterion.setdefault(criterion, {})[unit] = standing
        return by_criterion

    def due(self) -> Iterator[tuple[Scorecard, RecomputedFigure]]:
        """Yield each outdated line, with its scorecard as the earlier yields leave it."""
        achievements = self.achievements()
        for unit in sorted(self.units & self.cards.keys()):
            card = self.cards[unit]
            for due in card.outdated_figures(_without(achievements, unit)):
                yield card, due
                card = card.with_recomputed(due)

    def others_of(self, unit: str) -> dict[str, Others]:
        """Return what the compared units except one achieved, by criterion."""
        return _without(self.achievements(), unit)


def others_of(
    desk: ActContext, season: str, unit: str, criteria: str
) -> tuple[dict[str, Others], dict[str, int]]:
    """Return what the other units achieved, by criterion, and the versions relied on."""
    histories, reliance = _read_histories(desk, season, criteria)
    of_set = _comparison_from(criteria, histories, _season(desk, season))
    return of_set.others_of(unit), reliance


def others_together(
    desk: ActContext, season: str, criteria: str, acts: Sequence[Act[Any]]
) -> Compared:
    """Return what all units achieved, once several acts on their cards are recorded."""
    histories, _ = _read_histories(desk, season, criteria)
    return _comparison_from(
        criteria, with_events(histories, preview_events(desk, acts)), _season(desk, season)
    )


def others_measured(
    desk: ActContext, season: str, unit: str, measurement: str | None
) -> tuple[Mapping[str, Others], Mapping[str, int]]:
    """Return what the other units achieved, if a measured value could be scored against it."""
    if measurement is None:
        return {}, {}
    card = desk.ledger.state(Scorecard, season, unit)
    if not card.compares:
        return {}, {}
    return others_of(desk, season, unit, card.criteria)


def lines_after(
    desk: ActContext, acts: Sequence[Act[Any]], cards: Histories, criteria: Collection[str]
) -> Recomputed:
    """Return the recomputations of scorecards that some pending acts cause.

    `cards` are the histories of the acts' own cards. `criteria` are criteria sets, in addition to
    those of these cards, that are known to compare units.
    """
    sets = dict.fromkeys([*criteria, *_comparing(cards)])
    if not sets and not any(act.kind is Chronicle and act.stream in cards for act in acts):
        return Recomputed()
    new_events = preview_events(desk, acts)
    if not any(map(may_move, new_events)):
        return Recomputed()
    sets |= dict.fromkeys(_comparing(with_events(cards, new_events)))
    recomputation = Recomputed(reliance=versions(cards))
    for criteria_set in sets:
        _recompute(desk, criteria_set.split("/")[1], criteria_set, new_events, recomputation)
    return recomputation


def may_move(recorded: AnyRecorded) -> bool:
    """Return whether an event can change points or a verdict; if not, no other cards are read."""
    return not recorded.topic.startswith(_MOVING_NOTHING)


def comparing_in(desk: ActContext, clusters: Collection[str]) -> list[str]:
    """Return the criteria sets that compare the members of clusters; closed seasons keep theirs."""
    journal = desk.ledger.journal
    all_sets = journal.streams(CriteriaSet.stream_prefix()) if clusters else ()
    streams = [s for s in all_sets if s.split("/")[2] in clusters]
    comparing = [s.stream for s in desk.states(CriteriaSet, streams) if s.compares]
    return [s for s in comparing if not _season(desk, s.split("/")[1]).closed]


def _recompute(
    desk: ActContext,
    season: str,
    criteria: str,
    new_events: Sequence[AnyRecorded],
    recomputation: Recomputed,
) -> None:
    """Add to `recomputation` what the pending `new_events` change in one criteria set."""
    histories, reliance = _read_histories(desk, season, criteria, new_events)
    recomputation.reliance.update(reliance)
    year = _season(desk, season)
    if opening := [r for r in new_events if r.stream == year.stream and not year.ends_on]:
        year = Season.folded(year.stream, opening)
    before = _comparison_from(criteria, histories, year).achievements()
    will_be = _comparison_from(criteria, with_events(histories, new_events), year)
    after = will_be.achievements()
    decisions: dict[str, list[Decision]] = {}
    days: dict[str, date] = {}
    for card, due in will_be.due():
        unit = card.code(2)
        old_results = before.get(due.criterion, {})
        new_results = after.get(due.criterion, {})
        changed_units = {
            other
            for other in {*old_results, *new_results}
            if old_results.get(other) != new_results.get(other)
        }
        nth, moved_by = _cause(new_events, changed_units, unit)
        decisions.setdefault(unit, []).append(decision(card, due, nth, moved_by))
        if day := _own_day(desk, new_events[nth], card, due.criterion):
            days[unit] = max(day, days.get(unit, day))
    for unit, unit_decisions in decisions.items():
        stream = Scorecard.stream_id(season, unit)
        recomputation.acts.append(
            Act(Scorecard, stream, _as_decision(unit_decisions), on=days.get(unit))
        )
        recomputation.cards.append((season, unit))


def _own_day(desk: ActContext, cause: AnyRecorded, card: Scorecard, criterion: str) -> date | None:
    """Return the effective date of a recomputation, or None to use the command's date.

    A voided event never counted, so the recomputation is dated like that event. But it cannot
    precede the criterion's own last change, nor the agreement that locked the scorecard.
    """
    if cause.corrects:
        return None
    if type(cause.facts) is not EnteredInError:  # a list of units has a day of its own
        return cause.on if Cluster.owns(cause.stream) and cause.on < desk.mandate.on else None
    while type(cause.facts) is EnteredInError:
        cause = desk.ledger.journal.at(cause.facts.position)

    def sets_line(facts: Event) -> bool:
        lines = (facts,) if isinstance(facts, RecomputationFlagged) else lines_set(facts)
        return isinstance(facts, ScoresAgreed) or any(line.criterion == criterion for line in lines)

    return max([cause.on, *(r.on for r in card.past if sets_line(r.facts))])


def lines_due(desk: ActContext, criteria: str) -> Iterator[tuple[Scorecard, RecomputedFigure]]:
    """Yield each outdated line under a criteria set, with its scorecard as it is before."""
    season = criteria.split("/")[1]
    return _comparison_from(
        criteria, _read_histories(desk, season, criteria)[0], _season(desk, season)
    ).due()


def decision(card: Scorecard, due: RecomputedFigure, nth: int, moved_by: str | None) -> Decision:
    """Return a function that builds the recomputation event, or a flag if the card is locked.

    It takes the position of the command's first event; the `nth` event after that is the cause.
    """
    make_event = card.flag_recomputation if card.stage in LOCKED else card.recompute
    return lambda first: make_event(due, because_of=first + nth, moved_by=moved_by)


def _as_decision(decisions: Sequence[Decision]) -> Callable[[Scorecard], Sequence[Decision]]:
    return lambda _: decisions


def _cause(
    new_events: Sequence[AnyRecorded], changed_units: set[str], unit: str
) -> tuple[int, str | None]:
    """Return which event of the act changed a line, and which other unit it was about."""
    for index, recorded in enumerate(new_events):
        for other_unit in _units_concerned(recorded):
            if other_unit in changed_units and other_unit != unit:
                return index, other_unit
    first = next(iter(_units_concerned(new_events[0])), None)
    return 0, None if first == unit else first


def _units_concerned(recorded: AnyRecorded) -> tuple[str, ...]:
    kind, *codes = recorded.stream.split("/")
    if kind == "unit":  # a merger changes lines only by the departures that follow from it
        return ()
    return (codes[1],) if kind == "scorecard" else recorded.facts.concerns()


def _read_histories(
    desk: ActContext, season: str, criteria: str, new_events: Sequence[AnyRecorded] = ()
) -> tuple[dict[str, Any], dict[str, int]]:
    """Return the histories of a set's cluster and its units' cards, with their versions.

    The units that assumed events admit are among them.
    """
    stream = Cluster.stream_id(criteria.split("/")[2])
    before = desk.ledger.journal.histories([stream])
    clusters = (
        Cluster.folded(stream, streams[stream])
        for streams in (before, with_events(before, new_events))
    )
    units = dict.fromkeys(b.what for cluster in clusters for b in cluster.members)
    histories = desk.ledger.journal.histories(
        [stream, *(Scorecard.stream_id(season, unit) for unit in units)]
    )
    return dict(histories), versions(histories)


def _comparison_from(criteria: str, histories: Histories, year: Season) -> Compared:
    stream = Cluster.stream_id(criteria.split("/")[2])
    cluster = Cluster.folded(stream, histories[stream])
    cards = [Scorecard.folded(s, h) for s, h in histories.items() if s != stream and h]
    return comparison_of(criteria, cards, cluster, year.ends_on)


def comparison_of(
    criteria: str, cards: Iterable[Scorecard], cluster: Cluster, last: date | None
) -> Compared:
    """Return the cards under a criteria set and the compared units: members on the last day.

    That is the last day of the season, or of the cluster if it ended before.
    """
    day = min((d for d in (last, cluster.to_day) if d is not None), default=None)
    members = frozenset(b.what for b in cluster.members if day is None or b.covers(day))
    return Compared({c.code(2): c for c in cards if c.criteria == criteria}, members)


def _without(achievements: Mapping[str, Mapping[str, Achieved]], unit: str) -> dict[str, Others]:
    """Return, by criterion, the results of all units except `unit`."""
    return {
        criterion: tuple(standing for other, standing in by_unit.items() if other != unit)
        for criterion, by_unit in achievements.items()
    }


def _comparing(histories: Histories) -> list[str]:
    """Return the criteria sets of those scorecards that have criteria which compare units."""
    cards = (Scorecard.folded(stream, history) for stream, history in histories.items())
    return [card.criteria for card in cards if card.compares]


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
    in_scope = desk.scope.season_state
    if in_scope is not None and in_scope.code(1) == season:
        return in_scope
    return desk.ledger.state(Season, season)


def versions(histories: Histories) -> dict[str, int]:
    """Return the version of each stream, for an optimistic concurrency check."""
    return {stream: len(history) for stream, history in histories.items()}


def preview_events(desk: ActContext, acts: Sequence[Act[Any]]) -> list[AnyRecorded]:
    """Return the events that the acts would record, with the positions that they would get."""
    return would_record(desk.ledger.journal, acts, desk.mandate)

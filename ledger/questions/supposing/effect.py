"""What a cluster's totals, ranks and awards would be without some events, or with other amounts.

Every statement of the form «without this, …» comes from `effect`. It gives the same result as the
query `what_if`, with which it shares the rewriting of scorecards, but reads only one cluster.

The events are left out in memory, with those that depend on them. Hypothetical events then set each
affected scorecard's points, and only the affected units are recomputed. A "slot" is one award of
the cluster's quota. A `Reckoning` is the journal at a point in time; `@reckoned` memoises on it.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from functools import cached_property
from itertools import chain
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.journal.regulations import Regulations
from ledger.kernel.events import AnyRecorded, standing, successors
from ledger.kernel.values import LAST_POSITION
from ledger.projections.cluster_result import (
    ClusterResult,
    cluster_result,
    result_from_histories,
    with_steps_by_date,
)
from ledger.projections.criteria import line_of
from ledger.projections.history import units_of
from ledger.projections.rosters import season_members
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.supposing.consequences import (
    dependants,
    independent_positions,
    scan_start_position,
)
from ledger.questions.supposing.shifts import Shift, shifts
from ledger.questions.supposing.supposed_cards import (
    check_formulas,
    events_setting_points,
    points_without,
)

Amounts = tuple[tuple[str, str, Decimal], ...]
"""Points to add: the unit, a criterion or a stated group, and the points, negative if cut."""


class ClusterEffect(NamedTuple):
    """A cluster's result as it is and as it would be. Slots that nobody requested stay empty."""

    before: ClusterResult
    after: ClusterResult

    @property
    def shifts(self) -> Sequence[Shift]:
        """The units that differ."""
        return shifts(self.before.placing, self.after.placing)


@dataclass(frozen=True)
class ClusterEvents:
    """All events that affect a cluster. `replacements` maps old positions to current versions."""

    season: Season
    valid_on: date | None
    histories: Mapping[str, tuple[AnyRecorded, ...]]
    recorded_events: Sequence[AnyRecorded]
    replacements: Mapping[int, AnyRecorded]
    regulations: Regulations

    @cached_property
    def independent_events(self) -> Collection[int]:
        """The positions of the events on which no other one depends."""
        return independent_positions(self.recorded_events)

    @cached_property
    def _by_position(self) -> Mapping[int, AnyRecorded]:
        return {event.position: event for event in self.recorded_events}

    @cached_property
    def _streams_by_unit(self) -> Mapping[str, set[str]]:
        streams = defaultdict(set)
        for event in self.recorded_events:
            for unit in units_of(event):
                streams[unit].add(event.stream)
        return {**streams}

    @property
    def _season_code(self) -> str:
        return self.season.code(1)  # its stream is `season/<code>`

    def _streams_about(self, units: set[str]) -> list[str]:
        """Return the streams of the whole season, and those that name one of some units."""
        streams = {self.season.stream, Guidance.stream_id(self._season_code)}
        streams.update(*(self._streams_by_unit.get(unit, ()) for unit in units))
        return [*filter(streams.__contains__, self.histories)]

    def effect(
        self,
        result: ClusterResult,
        without: Collection[int],
        amounts: Amounts,
        *,
        exact: bool = False,
    ) -> ClusterEffect:
        """Do as the function `effect`, from `result`; if `exact`, refuse what `what_if` refuses."""
        before = result.as_requested  # with no slots filled for awards that nobody requested
        omissions, dropped_events = self._omissions(without)
        additions = defaultdict[str, dict[str, Decimal]](lambda: defaultdict(Decimal))
        for unit, criterion, amount in amounts:
            card = before.units[unit].card
            additions[card.stream][line_of(card, criterion)] += amount
        shortened_streams = {event.stream for event in dropped_events}
        new_histories = {**self.histories}
        for stream in shortened_streams | additions.keys():
            new_histories[stream] = self._supposed_history(
                stream, omissions, additions[stream], exact=exact
            )

        # Without some of its events, the cluster may have other members, the season other rules.
        members = before.members
        if (cluster_stream := Cluster.stream_id(before.cluster)) in shortened_streams:
            supposed_cluster = Cluster.folded(cluster_stream, new_histories[cluster_stream])
            members = season_members(supposed_cluster, self.season, self.valid_on)
        touched_units = {unit for event in dropped_events for unit in units_of(event)}
        touched_units.update(unit for unit, _, _ in amounts)
        rules = before.rules
        if (season_stream := self.season.stream) in shortened_streams:
            supposed_season = Season.folded(season_stream, new_histories[season_stream])
            rules = self.regulations.for_season(supposed_season, self.valid_on or date.max)
        if rules.id != before.rules.id:
            touched_units = {member.unit for member in members}

        # Recompute the touched and the new members; the others keep their results.
        to_recompute = [m for m in members if m.unit in touched_units or m.unit not in before.units]
        relevant_streams = self._streams_about({member.unit for member in to_recompute})
        new_result = result_from_histories(
            self._season_code,
            before.cluster,
            to_recompute,
            rules,
            {s: new_histories[s] for s in relevant_streams},
        )
        units = {m.unit: new_result.units.get(m.unit) or before.units[m.unit] for m in members}
        after = replace(
            before, rules=rules, members=members, units=units, guidance=new_result.guidance
        )
        if exact and dropped_events:
            actual_cards = [member.card for member in before.units.values()]
            check_formulas(actual_cards, [member.card for member in after.units.values()])
        return ClusterEffect(before, after)

    def _supposed_history(
        self, stream: str, omissions: set[int], additions: Mapping[str, Decimal], *, exact: bool
    ) -> tuple[AnyRecorded, ...]:
        """Return a stream without `omissions`; a scorecard also gets events that set its points."""
        history = self.histories[stream]
        valid_events = standing(history, omissions)
        if not Scorecard.owns(stream):
            return valid_events
        points = points_without(history, omissions)
        points |= {line: points.get(line, 0) + amount for line, amount in additions.items()}
        last_position = self.recorded_events[-1].position
        new_events = events_setting_points(history, omissions, points, last_position, exact=exact)
        return (*valid_events, *new_events)

    def _omissions(self, without: Collection[int]) -> tuple[set[int], list[AnyRecorded]]:
        """Return the positions to leave out, dependants included, and the events at them."""
        events = self._by_position
        named_events = [
            self.replacements.get(pos, events[pos]) for pos in sorted({*without}) if pos in events
        ]
        scan_start = scan_start_position(named_events) if named_events else LAST_POSITION
        omissions = {event.position for event in named_events}
        if not all(position in self.independent_events for position in omissions):
            later_events = [event for event in self.recorded_events if event.position > scan_start]
            omissions.update(dependants(later_events, omissions).dropped)
        positions = sorted(position for position in omissions if position > scan_start)
        return omissions, [events[position] for position in positions if position in events]


@reckoned
def effect(
    reckoning: Reckoning, season: str, cluster: str, without: frozenset[int], amounts: Amounts = ()
) -> ClusterEffect:
    """Return the cluster without some events and those that depend on them, and with `amounts`.

    A position of a replaced event means its present version. A position of an error declaration
    that a correction recorded means the whole correction, so that the old version counts again.
    """
    result = cluster_result(reckoning, season, cluster)
    return cluster_events(reckoning, season, cluster).effect(result, without, amounts)


@reckoned
def cluster_events(reckoning: Reckoning, season: str, cluster: str) -> ClusterEvents:
    """Return what `effect` reads, for callers that suppose many things and keep no `Reckoning`."""
    stored_events = reckoning.histories(streams_of(reckoning, season, cluster))
    histories = with_steps_by_date(reckoning, stored_events)
    events = sorted(chain(*histories.values()), key=attrgetter("position"))
    present = successors(chain(*map(standing, histories.values())))
    year = reckoning.state(Season, season, undated=True)
    return ClusterEvents(
        year, reckoning.valid_on, histories, events, present, reckoning.regulations
    )

"""What a cluster's totals, ranks and awards would be without some events, or with other amounts.

Every statement of the form «without this, …» comes from `effect`. It gives the same result as the
query `what_if`, with which it shares the rewriting of scorecards, but reads only one cluster.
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
from ledger.projections.cluster_result import ClusterResult, cluster_result, result_of
from ledger.projections.criteria import line_of
from ledger.projections.history import units_of
from ledger.projections.rosters import places
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.supposing.consequences import dependants, independent_positions, read_from
from ledger.questions.supposing.shifts import Shift, shifts
from ledger.questions.supposing.supposed_cards import check_formulas, points_without, settings

Amounts = tuple[tuple[str, str, Decimal], ...]
"""Points to add: the unit, a criterion or a stated group, and the points, negative if cut."""


class ClusterEffect(NamedTuple):
    """A cluster as it is and as it would be. Both fill only the slots that are requested today."""

    before: ClusterResult
    after: ClusterResult

    @property
    def shifts(self) -> Sequence[Shift]:
        """The units that differ."""
        return shifts(self.before.placing, self.after.placing)


@dataclass(frozen=True)
class ClusterEvents:
    """All events that bear on a cluster. `present` maps replaced events to their replacements."""

    season: Season
    valid_on: date | None
    histories: Mapping[str, tuple[AnyRecorded, ...]]
    in_order: Sequence[AnyRecorded]
    present: Mapping[int, AnyRecorded]
    regulations: Regulations

    @cached_property
    def independent_events(self) -> Collection[int]:
        """The positions of the events on which no other one depends."""
        return independent_positions(self.in_order)

    @cached_property
    def _by_position(self) -> Mapping[int, AnyRecorded]:
        return {event.position: event for event in self.in_order}

    @cached_property
    def _streams_by_unit(self) -> Mapping[str, set[str]]:
        streams = defaultdict(set)
        for event in self.in_order:
            for unit in units_of(event):
                streams[unit].add(event.stream)
        return {**streams}

    def _streams_about(self, units: set[str]) -> list[str]:
        """Return the streams of the whole season, and those that name one of some units."""
        streams = {self.season.stream, Guidance.stream_id(self.season.code(1))}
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
        """Return `effect`, given the cluster's result. With `exact`, refuse what `what_if` does."""
        before, season, histories = result.as_asked, self.season.code(1), self.histories
        events = self._by_position
        named_events = [
            self.present.get(pos, events[pos]) for pos in sorted({*without}) if pos in events
        ]
        first = read_from(named_events) if named_events else LAST_POSITION
        omissions = {r.position for r in named_events}
        if not all(position in self.independent_events for position in omissions):
            omissions.update(
                dependants([r for r in self.in_order if r.position > first], omissions).left
            )
        dropped_events = [events[pos] for pos in sorted(omissions) if pos > first and pos in events]

        additions = defaultdict[str, dict[str, Decimal]](lambda: defaultdict(Decimal))
        for unit, criterion, amount in amounts:
            card = before.units[unit].card
            additions[card.stream][line_of(card, criterion)] += amount
        new_histories = {**histories}
        for stream in {r.stream for r in dropped_events} | additions.keys():
            new_histories[stream] = standing(history := histories[stream], omissions)
            if Scorecard.owns(stream):
                points = points_without(history, omissions)
                points |= {c: points.get(c, 0) + amount for c, amount in additions[stream].items()}
                last = self.in_order[-1].position
                new_histories[stream] += (*settings(history, omissions, points, last, exact=exact),)

        members, cluster = before.members, Cluster.stream_id(before.cluster)
        if any(r.stream == cluster for r in dropped_events):
            members = places(
                Cluster.folded(cluster, new_histories[cluster]), self.season, self.valid_on
            )
        touched_units = {u for r in dropped_events for u in units_of(r)} | {
            unit for unit, _, _ in amounts
        }
        rules, season_stream = before.rules, self.season.stream
        if any(r.stream == season_stream for r in dropped_events):
            supposed_season = Season.folded(season_stream, new_histories[season_stream])
            rules = self.regulations.of(supposed_season, self.valid_on or date.max)
        if rules.id != before.rules.id:
            touched_units = {m.unit for m in members}
        to_recompute = [m for m in members if m.unit in touched_units or m.unit not in before.units]
        bearing = self._streams_about({m.unit for m in to_recompute})
        anew = result_of(
            season, before.cluster, to_recompute, rules, {s: new_histories[s] for s in bearing}
        )
        units = {m.unit: anew.units.get(m.unit) or before.units[m.unit] for m in members}
        after = replace(before, rules=rules, members=members, units=units, guidance=anew.guidance)
        if exact and dropped_events:
            check_formulas(*([m.card for m in side.units.values()] for side in (before, after)))
        return ClusterEffect(before, after)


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
    histories = reckoning.histories(streams_of(reckoning, season, cluster))
    events = sorted(chain(*histories.values()), key=attrgetter("position"))
    present = successors(chain(*map(standing, histories.values())))
    year = reckoning.state(Season, season, undated=True)
    return ClusterEvents(
        year, reckoning.valid_on, histories, events, present, reckoning.regulations
    )

"""Load the input data from which signals (hints for inspectors) are computed.

A `ClusterRecord` has everything about one cluster of competing units, and a `SeasonRecord` is a
collection of them. A unit's outcome is the awards that it may get; `outcomes` has its history.
Only valid events count, each at its own day. `@reckoned`
caches a function of a `Reckoning`, the journal at a point in time.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet, Criterion
from ledger.aggregates.dispute import DisagreementRaised
from ledger.aggregates.inquiry import Inquiries
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import LOCKED_STAGES, CardStage, Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.inspection.signals.changes import UnitRecord, unit_record
from ledger.inspection.signals.stake import StakeCalculator
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.cluster_result import ClusterResult, cluster_result
from ledger.projections.day_order import in_day_order
from ledger.projections.rosters import rosters
from ledger.questions.awarding.outcomes import OutcomeHistory, cluster_outcomes
from ledger.questions.inspecting.corrections import acts_with_reason
from ledger.questions.scoring.reprimand_states import Listed, listed_reprimands
from ledger.questions.supposing.effect import ClusterEvents, cluster_events
from ledger.questions.supposing.previews import unit_of
from ledger.questions.working_year.dossier import Dossier, cluster_dossier
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.tariffs import reprimand_price

_NOT_ASSESSED = frozenset({"NOT_ASSESSED", "CARRIED"})
_PAST_REVIEW = LOCKED_STAGES | {CardStage.REVIEWED}


class ScoredTable(NamedTuple):
    """The scored criteria (`leaves`) of one version, and the units that self-scored by it."""

    leaves: tuple[Criterion, ...]
    units: Sequence[UnitRecord]
    rows: tuple[Criterion, ...] = ()
    """All its rows, with the headings of groups."""


@dataclass(frozen=True, kw_only=True)
class ClusterRecord:
    """A cluster as of a day; `head` and `deputy` are the units that led it during the review.

    `members` are the units whose last cluster it is, `units` those of them with a self-score.
    `dossier` has the valid events of its season. `names` covers the units in `outcomes`, and
    `histories` the members' scorecards. `reasoned_commands` are the keys of commands whose author
    explained them when warned of a signal. `council_bodies` are the organisations that the
    council's events name, such as its secretariat.
    """

    code: str
    name: str
    head: str | None
    deputy: str | None
    rules: Regulation
    result: ClusterResult
    events: ClusterEvents
    dossier: Dossier
    members: Sequence[str]
    units: Mapping[str, UnitRecord]
    tables: Sequence[ScoredTable]
    outcomes: Mapping[str, OutcomeHistory]
    names: Mapping[str, str]
    histories: Mapping[str, Sequence[AnyRecorded]]
    reasoned_commands: Collection[object]
    council_bodies: Collection[str | None]

    @cached_property
    def stakes(self) -> StakeCalculator:
        """The calculator of what given changes decide for a unit: an award, a rank or nothing."""
        return StakeCalculator(self.result, self.events, self.names)

    @cached_property
    def reviewed_units(self) -> tuple[UnitRecord, ...]:
        """The units whose review is over."""
        units = self.units.values()
        return tuple(u for u in units if _PAST_REVIEW & {u.card.stage, u.card.closed_from})

    @cached_property
    def late_positions(self) -> Collection[int]:
        """The positions of reviewers' unprompted changes after a notice."""
        return {c.position for unit in self.units.values() for c in unit.changes if c.is_late}

    @cached_property
    def tariff_positions(self) -> Collection[int]:
        """The positions of events that deducted exactly the regulation's price for reprimands."""
        positions = set[int]()
        for unit in self.units.values():
            # One deduction can be for several reprimands, whose prices then add up.
            prices_by_deduction = defaultdict(list)
            for paper in (paper for paper in unit.reprimands if paper.deductions):
                first_deduction = paper.deductions[0]
                prices_by_deduction[first_deduction].append(reprimand_price(self.rules, paper.kind))
            at_tariff = {
                deduction.position
                for deduction, prices in prices_by_deduction.items()
                if all(prices) and deduction.points == sum(prices)
            }
            other_changes = {change.position for change in unit.changes if not change.is_deduction}
            positions |= at_tariff - other_changes
        return positions


@dataclass(frozen=True)
class SeasonRecord:
    """All clusters of a season as of a day, or some of them, by code."""

    season: str
    on: date
    clusters: Mapping[str, ClusterRecord]

    @cached_property
    def units(self) -> Mapping[str, UnitRecord]:
        """The units of all clusters, by code."""
        return {
            code: unit for cluster in self.clusters.values() for code, unit in cluster.units.items()
        }


def season_record(
    reckoning: Reckoning, season: str, on: date, only: Collection[str] | None = None
) -> SeasonRecord:
    """Return the record of an existing season; with `only`, just these units' clusters."""
    homes = _cluster_by_unit(reckoning, season, on)
    codes = {*homes.values()} if only is None else {homes[unit] for unit in only if unit in homes}
    return SeasonRecord(
        season, on, {c: cluster_record(reckoning, season, c, on) for c in sorted(codes)}
    )


@reckoned
def cluster_record(reckoning: Reckoning, season: str, cluster: str, on: date) -> ClusterRecord:
    """Return the record of a cluster that has members, under the regulation of the day."""
    dossier = cluster_dossier(reckoning, season, cluster, on)
    homes = _cluster_by_unit(reckoning, season, on)
    rules = dossier.rules
    day = dossier.season.clamp_date(on)
    roster = rosters(reckoning, season, on)[cluster]  # pairs: a unit, the day it left or None
    result = replace(cluster_result(reckoning, season, cluster, rules), members=roster)
    members = sorted(unit for unit, _ in roster if homes[unit] == cluster)

    outcomes = cluster_outcomes(reckoning, season, cluster, on, False)  # noqa: FBT003 — without reviews
    outcome_events = [
        event for history in outcomes.values() for step in history.steps for event in step.events
    ]
    unit_codes = {*members, *outcomes, *filter(None, map(unit_of, outcome_events))}
    names = {unit: reckoning.state(Unit, unit).names.on(day) for unit in unit_codes}
    inquiries = reckoning.histories([Inquiries.stream_id(season, unit) for unit in members])
    reasoned_commands = acts_with_reason(
        event for history in inquiries.values() for event in standing(history)
    )
    papers = _papers(reckoning, season)
    first_disputes = _first_disputes(dossier)
    units = {
        unit: unit_record(
            result.units[unit], name=names[unit], cluster=cluster, left=(unit, None) not in roster,
            papers=papers.get(unit, ()), first_disputes=first_disputes[unit],
            reasoned_commands=reasoned_commands,
        )
        for unit in members
        if (card := result.units[unit].card).submitted_at and card.outcome not in _NOT_ASSESSED
    }  # fmt: skip

    # Leaders can change, so take those in office at the reviewers' last change of points.
    review_days = (change.on for unit in units.values() for change in unit.judged_changes)
    state = dossier.cluster
    review_day = dossier.season.clamp_date(max(review_days, default=day))
    council = reckoning.state(Council, dossier.season.council)
    return ClusterRecord(
        code=cluster, name=state.names.on(day), head=state.holder("HEAD", review_day, season),
        deputy=state.holder("DEPUTY", review_day, season), rules=rules, result=result,
        events=cluster_events(reckoning, season, cluster),
        dossier=dossier, members=members, units=units, tables=[*_tables(reckoning, units.values())],
        outcomes=outcomes, names=names,
        histories=reckoning.histories([Scorecard.stream_id(season, unit) for unit in members]),
        reasoned_commands=reasoned_commands,
        council_bodies={getattr(event.facts, "body", None) for event in council.past},
    )  # fmt: skip


@reckoned
def _cluster_by_unit(reckoning: Reckoning, season: str, on: date) -> Mapping[str, str]:
    """Return the cluster of each unit; one that changed its cluster counts in the last."""
    clusters = reckoning.states(Cluster)
    stays = sorted(
        (left_on or date.max, cluster, unit)
        for cluster, roster in rosters(reckoning, season, on).items()
        if cluster in clusters
        for unit, left_on in roster
    )
    return {unit: cluster for _, cluster, unit in stays}


def _tables(reckoning: Reckoning, units: Iterable[UnitRecord]) -> Iterator[ScoredTable]:
    """Group units by the version of the criteria that they scored themselves on."""
    users: dict[tuple[str, int], list[UnitRecord]] = defaultdict(list)
    for unit in (unit for unit in units if not unit.card.is_total_only):
        users[unit.card.criteria, unit.card.criteria_version].append(unit)
    for (stream, version), scored_units in users.items():
        criteria = CriteriaSet.folded(stream, reckoning.histories([stream])[stream])
        if edition := criteria.sets.get(version):
            leaves = tuple(leaf for leaf in edition.criteria if leaf.type)
            yield ScoredTable(leaves, scored_units, edition.criteria)


@reckoned
def _papers(reckoning: Reckoning, season: str) -> Mapping[str, list[Listed]]:
    """Return by unit the reprimands from all seasons of this season's council."""
    seasons = reckoning.states(Season)
    council_seasons = {
        code for code, year in seasons.items() if year.council == seasons[season].council
    }
    streams = reckoning.streams(ReprimandBatch.stream_prefix())
    batches = reckoning.histories(
        [s for s in streams if ReprimandBatch.part(s, "season") in council_seasons]
    )
    return listed_reprimands(batches, seasons)


def _first_disputes(dossier: Dossier) -> Mapping[str, dict[str, AnyRecorded]]:
    """Return by unit and criterion the unit's first objection to its own points."""
    first: dict[str, dict[str, AnyRecorded]] = defaultdict(dict)
    for event in in_day_order(dossier.events_of(DisagreementRaised, "dispute")):
        matter = event.facts.matter
        if matter.criterion and matter.unit in {None, matter.raised_by}:
            first[matter.raised_by].setdefault(matter.criterion, event)
    return first

"""The record of a season: all that signals are computed from, read once.

Only valid events count, except in `outcomes`, which also replays the void ones.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import DisagreementRaised, Dispute
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.inquiry import Inquiries
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import Paper, Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.audit.signals.changes import UnitRecord, unit_record
from ledger.audit.signals.stake import Stakes
from ledger.journal.regulations import Regulations
from ledger.kernel.events import AnyRecorded, standing, successors
from ledger.projections.eligibility import DRAFTS, FACT, NOTHING_KNOWN, case
from ledger.projections.projection import in_memory, kind_of
from ledger.questions.awarding.outcomes import OutcomeHistory, outcome_histories
from ledger.questions.inspecting.corrected import reasoned_acts
from ledger.questions.inspecting.signatures import CitedPdf
from ledger.questions.organising.rosters import places
from ledger.questions.scoring.reprimand_states import ReprimandView, reprimand_states
from ledger.questions.working_year.dossier import (
    ByClass,
    Dossier,
    DossierSources,
    dossier,
    regulations_in,
)
from ledger.rulebook.regulation import Regulation

_NOT_ASSESSED = frozenset({"NOT_ASSESSED", "CARRIED"})


@dataclass(frozen=True, kw_only=True)
class ClusterRecord:
    """A cluster's units that have a self-score, and the units that led it during the review."""

    code: str
    name: str
    head: str | None
    deputy: str | None
    units: tuple[UnitRecord, ...]
    stakes: Stakes


@dataclass(frozen=True, kw_only=True)
class SeasonRecord:
    """A season as of a day, under the regulation in force then.

    `read` has the streams of the season, for a signal that needs more than scores. `reasoned` are
    the commands whose author gave a reason on the check page.
    """

    season: Season
    on: date
    rules: Regulation
    clusters: Mapping[str, ClusterRecord]
    read: DossierSources
    regulations: Regulations
    reasoned: Collection[object]
    only: Collection[str] | None
    pdfs: Sequence[CitedPdf] = ()

    @cached_property
    def units(self) -> Mapping[str, UnitRecord]:
        """The units of all clusters, by code."""
        return {unit.code: unit for cluster in self.clusters.values() for unit in cluster.units}

    @cached_property
    def outcomes(self) -> Mapping[str, OutcomeHistory]:
        """What each unit may get and gets, with the acts that changed it; void ones too."""
        season, only = self.season.code(1), self.only
        every = outcome_histories(
            self.read, season, self.on, regulations=self.regulations, only=only, reviews=False
        )
        return {unit: one for unit, one in every.items() if one.cluster in self.clusters}

    def present(self, event: AnyRecorded) -> int:
        """Return the position that an event of `outcomes` has since the last correction."""
        history = self.read.histories([event.stream])[event.stream]
        return successors(standing(history)).get(event.position, event).position

    def name(self, unit: str) -> str:
        """Return the name of any unit, also of one without a self-score."""
        ((stream, history),) = self.read.histories([Unit.stream_id(unit)]).items()
        return Unit.folded(stream, history).names.on(self.season.within(self.on))

    def stakes(self, unit: UnitRecord) -> Stakes:
        """Return what can be at stake in a unit's cluster."""
        return self.clusters[unit.cluster].stakes

    def dossier(self, cluster: str) -> Dossier:
        """Return a cluster's whole year, with its meetings and awards; duties come from it."""
        if cluster not in self._dossiers:
            self._dossiers[cluster] = dossier(
                self.read, self.season.code(1), cluster, self.on, self._by_class,
                regulations=self.regulations,
            )  # fmt: skip
        return self._dossiers[cluster]

    @cached_property
    def _dossiers(self) -> dict[str, Dossier]:
        return {}

    @cached_property
    def _by_class(self) -> ByClass:
        return {}


def season_record(
    read: DossierSources,
    season: str,
    on: date,
    *,
    only: Collection[str] | None = None,
    regulations: Regulations | None = None,
) -> SeasonRecord:
    """Return the record of a season that is open in these sources.

    With `only`, it has just the clusters of these units.
    """
    regulations = regulations or regulations_in(read)
    seasons = {
        s.partition("/")[2]: Season.folded(s, h)
        for s, h in _below(read, Season.stream_prefix()).items()
    }
    year = seasons[season]
    rules, day = regulations.of(year, on), year.within(on)
    states = (Cluster.folded(s, h) for s, h in _below(read, Cluster.stream_prefix()).items())
    clusters = {state.code(1): state for state in states if state.council == year.council}
    # A unit that changed its cluster counts in the last one.
    stays = sorted(
        (left_on or date.max, code, unit)
        for code, state in clusters.items()
        for unit, left_on in places(state, year, on)
    )
    homes = {unit: (code, until != date.max) for until, code, unit in stays}
    wanted = {code for unit, (code, _) in homes.items() if only is None or unit in only}
    homes = {unit: home for unit, home in sorted(homes.items()) if home[0] in wanted}

    guidance = Guidance.stream_id(season)
    streams = (
        s
        for unit in homes
        for s in (
            Unit.stream_id(unit),
            Scorecard.stream_id(season, unit),
            Inquiries.stream_id(season, unit),
        )
    )
    histories = read.histories([guidance, *streams])
    quotas = Guidance.folded(guidance, histories[guidance]).quotas
    papers, disputed = _papers(read, season, seasons), _disputed(read, season)
    said = (r for unit in homes for r in standing(histories[Inquiries.stream_id(season, unit)]))
    reasoned = reasoned_acts(said)
    grounds = _grounds(read, season)
    units: dict[str, list[UnitRecord]] = {code: [] for code in sorted(wanted)}
    members: dict[str, int] = defaultdict(int)
    for unit, (code, left) in homes.items():
        members[code] += not left
        stream = Scorecard.stream_id(season, unit)
        card = Scorecard.folded(stream, histories[stream])
        if card.submitted_at and card.outcome not in _NOT_ASSESSED:
            name = Unit.folded(Unit.stream_id(unit), histories[Unit.stream_id(unit)]).names.on(day)
            units[code].append(
                unit_record(
                    card, rules, name=name, cluster=code, left=left, papers=papers[unit],
                    disputed=disputed[unit], reasoned=reasoned,
                    facts=case(NOTHING_KNOWN._replace(facts=grounds[unit])).facts,
                )
            )  # fmt: skip

    records = {}
    for code, scored in units.items():
        state = clusters[code]
        days = (change.on for unit in scored for change in unit.judged)
        reviewed = year.within(max(days, default=day))
        numbers = {a.code: quotas[code, a.code] for a in rules.awards if (code, a.code) in quotas}
        records[code] = ClusterRecord(
            code=code, name=state.names.on(day), head=state.holder("HEAD", reviewed, season),
            deputy=state.holder("DEPUTY", reviewed, season), units=tuple(scored),
            stakes=Stakes(rules, scored, numbers, members[code]),
        )  # fmt: skip
    return SeasonRecord(
        season=year, on=on, rules=rules, clusters=records, read=read, regulations=regulations,
        reasoned=reasoned, only=only,
    )  # fmt: skip


def _below(read: DossierSources, prefix: str) -> Mapping[str, Sequence[AnyRecorded]]:
    return read.histories(read.streams(prefix))


def _grounds(read: DossierSources, season: str) -> Mapping[str, list[tuple[str, int]]]:
    """Return by unit what party ratings, conduct and matters say of it."""
    said: dict[str, list[tuple[str, int]]] = defaultdict(list)
    for kind in (PartyRating, Conduct, Matters):
        for stream, history in _below(read, kind.stream_prefix(season)).items():
            rows = in_memory(DRAFTS[kind_of(stream)], stream, history)[FACT.name]
            for (_, unit, _), row in rows.items():
                said[unit].append((row[0], row[1]))
    return said


def _papers(
    read: DossierSources, season: str, seasons: Mapping[str, Season]
) -> Mapping[str, list[tuple[ReprimandView, list[Paper]]]]:
    """Return by unit the season's reprimands that stand, each with its places in batches."""
    council = seasons[season].council
    ours = {code for code, one in seasons.items() if one.council == council}
    batches = read.histories(
        [s for s in read.streams(ReprimandBatch.stream_prefix()) if s.split("/")[1] in ours]
    )
    views = reprimand_states(batches, {}, seasons)  # without cards, all that stand are unapplied
    at: dict[tuple[str, ...], list[Paper]] = defaultdict(list)
    by_unit: dict[str, list[tuple[ReprimandView, list[Paper]]]] = defaultdict(list)
    for view in views:
        first = view.duplicate_of or view
        same = at[view.unit, first.season, first.batch, first.code]
        same.append((ReprimandBatch.stream_id(view.season, view.batch), view.code))
        if view.state == "UNAPPLIED" and (view.belongs_to or view.season) == season:
            by_unit[view.unit].append((view, same))
    return by_unit


def _disputed(read: DossierSources, season: str) -> Mapping[str, dict[str, int]]:
    """Return by unit and line the position of the unit's first disagreement on it."""
    first: dict[str, dict[str, int]] = defaultdict(dict)
    for position, unit, criterion in sorted(_disagreements(read, season)):
        first[unit].setdefault(criterion, position)
    return first


def _disagreements(read: DossierSources, season: str) -> Iterator[tuple[int, str, str]]:
    for history in _below(read, Dispute.stream_prefix(season)).values():
        for recorded in standing(history):
            if isinstance(recorded.facts, DisagreementRaised):
                matter = recorded.facts.matter
                if matter.criterion and matter.unit in {None, matter.raised_by}:
                    yield recorded.stands_at, matter.raised_by, matter.criterion

"""A cluster's result for a season: its members' scores, verdicts, ranks and awards.

The units of a cluster compete for a limited number of award slots ("places"), so one unit's outcome
depends on the others. The result is a pure function of the relevant events at a point in time. A
what-if query passes other events, or substitutes one member's data.

To find a unit's award, check `result.has_places`, then call `result.as_asked.placing.gives(unit)`.
`result.placing` uses the full quotas, and so shows what may still be requested.

Standings, a unit's result, what-if queries and hearings use `as_asked`, in which an award that
nobody was put forward for has no places. Awards that need no nomination, or have no number, are
exempt. If no nomination was entered, an award lapses only once a unit with a place for it has taken
a lower one. Eligibility, the award register, findings and nomination sheets use the full quotas.
"""

from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from fractions import Fraction
from functools import cached_property

from ledger.aggregates.award import Award
from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, Histories
from ledger.projections.card_score import NO_SCORE, Score, score_in
from ledger.projections.eligibility import (
    SEASON_ITSELF,
    KnownFacts,
    case,
    facts_by_unit,
    known_of,
)
from ledger.projections.projection import in_memory
from ledger.projections.rosters import MemberPlace, bearing_on, moved_on, places, rosters
from ledger.projections.scores import SCORE, CardDraft
from ledger.rulebook.case import Facts
from ledger.rulebook.placing import (
    Entrant,
    Placing,
    awards_on_request,
    depends_on_cluster,
    fill_places,
    has_places,
    omitted_awards,
    places_among,
)
from ledger.rulebook.quota import Places
from ledger.rulebook.regulation import AwardRule, GradeRule, Regulation
from ledger.rulebook.scale import Summing

NO_CLUSTER = ""
OF_A_UNIT = (Scorecard, Award, Conduct, Matters, UnitGrade)
"""The aggregate types that have one stream per unit and season, and affect its result."""


@dataclass(frozen=True, kw_only=True)
class MemberResult:
    """One unit's score, eligibility facts and award state in a season, under one regulation."""

    season: str
    unit: str
    rules: Regulation
    score: Score
    known: KnownFacts
    award: Award
    card_events: Sequence[AnyRecorded]

    @cached_property
    def card(self) -> Scorecard:
        """The unit's scorecard, folded from `card_events`."""
        return Scorecard.folded(Scorecard.stream_id(self.season, self.unit), self.card_events)

    @property
    def scored(self) -> AnyRecorded | None:
        """The scorecard event that the unit's current score comes from, or None."""
        return next((r for r in self.card_events if r.position == self.score.position), None)

    @cached_property
    def facts(self) -> Facts:
        """The unit's eligibility facts."""
        return case(self.known).facts

    @cached_property
    def entrant(self) -> Entrant:
        """The data with which the unit competes for award slots, except for ballot results.

        The numbers of women and of people come from the latest award dossier that has a headcount.
        """
        award, score = self.award, self.score
        files = [
            procedure.file
            for procedure in award.procedure.levels.values()
            if procedure.file and procedure.file.people
        ]
        file = max(files, key=lambda dossier: dossier.position, default=None)
        facts = self.facts._replace(
            holds=tuple(filter(award.granted, award.decisions)),
            lacks=tuple(
                code
                for code, decision in award.decisions.items()
                if decision.cancelled or decision.outcome == "REFUSED"
            ),
        )
        women, people = (file.women, file.people) if file else (None, None)
        ranks_by = score.ranks_by(self.rules)
        criteria = self._tie_points()
        return Entrant(self.unit, facts, women, people, ranks_by=ranks_by, criteria=criteria)

    def is_up_for(self, level: str) -> bool:
        """Return whether the unit has been a candidate for the award `level`.

        It has if it was nominated for that award, downgraded to it, proposed for it or decided on.
        """
        award = self.award
        return award.status(level) != "PREPARED" or level in {award.lowered_to, award.nominated_for}

    def is_only_lowered_from(self, level: str) -> bool:
        """Return whether the award `level` appears only as the starting point of a downgrade.

        That is, a recorded verdict treated the unit as downgraded from this award, although the
        unit was never a candidate for it.
        """
        return not self.is_up_for(level) and level in map(self.award.judged_from, self.award.levels)

    def _tie_points(self) -> dict[str, Decimal]:
        """Return the unit's points on each tie-breaking criterion that its scorecard has.

        A group of criteria, such as II, is the sum of II.1, II.2 and so on, limited by its own cap
        and those of its subgroups. The result is empty if the unit has no total.
        """
        if not self.rules.tie_criteria or self.score.layer is None:
            return {}
        figures, points = self.card.counted_points(Layer(self.score.layer)), {}
        for code in self.rules.tie_criteria:
            if lines := {c: p for c, p in figures.items() if f"{c}.".startswith(f"{code}.")}:
                limits = Summing(self.card.scale, rests=self.card.summing.rests).tally(lines).limits
                caps = (c for c in limits if c.group and f"{c.group}.".startswith(f"{code}."))
                points[code] = sum(
                    [*lines.values(), *(c.after - c.before for c in caps)], Decimal(0)
                )
        return points


@dataclass(frozen=True, kw_only=True)
class ClusterResult:
    """A cluster's members, with the ranks, grades and awards that the regulation gives them.

    Members that have left the cluster do not compete.
    """

    cluster: str
    rules: Regulation
    guidance: Guidance
    members: Sequence[MemberPlace]
    units: Mapping[str, MemberResult]
    ceilings: Mapping[str, int] = field(default_factory=dict)
    """The maximum number of slots to fill for each award; see `as_asked`."""
    moved_on: frozenset[str] = frozenset()
    """The members that left for another cluster."""

    @cached_property
    def staying(self) -> Sequence[MemberResult]:
        """The members that have not left."""
        return [self.units[unit] for unit, left_on in self.members if left_on is None]

    @cached_property
    def left_on(self) -> Mapping[str, date | None]:
        """The day on which each member left; None if it stays."""
        return dict(self.members)

    @cached_property
    def counted(self) -> Mapping[str, MemberResult]:
        """The members whose awards use this cluster's slots: all that did not move to another."""
        return {unit: member for unit, member in self.units.items() if unit not in self.moved_on}

    @cached_property
    def ladder(self) -> dict[str, AwardRule | GradeRule]:
        """What the members compete for, highest first: awards, or else titles, or else grades."""
        awards = [award for award in self.rules.awards if not award.beside] or self.rules.awards
        return {rung.code: rung for rung in awards or self.rules.grades}

    @cached_property
    def highest_decided(self) -> Mapping[str, str | None]:
        """The highest rung of the ladder that each counted member was granted; None for none."""
        rungs = {}
        for unit, member in self.counted.items():
            facts = member.entrant.facts
            decisions = facts.holds if self.rules.awards else (facts.grade,)
            rungs[unit] = next((code for code in self.ladder if code in decisions), None)
        return rungs

    @cached_property
    def scores(self) -> Mapping[str, Score]:
        """The score totals of each member, by unit."""
        return {unit: member.score for unit, member in self.units.items()}

    @cached_property
    def quotas(self) -> Mapping[str, int]:
        """How many of each award the annual guidance gives the cluster."""
        return {
            level: quota
            for (cluster, level), quota in self.guidance.quotas.items()
            if cluster == self.cluster
        }

    @property
    def has_places(self) -> bool:
        """Whether the regulation or the quota document gives the cluster award slots to fill."""
        return has_places(self.rules, self.quotas)

    @cached_property
    def is_placed(self) -> bool:
        """Whether a unit's awards or grade may depend on others, so callers need `placing`."""
        return self.has_places or depends_on_cluster(self.rules)

    @cached_property
    def numbered(self) -> frozenset[str]:
        """The awards whose number of slots is set by the quota document or the regulation.

        This can include the certificate of merit (Giấy khen).
        """
        return frozenset(a.code for a in self.rules.awards if a.is_limited or a.code in self.quotas)

    @cached_property
    def omitted_levels(self) -> frozenset[str]:
        """The awards that neither the quota document nor the regulation offers the cluster."""
        return omitted_awards(self.rules, self.quotas)

    @cached_property
    def requests(self) -> Mapping[str, frozenset[str]]:
        """The candidate units for each award that is given only on request (`awards_on_request`).

        A unit that holds such an award is left out if it also holds a quota-limited award from an
        authority above the organising office, because it keeps that slot.
        """
        aside = {a.code for a in self.rules.awards if a.beside or a.granted_by == "DISTRICT"}
        higher_awards = self.numbered - aside
        holds = {member.unit: {*member.entrant.facts.holds} for member in self.staying}

        def is_candidate(unit: str, code: str) -> bool:
            if code not in self._aims[unit]:
                return False
            keeps_other_slot = code in holds[unit] and higher_awards & holds[unit]
            return not keeps_other_slot and not self.units[unit].is_only_lowered_from(code)

        return {
            code: frozenset(unit for unit in self._aims if is_candidate(unit, code))
            for code in awards_on_request(self.rules, self.quotas)
        }

    @cached_property
    def _aims(self) -> Mapping[str, frozenset[str]]:
        return {member.unit: member.award.aims(self.rules.titles) for member in self.staying}

    @cached_property
    def room_for_all(self) -> Mapping[str, int]:
        """Stand-in quotas, of one slot per member, for the awards whose quota is not set yet.

        They let the allocation continue to the lower awards.
        """
        return {
            code: len(self.members)
            for code, slots in self.placing.awards.items()
            if slots.unnumbered
        }

    @cached_property
    def open_placing(self) -> Placing:
        """The allocation of awards, assuming that each unset quota has room for every member."""
        return self.placing_with({}, self.room_for_all) if self.room_for_all else self.placing

    @cached_property
    def has_nominations(self) -> bool:
        """Whether a nomination of any current member is recorded, even one that has ended."""
        awards = (member.award for member in self.staying)
        return any(award.nominated or award.titles or award.ended for award in awards)

    @property
    def as_asked(self) -> ClusterResult:
        """This result with no slots filled for the awards that nobody requested.

        A quota is a maximum, and need not be used.
        """
        return self._without_unrequested or self

    @cached_property
    def _without_unrequested(self) -> ClusterResult | None:
        if self.ceilings or not (self.has_nominations or any(self._aims.values())):
            return None
        limited_awards = (
            award
            for award in self.rules.awards
            if award.code in self.numbered and "NOMINATED" in award.before
        )
        ceilings = {award.code: 0 for award in limited_awards if self._is_unasked(award)}
        return replace(self, ceilings=ceilings) if ceilings else None

    def _is_unasked(self, award: AwardRule) -> bool:
        """Return whether the events show that nobody requested an award."""
        code, aims = award.code, self._aims
        requested_levels = {
            level for member in self.staying for level in (*aims[member.unit], *member.award.ended)
        }
        if code in requested_levels or any(member.is_up_for(code) for member in self.staying):
            return False
        placing = self.placing
        lowered_units = (unit for unit, higher in placing.lowered.items() if higher == code)
        due = (*placing.awards[code].inside, *placing.awards[code].contending)
        if not due and any(placing.grounds[u].at_best(code)[1] in aims[u] for u in lowered_units):
            return False
        if self.has_nominations:
            return True
        # Another grantor's decision may still come, unless the unit took a place further down.
        lower = () if award.beside else self.rules.awards[self.rules.rank[code] + 1 :]
        instead = (a.code for a in lower if not (a.beside or a.may_precede(award)))
        lower_with_slots = {other for other in instead if placing.awards[other].number}
        return any(aims[unit] & lower_with_slots for unit in due)

    @cached_property
    def is_decided(self) -> bool:
        """Whether a granting authority has decided on an award for any current member."""
        return any(member.award.decisions for member in self.staying)

    @cached_property
    def went_unverified(self) -> bool:
        """Whether awards were decided with no scorecard verified, so none is awaited.

        Always False under a built-in regulation.
        """
        stages = (member.score.stage for member in self.staying)
        return not self.rules.is_shipped and self.is_decided and "VERIFIED" not in stages

    @cached_property
    def votes(self) -> Mapping[str, Mapping[str, Fraction]]:
        """The share of votes in favour, by unit and award.

        The cluster's ballots count if it voted on that award; otherwise the council's do.
        """
        ballots = [
            (member.unit, recorded.facts)
            for member in self.staying
            for recorded in member.award.past
            if isinstance(recorded.facts, AwardBallotRecorded)
        ]
        of_cluster = {ballot.level for _, ballot in ballots if ballot.voters == "CLUSTER"}
        shares: dict[str, dict[str, Fraction]] = {}
        for unit, ballot in ballots:
            if ballot.voters == "CLUSTER" or ballot.level not in of_cluster:
                share = Fraction(ballot.in_favour, ballot.members)
                shares.setdefault(unit, {})[ballot.level] = share
        return shares

    @cached_property
    def placing(self) -> Placing:
        """The ranks, the grades, who gets each award, and the reasons for each verdict."""
        return self.placing_with({})

    def placing_with(
        self,
        overrides: Mapping[str, Entrant],
        quotas: Mapping[str, int] | None = None,
        loser: str | None = None,
    ) -> Placing:
        """Return the ranks and award allocation for a what-if scenario.

        `overrides` replaces the points and facts of some units. `quotas` adds to or overrides the
        cluster's quotas. The unit `loser` comes last in every unresolved tie.
        """
        orders = {
            level: order
            for (cluster, level), order in self.guidance.ties.items()
            if cluster == self.cluster
        }
        # An order of units still holds if their tie moves to another award of the ladder.
        ladder = [award.code for award in self.rules.awards if not award.beside]
        overall_order = tuple(dict.fromkeys(u for level in ladder for u in orders.get(level, ())))
        if any(orders.get(level) == overall_order for level in ladder):
            orders = dict.fromkeys(ladder, overall_order) | orders
        for level in self.rules.rank if loser else ():
            last = dict.fromkeys((*orders.get(level, ()), str(loser)))
            orders[level] = (*(unit for unit in self.units if unit not in last), *last)
        entrants = (overrides.get(member.unit) or member.entrant for member in self.staying)
        placing = fill_places(
            [e._replace(votes=self.votes[e.unit]) if e.unit in self.votes else e for e in entrants],
            self.rules,
            {**self.quotas, **(quotas or {})},
            orders,
            self.ceilings,
            self.requests,
        )
        has_room = any(places.unasked for places in placing.awards.values())
        return replace(placing, may_grow=has_room and not self.is_decided)

    def within(self, level: str, number: int | None, without: Container[str] = ()) -> Places:
        """Return which candidates for the award `level` fit into `number` slots.

        Units in `without` are excluded. The share of women, a tie-breaker, comes from each unit's
        dossier for that award.
        """
        entrants = []
        for member in self.staying:
            if member.award.stages(level) and member.unit not in without:
                file, votes = member.award.procedure.of(level).file, self.votes.get(member.unit, {})
                women, people = (file.women, file.people) if file else (None, None)
                entrants.append(member.entrant._replace(women=women, people=people, votes=votes))
        order = self.guidance.ties.get((self.cluster, level), ())
        return places_among(entrants, level, number, order, self.rules)


def result_of(
    season: str,
    cluster: str,
    members: Sequence[MemberPlace],
    rules: Regulation,
    histories: Histories,
    *,
    cards: Mapping[str, CardDraft] | None = None,
) -> ClusterResult:
    """Compute a cluster's result from event histories, ignoring irrelevant streams.

    `cards` holds the scorecard projections that the caller has already folded, by stream id.
    """
    facts, units = facts_by_unit(histories, season), {}
    for unit, _ in members:
        card = Scorecard.stream_id(season, unit)
        award = Award.stream_id(season, unit)
        events = histories.get(card, ())
        rows = cards[card].rows if cards and card in cards else in_memory(CardDraft, card, events)
        row = rows[SCORE.name].get((season, unit))
        units[unit] = MemberResult(
            season=season, unit=unit, rules=rules, score=score_in(row) if row else NO_SCORE,
            known=known_of(row, [*facts[SEASON_ITSELF], *facts[unit]]), card_events=events,
            award=Award.folded(award, histories.get(award, ())),
        )  # fmt: skip
    guidance_stream = Guidance.stream_id(season)
    guidance = Guidance.folded(guidance_stream, histories.get(guidance_stream, ()))
    return ClusterResult(
        cluster=cluster, rules=rules, guidance=guidance, members=members, units=units
    )


def cluster_result(
    reckoning: Reckoning, season: str, cluster: str, rules: Regulation | None = None
) -> ClusterResult:
    """Load a cluster's ranks and awards for a season, at the point in time of `reckoning`.

    `rules` defaults to the regulation in force on `reckoning.valid_on`, or without that date to the
    season's last regulation.
    """
    if rules is None:
        year = reckoning.state(Season, season, undated=True)
        rules = reckoning.regulations.of(year, reckoning.valid_on or date.max)
    return _result(reckoning, season, cluster, rules.id)


def result_around(
    reckoning: Reckoning, season: str, unit: str, rules: Regulation
) -> ClusterResult | None:
    """Return the result of the cluster that a unit currently belongs to; None if there is none."""
    homes = (
        cluster
        for cluster, roster in rosters(reckoning, season, reckoning.valid_on).items()
        if (unit, None) in roster
    )
    return next((cluster_result(reckoning, season, cluster, rules) for cluster in homes), None)


@reckoned
def _result(reckoning: Reckoning, season: str, cluster: str, regulation: str) -> ClusterResult:
    year = reckoning.state(Season, season, undated=True)
    members = places(reckoning.state(Cluster, cluster, undated=True), year, reckoning.valid_on)
    result = result_among(
        reckoning, season, cluster, members, reckoning.regulations.by_id(regulation)
    )
    if not any(member.left_on for member in members):
        return result  # so that it does not depend on the other clusters
    return replace(
        result, moved_on=moved_on(rosters(reckoning, season, reckoning.valid_on), cluster)
    )


def own_results(
    reckoning: Reckoning, season: str, units: Iterable[str], rules: Regulation
) -> Mapping[str, MemberResult]:
    """Return each unit's own score, eligibility facts and award state, regardless of cluster."""
    members = [MemberPlace(unit, None) for unit in units]
    return result_among(reckoning, season, NO_CLUSTER, members, rules).units if members else {}


def result_among(
    reckoning: Reckoning,
    season: str,
    cluster: str,
    members: Sequence[MemberPlace],
    rules: Regulation,
) -> ClusterResult:
    """Compute ranks and awards as if only `members` competed in the cluster.

    Pass `NO_CLUSTER` to compare arbitrary units.
    """
    return result_of(
        season, cluster, members, rules, histories_of(reckoning, season, cluster, members)
    )


def histories_of(
    reckoning: Reckoning, season: str, cluster: str, members: Sequence[MemberPlace]
) -> Histories:
    """Load the events needed to compute the result of these cluster members, by stream id."""
    reckoning.expect_complete()
    ratings = PartyRating.stream_prefix(season)
    return reckoning.histories(
        [
            Season.stream_id(season),
            Guidance.stream_id(season),
            *(kind.stream_id(season, unit) for unit, _ in members for kind in OF_A_UNIT),
            *(bearing_on(reckoning, cluster, ratings) if cluster else reckoning.streams(ratings)),
        ]
    )

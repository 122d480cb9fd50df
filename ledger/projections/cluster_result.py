"""A cluster's result for a season: its members' scores, verdicts, ranks and awards.

The units of a cluster compete for a limited number of award slots ("places"), so one unit's outcome
depends on the others. The result is a pure function of the relevant events at a point in time. A
what-if query passes other events, or substitutes one member's data.

A "placing" is the allocation of the slots. To find a unit's award, check `result.has_places`, then
call `result.as_requested.placing.gives(unit)`. `result.placing` uses the full quotas, and so shows
what may still be requested. A `level` is an award's code. An award with `beside` is a title, held
in addition to a ranked award. `guidance` holds the season's quotas and tie-breaking orders.

Standings, a unit's result, what-if queries and hearings use `as_requested`, in which an award that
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
from typing import Protocol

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
from ledger.projections.award_verdicts import STEPS, AwardJudge, EventTest, events_counting
from ledger.projections.card_score import NO_SCORE, Score, score_from_row
from ledger.projections.eligibility import (
    SEASON_ITSELF,
    KnownFacts,
    build_unit_case,
    facts_by_unit,
    known_facts_from_row,
    unit_eligibility_streams,
)
from ledger.projections.projection import rows_in_memory
from ledger.projections.rosters import (
    MemberPlace,
    rosters,
    season_members,
    streams_naming,
    streams_relevant_to,
    transferred_from,
)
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
from ledger.rulebook.scale import TotalCalculator

NO_CLUSTER = ""
"""The code of a pseudo-cluster for the units and streams that belong to no cluster."""
UNIT_AGGREGATES = (Scorecard, Award, Conduct, Matters, UnitGrade)
"""The aggregate types that have one stream per unit and season, and affect its result."""


@dataclass(frozen=True, kw_only=True)
class MemberResult:
    """One unit's score, eligibility facts and award state in a season, under one regulation."""

    season: str
    unit: str
    rules: Regulation
    score: Score
    known_facts: KnownFacts
    award: Award
    card_events: Sequence[AnyRecorded]

    @cached_property
    def card(self) -> Scorecard:
        """The unit's scorecard, folded from `card_events`."""
        return Scorecard.folded(Scorecard.stream_id(self.season, self.unit), self.card_events)

    @property
    def score_event(self) -> AnyRecorded | None:
        """The scorecard event that the unit's current score comes from, or None."""
        return next((r for r in self.card_events if r.position == self.score.position), None)

    @cached_property
    def facts(self) -> Facts:
        """The unit's eligibility facts."""
        return build_unit_case(self.known_facts).facts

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
            holds=tuple(filter(award.is_granted, award.decisions)),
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

    def is_candidate_for(self, level: str) -> bool:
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
        return not self.is_candidate_for(level) and level in map(
            self.award.evaluated_level, self.award.levels
        )

    def _tie_points(self) -> dict[str, Decimal]:
        """Return the unit's points on each tie-breaking criterion that its scorecard has.

        A group of criteria, such as II, is the sum of II.1, II.2 and so on, limited by its own cap
        and those of its subgroups. The result is empty if the unit has no total.
        """
        if not self.rules.tie_criteria or self.score.layer is None:
            return {}
        all_points = self.card.counted_points(Layer(self.score.layer))
        totals = {}
        for group in self.rules.tie_criteria:
            points = {code: value for code, value in all_points.items() if _is_within(code, group)}
            if not points:
                continue
            calculator = TotalCalculator(self.card.scale, rests=self.card.summing.rests)
            limits = calculator.tally(points).limits
            caps = (limit for limit in limits if limit.group and _is_within(limit.group, group))
            corrections = (cap.after - cap.before for cap in caps)
            totals[group] = sum([*points.values(), *corrections], Decimal(0))
        return totals


def _is_within(criterion: str, group: str) -> bool:
    """Return whether a criterion is the group itself or lies below it, as II.1 lies below II."""
    return f"{criterion}.".startswith(f"{group}.")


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
    """The maximum number of slots to fill for each award; see `as_requested`."""
    transferred_units: frozenset[str] = frozenset()
    """The members that left for another cluster."""

    @cached_property
    def current_members(self) -> Sequence[MemberResult]:
        """The members that have not left."""
        return [self.units[unit] for unit, left_on in self.members if left_on is None]

    @cached_property
    def left_on(self) -> Mapping[str, date | None]:
        """The day on which each member left; None if it stays."""
        return dict(self.members)

    @cached_property
    def members_using_slots(self) -> Mapping[str, MemberResult]:
        """The members whose awards use this cluster's slots: all that did not move to another."""
        return {
            unit: member
            for unit, member in self.units.items()
            if unit not in self.transferred_units
        }

    @cached_property
    def ladder(self) -> dict[str, AwardRule | GradeRule]:
        """What the members compete for, highest first: awards, or else titles, or else grades."""
        awards = [award for award in self.rules.awards if not award.beside] or self.rules.awards
        return {rung.code: rung for rung in awards or self.rules.grades}

    @cached_property
    def highest_decided(self) -> Mapping[str, str | None]:
        """The highest rung of the ladder granted to each of `members_using_slots`, or None."""
        rungs = {}
        for unit, member in self.members_using_slots.items():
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
    def needs_placing(self) -> bool:
        """Whether a unit's awards or grade may depend on others, so callers need `placing`."""
        return self.has_places or depends_on_cluster(self.rules)

    @cached_property
    def limited_awards(self) -> frozenset[str]:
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
        titles_and_local_awards = {
            award.code
            for award in self.rules.awards
            if award.beside or award.granted_by == "DISTRICT"  # the organising office
        }
        higher_awards = self.limited_awards - titles_and_local_awards
        holds = {member.unit: {*member.entrant.facts.holds} for member in self.current_members}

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
        """The ranked awards that each current member holds or is still a candidate for."""
        return {
            member.unit: member.award.contended_levels(self.rules.titles)
            for member in self.current_members
        }

    @cached_property
    def stand_in_quotas(self) -> Mapping[str, int]:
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
        return self.placing_with({}, self.stand_in_quotas) if self.stand_in_quotas else self.placing

    @cached_property
    def has_nominations(self) -> bool:
        """Whether a nomination of any current member is recorded, even one that has ended."""
        awards = (member.award for member in self.current_members)
        return any(award.nominated or award.titles or award.ended for award in awards)

    @property
    def as_requested(self) -> ClusterResult:
        """This result with no slots filled for the awards that nobody requested.

        A quota is a maximum, and need not be used.
        """
        return self._without_unrequested or self

    @cached_property
    def _without_unrequested(self) -> ClusterResult | None:
        """A copy in which unrequested awards have no slots; None if that would change nothing."""
        if self.ceilings:  # this is such a copy already
            return None
        has_requests = self.has_nominations or any(self._aims.values())
        if not has_requests:
            return None
        awards_needing_nomination = (
            award
            for award in self.rules.awards
            if award.code in self.limited_awards and "NOMINATED" in award.before
        )
        ceilings = {award.code: 0 for award in awards_needing_nomination if self._is_unasked(award)}
        return replace(self, ceilings=ceilings) if ceilings else None

    def _is_unasked(self, award: AwardRule) -> bool:
        """Return whether the events show that nobody requested an award."""
        if self._was_ever_sought(award.code):
            return False
        slots = self.placing.awards[award.code]
        entitled_units = (*slots.inside, *slots.contending)  # they have a slot, or tie for one
        if not entitled_units and self._is_sought_by_downgrade(award.code):
            return False
        if self.has_nominations:
            return True
        # No nominations were entered. A decision on this award may still come from its grantor,
        # unless an entitled unit has taken a slot of a lower award instead.
        alternatives = self._lower_alternatives(award)
        return any(self._aims[unit] & alternatives for unit in entitled_units)

    def _was_ever_sought(self, level: str) -> bool:
        """Return whether a current member holds an award, or is or was a candidate for it."""
        members = self.current_members
        sought_levels = {
            code for member in members for code in (*self._aims[member.unit], *member.award.ended)
        }
        return level in sought_levels or any(member.is_candidate_for(level) for member in members)

    def _is_sought_by_downgrade(self, level: str) -> bool:
        """Return whether a unit downgraded from `level` seeks the lower award, and so this one."""
        for unit, higher_level in self.placing.lowered_from.items():
            if higher_level == level:
                _, level_after_downgrade = self.placing.grounds[unit].at_best(level)
                if level_after_downgrade in self._aims[unit]:
                    return True
        return False

    def _lower_alternatives(self, award: AwardRule) -> set[str]:
        """Return the lower awards with slots that a unit can take only in place of `award`."""
        if award.beside:
            return set()
        lower_awards = self.rules.awards[self.rules.rank[award.code] + 1 :]
        # Neither a title nor an award that may be granted while `award` is pending replaces it.
        codes = (
            lower.code for lower in lower_awards if not (lower.beside or lower.may_precede(award))
        )
        return {code for code in codes if self.placing.awards[code].number}

    @cached_property
    def is_decided(self) -> bool:
        """Whether a granting authority has decided on an award for any current member."""
        return any(member.award.decisions for member in self.current_members)

    @cached_property
    def went_unverified(self) -> bool:
        """Whether awards were decided with no scorecard verified, so none is awaited.

        Always False under a built-in regulation.
        """
        stages = (member.score.stage for member in self.current_members)
        return not self.rules.is_shipped and self.is_decided and "VERIFIED" not in stages

    @cached_property
    def votes(self) -> Mapping[str, Mapping[str, Fraction]]:
        """The share of votes in favour, by unit and award.

        The cluster's ballots count if it voted on that award; otherwise the council's do.
        """
        ballots = [
            (member.unit, recorded.facts)
            for member in self.current_members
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
        orders = self._tie_orders(loser)
        entrants = (overrides.get(member.unit) or member.entrant for member in self.current_members)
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

    def _tie_orders(self, loser: str | None) -> dict[str, tuple[str, ...]]:
        """Return the order of units that breaks ties, by award, with `loser` last if unlisted."""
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
        if loser:
            for level in self.rules.rank:
                listed_units = dict.fromkeys((*orders.get(level, ()), loser))
                other_units = (unit for unit in self.units if unit not in listed_units)
                orders[level] = (*other_units, *listed_units)
        return orders

    def downgrade_by_rank(self, unit: str, level: str) -> str | None:
        """Return the award that a unit's rank earns, if its downgrade is not below `level`."""
        placing, rank = self.open_placing, self.rules.rank
        if not (higher := placing.lowered_from.get(unit)):
            return None
        _, lower = placing.grounds[unit].at_best(higher)
        return higher if lower and rank[level] >= rank[lower] else None

    def unconfirmed_downgrade(self, unit: str, level: str) -> str | None:
        """Return an award that no quota offers, from which a unit may be downgraded to `level`.

        Without a quota document, nobody can say that the cluster had no slot for that award.
        """
        grounds = self.open_placing.grounds.get(unit)
        if self.quotas or level in self.limited_awards or not grounds:
            return None
        higher_awards = self.rules.in_order(self.omitted_levels - {level})
        return next((a for a in higher_awards if grounds.at_best(a) == (a, level)), None)

    def places_for_award(
        self, level: str, number: int | None, without: Container[str] = ()
    ) -> Places:
        """Return which candidates for the award `level` fit into `number` slots.

        Units in `without` are excluded. The share of women, a tie-breaker, comes from each unit's
        dossier for that award.
        """
        entrants = []
        for member in self.current_members:
            if member.award.stages(level) and member.unit not in without:
                file = member.award.procedure.steps_for(level).file
                votes = self.votes.get(member.unit, {})
                women, people = (file.women, file.people) if file else (None, None)
                entrants.append(member.entrant._replace(women=women, people=people, votes=votes))
        order = self.guidance.ties.get((self.cluster, level), ())
        return places_among(entrants, level, number, order, self.rules)


def result_from_histories(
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
    facts = facts_by_unit(histories, season)
    units = {}
    for unit, _ in members:
        card = Scorecard.stream_id(season, unit)
        award = Award.stream_id(season, unit)
        events = histories.get(card, ())
        rows = (
            cards[card].rows if cards and card in cards else rows_in_memory(CardDraft, card, events)
        )
        row = rows[SCORE.name].get((season, unit))
        units[unit] = MemberResult(
            season=season, unit=unit, rules=rules, score=score_from_row(row) if row else NO_SCORE,
            known_facts=known_facts_from_row(row, [*facts[SEASON_ITSELF], *facts[unit]]),
            card_events=events,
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
        rules = reckoning.regulations.for_season(year, reckoning.valid_on or date.max)
    return _result(reckoning, season, cluster, rules.id)


def result_of_units_cluster(
    reckoning: Reckoning, season: str, unit: str, rules: Regulation
) -> ClusterResult | None:
    """Return the result of the unit's cluster as of `reckoning`; None if it is in none."""
    homes = (
        cluster
        for cluster, roster in rosters(reckoning, season, reckoning.valid_on).items()
        if (unit, None) in roster
    )
    return next((cluster_result(reckoning, season, cluster, rules) for cluster in homes), None)


@reckoned
def _result(reckoning: Reckoning, season: str, cluster: str, regulation: str) -> ClusterResult:
    year = reckoning.state(Season, season, undated=True)
    members = season_members(
        reckoning.state(Cluster, cluster, undated=True), year, reckoning.valid_on
    )
    result = result_among(
        reckoning, season, cluster, members, reckoning.regulations.by_id(regulation)
    )
    if not any(member.left_on for member in members):
        return result  # so that it does not depend on the other clusters
    return replace(
        result,
        transferred_units=transferred_from(rosters(reckoning, season, reckoning.valid_on), cluster),
    )


def member_results(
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
    return result_from_histories(
        season, cluster, members, rules, cluster_histories(reckoning, season, cluster, members)
    )


def cluster_histories(
    reckoning: Reckoning, season: str, cluster: str, members: Sequence[MemberPlace]
) -> Histories:
    """Load the events needed to compute the result of these cluster members, by stream id.

    The award streams have the verdicts and review flags by date: see `award_history`.
    """
    reckoning.expect_complete()
    ratings = PartyRating.stream_prefix(season)
    histories = reckoning.histories(
        [
            Season.stream_id(season),
            Guidance.stream_id(season),
            *(kind.stream_id(season, unit) for unit, _ in members for kind in UNIT_AGGREGATES),
            *(
                streams_relevant_to(reckoning, cluster, ratings)
                if cluster
                else reckoning.streams(ratings)
            ),
        ]
    )
    for unit, _ in members:
        if histories[stream := Award.stream_id(season, unit)]:
            histories[stream] = award_history(reckoning, season, unit)
    return histories


def award_by_date(reckoning: Reckoning, season: str, unit: str) -> Award:
    """Return a unit's awards as users see them, with the verdicts and review flags by date."""
    stream = Award.stream_id(season, unit)
    has_events = reckoning.histories([stream])[stream]
    return Award.folded(stream, award_history(reckoning, season, unit) if has_events else ())


def awards_by_date(reckoning: Reckoning, season: str) -> dict[str, Award]:
    """Return `award_by_date` for each unit that has award events in a season."""
    units = [Award.part(stream, "unit") for stream in reckoning.below(Award.stream_prefix(season))]
    streams = (stream for unit in units for stream in unit_eligibility_streams(season, unit))
    reckoning.histories([*dict.fromkeys(streams)])  # one query for all of them
    return {unit: award_by_date(reckoning, season, unit) for unit in units}


def step_by_date(reckoning: Reckoning, event: AnyRecorded) -> AnyRecorded:
    """Return a valid nomination, proposal or decision with its verdict by date, else the event."""
    if type(event.facts) not in STEPS:
        return event
    history = award_history(reckoning, *event.stream.split("/")[1:])
    return next((step for step in history if step.position == event.position), event)


def with_steps_by_date(
    reckoning: Reckoning, histories: Histories
) -> dict[str, tuple[AnyRecorded, ...]]:
    """Return stored histories with only the awards' verdicts replaced, for replays."""
    return {
        stream: tuple(step_by_date(reckoning, r) for r in past) if Award.owns(stream) else (*past,)
        for stream, past in histories.items()
    }


@reckoned
def award_history(reckoning: Reckoning, season: str, unit: str) -> tuple[AnyRecorded, ...]:
    """Return a unit's award events as typing in the order of days would have given them."""
    ratings = streams_naming(reckoning, unit, PartyRating.stream_prefix(season))
    streams = [Award.stream_id(season, unit), *unit_eligibility_streams(season, unit), *ratings]
    ranking = ClusterRanking(reckoning, season, unit)
    histories = reckoning.histories(streams)
    return tuple(
        AwardJudge(season, unit, histories, ranking, reckoning.regulations.by_id).history()
    )


class EventSource(Protocol):
    """Where stored events are read from: the journal, or a view of it."""

    def streams(self, prefix: str) -> Sequence[str]:
        """Return the ids of the streams that begin with a prefix, in order."""
        ...

    def histories(self, streams: Sequence[str]) -> Histories:
        """Return the events of streams, by stream."""
        ...


@dataclass
class ClusterRanking:
    """Reads a unit's cluster on demand, to tell an `AwardJudge` what the unit's rank earned.

    `loaded` holds the streams read so far. Those put there beforehand replace the stored ones.
    """

    source: EventSource
    season: str
    unit: str
    loaded: dict[str, Sequence[AnyRecorded]] = field(default_factory=dict)

    def _load(self, streams: Sequence[str]) -> Histories:
        if unread := [stream for stream in streams if stream not in self.loaded]:
            self.loaded |= self.source.histories(unread)
        return {stream: self.loaded[stream] for stream in streams}

    @cached_property
    def _clusters(self) -> list[Cluster]:
        histories = self.source.histories(self.source.streams(Cluster.stream_prefix()))
        return [Cluster.folded(stream, history) for stream, history in histories.items()]

    def _home(self, day: date | None) -> tuple[str, list[MemberPlace]]:
        """Return the code and members of the unit's cluster on a day; no members without one."""
        stream = Season.stream_id(self.season)
        year = Season.folded(stream, self._load([stream])[stream])
        for cluster in self._clusters:
            members = season_members(cluster, year, day)
            if cluster.council == year.council and (self.unit, None) in members:
                return Cluster.part(cluster.stream, "cluster"), members
        return NO_CLUSTER, []

    def histories(self, day: date | None) -> Histories:
        """Return the streams on which the ranking of the unit's cluster on a day depends."""
        _, members = self._home(day)
        return self._load(
            [
                Guidance.stream_id(self.season),
                *(kind.stream_id(self.season, m.unit) for m in members for kind in UNIT_AGGREGATES),
                *self.source.streams(PartyRating.stream_prefix(self.season)),
            ]
        )

    def lowered_from(
        self, level: str, rules: Regulation, day: date | None, counts: EventTest, *, nominates: bool
    ) -> str | None:
        """Return the higher award from which the unit's rank shows it downgraded to `level`.

        For a nomination that counts only if a quota gives the unit the higher award.
        """
        cluster, members = self._home(day)
        if not members:
            return None
        histories = {**self._load([Season.stream_id(self.season)]), **self.histories(day)}
        result = result_from_histories(
            self.season, cluster, members, rules, events_counting(histories, counts)
        )
        higher = result.downgrade_by_rank(self.unit, level)
        if not nominates:
            return higher or result.unconfirmed_downgrade(self.unit, level)
        has_quota_slot = higher and result.placing.awards[higher].number is not None
        return higher if has_quota_slot and higher not in omitted_awards(rules, quotas=()) else None

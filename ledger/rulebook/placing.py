"""Rank the units of a cluster, and allocate the limited grades and awards among them.

In names here, a "place" is one slot of an award, a "number" is its quota, and "inside" lists the
units that get a slot. Awards form a ladder, highest first; a title (`beside`) is held in addition
to them. A `by_place` award goes by rank, and a `lowered_only` one is meant for downgraded units.
A unit's "grounds" evaluate its facts against the conditions of each award.

Grade quotas apply first. Then each award is filled in rank order from the units that qualify and
hold no higher one; titles are filled separately. A downgraded ("lowered") unit falls from the award
that its rank earned, and the next unit moves up. A unit with a missing fact keeps its slot
meanwhile. An award at the office's discretion (Giấy khen) is filled like any other if it has a
quota; otherwise it lists only the units downgraded or capped to it. The result is advice: people
nominate and decide.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from fractions import Fraction
from functools import cached_property
from itertools import pairwise
from operator import attrgetter
from typing import Any, NamedTuple

from ledger.rulebook.case import BeyondGradeQuota, Facts
from ledger.rulebook.eligibility import GradeVerdict, UnitGrounds
from ledger.rulebook.quota import Candidate, Places, TieState, fill_quota, share_of
from ledger.rulebook.regulation import AwardRule, Regulation, ShareLimit


class Entrant(NamedTuple):
    """A unit of the cluster, with its facts and the data used to break ties.

    `women` of `people` is its share of female staff. `votes` maps each award that had a ballot
    to the unit's share of the votes. `ranks_by` replaces its points for ranking, if set.
    `criteria` has its points on the tie-breaking criteria.
    """

    unit: str
    facts: Facts
    women: int | None = None
    people: int | None = None
    votes: Mapping[str, Fraction] = {}
    ranks_by: Decimal | None = None
    criteria: Mapping[str, Decimal] = {}


class AwardPlaces(NamedTuple):
    """The allocation of one award's slots.

    - `number`: the quota; None if there is no limit, or while `unnumbered`.
    - `inside`: the units with a slot, in order, without those still `contending`.
    - `tied`, `contending`: the units tied for the last slot, and those that may yet get one.
    - `moved_up`: for each unit that has a slot only because others do not, those others.
    - `unnumbered`: the award goes by rank, but nobody has set its quota.
    - `settled`: no open tie or missing quota, here or at a higher award, can change `inside`.
    - `order`: the council's order of the tied units, if that broke the tie.
    - `unasked`: how many further slots nobody requested; `number` excludes them.
    - `on_request`: the award has no quota, and is filled only with units put forward for it.
    - `used_by`: units that have a higher slot and were also granted this award of the office.
      Each uses up one of `number`, and is not `inside`.
    - `rounded_away`: `number` is 0 only because this cluster's share is less than one unit.
    """

    number: int | None
    inside: tuple[str, ...]
    tied: tuple[str, ...] = ()
    state: TieState = "NONE"
    source: str | None = None
    contending: tuple[str, ...] = ()
    moved_up: Mapping[str, tuple[str, ...]] = {}
    unnumbered: bool = False
    settled: bool = True
    order: tuple[str, ...] = ()
    unasked: int = 0
    on_request: bool = False
    used_by: tuple[str, ...] = ()
    rounded_away: bool = False

    @property
    def limit(self) -> int | None:
        """The quota to check commands against; None if it is unset or `rounded_away`.

        A share that rounds to zero here may be intended for all clusters taken together.
        """
        return None if self.rounded_away else self.number


@dataclass(frozen=True)
class Placing:
    """The ranks, grades and awards of a cluster; a unit without points has no rank.

    `grades` are the computed ones, whatever was decided. `grounds` holds each unit's
    eligibility findings. `lowered_from` maps a downgraded unit to the award that its rank had
    earned. `in_per_cent` means that the scorecards have different scales and were compared as
    percentages. `may_grow` means that unrequested slots can still be used. `has_places` means
    that the regulation or a quota document allots slots; otherwise `awards` only lists the
    highest award for which each unit qualifies.
    """

    ranks: Mapping[str, int]
    grades: Mapping[str, GradeVerdict]
    awards: Mapping[str, AwardPlaces]
    grounds: Mapping[str, UnitGrounds]
    lowered_from: Mapping[str, str]
    in_per_cent: bool
    may_grow: bool = False
    has_places: bool = False

    def awards_of(self, unit: str) -> tuple[str, ...]:
        """Return the awards in which a unit has a slot: at most one of the ladder, and titles."""
        return tuple(code for code, places in self.awards.items() if unit in places.inside)

    def tied_awards_of(self, unit: str) -> tuple[str, ...]:
        """Return the awards that a unit may still get, depending on an open tie."""
        return tuple(code for code, places in self.awards.items() if unit in places.contending)

    def units_granted(self, code: str) -> list[str]:
        """Return the units that were granted an award, whether or not they have a slot."""
        return [unit for unit in self.holders if code in self.grounds[unit].facts.holds]

    @cached_property
    def holders(self) -> Sequence[str]:
        """The units that were granted any award. If there is one, all points count as settled."""
        return [unit for unit, grounds in self.grounds.items() if grounds.facts.holds]

    @cached_property
    def ties_are_overtaken(self) -> bool:
        """Whether there are open ties, and all slots for which they contend are granted."""
        contested_slots = {
            code: slots.number for code, slots in self.awards.items() if slots.contending
        }
        return bool(contested_slots) and all(
            len(self.units_granted(code)) >= (number or 0)
            for code, number in contested_slots.items()
        )

    @cached_property
    def is_provisional(self) -> bool:
        """Whether unsettled points, a missing fact, a tie or a nomination may change the slots.

        Once an award is granted, the points behind it count as settled. So does a tie for slots
        that are all granted.
        """
        cases = (grounds.facts for grounds in self.grounds.values())
        if self.may_grow or (not self.holders and any(map(points_may_change, cases))):
            return True
        return any(
            (slots.unnumbered if self.ties_are_overtaken else not slots.settled)
            or any(self.grounds[unit].verdict(code).headline == "PENDING" for unit in slots.inside)
            for code, slots in self.awards.items()
        )


def points_may_change(facts: Facts) -> bool:
    """Return whether points are provisional; False for a unit with no self-score or points."""
    return facts.points_provisional and not (facts.no_self_score and facts.points is None)


def has_places(rules: Regulation, quotas: Collection[str] = ()) -> bool:
    """Return whether any award goes by rank or has a quota; `quotas` names those given one."""
    return any(a.by_place or a.is_limited or a.code in quotas for a in rules.awards)


def depends_on_cluster(rules: Regulation) -> bool:
    """Return whether a unit's grade or awards may depend on more than its own case."""
    return not rules.is_shipped and (
        has_places(rules) or bool(rules.grades) or any(award.needs for award in rules.awards)
    )


def omitted_awards(rules: Regulation, quotas: Collection[str]) -> frozenset[str]:
    """Return the awards of the ladder that are not on offer to a cluster.

    These have a quota neither in the regulation nor in the cluster's quota document, whose award
    codes are `quotas`. If that names no award of the ladder, they are only those with the same
    conditions as the next lower award.

    >>> from ledger.rulebook.regulation import regulation
    >>> sorted(omitted_awards(regulation(), ["CITY_FLAG"])), *omitted_awards(regulation(), [])
    (['CITY_MERIT', 'GOV_FLAG'], 'GOV_FLAG')
    >>> sorted(omitted_awards(regulation(), ["LOCAL_MERIT"]))
    ['CITY_FLAG', 'CITY_MERIT', 'GOV_FLAG']
    """
    ladder = _by_rank(rules, quotas)
    if not any(award.code in quotas for award in ladder):
        conditions = attrgetter("threshold", "threshold_percent", "party_least", "needs")
        ladder = [
            award
            for award, lower in pairwise(ladder)
            if conditions(award) == conditions(lower) and not award.by_place
        ]
    return frozenset(
        award.code for award in ladder if not (award.is_limited or award.code in quotas)
    )


def awards_on_request(rules: Regulation, quotas: Collection[str]) -> frozenset[str]:
    """Return the awards that are filled only with the units put forward for them.

    These are the `omitted_awards`, and those without a quota that rank above one with a quota.
    """
    ladder = _by_rank(rules, quotas)
    limited_ranks = [
        rank for rank, award in enumerate(ladder) if award.is_limited or award.code in quotas
    ]
    above = (
        award.code
        for rank, award in enumerate(ladder[: max(limited_ranks, default=0)])
        if rank not in limited_ranks
    )
    return omitted_awards(rules, quotas).union(above)


def open_awards(rules: Regulation, quotas: Collection[str] = ()) -> list[AwardRule]:
    """Return the awards and titles that a unit can reach without being lowered."""
    awards = []
    for award in rules.awards:
        has_number = award.is_limited or award.code in quotas
        if not award.lowered_only or (award.at_discretion and has_number):
            awards.append(award)
    return awards


def _by_rank(rules: Regulation, quotas: Collection[str]) -> list[AwardRule]:
    """Return the `open_awards` without the titles, highest first."""
    return [award for award in open_awards(rules, quotas) if not award.beside]


def comparable_scores(
    figures: Mapping[str, tuple[Decimal | None, Decimal | None]],
) -> tuple[dict[str, Decimal], bool]:
    """Turn (points, scale) pairs into ranking scores, and say whether these are percentages.

    >>> comparable_scores({"A": (Decimal(108), Decimal(120)), "B": (Decimal(108), Decimal(150))})
    ({'A': Decimal('90'), 'B': Decimal('72')}, True)
    """
    scored_units = {
        unit: (points, scale) for unit, (points, scale) in figures.items() if points is not None
    }
    scales_differ = len({scale for _, scale in scored_units.values() if scale}) > 1
    return {
        unit: points * 100 / scale if scales_differ and scale else points
        for unit, (points, scale) in scored_units.items()
    }, scales_differ


def ranks_of(figures: Mapping[str, Decimal]) -> dict[str, int]:
    """Return each unit's rank, best first; equal scores share a rank.

    >>> ranks_of({"A": Decimal(8), "B": Decimal(9), "C": Decimal(9)})
    {'B': 1, 'C': 1, 'A': 3}
    """
    first_with: dict[Decimal, int] = {}
    in_order = sorted(figures, key=lambda unit: (-figures[unit], unit))
    return {unit: first_with.setdefault(figures[unit], n) for n, unit in enumerate(in_order, 1)}


def fill_places(
    entrants: Sequence[Entrant],
    rules: Regulation,
    quotas: Mapping[str, int] | None = None,
    council_orders: Mapping[str, Sequence[str]] | None = None,
    ceilings: Mapping[str, int] | None = None,
    requests: Mapping[str, Collection[str]] | None = None,
) -> Placing:
    """Compute the ranks, grades and award slots of a cluster.

    `quotas` come from the annual guidance, and override the regulation's `places`.
    `council_orders` maps an award to the council's order of tied units. `ceilings` reduce
    existing quotas; an award that needs a title, or is a share of it, still uses the title's
    full quota. `requests` lists the units put forward for each of the `awards_on_request`.
    """
    cluster = _ClusterAllocator(entrants, rules, quotas or {}, council_orders or {})
    grades = cluster.limit_grades() if rules.grades else {}
    awards = cluster.fill_titles()
    cluster.ceilings, cluster.requests = ceilings or {}, requests or {}
    for award in rules.awards:
        if award.beside and award.code in cluster.ceilings:
            awards |= cluster.fill([award], falls_to={})  # again, now under its ceiling
    ladder = [award for award in rules.awards if not award.beside]
    # Fill the ladder ignoring downgrades, find where each downgraded unit falls, then fill again.
    on_merit = cluster.fill(ladder, falls_to={})
    lowered_from, falls_to = cluster.find_downgrades(on_merit)
    after_downgrades = cluster.fill(ladder, falls_to) if falls_to else on_merit
    for code, places in after_downgrades.items():
        # A tie that is open before lowering may decide how far a unit falls.
        awards[code] = places._replace(settled=places.settled and on_merit[code].settled)
    in_order = {award.code: awards[award.code] for award in rules.awards}
    return Placing(
        cluster.ranks, grades, in_order, cluster.grounds, lowered_from, cluster.in_per_cent,
        has_places=has_places(rules, cluster.quotas),
    )  # fmt: skip


def places_among(
    entrants: Sequence[Entrant],
    code: str,
    number: int | None,
    order: Sequence[str],
    rules: Regulation,
) -> Places:
    """Return who gets `number` slots of an award, ignoring eligibility; all if it is None."""
    candidates = _ClusterAllocator(entrants, rules, {}, {}).candidates(
        [e.unit for e in entrants], code
    )
    return fill_quota(candidates, len(entrants) if number is None else number, order, rules)[0]


@dataclass
class _OpenTie:
    """An unresolved tie, which carries down the ladder.

    If A and B tie for one slot, one of them will lose, though it is not known which. So the next
    award reserves one slot for the pair, lists both as contending, and fills only its other slots.
    """

    units: tuple[str, ...] = ()
    losers: int = 0  # how many of them will miss out and still need a lower slot

    def reserve_slots(
        self, competitors: Sequence[str], ranks: Mapping[str, int], free_slots: int
    ) -> tuple[int, tuple[str, ...]]:
        """Return how many slots of an award are kept for the losers, and who contends for them."""
        waiting = tuple(unit for unit in self.units if unit in competitors)
        if not waiting:
            return 0, ()
        tie_rank = min(ranks[unit] for unit in waiting)
        slots_left = free_slots - sum(ranks[unit] < tie_rank for unit in competitors)
        peers = [unit for unit in competitors if ranks[unit] == tie_rank and unit not in self.units]
        # If too few slots are left, other units of the same rank join the tie.
        if 0 < slots_left < min(self.losers, len(waiting)) + len(peers):
            waiting = (*waiting, *peers)
            self.units = (*self.units, *peers)
            self.losers += len(peers)
        reserved_slots = min(self.losers, len(waiting), max(slots_left, 0))
        return reserved_slots, waiting if reserved_slots else ()

    def carry_down(self, reserved_slots: int, newly_tied: Sequence[str], tied_slots: int) -> None:
        """Deduct the losers that got a slot, and add the units that now tie for `tied_slots`."""
        self.losers -= reserved_slots
        if newly_tied:
            self.losers += len(newly_tied) - tied_slots
        self.units = (*(self.units if self.losers else ()), *newly_tied)


class _ClusterAllocator:
    """The units of a cluster while their grades and awards are worked out."""

    def __init__(
        self,
        entrants: Sequence[Entrant],
        rules: Regulation,
        quotas: Mapping[str, int],
        council_orders: Mapping[str, Sequence[str]],
    ) -> None:
        self.rules, self.quotas, self.council_orders = rules, quotas, council_orders
        self.by_rank = _by_rank(rules, quotas)
        self.entrants = {entrant.unit: entrant for entrant in entrants}
        self.grounds = {entrant.unit: UnitGrounds(entrant.facts, rules) for entrant in entrants}
        self.figures, self.in_per_cent = comparable_scores(
            {
                entrant.unit: (
                    entrant.facts.points if entrant.ranks_by is None else entrant.ranks_by,
                    entrant.facts.scale,
                )
                for entrant in entrants
            }
        )
        self.ranks = ranks_of(self.figures)
        self.grade_by_unit: dict[str, str | None] = {}
        self.titles: dict[str, AwardPlaces] = {}
        self.ceilings: Mapping[str, int] = {}
        self.requests: Mapping[str, Collection[str]] = {}

    def limit_grades(self) -> dict[str, GradeVerdict]:
        """Return each unit's grade; those beyond a grade's limit fall to the next."""
        rules = self.rules
        grades = {unit: grounds.grade() for unit, grounds in self.grounds.items()}
        self.grade_by_unit = {unit: grades[unit].highest for unit in self.ranks}
        higher_count = 0
        for rule in rules.grades:
            holders = [unit for unit in self.ranks if grades[unit].highest == rule.code]
            if rule.at_most is None:
                higher_count += len(holders)
                continue
            number = self._allowed_number(rule.at_most, higher_count)
            slots, contending = fill_quota(self.candidates(holders, rule.code), number, (), rules)
            higher_count += min(number, len(holders))
            for unit in {*holders} - {*slots.inside}:
                beyond = BeyondGradeQuota(rule.code, number, tied=unit in contending)
                self._suppose(unit, beyond=(*self.grounds[unit].facts.beyond, beyond))
                grades[unit] = self.grounds[unit].grade()
        for unit in self.ranks:
            decided_grade = self.grounds[unit].facts.grade
            self.grade_by_unit[unit] = (
                decided_grade if decided_grade in rules.grade_rank else grades[unit].highest
            )
        return grades

    def fill_titles(self) -> dict[str, AwardPlaces]:
        """Return who gets each title; the lowest first, since a higher one may need it."""
        for title in reversed([award for award in self.rules.awards if award.beside]):
            self.titles |= self.fill([title], {})
            slots = self.titles[title.code]
            for unit in self.ranks.keys() - {*slots.inside, *slots.contending}:
                if not slots.unnumbered:
                    self._suppose(unit, lacks=(*self.grounds[unit].facts.lacks, title.code))
        return dict(self.titles)

    def fill(
        self, awards: Sequence[AwardRule], falls_to: Mapping[str, str | None]
    ) -> dict[str, AwardPlaces]:
        """Allocate the slots of `awards`, highest first, giving each unit at most one.

        `falls_to` maps each downgraded unit to the highest award that it can still get.
        """
        slots_by_award: dict[str, AwardPlaces] = {}
        placed_units: set[str] = set()
        slots_given = 0
        is_settled = True
        tie = _OpenTie()
        for award in awards:
            competitors = [
                unit
                for unit in self.ranks
                if unit not in placed_units and self._competes_for(unit, award, falls_to)
            ]
            quota = self._quota(award, slots_given)
            number = quota and min(quota, self.ceilings.get(award.code, quota))
            on_request = award.code in self.requests
            needs_quota = number is None and award.by_place
            if needs_quota and not on_request:
                break  # its winners are unknown, so it and all lower awards stay unfilled
            lacks_number = needs_quota and not self.quotas
            used_by: tuple[str, ...] = ()
            if number:
                used_by = tuple(self._holders_with_higher_slot(award, number, slots_by_award))
            free_slots = len(competitors) if number is None else max(number - len(used_by), 0)

            reserved_slots, waiting = tie.reserve_slots(competitors, self.ranks, free_slots)
            unreserved_slots = free_slots - reserved_slots
            untied_units = [unit for unit in competitors if unit not in tie.units]
            council_order = self.council_orders.get(award.code, ())
            slots, newly_tied = fill_quota(
                self.candidates(untied_units, award.code),
                unreserved_slots, council_order, self.rules,
            )  # fmt: skip
            tie.carry_down(reserved_slots, newly_tied, unreserved_slots - len(slots.inside))

            # Once a tie has no losers left, each of its units is sure of some slot.
            placed_units |= {*slots.inside} | ({*waiting} - {*tie.units})
            last_slot = slots_given + free_slots
            slots_given += free_slots if newly_tied else reserved_slots + len(slots.inside)
            is_settled = is_settled and not (newly_tied or lacks_number)
            left_out = [
                unit for unit in self.ranks if unit not in placed_units and unit not in tie.units
            ]
            moved_up = {} if number is None else self._moved_up(slots.inside, left_out, last_slot)
            ordered_by_council = slots.tied if slots.state == "DECIDED" else ()
            slots_by_award[award.code] = AwardPlaces(
                number, slots.inside, slots.tied, slots.state, slots.source,
                contending=(*waiting, *newly_tied),
                moved_up=moved_up, unnumbered=lacks_number, settled=is_settled,
                order=tuple(unit for unit in council_order if unit in ordered_by_council),
                unasked=(quota or 0) - (number or 0), on_request=on_request, used_by=used_by,
                rounded_away=self._is_rounded_away(award),
            )  # fmt: skip
        for award in awards[len(slots_by_award) :]:
            slots_by_award[award.code] = self._unfilled_award(award, slots_given)
        return slots_by_award

    def _unfilled_award(self, award: AwardRule, higher_slots: int) -> AwardPlaces:
        number = self._quota(award, higher_slots)
        return AwardPlaces(
            number, inside=(), unnumbered=number is None and award.by_place, settled=False,
            rounded_away=self._is_rounded_away(award),
        )  # fmt: skip

    def find_downgrades(
        self, on_merit: dict[str, AwardPlaces]
    ) -> tuple[dict[str, str], dict[str, str | None]]:
        """Return the awards that downgraded units fall from, and those that they fall to."""
        discretionary_award = next(
            (award.code for award in self.by_rank if award.at_discretion), None
        )
        highest_reached: dict[str, str] = {}
        for code, places in reversed(on_merit.items()):
            highest_reached |= dict.fromkeys((*places.inside, *places.contending), code)
        lowered_from: dict[str, str] = {}
        falls_to: dict[str, str | None] = {}
        for unit, grounds in self.grounds.items():
            earned_award = highest_reached.get(unit)
            if earned_award:
                _, after_downgrade = grounds.at_best(earned_award)  # if missing facts turn out well
                if after_downgrade != earned_award:
                    lowered_from[unit] = earned_award
                    falls_to[unit] = after_downgrade
                    continue
            if earned_award in {None, discretionary_award} and grounds.is_downgraded:
                # So that it does not move up into a slot that another unit vacates.
                falls_to[unit] = discretionary_award
        return lowered_from, falls_to

    def _moved_up(
        self, inside: Sequence[str], left_out: Sequence[str], last_slot: int
    ) -> dict[str, tuple[str, ...]]:
        """Map each unit inside that ranks below `last_slot` to the better-ranked units left out."""
        return {
            unit: tuple(other for other in left_out if self.ranks[other] < self.ranks[unit])
            for unit in inside
            if self.ranks[unit] > last_slot
        }

    def _holders_with_higher_slot(
        self, award: AwardRule, number: int, higher: Mapping[str, AwardPlaces]
    ) -> Iterator[str]:
        """Yield the units that were granted the office's own `award` and have a higher slot.

        Each uses up one slot of `award`. A unit whose higher slot was granted to others is skipped,
        because it holds this award instead. If the grants exceed `number`, nothing is yielded,
        because the excess cannot be attributed to a particular unit.
        """
        holds = {unit: entrant.facts.holds for unit, entrant in self.entrants.items()}
        if sum(award.code in codes for codes in holds.values()) > number:
            return
        for code, places in higher.items():
            if award.may_precede(self.rules.awards[self.rules.rank[code]]):
                grantees = [unit for unit in holds if code in holds[unit]]
                is_full = places.number is not None and len(grantees) >= places.number
                holders = (unit for unit in places.inside if award.code in holds[unit])
                yield from (unit for unit in holders if unit in grantees or not is_full)

    def _competes_for(
        self, unit: str, award: AwardRule, falls_to: Mapping[str, str | None]
    ) -> bool:
        """Return whether a unit takes part in the filling of an award."""
        grounds, rank = self.grounds[unit], self.rules.rank
        eligible_units = self.requests.get(award.code, self.ranks)  # all, unless it is on request
        if unit not in eligible_units:
            return False
        if unit in falls_to:
            best_remaining = falls_to[unit]
            if best_remaining is None or rank[award.code] < rank[best_remaining]:
                return False
            if award.code == best_remaining:
                return grounds.qualifies_for(best_remaining)
        if award.lowered_only and award not in self.by_rank:
            # Nobody gets this award by rank: it must be the best that the unit could get at all.
            if not grounds.qualifies_for(award.code):
                return False
            top_award = next((rule for rule in self.rules.awards if not rule.beside), award)
            before_downgrade, after_downgrade = grounds.at_best(top_award.code)
            return before_downgrade == after_downgrade == award.code
        return grounds.qualifies_for(award.code)

    def _quota(self, award: AwardRule, higher: int) -> int | None:
        """Return an award's quota, or None; `higher` counts the slots of higher awards."""
        numbers = [self.quotas.get(award.code, award.places)]
        # An explicit quota overrides a share that would round down to no unit.
        if award.at_most and not (
            award.code in self.quotas and self._rounds_to_zero(award.at_most)
        ):
            numbers.append(self._allowed_number(award.at_most, higher))
        return min((number for number in numbers if number is not None), default=None)

    def _is_rounded_away(self, award: AwardRule) -> bool:
        is_set = award.code in self.quotas or award.places == 0
        return award.at_most is not None and not is_set and self._rounds_to_zero(award.at_most)

    def _rounds_to_zero(self, limit: ShareLimit) -> bool:
        """Return whether a share of a non-empty group rounds down to no unit."""
        base = self._share_base(limit)
        return base > 0 and not share_of(limit, base)

    def _allowed_number(self, limit: ShareLimit, higher: int) -> int:
        """Return the quota that a share gives, less `higher` if the share includes those."""
        return max(
            share_of(limit, self._share_base(limit)) - (higher if limit.with_higher else 0), 0
        )

    def _share_base(self, limit: ShareLimit) -> int:
        """Return the number of units that a share is taken of; a grade includes better ones."""
        ranks = self.rules.grade_rank
        units: Collection[str] = self.entrants
        if limit.of in ranks:
            units = [
                unit
                for unit, grade in self.grade_by_unit.items()
                if grade and ranks[grade] <= ranks[limit.of]
            ]
        elif limit.of in self.rules.rank:
            units = [unit for unit in self.ranks if self.grounds[unit].qualifies_for(limit.of)]
        count = len(units)
        if (title := self.titles.get(limit.of)) and title.number is not None:
            count = min(count, title.number)
        return count

    def candidates(self, units: Sequence[str], code: str) -> list[Candidate]:
        """Return the units with their scores and tie-breaking data for an award or grade."""
        entrants = (self.entrants[unit] for unit in units)
        return [
            Candidate(
                entrant.unit,
                self.figures.get(entrant.unit),
                entrant.women,
                entrant.people,
                entrant.votes.get(code),
                entrant.criteria,
            )
            for entrant in entrants
        ]

    def _suppose(self, unit: str, **facts: Any) -> None:  # noqa: ANN401 — any fields of Facts
        """Re-evaluate a unit's eligibility with some of its facts replaced."""
        self.grounds[unit] = UnitGrounds(self.grounds[unit].facts._replace(**facts), self.rules)

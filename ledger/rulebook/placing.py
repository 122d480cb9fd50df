"""Rank the units of a cluster, and allocate the limited grades and awards among them.

In names here, a "place" is one slot of an award, a "number" is its quota, and "inside" lists the
units that get a slot. Awards form a ladder, highest first; a title is held in addition to them.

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

from ledger.rulebook.case import Beyond, Facts
from ledger.rulebook.eligibility import GradeVerdict, UnitGrounds
from ledger.rulebook.quota import Candidate, Places, TieState, contest, share_of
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

        A share that rounds to zero may be meant of all clusters together.
        """
        return None if self.rounded_away else self.number


@dataclass(frozen=True)
class Placing:
    """The ranks, grades and awards of a cluster; a unit without points has no rank.

    `grades` are the computed ones, whatever was decided. `grounds` holds each unit's
    eligibility findings. `lowered` maps a downgraded unit to the award that its rank had
    earned. `in_per_cent` means that the scorecards have different scales and were compared as
    percentages. `may_grow` means that unrequested slots can still be used. `has_places` means
    that the regulation or a quota document allots slots; otherwise `awards` only lists the
    highest award for which each unit qualifies.
    """

    ranks: Mapping[str, int]
    grades: Mapping[str, GradeVerdict]
    awards: Mapping[str, AwardPlaces]
    grounds: Mapping[str, UnitGrounds]
    lowered: Mapping[str, str]
    in_per_cent: bool
    may_grow: bool = False
    has_places: bool = False

    def gives(self, unit: str) -> tuple[str, ...]:
        """Return the awards in which a unit has a slot: at most one of the ladder, and titles."""
        return tuple(code for code, places in self.awards.items() if unit in places.inside)

    def may_give(self, unit: str) -> tuple[str, ...]:
        """Return the awards that a unit may still get, depending on an open tie."""
        return tuple(code for code, places in self.awards.items() if unit in places.contending)

    def granted(self, code: str) -> list[str]:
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
            len(self.granted(code)) >= (number or 0) for code, number in contested_slots.items()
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
    """Return whether a unit's points are still to be settled; one that sent nothing has none."""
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
        asks = attrgetter("threshold", "threshold_percent", "party_least", "needs")
        ladder = [a for a, lower in pairwise(ladder) if asks(a) == asks(lower) and not a.by_place]
    return frozenset(a.code for a in ladder if not (a.is_limited or a.code in quotas))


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


def comparable(
    figures: Mapping[str, tuple[Decimal | None, Decimal | None]],
) -> tuple[dict[str, Decimal], bool]:
    """Turn (points, scale) pairs into ranking scores, and say whether these are percentages.

    >>> comparable({"A": (Decimal(108), Decimal(120)), "B": (Decimal(108), Decimal(150))})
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
    cluster = _Cluster(entrants, rules, quotas or {}, council_orders or {})
    grades = cluster.limit_grades() if rules.grades else {}
    awards = cluster.fill_titles()
    cluster.ceilings, cluster.requests = ceilings or {}, requests or {}
    for title in (a for a in rules.awards if a.beside and a.code in cluster.ceilings):
        awards |= cluster.fill([title], {})
    ladder = [award for award in rules.awards if not award.beside]
    # Fill the ladder ignoring downgrades, find where each downgraded unit falls, then fill again.
    on_merit = cluster.fill(ladder, {})
    discretionary_award = next(
        (award.code for award in cluster.by_rank if award.at_discretion), None
    )
    lowered_from, falls_to = {}, {}
    award_reached: dict[str, str] = {}
    for code, places in reversed(on_merit.items()):
        award_reached |= dict.fromkeys((*places.inside, *places.contending), code)
    for unit, grounds in cluster.grounds.items():
        if (best := award_reached.get(unit)) and (after := grounds.at_best(best)[1]) != best:
            lowered_from[unit], falls_to[unit] = best, after
        elif best in {None, discretionary_award} and grounds.lowers:
            falls_to[unit] = (
                discretionary_award  # so it does not move up into a place that another vacates
            )
    for code, places in (cluster.fill(ladder, falls_to) if falls_to else on_merit).items():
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
    candidates = _Cluster(entrants, rules, {}, {}).candidates([e.unit for e in entrants], code)
    return contest(candidates, len(entrants) if number is None else number, order, rules)[0]


class _Cluster:
    """The units of a cluster while their grades and awards are worked out."""

    def __init__(
        self,
        entrants: Sequence[Entrant],
        rules: Regulation,
        quotas: Mapping[str, int],
        council_orders: Mapping[str, Sequence[str]],
    ) -> None:
        self.rules, self.quotas, self.decided = rules, quotas, council_orders
        self.by_rank = _by_rank(rules, quotas)
        self.entrants = {entrant.unit: entrant for entrant in entrants}
        self.grounds = {entrant.unit: UnitGrounds(entrant.facts, rules) for entrant in entrants}
        self.figures, self.in_per_cent = comparable(
            {
                entrant.unit: (
                    entrant.facts.points if entrant.ranks_by is None else entrant.ranks_by,
                    entrant.facts.scale,
                )
                for entrant in entrants
            }
        )
        self.ranks = ranks_of(self.figures)
        self.graded: dict[str, str | None] = {}
        self.titles: dict[str, AwardPlaces] = {}
        self.ceilings: Mapping[str, int] = {}
        self.requests: Mapping[str, Collection[str]] = {}

    def limit_grades(self) -> dict[str, GradeVerdict]:
        """Return each unit's grade; those beyond a grade's limit fall to the next."""
        rules = self.rules
        grades = {unit: grounds.grade() for unit, grounds in self.grounds.items()}
        self.graded = {unit: grades[unit].highest for unit in self.ranks}
        higher_count = 0
        for rule in rules.grades:
            holders = [unit for unit in self.ranks if grades[unit].highest == rule.code]
            if rule.at_most is None:
                higher_count += len(holders)
                continue
            number = self._allowed_number(rule.at_most, higher_count)
            slots, contending = contest(self.candidates(holders, rule.code), number, (), rules)
            higher_count += min(number, len(holders))
            for unit in {*holders} - {*slots.inside}:
                beyond = Beyond(rule.code, number, tied=unit in contending)
                self._suppose(unit, beyond=(*self.grounds[unit].facts.beyond, beyond))
                grades[unit] = self.grounds[unit].grade()
        for unit in self.ranks:
            decided_grade = self.grounds[unit].facts.grade
            self.graded[unit] = (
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
        seats_given, is_settled = 0, True
        open_tie: tuple[str, ...] = ()
        losers = 0  # how many units of the open tie will miss out and still need a lower slot
        for award in awards:
            units = [
                unit
                for unit in self.ranks
                if unit not in placed_units and self._competes_for(unit, award, falls_to)
            ]
            quota = self._number(award, seats_given)
            number = quota and min(quota, self.ceilings.get(award.code, quota))
            on_request = award.code in self.requests
            if number is None and award.by_place and not on_request:
                break
            lacks_number = number is None and award.by_place and not self.quotas
            # The losers of an open tie above keep seats here, after any unit with a better rank.
            waiting = tuple(unit for unit in open_tie if unit in units)
            used_by = (
                tuple(self._holders_with_higher_slot(award, number, slots_by_award))
                if number
                else ()
            )
            free_seats = len(units) if number is None else max(number - len(used_by), 0)
            tied_at = min((self.ranks[unit] for unit in waiting), default=0)
            ahead = sum(self.ranks[unit] < tied_at for unit in units) if waiting else 0
            equal = [unit for unit in units if self.ranks[unit] == tied_at and unit not in open_tie]
            # If too few slots are left, other units of the same rank join the open tie.
            if 0 < free_seats - ahead < min(losers, len(waiting)) + len(equal):
                waiting, open_tie = (*waiting, *equal), (*open_tie, *equal)
                losers += len(equal)
            reserved_seats = min(losers, len(waiting), max(free_seats - ahead, 0))
            others = self.candidates([unit for unit in units if unit not in open_tie], award.code)
            order = self.decided.get(award.code, ())
            slots, contending = contest(others, free_seats - reserved_seats, order, self.rules)
            seats = seats_given + free_seats
            placed_units |= {*slots.inside}
            seats_given += reserved_seats + (
                free_seats - reserved_seats if contending else len(slots.inside)
            )
            losers -= reserved_seats
            if contending:
                losers += len(contending) - (free_seats - reserved_seats - len(slots.inside))
            waiting = waiting if reserved_seats else ()
            open_tie = (*(open_tie if losers else ()), *contending)
            placed_units |= {*waiting} - {*open_tie}
            is_settled = is_settled and not (contending or lacks_number)
            left_out = [
                unit for unit in self.ranks if unit not in placed_units and unit not in open_tie
            ]
            moved_up = {} if number is None else self._moved_up(slots.inside, left_out, seats)
            slots_by_award[award.code] = AwardPlaces(
                number, *slots, (*waiting, *contending), moved_up, lacks_number, is_settled,
                order=tuple(
                    unit for unit in order if unit in slots.tied and slots.state == "DECIDED"
                ),
                unasked=(quota or 0) - (number or 0), on_request=on_request, used_by=used_by,
                rounded_away=self._is_rounded_away(award),
            )  # fmt: skip
        # An award that goes by rank but has no quota leaves itself and all lower ones unfilled.
        for award in awards[len(slots_by_award) :]:
            number = self._number(award, seats_given)
            lacks_number = number is None and award.by_place
            slots_by_award[award.code] = AwardPlaces(
                number, (), unnumbered=lacks_number, settled=False,
                rounded_away=self._is_rounded_away(award),
            )  # fmt: skip
        return slots_by_award

    def _moved_up(
        self, inside: Sequence[str], left_out: Sequence[str], seats: int
    ) -> dict[str, tuple[str, ...]]:
        """Map each unit inside that ranks below `seats` to the better-ranked units left out."""
        return {
            unit: tuple(other for other in left_out if self.ranks[other] < self.ranks[unit])
            for unit in inside
            if self.ranks[unit] > seats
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
        if unit not in self.requests.get(award.code, self.ranks):
            return False
        if unit in falls_to:
            left = falls_to[unit]
            if left is None or rank[award.code] < rank[left]:
                return False
            if award.code == left:
                return grounds.admits(left)
        if award.lowered_only and award not in self.by_rank:
            top = next((a.code for a in self.rules.awards if not a.beside), award.code)
            return grounds.admits(award.code) and grounds.at_best(top) == (award.code, award.code)
        return grounds.admits(award.code)

    def _number(self, award: AwardRule, higher: int) -> int | None:
        """Return an award's quota, or None; `higher` counts the slots of higher awards."""
        numbers = [self.quotas.get(award.code, award.places)]
        # An explicit quota overrides a share that would round down to no unit.
        if award.at_most and not (award.code in self.quotas and self._is_tiny(award.at_most)):
            numbers.append(self._allowed_number(award.at_most, higher))
        return min((number for number in numbers if number is not None), default=None)

    def _is_rounded_away(self, award: AwardRule) -> bool:
        is_set = award.code in self.quotas or award.places == 0
        return award.at_most is not None and not is_set and self._is_tiny(award.at_most)

    def _is_tiny(self, limit: ShareLimit) -> bool:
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
                for unit, grade in self.graded.items()
                if grade and ranks[grade] <= ranks[limit.of]
            ]
        elif limit.of in self.rules.rank:
            units = [unit for unit in self.ranks if self.grounds[unit].admits(limit.of)]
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

"""Query: the stake of a disagreement (điều được, mất): who gets which award at each score.

A «figure» is the points on the disputed criterion («line»). A «band» is a range of figures
with the same award winners, and a «tip» is the figure at which a new band starts. Tips are
found by bisection, to 0.01, among the points that the parties named, or over the
criterion's whole range if nobody claimed any.

Other disagreements in the cluster are pending too, so there are two scenarios
(«suppositions»): all end at their best for the disputed unit, or all at their worst. One
that the council has voted on counts at that figure in both. If the unit wins in one
scenario and loses in the other, its award counts as at stake.

For example, a unit has 6 points and claims 9, and overtakes a rival from 7.51 on. Its bands are
then 6 to 7.49, exactly 7.50 (a tie), and 7.51 to 9. `SupposedCluster` computes the «placing» (the
ranks, grades and awards of the competing units) for such trial points.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import ROUND_FLOOR, Decimal
from functools import cache, partial
from itertools import chain
from typing import Literal

from ledger.aggregates.dispute import Dispute, PositionStated
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import CENT, Points, Value, viet
from ledger.projections.day_order import in_day_order, is_before
from ledger.projections.eligibility import build_unit_case as case_of
from ledger.questions.disagreements.figures_by_date import dispute_by_date
from ledger.questions.disagreements.remedies import DisputeRemedy, UpheldScenario
from ledger.questions.disagreements.rulings import remedy_in, simulate_commands
from ledger.questions.disagreements.supposed_cluster import Lines, SupposedCluster
from ledger.questions.supposing.shifts import shifts
from ledger.rulebook.placing import Placing

Case = Literal["BEST", "WORST"]


@dataclass(frozen=True, kw_only=True)
class Holding:
    """Who gets an award or a grade. The `tied` contend for its last places."""

    award: str
    name: str
    number: int | None = None
    units: tuple[str, ...] = ()
    tied: tuple[str, ...] = ()
    unlimited: bool = False
    """Whether it is an award without a number of places, for which no units compete."""

    def win_and_tie_flags(self, unit: str) -> tuple[bool, bool]:
        """Return whether a unit gets it, and whether it is in the tie."""
        return unit in self.units, unit in self.tied


@dataclass(frozen=True, kw_only=True)
class StakeBand:
    """The figures from `lowest` to `highest`, at which the same units get the same awards.

    A disputed rating, document or tie has two bands without figures: the unit loses, or wins.
    """

    label: str
    lowest: Points | None = None
    highest: Points | None = None
    holdings: tuple[Holding, ...]
    says: str = ""
    """Who gets what, in words; only the awards and units that differ between bands."""


Bands = Mapping[StakeBand, Placing]
"""Bands in their order, each with the placing at its lowest figure."""


@dataclass(frozen=True, kw_only=True)
class PendingClaim:
    """Another open disagreement of the cluster; `best` and `worst` are None without a figure."""

    dispute: str
    raised_by: str
    unit: str | None = None
    criterion: str | None = None
    figure: Points | None = None
    best: Points | None = None
    worst: Points | None = None
    voted: bool = False


@dataclass(frozen=True, kw_only=True)
class StakeSupposition:
    """The bands, the lowest first, if the other claims end as `says`."""

    case: Case
    says: str
    bands: tuple[StakeBand, ...]


class DisputeStake(Value):
    """What a decision would change. `awards` and `units` are those that hang on it, if any.

    `tips` are the lowest figures of all bands but the first. Without `suppositions`, nothing can
    be computed: the matter is no figure, rating, document or tie. One on a nomination then has
    its award and the two units.
    """

    suppositions: tuple[StakeSupposition, ...] = ()
    claims: tuple[PendingClaim, ...] = ()
    awards: tuple[str, ...] = ()
    units: tuple[str, ...] = ()
    tips: tuple[Points, ...] = ()
    unrated: bool = False
    """Whether the regulation asks for a party rating, and the disputed unit has none yet."""

    @property
    def distinct_suppositions(self) -> tuple[StakeSupposition, ...]:
        """Return the suppositions; only one, if the other claims make no difference."""
        if len(self.suppositions) < len(_CASES):
            return self.suppositions
        best, worst = self.suppositions[:2]
        if _band_texts(best) == _band_texts(worst):
            has_figures = any(claim.best != claim.worst for claim in self.claims)
            return (replace(best, says="Dù các ý kiến có nêu điểm ra sao" if has_figures else ""),)
        return self.suppositions


def proposed_figures(dispute: Dispute, standing: Decimal) -> Iterator[tuple[Decimal, str]]:
    """Yield each score named in a disagreement, with a label; `standing` is the current score."""
    motion = dispute.ballot.motion if dispute.ballot else None
    statements = (
        event
        for event in in_day_order(dispute.past)
        if dispute.opening_event and is_before(dispute.opening_event, event)
    )
    proposals = {
        statement.facts.stated_by: statement.facts.points
        for statement in statements
        if _proposes(statement)
    }
    figures = (
        (standing, "mức đang có giá trị"),
        (dispute.figure, "mức khi nêu ý kiến"),
        (dispute.claimed, "mức đơn vị đề nghị"),
        *((points, "mức được đề xuất") for points in {*proposals.values()}),
        (motion.points if motion else None, "mức đã đưa ra biểu quyết"),
    )
    return ((points, reason) for points, reason in figures if points is not None)


def pending_claims(
    reckoning: Reckoning, dispute: Dispute, cluster: SupposedCluster
) -> tuple[PendingClaim, ...]:
    """Return the cluster's other open disagreements that can affect points or ranks.

    Each has its best and worst outcome for the unit that `dispute` is about.
    """
    this_matter = dispute.matter
    claims = []
    for code, other in reckoning.states(Dispute, dispute.code(1)).items():
        matter = other.matter
        if not (matter and this_matter) or other.is_closed or other.stream == dispute.stream:
            continue
        is_on_places = matter.kind not in {"NOMINATION", "LEADERSHIP", "OTHER"}
        if not is_on_places or (matter.unit or matter.raised_by) not in cluster.result.units:
            continue
        unit, criterion = matter.unit or "", matter.criterion or ""
        figure = cluster.figure(unit, criterion)
        by_date = dispute_by_date(reckoning, other)
        voted_points = _voted_for(by_date, figure)
        ends: list[Decimal] = []
        if figure is not None:
            candidates = _possible_ends(by_date, figure, voted_points)
            ends = _allowed_points(cluster, unit, criterion, candidates)
        # More points are good for the disputed unit if they are its own, and bad if a rival's.
        best, worst = (max, min) if unit == this_matter.unit else (min, max)
        claims.append(
            PendingClaim(
                dispute=code, raised_by=matter.raised_by, unit=matter.unit,
                criterion=matter.criterion, figure=figure, voted=voted_points is not None,
                best=best(ends, default=None), worst=worst(ends, default=None),
            )
        )  # fmt: skip
    return tuple(claims)


def _possible_ends(dispute: Dispute, figure: Decimal, voted_points: Decimal | None) -> set[Decimal]:
    """Return the voted points, else all named ones; none if only `figure` was named."""
    named_points = {points for points, _ in proposed_figures(dispute, figure)}
    if voted_points is not None:
        return {voted_points}
    return named_points if len(named_points) > 1 else set()


def stake_of(
    reckoning: Reckoning,
    dispute: Dispute,
    trial_points: Decimal | None = None,
    cluster: SupposedCluster | None = None,
) -> DisputeStake:
    """Return the stake of an open disagreement; `trial_points` is one more figure to include."""
    if (matter := dispute.matter) is None or dispute.is_closed:
        return DisputeStake()
    dispute = dispute_by_date(reckoning, dispute)
    season, unit = dispute.code(1), matter.unit or matter.raised_by
    cluster = cluster or SupposedCluster(reckoning, season, unit)
    claims = pending_claims(reckoning, dispute, cluster)
    criterion = matter.criterion or ""
    cases = {case: _points_in_case(claims, case, unit) for case in _CASES}
    remedy = remedy_in(reckoning, dispute, matter, cluster)
    if (standing := cluster.figure(matter.unit, criterion)) is not None:
        figures = _figures_to_try(dispute, cluster, (unit, criterion), standing, trial_points)
        for lines in cases.values():  # the disputed line varies, whatever other claims say of it
            lines.pop((unit, criterion), None)
        bands: Callable[[Lines], Bands] = partial(_bands, cluster, (unit, criterion), figures)
    elif upheld := remedy.upheld_scenario():
        unit = upheld.winner or unit
        bands = _rejected_and_upheld_bands(reckoning, remedy, upheld, cluster)
    elif matter.level:  # a nomination: its award hangs between the nominee and the unit asked for
        candidates = tuple(filter(None, (matter.unit, matter.instead)))
        return DisputeStake(claims=claims, awards=(matter.level,), units=candidates)
    else:
        return DisputeStake(claims=claims, awards=(), units=())
    best = bands(cases["BEST"])
    worst = best if cases["BEST"] == cases["WORST"] else bands(cases["WORST"])
    suppositions = [
        StakeSupposition(case=case, says=_describe_case(cluster, cases, case), bands=(*case_bands,))
        for case, case_bands in zip(_CASES, (best, worst), strict=True)
    ]
    member = cluster.result.units.get(unit)
    is_unrated = bool(
        cluster.rules.party_levels and member and not case_of(member.known_facts).facts.party_rating
    )
    stake = _with_differences(suppositions, {**best, **worst}, claims, unit)
    return stake.model_copy(update={"unrated": is_unrated})


def _figures_to_try(
    dispute: Dispute,
    cluster: SupposedCluster,
    line: tuple[str, str],
    standing: Decimal,
    trial_points: Decimal | None,
) -> list[Decimal]:
    """Return the valid figures that span the disputed line's bands; `standing` is today's."""
    unit, criterion = line
    named_points = {points for points, _ in proposed_figures(dispute, standing)}
    if len(named_points) == 1:  # nobody has named another, so any may be decided
        maximum = cluster.card(unit, criterion).leaf_or_group(criterion).max
        named_points |= {-maximum, Decimal(0), maximum}
    return _allowed_points(cluster, unit, criterion, [*named_points, trial_points]) or [standing]


def _rejected_and_upheld_bands(
    reckoning: Reckoning, remedy: DisputeRemedy, upheld: UpheldScenario, cluster: SupposedCluster
) -> Callable[[Lines], Bands]:
    """Return a function that gives two bands, rejected and upheld, for a matter without points."""
    unit = remedy.unit
    coming = simulate_commands(reckoning, upheld.parts)
    if_upheld = SupposedCluster(reckoning, remedy.season, unit, coming, upheld.omitted_events)

    def bands(lines: Lines) -> Bands:
        if winner := upheld.winner:
            losing, winning = (
                cluster.placing_after_tie(lines, winner, wins=wins) for wins in (False, True)
            )
        else:
            restored_lines = {
                (unit, line): (cluster.figure(unit, line) or 0) + points
                for line, points in upheld.refunds.items()
            }
            losing = cluster.placing(lines)
            winning = if_upheld.placing({**lines, **restored_lines})
        ends = {"nếu xếp sau" if winner else "nếu giữ nguyên": losing, upheld.label: winning}
        return {
            StakeBand(label=label, holdings=_holdings(cluster, end)): end
            for label, end in ends.items()
        }

    return bands


def _holdings(cluster: SupposedCluster, placing: Placing) -> tuple[Holding, ...]:
    """Return who would get each award, the highest first, and then each grade."""
    rules = cluster.rules
    awards = (
        Holding(
            award=code, name=rules.award_name(code), number=places.number,
            units=(*sorted(places.inside),), tied=(*sorted(places.contending),),
            unlimited=places.number is None,
        )
        for code, places in placing.awards.items()
    )  # fmt: skip
    grades = []
    for grade in rules.grades:
        units = sorted(u for u, verdict in placing.grades.items() if verdict.highest == grade.code)
        grades.append(Holding(award=grade.code, name=f"xếp loại «{grade.name}»", units=(*units,)))
    return *awards, *grades


def agenda_order(stakes: dict[str, DisputeStake]) -> list[str]:
    """Return the codes of disagreements in the order in which the council should hear them.

    `stakes` must be ordered by longest wait. Those on which an award depends come first, and
    linked disagreements of one cluster stay together.
    """
    sort_keys = {code: (not stake.awards, n) for n, (code, stake) in enumerate(stakes.items())}

    def first_linked(code: str) -> tuple[bool, int]:
        codes = (code, *(claim.dispute for claim in stakes[code].claims))
        return min(sort_keys[other] for other in codes if other in sort_keys)

    return sorted(stakes, key=lambda code: (first_linked(code), sort_keys[code]))


_CASES: tuple[Case, ...] = ("BEST", "WORST")


def _proposes(event: AnyRecorded) -> bool:
    return type(event.facts) is PositionStated and event.facts.points is not None


def _voted_for(dispute: Dispute, figure: Decimal | None) -> Decimal | None:
    """Return the points that a carried motion gives, or None; `figure` is the current score."""
    if not (
        dispute.ballot and dispute.ballot.ballot.has_passed and (motion := dispute.ballot.motion)
    ):
        return None
    return {"STANDS": figure, "ACCEPTED": dispute.claimed}.get(motion.outcome or "", motion.points)


def _allowed_points(
    cluster: SupposedCluster, unit: str, criterion: str, figures: Iterable[Decimal | None]
) -> list[Decimal]:
    """Clamp `figures` to plus or minus the criterion's maximum, and drop those that are invalid."""
    maximum = cluster.card(unit, criterion).leaf_or_group(criterion).max
    clamped_points = (
        max(-maximum, min(points, maximum)) for points in figures if points is not None
    )
    return [points for points in clamped_points if not cluster.refusal(unit, criterion, points)]


def _points_in_case(
    claims: Sequence[PendingClaim], case: Case, unit: str
) -> dict[tuple[str, str], Decimal]:
    """Return the points by (unit, criterion) if `claims` end in the best or worst way for `unit`.

    Of several claims on one criterion, the most extreme counts.
    """
    lines: dict[tuple[str, str], Decimal] = {}
    for claim in claims:
        points = claim.best if case == "BEST" else claim.worst
        if claim.unit and claim.criterion and points is not None:
            furthest = max if (claim.unit == unit) == (case == "BEST") else min
            line = claim.unit, claim.criterion
            lines[line] = furthest(points, lines.get(line, points))
    return lines


def _describe_case(
    cluster: SupposedCluster, cases: dict[Case, dict[tuple[str, str], Decimal]], case: Case
) -> str:
    """Return a supposition in words: the totals of up to two units, or else whom it favours."""
    best, worst = cases.values()
    units = [*dict.fromkeys(unit for unit, line in best if best[unit, line] != worst[unit, line])]
    totals = {
        unit: [cluster.member(unit, lines).score.figure for lines in ({}, cases[case])]
        for unit in units
    }
    clauses = []
    for unit, (before, after) in totals.items():
        if before is not None and after is not None:
            change_verb = "lên" if after > before else "còn"
            verb = "giữ" if before == after else change_verb
            clauses.append(f"{unit} {verb} {viet(after)} điểm")
    if units[2:] or len(clauses) < len(units):
        return f"Nếu các ý kiến khác {'có' if case == 'BEST' else 'bất'} lợi nhất cho đơn vị"
    return f"Nếu {', '.join(clauses)}" if clauses else ""


def _bands(
    cluster: SupposedCluster, line: tuple[str, str], figures: Sequence[Decimal], others: Lines
) -> Bands:
    """Split the range of `figures` into bands with the same award winners, by bisection.

    This relies on monotonicity: more points never undo a change of winners.
    """
    lowest = min(figures)
    highest = max(figures)
    placing_at = cache(lambda points: cluster.placing({**others, line: points}))
    holdings_at = cache(lambda points: _holdings(cluster, placing_at(points)))

    def tips(low: Decimal, high: Decimal) -> list[Decimal]:
        if holdings_at(low) == holdings_at(high):
            return []
        middle = ((low + high) / 2).quantize(CENT, ROUND_FLOOR)
        return [high] if middle == low else [*tips(low, middle), *tips(middle, high)]

    starts = [lowest, *tips(lowest, highest)]
    spans = [*zip(starts, [*(start - CENT for start in starts[1:]), highest], strict=True)]
    single = {low for low, high in spans if low == high}

    def label(low: Decimal, high: Decimal) -> str:
        """Name a range: «đúng» exactly, «trên» above, «từ» from, «đến» to, «dưới» below."""
        if low == high:
            return f"đúng {viet(low)}"
        begins = f"trên {viet(low - CENT)}" if low - CENT in single else f"từ {viet(low)}"
        if high == highest:
            return begins if low != lowest else f"{begins} đến {viet(high)}"
        ends = f"dưới {viet(high + CENT)}"
        return ends if low == lowest else f"{begins}, {ends}"

    return {
        StakeBand(
            label=f"{label(low, high)} điểm", lowest=low, highest=high, holdings=holdings_at(low)
        ): placing_at(low)
        for low, high in spans
    }


def _with_differences(
    suppositions: Sequence[StakeSupposition],
    placings: Bands,
    claims: tuple[PendingClaim, ...],
    unit: str,
) -> DisputeStake:
    """Build the stake: the awards and units that differ between bands, and a text for each band.

    If `unit` wins in one scenario and loses in the other, its award is at stake too, because
    the decided points can matter when the other claims end somewhere in between.
    """

    def at_stake(bands: Sequence[StakeBand]) -> set[tuple[str, str]]:
        unit_shifts = (
            shift for band in bands[1:] for shift in shifts(placings[bands[0]], placings[band])
        )
        return {(code, shift.unit) for shift in unit_shifts for code in shift.at_stake}

    groups = [case.bands for case in suppositions]
    all_bands = (*chain(*groups),)
    # Unless only one score is possible, also compare across scenarios if that affects `unit`.
    has_many_scores = len(all_bands) > len(_CASES) or all_bands[0].lowest != all_bands[0].highest
    if has_many_scores and any(code == unit for _, code in at_stake(all_bands)):
        groups.append(all_bands)
    later_bands = [band for case in suppositions for band in case.bands[1:]]
    differing = {pair for bands in groups for pair in at_stake(bands)}
    awards = {code for code, _ in differing}

    def says(band: StakeBand) -> str:
        def differing_units(holding: Holding, units: Sequence[str]) -> str:
            return ", ".join(code for code in units if (holding.award, code) in differing)

        parts = []
        for holding in band.holdings:
            if winners := differing_units(holding, holding.units):
                parts.append(
                    f"{winners} được xét {holding.name}"
                    if holding.unlimited
                    else f"{holding.name} về {winners}"
                )
            if contenders := differing_units(holding, holding.tied):
                parts.append(f"{contenders} bằng điểm ở suất {holding.name}")
        has_any = any(any(holding.win_and_tie_flags(unit)) for holding in band.holdings)
        lacks = "không có suất" if placings[band].has_places else "không được xét"
        return "; ".join(parts if has_any else [*parts, f"{unit} {lacks} khen thưởng"])

    return DisputeStake(
        suppositions=tuple(
            replace(case, bands=tuple(replace(band, says=says(band)) for band in case.bands))
            for case in suppositions
        ),
        claims=claims,
        awards=tuple(holding.award for holding in all_bands[0].holdings if holding.award in awards),
        units=tuple(sorted({code for _, code in differing}, key=lambda code: (code != unit, code))),
        tips=tuple(sorted({band.lowest for band in later_bands if band.lowest is not None})),
    )


def _band_texts(supposition: StakeSupposition) -> list[tuple[str, str]]:
    return [(band.label, band.says) for band in supposition.bands]


def stakes_of(
    reckoning: Reckoning, season: str, disputes: Iterable[str]
) -> dict[str, DisputeStake]:
    """Return what hangs on each of some disagreements, by its code."""
    return {code: stake_of(reckoning, reckoning.state(Dispute, season, code)) for code in disputes}

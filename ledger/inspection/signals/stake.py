"""Compute a signal's stake: what would be different today without the points it reports.

A signal is a hint to inspectors that a change of points deserves a look. Its stake has the level
AWARD, PLACE (only the ranking changes) or NONE. For example, without a raise of 6 points a unit
would miss an award's threshold (mark). A rung is an award or a grade, and a line is a criterion.

`ClusterEvents.effect` replays the unit's cluster (the units ranked together) without some events
or points; its `before` is reality and its `after` the what-if. Totals, ranks and awards all come
from it, so each table is true of the scenario that the signal carries.

A threshold is at stake only if the unit's party rating and discipline admit the award. The
total includes a review that is under way, so that a command's preview can warn in time. Until
those points count for the ranking, only a threshold can be at stake.
"""

from collections.abc import Container, Iterable, Mapping, Sequence
from decimal import ROUND_CEILING, Decimal

from ledger.aggregates.scorecard.movements import moves_by_amount
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord
from ledger.inspection.signals.view import (
    NO_AWARD,
    NO_POINTS,
    NO_STAKE,
    SignalDeduction,
    SignalFigure,
    SignalScenario,
    Stake,
)
from ledger.kernel.bilingual import join_messages
from ledger.kernel.refusals import Refused
from ledger.projections.cluster_result import ClusterResult
from ledger.questions.awarding.award_state import state_pairs
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.quotations import award_name, whole_points
from ledger.questions.supposing.effect import Amounts, ClusterEffect, ClusterEvents
from ledger.questions.supposing.shifts import allotment
from ledger.questions.supposing.supposed_cards import present_points
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.regulation import AwardRule, GradeRule, Regulation
from ledger.rulebook.unitemised import enclosing_groups

WITHOUT_THIS = phrase("Nếu không có việc này")
_TOTAL_WITHOUT, _TOTAL_WITH = "Tổng điểm nếu không có việc này", "Tổng điểm khi có việc này"
Rung = AwardRule | GradeRule


class StakeCalculator:
    """Computes what given points decide for the units of one cluster."""

    def __init__(
        self, result: ClusterResult, events: ClusterEvents, names: Mapping[str, str]
    ) -> None:
        """Take the cluster's result, the events that it comes from, and the units' names."""
        self._result, self._rules, self._events, self._names = result, result.rules, events, names

    def thresholds(self, unit: UnitRecord) -> dict[Decimal, str]:
        """Map each threshold that applies to a unit to the names of its awards and grades."""
        rules = self._rules
        grounds = UnitGrounds(_without_deferrals(unit.facts), rules)
        rungs: list[Rung] = [award for award in rules.awards if grounds.qualifies_for(award.code)]
        if rules.grades and (best := grounds.grade().highest):
            rungs += rules.grades[rules.grade_rank[best] :]
        names: dict[Decimal, list[str]] = {}
        for rung in rungs:
            if least := self._threshold(rung, unit):
                names.setdefault(least, []).append(self._name(rung))
        return {least: join_messages(", ", rung_names) for least, rung_names in names.items()}

    def was_granted_less(self, unit: UnitRecord, other: UnitRecord) -> bool:
        """Return whether `other` was granted a higher award, for which `unit` qualifies too."""
        return bool(self._higher_grants(unit.facts, unit.code, other.code))

    def _higher_grants(self, facts: Facts, unit: str, other: str) -> list[str]:
        """Return the awards granted to `other` that are above a unit's, and that `facts` admit."""
        rules = self._rules
        grounds = UnitGrounds(facts, rules)
        own_awards, others = (
            self._result.units[code].entrant.facts.holds for code in (unit, other)
        )
        best = min((rank_of(rules, code) for code in own_awards), default=NO_AWARD)
        return [
            code for code in others if rank_of(rules, code) < best and grounds.qualifies_for(code)
        ]

    def _grants_by_rank(self, unit: str, effect: ClusterEffect) -> dict[str, list[str]]:
        """Map each rival whose order with `unit` the points reversed to the awards at stake.

        These are the higher awards granted to whichever of the two is now ahead. Where no quota
        is recorded, only the grants show that a rank decided an award.
        """
        ranks, new_ranks = effect.before.placing.ranks, effect.after.placing.ranks
        if effect.before.has_places or unit not in ranks.keys() & new_ranks.keys():
            return {}
        grants = {}
        for rival in filter(new_ranks.__contains__, ranks):
            ahead, behind = sorted((unit, rival), key=ranks.__getitem__)
            if ranks[ahead] < ranks[behind] and new_ranks[behind] < new_ranks[ahead]:
                facts = effect.after.placing.grounds[behind].facts
                grants[rival] = self._higher_grants(facts, behind, ahead)
        return {rival: awards for rival, awards in grants.items() if awards}

    def of_changes(self, unit: UnitRecord, changes: Sequence[ScoreChange]) -> Stake:
        """Return the stake of some changes, with the totals before and after them as figures."""
        stake = self.of_unreversed(unit, changes)
        marks = (figure for figure in stake.figures if figure.part == "MARK")
        totals = totals_around(unit.code, *unit.totals_around(changes)) if changes else ()
        return stake._replace(figures=(*totals, *marks))

    def of_unreversed(self, unit: UnitRecord, changes: Sequence[ScoreChange]) -> Stake:
        """Return the stake of the points that remain of some changes.

        The what-if also omits the reviewers' later changes to the same criteria. Otherwise their
        figure would still apply, and trimming a raise by one point would hide it. After a change
        by anybody else, or a later figure for an enclosing group, the remaining points are
        subtracted instead.
        """
        first_order_by_criterion = {
            change.criterion: change.event.order for change in reversed(changes)
        }
        positions = {change.position for change in changes}
        later = []
        for change in unit.changes:
            first_order = first_order_by_criterion.get(change.criterion)
            if first_order is None or change.event.order <= first_order:
                continue
            # A change by an amount sets no figure, so it can stay in the what-if.
            if not (change.position in positions or moves_by_amount(change.event.facts)):
                later.append(change)
        without = positions | {change.position for change in later}
        # `is_judged`: a reviewer's own judgement, as opposed to a deduction for a reprimand.
        if all(change.is_judged for change in later) and not (
            unit.card.groups and _is_restated(unit, first_order_by_criterion, without)
        ):
            return self.what_if(unit, without=without)
        return self.what_if(
            unit,
            deducted=unit.net_by_criterion(changes),
            lead=phrase("Nếu bỏ số điểm còn lại của việc này"),
        )

    def of_points(
        self, unit: UnitRecord, gain: Decimal, lines: Sequence[str] = (), lead: str = WITHOUT_THIS
    ) -> Stake:
        """Return the stake of `gain` points that a unit has gained, or lost if they are negative.

        The what-if subtracts them from the first criterion that stays within its range: one of
        `lines`, a penalty, or any other. If there is none, return NO_STAKE.
        """
        leaves = unit.card.leaves
        penalties = (code for code, leaf in leaves.items() if leaf.type == "penalty")
        codes = (
            code for code in (*lines, *penalties, *leaves) if unit.card.has_criterion_or_group(code)
        )
        for code in codes:
            points = unit.points(code)
            low, high = unit.card.span_of(code)
            if points is not None and low <= points - gain <= high:
                return self.what_if(unit, deducted={code: gain}, lead=lead)
        return NO_STAKE

    def what_if(
        self,
        unit: UnitRecord,
        *,
        without: Iterable[int] = (),
        deducted: Mapping[str, Decimal] | None = None,
        lead: str = WITHOUT_THIS,
    ) -> Stake:
        """Return the stake of omitting the events at `without`, and subtracting `deducted`.

        `lead` is the "If …" phrase that introduces the result. If the what-if cannot be computed
        exactly, the stake's text says why, and an estimate only decides the signal's rank on the
        list.
        """
        code, left_out = unit.code, tuple(sorted(without))
        if unit.has_left:
            return Stake("NONE", phrase("Đơn vị đã rời cụm, khối"))
        amounts = tuple(
            (code, line, -points) for line, points in (deducted or {}).items() if points
        )
        try:
            effect = self._events.effect(self._result, left_out, amounts, exact=True)
        except Refused as cause:
            effect = self._events.effect(self._result, left_out, amounts)
            estimate = self._stake(unit, effect, left_out, amounts, lead)
            return Stake(
                estimate.level, join_messages(": ", (lead, cause.says)), rank=estimate.rank
            )
        return self._stake(unit, effect, left_out, amounts, lead)

    def _stake(
        self,
        unit: UnitRecord,
        effect: ClusterEffect,
        left_out: tuple[int, ...],
        amounts: Amounts,
        lead: str,
    ) -> Stake:
        """Turn a what-if `effect` into a stake, with its level, figures and table."""
        code = unit.code
        if code not in effect.after.units or not (card := effect.after.units[code].card).leaves:
            return NO_STAKE
        total_without = card.summing.total(present_points(card))
        low, high = sorted((total_without, unit.total))
        thresholds = self.thresholds(unit)
        mark = max((least for least in thresholds if low < least <= high), default=None)
        figures: tuple[SignalFigure, ...] = ()
        if mark is not None:
            figures = (SignalFigure(name=f"Mốc {thresholds[mark]}", value=mark, part="MARK"),)
        # An allotment has the total and the rank with which the unit is in the ranking.
        actual_allotment = allotment(effect.before.placing, code)
        supposed_allotment = allotment(effect.after.placing, code)
        if (actual_allotment.total, supposed_allotment.total) != (unit.total, total_without):
            # These points do not count for the ranking yet, so only a threshold can be at stake.
            if mark is None:
                return Stake(total_without=total_without)
            says = phrase(  # "Reaches" or "no longer reaches" the threshold of these awards.
                "Đạt mốc {mark} điểm của {awards}"
                if total_without < mark
                else "Không còn đạt mốc {mark} điểm của {awards}",
                mark=whole_points(mark),
                awards=thresholds[mark],
            )
            return Stake("AWARD", says, total_without, threshold=mark, figures=figures)

        figures = (
            SignalFigure(name=_TOTAL_WITHOUT, value=total_without, part="BEFORE", unit=code),
            SignalFigure(name=_TOTAL_WITH, value=unit.total, part="AFTER", unit=code),
            *figures,
        )  # fmt: skip
        deductions = tuple(
            SignalDeduction(unit=unit_code, criterion=line, points=-points)
            for unit_code, line, points in amounts
        )
        scenario = SignalScenario(without=left_out, decisions=deductions)
        stake = Stake(
            "AWARD", total_without=total_without, threshold=mark, figures=figures, scenario=scenario
        )
        return self._with_ranking(
            stake, code, effect, lead, keeps_rank=actual_allotment.rank == supposed_allotment.rank
        )

    def _with_ranking(
        self, stake: Stake, unit: str, effect: ClusterEffect, lead: str, *, keeps_rank: bool
    ) -> Stake:
        """Add what the what-if does to awards and ranks; lower the level if no award changes."""
        shifts = effect.shifts
        stake = stake._replace(losers=frozenset(shift.unit for shift in shifts if shift.loses))
        rungs_at_stake = {rung for shift in shifts for rung in shift.at_stake}
        table_units = [unit]
        if not rungs_at_stake and stake.threshold is None:
            if keeps_rank:  # a tie with this unit can still change another's rank
                ranks, new_ranks = effect.before.placing.ranks, effect.after.placing.ranks
                reranked_units = [other for other in ranks if new_ranks.get(other) != ranks[other]]
                if not reranked_units:
                    says = phrase("Không đổi mốc điểm hay thứ hạng")  # no threshold or rank changes
                    return stake._replace(level="NONE", says=says)
                table_units += reranked_units
            stake = stake._replace(level="PLACE")
            for rival, awards in self._grants_by_rank(unit, effect).items():
                table_units.append(rival)
                rungs_at_stake.update(awards)
        pairs = state_pairs(effect.before, effect.after, table_units)
        table = effect_table(pairs, self._rules, effect.after.rules)
        return stake._replace(
            says=join_messages(": ", (lead, join_messages(". ", table.lines(self._names)))),
            rank=min((rank_of(self._rules, rung) for rung in rungs_at_stake), default=NO_AWARD),
            supposes=lead,
            table=table,
        )

    def _threshold(self, rung: Rung, unit: UnitRecord) -> Decimal:
        """Return the lowest total on a unit's scale that reaches a rung; 0 without a threshold."""
        unit_scale, regulation_scale = unit.card.scale.total, self._rules.scale.total
        least = rung.threshold or NO_POINTS
        if regulation_scale != "CRITERIA":  # CRITERIA: the scale is the sum of the criteria
            least = least * unit_scale / regulation_scale
        least = max(least, (rung.threshold_percent or 0) * unit_scale / 100)
        return least.quantize(NO_POINTS, ROUND_CEILING)

    def _name(self, rung: Rung) -> str:
        return award_name(self._rules, rung.code) if isinstance(rung, AwardRule) else rung.name


def _is_restated(
    unit: UnitRecord, first: Mapping[str, tuple[int, int]], without: Container[int]
) -> bool:
    """Return whether a group's points were set anew after the `first` changes of lines in it.

    Events at the positions in `without` do not count.
    """
    groups = unit.card.groups
    for row in unit.postings:
        is_group_change = row.criterion in groups and row.amount and row.kind == "CHANGE"
        if not is_group_change or row.event.position in without or moves_by_amount(row.event.facts):
            continue
        if any(
            row.criterion in {line, *enclosing_groups(groups, line)} and row.event.order > order
            for line, order in first.items()
        ):
            return True
    return False


def _rungs(rules: Regulation) -> list[Rung]:
    """Return the awards, highest first, then the titles held alongside one, then the grades."""
    return [*sorted(rules.awards, key=lambda award: award.beside), *rules.grades]


def rank_of(rules: Regulation, code: str | None) -> int:
    """Return the rank of an award or grade, 0 being the highest; NO_AWARD if it is unknown."""
    return next((n for n, rung in enumerate(_rungs(rules)) if rung.code == code), NO_AWARD)


def _without_deferrals(facts: Facts) -> Facts:
    """Return facts without inspections and undecided cases, which only postpone an award."""
    return facts._replace(inspections=(), matters=())


def totals_around(unit: str, before: Decimal, after: Decimal) -> tuple[SignalFigure, ...]:
    """Return the figures of the totals that a unit had before and after something."""
    return (
        SignalFigure(name="Tổng điểm trước việc này", value=before, part="BEFORE", unit=unit),
        SignalFigure(name="Tổng điểm sau việc này", value=after, part="AFTER", unit=unit),
    )


def describe_move(before: Decimal, after: Decimal) -> str:
    """Return how a total moved.

    >>> describe_move(Decimal("940.50"), Decimal("939.50"))
    'từ 940,50 xuống 939,50'
    """
    return phrase(
        "từ {before} lên {after}" if after > before else "từ {before} xuống {after}",
        before=before,
        after=after,
    )


def describe_gain(points: Decimal) -> str:
    """Return how many points a unit gained or lost, to follow its name."""
    return phrase(
        "được cộng {points} điểm" if points > 0 else "bị giảm {points} điểm", points=abs(points)
    )

"""The stake: what would be different for a unit without some points, all else unchanged.

It goes by the thresholds of awards and grades, their limited places, and the rank. What a party
rating or discipline closes to a unit is not at stake. A unit in an open tie counts as inside.
A gain is measured by the totals of the day on which it was made, and a loss by the present ones.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from decimal import ROUND_CEILING, Decimal
from functools import cached_property

from ledger.audit.signals.changes import ScoreChange, UnitRecord
from ledger.audit.signals.view import NO_POINTS, SignalFigure, Stake, StakeLevel
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import viet, viet_whole
from ledger.projections.cluster_result import ClusterResult
from ledger.questions.supposing.shifts import allotment, shift_of
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.placing import Entrant, Placing
from ledger.rulebook.regulation import AwardRule, GradeRule

Rung = AwardRule | GradeRule


class Stakes:
    """The thresholds, places and ranks of one cluster."""

    def __init__(self, result: ClusterResult, units: Iterable[UnitRecord]) -> None:
        """Let the units compete with their present lines, also those of a review under way."""
        self._result, self._rules = result.as_asked, result.rules
        self._whole, self._units = result, {unit.code: unit for unit in units}
        self._entrants = {
            code: self._entrant(u, u.card.summing.uncut(u.lines)) for code, u in self._units.items()
        }

    def thresholds(self, unit: UnitRecord) -> dict[Decimal, str]:
        """Return the totals that awards and grades ask of a unit, each with what it is for."""
        rules = self._rules
        grounds = UnitGrounds(_undeferred(unit.facts), rules)
        rungs: list[Rung] = [award for award in rules.awards if grounds.admits(award.code)]
        if rules.grades and (best := grounds.grade().highest):
            rungs += rules.grades[rules.grade_rank[best] :]
        names: dict[Decimal, list[str]] = {}
        for rung in rungs:
            if least := self._least(rung, unit):
                names.setdefault(least, []).append(self._name(rung))
        return {least: ", ".join(called) for least, called in names.items()}

    def of_changes(self, unit: UnitRecord, changes: Sequence[ScoreChange]) -> Stake:
        """Return what some changes decide, net by line; its figures are the totals of the time."""
        net = unit.net_of(changes)
        stakes, then = self, unit
        if sum(net.values()) > 0:
            stakes, then = self._on_day_of(changes[-1].event, unit, net)
        lines = {line: points - net.get(line, 0) for line, points in then.lines.items()}
        stake = stakes.of_points(
            then, unit.card.summing.uncut(then.lines) - unit.card.summing.uncut(lines)
        )
        earlier = [change for change in changes if change.on < changes[-1].on]
        is_gain = sum(net.values()) > 0 and sum(unit.net_of(earlier).values()) > 0
        if is_gain and not stake.is_award and (first := self.of_changes(unit, earlier)).is_award:
            stake = first
        marks = (figure for figure in stake.figures if figure.part == "MARK")
        totals = totals_around(unit.code, *unit.around(changes)) if changes else ()
        return stake._replace(figures=(*totals, *marks))

    def since_first(self, unit: UnitRecord) -> Stake:
        """Return what all of a unit's changes decide, as a history that really happened.

        A place or a rank counts only if it also differs from the one that the first points of all
        units gave: a unit that was cut along with its rivals has lost nothing.
        """
        stake = self.of_changes(unit, unit.changes)
        if stake.mark is not None or stake.level == "NONE":
            return stake
        gains = sum(unit.net_of(unit.changes).values()) > 0
        level, says = self._shifted(unit.code, self._first, gains=gains, of_award=stake.is_award)
        return stake._replace(level=level, says=says)

    def of_points(self, unit: UnitRecord, gained: Decimal, criterion: str | None = None) -> Stake:
        """Return what points decide that a unit has gained; those it has lost are below zero.

        With their line, the card's limits and rescaling apply to them.
        """
        summing = unit.card.summing
        if criterion is None:
            return self._stake(unit, summing.uncut(unit.lines) - gained)
        lines = {**unit.lines, criterion: unit.lines[criterion] - gained}
        return self._stake(unit, summing.uncut(lines))

    def when_made(
        self, unit: UnitRecord, gained: Decimal, last: AnyRecorded, lines: Collection[str] = ()
    ) -> Stake:
        """Return what points decide that are left, on some `lines`, of acts up to the `last`."""
        stakes, then = self._on_day_of(last, unit, lines) if gained > 0 else (self, unit)
        return stakes.of_points(then, gained)

    def _on_day_of(
        self, event: AnyRecorded, unit: UnitRecord, kept: Collection[str]
    ) -> tuple["Stakes", UnitRecord]:
        """Return the stakes and a unit without the changes of later days.

        Its later cuts on the `kept` lines stay, since a gain is counted net of them. So does
        the review of its rivals, whichever card the reviewer took first.
        """
        earlier = {}
        for code, one in self._units.items():
            since: dict[str, Decimal] = {}
            for c in one.changes:
                is_same_review = code != unit.code and c.judged and not (c.late or c.prompted)
                if c.event.on > event.on and c.event.order > event.order and not is_same_review:
                    since[c.criterion] = since.get(c.criterion, NO_POINTS) + c.points
            if code == unit.code:
                since = {line: p for line, p in since.items() if p > 0 or line not in kept}
            if since:
                lines = {line: p - since.get(line, 0) for line, p in one.lines.items()}
                total = one.card.scale.cut(one.card.summing.uncut(lines))
                earlier[code] = replace(one, lines=lines, total=total)
        stakes = Stakes(self._whole, (self._units | earlier).values()) if earlier else self
        return stakes, earlier.get(unit.code, unit)

    def _stake(self, unit: UnitRecord, uncut: Decimal) -> Stake:
        without = unit.card.scale.cut(uncut)
        low, high = sorted((without, unit.total))
        thresholds = self.thresholds(unit)
        mark = max((least for least in thresholds if low < least <= high), default=None)
        figures = [
            SignalFigure(
                name="Tổng điểm nếu không có việc này", value=without, part="BEFORE", unit=unit.code
            ),
            SignalFigure(
                name="Tổng điểm khi có việc này", value=unit.total, part="AFTER", unit=unit.code
            ),
        ]
        if unit.left:
            return Stake("NONE", "Đơn vị đã rời cụm, khối", without, None, tuple(figures))
        gains = unit.card.summing.uncut(unit.lines) > uncut
        then = self._result.placing_with({**self._entrants, unit.code: self._entrant(unit, uncut)})
        level, says = self._shifted(unit.code, then, gains=gains)
        if mark is not None:
            figures.append(SignalFigure(name=f"Mốc {thresholds[mark]}", value=mark, part="MARK"))
            how = "Đạt" if gains else "Không còn đạt"
            says = f"{how} mốc {viet_whole(mark)} điểm: {thresholds[mark]}"
            if level != "AWARD":
                says += f"; không vì thế mà {'có' if gains else 'mất'} suất"
            level = "AWARD"  # The right to compete is at stake even without a place.
        return Stake(level, says, without, mark, tuple(figures))

    def _shifted(
        self, unit: str, then: Placing, *, gains: bool, of_award: bool = True
    ) -> tuple[StakeLevel, str]:
        """Return how a unit's place or rank is better, or else worse, than in another placing."""
        rules = self._rules
        shift = shift_of(unit, allotment(then, unit), allotment(self._placing, unit))
        higher, lower = (shift.after, shift.before) if gains else (shift.before, shift.after)
        rungs: list[Rung] = [*sorted(rules.awards, key=lambda a: a.beside), *rules.grades]
        won = [rung for rung in rungs if rung.code in {*higher.reach} - {*lower.reach}]
        rise = shift.rank_before - shift.rank if shift.rank and shift.rank_before else 0
        if rise and (rise > 0) != gains:
            return "NONE", "Thứ hạng đổi do điểm của đơn vị khác"
        if won and of_award:
            how = "Vào" if gains else "Ra khỏi"
            return "AWARD", f"{how} số suất theo điểm: {self._name(won[0])}"
        if shift.rank != shift.rank_before:
            how = "Lên" if gains else "Xuống"
            return "PLACE", f"{how} hạng {shift.rank}, từ hạng {shift.rank_before}"
        return "NONE", "Không đổi mốc điểm hay thứ hạng"

    @cached_property
    def _placing(self) -> Placing:
        return self._result.placing_with(self._entrants)

    @cached_property
    def _first(self) -> Placing:
        """The placing without the changes of any unit."""
        entrants = {}
        for code, unit in self._units.items():
            net = unit.net_of(unit.changes)
            lines = {line: points - net.get(line, 0) for line, points in unit.lines.items()}
            entrants[code] = self._entrant(unit, unit.card.summing.uncut(lines))
        return self._result.placing_with(entrants)

    def _entrant(self, unit: UnitRecord, uncut: Decimal) -> Entrant:
        """Return what a unit competes with if its lines have this sum."""
        entrant, scale = self._result.units[unit.code].entrant, unit.card.scale
        facts = _undeferred(entrant.facts)._replace(points=scale.cut(uncut), scale=scale.total)
        is_capped = self._rules.scale.ranked == "CAPPED"
        return entrant._replace(facts=facts, ranks_by=None if is_capped else uncut)

    def _least(self, rung: Rung, unit: UnitRecord) -> Decimal:
        """Return the lowest total on a unit's scale that reaches a rung; 0 without a threshold."""
        scale, total = unit.card.scale.total, self._rules.scale.total
        least = rung.threshold or NO_POINTS
        if total != "CRITERIA":
            least = least * scale / total
        least = max(least, (rung.threshold_percent or 0) * scale / 100)
        return least.quantize(NO_POINTS, ROUND_CEILING)

    def _name(self, rung: Rung) -> str:
        return self._rules.award_name(rung.code) if isinstance(rung, AwardRule) else rung.name


def _undeferred(facts: Facts) -> Facts:
    """Return facts without inspections and matters, which only put an award off."""
    return facts._replace(inspections=(), matters=())


def totals_around(unit: str, before: Decimal, after: Decimal) -> tuple[SignalFigure, ...]:
    """Return the figures of the totals that a unit had before and after something."""
    return (
        SignalFigure(name="Tổng điểm trước việc này", value=before, part="BEFORE", unit=unit),
        SignalFigure(name="Tổng điểm sau việc này", value=after, part="AFTER", unit=unit),
    )


def from_to(before: Decimal, after: Decimal) -> str:
    """Return how a total moved.

    >>> from_to(Decimal("940.50"), Decimal("939.50"))
    'từ 940,50 xuống 939,50'
    """
    return f"từ {viet(before)} {'lên' if after > before else 'xuống'} {viet(after)}"

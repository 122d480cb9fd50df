"""Compare two placings (allocations of ranks, awards and grades) of one cluster, unit by unit.

What-if queries, council hearings, audit signals and the preview of a command use it to show what a
change would affect. It ignores wording, and whether award slots are provisional.
"""

from dataclasses import dataclass

from ledger.kernel.values import Points
from ledger.rulebook.placing import Placing


@dataclass(frozen=True, kw_only=True)
class Allotment:
    """What the rules give a unit: its award and titles, and those that wait for an open tie."""

    total: Points | None = None
    rank: int | None = None
    awards: tuple[str, ...] = ()
    tied: tuple[str, ...] = ()
    grade: str | None = None

    @property
    def within_reach(self) -> tuple[str, ...]:
        """The codes of what it has or is tied for, its grade last."""
        return *self.awards, *self.tied, *filter(None, [self.grade])


@dataclass(frozen=True, kw_only=True)
class Shift:
    """A unit before and after; `gains` and `loses` are awards that come into or out of reach."""

    unit: str
    rank_before: int | None = None
    rank: int | None = None
    gains: tuple[str, ...] = ()
    loses: tuple[str, ...] = ()
    before: Allotment = Allotment()
    after: Allotment = Allotment()

    @property
    def at_stake(self) -> set[str]:
        """The awards and grades that the unit has, or is tied for, on one side only."""
        old, new = self.before, self.after
        return ({*old.within_reach} ^ {*new.within_reach}) | ({*old.tied} ^ {*new.tied})

    @property
    def changes_outcome(self) -> bool:
        """Whether its rank differs, or an award or grade is at stake."""
        return self.rank_before != self.rank or bool(self.at_stake)


def allotment(placing: Placing, unit: str) -> Allotment:
    """Return what a placing gives a unit; nothing, if it takes no part."""
    if unit not in placing.grounds:
        return Allotment()
    return Allotment(
        total=placing.grounds[unit].facts.points,
        rank=placing.ranks.get(unit),
        awards=placing.awards_of(unit),
        tied=placing.tied_awards_of(unit),
        grade=placing.grades[unit].highest if placing.grades else None,
    )


def shift_of(unit: str, before: Allotment, after: Allotment) -> Shift:
    """Return how a unit moves."""
    return Shift(
        unit=unit, rank_before=before.rank, rank=after.rank, before=before, after=after,
        gains=tuple(award for award in after.awards if award not in before.awards),
        loses=tuple(award for award in before.awards if award not in after.awards),
    )  # fmt: skip


def shifts(old: Placing, new: Placing) -> list[Shift]:
    """Return the units for which two placings differ, by their new rank."""
    sides = ((u, allotment(old, u), allotment(new, u)) for u in {*old.grounds, *new.grounds})
    differing = (shift_of(unit, before, after) for unit, before, after in sides if before != after)
    return sorted(differing, key=lambda shift: (shift.rank or 0, shift.unit))

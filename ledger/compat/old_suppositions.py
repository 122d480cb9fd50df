"""The rows of the what-if page, for older programs; `UnitSupposed.shift` has what they hold."""

from typing import NamedTuple

from ledger.questions.supposing.what_if import Supposition, UnitSupposed


class AwardSupposed(NamedTuple):
    """A row of `UnitSupposed.in_words`."""

    requested: str
    now: str
    then: str


class SupposedOutcome(NamedTuple):
    """A unit's rank and awards, as they are and as they would be."""

    of: UnitSupposed
    rank_now: int | None
    rank_then: int | None
    awards: tuple[AwardSupposed, ...]

    @property
    def moved(self) -> bool:
        """Whether anything would be different for the unit."""
        return self.of.changed


def outcomes(answer: Supposition) -> tuple[SupposedOutcome, ...]:
    """Return the changed units."""
    rows = ((u, (*map(AwardSupposed._make, u.in_words()),)) for u in answer.units if u.changed)
    return tuple(SupposedOutcome(u, u.shift.rank_before, u.shift.rank, said) for u, said in rows)

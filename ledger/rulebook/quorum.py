"""Quorum (đủ số dự họp): the share of the members that must take part (A.I.3).

Members are the units on the roster of the day of the meeting, Head and Deputy included; units
count, not persons. Delegates of the council and invited guests (A.II.3.N-2) are no members (R-05).
"""

from typing import NamedTuple

from ledger.english.phrases import phrase
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.rulebook.regulation import Regulation, regulation

QUORUM_CLAUSE = clause_about("cluster.quorum")


class Quorum(NamedTuple):
    """How many members there are, came, and had to come, in units."""

    members: int
    present: int
    needed: int

    @property
    def met(self) -> bool:
        """Whether the meeting can agree scores and nominate (A.I.3)."""
        return self.members > 0 and self.present >= self.needed

    def check(self) -> None:
        """Refuse what needs a quorum; the meeting itself is recorded without one (A.I.3, R-05)."""
        if not self.met:
            raise Refused(
                f"phiên họp có {self.present} trên {self.members} thành viên dự, "
                f"cần ít nhất {max(self.needed, 1)}",
                under=QUORUM_CLAUSE,
            )


def quorum(*, present: int, members: int, regulation: Regulation, council: bool = False) -> Quorum:
    """Return the quorum of a cluster or the `council`; `needed` is rounded up (A.I.3, R-05).

    `present` counts members only. A cluster without members has no quorum. Where the regulation
    sets no share, nobody is needed.

    >>> from ledger.rulebook.regulation import regulation
    >>> quorum(present=5, members=7, regulation=regulation())
    Quorum(members=7, present=5, needed=5)
    >>> quorum(present=4, members=7, regulation=regulation()).met
    False
    """
    if not 0 <= present <= members:
        raise ValueError(f"{present} present of {members} members")
    numerator, denominator = share_needed(regulation, council=council)
    # The double negation rounds the division up.
    return Quorum(members, present, -(-members * numerator // denominator))


def share_needed(regulation: Regulation, *, council: bool = False) -> tuple[int, int]:
    """Return how many out of how many members must come; (0, 1) where the regulation is silent.

    The shipped regulations have one quorum for the clusters and the council.
    """
    share = regulation.council if council and not regulation.is_shipped else regulation.quorum
    return (share.present, share.of) if share else (0, 1)


def share_missed(
    present: int, members: int, rules: Regulation, *, council: bool
) -> tuple[int, int] | None:
    """Return the required share if attendance fell short, else None.

    A member who votes in writing does not count as present.
    """
    numerator, denominator = share_needed(rules, council=council)
    return (numerator, denominator) if present * denominator < members * numerator else None


def describe_missed_quorum(share: tuple[int, int] | None) -> str:
    """Say in Vietnamese that a share was not reached; None means the default regulation's.

    >>> describe_missed_quorum((3, 4))
    'không đủ 3/4 thành viên'
    """
    numerator, denominator = share or share_needed(regulation())
    return phrase("không đủ {part}/{whole} thành viên", part=numerator, whole=denominator)

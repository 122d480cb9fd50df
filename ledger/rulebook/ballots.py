"""Ballots (bỏ phiếu): how many votes an award needs, of all members, present or not.

The regulation names the share for each award, for the council and for the cluster. Where it names
none and a ballot is held, more than half of all members decide.
"""

from collections.abc import Mapping
from fractions import Fraction
from math import ceil

from ledger.rulebook.regulation import Regulation, regulation


def votes_needed(
    level: str, members: int, rules: Regulation | None = None, *, of_cluster: bool = False
) -> int:
    """Return how many votes in favour are needed of all members (B.III.1.1).

    >>> votes_needed("CITY_FLAG", 15), votes_needed("CITY_FLAG", 16), votes_needed("CITY_MERIT", 16)
    (12, 13, 9)
    """
    award = (rules or regulation()).award(level)
    percent = award and (award.cluster_ballot_percent if of_cluster else award.ballot_percent)
    share = Fraction(percent) if isinstance(percent, str) else Fraction(percent or 0, 100)
    return ceil(members * share) if share else members // 2 + 1


def is_unregulated(level: str, rules: Regulation | None, *, of_cluster: bool = False) -> bool:
    """Return whether an office's own regulation neither asks for a ballot nor names its share."""
    if rules is None or rules.is_shipped or not (award := rules.award(level)):
        return False
    if of_cluster:
        return not award.cluster_ballot_percent
    return not award.ballot_percent and "BALLOT" not in award.before


def describe_vote_counts(counts: Mapping[str, int | None]) -> str:
    """Return the figures of a ballot, each in its phrase, without those that were not given.

    >>> describe_vote_counts({"{} đồng ý": 8, "{} không đồng ý": 0, "{} phiếu trắng": None})
    '8 đồng ý, 0 không đồng ý'
    """
    return ", ".join(says.format(count) for says, count in counts.items() if count is not None)

"""Demo: invent scores (điểm mẫu) that add up to a given total and are the same on every run.

Each scored criterion ("leaf") starts at full points. Bonus is added until the sum reaches the
total, and the excess is then deducted in small parts. Seemingly random choices are taken from a
hash of the codes.
"""

from collections.abc import Collection
from decimal import Decimal
from hashlib import sha256
from math import ceil

from ledger.demo.places import DemoCluster, Member

ZERO = Decimal("0.00")
HALF = Decimal("0.5")

RATING_POINTS = {"EXCELLENT": Decimal(60), "GOOD": Decimal(45), "COMPLETED": Decimal(20)}
"""The points for a party rating, out of 60 (from the criteria tables)."""

DEDUCTIBLE_TYPES = frozenset({"quantitative", "graded", "per_occurrence"})
MIN_DEDUCTIBLE_MAX = Decimal(20)
"""Criteria with a smaller maximum keep full points."""

Lines = dict[str, Decimal]


def stable_random(many: int, *names: str) -> int:
    """Return a number below `many` that depends only on the names.

    >>> stable_random(10, "PM01", "I.1") == stable_random(10, "PM01", "I.1") < 10
    True
    """
    return int.from_bytes(sha256("/".join(names).encode()).digest()[:8]) % many


def invent_self_scores(cluster: DemoCluster, member: Member, keep: Collection[str] = ()) -> Lines:
    """Return points by criterion that add up to a unit's total; those in `keep` lose none."""
    lines = {
        leaf.code: ZERO if leaf.type in {"bonus", "penalty"} else Decimal(leaf.max)
        for leaf in cluster.leaves
    }
    rating_leaf = next(
        leaf for leaf in cluster.leaves if leaf.name == "Xếp loại tổ chức cơ sở đảng"
    )
    rating = "GOOD" if member.code == "PA" else member.rating or "EXCELLENT"
    lines[rating_leaf.code] = RATING_POINTS[rating]
    spare = _bonus(cluster, lines, member)
    _deduct_excess(cluster, lines, member, spare, {*keep, rating_leaf.code})
    return lines


def _bonus(cluster: DemoCluster, lines: Lines, member: Member) -> Decimal:
    """Give bonus in steps of ten, enough for the total or ten more; return the excess."""
    shortfall = member.points - sum(lines.values(), ZERO)
    tens = max(ceil(shortfall / 10), 0) + stable_random(2, member.code, "bonus")
    for leaf in (leaf for leaf in cluster.leaves if leaf.type == "bonus"):
        bonus = min(Decimal(tens * 10), Decimal(leaf.max))
        lines[leaf.code] = bonus
        tens -= int(bonus // 10)
    return sum(lines.values(), ZERO) - member.points


def _deduct_excess(
    cluster: DemoCluster, lines: Lines, member: Member, spare: Decimal, keep: Collection[str]
) -> None:
    """Subtract the excess from criteria, at most a third of each, exact to the hundredth."""
    movable = [
        leaf
        for leaf in cluster.leaves
        if leaf.type in DEDUCTIBLE_TYPES
        and Decimal(leaf.max) >= MIN_DEDUCTIBLE_MAX
        and leaf.code not in keep
    ]
    order = sorted(movable, key=lambda leaf: stable_random(10_000, member.code, leaf.code))
    while spare > 0:
        for leaf in order:
            most = Decimal(leaf.max)
            # 4 to 10 % of the maximum, rounded up to half a point.
            part = ceil(most * (4 + stable_random(7, leaf.code, member.code)) / 100 / HALF) * HALF
            room = lines[leaf.code] - most * 2 / 3
            deduction = min(part, spare, max(room.quantize(HALF), ZERO))
            lines[leaf.code] -= deduction
            spare -= deduction

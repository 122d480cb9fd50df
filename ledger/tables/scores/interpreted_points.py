"""Interpret the points typed for one criterion (a `Leaf`) in a unit's self-score table.

Blank points for a bonus or a penalty mean none. A penalty takes points away with or without a minus
sign. Neither applies if a formula (`leaf.rule`) computes the points. `98/100` is 98 points if 100
is the criterion's maximum.
"""

from decimal import Decimal
from typing import NamedTuple

from ledger.kernel.bilingual import both
from ledger.kernel.values import viet
from ledger.rulebook.leaf import Leaf
from ledger.tables.cells import PointsOutOf

BLANK_REMARK = both(
    "điểm thưởng, điểm trừ để trống được đọc là không có",
    "An empty bonus or penalty is read as zero.",
)
POSITIVE_PENALTY_REMARK = both(
    "điểm trừ ghi số dương được đọc là số âm", "A positive penalty is read as negative."
)


class InterpretedPoints(NamedTuple):
    """Interpreted points, with a remark if they differ from what was typed, or else an error."""

    points: Decimal | None
    remark: str = ""
    fault: str = ""


def interpret_points(entry: Decimal | PointsOutOf | None, leaf: Leaf) -> InterpretedPoints:
    """Return what the points of a line mean; None stands for a blank cell."""
    if isinstance(entry, PointsOutOf):
        if entry.maximum != leaf.max:
            most = both(
                f"điểm tối đa của tiêu chí là {viet(leaf.max)}, không phải {viet(entry.maximum)}",
                f"The criterion's maximum is {leaf.max}, not {entry.maximum}.",
            )
            return InterpretedPoints(None, fault=most)
        return interpret_points(entry.points, leaf)
    if leaf.rule is None and entry is None and leaf.type in {"bonus", "penalty"}:
        return InterpretedPoints(Decimal("0.00"), BLANK_REMARK)
    if leaf.rule is None and entry is not None and entry > 0 and leaf.type == "penalty":
        return InterpretedPoints(-entry, POSITIVE_PENALTY_REMARK)
    return InterpretedPoints(entry)

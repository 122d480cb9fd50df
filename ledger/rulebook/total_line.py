"""Represent a scorecard whose source document gives only a total, and no points by criterion.

Such a scorecard has one pseudo-criterion, `TOTAL_LINE`, which is in no criteria set. Only a unit
that sent no self-score can have one.
"""

from collections.abc import Collection

from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import Scale
from ledger.rulebook.tariffs import TARIFF_LINE

TOTAL_LINE = "TONG-DIEM"
TOTAL_NAME = "Tổng điểm (bảng không ghi từng tiêu chí)"


def total_leaves(scale: Scale) -> dict[str, Leaf]:
    """Return the single leaf of a total-only scorecard, which spans the whole scale."""
    return {TOTAL_LINE: Leaf("graded", scale.highest_total, "SELF", TOTAL_NAME)}


def code_prefix(code: str, sign: str = " ") -> str:
    """Return a criterion's code plus `sign`, to prefix its name; empty for internal codes."""
    is_derived = code.endswith("._")  # the rest of a group, as in `unitemised.py`
    return "" if is_derived or code in {TOTAL_LINE, TARIFF_LINE} else code + sign


def is_total_only(codes: Collection[str]) -> bool:
    """Return whether a scorecard with these criterion codes has only a total."""
    return len(codes) == 1 and TOTAL_LINE in codes

"""The only line of a card whose paper gives a total and no points by criterion.

Only a unit that sent no self-score can have such a card. The line is in no criteria set.
"""

from collections.abc import Collection

from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import Scale
from ledger.rulebook.tariffs import TARIFF_LINE

TOTAL_LINE = "TONG-DIEM"
TOTAL_NAME = "Tổng điểm (bảng không ghi từng tiêu chí)"


def total_leaves(scale: Scale) -> dict[str, Leaf]:
    """Return the leaves of such a card: one for the whole scale, whose first points count."""
    return {TOTAL_LINE: Leaf("graded", scale.top, "SELF", TOTAL_NAME)}


def before_name(code: str, sign: str = " ") -> str:
    """Return a criterion's code as it stands before its name; the ledger's own lines show none."""
    is_derived = code.endswith("._")  # the rest of a group, as in `unitemised.py`
    return "" if is_derived or code in {TOTAL_LINE, TARIFF_LINE} else code + sign


def is_total_only(codes: Collection[str]) -> bool:
    """Return whether the codes of a card's lines are those of such a card."""
    return len(codes) == 1 and TOTAL_LINE in codes

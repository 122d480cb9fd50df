"""Parse printed totals and group sums (dòng tổng, dòng nhóm), and word the warnings on them.

Such sums are never recorded; they only check the rows that were read.
"""

from decimal import Decimal
from functools import lru_cache

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import viet
from ledger.tables.answers import Answers
from ledger.tables.cells import a_measurement, bare_maximum
from ledger.tables.files.sheets import Cell

WRONG_SUM_PHRASE = "các dòng cộng lại là"
"""A phrase in every remark on a wrong printed sum; `is_warning` searches for it."""
LOOK_AGAIN = "hãy xem lại"
"""«Please check»: the phrase that marks any other remark as a warning."""
_OUT_OF = re.compile(r"/\s*[0-9][^/]*$")


@lru_cache(maxsize=4096, typed=True)
def parse_figure(cell: Cell, decimal: str | None = None) -> Decimal | None:
    """Parse a number for comparing only; None if it is not one. `decimal` is the decimal mark.

    >>> parse_figure("1.020"), parse_figure("98/100")
    (Decimal('1020.00'), Decimal('98.00'))
    >>> parse_figure("#REF!"), parse_figure("8 điểm/giải 6 điểm/giải")
    (None, None)
    """
    cell = bare_maximum(cell)
    bare_cell = _OUT_OF.sub("", cell).strip() if isinstance(cell, str) else cell
    try:
        return round(Decimal(a_measurement(bare_cell, Answers(decimal or ","))), 2)
    except Invalid, ArithmeticError:
        return None


def remark_on_line(sheet: str, line: int, says: str) -> str:
    """Return the remark `says`, prefixed with its sheet and row number."""
    return f"trang «{sheet}», dòng {line}: {says}" if sheet else f"dòng {line}: {says}"


def wrong_sum_warning(
    sheet: str, line: int, label: str, printed_sum: Decimal, actual_sum: Decimal
) -> str:
    """Return the warning that a printed sum differs from the sum of its rows."""
    says = remark_on_line(
        sheet, line, f"{label} in {viet(printed_sum)}, {WRONG_SUM_PHRASE} {viet(actual_sum)}"
    )
    row = f"Sheet «{sheet}», row {line}" if sheet else f"Row {line}"
    return both(says, f"{row} has the sum {printed_sum}, but its rows add up to {actual_sum}.")


def is_warning(remark: str) -> bool:
    """Return whether a remark is a warning, which pages show apart from the others."""
    return WRONG_SUM_PHRASE in remark or LOOK_AGAIN in remark

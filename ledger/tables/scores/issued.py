"""Hold the ledger's reference data for reading a file of scores: units, criteria and season."""

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.rulebook.scale import Summing
from ledger.tables.file_table import Layout
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.tables.scores.unit_columns import OWN


class Issued(NamedTuple):
    """What a form is compared with: the units' names by code, and the criteria of a unit.

    Our own form also says for which season it is, and under which version of the criteria set.
    `years` are those of the season; a title with another one is a question.
    """

    units: Mapping[str, str]
    criteria: Callable[[str], Sequence[Criterion]]
    season: str | None = None
    version: Callable[[str], int | None] = lambda _: None
    years: Sequence[int] = ()
    summing: Callable[[str], Summing | None] = lambda _: None
    layer: str = OWN
    """Whose points to read: self-scores or a review's (see `unit_columns.py`)."""
    lines: Layout = SELF_SCORES
    """The columns of a table with one row for each unit and criterion."""


def dropped_zero(code: str) -> str:
    """Return a hint for a duplicate code such as 1.1, which may have been typed as 1.10; or ""."""
    if not re.fullmatch(r"[0-9]+\.[0-9]", code):
        return ""
    return both(
        f"; bảng tính có thể đã đổi {code}0 thành {code}, hãy đặt kiểu ô là «Text»",
        f"A spreadsheet may have changed {code}0 to {code}; format the cell as text.",
    )


def code_meant(typed_code: str, codes: Collection[str]) -> str:
    """Return the only issued code that differs just in case, or else the code as written.

    >>> code_meant("ii", ["I", "II"]), code_meant("ii", ["II", "ii"]), code_meant("iv", ["II"])
    ('II', 'ii', 'iv')
    """
    matches = (
        [] if typed_code in codes else [c for c in codes if c.casefold() == typed_code.casefold()]
    )
    return matches[0] if len(matches) == 1 else typed_code

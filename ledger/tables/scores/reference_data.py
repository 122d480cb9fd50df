"""Hold the ledger's reference data for reading a file of scores: units, criteria and season."""

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.rulebook.scale import TotalCalculator
from ledger.tables.file_table import Layout
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.tables.scores.unit_columns import OWN_LAYER


class ReferenceData(NamedTuple):
    """What a file of scores is compared with: the units' names by code, and a unit's criteria.

    The callables take a unit's code. A form that the ledger generated also states its `season` and
    the `version` of the criteria set. `years` are the season's calendar years; if a title has
    another year, the user is asked about it.
    """

    units: Mapping[str, str]
    criteria: Callable[[str], Sequence[Criterion]]
    season: str | None = None
    version: Callable[[str], int | None] = lambda _: None
    years: Sequence[int] = ()
    total_calculator: Callable[[str], TotalCalculator | None] = lambda _: None
    layer: str = OWN_LAYER
    """Whose points to read: self-scores or a review's (see `unit_columns.py`)."""
    line_layout: Layout = SELF_SCORES
    """The columns of a table with one row for each unit and criterion."""


def dropped_zero_hint(code: str) -> str:
    """Return a hint for a duplicate code such as 1.1, which may have been typed as 1.10; or ""."""
    if not re.fullmatch(r"[0-9]+\.[0-9]", code):
        return ""
    return both(
        f"; bảng tính có thể đã đổi {code}0 thành {code}, hãy đặt kiểu ô là «Text»",
        f"A spreadsheet may have changed {code}0 to {code}; format the cell as text.",
    )


def match_code_ignoring_case(typed_code: str, codes: Collection[str]) -> str:
    """Return the only issued code that differs just in case, or else the code as written.

    >>> match_code_ignoring_case("ii", ["I", "II"]), match_code_ignoring_case("ii", ["II", "ii"])
    ('II', 'ii')
    >>> match_code_ignoring_case("iv", ["II"])
    'iv'
    """
    if typed_code in codes:
        return typed_code
    matches = [code for code in codes if code.casefold() == typed_code.casefold()]
    return matches[0] if len(matches) == 1 else typed_code

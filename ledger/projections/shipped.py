"""The read models of this ledger, in the order in which they are written."""

from collections.abc import Sequence

from ledger.projections.awards import AWARDS
from ledger.projections.conflict_marks import MARKS
from ledger.projections.criteria import CRITERIA
from ledger.projections.directory import DIRECTORY
from ledger.projections.disputes import DISPUTES
from ledger.projections.eligibility import ELIGIBILITIES
from ledger.projections.events import EVENTS
from ledger.projections.history import HISTORIES
from ledger.projections.projection import Projection
from ledger.projections.reprimands import REPRIMANDS
from ledger.projections.scores import SCORES
from ledger.projections.search import SEARCH

PROJECTIONS: tuple[Projection, ...] = (
    DIRECTORY,
    SCORES,
    ELIGIBILITIES,
    HISTORIES,
    EVENTS,
    DISPUTES,
    AWARDS,
    SEARCH,
    CRITERIA,
    REPRIMANDS,
    MARKS,
)


def projections(names: Sequence[str] = ()) -> tuple[Projection, ...]:
    """Return the named projections, or all if none is named. Raises ValueError if unknown."""
    by_name = {p.name: p for p in PROJECTIONS}
    if unknown := [name for name in names if name not in by_name]:
        raise ValueError(f"không có bảng đọc {', '.join(unknown)}; có: {', '.join(by_name)}")
    return tuple(by_name[name] for name in names) if names else PROJECTIONS

"""Tables that let an inspector compare how the units of a season were treated in review.

Units compete in clusters, and a cluster's head reviews their self-scores. A "judged" change is
a reviewer's own decision, as opposed to a deduction for a reprimand (a "paper"). The tables use
the same input as the signals, `SeasonRecord`.
"""

from collections.abc import Mapping
from decimal import Decimal
from typing import NamedTuple

from ledger.inspection.signals.changes import points_of
from ledger.inspection.signals.lenient import cluster_cuts
from ledger.inspection.signals.record import ClusterRecord, SeasonRecord
from ledger.inspection.signals.uneven_deductions import (
    PricedReprimand,
    priced_reprimands,
    usual_prices,
)
from ledger.rulebook.total_line import TOTAL_LINE

_LARGE_CHANGE = 5
"""A grid cell is drawn dark if its change is at least this many points on a scale of 1000."""


class ClusterComparison(NamedTuple):
    """How a cluster's reviewers treated its units: by the sum of each unit's judged changes."""

    code: str
    reviewed: int
    """How many units are past their review; `lowered` and `raised` are among these."""
    lowered: int
    raised: int
    head_change: Decimal | None
    """The net judged change of the head's own unit; None if that unit has no self-score."""
    other_changes: tuple[Decimal, ...]
    """The net judged changes of all other units, ascending."""
    unexplained: int
    """How many changes have neither a reason nor a document."""


class ChangeCell(NamedTuple):
    """The net change of one unit's points for one criterion, with the events that made it."""

    points: Decimal
    positions: tuple[int, ...]
    is_large: bool
    is_explained: bool


class ChangeRow(NamedTuple):
    """A criterion that was changed, with its cells by unit."""

    code: str
    name: str
    cells: Mapping[str, ChangeCell]


class ReprimandCharge(NamedTuple):
    """A unit's reprimand, with the lower and upper bound of the points that it costs.

    `is_unusual` is true if that is not the usual deduction, or it was deducted twice.
    """

    priced: PricedReprimand
    cost: tuple[Decimal, Decimal]
    is_unusual: bool


def compare_clusters(record: SeasonRecord) -> list[ClusterComparison]:
    """Return the clusters with self-scores, first those that lowered the smallest share."""
    rows = []
    for cuts in cluster_cuts(record):
        cluster = cuts.cluster
        units = cluster.units.values()
        if not units:
            continue
        row = ClusterComparison(
            code=cluster.code,
            reviewed=len(cuts.reviewed),
            lowered=cuts.lowered_count,
            raised=sum(unit.net_change > 0 for unit in cuts.reviewed),
            head_change=next(
                (unit.net_change for unit in units if unit.code == cluster.head), None
            ),
            other_changes=tuple(
                sorted(unit.net_change for unit in units if unit.code != cluster.head)
            ),
            unexplained=sum(not change.is_explained for unit in units for change in unit.changes),
        )
        rows.append(row)
    return sorted(rows, key=lambda row: (not row.reviewed, row.lowered / (row.reviewed or 1)))


def change_grid(cluster: ClusterRecord) -> list[ChangeRow]:
    """Return the criteria, groups and totals that were changed, in the order of the cards.

    Where cards give one code to different criteria, each has its row.
    """
    rows: dict[tuple[str, str], dict[str, ChangeCell]] = {}
    for _, units, criteria in cluster.tables:
        for code, name in (*((row.code, row.name) for row in criteria), (TOTAL_LINE, "Tổng điểm")):
            cells = rows.setdefault((code, name), {})
            for unit in units:
                if changes := [c for c in unit.changes if c.criterion == code]:
                    points = points_of(changes)
                    cells[unit.code] = ChangeCell(
                        points,
                        tuple(change.position for change in changes),
                        abs(points) >= unit.on_scale(_LARGE_CHANGE),
                        all(change.is_explained for change in changes),
                    )
    return [ChangeRow(code, name, cells) for (code, name), cells in rows.items() if cells]


def reprimand_charges(record: SeasonRecord) -> list[ReprimandCharge]:
    """Return each reprimand of each unit with what it cost, the unusual ones first."""
    prices = usual_prices(record.units.values())
    rows = []
    for cluster in record.clusters.values():
        for pricing in priced_reprimands(cluster, prices):
            is_twice = len(pricing.paper.deductions) > 1
            rows.append(
                ReprimandCharge(pricing, pricing.paper.cost_bounds, pricing.is_uneven or is_twice)
            )
    return sorted(rows, key=lambda row: (not row.is_unusual, -row.cost[1]))

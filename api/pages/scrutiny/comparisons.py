"""Tables that compare what was done to the units of a season, from the record of its signals."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.signals.changes import ScoreChange, UnitPaper, UnitRecord, points_of
from ledger.signals.record import ClusterRecord, SeasonRecord
from ledger.signals.view import NO_POINTS, Stake

_MUCH = 5
"""From so many points of 1000 on, a cell of the grid is drawn dark."""


class ClusterCompared(NamedTuple):
    """How a cluster's reviewers treated its units: by the sum of each unit's judged changes."""

    code: str
    units: int
    lowered: int
    raised: int
    head: Decimal | None
    """None if the head's unit has no self-score."""
    others: tuple[Decimal, ...]
    """Those of all other units, ascending."""
    unexplained: int


class ChangeCell(NamedTuple):
    """All changes of one line of one unit."""

    points: Decimal
    positions: tuple[int, ...]
    is_much: bool
    is_explained: bool


class ChangeRow(NamedTuple):
    """A criterion that was changed, with its cells by unit."""

    code: str
    name: str
    cells: Mapping[str, ChangeCell]


class UnitMoved(NamedTuple):
    """A unit whose changes together decide a threshold, a limited place or its rank."""

    unit: UnitRecord
    points: Decimal
    stake: Stake


class PaperCharged(NamedTuple):
    """What a reprimand cost a unit; `is_unusual` if most of its kind cost something else."""

    unit: UnitRecord
    paper: UnitPaper
    cost: Decimal
    is_unusual: bool


def clusters_compared(record: SeasonRecord) -> list[ClusterCompared]:
    """Return the clusters with self-scores, first those that lowered the smallest share."""
    rows = [
        ClusterCompared(
            cluster.code,
            len(cluster.units),
            sum(unit.net < 0 for unit in cluster.units),
            sum(unit.net > 0 for unit in cluster.units),
            next((unit.net for unit in cluster.units if unit.code == cluster.head), None),
            tuple(sorted(unit.net for unit in cluster.units if unit.code != cluster.head)),
            sum(not change.explained for unit in cluster.units for change in unit.changes),
        )
        for cluster in record.clusters.values()
        if cluster.units
    ]
    return sorted(rows, key=lambda row: row.lowered / row.units)


def change_grid(cluster: ClusterRecord) -> list[ChangeRow]:
    """Return the criteria that were changed, in the order of the cards.

    Where cards give one code to different criteria, each has its row.
    """
    rows: dict[tuple[str, str], dict[str, ChangeCell]] = {
        (code, leaf.name): {} for unit in cluster.units for code, leaf in unit.card.leaves.items()
    }
    for unit in cluster.units:
        by_line: dict[str, list[ScoreChange]] = defaultdict(list)
        for change in unit.changes:
            by_line[change.criterion].append(change)
        for code, changes in by_line.items():
            points = points_of(changes)
            rows[code, unit.card.leaves[code].name][unit.code] = ChangeCell(
                points,
                tuple(change.position for change in changes),
                abs(points) >= unit.scaled(_MUCH),
                all(change.explained for change in changes),
            )
    return [ChangeRow(code, name, cells) for (code, name), cells in rows.items() if cells]


def units_moved(record: SeasonRecord) -> list[UnitMoved]:
    """Return the units that changes moved: awards before ranks, gains before losses."""
    rows = [
        UnitMoved(unit, points_of(unit.changes), stake)
        for unit in record.units.values()
        if unit.changes
        and (stake := record.stakes(unit).of_changes(unit, unit.changes)).level != "NONE"
    ]
    return sorted(rows, key=lambda row: (not row.stake.is_award, row.points < 0, -abs(row.points)))


def papers_charged(units: Sequence[UnitRecord]) -> list[PaperCharged]:
    """Return each reprimand of each unit with what it cost, the unusual ones first."""
    costs = [
        (unit, paper, sum((one.points for one in paper.deductions), NO_POINTS))
        for unit in units
        for paper in unit.papers
    ]
    of_kind = Counter(paper.kind for _, paper, _ in costs)
    alike = Counter((paper.kind, cost) for _, paper, cost in costs)
    usual = {kind: cost for (kind, cost), count in alike.items() if count * 2 > of_kind[kind]}
    rows = [PaperCharged(*one, usual.get(one[1].kind, one[2]) != one[2]) for one in costs]
    return sorted(rows, key=lambda row: (not row.is_unusual, row.paper.kind, -row.cost))

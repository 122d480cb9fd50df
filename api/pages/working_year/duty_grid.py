"""Duties as grids: those of a season by duty and cluster, those of a cluster by month.

A duty is something that must be done by a deadline. Its lateness is, from the worst: MISSING
(overdue), COMING (due soon and not done) or LATE (done after the deadline).
"""

from collections.abc import Iterable
from datetime import date
from typing import NamedTuple

from ledger.questions.working_year.calendar import DutyTold
from ledger.questions.working_year.season_duties import LATENESS, DutyOfMany, lateness_of


class DutyCell(NamedTuple):
    """The worst lateness of some duties (None if none has any), and how many have it."""

    lateness: str | None
    duties: int


class DutyGrid(NamedTuple):
    """Cells by duty and cluster, the first due first; None stands for all clusters together.

    `totals` counts by lateness. A duty counts once for each unit that it concerns.
    """

    rows: dict[str, dict[str | None, DutyCell]]
    totals: dict[str, int]


def subject_of(duty: DutyOfMany) -> str:
    """Return the name of a duty without its month, which those of all months have in common."""
    return duty.name.partition(": tháng ")[0]


def duty_grid_by_cluster(duties: Iterable[DutyOfMany]) -> DutyGrid:
    """Return the grid of what is late, missing or coming."""
    grid: dict[str, dict[str | None, list[str | None]]] = {}
    totals = dict.fromkeys(LATENESS, 0)
    for duty in sorted(duties, key=lambda d: (d.due, d.name)):
        count = len(duty.units) or 1
        totals[duty.lateness] += count
        states = grid.setdefault(subject_of(duty), {}).setdefault(duty.cluster, [])
        states += [duty.lateness] * count
    rows = {name: {c: _worst(states) for c, states in row.items()} for name, row in grid.items()}
    return DutyGrid(rows, totals)


def duty_cells_by_month(duties: Iterable[DutyTold]) -> dict[date, DutyCell]:
    """Return a cell for each month in which something is due, by its first day."""
    states: dict[date, list[str | None]] = {}
    for duty in duties:
        if duty.due and not duty.before_ledger:
            states.setdefault(duty.due.replace(day=1), []).append(lateness_of(duty))
    return {month: _worst(states[month]) for month in sorted(states)}


def _worst(states: list[str | None]) -> DutyCell:
    worst = next((state for state in ("MISSING", "COMING", "LATE") if state in states), None)
    return DutyCell(worst, states.count(worst))

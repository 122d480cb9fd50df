"""Interpret the points in self-score rows by the criterion's type, such as «8/10» as 8."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ledger.importing.season_files.check import At, Check
from ledger.kernel.values import viet
from ledger.rulebook.leaf import Leaf
from ledger.tables.cells import PointsOutOf
from ledger.tables.file_table import FileRow
from ledger.tables.scores.meant_points import interpret_points


def as_meant(
    check: Check, rows: Sequence[FileRow], leaves: Mapping[str, Leaf | None]
) -> list[FileRow]:
    """Return the lines of a unit with plain points; errors are added to the check."""
    return [_as_meant(check, row, leaves.get(row["code"])) for row in rows]


def _as_meant(check: Check, row: FileRow, leaf: Leaf | None) -> FileRow:
    raw_points = row["points"]
    if leaf is None:
        return _with_points(row, raw_points.points) if isinstance(raw_points, PointsOutOf) else row
    if not row.reads("points"):
        return row
    points, remark, fault = interpret_points(raw_points, leaf)
    if fault and isinstance(raw_points, PointsOutOf):
        text = f"{viet(raw_points.points)}/{viet(raw_points.most)}"
        cell = At(check.files.self_scores, row, "points")
        check.faults.append(cell.table.fault(row, cell.column, fault, text))
        return replace(_with_points(row, None), broken=row.broken | {"points"})
    if remark:
        check.remark(check.files.self_scores.file, remark)
    return _with_points(row, points)


def _with_points(row: FileRow, points: object) -> FileRow:
    return replace(row, cells={**row.cells, "points": points})

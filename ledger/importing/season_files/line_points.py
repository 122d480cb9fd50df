"""Interpret the points in self-score rows by the criterion's type, such as «8/10» as 8."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ledger.importing.season_files.check import CellRef, LoadCheck
from ledger.kernel.values import viet
from ledger.rulebook.leaf import Leaf
from ledger.tables.cells import PointsOutOf
from ledger.tables.file_table import FileRow
from ledger.tables.scores.interpreted_points import interpret_points


def with_plain_points(
    check: LoadCheck, rows: Sequence[FileRow], leaves: Mapping[str, Leaf | None]
) -> list[FileRow]:
    """Return a unit's rows with plain points, given its criteria by code; errors go to `check`."""
    return [_interpret_row(check, row, leaves.get(row["code"])) for row in rows]


def _interpret_row(check: LoadCheck, row: FileRow, leaf: Leaf | None) -> FileRow:
    raw_points = row["points"]
    if leaf is None:
        return _with_points(row, raw_points.points) if isinstance(raw_points, PointsOutOf) else row
    if not row.could_read("points"):
        return row
    points, remark, fault = interpret_points(raw_points, leaf)
    if fault and isinstance(raw_points, PointsOutOf):
        text = f"{viet(raw_points.points)}/{viet(raw_points.maximum)}"
        cell = CellRef(check.files.self_scores, row, "points")
        check.faults.append(cell.table.fault(row, cell.column, fault, text))
        return replace(
            _with_points(row, None), unreadable_columns=row.unreadable_columns | {"points"}
        )
    if remark:
        check.remark(check.files.self_scores.file, remark)
    return _with_points(row, points)


def _with_points(row: FileRow, points: object) -> FileRow:
    return replace(row, cells={**row.cells, "points": points})

"""Read the points of a self-score's line as its unit means them, by the criterion's type."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ledger.importing.season_files.check import At, Check
from ledger.kernel.values import viet
from ledger.rulebook.leaf import Leaf
from ledger.tables.cells import PointsOutOf
from ledger.tables.file_table import FileRow
from ledger.tables.scores.meant_points import meant


def as_meant(
    check: Check, rows: Sequence[FileRow], leaves: Mapping[str, Leaf | None]
) -> list[FileRow]:
    """Return the lines of a unit with plain points; errors are added to the check."""
    return [_as_meant(check, row, leaves.get(row["code"])) for row in rows]


def _as_meant(check: Check, row: FileRow, leaf: Leaf | None) -> FileRow:
    written = row["points"]
    if leaf is None:
        return _with(row, written.points) if isinstance(written, PointsOutOf) else row
    if not row.reads("points"):
        return row
    points, remark, fault = meant(written, leaf)
    if fault and isinstance(written, PointsOutOf):
        found = f"{viet(written.points)}/{viet(written.most)}"
        at = At(check.files.self_scores, row, "points")
        check.faults.append(at.table.fault(row, at.column, fault, found))
        return replace(_with(row, None), broken=row.broken | {"points"})
    if remark:
        check.remark(check.files.self_scores.file, remark)
    return _with(row, points)


def _with(row: FileRow, points: object) -> FileRow:
    return replace(row, cells={**row.cells, "points": points})

"""Derive scorecards' criteria and points from a summary table, which has one row per unit.

A layer is a stage of scoring: the unit's self-score (`own`) or the cluster's review. A group
is a set of criteria that has a column in the table. If the groups add up to the total in each
layer, each becomes a line of the scorecard; otherwise the card has one line, for the total.

`additions` infers which columns add up to each total. Each summand is a `Term`: the columns of one
group, layer by layer, of which the last that is filled counts. A "figure" is a number in a cell.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal

from ledger.aggregates.criteria import Criterion
from ledger.importing.summary_check.sums import Term, additions, total_columns
from ledger.kernel import patterns as re
from ledger.rulebook.leaf import Leaf
from ledger.tables.cells import BadCell, points
from ledger.tables.faults import FileFault
from ledger.tables.headings import normalised_text
from ledger.tables.summary.columns import FigureColumn
from ledger.tables.summary.rows import SummaryRow

LinePoints = dict[str, Decimal]
_MAXIMUM = re.compile(r"\s*\([^()]*\d[^()]*\)")


def scorecard_faults(rows: Sequence[SummaryRow]) -> Iterator[FileFault]:
    """Yield a fault for each table without a total, and each total that is not valid as points."""
    for table in dict.fromkeys(row.table for row in rows if not total_columns(row.table)):
        says = "chưa rõ cột nào là tổng điểm; hãy chọn ở đầu cột"
        yield FileFault(table.file, 0, "", says, sheet=table.sheet.name)
    for row in rows:
        for column in (
            total.column_index
            for total in total_columns(row.table)
            if total.column_index in row.figures
        ):
            try:
                points(
                    f"{row.figures[column]:.2f}%"
                    if column in row.percentages
                    else float(row.figures[column])
                )
            except BadCell as bad:
                yield row.fault_at(column, bad.says)


class SummaryScores:
    """Reads the self-scores and reviewed scores from one table; the council's are left out."""

    def __init__(self, rows: Sequence[SummaryRow], *, with_own: bool) -> None:
        """Take the rows of one table; without `with_own`, its self-scores are left out."""
        self.table = table = rows[0].table
        totals = total_columns(table)
        # A total whose heading names no layer is taken to be of the table's last layer.
        last = "council" if any(column.layer == "council" for column in totals) else "review"
        by_layer = {column.layer or last: column for column in totals}
        self.self_score_column = by_layer.get("own") if with_own else None
        self.review_column = by_layer.get("review") or by_layer.get("agreed")
        terms = {addition.total: addition.terms for addition in additions(table, rows)}
        # For each total's column: its terms by group name, without a maximum such as «(30 điểm)».
        self._groups = {
            total: {_MAXIMUM.sub("", term[-1].group): term for term in terms.get(total, ())}
            for total in filter(None, (self.self_score_column, self.review_column))
        }
        first = next(iter(self._groups.values()), {})
        is_whole = all(
            groups.keys() == first.keys() and self._has_whole_groups(total, rows)
            for total, groups in self._groups.items()
        )
        self.groups = {name: term[-1] for name, term in first.items() if is_whole}
        """The groups for which each of the two layers has all figures, by name."""

    def criteria(self, scale: Decimal | None) -> list[Criterion]:
        """Return a criterion for each group, or else one of `scale` points for the total."""
        lines = [
            Criterion(
                code=str(number), name=name, max=column.maximum, scored_by="SELF",
                type=column.kind if column.kind in ("bonus", "penalty") else "graded",
            )
            for number, (name, column) in enumerate(self.groups.items(), 1)
        ]  # fmt: skip
        return lines or [
            Criterion(code="1", name="Tổng điểm", max=scale, type="graded", scored_by="SELF")
        ]

    def points(
        self, row: SummaryRow, total: FigureColumn, leaves: Mapping[str, Leaf]
    ) -> LinePoints | None:
        """Return a row's points in the layer of `total`, by the criterion codes in `leaves`.

        Returns None if those criteria do not match the table's groups.
        """
        if len(leaves) == 1:
            return dict.fromkeys(leaves, row.figures[total.column_index])
        codes = {normalised_text(leaf.name): code for code, leaf in leaves.items()}
        points = {
            codes.get(normalised_text(group_name), ""): group_points
            for group_name, group_points in self._by_group(row, total).items()
        }
        return points if points.keys() == leaves.keys() else None

    def unused_columns(self, *, by_group: bool) -> list[str]:
        """Return the names of the columns with figures that no card takes."""
        used_columns = set(self._groups)
        if by_group:
            for groups in self._groups.values():
                used_columns.update(*groups.values())
        return [c.name for c in self.table.columns.figures.values() if c not in used_columns]

    def _has_whole_groups(self, total: FigureColumn, rows: Sequence[SummaryRow]) -> bool:
        """Return whether a total's groups have names and maxima, and add up to it in each row."""
        if not all(name and term[-1].maximum for name, term in self._groups[total].items()):
            return False
        return all(self._by_group(row, total) for row in rows if total.column_index in row.figures)

    def _by_group(self, row: SummaryRow, total: FigureColumn) -> LinePoints:
        """Return a layer of a row by group; nothing unless that adds up to its total."""
        points = {name: _points(row, term) for name, term in self._groups[total].items()}
        are_points = all(figure == round(figure, 2) for figure in points.values())
        return (
            points if are_points and sum(points.values()) == row.figures[total.column_index] else {}
        )


def _points(row: SummaryRow, term: Term) -> Decimal:
    """Return a group's points from its last filled column, or 0; a penalty is negative."""
    figure = next(
        (row.figures[c.column_index] for c in term[::-1] if c.column_index in row.figures),
        Decimal(0),
    )
    return 0 - abs(figure) if term[-1].kind == "penalty" else figure

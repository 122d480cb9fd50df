"""The grid of a sheet: a person's corrections to it, and how the reader interpreted it.

A ruling is a person's correction of the role of a row, the heading of a column or the text of a
cell. Every copy of a sheet shares one grid, so readers write to it wherever they decide something.
Rows have their numbers; columns count from 0.
"""

from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal

from ledger.kernel.values import viet_day

ROW_ROLES = {
    "heading": "Tiêu đề", "group": "Nhóm", "line": "Dòng", "total": "Tổng", "out": "Bỏ qua",
}  # fmt: skip
IGNORED = "-"
"""The heading of a column that is not to be read."""


@dataclass(eq=False, slots=True)
class SheetGrid:
    """`key` begins the keys of its rulings; a grid without one is not shown, and notes nothing."""

    key: str = ""
    ruled_rows: dict[int, str] = field(default_factory=dict)
    ruled_columns: dict[int, str] = field(default_factory=dict)
    """The heading under which a column is to be read."""
    ruled_cells: dict[tuple[int, int], str] = field(default_factory=dict)
    roles: dict[int, tuple[str, str]] = field(default_factory=dict)
    """What each row was taken for, with a note. A row without an entry is not read."""
    meanings: dict[int, str] = field(default_factory=dict)
    offered: dict[str, None] = field(default_factory=dict)
    """The usual headings of the columns that the reader knows."""
    personal: set[str] = field(default_factory=set)
    """The usual headings of the columns that are meant for persons."""
    header_rows: tuple[int, ...] = ()
    values: dict[tuple[int, int], str] = field(default_factory=dict)

    def took(self, row: int, role: str, note: str = "") -> None:
        """Note what a row was taken for; the last call counts."""
        if self.key:
            self.roles[row] = role, note

    def records(self, row: int, column: int | None, value: object) -> None:
        """Note what will be recorded for a cell: a figure, a day, or words."""
        if not self.key or column is None or row in self.header_rows:
            return
        if isinstance(value, Decimal):
            value = plain_figure(value)
        if isinstance(value, str | date):
            self.values[row, column] = value if isinstance(value, str) else viet_day(value)

    def role(self, row: int) -> tuple[str, str]:
        """Return what a row was taken for, with a note."""
        return ("heading", "") if row in self.header_rows else self.roles.get(row, ("out", ""))


def plain_figure(value: Decimal) -> str:
    """Return a figure as people type it.

    >>> plain_figure(Decimal("1000.00")), plain_figure(Decimal("-2.50"))
    ('1000', '-2,5')
    """
    return f"{value.normalize() + 0:f}".replace(".", ",")

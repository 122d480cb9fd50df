"""Hold a person's corrections to a sheet, and a record of how the reader interpreted it.

A preview page shows both as a grid. A ruling is a person's correction of the role of a row, the
heading of a column or the text of a cell. Every copy of a sheet shares one grid, so readers
write to it wherever they decide something. Rows count from 1, columns from 0.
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
    """One sheet's rulings (`ruled_*`) and the reader's interpretation (the other fields).

    `key` is the prefix of its rulings' keys. A grid without a key is not shown, and stores
    no roles or values.
    """

    key: str = ""
    ruled_rows: dict[int, str] = field(default_factory=dict)
    ruled_columns: dict[int, str] = field(default_factory=dict)
    """The heading under which a column is to be read."""
    ruled_cells: dict[tuple[int, int], str] = field(default_factory=dict)
    roles: dict[int, tuple[str, str]] = field(default_factory=dict)
    """The role in which each row was read, with a note. A row without an entry is not read."""
    meanings: dict[int, str] = field(default_factory=dict)
    offered: dict[str, None] = field(default_factory=dict)
    """The usual headings of the columns that the reader knows."""
    personal: set[str] = field(default_factory=set)
    """The usual headings of the columns that are meant for persons."""
    header_rows: tuple[int, ...] = ()
    values: dict[tuple[int, int], str] = field(default_factory=dict)

    def note_role(self, row: int, role: str, note: str = "") -> None:
        """Store the role in which a row was read (see `ROW_ROLES`); the last call wins."""
        if self.key:
            self.roles[row] = role, note

    def note_value(self, row: int, column: int | None, value: object) -> None:
        """Store, for display, the value that will be imported from a cell."""
        if not self.key or column is None or row in self.header_rows:
            return
        if isinstance(value, Decimal):
            value = plain_figure(value)
        if isinstance(value, str | date):
            self.values[row, column] = value if isinstance(value, str) else viet_day(value)

    def role(self, row: int) -> tuple[str, str]:
        """Return the role in which a row was read, and a note on it."""
        return ("heading", "") if row in self.header_rows else self.roles.get(row, ("out", ""))


def plain_figure(value: Decimal) -> str:
    """Return a figure as people type it.

    >>> plain_figure(Decimal("1000.00")), plain_figure(Decimal("-2.50"))
    ('1000', '-2,5')
    """
    return f"{value.normalize() + 0:f}".replace(".", ",")

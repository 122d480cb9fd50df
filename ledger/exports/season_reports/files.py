"""A report as a file: a sheet with Vietnamese headings, or CSV with the names of its fields."""

from collections.abc import Iterable
from datetime import date
from decimal import Decimal
from typing import get_args, get_type_hints

from ledger.exports.season_reports.query import REPORTS
from ledger.exports.season_reports.rows import ReportRow
from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.questions.reporting.feed_files import FeedFormat, serialise_rows
from ledger.rulebook.unitemised import code_shown


def _columns(name: str) -> dict[str, tuple[type, str]]:
    """Return (type, heading) by field, for the `Annotated` fields of a report's row class."""
    hints = get_type_hints(REPORTS[name].row, include_extras=True)
    return {
        field: (hint.__origin__, hint.__metadata__[0].label)
        for field, hint in hints.items()
        if hasattr(hint, "__metadata__")
    }


def report_sheet(name: str, rows: Iterable[ReportRow]) -> Tab:
    """Return a report's sheet. Its headings are its first row, where Power Query looks for them."""
    columns = _columns(name)
    return Tab(
        REPORTS[name].title,
        [TabColumn(says, 40 if c.endswith("_name") else 14) for c, (_, says) in columns.items()],
        [[_cell(column, getattr(row, column)) for column in columns] for row in rows],
    )


def _cell(column: str, value: Cell) -> Cell:
    if column == "criterion":
        return code_shown(str(value))
    return ("có" if value else "không") if isinstance(value, bool) else value


def report_csv(name: str, rows: Iterable[ReportRow], *, comma: bool = False) -> bytes:
    """Return a report as CSV, written as feeds are; `comma`: with decimal commas and semicolons."""
    columns = _columns(name)
    decimals = {c for c, (kind, _) in columns.items() if Decimal in {kind, *get_args(kind)}}
    plain = ({column: _plain(getattr(row, column)) for column in columns} for row in rows)
    form = FeedFormat("text/csv", has_decimal_comma=comma)
    return "".join(serialise_rows(form, tuple(columns), plain, decimals)).encode()


def _plain(value: Cell) -> str | int | None:
    return str(value) if isinstance(value, Decimal | date) else value

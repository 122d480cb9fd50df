"""Pass rows to SQL as columns, and write to several tables with one statement."""

from collections.abc import Iterable, Sequence
from functools import cache
from typing import Any

from psycopg import Cursor

Write = tuple[str, Sequence[Any]]
"""A statement that writes to one table, and its parameters."""


def columns(rows: Iterable[Sequence[Any]]) -> list[list[Any]]:
    """Return rows as columns."""
    return [list(column) for column in zip(*rows, strict=True)]


def insert_statement(for_one_row: str, for_many_rows: str, rows: Sequence[Sequence[Any]]) -> Write:
    """Return the insert for rows: the cheaper statement if there is only one row."""
    return (for_one_row, rows[0]) if len(rows) == 1 else (for_many_rows, columns(rows))


def write_together(cursor: Cursor[Any], writes: Sequence[Write]) -> None:
    """Write to several tables with one statement, to save round trips; each table only once."""
    if writes:
        statement = _together(tuple(statement for statement, _ in writes))
        cursor.execute(statement, [v for _, values in writes for v in values], prepare=True)


@cache
def _together(statements: tuple[str, ...]) -> str:
    *first, last = statements
    clauses = ", ".join(f"write_{n} as ({statement})" for n, statement in enumerate(first))
    return f"with {clauses} {last}" if first else last

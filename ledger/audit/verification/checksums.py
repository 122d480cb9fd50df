"""Checksums of the read models, so that sound ones need not be compared row by row.

A checksum is the sum of a 64-bit hash of each row's CSV, so the order of the rows does not matter.
The hash has a secret that is drawn at start and shared with forked processes: nobody can prepare
other rows with the same sum. A sum that differs is no finding, because equal values can be written
differently. The rows are then compared in the database.
"""

import secrets
from collections.abc import Iterable, Iterator

import psycopg
from psycopg import Connection
from psycopg.abc import Buffer
from psycopg.rows import TupleRow
from psycopg.sql import SQL, Identifier

from ledger.projections.folding import CopyBuffers
from ledger.projections.projection import Rows, Table
from ledger.projections.row_text import as_csv_rows
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.tables import LIVE, all_tables

CHECKSUMMED_PROJECTIONS = PROJECTIONS
"""All read models: even for a small one, a checksum is faster than a temporary table."""

_SECRET = secrets.token_bytes(16)
_COPY = SQL(
    "copy (select {} from {}) to stdout"
    " (format csv, null 'null', encoding 'UTF8', force_quote ({}))"
)


def _checksum(rows: Iterable[Buffer]) -> int:
    return sum(map(hash, map(_SECRET.__add__, rows)))  # `hash(_SECRET + row)` for each row


class Checksums:
    """A sink for rebuilt rows: it checksums those of the tables in `sums`, and forwards others."""

    def __init__(self, sums: dict[str, int], others: CopyBuffers) -> None:
        """Take the checksums to add to, by the name of the table."""
        self._sums, self._others = sums, others

    def add(self, table: Table, rows: Rows) -> None:
        """Add the rows of one stream."""
        if table.name not in self._sums:
            self._others.add(table, rows)
        elif rows:
            lines = as_csv_rows([[*key, *row] for key, row in rows.items()])
            self._sums[table.name] += _checksum(lines)


def live_checksums(connection: Connection[TupleRow]) -> dict[str, int]:
    """Return the checksum of each live table that has exactly its declared columns.

    The result is empty if any table cannot be read.
    """
    try:
        with connection.transaction():
            tables = [
                table
                for table in all_tables(CHECKSUMMED_PROJECTIONS)
                if _has_its_columns(connection, table)
            ]
            return {table.name: _checksum(_live_rows(connection, table)) for table in tables}
    except psycopg.ProgrammingError, psycopg.DataError:  # the comparison of rows says why
        return {}


def _has_its_columns(connection: Connection[TupleRow], table: Table) -> bool:
    """Return whether a live table has only the declared columns; a checksum would miss others."""
    columns = connection.execute(SQL("table {} limit 0").format(LIVE.of(table))).description
    return [column.name for column in columns or ()] == [*table.names]


def _live_rows(connection: Connection[TupleRow], table: Table) -> Iterator[Buffer]:
    """Yield the rows of a live table, quoted as `as_csv_rows` quotes them."""
    # As text a boolean is «true», as in JSON; COPY by itself would write «t».
    columns = SQL(", ").join(
        SQL("{}::text" if kind == "bool" else "{}").format(Identifier(name))
        for name, kind in table.columns
    )
    quoted_columns = [
        Identifier(name) for name, kind in table.columns if not kind.startswith(("int", "bool"))
    ]
    statement = _COPY.format(columns, LIVE.of(table), SQL(", ").join(quoted_columns))
    with connection.cursor().copy(statement) as copy:
        yield from copy

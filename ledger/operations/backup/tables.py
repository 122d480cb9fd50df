"""Find the tables that a backup contains, using the database's catalogue, for any release.

Only two schemas count: `ledger`, and `desk` with what people have typed but not recorded yet. Read
models are rebuilt from the events, and other schemas do not belong to the ledger. Tables whose
comment begins with `not in backups` contain only temporary data.

Foreign keys are checked after the last table, so their order does not matter.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from psycopg import Connection
from psycopg.sql import SQL, Composed, Identifier

from ledger.proofs.merkle.strict_parsing import HASH_BYTES
from ledger.proofs.merkle.tree import Frontier

SCHEMA = "ledger"
SCHEMAS = (SCHEMA, "desk")
"""The schemas whose tables are backed up and restored."""
# The format of rows must not depend on the server's settings or version.
ROW_FORMAT_SETTINGS = """
    set local datestyle to 'ISO, YMD'; set local timezone to 'UTC'; set local bytea_output to 'hex';
    set local intervalstyle to 'postgres'; set local extra_float_digits to 1;
    set local client_encoding to 'UTF8'; set local statement_timeout to 0;
    set local transaction_read_only to {}
"""
_TABLES = """
    select c.relname, array_agg(a.attname::text order by a.attnum), n.nspname
      from pg_class c join pg_attribute a on a.attrelid = c.oid
      join pg_namespace n on n.oid = c.relnamespace
     where n.nspname = any(%s) and c.relkind in ('r', 'p') and not c.relispartition
       and a.attnum > 0 and not a.attisdropped and a.attgenerated = ''
       and (coalesce(obj_description(c.oid, 'pg_class'), '') like 'not in backups%%') = %s
     group by n.nspname, c.relname order by n.nspname desc, c.relname
"""
_LEAVES = """
    select string_agg(leaf, ''::bytea order by position) from ledger.entries
     where position between %s and %s
"""
_LEAVES_AT_ONCE = 1 << 16


class DumpedTable(NamedTuple):
    """A table and its columns."""

    name: str
    columns: tuple[str, ...]
    schema: str = SCHEMA

    @property
    def part(self) -> str:
        """Return its name in a backup."""
        return f"{self.schema}.{self.name}"

    @property
    def identifier(self) -> Identifier:
        """Return its name for a statement."""
        return Identifier(self.schema, self.name)

    def copy(self, direction: str) -> Composed:
        """Return the statement that copies its rows, `to stdout` or `from stdin`."""
        columns = SQL(", ").join(map(Identifier, self.columns))
        return SQL("copy {} ({}) {}").format(self.identifier, columns, SQL(direction))


def tables(connection: Connection[Any], *, temporary: bool = False) -> list[DumpedTable]:
    """Return the tables of the ledger in a database; empty if there is no ledger.

    `temporary`: return those that backups leave out instead.
    """
    rows = connection.execute(_TABLES, ([*SCHEMAS], temporary)).fetchall()
    return [DumpedTable(name, tuple(columns), schema) for name, columns, schema in rows]


def rows_of(connection: Connection[Any], table: DumpedTable) -> Iterator[bytes]:
    """Yield a table's rows in PostgreSQL's text format."""
    with connection.cursor() as cursor, cursor.copy(table.copy("to stdout")) as copy:
        for row in copy:
            yield bytes(row)


def root(connection: Connection[Any]) -> bytes:
    """Return the Merkle root over the stored leaf hashes of all events, read in batches."""
    if DumpedTable("entries", ("position", "entry", "leaf")) not in tables(connection):
        return Frontier().root()
    tree = Frontier()
    while True:
        span = (tree.size + 1, tree.size + _LEAVES_AT_ONCE)
        ((leaves,),) = connection.execute(_LEAVES, span).fetchall()
        if leaves is None:
            return tree.root()
        tree.append_many(leaves)
        if len(leaves) < _LEAVES_AT_ONCE * HASH_BYTES:
            return tree.root()

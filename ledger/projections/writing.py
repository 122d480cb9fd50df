"""Updates the read models in the transaction that appends the events, so that they never lag.

Each affected stream is folded with and without its new events, and only the rows that differ are
written. A `draft` is a row builder: it folds one stream into rows, by table and primary key.
Several rows are upserted in one statement, which takes an array per column and unnests them.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import cache
from typing import Any

from psycopg import Cursor
from psycopg.sql import SQL, Identifier

from ledger.journal.read_tracing import ANY
from ledger.journal.statements import Write, columns, write_together
from ledger.kernel.events import AnyRecorded
from ledger.projections.projection import (
    Key,
    Projection,
    RowBuilder,
    Rows,
    Table,
    continue_fold,
    kind_of,
)
from ledger.projections.row_text import as_array, can_encode
from ledger.projections.tables import LIVE, SCHEMA, TableSet


class RowChanges:
    """The read-model changes that a command causes: rows to upsert and keys to delete, by table."""

    def __init__(self) -> None:
        """Start an empty set of read-model changes: no rows to upsert, and no keys to delete."""
        self.upserts: dict[Table, list[tuple[Any, ...]]] = defaultdict(list)
        self.deletions: dict[Table, list[Key]] = defaultdict(list)

    def add(self, table: Table, was: Mapping[Key, tuple[Any, ...]], now: Rows) -> None:
        """Record the upserts and deletions that turn a stream's old rows (`was`) into `now`."""
        if upserts := [(*key, *row) for key, row in now.items() if was.get(key) != tuple(row)]:
            self.upserts[table] += upserts
        self.deletions[table] += [key for key in was if key not in now]

    def write(self, cursor: Cursor[Any], place: TableSet = LIVE) -> None:
        """Execute the deletions, then the upserts, on the table set `place` (by default, live)."""
        for table, keys in self.deletions.items():
            if keys:
                cursor.execute(_delete(table, place), columns(keys))
        write_together(cursor, [_upsert(t, rows, place) for t, rows in self.upserts.items()])


def _upsert(table: Table, rows: Sequence[tuple[Any, ...]], place: TableSet) -> Write:
    """Return the SQL statement and parameters that upsert `rows` into a table."""
    if len(rows) == 1:
        return _upsert_one_sql(table, place), rows[0]
    return _upsert_many_sql(table, place), [
        as_array(column) if can_encode(kind) else column
        for (_, kind), column in zip(table.columns, columns(rows), strict=True)
    ]


@cache
def _insert(table: Table, place: TableSet, values: str) -> str:
    """Return the SQL that upserts into a table; `values` is a `values` or `select` clause."""
    rest = table.names[table.key :]  # `key` is the number of leading primary-key columns
    statement = SQL("insert into {} ({}) {} on conflict ({}) do update set {}").format(
        place.of(table),
        SQL(", ").join(map(Identifier, table.names)),
        SQL(values),
        SQL(", ").join(map(Identifier, table.keys)),
        SQL(", ").join(SQL("{0} = excluded.{0}").format(Identifier(c)) for c in rest),
    )
    return statement.as_string()


@cache
def _upsert_one_sql(table: Table, place: TableSet) -> str:
    return _insert(
        table, place, f"values ({', '.join(f'%s::{kind}' for _, kind in table.columns)})"
    )


@cache
def _upsert_many_sql(table: Table, place: TableSet) -> str:
    # Arrays that `as_array` encodes are sent as text (%s), the others in binary (%b).
    arrays = ", ".join(
        f"%{'s' if can_encode(kind) else 'b'}::{kind}[]" for _, kind in table.columns
    )
    return _insert(table, place, f"select * from unnest({arrays})")


@cache
def _delete(table: Table, place: TableSet) -> str:
    kinds = dict(table.columns)
    statement = SQL("delete from {} where ({}) in (select * from unnest({}))").format(
        place.of(table),
        SQL(", ").join(map(Identifier, table.keys)),
        SQL(", ".join(f"%s::{kinds[k]}[]" for k in table.keys)),
    )
    return statement.as_string()


class ReadModelsInStep:
    """Updates all read models synchronously, in the transaction that appends the events."""

    def __init__(self, projections: Sequence[Projection]) -> None:
        """Index the row builders by stream kind, and record which streams feed each table."""
        self._drafts: dict[str, list[tuple[Projection, type[RowBuilder]]]] = defaultdict(list)
        self.sources: dict[str, set[str]] = {}
        for projection in projections:
            for kind, draft in projection.drafts.items():
                self._drafts[kind].append((projection, draft))
                for table in draft.tables:
                    self.sources.setdefault(f"{SCHEMA}.{table.name}", set()).add(f"{kind}/{ANY}")

    def write(
        self,
        cursor: Cursor[Any],
        before: Mapping[str, Sequence[AnyRecorded]],
        new: Sequence[AnyRecorded],
    ) -> None:
        """Update every read-model row that the `new` events affect.

        `before` maps each affected stream to its earlier events.
        """
        by_stream: dict[str, list[AnyRecorded]] = defaultdict(list)
        for recorded in new:
            by_stream[recorded.stream].append(recorded)
        difference = RowChanges()
        for stream, fresh in by_stream.items():
            self.compare(stream, before[stream], fresh, difference)
        difference.write(cursor)

    def compare(
        self,
        stream: str,
        before: Sequence[AnyRecorded],
        fresh: Sequence[AnyRecorded],
        into: RowChanges,
    ) -> None:
        """Add to `into` the row changes from appending `fresh` to a stream's events `before`."""
        for _projection, builder_class in self._drafts.get(kind_of(stream), ()):
            draft = builder_class(stream)
            old_rows: dict[str, dict[Key, tuple[Any, ...]]] = {}
            if not builder_class.append_only and before:
                draft = continue_fold(draft, (), before)
                draft.finish()
                old_rows = {
                    name: {k: tuple(r) for k, r in rows.items()}
                    for name, rows in draft.rows.items()
                }
            draft = continue_fold(draft, before, fresh)
            draft.finish()
            for table in draft.tables:
                into.add(table, old_rows.get(table.name, {}), draft.rows[table.name])

"""The projection that copies the feeds' rows into the SQL schema `reports`.

A feed is a query for the read-model rows that changed after a position; each has a table here.
Several ledgers can share the tables, and `log` is a ledger's name.

Events only determine which feeds and seasons to query, so no rule is written twice. A batch reads
all feeds in one snapshot, which may be ahead of its events, and is tracked at that snapshot's
position. So the tables always show the ledger as it was at one position, and the initial load is
one transaction however long the journal is.
"""

from collections.abc import Callable, Iterable
from contextlib import closing
from functools import cache
from hashlib import sha256
from itertools import islice
from operator import itemgetter
from typing import Any

from psycopg import Connection, Cursor
from psycopg.rows import DictRow
from psycopg.sql import SQL, Composed, Identifier
from pydantic_core import to_json

from ledger.aggregates import report_sharing
from ledger.exports.reporting.layout import (
    FEED_TABLES,
    SOURCES,
    ReportTable,
    existing_tables,
    incomplete_tables,
)
from ledger.journal.batches import Batch, BatchProjection, BatchView
from ledger.journal.history_marks import mark_at
from ledger.journal.notifications import Bookmark
from ledger.ledger import Ledger, head_of
from ledger.projections.code_fingerprint import PACKAGE, projection_fingerprint
from ledger.projections.shipped import PROJECTIONS
from ledger.questions.reporting.feeds import FEEDS, FeedRow, changed_rows

_ROWS_AT_ONCE = 2_000
_MAX_STREAMS = 5_000
"""If more streams than this have events to catch up on, all feeds and seasons are asked."""

_STREAMS = "select distinct originator_id from ledger.events where notification_id > %s limit %s"
# Any feed may depend on a voided event without declaring its stream, so a voiding refreshes all.
_VOIDED = "select 1 from reading.event where at_position > %s and voids is not null limit 1"
# A rebuild puts new tables in place, whose rows may differ although their positions do not.
_READ_MODELS = """
    select string_agg(oid::text, ' ' order by oid) from pg_class
     where relnamespace = 'reading'::regnamespace and relname = any(%s)
"""
_LAST_TOPIC = """
    select topic from ledger.events where originator_id = %s
     order by originator_version desc limit 1
"""
_COUNCILS = "select string_agg(name, '; ' order by council) from reading.council"
_SOURCE = """
    insert into reports.sources (log, council_name, position, recorded_at, updated_at, definition)
    values (%s, %s, %s, %s, clock_timestamp(), %s) on conflict (log) do update
       set (council_name, position, recorded_at, updated_at) =
           (excluded.council_name, excluded.position, excluded.recorded_at, excluded.updated_at)
"""


class ReportsProjection(BatchProjection):
    """Keeps one ledger's rows in the tables and columns that the schema has."""

    name = "reports"

    def __init__(
        self,
        view: BatchView,
        ledger: Ledger,
        extend: Callable[[], object] = lambda: None,
        *,
        shares_at_first: bool | None = None,
    ) -> None:
        """Set up the projection; `extend` tries to add missing tables and columns.

        Unless `shares_at_first` is None, rows are kept only while the ledger's administrator
        consents. Its value is the default until consent is first given or withdrawn.
        """
        super().__init__(view)
        self._ledger, self._extend, self._default_consent = ledger, extend, shares_at_first
        self.incomplete_tables: list[str] = []
        """The tables that were missing, or lacked a column, when last looked at."""

    def wanted(self) -> bool:
        """Return whether the rows need no consent, or have it."""
        if self._default_consent is None:
            return True
        with self._ledger.glancing() as connection:
            return self._has_consent(connection)

    def outdated(self, cursor: Cursor[DictRow], log: str) -> bool:
        """Try to complete the schema; return whether the log's rows must be copied anew.

        They must if the code, read models or columns have changed, or `sources` lacks its row.
        """
        tables = self._tables(cursor)
        if self.incomplete_tables:
            self._extend()
        query = "select definition from reports.sources where log = %s"
        source = cursor.execute(query, (log,)).fetchone()
        if source is None:  # a bookmark without a row in `sources` claims rows that are not there
            return self.view.bookmark(cursor, log).position > 0
        with self._ledger.glancing() as connection:
            return bool(source["definition"] != _definition(connection, tables))

    def clear(self, cursor: Cursor[DictRow], log: str) -> bool:
        """Delete the log's rows; readers see them until the new ones are committed."""
        for table in (SOURCES, *self._tables(cursor)):
            cursor.execute(SQL("delete from {} where log = %s").format(table.identifier), (log,))
        return True

    def process_batch(self, cursor: Cursor[DictRow], batch: Batch) -> Bookmark:
        """Write the rows that moved since the last batch; return the position that they show."""
        self._ledger.expect_verified()
        tables = self._tables(cursor)
        with self._ledger.reading() as connection:
            head = head_of(connection)
            if not self._has_consent(connection):  # withdrawn since `wanted`
                self.clear(cursor, batch.log)
                return Bookmark(batch.upto)
            seasons_by_feed = _affected_seasons(connection, batch)
            for table in tables:
                for season in seasons_by_feed.get(table.name, ()):
                    feed = FEEDS[table.name]
                    rows = changed_rows(self._ledger, connection, feed, batch.after, season)
                    with closing(rows):  # before the connection goes back, also after an error
                        _write(cursor, batch.log, table, rows)
            ((councils,),) = connection.execute(_COUNCILS).fetchall()
            cursor.execute(_SOURCE, (batch.log, councils, *head, _definition(connection, tables)))
            return Bookmark(head.position, mark_at(connection, head.position))

    def _has_consent(self, connection: Connection[Any]) -> bool:
        if self._default_consent is None:
            return True
        last_event = connection.execute(_LAST_TOPIC, (report_sharing.SHARING_STREAM,)).fetchone()
        if last_event is None:  # consent was never given or withdrawn
            return self._default_consent
        (topic,) = last_event
        return bool(topic == report_sharing.SHARING_AGREED_TOPIC)

    def _tables(self, cursor: Cursor[DictRow]) -> list[ReportTable]:
        """Return the tables of feeds that the schema has, with the columns that it has."""
        existing = existing_tables(cursor.connection)
        self.incomplete_tables = incomplete_tables(existing)
        return [
            table._replace(
                columns=tuple(c for c in table.columns if c.name in existing[table.name])
            )
            for table in FEED_TABLES
            if table.name in existing
        ]


def _affected_seasons(connection: Connection[Any], batch: Batch) -> dict[str, set[str | None]]:
    """Map each feed to the seasons whose rows may have changed; None means all seasons."""
    is_initial_load = not batch.after  # the batch has the positions above `after`, up to `upto`
    streams = {recorded.stream for recorded in batch.events}
    if not is_initial_load:  # the snapshot also includes the events after the batch
        streams |= {
            stream for (stream,) in connection.execute(_STREAMS, (batch.upto, _MAX_STREAMS))
        }
    is_full_refresh = is_initial_load or len(streams) >= _MAX_STREAMS
    if is_full_refresh or connection.execute(_VOIDED, (batch.after,)).fetchone():
        return {name: {None} for name in FEEDS}
    seasons = {season for (season,) in connection.execute("select season from reading.season")}
    seasons_by_feed: dict[str, set[str | None]] = {}
    for stream in streams:
        kind, *path = stream.split("/")  # a stream within a season is «kind/season/…»
        season = path[0] if len(path) > 1 and path[0] in seasons else None
        for name in _feeds_of(kind):
            seasons_by_feed.setdefault(name, set()).add(
                None if kind in FEEDS[name].across_seasons else season
            )
    return {name: {None} if None in codes else codes for name, codes in seasons_by_feed.items()}


@cache
def _feeds_of(kind: str) -> list[str]:
    """Return the feeds that depend on a kind of stream, directly or through a read model."""
    tables: set[str] = set()  # the read-model tables that events of such streams write to
    for projection in PROJECTIONS:
        if kind in projection.drafts:
            tables.update(table.name for table in projection.drafts[kind].tables)
    return [name for name, feed in FEEDS.items() if feed.tables & tables or kind in feed.streams]


def _write(cursor: Cursor[DictRow], log: str, table: ReportTable, rows: Iterable[FeedRow]) -> None:
    """Upsert a feed's changed rows, and delete those that it marks as deleted, in chunks."""
    feed = FEEDS[table.name]
    values = itemgetter(*table.column_names[1:])  # the first column is `log`
    unread = iter(rows)
    while chunk := [*islice(unread, _ROWS_AT_ONCE)]:
        present = [values(row) for row in chunk if not feed.is_deleted(row)]
        deleted_keys = [values(row)[: feed.key_length] for row in chunk if feed.is_deleted(row)]
        upsert, delete = _statements(table)
        for statement, arguments in ((upsert, present), (delete, deleted_keys)):
            if arguments:
                cursor.execute(statement, {"log": log, "rows": to_json(arguments).decode()})


@cache
def _statements(table: ReportTable) -> tuple[bytes, bytes]:
    """Return two SQL statements: one upserts the changed rows, one deletes rows by key.

    Rows are passed as JSON arrays, which the server reads faster than objects.
    """

    def identifiers(names: Iterable[str], *qualifier: str) -> Composed:
        return SQL(", ").join(Identifier(*qualifier, name) for name in names)

    # The columns are `log`, the rest of the primary key, then the others.
    key = table.column_names[1 : table.key_length]
    rest = table.column_names[table.key_length :]
    # In the SQL, `r` is one JSON row, `given` all of them as typed columns, `t` the stored row.
    casts = SQL(", ").join(
        SQL("(r ->> {})::{} as {}").format(index, SQL(column.type), Identifier(column.name))
        for index, column in enumerate(table.columns[1:])
    )
    parts = {
        "table": table.identifier,
        "given": SQL("(select {} from jsonb_array_elements(%(rows)s) r) given").format(casts),
        "key": identifiers(key),
        "rest": identifiers(rest),
        "old": identifiers(rest, "t"),
        "new": identifiers(rest, "excluded"),
    }
    upsert = SQL(
        "insert into {table} as t (log, {key}, {rest}) select %(log)s, {key}, {rest} from {given}"
        " on conflict (log, {key}) do update set ({rest}) = row({new})"
        " where ({old}) is distinct from ({new})"
    )
    delete = SQL(
        "delete from {table} where log = %(log)s and ({key}) in (select {key} from {given})"
    )
    return upsert.format(**parts).as_bytes(), delete.format(**parts).as_bytes()


def _definition(connection: Connection[Any], tables: Iterable[ReportTable]) -> str:
    """Return a fingerprint of all that the rows depend on, apart from the events."""
    table_names = sorted({name for feed in FEEDS.values() for name in feed.tables})
    ((read_models,),) = connection.execute(_READ_MODELS, (table_names,)).fetchall()
    shape = [(table.name, table.column_names) for table in tables]
    return sha256(f"{_code_fingerprint()} {read_models} {shape}".encode()).hexdigest()[:16]


@cache
def _code_fingerprint() -> str:
    files = (
        file
        for part in ("questions", "exports/reporting")
        for file in (PACKAGE / part).rglob("*.py")
    )
    return (
        projection_fingerprint()
        + sha256(b"".join(file.read_bytes() for file in sorted(files))).hexdigest()
    )

"""Create and upgrade the tables of schema `reports`, which mirror the feeds for SQL users.

A feed is a flat table of data that the ledger exports. Several ledgers can share the schema; each
one's rows are keyed by the name of its `log`. Row-level security confines a writer to the logs
that the table `writers` gives it; a role that cannot write sees all rows.
Other people's views and grants depend on the tables, so an upgrade only adds tables and
columns. It never waits for a reader: what it cannot lock at once is left for the next time.
No migration creates them, because they may be in another database.
"""

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

import psycopg
from psycopg import Connection
from psycopg.rows import tuple_row
from psycopg.sql import SQL, Composed, Identifier, Literal

from ledger.journal.server.connecting import connect
from ledger.journal.server.roles import serving
from ledger.questions.reporting.feeds import FEEDS, Feed

SCHEMA = "reports"
HOME = ""
"""In `writers`, the name of the ledger that lies in the same database, whatever its log's name."""

_LOCK = 7_271_900_023
_TYPES = {"integer": "bigint", "decimal": "numeric"}
_WRITES = ("select", "insert", "update", "delete")


class ReportColumn(NamedTuple):
    """A column with its SQL type and its comment."""

    name: str
    type: str
    comment: str


class ReportTable(NamedTuple):
    """A table, and how many of its first columns are its key. The first names the log."""

    name: str
    comment: str
    columns: tuple[ReportColumn, ...]
    key_length: int = 1

    @property
    def identifier(self) -> Identifier:
        """Return its name for a statement."""
        return Identifier(SCHEMA, self.name)

    @property
    def column_names(self) -> tuple[str, ...]:
        """Return the names of its columns."""
        return tuple(column.name for column in self.columns)


_LOG = ReportColumn("log", "text", "Tên nhật ký đầu tiên của sổ; mỗi sổ một tên, không đổi")

WRITERS = ReportTable(
    "writers",
    "Vai trò nào được ghi các dòng của sổ nào",
    (
        _LOG._replace(comment="Tên nhật ký; để trống là sổ nằm ngay trong cơ sở dữ liệu này"),
        ReportColumn("role", "text", "Vai trò PostgreSQL"),
    ),
    key_length=2,
)
TRACKING = ReportTable(
    "tracking",
    "Chương trình đã chép mỗi sổ đến đâu; người làm báo cáo xem bảng sources",
    (
        _LOG._replace(name="application_name"),
        ReportColumn("notification_id", "bigint", "Số thứ tự của sự kiện cuối cùng đã chép"),
        ReportColumn("mark", "bytea", "Mã băm của sự kiện đó, để nhận ra sổ đã được phục hồi"),
    ),
)
SOURCES = ReportTable(
    "sources",
    "Mỗi dòng là một sổ có số liệu ở đây, và số liệu đó mới đến đâu",
    (
        _LOG,
        ReportColumn("council_name", "text", "Tên hội đồng của sổ"),
        ReportColumn("position", "bigint", "Số liệu tính đến hết sự kiện có số thứ tự này"),
        ReportColumn("recorded_at", "timestamptz", "Sự kiện đó được ghi vào sổ lúc nào"),
        ReportColumn("updated_at", "timestamptz", "Số liệu được chép sang đây lần cuối lúc nào"),
        ReportColumn("definition", "text", "Dấu của cách tính; khi nó đổi, số liệu được chép lại"),
    ),
)


def _table_of(name: str, feed: Feed) -> ReportTable:
    columns = (
        ReportColumn(
            column.name,
            _TYPES.get(column.type, column.type),
            f"{column.meaning} ({column.unit})" if column.unit else column.description,
        )
        for column in feed.column_definitions
        if not column.personal
    )
    return ReportTable(name, f"{feed.title}. {feed.meaning}", (_LOG, *columns), feed.key_length + 1)


FEED_TABLES = tuple(_table_of(name, feed) for name, feed in FEEDS.items() if feed.select)
TABLES = (WRITERS, TRACKING, SOURCES, *FEED_TABLES)

Standing = dict[str, dict[str, str | None]]
"""The existing schema: table name → column name → comment. The key "" has the table's comment."""

# An office may have had a schema of this name before. Only tables with our policy are ours.
_EXISTING_COLUMNS = """
    select relname::text, name, description
      from pg_class c join pg_policy on polrelid = c.oid and polname = 'ledger_writer',
           lateral (select 0, '' union all select attnum, attname::text from pg_attribute
                     where attrelid = c.oid and attnum > 0 and not attisdropped) a (number, name)
      left join lateral (select description from pg_description where objoid = c.oid
                            and classoid = 'pg_class'::regclass and objsubid = number) d on true
     where relnamespace = to_regnamespace('reports')
"""
_OWN_ROWS = """
    {log} in (select w.log from reports.writers w where w.role = current_user)
    or exists (select from reports.writers w where w.role = current_user and w.log = '')
       and {log} not in (select w.log from reports.writers w)
"""
# Decided by the right to write, so a writer that is struck from `writers` sees nothing.
_NO_WRITER = "(select not has_table_privilege('reports.tracking', 'insert'))"
_UNGUARDED = """
    select relname::text from pg_class
     where relnamespace = 'reports'::regnamespace and relname = any(%s) and not relrowsecurity
"""
_LACKING_RIGHTS = """
    select distinct role, relname::text
      from reports.writers join pg_roles r on rolname = role, pg_class c, unnest(%s::text[]) needed
     where relnamespace = 'reports'::regnamespace and relname = any(%s)
       and (relname <> 'writers' or needed = 'select')
       and not (has_table_privilege(r.oid, c.oid, needed)
                and has_schema_privilege(r.oid, relnamespace, 'usage'))
"""


def existing_tables(connection: Connection[Any]) -> Standing:
    """Return the report tables that exist, with their columns and comments, without locking."""
    tables: Standing = {}
    for table, column, comment in connection.cursor(row_factory=tuple_row).execute(
        _EXISTING_COLUMNS
    ):
        tables.setdefault(table, {})[column] = comment
    return tables


def incomplete_tables(tables: Standing) -> list[str]:
    """Return the tables that are missing or lack a column."""
    return [t.name for t in TABLES if not tables.get(t.name, {}).keys() >= {*t.column_names}]


def extend_schema(
    owner: str, writers: Iterable[tuple[str, str]] = (), *, home: bool = False
) -> list[str]:
    """Add missing tables, columns and rights; return the errors that prevented any of them.

    `owner` is the owner's connection URL. `writers` are (log, role) pairs to admit. With `home`,
    the roles that serve the ledger in this database are admitted too. If nothing is missing,
    nothing is written.
    """
    obstacles = []
    with connect(owner, autocommit=True, session={"lock_timeout": "2s"}) as connection:
        try:
            # Another start may be doing the same; that is worth a longer wait than a reader.
            connection.execute("select pg_advisory_lock(%s)", (_LOCK,))
            connection.execute("set lock_timeout to '50ms'")
            if connection.execute("select where to_regnamespace('reports') is null").rowcount:
                connection.execute("create schema reports")
            tables = existing_tables(connection)
            for table in TABLES:
                obstacles += _upgrade_table(connection, table, tables.get(table.name))
            at_home = [(HOME, role) for role in serving(connection)] if home else []
            _admit(connection, {*writers, *at_home})
        except psycopg.Error as error:
            if error.sqlstate is None or connection.closed:
                raise
            obstacles.append(str(error.diag.message_primary))
    return obstacles


def _upgrade_table(
    connection: Connection[Any], table: ReportTable, comments: dict[str, str | None] | None
) -> list[str]:
    """Create or extend a table in one transaction; return a lock or name conflict, if any.

    For `WRITERS` and `TRACKING` such a conflict is raised, as is any other error.
    """
    if statements := [*_changes(table, comments)]:
        try:
            connection.execute(SQL("; ").join(statements))
        except (psycopg.errors.LockNotAvailable, psycopg.errors.DuplicateTable) as error:
            if table in {WRITERS, TRACKING}:  # the policies of all others name them
                raise
            return [f"{table.name}: {error.diag.message_primary}"]
    return []


def _changes(table: ReportTable, comments: dict[str, str | None] | None) -> Iterator[Composed]:
    """Yield the statements that bring a table from what it has to what is declared."""
    name = table.identifier
    if comments is None:
        yield from _creation(table)
    if (comments or {}).get("") != table.comment:
        yield SQL("comment on table {} is {}").format(name, Literal(table.comment))
    for column in table.columns:
        if comments is not None and column.name not in comments:
            yield SQL("alter table {} add column {}").format(name, _column_definition(column))
        if (comments or {}).get(column.name) != column.comment:
            full_name = Identifier(SCHEMA, table.name, column.name)
            yield SQL("comment on column {} is {}").format(full_name, Literal(column.comment))


def _creation(table: ReportTable) -> Iterator[Composed]:
    name = table.identifier
    key = SQL(", ").join(map(Identifier, table.column_names[: table.key_length]))
    columns = SQL(", ").join(map(_column_definition, table.columns))
    yield SQL("create table {} ({}, primary key ({}))").format(name, columns, key)
    if table is WRITERS:  # the other policies read it with the rights of whoever asks
        yield SQL("create policy ledger_writer on {} for select using (true)").format(name)
        yield SQL("grant select on {} to public").format(name)
        return
    own_rows = SQL(_OWN_ROWS).format(log=Identifier(table.column_names[0]))
    yield SQL("create policy ledger_writer on {} using ({})").format(name, own_rows)
    yield SQL("create policy reader on {} for select using ({})").format(name, SQL(_NO_WRITER))


def _column_definition(column: ReportColumn) -> Composed:
    return SQL("{} {}").format(Identifier(column.name), SQL(column.type))


def _admit(connection: Connection[Any], writers: set[tuple[str, str]]) -> None:
    """Enter writers, and give every writer the rights that it lacks.

    The policies are switched on before a ledger from elsewhere gets any right, and no sooner:
    under them `pg_dump` fails for a role that may only read everything.
    """
    existing = {*connection.execute("select log, role from reports.writers")}
    tables = [*existing_tables(connection)]
    if any(log != HOME for log, _ in writers | existing):
        for (table,) in connection.execute(_UNGUARDED, (tables,)).fetchall():
            guard = SQL("alter table {} enable row level security")
            connection.execute(guard.format(Identifier(SCHEMA, table)))
    for pair in writers - existing:
        connection.execute("insert into reports.writers (log, role) values (%s, %s)", pair)
    for role, table in connection.execute(_LACKING_RIGHTS, ([*_WRITES], tables)).fetchall():
        rights = SQL("select" if table == WRITERS.name else ", ".join(_WRITES))
        grant = SQL("grant usage on schema reports to {0}; grant {1} on {2} to {0}")
        connection.execute(grant.format(Identifier(role), rights, Identifier(SCHEMA, table)))

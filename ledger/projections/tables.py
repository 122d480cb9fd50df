"""Create and replace the SQL tables of the read models, which can be rebuilt at any time.

Offices grant their own privileges on these tables and define their own views over them. Both must
survive when a rebuild replaces a table.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any, NamedTuple

import psycopg
from psycopg import Connection
from psycopg.rows import tuple_row
from psycopg.sql import SQL, Composable, Composed, Identifier, Literal

from ledger.journal.server.programs import SetupProblem
from ledger.journal.server.roles import serving
from ledger.projections.code_fingerprint import projection_fingerprint
from ledger.projections.projection import Projection, Table


class TableSet(NamedTuple):
    """The schema and name suffix of a set of read-model tables: live, shadow or temporary."""

    schema: str
    suffix: str = ""

    def of(self, table: Table) -> Identifier:
        """Return the table's schema-qualified name in this set."""
        return Identifier(self.schema, table.name + self.suffix)


SCHEMA = "reading"
LIVE = TableSet(SCHEMA)
SHADOW = TableSet(SCHEMA, "__new")
FRESH = TableSet("pg_temp", "__check")
_OLD = TableSet(SCHEMA, "__old")
_LOCK = 7_271_900_003
_SERVICE_PRIVILEGES = "select, insert, update, delete"
"""The privileges that the application's database roles need on a read model."""


class ViewsInTheWay(SetupProblem):
    """Tables cannot be replaced, because user-defined views or other objects depend on them.

    The Vietnamese message names those objects.
    """


def table_fingerprint(table: Table) -> str:
    """Return a fingerprint of a table's columns, key and indexes, and of the code that fills it.

    It is stored as the table's comment, and compared at startup to detect an outdated table.
    """
    columns = ", ".join(f"{name} {kind}" for name, kind in table.columns)
    indexes = ", ".join(table.indexes) or "none"
    return f"{columns}; key {table.key}; indexes {indexes}; rows {projection_fingerprint()}"


def create(table: Table, place: TableSet = LIVE) -> list[Composed]:
    """Return the statements that create a table in the set `place`, without key or indexes."""
    columns = SQL(", ").join(
        # Without NOT NULL, adding the primary key scans the whole table for nulls.
        SQL("{} {} not null" if name in table.keys else "{} {}").format(Identifier(name), SQL(kind))
        for name, kind in table.columns
    )
    name = place.of(table)
    return [
        SQL("create table {} ({})").format(name, columns),
        SQL("comment on table {} is {}").format(name, Literal(table_fingerprint(table))),
    ]


def index(table: Table, place: TableSet = LIVE) -> list[Composed]:
    """Return the statements that add a table's primary key and its indexes, which omit nulls."""
    name = place.of(table)
    keys = SQL(", ").join(map(Identifier, table.keys))
    statements = [SQL("alter table {} add primary key ({})").format(name, keys)]
    for columns in table.indexes:
        column_list = SQL(", ").join(Identifier(c.strip()) for c in columns.split(","))
        first = Identifier(columns.split(",")[0].strip())
        method = SQL("gin" if dict(table.columns).get(columns) == "tsvector" else "btree")
        statement = SQL("create index on {} using {} ({}) where {} is not null")
        statements.append(statement.format(name, method, column_list, first))
    return statements


def analyze(table: Table, place: TableSet = LIVE) -> Composed:
    """Return the statement that collects planner statistics on the key and indexed columns."""
    index_columns = (c.strip() for columns in table.indexes for c in columns.split(","))
    columns = SQL(", ").join(
        map(Identifier, dict.fromkeys([*table.keys, *index_columns, "position"]))
    )
    return SQL("analyze {} ({})").format(place.of(table), columns)


def all_tables(projections: Sequence[Projection]) -> tuple[Table, ...]:
    """Return the tables of all the given projections."""
    return tuple(t for p in projections for t in p.tables)


_RIGHTS = """
    with granted as (
        select relname, null as attname, a.*
          from pg_class c, aclexplode(relacl) a
         where relnamespace = to_regnamespace(%(schema)s) and grantee <> relowner
        union all
        select relname, attname, a.*
          from pg_class c join pg_attribute t on attrelid = c.oid, aclexplode(attacl) a
         where relnamespace = to_regnamespace(%(schema)s) and grantee <> relowner
    )
    select relname, attname, is_grantable, coalesce(r.rolname, ''), string_agg(privilege_type, ', ')
      from granted left join pg_roles r on r.oid = grantee
     where relname = any(%(tables)s) and (r.oid is not null or grantee = 0)
     group by 1, 2, 3, 4
"""


def grant_statements(
    connection: Connection[Any], tables: Sequence[Table], place: TableSet
) -> Composed:
    """Return the statements that copy the live tables' privileges to the tables in `place`.

    The application's roles get read and write access, even to a table that did not exist before.
    """
    names = {table.name: table for table in tables}
    rows = connection.cursor(row_factory=tuple_row).execute(
        _RIGHTS, {"schema": SCHEMA, "tables": list(names)}
    )
    statements = [
        SQL("grant {} on {} to {};").format(
            SQL(_SERVICE_PRIVILEGES), place.of(table), Identifier(role)
        )
        for role in serving(connection)
        for table in tables
    ]
    for name, column, grantable, role, privileges in rows.fetchall():
        table = names[name]
        if column is not None and column not in dict(table.columns):
            continue
        column_clause: Composable = SQL(" ({})").format(Identifier(column)) if column else SQL("")
        privilege_list = SQL(", ").join(
            SQL(privilege) + column_clause for privilege in privileges.split(", ")
        )
        grantee = Identifier(role) if role else SQL("public")
        grant_option = SQL(" with grant option") if grantable else SQL("")
        statements.append(
            SQL("grant {} on {} to {}{};").format(
                privilege_list, place.of(table), grantee, grant_option
            )
        )
    return SQL("\n").join(statements)


_VIEWS = """
    select v.oid::regclass::text, pg_get_viewdef(v.oid), array_to_string(v.reloptions, ', '),
           v.relkind = 'v' and v.relpersistence <> 't' and pg_has_role(v.relowner, 'usage'),
           array_agg(array[t.relname::text, attname::text, format_type(atttypid, null)])
               filter (where attname is not null)
      from pg_class t
      join pg_depend on refclassid = 'pg_class'::regclass and refobjid = t.oid
      join pg_rewrite r on classid = 'pg_rewrite'::regclass and objid = r.oid
      join pg_class v on v.oid = ev_class and v.relkind in ('v', 'm')
      left join pg_attribute on attrelid = t.oid and attnum = refobjsubid
     where t.relnamespace = to_regnamespace(%s) and t.relname = any(%s)
     group by v.oid, v.reloptions, v.relkind, v.relpersistence, v.relowner order by 1
"""
_TYPES = "select kind, format_type(kind::regtype, null) from unnest(%s::text[]) kind"


def _views(connection: Connection[Any], tables: Sequence[Table]) -> list[Composed]:
    """Return the statements that redefine the views over live tables, to run after replacing them.

    Raises `ViewsInTheWay` if a view is materialised, temporary or owned by another role, or uses a
    column that the new tables lack or have with another type.
    """
    cursor = connection.cursor(row_factory=tuple_row)
    views = cursor.execute(_VIEWS, (SCHEMA, [table.name for table in tables])).fetchall()
    if not views:
        return []
    kinds = [kind for table in tables for _, kind in table.columns]
    types: dict[str, str] = dict(cursor.execute(_TYPES, (kinds,)).fetchall())
    columns = [[table.name, name, types[kind]] for table in tables for name, kind in table.columns]
    statements, stuck = [], []
    for name, query, options, replaceable, used_columns in views:
        if missing := [f"{col[0]}.{col[1]}" for col in used_columns or () if col not in columns]:
            stuck.append(f"{name} (dùng cột đã bỏ hoặc đổi kiểu: {', '.join(missing)})")
        elif not replaceable:
            stuck.append(f"{name} (khung nhìn cụ thể hóa, tạm thời, hoặc của vai trò khác)")
        with_options = SQL(f"with ({options})" if options else "")
        statements.append(
            SQL("create or replace view {} {} as {}").format(SQL(name), with_options, SQL(query))
        )
    if stuck:
        raise ViewsInTheWay(IN_THE_WAY.format("; ".join(stuck)))
    return statements


@contextmanager
def guard_dependent_views(connection: Connection[Any], tables: Sequence[Table]) -> Iterator[None]:
    """Guard a `with` block that replaces live tables against objects that depend on them.

    Raises `ViewsInTheWay` if such an object cannot be moved to the new tables; no table is then
    replaced. Views are checked before the block runs.
    """
    _views(connection, tables)
    try:
        yield
    except psycopg.errors.DependentObjectsStillExist as error:  # a dependent that is not a view
        raise ViewsInTheWay(IN_THE_WAY.format(error.diag.message_detail)) from None


@contextmanager
def set_aside(connection: Connection[Any], tables: Sequence[Table]) -> Iterator[None]:
    """Rename live tables so that a `with` block can put new tables under their names.

    Afterwards, views are pointed at the new tables and the old tables are dropped, all in the
    caller's transaction. A view remains the same object, with its owner, grants and dependents.
    """
    views = _views(connection, tables)
    for table in tables:
        old = Identifier(table.name + _OLD.suffix)
        connection.execute(SQL("alter table if exists {} rename to {}").format(LIVE.of(table), old))
    yield
    for view in views:
        connection.execute(view)
    connection.execute(SQL("drop table if exists {}").format(SQL(", ").join(map(_OLD.of, tables))))


IN_THE_WAY = (
    "không thay được bảng đọc, vì không chuyển được sang bảng mới những thứ do cơ quan tự lập: {}. "
    "Hãy lưu lại định nghĩa và quyền xem, xóa chúng rồi chạy lại lệnh này. Nên lập lại trên lược "
    "đồ reports: ở đó khung nhìn không cản việc dựng lại hay nâng cấp. Bảng đọc vẫn như cũ"
)


def ensure(connection: Connection[Any], projections: Sequence[Projection]) -> list[str]:
    """Prepare the read-model tables at startup; return the names of the projections to rebuild.

    If the ledger has no events, missing or outdated tables (see `table_fingerprint`) are created
    here. Otherwise they are left to the rebuild, which installs them already filled, so that an
    interrupted startup leaves no empty table that looks complete. Concurrent startups wait for each
    other.
    """
    connection.execute("select pg_advisory_xact_lock(%s)", (_LOCK,))
    holds_something = connection.execute("select from ledger.events limit 1").fetchone() is not None
    shapes = _shapes(connection)
    wrong = {
        projection.name: [
            table
            for table in projection.tables
            if shapes.get(table.name) != table_fingerprint(table)
        ]
        for projection in projections
    }
    to_create = [] if holds_something else [table for tables in wrong.values() for table in tables]
    if to_create:
        grants = grant_statements(connection, to_create, LIVE)
        with guard_dependent_views(connection, to_create), set_aside(connection, to_create):
            for table in to_create:
                for statement in (*create(table), *index(table)):
                    connection.execute(statement)
        connection.execute(grants)
    _restore_rights(
        connection, [table for table in all_tables(projections) if table.name in shapes]
    )
    return [name for name, tables in wrong.items() if tables] if holds_something else []


def has_stale_tables(connection: Connection[Any], projections: Sequence[Projection]) -> bool:
    """Return whether any table is missing, has an outdated schema or was filled by other code."""
    shapes = _shapes(connection)
    return any(
        shapes.get(table.name) != table_fingerprint(table) for table in all_tables(projections)
    )


def _shapes(connection: Connection[Any]) -> dict[str, str | None]:
    """Return the stored fingerprint (see `table_fingerprint`) of each live table, by table name."""
    rows = connection.cursor(row_factory=tuple_row).execute(
        "select relname, obj_description(oid, 'pg_class') from pg_class"
        " where relnamespace = %s::regnamespace and relkind = 'r'",
        (SCHEMA,),
    )
    return dict(rows.fetchall())


def _restore_rights(connection: Connection[Any], tables: Sequence[Table]) -> None:
    """Grant the application's roles any missing privileges; a restored backup may have none."""
    lacking = connection.cursor(row_factory=tuple_row).execute(
        "select relname, role from unnest(%s::text[]) role, pg_class where relname = any(%s)"
        " and relnamespace = %s::regnamespace and exists (select from unnest(%s::text[]) privilege"
        " where not has_table_privilege(role, pg_class.oid, privilege))",
        (serving(connection), [t.name for t in tables], SCHEMA, _SERVICE_PRIVILEGES.split(", ")),
    )
    for name, role in lacking.fetchall():
        table = Identifier(SCHEMA, name)
        grant = SQL("grant {} on {} to {}").format(
            SQL(_SERVICE_PRIVILEGES), table, Identifier(role)
        )
        connection.execute(grant)

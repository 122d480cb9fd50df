"""Manage the database roles of schema `reports`: a writer for each ledger, and readers.

Several ledgers can share the schema; each one's rows are keyed by the name of its `log`.
`owner` is always the connection URL of the database's owner.

Row-level security keeps each writer to its own log. Under it only the owner or a superuser
can `pg_dump` the tables, so it is enabled only when a ledger from another database is admitted.
"""

from contextlib import closing, suppress
from hashlib import sha256
from typing import Any

from psycopg import Connection, OperationalError
from psycopg.sql import SQL, Identifier

from ledger.exports.reporting.layout import (
    FEED_TABLES,
    SCHEMA,
    SOURCES,
    existing_tables,
    extend_schema,
)
from ledger.journal.batches import BatchView
from ledger.journal.server.connecting import connect
from ledger.journal.server.passwords import new_password
from ledger.journal.server.programs import SetupProblem
from ledger.journal.server.roles import make_role, other_databases_of, role_exists, serving
from ledger.kernel import patterns as re

NO_OWNER = "cần THIDUA_REPORTS_OWNER_URL: địa chỉ của chủ cơ sở dữ liệu báo cáo"
_NAME_BYTES = 63
_READER_CONNECTIONS = 10
"""Readers must leave connections for the service."""
# An open transaction keeps PostgreSQL from removing dead rows, which slowly delays commands.
_READER = """
    alter role {0} connection limit {1};
    alter role {0} set search_path = reports;
    alter role {0} set default_transaction_read_only = on;
    alter role {0} set idle_in_transaction_session_timeout = '10min'
"""
_MAKES_ROLES = "select from pg_roles where rolname = current_user and (rolsuper or rolcreaterole)"
_POWERFUL = """
    select from pg_roles r, pg_namespace n where rolname = %s and nspname = 'reports'
       and (rolsuper or rolbypassrls or pg_has_role(r.oid, nspowner, 'member'))
"""
_MADE_AS_READER = """
    select from pg_roles where rolname = %s and rolconfig @> '{search_path=reports}'
       and rolconfig @> '{default_transaction_read_only=on}'
"""
_READERS = """
    select distinct rolname from pg_default_acl, aclexplode(defaclacl), pg_roles r
     where defaclnamespace = to_regnamespace('reports') and r.oid = grantee order by 1
"""
_WITH_GROUPS = """
    select g.rolname from pg_roles g, pg_roles r
     where r.rolname = %s and pg_has_role(r.oid, g.oid, 'member')
"""
_HAS_OUR_SCHEMA = "select from pg_namespace where nspname in ('ledger', 'reports')"
_REVOKE = """
    alter default privileges in schema reports revoke select on tables from {0};
    revoke select on all tables in schema reports from {0};
    revoke usage on schema reports from {0};
    revoke connect on database {1} from {0}
"""
_LEDGER_DATABASE_NAME = re.compile(r"so_(\w+)_[0-9a-f]{6}")
"""How `add_ledger` names a ledger's database."""


def writer_role_name(log: str) -> str:
    """Return the name of the role that is made for a ledger.

    >>> writer_role_name("thidua.example.vn/thu")[:15]
    'thidua_reports_'
    """
    return f"thidua_reports_{sha256(log.encode()).hexdigest()[:12]}"


def admit_writer(owner: str, log: str, role: str) -> str | None:
    """Let a role write the rows of one log; return its password if the role is new.

    Raises SetupProblem if the schema or role cannot be created, or the role has other rights.
    """
    if not log or not log.isprintable() or " " in log:
        raise SetupProblem(f"«{log}» không phải tên nhật ký; tên đó có dạng thidua.don-vi.vn/so")
    with connect(owner, autocommit=True) as connection:
        _expect_schema(connection, extend_schema(owner))
        logs = _logs_of(connection, role)
        reads = not logs and connection.execute(_MADE_AS_READER, (role,)).rowcount
        if reads or logs - {log} or _is_powerful(connection, role):
            raise SetupProblem(
                f"vai trò «{role}» đã có quyền khác ở đây: hãy dùng một vai trò riêng"
            )
        with connection.transaction():  # no role stays whose password was never shown
            password = _ensure_role(connection, role)
            extend_schema(owner, [(log, role)])
            if log not in _logs_of(connection, role):
                raise SetupProblem(
                    "một phiên khác đang giữ bảng của reports: hãy chạy lại lệnh này"
                )
    extend_schema(owner)  # gives the new role its rights
    return password


def dismiss_writers(
    owner: str, *, log: str | None = None, role: str | None = None
) -> dict[str, bool]:
    """Remove a log's writers, or one role, and delete the rows that nobody writes any more.

    Return for each log concerned whether its rows were deleted. A removed role sees no rows.
    """
    with connect(owner) as connection:
        if not (tables := existing_tables(connection)):
            return {}
        _expect_owner(connection)
    deleted_by_log: dict[str, bool] = {}
    strike = "delete from reports.writers where log <> '' and (log = %s or role = %s) returning log"
    with (
        closing(BatchView.at(owner, schema=SCHEMA)) as view,
        view.datastore.transaction(commit=True) as cursor,
    ):
        for name in {row["log"] for row in cursor.execute(strike, (log, role))}:
            view.elected(cursor, name, wait=True)  # lock out a batch, which would leave rows behind
            others = cursor.execute("select from reports.writers where log = %s", (name,))
            deleted_by_log[name] = not others.rowcount
            if deleted_by_log[name]:
                view.forget(cursor, name)
                for table in (t.identifier for t in (SOURCES, *FEED_TABLES) if t.name in tables):
                    cursor.execute(SQL("delete from {} where log = %s").format(table), (name,))
    return deleted_by_log


def make_reader(owner: str, role: str) -> str | None:
    """Let a role read the schema, including future tables; return its password if it is new.

    Raises SetupProblem if the schema or role cannot be created, or if the role can write or has
    rights in another ledger.
    """
    name = Identifier(role)
    with connect(owner, autocommit=True) as connection:
        _expect_schema(connection, extend_schema(owner))
        writes = _logs_of(connection, role) or role in serving(connection)
        if writes or _is_powerful(connection, role):
            raise SetupProblem(f"vai trò «{role}» đã có quyền ghi: hãy chọn tên khác cho người đọc")
        if says := _other_ledgers_warning(owner, connection, role):
            raise SetupProblem(says)
        with connection.transaction():
            password = _ensure_role(connection, role)
            if password is not None:
                connection.execute(SQL(_READER).format(name, _READER_CONNECTIONS))
            tables = SQL(", ").join(
                Identifier(SCHEMA, table) for table in existing_tables(connection)
            )
            connection.execute(
                SQL(
                    "grant usage on schema reports to {0}; grant select on {1} to {0};"
                    " alter default privileges in schema reports grant select on tables to {0}"
                ).format(name, tables)
            )
    return password


def is_reader(owner: str, role: str) -> bool:
    """Return whether `make_reader` has let a role read this database."""
    with connect(owner) as connection:
        return role in _readers(connection)


def revoke_reader(owner: str, role: str) -> None:
    """Undo `make_reader` in this database. Raises SetupProblem if the role is not a reader."""
    with connect(owner) as connection:
        if role not in _readers(connection):
            raise SetupProblem(
                f"«{role}» không phải vai trò đọc ở {_database_label(connection.info.dbname)}"
            )
        _expect_owner(connection)
        connection.execute(SQL(_REVOKE).format(*map(Identifier, (role, connection.info.dbname))))


def shared_reader_warnings(owner: str) -> list[str]:
    """Return a warning for each reader of this database that has rights in another ledger too."""
    with connect(owner) as connection:
        roles = _readers(connection)
        warnings = (_other_ledgers_warning(owner, connection, role) for role in roles)
        return [warning for warning in warnings if warning]


def _readers(connection: Connection[Any]) -> list[str]:
    return [role for (role,) in connection.execute(_READERS)]


def _other_ledgers_warning(owner: str, connection: Connection[Any], role: str) -> str | None:
    """Return a warning that a role has rights in other ledgers, or None if it has none."""
    groups = connection.execute(_WITH_GROUPS, (role,)).fetchall()
    databases = sorted(
        {name for (group,) in groups for name in other_databases_of(connection, group)}
    )
    if not (others := ", ".join(_database_label(d) for d in databases if _may_be_ours(owner, d))):
        return None
    if role not in _readers(connection):
        return (
            f"vai trò «{role}» đã có quyền ở {others}. Vai trò là của cả máy chủ PostgreSQL, nên "
            "ai có mật khẩu của nó sẽ đọc được cả nơi này: hãy chọn tên khác"
        )
    return (
        f"CHÚ Ý: vai trò «{role}» đọc được {_database_label(connection.info.dbname)} "
        "và còn có quyền ở "
        f"{others}. Với sổ mà nó không được phép đọc, hãy chạy «thidua reports reader {role} "
        "--revoke» rồi lập vai trò tên khác"
    )


def _may_be_ours(owner: str, database: str) -> bool:
    """Return whether a database has a ledger or reports; True if we cannot connect to it."""
    with suppress(OperationalError), connect(owner, dbname=database) as connection:
        return connection.execute(_HAS_OUR_SCHEMA).rowcount > 0
    return True


def _database_label(database: str) -> str:
    match = _LEDGER_DATABASE_NAME.fullmatch(database)
    plain = f"cơ sở dữ liệu {database}"
    return f"sổ «{match[1].replace('_', '-')}» ({plain})" if match else plain


def _expect_owner(connection: Connection[Any]) -> None:
    if not _is_powerful(connection, connection.info.user):
        raise SetupProblem(f"vai trò «{connection.info.user}» không phải chủ của lược đồ reports")


def _expect_schema(connection: Connection[Any], obstacles: list[str]) -> None:
    if "sources" not in existing_tables(connection):
        raise SetupProblem(f"chưa lập được lược đồ reports: {'; '.join(obstacles)}")


def _logs_of(connection: Connection[Any], role: str) -> set[str]:
    rows = connection.execute("select log from reports.writers where role = %s", (role,))
    return {log for (log,) in rows}


def _is_powerful(connection: Connection[Any], role: str) -> bool:
    """Return whether a role is a superuser, bypasses row-level security, or owns the schema."""
    return connection.execute(_POWERFUL, (role,)).rowcount > 0


def _ensure_role(connection: Connection[Any], role: str) -> str | None:
    """Let a role connect, creating it if needed; return its password only if it is new."""
    name = Identifier(role)
    is_well_formed = 0 < len(role.encode()) <= _NAME_BYTES and role.isprintable()
    is_reserved = role.startswith("pg_") or role in {"public", "none"}
    if is_reserved or not is_well_formed:
        raise SetupProblem(f"«{role}» không dùng làm tên vai trò được; hãy đặt tên như bao_cao")
    password = None if role_exists(connection, role) else new_password()
    if password and not connection.execute(_MAKES_ROLES).rowcount:
        raise SetupProblem(
            "chủ cơ sở dữ liệu không được lập vai trò; người quản trị máy chủ PostgreSQL hãy chạy "
            "lệnh sau, rồi chạy lại lệnh này:\n"
            f"    create role {name.as_string()} login password 'MẬT_KHẨU';"
        )
    make_role(connection, role, password)
    database = Identifier(connection.info.dbname)
    connection.execute(SQL("grant connect on database {} to {}").format(database, name))
    return password

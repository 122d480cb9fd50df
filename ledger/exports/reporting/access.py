"""The database roles of schema `reports`: one for each ledger that writes, and those who read."""

from hashlib import sha256
from typing import Any
from urllib.parse import quote

from psycopg import Connection
from psycopg.sql import SQL, Identifier

from ledger.exports.reporting.layout import SCHEMA, extend, standing
from ledger.journal.server.connecting import connect
from ledger.journal.server.passwords import new_password
from ledger.journal.server.programs import MendFirst
from ledger.journal.server.roles import exists, make_role, serving

NO_OWNER = "cần THIDUA_REPORTS_OWNER_URL: địa chỉ của chủ cơ sở dữ liệu báo cáo"
_NAME_BYTES = 63
_READER_CONNECTIONS = 10
"""Readers must leave connections for the service."""
# An open transaction keeps PostgreSQL from removing dead rows, which slows down acts in time.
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


def writer_of(log: str) -> str:
    """Return the name of the role that is made for a ledger.

    >>> writer_of("thidua.example.vn/thu")[:15]
    'thidua_reports_'
    """
    return f"thidua_reports_{sha256(log.encode()).hexdigest()[:12]}"


def admit(owner: str, log: str, role: str) -> str | None:
    """Let a role write the rows of one log; return its password if the role is new.

    MendFirst: the schema or the role cannot be made, or the role would reach other rows too.
    """
    if not log or not log.isprintable() or " " in log:
        raise MendFirst(f"«{log}» không phải tên nhật ký; tên đó có dạng thidua.don-vi.vn/so")
    with connect(owner, autocommit=True) as connection:
        _expect_schema(connection, extend(owner))
        if _logs_of(connection, role) - {log} or _is_powerful(connection, role):
            raise MendFirst(f"vai trò «{role}» đã có quyền khác ở đây: hãy dùng một vai trò riêng")
        with connection.transaction():  # no role stays whose password was never shown
            password = _made(connection, role)
            extend(owner, [(log, role)])
            if log not in _logs_of(connection, role):
                raise MendFirst("một phiên khác đang giữ bảng của reports: hãy chạy lại lệnh này")
    extend(owner)  # gives the new role its rights
    return password


def make_reader(owner: str, role: str) -> str | None:
    """Let a role read the schema, later tables too; return its password if the role is new.

    MendFirst: the schema or the role cannot be made, or the role may write.
    """
    name = Identifier(role)
    with connect(owner, autocommit=True) as connection:
        _expect_schema(connection, extend(owner))
        writes = _logs_of(connection, role) or role in serving(connection)
        if writes or _is_powerful(connection, role):
            raise MendFirst(f"vai trò «{role}» đã có quyền ghi: hãy chọn tên khác cho người đọc")
        with connection.transaction():
            password = _made(connection, role)
            if password is not None:
                connection.execute(SQL(_READER).format(name, _READER_CONNECTIONS))
            tables = SQL(", ").join(Identifier(SCHEMA, table) for table in standing(connection))
            connection.execute(
                SQL(
                    "grant usage on schema reports to {0}; grant select on {1} to {0};"
                    " alter default privileges in schema reports grant select on tables to {0}"
                ).format(name, tables)
            )
    return password


def address_for(owner: str, role: str, password: str | None) -> str:
    """Return the address of the owner's database for another role, as a URL."""
    with connect(owner) as connection:
        host, port, database = connection.info.host, connection.info.port, connection.info.dbname
    login = quote(role, safe="") + (f":{quote(password, safe='')}" if password else "")
    place = f"[{host}]" if ":" in host else quote(host, safe="")
    return f"postgresql://{login}@{place}:{port}/{quote(database, safe='')}"


def _expect_schema(connection: Connection[Any], obstacles: list[str]) -> None:
    if "sources" not in standing(connection):
        raise MendFirst(f"chưa lập được lược đồ reports: {'; '.join(obstacles)}")


def _logs_of(connection: Connection[Any], role: str) -> set[str]:
    rows = connection.execute("select log from reports.writers where role = %s", (role,))
    return {log for (log,) in rows}


def _is_powerful(connection: Connection[Any], role: str) -> bool:
    return connection.execute(_POWERFUL, (role,)).rowcount > 0


def _made(connection: Connection[Any], role: str) -> str | None:
    """Create a role that may connect, and return its password; None if it was there."""
    name = Identifier(role)
    if not (0 < len(role.encode()) <= _NAME_BYTES and role.isprintable()) or (
        role.startswith("pg_") or role in {"public", "none"}
    ):
        raise MendFirst(f"«{role}» không dùng làm tên vai trò được; hãy đặt tên như bao_cao")
    password = None if exists(connection, role) else new_password()
    if password and not connection.execute(_MAKES_ROLES).rowcount:
        raise MendFirst(
            "chủ cơ sở dữ liệu không được lập vai trò; người quản trị máy chủ PostgreSQL hãy chạy "
            "lệnh sau, rồi chạy lại lệnh này:\n"
            f"    create role {name.as_string()} login password 'MẬT_KHẨU';"
        )
    make_role(connection, role, password)
    database = Identifier(connection.info.dbname)
    connection.execute(SQL("grant connect on database {} to {}").format(database, name))
    return password

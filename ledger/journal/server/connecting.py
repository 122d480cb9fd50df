"""The one function that opens connections to PostgreSQL, with the session settings we need.

Server, database, role and environment can all set defaults for a session: another isolation level,
read-only transactions, another date format, a statement timeout. Each connection therefore sets
everything that results depend on, in one round trip when it is opened.
"""

from collections.abc import Mapping
from functools import partial
from types import MappingProxyType
from typing import Any, NamedTuple

import psycopg
from psycopg import Connection
from psycopg.conninfo import conninfo_to_dict
from psycopg.rows import TupleRow

from ledger.journal.server.connection_budget import BUDGET
from ledger.journal.server.passwords import password_now
from ledger.journal.server.programs import MendFirst
from ledger.journal.server.replication import SYNCHRONOUS, WatchedConnection

CONNECT_SECONDS = 10
"""How long to wait for a server to answer, unless the address sets its own limit."""

_SETTINGS = {
    "client_encoding": "UTF8",
    "search_path": "public",
    "default_transaction_isolation": "read committed",
    "default_transaction_read_only": "off",
    "default_transaction_deferrable": "off",
    "TimeZone": "UTC",
    "DateStyle": "ISO, MDY",
    "IntervalStyle": "postgres",
    "bytea_output": "hex",
    "extra_float_digits": "1",
    "standard_conforming_strings": "on",
    "array_nulls": "on",
    "transform_null_equals": "off",
    # Compiling a query can take seconds, longer than running any of ours.
    "jit": "off",
    # Only a warning tells that a commit has not reached the standbys.
    "client_min_messages": "warning",
}
# A timeout set for the role or the server would interrupt a rebuild, a migration or a verification.
# A timeout in the address itself is meant for this program, and is kept.
_TIMEOUTS = {
    "statement_timeout": 0,
    "lock_timeout": 0,
    "idle_in_transaction_session_timeout": 0,
    "idle_session_timeout": 0,
    "transaction_timeout": 170000,
}
"""Each with the PostgreSQL version that introduced it; 0 if every supported version has it."""

# An acknowledged event must survive a crash. Any other setting is kept: it says how far a commit
# waits for synchronous standbys.
_DURABLE = (
    "set_config('synchronous_commit', case current_setting('synchronous_commit')"
    " when 'off' then 'on' else current_setting('synchronous_commit') end, false)"
)

_SESSION = (
    f"pg_backend_pid(), {SYNCHRONOUS}, extract(epoch from pg_postmaster_start_time()) || ' '"
    " || (select oid from pg_database where datname = current_database())"
)

# A server that disappears without closing the connection (a cut cable, a firewall that drops its
# state) is noticed within half a minute. Unix sockets ignore these settings.
_NETWORK: dict[str, Any] = {
    "keepalives_idle": 15,
    "keepalives_interval": 5,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,
    "connect_timeout": CONNECT_SECONDS,
    "fallback_application_name": "thidua",
}


def connect(
    conninfo: str,
    *,
    autocommit: bool = False,
    session: Mapping[str, str] = MappingProxyType({}),
    **parameters: Any,  # noqa: ANN401 — libpq takes strings and numbers
) -> WatchedConnection:
    """Return an open connection with the session settings that the ledger needs.

    `session` are further settings of PostgreSQL. `parameters` are libpq's and override those of the
    address. psycopg.OperationalError: the server does not answer, or refuses the login.
    """
    connection = BUDGET.within(lambda: _opened(conninfo, parameters))
    try:
        # Outside a transaction, because a rollback would undo the settings.
        (row,) = connection.execute(_set(connection, session), prepare=False)
        pid, synchronous, connection.server = row[:3]
        info = connection.info
        same = {"host": info.host, "hostaddr": info.hostaddr, "port": info.port}
        given: dict[str, Any] = {**parameters, **same, "connect_timeout": 2}
        beside = partial(connect, conninfo, autocommit=True, **given)
        connection.watch(pid, beside, synchronous=synchronous)
        connection.autocommit = autocommit
    except BaseException:
        connection.close()
        raise
    return connection


def reason(error: psycopg.Error) -> str:
    """Return on one line why a connection failed, without the client's repeated prefix."""
    return " ".join(str(error).split()).removeprefix("connection failed: ")


REFUSALS = {
    "password authentication failed": "sai mật khẩu hoặc tên vai trò",
    "authentication failed": "máy chủ không nhận vai trò này từ đây",
    "no password supplied": "thiếu mật khẩu",
    "does not exist": "không có cơ sở dữ liệu hoặc vai trò này",
    "pg_hba.conf": "pg_hba.conf của máy chủ không cho vào từ đây",
    "is not permitted to log in": "vai trò này không được đăng nhập",
    "permission denied for database": "vai trò này không được vào cơ sở dữ liệu",
}
"""Messages of servers that refuse every login by this address, and what they mean."""


def refusal(error: psycopg.Error) -> str | None:
    """Return why a server always refuses logins by this address; None: a later try may succeed."""
    says = str(error)
    return next((words for mark, words in REFUSALS.items() if mark in says), None)


_CAUSES = {
    **REFUSALS,
    "Connection refused": "PostgreSQL không chạy ở địa chỉ này",
    "No such file or directory": "PostgreSQL không chạy ở địa chỉ này",
    "failed to resolve host": "không tìm thấy máy có tên này",
    "timeout": "máy chủ PostgreSQL không trả lời",
    "is starting up": "PostgreSQL đang khởi động",
    "in recovery mode": "PostgreSQL đang phục hồi sau sự cố",
    "is shutting down": "PostgreSQL đang dừng",
    "too many clients": "PostgreSQL đã hết chỗ cho kết nối mới",
    "remaining connection slots": "PostgreSQL đã hết chỗ cho kết nối mới",
    "not currently accepting connections": "cơ sở dữ liệu đang khóa, không nhận kết nối",
    "No space left on device": "đĩa của máy chủ PostgreSQL đã đầy",
}
"""Messages of PostgreSQL or its client, and what they mean for an administrator."""


def cause(error: psycopg.Error) -> str | None:
    """Return in Vietnamese why a connection failed; None: for a reason not known here."""
    says = str(error)
    return next((words for mark, words in _CAUSES.items() if mark in says), None)


def only_reads(connection: Connection[Any]) -> bool:
    """Say whether the server is a standby, which accepts no writes."""
    return connection.execute("select where pg_is_in_recovery()").rowcount > 0


class AddressCheck(NamedTuple):
    """The version and the encoding of the server at an address."""

    version: int
    encoding: str


def look(conninfo: str) -> AddressCheck:
    """Return the server's version and encoding, before anything is set or written there.

    MendFirst, in Vietnamese: the address leads to a connection pooler that gives each transaction
    another session, but settings, locks and prepared statements belong to one session.
    """
    with _opened(conninfo, {}) as one:
        found = AddressCheck(
            one.info.server_version, one.info.parameter_status("server_encoding") or ""
        )
        if _session_of(one) == one.info.backend_pid:
            return found  # no pooler: a pooler reports a made-up process id
        with _opened(conninfo, {}) as other:
            # In session mode each connection keeps its own session. In transaction mode a
            # connection gets the session that the other one just released, or they alternate.
            # This order of queries detects both.
            seen = {one: set[int](), other: set[int]()}
            for connection in (one, other, other, one, one, other) * 2:
                seen[connection].add(_session_of(connection))
    if len(seen[one]) > 1 or len(seen[other]) > 1 or seen[one] == seen[other]:
        raise MendFirst(
            "địa chỉ cơ sở dữ liệu đi qua một bộ gom kết nối (như PgBouncer) ở chế độ transaction "
            "hoặc statement, nơi mỗi giao dịch có thể rơi vào một phiên khác; sổ cái cần giữ "
            "nguyên phiên: hãy đặt pool_mode = session cho cơ sở dữ liệu này, hoặc dùng địa chỉ "
            "của chính PostgreSQL"
        )
    return found


def _opened(conninfo: str, parameters: dict[str, Any]) -> WatchedConnection:
    address = conninfo_to_dict(conninfo)
    more = {name: value for name, value in _NETWORK.items() if name not in address} | parameters
    try:
        return WatchedConnection.connect(conninfo, autocommit=True, **more)
    except psycopg.OperationalError:
        # The password may have been changed since this program started.
        if (password := password_now(address)) is None:
            raise
        more["password"] = password
        return WatchedConnection.connect(conninfo, autocommit=True, **more)


def _set(connection: Connection[TupleRow], session: Mapping[str, str]) -> str:
    """Return the statement that applies the settings of a session, and tells which it is."""
    version, given = connection.info.server_version, connection.info.options.lower()
    timeouts = {n: "0" for n, since in _TIMEOUTS.items() if version >= since and n not in given}
    return f"select {_SESSION}, {_DURABLE}" + "".join(
        f", set_config('{name}', '{value}', false)"
        for name, value in {**_SETTINGS, **timeouts, **session}.items()
    )


def _session_of(connection: Connection[TupleRow]) -> int:
    row = connection.execute("select pg_backend_pid()", prepare=False).fetchone()
    return int(row[0]) if row else 0

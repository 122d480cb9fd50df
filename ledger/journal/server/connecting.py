"""The one function that opens connections to PostgreSQL, with the session settings we need.

Server, database, role and environment can all set defaults for a session: another isolation level,
read-only transactions, another date format, a statement timeout. Each connection therefore sets
everything that results depend on, in one round trip when it is opened.

An "address" is a libpq connection string, which may list several hosts for failover. A `Pulse`
holds one server's last signs of life. `BUDGET` limits the connections of this process.
"""

from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from time import monotonic
from traceback import clear_frames
from types import MappingProxyType
from typing import Any, NamedTuple
from weakref import WeakValueDictionary

import psycopg
from psycopg import Connection
from psycopg.conninfo import conninfo_to_dict, timeout_from_conninfo
from psycopg.errors import ConnectionTimeout
from psycopg.rows import TupleRow, tuple_row

from ledger.journal.server.connection_budget import BUDGET
from ledger.journal.server.passwords import changed_password
from ledger.journal.server.programs import SetupProblem
from ledger.journal.server.pulse import PROBE_AFTER_SECONDS, Pulse
from ledger.journal.server.replication import (
    LONG_SILENT_SECONDS,
    SILENT_SECONDS,
    SYNCHRONOUS,
    WatchedConnection,
)
from ledger.kernel import patterns as re

CONNECT_SECONDS = 10
"""How long to wait for a server to answer, unless the address sets its own limit."""
DETOUR_SECONDS = 60
"""How long a host goes first after an earlier one timed out, if the address accepts any host."""
_SHORTEST_TIMEOUT = 2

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
    # Read models stay in memory. By default, one row of a few hundred is found by reading them all.
    "random_page_cost": "1.1",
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

_SERVER_START_TIME = "extract(epoch from pg_postmaster_start_time())::text"
_TIMELINE = "select left(pg_walfile_name(pg_current_wal_lsn()), 8) where not pg_is_in_recovery()"
_SESSION = (
    f"pg_backend_pid(), {SYNCHRONOUS}, {_SERVER_START_TIME} || ' '"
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

_HOST_PARAMETERS = ("host", "hostaddr", "port")
_PULSES: WeakValueDictionary[tuple[object, ...], Pulse] = WeakValueDictionary()
_PREFERRED_HOSTS: dict[tuple[object, ...], tuple[dict[str, str], float]] = {}
"""For each list of hosts, the one to try first, and until when."""


def connect(
    conninfo: str,
    *,
    autocommit: bool = False,
    session: Mapping[str, str] = MappingProxyType({}),
    patience: int | None = None,
    **parameters: Any,  # noqa: ANN401 — libpq takes strings and numbers
) -> WatchedConnection:
    """Return an open connection with the session settings that the ledger needs.

    `session` holds further PostgreSQL settings. `parameters` are libpq's and override those of
    the address. `patience` is the `connect_timeout` for an address that has none. Passing
    either timeout also shortens the wait for a server that freezes later.

    Raises psycopg.OperationalError if the server does not answer, or refuses the login.
    """
    is_hurried = patience or "connect_timeout" in parameters
    if patience and "connect_timeout" not in conninfo_to_dict(conninfo):
        parameters = {"connect_timeout": patience, **parameters}
    connection = BUDGET.open_within_limit(lambda: _open_connection(conninfo, parameters))
    try:
        login_seconds = PROBE_AFTER_SECONDS + timeout_from_conninfo(connection.address)
        silent_seconds = SILENT_SECONDS if is_hurried else LONG_SILENT_SECONDS
        connection.max_silence_seconds = max(silent_seconds, login_seconds)
        # Outside a transaction, because a rollback would undo the settings.
        (row,) = connection.execute(_settings_statement(connection, session), prepare=False)
        pid, has_synchronous_standbys, connection.server_id = row[:3]
        host = _host_of(connection)
        start_time = connection.server_id.split()[0]  # "<server's start time> <database's oid>"
        # Probes are side connections to the same host that tell a frozen server from a slow one.
        quick_login: dict[str, Any] = {**parameters, **host, "connect_timeout": _SHORTEST_TIMEOUT}
        slow_login = quick_login | {"connect_timeout": int(max(login_seconds, LONG_SILENT_SECONDS))}
        is_direct = pid == connection.info.backend_pid  # a pooler reports a made-up process id
        expected_start = start_time if is_direct else None
        connection.probe_server = partial(_is_server_alive, conninfo, slow_login, expected_start)
        connection.probe_stuck_session = (
            partial(_waits_for_client, conninfo, quick_login, pid) if is_direct else None
        )
        # All connections to one run of one server share its signs of life.
        connection.pulse = _PULSES.setdefault((*host.values(), start_time), connection.pulse)
        # A wait for standbys that lasts too long is cancelled from a side connection.
        connect_again = partial(connect, conninfo, autocommit=True, **quick_login)
        connection.watch(pid, connect_again, synchronous=has_synchronous_standbys)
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


def login_refusal(error: psycopg.Error) -> str | None:
    """Return why a server always refuses logins by this address; None: a later try may succeed."""
    says = str(error)
    return next((words for mark, words in REFUSALS.items() if mark in says), None)


_CAUSES = {
    **REFUSALS,
    # Of several hosts a silent one is named first: it may be a frozen primary, which still runs.
    "timeout expired": "máy chủ PostgreSQL không trả lời",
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


def is_standby(connection: Connection[Any]) -> bool:
    """Return whether the server is a standby, which accepts no writes."""
    return connection.execute("select where pg_is_in_recovery()").rowcount > 0


def expect_primary(connection: Connection[Any]) -> None:
    """Check that the server is the current primary, before reporting its events as lost.

    Closes the connection and raises psycopg.OperationalError if it is a standby, or if another
    host of the address was promoted after it. Each host that does not answer costs its
    `connect_timeout`.
    """
    if not (timeline := _timeline(connection)):
        connection.close()
        # "This server is a standby that has not caught up with the ledger"
        raise psycopg.OperationalError("máy chủ PostgreSQL này là máy dự phòng chưa theo kịp sổ")
    if not isinstance(connection, WatchedConnection):
        return
    for host in _hosts(address := connection.address):
        other_timeline = ""
        with suppress(psycopg.OperationalError), _open_connection("", address | host) as other:
            other.max_silence_seconds = connection.max_silence_seconds
            other_timeline = _timeline(other)
        if other_timeline > timeline:
            _try_first(address, host, detour=True)
            connection.pulse.given_up_at = monotonic()  # makes the pool drop its idle connections
            connection.close()
            # "This server is no longer the primary"
            raise psycopg.OperationalError("máy chủ PostgreSQL này không còn là máy chính")


def _timeline(connection: Connection[Any]) -> str:
    """Return a primary's timeline, which rises with each promotion; empty for a standby."""
    row = connection.cursor(row_factory=tuple_row).execute(_TIMELINE).fetchone()
    return str(row[0]) if row else ""


class AddressCheck(NamedTuple):
    """The version and the encoding of the server at an address."""

    version: int
    encoding: str


def check_address(conninfo: str) -> AddressCheck:
    """Return the server's version and encoding, before anything is set or written there.

    Raises SetupProblem if the address leads to a connection pooler that gives each transaction
    another session, because settings, locks and prepared statements belong to one session.
    """
    with _open_connection(conninfo, {}) as first:
        check = AddressCheck(
            first.info.server_version, first.info.parameter_status("server_encoding") or ""
        )
        if _session_of(first) == first.info.backend_pid:
            return check  # no pooler: a pooler reports a made-up process id
        with _open_connection(conninfo, {}) as other:
            # In session mode each connection keeps its own session. In transaction mode a
            # connection gets the session that the other one just released, or they alternate.
            # This order of queries detects both.
            pids = {first: set[int](), other: set[int]()}
            for connection in (first, other, other, first, first, other) * 2:
                pids[connection].add(_session_of(connection))
    if len(pids[first]) > 1 or len(pids[other]) > 1 or pids[first] == pids[other]:
        raise SetupProblem(
            "địa chỉ cơ sở dữ liệu đi qua một bộ gom kết nối (như PgBouncer) ở chế độ transaction "
            "hoặc statement, nơi mỗi giao dịch có thể rơi vào một phiên khác; sổ cái cần giữ "
            "nguyên phiên: hãy đặt pool_mode = session cho cơ sở dữ liệu này, hoặc dùng địa chỉ "
            "của chính PostgreSQL"
        )
    return check


def _open_connection(conninfo: str, parameters: dict[str, Any]) -> WatchedConnection:
    """Log in without session settings, starting with the host set by `_try_first`, if any."""
    address = conninfo_to_dict(conninfo)
    network_defaults = {name: value for name, value in _NETWORK.items() if name not in address}
    overrides = network_defaults | parameters
    full_address = address | overrides
    started_at = monotonic()
    hosts = _hosts(full_address)
    preferred_host, preferred_until = _PREFERRED_HOSTS.get(_host_list(full_address), ({}, 0.0))
    if started_at < preferred_until:
        # libpq tries the hosts in the order of its comma-separated lists, so rewrite those.
        hosts.sort(key=lambda host: host != preferred_host)
        overrides |= {name: ",".join(host[name] for host in hosts) for name in preferred_host}
    try:
        connection = _log_in(conninfo, overrides)
    except psycopg.OperationalError:
        # The password may have been changed since this program started.
        if (password := changed_password(address)) is None:
            raise
        overrides["password"] = full_address["password"] = password
        connection = _log_in(conninfo, overrides)
    connection.address = full_address
    connection.pulse = Pulse()
    # If a host other than the first answered, prefer it. An empty parameter matches anything.
    for host in hosts[1:]:
        if all(value in {"", _host_of(connection)[name]} for name, value in host.items()):
            has_earlier_host_timed_out = monotonic() - started_at >= _SHORTEST_TIMEOUT  # a guess
            _try_first(full_address, host, detour=has_earlier_host_timed_out)
    return connection


def _log_in(conninfo: str, parameters: dict[str, Any]) -> WatchedConnection:
    try:
        return WatchedConnection.connect(conninfo, autocommit=True, **parameters)
    except psycopg.OperationalError as error:
        # The driver's frame keeps a login that timed out open until the garbage collector comes,
        # and a server that wakes would give each of them a session.
        clear_frames(error.__traceback__)
        raise


def _host_of(connection: Connection[Any]) -> dict[str, str]:
    return {name: str(getattr(connection.info, name)) for name in _HOST_PARAMETERS}


def _hosts(address: Mapping[str, Any]) -> list[dict[str, str]]:
    """Split `host=a,b` into `[{"host": "a"}, {"host": "b"}]`; a single host gives `[{}]`."""
    lists = {
        name: address[name].split(",") for name in _HOST_PARAMETERS if "," in str(address.get(name))
    }
    hosts = [dict(zip(lists, host, strict=True)) for host in zip(*lists.values(), strict=False)]
    return hosts or [{}]


def _host_list(address: Mapping[str, Any]) -> tuple[object, ...]:
    return tuple(address.get(name) for name in (*_HOST_PARAMETERS, "target_session_attrs"))


def _try_first(address: Mapping[str, Any], host: dict[str, str], *, detour: bool) -> None:
    """Make later connections to an address try `host` first.

    This is permanent if the address asks for the primary, because the order of hosts then does
    not affect the result. Otherwise it happens only with `detour`, for `DETOUR_SECONDS`.
    """
    if address.get("target_session_attrs") in {"read-write", "primary"}:
        _PREFERRED_HOSTS[_host_list(address)] = host, float("inf")
    elif detour:
        _PREFERRED_HOSTS[_host_list(address)] = host, monotonic() + DETOUR_SECONDS


def _is_server_alive(conninfo: str, parameters: dict[str, Any], start_time: str | None) -> bool:
    """Return whether the server is alive; a refused login counts as a sign of life.

    `start_time` identifies the server, since a floating address may lead to another one by now.
    It is None behind a pooler, which may have no free session for that query. The connection
    budget is bypassed, because waiting statements may have used it up.
    """
    try:
        with _open_connection(conninfo, parameters) as other:
            if not start_time:
                return True
            return other.execute(f"select {_SERVER_START_TIME}").fetchone() == (start_time,)
    except ConnectionTimeout:
        return False
    except psycopg.Error as error:
        # This message means that a Unix socket's queue is full of connections that nobody accepts.
        return "temporarily unavailable" not in str(error)


def _waits_for_client(conninfo: str, parameters: dict[str, Any], pid: int) -> bool:
    """Return whether a session waits for its client; False if the server does not tell."""
    waiting = "select from pg_stat_activity where pid = %s and wait_event_type = 'Client'"
    with suppress(psycopg.Error), _open_connection(conninfo, parameters) as other:
        other.max_silence_seconds = SILENT_SECONDS
        return other.execute(waiting, (pid,)).rowcount > 0
    return False


def _settings_statement(connection: Connection[TupleRow], session: Mapping[str, str]) -> str:
    """Return SQL that applies a session's settings, and identifies the session and server."""
    version = connection.info.server_version
    set_by_address = set(re.findall(r"(\w+)=", connection.info.options.lower()))
    timeouts = {
        name: "0"  # no limit
        for name, first_version in _TIMEOUTS.items()
        if version >= first_version and name not in set_by_address
    }
    settings = dict(_SETTINGS)
    if "search_path" in set_by_address:  # the only one of them that the address may override
        del settings["search_path"]
    return f"select {_SESSION}, {_DURABLE}" + "".join(
        f", set_config('{name}', '{value}', false)"
        for name, value in {**settings, **timeouts, **session}.items()
    )


def _session_of(connection: Connection[TupleRow]) -> int:
    row = connection.execute("select pg_backend_pid()", prepare=False).fetchone()
    return int(row[0]) if row else 0

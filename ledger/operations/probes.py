"""Probes of disk, database, keys, log and reports, from which `health` makes its one answer.

A probe returns None if its part works. Otherwise it returns the cause in one line for the
administrator, with addresses and paths, but without passwords, persons or the contents of requests.

The "log" is the transparency log, which publishes signed checkpoints of the events. `service` and
`owner` are the database connection strings of the service's login and of the database's owner.
"""

import json
import os
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import psycopg
from psycopg.conninfo import conninfo_to_dict, timeout_from_conninfo

from ledger.journal.checking.known_keys import KeyUnknown
from ledger.journal.clock import ClockWatch, ClockWrong
from ledger.journal.entries import SignedEntries
from ledger.journal.server.addresses import for_role, servers_of
from ledger.journal.server.connecting import cause, connect, is_standby, login_refusal, reason
from ledger.journal.server.passwords import stored_login
from ledger.kernel.system_errors import os_error_reason
from ledger.log.view import LogView
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.keys import Keyring, KeyUnusable
from ledger.proofs.signing.promises import (
    PROMISES_BROKEN_MESSAGE,
    Promises,
    PromisesBroken,
    last_promised,
)

CONNECT_SECONDS = 3
"""How long the check waits for the database to say why it is unavailable."""
LATE_SECONDS = 30
"""How long an event may wait for the log before that counts as stopped."""
ROOM_BYTES = 2**20


def why_unwritable(directory: Path, room: int) -> str | None:
    """Return why a directory takes no file or lacks `room` bytes, or the temp disk is full."""
    try:
        if full := full_disk(directory, room):
            return full
        # Another account may ask without being allowed to write.
        if os.geteuid() in {0, directory.stat().st_uid}:
            with tempfile.TemporaryFile(dir=directory, prefix=".", buffering=0) as file:
                file.write(b"?")
    except FileNotFoundError:
        return None  # nothing has been written yet
    except OSError as error:
        return f"không ghi được vào {directory}: {os_error_reason(error)}"
    return None


def full_disk(data: Path, room: int) -> str | None:
    """Return which disk is full: the data directory's, or the one for temporary files."""
    for directory, least in ((data, room), (Path(tempfile.gettempdir()), ROOM_BYTES)):
        disk = os.statvfs(directory)
        free, size = (blocks * disk.f_frsize // 2**20 for blocks in (disk.f_bavail, disk.f_blocks))
        if disk.f_bavail * disk.f_frsize < least:
            return f"đĩa chứa {directory} đã đầy: còn {free} MB trong {size} MB"
        if disk.f_files and not disk.f_favail:
            return f"đĩa chứa {directory} không còn chỗ cho tệp mới (hết inode)"
    return None


def why_promises_unwritable(promises: Path) -> str | None:
    """Return why the promises file (the events confirmed to users) cannot be appended to."""
    try:
        if last_promised(promises):
            os.close(os.open(promises, os.O_WRONLY | os.O_APPEND))
    except OSError as error:
        return PROMISES_BROKEN_MESSAGE.format(promises, os_error_reason(error))
    return None


def why_promises_broken(promises: Promises) -> str | None:
    """Return why this process cannot write its promises."""
    try:
        promises.ensure_writable()
    except PromisesBroken as broken:
        return str(broken)
    return None


def why_unreachable(service: str) -> str | None:
    """Return why the database refuses connections; None if it accepts them."""
    try:
        connect_briefly(service).close()
    except psycopg.Error as error:
        return why_refused(service, error)
    return None


def why_locked_out(owner: str, data: Path) -> str | None:
    """Return why the server refuses the service's login that is stored in a data directory."""
    login = None
    with suppress(OSError):  # another account may ask
        login = stored_login(data)
    if login:
        service = for_role(owner, login.role, login.password)
        try:
            connect_briefly(service).close()
        except psycopg.OperationalError as error:
            return why_refused(service, error) if login_refusal(error) else None
    return None


def why_key_refused(connection: psycopg.Connection[Any], keys: Keyring) -> str | None:
    """Return why the ledger does not accept the application's key, if that can be read."""
    try:
        SignedEntries(keys.app, keyring=keys).hold_key(connection)
    except (KeyUnknown, MerkleError) as error:
        return str(error)
    except KeyUnusable, OSError, psycopg.ProgrammingError:
        pass  # there is no key to compare, or the database is not migrated yet
    return None


def why_clock_wrong(connection: psycopg.Connection[Any], clock: ClockWatch) -> str | None:
    """Return why the database's clock may not date events."""
    try:
        clock.expect_right(connection)
    except ClockWrong as wrong:
        return str(wrong)
    except psycopg.ProgrammingError:
        pass  # the database is not migrated yet
    return None


def login_seconds(service: str) -> int:
    """Return how long `connect_briefly` may take: the timeout holds for each host.

    >>> login_seconds("host=a,b connect_timeout=10")
    20
    """
    parts = {"connect_timeout": CONNECT_SECONDS, **conninfo_to_dict(service)}
    return len(servers_of(service)) * timeout_from_conninfo(parts)


def connect_briefly(service: str) -> psycopg.Connection[Any]:
    """Return a connection in autocommit that gives up soon on a silent server."""
    return connect(service, autocommit=True, patience=CONNECT_SECONDS)


def why_refused(service: str, error: psycopg.Error) -> str:
    """Return the cause of a failed login, with the driver's words."""
    return f"{cause(error) or 'không kết nối được'} ({location(service)}): {reason(error)}"


def database_full(service: str, says: str) -> str:
    """Return the message for a full database disk, quoting PostgreSQL's error `says`."""
    return f"đĩa của máy chủ PostgreSQL đã đầy ({location(service)}): {says}"


def location(service: str) -> str:
    """Return the database's location in a form that an administrator knows."""
    with suppress(psycopg.ProgrammingError):
        parts = conninfo_to_dict(service)
        servers = ",".join(f"{host or 'máy này'}:{port}" for host, port in servers_of(service))
        return f"{parts.get('user')} tại {servers}/{parts.get('dbname')}"
    return "địa chỉ không đọc được"


def why_read_only(connection: psycopg.Connection[Any], service: str) -> str | None:
    """Return a message if the server is a read-only standby, else None."""
    says = f"máy chủ PostgreSQL chỉ cho đọc, chưa ghi được ({location(service)})"
    return says if is_standby(connection) else None


def why_unproven(
    view: LogView | None, since: float, connection: psycopg.Connection[Any]
) -> str | None:
    """Return a message if events have waited too long for a checkpoint of the local log.

    Time before `since`, the start, does not count: the log may not have run then.
    """
    if view is None or time.monotonic() - since < LATE_SECONDS or view.policy_text() is None:
        return None
    try:
        size = view.size()
    except MerkleError as error:
        return f"điểm kiểm đã công bố không dùng được: {error}"
    if not connection.execute(_LATE, (size + 1, LATE_SECONDS)).rowcount:
        return None
    return (
        f"mới công bố đến sự kiện số {size}; các sự kiện sau đó đã chờ quá {LATE_SECONDS} giây và "
        "chưa có bằng chứng. Nếu không có lỗi nào khác, hãy xem dịch vụ, hoặc «thidua log run», "
        "có đang chạy không"
    )


_LATE = (
    "select from ledger.events where notification_id = %s"
    " and recorded_at < clock_timestamp() - make_interval(secs => %s)"
)


def log_trouble(view: LogView | None, since: float) -> str | None:
    """Return why the transparency log has stopped, or its current problem.

    Status written before `since` is from an earlier run, and the log has not checked again yet.
    """
    if view is None:
        return None
    since = since if since <= time.time() else 0  # the clock was set back
    alarm = view.alarm() if _modified_time(view.directory / "alarm.json") >= since else None
    return alarm or "; ".join(log_status_problems(view.directory / "status.json", since)) or None


def log_status_problems(status: Path, since: float) -> Iterator[str]:
    """Yield the problems in the log's status file, unless it was written before `since`.

    It omits ELSEWHERE, which is harmless, and DATABASE_AWAY, which the database's check reports.
    """
    with suppress(OSError, ValueError, KeyError, TypeError):
        if _modified_time(status) < since:
            return
        for trouble in json.loads(status.read_bytes()):
            if trouble["code"] not in {"ELSEWHERE", "DATABASE_AWAY"}:
                yield f"{trouble['code']}: {trouble['words']}"


def _modified_time(file: Path) -> float:
    """Return when a file was written; 0 if there is none."""
    with suppress(OSError):
        return file.stat().st_mtime
    return 0.0


def note_reports_trouble(data: Path, says: str | None) -> None:
    """Store for other processes why reports are not being copied; None clears the note."""
    if says != reports_trouble(data):
        with suppress(OSError):
            if says:
                (data / _REPORTS_TROUBLE).write_text(says, "utf-8")
            else:
                (data / _REPORTS_TROUBLE).unlink()


def reports_trouble(data: Path) -> str | None:
    """Return what `note_reports_trouble` noted last."""
    with suppress(OSError):
        return (data / _REPORTS_TROUBLE).read_text("utf-8", "replace")
    return None


_REPORTS_TROUBLE = "reports-trouble"

"""Health (tình trạng): which parts of a running service have problems, and why.

A check returns None if its part works. Otherwise it returns the cause in one line for the
administrator, with addresses and paths, but without passwords, persons or the contents of requests.
"""

import json
import os
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from enum import Enum
from functools import partial
from pathlib import Path
from typing import Any

import psycopg
from psycopg.conninfo import conninfo_to_dict

from ledger.journal.server.connecting import cause, connect, only_reads, reason
from ledger.journal.server.standbys import missing_standby
from ledger.kernel.system_errors import NO_ROOM
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.view import LogView
from ledger.proofs.merkle.reading import MerkleError
from ledger.proofs.signing.keys import APP, Keyring, KeyUnusable
from ledger.proofs.signing.promises import Promises, PromisesBroken, PromisesLost
from ledger.settings import Settings

Check = Callable[[], str | None]

CONNECT_SECONDS = 3
"""How long the check waits for the database to say why it is unavailable."""

EMBEDDED_ROOM_BYTES = 17 * 2**20
"""PostgreSQL stops if there is no space for its next WAL file of 16 MiB."""
ROOM_BYTES = 2**20

LATE_SECONDS = 60
"""How long an event may wait for the log before that counts as stopped."""
_STANDBY_SECONDS = 2


class ServicePart(Enum):
    """A part that the service needs, with its name for people."""

    DATABASE = "cơ sở dữ liệu"
    DATABASE_DISK = "đĩa của PostgreSQL"
    ISSUER = "khóa của nơi cấp danh tính"
    DISK = "đĩa của dịch vụ"
    PROMISES = "sổ hứa"
    KEYS = "khóa ký"
    LOG = "nhật ký minh bạch"
    REPORTS = "số liệu báo cáo"
    HISTORY = "sự kiện đã xác nhận"
    CHECKPOINT = "điểm kiểm"
    STANDBY = "máy dự phòng đồng bộ"

    @property
    def code(self) -> str:
        """Return its name for programs."""
        return self.name.lower()

    @property
    def needed(self) -> bool:
        """Say whether requests fail without it; reading still works without the others.

        What fails on all hosts at once and leaves reading intact is not needed: a proxy would drop
        them all.
        """
        return self in _NEEDED


_NEEDED = frozenset(
    {
        ServicePart.DATABASE,
        ServicePart.DATABASE_DISK,
        ServicePart.ISSUER,
        ServicePart.DISK,
        ServicePart.PROMISES,
    }
)


class ServiceHealth:
    """The checks of one running service."""

    def __init__(
        self,
        settings: Settings,
        service: str,
        ledger: Ledger,
        keys: Keyring,
        promises: Promises,
        *,
        since: float | None = None,
    ) -> None:
        """Take the parts to check; `service` is the address of the database.

        The check of the issuer's keys is added by the web package, which alone knows them.
        `since`: what the log wrote before this POSIX time is outdated; by default, before now.
        """
        self._service, self._ledger = service, ledger
        self._disk_was_full = False
        self._standby_due = 0.0
        self._standby_found: str | None = None
        self._renews = settings.database_url is not None and settings.app_url is None
        self._found: dict[ServicePart, str] = {}
        self._data = settings.data
        room = EMBEDDED_ROOM_BYTES if settings.database_url is None else ROOM_BYTES
        self.checks: dict[ServicePart, Check] = {
            ServicePart.DATABASE: self._database,
            ServicePart.DATABASE_DISK: self._database_disk,
            ServicePart.DISK: lambda: full_disk(settings.data, room),
            ServicePart.PROMISES: lambda: _promises(promises),
            ServicePart.KEYS: lambda: self._keys(keys),
            ServicePart.LOG: partial(_log, ledger.log, time.time() if since is None else since),
            ServicePart.REPORTS: partial(_reports_trouble, settings.data),
            ServicePart.HISTORY: partial(
                self._asked, ServicePart.HISTORY, partial(_lost, promises)
            ),
            ServicePart.CHECKPOINT: partial(
                self._asked, ServicePart.CHECKPOINT, partial(_stale, ledger.log, time.monotonic())
            ),
            ServicePart.STANDBY: self._standby,
        }

    def watch_reports(self, trouble: Callable[[], str | None]) -> None:
        """Ask the keeper of the reports, which runs here; other processes learn it from a file."""

        def check() -> str | None:
            note_reports_trouble(self._data, says := trouble())
            return says

        self.checks[ServicePart.REPORTS] = check

    def known(self) -> dict[ServicePart, str]:
        """Return the same as `faults`, but from memory for parts that failed a moment ago.

        A running service calls `faults` regularly to keep this up to date.
        """
        found = self._found
        return found if any(part.needed for part in found) else self.faults()

    def faults(self) -> dict[ServicePart, str]:
        """Return every part with a problem and its cause; a full disk is reported once."""
        found: dict[ServicePart, str] = {}
        for part, check in self.checks.items():
            if part in _IN_DATABASE and ServicePart.DATABASE in found:
                continue
            if cause := _done(check):
                found[part] = cause
        if ServicePart.DISK in found:
            found = {part: cause for part, cause in found.items() if part not in _ON_DISK}
        if found.keys() & {ServicePart.DATABASE, ServicePart.DATABASE_DISK, ServicePart.DISK}:
            found.pop(ServicePart.REPORTS, None)  # they fail for that cause
        self._found = found
        return found

    def blamed(self, error: BaseException) -> tuple[ServicePart, Callable[[], str]] | None:
        """Return the part that caused an error, and the check that finds the reason; else None.

        The check is useful because a request only learns that it got no connection in time.
        """
        chain = list(_chain(error))
        if any(getattr(one, "sqlstate", None) == _DISK_FULL for one in chain):
            self._disk_was_full = True
            return ServicePart.DATABASE_DISK, lambda: _database_full(self._service, _primary(chain))
        if any(getattr(one, "errno", None) in NO_ROOM for one in chain):
            return ServicePart.DISK, lambda: self.checks[ServicePart.DISK]() or _words(chain)
        for one in chain:
            if isinstance(one, PromisesBroken):
                lost = isinstance(one, PromisesLost)
                return ServicePart.HISTORY if lost else ServicePart.PROMISES, lambda: _words(chain)
            if isinstance(one, KeyUnusable):
                return ServicePart.KEYS, lambda: _words(chain)
            if isinstance(one, DATABASE_AWAY):
                return (
                    ServicePart.DATABASE,
                    lambda: self._away() or self._only_reads() or _primary(chain),
                )
        return None

    def _asked(
        self, part: ServicePart, check: Callable[[psycopg.Connection[Any]], str | None]
    ) -> str | None:
        """Return what a check finds in the database; what it found last if that does not answer."""
        with suppress(*DATABASE_AWAY), self._ledger.glancing() as connection:
            return check(connection)
        return self._found.get(part)

    def _standby(self) -> str | None:
        """Return why commits wait for a standby. Asking costs a commit, so callers share it."""
        if (now := time.monotonic()) >= self._standby_due:
            self._standby_due = now + _STANDBY_SECONDS
            self._standby_found = self._asked(ServicePart.STANDBY, missing_standby)
        return self._standby_found

    def _database(self) -> str | None:
        """Return why nothing can be read; wait for the pool only if that may help."""
        if ServicePart.DATABASE in self._found and (cause := self._away()):
            return cause
        try:
            self._ledger.journal.head()
        except DATABASE_AWAY:
            return self._away() or "mọi kết nối của dịch vụ đều đang bận"
        return self._only_reads()

    def _away(self) -> str | None:
        """Return why the database refuses connections, and the remedy if we store the password."""
        cause = why_away(self._service)
        if cause and self._renews and "mật khẩu" in cause:
            return f"{cause}; chạy «thidua migrate --new-password» để đặt mật khẩu mới"
        return cause

    def _only_reads(self) -> str | None:
        """Return that nothing can be recorded, if the server is a standby."""
        with suppress(*DATABASE_AWAY), self._ledger.reading() as connection:
            if only_reads(connection):
                return f"máy chủ PostgreSQL chỉ cho đọc, chưa ghi được ({_place(self._service)})"
        return None

    def _keys(self, keys: Keyring) -> str | None:
        """Return why a restart would not find the signing key, which is in memory now."""
        try:
            signs = self._ledger.journal.hold_key()
            with suppress(OSError):
                keys.settle(signs)
            here = [keys.app(), *keys.waiting()]
        except DATABASE_AWAY:
            return self._found.get(ServicePart.KEYS)
        except KeyUnusable as unusable:
            return f"{unusable}; hãy sửa trước khi khởi động lại dịch vụ"
        if any(key.k == signs for key in here):
            return None
        return _STRANGER.format(keys.file(APP), here[0].k, signs)

    def _database_disk(self) -> str | None:
        """Return whether the database's disk is still full, by a sort that needs temporary files.

        This runs only after a write has failed because of a full disk.
        """
        if not self._disk_was_full:
            return None
        with suppress(*DATABASE_AWAY), self._ledger.reading() as connection:
            try:
                connection.execute(_SPILLS)
            except psycopg.errors.DiskFull as error:
                return _database_full(self._service, _primary([error]))
            self._disk_was_full = False
        return None


_STRANGER = (
    "{} là khóa {}, mà khóa đang ký sổ là {}: khóa đó chỉ còn trong bộ nhớ của dịch vụ. Hãy chép "
    "đúng khóa vào chỗ đó trước khi khởi động lại dịch vụ; đã mất hẳn thì đừng dừng dịch vụ, xem "
    "docs/operator/incidents.md, mục «Khóa»"
)


def note_reports_trouble(data: Path, says: str | None) -> None:
    """Tell other processes what is in the way of the reports, or that nothing is."""
    if says != _reports_trouble(data):
        with suppress(OSError):
            if says:
                (data / _REPORTS_TROUBLE).write_text(says, "utf-8")
            else:
                (data / _REPORTS_TROUBLE).unlink()


def _reports_trouble(data: Path) -> str | None:
    with suppress(OSError):
        return (data / _REPORTS_TROUBLE).read_text("utf-8", "replace")
    return None


_REPORTS_TROUBLE = "reports-trouble"


def _done(check: Check) -> str | None:
    try:
        return check()
    except Exception as error:  # noqa: BLE001 — one check that fails must not end the others
        return f"không kiểm tra được: {type(error).__name__}: {error}"


_IN_DATABASE = frozenset({ServicePart.HISTORY, ServicePart.CHECKPOINT, ServicePart.STANDBY})
"""Parts that cannot be judged while the database is away, or is a standby that may lag."""
_ON_DISK = frozenset({ServicePart.PROMISES, ServicePart.LOG, ServicePart.CHECKPOINT})
"""Parts that fail only because the disk is full."""
_DISK_FULL = "53100"
_SPILLS = (
    "set local work_mem = '64kB';"
    " select count(*) from (select n from generate_series(1, 60000) n order by n desc offset 0) s"
)
"""Writes about one megabyte of temporary files next to the data."""


def _chain(error: BaseException | None) -> Iterator[BaseException]:
    """Return an error and its causes."""
    seen: set[int] = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def _words(chain: list[BaseException]) -> str:
    return " ".join(str(chain[0]).split())


def _primary(chain: list[BaseException]) -> str:
    """Return PostgreSQL's main message without the details, which may quote recorded data."""
    for one in chain:
        if isinstance(one, psycopg.Error) and one.diag.message_primary:
            return one.diag.message_primary
    return "không có kết nối nào trống kịp thời: cơ sở dữ liệu đang bận hoặc vừa khởi động lại"


def why_away(service: str) -> str | None:
    """Return why the database refuses connections; None if it accepts them."""
    try:
        connect(service, connect_timeout=CONNECT_SECONDS).close()
    except psycopg.Error as error:
        says = reason(error)
        plain = cause(error) or "không kết nối được"
        return f"{plain} ({_place(service)}): {says}"
    return None


def _database_full(service: str, says: str) -> str:
    return f"đĩa của máy chủ PostgreSQL đã đầy ({_place(service)}): {says}"


def _place(service: str) -> str:
    """Return the database's location in a form that an administrator knows."""
    with suppress(psycopg.ProgrammingError):
        parts = conninfo_to_dict(service)
        host, port = parts.get("host", "máy này"), parts.get("port", 5432)
        return f"{parts.get('user')} tại {host}:{port}/{parts.get('dbname')}"
    return "địa chỉ không đọc được"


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


def _promises(promises: Promises) -> str | None:
    try:
        promises.ready()
    except PromisesBroken as broken:
        return str(broken)
    return None


def _lost(promises: Promises, connection: psycopg.Connection[Any]) -> str | None:
    try:
        promises.compare(connection, again=True)
    except PromisesLost as lost:
        return str(lost)
    return None


def _stale(view: LogView | None, since: float, connection: psycopg.Connection[Any]) -> str | None:
    """Return that events have waited too long for a checkpoint, if the log's files are here.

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
        "chưa có bằng chứng. Hãy chạy «thidua log status» để biết vì sao"
    )


_LATE = (
    "select from ledger.events where notification_id = %s"
    " and recorded_at < clock_timestamp() - make_interval(secs => %s)"
)


def _log(view: LogView | None, since: float) -> str | None:
    """Return why the transparency log has stopped, or its current problem.

    Status written before `since` is from an earlier run, and the log has not checked again yet.
    """
    if view is None:
        return None
    alarm = view.alarm() if _written(view.directory / "alarm.json") >= since else None
    return alarm or "; ".join(in_the_way(view.directory / "status.json", since)) or None


def in_the_way(status: Path, since: float) -> Iterator[str]:
    """Return the log's own status, without harmless items and those reported as another part."""
    with suppress(OSError, ValueError, KeyError, TypeError):
        for trouble in json.loads(status.read_bytes()) if _written(status) >= since else ():
            if trouble["code"] not in {"ELSEWHERE", "DATABASE_AWAY"}:
                yield f"{trouble['code']}: {trouble['words']}"


def _written(file: Path) -> float:
    """Return when a file was written; 0 if there is none."""
    with suppress(OSError):
        return file.stat().st_mtime
    return 0.0

"""Health (tình trạng): can people record commands (acts), and do these reach the signed log?

`LedgerHealth.faults` is the one answer that pages, commands, metrics and incident lines show.

Any process can compute it. A status file would not do: a full or hanging disk is one of the faults
to report, and commands must answer while the service is down. `/readyz` fails only for a part that
requests need, so a stopped transparency log does not take the service out of use.

Each check runs in a thread with a time limit, and callers share a check that hangs. A request that
is already inside a hanging directory waits until it answers, because a system call cannot be
interrupted. With many ledgers, the service does not keep connecting to idle ones. Damage to an idle
ledger's database therefore reaches metrics and incident lines only after the next request to it, or
the next look at the operator's page.
"""

import errno
import threading
import time
from collections.abc import Callable, Hashable, Iterator
from contextlib import AbstractContextManager, suppress
from datetime import datetime
from enum import Enum
from functools import partial
from pathlib import Path
from typing import Any

import psycopg

from ledger.journal.checking.checked_reads import CheckedReads
from ledger.journal.checking.verdict import WHAT_TO_DO, VerdictFile
from ledger.journal.clock import ClockWatch, ClockWrong
from ledger.journal.server.replication import is_not_replicated
from ledger.journal.server.standbys import missing_standby
from ledger.kernel.patience import within
from ledger.kernel.system_errors import NO_ROOM, is_there
from ledger.kernel.values import VIETNAM
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.alarm import CannotRun
from ledger.log.comparing import expect_history
from ledger.operations import probes
from ledger.operations.bootstrap import keyring, log_view, promise_file
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.failed_acts import failed_act, forget_failed_act, note_failed_act, size_of
from ledger.operations.troubles import lost_database, trouble_of
from ledger.proofs.signing.keys import APP, Keyring, KeyUnusable
from ledger.proofs.signing.promises import (
    Promises,
    PromisesBroken,
    PromisesLost,
)
from ledger.settings import Settings

Check = Callable[[], str | None]

EMBEDDED_ROOM_BYTES = 17 * 2**20
"""PostgreSQL stops if there is no space for its next WAL file of 16 MiB."""
HANGING_SECONDS = 10
"""How long one check may take."""
_SILENT = f"không trả lời sau {HANGING_SECONDS} giây"
_HANGS = f"bị treo, {_SILENT}"
_UNEXPLAINED_SECONDS = 300
"""How long a command's failure is reported if no part of the service explains it."""
_STANDBY_SECONDS = _KNOWN_SECONDS = 2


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
    ACTS = "việc ghi"
    CLOCK = "đồng hồ"
    VERIFICATION = "kiểm chứng"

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


Faults = dict[ServicePart, str]


class LedgerHealth:
    """Whether people can record in a ledger, and whether that is being proven.

    Any process can ask: no ledger is opened, and no running service is needed.
    """

    def __init__(
        self, settings: Settings, service: str | None, *, common_faults: Faults | None = None
    ) -> None:
        """Take the address of the database; without one, only files are looked at.

        `common_faults` is the answer of `shared_faults`, if the ledger is one of many.
        """
        self._settings, self._service, self._shared = settings, service or "", common_faults
        self._found: Faults = {}
        self.unchecked: dict[str, str] = {}
        """The checks of reads that are impossible on this host, as `faults` last found them."""
        self._clock = ClockWatch()
        self._began, self._is_away = -float("inf"), False
        self.checks: dict[ServicePart, Check] = {
            ServicePart.PROMISES: lambda: probes.why_promises_closed(promise_file(settings)),
            ServicePart.KEYS: self._keys,
            ServicePart.VERIFICATION: self._verdict,
            ServicePart.LOG: lambda: probes.log_trouble(log_view(settings), 0),
        }
        """The checks that come after those of disk and database."""
        self.first: Callable[[psycopg.Connection[Any]], str | None] = lambda _: None
        """A hook that runs before the database checks; it may return a fault to skip them."""

    def faults(self) -> Faults:
        """Return the cause of each failing part, omitting failures caused by another part."""
        faults = self._look()
        if _HANGS in faults.values():  # disk or database may have stopped since they were asked
            faults = self._look()
        following = {consequence for part in faults for consequence in _FOLLOWING.get(part, ())}
        self._found = {part: cause for part, cause in faults.items() if part not in following}
        return self._found

    def _look(self) -> Faults:
        faults = dict(self._shared or {})
        try:
            faults = _on_disk(self._settings) | faults
            if self._service and ServicePart.DATABASE not in faults:
                faults |= _ask_database(self._service, self._in_database)
            self._is_away = ServicePart.DATABASE in faults
            if self._is_away:  # the real cause may be a hung disk, which this call raises for
                _on_disk(self._settings)
        except Hanging as hanging:
            return {ServicePart.DISK: str(hanging)}
        for part, check in self.checks.items():
            if (cause := _run_check(check)) and not (self._is_away and cause == _HANGS):
                faults[part] = cause
                if cause == _HANGS:
                    break
        return faults

    def _connection(self) -> AbstractContextManager[psycopg.Connection[Any]]:
        return probes.connect_briefly(self._service)

    def _in_database(self) -> Faults:
        view = log_view(self._settings)
        promises = promise_file(self._settings)
        with self._connection() as connection:
            if cause := self.first(connection) or probes.why_read_only(connection, self._service):
                return {ServicePart.DATABASE: cause}
            faults = {
                ServicePart.HISTORY: self._why_history_lost(connection),
                ServicePart.CHECKPOINT: probes.why_unproven(view, self._began, connection),
                ServicePart.STANDBY: self._standby(connection),
                ServicePart.CLOCK: probes.why_clock_wrong(connection, self._clock),
            }
            if not faults[ServicePart.HISTORY]:
                faults |= self._credentials(connection)
                self.unchecked = self._read_check().outside.impossible_checks(connection)
            if (says := failed_act(promises)) is not None and not faults[ServicePart.STANDBY]:
                write_faults = _rehearse_write(connection, self._service)
                faults |= write_faults or {ServicePart.ACTS: says}
                if not (write_faults or says):
                    forget_failed_act(promises)
        return {part: cause for part, cause in faults.items() if cause}

    def _read_check(self) -> CheckedReads:
        return configured_read_check(self._settings)

    def _verdict(self) -> str | None:
        warning = VerdictFile(self._settings.log_home).read().warning
        return warning and f"{warning}; {WHAT_TO_DO}"

    def _credentials(self, connection: psycopg.Connection[Any]) -> dict[ServicePart, str | None]:
        """Try the key and the login that the service would use; `connection` may be the owner's."""
        settings = self._settings
        faults = {ServicePart.KEYS: probes.why_key_refused(connection, keyring(settings))}
        if settings.app_url and settings.app_url != self._service:
            faults[ServicePart.DATABASE] = probes.why_away(settings.app_url)
        elif settings.database_url and not settings.app_url:
            faults[ServicePart.DATABASE] = probes.why_locked_out(self._service, settings.data)
        return faults

    def _why_history_lost(self, connection: psycopg.Connection[Any]) -> str | None:
        try:
            self._compare(connection)
        except PromisesLost as lost:
            return str(lost)
        except OSError:
            pass  # the check of the promises file reports this
        return None

    def _compare(self, connection: psycopg.Connection[Any]) -> None:
        expect_history(connection, log_view(self._settings), at_home=False)

    def _standby(self, connection: psycopg.Connection[Any]) -> str | None:
        return missing_standby(connection) if self._shared is None else None

    def _keys(self) -> str | None:
        """Return why a signing key that this machine needs cannot be read, or None."""
        settings, keys = self._settings, keyring(self._settings)
        is_hosted = self._shared is not None
        has_log = is_hosted or log_view(settings).policy_text() is not None
        only_logs = settings.app_url and not settings.database_url
        try:
            if is_hosted or (has_log and not only_logs and is_there(promise_file(settings))):
                keys.app()
            if has_log and settings.signer is None and self._runs_log():
                keys.log()
        except KeyUnusable as unusable:
            return str(unusable)
        return None

    def _runs_log(self) -> bool:
        """Return whether the log is sure to run on this machine."""
        return self._shared is not None or self._settings.database_url is None


class ServiceHealth(LedgerHealth):
    """Health as seen by a serving process, checked with its own connections and keys."""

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
        super().__init__(settings, service)
        self._ledger, self._keyring, self._promises = ledger, keys, promises
        self._clock = ledger.clock
        self._began = time.monotonic() if since is None else self._began
        self._standby_due = self._known_until = 0.0
        self._standby_found: str | None = None
        self._noting = threading.Lock()
        self.checks |= {
            ServicePart.PROMISES: lambda: probes.why_promises_broken(promises),
            ServicePart.LOG: partial(
                probes.log_trouble, ledger.log, time.time() if since is None else since
            ),
            ServicePart.REPORTS: partial(probes.reports_trouble, settings.data),
        }

    def log_starts_now(self) -> None:
        """Count the wait for a checkpoint from now, unless `since` said that the log ran before."""
        if self._began > -float("inf"):
            self._began = time.monotonic()

    def watch_reports(self, trouble: Callable[[], str | None]) -> None:
        """Ask the keeper of the reports, which runs here; other processes learn it from a file."""

        def check() -> str | None:
            probes.note_reports_trouble(self._settings.data, says := trouble())
            return says

        self.checks[ServicePart.REPORTS] = check

    def known(self) -> Faults:
        """Return the current faults; from memory if a needed part failed a moment ago."""
        faults = self._found
        if any(part.needed for part in faults) and time.monotonic() < self._known_until:
            return faults
        faults = self.faults()
        self._known_until = time.monotonic() + _KNOWN_SECONDS
        return faults

    def act_failed(self, error: BaseException, request: str) -> None:
        """Let all processes know that a request which records has failed; returns at once."""
        culprit = self.find_culprit(error)
        says = (
            f"yêu cầu {request} lúc {datetime.now(VIETNAM):%H:%M:%S} không ghi được "
            f"({type(error).__name__}), và từ đó chưa có việc nào được ghi; xem mã yêu cầu này ở "
            "đầu ra lỗi của dịch vụ"
        )

        def note() -> None:
            with suppress(OSError), self._noting:
                size = size_of(promises := promise_file(self._settings))
                note_failed_act(promises, size)
                if not self.faults().keys() & _STOPPING:
                    seconds = probes.LATE_SECONDS if culprit else _UNEXPLAINED_SECONDS
                    note_failed_act(promises, size, says, seconds)

        if not self._noting.locked():
            threading.Thread(target=note, daemon=True).start()

    def find_culprit(self, error: BaseException) -> tuple[ServicePart, Callable[[], str]] | None:
        """Return the part that caused an error, and the check that finds the reason; else None.

        The check is useful because a request only learns that it got no connection in time.
        """
        chain = list(_chain(error))
        if any(getattr(link, "sqlstate", None) == _DISK_FULL for link in chain):
            return ServicePart.DATABASE_DISK, lambda: probes.database_full(
                self._service, _primary(chain)
            )
        if any(getattr(link, "errno", None) in {*NO_ROOM, errno.EROFS} for link in chain):
            return self._looked_up(ServicePart.DISK, _words(chain))
        for link in chain:
            if isinstance(link, PromisesBroken):
                is_lost = isinstance(link, PromisesLost)
                return ServicePart.HISTORY if is_lost else ServicePart.PROMISES, lambda: _words(
                    chain
                )
            if isinstance(link, KeyUnusable | ClockWrong):
                part = ServicePart.CLOCK if isinstance(link, ClockWrong) else ServicePart.KEYS
                return part, lambda: _words(chain)
            if isinstance(link, DATABASE_AWAY):
                standby_fault = ServicePart.STANDBY, "không kịp xác nhận việc ghi"
                away = ServicePart.DATABASE, _primary(chain)
                return self._looked_up(*standby_fault if is_not_replicated(link) else away)
        return None

    def _runs_log(self) -> bool:
        return ServicePart.LOG in self.checks

    def _looked_up(self, part: ServicePart, says: str) -> tuple[ServicePart, Callable[[], str]]:
        return part, lambda: self.known().get(part, says)

    def _connection(self) -> AbstractContextManager[psycopg.Connection[Any]]:
        return self._ledger.glancing()

    def _in_database(self) -> Faults:
        """Check through the pool; after a database fault, first try a quick direct connection."""
        if not (cause := self._away() if ServicePart.DATABASE in self._found else None):
            try:
                self._ledger.journal.head()
                self._ledger.journal.key_due()  # reads the events, which may be locked
                return super()._in_database()
            except DATABASE_AWAY:
                cause = self._away() or "mọi kết nối của dịch vụ đều đang bận"
        return {ServicePart.DATABASE: cause}

    def _compare(self, connection: psycopg.Connection[Any]) -> None:
        self._promises.compare(connection, again=True)

    def _read_check(self) -> CheckedReads:
        return self._ledger.checked

    def _credentials(self, _: psycopg.Connection[Any]) -> dict[ServicePart, str | None]:
        return {}  # the pool has logged in as the service, and `_keys` compares the key

    def _standby(self, connection: psycopg.Connection[Any]) -> str | None:
        """Return why commits wait for a standby. Asking costs a commit, so callers share it."""
        if (now := time.monotonic()) >= self._standby_due:
            self._standby_due = now + _STANDBY_SECONDS
            self._standby_found = missing_standby(connection)
        return self._standby_found

    def _away(self) -> str | None:
        """Return why the database refuses connections, and the remedy if we store the password."""
        cause, settings = probes.why_away(self._service), self._settings
        if cause and settings.database_url and not settings.app_url and "mật khẩu" in cause:
            return f"{cause}; chạy «thidua migrate --new-password» để đặt mật khẩu mới"
        return cause

    def _keys(self) -> str | None:
        """Return why a restart would not find the signing key, which is in memory now."""
        if self._is_away:
            return self._found.get(ServicePart.KEYS)
        keys = self._keyring
        try:
            signs = self._ledger.journal.hold_key()
            with suppress(OSError):
                keys.settle(signs)
            local_keys = [keys.app(), *keys.waiting()]
        except DATABASE_AWAY:
            return self._found.get(ServicePart.KEYS)
        except KeyUnusable as unusable:
            return f"{unusable}; hãy sửa trước khi khởi động lại dịch vụ"
        if any(key.k == signs for key in local_keys):
            return super()._keys()
        return _STRANGER.format(keys.file(APP), local_keys[0].k, signs)


class Hanging(CannotRun):
    """A directory does not answer."""


def in_time[T](directory: Path, call: Callable[[], T], key: Hashable | None = None) -> T:
    """Return the result of a call that uses `directory`. Raises Hanging if it takes too long.

    For `key`, see `within`.
    """
    try:
        return within(HANGING_SECONDS, key or call, call)
    except TimeoutError:
        raise Hanging(
            f"thư mục {directory} bị treo, {_SILENT}: hãy xem đĩa, hoặc máy chủ tệp và mạng đến nó"
        ) from None


def shared_faults(service: Settings, server: str) -> Faults:
    """Return the faults of the directory and database server that hosted ledgers share.

    Raises Hanging if the directory does not respond.
    """
    return _on_disk(service) | _ask_database(server, partial(_of_server, server), key=server)


def _of_server(server: str) -> Faults:
    with probes.connect_briefly(server) as connection:
        if cause := probes.why_read_only(connection, server):
            return {ServicePart.DATABASE: cause}
        return {ServicePart.STANDBY: cause} if (cause := missing_standby(connection)) else {}


def _ask_database(service: str, ask: Callable[[], Faults], key: Hashable | None = None) -> Faults:
    """Return what is found in a database, or why it gives no answer."""
    try:
        return within(max(HANGING_SECONDS, probes.login_seconds(service)), key or ask, ask)
    except TimeoutError:
        location = probes.location(service)
        says = f"máy chủ PostgreSQL {_SILENT} ({location}): treo, quá tải hoặc bảng bị khóa"
    except psycopg.OperationalError as error:
        says = lost_database(error) or probes.why_refused(service, error)
    except Exception as error:  # noqa: BLE001 — damage of any kind is what is looked for
        says = f"không kiểm tra được: {trouble_of(error)}"
    return {ServicePart.DATABASE: says}


def _on_disk(settings: Settings) -> Faults:
    """Test that the data directories are writable and have room. Raises Hanging if one hangs."""
    room = EMBEDDED_ROOM_BYTES if settings.database_url is None else probes.ROOM_BYTES
    rooms = {settings.log_home: probes.ROOM_BYTES} | {settings.data: room}
    for directory, least in ({settings.ledgers: room} if settings.ledgers else rooms).items():
        if cause := in_time(
            directory, partial(probes.why_unwritable, directory, least), key=directory
        ):
            return {ServicePart.DISK: cause}
    return {}


def _rehearse_write(connection: psycopg.Connection[Any], service: str) -> Faults:
    """Try a command's first write and roll it back; return the faults.

    This blocks other writers, so it runs only after a command has failed.
    """
    try:
        connection.execute(f"begin; {_SPILLS}; set local lock_timeout = '2s'; {_FIRST_STEP}")
    except psycopg.errors.DiskFull as error:
        return {ServicePart.DATABASE_DISK: probes.database_full(service, _primary([error]))}
    except psycopg.errors.LockNotAvailable:
        return {ServicePart.ACTS: "một phiên khác của PostgreSQL đang giữ sổ; xem pg_stat_activity"}
    except psycopg.DatabaseError as error:
        return {ServicePart.ACTS: f"PostgreSQL không cho ghi: {_primary([error])}"}
    finally:
        connection.execute("rollback")
    return {}


_STRANGER = (
    "{} là khóa {}, mà khóa đang ký sổ là {}: khóa đó chỉ còn trong bộ nhớ của dịch vụ. Hãy chép "
    "đúng khóa vào chỗ đó trước khi khởi động lại dịch vụ; đã mất hẳn thì đừng dừng dịch vụ, xem "
    "docs/operator/incidents.md, mục «Khóa»"
)


def _run_check(check: Check) -> str | None:
    """Return the fault that a check finds; hanging or raising counts as a fault too."""
    try:
        return within(HANGING_SECONDS, check, check)
    except TimeoutError:
        return _HANGS
    except Exception as error:  # noqa: BLE001 — one check that fails must not end the others
        return f"không kiểm tra được: {trouble_of(error)}"


_FOLLOWING = {
    ServicePart.DISK: (
        ServicePart.PROMISES, ServicePart.LOG, ServicePart.CHECKPOINT, ServicePart.REPORTS,
    ),
    ServicePart.DATABASE: (ServicePart.REPORTS,),
    ServicePart.DATABASE_DISK: (ServicePart.REPORTS,),
    ServicePart.CLOCK: (ServicePart.CHECKPOINT,),
}  # fmt: skip
"""The parts that fail only because another one does."""
_STOPPING = {
    *_NEEDED, ServicePart.STANDBY, ServicePart.HISTORY, ServicePart.KEYS, ServicePart.ACTS,
    ServicePart.CLOCK,
}  # fmt: skip
"""The parts that explain a failed act."""
_FIRST_STEP = "select from ledger.advance(0)"
_DISK_FULL = "53100"
_SPILLS = (
    "set local work_mem = '64kB';"
    " select count(*) from (select n from generate_series(1, 60000) n order by n desc offset 0) s"
)
"""Writes about one megabyte of temporary files next to the data."""


def _chain(error: BaseException | None) -> Iterator[BaseException]:
    """Return an error and its causes."""
    seen_ids: set[int] = set()
    while error is not None and id(error) not in seen_ids:
        seen_ids.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def _words(chain: list[BaseException]) -> str:
    return " ".join(str(chain[0]).split())


def _primary(chain: list[BaseException]) -> str:
    """Return PostgreSQL's main message without the details, which may quote recorded data."""
    for error in chain:
        if isinstance(error, psycopg.Error) and error.diag.message_primary:
            return error.diag.message_primary
    return "không có kết nối nào trống kịp thời: cơ sở dữ liệu đang bận hoặc vừa khởi động lại"

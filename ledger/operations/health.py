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

The "promises" are a file outside the database that lists the events confirmed to users.
"""

import errno
import os
import threading
import time
from collections.abc import Callable, Hashable, Iterator
from contextlib import AbstractContextManager, suppress
from datetime import datetime
from enum import Enum
from functools import partial
from pathlib import Path
from shutil import disk_usage
from typing import Any

import psycopg

from ledger.journal.checking.checked_reads import CheckedReads
from ledger.journal.checking.verdict import WHAT_TO_DO, VerdictFile
from ledger.journal.clock import ClockWatch, ClockWrong
from ledger.journal.server.replication import is_not_replicated
from ledger.journal.server.standbys import missing_standby
from ledger.kernel.system_errors import DISK_FULL_ERRNOS, path_exists
from ledger.kernel.time_limit import call_with_timeout
from ledger.kernel.values import VIETNAM
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.alarm import CannotRun
from ledger.log.history_check import expect_history
from ledger.operations import probes
from ledger.operations.bootstrap import keyring, log_view, promise_file
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.failed_acts import (
    failed_act,
    forget_failed_act,
    note_failed_act,
    promises_size,
)
from ledger.operations.troubles import error_for_operator, lost_database_advice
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
CHECK_TIMEOUT_SECONDS = 10
"""How long one check may take."""
_SILENT = f"không trả lời sau {CHECK_TIMEOUT_SECONDS} giây"
_HANGS = f"bị treo, {_SILENT}"
_UNEXPLAINED_SECONDS = 300
"""How long a command's failure is reported if no part of the service explains it."""
_STANDBY_SECONDS = _CACHE_SECONDS = 2
_LONG_AGO = -float("inf")
"""The log's start time if this process did not start it: a late checkpoint then has no excuse."""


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
    def is_essential(self) -> bool:
        """Say whether requests fail without it; reading still works without the others.

        A part that fails on all hosts at once and leaves reading intact is not essential: a proxy
        would drop every host.
        """
        return self in _ESSENTIAL_PARTS


_ESSENTIAL_PARTS = frozenset(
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
        self._settings, self._service, self._common_faults = settings, service or "", common_faults
        self._last_faults: Faults = {}
        self.unchecked: dict[str, str] = {}
        """The checks of reads that are impossible on this host, as `faults` last found them."""
        self._clock = ClockWatch()
        self._log_started_at = _LONG_AGO
        self._is_database_down = False
        self.checks: dict[ServicePart, Check] = {
            ServicePart.PROMISES: lambda: probes.why_promises_unwritable(promise_file(settings)),
            ServicePart.KEYS: self._key_fault,
            ServicePart.VERIFICATION: self._verdict_warning,
            ServicePart.LOG: lambda: probes.log_trouble(log_view(settings), since=0),
        }
        """The checks that come after those of disk and database."""
        self.before_database_checks: Callable[[psycopg.Connection[Any]], str | None] = lambda _: (
            None
        )
        """A hook that runs before the database checks; it may return a fault to skip them."""

    def faults(self) -> Faults:
        """Return the cause of each failing part, omitting failures caused by another part."""
        faults = self._run_checks()
        if _HANGS in faults.values():  # disk or database may have stopped since they were asked
            faults = self._run_checks()
        following = {
            consequence for part in faults for consequence in _DEPENDENT_PARTS.get(part, ())
        }
        self._last_faults = {part: cause for part, cause in faults.items() if part not in following}
        return self._last_faults

    def _run_checks(self) -> Faults:
        faults = dict(self._common_faults or {})
        try:
            faults = _disk_faults(self._settings) | faults
            if self._service and ServicePart.DATABASE not in faults:
                faults |= _ask_database(self._service, self._database_faults)
            self._is_database_down = ServicePart.DATABASE in faults
            if self._is_database_down:
                _disk_faults(self._settings)  # raises if the real cause is a hung disk
        except DirectoryTimeout as hanging:
            return {ServicePart.DISK: str(hanging)}
        for part, check in self.checks.items():
            cause = _run_check(check)
            waits_for_database = self._is_database_down and cause == _HANGS
            if cause and not waits_for_database:
                faults[part] = cause
                if cause == _HANGS:
                    break
        return faults

    def _connection(self) -> AbstractContextManager[psycopg.Connection[Any]]:
        return probes.connect_briefly(self._service)

    def _database_faults(self) -> Faults:
        view = log_view(self._settings)
        promises = promise_file(self._settings)
        with self._connection() as connection:
            cause = self.before_database_checks(connection)
            cause = cause or probes.why_read_only(connection, self._service)
            if cause:
                return {ServicePart.DATABASE: cause}
            faults = {
                ServicePart.HISTORY: self._why_history_lost(connection),
                ServicePart.CHECKPOINT: probes.why_unproven(view, self._log_started_at, connection),
                ServicePart.STANDBY: self._standby_fault(connection),
                ServicePart.CLOCK: probes.why_clock_wrong(connection, self._clock),
            }
            if not faults[ServicePart.HISTORY]:
                faults |= self._credential_faults(connection)
                self.unchecked = self._read_check().outside.impossible_checks(connection)
            failure = failed_act(promises)  # None if the last command succeeded
            if failure is not None and not faults[ServicePart.STANDBY]:
                faults |= self._explain_failed_act(connection, promises, failure)
        return {part: cause for part, cause in faults.items() if cause}

    def _explain_failed_act(
        self, connection: psycopg.Connection[Any], promises: Path, failure: str
    ) -> Faults:
        """Return why writes still fail, or else the message that the failed command left."""
        if write_faults := _rehearse_write(connection, self._service):
            return write_faults
        if not failure:  # writing works again, and the message has expired
            forget_failed_act(promises)
        return {ServicePart.ACTS: failure}

    def _read_check(self) -> CheckedReads:
        return configured_read_check(self._settings)

    def _verdict_warning(self) -> str | None:
        warning = VerdictFile(self._settings.log_home).read().warning
        return warning and f"{warning}; {WHAT_TO_DO}"

    def _credential_faults(
        self, connection: psycopg.Connection[Any]
    ) -> dict[ServicePart, str | None]:
        """Try the key and the login that the service would use; `connection` may be the owner's."""
        settings = self._settings
        faults = {ServicePart.KEYS: probes.why_key_refused(connection, keyring(settings))}
        if settings.app_url and settings.app_url != self._service:
            faults[ServicePart.DATABASE] = probes.why_unreachable(settings.app_url)
        elif settings.database_url and not settings.app_url:
            faults[ServicePart.DATABASE] = probes.why_locked_out(self._service, settings.data)
        return faults

    def _why_history_lost(self, connection: psycopg.Connection[Any]) -> str | None:
        try:
            self._expect_history(connection)
        except PromisesLost as lost:
            return str(lost)
        except OSError:
            pass  # the check of the promises file reports this
        return None

    def _expect_history(self, connection: psycopg.Connection[Any]) -> None:
        expect_history(connection, log_view(self._settings), at_home=False)

    def _standby_fault(self, connection: psycopg.Connection[Any]) -> str | None:
        return missing_standby(connection) if self._common_faults is None else None

    def _key_fault(self) -> str | None:
        """Return why a signing key that this machine needs cannot be read, or None."""
        settings, keys = self._settings, keyring(self._settings)
        is_hosted = self._common_faults is not None
        has_log = is_hosted or log_view(settings).policy_text() is not None
        # With the service's login but not the owner's, this machine needs no application key.
        only_logs = settings.app_url and not settings.database_url
        try:
            if is_hosted or (has_log and not only_logs and path_exists(promise_file(settings))):
                keys.app()
            if has_log and settings.signer is None and self._runs_log():
                keys.log()
        except KeyUnusable as unusable:
            return str(unusable)
        return None

    def _runs_log(self) -> bool:
        """Return whether the log is sure to run on this machine."""
        return self._common_faults is not None or self._settings.database_url is None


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
        if since is None:
            self._log_started_at = time.monotonic()
        self._standby_due = self._cached_until = 0.0
        self._last_standby_fault: str | None = None
        self._note_lock = threading.Lock()
        self.checks |= {
            ServicePart.PROMISES: lambda: probes.why_promises_broken(promises),
            ServicePart.LOG: partial(
                probes.log_trouble, ledger.log, time.time() if since is None else since
            ),
            ServicePart.REPORTS: partial(probes.reports_trouble, settings.data),
        }

    def log_starts_now(self) -> None:
        """Count the wait for a checkpoint from now, unless `since` said that the log ran before."""
        if self._log_started_at > _LONG_AGO:
            self._log_started_at = time.monotonic()

    def watch_reports(self, trouble: Callable[[], str | None]) -> None:
        """Check this process's reports with `trouble`; other processes get the result by file."""

        def check() -> str | None:
            probes.note_reports_trouble(self._settings.data, says := trouble())
            return says

        self.checks[ServicePart.REPORTS] = check

    def recent_faults(self) -> Faults:
        """Return the current faults; from memory if an essential part failed a moment ago."""
        faults = self._last_faults
        if any(part.is_essential for part in faults) and time.monotonic() < self._cached_until:
            return faults
        faults = self.faults()
        self._cached_until = time.monotonic() + _CACHE_SECONDS
        return faults

    def expect_room(self) -> None:
        """Raise OSError if a write could stop the embedded PostgreSQL, and so all reading."""
        data, is_embedded = self._settings.data, self._settings.database_url is None
        if is_embedded and disk_usage(data).free < EMBEDDED_ROOM_BYTES:
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC), str(data))

    def act_failed(self, error: BaseException, request: str) -> None:
        """Let all processes know that a request which records has failed; returns at once."""
        culprit = self.find_culprit(error)
        says = (
            f"yêu cầu {request} lúc {datetime.now(VIETNAM):%H:%M:%S} không ghi được "
            f"({type(error).__name__}), và từ đó chưa có việc nào được ghi; xem mã yêu cầu này ở "
            "đầu ra lỗi của dịch vụ"
        )

        def note() -> None:
            with suppress(OSError), self._note_lock:
                promises = promise_file(self._settings)
                size = promises_size(promises)  # the note holds until a success changes the size
                note_failed_act(promises, size)  # makes `faults` rehearse a write
                is_explained = self.faults().keys() & _PARTS_THAT_STOP_ACTS
                if not is_explained:
                    seconds = probes.LATE_SECONDS if culprit else _UNEXPLAINED_SECONDS
                    note_failed_act(promises, size, says, seconds)

        if not self._note_lock.locked():
            threading.Thread(target=note, daemon=True).start()

    def find_culprit(self, error: BaseException) -> tuple[ServicePart, Callable[[], str]] | None:
        """Return the part that caused an error, and the check that finds the reason; else None.

        The check is useful because a request only learns that it got no connection in time.
        """
        chain = list(_cause_chain(error))
        if any(getattr(link, "sqlstate", None) == _DISK_FULL for link in chain):
            explain = partial(probes.database_full, self._service, _postgres_message(chain))
            return ServicePart.DATABASE_DISK, explain
        if any(getattr(link, "errno", None) in {*DISK_FULL_ERRNOS, errno.EROFS} for link in chain):
            return self._with_cause_lookup(ServicePart.DISK, _one_line_message(chain))
        for link in chain:
            if isinstance(link, PromisesBroken):
                is_lost = isinstance(link, PromisesLost)
                part = ServicePart.HISTORY if is_lost else ServicePart.PROMISES
                return part, lambda: _one_line_message(chain)
            if isinstance(link, KeyUnusable | ClockWrong):
                part = ServicePart.CLOCK if isinstance(link, ClockWrong) else ServicePart.KEYS
                return part, lambda: _one_line_message(chain)
            if isinstance(link, DATABASE_AWAY):
                part, says = ServicePart.DATABASE, _postgres_message(chain)
                if is_not_replicated(link):
                    part, says = ServicePart.STANDBY, "không kịp xác nhận việc ghi"
                return self._with_cause_lookup(part, says)
        return None

    def _runs_log(self) -> bool:
        return ServicePart.LOG in self.checks

    def _with_cause_lookup(
        self, part: ServicePart, says: str
    ) -> tuple[ServicePart, Callable[[], str]]:
        return part, lambda: self.recent_faults().get(part, says)

    def _connection(self) -> AbstractContextManager[psycopg.Connection[Any]]:
        return self._ledger.glancing()

    def _database_faults(self) -> Faults:
        """Check through the pool; after a database fault, first try a quick direct connection."""
        cause = self._why_database_down() if ServicePart.DATABASE in self._last_faults else None
        if not cause:
            try:
                self._ledger.journal.head()
                self._ledger.journal.key_due()  # reads the events, which may be locked
                return super()._database_faults()
            except DATABASE_AWAY:
                cause = self._why_database_down() or "mọi kết nối của dịch vụ đều đang bận"
        return {ServicePart.DATABASE: cause}

    def _expect_history(self, connection: psycopg.Connection[Any]) -> None:
        self._promises.compare(connection, again=True)

    def _read_check(self) -> CheckedReads:
        return self._ledger.checked

    def _credential_faults(self, _: psycopg.Connection[Any]) -> dict[ServicePart, str | None]:
        return {}  # the pool has logged in as the service, and `_key_fault` compares the key

    def _standby_fault(self, connection: psycopg.Connection[Any]) -> str | None:
        """Return why commits wait for a standby. Asking costs a commit, so callers share it."""
        if (now := time.monotonic()) >= self._standby_due:
            self._standby_due = now + _STANDBY_SECONDS
            self._last_standby_fault = missing_standby(connection)
        return self._last_standby_fault

    def _why_database_down(self) -> str | None:
        """Return why the database refuses connections, and the remedy if we store the password."""
        cause = probes.why_unreachable(self._service)
        stores_password = self._settings.database_url and not self._settings.app_url
        if cause and stores_password and "mật khẩu" in cause:  # "password"
            return f"{cause}; chạy «thidua migrate --new-password» để đặt mật khẩu mới"
        return cause

    def _key_fault(self) -> str | None:
        """Return why a restart would not find the signing key, which is in memory now."""
        if self._is_database_down:
            return self._last_faults.get(ServicePart.KEYS)
        keys = self._keyring
        try:
            signing_key_id = self._ledger.journal.hold_key()
            with suppress(OSError):
                keys.promote_if_signing(signing_key_id)
            local_keys = [keys.app(), *keys.prepared_keys()]
        except DATABASE_AWAY:
            return self._last_faults.get(ServicePart.KEYS)
        except KeyUnusable as unusable:
            return f"{unusable}; hãy sửa trước khi khởi động lại dịch vụ"
        local_key_ids = [key.k for key in local_keys]
        if signing_key_id in local_key_ids:
            return super()._key_fault()
        app_file_key_id = local_key_ids[0]
        return _WRONG_KEY_FILE.format(keys.file(APP), app_file_key_id, signing_key_id)


class DirectoryTimeout(CannotRun):
    """A directory does not answer."""


def with_directory_timeout[T](
    directory: Path, call: Callable[[], T], key: Hashable | None = None
) -> T:
    """Return the result of a call that uses `directory`. Raises DirectoryTimeout if it hangs.

    Callers with the same `key` share a call that is in progress.
    """
    try:
        return call_with_timeout(CHECK_TIMEOUT_SECONDS, key or call, call)
    except TimeoutError:
        raise DirectoryTimeout(
            f"thư mục {directory} bị treo, {_SILENT}: hãy xem đĩa, hoặc máy chủ tệp và mạng đến nó"
        ) from None


def shared_faults(service: Settings, server: str) -> Faults:
    """Return the faults of the directory and database server that hosted ledgers share.

    Raises DirectoryTimeout if the directory does not respond.
    """
    return _disk_faults(service) | _ask_database(
        server, partial(_server_faults, server), key=server
    )


def _server_faults(server: str) -> Faults:
    with probes.connect_briefly(server) as connection:
        if cause := probes.why_read_only(connection, server):
            return {ServicePart.DATABASE: cause}
        return {ServicePart.STANDBY: cause} if (cause := missing_standby(connection)) else {}


def _ask_database(service: str, ask: Callable[[], Faults], key: Hashable | None = None) -> Faults:
    """Return what is found in a database, or why it gives no answer."""
    try:
        return call_with_timeout(
            max(CHECK_TIMEOUT_SECONDS, probes.login_seconds(service)), key or ask, ask
        )
    except TimeoutError:
        location = probes.location(service)
        says = f"máy chủ PostgreSQL {_SILENT} ({location}): treo, quá tải hoặc bảng bị khóa"
    except psycopg.OperationalError as error:
        says = lost_database_advice(error) or probes.why_refused(service, error)
    except Exception as error:  # noqa: BLE001 — damage of any kind is what is looked for
        says = f"không kiểm tra được: {error_for_operator(error)}"
    return {ServicePart.DATABASE: says}


def _disk_faults(settings: Settings) -> Faults:
    """Test that the data directories are writable and have room. May raise DirectoryTimeout."""
    room = EMBEDDED_ROOM_BYTES if settings.database_url is None else probes.ROOM_BYTES
    if settings.ledgers:
        bytes_needed = {settings.ledgers: room}
    else:
        bytes_needed = {settings.log_home: probes.ROOM_BYTES, settings.data: room}
    for directory, least in bytes_needed.items():
        probe = partial(probes.why_unwritable, directory, least)
        if cause := with_directory_timeout(directory, probe, key=directory):
            return {ServicePart.DISK: cause}
    return {}


def _rehearse_write(connection: psycopg.Connection[Any], service: str) -> Faults:
    """Try a command's first write and roll it back; return the faults.

    This blocks other writers, so it runs only after a command has failed.
    """
    try:
        connection.execute(
            f"begin; {_WRITE_TEMP_FILES}; set local lock_timeout = '2s'; {_FIRST_STEP}"
        )
    except psycopg.errors.DiskFull as error:
        return {
            ServicePart.DATABASE_DISK: probes.database_full(service, _postgres_message([error]))
        }
    except psycopg.errors.LockNotAvailable:
        return {ServicePart.ACTS: "một phiên khác của PostgreSQL đang giữ sổ; xem pg_stat_activity"}
    except psycopg.DatabaseError as error:
        return {ServicePart.ACTS: f"PostgreSQL không cho ghi: {_postgres_message([error])}"}
    finally:
        connection.execute("rollback")
    return {}


_WRONG_KEY_FILE = (
    "{} là khóa {}, mà khóa đang ký sổ là {}: khóa đó chỉ còn trong bộ nhớ của dịch vụ. Hãy chép "
    "đúng khóa vào chỗ đó trước khi khởi động lại dịch vụ; đã mất hẳn thì đừng dừng dịch vụ, xem "
    "docs/operator/incidents.md, mục «Khóa»"
)


def _run_check(check: Check) -> str | None:
    """Return the fault that a check finds; hanging or raising counts as a fault too."""
    try:
        return call_with_timeout(CHECK_TIMEOUT_SECONDS, check, check)
    except TimeoutError:
        return _HANGS
    except Exception as error:  # noqa: BLE001 — one check that fails must not end the others
        return f"không kiểm tra được: {error_for_operator(error)}"


_DEPENDENT_PARTS = {
    ServicePart.DISK: (
        ServicePart.PROMISES, ServicePart.LOG, ServicePart.CHECKPOINT, ServicePart.REPORTS,
    ),
    ServicePart.DATABASE: (ServicePart.REPORTS,),
    ServicePart.DATABASE_DISK: (ServicePart.REPORTS,),
    ServicePart.CLOCK: (ServicePart.CHECKPOINT,),
}  # fmt: skip
"""The parts that fail only because another one does."""
_PARTS_THAT_STOP_ACTS = {
    *_ESSENTIAL_PARTS, ServicePart.STANDBY, ServicePart.HISTORY, ServicePart.KEYS, ServicePart.ACTS,
    ServicePart.CLOCK,
}  # fmt: skip
"""The parts that explain a failed act."""
_FIRST_STEP = "select from ledger.advance(0)"
_DISK_FULL = "53100"
_WRITE_TEMP_FILES = (
    "set local work_mem = '64kB';"
    " select count(*) from (select n from generate_series(1, 60000) n order by n desc offset 0) s"
)
"""Writes about one megabyte of temporary files next to the data."""


def is_disk_full(error: BaseException) -> bool:
    """Return whether a full disk, the service's or PostgreSQL's, caused an error."""
    return any(
        getattr(link, "sqlstate", None) == _DISK_FULL
        or getattr(link, "errno", None) in DISK_FULL_ERRNOS
        for link in _cause_chain(error)
    )


def _cause_chain(error: BaseException | None) -> Iterator[BaseException]:
    """Yield an error and its causes."""
    seen_ids: set[int] = set()
    while error is not None and id(error) not in seen_ids:
        seen_ids.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def _one_line_message(chain: list[BaseException]) -> str:
    return " ".join(str(chain[0]).split())


def _postgres_message(chain: list[BaseException]) -> str:
    """Return PostgreSQL's main message without the details, which may quote recorded data."""
    for error in chain:
        if isinstance(error, psycopg.Error) and error.diag.message_primary:
            return error.diag.message_primary
    return "không có kết nối nào trống kịp thời: cơ sở dữ liệu đang bận hoặc vừa khởi động lại"

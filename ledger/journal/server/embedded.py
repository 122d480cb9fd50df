"""The embedded PostgreSQL: one server per data directory, shared by all processes that use it.

    data directory/
        postgres/       the cluster, owned by the account that runs the server; complete or missing
        gate, users     locks: who may start or stop the server, and who is using it
        socket          path of the server's private socket directory, as socket paths must be short
        programs-…/     as root only: a copy of the programs that the server's account can read

The first process starts the server, and the last one to leave stops it. A killed process releases
its locks, so the next one finds the server still running, uses it, and stops it at the end. What a
crash leaves behind (an incomplete cluster, a pid file, a socket directory) is recognised and
cleaned up.

If the server dies while processes use it, one of them starts it again at the same address.
"""

import atexit
import contextlib
import errno
import fcntl
import os
import shlex
import shutil
import stat
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import IO, Self

import psycopg
from psycopg import errors, sql

from ledger.journal.server.connecting import connect
from ledger.journal.server.postmaster import (
    Postmaster,
    await_interrupted_start,
    clear_stale_pid_file,
    forget_libpq_variables,
)
from ledger.journal.server.programs import (
    UPGRADE_ADVICE,
    Programs,
    ServerAccount,
    ServerUnavailable,
    SetupProblem,
    account_for,
    signals_held,
)
from ledger.kernel.durable import sync_directory
from ledger.kernel.system_errors import DISK_FULL_ERRNOS, os_error_reason

__all__ = ["Server", "ServerUnavailable", "embedded"]

DATABASE = "thidua"
OWNER = "thidua"
_PORT = 5432
# Crash recovery replays the write-ahead log; it may take long and must not be interrupted.
_PATIENCE_SECONDS = 600
_BRIEFLY_SECONDS = 10
_POLL_SECONDS = 0.25
"""How often each process checks that the server still runs."""
_TRY_AGAIN_SECONDS = 10
_BUILTIN_LOCALE_SINCE = 17
_LOG_BYTES_MAX = 10_000_000
_SOCKET_PATH_BYTES_MAX = 80

_ALWAYS = {
    "listen_addresses": "",
    "unix_socket_permissions": "0700",
    "port": str(_PORT),
    "timezone": "UTC",
    "log_timezone": "UTC",
    "log_line_prefix": "%m [%p] ",
}
_WITHOUT_FSYNC = {"fsync": "off", "synchronous_commit": "off", "full_page_writes": "off"}
_HBA = """\
# Only who may enter the socket's private directory gets here; nobody gets here from a network.
local   all   all         trust
host    all   all   all   reject
"""


@contextlib.contextmanager
def embedded(
    data_directory: Path,
    *,
    programs: Path | None = None,
    fsync: bool = True,
    settings: Mapping[str, str] | None = None,
) -> Iterator[str]:
    """Yield the owner's connection string of a server that runs while it is used.

    `programs` is the folder of PostgreSQL's programs if they do not come from the wheel. `settings`
    and `fsync` apply if this call starts the server; a running server keeps its own.
    Raises ServerUnavailable, with the reason in Vietnamese, if the server cannot be started.
    """
    server = Server(data_directory, programs=programs, fsync=fsync, settings=settings or {})
    with server:
        yield server.conninfo()


def running_at(data_directory: Path) -> str | None:
    """Return the owner's connection string, or None if the server's process is not running.

    If it is running, this also removes libpq's environment variables from this process.
    """
    if not (running := Postmaster.of(data_directory.absolute() / "postgres")):
        return None
    forget_libpq_variables()
    return _address(running.socket_directory, DATABASE)


def _address(sockets: Path, database: str) -> str:
    return psycopg.conninfo.make_conninfo(
        host=str(sockets), port=_PORT, user=OWNER, dbname=database
    )


class Server:
    """One process's use of a data directory's server; entering it starts the server if needed."""

    def __init__(
        self,
        data_directory: Path,
        *,
        programs: Path | None = None,
        fsync: bool = True,
        settings: Mapping[str, str] | None = None,
    ) -> None:
        """Store the paths and settings; nothing is created before the server is entered."""
        self.directory = Path(os.path.abspath(data_directory))  # noqa: PTH100 - symlinks stay
        self.cluster = self.directory / "postgres"
        self._programs_folder = programs
        self._settings = {**_ALWAYS, **({} if fsync else _WITHOUT_FSYNC), **(settings or {})}
        self._held_gate = -1
        self._users: IO[bytes] | None = None
        self._user_process = 0
        self._socket_directory = Path()
        self._account: ServerAccount | None = None
        self._exited = threading.Event()

    def __enter__(self) -> Self:
        """Start the server, or use the running one; when this returns, it answers."""
        if unsafe := set(str(self.directory)) & set("\"'`$\\\n"):
            message = f"đường dẫn {self.directory} có ký tự không dùng được: {' '.join(unsafe)}"
            raise SetupProblem(message)
        forget_libpq_variables()
        self._prepare_directory()
        with self._gate():
            self._users = self._lock("users")
            self._user_process = os.getpid()
            # In case a signal arrives in `__exit__` just before signals are held back.
            atexit.register(self.__exit__)
            fcntl.flock(self._users, fcntl.LOCK_SH)
            try:
                self._account = account_for(self.cluster)
                self._bring_up()
            except BaseException:
                await_interrupted_start(self.cluster, patience_seconds=_BRIEFLY_SECONDS)
                with signals_held():
                    self._leave()
                raise
        self._exited = threading.Event()
        threading.Thread(
            target=self._watch, args=(self._exited,), name="postgres", daemon=True
        ).start()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop using the server; the last process stops it."""
        if os.getpid() != self._user_process:
            return  # a forked child: only its parent uses the server
        self._exited.set()
        with signals_held(), self._gate():
            self._leave()

    def conninfo(self, database: str = DATABASE) -> str:
        """Return the owner's connection string for one of the server's databases."""
        return _address(self._socket_directory, database)

    def _watch(self, left: threading.Event) -> None:
        """Start the server again whenever it has died, until this process leaves."""
        pause = _POLL_SECONDS
        while not left.wait(pause):
            pause = _POLL_SECONDS
            try:
                if Postmaster.of(self.cluster) is not None:
                    continue
                with self._gate():
                    if not left.is_set() and Postmaster.of(self.cluster) is None:
                        _say(f"PostgreSQL nhúng ({self.cluster}) đã chết, đang khởi động lại")
                        self._bring_up()
                        _say("PostgreSQL nhúng đã chạy lại")
            except (ServerUnavailable, OSError, psycopg.Error) as reason:
                _say(f"{reason}\nSẽ thử lại sau {_TRY_AGAIN_SECONDS} giây")
                pause = _TRY_AGAIN_SECONDS

    # These run while holding the gate: no other process starts or stops the server meanwhile.

    @contextlib.contextmanager
    def _gate(self) -> Iterator[None]:
        with self._lock("gate") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            self._held_gate = gate.fileno()
            yield

    def _lock(self, name: str) -> IO[bytes]:
        return os.fdopen(os.open(self.directory / name, os.O_RDWR | os.O_CREAT, 0o600), "r+b")

    def _leave(self) -> None:
        users, self._users = self._users, None
        if users is None:
            return
        atexit.unregister(self.__exit__)
        with users:
            fcntl.flock(users, fcntl.LOCK_UN)
            try:
                fcntl.flock(users, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return  # another process still uses the server
            if Postmaster.of(self.cluster) is not None:
                self._stop()

    def _bring_up(self) -> None:
        deadline = time.monotonic() + _PATIENCE_SECONDS
        has_started = False
        while True:
            postmaster = Postmaster.of(self.cluster)
            if postmaster is None:
                if has_started:
                    raise ServerUnavailable(
                        self._with_log_tail("PostgreSQL đã dừng ngay sau khi khởi động")
                    )
                self._start()
                has_started = True
            elif postmaster.ready:
                self._socket_directory = postmaster.socket_directory
                if not (self._socket_directory / f".s.PGSQL.{_PORT}").exists():
                    self._stop()  # its socket in /tmp was deleted: it runs, but is unreachable
                elif self._is_answering():
                    return
            if time.monotonic() > deadline:
                raise ServerUnavailable(
                    self._with_log_tail("PostgreSQL không sẵn sàng sau 10 phút")
                )
            time.sleep(0.02)

    def _is_answering(self) -> bool:
        """Return whether the server answers; create the database if it does not exist."""
        try:
            with connect(self.conninfo("postgres"), autocommit=True) as connection:
                query = "SELECT FROM pg_database WHERE datname = %s"
                if connection.execute(query, [DATABASE]).rowcount == 0:
                    creation = "CREATE DATABASE {} TEMPLATE template0 ENCODING 'UTF8'"
                    # The statement of a process that was killed may still run and create it first.
                    with contextlib.suppress(errors.DuplicateDatabase, errors.UniqueViolation):
                        connection.execute(sql.SQL(creation).format(sql.Identifier(DATABASE)))
        except psycopg.OperationalError as error:
            postmaster = Postmaster.of(self.cluster)
            if postmaster is not None and postmaster.ready:
                message = f"PostgreSQL đang chạy nhưng không kết nối được: {error}"
                raise ServerUnavailable(message) from error
            return False  # it is shutting down, and will be started again
        return True

    def _start(self) -> None:
        if self._account is not None:
            self._account.must_reach(self.directory)
        programs = self._programs()
        if not self.cluster.exists():
            self._make_cluster(programs)
        self._check_version(programs)
        if not clear_stale_pid_file(self.cluster, patience_seconds=_PATIENCE_SECONDS):
            return  # a process that was killed had begun to start it, and it runs by now
        self._socket_directory = self._private_socket_directory()
        log = self.cluster / "server.log"
        if log.exists() and log.stat().st_size > _LOG_BYTES_MAX:
            log.replace(self.cluster / "server.log.old")
        settings = self._settings | {"unix_socket_directories": str(self._socket_directory)}
        options = " ".join(f"-c {shlex.quote(f'{k}={v}')}" for k, v in settings.items())
        process = programs.run(
            "pg_ctl", "start", "--pgdata", self.cluster, "--log", log, "--wait",
            "--timeout", str(_PATIENCE_SECONDS), "--options", options,
        )  # fmt: skip
        if process.returncode != 0:
            raise ServerUnavailable(self._with_log_tail("không khởi động được PostgreSQL"))

    def _stop(self) -> None:
        process = self._programs().run(
            "pg_ctl", "stop", "--pgdata", self.cluster, "--mode", "fast", "--wait",
            "--timeout", str(_PATIENCE_SECONDS),
        )  # fmt: skip
        if process.returncode != 0 and Postmaster.of(self.cluster) is not None:
            raise ServerUnavailable(self._with_log_tail("không dừng được PostgreSQL"))
        self._remove_socket_directory()

    # Reading the directory.

    def _programs(self) -> Programs:
        """Return the programs of the version that made the cluster; for a new one, the newest."""
        return Programs.locate(
            self._programs_folder,
            self._account,
            copies=self.directory,
            major=self._cluster_version() if self.cluster.exists() else None,
        )

    def _cluster_version(self) -> int:
        return int((self.cluster / "PG_VERSION").read_text())

    def _check_version(self, programs: Programs) -> None:
        """Refuse programs of another major version; only a given folder can hold such."""
        if (made_by := self._cluster_version()) != programs.major:
            message = (
                f"dữ liệu trong {self.cluster} là của PostgreSQL {made_by}, "
                f"còn chương trình là PostgreSQL {programs.major} ({programs.folder}). "
                f"{UPGRADE_ADVICE.format(made_by)}"
            )
            raise SetupProblem(message)

    def _with_log_tail(self, message: str) -> str:
        """Return the message followed by the last lines of the server's log."""
        try:
            log_lines = (self.cluster / "server.log").read_text(errors="replace").splitlines()[-8:]
        except FileNotFoundError:
            log_lines = []
        return "\n    ".join([f"{message} ({self.cluster})", *log_lines])

    # Creating files in the directory.

    def _prepare_directory(self) -> None:
        """Create the directory; as root, let the server's account pass through it.

        Only the mode of this directory is changed, never that of a parent that existed before.
        """
        is_root = os.geteuid() == 0
        try:
            missing = [p for p in (self.directory, *self.directory.parents) if not p.exists()]
            for directory in reversed(missing):
                directory.mkdir(exist_ok=True)
                directory.chmod(0o711 if is_root else 0o700)
            if not self.directory.is_dir():
                raise NotADirectoryError(errno.ENOTDIR, "không phải là thư mục")
            if is_root and self.directory.stat().st_uid == 0:
                self.directory.chmod(stat.S_IMODE(self.directory.stat().st_mode) | 0o011)
        except OSError as error:
            message = f"không dùng được thư mục dữ liệu {self.directory}: {os_error_reason(error)}"
            kind = ServerUnavailable if error.errno in DISK_FULL_ERRNOS else SetupProblem
            raise kind(message) from error

    def _make_cluster(self, programs: Programs) -> None:
        """Create the cluster in a temporary directory and rename it when it is complete.

        initdb inherits the gate's lock: if this process is killed, initdb continues, and the next
        process waits until it has finished.
        """
        for leftover in self.directory.glob("postgres-new-*"):
            shutil.rmtree(leftover, ignore_errors=True)
        draft = Path(tempfile.mkdtemp(prefix="postgres-new-", dir=self.directory))
        self._chown_to_server(draft)
        locale = (
            ("--locale-provider=builtin", "--builtin-locale=C.UTF-8", "--locale=C")
            if programs.major >= _BUILTIN_LOCALE_SINCE
            else ("--locale=C.UTF-8",)
        )
        process = programs.run(
            "initdb", "--pgdata", draft, "--username", OWNER, "--encoding=UTF8", *locale,
            "--data-checksums", "--auth-local=trust", "--auth-host=reject", "--no-instructions",
            *(() if self._settings.get("fsync") != "off" else ("--no-sync",)),
            holding=[self._held_gate],
        )  # fmt: skip
        if process.returncode != 0:
            message = (
                f"không tạo được cụm dữ liệu PostgreSQL trong {self.directory}: {process.stdout}"
            )
            raise ServerUnavailable(message)
        (draft / "pg_hba.conf").write_text(_HBA)
        draft.rename(self.cluster)
        sync_directory(self.directory)

    def _private_socket_directory(self) -> Path:
        """Return an empty directory that only the server's account and root may enter.

        After a crash the former directory is used again, because other processes still look for the
        server there. It is emptied first: a leftover lock file can name a running process and
        prevent the start.
        """
        if (former := self._known_socket_directory()) is not None:
            return former
        self._remove_socket_directory()
        place = Path(tempfile.gettempdir())
        if len(os.fsencode(place)) > _SOCKET_PATH_BYTES_MAX or (
            self._account is not None and self._account.blocking_directory(place) is not None
        ):
            place = Path("/tmp")  # noqa: S108 - the directory made in it is private
        directory = Path(tempfile.mkdtemp(prefix="thidua-", dir=place))
        self._chown_to_server(directory)
        (self.directory / "socket").write_text(str(directory))
        return directory

    def _known_socket_directory(self) -> Path | None:
        """Return the recorded directory, emptied; None if it is gone or another account's."""
        try:
            directory = Path((self.directory / "socket").read_text())
            status = directory.lstat()
            if not stat.S_ISDIR(status.st_mode) or status.st_uid != self._uid():
                return None
            for leftover in directory.iterdir():
                leftover.unlink()
        except OSError:
            return None
        return directory

    def _remove_socket_directory(self) -> None:
        record = self.directory / "socket"
        with contextlib.suppress(FileNotFoundError):
            directory = Path(record.read_text())
            record.unlink()
            if directory.lstat().st_uid == self._uid():
                shutil.rmtree(directory, ignore_errors=True)

    def _uid(self) -> int:
        return os.geteuid() if self._account is None else self._account.uid

    def _chown_to_server(self, path: Path) -> None:
        """Change the owner of a path that root created to the server's account."""
        if self._account is not None:
            os.chown(path, self._account.uid, self._account.gid)


def _say(line: str) -> None:
    sys.stderr.write(f"{line}\n")

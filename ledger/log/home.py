"""Ensure that all hosts of a ledger use the same directory for its log: its "home" (ADR 49).

The log is the transparency log: a Merkle tree of the events, kept in files outside the database.
Beside it are the promises, which record each event that was confirmed to a user. A host with an
empty or copied directory would start a second log, so it is refused.

The file `log-home` in the home lists random marks, each with the machine that added it. A database
row names the newest mark and the file's inode. Hosts that share the directory see both; an empty
directory lacks the mark, and a copy has another inode. A machine that is new to the directory adds
a mark, so of two cloned disks only one stays the home.

This guards against mistakes. A database rollback is detected from the files, whatever the row says.
The row is not in backups, so a restored ledger adopts the first directory that it starts with.

The directory may be on NFS. Promises are therefore read and written under `flock`, since `O_APPEND`
is not atomic there, and the SQLite file of the integrator (the process that extends the log) does
not use WAL mode. After a host dies, the takeover waits for its NFS lease.
"""

import os
import secrets
import socket
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Any, NamedTuple

from psycopg import Connection
from psycopg.errors import InsufficientPrivilege, ReadOnlySqlTransaction, UndefinedTable
from psycopg.rows import tuple_row

from ledger.kernel import durable
from ledger.log.alarm import Alarm, CannotRun
from ledger.log.integrator import IntegratorBusy, hold_directory, lock_log
from ledger.log.succession import log_directories

_FILE = "log-home"
# A standby has the same oids and a copied database has others, so a copy ignores the stored row.
_THIS_DATABASE = (
    "(select oid from pg_database where datname = current_database())"
    " || '/' || 'desk.log_home'::regclass::oid"
)
_SELECT_HOME = (
    f"select mark, inode, machine, path from desk.log_home where written_in = {_THIS_DATABASE}"  # noqa: S608 — constants
)
_UPSERT_HOME = (
    f"insert into desk.log_home values (true, %s, %s, %s, %s, {_THIS_DATABASE})"  # noqa: S608 — constants
    f" on conflict (single)"
    " do update set mark = excluded.mark, inode = excluded.inode, machine = excluded.machine,"
    " path = excluded.path, written_in = excluded.written_in"
)
# A start must not wait for a standby. A row that a failover loses is written again.
_ONE_AT_A_TIME = (
    "select set_config('synchronous_commit', 'local', true),"
    " pg_advisory_xact_lock(hashtextextended('thidua.log-home', 0))"
)
_SECOND_LOG_MESSAGE = (
    "Mỗi sổ chỉ có một nhật ký, và nhật ký của sổ này ở thư mục {path} (máy {machine}); {here} "
    "{what}. Chưa ghi gì. Các máy phải dùng chung chính thư mục đó, gồm log, promises và log-home: "
    "gắn nó vào máy này rồi đặt THIDUA_SHARED (docs/operator/two-hosts.md). Chỉ khi thư mục đó "
    "đã chuyển hẳn về đây, hoặc đã mất, mới chạy «thidua log move-here»"
)


class SecondLog(CannotRun):
    """The ledger's log is in another directory; says in Vietnamese what to share."""


class _HomeRow(NamedTuple):
    """What the database knows of the home."""

    mark: str
    inode: str
    machine: str
    path: str

    def refusal(self, directory: Path, problem: str) -> SecondLog:
        host = self.machine.rpartition("/")[0]
        return SecondLog(
            _SECOND_LOG_MESSAGE.format(path=self.path, machine=host, here=directory, what=problem)
        )


def expect_home(connection: Connection[Any], directory: Path) -> None:
    """Raise SecondLog if another directory is the home; write nothing."""
    _check_home(connection, directory)


def settle_home(connection: Connection[Any], directory: Path, *, holding: bool = False) -> None:
    """Check that a directory is the home, and record it if it is new, moved or newly shared.

    `holding` says that the caller has the log's locks. Nothing is recorded over a read-only
    connection, or before the ledger is migrated. Raises SecondLog if the home is elsewhere.
    """
    if _is_up_to_date(_check_home(connection, directory), directory):
        return
    with (
        suppress(UndefinedTable, InsufficientPrivilege, ReadOnlySqlTransaction),
        connection.transaction(),
    ):
        connection.execute(_ONE_AT_A_TIME)
        connection.execute("update desk.log_home set mark = mark")  # fails where none may write
        home = _check_home(connection, directory)
        if _is_up_to_date(home, directory):
            return
        if home and not holding and _runs_elsewhere(connection, directory):
            raise home.refusal(directory, "chỉ là bản chép: nhật ký đang chạy ở nơi khác")
        _record_home(connection, directory)


def stay_home(connection: Connection[Any], directory: Path) -> None:
    """Raise Alarm if the running log, having connected, finds that its home is elsewhere."""
    try:
        settle_home(connection, directory, holding=True)
    except SecondLog as second:
        raise Alarm("SECOND_LOG", str(second)) from None


def move_home(connection: Connection[Any], directory: Path) -> None:
    """Make a directory the home; the former one is refused from now on.

    Raises CannotRun if the log is running in another directory.
    """
    with connection.transaction():
        connection.execute(_ONE_AT_A_TIME)
        if _runs_elsewhere(connection, directory):
            raise CannotRun(
                "nhật ký của sổ đang chạy ở một thư mục khác: hãy dừng dịch vụ và «thidua log run» "
                "ở đó trước. Chưa thay đổi gì"
            )
        _record_home(connection, directory)


def _check_home(connection: Connection[Any], directory: Path) -> _HomeRow | None:
    """Return the home's database row, or None. Raises SecondLog if it is another directory."""
    try:
        row = connection.cursor(row_factory=tuple_row).execute(_SELECT_HOME).fetchone()
    except UndefinedTable:  # the log was upgraded before its ledger
        return None
    if row is None:
        return None
    home = _HomeRow(*row)
    if home.mark not in _marks(directory):
        raise home.refusal(directory, "không phải thư mục đó")
    if home.inode != _inode(directory) and not _has_moved(home, directory):
        raise home.refusal(directory, "chỉ là bản chép của nó")
    return home


def _has_moved(home: _HomeRow, directory: Path) -> bool:
    """Say whether the home was moved to `directory` on this machine, rather than copied.

    It was if the recorded path is `directory` itself, or no longer has the home's mark.
    """
    if home.machine != _machine():
        return False
    former = Path(home.path)
    try:
        return former == directory.resolve() or home.mark not in _marks(former)
    except OSError:
        return False


def _is_up_to_date(home: _HomeRow | None, directory: Path) -> bool:
    """Say whether the database describes the home as it is, and this machine was there before."""
    if home is None or home.inode != _inode(directory):
        return False
    is_renamed = home.path != str(directory.resolve()) and _has_moved(home, directory)
    return not is_renamed and _machine() in _marks(directory).values()


def _runs_elsewhere(connection: Connection[Any], directory: Path) -> bool:
    """Return whether the log is running from another directory.

    If so, this directory's file lock is free, yet another session holds the log's database lock.
    """
    with suppress(IntegratorBusy), hold_directory(log_directories(directory / "log")[-1]):
        return not lock_log(connection, until_commit=True)
    return False


def _record_home(connection: Connection[Any], directory: Path) -> None:
    """Add a mark; it is on disk before the database names it. Appending keeps the inode."""
    mark = secrets.token_hex(16)
    durable.make_directory(directory)
    with (directory / _FILE).open("a", encoding="utf-8") as file:
        file.write(f"\n{mark} {_machine()}")  # a torn line before it does no harm
        file.flush()
        os.fsync(file.fileno())
    durable.sync_directory(directory)
    connection.execute(
        _UPSERT_HOME, (mark, _inode(directory), _machine(), str(directory.resolve()))
    )


def _marks(directory: Path) -> dict[str, str]:
    """Return the marks in a directory, each with the machine that added it."""
    try:
        lines = (directory / _FILE).read_text("utf-8", "replace").splitlines()
    except FileNotFoundError, NotADirectoryError:
        return {}
    return {mark: machine for mark, _, machine in (line.partition(" ") for line in lines)}


def _inode(directory: Path) -> str:
    return str((directory / _FILE).stat().st_ino)


def _machine() -> str:
    """Return this machine's name, and a digest of its id: two machines may have one name."""
    identity = b""
    with suppress(OSError):
        identity = Path("/etc/machine-id").read_bytes()
    return f"{socket.gethostname()}/{sha256(b'thidua' + identity).hexdigest()[:12]}"

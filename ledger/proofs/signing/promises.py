"""The journal of promises (sổ hứa): a file outside the database that lists confirmed events.

Until an entry is added to the Merkle log, only this file proves that the event was confirmed to a
user. It reveals if somebody deletes the newest events from the database and resets its head.

Records of 44 bytes are appended and never changed: the position (8 bytes, big-endian), the leaf
(32), and a CRC-32 of both, which detects a record that a power cut left incomplete. Several
processes may append, also on several hosts: every access holds a lock on the file, which makes an
NFS client read its true end and send what it wrote.
"""

import contextlib
import errno
import fcntl
import os
import struct
import zlib
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from threading import Condition, Thread
from typing import Any
from weakref import WeakSet

from ledger.kernel.system_errors import os_error_reason, path_exists
from ledger.proofs.merkle.strict_parsing import MalformedText

GROUP_SECONDS = 0.05
"""How long promises are collected before they are synced to disk together. With the disk's own time
this stays well below 100 ms, the limit within which every promise is on disk.
"""

_RETRY_SECONDS = 2

_RECORD = struct.Struct(">Q32s")
_CHECKSUM = struct.Struct(">I")
RECORD_BYTES = _RECORD.size + _CHECKSUM.size
_READ_RECORDS = 4_096

TORN_BYTES = 1_000 * RECORD_BYTES
"""The most that a power cut can leave unreadable at the end: the promises of one sync."""


class PromisesBroken(OSError):
    """The journal cannot be written; says in Vietnamese what is safe and what to do."""


class PromisesLost(PromisesBroken):
    """The database lacks events that were promised; it must not record any more."""


class Promises:
    """The writer of the journal; the file is opened when it is first needed."""

    def __init__(
        self,
        file: Path,
        say: Callable[[str], None] = lambda _: None,
        *,
        compare: Callable[[Any], None] = lambda _: None,
    ) -> None:
        """Take the file, and `say`, which warns of a removed torn record or a failed last write.

        `compare` gets a connection, and raises PromisesLost if its database has another history.
        """
        self._file, self._warn, self._compare = file, say, compare
        self._compared: WeakSet[object] = WeakSet()
        self._last_position = 0
        self._seen_size = 0
        """The file's size when the highest promised position (`_last_position`) was last read."""
        self._handle: int | None = None
        self._changed = Condition()
        self._unwritten: dict[int, bytes] = {}
        self._unsynced: dict[int, bytes] = {}  # written, but not synced yet
        self._trouble: OSError | None = None
        self._closing = False
        self._sync_thread: Thread | None = None

    def ensure_writable(self) -> None:
        """Open the file, and write promises that could not be written before.

        This also reads what other processes have promised since. Raises PromisesBroken if that
        fails; then nothing more may be recorded.
        """
        with self._changed, self._as_broken():
            if self._handle is None:
                self._open()
            self._write()
            if self._trouble and self._handle is not None:
                os.fdatasync(self._handle)
                self._trouble = None
            self._read_others()

    def compare(self, connection: object, *, again: bool = False) -> None:
        """Compare a database with what was promised and signed, once for each connection.

        A new connection may lead to another server. `again` compares in any case. Raises
        PromisesLost on a mismatch; then every connection is compared again before it writes.
        """
        if again or connection not in self._compared:
            try:
                self._compare(connection)
            except PromisesLost:
                self._compared = WeakSet()
                raise
            except OSError as error:
                raise PromisesBroken(
                    PROMISES_BROKEN_MESSAGE.format(self._file, os_error_reason(error))
                ) from error
            self._compared.add(connection)

    def expect_after(self, position: int) -> None:
        """Check that the next event's position was not promised before.

        Raises PromisesLost if it was: another database server has taken over and lacks the last
        events. Recording others in their place would create a second history, at which the log
        would stop for good.
        """
        if position <= self._last_position:
            raise PromisesLost(PROMISES_LOST_MESSAGE.format(position - 1, self._last_position))

    def has_promised(self, position: int) -> bool:
        """Return whether any process has promised this position or a later one."""
        return position <= self._last_position or position <= last_promised(self._file)

    def promise(self, leaves: Iterable[tuple[int, bytes]]) -> None:
        """Write promises, as (position, Merkle leaf hash), without waiting for the disk sync.

        Never raises, because the events are recorded. If writing fails, `ensure_writable` and
        `wait` try again and report it.
        """
        with self._changed:
            new_promises = dict(leaves)
            self._last_position = max([self._last_position, *new_promises])
            self._unwritten.update(new_promises)
            with contextlib.suppress(OSError):
                self._write()
            self._changed.notify_all()

    def wait(self, position: int, seconds: float | None = None) -> bool:
        """Wait until the promise for a position is on disk; False if that takes too long.

        Raises PromisesBroken if it cannot be written.
        """
        with self._changed, self._as_broken():
            return self._changed.wait_for(lambda: self._is_synced(position), seconds)

    def close(self) -> None:
        """Sync everything and close the file; report what cannot be written."""
        with self._changed:
            try:
                self._write()
            except OSError as error:
                self._warn(PROMISES_BROKEN_MESSAGE.format(self._file, os_error_reason(error)))
            self._closing = True
            self._changed.notify_all()
        if self._sync_thread:
            self._sync_thread.join()
        with self._changed:
            if self._handle is not None:
                os.close(self._handle)
            self._handle, self._sync_thread, self._closing = None, None, False

    def _is_synced(self, position: int) -> bool:
        if self._trouble:
            raise self._trouble
        self._write()
        return position not in self._unsynced

    @contextlib.contextmanager
    def _as_broken(self) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            raise PromisesBroken(
                PROMISES_BROKEN_MESSAGE.format(self._file, os_error_reason(error))
            ) from error

    def _open(self) -> None:
        self._file.parent.mkdir(parents=True, exist_ok=True)
        self._handle = os.open(self._file, os.O_RDWR | os.O_APPEND | os.O_CREAT, 0o600)
        with _file_lock(self._handle):
            if cut_bytes := _cut_torn(self._handle):
                self._warn(f"{self._file}: đã cắt {cut_bytes} byte của bản ghi dở dang ở cuối")
        self._sync_thread = Thread(target=self._sync_in_groups, name="promises", daemon=True)
        self._sync_thread.start()

    def _read_others(self) -> None:
        """Raise `_last_position` to the newest promise in the file."""
        if self._handle is None:
            return
        with _file_lock(self._handle, fcntl.LOCK_SH):
            size = os.fstat(self._handle).st_size
            if size != self._seen_size:
                many = abs(size - self._seen_size) // RECORD_BYTES + 1
                newest = _newest(self._handle, min(many, _READ_RECORDS))
                self._last_position = max(
                    [self._last_position, *(position for position, _ in newest)]
                )
                self._seen_size = size

    def _write(self) -> None:
        """Append all promises that are not written yet, or none of them."""
        if not self._unwritten or self._handle is None:
            return
        data = b"".join(_record(position, leaf) for position, leaf in self._unwritten.items())
        with _file_lock(self._handle):
            size = os.fstat(self._handle).st_size
            bytes_written = 0
            try:
                bytes_written = os.write(self._handle, data)
            finally:
                if bytes_written < len(data):
                    os.ftruncate(self._handle, size)
            if bytes_written < len(data):
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        if self._seen_size == size:
            self._seen_size += bytes_written
        self._unsynced.update(self._unwritten)
        self._unwritten.clear()
        self._changed.notify_all()

    def _sync_in_groups(self) -> None:
        """Sync what was written, in groups, until closed."""
        while True:
            with self._changed:
                while not (self._closing or self._unsynced):
                    self._changed.wait(_RETRY_SECONDS if self._unwritten else None)
                    with contextlib.suppress(OSError):  # others learn of an event by its promise
                        self._write()
                if not self._unsynced or self._handle is None:
                    return
                self._changed.wait_for(lambda: self._closing, GROUP_SECONDS)
                group, handle, trouble = dict(self._unsynced), self._handle, None
            try:
                os.fdatasync(handle)
            except OSError as error:  # the disk's content is unknown now, so all is written again
                trouble = error
            with self._changed:
                for position in group:
                    del self._unsynced[position]
                if trouble:
                    self._trouble, self._unwritten = trouble, {**group, **self._unwritten}
                self._changed.notify_all()


PROMISES_BROKEN_MESSAGE = (
    "sổ hứa {} không ghi được ({}). Mọi điều đã ghi vẫn an toàn trong cơ sở dữ liệu; việc ghi tiếp "
    "dừng lại cho đến khi ghi được tệp này: hãy giải phóng chỗ trên đĩa hoặc sửa quyền của tệp"
)


PROMISES_LOST_MESSAGE = (
    "cơ sở dữ liệu đang dùng chỉ có {} sự kiện, mà sự kiện số {} đã được báo là đã ghi: máy chủ dự "
    "phòng vừa thay thế còn thiếu, hoặc sổ đã bị đưa lùi. Chưa ghi gì thêm vào đó. Hãy đưa dịch vụ "
    "về cơ sở dữ liệu có đủ sự kiện; không thể thì dừng dịch vụ ở mọi máy, chạy «thidua log "
    "succeed» ở một máy, rồi chạy lại dịch vụ (dịch vụ có nhiều sổ thì không phải dừng)"
)


class PromiseReader:
    """Reads the journal for the process that adds entries to the log, each record only once."""

    def __init__(self, file: Path) -> None:
        """Take the file; a missing one is empty."""
        self._file = file
        self.offset = 0
        self._waiting: dict[int, bytes] = {}

    def promises_after(self, after: int) -> Iterator[tuple[int, bytes]]:
        """Return the promises after a position, in order; `after` must never decrease.

        If a position was promised twice, the first promise counts; the second shows that the
        first was broken. Raises MalformedText if a record is invalid, except in a torn end of
        the file.
        """
        for position, leaf in self.unread_promises():
            self._waiting.setdefault(position, leaf)
        for position in [position for position in self._waiting if position <= after]:
            del self._waiting[position]
        return iter(sorted(self._waiting.items()))

    def unread_promises(self) -> Iterator[tuple[int, bytes]]:
        """Yield the promises that were not read yet."""
        if not path_exists(self._file):
            return
        with self._file.open("rb") as journal, _file_lock(journal.fileno(), fcntl.LOCK_SH):
            size = os.fstat(journal.fileno()).st_size
            if size < self.offset:
                raise MalformedText(str(self._file), f"bị cắt: còn {size}/{self.offset} byte")
            journal.seek(self.offset)
            while data := journal.read(_READ_RECORDS * RECORD_BYTES):
                for start in range(0, len(data), RECORD_BYTES):
                    record = _read(data[start : start + RECORD_BYTES])
                    if record is None:
                        if size - self.offset > TORN_BYTES:
                            place = f"{self._file}, byte {self.offset}"
                            raise MalformedText(place, "bản ghi trong sổ hứa đã bị sửa")
                        return  # incomplete: removed when the file is next written
                    self.offset += RECORD_BYTES
                    yield record


def last_promised(file: Path) -> int:
    """Return the last promised position, 0 for none, by reading only the end of the file.

    Several processes append, so the last record may not have the highest position.
    """
    return max((position for position, _ in newest_promises(file, _READ_RECORDS)), default=0)


def newest_promises(file: Path, many: int) -> list[tuple[int, bytes]]:
    """Return the positions and leaves in the last records of a file; a missing one is empty."""
    try:
        with file.open("rb") as journal, _file_lock(journal.fileno(), fcntl.LOCK_SH):
            return _newest(journal.fileno(), many)
    except FileNotFoundError:
        return []


def _newest(handle: int, many: int) -> list[tuple[int, bytes]]:
    record_count = os.fstat(handle).st_size // RECORD_BYTES
    data = os.pread(handle, many * RECORD_BYTES, max(record_count - many, 0) * RECORD_BYTES)
    records = (
        _read(data[start : start + RECORD_BYTES]) for start in range(0, len(data), RECORD_BYTES)
    )
    return [record for record in records if record]


def every_promise(file: Path, end: int) -> Iterator[tuple[int, bytes]]:
    """Yield all promises in the first `end` bytes of the journal, in the order written.

    Raises MalformedText if a record is invalid, except in a torn end of the file.
    """
    reader = PromiseReader(file)
    for record in reader.unread_promises():
        if reader.offset > end:
            return
        yield record


def _record(position: int, leaf: bytes) -> bytes:
    body = _RECORD.pack(position, leaf)
    return body + _CHECKSUM.pack(zlib.crc32(body))


def _read(data: bytes) -> tuple[int, bytes] | None:
    """Return a record's position and leaf; None for a wrong length or checksum, or position 0."""
    body, mark = data[: _RECORD.size], data[_RECORD.size :]
    if len(data) != RECORD_BYTES or _CHECKSUM.unpack(mark)[0] != zlib.crc32(body):
        return None
    position, leaf = _RECORD.unpack(body)
    return (position, leaf) if position else None


def _cut_torn(handle: int) -> int:
    """Remove what a power cut left incomplete at the end; return how many bytes that were.

    Raises OSError if it is more than a power cut can cause, so somebody has edited the file.
    """
    size = os.fstat(handle).st_size
    intact_size = size - size % RECORD_BYTES
    while intact_size and _read(os.pread(handle, RECORD_BYTES, intact_size - RECORD_BYTES)) is None:
        intact_size -= RECORD_BYTES
        if size - intact_size > TORN_BYTES:
            raise OSError(errno.EILSEQ, "các bản ghi cuối đã bị sửa")
    if intact_size != size:
        os.ftruncate(handle, intact_size)
        os.fsync(handle)
    return size - intact_size


@contextlib.contextmanager
def _file_lock(handle: int, lock_mode: int = fcntl.LOCK_EX) -> Iterator[None]:
    fcntl.flock(handle, lock_mode)
    try:
        yield
    finally:
        fcntl.flock(handle, fcntl.LOCK_UN)

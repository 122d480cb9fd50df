"""The witness (nhân chứng): cosigns a checkpoint only if it extends the last one it cosigned.

A checkpoint is a transparency log's signed name (`origin`), size and Merkle root; the protocol is
https://c2sp.org/tlog-witness. For each log the witness stores the last one in its own database.
Checking a new checkpoint and storing it is one transaction, which is on disk before the cosignature
is sent. A checkpoint that the log has signed but that does not extend the last one is stored as
evidence.

A log that the witness was not told of can be introduced with its key (`appointment.py`). The first
cosignature binds the log's name to that key.

A witness without its database could cosign a fork, so a lost one is not created again
automatically.
"""

import sqlite3
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import NamedTuple

from ledger.kernel.durable import make_directory
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.log.web import (
    BAD_REQUEST,
    CONFLICT,
    FORBIDDEN,
    NOT_FOUND,
    OK,
    UNAVAILABLE,
    UNPROCESSABLE,
    WebResponse,
)
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note, is_signed_with, open_note, sign
from ledger.proofs.merkle.proofs import verify_consistency
from ledger.proofs.merkle.strict_parsing import MalformedText, NoteError, ProofError
from ledger.proofs.merkle.tree import EMPTY_ROOT
from ledger.proofs.merkle.witnessing import SIZE_TYPE, AddCheckpoint, checkpoint_path
from ledger.proofs.signing.entry import SUCCESSOR_SEPARATOR
from ledger.proofs.signing.keys import SigningKey
from ledger.proofs.signing.signatures import verify

MAX_EVIDENCE_ROWS = 1000
"""How many refused checkpoints are stored; a single one proves a fork."""

_SCHEMA = """
create table if not exists cosigned (
    path text primary key, origin text not null, size integer not null, root blob not null,
    note blob not null, at integer not null);
create table if not exists evidence (
    id integer primary key, origin text not null, at integer not null, size integer not null,
    root blob not null, request blob not null, unique (origin, size, root));
"""


class WitnessStateLost(CannotRun):
    """The witness's database is missing, so it does not start. In Vietnamese."""


class LastCosigned(NamedTuple):
    """The checkpoint cosigned last for a log."""

    size: int
    root: bytes
    note: bytes


class Witness:
    """A witness: its key, the keys of the logs that it knows, and its database."""

    def __init__(
        self,
        file: Path,
        key: SigningKey,
        logs: Sequence[VerifierKey],
        clock: Callable[[], int],
        say: Callable[[str], None] = lambda _: None,
    ) -> None:
        """Take the database that `begin` created, and a clock in POSIX seconds.

        `say` tells the witness's operator of each introduced log, and of each key that was refused
        because the log is known with another.
        """
        if not path_exists(file):
            raise WitnessStateLost(
                f"không có {file}: nhân chứng {key.name} không biết đã đồng ký đến đâu nên không "
                "chạy. Hãy khôi phục tệp đó từ bản sao lưu; nếu mất hẳn, hãy bỏ khóa này, tạo nhân "
                "chứng mới với khóa mới và báo cơ quan giữ sổ thay dòng witness trong chính sách"
            )
        self.key = key
        self._file = file
        self._logs = tuple(logs)
        self._clock, self._say = clock, say
        self._reported_refusals: set[str] = set()
        self._lock = threading.Lock()

    @staticmethod
    def begin(file: Path) -> None:
        """Create the database of a witness that has cosigned nothing yet."""
        make_directory(file.parent)
        with closing(sqlite3.connect(file)) as connection:
            connection.executescript(_SCHEMA)

    def add(self, body: bytes, introduced: VerifierKey | None = None) -> WebResponse:
        """Return the answer to add-checkpoint: 200 with a cosignature, or why it is refused."""
        try:
            request = AddCheckpoint.parse(body)
            checkpoint = request.checkpoint()
        except MalformedText as error:
            return WebResponse.with_text(BAD_REQUEST, str(error))
        listed_keys = [key for key in self._logs if key.name == checkpoint.origin]
        new_key = None
        if introduced and introduced.name == checkpoint.origin and introduced not in listed_keys:
            new_key = introduced
        log_keys = [new_key] if new_key else listed_keys
        if not log_keys:
            return WebResponse.with_text(
                NOT_FOUND, f"nhân chứng không biết nhật ký {checkpoint.origin}"
            )
        try:
            open_note(request.note, log_keys, verify)
        except NoteError as error:
            return WebResponse.with_text(FORBIDDEN, str(error))
        if request.old > checkpoint.size:
            return WebResponse.with_text(BAD_REQUEST, "old lớn hơn cỡ của điểm kiểm")
        try:
            with self._lock, self._transaction() as connection:
                last = _last(connection, checkpoint_path(checkpoint.origin))
                if new_key and (listed_keys or (last and not _is_signed(last, new_key))):
                    answer = self._refuse(new_key)
                else:
                    answer = self._cosign(connection, request, checkpoint, body, log_keys)
        except sqlite3.Error as error:
            return WebResponse.with_text(
                UNAVAILABLE, f"nhân chứng không lưu được trạng thái: {error}"
            )
        if new_key and last is None and answer.status == OK:
            log_kind = (
                "nhật ký nối tiếp của một sổ đã bị lùi,"
                if SUCCESSOR_SEPARATOR in checkpoint.origin
                else "nhật ký"
            )
            self._say(f"bắt đầu làm chứng cho {log_kind} {new_key.text()}")
        return answer

    def trust_clock(self) -> None:
        """Accept the clock as right after it went back, by lowering the stored cosigning times."""
        with self._lock, self._transaction() as connection:
            connection.execute("update cosigned set at = min(at, ?)", (self._clock(),))

    def last(self, origin: str) -> LastCosigned | None:
        """Return the checkpoint cosigned last for a log."""
        with self._transaction() as connection:
            return _last(connection, checkpoint_path(origin))

    def checkpoint_response(self, path: str) -> WebResponse:
        """Return the answer to a request for the checkpoint cosigned last, by its path."""
        with self._transaction() as connection:
            last = _last(connection, path)
        return (
            WebResponse.with_text(NOT_FOUND, "chưa có")
            if last is None
            else WebResponse(OK, last.note)
        )

    def evidence(self) -> list[tuple[str, int, bytes]]:
        """Return the refused checkpoints: origin, size, and the request that the log signed."""
        with self._transaction() as connection:
            rows = connection.execute("select origin, size, request from evidence order by id")
            return [(origin, size, request) for origin, size, request in rows]

    def _refuse(self, key: VerifierKey) -> WebResponse:
        says = f"không đồng ký: nhân chứng đã biết nhật ký với khóa khác, không phải {key.text()}"
        if says not in self._reported_refusals:
            self._reported_refusals.add(says)
            self._say(f"BÁO ĐỘNG, {says}. Hãy hỏi cơ quan giữ sổ bằng đường riêng")
        return WebResponse.with_text(FORBIDDEN, says)

    def _cosign(
        self,
        connection: sqlite3.Connection,
        request: AddCheckpoint,
        checkpoint: Checkpoint,
        body: bytes,
        log_keys: Sequence[VerifierKey],
    ) -> WebResponse:
        """Cosign and store a checkpoint that extends the last one; else return the refusal."""
        path = checkpoint_path(checkpoint.origin)
        last = _last(connection, path) or LastCosigned(0, EMPTY_ROOT, b"")
        now = self._clock()
        if checkpoint.size == last.size and checkpoint.root != last.root:
            _keep_evidence(connection, checkpoint, body, now)
        if request.old != last.size:
            return WebResponse.with_text(CONFLICT, str(last.size), SIZE_TYPE)
        try:
            verify_consistency(
                last.size, checkpoint.size, request.proof, last.root, checkpoint.root
            )
        except ProofError as error:
            _keep_evidence(connection, checkpoint, body, now)
            return WebResponse.with_text(UNPROCESSABLE, str(error))
        (before,) = connection.execute("select coalesce(max(at), 0) from cosigned").fetchone()
        if now < before:
            return WebResponse.with_text(
                UNAVAILABLE,
                f"đồng hồ của nhân chứng chạy lùi {before - now} giây: không đồng ký. Nếu giờ đã "
                "đúng: «thidua witness --clock-is-right», hoặc «thidua log clock» nếu ở tại chỗ",
            )
        line = sign(request.note.text, self.key.signer, self.key.sign, now)
        logs = [
            signature
            for signature in request.note.signatures
            if any(map(signature.claims_key, log_keys))
        ]
        self._store(connection, path, Note(request.note.text, (*logs, line)), checkpoint, now)
        return WebResponse(OK, line.text().encode())

    def _store(
        self,
        connection: sqlite3.Connection,
        path: str,
        note: Note,
        checkpoint: Checkpoint,
        now: int,
    ) -> None:
        connection.execute(
            "insert into cosigned values (?, ?, ?, ?, ?, ?) on conflict (path) do update set"
            " size = excluded.size, root = excluded.root, note = excluded.note, at = excluded.at",
            (path, checkpoint.origin, checkpoint.size, checkpoint.root, note.bytes(), now),
        )

    @contextmanager
    def _transaction(self) -> Iterator[sqlite3.Connection]:
        """Yield a connection in a transaction: on disk at the end, rolled back on errors."""
        with closing(sqlite3.connect(self._file, isolation_level=None)) as connection:
            connection.execute("pragma synchronous = full")
            connection.execute("begin immediate")
            yield connection
            connection.execute("commit")


def _last(connection: sqlite3.Connection, path: str) -> LastCosigned | None:
    row = connection.execute(
        "select size, root, note from cosigned where path = ?", (path,)
    ).fetchone()
    return None if row is None else LastCosigned(*row)


def _is_signed(last: LastCosigned, key: VerifierKey) -> bool:
    note = Note.parse(last.note)
    return any(is_signed_with(note.text, line, key, verify) for line in note.signatures)


def _keep_evidence(
    connection: sqlite3.Connection, checkpoint: Checkpoint, body: bytes, now: int
) -> None:
    connection.execute(
        "insert or ignore into evidence (origin, at, size, root, request)"
        " select ?, ?, ?, ?, ? where (select count(*) from evidence) < ?",
        (checkpoint.origin, now, checkpoint.size, checkpoint.root, body, MAX_EVIDENCE_ROWS),
    )

"""Make a backup while people work: first the files, then a single snapshot of the database."""

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from importlib.metadata import version
from pathlib import Path
from typing import BinaryIO, NamedTuple

from psycopg import IsolationLevel

from ledger.english.phrases import phrase
from ledger.journal.event_rows import last_position
from ledger.journal.server.connecting import connect
from ledger.kernel.durable import rename_new, sync_directory
from ledger.kernel.system_errors import DISK_FULL_ERRNOS, path_exists
from ledger.log.alarm import CannotRun
from ledger.operations.backup.archive import (
    AppliedMigration,
    FileDigest,
    PublicKey,
    Summary,
    Writer,
)
from ledger.operations.backup.files import pack_files
from ledger.operations.backup.tables import ROW_FORMAT_SETTINGS, root, rows_of, tables
from ledger.proofs.merkle.strict_parsing import base64_of

FILES = "files"
"""The part with the log, the promises and the public keys."""


class LedgerLocation(NamedTuple):
    """Where a ledger is stored, without its secret keys."""

    owner: str
    """The address of the database's owner."""
    data: Path
    keys: Path
    """The directory whose public keys are included."""
    shared: Path | None = None
    """The directory of the log and the promises, if it is not the data directory."""

    @property
    def log_home(self) -> Path:
        """Return the directory that holds the log and the promises."""
        return self.shared or self.data


def take_backup(
    place: LedgerLocation,
    file: BinaryIO,
    *,
    origin: str | None,
    keys: tuple[PublicKey, ...],
    last: bool,
) -> tuple[Summary, FileDigest]:
    """Write a backup; return its summary, and size and SHA-256 of the file.

    `last` says that the ledger was closed before (`ledger.journal.server.closing`).
    """
    writer = Writer(file)
    writer.part(FILES, pack_files(place.log_home, place.keys))
    with connect(place.owner) as connection:
        connection.isolation_level = IsolationLevel.REPEATABLE_READ
        connection.execute(ROW_FORMAT_SETTINGS.format("on"))
        ledger_tables = tables(connection)
        if not ledger_tables:
            raise CannotRun(
                phrase("chưa có sổ nào trong cơ sở dữ liệu này: không có gì để sao lưu")
            )
        position = last_position(connection)
        if not position:
            raise CannotRun(
                phrase(
                    "sổ còn trống, không có gì để sao lưu: xem DATABASE_URL và THIDUA_DATA có phải "
                    "của sổ cần sao lưu không"
                )
            )
        made_at = datetime.now(UTC)
        migrations = connection.execute(
            "select number, name, sha256 from public.migrations order by number"
        ).fetchall()
        for table in ledger_tables:
            writer.part(table.part, rows_of(connection, table), table.columns)
        summary = Summary(
            made_at=made_at.isoformat(timespec="seconds"),
            position=position,
            root=base64_of(root(connection)),
            origin=origin,
            last=last,
            program=version("thidua-ledger"),
            postgresql=connection.info.parameter_status("server_version") or "?",
            migrations=tuple(
                AppliedMigration(number=number, name=name, sha256=digest)
                for number, name, digest in migrations
            ),
            keys=keys,
            parts=writer.parts,
        )
    return summary, writer.end(summary)


@contextmanager
def new_file(file: Path, *, replace: bool) -> Iterator[BinaryIO]:
    """Yield a file that only its owner can read; it gets its name when this ends without error.

    A crash leaves only a draft, which the next run replaces. Raises CannotRun if the file exists
    and must not be replaced, another run is writing it, or the disk is full.
    """
    draft = file.with_name(f".{file.name}.new")
    if path_exists(file) and not replace:
        raise CannotRun(
            phrase("đã có tệp {file}; chọn tên khác, hoặc thêm --replace để thay nó", file=file)
        )
    with suppress(FileNotFoundError):
        if draft.samefile(file):  # a crash left both names: writing the draft would ruin the backup
            draft.unlink()
    try:
        with os.fdopen(os.open(draft, os.O_RDWR | os.O_CREAT, 0o600), "r+b") as stream:
            try:
                fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise CannotRun(phrase("một lệnh khác đang ghi {file}", file=file)) from None
            if not path_exists(draft) or not os.path.samestat(
                draft.stat(), os.fstat(stream.fileno())
            ):
                # Another run has just ended, so the file opened here is its finished backup.
                raise CannotRun(phrase("một lệnh khác vừa ghi xong {file}", file=file))
            try:
                stream.truncate()
                yield stream
                stream.flush()
                os.fsync(stream.fileno())
                if replace:
                    draft.replace(file)
                else:
                    rename_new(draft, file)
            except BaseException:  # after a success the draft's name may be another run's
                draft.unlink(missing_ok=True)
                raise
        sync_directory(file.parent)
    except FileExistsError:
        raise CannotRun(
            phrase("đã có tệp {file}; chọn tên khác, hoặc thêm --replace để thay nó", file=file)
        ) from None
    except OSError as error:
        if error.errno in DISK_FULL_ERRNOS:
            raise CannotRun(
                phrase(
                    "đĩa chứa {folder} đã đầy: không có bản sao lưu nào được giữ lại; hãy giải "
                    "phóng chỗ hoặc ghi ra đĩa khác",
                    folder=file.parent,
                )
            ) from None
        raise

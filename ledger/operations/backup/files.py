"""Back up the ledger's files: its transparency log, promises, verdict and public keys.

The promises file lists the events that were confirmed to users. The verdict file holds the
results of verification. A tile is a file of the log's Merkle tree.

The files are read before the database, which only grows. So the log in a backup never has more
events than the ledger, even if people and the log continue working meanwhile.
"""

import os
import re
import shutil
import sqlite3
import tarfile
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import closing
from io import RawIOBase
from itertools import chain
from pathlib import Path, PurePosixPath
from typing import IO

from ledger.english.phrases import phrase
from ledger.journal.checking import verdict
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun

_READ_BYTES = 1 << 20
_BLOCK = 512
_TRANSIENT = re.compile(r"lock|status\.json|.*\.new|.*-wal|.*-(shm|journal)|rebuilt|\.(?!next$).*")
"""Locks, drafts and files that are rewritten in every round. SQLite's extra files are part of its
copy. A prepared successor log (`.next`) is included, because the act that begins it may be recorded
already.
"""


def pack_files(data: Path, keys: Path) -> Iterator[bytes]:
    """Yield a tar of the log and the promises in a data directory, and of the public keys.

    A partial tile is deleted when the full one exists. So full tiles that appeared while the others
    were read are added at the end.
    """
    log, packed_files = data / "log", set[Path]()
    tiles = (file for file in _walk(log) if "tile" in file.relative_to(log).parts)
    for file in chain(sorted(log.rglob("*.sqlite")), _walk(log), tiles):
        if file not in packed_files:
            packed_files.add(file)
            yield from _tar_member(file, str(file.relative_to(data)))
    for name in "promises", verdict.FILE_NAME:
        yield from _tar_member(data / name, name)
    for file in sorted(keys.glob("*.vkey")):
        yield from _tar_member(file, f"keys/{file.name}")
    yield bytes(2 * _BLOCK)


def unpack(data: Iterable[bytes], into: Path) -> None:
    """Write the files of such a tar into a directory, and nothing outside of it.

    Raises CannotRun if it holds anything but files and directories, or a path that leads outside.
    """
    # `extractall(filter="data")` would accept links, overwrite files and take the stored modes.
    with tarfile.open(fileobj=_ChunkReader(data), mode="r|", bufsize=_READ_BYTES) as archive:
        for member in archive:
            path = PurePosixPath(member.name)
            if path.is_absolute() or ".." in path.parts or not (member.isreg() or member.isdir()):
                raise CannotRun(
                    phrase(
                        "bản sao lưu có mục lạ {name}, không do thidua lập. Chưa phục hồi gì",
                        name=repr(member.name),
                    )
                )
            if member.isdir():
                (into / path).mkdir(parents=True, exist_ok=True)
            elif (content := archive.extractfile(member)) is not None:
                _write(into / path, content, mode=0o644 if member.mode & 0o044 else 0o600)


def _write(file: Path, content: IO[bytes], *, mode: int) -> None:
    """Write a new file; an existing link in its place is never followed."""
    file.parent.mkdir(parents=True, exist_ok=True)
    with os.fdopen(os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as target:
        os.fchmod(target.fileno(), mode)
        shutil.copyfileobj(content, target, _READ_BYTES)


def _walk(directory: Path) -> Iterator[Path]:
    try:
        entries = sorted(directory.iterdir())
    except FileNotFoundError:
        return
    for path in entries:
        if _TRANSIENT.fullmatch(path.name):
            continue
        if path.is_dir():
            yield from _walk(path)
        else:
            yield path


def _tar_member(file: Path, name: str) -> Iterator[bytes]:
    """Yield a file as a tar member: header, content and padding; nothing if it is missing."""
    try:
        with _open_consistent(file) as source:
            info = tarfile.TarInfo(name)
            info.size, info.mode = os.fstat(source.fileno()).st_size, 0o644
            if name == "promises" or file.suffix in {".sqlite", ".json"}:
                info.mode = 0o600
            yield info.tobuf(tarfile.PAX_FORMAT)
            left = info.size  # a growing file is copied up to its former length
            while left:
                chunk = source.read(min(left, _READ_BYTES))
                if not chunk:
                    raise OSError(phrase("{file} bị cắt trong lúc đọc", file=file))
                left -= len(chunk)
                yield chunk
            yield bytes(-info.size % _BLOCK)
    except FileNotFoundError:
        return


def _open_consistent(file: Path) -> IO[bytes]:
    """Open a file; for a SQLite database, open a consistent copy made by SQLite.

    Raises CannotRun if the database is corrupt, or there is no space for the copy.
    """
    if file.suffix != ".sqlite":
        return file.open("rb")
    copy = tempfile.NamedTemporaryFile(prefix="thidua-", suffix=".sqlite")  # noqa: SIM115 — the caller closes it
    try:
        with (
            closing(sqlite3.connect(f"{file.as_uri()}?mode=rw", uri=True)) as source,
            closing(sqlite3.connect(copy.name)) as target,
        ):
            source.backup(target)
    except sqlite3.Error as error:
        copy.close()
        if not path_exists(file):
            raise FileNotFoundError(file) from None
        raise CannotRun(
            phrase(
                "không chép được {file} ({error}): tệp hỏng, hoặc đĩa cho tệp tạm đã đầy. Chưa sao "
                "lưu gì; hãy chạy «thidua log status» để biết cách dựng lại tệp đó",
                file=file,
                error=error,
            )
        ) from None
    copy.seek(0)
    return copy


class _ChunkReader(RawIOBase):
    """Reads pieces of data as one file."""

    def __init__(self, pieces: Iterable[bytes]) -> None:
        self._pieces = iter(pieces)
        self._buffer = b""

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: bytearray | memoryview) -> int:  # type: ignore[override]
        while not self._buffer:
            piece = next(self._pieces, None)
            if piece is None:
                return 0
            self._buffer = piece
        chunk = self._buffer[: len(buffer)]
        self._buffer = self._buffer[len(chunk) :]
        buffer[: len(chunk)] = chunk
        return len(chunk)

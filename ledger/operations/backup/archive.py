"""The backup file: a tar archive with a summary of its contents and a checksum at the end.

    README.txt                      what this file is, and its format's version
    ledger.events/00000001.gz …     a part, cut into pieces that are compressed one by one
    backup.json                     the summary: position, versions, size and SHA-256 of each part
    SHA256                          size and SHA-256 of everything before this member

Any tar program can list and unpack it (`cat ledger.events/* | gunzip`). It is written and read in
constant memory, whatever its size. Only tar headers exactly as written here are accepted, so any
changed byte is detected: by the checksum, or because the end of the file is not the expected one.
"""

import hashlib
import tarfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from typing import BinaryIO, NamedTuple, Protocol

from pydantic import BaseModel, ConfigDict, ValidationError

from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.log.alarm import CannotRun

FORMAT = "thidua-backup"
VERSION = 1
PIECE_BYTES = 4 << 20
"""How much of a part is compressed at a time, which limits the memory needed."""

_BLOCK = 512
_README, _SUMMARY, _END = "README.txt", "backup.json", "SHA256"
_TEXT_BYTES_MAX = 64 << 20
_GZIP = 16 + zlib.MAX_WBITS
_LEVEL = 3
"""Entries are mostly signatures and hashes: a higher level takes three times as long and saves 5 %.
"""
_README_TEXT = f"""\
{FORMAT} {VERSION}
Bản sao lưu của một sổ cái thi đua. Phục hồi bằng: thidua restore TỆP
Khóa ký không nằm trong tệp này: giữ khóa ở nơi khác.
Mỗi thư mục là một phần, cắt thành nhiều đoạn nén: cat ledger.events/* | gunzip
"""


class BackupUnusable(CannotRun):
    """The file is not a complete backup in a known format; says so in Vietnamese."""


class BackupPart(BaseModel):
    """A part of the backup: a table's rows in PostgreSQL's text format, or the log's files."""

    model_config = ConfigDict(frozen=True)

    name: str
    columns: tuple[str, ...] = ()
    rows: int = 0
    bytes: int
    sha256: str


class PublicKey(BaseModel):
    """A key that was available when the backup was made: its role and its public key."""

    model_config = ConfigDict(frozen=True)

    which: str
    vkey: str


class AppliedMigration(BaseModel):
    """A migration that had run on the backup's tables."""

    model_config = ConfigDict(frozen=True)

    number: int
    name: str
    sha256: str


class Summary(BaseModel):
    """The description of a backup, read before anything is written."""

    model_config = ConfigDict(frozen=True)

    format: str = FORMAT
    version: int = VERSION
    made_at: str
    position: int
    """The position of the last event; all events up to it are included."""
    root: str | None
    """The root of the log's tree at that position, in base64; None if unknown."""
    origin: str | None
    """The name of the log; None if neither a key nor a policy named it."""
    last: bool
    """The original ledger was closed, so this copy continues in its place."""
    program: str
    postgresql: str
    migrations: tuple[AppliedMigration, ...]
    keys: tuple[PublicKey, ...]
    """Keys needed to continue; their private keys are stored separately from this file."""
    parts: tuple[BackupPart, ...]


class FileDigest(NamedTuple):
    """The size and the SHA-256 of a finished backup file."""

    size: int
    sha256: str


class _Sink(Protocol):
    """The file or pipe to which a backup is written."""

    def write(self, data: bytes, /) -> object:
        """Write all of the data."""
        ...


class Writer:
    """Writes a backup, member by member, to a file or a pipe."""

    def __init__(self, file: _Sink) -> None:
        """Begin the file."""
        self._file = file
        self._digest = hashlib.sha256()
        self._size = 0
        self._parts: list[BackupPart] = []
        self._member(_README, _README_TEXT.encode())

    @property
    def parts(self) -> tuple[BackupPart, ...]:
        """Return the parts written so far."""
        return tuple(self._parts)

    def part(self, name: str, data: Iterable[bytes], columns: Iterable[str] = ()) -> None:
        """Write a part; if it has columns, each piece of the data is a row."""
        digest, size, rows, pieces = hashlib.sha256(), 0, 0, 0
        buffer = bytearray()
        for row in data:
            buffer += row
            rows += 1
            while len(buffer) >= PIECE_BYTES:
                pieces += 1
                piece = bytes(buffer[:PIECE_BYTES])
                del buffer[:PIECE_BYTES]
                size += len(piece)
                digest.update(piece)
                self._piece(name, pieces, piece)
        if buffer:
            size += len(buffer)
            digest.update(buffer)
            self._piece(name, pieces + 1, bytes(buffer))
        columns = tuple(columns)
        self._parts.append(
            BackupPart(
                name=name,
                columns=columns,
                rows=rows if columns else 0,
                bytes=size,
                sha256=digest.hexdigest(),
            )
        )

    def end(self, summary: Summary) -> FileDigest:
        """Write the summary and the checksum; return size and SHA-256 of the whole file."""
        self._member(_SUMMARY, summary.model_dump_json(indent=1).encode() + b"\n")
        self._write(_end(self._size, self._digest.hexdigest()))
        return FileDigest(self._size, self._digest.hexdigest())

    def _piece(self, part: str, number: int, data: bytes) -> None:
        self._member(f"{part}/{number:08}.gz", zlib.compress(data, _LEVEL, _GZIP))

    def _member(self, name: str, data: bytes) -> None:
        self._write(_header(name, len(data)) + data + bytes(-len(data) % _BLOCK))

    def _write(self, data: bytes) -> None:
        self._file.write(data)
        self._digest.update(data)
        self._size += len(data)


def read_summary(file: BinaryIO, report: Callable[[int], None] = lambda _: None) -> Summary:
    """Return the summary of a backup after checking every byte of the file.

    `report` is called with the number of bytes read. Raises BackupUnusable if the file is
    truncated, changed, in a later format, or not a backup.
    """
    file.seek(0)
    digest = hashlib.sha256()
    texts: dict[str, bytes] = {}
    for member in _members(file):
        if member.name == _END:
            ending = member.header + member.rest() + file.read(3 * _BLOCK)
            if ending != _end(member.offset, digest.hexdigest()):
                raise _damaged_error("nội dung không khớp mã SHA-256 ở cuối tệp")
            return _summary(texts.get(_SUMMARY, b""))
        digest.update(member.header)
        if member.name in {_README, _SUMMARY}:
            texts[member.name] = member.text(digest.update)
            _check_version(texts.get(_README, b""))
        else:
            for data in member.data():
                digest.update(data)
        report(file.tell())
    raise _damaged_error("tệp bị cắt ngang, không có phần cuối")


def _summary(text: bytes) -> Summary:
    try:
        return Summary.model_validate_json(text)
    except ValidationError as error:
        raise _damaged_error(f"không hiểu phần mô tả ({error.error_count()} lỗi)") from None


def parts(file: BinaryIO, summary: Summary) -> Iterator[tuple[BackupPart, Iterator[bytes]]]:
    """Yield each part with its data, in the order written.

    Raises BackupUnusable if the data has changed since it was checked.
    """
    file.seek(0)
    members = _members(file)
    next(members).content()
    member = next(members, None)
    for part in summary.parts:

        def data(part: BackupPart = part) -> Iterator[bytes]:
            nonlocal member
            digest, size = hashlib.sha256(), 0
            while member is not None and member.name.rpartition("/")[0] == part.name:
                piece = _decompress(member.content())
                digest.update(piece)
                size += len(piece)
                yield piece
                member = next(members, None)
            if (size, digest.hexdigest()) != (part.bytes, part.sha256):
                raise _changed_meanwhile()

        stream = data()
        yield part, stream
        for _ in stream:  # skip what the caller did not read
            pass


def _decompress(piece: bytes) -> bytes:
    try:
        return zlib.decompressobj(wbits=_GZIP).decompress(piece, PIECE_BYTES)
    except zlib.error:
        raise _changed_meanwhile() from None


class _Member(NamedTuple):
    """A member of the archive whose content is read next."""

    file: BinaryIO
    offset: int
    header: bytes
    name: str
    size: int

    def data(self) -> Iterator[bytes]:
        """Yield the content and the padding of its last block."""
        left = self.size + -self.size % _BLOCK
        while left:
            data = self.file.read(min(left, 1 << 20))
            if not data:
                raise _damaged_error("tệp bị cắt ngang")
            left -= len(data)
            yield data

    def text(self, add_to_digest: Callable[[bytes], None]) -> bytes:
        """Return the whole content of a member, and add its blocks to a digest."""
        if self.size > _TEXT_BYTES_MAX:
            raise _damaged_error("phần mô tả quá lớn")
        blocks = b"".join(self.data())
        add_to_digest(blocks)
        return blocks[: self.size]

    def rest(self) -> bytes:
        """Return the content of a small member as `data` yields it."""
        if self.size > _BLOCK:
            raise _damaged_error("phần cuối sai")
        return b"".join(self.data())

    def content(self) -> bytes:
        """Return the content."""
        return b"".join(self.data())[: self.size]


def _members(file: BinaryIO) -> Iterator[_Member]:
    """Yield the members; read each one's content before asking for the next."""
    while True:
        offset = file.tell()
        head = file.read(_BLOCK)
        if not head:
            return
        try:
            info = tarfile.TarInfo.frombuf(head, "ascii", "strict")
            is_ours = _header(info.name, info.size) == head
        except tarfile.HeaderError, ValueError:
            is_ours = False
        if not is_ours:
            raise _no_backup() if offset == 0 else _damaged_error(f"sai ở byte {offset}")
        yield _Member(file, offset, head, info.name, info.size)


def _header(name: str, size: int) -> bytes:
    info = tarfile.TarInfo(name)
    info.size, info.mode = size, 0o600
    return info.tobuf(tarfile.USTAR_FORMAT, "ascii", "strict")


def _end(size: int, sha256: str) -> bytes:
    """Return the last bytes of a file: the member with the checksum, and tar's own end."""
    text = f"{size} {sha256}\n".encode()
    return _header(_END, len(text)) + text + bytes(-len(text) % _BLOCK) + bytes(2 * _BLOCK)


def _check_version(readme: bytes) -> None:
    name, _, version = readme.partition(b"\n")[0].decode("utf-8", "replace").rpartition(" ")
    if name != FORMAT:
        raise _no_backup()
    if version != str(VERSION):
        raise BackupUnusable(
            phrase(
                "bản sao lưu có định dạng {version}, chương trình này đọc được đến định dạng "
                "{newest}: hãy dùng phiên bản mới hơn. Chưa ghi gì",
                version=version,
                newest=VERSION,
            )
        )


def _no_backup() -> BackupUnusable:
    return BackupUnusable(
        both(
            "tệp này không phải bản sao lưu do «thidua backup» lập. Chưa ghi gì",
            "This file was not made by «thidua backup». Nothing was changed.",
        )
    )


def _damaged_error(detail: str) -> BackupUnusable:
    return BackupUnusable(
        both(
            f"bản sao lưu hỏng: {detail}. Chưa ghi gì; hãy chép lại tệp từ nơi lưu, hoặc dùng bản "
            "khác",
            "The backup is damaged. Nothing was changed; copy it again, or use another.",
        )
    )


def _changed_meanwhile() -> BackupUnusable:
    return BackupUnusable(
        phrase("bản sao lưu đổi nội dung trong lúc đọc: đã bỏ, sổ chưa được phục hồi")
    )

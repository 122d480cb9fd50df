"""Files of documents (văn bản), stored by their SHA-256, which a document's `file` refers to."""

from collections.abc import Mapping, Sequence
from hashlib import sha256
from typing import Any, NamedTuple

from psycopg import Connection
from psycopg.errors import ObjectNotInPrerequisiteState, UniqueViolation
from psycopg.rows import tuple_row

from ledger.journal.canonical import canonical
from ledger.journal.inserting import Command
from ledger.journal.recorder import CommandTaken
from ledger.journal.server.closing import refusal
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor

_OFFICE = "application/vnd.openxmlformats-officedocument"
ZIP = b"PK\x03\x04"
FILE_KINDS: Mapping[str, tuple[str, bytes]] = {
    "application/pdf": ("pdf", b"%PDF-"),
    f"{_OFFICE}.wordprocessingml.document": ("docx", ZIP),
    f"{_OFFICE}.spreadsheetml.sheet": ("xlsx", ZIP),
    "image/png": ("png", b"\x89PNG\r\n\x1a\n"),
    "image/jpeg": ("jpg", b"\xff\xd8\xff"),
    "text/plain": ("txt", b""),
    "text/csv": ("csv", b""),
    "application/vnd.ms-excel": ("xls", b"\xd0\xcf\x11\xe0"),
    "application/vnd.oasis.opendocument.spreadsheet": ("ods", ZIP),
}
"""By accepted media type: the extension for downloads, and the bytes that a file starts with."""
_STORE = (
    "insert into ledger.files (sha256, media_type, body) values (%s, %s, %s) on conflict do nothing"
)


class StoredFile(NamedTuple):
    """A stored file: its SHA-256, its media type, and whether it had been stored before."""

    sha256: str
    media_type: str
    again: bool


def file_insertion(body: bytes, media_type: str) -> Write:
    """Return the statement that stores a file, unless it is stored already."""
    return _STORE, (sha256(body).hexdigest(), media_type, body)


def upload_request(address: str, media_type: str, author: Actor) -> bytes:
    """Return the content of the command that uploads a file."""
    return canonical(
        {"file": address, "media_type": media_type, "by": author.model_dump(mode="json")}
    )


def store_file(
    connection: Connection[Any], body: bytes, media_type: str, command: Command
) -> StoredFile:
    """Store a file and the command id with which it was sent.

    A file that is stored already keeps its first media type. CommandTaken: the id was used before.
    Refused: the ledger has moved. In both cases nothing was stored.
    """
    address = sha256(body).hexdigest()
    try:
        with connection.transaction():
            insertion = connection.execute(_STORE, (address, media_type, body))
            connection.execute(
                "insert into ledger.commands (person, id, fingerprint, file)"
                " values (%s, %s, %s, %s)",
                (*command, address),
            )
    except UniqueViolation:
        raise CommandTaken from None
    except ObjectNotInPrerequisiteState as bar:
        raise refusal(bar) from None
    return stored_file(connection, address, is_repeat=insertion.rowcount == 0)


def stored_file(connection: Connection[Any], address: str, *, is_repeat: bool = True) -> StoredFile:
    """Return the SHA-256 and media type of a stored file."""
    cursor = connection.cursor(row_factory=tuple_row)
    cursor.execute("select media_type from ledger.files where sha256 = %s", (address,))
    row = cursor.fetchone()
    if row is None:
        raise RuntimeError(f"the paper {address} was kept and is not there")
    return StoredFile(address, row[0], is_repeat)


def file_content(connection: Connection[Any], address: str) -> tuple[str, bytes] | None:
    """Return a stored file's media type and content; None if there is none with this SHA-256."""
    cursor = connection.cursor(row_factory=tuple_row, binary=True)
    cursor.execute("select media_type, body from ledger.files where sha256 = %s", (address,))
    row = cursor.fetchone()
    return (row[0], bytes(row[1])) if row else None


def missing_files(connection: Connection[Any], addresses: Sequence[str]) -> set[str]:
    """Return those of some SHA-256 values for which no file is stored."""
    cursor = connection.cursor(row_factory=tuple_row)
    cursor.execute("select sha256 from ledger.files where sha256 = any(%s)", (list(addresses),))
    return set(addresses) - {address for (address,) in cursor}

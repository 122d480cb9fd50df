"""Refuse acts whose documents name files that the ledger has not stored.

The documents can be anywhere in the body. Stored files are never deleted, so one check before the
act is recorded is enough.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pydantic import BaseModel

from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Path, Refused
from ledger.kernel.values import STORED_FILE, DocumentRef
from ledger.ledger import Ledger
from ledger.questions.inspecting.uncited_files import files_closed_to


class NamedFile(NamedTuple):
    """A file that a request refers to: its field path, SHA-256 and document title."""

    path: Path
    sha256: str
    document: str


def files_named(body: BaseModel) -> list[str]:
    """Return the SHA-256 of each file that the body of an act names."""
    return [file.sha256 for file in _files_in(body, ())]


def missing_file_errors(ledger: Ledger, body: BaseModel, author: Actor) -> list[Refused]:
    """Return a refusal for each file that the body names and the ledger has not stored.

    A file that the author may not have counts as missing, since citing it would publish it.
    """
    files = list(_files_in(body, ()))
    hashes = {file.sha256 for file in files} - ledger.pending_files
    missing = ledger.unkept([*hashes]) if hashes else set()
    missing |= files_closed_to(ledger, hashes - missing, author)
    return [
        Refused(
            both(
                f"tệp của văn bản «{file.document}» phải được gửi vào sổ trước",
                "No file has this SHA-256. Upload it to /v1/files first.",
            ),
            path=file.path,
        )
        for file in files
        if file.sha256 in missing
    ]


def _files_in(value: object, path: Path) -> Iterator[NamedFile]:
    """Yield the files that a part of the body names, in order."""
    match value:
        case BaseModel():
            for name, field in type(value).model_fields.items():
                if (member := getattr(value, name)) is None:
                    continue
                if STORED_FILE in field.metadata:
                    document = value.printed if isinstance(value, DocumentRef) else ""
                    yield NamedFile((*path, name), member, document)
                else:
                    yield from _files_in(member, (*path, name))
        case Mapping():
            for name, member in value.items():
                yield from _files_in(member, (*path, str(name)))
        case list() | tuple():
            for index, member in enumerate(value):
                yield from _files_in(member, (*path, index))

"""The kinds of files that can be stored as the copy of a document (tệp của văn bản)."""

from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from hashlib import sha256
from pathlib import PurePath
from typing import NamedTuple

from ledger.journal.beside.document_files import FILE_KINDS, file_insertion
from ledger.journal.statements import Write
from ledger.kernel.bilingual import both
from ledger.proofs.paper_signatures.report import from_header

FILE_BYTES = 10 * 1024 * 1024
"""The largest file that is stored."""

_BY_ENDING = {ending: kind for kind, (ending, _) in FILE_KINDS.items()} | {"jpeg": "image/jpeg"}


class SentFile(NamedTuple):
    """A file that was sent in a field."""

    field: str
    name: str
    body: bytes

    @property
    def sha256(self) -> str:
        """Return the content hash by which a document refers to the file."""
        return sha256(self.body).hexdigest()

    @property
    def store_statement(self) -> Write:
        """Return the statement that stores it in an act's transaction."""
        return file_insertion(self.body, self.media_type)

    @property
    def media_type(self) -> str:
        """Return the media type for its file extension; empty if that is not accepted."""
        return _BY_ENDING.get(PurePath(self.name).suffix.removeprefix(".").lower(), "")

    @property
    def fault(self) -> str | None:
        """Return why it is not accepted; None if it is."""
        if not self.media_type:
            endings = ", ".join(ending for ending, _ in FILE_KINDS.values())
            return both(
                f"«{self.name}»: chỉ nhận tệp {endings}",
                f"«{self.name}»: only these files are stored: {endings}",
            )
        if not self.body:
            return both(f"«{self.name}» là tệp rỗng", f"«{self.name}» is empty.")
        if len(self.body) > FILE_BYTES:
            most = FILE_BYTES // 1024**2
            return both(f"«{self.name}» lớn hơn {most} MB", f"«{self.name}» exceeds {most} MB.")
        if not is_of_kind(self.body, self.media_type):
            ending = FILE_KINDS[self.media_type][0]
            return both(
                f"«{self.name}»: nội dung không phải là tệp {ending}; hãy lưu lại đúng loại",
                f"«{self.name}» is not a {ending} file inside. Save it again as one.",
            )
        return None


def is_of_kind(body: bytes, kind: str) -> bool:
    """Return whether content fits the media type `kind`: by its first bytes, or as text."""
    if kind == "text/csv":  # in whichever encoding a spreadsheet saved it
        return b"\0" not in body or body.startswith((BOM_UTF16_LE, BOM_UTF16_BE))
    body = from_header(body) if kind == "application/pdf" else body
    return body.startswith(FILE_KINDS[kind][1]) and (kind != "text/plain" or _is_text(body))


def _is_text(body: bytes) -> bool:
    try:
        return "\x00" not in body.decode()
    except UnicodeDecodeError:
        return False

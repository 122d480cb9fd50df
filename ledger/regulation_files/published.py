"""Share a regulation with other offices' ledgers by publishing it (quy định đã công bố).

No ledger reads another. The operator puts a regulation into a directory that all of them may
read, as one JSON file named after its id.
"""

from hashlib import sha256
from pathlib import Path

from ledger.kernel import durable
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import Code, DocumentRef, Sha256, Text, Value
from ledger.rulebook.regulation import Regulation, from_text


class Publication(Value):
    """A regulation's file and digest, the ledger that issued it, and the paper on which it did."""

    id: Code
    source: Text
    document: DocumentRef
    digest: Sha256
    text: str

    @property
    def rules(self) -> Regulation:
        """Return what it states."""
        return from_text(self.text)


def publish(directory: Path, publication: Publication) -> None:
    """Publish a regulation, or repair its damaged copy. Raises Refused if another has its id."""
    file = directory / f"{publication.id}.json"
    if (existing := _read(file)) and existing.digest != publication.digest:
        raise Refused(f"{existing.source} đã công bố một quy định khác với mã {existing.id}")
    durable.replace(file, publication.model_dump_json(indent=1, exclude_none=True).encode())


def withdraw(directory: Path, publication: Publication) -> None:
    """Stop publishing a regulation; ledgers that took it over keep it.

    Raises Unknown if it is not published.
    """
    file = directory / f"{publication.id}.json"
    if not file.exists() or (_read(file) or publication).digest != publication.digest:
        raise Unknown(f"quy định {publication.id} của sổ này chưa được công bố")
    durable.remove([file])


def publications(directory: Path | None) -> dict[str, Publication | None]:
    """Return by id what is published; None for one that is unreadable or has another digest."""
    files = sorted(directory.glob("*.json")) if directory else ()
    return {file.stem: _read(file) for file in files}


def _read(file: Path) -> Publication | None:
    try:
        publication = Publication.model_validate_json(file.read_bytes())
        is_intact = sha256(publication.text.encode()).hexdigest() == publication.digest
        is_intact = is_intact and publication.rules.id == publication.id == file.stem
    except OSError, ValueError, TypeError:
        return None
    return publication if is_intact else None

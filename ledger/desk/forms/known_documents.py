"""List the documents whose files an office has uploaded (văn bản đã gửi), to cite again."""

from collections.abc import Iterator, Mapping

from pydantic import BaseModel

from ledger.desk.signing.letterheads import issuing_offices
from ledger.desk.signing.papers import signed_papers
from ledger.kernel.actors import Actor
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger

MAX_DOCUMENTS_OFFERED = 40
"""The most signed papers that are offered, and also the most recently cited documents."""
_EVENTS_SEARCHED = 2_000
"""How many of the latest events that cite a file are searched."""
_NAMING_FILES = (
    'select notification_id from ledger.events where position(\'"file":"\'::bytea in state) > 0'
    " order by notification_id desc limit %s"
)


def known_documents(ledger: Ledger, actor: Actor) -> Mapping[str, DocumentRef]:
    """Return the documents that somebody can cite again, by the SHA-256 of the kept file.

    They are the signed papers of the office, and the documents that its people cited last.
    """
    papers = {
        paper.signed: paper.document
        for paper in signed_papers(ledger, issuing_offices(ledger, actor))[:MAX_DOCUMENTS_OFFERED]
        if paper.signed
    }
    positions = ledger.column(_NAMING_FILES, (_EVENTS_SEARCHED,))
    latest: dict[str, DocumentRef] = {}
    for recorded in reversed(ledger.journal.events_at(positions) if positions else ()):
        if recorded.by.body != actor.body:
            continue
        for document in _documents_in(recorded.facts):
            if document.file and len(latest) < MAX_DOCUMENTS_OFFERED:
                latest.setdefault(document.file, document)
    stored_files = {*latest} - ledger.unkept([*latest]) if latest else set()
    cited_documents = {
        address: document for address, document in latest.items() if address in stored_files
    }
    return {**papers, **cited_documents}


def _documents_in(value: object) -> Iterator[DocumentRef]:
    """Yield the documents in a part of an event."""
    if isinstance(value, DocumentRef):
        yield value
    elif isinstance(value, BaseModel):
        for name in type(value).model_fields:
            yield from _documents_in(getattr(value, name))
    elif isinstance(value, tuple | list):
        for part in value:
            yield from _documents_in(part)

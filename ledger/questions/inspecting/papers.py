"""Which documents that events cite were later replaced, corrected or recalled?"""

from collections.abc import Iterable
from dataclasses import dataclass

from ledger.aggregates.document_register import PaperRegister, RegisterEntry, is_same_document
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger


@dataclass(frozen=True, kw_only=True)
class PaperFate:
    """What became of a document, by which other, at which event."""

    document: str
    fate: str
    by: str
    says: str
    position: int


def document_changes(ledger: Ledger, cut: Cut) -> tuple[RegisterEntry, ...]:
    """Return all recorded replacements, corrections and recalls of documents, in order."""
    return document_changes_in(ledger.reckoning(cut))


@reckoned
def document_changes_in(reckoning: Reckoning) -> tuple[RegisterEntry, ...]:
    """Return all replacements, corrections and recalls of documents in a snapshot, in order."""
    notes = [note for state in reckoning.states(PaperRegister).values() for note in state.noted]
    return tuple(sorted(notes, key=lambda note: note.position))


def document_fates(
    documents: Iterable[DocumentRef], notes: Iterable[RegisterEntry]
) -> tuple[PaperFate, ...]:
    """Return the replacements, corrections and recalls of these documents, in order."""
    cited_documents = list(documents)
    return tuple(
        PaperFate(
            document=note.document.printed,
            fate=note.fate,
            by=note.by.printed,
            says=note.words(),
            position=note.position,
        )
        for note in notes
        if any(is_same_document(note.document, document) for document in cited_documents)
    )

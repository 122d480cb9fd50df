"""Extracts the documents that events cite, so that events can be searched by document."""

from functools import cache
from typing import Any, NamedTuple, get_args

from pydantic import BaseModel

from ledger.aggregates.document_register import paper_code
from ledger.kernel.events import Event
from ledger.kernel.values import DocumentRef, fold_accents
from ledger.projections.search import search_vector


class IndexedDocument(NamedTuple):
    """A document reference with its identifying code and its search terms."""

    code: str
    document: DocumentRef
    folded: str
    """The document's printed title, in lower case and without accents."""
    words: str
    """The words of all its fields, with `#code` and `#file`, as a text search vector."""


def papers_of(facts: Event, source: DocumentRef | None = None) -> dict[str, IndexedDocument]:
    """Return the documents that an event cites, and its `source`, indexed and keyed by code."""
    by_code: dict[str, IndexedDocument] = {}
    for paper in map(_index_document, every_paper(facts, source)):
        by_code.setdefault(paper.code, paper)
    return by_code


def every_paper(facts: Event, source: DocumentRef | None = None) -> list[DocumentRef]:
    """Return every document reference in an event, then `source`, without removing duplicates."""
    references: list[DocumentRef] = []
    _add_papers((facts, source), references)
    return references


def citation_columns(
    facts: Event, source: DocumentRef | None = None
) -> tuple[str | None, str | None]:
    """Return (titles, search vector) for indexing the documents an event cites, and `source`.

    The titles are normalised for searching, one per line. Both values are None if there are no
    documents.
    """
    fields = facts.__dict__
    values: list[object] = [source] if source else []
    for name in _document_fields(type(facts)):
        if value := fields[name]:
            values += value if type(value) is tuple else (value,)
    if not values:
        return None, None
    if len(values) == 1 and type(only := values[0]) is DocumentRef:  # the most frequent case
        _, _, titles, words = _index_document(only)
        return titles, words
    papers = [*map(_index_document, every_paper(facts, source))]
    if not papers:
        return None, None
    if len(papers) == 1:
        return papers[0].folded, papers[0].words
    texts: dict[str, str] = {}
    for paper in papers:
        texts.setdefault(paper.code, paper.folded)
    all_words = {word for words in {paper.words for paper in papers} for word in words.split(" ")}
    titles = "\n".join(texts.values())
    return titles, " ".join(sorted(all_words, key=str.encode))


_PAPERS: dict[tuple[object, ...], IndexedDocument] = {}
"""A cache of indexed documents, keyed by field values. Many events cite the same documents."""
_CACHE_SIZE = 4_096


def _index_document(document: DocumentRef) -> IndexedDocument:
    fields = tuple(document.__dict__.values())
    if (cache_entry := _PAPERS.get(fields)) is not None:
        return cache_entry
    details = (document.number, document.symbol, document.issuer, document.subject)
    text = " ".join([document.printed, *(part or "" for part in details)])
    if len(_PAPERS) >= _CACHE_SIZE:
        _PAPERS.clear()
    code = paper_code(document)
    words = search_vector(text, *(f"#{mark}" for mark in (code, document.file) if mark))
    paper = _PAPERS[fields] = IndexedDocument(code, document, fold_accents(document.printed), words)
    return paper


def _add_papers(value: object, references: list[DocumentRef]) -> None:
    for element in value if type(value) is tuple else (value,):
        if type(element) is DocumentRef:
            references.append(element)
        elif type(element) is tuple:
            _add_papers(element, references)
        elif isinstance(element, BaseModel):
            for name in _document_fields(type(element)):
                _add_papers(getattr(element, name), references)


@cache
def _document_fields(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the names of a model's fields that can hold documents, except erasable fields."""
    erasable = getattr(model, "erasable", ())
    fields = model.model_fields.items()
    return tuple(n for n, f in fields if n not in erasable and _holds_papers(f.annotation))


def _holds_papers(hint: Any) -> bool:  # noqa: ANN401 — any annotation
    if isinstance(hint, type) and issubclass(hint, BaseModel):
        return issubclass(hint, DocumentRef) or bool(_document_fields(hint))
    return any(_holds_papers(part) for part in get_args(hint))

"""Extracts the documents that events cite, so that events can be searched by document."""

from functools import cache
from typing import Any, NamedTuple, get_args

from pydantic import BaseModel

from ledger.aggregates.paper import paper_code
from ledger.kernel.events import Event
from ledger.kernel.values import DocumentRef, fold_marks
from ledger.projections.search import vector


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
    found: dict[str, IndexedDocument] = {}
    for paper in map(_paper, every_paper(facts, source)):
        found.setdefault(paper.code, paper)
    return found


def every_paper(facts: Event, source: DocumentRef | None = None) -> list[DocumentRef]:
    """Return every document reference in an event, then `source`, without removing duplicates."""
    found: list[DocumentRef] = []
    _add_papers((facts, source), found)
    return found


def cited(facts: Event, source: DocumentRef | None = None) -> tuple[str | None, str | None]:
    """Return (titles, search vector) for indexing the documents an event cites, and `source`.

    The titles are normalised for searching, one per line. Both values are None if there are no
    documents.
    """
    fields = facts.__dict__
    named: list[object] = [source] if source else []
    for name in _with_papers(type(facts)):
        if value := fields[name]:
            named += value if type(value) is tuple else (value,)
    if not named:
        return None, None
    if len(named) == 1 and type(only := named[0]) is DocumentRef:  # the most frequent case
        _, _, folded, words = _paper(only)
        return folded, words
    papers = [*map(_paper, every_paper(facts, source))]
    if not papers:
        return None, None
    if len(papers) == 1:
        return papers[0].folded, papers[0].words
    texts: dict[str, str] = {}
    for paper in papers:
        texts.setdefault(paper.code, paper.folded)
    found = {word for words in {paper.words for paper in papers} for word in words.split(" ")}
    folded = "\n".join(texts.values())
    return folded, " ".join(sorted(found, key=str.encode))


_PAPERS: dict[tuple[object, ...], IndexedDocument] = {}
"""A cache of indexed documents, keyed by field values. Many events cite the same documents."""
_MOST = 4_096


def _paper(document: DocumentRef) -> IndexedDocument:
    fields = tuple(document.__dict__.values())
    if (known := _PAPERS.get(fields)) is not None:
        return known
    besides = (document.number, document.symbol, document.issuer, document.subject)
    text = " ".join([document.printed, *(one or "" for one in besides)])
    if len(_PAPERS) >= _MOST:
        _PAPERS.clear()
    code = paper_code(document)
    words = vector(text, *(f"#{mark}" for mark in (code, document.file) if mark))
    paper = _PAPERS[fields] = IndexedDocument(code, document, fold_marks(document.printed), words)
    return paper


def _add_papers(value: object, found: list[DocumentRef]) -> None:
    for one in value if type(value) is tuple else (value,):
        if type(one) is DocumentRef:
            found.append(one)
        elif type(one) is tuple:
            _add_papers(one, found)
        elif isinstance(one, BaseModel):
            for name in _with_papers(type(one)):
                _add_papers(getattr(one, name), found)


@cache
def _with_papers(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the names of a model's fields that can hold documents, except erasable fields."""
    erasable = getattr(model, "erasable", ())
    fields = model.model_fields.items()
    return tuple(n for n, f in fields if n not in erasable and _holds_papers(f.annotation))


def _holds_papers(hint: Any) -> bool:  # noqa: ANN401 — any annotation
    if isinstance(hint, type) and issubclass(hint, BaseModel):
        return issubclass(hint, DocumentRef) or bool(_with_papers(hint))
    return any(_holds_papers(part) for part in get_args(hint))

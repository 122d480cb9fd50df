"""Files that are withheld after a lawful erasure (tệp bị giữ lại).

The file that an event came from usually has the sentence that was erased from the event. The file
and its hash stay as evidence, but only inspectors get it. This follows from the recorded orders
alone, so it holds for every order, whenever it was recorded.
"""

import json
from collections.abc import Iterable
from functools import partial

from ledger.aggregates.document_register import is_same_document
from ledger.aggregates.erasure_register import ErasureOrdered, ErasureRegister
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.cited_documents import every_paper
from ledger.questions.inspecting.uncited_files import is_open_to
from ledger.questions.organising.directory import usable_roles

_WITH_TITLE = (
    'select notification_id from ledger.events where position(\'"file":"\'::bytea in state) > 0'
    " and exists (select from unnest(%s::bytea[]) title where position(title in state) > 0)"
)
_VERSIONS = (
    "select unnest(replaced || signed || sha256) from desk.papers"
    " where (replaced || signed || sha256) && %s::text[]"
)
"""All files of a paper that the ledger issued: unsigned, signed, and signed copies it replaced."""


def files_cited(ledger: Ledger, events: Iterable[AnyRecorded]) -> dict[str, str]:
    """Return the stored files of the events' documents: each SHA-256 with its document's title.

    Other events may have another file of the same document, such as a corrected copy.
    """
    cited_papers = _papers_of(events)
    printed_titles = sorted({paper.printed for paper in cited_papers})
    others = ledger.cache.cached_result(
        ("files of titles", *printed_titles), partial(_papers_with_titles, ledger, printed_titles)
    )
    papers = [
        *cited_papers,
        *(other for other in others if any(is_same_document(other, p) for p in cited_papers)),
    ]
    titles = {file: p.printed for p in papers for file in (p.file, p.sha256) if file}
    missing = ledger.unkept([*titles]) if titles else ()
    return {file: title for file, title in titles.items() if file not in missing}


def _papers_of(events: Iterable[AnyRecorded]) -> list[DocumentRef]:
    return [paper for event in events for paper in every_paper(event.facts, event.source)]


def _papers_with_titles(ledger: Ledger, titles: list[str]) -> list[DocumentRef]:
    """Return the documents with files in the events that have one of these titles."""
    json_titles = [json.dumps(title, ensure_ascii=False).encode() for title in titles]
    positions = ledger.column(_WITH_TITLE, (json_titles,))
    papers = _papers_of(ledger.journal.events_at(positions) if positions else ())
    return [*{paper: None for paper in papers if paper.file}]


def withheld_files(ledger: Ledger) -> set[str]:
    """Return the SHA-256 of every file that only inspectors may get."""
    erased_positions = ledger.cache.cached_result(
        "erased positions", lambda: _erased_positions(ledger)
    )
    files = (
        files_cited(ledger, ledger.journal.events_at(erased_positions)) if erased_positions else {}
    )
    if not files:
        return set()
    versions = ledger.column(_VERSIONS, ([*files],))
    return {*files, *(file for file in versions if file)}


def _erased_positions(ledger: Ledger) -> list[int]:
    registers = ledger.journal.below(ErasureRegister.stream_prefix()).values()
    orders = (event.facts for history in registers for event in history)
    return sorted(
        position
        for order in orders
        if isinstance(order, ErasureOrdered)
        for position in order.positions
    )


def expect_readable(ledger: Ledger, file: str, person: str) -> None:
    """Raise NotAllowed if an erasure withholds the file from a person, or no event publishes it."""
    roles = usable_roles(ledger, person, ledger.today())
    if file in withheld_files(ledger) and not any(grant.role is Role.INSPECTOR for grant in roles):
        raise NotAllowed(
            both(
                "tệp này kèm một sự kiện đã bị xóa theo luật, nên chỉ thanh tra mở được",
                "An event that was erased by law cites this file, so only inspectors get it.",
            )
        )
    if not (is_open_to(ledger, file, roles) or ledger.unkept([file])):
        raise NotAllowed(
            both(
                "không việc nào còn hiệu lực dẫn tệp này, nên chỉ nơi đã gửi, cơ quan thường trực"
                " và thanh tra mở được",
                "No valid event cites this file, so only the organisation that uploaded it, the"
                " standing body and inspectors get it.",
            )
        )

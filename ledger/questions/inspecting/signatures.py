"""Queries on the digital signatures of stored PDF files, and on the events that cite them.

A "verdict" is the result of verifying a file's signatures. It always uses today's
certificates, whatever point in time is asked for. If the ledger generated the document for
signing, the signed copy is also compared with that draft (`AsIssued`).
"""

from collections.abc import Collection, Iterable
from datetime import date
from functools import partial
from typing import Literal, NamedTuple

from psycopg.errors import UndefinedTable

from ledger.english.phrases import phrase
from ledger.journal.journal import PAGE, Cut
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import join_messages
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.values import DocumentRef, printed_day, printed_number
from ledger.ledger import Ledger
from ledger.projections.cited_documents import every_paper
from ledger.projections.events import cluster_of
from ledger.proofs.paper_signatures.report import PdfReport
from ledger.proofs.paper_signatures.verdicts import FileSignatures, verdict_on
from ledger.questions.answer import voiders
from ledger.questions.inspecting.withheld_files import withheld_files

AsIssued = Literal["SAME", "DIFFERENT", "NOT_COMPARABLE"]
AS_ISSUED: dict[AsIssued, str] = {
    "SAME": "Đúng bản sổ đã lập",
    "DIFFERENT": "Khác bản sổ đã lập",
    "NOT_COMPARABLE": "Không so được với bản đã lập",
}
name_codes(AsIssued, AS_ISSUED)

_DRAFTS_SQL = (
    "select file, sha256 from desk.papers, unnest(replaced || signed) file"
    " where file = any(%s) order by file = signed, at"
)
_SEASON_EVENTS_SQL = (
    "select notification_id from ledger.events where notification_id <= %s"
    " and (split_part(originator_id, '/', 2) = %s or originator_id = any(%s))"
)
# `offset 0` keeps the other conditions out of the lookup. With them, the plan of the prepared
# statement scans a second index once for each file.
_CITING_EVENTS_SQL = (
    "select distinct at_position from ledger.files, lateral ("
    " select at_position, season, stream from reading.event"
    " where words @@ ('''#' || sha256 || '''')::tsquery offset 0) citing"
    " where media_type = 'application/pdf' and at_position <= %s"
    " and (season = %s or season = '' and stream = any(%s))"
)


class SignaturesView(FileSignatures):
    """The verdict on a file, by today's certificates; `says` and `notes` are Vietnamese.

    `number`, `symbol` and `day` are read from page 1. `as_issued` compares its pages with those of
    the paper that the ledger issued for signing, if it came back as that paper.
    """

    as_issued: AsIssued | None = None


class CitedPdf(NamedTuple):
    """A valid event that cites a PDF; `cluster` is the one that the event itself names."""

    event: AnyRecorded
    cluster: str | None
    document: DocumentRef
    report: PdfReport


def file_signatures(ledger: Ledger, file: str) -> SignaturesView:
    """Return the signature verdict on a stored file; only a PDF can be verified.

    Raises Unknown if there is no such file.
    """
    if not ledger.unkept([file]) and (answer := _verdicts(ledger, [file]).get(file)):
        return answer
    media_type, body = ledger.file(file)
    is_scan = media_type.startswith(("image/", "text/"))
    return SignaturesView(
        **dict(verdict_on(body, PdfReport("UNSIGNED" if is_scan else "UNREADABLE")))
    )


def signatures_of(ledger: Ledger, files: Iterable[str | None]) -> dict[str, SignaturesView]:
    """Return the verdicts on the PDFs among `files`, omitting the signers of withheld files."""
    verdicts = _verdicts(ledger, files)
    if signed_files := {file for file, verdict in verdicts.items() if verdict.signatures}:
        for file in signed_files & withheld_files(ledger):
            verdicts[file] = verdicts[file].model_copy(update={"signatures": (), "notes": ()})
    return verdicts


def _verdicts(ledger: Ledger, files: Iterable[str | None]) -> dict[str, SignaturesView]:
    if not (hashes := [*{*filter(None, files)}]):
        return {}
    drafts = dict(ledger.rows(_DRAFTS_SQL, (hashes,)))
    reports = ledger.certificates.reports([*hashes, *drafts.values()])

    def read_verdict(file: str) -> FileSignatures:
        return verdict_on(ledger.certificates.pdf(file), reports[file])

    def view(file: str) -> SignaturesView:
        verdict = ledger.cache.cached_result((file, reports[file]), partial(read_verdict, file))
        as_issued = _compare_pages(reports[file], reports[drafts[file]]) if file in drafts else None
        return SignaturesView(**dict(verdict), as_issued=as_issued)

    return {file: view(file) for file in hashes if file in reports}


def _compare_pages(signed_copy: PdfReport, draft: PdfReport) -> AsIssued:
    """Return whether a signed copy has the same pages as the draft that the ledger generated.

    Pages rewritten by another program are not comparable: they differ even if they look alike.
    """
    if signed_copy.pages and signed_copy.pages == draft.pages:
        return "NOT_COMPARABLE" if signed_copy.covered_pages else "SAME"
    is_same_program = signed_copy.made_by and signed_copy.made_by == draft.made_by
    return "DIFFERENT" if is_same_program else "NOT_COMPARABLE"


def cited_pdfs(
    ledger: Ledger, season: str, cut: Cut, streams: Collection[str] = ()
) -> list[CitedPdf]:
    """Return the PDFs that a season's events cite, and those of some streams outside seasons.

    The last answer is used again unless an event since then cites a file or declares an error.
    """
    if cut.valid_on:
        return _read_cited_pdfs(ledger, season, cut, streams)
    key = cited_pdfs, season, ledger.certificates.version(), frozenset(streams)
    cache: dict[None, tuple[int, list[CitedPdf]]] = ledger.cache.cached_result(key, dict)
    cached_position, pdfs = cache.get(None, (0, []))
    new_count = cut.position - cached_position
    is_recent = cached_position and 0 <= new_count <= PAGE
    if not is_recent or any(
        type(event.facts) is EnteredInError or papers_with_files([event])
        for event in ledger.journal.since(cached_position, limit=new_count, whole=False)
    ):
        pdfs = _read_cited_pdfs(ledger, season, cut, streams)
    if cut.position >= cached_position:
        cache[None] = cut.position, pdfs
    return pdfs


def _read_cited_pdfs(
    ledger: Ledger, season: str, cut: Cut, streams: Collection[str]
) -> list[CitedPdf]:
    params = cut.position, season, [*streams]
    with ledger.glancing() as connection:
        try:
            rows = connection.execute(_CITING_EVENTS_SQL, params).fetchall()
        except UndefinedTable:  # the read models are built at the first start
            rows = connection.execute(_SEASON_EVENTS_SQL, params).fetchall()
    if not rows:
        return []
    events = [
        event
        for event in ledger.journal.events_at([position for (position,) in rows])
        if cut.keeps(event)
    ]
    void = voiders(
        ledger.journal.error_declarations(sorted({event.stream for event in events}), cut)
    )
    # Skip derived events: a flag copies its cause's document, and survives that one's correction.
    acts = (
        event for event in events if event.position not in void and event.facts.nature != "DERIVED"
    )
    citations = [(event, paper) for event in acts for paper in papers_with_files([event])]
    reports = ledger.certificates.reports({str(paper.file) for _, paper in citations})
    return [
        CitedPdf(event, cluster_of(event), paper, reports[paper.file])
        for event, paper in citations
        if paper.file in reports
    ]


def papers_with_files(events: Iterable[AnyRecorded]) -> list[DocumentRef]:
    """Return the documents of some events that have a file, each once."""
    papers = (paper for event in events for paper in every_paper(event.facts, event.source))
    return [*dict.fromkeys(paper for paper in papers if paper.file)]


def describe_mismatch(document: DocumentRef, number: str | None, day: date | None) -> str:
    """Return how a document's number and day differ from those in its file."""
    typed_number = document.number or printed_number(document.printed).get("number", "")
    typed_number = re.split("[/-]", typed_number)[0].strip()
    typed_day = document.date or printed_day(document.printed)
    differences = []
    if number and typed_number and typed_number.lower().lstrip("0") != number.lower().lstrip("0"):
        differences.append(
            phrase("ghi số {typed}, tệp là số {number}", typed=typed_number, number=number)
        )
    if day and typed_day and typed_day != day:
        differences.append(phrase("ghi ngày {typed}, tệp đề ngày {day}", typed=typed_day, day=day))
    return join_messages("; ", differences)

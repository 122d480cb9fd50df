"""Findings on cited PDF files: faulty signatures, and a number or date that was mistyped.

Events cite source documents ("papers"), which may be attached as digitally signed PDFs. A finding
reports a breach, and a dossier holds the events of one cluster of units in one season. A hearing
file freezes the findings of its time, but not these: they depend on certificates, which lie
outside the journal.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.unit import Unit
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both, join_messages
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.proofs.paper_signatures.verdicts import FAULTY, PAPER_VERDICTS
from ledger.questions.inspecting.signatures import CitedPdf, cited_pdfs, describe_mismatch
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding


def signed_paper_findings(
    ledger: Ledger, cut: Cut, dossiers: Sequence[Dossier]
) -> Iterator[tuple[Dossier, Finding]]:
    """Yield one finding for each fault of a paper and each unit whose event cites it."""
    if not dossiers:
        return
    streams = streams_outside_seasons(
        {dossier.rules.id for dossier in dossiers},
        (dossier.cluster.code(1) for dossier in dossiers),
        {member.unit for dossier in dossiers for member in dossier.members},
    )
    pdfs = cited_pdfs(ledger, dossiers[0].code, cut, streams)
    cache_key = signed_paper_findings, dossiers[0].code
    faults = ledger.cache.cached_result(
        cache_key, lambda: [(pdf, *fault) for pdf in pdfs for fault in _faults(pdf)], source=pdfs
    )
    if not faults:
        return
    for dossier in dossiers:
        members = {member.unit for member in dossier.members}
        citing = defaultdict(list)
        for pdf, code, says in faults:
            if pdf.event.on <= dossier.on:
                for unit in _units_concerned(pdf, dossier, members):
                    citing[code, says, unit].append(pdf.event)
        for (code, says, unit), events in citing.items():
            cites = phrase("Việc của {unit} dẫn {document}", unit=unit, document=says)
            yield dossier, Finding(
                code=code, clause=None, rule="", unit=unit, says=cites if unit else says,
                positions=tuple(sorted({event.position for event in events})),
                arose_on=min(event.on for event in events),
            )  # fmt: skip


def _units_concerned(pdf: CitedPdf, dossier: Dossier, members: set[str]) -> Sequence[str | None]:
    """Return the members that the citing event is about; [None] stands for the whole cluster."""
    units = units_of(pdf.event)
    if not units and pdf.cluster in {None, dossier.cluster.code(1)}:
        return [None]
    return [unit for unit in units if unit in members]


def streams_outside_seasons(
    regulations: Iterable[str], clusters: Iterable[str], units: Iterable[str]
) -> list[str]:
    """Return the streams that a season depends on; their documents count as the season's."""
    return [
        *map(IssuedRegulation.stream_id, regulations),
        *map(Cluster.stream_id, clusters),
        *map(Unit.stream_id, units),
    ]


def _faults(pdf: CitedPdf) -> Iterator[tuple[str, str]]:
    """Yield (finding code, message) for a faulty signature, and for a mistyped number or date."""
    verdict, head = pdf.report.verdict, pdf.report.head  # head: the number and date in the PDF
    title = f"«{pdf.document.printed}»"
    if verdict in FAULTY:
        fault = both(PAPER_VERDICTS[verdict].lower(), english(PAPER_VERDICTS[verdict]).lower())
        says = phrase(
            "{document}: {fault} (xét theo chứng thư sổ có hôm nay)", document=title, fault=fault
        )
        yield f"PAPER_{verdict}", says
    if differences := describe_mismatch(pdf.document, head.number, head.day):
        yield "PAPER_MISTYPED", join_messages(": ", [title, differences])

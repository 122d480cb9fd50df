"""Findings on cited PDF files: faulty signatures, and a number or date that was mistyped.

They depend on certificates, which lie outside the journal, so hearing files do not freeze
them.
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


def of_signed_papers(
    ledger: Ledger, cut: Cut, dossiers: Sequence[Dossier]
) -> Iterator[tuple[Dossier, Finding]]:
    """Yield one finding for each fault of a paper and each unit whose act cites it."""
    if not dossiers:
        return
    streams = streams_outside_seasons(
        {dossier.rules.id for dossier in dossiers},
        (dossier.cluster.code(1) for dossier in dossiers),
        {member.unit for dossier in dossiers for member in dossier.members},
    )
    pdfs = cited_pdfs(ledger, dossiers[0].code, cut, streams)
    key = of_signed_papers, dossiers[0].code
    faulty = ledger.kept.cached_result(
        key, lambda: [(c, *f) for c in pdfs for f in _faults(c)], source=pdfs
    )
    for dossier in dossiers if faulty else ():
        members, citing = {member.unit for member in dossier.members}, defaultdict(list)
        for pdf, code, says in faulty:
            units = units_of(pdf.event)
            own_units: list[str | None] = [unit for unit in units if unit in members]
            if not units and pdf.cluster in {None, dossier.cluster.code(1)}:
                own_units = [None]
            for unit in own_units if pdf.event.on <= dossier.on else ():
                citing[code, says, unit].append(pdf.event)
        for (code, says, unit), events in citing.items():
            cites = phrase("Việc của {unit} dẫn {document}", unit=unit, document=says)
            yield dossier, Finding(
                code=code, clause=None, rule="", unit=unit, says=cites if unit else says,
                positions=tuple(sorted({event.position for event in events})),
                arose_on=min(event.on for event in events),
            )  # fmt: skip


def streams_outside_seasons(
    regulations: Iterable[str], clusters: Iterable[str], units: Iterable[str]
) -> list[str]:
    """Return the streams on which a season rests, whose papers count as its own."""
    return [
        *map(IssuedRegulation.stream_id, regulations),
        *map(Cluster.stream_id, clusters),
        *map(Unit.stream_id, units),
    ]


def _faults(pdf: CitedPdf) -> Iterator[tuple[str, str]]:
    verdict, head, title = pdf.report.verdict, pdf.report.head, f"«{pdf.document.printed}»"
    if verdict in FAULTY:
        fault = both(PAPER_VERDICTS[verdict].lower(), english(PAPER_VERDICTS[verdict]).lower())
        says = phrase(
            "{document}: {fault} (xét theo chứng thư sổ có hôm nay)", document=title, fault=fault
        )
        yield f"PAPER_{verdict}", says
    if differences := describe_mismatch(pdf.document, head.number, head.day):
        yield "PAPER_MISTYPED", join_messages(": ", [title, differences])

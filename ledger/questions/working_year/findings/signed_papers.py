"""Findings on the files that acts cite: faulty signatures, and a number or day typed otherwise.

They depend on certificates, which lie outside the journal. So no hearing file freezes them.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.unit import Unit
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both, joined
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.proofs.paper_signatures.verdicts import FAULTY, PAPER_VERDICTS
from ledger.questions.inspecting.signatures import CitedPdf, cited_pdfs, mistyped
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding


def of_signed_papers(
    ledger: Ledger, cut: Cut, dossiers: Sequence[Dossier]
) -> Iterator[tuple[Dossier, Finding]]:
    """Yield one finding for each fault of a paper and each unit whose act cites it."""
    if not dossiers:
        return
    streams = streams_outside_seasons(
        {of.rules.id for of in dossiers},
        (of.cluster.code(1) for of in dossiers),
        {member.unit for of in dossiers for member in of.members},
    )
    cited = cited_pdfs(ledger, dossiers[0].code, cut, streams)
    key = of_signed_papers, dossiers[0].code
    faulty = ledger.kept.cached(
        key, lambda: [(c, *f) for c in cited for f in _faults(c)], source=cited
    )
    for of in dossiers if faulty else ():
        members, citing = {member.unit for member in of.members}, defaultdict(list)
        for one, code, says in faulty:
            units = units_of(one.event)
            own: list[str | None] = [unit for unit in units if unit in members]
            if not units and one.cluster in {None, of.cluster.code(1)}:
                own = [None]
            for unit in own if one.event.on <= of.on else ():
                citing[code, says, unit].append(one.event)
        for (code, says, unit), events in citing.items():
            cites = phrase("Việc của {unit} dẫn {document}", unit=unit, document=says)
            yield of, Finding(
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


def _faults(cited: CitedPdf) -> Iterator[tuple[str, str]]:
    verdict, head, named = cited.report.verdict, cited.report.head, f"«{cited.document.printed}»"
    if verdict in FAULTY:
        fault = both(PAPER_VERDICTS[verdict].lower(), english(PAPER_VERDICTS[verdict]).lower())
        says = phrase(
            "{document}: {fault} (xét theo chứng thư sổ có hôm nay)", document=named, fault=fault
        )
        yield f"PAPER_{verdict}", says
    if differences := mistyped(cited.document, head.number, head.day):
        yield "PAPER_MISTYPED", joined(": ", [named, differences])

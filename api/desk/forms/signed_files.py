"""Check the digital signatures of the PDFs that a command would cite, for its preview page.

The user is warned, but not stopped, if a signature is faulty, if the file differs from the document
that the ledger generated, or if its number or date differs from the citation.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.proofs.paper_signatures.verdicts import FAULTY
from ledger.questions.inspecting.signatures import (
    AS_ISSUED,
    SignaturesView,
    describe_mismatch,
    papers_with_files,
    signatures_of,
)


class CitedSignatures(NamedTuple):
    """Each document's citation with the verdict on its signatures, and warnings for the user."""

    verdicts: list[tuple[str, SignaturesView]]
    notices: list[str]


def cited_signatures(ledger: Ledger, events: Sequence[AnyRecorded]) -> CitedSignatures:
    """Return the signature verdicts and warnings for the files cited by a dry run's events."""
    papers = papers_with_files(events)
    report = CitedSignatures([], [])
    answers = signatures_of(ledger, (paper.file for paper in papers))
    for paper in papers:
        if (answer := answers.get(str(paper.file))) is None:
            continue
        report.verdicts.append((paper.printed, answer))
        faults = (
            answer.says.lower() if answer.verdict in FAULTY else "",
            AS_ISSUED["DIFFERENT"].lower() if answer.as_issued == "DIFFERENT" else "",
            describe_mismatch(paper, answer.number, answer.day),
        )
        if says := "; ".join(filter(None, faults)):
            report.notices.append(
                f"«{paper.printed}»: {says}. Vẫn ghi được; người thanh tra sẽ thấy điều này"
            )
    return report

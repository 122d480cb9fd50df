"""Signature checks, shown on the check page, of the PDFs that a command would cite."""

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


class FilesChecked(NamedTuple):
    """Each document's line with the verdict on its file, and what its author is warned of."""

    verdicts: list[tuple[str, SignaturesView]]
    notices: list[str]


def files_checked(ledger: Ledger, events: Sequence[AnyRecorded]) -> FilesChecked:
    """Return the signature verdicts and warnings for the files that rehearsed events cite."""
    papers = papers_with_files(events)
    report = FilesChecked([], [])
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

"""The numbers by which a deduction cites reprimands, also those that are recorded later."""

from typing import Annotated

from pydantic import AfterValidator

from ledger.aggregates.scorecard import NotedPaper, SelfScoreSubmitted
from ledger.kernel.fields import Called
from ledger.kernel.values import DocumentRef, Text, fold_marks, numbers_cited
from ledger.tables.cited_papers import read_note


def _with_numbers(text: str) -> str:
    if not numbers_cited(text):
        raise ValueError("cần số và ký hiệu của văn bản, như 412/UBND-VP")
    return text


CitedNumbers = Annotated[
    Annotated[Text, AfterValidator(_with_numbers)] | None,
    Called(
        "Trừ theo văn bản số",
        "Số, ký hiệu của văn bản phê bình, nhắc nhở. Nếu nâng điểm: văn bản được trả lại điểm.",
        "412/UBND-VP",
    ),
]


def numbered(cited: str | None) -> list[DocumentRef]:
    """Return a reference to each document that some numbers cite."""
    return [DocumentRef(printed=f"Văn bản số {n}") for n in numbers_cited(cited or "")]


def with_noted_papers(sent: SelfScoreSubmitted) -> SelfScoreSubmitted:
    """Return a self-score with the documents for which its notes say that the unit deducted points.

    A document needs its number and symbol. On a criterion that is not for deductions, the note must
    also speak of deducting, since it may cite a reprimand only to say that the fault was mended.
    """
    penalties = {line.criterion for line in sent.lines if line.type == "penalty"}
    papers = tuple(
        NotedPaper(criterion=note.criterion, number=mention.number, amount=mention.amount)
        for note in sent.notes
        for mention in read_note(note.note).mentions
        if "/" in mention.number and mention.may_reprimand and not mention.is_spared
        if note.criterion in penalties
        or mention.amount
        or "tru diem" in fold_marks(mention.sentence)
    )
    return sent.model_copy(update={"noted_papers": papers}) if papers else sent

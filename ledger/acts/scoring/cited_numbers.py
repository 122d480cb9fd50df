"""Read the document numbers, such as 412/UBND-VP, by which a deduction cites reprimands.

A number is only text, so it can cite a reprimand that is recorded later.
"""

from decimal import Decimal
from typing import Annotated

from pydantic import AfterValidator

from ledger.aggregates.scorecard import NotedPaper, SelfScoreSubmitted
from ledger.kernel import patterns as re
from ledger.kernel.fields import Called
from ledger.kernel.values import DocumentRef, Text, numbers_cited
from ledger.text.cited_papers import CitedDocument, parse_note

_CONSONANT = "[BCDĐGHKLMNPQRSTVX]"
_INITIALS = (
    rf"(?:{_CONSONANT}{{1,8}}|[QTHĐ]U|CA[HPQTX]?"
    rf"|{_CONSONANT}{{0,4}}(?:UB|YT|ANTT|ATGT|ATTP|QLDA){_CONSONANT}{{0,6}})\d{{0,2}}"
)
"""One part of a symbol such as UBND-VP. Only known ones may have vowels, so no name matches."""
_OFFICIAL_NUMBER = re.compile(
    rf"\d{{1,5}}[a-z]?/(?:20\d\d/)?{_INITIALS}(?:[-/&.]{_INITIALS}){{0,3}}"
)
_DEDUCTS = re.compile(
    r"(?<!loại )(?<!ngoại )(?<!diệt )(?<!phòng )(?<!bài )\btr[ừu](?: đi)?:? ?"
    r"(?:[-−–]?(?P<amount>\d{1,4}(?:[.,]\d\d?)?) ?)?(?:điểm|diem|đ|theo)\b"
)
"""The verb «trừ» (deduct), but not its compounds, which mean to exclude or to eradicate."""


def _require_document_number(text: str) -> str:
    if not numbers_cited(text):
        raise ValueError("cần số và ký hiệu của văn bản, như 412/UBND-VP")
    return text


CitedNumbers = Annotated[
    Annotated[Text, AfterValidator(_require_document_number)] | None,
    Called(
        "Trừ theo văn bản số",
        "Số, ký hiệu của văn bản phê bình, nhắc nhở. Nếu nâng điểm: văn bản được trả lại điểm.",
        "412/UBND-VP",
    ),
]


def documents_from_numbers(numbers: str | None) -> list[DocumentRef]:
    """Return a reference to each document that some numbers cite."""
    return [DocumentRef(printed=f"Văn bản số {n}") for n in numbers_cited(numbers or "")]


def with_noted_papers(submission: SelfScoreSubmitted) -> SelfScoreSubmitted:
    """Return a self-score with the documents for which its notes say that the unit deducted points.

    They can never be erased from the event, so only an official number is taken: «12/UBND-VP», not
    the address «12/Nguyễn-Trãi». On a criterion that is not for deductions, the note must also
    speak of deducting, since it may cite a reprimand only to say that the fault was mended. A
    document is left out ("spared") if the note says that it costs nothing.
    """
    penalties = {line.criterion for line in submission.lines if line.type == "penalty"}
    papers = []
    for note in submission.notes:
        for mention in parse_note(note.note).mentions:
            is_official = _OFFICIAL_NUMBER.fullmatch(mention.number)
            if not (is_official and mention.may_reprimand) or mention.is_spared:
                continue
            if note.criterion in penalties or _speaks_of_deducting(mention):
                papers.append(
                    NotedPaper(
                        criterion=note.criterion, number=mention.number, amount=mention.amount
                    )
                )
    return submission.model_copy(update={"noted_papers": tuple(papers)}) if papers else submission


def _speaks_of_deducting(mention: CitedDocument) -> bool:
    """Return whether the sentence that cites a document speaks of deducting points.

    If both the verb and the citation have an amount, these must agree: «3 điểm» can mean 3 sites.
    """
    amounts = (verb["amount"] for verb in _DEDUCTS.finditer(mention.sentence.lower()))
    return any(
        not (amount and mention.amount) or Decimal(amount.replace(",", ".")) == mention.amount
        for amount in amounts
    )

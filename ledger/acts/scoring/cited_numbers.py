"""The numbers by which a deduction cites reprimands, also those that are recorded later."""

from typing import Annotated

from pydantic import AfterValidator

from ledger.kernel.fields import Called
from ledger.kernel.values import DocumentRef, Text, numbers_cited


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

"""Acts on regulations (quy định): an office issues its own rules."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.needed import Needed
from ledger.acts.rights import ADMIN, REGISTRY
from ledger.aggregates.issued_regulation import IssuedRegulation, regulation_stream
from ledger.fields import Called
from ledger.journal.journal import Receipt
from ledger.rulebook.regulation import from_text
from ledger.terms import CouncilCode, Document


@act(
    "regulation.issue",
    "regulations",
    says="Ban hành quy định",
    may=(ADMIN, REGISTRY),
    names=("council",),
    then=("season.adopt-regulation",),
)
def issue(
    desk: Desk,
    *,
    text: Annotated[str, Called("Tệp quy định", "Nội dung của tệp quy định.")],
    council: CouncilCode | None = None,
    document: Annotated[Document | None, Needed("phải dẫn văn bản ban hành")] = None,
) -> Receipt:
    """Issue a regulation, so that seasons can adopt it."""
    rules = from_text(text)
    return desk.decide(
        IssuedRegulation,
        regulation_stream(rules.id),
        lambda s: s.issue(rules, text, council=council, document=document),
    )

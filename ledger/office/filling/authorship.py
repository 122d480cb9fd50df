"""Whose act a file is (người ban hành): read from its letterhead, or asked where that differs."""

import re
from collections.abc import Collection, Mapping

from ledger.aggregates.body import BodyKind
from ledger.office.desk.choices import Choices
from ledger.questions.organising.issuers import is_namesake, issuer_among, issuer_initials
from ledger.tables.headings import plain

AUTHOR = "on_behalf_of"
_PARTY = {
    BodyKind.PARTY_ORG_COMMITTEE: r"\bban to chuc\b",
    BodyKind.PARTY_INSPECTION: r"\b(?:uy ban kiem tra|ubkt)\b",
    BodyKind.PARTY_COMMITTEE: r"\b(?:(?:dang|chi) bo|(?:dang|chi|quan|huyen|thi|thanh|tinh) uy)\b",
}


def party_kind(name: str) -> BodyKind | None:
    """Return what kind of party body a name is; None if it is none.

    >>> [party_kind(name) for name in ("THÀNH ỦY MẪU", "ỦY BAN NHÂN DÂN QUẬN MẪU")]
    [<BodyKind.PARTY_COMMITTEE: 'PARTY_COMMITTEE'>, None]
    """
    return next((kind for kind, words in _PARTY.items() if re.search(words, plain(name))), None)


def author_read(issuer: str, document: str, choices: Choices, names: Mapping[str, str]) -> str:
    """Return the only body for which the act can be entered that a paper names; else nothing."""
    if not choices.behalf:
        return ""
    possible: Collection[str] = choices.names("behalf")
    if not choices.entered:
        # Units are among the names: a ward has the same symbol as the committee above it.
        read = issuer_among(issuer_initials(document, issuer), names)
        if read and read in possible and not is_namesake(issuer, names[read]):
            return read
    named = [code for code in possible if issuer and names.get(code.partition(":")[0]) == issuer]
    return named[0] if len(named) == 1 else ""

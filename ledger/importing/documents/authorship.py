"""Whose act a file is (người ban hành): by its letterhead; and whose a listed paper is."""

from collections.abc import Collection, Mapping

from ledger.aggregates.body import BodyKind
from ledger.desk.forms.choices import Choices
from ledger.kernel import patterns as re
from ledger.questions.organising.issuers import is_namesake, issuer_among, issuer_initials
from ledger.tables.candidates import NO, YES, choose
from ledger.tables.headings import plain
from ledger.tables.table import RowReading

AUTHOR = "on_behalf_of"
_PARTY = {
    BodyKind.PARTY_ORG_COMMITTEE: r"\bban to chuc\b",
    BodyKind.PARTY_INSPECTION: r"\b(?:uy ban kiem tra|ubkt)\b",
    BodyKind.PARTY_COMMITTEE: r"\b(?:(?:dang|chi) bo|(?:dang|chi|quan|huyen|thi|thanh|tinh) uy)\b",
}
_SIGNER = re.compile(r"^(?:pho )?(?:chu tich|giam doc) ")
_OF_DEPARTMENT = re.compile(r"\d ?/ ?(?:[A-ZĐ]+-)?S[A-ZĐ]")
_HIGHER = ("ubnd thanh pho", "ubnd tp", "ubnd tinh", "so", "bo", "chinh phu", "thu tuong")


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


def is_of_another(row: RowReading, choices: Choices) -> bool:
    """Tell whether another body than the organiser issued a row's paper; ask if that is unclear."""
    issuer, rules = _body(row.said("issuer")), choices.rules
    called = rules.name_of("DISTRICT")
    registered = choices.bodies_of(BodyKind.DISTRICT)
    own = [_body(name) for name in (called, *registered)]
    # A province's own paper may be «UBND tỉnh …» in a spelling that the ledger does not have.
    higher = [kind for kind in _HIGHER if not any(_begins(name, kind) for name in own)]
    asks = f"có tính là của {(*registered, called)[0]} không?"
    options = {YES: "có", NO: "không, không dùng để chấm điểm"}
    if not issuer:  # the symbol of a Sở only suggests one
        if not ("so" in higher and _OF_DEPARTMENT.search(row.said("printed"))):
            return False
        at = row.at("printed", "ký hiệu giống của một Sở")
        return choose(row.table, at, f"Văn bản {row.said('printed')} {asks}", options) == NO
    if any(_begins(_body(name), issuer) for name in (called, *registered)):
        return False
    if not registered and _begins(issuer, _body(called)):
        return False
    if any(_begins(issuer, kind) for kind in higher):
        return True
    at = row.at("issuer", "không rõ có phải cơ quan tổ chức thi đua")
    return choose(row.table, at, f"Văn bản của «{row.said('issuer')}» {asks}", options) == NO


def _body(name: str) -> str:
    return _SIGNER.sub("", plain(name)).replace("uy ban nhan dan", "ubnd")


def _begins(name: str, words: str) -> bool:
    return f"{name} ".startswith(f"{words} ")

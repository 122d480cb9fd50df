"""Work out which organisation issued a document (người ban hành).

A file's author is read from its letterhead; that of a listed document, from its row.
"""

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
    """Return the kind of Party organisation that a name denotes, or None if it denotes none.

    >>> [party_kind(name) for name in ("THÀNH ỦY MẪU", "ỦY BAN NHÂN DÂN QUẬN MẪU")]
    [<BodyKind.PARTY_COMMITTEE: 'PARTY_COMMITTEE'>, None]
    """
    return next((kind for kind, words in _PARTY.items() if re.search(words, plain(name))), None)


def author_read(issuer: str, document: str, choices: Choices, names: Mapping[str, str]) -> str:
    """Return the code of the issuer that a document names; empty unless exactly one matches.

    Only organisations on whose behalf the command may be entered are considered.
    """
    if not choices.behalf:
        return ""
    possible: Collection[str] = choices.names("behalf")
    if not choices.entered:
        # Units are among the names: a ward has the same symbol as the committee above it.
        issuer_code = issuer_among(issuer_initials(document, issuer), names)
        if issuer_code and issuer_code in possible and not is_namesake(issuer, names[issuer_code]):
            return issuer_code
    matches = [code for code in possible if issuer and names.get(code.partition(":")[0]) == issuer]
    return matches[0] if len(matches) == 1 else ""


def is_of_another(row: RowReading, choices: Choices) -> bool:
    """Return whether a row's document was not issued by the organiser; ask if unclear."""
    issuer, rules = _normalise_body(row.text_unless_none("issuer")), choices.rules
    organiser = rules.name_of("DISTRICT")
    registered_names = choices.bodies_of(BodyKind.DISTRICT)
    own_names = [_normalise_body(name) for name in (organiser, *registered_names)]
    # If the organiser is itself a province, «UBND tỉnh …» may be its own name in another spelling.
    higher = [kind for kind in _HIGHER if not any(_begins(name, kind) for name in own_names)]
    question = f"có tính là của {(*registered_names, organiser)[0]} không?"
    options = {YES: "có", NO: "không, không dùng để chấm điểm"}
    if not issuer:  # a symbol like that of a provincial department (Sở) is only a hint
        if not ("so" in higher and _OF_DEPARTMENT.search(row.text_unless_none("printed"))):
            return False
        fault = row.at("printed", "ký hiệu giống của một Sở")
        return (
            choose(
                row.table, fault, f"Văn bản {row.text_unless_none('printed')} {question}", options
            )
            == NO
        )
    if any(_begins(_normalise_body(name), issuer) for name in (organiser, *registered_names)):
        return False
    if not registered_names and _begins(issuer, _normalise_body(organiser)):
        return False
    if any(_begins(issuer, kind) for kind in higher):
        return True
    fault = row.at("issuer", "không rõ có phải cơ quan tổ chức thi đua")
    return (
        choose(
            row.table, fault, f"Văn bản của «{row.text_unless_none('issuer')}» {question}", options
        )
        == NO
    )


def _normalise_body(name: str) -> str:
    return _SIGNER.sub("", plain(name)).replace("uy ban nhan dan", "ubnd")


def _begins(name: str, words: str) -> bool:
    return f"{name} ".startswith(f"{words} ")

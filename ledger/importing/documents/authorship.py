"""Work out which organisation issued a document (người ban hành).

A file's author is read from its letterhead; that of a listed document, from its row. A document's
"symbol" is the part of its number that has the issuer's initials, as UBND-VP in 305/UBND-VP.
`Choices` is what the user may choose in the command's form; `choices.names("behalf")` are the
organisations for which they may enter it. The "organiser" (`DISTRICT`) runs the competition.
Patterns match names in lower case without diacritics; «ubnd» is a People's Committee.
"""

from collections.abc import Collection, Mapping

from ledger.aggregates.body import BodyKind
from ledger.desk.forms.choices import Choices
from ledger.kernel import patterns as re
from ledger.questions.organising.issuers import is_namesake, issuer_among, issuer_initials
from ledger.tables.choice_questions import NO, YES, choose
from ledger.tables.headings import normalised_text
from ledger.tables.table import RowReading

AUTHOR = "on_behalf_of"
_PARTY = {
    BodyKind.PARTY_ORG_COMMITTEE: r"\bban to chuc\b",
    BodyKind.PARTY_INSPECTION: r"\b(?:uy ban kiem tra|ubkt)\b",
    BodyKind.PARTY_COMMITTEE: r"\b(?:(?:dang|chi) bo|(?:dang|chi|quan|huyen|thi|thanh|tinh) uy)\b",
}
_SIGNER = re.compile(r"^(?:pho )?(?:chu tich|giam doc) ")  # (deputy) chair or director of …
_DEPARTMENT_SYMBOL = re.compile(r"\d ?/ ?(?:[A-ZĐ]+-)?S[A-ZĐ]")
# The committee of a city or province, a department, a ministry, the government, the premier.
_HIGHER_AUTHORITIES = (
    "ubnd thanh pho",
    "ubnd tp",
    "ubnd tinh",
    "so",
    "bo",
    "chinh phu",
    "thu tuong",
)


def party_kind(name: str) -> BodyKind | None:
    """Return the kind of Party organisation that a name denotes, or None if it denotes none.

    >>> [party_kind(name) for name in ("THÀNH ỦY MẪU", "ỦY BAN NHÂN DÂN QUẬN MẪU")]
    [<BodyKind.PARTY_COMMITTEE: 'PARTY_COMMITTEE'>, None]
    """
    return next(
        (kind for kind, words in _PARTY.items() if re.search(words, normalised_text(name))), None
    )


def read_author(issuer: str, document: str, choices: Choices, names: Mapping[str, str]) -> str:
    """Return the code of the issuer that a document names; empty unless exactly one matches.

    `issuer` is the letterhead's name, `document` the text that cites it, and `names` has names by
    code. Only organisations on whose behalf the command may be entered are considered.
    """
    if not choices.behalf:
        return ""
    possible: Collection[str] = choices.names("behalf")
    acts_by_own_right = not choices.enterable_bodies  # rather than as another organisation's clerk
    if acts_by_own_right:
        # Match initials among all `names`, units too: a ward shares those of the committee above.
        issuer_code = issuer_among(issuer_initials(document, issuer), names)
        if issuer_code and issuer_code in possible and not is_namesake(issuer, names[issuer_code]):
            return issuer_code
    matches = [code for code in possible if issuer and names.get(code.partition(":")[0]) == issuer]
    return matches[0] if len(matches) == 1 else ""


def has_other_issuer(row: RowReading, choices: Choices) -> bool:
    """Return whether a row's document was not issued by the organiser; ask if unclear."""
    issuer = _normalise_body(row.text_unless_none("issuer"))
    organiser = choices.rules.name_of("DISTRICT")
    registered_names = choices.bodies_of(BodyKind.DISTRICT)
    own_names = [_normalise_body(name) for name in (organiser, *registered_names)]
    # If the organiser is itself a province, «UBND tỉnh …» may be its own name in another spelling.
    higher = [
        kind
        for kind in _HIGHER_AUTHORITIES
        if not any(_starts_with_words(name, kind) for name in own_names)
    ]
    organiser_label = next(iter(registered_names), organiser)
    question = f"có tính là của {organiser_label} không?"  # "does it count as the organiser's?"
    options = {YES: "có", NO: "không, không dùng để chấm điểm"}  # NO: "do not use it for scoring"
    if not issuer:
        # Without an issuer, ask only if the symbol is like that of a higher department (Sở).
        is_department_higher = "so" in higher
        if not (
            is_department_higher and _DEPARTMENT_SYMBOL.search(row.text_unless_none("printed"))
        ):
            return False
        fault = row.fault_at("printed", "ký hiệu giống của một Sở")
        subject = f"Văn bản {row.text_unless_none('printed')}"
        return choose(row.table, fault, f"{subject} {question}", options) == NO
    # The issuer may shorten the organiser's name or, if only a generic name is known, extend it.
    if any(_starts_with_words(name, issuer) for name in own_names):
        return False
    if not registered_names and _starts_with_words(issuer, _normalise_body(organiser)):
        return False
    if any(_starts_with_words(issuer, kind) for kind in higher):
        return True
    fault = row.fault_at("issuer", "không rõ có phải cơ quan tổ chức thi đua")
    subject = f"Văn bản của «{row.text_unless_none('issuer')}»"
    return choose(row.table, fault, f"{subject} {question}", options) == NO


def _normalise_body(name: str) -> str:
    return _SIGNER.sub("", normalised_text(name)).replace("uy ban nhan dan", "ubnd")


def _starts_with_words(name: str, words: str) -> bool:
    return f"{name} ".startswith(f"{words} ")

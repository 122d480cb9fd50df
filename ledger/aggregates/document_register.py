"""Document register (sổ theo dõi văn bản): which cited documents are no longer valid as issued.

    DocumentReplaced, DocumentCorrected*, DocumentRecalled       of any document that an event cites

Issued documents are never edited. A document with an error of content is replaced by another of
equivalent form, an error of form is corrected by an official letter (công văn), and a document
issued by mistake is recalled (NĐ 30/2020 Đ.18.3). Decisions based on the document stay as recorded;
the register records what happened to it. People cite one document in many ways, so this module
also decides whether two references mean the same document. Stream: `paper/<season>`.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import lru_cache
from hashlib import sha256
from typing import Annotated, Literal, NamedTuple, Self

from ledger.kernel import patterns as re
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document, UnitCode
from ledger.kernel.values import (
    PRINTED_DAY,
    PRINTED_SUBJECT,
    DocumentRef,
    fold_accents,
    printed_day,
    printed_number,
)

Fate = Literal["REPLACED", "CORRECTED", "RECALLED"]
PaperForm = Literal[
    "DECISION", "OFFICIAL_LETTER", "SUBMISSION", "REPORT", "MINUTES", "NOTICE", "GUIDANCE", "PLAN",
    "OTHER",
]  # fmt: skip
FORMS: dict[PaperForm, str] = {
    "DECISION": "quyết định",
    "OFFICIAL_LETTER": "công văn",
    "SUBMISSION": "tờ trình",
    "REPORT": "báo cáo",
    "MINUTES": "biên bản",
    "NOTICE": "thông báo",
    "GUIDANCE": "hướng dẫn",
    "PLAN": "kế hoạch",
    "OTHER": "loại khác",
}
name_codes(PaperForm, FORMS)
FormOfPaper = Annotated[PaperForm, Called("Hình thức", "Loại văn bản.")]
Replacement = Annotated[
    DocumentRef, Called("Văn bản thay thế", "Văn bản mới, ghi như trên bản giấy.")
]
Correction = Annotated[
    DocumentRef, Called("Công văn đính chính", "Công văn đính chính, ghi như trên bản giấy.")
]
Recall = Annotated[
    DocumentRef, Called("Văn bản thu hồi", "Văn bản quyết định thu hồi, ghi như trên bản giấy.")
]
LEGAL_BASIS = "Nghị định 30/2020/NĐ-CP Điều 18 khoản 3"
_REASON_REQUIRED = "phải nêu lý do"


class DocumentReplaced(Event, topic="paper.replaced.v1", called="văn bản được thay thế"):
    """A document with an error of content was replaced by another of equivalent form."""

    identity = ("document",)
    sets = ()
    rests_on = ()
    asked_as = (("form", "replacement_form"),)

    document: Document
    form: FormOfPaper
    replacement: Replacement
    units: tuple[UnitCode, ...] = ()
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.document.printed} được thay thế bằng {self.replacement.printed}, "
            f"cùng hình thức {FORMS[self.form]}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the units that the document is about."""
        return self.units


class DocumentCorrected(Event, topic="paper.corrected.v1", called="văn bản được đính chính"):
    """A document with an error of form was corrected by an official letter (đính chính)."""

    identity = ("document",)
    sets = ()
    rests_on = ()

    document: Document
    letter: Correction
    units: tuple[UnitCode, ...] = ()
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"{self.document.printed} được đính chính bằng công văn {self.letter.printed}"

    def concerns(self) -> tuple[str, ...]:
        """Return the units that the document is about."""
        return self.units


class DocumentRecalled(Event, topic="paper.recalled.v1", called="văn bản bị thu hồi"):
    """A document was recalled (thu hồi) by another."""

    identity = ("document",)
    sets = ()
    rests_on = ()

    document: Document
    recall: Recall
    units: tuple[UnitCode, ...] = ()
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"{self.document.printed} bị thu hồi theo {self.recall.printed}"

    def concerns(self) -> tuple[str, ...]:
        """Return the units that the document is about."""
        return self.units


class RegisterEntry(NamedTuple):
    """A register entry: `document` was replaced, corrected or recalled by the document `by`."""

    document: DocumentRef
    fate: Fate
    by: DocumentRef
    position: int
    season: str = ""

    def words(self) -> str:
        """Describe the register entry in plain Vietnamese."""
        return f"{self.document.printed} {_FATES[self.fate]} {self.by.printed}"


_FATES: dict[Fate, str] = {
    "REPLACED": "được thay thế bằng",
    "CORRECTED": "được đính chính bằng",
    "RECALLED": "bị thu hồi theo",
}


def invalidating_entry(
    document: DocumentRef, entries: Iterable[RegisterEntry], season: str
) -> RegisterEntry | None:
    """Return the register entry that recalled or replaced a document, or None if it is in force.

    Document numbers restart every year. So unless both references state a year, an entry matches
    only if it is in the register of `season`.
    """
    for entry in entries:
        both_state_year = states_year(document) and states_year(entry.document)
        is_comparable = both_state_year or entry.season == season
        if (
            is_comparable
            and entry.fate != "CORRECTED"
            and is_same_document(entry.document, document)
        ):
            return entry
    return None


def states_year(document: DocumentRef) -> bool:
    """Return whether a reference says in which year its document was issued."""
    return _identity(document).year is not None


def normalised_number(document: DocumentRef) -> str:
    """Return a document's normalised "number/symbol", or an empty string if either is unknown."""
    return _identity(document).number


def is_same_numbered_document(first: DocumentRef, second: DocumentRef) -> bool:
    """Return whether two references have the same, non-empty number and mean the same document."""
    return normalised_number(first) == normalised_number(second) != "" and is_same_document(
        first, second
    )


def is_same_document_ignoring_day(first: DocumentRef | None, second: DocumentRef | None) -> bool:
    """Return whether two references mean the same numbered document, whatever their days.

    Number and symbol must match; issuers and years, where known, must not conflict. The days may
    differ, as those of a document and its corrected copy do.
    """
    if not (first and second):
        return False
    days = (paper.date or printed_day(paper.printed) for paper in (first, second))
    years = {day.year for day in days if day}
    return len(years) <= 1 and is_same_numbered_document(
        _without_date(first), _without_date(second)
    )


def _without_date(paper: DocumentRef) -> DocumentRef:
    return paper.model_copy(update={"date": None, "printed": PRINTED_DAY.sub("", paper.printed)})


def is_same_document(first: DocumentRef, second: DocumentRef) -> bool:
    """Return whether two references, which may be incomplete, mean the same document.

    They do if issuer, number, symbol and year agree. With less information, the number and symbol
    or the title must match, and the dates and issuers must not conflict. A shortened issuer, such
    as «UBND quận», matches a longer name that contains it.
    """
    first_id = _identity(first)
    second_id = _identity(second)
    first_key = first.key()
    second_key = second.key()
    if first_key and second_key:
        if first_key[1:] != second_key[1:]:  # number, symbol and year
            return False
        if first_id.issuer == second_id.issuer:
            return True
    short, long = sorted((first_id.issuer, second_id.issuer), key=len)
    days_agree = _may_match(first_id.day, second_id.day)
    years_agree = _may_match(first_id.year, second_id.year)
    if not (days_agree and years_agree and f" {short}" in f" {long}"):
        return False
    same_title = first.printed.casefold() == second.printed.casefold()
    # Documents can share a title until they are numbered.
    if not (first_id.number and second_id.number):
        return same_title and _may_match(first.sha256, second.sha256)
    return same_title or first_id.number == second_id.number


def _may_match(first: object, second: object) -> bool:
    """Return whether two details are equal, or either is unknown."""
    return first is None or second is None or first == second


def document_index_keys(document: DocumentRef) -> set[object]:
    """Return index keys for finding a document without comparing it with every other.

    Any two references that `is_same_document` matches share at least one key.
    """
    key = document.key()
    marks = document.printed.casefold(), normalised_number(document), key and key[1:]
    return {mark for mark in marks if mark}


def distinct_documents(documents: Iterable[DocumentRef]) -> list[DocumentRef]:
    """Remove repeated references to the same document, keeping the first reference to each."""
    distinct: list[DocumentRef] = []
    for document in documents:
        if not any(is_same_document(document, earlier) for earlier in distinct):
            distinct.append(document)
    return distinct


class _Identity(NamedTuple):
    """The normalised details that identify a document, from a reference's fields or its title."""

    number: str
    day: date | None
    year: int | None
    issuer: str


_AFTER_SYMBOL = re.compile(
    r"(?i)^\s*((?:phường|xã|thị trấn|thị xã|quận|huyện|thành phố|tỉnh) .+?(?= năm \d|[(,]|$))?"
    r"\s*(?:năm (\d{4}))?"
)
"""The place and the year that may follow a symbol: «12/BC-UBND phường Mẫu năm 2024»."""


_SPACED = re.compile(r"(?<=[\dA-ZĐ]) ?([/-]) ?(?=[A-ZĐ]{2,}(?: ?[/-]|,| ngày| của|$))")
"""A slash or hyphen inside a number and symbol, with spaces around it: «204 - TB/QU»."""
_LONG_NAMES = re.compile(
    r"\b(?:(?:uy ban|hoi dong) nhan dan|van phong|thanh pho|thi dua khen thuong)\b"
)
"""Parts of issuers' names that are often abbreviated to their initials."""


@lru_cache(maxsize=4096)  # lists compare each document with all others
def _identity(document: DocumentRef) -> _Identity:
    title = _SPACED.sub(r"\1", document.printed)
    title_parts = printed_number(title)
    number = document.number or title_parts.get("number")
    symbol = document.symbol or title_parts.get("symbol")
    bare = PRINTED_DAY.sub("", PRINTED_SUBJECT.sub("", title))
    after_symbol = bare.partition(symbol)[2] if symbol else ""
    place, year_text = _AFTER_SYMBOL.findall(after_symbol)[0]
    printed_year = int(year_text) if year_text else None
    issuer = document.issuer or bare.partition(" của ")[2] or place
    day = document.date or printed_day(title)
    words = "".join(f"{word} " for word in re.findall(r"\w+", fold_accents(issuer)))
    full_number = f"{number.lstrip('0')}/{symbol}" if number and symbol else ""
    return _Identity(
        number=fold_accents(full_number).replace(" ", ""),
        day=day,
        year=day.year if day else printed_year,
        issuer=_LONG_NAMES.sub(lambda name: "".join(word[0] for word in name[0].split()), words),
    )


def paper_code(document: DocumentRef) -> str:
    """Return a short hash that serves as the lookup code of a cited document.

    It is computed from issuer, number, symbol and year, or from the printed title if any is
    missing.
    """
    key = document.key() or (document.printed.casefold(),)
    return sha256("\n".join(map(str, key)).encode()).hexdigest()[:16]


@dataclass(frozen=True, kw_only=True)
class PaperRegister(State, kind="paper", key=("season",), called="sổ theo dõi văn bản năm {0}"):
    """A season's replacements, corrections and recalls of documents, in recording order."""

    noted: tuple[RegisterEntry, ...] = ()

    def replace_paper(
        self,
        document: DocumentRef,
        replacement: DocumentRef | None,
        *,
        form: PaperForm,
        replacement_form: PaperForm,
        units: Sequence[str] = (),
        reason: str | None,
    ) -> DocumentReplaced:
        """Record that a document was replaced by another of equivalent form.

        Raises Refused if either is no longer in force, if they are the same document or differ in
        form, or if the replacement or the reason is missing.
        """
        faults = Faults()
        with faults.at():
            self._require_in_force(document)
        other = faults.require_justification(
            replacement, "thay thế văn bản phải dẫn văn bản thay thế", field="replacement"
        )
        if replacement and faults.check(
            not is_same_document(document, replacement),
            "văn bản thay thế phải là văn bản khác",
            field="replacement",
        ):
            with faults.at():
                self._require_in_force(replacement, field="replacement")
        faults.check(
            form == replacement_form,
            f"{FORMS[form]} phải được thay thế bằng văn bản có hình thức tương đương, không "
            f"bằng {FORMS[replacement_form]} ({LEGAL_BASIS})",
            field="replacement_form",
        )
        faults.require_justification(reason, _REASON_REQUIRED, field="reason")
        faults.refuse()
        return DocumentReplaced(
            document=document,
            form=form,
            replacement=other,
            units=tuple(units),
            reason=reason,
        )

    def correct(
        self,
        document: DocumentRef,
        letter: DocumentRef | None,
        *,
        units: Sequence[str] = (),
        reason: str | None,
    ) -> DocumentCorrected:
        """Record that an official letter corrected the document, which stays in force."""
        faults = Faults()
        with faults.at():
            self._require_in_force(document)
        cited_letter = faults.require_justification(
            letter, f"đính chính văn bản phải dẫn công văn ({LEGAL_BASIS})", field="letter"
        )
        faults.require_justification(reason, _REASON_REQUIRED, field="reason")
        faults.refuse()
        return DocumentCorrected(
            document=document, letter=cited_letter, units=tuple(units), reason=reason
        )

    def recall(
        self,
        document: DocumentRef,
        recall: DocumentRef | None,
        *,
        units: Sequence[str] = (),
        reason: str | None,
    ) -> DocumentRecalled:
        """Record that `document`, which must still be in force, was recalled by `recall`."""
        faults = Faults()
        with faults.at():
            self._require_in_force(document)
        cited_recall = faults.require_justification(
            recall, f"thu hồi văn bản phải dẫn văn bản thu hồi ({LEGAL_BASIS})", field="recall"
        )
        faults.require_justification(reason, _REASON_REQUIRED, field="reason")
        faults.refuse()
        return DocumentRecalled(
            document=document, recall=cited_recall, units=tuple(units), reason=reason
        )

    def _require_in_force(self, document: DocumentRef, *, field: str = "document") -> None:
        if entry := invalidating_entry(document, self.noted, self.code(1)):
            fate = "được thay thế" if entry.fate == "REPLACED" else "bị thu hồi"
            raise Refused(
                f"{document.printed} đã {fate} tại sự kiện số {entry.position}", field=field
            )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        fate: Fate
        match recorded.facts:
            case DocumentReplaced(document=document, replacement=cause):
                fate = "REPLACED"
            case DocumentCorrected(document=document, letter=cause):
                fate = "CORRECTED"
            case DocumentRecalled(document=document, recall=cause):
                fate = "RECALLED"
            case _:
                return self
        entry = RegisterEntry(document, fate, cause, recorded.position, season=self.code(1))
        return replace(self, noted=(*self.noted, entry))

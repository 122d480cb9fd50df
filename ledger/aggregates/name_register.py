"""Name register (sổ tên): when a person's name was stored or erased, but never the name itself.

    PersonNamed | NameErased

Names must be erasable, so they are stored outside the journal (`ledger.journal.beside.names`). The
person's code is in the erasable part of these events, as in all other events. Erasure is final, and
requires a law, a reason and a document. Stream: `name-register/<council>`.
"""

from dataclasses import dataclass
from typing import Annotated, Self

from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document, LegalBasis, Person
from ledger.kernel.values import DocumentRef

ERASED_NAME_LABEL = "đã xóa theo quy định"
"""What is shown in place of an erased name."""


class PersonNamed(Event, topic="name-register.person-named.v1", called="ghi tên vào kho tên"):
    """A person's name was stored, for the first time or in another spelling."""

    identity = ()
    sets = ()
    rests_on = ()

    again: Annotated[bool, Called("Ghi lại")] = False
    person: Person = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        verb = "Ghi lại" if self.again else "Ghi"
        return f"{verb} tên của một người vào kho tên; tên không nằm trong sổ cái"


class NameErased(Event, topic="name-register.name-erased.v1", called="xóa tên theo quy định"):
    """A person's name was erased by law."""

    identity = ()
    sets = ()
    rests_on = ()

    law: LegalBasis
    document: Document
    person: Person = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Xóa tên của một người khỏi kho tên theo {self.law}, theo {self.document.printed}"


@dataclass(frozen=True, kw_only=True)
class NameRegister(State, kind="name-register", key=("council",), called="sổ tên của Hội đồng {0}"):
    """A council's name register. It has no state: the caller looks up whether a name is stored."""

    def record_name(self, person: str, *, known: bool, erased: bool) -> PersonNamed:
        """Record that a person's name was stored. `known` means that one was stored before.

        Raises Refused if the person's name was `erased` by law.
        """
        if erased:
            raise Refused(
                f"tên của người mang mã {person} {ERASED_NAME_LABEL}, không ghi lại được",
                field="person",
            )
        return PersonNamed(person=person, again=known)

    def erase(
        self,
        person: str,
        *,
        known: bool,
        erased: bool,
        law: str | None,
        reason: str | None,
        document: DocumentRef | None,
    ) -> NameErased:
        """Record the legal erasure of a person's name.

        Raises Refused if the name is already `erased` or was never stored (not `known`), or if the
        law, reason or document is missing.
        """
        if erased:
            raise Refused(f"tên của người mang mã {person} {ERASED_NAME_LABEL}", field="person")
        if not known:
            raise Refused(f"kho tên không có tên của người mang mã {person}", field="person")
        faults = Faults()
        basis = faults.require(law, "xóa tên phải nêu căn cứ pháp luật", field="law")
        stated_reason = faults.require_reason(reason, "xóa tên")
        paper = faults.require_document(document, "xóa tên")
        faults.refuse()
        return NameErased(law=basis, document=paper, person=person, reason=stated_reason)

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the state unchanged, because no command depends on this stream's events."""
        del recorded
        return self

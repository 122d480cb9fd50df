"""Issued regulation (quy định đã ban hành): an office's own rules, kept as their file.

    RegulationIssued

An id is used once. A correction is a regulation with a new id that names the one it replaces.
Stream: `regulation/<id>`.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Self

from pydantic import Field

from ledger.events import AnyRecorded, Event, State
from ledger.fields import FOR_PROGRAMS, Called
from ledger.refusals import Faults
from ledger.rulebook.regulation import SHIPPED, Regulation
from ledger.terms import CouncilCode, Document
from ledger.values import Code, DocumentRef, Text

REGULATIONS = "regulation/"
"""The prefix of the streams of all issued regulations."""


def regulation_stream(id: str) -> str:  # noqa: A002 — the word that fits
    """Return the stream of an issued regulation."""
    return f"{REGULATIONS}{id}"


class RegulationIssued(Event, topic="regulation.issued.v1", called="ban hành quy định"):
    """A regulation was issued. `text` is its file, and `digest` the SHA-256 of that in UTF-8.

    Without a `council`, the seasons of any council can adopt it.
    """

    title: Annotated[Text, Called("Tên quy định")]
    text: Annotated[str, Called("Tệp quy định"), FOR_PROGRAMS]
    digest: Annotated[str, Field(pattern="^[0-9a-f]{64}$"), Called("Mã kiểm SHA-256")]
    replaces: Annotated[Code | None, Called("Thay thế quy định")] = None
    council: CouncilCode | None = None
    document: Document

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        old = f"quy định {self.replaces}" if self.replaces in SHIPPED else "bản đã ban hành trước"
        instead = f", thay thế {old}" if self.replaces else ""
        return f"Ban hành «{self.title}»{instead}, theo {self.document.printed}"


@dataclass(frozen=True, kw_only=True)
class IssuedRegulation(State, kind="regulation", called="quy định {0}"):
    """What was issued under an id; None if nothing was, or if that was declared an error."""

    issued: RegulationIssued | None = None

    @property
    def council(self) -> str | None:
        """Return the only council whose seasons can adopt it; None: those of any council can."""
        return self.issued.council if self.issued else None

    def issue(
        self, rules: Regulation, text: str, *, council: str | None, document: DocumentRef | None
    ) -> RegulationIssued:
        """Issue a regulation that was read from a text, under an id that was never used."""
        faults = Faults()
        faults.check(
            not self.version and rules.id not in SHIPPED,
            f"mã {rules.id} đã là của một quy định khác; bản sửa phải mang mã mới",
            field="text",
        )
        paper = faults.paper(document, "ban hành quy định")
        faults.refuse()
        return RegulationIssued(
            title=rules.title,
            text=text,
            digest=rules.digest,
            replaces=rules.replaces,
            council=council,
            document=paper,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the state after one more event."""
        facts = recorded.facts
        return replace(self, issued=facts) if isinstance(facts, RegulationIssued) else self

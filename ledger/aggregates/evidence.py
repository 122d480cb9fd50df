"""Evidence (tài liệu phục vụ chấm điểm): documents from other offices about a unit's results.

    EvidenceProvided*

The administrative office, the finance division and the inspectorate collect results together with
the council's secretariat (C.3-1, R-29). Their documents do not change any points. They are shown
next to the criterion that they concern, for the people who score or adjust it.

Stream: `evidence/<season>/<unit>`.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Self

from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Unjustified
from ledger.kernel.terms import CriterionCode, Document, StatedContent, Subject
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef

EVIDENCE_CLAUSE = clause_about("evidence.provide")


class EvidenceProvided(
    Event,
    topic="evidence.provided.v1",
    about="evidence.provide",
    called="cơ quan khác cung cấp kết quả của đơn vị",
):
    """An organisation (`source`) supplied a document on a unit's results, or on one criterion."""

    identity = ("source", "criterion", "document")
    sets = ()
    rests_on = ()

    source: Annotated[Code, Called("Cơ quan cung cấp")]
    subject: Subject
    criterion: CriterionCode | None = None
    document: Document
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        on = f", về tiêu chí {self.criterion}" if self.criterion else ""
        return f"{self.source} cung cấp {self.document.printed}{on}: {self.subject}"


@dataclass(frozen=True, kw_only=True)
class Evidence(
    State,
    kind="evidence",
    key=("season", "unit"),
    called="tài liệu phục vụ chấm điểm của {1}, năm {0}",
):
    """The evidence supplied about a unit in a season, as (event position, criterion) pairs."""

    provided: tuple[tuple[int, str | None], ...] = ()

    def provide(
        self,
        source: str,
        subject: str,
        *,
        document: DocumentRef | None,
        criterion: str | None = None,
        content: str | None = None,
    ) -> EvidenceProvided:
        """Record a document that the organisation `source` supplied on the unit's results (C.3-1).

        Raises Unjustified if `document` is None.
        """
        if document is None:
            raise Unjustified(
                "cung cấp kết quả của đơn vị phải dẫn văn bản",
                under=EVIDENCE_CLAUSE,
                field="document",
            )
        return EvidenceProvided(
            source=source, subject=subject, criterion=criterion, document=document, content=content
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case EvidenceProvided() as e:
                paper = (recorded.position, e.criterion)
                return replace(self, provided=(*self.provided, paper))
            case _:
                return self

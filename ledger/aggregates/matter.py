"""Matters (vụ việc đang xem xét): undecided cases about a unit, which can defer its awards.

    MatterOpened -> MatterConcluded

Inspections are recorded in `ledger.aggregates.conduct`. Matters are the other reasons for which a
regulation may defer awards: pending discipline, an investigation, or a complaint or press report
being verified (NĐ 152/2025, Đ.4.4). Each regulation lists the kinds that defer awards, so any code
is accepted as a kind here. A concluded matter is never reopened; a new one is recorded instead.

Stream: `matter/<season>/<unit>`.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Annotated, NamedTuple, Self

from ledger.kernel.dependence import needs
from ledger.kernel.events import AnyRecorded, Erasable, Event, State
from ledger.kernel.fields import NEW_CODE, Called, CodeOf
from ledger.kernel.refusals import Refused, Unjustified, WrongStage
from ledger.kernel.terms import BodyInWords, Conclusion, Document, Name, OpenedOn, Subject
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, Day, DocumentRef, citation_suffix, viet_day

DEFERRAL_CLAUSE = clause_about("award.defer")

MatterCode = Annotated[
    Code, Called("Mã", "Mã đặt cho vụ việc; viết liền, không dấu.", "VV-2024-01"), NEW_CODE
]
KindOfMatter = Annotated[
    Code,
    Called("Loại", "Loại vụ việc, theo danh mục của quy định đang áp dụng.", "COMPLAINT_VERIFIED"),
    CodeOf("matter-kind"),
]
ViolationFound = Annotated[bool, Called("Có vi phạm", "Kết luận có vi phạm hay không.")]


class MatterOpened(
    Event, topic="matter.opened.v1", about="award.defer", called="vụ việc đang xem xét, xác minh"
):
    """An organisation began to investigate a matter about the unit. `name` names its kind."""

    # `Event` explains these: the date field, the key fields, values set, and events depended on.
    happened = "opened_on"
    identity = ("code",)
    sets = ()
    rests_on = ()

    code: MatterCode
    kind: KindOfMatter
    name: Name
    body: BodyInWords
    opened_on: OpenedOn
    document: Document | None = None
    subject: Erasable[Subject] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.body} xem xét vụ việc {self.code} từ {viet_day(self.opened_on)}: đơn vị "
            f"{self.name}{citation_suffix(self.document)}"
        )


class MatterConcluded(
    Event, topic="matter.concluded.v1", about="award.defer", called="kết luận vụ việc"
):
    """A matter was concluded, with or without a violation, and no longer defers awards."""

    follows = (MatterOpened,)
    identity = ("code",)
    sets = ()
    rests_on = (needs(MatterOpened, why="kết luận vụ việc nêu tại sự kiện số {}"),)
    asked_as = (("code", "matter"),)

    code: MatterCode
    kind: KindOfMatter
    name: Name
    body: BodyInWords
    violation: ViolationFound
    document: Document
    conclusion: Erasable[Conclusion] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        outcome = "có vi phạm" if self.violation else "không vi phạm"
        return (
            f"{self.body} kết luận vụ việc {self.code} ({self.name}): {outcome}, "
            f"theo {self.document.printed}"
        )


class MatterStatus(NamedTuple):
    """The current state of a matter under investigation. `violation` is None while it is open."""

    kind: str
    name: str
    body: str
    violation: bool | None
    positions: tuple[int, ...]


@dataclass(frozen=True, kw_only=True)
class Matters(
    State, kind="matter", key=("season", "unit"), called="sổ vụ việc đang xem xét của {1}, năm {0}"
):
    """The matters (investigations, complaints and the like) about a unit in a season, by code."""

    review_cause = "CONDUCT_MOVED"

    matters: Mapping[str, MatterStatus] = field(default_factory=dict)

    def open(
        self,
        code: str,
        kind: str,
        *,
        name: str,
        body: str,
        opened_on: Day,
        document: DocumentRef | None = None,
        subject: str | None = None,
    ) -> MatterOpened:
        """Record that the organisation `body` began to investigate a matter (B.III.1.2-4).

        Raises Refused if `code` is already in use.
        """
        if code in self.matters:
            raise Refused(f"mã vụ việc {code} đã được dùng", under=DEFERRAL_CLAUSE, field="code")
        return MatterOpened(
            code=code,
            kind=kind,
            name=name,
            body=body,
            opened_on=opened_on,
            document=document,
            subject=subject,
        )

    def conclude(
        self,
        code: str,
        *,
        violation: bool,
        document: DocumentRef | None,
        conclusion: str | None = None,
    ) -> MatterConcluded:
        """Close an open investigation, recording whether it found a violation (B.III.1.2-4).

        Raises Refused if the matter is unknown, WrongStage if it is already concluded, and
        Unjustified if `document` is missing.
        """
        matter = self.matters.get(code)
        if matter is None:
            raise Refused(f"không có vụ việc mang mã {code}", under=DEFERRAL_CLAUSE, field="matter")
        if matter.violation is not None:
            raise WrongStage(
                f"vụ việc {code} đã được kết luận", under=DEFERRAL_CLAUSE, field="matter"
            )
        if document is None:
            raise Unjustified(
                "kết luận vụ việc phải dẫn văn bản kết luận",
                under=DEFERRAL_CLAUSE,
                field="document",
            )
        return MatterConcluded(
            code=code,
            kind=matter.kind,
            name=matter.name,
            body=matter.body,
            violation=violation,
            document=document,
            conclusion=conclusion,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state.

        A conclusion is ignored if the event that opened its matter was voided.
        """
        match recorded.facts:
            case MatterOpened() as e:
                matter = MatterStatus(e.kind, e.name, e.body, None, (recorded.position,))
            case MatterConcluded(code=code, violation=violation) if code in self.matters:
                before = self.matters[code]
                positions = (*before.positions, recorded.position)
                matter = before._replace(violation=violation, positions=positions)
            case _:
                return self
        return replace(self, matters={**self.matters, recorded.facts.code: matter})

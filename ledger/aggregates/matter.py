"""Matters (vụ việc đang xem xét): what is being verified about a unit and is not yet decided.

    MatterOpened -> MatterConcluded

Inspections are recorded in `ledger.aggregates.conduct`. These are the other grounds for which a
regulation may defer awards: discipline being considered, an investigation, a complaint or a report
of the press being verified (NĐ 152/2025, Đ.4.4). Each regulation lists the kinds that defer, so the
kind is a free code here. A concluded matter is not opened again; a new one is recorded instead.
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
from ledger.kernel.values import Code, Day, DocumentRef, viet_day

DEFERRAL = clause_about("award.defer")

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
    """A body began to verify a matter about the unit; `name` is the name of its kind."""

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
        """Return what happened in plain Vietnamese."""
        paper = f", theo {self.document.printed}" if self.document else ""
        return (
            f"{self.body} xem xét vụ việc {self.code} từ {viet_day(self.opened_on)}: đơn vị "
            f"{self.name}{paper}"
        )


class MatterConcluded(
    Event, topic="matter.concluded.v1", about="award.defer", called="kết luận vụ việc"
):
    """The body concluded whether there was a violation; the matter no longer defers awards."""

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
        """Return what happened in plain Vietnamese."""
        found = "có vi phạm" if self.violation else "không vi phạm"
        return (
            f"{self.body} kết luận vụ việc {self.code} ({self.name}): {found}, "
            f"theo {self.document.printed}"
        )


class Verified(NamedTuple):
    """The current state of a matter; `violation` is None while it is open."""

    kind: str
    name: str
    body: str
    violation: bool | None
    positions: tuple[int, ...]


@dataclass(frozen=True, kw_only=True)
class Matters(
    State, kind="matter", key=("season", "unit"), called="sổ vụ việc đang xem xét của {1}, năm {0}"
):
    """The matters of a unit in a season, by code."""

    review_cause = "CONDUCT_MOVED"

    matters: Mapping[str, Verified] = field(default_factory=dict)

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
        """Record that a body began to verify a matter, under a new code (B.III.1.2-4)."""
        if code in self.matters:
            raise Refused(f"mã vụ việc {code} đã được dùng", under=DEFERRAL, field="code")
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
        """Record the conclusion of an open matter, with its document (B.III.1.2-4)."""
        matter = self.matters.get(code)
        if matter is None:
            raise Refused(f"không có vụ việc mang mã {code}", under=DEFERRAL, field="matter")
        if matter.violation is not None:
            raise WrongStage(f"vụ việc {code} đã được kết luận", under=DEFERRAL, field="matter")
        if document is None:
            raise Unjustified(
                "kết luận vụ việc phải dẫn văn bản kết luận", under=DEFERRAL, field="document"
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
        """Return the matters after one more event.

        Conclusions of matters whose opening was declared an error are ignored.
        """
        match recorded.facts:
            case MatterOpened() as e:
                matter = Verified(e.kind, e.name, e.body, None, (recorded.position,))
            case MatterConcluded(code=code, violation=violation) if code in self.matters:
                before = self.matters[code]
                positions = (*before.positions, recorded.position)
                matter = before._replace(violation=violation, positions=positions)
            case _:
                return self
        return replace(self, matters={**self.matters, recorded.facts.code: matter})

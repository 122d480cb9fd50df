"""Erasure register (sổ lệnh xóa): which parts of events were erased by law, and by whose order.

    ErasureOrdered*

The journal is append-only, but the law can require personal data to be erased. The database carries
out an order in the transaction that records it (0007_erasure.sql). It deletes the event's erasable
part and its salt; the event itself, its points and its position remain. An order is final, so it
cannot be voided as entered in error. Stream: `erasure/<council>`.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import Annotated, Literal, Self

from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.fields import Called, Topics
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import Document, LegalBasis, UnitCode
from ledger.kernel.values import DocumentRef, Position

_TOPICS_NAMING_PERSONS = (
    "conduct.", "complaint.", "dispute.", "scorecard.", "year.", "name-register.", "inquiry.",
    "overruling.",
)  # fmt: skip
"""Topic prefixes of the events that may name a person."""
ErasedAt = Annotated[
    tuple[Position, ...],
    Called("Sự kiện", "Số của từng sự kiện có phần phải xóa.", [412]),
    Topics(*_TOPICS_NAMING_PERSONS),
]
Approver = Annotated[
    Actor,
    Called(
        "Người phê duyệt, theo lời người ghi", "Người thứ hai đồng ý việc xóa, khác người ra lệnh."
    ),
]


class ErasureOrdered(Event, topic="erasure.ordered.v1", called="xóa theo luật"):
    """Two people ordered the erasable parts of some events erased, citing a law and a document.

    `units` lists the units that those events affect.
    """

    identity = ("positions",)
    sets = ()
    rests_on = ()

    positions: ErasedAt
    law: LegalBasis
    document: Document
    approver: Approver
    units: tuple[UnitCode, ...] = ()
    with_copies: Annotated[Literal[True] | None, Called("Gồm mọi sự kiện chép lại lời đó")] = None

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that the erased events affect."""
        return self.units

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        positions = ", ".join(map(str, self.positions))
        return (
            f"Xóa theo luật phần nội dung và người liên quan của sự kiện số {positions}: theo "
            f"{self.law}, theo {self.document.printed}; theo lời người ghi, "
            f"{self.approver.role.viet} {self.approver.body} ({self.approver.person}) đã phê duyệt"
        )


@dataclass(frozen=True, kw_only=True)
class ErasureRegister(
    State, kind="erasure", key=("council",), called="sổ lệnh xóa của Hội đồng {0}"
):
    """A council's erasure orders. `ordered` holds the positions of the events already erased.

    The caller must look up in the journal which events have erasable parts.
    """

    final = "lệnh xóa theo luật không tuyên bố ghi nhầm, vì phần đã xóa không còn để lấy lại"

    ordered: frozenset[int] = frozenset()

    def order(
        self,
        positions: Sequence[int],
        *,
        erasable: Collection[int],
        units: Sequence[str],
        law: str | None,
        document: DocumentRef | None,
        approver: Actor | None,
        by: Actor,
        with_copies: bool = False,
    ) -> ErasureOrdered:
        """Order the legal erasure of the personal data and free text in the events at `positions`.

        `erasable` holds the positions of the events that have such a part. Raises Refused if an
        event has none or was already erased, if the law, document or approver is missing, or if the
        approver is the person who gives the order (`by`).
        """
        faults = Faults()
        for index, position in enumerate(positions):
            path = ("positions", index)
            event = f"sự kiện số {position}"
            if position in self.ordered:
                faults.check(False, f"{event} đã có lệnh xóa theo luật", path=path)  # noqa: FBT003
            else:
                faults.check(position in erasable, f"{event} không có phần được xóa", path=path)
        basis = faults.require(law, "xóa theo luật phải nêu căn cứ pháp luật", field="law")
        paper = faults.require_justification(
            document, "xóa theo luật phải dẫn văn bản quyết định", field="document"
        )
        checked_approver = faults.require(
            approver, "xóa theo luật phải có người phê duyệt", field="approver"
        )
        faults.check(
            approver is None or approver.person != by.person,
            "người phê duyệt phải là người khác với người ra lệnh",
            field="approver",
        )
        faults.refuse()
        return ErasureOrdered(
            positions=tuple(sorted(positions)),
            law=basis,
            document=paper,
            approver=checked_approver,
            units=tuple(units),
            with_copies=with_copies or None,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case ErasureOrdered(positions=positions):
                return replace(self, ordered=self.ordered.union(positions))
            case _:
                return self

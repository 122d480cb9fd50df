"""The unit aggregate (đơn vị): an organisation that is scored, such as a ward, office or school.

    UnitRegistered -> UnitRenamed* -> UnitDissolved
      UnitDivided, UnitInherited       parts given away or taken over; the unit continues

Units get renamed, merged and split. So each name has an effective date, and a unit can have several
successors and predecessors (NQ 1656/NQ-UBTVQH15 made five wards from parts of old ones).
Dissolution is final: the old unit's history is preserved, and its code is never reused. Membership
of a cluster is recorded by the cluster, not by the unit. Stream: `unit/<code>`.
"""

from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from typing import Annotated, Literal, Self

from ledger.aggregates.organisation import (
    Dissolved,
    Divided,
    Inherited,
    Organisation,
    Renamed,
)
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document, FromDay, Name
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, Text, Value, viet_day

MEMBERSHIP_CLAUSE = clause_about("cluster.members")


class UnitKind(StrEnum):
    """The kinds of units, as listed among the recipients of the official guidance letter."""

    WARD = "WARD"
    OFFICE = "OFFICE"
    PUBLIC_SERVICE = "PUBLIC_SERVICE"
    PARTY = "PARTY"
    UNION = "UNION"
    SCHOOL = "SCHOOL"
    OTHER = "OTHER"

    @property
    def viet(self) -> str:
        """Return the Vietnamese name of this kind of unit."""
        return _KIND_NAMES[self]


_KIND_NAMES = {
    UnitKind.WARD: "UBND phường, xã",
    UnitKind.OFFICE: "phòng, ban chuyên môn",
    UnitKind.PUBLIC_SERVICE: "đơn vị sự nghiệp",
    UnitKind.PARTY: "cơ quan Đảng",
    UnitKind.UNION: "MTTQ, tổ chức chính trị - xã hội",
    UnitKind.SCHOOL: "trường học",
    UnitKind.OTHER: "đơn vị khác",
}
name_codes(UnitKind, _KIND_NAMES)

KindOfUnit = Annotated[UnitKind, Called("Loại", "Loại đơn vị.", "WARD")]

CodeScheme = Literal["QD_20_2020", "QCVN_102_2016", "OTHER"]
name_codes(
    CodeScheme,
    {
        "QD_20_2020": "mã định danh điện tử theo Quyết định 20/2020/QĐ-TTg",
        "QCVN_102_2016": "mã theo QCVN 102:2016/BTTTT",
        "OTHER": "mã khác",
    },
)


class OrganisationCode(Value):
    """The unit's identifier in a government coding scheme (mã định danh).

    It is not used as a key, because two schemes are still in use. QD_20_2020 reads left to right,
    and QCVN_102_2016 right to left. The format of neither is validated.
    """

    scheme: Annotated[CodeScheme, Called("Loại mã", "Quy định mà mã này theo.")]
    code: Annotated[Text, Called("Mã", "Mã ghi như trong văn bản cấp mã.", "H26.25.12")]


PublicCode = Annotated[
    OrganisationCode, Called("Mã định danh", "Mã định danh đã được cấp cho đơn vị, nếu có.")
]


class UnitRegistered(Event, topic="unit.registered.v1", called="đăng ký đơn vị"):
    """A unit was registered."""

    named_from = "from_day"
    identity = ()
    sets = ()
    rests_on = ()
    registers = True
    begins = True
    known_by_name = True

    name: Name
    kind: KindOfUnit = UnitKind.OTHER
    from_day: FromDay
    organisation: PublicCode | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return f"Đăng ký đơn vị {self.name} ({self.kind.viet}) từ ngày {viet_day(self.from_day)}"


class UnitRenamed(Renamed, topic="unit.renamed.v1", called="đổi tên đơn vị"):
    """The unit was renamed by a document, effective from a date."""

    identity = ()
    sets = ()
    rests_on = ()

    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return (
            f"Đổi tên đơn vị {self.before} thành {self.name} từ ngày {viet_day(self.from_day)}, "
            f"theo {self.document.printed}"
        )


class UnitDissolved(
    Dissolved,
    topic="unit.dissolved.v1",
    about="cluster.members",
    called="đơn vị giải thể, sáp nhập, chia tách",
):
    """The unit was dissolved."""

    noun = "Đơn vị"
    identity = ()
    sets = ()
    rests_on = ()

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that succeed the dissolved unit."""
        return self.successors


class UnitDivided(
    Divided,
    topic="unit.divided.v1",
    about="cluster.members",
    called="đơn vị chuyển giao một phần, vẫn hoạt động",
):
    """The unit transferred some of its parts to other units, and continues to exist."""

    noun = "Đơn vị"
    identity = ()
    sets = ()
    rests_on = ()

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that received the transferred parts."""
        return tuple(share.code for share in self.shares)


class UnitInherited(
    Inherited, topic="unit.inherited.v1", about="cluster.members", called="đơn vị kế thừa"
):
    """The unit took over all or part of other units."""

    noun = "Đơn vị"
    identity = ()
    sets = ()
    rests_on = ()

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that were taken over, wholly or in part."""
        return tuple(share.code for share in self.shares)


@dataclass(frozen=True, kw_only=True)
class Unit(Organisation, kind="unit", key=("unit",), called="đơn vị {0}"):
    """The state of a unit: its kind, its government identifier and its names over time."""

    noun = "đơn vị"
    clause = MEMBERSHIP_CLAUSE
    dissolved = UnitDissolved
    divided = UnitDivided
    inherited = UnitInherited
    naming = (UnitRegistered.topic, UnitRenamed.topic)

    kind: UnitKind | None = None
    organisation: OrganisationCode | None = None

    def register(
        self,
        name: str,
        *,
        from_day: date,
        kind: UnitKind = UnitKind.OTHER,
        organisation: OrganisationCode | None = None,
        document: DocumentRef | None = None,
    ) -> UnitRegistered:
        """Register a new unit. Raises Refused if its code is reserved or was ever used."""
        self._require_unused_code()
        return UnitRegistered(
            name=name, kind=kind, from_day=from_day, organisation=organisation, document=document
        )

    def register_earlier(self, name: str, *, from_day: date) -> UnitRegistered:
        """Extend a registered unit's existence back to `from_day`, with the name it had then.

        Raises Refused if the unit is not registered, or is already known to exist on that date.
        """
        if self._require_registered() <= from_day:
            raise Refused(
                f"sổ cái đã có đơn vị {self.names.last} từ "
                f"ngày {viet_day(self._require_registered())}",
                under=MEMBERSHIP_CLAUSE,
                field="from_day",
            )
        return UnitRegistered(name=name, kind=self.kind or UnitKind.OTHER, from_day=from_day)

    def rename(self, name: str, *, from_day: date, document: DocumentRef | None) -> UnitRenamed:
        """Rename the unit, effective from `from_day`.

        Raises Refused if no document is cited, or if the unit is unregistered or dissolved.
        """
        faults = Faults(MEMBERSHIP_CLAUSE)
        with faults.at():
            self._require_renamable(name, from_day)
        paper = faults.require_document(document, "đổi tên đơn vị")
        faults.refuse()
        return UnitRenamed(before=self.names.last, name=name, from_day=from_day, document=paper)

    def must_be_succeeded_by(self, successor: str) -> None:
        """Raise Refused unless a dissolution or division names `successor` as a successor."""
        if successor not in self.successors:
            successors = ", ".join(self.successors) or "chưa ghi đơn vị nào"
            raise Refused(
                f"đơn vị {successor} không phải là đơn vị kế thừa của {self.code(1)}; "
                f"đơn vị kế thừa đã ghi nhận: {successors}; "
                "ghi nhận việc sáp nhập, chia tách trước",
                under=MEMBERSHIP_CLAUSE,
                field="successor",
            )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the unit's new state."""
        match recorded.facts:
            case UnitRegistered() as e if self.from_day and e.from_day < self.from_day:
                names = self.names.with_original_name(e.name, e.from_day)
                return replace(self, from_day=e.from_day, names=names)
            case UnitRegistered() as e:
                return replace(
                    self,
                    kind=e.kind,
                    organisation=e.organisation,
                    from_day=e.from_day,
                    names=self.names.with_original_name(e.name, e.from_day),
                )
            case _:
                return Organisation.after(self, recorded)

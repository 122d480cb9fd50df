"""The aggregate for a body (cơ quan): an organisation that takes part but is not scored.

Examples are the People's Committee (UBND), its office (Văn phòng), the inspectorate (Thanh tra) and
a party committee. They get renamed and reorganised, while old records must stay as they were.

    BodyRegistered -> BodyRenamed* -> BodyDissolved
      BodyDivided, BodyInherited           parts given away or taken over; the body continues
      BodyBound -> BodyBindingEnded        to each council it serves, by date

Names are dated, so a document of 2024 keeps the name of 2024. Dissolving is final, the code is
never reused, and a body's past actions are never attributed to its successors. A body bound to
a council acts only in that council's affairs. A body bound to none, such as the City, acts wherever
its kind allows.
Stream: `body/<code>`. An event's `identity` names the fields that identify its subject, `sets` the
values that another event can overwrite, and `rests_on` the earlier events that it depends on.
"""

from dataclasses import dataclass, field, replace
from datetime import date
from enum import StrEnum
from typing import Annotated, Self

from ledger.aggregates.organisation import (
    Dissolved,
    Divided,
    Inherited,
    Organisation,
    Renamed,
)
from ledger.kernel.code_names import name_codes
from ledger.kernel.dependence import mentions, steps
from ledger.kernel.events import AnyRecorded, Event, StatedText
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import CouncilCode, Document, FromDay, Name, ToDay
from ledger.kernel.values import Code, DocumentRef, citation_suffix, viet_day
from ledger.rulebook.binding import Bindings, require_days_in_order, viet_days


class BodyKind(StrEnum):
    """The function of an organisation. A right to record on its behalf is granted by kind."""

    CITY = "CITY"
    DISTRICT = "DISTRICT"
    STANDING_BODY = "STANDING_BODY"
    OFFICE = "OFFICE"
    FINANCE = "FINANCE"
    INSPECTORATE = "INSPECTORATE"
    PARTY_COMMITTEE = "PARTY_COMMITTEE"
    PARTY_ORG_COMMITTEE = "PARTY_ORG_COMMITTEE"
    PARTY_INSPECTION = "PARTY_INSPECTION"
    OTHER = "OTHER"

    @property
    def viet(self) -> str:
        """Return the Vietnamese name of this kind of organisation."""
        return _VIET[self]


_VIET = {
    BodyKind.CITY: "cơ quan cấp trên",
    BodyKind.DISTRICT: "cơ quan tổ chức thi đua",
    BodyKind.STANDING_BODY: "cơ quan thường trực Hội đồng TĐKT",
    BodyKind.OFFICE: "văn phòng",
    BodyKind.FINANCE: "cơ quan tài chính",
    BodyKind.INSPECTORATE: "cơ quan thanh tra",
    BodyKind.PARTY_COMMITTEE: "cấp ủy",
    BodyKind.PARTY_ORG_COMMITTEE: "ban tổ chức của cấp ủy",
    BodyKind.PARTY_INSPECTION: "ủy ban kiểm tra của cấp ủy",
    BodyKind.OTHER: "cơ quan khác",
}
name_codes(BodyKind, _VIET)

KindOfBody = Annotated[BodyKind, Called("Loại", "Loại cơ quan.", "OFFICE")]
BodyAbove = Annotated[
    Code,
    Called("Trực thuộc", "Mã của cơ quan cấp trên trực tiếp, nếu có.", "UBND"),
    CodeOf("body"),
]


class BodyRegistered(Event, topic="body.registered.v1", called="đăng ký cơ quan"):
    """An organisation was registered; `under` is its parent organisation (trực thuộc)."""

    named_from = "from_day"
    identity = ()
    sets = ()
    rests_on = ()
    registers = True
    begins = True

    name: Name
    kind: KindOfBody
    from_day: FromDay
    under: BodyAbove | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        parent = f", trực thuộc {self.under}" if self.under else ""
        return (
            f"Đăng ký cơ quan {self.name} ({self.kind.viet}{parent}) "
            f"từ ngày {viet_day(self.from_day)}"
        )


class BodyRenamed(Renamed, topic="body.renamed.v1", called="đổi tên cơ quan"):
    """The organisation was renamed, effective from a date."""

    identity = ()
    sets = ()
    rests_on = ()

    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Đổi tên cơ quan {self.before} thành {self.name} từ ngày {viet_day(self.from_day)}"


class BodyDissolved(
    Dissolved, topic="body.dissolved.v1", called="cơ quan giải thể, sáp nhập, chia tách"
):
    """The organisation was dissolved."""

    noun = "Cơ quan"
    identity = ()
    sets = ()
    rests_on = ()


class BodyDivided(
    Divided, topic="body.divided.v1", called="cơ quan chuyển giao một phần, vẫn hoạt động"
):
    """The organisation transferred some of its parts to others, and continues to exist."""

    noun = "Cơ quan"
    identity = ()
    sets = ()
    rests_on = ()


class BodyInherited(Inherited, topic="body.inherited.v1", called="cơ quan kế thừa"):
    """The organisation became the successor of others."""

    noun = "Cơ quan"
    identity = ()
    sets = ()
    rests_on = ()


class BodyBound(Event, topic="body.bound.v1", called="cơ quan phục vụ Hội đồng"):
    """The organisation was assigned to serve a council (phục vụ Hội đồng).

    `to_day` is None while no last day is known.
    """

    identity = ("council",)
    sets = ()
    rests_on = (mentions("body.binding-ended"),)

    name: Name
    council: CouncilCode
    from_day: FromDay
    to_day: ToDay | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.name} phục vụ Hội đồng {self.council} {viet_days(self.from_day, self.to_day)}"
            f"{citation_suffix(self.document)}"
        )


class BodyBindingEnded(Event, topic="body.binding-ended.v1", called="thôi phục vụ Hội đồng"):
    """The organisation ceased to serve a council; `to_day` was its last day."""

    identity = ("council",)
    sets = ()
    rests_on = (*steps("body.bound"),)

    name: Name
    council: CouncilCode
    to_day: ToDay
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.name} thôi phục vụ Hội đồng {self.council} sau ngày {viet_day(self.to_day)}"
            f"{citation_suffix(self.document)}"
        )


@dataclass(frozen=True, kw_only=True)
class Body(Organisation, kind="body", key=("body",), called="cơ quan {0}"):
    """An organisation that is not scored, with its names and the councils it serves, by date."""

    noun = "cơ quan"
    dissolved = BodyDissolved
    divided = BodyDivided
    inherited = BodyInherited
    naming = (BodyRegistered.topic, BodyRenamed.topic)

    kind: BodyKind | None = None
    under: str | None = None
    councils: Bindings[str] = field(default_factory=Bindings)

    def register(
        self,
        name: str,
        *,
        kind: BodyKind,
        from_day: date,
        under: str | None = None,
        document: DocumentRef | None = None,
    ) -> BodyRegistered:
        """Register the organisation, with `under` as its parent organisation.

        Raises Refused if its code was ever used or is reserved for the City, or if it would be its
        own parent.
        """
        faults = Faults()
        with faults.at():
            self._require_unused_code(citys=kind is BodyKind.CITY)
        faults.check(
            under != self.code(1), "cơ quan không trực thuộc chính mình được", field="under"
        )
        faults.refuse()
        return BodyRegistered(
            name=name, kind=kind, from_day=from_day, under=under, document=document
        )

    def rename(
        self, name: str, *, from_day: date, document: DocumentRef | None = None
    ) -> BodyRenamed:
        """Rename the organisation from `from_day` on. Earlier dates keep the old name."""
        self._require_renamable(name, from_day)
        return BodyRenamed(before=self.names.last, name=name, from_day=from_day, document=document)

    def bind(
        self,
        council: str,
        *,
        from_day: date,
        to_day: date | None = None,
        document: DocumentRef | None = None,
    ) -> BodyBound:
        """Assign the organisation to serve a council for a period. It may serve several councils.

        Raises Refused if it is unregistered or was dissolved before `from_day`, if the dates are
        out of order, or if it already serves that council during the period.
        """
        self._require_registered()
        require_days_in_order(from_day, to_day, under=None)
        if self.to_day is not None and self.to_day < from_day:
            raise self._dissolved_error("from_day")
        if clash := self.councils.overlapping(council, from_day, to_day):
            raise Refused(
                f"{self.names.last} đang phục vụ Hội đồng {council} {clash.days()}",
                field="from_day",
            )
        return BodyBound(
            name=self.names.on(from_day),
            council=council,
            from_day=from_day,
            to_day=to_day,
            document=document,
        )

    def end_binding(
        self,
        council: str,
        *,
        to_day: date,
        reason: str | None = None,
        document: DocumentRef | None = None,
    ) -> BodyBindingEnded:
        """End the organisation's service to a council, with `to_day` as its last day.

        Raises Refused unless that service covers `to_day` and would continue after it.
        """
        self._require_registered()
        if not self.councils.running(council, to_day):
            raise Refused(
                f"ngày {viet_day(to_day)} {self.names.last} không đang phục vụ Hội đồng {council} "
                "để kết thúc",
                field="to_day",
            )
        return BodyBindingEnded(
            name=self.names.on(to_day),
            council=council,
            to_day=to_day,
            document=document,
            reason=reason,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case BodyRegistered() as e:
                return replace(
                    self,
                    kind=e.kind,
                    under=e.under,
                    from_day=e.from_day,
                    names=self.names.with_original_name(e.name, e.from_day),
                )
            case BodyBound() as e:
                return replace(
                    self, councils=self.councils.with_binding(e.council, e.from_day, e.to_day)
                )
            case BodyBindingEnded() as e:
                return replace(self, councils=self.councils.with_end_on(e.council, e.to_day))
            case _:
                return Organisation.after(self, recorded)

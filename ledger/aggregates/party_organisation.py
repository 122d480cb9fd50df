"""Party organisation (tổ chức cơ sở đảng): who rates it, and which units it covers by date.

    PartyOrganisationRegistered -> UnitCovered -> UnitCoverageEnded -> UnitCovered …

A unit's eligibility for a flag award depends on the rating of the party organisation that covers
it (B.III.1.2-2). A unit without its own organisation can be covered by another unit's, but only
with a certificate from the competent party committee (R-18). Without that certificate, the unit is
not covered and its eligibility stays pending. Stream: `party-organisation/<code>`.
"""

from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, Self

from ledger.kernel.bilingual import both
from ledger.kernel.dependence import mentions, steps
from ledger.kernel.events import AnyRecorded, Event, NameCorrected, State, StatedText
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Assumed, Document, FromDay, Name, ToDay, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, citation_suffix, viet_day
from ledger.rulebook.binding import Bindings, require_days_in_order, viet_days

PARTY_RATING_CLAUSE = clause_about("party.condition")

ManagingBody = Annotated[
    Code,
    Called("Nơi quản lý", "Mã của cấp ủy quản lý, xếp loại tổ chức đảng này.", "DU"),
    CodeOf("body"),
]
IsOwn = Annotated[
    bool, Called("Tổ chức đảng riêng", "Đây có phải là tổ chức đảng riêng của đơn vị hay không.")
]
Certificate = Annotated[
    DocumentRef,
    Called("Giấy xác nhận", "Văn bản của cấp ủy xác nhận tổ chức đảng bao gồm đơn vị."),
]
# An event's `assumed` lists the fields that no document states, so that the ledger assumed them.
_UNSTATED = {"from_day": "ngày tổ chức đảng bắt đầu tính cho đơn vị"}
_ASSUMED_NOTE = " (sổ tạm lấy)"


class PartyOrganisationRegistered(
    Event,
    topic="party-organisation.registered.v1",
    about="party.condition",
    called="đăng ký tổ chức đảng",
):
    """A party organisation was registered; `managed_by` is the committee that rates it."""

    named_from = "from_day"
    identity = ()
    sets = ()
    rests_on = ()
    registers = True
    begins = True

    name: Name
    managed_by: ManagingBody
    from_day: FromDay
    document: Document | None = None
    assumed: Assumed = None
    unstated_as = _UNSTATED

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Đăng ký tổ chức đảng {self.name} từ ngày {viet_day(self.from_day)}"
            f"{_ASSUMED_NOTE if self.assumed else ''}, do {self.managed_by} "
            f"quản lý, đánh giá, xếp loại"
        )


class UnitCovered(
    Event,
    topic="party-organisation.unit-covered.v1",
    about="party.condition",
    called="xếp loại tính cho đơn vị",
):
    """A party organisation began to cover a unit, so that its rating applies to the unit.

    Either it is the unit's own organisation (`own`), or a certificate confirms the coverage (R-18).
    """

    identity = ("unit",)
    sets = ()
    rests_on = (mentions("party-organisation.unit-coverage-ended"),)

    unit: UnitCode
    own: IsOwn
    from_day: FromDay
    to_day: ToDay | None = None
    certificate: Certificate | None = None
    assumed: Assumed = None
    unstated_as = _UNSTATED

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        tie = "là tổ chức riêng của" if self.own else "được xác nhận bao gồm"
        paper = f", theo {self.certificate.printed}" if self.certificate else ""
        return (
            f"Tổ chức đảng này {tie} đơn vị {self.unit} "
            f"{viet_days(self.from_day, self.to_day)}{_ASSUMED_NOTE if self.assumed else ''}{paper}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that is now covered."""
        return (self.unit,)


class UnitCoverageEnded(
    Event,
    topic="party-organisation.unit-coverage-ended.v1",
    about="party.condition",
    called="xếp loại thôi tính cho đơn vị",
):
    """The party organisation's rating stopped applying to a unit after `to_day`."""

    identity = ("unit",)
    sets = ()
    rests_on = (*steps("party-organisation.unit-covered"),)

    unit: UnitCode
    to_day: ToDay
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Tổ chức đảng này không còn bao gồm đơn vị {self.unit} "
            f"sau ngày {viet_day(self.to_day)}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that is no longer covered."""
        return (self.unit,)


@dataclass(frozen=True, kw_only=True)
class PartyOrganisation(
    State, kind="party-organisation", key=("organisation",), called="tổ chức đảng {0}"
):
    """A party organisation, and the periods in which its rating applies to each unit."""

    name: str = ""
    managed_by: str = ""
    from_day: date | None = None
    coverages: Bindings[str] = field(default_factory=Bindings)

    def units(self, on: date) -> tuple[str, ...]:
        """Return the codes of the units to which this organisation's rating applies on a date."""
        return self.coverages.on(on)

    def register(
        self,
        name: str,
        *,
        managed_by: str,
        from_day: date,
        document: DocumentRef | None = None,
        assumed: tuple[str, ...] | None = None,
    ) -> PartyOrganisationRegistered:
        """Register the party organisation. Raises Refused if its code has already been used."""
        if self.name:
            raise Refused(
                both(
                    f"mã {self.code(1)} đã là của {self.name}, không dùng lại được",
                    f"The code {self.code(1)} is already taken.",
                ),
                under=PARTY_RATING_CLAUSE,
                field="code",
            )
        return PartyOrganisationRegistered(
            name=name, managed_by=managed_by, from_day=from_day, document=document, assumed=assumed
        )

    def cover(
        self,
        unit: str,
        *,
        from_day: date,
        to_day: date | None = None,
        own: bool = True,
        certificate: DocumentRef | None = None,
        elsewhere: str | None = None,
        assumed: tuple[str, ...] | None = None,
    ) -> UnitCovered:
        """Make this party organisation's rating apply to a unit for a period.

        `elsewhere` names another organisation that covers the unit during that period, if any.
        Raises Refused if the unit is already covered then, or if this is not the unit's `own`
        organisation and there is no certificate.
        """
        self._require_registered()
        faults = Faults(PARTY_RATING_CLAUSE)
        with faults.at():
            require_days_in_order(from_day, to_day, under=PARTY_RATING_CLAUSE)
            self._require_not_covered(unit, from_day, to_day, elsewhere)
        faults.require_justification(
            own or certificate,
            both(
                f"đơn vị {unit} không có tổ chức đảng riêng thì phải có văn bản xác nhận "
                "của cấp ủy có thẩm quyền",
                f"{unit} has no party organisation of its own, so cite the "
                "party committee's certificate.",
            ),
            field="certificate",
        )
        faults.refuse()
        return UnitCovered(
            unit=unit,
            own=own,
            from_day=from_day,
            to_day=to_day,
            certificate=certificate,
            assumed=assumed,
        )

    def _require_not_covered(
        self, unit: str, from_day: date, to_day: date | None, elsewhere: str | None
    ) -> None:
        if elsewhere:
            raise Refused(
                both(
                    f"đơn vị {unit} đang thuộc tổ chức đảng {elsewhere} trong thời gian này",
                    f"Another party organisation covers {unit} in this period.",
                ),
                under=PARTY_RATING_CLAUSE,
                field="unit",
            )
        if clash := self.coverages.overlapping(unit, from_day, to_day):
            raise Refused(
                both(
                    f"tổ chức đảng đã bao gồm đơn vị {unit} {clash.days()}",
                    f"This party organisation already covers {unit}.",
                ),
                under=PARTY_RATING_CLAUSE,
                field="from_day",
            )

    def end_coverage(
        self,
        unit: str,
        *,
        to_day: date,
        reason: str | None = None,
        document: DocumentRef | None = None,
    ) -> UnitCoverageEnded:
        """Stop this party organisation's rating from applying to a unit after `to_day`.

        Raises Refused if the unit is not covered on that date, or its coverage already ends then.
        """
        self._require_registered()
        if not self.coverages.running(unit, to_day):
            raise Refused(
                both(
                    f"ngày {viet_day(to_day)} tổ chức đảng không đang bao gồm đơn vị {unit}",
                    f"The party organisation does not cover {unit} on {to_day}.",
                ),
                under=PARTY_RATING_CLAUSE,
                field="to_day",
            )
        return UnitCoverageEnded(unit=unit, to_day=to_day, document=document, reason=reason)

    def _require_registered(self) -> None:
        if not self.name:
            raise Refused(
                both(
                    f"chưa có tổ chức đảng mang mã {self.code(1)}",
                    f"There is no party organisation {self.code(1)}.",
                ),
                under=PARTY_RATING_CLAUSE,
                field="code",
            )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case PartyOrganisationRegistered() as e:
                return replace(self, name=e.name, managed_by=e.managed_by, from_day=e.from_day)
            case UnitCovered() as e:
                return replace(
                    self, coverages=self.coverages.with_binding(e.unit, e.from_day, e.to_day)
                )
            case UnitCoverageEnded() as e:
                return replace(self, coverages=self.coverages.with_end_on(e.unit, e.to_day))
            case NameCorrected() as e if self.name:
                return replace(self, name=e.name)
            case _:
                return self

"""Events of a formal legal complaint (khiếu nại) against an award decision.

Every event repeats the complaint's subject (`ComplaintMatter`), so that it can be read alone and
appears in the history of each unit involved. The commands, and the order in which the events can
happen, are in `complaint.py`. `instance` is the round: first hearing or appeal.

Class variables describe each event to generic code: the types that it `follows` in the stream, the
events that it depends on (`rests_on`), the field with the date on which it `happened`, the fields
that tell it from others of its type (`identity`), and the overwritable values that it `sets`.
"""

from typing import Annotated

from ledger.aggregates.complaint.terms import (
    COMPLEXITIES,
    EFFECTS,
    FINDINGS,
    REFUSALS,
    ComplainingPerson,
    ComplainingUnit,
    ComplaintFinding,
    ComplaintText,
    ComplexFor,
    ContestedDecisionAt,
    DialogueDay,
    DialogueSummary,
    EffectOnDecision,
    KnownOn,
    Minutes,
    Participants,
    Provision,
    RefusedFor,
    Round,
    SettledBy,
)
from ledger.kernel.dependence import steps
from ledger.kernel.events import ERASABLE, Event, StatedText
from ledger.kernel.fields import STATED, Called
from ledger.kernel.terms import Addressees, DecidedAt, Document, NotifiedOf, ReceivedOn, UnitCode
from ledger.kernel.values import Value, citation_suffix, viet_day
from ledger.rulebook.complaints import INSTANCES


class ComplaintMatter(Value):
    """The subject of a complaint.

    Attributes:
        unit: The unit that the award decision is about.
        against: The journal position of that decision.
        complainant: The complaining unit, or None if a person complains.
    """

    unit: UnitCode
    against: ContestedDecisionAt
    complainant: ComplainingUnit | None = None

    def words(self) -> str:
        """Describe in plain Vietnamese who complains about which award decision."""
        complainant = self.complainant or "một cá nhân"
        return (
            f"khiếu nại của {complainant} đối với quyết định khen thưởng về {self.unit} "
            f"(sự kiện số {self.against})"
        )


class ComplaintEvent(Event):
    """The base of a complaint's events, each of which repeats the complaint's subject."""

    matter: Annotated[ComplaintMatter, Called("Vấn đề")]

    def concerns(self) -> tuple[str, ...]:
        """Return the unit whose award is contested and the complaining unit, if there is one."""
        both = (self.matter.unit, self.matter.complainant)
        return tuple(dict.fromkeys(u for u in both if u))


class ComplaintReceived(ComplaintEvent, topic="complaint.received.v1", called="nhận khiếu nại"):
    """A complaint against an award decision was received.

    `known_on` is the date on which the complainant learnt of the decision.
    """

    happened = "received_on"
    identity = ()
    sets = ()
    rests_on = ()
    begins = True

    received_on: ReceivedOn
    known_on: KnownOn
    document: Document | None = None
    person: Annotated[ComplainingPerson | None, ERASABLE] = None
    content: Annotated[ComplaintText | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Nhận {self.matter.words()} ngày {viet_day(self.received_on)}; biết quyết định ngày "
            f"{viet_day(self.known_on)}{citation_suffix(self.document)}"
        )


class ComplaintAccepted(ComplaintEvent, topic="complaint.accepted.v1", called="thụ lý"):
    """The authority agreed to hear the complaint (thụ lý)."""

    follows = (ComplaintReceived,)
    identity = ("instance",)
    sets = ()
    rests_on = (*steps("complaint.received", "complaint.second-received"),)

    instance: Round
    settled_by: SettledBy
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.settled_by} thụ lý giải quyết {INSTANCES[self.instance]} {self.matter.words()}"
            f"{citation_suffix(self.document)}"
        )


class ComplaintRefused(ComplaintEvent, topic="complaint.refused.v1", called="không thụ lý"):
    """The authority declined to hear the complaint (không thụ lý), for a reason listed in law."""

    follows = (ComplaintReceived,)
    identity = ("instance",)
    sets = ()
    rests_on = (*steps("complaint.received", "complaint.second-received"),)

    instance: Round
    settled_by: SettledBy
    ground: RefusedFor
    provision: Provision | None = None
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        provision = f": {self.provision}" if self.provision else ""
        return (
            f"{self.settled_by} không thụ lý {INSTANCES[self.instance]} {self.matter.words()} vì "
            f"{REFUSALS[self.ground]}{provision}{citation_suffix(self.document)}"
        )


class ComplexityDeclared(
    ComplaintEvent, topic="complaint.complexity-declared.v1", called="ghi vụ việc phức tạp"
):
    """The complaint was declared a complex case, with a reason, which extends its deadline.

    `defined` is true if the legal definition of a complex case (NĐ 155/2026/NĐ-CP) was in force.
    """

    follows = (ComplaintReceived,)
    identity = ("instance",)
    sets = ()
    rests_on = (*steps("complaint.received", "complaint.second-received"),)

    instance: Round
    ground: ComplexFor
    defined: Annotated[bool, Called("Theo định nghĩa của NĐ 155/2026/NĐ-CP")]
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        law = " (NĐ 155/2026/NĐ-CP)" if self.defined else ""
        return (
            f"Ghi vào hồ sơ: {self.matter.words()} là vụ việc phức tạp, {COMPLEXITIES[self.ground]}"
            f"{law}{citation_suffix(self.document)}"
        )


class DialogueHeld(ComplaintEvent, topic="complaint.dialogue-held.v1", called="đối thoại"):
    """A hearing (đối thoại) was held, with minutes; `present` lists the units and organisations."""

    follows = (ComplaintReceived,)
    happened = "held_on"
    identity = ("instance",)
    sets = ()
    rests_on = (*steps("complaint.received", "complaint.second-received"),)

    instance: Round
    held_on: DialogueDay
    present: Participants = ()
    minutes: Minutes
    content: Annotated[DialogueSummary | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        attendance = f", có {', '.join(self.present)}" if self.present else ""
        return (
            f"Đối thoại về {self.matter.words()} ngày {viet_day(self.held_on)}{attendance}"
            f"{citation_suffix(self.minutes)}"
        )


class ComplaintDecided(
    ComplaintEvent, topic="complaint.decided.v1", called="quyết định giải quyết khiếu nại"
):
    """The complaint was decided; any change to the award needs the grantor's separate command."""

    follows = (ComplaintReceived, ComplaintAccepted)
    identity = ("instance",)
    sets = ()
    rests_on = (*steps(*follows),)
    nature = "DECISION"

    instance: Round
    settled_by: SettledBy
    found: ComplaintFinding
    effect: EffectOnDecision
    document: Document
    reasons: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.settled_by} giải quyết {INSTANCES[self.instance]} {self.matter.words()}: "
            f"{FINDINGS[self.found]}, {EFFECTS[self.effect]}{citation_suffix(self.document)}"
        )


class ComplaintDecisionSent(
    ComplaintEvent, topic="complaint.decision-sent.v1", called="gửi quyết định giải quyết"
):
    """The ruling on the complaint was sent out; `told` is the ruling's journal position."""

    follows = (ComplaintReceived, ComplaintDecided)
    identity = ("instance",)
    sets = ()
    rests_on = (*steps(*follows),)

    instance: Round
    told: NotifiedOf
    addressees: Addressees
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Gửi quyết định giải quyết (sự kiện số {self.told}) {self.matter.words()} tới "
            f"{', '.join(self.addressees)}{citation_suffix(self.document)}"
        )


class ComplaintWithdrawn(ComplaintEvent, topic="complaint.withdrawn.v1", called="rút khiếu nại"):
    """The complaint was withdrawn, by a signed letter."""

    follows = (ComplaintReceived,)
    identity = ()
    sets = ()
    rests_on = (*steps("complaint.received", "complaint.second-received"),)

    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Rút {self.matter.words()}{citation_suffix(self.document)}"


class SecondComplaintReceived(
    ComplaintEvent, topic="complaint.second-received.v1", called="khiếu nại lần hai"
):
    """An appeal was received; `decided` is the position of the first ruling, if there was one."""

    follows = (ComplaintReceived, ComplaintDecided)
    happened = "received_on"
    identity = ()
    sets = ()
    rests_on = (*steps(*follows),)

    received_on: ReceivedOn
    decided: DecidedAt | None = None
    document: Document | None = None
    content: Annotated[ComplaintText | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        after = f", sau quyết định lần đầu (sự kiện số {self.decided})" if self.decided else ""
        return (
            f"Nhận khiếu nại lần hai ngày {viet_day(self.received_on)}{after}: "
            f"{self.matter.words()}{citation_suffix(self.document)}"
        )

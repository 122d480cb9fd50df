"""Commands for formal complaints (khiếu nại) against award decisions, which have legal deadlines.

A unit complains in its own name; for a person, the council's secretariat (the standing body)
records the complaint. The authority that hears it (the settler) records each stage, or the
secretariat does so on its behalf.

In `@act`, `may` lists who may submit the command, `then` the commands that usually come next, and
`offer` when web pages offer it. `desk.mandate` holds the command's author (`by`) and date (`on`).
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import check_registered_units, on_new_stream, require_registered
from ledger.acts.offering import Offering
from ledger.acts.required_fields import Needed, NeededWhen, Paper, Reason
from ledger.acts.rights import CITY, DISTRICT, MEMBER, STANDING_BODY, UNIT, standing_body
from ledger.acts.working_year.year import acting_unit
from ledger.aggregates.award import Award, AwardCancelled, AwardDecided
from ledger.aggregates.body import BodyKind
from ledger.aggregates.complaint import Complaint, ComplaintMatter
from ledger.aggregates.complaint.terms import (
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
)
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import (
    Addressees,
    Document,
    NewCode,
    ReasonText,
    ReceivedOn,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.values import Code
from ledger.questions.working_year.findings.complaints import beyond_authority

COMPLAINT = Complaint.stream_template
OF_COMPLAINT = "seasons/{season}/complaints/{complaint}"

FOR_SETTLER = standing_body(BodyKind.DISTRICT, BodyKind.CITY, BodyKind.OTHER, council=True)
SETTLERS = (DISTRICT, CITY, FOR_SETTLER)


@act(
    "complaint.receive",
    "seasons/{season}/complaints",
    says="Ghi nhận khiếu nại về khen thưởng",
    records="complaint.received",
    may=(MEMBER, STANDING_BODY),
    names=("unit",),
    then=("complaint.accept", "complaint.refuse"),
    offer=Offering(creates=("complaint",), code_prefix="KN"),
)
def receive(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    *,
    code: NewCode,
    unit: UnitCode,
    against: ContestedDecisionAt,
    known_on: KnownOn,
    received_on: ReceivedOn | None = None,
    complainant: Annotated[
        ComplainingUnit | None,
        NeededWhen("khi đơn vị khiếu nại mà Thường trực Hội đồng ghi nhận"),
    ] = None,
    person: Annotated[ComplainingPerson | None, NeededWhen("khi cá nhân khiếu nại")] = None,
    content: Annotated[ComplaintText | None, NeededWhen("khi không dẫn đơn khiếu nại")] = None,
    document: Annotated[Document | None, NeededWhen("khi không ghi nội dung khiếu nại")] = None,
) -> Receipt:
    """Record a complaint about a decision on a unit's award; a member complains in its own name."""
    decision = desk.ledger.journal.at(against, "against")
    of_award = isinstance(decision.facts, AwardDecided | AwardCancelled)
    desk.faults.check(
        of_award and decision.stream == Award.stream_id(season, unit),
        f"sự kiện số {against} không phải là quyết định khen thưởng hay hủy khen thưởng về {unit}",
        field="against",
    )
    actor = desk.mandate.by
    if actor.role is Role.MEMBER and (person is not None or complainant not in {None, actor.body}):
        says = "đơn vị chỉ khiếu nại nhân danh chính mình; không nêu cá nhân hay đơn vị khác"
        raise Refused(says, field="complainant")
    complaining_unit = actor.body if actor.role is Role.MEMBER else complainant
    check_registered_units(desk, [complaining_unit] if complaining_unit else [], "complainant")
    matter = ComplaintMatter(unit=unit, against=against, complainant=complaining_unit)
    return desk.on(Complaint, season, code).decide(
        on_new_stream(
            lambda state: state.receive(
                matter,
                received_on=received_on or desk.mandate.on,
                known_on=known_on,
                person=person,
                content=content,
                document=document,
            )
        )
    )


@act(
    "complaint.accept",
    OF_COMPLAINT + "/acceptances",
    says="Thụ lý giải quyết khiếu nại",
    records="complaint.accepted",
    may=SETTLERS,
    stream=COMPLAINT,
    then=("complaint.decide",),
    offer=Offering(when=lambda complaint: complaint.awaits_acceptance),
)
def accept(
    desk: Desk, season: SeasonCode, complaint: Code, *, document: Document | None = None
) -> Receipt:
    """Accept a complaint for settlement."""
    return desk.on(Complaint, season, complaint).decide(
        lambda c: c.accept(acting_unit(desk), document=document)
    )


@act(
    "complaint.refuse",
    OF_COMPLAINT + "/refusals",
    says="Không thụ lý khiếu nại",
    records="complaint.refused",
    may=SETTLERS,
    stream=COMPLAINT,
    offer=Offering(when=lambda complaint: complaint.awaits_acceptance),
)
def refuse(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    ground: RefusedFor,
    provision: Annotated[
        Provision | None,
        NeededWhen("khi căn cứ là trường hợp khác mà luật liệt kê"),
    ] = None,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Refuse to settle a complaint, on a ground of the law."""
    return desk.on(Complaint, season, complaint).decide(
        lambda state: state.refuse(
            acting_unit(desk), ground, document=document, reason=reason, provision=provision
        )
    )


@act(
    "complaint.declare-complex",
    OF_COMPLAINT + "/complexities",
    says="Ghi vụ việc khiếu nại phức tạp",
    records="complaint.complexity-declared",
    may=SETTLERS,
    stream=COMPLAINT,
    offer=Offering(when=lambda complaint: complaint.may_be_complex),
)
def declare_complex(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    ground: Annotated[ComplexFor | None, NeededWhen("từ ngày 01/07/2026")] = None,
    reason: Reason = None,
    document: Document | None = None,
) -> Receipt:
    """Declare the matter complex, in the file and with the reason."""
    return desk.on(Complaint, season, complaint).decide(
        lambda c: c.declare_complex(ground, on=desk.mandate.on, reason=reason, document=document)
    )


@act(
    "complaint.hold-dialogue",
    OF_COMPLAINT + "/dialogues",
    says="Ghi đối thoại giải quyết khiếu nại",
    records="complaint.dialogue-held",
    may=SETTLERS,
    stream=COMPLAINT,
)
def hold_dialogue(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    held_on: DialogueDay | None = None,
    present: Participants = (),
    minutes: Annotated[Minutes | None, Needed("phải có biên bản đối thoại")] = None,
    content: DialogueSummary | None = None,
) -> Receipt:
    """Record a dialogue with its minutes."""
    require_registered(desk, present, "present")
    return desk.on(Complaint, season, complaint).decide(
        lambda state: state.hold_dialogue(
            held_on=held_on or desk.mandate.on, minutes=minutes, present=present, content=content
        )
    )


@act(
    "complaint.decide",
    OF_COMPLAINT + "/decisions",
    says="Giải quyết khiếu nại",
    records="complaint.decided",
    may=SETTLERS,
    stream=COMPLAINT,
    then=("complaint.send",),
)
def decide(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    found: ComplaintFinding,
    effect: EffectOnDecision,
    document: Paper = None,
    reasons: Reason = None,
) -> Receipt:
    """Decide on a complaint; the granting authority changes the award by an act of its own."""
    receipt = desk.on(Complaint, season, complaint).decide(
        lambda c: c.decide(acting_unit(desk), found, effect, document=document, reasons=reasons)
    )
    decision = receipt.events[0].facts
    award = desk.ledger.journal.at(decision.matter.against)
    says = beyond_authority(desk.ledger, decision.settled_by, award)
    return receipt._replace(notices=(*receipt.notices, says)) if says else receipt


@act(
    "complaint.send",
    OF_COMPLAINT + "/notices",
    says="Gửi quyết định giải quyết khiếu nại",
    records="complaint.decision-sent",
    may=SETTLERS,
    stream=COMPLAINT,
    offer=Offering(when=lambda complaint: complaint.is_decided),
)
def send(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    addressees: Addressees,
    document: Document | None = None,
) -> Receipt:
    """Send the decision."""
    require_registered(desk, addressees, "addressees")
    return desk.on(Complaint, season, complaint).decide(
        lambda c: c.send(addressees, document=document)
    )


@act(
    "complaint.withdraw",
    OF_COMPLAINT + "/withdrawals",
    says="Rút khiếu nại",
    records="complaint.withdrawn",
    may=(UNIT, STANDING_BODY),
    stream=COMPLAINT,
    offer=Offering(when=lambda complaint: complaint.may_be_withdrawn),
)
def withdraw(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    document: Paper = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """Withdraw a complaint by its signed letter."""
    return desk.on(Complaint, season, complaint).decide(
        lambda c: c.withdraw(document=document, reason=reason)
    )


@act(
    "complaint.complain-again",
    OF_COMPLAINT + "/second-complaints",
    says="Ghi nhận khiếu nại lần hai",
    records="complaint.second-received",
    may=(UNIT, STANDING_BODY),
    stream=COMPLAINT,
    offer=Offering(when=lambda complaint: complaint.can_be_appealed),
)
def complain_again(
    desk: Desk,
    season: SeasonCode,
    complaint: Code,
    *,
    received_on: ReceivedOn | None = None,
    content: Annotated[ComplaintText | None, NeededWhen("khi không dẫn đơn khiếu nại")] = None,
    document: Annotated[Document | None, NeededWhen("khi không ghi nội dung khiếu nại")] = None,
) -> Receipt:
    """Record a second complaint."""
    return desk.on(Complaint, season, complaint).decide(
        lambda state: state.complain_again(
            received_on=received_on or desk.mandate.on, content=content, document=document
        )
    )

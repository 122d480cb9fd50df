"""Commands that register and change councils, bodies, units and party organisations.

A "unit" is an organisation that is scored, and a "body" is another authority or office. A
council's "standing body" is its secretariat. A party organisation "covers" a unit if its
rating counts for that unit. `looks_ahead` lets a command have an effective date in the future.
"""

from collections.abc import Mapping
from datetime import date
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import (
    check_registered_units,
    on_new_stream,
    require_registered,
    require_unused_code,
    with_duplicate_notices,
)
from ledger.acts.offering import Offering
from ledger.acts.organising.clusters import EndsMemberships, record_with_departures
from ledger.acts.required_fields import NeededWhen, Paper
from ledger.acts.rights import (
    CITY,
    COUNCIL,
    PARTY_COMMITTEE,
    PARTY_ORG_COMMITTEE,
    REGISTRY,
    STANDING_BODY,
)
from ledger.aggregates.body import Body, BodyAbove, KindOfBody
from ledger.aggregates.council import Council, KeptFrom, LevelOfCouncil
from ledger.aggregates.organisation import Successors
from ledger.aggregates.party_organisation import (
    Certificate,
    IsOwn,
    ManagingBody,
    PartyOrganisation,
    UnitCovered,
)
from ledger.aggregates.unit import KindOfUnit, PublicCode, Unit, UnitKind
from ledger.journal.journal import Act, Receipt
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.terms import (
    CouncilCode,
    Document,
    FromDay,
    Name,
    NewCode,
    ReasonText,
    ToDay,
    UnitCode,
)
from ledger.kernel.values import VIETNAM, Code, DocumentRef

COUNCIL_STREAM = Council.stream_template
BODY_STREAM = Body.stream_template
UNIT_STREAM = Unit.stream_template
ORGANISATION_STREAM = PartyOrganisation.stream_template

StandingCode = Annotated[
    Code, Called("Cơ quan", "Mã của cơ quan hoặc đơn vị.", "VP"), CodeOf("body", "unit")
]


@act(
    "council.establish",
    "councils",
    says="Thành lập Hội đồng TĐKT",
    records="council.established",
    about="cluster.members",
    may=(CITY, REGISTRY),
    looks_ahead=True,
    offer=Offering(creates=("council",), code_prefix="HD"),
)
def establish_council(
    desk: Desk,
    *,
    code: NewCode,
    name: Name,
    level: LevelOfCouncil,
    from_day: FromDay,
    document: Document | None = None,
) -> Receipt:
    """Record a further council; the first comes with the ledger itself."""
    return desk.on(Council, code).decide(
        on_new_stream(
            lambda c: c.establish(name, level=level, from_day=from_day, document=document)
        ),
        relies_on=require_unused_code(desk, "council", code),
    )


@act(
    "council.name-standing-body",
    "councils/{council}/standing-bodies",
    says="Giao cơ quan làm Thường trực Hội đồng",
    records="council.standing-body-named",
    about="council.standing-body",
    may=(COUNCIL, STANDING_BODY),
    stream=COUNCIL_STREAM,
    looks_ahead=True,
)
def name_standing_body(
    desk: Desk,
    council: CouncilCode,
    *,
    body: StandingCode,
    from_day: FromDay,
    to_day: ToDay | None = None,
    document: Document | None = None,
) -> Receipt:
    """Make a body, or a unit such as the district's office, the council's standing body."""
    require_registered(desk, [body], "body", "body", "unit")
    return desk.on(Council, council).decide(
        lambda c: c.name_standing_body(body, from_day=from_day, to_day=to_day, document=document)
    )


@act(
    "council.end-standing-body",
    "councils/{council}/standing-body-endings",
    says="Kết thúc việc làm Thường trực Hội đồng",
    records="council.standing-body-ended",
    about="council.standing-body",
    may=(COUNCIL, STANDING_BODY),
    stream=COUNCIL_STREAM,
    looks_ahead=True,
)
def end_standing_body(
    desk: Desk,
    council: CouncilCode,
    *,
    body: StandingCode,
    to_day: ToDay,
    reason: ReasonText | None = None,
    document: Document | None = None,
) -> Receipt:
    """End a body's time as the council's standing body."""
    return desk.on(Council, council).decide(
        lambda c: c.end_standing_body(body, to_day=to_day, reason=reason, document=document)
    )


@act(
    "council.keep-ledger-from",
    "councils/{council}/ledger-beginnings",
    says="Ghi ngày bắt đầu dùng sổ",
    records="council.ledger-kept-from",
    may=(STANDING_BODY,),
    stream=COUNCIL_STREAM,
)
def keep_ledger_from(desk: Desk, council: CouncilCode, *, kept_from: KeptFrom) -> Receipt:
    """Say once from which day the ledger is kept: duties that ended before it are not overdue."""
    first_day = desk.ledger.journal.at(1).recorded_at.astimezone(VIETNAM).date()
    return desk.on(Council, council).decide(
        lambda c: c.keep_ledger_from(kept_from, first_day=first_day)
    )


@act(
    "body.register",
    "bodies",
    says="Đăng ký cơ quan",
    records="body.registered",
    may=(REGISTRY,),
    looks_ahead=True,
    offer=Offering(creates=("body", "behalf"), code_prefix="CQ"),
)
def register_body(
    desk: Desk,
    *,
    code: NewCode,
    name: Name,
    kind: KindOfBody,
    from_day: FromDay,
    under: BodyAbove | None = None,
    document: Document | None = None,
) -> Receipt:
    """Register a body under a new code."""
    if under is not None:
        require_registered(desk, [under], "under", "body")
    return desk.on(Body, code).decide(
        on_new_stream(
            lambda b: b.register(name, kind=kind, from_day=from_day, under=under, document=document)
        ),
        relies_on=require_unused_code(desk, "body", code),
    )


@act(
    "body.rename",
    "bodies/{body}/names",
    says="Đổi tên cơ quan",
    records="body.renamed",
    may=(REGISTRY,),
    stream=BODY_STREAM,
    looks_ahead=True,
)
def rename_body(
    desk: Desk,
    body: Code,
    *,
    name: Name,
    from_day: FromDay,
    document: Document | None = None,
) -> Receipt:
    """Rename a body from a date on."""
    return desk.on(Body, body).decide(
        lambda b: b.rename(name, from_day=from_day, document=document)
    )


@act(
    "body.dissolve",
    "bodies/{body}/dissolutions",
    says="Ghi nhận cơ quan kết thúc hoạt động",
    records="body.dissolved",
    may=(REGISTRY,),
    stream=BODY_STREAM,
    looks_ahead=True,
)
def dissolve_body(
    desk: Desk,
    body: Code,
    *,
    to_day: ToDay,
    successors: Successors = (),
    document: Paper = None,
) -> Receipt:
    """Dissolve a body, naming its successors."""
    require_registered(desk, successors, "successors", "body")
    return desk.on(Body, body).decide(
        lambda b: b.dissolve(to_day=to_day, successors=successors, document=document)
    )


@act(
    "body.bind",
    "bodies/{body}/councils",
    says="Gắn cơ quan với Hội đồng mà cơ quan phục vụ",
    records="body.bound",
    may=(COUNCIL, STANDING_BODY),
    stream=BODY_STREAM,
    names=("council",),
    looks_ahead=True,
)
def bind_body(
    desk: Desk,
    body: Code,
    *,
    council: CouncilCode,
    from_day: FromDay,
    to_day: ToDay | None = None,
    document: Document | None = None,
) -> Receipt:
    """Bind a body to a council: from then on it acts in the affairs of its councils only."""
    return desk.on(Body, body).decide(
        lambda b: b.bind(council, from_day=from_day, to_day=to_day, document=document)
    )


@act(
    "body.end-binding",
    "bodies/{body}/council-endings",
    says="Kết thúc việc cơ quan phục vụ Hội đồng",
    records="body.binding-ended",
    may=(COUNCIL, STANDING_BODY),
    stream=BODY_STREAM,
    names=("council",),
    looks_ahead=True,
)
def end_body_binding(
    desk: Desk,
    body: Code,
    *,
    council: CouncilCode,
    to_day: ToDay,
    reason: ReasonText | None = None,
    document: Document | None = None,
) -> Receipt:
    """End a body's binding to a council."""
    return desk.on(Body, body).decide(
        lambda b: b.end_binding(council, to_day=to_day, reason=reason, document=document)
    )


@act(
    "unit.register",
    "units",
    says="Đăng ký đơn vị",
    records="unit.registered",
    about="cluster.members",
    may=(REGISTRY,),
    looks_ahead=True,
    offer=Offering(creates=("unit",), code_prefix="DV"),
)
def register_unit(
    desk: Desk,
    *,
    code: NewCode,
    name: Name,
    from_day: FromDay,
    kind: KindOfUnit = UnitKind.OTHER,
    organisation: PublicCode | None = None,
    document: Document | None = None,
) -> Receipt:
    """Register a unit under a new code; a notice says if it may be a duplicate."""
    receipt = desk.on(Unit, code).decide(
        on_new_stream(
            lambda unit: unit.register(
                name, kind=kind, from_day=from_day, organisation=organisation, document=document
            )
        ),
        relies_on=require_unused_code(desk, "unit", code),
    )
    return with_duplicate_notices(desk, receipt)


@act(
    "unit.rename",
    "units/{unit}/names",
    says="Đổi tên đơn vị",
    records="unit.renamed",
    about="cluster.members",
    may=(REGISTRY,),
    stream=UNIT_STREAM,
    looks_ahead=True,
)
def rename_unit(
    desk: Desk,
    unit: UnitCode,
    *,
    name: Name,
    from_day: FromDay,
    document: Paper = None,
) -> Receipt:
    """Rename a unit from a date on."""
    return desk.on(Unit, unit).decide(
        lambda u: u.rename(name, from_day=from_day, document=document)
    )


@act(
    "unit.dissolve",
    "units/{unit}/dissolutions",
    says="Ghi nhận đơn vị kết thúc hoạt động",
    records="unit.dissolved",
    about="cluster.members",
    may=(REGISTRY,),
    stream=UNIT_STREAM,
    looks_ahead=True,
)
def dissolve_unit(
    desk: Desk,
    unit: UnitCode,
    *,
    to_day: ToDay,
    successors: Successors = (),
    document: Paper = None,
    end_memberships: EndsMemberships = True,
) -> Receipt:
    """Dissolve a unit, naming its successors; by default it also leaves its cluster."""
    check_registered_units(desk, successors, "successors")
    dissolving = Act(
        Unit,
        UNIT_STREAM.format(unit=unit),
        lambda u: u.dissolve(to_day=to_day, successors=successors, document=document),
    )
    leaving = [unit] if end_memberships else []
    return record_with_departures(desk, [dissolving], leaving, to_day, document)


@act(
    "party-organisation.register",
    "party-organisations",
    says="Đăng ký tổ chức đảng",
    records="party-organisation.registered",
    about="party.condition",
    may=(REGISTRY, PARTY_ORG_COMMITTEE, PARTY_COMMITTEE),
    looks_ahead=True,
    offer=Offering(creates=("party-organisation", "organisation"), code_prefix="TCD"),
)
def register_organisation(
    desk: Desk,
    *,
    code: NewCode,
    name: Name,
    managed_by: ManagingBody,
    from_day: FromDay,
    document: Document | None = None,
) -> Receipt:
    """Register a party organisation; `managed_by` is the committee that rates it."""
    require_registered(desk, [managed_by], "managed_by", "body")
    return desk.on(PartyOrganisation, code).decide(
        on_new_stream(
            lambda o: o.register(name, managed_by=managed_by, from_day=from_day, document=document)
        )
    )


@act(
    "party-organisation.cover",
    "party-organisations/{organisation}/coverages",
    says="Ghi nhận tổ chức đảng bao gồm đơn vị",
    records="party-organisation.unit-covered",
    about="party.condition",
    may=(REGISTRY, PARTY_ORG_COMMITTEE, PARTY_COMMITTEE),
    stream=ORGANISATION_STREAM,
    names=("unit",),
    looks_ahead=True,
)
def cover(
    desk: Desk,
    organisation: Code,
    *,
    unit: UnitCode,
    from_day: FromDay,
    to_day: ToDay | None = None,
    own: IsOwn = True,
    certificate: Annotated[
        Certificate | None, NeededWhen("khi đơn vị không có tổ chức đảng riêng")
    ] = None,
) -> Receipt:
    """Let an organisation's rating count for a unit: its own, or another's by certificate.

    The act checks that no other organisation covers the unit, and is tried again if one of them
    changed meanwhile.
    """
    return cover_unit(
        desk, organisation, unit, from_day, to_day=to_day, own=own, certificate=certificate
    )


def cover_unit(
    desk: Desk,
    organisation: str,
    unit: str,
    from_day: date,
    *,
    to_day: date | None = None,
    own: bool = True,
    certificate: DocumentRef | None = None,
    assumed: tuple[str, ...] | None = None,
) -> Receipt:
    """Record that a party organisation covers a unit. `assumed` lists the defaulted fields."""
    check_registered_units(desk, [unit], "unit")
    stream = ORGANISATION_STREAM.format(organisation=organisation)
    states = desk.ledger.states(PartyOrganisation)
    organisations = [other for code, other in states.items() if code != organisation]
    elsewhere = other_covering_organisation(states, organisation, unit, from_day, to_day)

    def decision(state: PartyOrganisation) -> UnitCovered:
        return state.cover(
            unit,
            from_day=from_day,
            to_day=to_day,
            own=own,
            certificate=certificate,
            elsewhere=elsewhere,
            assumed=assumed,
        )

    return desk.decide(
        PartyOrganisation,
        stream,
        decision,
        relies_on={other.stream: other.version for other in organisations},
    )


def other_covering_organisation(
    organisations: Mapping[str, PartyOrganisation],
    excluded_code: str,
    unit: str,
    first: date,
    last: date | None,
) -> str | None:
    """Return the code of another organisation that covers the unit in the period, or None."""
    covering = (
        code
        for code, state in organisations.items()
        if state.coverages.overlapping(unit, first, last)
    )
    return next((code for code in covering if code != excluded_code), None)


@act(
    "party-organisation.end-coverage",
    "party-organisations/{organisation}/coverage-endings",
    says="Kết thúc việc tổ chức đảng bao gồm đơn vị",
    records="party-organisation.unit-coverage-ended",
    about="party.condition",
    may=(REGISTRY, PARTY_ORG_COMMITTEE, PARTY_COMMITTEE),
    stream=ORGANISATION_STREAM,
    names=("unit",),
    looks_ahead=True,
)
def end_coverage(
    desk: Desk,
    organisation: Code,
    *,
    unit: UnitCode,
    to_day: ToDay,
    reason: ReasonText | None = None,
    document: Document | None = None,
) -> Receipt:
    """End the coverage of a unit after its last day."""
    return desk.on(PartyOrganisation, organisation).decide(
        lambda o: o.end_coverage(unit, to_day=to_day, reason=reason, document=document)
    )

"""Commands on a unit's conduct record: inspections, disciplinary measures and prosecutions.

An inspection can defer the unit's awards, unless an authority approves an exception for it. If an
event affects a granted award, that award is flagged in the same transaction. `FOR_ANYBODY` lets the
council's secretariat record what another organisation (`body`) decided. The record is «sổ theo dõi
chấp hành» in Vietnamese; the council's own findings are in `ledger.acts.awarding.findings`.
"""

from collections.abc import Callable
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.awarding.shared_cases import record_on_shared_case
from ledger.acts.custom_regulations import needless_fields
from ledger.acts.lookups import check_office_name, check_registered_units
from ledger.acts.offering import Offering
from ledger.acts.required_fields import Needed, Paper, Reason
from ledger.acts.rights import (
    FOR_ANYBODY,
    FOR_ITSELF_OR_ANYBODY,
    FOR_PARTY,
    INSPECTORATE,
    PARTY_INSPECTION,
    PARTY_ORG_COMMITTEE,
)
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.conduct.terms import (
    Authority,
    FactCode,
    IsLeader,
    KindOfInspection,
    LeadingPost,
    OffenceFrom,
    OffenceTo,
    OffenceUnit,
    OutcomeOfInspection,
    ReviewResult,
    SignsOfViolation,
    WhoReviewed,
)
from ledger.journal.journal import Receipt
from ledger.kernel.bilingual import both
from ledger.kernel.events import Event
from ledger.kernel.terms import (
    AsOfDay,
    BodyInWords,
    Conclusion,
    Document,
    OpenedOn,
    PersonCode,
    SeasonCode,
    Subject,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, fold_accents, viet_day
from ledger.rulebook.regulation import FormOfDiscipline, OutcomeOfCase, StageOfCase

CONDUCT_STREAM = Conduct.stream_template
CONDUCT_PATH = "seasons/{season}/units/{unit}/conduct"
DEFERRAL_CLAUSE = clause_about("award.defer")
EXCLUSION_CLAUSE = clause_about("conduct.exclude")


def record_conduct(
    desk: Desk, season: str, unit: str, decision: Callable[[Conduct], Event]
) -> Receipt:
    """Record a decision that may affect the awards of a unit."""
    return desk.on(Conduct, season, unit).decide(decision)


def _with_open_inspections(
    desk: Desk, season: str, unit: str, inspection: str, receipt: Receipt
) -> Receipt:
    """Add a notice to the receipt for each other inspection that still defers the unit's awards."""
    record = desk.ledger.state(Conduct, season, unit)
    notices = []
    for other in record.inspections.values():
        if other.code != inspection and other.counts and other.may_be_excepted:
            pending = "khắc phục xong" if other.awaits_remediation else "có kết luận"
            notice = both(
                f"Đơn vị {unit} còn cuộc {other.code} của {other.body} "
                f"từ {viet_day(other.opened_on)} chưa {pending}; "
                f"nếu ghi trùng thì bỏ sự kiện số {other.positions[0]} ở «Sửa sai»",
                f"Inspection {other.code} of {unit} is still open. If it was entered twice, void "
                f"event {other.positions[0]}.",
            )
            notices.append(notice)
    return receipt._replace(notices=(*receipt.notices, *notices))


@act(
    "conduct.open-inspection",
    CONDUCT_PATH + "/inspections",
    says="Ghi nhận thanh tra, kiểm tra, kiểm toán",
    records="conduct.inspection-opened",
    about="award.defer",
    may=(INSPECTORATE, FOR_ITSELF_OR_ANYBODY),
    stream=CONDUCT_STREAM,
    then=("conduct.conclude-inspection",),
    offer=Offering(creates=("inspection",), code_prefix="TT"),
)
def open_inspection(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: FactCode,
    body: BodyInWords,
    signs_of_violation: SignsOfViolation,
    opened_on: OpenedOn | None = None,
    kind: KindOfInspection = "INSPECTION",
    document: Document | None = None,
    subject: Subject | None = None,
) -> Receipt:
    """Record that a body began an inspection, a check or an audit of the unit."""
    check_office_name(desk, body, "body", under=DEFERRAL_CLAUSE)
    first_day = opened_on or desk.mandate.on
    twins = [
        both(
            f"Đã có cuộc {other.code} của {other.body} từ cùng ngày {viet_day(other.opened_on)}; "
            f"nếu ghi trùng thì bỏ {code} ở «Sửa sai»",
            f"Inspection {other.code} has the same body and first day. If {code} repeats it, void "
            "this event.",
        )
        for other in desk.state(Conduct, Conduct.stream_id(season, unit)).inspections.values()
        if other.counts
        and other.opened_on == first_day
        and fold_accents(other.body) == fold_accents(body)
    ]
    receipt = record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.open_inspection(
            code,
            body=body,
            signs_of_violation=signs_of_violation,
            opened_on=first_day,
            kind=kind,
            document=document,
            subject=subject,
        ),
    )
    return receipt._replace(notices=(*receipt.notices, *twins))


@act(
    "conduct.conclude-inspection",
    CONDUCT_PATH + "/inspections/{inspection}/conclusions",
    says="Ghi nhận kết luận thanh tra, kiểm tra, kiểm toán",
    records="conduct.inspection-concluded",
    about="award.defer",
    may=(INSPECTORATE, FOR_ITSELF_OR_ANYBODY),
    stream=CONDUCT_STREAM,
    then=("conduct.complete-remediation",),
)
def conclude_inspection(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    inspection: Code,
    *,
    outcome: OutcomeOfInspection,
    document: Paper = None,
    conclusion: Conclusion | None = None,
) -> Receipt:
    """Record the conclusion of an open inspection."""
    receipt = record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.conclude_inspection(
            inspection, outcome, document=document, conclusion=conclusion
        ),
    )
    return _with_open_inspections(desk, season, unit, inspection, receipt)


@act(
    "conduct.complete-remediation",
    CONDUCT_PATH + "/inspections/{inspection}/remediations",
    says="Ghi nhận khắc phục xong kết luận, kiến nghị",
    records="conduct.remediation-completed",
    about="award.defer",
    may=(INSPECTORATE, FOR_ITSELF_OR_ANYBODY),
    stream=CONDUCT_STREAM,
    offer=Offering(when=lambda inspection: inspection.awaits_remediation),
)
def complete_remediation(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    inspection: Code,
    *,
    document: Paper = None,
) -> Receipt:
    """Record that a conclusion or recommendation was remedied in full."""
    receipt = record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.complete_remediation(inspection, document=document),
    )
    return _with_open_inspections(desk, season, unit, inspection, receipt)


@act(
    "conduct.approve-exception",
    CONDUCT_PATH + "/inspections/{inspection}/exceptions",
    says="Ghi nhận chấp thuận ngoại lệ đối với căn cứ chưa xét",
    records="conduct.deferral-exception-approved",
    about="award.defer",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
    offer=Offering(when=lambda inspection: inspection.may_be_excepted),
)
def approve_exception(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    inspection: Code,
    *,
    authority: Authority,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Record the competent authority's exception for one ground."""
    check_office_name(desk, authority, "authority", under=DEFERRAL_CLAUSE)
    receipt = record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.approve_exception(
            inspection, authority=authority, document=document, reason=reason
        ),
    )
    return _with_open_inspections(desk, season, unit, inspection, receipt)


@act(
    "conduct.revoke-exception",
    CONDUCT_PATH + "/inspections/{inspection}/exception-revocations",
    says="Ghi nhận rút chấp thuận ngoại lệ",
    records="conduct.deferral-exception-revoked",
    about="award.defer",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
    offer=Offering(when=lambda inspection: inspection.exception),
)
def revoke_exception(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    inspection: Code,
    *,
    authority: Authority,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Record that a standing exception was taken back."""
    check_office_name(desk, authority, "authority", under=DEFERRAL_CLAUSE)
    return record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.revoke_exception(
            inspection, authority=authority, document=document, reason=reason
        ),
    )


@act(
    "conduct.record-discipline",
    CONDUCT_PATH + "/disciplines",
    says="Ghi nhận kỷ luật",
    records="conduct.discipline-recorded",
    about="conduct.exclude",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
    offer=Offering(creates=("discipline",), code_prefix="KL"),
)
def record_discipline(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: FactCode,
    form: FormOfDiscipline,
    leader: IsLeader,
    person: Annotated[PersonCode | None, Needed("phải nêu mã người bị kỷ luật")] = None,
    document: Paper = None,
    offence_from: OffenceFrom | None = None,
    offence_to: OffenceTo | None = None,
    offence_unit: OffenceUnit | None = None,
    post: LeadingPost | None = None,
) -> Receipt:
    """Record that a person of the unit was disciplined; the person is an opaque reference."""
    check_registered_units(desk, [offence_unit] if offence_unit else [], "offence_unit")
    receipt = record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.record_discipline(
            code,
            form,
            leader=leader,
            person=person,
            document=document,
            offence_from=offence_from,
            offence_to=offence_to,
            post=post,
            offence_unit=offence_unit,
        ),
    )
    if post or not leader or "post" in needless_fields(desk.scope.rules, desk.scope.act or ""):
        return receipt
    unknown = (
        "Quy định tính riêng người đứng đầu và cấp phó: chưa ghi ô «Chức vụ lãnh đạo» thì sổ "
        "không xét được kỷ luật này"
    )
    return receipt._replace(notices=(*receipt.notices, unknown))


@act(
    "conduct.annul-discipline",
    CONDUCT_PATH + "/disciplines/{discipline}/annulments",
    says="Ghi nhận hủy kỷ luật",
    records="conduct.discipline-annulled",
    about="conduct.exclude",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
)
def annul_discipline(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    discipline: Code,
    *,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Record that the competent authority annulled a discipline, on every record that has it."""
    return record_on_shared_case(
        desk,
        season,
        unit,
        discipline,
        lambda conduct: conduct.annul_discipline(discipline, document=document, reason=reason),
    )


@act(
    "conduct.record-prosecution",
    CONDUCT_PATH + "/prosecutions",
    says="Ghi nhận khởi tố, truy tố",
    records="conduct.prosecution-recorded",
    about="conduct.exclude",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
    offer=Offering(creates=("prosecution",), code_prefix="KT"),
)
def record_prosecution(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: FactCode,
    stage: StageOfCase,
    person: Annotated[PersonCode | None, Needed("phải nêu mã người liên quan")] = None,
    document: Paper = None,
    offence_unit: OffenceUnit | None = None,
) -> Receipt:
    """Record a criminal case against a person of the unit."""
    check_registered_units(desk, [offence_unit] if offence_unit else [], "offence_unit")
    return record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.record_prosecution(
            code, stage, person=person, document=document, offence_unit=offence_unit
        ),
    )


@act(
    "conduct.advance-prosecution",
    CONDUCT_PATH + "/prosecutions/{prosecution}/advances",
    says="Ghi nhận truy tố sau khởi tố",
    records="conduct.prosecution-advanced",
    about="conduct.exclude",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
    offer=Offering(when=lambda prosecution: prosecution.is_investigated),
)
def advance_prosecution(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    prosecution: Code,
    *,
    document: Paper = None,
) -> Receipt:
    """Record that a case under investigation led to prosecution, on every record that has it."""
    return record_on_shared_case(
        desk,
        season,
        unit,
        prosecution,
        lambda conduct: conduct.advance_prosecution(prosecution, document=document),
    )


@act(
    "conduct.end-prosecution",
    CONDUCT_PATH + "/prosecutions/{prosecution}/endings",
    says="Ghi nhận kết thúc vụ việc khởi tố, truy tố",
    records="conduct.prosecution-ended",
    about="conduct.exclude",
    may=(FOR_ANYBODY,),
    stream=CONDUCT_STREAM,
)
def end_prosecution(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    prosecution: Code,
    *,
    outcome: OutcomeOfCase,
    document: Paper = None,
) -> Receipt:
    """Record how a case ended, on every unit's record that has it (R-23)."""
    return record_on_shared_case(
        desk,
        season,
        unit,
        prosecution,
        lambda conduct: conduct.end_prosecution(prosecution, outcome, document=document),
    )


@act(
    "conduct.record-deep-review",
    CONDUCT_PATH + "/deep-reviews",
    says="Ghi nhận kết quả kiểm điểm sâu",
    records="conduct.deep-review-recorded",
    about="party.rating",
    may=(PARTY_ORG_COMMITTEE, PARTY_INSPECTION, FOR_PARTY),
    stream=CONDUCT_STREAM,
    offer=Offering(creates=("discipline",), code_prefix="KD"),
)
def record_deep_review(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: FactCode,
    reviewed: WhoReviewed,
    as_of: AsOfDay,
    result: Annotated[ReviewResult | None, Needed("phải nêu kết quả")] = None,
    person: PersonCode | None = None,
    document: Paper = None,
) -> Receipt:
    """Record the result of an in-depth review; it has no effect of its own."""
    return record_conduct(
        desk,
        season,
        unit,
        lambda conduct: conduct.record_deep_review(
            code, reviewed, as_of=as_of, document=document, result=result, person=person
        ),
    )

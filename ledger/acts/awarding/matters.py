"""Commands ("acts") that open and conclude a matter (vụ việc đang xem xét) about a unit.

A matter is an undecided case, such as an investigation or a complaint that an organisation (`body`)
is verifying. It can defer the unit's awards, or affect one already granted (R-21).
"""

from ledger.acts.act import Desk, act
from ledger.acts.lookups import check_office_name
from ledger.acts.offering import Offering
from ledger.acts.required_fields import Paper
from ledger.acts.rights import FOR_ITSELF_OR_ANYBODY, INSPECTORATE, PARTY_INSPECTION
from ledger.aggregates.matter import (
    DEFERRAL_CLAUSE,
    KindOfMatter,
    MatterCode,
    Matters,
    ViolationFound,
)
from ledger.journal.journal import Act, Receipt
from ledger.kernel.terms import (
    BodyInWords,
    Conclusion,
    Document,
    OpenedOn,
    SeasonCode,
    Subject,
    UnitCode,
)
from ledger.kernel.values import Code
from ledger.rulebook.regulation import SHIPPED, regulation

MATTERS = Matters.stream_template
OF_UNIT = "seasons/{season}/units/{unit}/matters"


def matter_kind_name(desk: Desk, kind: str) -> str:
    """Return the name that the built-in regulations give a kind of matter; add an error if none."""
    names: dict[str, str] = {
        matter.code: matter.name for rules in map(regulation, SHIPPED) for matter in rules.matters
    }
    desk.faults.check(
        kind in names,
        f"không có loại vụ việc {kind}; nhận: {', '.join(names)}",
        under=DEFERRAL_CLAUSE,
        field="kind",
    )
    return names.get(kind, kind)


@act(
    "matter.open",
    OF_UNIT,
    says="Ghi nhận vụ việc đang xem xét, xác minh",
    records="matter.opened",
    about="award.defer",
    may=(INSPECTORATE, PARTY_INSPECTION, FOR_ITSELF_OR_ANYBODY),
    stream=MATTERS,
    then=("matter.conclude",),
    offer=Offering(creates=("matter",), code_prefix="VV"),
)
def open_matter(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    code: MatterCode,
    kind: KindOfMatter,
    body: BodyInWords,
    opened_on: OpenedOn | None = None,
    document: Document | None = None,
    subject: Subject | None = None,
) -> Receipt:
    """Record that a body began to verify a matter about the unit."""
    name = matter_kind_name(desk, kind)
    check_office_name(desk, body, "body", under=DEFERRAL_CLAUSE)
    opening = Act(
        Matters,
        MATTERS.format(season=season, unit=unit),
        lambda matters: matters.open(
            code,
            kind,
            name=name,
            body=body,
            opened_on=opened_on or desk.mandate.on,
            document=document,
            subject=subject,
        ),
    )
    return desk.record([opening])


@act(
    "matter.conclude",
    OF_UNIT + "/{matter}/conclusions",
    says="Ghi nhận kết luận vụ việc",
    records="matter.concluded",
    about="award.defer",
    may=(INSPECTORATE, PARTY_INSPECTION, FOR_ITSELF_OR_ANYBODY),
    stream=MATTERS,
)
def conclude_matter(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    matter: Code,
    *,
    violation: ViolationFound,
    document: Paper = None,
    conclusion: Conclusion | None = None,
) -> Receipt:
    """Record whether a violation was concluded in an open matter."""
    concluding = Act(
        Matters,
        MATTERS.format(season=season, unit=unit),
        lambda m: m.conclude(matter, violation=violation, document=document, conclusion=conclusion),
    )
    return desk.record([concluding])

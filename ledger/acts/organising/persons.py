"""Commands that grant and end persons' roles (phân quyền), reserved to administrators."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.administering.administrators import require_remaining_admin
from ledger.acts.lookups import require_registered
from ledger.acts.offering import Offering
from ledger.acts.rights import ADMIN
from ledger.aggregates.role_binding import (
    OFFICE_ROLES_OPEN_TO_UNITS,
    BodyOfRole,
    RoleBinding,
    RoleOfPerson,
)
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.terms import Document, FromDay, ReasonText, ToDay
from ledger.kernel.values import Code, EffectiveDay

ROLES = RoleBinding.stream_template


@act(
    "role.grant",
    "persons/{person}/roles",
    says="Giao vai trò cho người",
    records="role.granted",
    may=(ADMIN,),
    stream=ROLES,
    looks_ahead=True,
    offer=Offering(done_now=True, creates=("member", "person")),
)
def grant(
    desk: Desk,
    person: Annotated[Code, NEW_CODE],
    *,
    body: BodyOfRole,
    role: RoleOfPerson,
    from_day: FromDay,
    to_day: ToDay | None = None,
    document: Document | None = None,
) -> Receipt:
    """Let a person act in a role of a body or a council, or for a unit: as member, or as office."""
    kinds: dict[Role, tuple[str, ...]] = {Role.MEMBER: ("unit",), Role.COUNCIL: ("council",)}
    kinds |= dict.fromkeys(OFFICE_ROLES_OPEN_TO_UNITS, ("body", "council", "unit"))
    # `kinds` says at which kinds of organisation a role can be held.
    if role not in {Role.HEAD, Role.DEPUTY}:  # `RoleBinding.grant` refuses these two itself
        require_registered(desk, [body], "body", *kinds.get(role, ("body", "council")))
    return desk.on(RoleBinding, person).decide(
        lambda r: r.grant(body, role, from_day=from_day, to_day=to_day, document=document)
    )


@act(
    "role.end",
    "persons/{person}/role-endings",
    says="Kết thúc vai trò của người",
    records="role.ended",
    may=(ADMIN,),
    stream=ROLES,
    looks_ahead=True,
)
def end(
    desk: Desk,
    person: Code,
    *,
    body: BodyOfRole,
    role: RoleOfPerson,
    to_day: Annotated[
        EffectiveDay | None,
        Called("Đến hết ngày", "Ngày cuối giữ vai trò; bỏ trống là kết thúc ngay.", "2024-12-31"),
    ] = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """End a role after its last day, or without one at once. What was done in it stays valid."""
    last_day = to_day or desk.mandate.on
    ending = Act(
        RoleBinding,
        ROLES.format(person=person),
        lambda r: r.end(body, role, to_day=last_day, at_once=to_day is None, reason=reason),
    )
    relies_on = require_remaining_admin(desk, ending, "to_day") if role is Role.ADMIN else None
    return desk.record([ending], relies_on=relies_on)

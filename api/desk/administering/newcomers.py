"""The administrator's pages on which people are added, and roles are handed over.

A "hat" is the role in which the user works, and a "body" is an organisation. Inputs are named by
row, as in `0.name`; `0.same` answers whether the newcomer is a known person with a similar name.
The input `way` is the method of invitation, such as mail.
"""

from collections.abc import Mapping, Sequence
from typing import Annotated

from fastapi import Path
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.administering.invitations import invitation_methods, invited_page
from api.desk.forms.sheets import permitted_action
from api.desk.forms.submissions import SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.aggregates.role_binding import LEADER_ROLES, HeldRole
from ledger.importing.enrolment.officials import (
    EnrolmentPlan,
    Newcomer,
    enrol,
    hand_over,
    roles_to_hand_over,
    workplace_names,
)
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, Refused, Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import is_known_person
from ledger.questions.organising.directory import names_now, people
from ledger.questions.organising.officials import official_called
from ledger.tables.cells import typed_day

router = page_router("/desk/{hat}/people")

_MORE_ROWS, _MOST_ROWS = 3, 60
_ROLES = [Role.MEMBER, *(role for role in Role if role not in {*LEADER_ROLES, Role.MEMBER})]
Person = Annotated[str, Path(max_length=64)]


@router.get("")
def ask(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the form for one person or many."""
    permitted_action(hat, "role.grant")
    inputs = {f"0.{name}": request.query_params.get(name, "") for name in ("role", "body")}
    return _form(request, ledger, hat, inputs | {"from_day": viet_day(ledger.today())}, 1)


@router.post("")
def add(request: Request, ledger: CurrentLedger, hat: CurrentHat, sent: SubmittedForm) -> Response:
    """Record the people of the form and invite them; or return it with more rows, or its faults."""
    permitted_action(hat, "role.grant")
    inputs = {name: value.strip() for name, value in sent.typed}
    rows = max(1, sum(f"{row_number}.name" in inputs for row_number in range(_MOST_ROWS)))
    if sent.controls.get("_do") == "more":
        return _form(request, ledger, hat, inputs, min(rows + _MORE_ROWS, _MOST_ROWS))
    parts = ("name", "email", "body")
    used_rows = [
        row_number
        for row_number in range(rows)
        if any(inputs.get(f"{row_number}.{part}") for part in parts)
    ] or [0]
    newcomers = [_newcomer_in_row(inputs, row_number) for row_number in used_rows]
    from_day = typed_day(inputs.get("from_day", ""))
    if from_day is None:
        return _form(request, ledger, hat, inputs, rows, {"from_day": "cần ngày như 31/12/2026"})
    inviting = invitation_methods(request, ledger).inviting_for(inputs.get("way", ""))
    try:
        namesake_choices = [inputs.get(f"{row_number}.same", "") for row_number in used_rows]
        placements, invitees = enrol(
            ledger,
            newcomers,
            by=hat.actor,
            from_day=from_day,
            inviting=inviting,
            identities=namesake_choices,
        )
    except Refused as refused:
        faults = {_input_name(fault.path, used_rows): fault.says for fault in refused.errors}
        enrolling = EnrolmentPlan(ledger, hat.actor)
        namesakes = dict(zip(used_rows, map(enrolling.identity_choices, newcomers), strict=True))
        return _form(request, ledger, hat, inputs, rows, faults, alike=namesakes)
    says = [
        f"{newcomer.name} đã có trong sổ"
        + (", nay được giao thêm vai trò" if placement.gets_role else " với vai trò này")
        + "; tài khoản và địa chỉ thư giữ nguyên."
        for newcomer, placement in zip(newcomers, placements, strict=True)
        if not placement.is_new
    ]
    has_granted = any(placement.gets_role for placement in placements)
    title = "Đã ghi vào sổ" if has_granted else "Không phải ghi thêm gì"
    return invited_page(request, ledger, hat, title, invitees, says)


def _newcomer_in_row(inputs: Mapping[str, str], row_number: int) -> Newcomer:
    name, email, body, role = (
        inputs.get(f"{row_number}.{part}", "") for part in ("name", "email", "body", "role")
    )
    roles = {offered_role.value: offered_role for offered_role in _ROLES}
    return Newcomer(name, email, body, roles.get(role, Role.MEMBER))


def _input_name(fault_path: Sequence[object], used_rows: Sequence[int]) -> str:
    """Return the input at which to show a fault; the date, if the fault belongs to no row."""
    match fault_path:
        case [int(index), field, *_] if field != "from_day":
            return f"{used_rows[index]}.{field}"
    return "from_day"


def _form(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    typed: Mapping[str, str],
    rows: int,
    faults: Mapping[str, str] | None = None,
    *,
    alike: Mapping[int, Mapping[str, str]] | None = None,
) -> Response:
    """Return the page for adding people; `alike` has, by row, known people with similar names."""
    return render(
        request,
        "desk/newcomers.html",
        Page("Thêm người"),
        status=422 if faults else 200,
        hat=hat,
        names=names_now(ledger),
        typed=typed,
        rows=rows,
        has_room=rows < _MOST_ROWS,
        faults=faults or {},
        alike=alike or {},
        roles=_ROLES,
        places=workplace_names(ledger),
        ways=invitation_methods(request, ledger),
    )


@router.get("/{person}/successor")
def ask_successor(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, person: Person
) -> Response:
    """Return the form on which a person's roles are handed over."""
    permitted_action(hat, "role.grant")
    return _handover_page(request, ledger, hat, person, {}, {})


@router.post("/{person}/successor")
def hand(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, person: Person, sent: SubmittedForm
) -> Response:
    """Hand the roles over, and invite the successor if they are new."""
    permitted_action(hat, "role.grant")
    _require_known_person(ledger, person)
    inputs = {name: value.strip() for name, value in sent.typed}
    roles = [t.what for t in roles_to_hand_over(ledger, person) if _checkbox_name(t.what) in inputs]
    try:
        successor, invitees = hand_over(
            ledger,
            person,
            roles,
            by=hat.actor,
            successor=inputs.get("successor", ""),
            name=inputs.get("name", ""),
            email=inputs.get("email", ""),
            inviting=invitation_methods(request, ledger).inviting_for(inputs.get("way", "")),
        )
    except (Refused, Conflict) as refused:
        places = ("roles", "name", "email")
        faults = {
            next((str(part) for part in fault.path if part in places), "successor"): fault.says
            for fault in refused.errors
        }
        return _handover_page(request, ledger, hat, person, inputs, faults)
    ledger.cache.refresh()
    old, new = (official_called(ledger, p, hat.actor.person) or p for p in (person, successor))
    says = f"{new} nhận việc và các phiếu đang nhập từ bây giờ; {old} thôi sau hôm nay."
    return invited_page(request, ledger, hat, "Đã bàn giao", invitees, [says])


def _checkbox_name(role: HeldRole) -> str:
    return f"role.{role.body}:{role.role.value}"


def _require_known_person(ledger: Ledger, person: str) -> None:
    if not is_known_person(ledger, person):
        raise Unknown("sổ cái không có người này")


def _handover_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    person: str,
    inputs: Mapping[str, str],
    faults: Mapping[str, str],
) -> Response:
    _require_known_person(ledger, person)
    return render(
        request,
        "desk/successor.html",
        Page("Bàn giao"),
        status=422 if faults else 200,
        hat=hat,
        names=names_now(ledger),
        person=person,
        held={_checkbox_name(term.what): term.what for term in roles_to_hand_over(ledger, person)},
        others=[other for other in people(ledger) if other.person != person and other.roles],
        typed=inputs,
        faults=faults,
        ways=invitation_methods(request, ledger),
    )

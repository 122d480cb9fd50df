"""The administrator's pages on which people are added, and roles are handed over."""

from collections.abc import Mapping
from typing import Annotated

from fastapi import Path
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.desk.administering.invitations import invitation_ways, invited_page
from api.desk.forms.sent import SentForm
from api.desk.forms.sheets import action_for
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.aggregates.role_binding import LEADS, Held
from ledger.importing.enrolment.officials import (
    Enrolling,
    Newcomer,
    enrol,
    hand_over,
    places_for,
    to_hand_over,
)
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, Refused, Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import is_known
from ledger.questions.organising.directory import names_now, people
from ledger.questions.organising.officials import official_called
from ledger.tables.cells import typed_day

router = page_router("/desk/{hat}/people")

_MORE_ROWS, _MOST_ROWS = 3, 60
_ROLES = [Role.MEMBER, *(role for role in Role if role not in {*LEADS, Role.MEMBER})]
Person = Annotated[str, Path(max_length=64)]


@router.get("")
def ask(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the form for one person or many."""
    action_for(hat, "role.grant")
    typed = {f"0.{name}": request.query_params.get(name, "") for name in ("role", "body")}
    return _form(request, ledger, hat, typed | {"from_day": viet_day(ledger.today())}, 1)


@router.post("")
def add(request: Request, ledger: Asked, hat: Worn, sent: SentForm) -> Response:
    """Record the people of the form and invite them; or return it with more rows, or its faults."""
    action_for(hat, "role.grant")
    typed = {name: value.strip() for name, value in sent.typed}
    rows = max(1, sum(f"{n}.name" in typed for n in range(_MOST_ROWS)))
    if sent.own.get("_do") == "more":
        return _form(request, ledger, hat, typed, min(rows + _MORE_ROWS, _MOST_ROWS))
    parts = ("name", "email", "body")
    filled = [n for n in range(rows) if any(typed.get(f"{n}.{part}") for part in parts)] or [0]
    roles = {role.value: role for role in _ROLES}
    newcomers = [
        Newcomer(name, email, body, roles.get(typed.get(f"{n}.role", ""), Role.MEMBER))
        for n in filled
        for name, email, body in [[typed.get(f"{n}.{part}", "") for part in parts]]
    ]
    from_day = typed_day(typed.get("from_day", ""))
    if from_day is None:
        return _form(request, ledger, hat, typed, rows, {"from_day": "cần ngày như 31/12/2026"})
    inviting = invitation_ways(request, ledger).chosen(typed.get("way", ""))
    try:
        same = [typed.get(f"{n}.same", "") for n in filled]
        placed, enrolled = enrol(
            ledger, newcomers, by=hat.actor, from_day=from_day, inviting=inviting, same=same
        )
    except Refused as refused:
        faults = {}
        for fault in refused.errors:
            row, *field = fault.path or (None,)
            is_in_row = isinstance(row, int) and field and field[0] != "from_day"
            faults[f"{filled[int(row or 0)]}.{field[0]}" if is_in_row else "from_day"] = fault.says
        enrolling = Enrolling(ledger, hat.actor)
        alike = dict(zip(filled, map(enrolling.resembling, newcomers), strict=True))
        return _form(request, ledger, hat, typed, rows, faults, alike=alike)
    says = [
        f"{one.name} đã có trong sổ"
        + (", nay được giao thêm vai trò" if found.gets_role else " với vai trò này")
        + "; tài khoản và địa chỉ thư giữ nguyên."
        for one, found in zip(newcomers, placed, strict=True)
        if not found.is_new
    ]
    title = "Đã ghi vào sổ" if any(one.gets_role for one in placed) else "Không phải ghi thêm gì"
    return invited_page(request, ledger, hat, title, enrolled, says)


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
        places=places_for(ledger),
        ways=invitation_ways(request, ledger),
    )


@router.get("/{person}/successor")
def ask_successor(request: Request, ledger: Asked, hat: Worn, person: Person) -> Response:
    """Return the form on which a person's roles are handed over."""
    action_for(hat, "role.grant")
    return _handing(request, ledger, hat, person, {}, {})


@router.post("/{person}/successor")
def hand(request: Request, ledger: Asked, hat: Worn, person: Person, sent: SentForm) -> Response:
    """Hand the roles over, and invite the successor if they are new."""
    action_for(hat, "role.grant")
    _must_be_known(ledger, person)
    typed = {name: value.strip() for name, value in sent.typed}
    roles = [t.what for t in to_hand_over(ledger, person) if _ticked(t.what) in typed]
    try:
        successor, enrolled = hand_over(
            ledger,
            person,
            roles,
            by=hat.actor,
            successor=typed.get("successor", ""),
            name=typed.get("name", ""),
            email=typed.get("email", ""),
            inviting=invitation_ways(request, ledger).chosen(typed.get("way", "")),
        )
    except (Refused, Conflict) as refused:
        places = ("roles", "name", "email")
        faults = {
            next((str(part) for part in fault.path if part in places), "successor"): fault.says
            for fault in refused.errors
        }
        return _handing(request, ledger, hat, person, typed, faults)
    ledger.kept.look()
    old, new = (official_called(ledger, p, hat.actor.person) or p for p in (person, successor))
    says = f"{new} nhận việc và các phiếu đang nhập từ bây giờ; {old} thôi sau hôm nay."
    return invited_page(request, ledger, hat, "Đã bàn giao", enrolled, [says])


def _ticked(held: Held) -> str:
    return f"role.{held.body}:{held.role.value}"


def _must_be_known(ledger: Ledger, person: str) -> None:
    if not is_known(ledger, person):
        raise Unknown("sổ cái không có người này")


def _handing(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    person: str,
    typed: Mapping[str, str],
    faults: Mapping[str, str],
) -> Response:
    _must_be_known(ledger, person)
    return render(
        request,
        "desk/successor.html",
        Page("Bàn giao"),
        status=422 if faults else 200,
        hat=hat,
        names=names_now(ledger),
        person=person,
        held={_ticked(term.what): term.what for term in to_hand_over(ledger, person)},
        others=[one for one in people(ledger) if one.person != person and one.roles],
        typed=typed,
        faults=faults,
        ways=invitation_ways(request, ledger),
    )

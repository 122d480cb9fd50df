"""The first-run page, at the one-time URL that the service prints when it starts.

For an empty ledger it asks for the office, then for its organisations ("bodies") and its first
person. Recording these "founds" the ledger (mở sổ). If the ledger is already founded but no
administrator has an account, it leads one of them to an invitation.
"""

from collections.abc import Mapping
from datetime import timedelta
from typing import Annotated

from fastapi import APIRouter, Depends, Path
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.bodies import StrictBodyRoute
from api.dependencies import CurrentLedger
from api.pages.current_page import Page
from api.pages.rendering import render
from api.sign_in.entrance import enter
from api.sign_in.identity import Identity
from api.sign_in.passwords import Typed, faults_of
from ledger.accounts import local_accounts
from ledger.importing.enrolment.officials import checked_name
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import Conflict, Faults, Refused, Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.operations.first_start.address import PATH, forget_used_address, is_setup_secret
from ledger.operations.first_start.first_sign_in import admins_admitted_by, end_address
from ledger.operations.first_start.office_founding import found_office
from ledger.operations.first_start.usual_bodies import (
    OFFICE_KINDS,
    proposed_first_day,
    proposed_names,
)

router = APIRouter(prefix=PATH, include_in_schema=False, route_class=StrictBodyRoute)

_WINDING_UP = timedelta(days=90)
"""For this long after New Year, suggest the previous year: most documents still concern it."""
_USED = (
    "địa chỉ này không dùng được nữa. Nếu đã có tài khoản, hãy đăng nhập; nếu chưa, hãy dùng địa "
    "chỉ mà lệnh mở sổ in ra ở lần chạy gần nhất"
)


def _expect_unused(request: Request, ledger: Ledger, secret: str) -> None:
    """Raise Unknown unless `secret` is the one-time secret and the ledger is not yet founded."""
    identity: Identity = request.app.state.identity
    if identity.data_directory is None or not is_setup_secret(
        ledger, identity.data_directory, secret
    ):
        raise Unknown(_USED)


def _administrators(request: Request, ledger: Ledger, secret: str) -> list[Actor]:
    identity: Identity = request.app.state.identity
    return (
        admins_admitted_by(ledger, identity.data_directory, secret)
        if identity.data_directory
        else []
    )


async def _form_fields(request: Request) -> dict[str, str]:
    """Return the fields of the form, which the route has read within its limits."""
    form = await request.form()
    return {name: value for name, value in form.items() if isinstance(value, str)}


@router.get("/{secret}")
def ask_office(request: Request, ledger: CurrentLedger, secret: Annotated[str, Path()]) -> Response:
    """Return the form that asks which office this is, or which administrator signs in."""
    if admins := _administrators(request, ledger, secret):
        persons = dict.fromkeys(admin.person for admin in admins)
        return render(
            request, "sign_in/first_sign_in.html", Page("Vào sổ lần đầu"), persons=persons
        )
    _expect_unused(request, ledger, secret)
    return _page(request, "office", {"year": str((ledger.today() - _WINDING_UP).year)})


@router.post("/{secret}")
def found(
    request: Request,
    ledger: CurrentLedger,
    secret: Annotated[str, Path()],
    typed: Annotated[dict[str, str], Depends(_form_fields)],
    step: Typed = "",
) -> Response:
    """Propose the bodies of the office; when they come back, found the ledger and sign in.

    In a founded ledger, invite the chosen administrator instead, which uses the address up.
    """
    for admin in _administrators(request, ledger, secret):
        if admin.person == typed.get("person"):
            invitation = local_accounts.invite(ledger, admin.person, by=admin)
            end_address(request.app.state.identity.data_directory)
            return RedirectResponse(invitation.path, 303)
    _expect_unused(request, ledger, secret)
    faults = Faults()
    office = checked_name(faults, typed.get("office", ""), "office")
    faults.check(typed.get("kind") in OFFICE_KINDS, "hãy chọn một loại", field="kind")
    year = re.match(r"20[0-9]{2}\b|$", typed.get("year", "").strip())
    faults.check(year, "cần một năm có bốn chữ số", field="year")
    try:
        faults.refuse()
    except Refused as refused:
        return _page(request, "office", typed, faults_of(refused))
    kind, today = OFFICE_KINDS[typed["kind"]], ledger.today()
    if step != "founding":
        first = proposed_first_day(kind, today)
        first = min(first, first.replace(year=int(year[0]))) if year and year[0] else first
        defaults = {"from_day": viet_day(first), "kept_from": viet_day(today), "standing": "1"}
        return _page(request, "founding", typed | defaults | proposed_names(office, kind))
    try:
        person = found_office(ledger, kind, typed)
    except (Refused, Conflict) as refused:
        if isinstance(refused, Conflict) or ledger.journal.head()[0]:
            raise Unknown(_USED) from None
        return _page(request, "founding", typed, faults_of(refused))
    forget_used_address(ledger, request.app.state.identity.data_directory)
    return enter(request, person)


def _page(
    request: Request, step: str, typed: Mapping[str, str], faults: Mapping[str, str] | None = None
) -> Response:
    return render(
        request,
        "sign_in/first_page.html",
        Page("Mở sổ của cơ quan"),
        status=422 if faults else 200,
        step=step,
        kinds=OFFICE_KINDS,
        typed=typed,
        faults=faults or {},
    )

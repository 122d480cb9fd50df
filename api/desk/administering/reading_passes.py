"""Pages for issuing, listing and revoking passes, which are API keys.

A reading pass lets a program read data, and is managed by the administrator. An acting pass
lets a program submit commands as one person in one role, and is managed by that person. The
two pages share their helpers, where `hat` (the current role) is None for acting passes.
"""

from collections.abc import Callable
from functools import partial
from typing import Annotated

from fastapi import Form
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import ROLE_OF_BODY, Asked, By, acting, page_router
from api.bodies import Route
from api.desk.forms.sent import SentForm, read_as
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.accounts.passes.overview import list_passes, own_passes, revoke_own
from ledger.accounts.passes.secret import USUAL_LIFE, NewPass, issue, issue_acting
from ledger.acts.act import ACTIONS
from ledger.acts.administering.report_sharing import shares_reports
from ledger.acts.submitting import put
from ledger.aggregates.reading_pass import LastDay, PassName, PassNumber
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.filled import names_of_faults
from ledger.desk.forms.form_fields import Filled
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import Value, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.present_roles import at_work

router = page_router(route_class=Route)
_ALL, _OWN = "/desk/{hat}/reading-passes", "/acting-passes"


class WantedPass(Value):
    """What is typed for a new pass."""

    name: PassName
    until: LastDay


@router.get(_ALL)
def show(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the passes, and the form for another."""
    return _page(request, ledger, hat)


@router.post(_ALL)
def make(request: Request, ledger: Asked, hat: Worn, sent: SentForm) -> Response:
    """Issue a pass and show its secret, once. Sent again, the form is refused for its name."""
    return _issue_and_show(request, ledger, hat, Filled(sent.typed), partial(issue, by=hat.actor))


@router.get(_OWN)
def show_own(request: Request, ledger: Asked) -> Response:
    """Return the passes that act as the caller, and the form for another."""
    return _page(request, ledger, None)


@router.post(_OWN)
def make_own(request: Request, ledger: Asked, caller: By, sent: SentForm) -> Response:
    """Issue an acting pass. A short-lived access token cannot be traded for one."""
    role = dict(sent.typed).get("role", "")
    if not caller.by_session or not re.fullmatch(ROLE_OF_BODY, role):
        raise NotAllowed("hãy đăng nhập trên trang web và chọn một vai trò để cấp khóa")
    issuer = partial(issue_acting, by=acting(caller, role), on_trial=caller.chosen)
    return _issue_and_show(request, ledger, None, Filled(sent.typed), issuer, role)


@router.post(_OWN + "/revocations")
def end_own(ledger: Asked, caller: By, number: Annotated[PassNumber, Form()]) -> Response:
    """Revoke one of the caller's passes."""
    revoke_own(ledger, number, caller.person)
    return RedirectResponse(f"{_OWN}?revoked={number}", 303)


def _issue_and_show(
    request: Request,
    ledger: Ledger,
    hat: Hat | None,
    form_data: Filled,
    issuer: Callable[..., NewPass],
    role: str = "",
) -> Response:
    pass_request, form_data.faults = read_as(WantedPass, form_data)
    if pass_request is None:
        return _page(request, ledger, hat, form_data, role=role)
    try:
        new_pass = issuer(ledger, pass_request.name, pass_request.until)
    except Refused as refused:
        form_data.faults = names_of_faults(((f.path, f.says) for f in refused.errors), form_data)
        if not form_data.faults.keys() <= WantedPass.model_fields.keys():
            raise
        return _page(request, ledger, hat, form_data, role=role)
    return _page(request, ledger, hat, new=new_pass, role=role)


@router.post(_ALL + "/revocations")
def revoke(ledger: Asked, hat: Worn, number: Annotated[PassNumber, Form()]) -> Response:
    """Revoke a pass; one that is revoked already stays so."""
    if not any(
        row.number == number and row.revoked_at for row in list_passes(ledger, by=hat.actor)
    ):
        body = ACTIONS["reading-pass.revoke"].body(pass_number=number)
        put(ledger, "reading-pass.revoke", {}, body, by=hat.actor)
    return RedirectResponse(hat.link("/reading-passes") + f"?revoked={number}", 303)


def _page(
    request: Request,
    ledger: Ledger,
    hat: Hat | None,
    filled: Filled | None = None,
    new: NewPass | None = None,
    role: str = "",
) -> Response:
    person = request.state.caller.person
    rows = list_passes(ledger, by=hat.actor) if hat else own_passes(ledger, person)
    roles = at_work(ledger, person, ledger.today()).roles
    filled = filled or Filled([("until", viet_day(ledger.today() + USUAL_LIFE))])
    at_first = request.app.state.shares_at_first if hat else None
    revoked_number = request.query_params.get("revoked")
    return render(
        request,
        "desk/reading_passes.html",
        Page("Khóa đọc số liệu" if hat else "Khóa ghi sổ"),
        status=422 if filled.faults else 200,
        hat=hat,
        own_address=hat.link("/reading-passes") if hat else _OWN,
        offered={f"{r.body}:{r.role.value}": r.viet for r in roles if r.role is not Role.ADMIN},
        acting_as=role,
        names=names_now(ledger),
        rows=rows,
        revoked=next(
            (row for row in rows if row.revoked_at and str(row.number) == revoked_number), None
        ),
        fields=draw_fields(WantedPass, filled),
        wrong=bool(filled.faults),
        new=new,
        shares=None if at_first is None else shares_reports(ledger, at_first=at_first),
    )

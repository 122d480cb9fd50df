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

from api.bodies import StrictBodyRoute
from api.dependencies import ROLE_OF_BODY, By, CurrentLedger, actor_in_role, page_router
from api.desk.forms.submissions import SubmittedForm, read_as
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.accounts.passes.overview import list_passes, own_passes, revoke_own
from ledger.accounts.passes.secret import USUAL_LIFE, NewPass, issue, issue_acting
from ledger.acts.act import ACTIONS
from ledger.acts.administering.report_sharing import shares_reports
from ledger.acts.submitting import put
from ledger.aggregates.reading_pass import LastDay, PassName, PassNumber
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.request_body import faults_by_field
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import Value, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.present_roles import work_context

router = page_router(route_class=StrictBodyRoute)
_READING_PATH, _ACTING_PATH = "/desk/{hat}/reading-passes", "/acting-passes"


class PassRequest(Value):
    """What is typed for a new pass."""

    name: PassName
    until: LastDay


@router.get(_READING_PATH)
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the passes, and the form for another."""
    return _page(request, ledger, hat)


@router.post(_READING_PATH)
def make(request: Request, ledger: CurrentLedger, hat: CurrentHat, sent: SubmittedForm) -> Response:
    """Issue a pass and show its secret, once. Sent again, the form is refused for its name."""
    return _issue_and_show(
        request, ledger, hat, FormInput(sent.typed), partial(issue, by=hat.actor)
    )


@router.get(_ACTING_PATH)
def show_own(request: Request, ledger: CurrentLedger) -> Response:
    """Return the passes that act as the caller, and the form for another."""
    return _page(request, ledger, None)


@router.post(_ACTING_PATH)
def make_own(request: Request, ledger: CurrentLedger, caller: By, sent: SubmittedForm) -> Response:
    """Issue an acting pass. A short-lived access token cannot be traded for one."""
    role = dict(sent.typed).get("role", "")
    if not caller.by_session or not re.fullmatch(ROLE_OF_BODY, role):
        raise NotAllowed("hãy đăng nhập trên trang web và chọn một vai trò để cấp khóa")
    issuer = partial(issue_acting, by=actor_in_role(caller, role), on_trial=caller.is_chosen)
    return _issue_and_show(request, ledger, None, FormInput(sent.typed), issuer, role)


@router.post(_ACTING_PATH + "/revocations")
def end_own(ledger: CurrentLedger, caller: By, number: Annotated[PassNumber, Form()]) -> Response:
    """Revoke one of the caller's passes."""
    revoke_own(ledger, number, caller.person)
    return RedirectResponse(f"{_ACTING_PATH}?revoked={number}", 303)


def _issue_and_show(
    request: Request,
    ledger: Ledger,
    hat: Hat | None,
    form_data: FormInput,
    issuer: Callable[..., NewPass],
    role: str = "",
) -> Response:
    pass_request, form_data.faults = read_as(PassRequest, form_data)
    if pass_request is None:
        return _page(request, ledger, hat, form_data, role=role)
    try:
        new_pass = issuer(ledger, pass_request.name, pass_request.until)
    except Refused as refused:
        form_data.faults = faults_by_field(((f.path, f.says) for f in refused.errors), form_data)
        if not form_data.faults.keys() <= PassRequest.model_fields.keys():
            raise
        return _page(request, ledger, hat, form_data, role=role)
    return _page(request, ledger, hat, new=new_pass, role=role)


@router.post(_READING_PATH + "/revocations")
def revoke(
    ledger: CurrentLedger, hat: CurrentHat, number: Annotated[PassNumber, Form()]
) -> Response:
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
    filled: FormInput | None = None,
    new: NewPass | None = None,
    role: str = "",
) -> Response:
    person = request.state.caller.person
    rows = list_passes(ledger, by=hat.actor) if hat else own_passes(ledger, person)
    roles = work_context(ledger, person, ledger.today()).roles
    filled = filled or FormInput([("until", viet_day(ledger.today() + USUAL_LIFE))])
    at_first = request.app.state.shares_at_first if hat else None
    revoked_number = request.query_params.get("revoked")
    return render(
        request,
        "desk/reading_passes.html",
        Page("Khóa đọc số liệu" if hat else "Khóa ghi sổ"),
        status=422 if filled.faults else 200,
        hat=hat,
        own_address=hat.link("/reading-passes") if hat else _ACTING_PATH,
        offered={f"{r.body}:{r.role.value}": r.viet for r in roles if r.role is not Role.ADMIN},
        acting_as=role,
        names=names_now(ledger),
        rows=rows,
        revoked=next(
            (row for row in rows if row.revoked_at and str(row.number) == revoked_number), None
        ),
        fields=draw_fields(PassRequest, filled),
        wrong=bool(filled.faults),
        new=new,
        shares=None if at_first is None else shares_reports(ledger, at_first=at_first),
    )

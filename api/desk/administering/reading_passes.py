"""The administrator's page on reading passes: those in use, a new one, and revoking."""

from typing import Annotated

from fastapi import Form
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.bodies import Route
from api.desk.forms.sent import SentForm, read_as
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.acts.administering.report_sharing import shares_reports
from ledger.acts.submitting import put
from ledger.aggregates.reading_pass import LastDay, PassName, PassNumber
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Value, viet_day
from ledger.ledger import Ledger
from ledger.office.desk.fields import drawn
from ledger.office.desk.filled import names_of_faults
from ledger.office.desk.form_fields import Filled
from ledger.office.reading_passes.overview import listed
from ledger.office.reading_passes.secret import USUAL_LIFE, NewPass, issue
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}/reading-passes", Route)


class WantedPass(Value):
    """What an administrator types for a new pass."""

    name: PassName
    until: LastDay


@router.get("")
def show(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the passes, and the form for another."""
    return _page(request, ledger, hat)


@router.post("")
def make(request: Request, ledger: Asked, hat: Worn, sent: SentForm) -> Response:
    """Issue a pass and show its secret, once. Sent again, the form is refused for its name."""
    filled = Filled(sent.typed)
    wanted, filled.faults = read_as(WantedPass, filled)
    if wanted is None:
        return _page(request, ledger, hat, filled)
    try:
        new = issue(ledger, wanted.name, wanted.until, by=hat.actor)
    except Refused as refused:
        filled.faults = names_of_faults(((f.path, f.says) for f in refused.errors), filled)
        if not filled.faults.keys() <= WantedPass.model_fields.keys():
            raise
        return _page(request, ledger, hat, filled)
    return _page(request, ledger, hat, new=new)


@router.post("/revocations")
def revoke(ledger: Asked, hat: Worn, number: Annotated[PassNumber, Form()]) -> Response:
    """Revoke a pass; one that is revoked already stays so."""
    if not any(row.number == number and row.revoked_at for row in listed(ledger, by=hat.actor)):
        body = ACTIONS["reading-pass.revoke"].body(pass_number=number)
        put(ledger, "reading-pass.revoke", {}, body, by=hat.actor)
    return RedirectResponse(hat.link("/reading-passes") + f"?revoked={number}", 303)


def _page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    filled: Filled | None = None,
    new: NewPass | None = None,
) -> Response:
    rows = listed(ledger, by=hat.actor)
    filled = filled or Filled([("until", viet_day(ledger.today() + USUAL_LIFE))])
    at_first = request.app.state.shares_at_first
    revoked = request.query_params.get("revoked")
    return render(
        request,
        "desk/reading_passes.html",
        Page("Khóa đọc số liệu"),
        status=422 if filled.faults else 200,
        hat=hat,
        names=names_now(ledger),
        rows=rows,
        revoked=next((row for row in rows if row.revoked_at and str(row.number) == revoked), None),
        fields=drawn(WantedPass, filled),
        wrong=bool(filled.faults),
        new=new,
        shares=None if at_first is None else shares_reports(ledger, at_first=at_first),
    )

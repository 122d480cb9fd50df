"""The page of the council's session (phiên xét): what it has to hear, and how far each matter is.

Each disagreement is heard, voted on and decided on its own sheet, see `hearings`.
"""

from fastapi import APIRouter, Depends
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, reader
from api.desk.hats import Worn
from api.pages.rendering import Page, render
from ledger.actors import Role
from ledger.questions.directory import names_in_season, standing_bodies
from ledger.questions.dispute_list import disputes
from ledger.questions.hearing_sheet import hearing_sheet, last_session
from ledger.refusals import NotAllowed
from ledger.values import Code

router = APIRouter(prefix="/desk/{hat}", include_in_schema=False, dependencies=[Depends(reader)])


@router.get("/session")
def latest(ledger: Asked, hat: Worn) -> Response:  # noqa: ARG001 — a stable signature
    """Lead to the session page of the running season."""
    return RedirectResponse(hat.in_season("/session"), 303)


@router.get("/seasons/{season}/session")
def page(request: Request, ledger: Asked, hat: Worn, season: Code) -> Response:
    """Return the disagreements that wait for the council, and those that it decided."""
    by = hat.actor
    councils = {
        council
        for council, body in standing_bodies(ledger, ledger.today()).items()
        if by.body == (council if by.role is Role.COUNCIL else body)
    }
    if by.role not in {Role.COUNCIL, Role.STANDING_BODY} or not councils:
        raise NotAllowed("trang này là của Hội đồng TĐKT và Thường trực Hội đồng")
    rows = disputes(ledger, season).disputes
    waiting = [row for row in rows if row.turn and row.turn.role == Role.COUNCIL.value]
    sheets = [hearing_sheet(ledger, season, row.dispute) for row in waiting]
    sheets = [sheet for sheet in sheets if sheet.council in councils]
    return render(
        request,
        "desk/session.html",
        Page("Phiên xét"),
        hat=hat,
        names=names_in_season(ledger, season, None, None),
        season=season,
        sheets=sheets,
        session=last_session(ledger, season),
        decided=[row for row in rows if row.outcome],
    )

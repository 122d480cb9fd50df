"""The page of a unit's own scorecard (phiếu của đơn vị), or a link to submit one if it has none.

A hat is the organisation and role in which the user works, as given in the URL: `/desk/PC:HEAD`.
"""

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.hats import CurrentHat
from api.pages.current_page import Page, address
from api.pages.rendering import render
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import Code
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.own_card import own_card

router = page_router("/desk/{hat}")


@router.get("/own-card")
def latest(hat: CurrentHat) -> Response:
    """Lead to the unit's card of the running season."""
    return RedirectResponse(hat.in_season("/own-card"), 303)


@router.get("/seasons/{season}/own-card")
def page(request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code) -> Response:
    """Lead to the scorecard of the unit for which somebody works, if it has one."""
    if hat.actor.role is not Role.MEMBER:
        raise NotAllowed("trang này là của đơn vị thành viên; hãy chọn vai trò đơn vị thành viên")
    card = own_card(ledger, season, hat.actor.body)
    if card.sent:
        return RedirectResponse(address(f"/seasons/{season}/units/{card.unit}/scorecard"), 303)
    return render(
        request,
        "desk/own_card.html",
        Page("Phiếu của đơn vị"),
        hat=hat,
        names=names_in_season(ledger, season, None, None),
        answer=card,
        form=hat.offer(ledger, "scorecard.submit", season=season, unit=card.unit),
    )

"""The inspectorate's page: inspections opened, concluded and remedied, and whom they defer."""

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.forms.sheets import action_for
from api.desk.hats import Worn
from api.pages.rendering import Page, render
from ledger.aggregates.conduct.terms import INSPECTIONS
from ledger.kernel.code_names import names_of
from ledger.kernel.values import Code
from ledger.questions.awarding.inspections import inspections
from ledger.questions.organising.directory import names_in_season
from ledger.rulebook.regulation import InspectionStatus

router = page_router("/desk/{hat}")

_NEXT = {
    "OPEN": ("conduct.conclude-inspection", "Ghi kết luận"),
    "REMEDIATION_PENDING": ("conduct.complete-remediation", "Ghi đã khắc phục xong"),
}
"""Maps an inspection's status to the next command and the label of the link to its form."""


@router.get("/inspections")
def latest(hat: Worn) -> Response:
    """Lead to the inspections of the running season."""
    return RedirectResponse(hat.in_season("/inspections"), 303)


@router.get("/seasons/{season}/inspections")
def page(request: Request, ledger: Asked, hat: Worn, season: Code) -> Response:
    """Return the inspections of a season, each with the form that it waits for."""
    action_for(hat, "conduct.open-inspection")
    rows = inspections(ledger, season)
    names = names_in_season(ledger, season, None, None)
    return render(
        request,
        "desk/inspections.html",
        Page("Thanh tra, kiểm tra, kiểm toán"),
        hat=hat,
        names=names,
        season=season,
        found=rows,
        waiting=list(dict.fromkeys(row.unit for row in rows if row.defers)),
        kinds=INSPECTIONS,
        status_of=names_of(InspectionStatus),
        next_of=_NEXT,
    )

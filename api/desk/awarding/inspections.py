"""The inspectorate's page: a season's inspections, and the units whose awards they defer.

A `hat` is the role in which the signed-in person is acting.
"""

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.sheets import permitted_action
from api.desk.hats import CurrentHat
from api.pages.current_page import Page
from api.pages.rendering import render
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
def latest(hat: CurrentHat) -> Response:
    """Lead to the inspections of the running season."""
    return RedirectResponse(hat.in_season("/inspections"), 303)


@router.get("/seasons/{season}/inspections")
def page(request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code) -> Response:
    """Return the inspections of a season, each with the form that it waits for."""
    permitted_action(hat, "conduct.open-inspection")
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

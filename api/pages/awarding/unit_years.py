"""The page of a unit's results over the years (thành tích các năm), and its workbook."""

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from api.routes.organisation import years_download
from ledger.aggregates.results import FROM_DOCUMENTS_NOTE
from ledger.kernel.values import Code
from ledger.questions.awarding.unit_years import unit_years

router = page_router()


@router.get("/units/{unit}/years")
def years_page(request: Request, ledger: CurrentLedger, unit: Code, cut: CutAsked) -> Response:
    """Return one row for each year of a unit, and its predecessors' apart."""
    answer = unit_years(ledger, unit, **cut._asdict())
    trail = (answer.name, f"/bodies/{unit}"), ("Thành tích các năm", f"/units/{unit}/years")
    return render(
        request,
        "unit_years.html",
        Page(f"Thành tích các năm: {answer.name}", *cut, trail=trail),
        answer=answer,
        from_papers=FROM_DOCUMENTS_NOTE,
    )


@router.get("/units/{unit}/years.xlsx")
def years_as_workbook(ledger: CurrentLedger, unit: Code, cut: CutAsked) -> Response:
    """Return the same as a workbook."""
    return years_download(ledger, unit_years(ledger, unit, **cut._asdict()), cut.as_of)

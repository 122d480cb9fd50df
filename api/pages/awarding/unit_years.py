"""The page of a unit's results over the years (thành tích các năm), and its workbook."""

from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.pages.rendering import CutAsked, Page, render
from api.routes.organisation import given_years
from ledger.aggregates.results import FROM_PAPERS
from ledger.kernel.values import Code
from ledger.questions.awarding.unit_years import unit_years

router = page_router()


@router.get("/units/{unit}/years")
def years_page(request: Request, ledger: Asked, unit: Code, cut: CutAsked) -> Response:
    """Return one row for each year of a unit, and its predecessors' apart."""
    answer = unit_years(ledger, unit, **cut._asdict())
    trail = (answer.name, f"/bodies/{unit}"), ("Thành tích các năm", f"/units/{unit}/years")
    return render(
        request,
        "unit_years.html",
        Page(f"Thành tích các năm: {answer.name}", *cut, trail=trail),
        answer=answer,
        from_papers=FROM_PAPERS,
    )


@router.get("/units/{unit}/years.xlsx")
def years_as_workbook(ledger: Asked, unit: Code, cut: CutAsked) -> Response:
    """Return the same as a workbook."""
    return given_years(ledger, unit_years(ledger, unit, **cut._asdict()), cut.as_of)

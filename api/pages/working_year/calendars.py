"""The page of a cluster's working year: the calendar of its duties."""

from functools import partial

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import CutAsked, render
from api.pages.working_year.duty_grid import duty_cells_by_month
from api.pages.working_year.list_filters import ListFiltersAsked, duties_shown
from ledger.kernel.values import Code
from ledger.questions.organising.directory import names_in_season
from ledger.questions.working_year.calendar import (
    calendar,
    describe_unrecorded_duties,
)

router = page_router()


@router.get("/seasons/{season}/clusters/{cluster}/calendar")
def calendar_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cluster: Code,
    cut: CutAsked,
    asked: ListFiltersAsked,
) -> Response:
    """Return the duties of a cluster's year, as of a day."""
    answer = calendar(ledger, season, cluster, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    # The duties that need attention, the settled ones, and those due before the ledger began.
    rows_page, routine, earlier = duties_shown(
        answer.duties, asked, answer.on, partial(called, names=names)
    )
    name, cluster_path = answer.name or cluster, f"/seasons/{season}/clusters/{cluster}"
    trail = ((name, f"{cluster_path}/standings"), ("Lịch nghĩa vụ", f"{cluster_path}/calendar"))
    page = Page(f"Lịch nghĩa vụ: {name}, năm {season}", *cut, trail=trail)
    return render(
        request, "calendar.html", page, answer=answer, names=names, shown=rows_page,
        routine=routine, months=duty_cells_by_month(answer.duties), earlier=earlier,
        unrecorded=describe_unrecorded_duties(sum(map(len, earlier))),
    )  # fmt: skip

"""The page and spreadsheet of a season's late and missing duties, over all clusters.

A duty is a task with a deadline. `cut` is the point in time shown, `asked` the list's filters,
and `before` a typed date: with it, only the duties due by then and not yet done are listed.
"""

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.downloads import dated_name, download
from api.pages.current_page import Page
from api.pages.inspecting.event_list import day_typed
from api.pages.rendering import CutAsked, render
from api.pages.working_year.duty_grid import duty_grid_by_cluster
from api.pages.working_year.list_filters import (
    ListFiltersAsked,
    disputes_asked_for,
    duties_asked_for,
    duties_of_many_shown,
)
from ledger.exports.workbooks.duties import sheet_of_duties
from ledger.exports.workbooks.sheet import XLSX, workbook
from ledger.kernel.values import Code
from ledger.questions.organising.directory import names_in_season, season_listed
from ledger.questions.working_year.calendar import describe_unrecorded_duties
from ledger.questions.working_year.season_duties import LATENESS, season_duties

router = page_router()


@router.get("/seasons/{season}/duties")
def duties_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    asked: ListFiltersAsked,
    before: str = "",
    cluster: str = "",
) -> Response:
    """Return who was late and by how much, or what is missing before a day."""
    day = day_typed(before)
    fault = bool(before.strip()) and day is None
    season_info = season_listed(ledger, season)
    answer = season_duties(ledger, season, day, **cut._asdict())
    asked = asked._replace(cluster=cluster)
    return render(
        request,
        "duties.html",
        Page(
            f"Việc quá hạn: {season_info.name}",
            *cut,
            trail=(("Việc quá hạn", f"/seasons/{season}/duties"),),
        ),
        status=422 if fault else 200,
        answer=answer,
        shown=duties_of_many_shown(answer.duties, asked, answer.on, answer.disputes),
        grid=duty_grid_by_cluster(duties_asked_for(answer.duties, asked, answer.on)),
        disputes=disputes_asked_for(answer.disputes, asked, answer.on),
        season=season_info,
        names=names_in_season(ledger, season, **cut._asdict()),
        typed=before,
        asked=day,
        fault=fault,
        lateness=LATENESS,
        unrecorded=describe_unrecorded_duties(answer.unrecorded_duties),
    )


@router.get("/seasons/{season}/duties.xlsx")
def duties_as_workbook(
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    asked: ListFiltersAsked,
    before: str = "",
    cluster: str = "",
) -> Response:
    """Return the same duties, with the same filters, as a spreadsheet."""
    answer = season_duties(ledger, season, day_typed(before), **cut._asdict())
    duties = duties_asked_for(answer.duties, asked._replace(cluster=cluster), answer.on)
    disputes = disputes_asked_for(answer.disputes, asked._replace(cluster=cluster), answer.on)
    answer = answer.model_copy(update={"duties": duties, "disputes": disputes})
    names = names_in_season(ledger, season, **cut._asdict())
    sheet = sheet_of_duties(answer, names, ledger.regulations.by_id(answer.regulation))
    ledger.expect_verified()
    return download(
        workbook([sheet], answer.as_of),
        XLSX,
        dated_name(f"viec-muon-{season}.xlsx", *cut),
        answer.as_of,
    )

"""The page of the awards that were based on points which have changed since.

`cut` is the point in time that is asked for, and a "reckoning" is the ledger's state at it. "Debts"
are outstanding tasks, such as an award that its grantor must cancel.
"""

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from ledger.kernel.values import Code
from ledger.questions.awarding.changed_awards import changed_awards
from ledger.questions.organising.directory import names_in_season, season_listed
from ledger.questions.owed.debts import debts

router = page_router()


@router.get("/seasons/{season}/awards/changed")
def changed_awards_page(
    request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked
) -> Response:
    """Return each such award with the figure then and now, and what changed it."""
    season_info = season_listed(ledger, season)
    title = "Khen thưởng dựa trên số điểm đã thay đổi"
    season_path = f"/seasons/{season}"
    trail = (("Sổ khen thưởng", f"{season_path}/awards"), (title, f"{season_path}/awards/changed"))
    return render(
        request,
        "changed_awards.html",
        Page(f"{title}: {season_info.name}", *cut, trail=trail),
        answer=changed_awards(ledger, season, **cut._asdict()),
        owed=debts(ledger.reckoning(ledger.cut(*cut)[0]), season, ledger.today()),
        season=season_info,
        names=names_in_season(ledger, season, **cut._asdict()),
    )

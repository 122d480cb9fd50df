"""The page of who gained and who lost (ai được, ai mất)."""

from typing import Annotated, get_args

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.pages.rendering import CutAsked, Page, render
from api.pages.working_year.narrowing import NarrowedTo, page_of
from ledger.kernel.values import Code
from ledger.questions.awarding.outcome_changes import BASELINES, SeasonOutcomes, moved_said
from ledger.questions.awarding.outcomes import BaselineKind
from ledger.questions.organising.directory import names_in_season

router = page_router()


@router.get("/seasons/{season}/outcomes")
def outcomes_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    cluster: Annotated[str, Query(max_length=64)] = "",
    since: BaselineKind = "FIRST_SCORE",
) -> Response:
    """Return a row for each unit that gained or lost since a baseline, with the deciding acts."""
    outcomes = SeasonOutcomes(ledger, season, *cut, cluster or None)
    moved = {kind: outcomes.moved(kind) for kind in get_args(BaselineKind)}
    shown = page_of(moved[since], asked._replace(cluster=cluster), {})
    return render(
        request,
        "scrutiny/outcomes.html",
        Page(f"Ai được, ai mất, do việc nào, năm {season}", *cut),
        answer=outcomes.answer,
        season=season,
        names=names_in_season(ledger, season, *cut),
        heading=moved_said(shown.of, since),
        since=since,
        baselines=[(kind, BASELINES[kind], len(units)) for kind, units in moved.items()],
        shown=shown,
        undone=outcomes.undone(),
        rows=outcomes.rows(shown.rows),
    )

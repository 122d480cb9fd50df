"""The page of two scorecards side by side: two units, or two seasons of one unit."""

from typing import Annotated

from fastapi import Query
from pydantic import BeforeValidator
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code
from ledger.questions.organising.directory import (
    directory,
    names_in_season,
    season_listed,
    units_in_season,
)
from ledger.questions.scoring.side_by_side import side_by_side

router = page_router()

_Chosen = Annotated[Code | None, BeforeValidator(lambda given: given or None)]


@router.get("/seasons/{season}/units/{unit}/compare")
def compare_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    unit: Code,
    cut: CutAsked,
    other: Annotated[_Chosen, Query(alias="with")] = None,
    in_season: Annotated[_Chosen, Query(alias="in")] = None,
) -> Response:
    """Return a unit's card beside another, or the choice of one."""
    season_info = season_listed(ledger, season)
    names = names_in_season(ledger, season, **cut._asdict())
    second = (in_season or season, other or unit)
    answer, missing = None, ""
    if second != (season, unit):
        try:
            answer = side_by_side(ledger, (season, unit), second, **cut._asdict())
        except Unknown as unknown:
            missing = unknown.says
    cluster_names = {cluster.cluster: cluster.name for cluster in season_info.clusters}
    unit_path = f"/seasons/{season}/units/{unit}"
    name = names.get(unit, unit)
    return render(
        request,
        "compare.html",
        Page(
            f"So sánh {name}, năm {season}",
            *cut,
            trail=(
                (name, f"{unit_path}/scorecard"),
                ("So sánh", f"{unit_path}/compare"),
            ),
        ),
        status=404 if missing else 200,
        answer=answer,
        missing=missing,
        season=season,
        unit=unit,
        second=second,
        names=names,
        seasons=[(entry.season, entry.name) for entry in directory(ledger).seasons],
        units={
            cluster_names.get(cluster, cluster): units
            for cluster, units in units_in_season(ledger, season).items()
        },
    )

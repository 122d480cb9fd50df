"""The page of a season's award register: quotas, then each award with its steps and errors."""

from fastapi import APIRouter, Depends
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, reader
from api.pages.rendering import CutAsked, Page, called, render
from ledger.questions.award_register import AwardProgress, award_register
from ledger.questions.directory import names_in_season
from ledger.rulebook.awarding import DOSSIER, STRUCTURE
from ledger.values import Code

router = APIRouter(include_in_schema=False, dependencies=[Depends(reader)])


@router.get("/seasons/{season}/awards")
def awards_page(request: Request, ledger: Asked, season: Code, cut: CutAsked) -> Response:
    """Return the page of a season's award register."""
    title = f"Sổ khen thưởng, năm {season}"
    answer = award_register(ledger, season, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    by_cluster: dict[str | None, list[AwardProgress]] = {}
    for award in sorted(answer.awards, key=lambda a: (a.cluster or "", called(a.unit, names))):
        by_cluster.setdefault(award.cluster, []).append(award)
    return render(
        request,
        "awards.html",
        Page(title, *cut, trail=((title, f"/seasons/{season}/awards"),)),
        answer=answer,
        by_cluster=by_cluster,
        names=names,
        unguided=(STRUCTURE, DOSSIER),
    )

"""The page of who gained and who lost (ai được, ai mất)."""

from collections import Counter
from itertools import compress
from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.pages.rendering import CutAsked, Page, render
from api.pages.working_year.narrowing import NarrowedTo, page_of
from ledger.kernel.values import Code
from ledger.questions.awarding.outcome_changes import (
    BASELINES,
    OutcomeDifference,
    UnitOutcomeChange,
    outcome_changes,
)
from ledger.questions.organising.directory import names_in_season

router = page_router()

_ROWS = 10


@router.get("/seasons/{season}/outcomes")
def outcomes_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    cluster: Annotated[str, Query(max_length=64)] = "",
) -> Response:
    """Return who gained and who lost, and by which acts."""
    answer = outcome_changes(ledger, season, cluster=cluster or None, **cut._asdict())
    return render(
        request,
        "scrutiny/outcomes.html",
        Page(f"Ai được, ai mất, do việc nào, năm {season}", *cut),
        answer=answer,
        season=season,
        names=names_in_season(ledger, season, *cut),
        shown=page_of(answer.units, asked._replace(cluster=cluster), {}, _ROWS),
        by_baselines=_by_baselines,
    )


def _by_baselines(unit: UnitOutcomeChange) -> dict[tuple[str, ...], list[OutcomeDifference]]:
    """Return each difference once, under the names of all baselines against which it holds.

    Several notices or agreements are told apart by their events.
    """
    kinds = Counter(one.baseline for one in unit.comparisons)
    called = [
        BASELINES[one.baseline]
        + (f" (sự kiện số {one.position})" if kinds[one.baseline] > 1 else "")
        for one in unit.comparisons
    ]
    groups: dict[tuple[str, ...], list[OutcomeDifference]] = {}
    for difference in dict.fromkeys(d for one in unit.comparisons for d in one.differences):
        since = compress(called, (difference in one.differences for one in unit.comparisons))
        groups.setdefault(tuple(since), []).append(difference)
    return groups

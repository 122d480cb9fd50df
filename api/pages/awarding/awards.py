"""The page of a season's award register: each award's progress, and its rule violations."""

from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.awarding.pipeline import STEPS, pipeline_of
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import CutAsked, render
from api.pages.scrutiny.overview import other_seasons
from api.pages.working_year.list_filters import NO_FILTERS, ListFiltersAsked, page_of
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code
from ledger.questions.awarding.award_faults import (
    FAULT_TITLES,
    TASK_TITLES,
    awards_at_fault,
    awards_heading,
    awards_with_tasks,
    open_tasks_by_award,
)
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.loose_ends import loose_ends
from ledger.questions.organising.directory import names_in_season
from ledger.rulebook.awarding import FILE_CLAUSE, QUOTA_CLAUSE

router = page_router()


@router.get("/seasons/{season}/awards")
def awards_page(  # noqa: PLR0913, PLR0917 — the page's filters
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    asked: ListFiltersAsked = NO_FILTERS,
    against: str = "",
    step: str = "",
    cluster: Annotated[str, Query(max_length=64)] = "",
    waiting: str = "",
) -> Response:
    """Return the page of a season's award register.

    It lists only the awards against the rules if `against`, those with open tasks if `waiting`,
    those past a step if `step`, and those of a cluster if one is asked for.
    """
    title = f"Sổ khen thưởng, năm {season}"
    answer = award_register(ledger, season, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    if cluster and cluster not in names:
        raise Unknown(f"không có cụm, khối {cluster}")
    chart = pipeline_of(answer, ledger.regulations.by_id(answer.regulation))
    awards = sorted(answer.awards, key=lambda a: (a.cluster or "", called(a.unit, names)))
    ends = loose_ends(ledger, season, **cut._asdict()) if awards else []
    still_open = open_tasks_by_award(awards, ends)
    faults = awards_at_fault(awards)
    tasks = awards_with_tasks(awards, still_open)
    step = step if step in STEPS else ""
    rows = awards
    if against or waiting:
        rows = [award for award, _ in (faults if against else tasks)]
    rows = [award for award in rows if cluster in {"", award.cluster}]
    if step:
        past = {(a.unit, a.level) for a in chart.awards_past(step)}
        rows = [award for award in rows if (award.unit, award.level) in past]
    return render(
        request,
        "awards.html",
        Page(title, *cut, trail=(("Sổ khen thưởng", f"/seasons/{season}/awards"),)),
        answer=answer,
        names=names,
        chart=chart,
        faults=faults,
        heading=awards_heading(awards, faults, tasks),
        titles=FAULT_TITLES,
        tasks=tasks,
        task_titles=TASK_TITLES,
        still_open=still_open,
        shown=page_of(rows, asked._replace(cluster=cluster), {}),
        against="1" if against else "",
        waiting="1" if waiting and not against else "",
        other_seasons=other_seasons(ledger, season) if against and cut == (None, None) else (),
        step=step,
        steps=STEPS,
        unguided=(QUOTA_CLAUSE, FILE_CLAUSE),  # cited while no annual guidance has been issued
    )

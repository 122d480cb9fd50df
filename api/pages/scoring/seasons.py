"""Pages of a season: its progress, its units, and the standings of each cluster.

Each page runs all its queries for one point in time, its "cut"; `(None, None)` is the present.
"""

from collections import Counter
from collections.abc import Callable, Hashable
from functools import partial
from typing import Annotated, NamedTuple
from urllib.parse import urlencode

from fastapi import Query
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.pages.awarding.pipeline import Pipeline, pipeline_of
from api.pages.current_page import Page, address
from api.pages.rendering import CutAsked, PageCut, render
from api.pages.scoring import season_summary as summary
from api.pages.scoring.dot_plot import MANY_CLUSTERS, DotChart, dot_chart
from api.pages.scoring.standings_table import StandingsTable
from api.pages.scoring.units import disagreement_form_url
from api.pages.shared_answers import shared_answer
from api.pages.starting.role_overviews import next_season_link
from ledger.inspection.scrutiny.matters import SeasonMatter, matters_heading, season_matters
from ledger.journal.journal import Cut
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardTold
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.organising.directory import NamesView, names_in_season
from ledger.questions.organising.present_roles import work_context
from ledger.questions.scoring.season_overview import (
    SeasonOverview,
    count_changes_after_notice,
    is_unranked,
    layer_progress,
    season_overview,
)
from ledger.questions.working_year.calendar import dossiers_in
from ledger.questions.working_year.season_duties import duties_to_watch

router = page_router()


class _SeasonPageData(NamedTuple):
    """The data of a season's page that is the same for every reader.

    `matters` are the items that deserve an inspector's attention, `way` is the chart of the awards'
    progress, and `after_notice` counts the changes of points after results were notified.
    """

    answer: SeasonOverview
    names: NamesView
    steps: list[summary.ScoringStep]
    heading: str
    chart: DotChart | None
    matters: list[SeasonMatter]
    urgent: list[summary.UrgentItem]
    awards: tuple[AwardTold, ...]
    way: Pipeline
    after_notice: int


@router.get("/cut")
def cut(
    season: Code, cluster: Code, as_of: Annotated[str, Query()] = "", valid_on: str = ""
) -> Response:
    """Redirect from the form of the start page to a cluster's standings at a point in time."""
    params = {name: value for name, value in (("as_of", as_of), ("valid_on", valid_on)) if value}
    path = address(f"/seasons/{season}/clusters/{cluster}/standings")
    return RedirectResponse(path + (f"?{urlencode(params)}" if params else ""), 303)


@router.get("/seasons/{season}")
def season_page(request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return a season at a glance."""
    ask = partial(_season_page_data, ledger, season, cut)
    is_present = cut == (None, None)
    glance = shared_answer(ledger, season, request.state.came, ask) if is_present else ask()
    caller = getattr(request.state, "caller", None) if is_present else None
    roles = work_context(ledger, caller.person, ledger.today(), season).roles if caller else ()
    return render(
        request,
        "season.html",
        Page(glance.answer.name, *cut),
        **glance._asdict(),
        onward=[link for role in roles if (link := next_season_link(ledger, role, season))],
        today=ledger.day_asked(*cut),
        many=len(glance.answer.clusters) > MANY_CLUSTERS,
        matters_said=matters_heading(len(glance.matters)),
        progress=layer_progress,
        step_reached=summary.first_incomplete_step,
        left_out=[
            row for cluster in glance.answer.clusters for row in cluster.rows if is_unranked(row)
        ],
        once=_fragment_cache(ledger, season, cut, glance.names),
        slowest_first=summary.slowest_first,
    )


def _fragment_cache(
    ledger: Ledger, page: str, cut: PageCut, names: NamesView
) -> Callable[..., str]:
    """Return a function with which a template caches a fragment until its content changes.

    Only pages about the present are cached.
    """

    def part(key: Hashable, content: object, caller: Callable[[], str]) -> str:
        if cut != (None, None):
            return caller()
        return ledger.cache.cached_result(("drawn", page, key), caller, source=(content, names))

    return part


def _season_page_data(ledger: Ledger, season: str, cut: PageCut) -> _SeasonPageData:
    answer = season_overview(ledger, season, **cut._asdict())
    position, on = answer.as_of.position, cut.valid_on
    names = names_in_season(ledger, season, *cut)
    rules = ledger.regulations.by_id(answer.regulation)
    steps = summary.steps_of(rules)
    register = award_register(ledger, season, as_of=position, valid_on=on)
    reckoning = ledger.reckoning(Cut(position, on))
    day = ledger.day_asked(*cut)
    years = dossiers_in(ledger, reckoning, season, day)
    matters = season_matters(ledger, season, *cut).listed()
    dispute_rows = disputes(ledger, season, as_of=position, valid_on=on).disputes
    waiting = (
        () if answer.closed else summary.waiting_items(answer.clusters, steps, dispute_rows, names)
    )
    room = max(summary.MOST_URGENT - len(matters), 1)
    urgent = [*summary.lapsed_awards(register.awards, names), *waiting][:room]
    if len(urgent) < room and answer.clusters and not answer.closed:
        clusters = tuple(year.cluster.code(1) for year in years)
        due = summary.duty_items(*duties_to_watch(reckoning, season, clusters, day, answer.ends_on))
        urgent = [*urgent, *due][:room]
    return _SeasonPageData(
        answer,
        names,
        steps,
        summary.heading(answer.clusters, steps, closed=answer.closed),
        dot_chart({cluster.cluster: cluster.rows for cluster in answer.clusters}, rules, names),
        matters,
        urgent,
        register.awards,
        pipeline_of(register, rules),
        count_changes_after_notice(reckoning, season),
    )


@router.get("/seasons/{season}/units")
def units_page(request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return all units of a season by cluster, each with its rank and total."""
    answer = season_overview(ledger, season, **cut._asdict())
    return render(
        request,
        "season_units.html",
        Page(f"Các đơn vị, năm {season}", *cut),
        answer=answer,
        names=names_in_season(ledger, season, *cut),
        steps=summary.steps_of(ledger.regulations.by_id(answer.regulation)),
        many=len(answer.clusters) > MANY_CLUSTERS,
        step_reached=summary.first_incomplete_step,
        awaited=summary.awaited_words,
    )


@router.get("/seasons/{season}/units/{unit}")
def unit_page(request: Request, season: Code, unit: Code) -> Response:
    """Lead to the unit's scorecard, which is its page in a season."""
    path = f"/seasons/{season}/units/{unit}/scorecard"
    return RedirectResponse(f"{path}?{request.url.query}" if request.url.query else path, 307)


@router.get("/seasons/{season}/clusters/{cluster}/standings")
def standings_page(
    request: Request, ledger: CurrentLedger, season: Code, cluster: Code, cut: CutAsked
) -> Response:
    """Return the standings of a cluster."""
    table = StandingsTable(ledger, season, cluster, cut)
    answer, names, rules = table.answer, table.names, table.rules
    name = names.get(cluster, cluster)
    path = f"/seasons/{season}/clusters/{cluster}/standings"
    units = [row.unit for row in answer.rows]
    return render(
        request,
        "standings.html",
        Page(f"{name}, năm {season}", *cut, trail=((name, path),)),
        answer=answer,
        names=names,
        heading=summary.cluster_heading(answer.rows, names),
        chart=dot_chart({cluster: answer.rows}, rules, names, shows_names=True),
        once=_fragment_cache(ledger, path, cut, names),
        table=table,
        graded=bool(rules.grades),
        disagreeing=cut == (None, None)
        and disagreement_form_url(request, ledger, season, "RANKING", units),
        ties={rank for rank, n in Counter(row.rank for row in answer.rows).items() if n > 1},
    )

"""Add every page to an application."""

from importlib.resources import files
from typing import Any

from fastapi import FastAPI
from starlette.requests import Request
from starlette.responses import Response
from starlette.staticfiles import StaticFiles

from api.pages import disputes, regulations
from api.pages.awarding import awards, changed_awards, unit_years
from api.pages.current_page import Page
from api.pages.inspecting import (
    event_list,
    events,
    evidence_bundles,
    log,
    outcomes,
    search,
    suppositions,
)
from api.pages.rendering import render
from api.pages.reporting import routes as reports
from api.pages.scoring import comparing, results, seasons, units
from api.pages.scrutiny import matter_list
from api.pages.scrutiny import routes as scrutiny
from api.pages.starting import guide, start
from api.pages.typed_cut import typed_cut_of
from api.pages.working_year import calendars, duties
from api.problems import CLOCK, Problem
from api.sign_in.guard import CONTENT_SECURITY_POLICY
from ledger.acts.administering.log import administrators


def mount(app: FastAPI) -> None:
    """Add the pages, the stylesheet, and problems as pages to an application."""
    for router in (
        start.router, seasons.router, calendars.router, awards.router, results.router,
        changed_awards.router, duties.router, event_list.router, comparing.router, events.router,
        disputes.router, log.router, search.router, suppositions.router, evidence_bundles.router,
        regulations.router, guide.router, units.router, outcomes.router, scrutiny.router,
        matter_list.router, reports.router, unit_years.router,
    ):  # fmt: skip
        app.router.routes += router.routes
    app.add_route("/docs", _explorer, include_in_schema=False)
    app.mount("/static/swagger", _Static(packages=[("fastapi_swagger", "resources")]))
    app.mount("/static", _Static(directory=str(files("api.pages") / "static")), name="static")
    app.state.problem_page = _problem_page


class _Static(StaticFiles):
    """Static files that a browser keeps for five minutes, and then revalidates by entity tag."""

    def file_response(self, *args: Any, **kwargs: Any) -> Response:  # noqa: ANN401 — passed on
        """Return a file, to be kept and revalidated."""
        response = super().file_response(*args, **kwargs)
        response.headers["Cache-Control"] = "public, max-age=300"
        return response


def _explorer(_: Request) -> Response:
    """Return the API explorer. The stylesheet of Swagger UI has its icons inline."""
    page = files("api.pages").joinpath("templates/explorer.html").read_bytes()
    policy = CONTENT_SECURITY_POLICY.replace("img-src 'self'", "img-src 'self' data:")
    return Response(page, headers={"Content-Security-Policy": policy}, media_type="text/html")


def _problem_page(request: Request, problem: Problem) -> Response:
    caller, confirmers = getattr(request.state, "caller", None), None
    # If the clock is in doubt, an administrator gets a button to confirm it. The database is
    # not at fault then, so it can be queried.
    if problem.title == CLOCK.title:
        everybody = administrators(request.app.state.ledger)
        confirmers = [admin for admin in everybody if caller and admin.person == caller.person]
    return render(
        request,
        "problem.html",
        Page(problem.title),
        status=problem.status,
        problem=problem,
        confirmers=confirmers,
        asked=typed_cut_of(request, problem),  # the point in time that the request named
    )

"""Build the FastAPI application: all routes, the middleware, and the OpenAPI description."""

import warnings
from copy import copy
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path

from fastapi import FastAPI
from pydantic.warnings import UnsupportedFieldAttributeWarning
from starlette.routing import Route
from starlette.types import Receive, Scope, Send

from api import monitoring
from api.characters import TextOnly
from api.conditional_requests import AbsoluteForm, ConditionalRequests
from api.contract import describer
from api.heavy_work import serve_in_turn
from api.incidents import Incidents
from api.metrics import Metrics
from api.parameters import check_parameters
from api.problems import install_problem_handlers
from api.requests import RequestObserver, remember_errors
from api.routes import (
    acts,
    calendars,
    complaints,
    disputes,
    events,
    evidence,
    feeds,
    files,
    lists,
    log,
    organisation,
    papers,
    regulations,
    reprimands,
    search,
    season_reports,
    units,
    workbooks,
    years,
)
from api.routes import open as open_questions
from api.sign_in.guard import SAFE_METHODS, Guard, SecurityHeaders
from api.sign_in.identity import Identity
from ledger.ledger import Ledger
from ledger.operations.health import ServiceHealth

_DESCRIPTION = (
    "Sổ cái thi đua: mỗi việc là một POST lên đối tượng của nó; mỗi câu hỏi là một GET, "
    "trả lời theo as_of (đã biết đến đâu) và valid_on (tính đến ngày nào)."
)
VERSION = "1"

# FastAPI causes this warning, and hides it while it makes a route; a `Value` is built later.
warnings.filterwarnings("ignore", "The 'alias' attribute", UnsupportedFieldAttributeWarning)


def create_app(  # noqa: PLR0913 — all but two are optional
    ledger: Ledger,
    identity: Identity,
    *,
    pages: bool = True,
    health: ServiceHealth | None = None,
    incidents: Incidents | None = None,
    monitor_secret: str | None = None,
    sends_mail: bool = False,
    published_dir: Path | None = None,
    shares_at_first: bool | None = None,
    counted_in: Metrics | None = None,
) -> FastAPI:
    """Return the application on an open ledger, which the caller closes.

    `pages`: serve the web pages beside /v1. Nothing from other sites is ever loaded, so /docs is
    ours and not FastAPI's own. `health` and `incidents` are those of a running service;
    `monitor_secret` opens /metrics to a program. `sends_mail`: queued letters are delivered.
    `published_dir`: the directory of the regulations that other ledgers offer to this one.
    `shares_at_first`: as in `Settings`; with it the administrator's page offers to share reports.
    `counted_in`: the metrics of a service of many ledgers, which count this one's requests.
    """
    incidents = incidents or Incidents()
    app = FastAPI(
        title="Thidua",  # generators name the client's package after it, so it is ASCII
        version=VERSION,
        description=_DESCRIPTION,
        docs_url=None,
        redoc_url=None,
        redirect_slashes=False,
        telemetry={"logs": False},
    )
    app.state.ledger = ledger
    app.state.identity = identity
    identity.sessions.ledger = ledger
    app.state.health = health
    app.state.sends_mail = sends_mail
    app.state.published = published_dir
    app.state.shares_at_first = shares_at_first
    app.state.monitor_secret = monitor_secret
    app.state.metrics = Metrics(
        lambda: app.state.ledger, incidents.failing_parts, counts=not counted_in
    )
    metrics = counted_in or app.state.metrics
    app.openapi = describer(app)  # type: ignore[method-assign]
    install_problem_handlers(app)
    remember_errors(app)
    for router in (
        acts.routes(), units.router, calendars.router,
        calendars.overrides_router, reprimands.router, disputes.router,
        complaints.router, events.router, feeds.router, files.router, open_questions.router,
        years.router, organisation.router, calendars.feed_router, log.router, log.proofs,
        evidence.router, monitoring.router, lists.router, search.router, workbooks.router,
        papers.router, regulations.router, season_reports.router,
    ):  # fmt: skip
        app.router.routes += router.routes  # one flat list, unlike `include_router`
    if pages:
        import_module("api.pages").join(app)
        import_module("api.sign_in.pages").join(app)
        import_module("api.desk").join(app)
    for route in app.routes:
        if isinstance(route, Route):
            _check_and_queue(route)
    app.add_middleware(TextOnly)
    app.add_middleware(ConditionalRequests)
    app.add_middleware(Guard, identity=identity, open_paths=monitoring.MONITORING_PATHS)
    app.add_middleware(RequestObserver, metrics=metrics, incidents=incidents, health=health)
    app.add_middleware(SecurityHeaders)
    app.add_middleware(AbsoluteForm)
    return app


def _check_and_queue(route: Route) -> None:
    """Wrap a route so that it rejects unknown parameters, and queues if its work is heavy.

    All applications of a process share their routes, and several threads may call this at once.
    """
    original = copy(route)
    if not isinstance(original.app, _CheckedAndQueued):
        route.app = _CheckedAndQueued(original)


@dataclass(frozen=True)
class _CheckedAndQueued:
    route: Route

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        check_parameters(self.route, scope)
        if self._stores(scope["method"]) and (health := scope["app"].state.health):
            health.expect_room()
        await serve_in_turn(self.route, scope, receive, send)

    def _stores(self, method: str) -> bool:
        """Return whether a request stores work. Signing in does not count, as reading needs it."""
        is_question = method in SAFE_METHODS or "questions" in getattr(self.route, "tags", ())
        return not is_question and self.route.path.startswith(("/v1/", "/desk/"))

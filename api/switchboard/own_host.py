"""The service's own host: health and metrics of the whole service, and the operator's page."""

import time
from collections.abc import Iterator
from contextlib import suppress
from threading import Lock

from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Mount, Route
from starlette.types import ASGIApp

from api.heavy_work import RETRY_SECONDS
from api.metrics import Metrics
from api.monitoring import knows_secret
from api.problems import answered, problem
from ledger.kernel.system_errors import in_words
from ledger.operations.bootstrap import log_view, promise_file
from ledger.operations.health import ServicePart, why_away
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.hosting.register import Register
from ledger.proofs.signing.promises import last_promised

FRESH_SECONDS = 2.0
"""For so long the server is not asked again."""


class SharedParts:
    """What all ledgers need: the register's directory and the database server."""

    def __init__(self, register: Register) -> None:
        """Take the register."""
        self._register, self._asking = register, Lock()
        self._found: dict[str, str] = {}
        self._fresh_until = 0.0

    def faults(self) -> dict[str, str]:
        """Return the causes by part; while one thread asks, others get the last answer."""
        if time.monotonic() >= self._fresh_until and self._asking.acquire(blocking=False):
            try:
                away = why_away(self._register.server)
                found = {ServicePart.DATABASE.value: away} if away else {}
                try:
                    self._register.names()
                except OSError as error:
                    found["danh sách sổ"] = in_words(error)
                self._found, self._fresh_until = found, time.monotonic() + FRESH_SECONDS
            finally:
                self._asking.release()
        return self._found


class OfRegister(Collector):
    """Metrics of each ledger that its files tell, so none is opened and all processes agree."""

    def __init__(self, register: Register) -> None:
        """Take the register."""
        self._register = register

    def describe(self) -> Iterator[Metric]:
        """Return nothing, so that registering reads no file."""
        yield from ()

    def collect(self) -> Iterator[Metric]:
        """Return the metrics; what cannot be read of a ledger is left out."""
        up, lag, alarm = (
            GaugeMetricFamily(f"thidua_ledger_{name}", says, labels=["ledger"])
            for name, says in (
                ("up", "0 if the last try to open the ledger failed."),
                ("log_lag_events", "Events that are confirmed and not published yet."),
                ("log_alarm", "1 if the ledger's log has stopped at an alarm."),
            )
        )
        for name in self._register.names():
            opens = False
            with suppress(Exception):  # one ledger's damage must not hide the others
                settings = self._register.settings_of(name)
                opens, view = why_not_served(settings.data) is None, log_view(settings)
                alarm.add_metric([name], view.alarm() is not None)
                lag.add_metric([name], max(last_promised(promise_file(settings)) - view.size(), 0))
            up.add_metric([name], opens)
        yield from (up, lag, alarm)


async def healthz(_: Request) -> Response:
    """Say that the process answers."""
    return JSONResponse({"status": "ok"})


def own_host(register: Register, parts: SharedParts, counted: Metrics, rest: ASGIApp) -> ASGIApp:
    """Return the application of the service's own host; `rest` answers all other paths."""

    def readyz(_: Request) -> Response:
        """Say whether a proxy may send requests here; one ledger's damage is no reason not to."""
        if not parts.faults():
            return JSONResponse({"status": "ok"})
        says = "Dịch vụ chưa phục vụ được. Nguyên nhân ở đầu ra lỗi của dịch vụ."
        return answered(problem(503, says), {"Retry-After": str(RETRY_SECONDS)})

    def metrics(request: Request) -> Response:
        if not knows_secret(request):
            says = "số đo chỉ mở cho chương trình giám sát (THIDUA_MONITOR_SECRET)"
            return answered(problem(401, says), {"WWW-Authenticate": 'Bearer realm="thidua"'})
        content, media_type = counted.written(request.headers.get("accept", ""))
        return Response(content, headers={"Content-Type": media_type})

    routes = [Route("/healthz", healthz), Route("/readyz", readyz), Route("/metrics", metrics)]
    app = Starlette(routes=[*routes, Mount("", rest)])
    app.state.monitor_secret = register.service.monitor_secret
    return app

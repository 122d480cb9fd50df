"""The service's own host: health and metrics of the whole service, and the operator's page.

One service hosts many ledgers, each under its own host name; this host name belongs to none. A
"part" is a component that can fail, such as the database or the disk; it is then "unwell". The
"register" is the directory of all ledgers.
"""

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
from api.metrics import Metrics, parts_up
from api.monitoring import is_operator, knows_secret, with_own_threads
from api.problems import problem, problem_response
from api.routes.open import NotReady, Readiness, Unwell
from ledger.kernel.time_limit import call_with_timeout
from ledger.operations.bootstrap import log_view, promise_file
from ledger.operations.health import (
    CHECK_TIMEOUT_SECONDS,
    DirectoryTimeout,
    Faults,
    ServicePart,
    shared_faults,
    with_directory_timeout,
)
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.survey import Survey
from ledger.operations.probes import CONNECT_SECONDS
from ledger.operations.troubles import error_for_operator
from ledger.proofs.signing.promises import last_promised

FRESH_SECONDS = 2.0
"""How long the result of a health check is reused."""


class SharedParts:
    """Health checks of the components that all ledgers share, and of each ledger."""

    def __init__(self, register: Register) -> None:
        """Take the register."""
        self._register, self._check_lock = register, Lock()
        self._survey = Survey(register, patience=CHECK_TIMEOUT_SECONDS, sparing=True)
        self._shared_faults: Faults = {}
        self._faults_by_ledger: dict[str, Faults] = {}
        self._fresh_until, self._reports_fail = 0.0, False
        self.is_unreadable = False
        """Whether the register could not be read at the last look."""

    def faults(self) -> dict[str, str]:
        """Return the cause of each fault that affects all ledgers, by the part's name."""
        return {part.value: cause for part, cause in self.common_faults().items()}

    def common_faults(self) -> Faults:
        """Return the faults of shared parts. While one thread checks, others get the last ones."""
        if time.monotonic() >= self._fresh_until and self._check_lock.acquire(blocking=False):
            register = self._register
            try:
                with_directory_timeout(register.directory, register.names)
                self._shared_faults = shared_faults(register.service, register.server)
                self.is_unreadable = False
            except (DirectoryTimeout, OSError) as error:
                self._shared_faults, self.is_unreadable = (
                    {ServicePart.DISK: error_for_operator(error)},
                    True,
                )
            finally:
                self._fresh_until = time.monotonic() + FRESH_SECONDS
                self._check_lock.release()
        return self._shared_faults

    def faults_by_ledger(self) -> dict[str, Faults]:
        """Return each ledger's faults plus the shared ones; the last known if checks are slow."""
        with suppress(DirectoryTimeout, OSError):
            call_with_timeout(FRESH_SECONDS, self, self._ask_ledgers)
        return {
            name: faults | self._shared_faults for name, faults in self._faults_by_ledger.items()
        }

    def unwell(self) -> list[ServicePart]:
        """Return the parts that are not well for one ledger or more."""
        failing = {*self.common_faults()}.union(*self.faults_by_ledger().values())
        if self._reports_fail:
            failing.add(ServicePart.REPORTS)
        return [part for part in ServicePart if part in failing]

    def _ask_ledgers(self) -> None:
        states = self._survey.states(self.common_faults())
        self._reports_fail = any(state and state.reports_trouble for state in states.values())
        self._faults_by_ledger = {
            name: state.faults_by_part if state else self._faults_by_ledger.get(name, {})
            for name, state in states.items()
        }


class RegisterMetrics(Collector):
    """Per-ledger metrics read from files, so no ledger is opened and all processes agree."""

    def __init__(self, register: Register, parts: SharedParts | None = None) -> None:
        """Take the register."""
        self._register, self._parts = register, parts or SharedParts(register)

    def collect(self) -> Iterator[Metric]:
        """Return the metrics; what cannot be read of a ledger is left out."""
        yield parts_up([part.value for part in self._parts.unwell()])
        says = "1 if people can record in the ledger, and that is being proven."
        well = GaugeMetricFamily("thidua_ledger_well", says, labels=["ledger"])
        for name, faults in self._parts.faults_by_ledger().items():
            well.add_metric([name], not faults)
        yield well
        with suppress(OSError):  # also when the directory hangs
            yield from call_with_timeout(CONNECT_SECONDS, self, lambda: [*self._of_files()])

    def _of_files(self) -> Iterator[Metric]:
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


def own_host(register: Register, parts: SharedParts, counters: Metrics, rest: ASGIApp) -> ASGIApp:
    """Return the application of the service's own host; `rest` answers all other paths."""

    @with_own_threads
    def readyz(request: Request) -> Response:
        """Say whether a proxy may send requests here; one ledger's damage is no reason not to."""
        failing = parts.unwell() if is_operator(request) else ()
        unwell = tuple(Unwell(part=part.code, says=part.value) for part in failing) or None
        if not (ServicePart.DATABASE in parts.common_faults() or parts.is_unreadable):
            return JSONResponse(Readiness(unwell=unwell).model_dump(exclude_none=True))
        says = "Dịch vụ chưa phục vụ được. Nguyên nhân ở đầu ra lỗi của dịch vụ."
        not_ready = NotReady(**problem(503, says).model_dump(exclude_none=True), unwell=unwell)
        return problem_response(not_ready, {"Retry-After": str(RETRY_SECONDS)})

    @with_own_threads
    def metrics(request: Request) -> Response:
        if not knows_secret(request):
            says = "số đo chỉ mở cho chương trình giám sát (THIDUA_MONITOR_SECRET)"
            return problem_response(
                problem(401, says), {"WWW-Authenticate": 'Bearer realm="thidua"'}
            )
        content, media_type = counters.render(request.headers.get("accept", ""))
        return Response(content, headers={"Content-Type": media_type})

    routes = [Route("/healthz", healthz), Route("/readyz", readyz), Route("/metrics", metrics)]
    app = Starlette(routes=[*routes, Mount("", rest)])
    app.state.monitor_secret = register.service.monitor_secret
    return app

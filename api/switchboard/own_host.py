"""The service's own host: health and metrics of the whole service, and the operator's page.

A "part" is a component that can fail, such as the database or the disk; it is then "unwell". The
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
from api.monitoring import is_operator, knows_secret, set_apart
from api.problems import problem, problem_response
from api.routes.open import NotReady, Readiness, Unwell
from ledger.kernel.patience import within
from ledger.operations.bootstrap import log_view, promise_file
from ledger.operations.health import (
    HANGING_SECONDS,
    Faults,
    Hanging,
    ServicePart,
    in_time,
    shared_faults,
)
from ledger.operations.hosting.not_served import why_not_served
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.survey import Survey
from ledger.operations.probes import CONNECT_SECONDS
from ledger.operations.troubles import trouble_of
from ledger.proofs.signing.promises import last_promised

FRESH_SECONDS = 2.0
"""How long the result of a health check is reused."""


class SharedParts:
    """Health checks of the components that all ledgers share, and of each ledger."""

    def __init__(self, register: Register) -> None:
        """Take the register."""
        self._register, self._asking = register, Lock()
        self._survey = Survey(register, patience=HANGING_SECONDS, sparing=True)
        self._found: Faults = {}
        self._of_ledgers: dict[str, Faults] = {}
        self._fresh_until, self._reports_fail = 0.0, False
        self.is_unreadable = False
        """Whether the register could not be read at the last look."""

    def faults(self) -> dict[str, str]:
        """Return the cause of each fault that affects all ledgers, by the part's name."""
        return {part.value: cause for part, cause in self.common_faults().items()}

    def common_faults(self) -> Faults:
        """Return the faults of shared parts. While one thread checks, others get the last ones."""
        if time.monotonic() >= self._fresh_until and self._asking.acquire(blocking=False):
            register = self._register
            try:
                in_time(register.directory, register.names)
                self._found = shared_faults(register.service, register.server)
                self.is_unreadable = False
            except (Hanging, OSError) as error:
                self._found, self.is_unreadable = {ServicePart.DISK: trouble_of(error)}, True
            finally:
                self._fresh_until = time.monotonic() + FRESH_SECONDS
                self._asking.release()
        return self._found

    def of_ledgers(self) -> dict[str, Faults]:
        """Return the faults of each ledger; the last known ones if its answer takes long."""
        with suppress(Hanging, OSError):
            within(FRESH_SECONDS, self, self._ask_ledgers)
        return {name: faults | self._found for name, faults in self._of_ledgers.items()}

    def unwell(self) -> list[ServicePart]:
        """Return the parts that are not well for one ledger or more."""
        failing = {*self.common_faults()}.union(*self.of_ledgers().values())
        if self._reports_fail:
            failing.add(ServicePart.REPORTS)
        return [part for part in ServicePart if part in failing]

    def _ask_ledgers(self) -> None:
        states = self._survey.states(self.common_faults())
        self._reports_fail = any(state and state.reports_trouble for state in states.values())
        self._of_ledgers = {
            name: state.unwell if state else self._of_ledgers.get(name, {})
            for name, state in states.items()
        }


class OfRegister(Collector):
    """Per-ledger metrics read from files, so no ledger is opened and all processes agree."""

    def __init__(self, register: Register, parts: SharedParts | None = None) -> None:
        """Take the register."""
        self._register, self._parts = register, parts or SharedParts(register)

    def collect(self) -> Iterator[Metric]:
        """Return the metrics; what cannot be read of a ledger is left out."""
        yield parts_up([part.value for part in self._parts.unwell()])
        says = "1 if people can record in the ledger, and that is being proven."
        well = GaugeMetricFamily("thidua_ledger_well", says, labels=["ledger"])
        for name, faults in self._parts.of_ledgers().items():
            well.add_metric([name], not faults)
        yield well
        with suppress(OSError):  # also when the directory hangs
            yield from within(CONNECT_SECONDS, self, lambda: [*self._of_files()])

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

    @set_apart
    def readyz(request: Request) -> Response:
        """Say whether a proxy may send requests here; one ledger's damage is no reason not to."""
        failing = parts.unwell() if is_operator(request) else ()
        unwell = tuple(Unwell(part=part.code, says=part.value) for part in failing) or None
        if not (ServicePart.DATABASE in parts.common_faults() or parts.is_unreadable):
            return JSONResponse(Readiness(unwell=unwell).model_dump(exclude_none=True))
        says = "Dịch vụ chưa phục vụ được. Nguyên nhân ở đầu ra lỗi của dịch vụ."
        not_ready = NotReady(**problem(503, says).model_dump(exclude_none=True), unwell=unwell)
        return problem_response(not_ready, {"Retry-After": str(RETRY_SECONDS)})

    @set_apart
    def metrics(request: Request) -> Response:
        if not knows_secret(request):
            says = "số đo chỉ mở cho chương trình giám sát (THIDUA_MONITOR_SECRET)"
            return problem_response(
                problem(401, says), {"WWW-Authenticate": 'Bearer realm="thidua"'}
            )
        content, media_type = counters.written(request.headers.get("accept", ""))
        return Response(content, headers={"Content-Type": media_type})

    routes = [Route("/healthz", healthz), Route("/readyz", readyz), Route("/metrics", metrics)]
    app = Starlette(routes=[*routes, Mount("", rest)])
    app.state.monitor_secret = register.service.monitor_secret
    return app

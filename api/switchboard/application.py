"""The ASGI application for many ledgers, which routes each request by its host name.

The "register" is the directory that lists the ledgers, and a "slot" is one ledger's state in this
process. "Rounds" are the background jobs, which only the first process runs. An "incident" is a
fault reported to the operator, and a "part" is a component that can fail, such as the database.
"""

import time
from asyncio import wait_for, wrap_future
from base64 import b64encode
from collections.abc import Callable, Container
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from hashlib import sha256
from html import escape
from importlib import import_module
from typing import Self

from anyio import to_thread
from starlette.datastructures import Headers
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.types import ASGIApp, Receive, Scope, Send

from api.conditional_requests import AbsoluteForm
from api.heavy_work import OPENING, RETRY_SECONDS, within_share
from api.incidents import Incidents
from api.metrics import NO_ROUTE, Metrics
from api.overview.application import operator_app
from api.problems import NotServed, problem, problem_response
from api.routes import acts
from api.sign_in.identity import LOOPBACK
from api.switchboard.ledgers import (
    Limits,
    NotOpened,
    OpenLedgers,
    Slot,
    incident_name,
    opening_incident_name,
)
from api.switchboard.own_host import RegisterMetrics, SharedParts, healthz, own_host
from api.switchboard.scheduler import JobScheduler
from ledger.operations.bootstrap import CannotRun, warning_about
from ledger.operations.health import CHECK_TIMEOUT_SECONDS, Faults, ServicePart
from ledger.operations.hosting.ledger_settings import host_of
from ledger.operations.hosting.listing import HOST
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.state import HIDDEN_PARTS, NOT_SERVED, states_of

CONNECTIONS = 80
"""The limit on database connections, for all processes of one service together."""
_CONNECTIONS_FOR_JOBS, _FEWEST_CONNECTIONS = 12, 8

# In English: no ledger has this address; the ledger cannot be opened for now; too many requests
# wait, or the ledger's database does not answer.
_UNKNOWN = "Không có sổ nào ở địa chỉ này. Hãy xem lại địa chỉ."
_NOT_OPENED = "Sổ này tạm thời chưa mở được. Hãy thử lại sau ít phút, hoặc báo nơi vận hành."
_CROWDED = "quá nhiều yêu cầu đang chờ, hoặc cơ sở dữ liệu của sổ không trả lời"
_STYLE = (
    "body{margin:0;background:#f8f6f1;color:#17212d;font:1.125rem/1.5 'Noto Sans',system-ui}"
    "h1,p{margin:0;padding:.8rem max(1rem,50% - 37.5rem)}p{padding-top:2rem}"
    "h1{background:#122b4a;color:#fff;font:700 1.1rem/1.5 'Noto Serif',serif}"
)
"""Inline, because a host without an open ledger serves no style sheet."""
_STYLE_HASH = b64encode(sha256(_STYLE.encode()).digest()).decode()
_PAGE = (
    '<!doctype html><html lang="vi"><meta charset="utf-8">'
    '<meta name="viewport" content="width=device-width, initial-scale=1">'
    "<title>Sổ cái thi đua</title><style>{}</style>"
    "<main><h1>Sổ cái thi đua</h1><p>{}</p></main></html>"
)
_HEADERS = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": (
        f"default-src 'none'; style-src 'sha256-{_STYLE_HASH}'; frame-ancestors 'none'"
    ),
    "X-Content-Type-Options": "nosniff",
}


def limits_of(processes: int, *, first: bool) -> Limits:
    """Return the limits of one of a service's processes; the first does the background work."""
    share = max((CONNECTIONS - _CONNECTIONS_FOR_JOBS) // processes, _FEWEST_CONNECTIONS)
    return Limits(connections=share + _CONNECTIONS_FOR_JOBS if first else share)


def _without_port(host_header: str) -> str:
    """Return the name or address in a Host header, such as `::1` for `[::1]:8000`."""
    if host_header.startswith("["):
        return host_header[1:].partition("]")[0]
    return host_header.partition(":")[0]


def _is_server_address(host: str, scope: Scope) -> bool:
    """Return whether a host is the numeric address at which the request arrived."""
    server_address, *_port = scope.get("server") or ("?",)
    return host == server_address and not HOST.fullmatch(host)  # `HOST` matches domain names


class Switchboard:
    """The ASGI application of a register's ledgers, to be used within a `with` block."""

    def __init__(
        self,
        register: Register,
        *,
        incidents: Incidents | None = None,
        limits: Limits = Limits(),  # noqa: B008 — it cannot be changed
        operator: Callable[[Register], ASGIApp] = operator_app,
    ) -> None:
        """Take the register. `operator` builds the application for the service's own host.

        A worker process passes `incidents`. The first process passes none: it logs the incidents
        itself and runs the background jobs.
        """
        acts.routes()  # built once, and before the first request waits for them
        for pages in ("api.pages", "api.sign_in.pages", "api.desk"):
            import_module(pages)
        with suppress(OSError):
            register.names()  # from now on it can tell a vanished directory from an empty one
        service = register.service
        self._register = register
        self._parts = SharedParts(register)
        self._own_names = {host_of(service), service.host, *LOOPBACK, ""}  # "": no Host header
        self._metrics = Metrics(lambda: None, collector=RegisterMetrics(register, self._parts))
        self.incidents = incidents or Incidents(self._faults, clean=service.without_secrets)
        self.ledgers = OpenLedgers(register, self.incidents, self._metrics, limits)
        self._rounds = None if incidents else JobScheduler(self.ledgers)
        self._own_host_app = own_host(register, self._parts, self._metrics, operator(register))
        self._app = AbsoluteForm(self._by_host)
        self._lookup_threads = ThreadPoolExecutor(8)
        self._search_thread = ThreadPoolExecutor(1)
        self._exit_stack = ExitStack()
        self._had_shared_fault = False

    def __enter__(self) -> Self:
        """Start the threads of the process; no ledger is opened yet."""
        for component in (self.incidents, self.ledgers, self._rounds):
            if component is not None:
                self._exit_stack.enter_context(component)
        return self

    def __exit__(self, *_: object) -> None:
        """Bring the transparency logs up to date, and close all ledgers."""
        for threads in (self._lookup_threads, self._search_thread):
            threads.shutdown(wait=False)
        self._exit_stack.close()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        app: ASGIApp = self._app if scope["type"] == "http" else self._own_host_app
        await app(scope, receive, send)

    async def _by_host(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Route a request by its Host header, to the operator's application or to a ledger."""
        header = Headers(scope=scope).get("host", "").lower()
        host = _without_port(header)
        if host.removesuffix(".") in self._own_names or _is_server_address(host, scope):
            return await self._own_host_app(scope, receive, send)
        try:
            slot = await self._slot_at(header)
        except CannotRun, OSError:
            return await self._refuse(scope, receive, send, 503, _NOT_OPENED)
        if slot is None:
            return await self._refuse(scope, receive, send, 404, _UNKNOWN)
        if scope["path"] == "/healthz":
            response = await healthz(Request(scope))
            return await response(scope, receive, send)
        return await self._serve(slot, scope, receive, send)

    async def _slot_at(self, host: str) -> Slot | None:
        """Return the slot of a host's ledger, or None if no ledger has this host."""

        async def look_up(
            threads: ThreadPoolExecutor, name_for_host: Callable[[str], str | None]
        ) -> Slot | None:
            def find_slot() -> Slot | None:
                return self.ledgers.slot(name) if (name := name_for_host(host)) else None

            # In a thread and with a timeout, because the register's directory may hang.
            return await wait_for(wrap_future(threads.submit(find_slot)), CHECK_TIMEOUT_SECONDS)

        if slot := await look_up(self._lookup_threads, self._register.cached_name_for_host):
            return slot
        # A search reads every ledger's file. It has its own thread, so known hosts do not wait.
        return await look_up(self._search_thread, self._register.name_for_host)

    async def _serve(self, slot: Slot, scope: Scope, receive: Receive, send: Send) -> None:
        self._metrics.count_for_ledger(slot.listing.name)
        try:
            with self.ledgers.using(slot), warning_about(slot.listing.name):
                app = await self._open_app(slot)
                # A ledger's "share" is its quota of this process's work queues.
                await within_share(slot.share, app, scope, receive, send)
        except NotOpened:
            await self._refuse(scope, receive, send, 503, _NOT_OPENED)
        except NotServed as busy:  # the incident's name means "overloaded"
            self.incidents.report(incident_name(slot.listing.name, "quá tải"), lambda: _CROWDED)
            await self._refuse(scope, receive, send, 503, busy.detail)

    async def _open_app(self, slot: Slot) -> ASGIApp:
        """Return a ledger's application, opening it if needed; queueing holds no thread."""
        if slot.app is not None:
            return slot.app
        if time.monotonic() < slot.retry_at:
            raise NotOpened
        with await OPENING.take(slot.share):  # a queue that limits how many open at once
            return await to_thread.run_sync(self.ledgers.open, slot)

    async def _refuse(
        self, scope: Scope, receive: Receive, send: Send, status: int, says: str
    ) -> None:
        """Answer without a ledger: a plain page for a browser, a problem for a program."""
        is_temporary = says != _UNKNOWN
        headers = _HEADERS | ({"Retry-After": str(RETRY_SECONDS)} if is_temporary else {})
        answer: Response = problem_response(problem(status, says), headers)
        if "text/html" in Headers(scope=scope).get("accept", ""):
            answer = HTMLResponse(_PAGE.format(_STYLE, escape(says)), status, headers)
        self._metrics.count_request(scope["method"], NO_ROUTE, status, 0.0)
        await answer(scope, receive, send)

    def _faults(self) -> dict[str, str]:
        """Return the cause of each current incident, by the incident's name.

        `Incidents` polls this, and ends an incident once its name is missing from the result.
        """
        if shared_faults := self._parts.faults():
            self._had_shared_fault = True
            # While a part that all ledgers share is failing, no other incident is known to be over.
            return dict.fromkeys(self.incidents.failing_parts(), "") | shared_faults
        if self._had_shared_fault and self._rounds:
            self._rounds.catch_up()  # the shared fault is over: run every ledger's log job now
        self._had_shared_fault = False
        causes = self.ledgers.faults() | (self._rounds.faults() if self._rounds else {})
        open_incidents = self.incidents.failing_parts()
        for name, faults in self._faults_by_ledger(open_incidents).items():
            if faults.keys() == {ServicePart.CHECKPOINT} and self._rounds:
                self._rounds.catch_up(name)  # events wait to be signed, but nothing else is wrong
            for part, cause in faults.items():
                incident = incident_name(name, part.value)
                is_duplicate = self._is_failure_to_open(name, part, cause, causes)
                if incident in open_incidents or not is_duplicate:
                    causes[incident] = cause
        return causes

    def _faults_by_ledger(self, open_incidents: Container[str]) -> dict[str, Faults]:
        """Return each ledger's failing parts, from the last periodic survey of all ledgers.

        That survey may have read only files, and so missed a fault in `HIDDEN_PARTS`, which takes a
        query to find. A ledger is therefore checked again before such an incident ends.
        """
        faults_by_ledger = self._parts.faults_by_ledger()
        names_to_recheck = []
        for name, faults in faults_by_ledger.items():
            seemingly_sound_parts = (part for part in HIDDEN_PARTS if part not in faults)
            if any(
                incident_name(name, part.value) in open_incidents for part in seemingly_sound_parts
            ):
                names_to_recheck.append(name)
        if names_to_recheck:
            with suppress(CannotRun, OSError):  # the next check of the shared parts reports it
                states = states_of(self._register, names_to_recheck)
                faults_by_ledger |= {state.name: state.faults_by_part for state in states}
        return faults_by_ledger

    def _is_failure_to_open(
        self, name: str, part: ServicePart, cause: str, current_incidents: Container[str]
    ) -> bool:
        """Return whether a fault is one that the attempt to open the ledger reports already."""
        if part is ServicePart.KEYS:
            # Once a check has passed, the process holds the key and may still be recording.
            return name not in self.ledgers.ever_checked
        return cause == NOT_SERVED or opening_incident_name(name) in current_incidents

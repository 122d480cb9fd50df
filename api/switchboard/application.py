"""The ASGI application for many ledgers, which routes each request by its host name.

The "register" is the directory that lists the ledgers, and a "slot" is one ledger's state in this
process. "Rounds" are the background jobs, which only the first process runs. An "incident" is a
fault reported to the operator, and a "part" is a component that can fail, such as the database.
"""

import time
from asyncio import wait_for, wrap_future
from base64 import b64encode
from collections.abc import Callable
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

from api.exchange import AbsoluteForm
from api.heavy_work import OPENING, RETRY_SECONDS, within_share
from api.incidents import Incidents
from api.metrics import NO_ROUTE, Metrics
from api.overview.application import operator_app
from api.problems import NotServed, problem, problem_response
from api.routes import acts
from api.sign_in.identity import LOOPBACK
from api.switchboard.ledgers import Limits, NotOpened, OpenLedgers, Slot, about, not_opened
from api.switchboard.own_host import OfRegister, SharedParts, healthz, own_host
from api.switchboard.rounds import Rounds
from ledger.operations.bootstrap import CannotRun, speaking_of
from ledger.operations.health import HANGING_SECONDS, ServicePart
from ledger.operations.hosting.inheriting import host_of
from ledger.operations.hosting.listing import HOST
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.state import HIDDEN_PARTS, NOT_SERVED, states_of

CONNECTIONS = 80
"""The limit on database connections, for all processes of one service together."""
_FOR_ROUNDS, _FEWEST = 12, 8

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
    share = max((CONNECTIONS - _FOR_ROUNDS) // processes, _FEWEST)
    return Limits(connections=share + _FOR_ROUNDS * first)


def _is_bound(host: str, scope: Scope) -> bool:
    """Return whether a host is the numeric address at which the request arrived."""
    return host == (scope.get("server") or "?")[0] and not HOST.fullmatch(host)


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
        self._register, self._parts = register, SharedParts(register)
        self._own_names = {host_of(service), service.host, *LOOPBACK, ""}
        self._metrics = Metrics(lambda: None, collector=OfRegister(register, self._parts))
        self.incidents = incidents or Incidents(self._faults, clean=service.without_secrets)
        self.ledgers = OpenLedgers(register, self.incidents, self._metrics, limits)
        self._rounds = None if incidents else Rounds(self.ledgers)
        self._own = own_host(register, self._parts, self._metrics, operator(register))
        self._app = AbsoluteForm(self._by_host)
        self._looking, self._searching = ThreadPoolExecutor(8), ThreadPoolExecutor(1)
        self._entered, self._was_unwell = ExitStack(), False

    def __enter__(self) -> Self:
        """Start the threads of the process; no ledger is opened yet."""
        for part in (self.incidents, self.ledgers, self._rounds):
            if part is not None:
                self._entered.enter_context(part)
        return self

    def __exit__(self, *_: object) -> None:
        """Bring the transparency logs up to date, and close all ledgers."""
        for threads in (self._looking, self._searching):
            threads.shutdown(wait=False)
        self._entered.close()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        await (self._app if scope["type"] == "http" else self._own)(scope, receive, send)

    async def _by_host(self, scope: Scope, receive: Receive, send: Send) -> None:
        header = Headers(scope=scope).get("host", "").lower()
        host = header[1:].partition("]")[0] if header[:1] == "[" else header.partition(":")[0]
        if host.removesuffix(".") in self._own_names or _is_bound(host, scope):
            return await self._own(scope, receive, send)
        try:
            slot = await self._slot_at(header)
        except CannotRun, OSError:
            return await self._refuse(scope, receive, send, 503, _NOT_OPENED)
        if slot is None:
            return await self._refuse(scope, receive, send, 404, _UNKNOWN)
        if scope["path"] == "/healthz":
            return await (await healthz(Request(scope)))(scope, receive, send)
        return await self._serve(slot, scope, receive, send)

    async def _slot_at(self, host: str) -> Slot | None:
        """Return the slot of a host's ledger, read in a thread: the directory may hang."""

        def find(name_at: Callable[[str], str | None]) -> Slot | None:
            return self.ledgers.slot(name) if (name := name_at(host)) else None

        # An unknown host costs a look at every ledger's file; other requests must not wait.
        register = self._register
        for threads, lookup in (
            (self._looking, register.known_at),
            (self._searching, register.name_at),
        ):
            if slot := await wait_for(wrap_future(threads.submit(find, lookup)), HANGING_SECONDS):
                return slot
        return None

    async def _serve(self, slot: Slot, scope: Scope, receive: Receive, send: Send) -> None:
        self._metrics.count_for_ledger(slot.listing.name)
        try:
            with self.ledgers.using(slot), speaking_of(slot.listing.name):
                app = await self._open_app(slot)
                await within_share(slot.share, app, scope, receive, send)
        except NotOpened:
            await self._refuse(scope, receive, send, 503, _NOT_OPENED)
        except NotServed as busy:
            self.incidents.report(about(slot.listing.name, "quá tải"), lambda: _CROWDED)
            await self._refuse(scope, receive, send, 503, busy.detail)

    async def _open_app(self, slot: Slot) -> ASGIApp:
        """Return a ledger's application; opening it takes no thread that others need."""
        if slot.app is not None:
            return slot.app
        if time.monotonic() < slot.retry_at:
            raise NotOpened
        with await OPENING.take(slot.share):
            return await to_thread.run_sync(self.ledgers.open, slot)

    async def _refuse(
        self, scope: Scope, receive: Receive, send: Send, status: int, says: str
    ) -> None:
        """Answer without a ledger: a plain page for a browser, a problem for a program."""
        headers = _HEADERS | ({"Retry-After": str(RETRY_SECONDS)} if says != _UNKNOWN else {})
        answer: Response = problem_response(problem(status, says), headers)
        if "text/html" in Headers(scope=scope).get("accept", ""):
            answer = HTMLResponse(_PAGE.format(_STYLE, escape(says)), status, headers)
        self._metrics.count_request(scope["method"], NO_ROUTE, status, 0.0)
        await answer(scope, receive, send)

    def _faults(self) -> dict[str, str]:
        """Return the causes of current incidents by name; a shared fault hides per-ledger ones."""
        if shared_faults := self._parts.faults():  # no other incident is known to be over
            self._was_unwell = True
            return dict.fromkeys(self.incidents.unwell(), "") | shared_faults
        if self._was_unwell and self._rounds:
            self._rounds.catch_up()
        self._was_unwell = False
        causes = self.ledgers.faults() | (self._rounds.faults() if self._rounds else {})
        lasting = self.incidents.unwell()
        of_ledgers = self._parts.of_ledgers()
        # A request may know more than the last survey, so an incident ends only after a new look.
        ending = [
            name
            for name, faults in of_ledgers.items()
            if any(about(name, p.value) in lasting for p in HIDDEN_PARTS if p not in faults)
        ]
        if ending:
            with suppress(CannotRun, OSError):  # the next look at the shared parts tells
                of_ledgers |= {s.name: s.unwell for s in states_of(self._register, ending)}
        for name, faults in of_ledgers.items():
            if faults.keys() == {ServicePart.CHECKPOINT} and self._rounds:
                self._rounds.catch_up(name)  # its events wait for no known reason
            for part, cause in faults.items():
                # Report each cause once: a failure to open is already reported by the attempt.
                at_opening = cause == NOT_SERVED or not_opened(name) in causes
                if part is ServicePart.KEYS:  # a process that has the key may still be recording
                    at_opening = name not in self.ledgers.ever_checked
                if (incident := about(name, part.value)) in lasting or not at_opening:
                    causes[incident] = cause
        return causes

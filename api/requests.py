"""Requests (yêu cầu): the id of each, its duration, and a line for the administrator if it fails.

The id is in a header of the response and in every problem, so that an official can read it out to
the administrator. Unless the client supplied it, it begins with the date and time, which lead to
the right line even if a hundred requests failed for one cause and only one line was written.
"""

import secrets
import time
from datetime import datetime
from functools import lru_cache, partial
from http import HTTPStatus

from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.datastructures import Headers, MutableHeaders
from starlette.exceptions import HTTPException
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.types import ASGIApp, ExceptionHandler, Message, Receive, Scope, Send

from api.incidents import Incidents
from api.metrics import NO_ROUTE, Metrics
from api.problems import DISK_FULL, RETRY_AFTER_SECONDS, problem, respond_with_problem
from api.sign_in.guard import SAFE_METHODS
from api.sign_in.keys import KeysUnavailable
from api.tracebacks import error_location, safe_traceback
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel import patterns as re
from ledger.kernel.chosen_language import message_of
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger
from ledger.operations.health import ServiceHealth, ServicePart, is_disk_full

REQUEST_ID_HEADER = "X-Request-ID"
VERIFICATION_HEADER = "Ledger-Verification"
_VALID_ID = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{7,63}")
_LETTERS = "23456789abcdefghjkmnpqrstuvwxyz"
"""Letters and digits that sound different when read out."""
CLIENT_GONE = 499
"""The status counted for a request whose client disconnected, as in nginx."""


def new_id() -> str:
    """Return a new request id: the day, the time and four random letters or digits."""
    chance = "".join([_LETTERS[byte % len(_LETTERS)] for byte in secrets.token_bytes(4)])
    return f"{_format_second(int(time.time()))}-{chance}"


@lru_cache(maxsize=4)
def _format_second(timestamp: int) -> str:
    return f"{datetime.fromtimestamp(timestamp, VIETNAM):%m%d-%H%M%S}"


def _verdict_code(scope: Scope) -> str | None:
    """Return the cached verification verdict of the ledger; the event loop must not read files."""
    ledger: Ledger = scope["app"].state.ledger
    return ledger.checked.verdicts.last.code


class RequestObserver:
    """Gives every request its id, counts it, and reports why it failed."""

    def __init__(
        self, app: ASGIApp, metrics: Metrics, incidents: Incidents, health: ServiceHealth | None
    ) -> None:
        """Take the application, and where to count requests and report failures."""
        self.app, self.metrics, self.incidents, self.health = app, metrics, incidents, health

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass the request on; respond with a problem if the program fails."""
        if scope["type"] != "http":
            await self.app(scope, receive, send)
            return
        client_id = Headers(scope=scope).get(REQUEST_ID_HEADER, "")
        id = client_id if _VALID_ID.fullmatch(client_id) else new_id()  # noqa: A001 — the word that fits
        state = scope.setdefault("state", {})
        state["request_id"] = id
        began, status, broke = time.perf_counter(), 0, False

        async def send_with_headers(message: Message) -> None:
            nonlocal status
            if message["type"] == "http.response.start":
                status = message["status"]
                headers = MutableHeaders(scope=message)
                headers.setdefault(REQUEST_ID_HEADER, id)
                if state.get("caller") and (code := _verdict_code(scope)):
                    headers[VERIFICATION_HEADER] = code
            await send(message)

        try:
            with re.budget():  # `re` is the project's wrapper, which limits the time of matching
                await self.app(scope, receive, send_with_headers)
        except ClientDisconnect:
            status = CLIENT_GONE
        except Exception as error:
            is_refusal = isinstance(error, re.TooSlow | Damaged)
            state["failure"] = error
            broke = bool(status) or not is_refusal
            if status:  # the response has begun, so only a broken connection can signal failure
                raise
            answer = await run_in_threadpool(self._failure_response, Request(scope), error)
            await answer(scope, receive, send_with_headers)
        finally:
            if broke or status >= HTTPStatus.INTERNAL_SERVER_ERROR:
                failure = state.get("failure")
                self._report(failure, id)
                is_act = scope["method"] not in SAFE_METHODS and not isinstance(
                    failure, HTTPException
                )
                if failure and is_act and self.health:
                    self.health.act_failed(failure, id)
            route = getattr(scope.get("route"), "path", NO_ROUTE)
            seconds = time.perf_counter() - began
            self.metrics.count_request(scope["method"], route, status or CLIENT_GONE, seconds)

    def _failure_response(self, request: Request, error: Exception) -> Response:
        """Return the response to a failure, or to a refusal that any middleware may raise."""
        if isinstance(error, re.TooSlow):
            return respond_with_problem(request, problem(422, str(error)))
        if isinstance(error, Damaged):  # not 409, which makes a feed's reader discard its good copy
            return respond_with_problem(request, problem(423, message_of(error)))
        if self.health and self.health.find_culprit(error):
            says = "Máy chủ của sổ cái tạm thời không làm được việc này; hãy gửi lại sau ít phút."
            says = DISK_FULL if is_disk_full(error) else says
            return respond_with_problem(
                request, problem(503, says), {"Retry-After": str(RETRY_AFTER_SECONDS)}
            )
        answer: Response = request.app.exception_handlers[Exception](request, error)
        return answer

    def _report(self, error: Exception | None, id: str) -> None:  # noqa: A002
        """Report a failure to the administrator, under the part that failed or its source line.

        Without an error the response itself is about the service, whose parts are checked anyway.
        """
        if isinstance(error, KeysUnavailable):
            check = self.health.checks.get(ServicePart.ISSUER) if self.health else None
            away = str(error)
            self.incidents.report(
                ServicePart.ISSUER.value, lambda: (check and check()) or away, id, seen=True
            )
        elif isinstance(error, HTTPException):
            detail = str(error.detail)
            self.incidents.report("không trả lời được", lambda: detail, id)
        elif error and self.health and (blame := self.health.find_culprit(error)):
            part, cause = blame
            self.incidents.report(part.value, cause, id, seen=True)
        elif error:
            title = f"lỗi của chương trình tại {error_location(error)}"
            self.incidents.report(title, partial(safe_traceback, error), id)


def remember_errors(app: Starlette) -> None:
    """Make exception handlers store the error on the request, for `RequestObserver` to report."""
    for kind, handler in list(app.exception_handlers.items()):
        app.exception_handlers[kind] = _remembering(handler)


def _remembering(handler: ExceptionHandler) -> ExceptionHandler:
    def handle(request: Request, error: Exception) -> Response:
        request.state.failure = error
        return handler(request, error)  # type: ignore[return-value, arg-type]

    return handle

"""ASGI middleware that requires credentials and sets the security headers of every response.

Without credentials only the open paths are served. All others, unknown paths included, get status
401. A "pass" is a program's API key. A reading pass is accepted only for feeds and reports, and an
acting pass, which may submit commands, only under `/v1`.

`came` is the request's arrival time, by `monotonic`. `cache.refresh(came)` drops outdated query
results, so that the caller is checked against every event recorded before the request arrived.

Against CSRF, a browser's request that changes something must come from our own pages. This follows
the algorithm of Go's CrossOriginProtection and is stricter for requests with a session.
"""

from collections.abc import Iterable, Mapping
from functools import partial
from http import HTTPStatus
from time import monotonic
from typing import NamedTuple
from urllib.parse import quote, urlencode

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from api.problems import (
    DATABASE_BUSY,
    RETRY_AFTER_SECONDS,
    has_pages,
    problem,
    respond_with_problem,
    wants_page,
)
from api.sign_in.api_keys import (
    CHALLENGE,
    accepts_reading_pass,
    is_browser_navigation,
    offers_acting_pass,
    pass_in,
)
from api.sign_in.cookies import own_cookies
from api.sign_in.identity import NOT_BEARER, Caller, Identity, NotLinked
from api.sign_in.keys import KeysUnavailable
from api.sign_in.sessions import session_id
from api.sign_in.tokens import Unauthenticated
from ledger.accounts.passes.secret import PREFIX, authenticate_pass
from ledger.acts.policy import may_read
from ledger.kernel.actors import PASS_IN_USE, ActingPass
from ledger.ledger import DATABASE_AWAY, Ledger

OPEN_PATHS = frozenset(
    {"/", "/sign-in", "/healthz", "/readyz", "/openapi.json", "/docs", "/v1/assessments"}
)
OPEN_PREFIXES = ("/v1/clauses/", "/static/", "/tlog/", "/sign-in/", "/calendars/")
"""Path prefixes that need no credentials. Calendars and invitations have a secret in the URL."""
_PATHS_SHOWING_CALLER = frozenset({"/", "/sign-in"})
"""The open paths whose pages say who is signed in."""
UNSENT = "/sign-in/unsent"
"""The page for what was sent without a session."""
_LONG_FORM_PREFIXES = ("/desk/", "/cases")
"""Path prefixes of long forms, whose input is handed back if the session has expired."""
SAFE_METHODS = frozenset({"GET", "HEAD", "OPTIONS"})
"""Methods that record nothing."""
_CHALLENGE = 'Bearer realm="thidua"'
_OPENS_NOTHING = (
    "khóa đọc số liệu không đúng, đã hết hạn hoặc đã thu hồi; hãy dán khóa vào ô mật khẩu, hoặc "
    "xin người quản trị cấp khóa khác"
)
_NOT_FOR_PASSES = (
    "khóa không đúng, đã hết hiệu lực hoặc không dùng được ở đây: khóa đọc số liệu chỉ dùng để tải "
    "bảng số liệu và báo cáo; khóa ghi sổ chỉ gửi dạng «Bearer …» tới /v1"
)

CONTENT_SECURITY_POLICY = (
    "default-src 'self'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; "
    "connect-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; "
    "frame-ancestors 'none'"
)
SAFE_HEADERS = {
    "Content-Security-Policy": CONTENT_SECURITY_POLICY,
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    "Referrer-Policy": "same-origin",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Cache-Control": "no-store",
}


_RAW_HEADERS = [(name.lower().encode(), value.encode()) for name, value in SAFE_HEADERS.items()]
"""`SAFE_HEADERS`, encoded as the raw headers of an ASGI response."""
_RAW_HEADERS_OVER_TLS = [*_RAW_HEADERS, (b"strict-transport-security", b"max-age=31536000")]


class Guard:
    """Lets requests with valid credentials pass, and all requests for the open paths."""

    def __init__(self, app: ASGIApp, identity: Identity, open_paths: Iterable[str] = ()) -> None:
        """Take the identity that recognises callers, and additional open paths."""
        self.app = app
        self.identity = identity
        self.open = OPEN_PATHS | frozenset(open_paths)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Refuse a request without permission, and pass on all others."""
        if scope["type"] != "http":
            await self.app(scope, receive, send)
            return
        request = Request(scope, receive)
        path: str = scope["path"]  # never request.url, which trusts the Host header
        is_open_path = path in self.open or path.startswith(OPEN_PREFIXES)
        caller, refusal = None, _NO_CREDENTIALS
        # Without credentials no thread is needed; all may be waiting for the database.
        for_anybody = (
            is_open_path and path not in _PATHS_SHOWING_CALLER and request.method in SAFE_METHODS
        )
        if _has_credentials(request) and (not for_anybody or offers_acting_pass(request)):
            caller, refusal = await run_in_threadpool(self._identify, request, monotonic())
        is_unavailable = refusal.status == 503 and request.method in SAFE_METHODS  # noqa: PLR2004 — as HTTP has it
        if (
            caller is None
            and not is_open_path
            and refusal is _NO_CREDENTIALS
            and _opens_page(request)
        ):
            await self.app(_rewritten_to_sign_in(scope), receive, send)
        elif caller is None and refusal is _NO_CREDENTIALS and self._sends_form(request):
            await self.app(_rewritten_to_unsent(scope), receive, send)
        elif caller is None and (is_unavailable or not is_open_path):
            answer = respond_with_problem(
                request, problem(refusal.status, refusal.says), refusal.headers
            )
            if answer.status_code == HTTPStatus.UNAUTHORIZED and _asks_for_pass(request):
                answer.raw_headers.insert(0, (b"www-authenticate", CHALLENGE.encode()))
            await answer(scope, receive, send)
        elif _is_cross_site(request, caller, self.identity.public_url):
            says = "yêu cầu này không gửi từ trang của sổ cái"
            await respond_with_problem(request, problem(403, says))(scope, receive, send)
        else:
            state = scope.setdefault("state", {})
            state["caller"] = caller
            if caller is not None and request.method in SAFE_METHODS:  # others may record something
                request.app.state.ledger.cache.enable()
            state["unknown"] = "" if refusal is _NO_CREDENTIALS else refusal.says
            before = PASS_IN_USE.set(caller.acting_pass if caller else None)
            try:
                await self.app(scope, receive, send)
            finally:
                PASS_IN_USE.reset(before)

    def _sends_form(self, request: Request) -> bool:
        """Return whether one of our own pages posts a long form (`_LONG_FORM_PREFIXES`)."""
        is_form = request.method == "POST" and request.scope["path"].startswith(_LONG_FORM_PREFIXES)
        return (
            is_form
            and wants_page(request)
            and not _is_cross_site(request, None, self.identity.public_url)
        )

    def _identify(self, request: Request, came: float) -> tuple[Caller | None, _Refusal]:
        """Return the caller or None, and the refusal to send if there is no caller."""
        wrong = {"WWW-Authenticate": f'{_CHALLENGE}, error="invalid_token"'}
        try:
            ledger: Ledger = request.app.state.ledger
            authorization = request.headers.get("authorization")
            if (secret := pass_in(authorization or "")) is None:
                caller = self._person(request, ledger, authorization, came)
            else:
                program = _program(request, ledger, secret, came)
                caller = program or self._person(request, ledger, None, came)
        except Unauthenticated as error:
            return None, _Refusal(401, str(error), wrong)
        except NotLinked as error:
            return None, _Refusal(403, error.args[0], {})  # `str` would drop the English
        except KeysUnavailable as error:
            request.state.failure = error
            return None, _Refusal(503, str(error), {"Retry-After": "60"})
        except DATABASE_AWAY as error:
            request.state.failure = error
            return None, _Refusal(503, DATABASE_BUSY, {"Retry-After": str(RETRY_AFTER_SECONDS)})
        return caller, _NO_CREDENTIALS

    def _person(
        self, request: Request, ledger: Ledger, authorization: str | None, came: float
    ) -> Caller | None:
        """Identify the caller by access token or session, and note whether they may read."""
        caller = self.identity.caller(
            authorization,
            session_id(own_cookies(request)),
            partial(self._person_behind, request, came),
        )
        if caller is not None and caller.by_session:
            ledger.cache.refresh(came)
        if caller is None or self.identity.has_choice_ended(caller, request, ledger):
            return None
        return caller._replace(may_read=may_read(ledger, caller.person, ledger.today()))

    def _person_behind(
        self, request: Request, came: float, issuer: str, subject: str
    ) -> str | None:
        ledger: Ledger = request.app.state.ledger
        ledger.cache.refresh(came)
        return self.identity.token_holder(request, ledger, issuer, subject)


class _Refusal(NamedTuple):
    """The response to a request whose caller could not be identified."""

    status: int
    says: str
    headers: Mapping[str, str]


_NO_CREDENTIALS = _Refusal(
    401,
    "hãy đăng nhập để xem trang này; chương trình thì gửi thẻ truy cập",
    {"WWW-Authenticate": _CHALLENGE},
)


def _has_credentials(request: Request) -> bool:
    return "authorization" in request.headers or session_id(own_cookies(request)) is not None


def _program(request: Request, ledger: Ledger, secret: str, came: float) -> Caller | None:
    """Return the caller that an API key identifies.

    Raises Unauthenticated if the key is not valid here. But on a reading path with a session
    cookie, return None so that the session decides: browsers keep resending an old password.
    """
    reading = accepts_reading_pass(request.method, request.scope["path"])
    acting = offers_acting_pass(request)
    if reading or acting:
        ledger.cache.refresh(came)
        if issue_event := authenticate_pass(ledger, secret, reading=reading, acting=acting):
            facts, issuer = issue_event.facts, issue_event.by
            if not facts.acting:
                # No person's code has a space, so a program has no role and sees no names.
                return Caller(f"pass {facts.number}", by_session=False, may_read=True)
            caller = Caller(
                issuer.person, by_session=False, is_chosen=bool(facts.on_trial), may_read=True
            )
            if not request.app.state.identity.has_choice_ended(caller, request, ledger):
                return caller._replace(acting_pass=ActingPass(facts.number, issuer))
    if not reading:
        raise Unauthenticated(_NOT_FOR_PASSES if secret.startswith(PREFIX) else NOT_BEARER)
    if session_id(own_cookies(request)) is None:
        raise Unauthenticated(_OPENS_NOTHING)
    return None


def _asks_for_pass(request: Request) -> bool:
    """Return whether to ask for a pass; a browser would show a box in which no password works."""
    return accepts_reading_pass(
        request.method, request.scope["path"]
    ) and not is_browser_navigation(request)


def _opens_page(request: Request) -> bool:
    """Return whether a person opens a page, or follows a link to a feed or a report."""
    if accepts_reading_pass(request.method, request.scope["path"]):
        return is_browser_navigation(request) and has_pages(request)
    return request.method in {"GET", "HEAD"} and wants_page(request)


def _rewritten_to_sign_in(scope: Scope) -> Scope:
    """Rewrite a request for a protected page into one for the sign-in page, which returns there."""
    target = scope.get("raw_path") or quote(scope["path"]).encode()
    if scope["query_string"]:
        target += b"?" + scope["query_string"]
    state = {**scope.get("state", {}), "caller": None, "turned_away": True}
    query = urlencode({"to": target}).encode()
    return {
        **scope,
        "path": "/sign-in",
        "raw_path": b"/sign-in",
        "query_string": query,
        "state": state,
    }


def _rewritten_to_unsent(scope: Scope) -> Scope:
    """Rewrite a form submission without a session into a request for the page `UNSENT`."""
    target = quote(scope["path"], safe="/:+")
    state = {**scope.get("state", {}), "caller": None, "unsent_to": target}
    return {**scope, "path": UNSENT, "raw_path": UNSENT.encode(), "state": state}


def _is_cross_site(request: Request, caller: Caller | None, public: str | None) -> bool:
    """Return whether a request that changes something comes from another site's page.

    `public` is the service's own address where a proxy may have put another name in Host.
    """
    if request.method in SAFE_METHODS or (caller is not None and not caller.by_session):
        return False
    site = request.headers.get("sec-fetch-site")
    if site is not None:
        return site not in {"same-origin", "none"}
    origin = request.headers.get("origin")
    if origin is not None:
        return origin != public and origin.partition("://")[2] != request.headers.get("host")
    return caller is not None


class SecurityHeaders:
    """Adds the security headers to every response, except those that the response already has."""

    def __init__(self, app: ASGIApp) -> None:
        """Take the application."""
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass the request on, and add the headers to its response."""

        async def send_with_headers(message: Message) -> None:
            if message["type"] == "http.response.start":
                present = {name for name, _ in message["headers"]}
                secure = scope["scheme"] == "https" or scope["app"].state.identity.secure
                defaults = _RAW_HEADERS_OVER_TLS if secure else _RAW_HEADERS
                missing = [header for header in defaults if header[0] not in present]
                message["headers"] = [*message["headers"], *missing]
            await send(message)

        await self.app(scope, receive, send_with_headers if scope["type"] == "http" else send)

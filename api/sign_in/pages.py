"""The sign-in page (trang đăng nhập), the redirect to the identity provider, and its callback.

Whoever opens a page without a session gets the sign-in page instead, and that page afterwards.
"""

from typing import Annotated

from fastapi import APIRouter, FastAPI, Query
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger
from api.pages.current_page import Page
from api.pages.rendering import render
from api.pages.starting.start import seat_groups_of
from api.problems import NotServed
from api.sign_in import first_page, open_sessions, own_account, passwords, unsent_form, unsubscribe
from api.sign_in.cookies import HOST_PREFIX, over_tls, own_cookies
from api.sign_in.entrance import CALLBACK, SIGNED_OUT_PATH, callback_url, enter, safe_redirect_path
from api.sign_in.identity import Identity
from api.sign_in.provider import Attempt, NotSignedIn, Provider, ProviderUnavailable
from ledger.accounts import local_accounts
from ledger.ledger import Ledger
from ledger.questions.organising.directory import directory, names_now, people

router = APIRouter(prefix="/sign-in", include_in_schema=False)

ATTEMPT_SECONDS = 900
"""How long somebody may take at the provider."""
_ATTEMPT = "thidua-sign-in-"
"""Begins the names of the cookies of sign-ins that have begun; each has its own, so that two pages
opened at once can both be signed in to."""
_TO_LENGTH = 2000
"""The longest address that is kept while somebody signs in; a cookie holds no more than 4 kB."""

To = Annotated[str, Query(max_length=8000)]


def join(app: FastAPI) -> None:
    """Add the pages on signing in to an application."""
    app.router.routes += router.routes
    for module in (first_page, passwords, own_account, open_sessions, unsent_form, unsubscribe):
        app.router.routes += module.router.routes


@router.get("")
def ask(request: Request, ledger: CurrentLedger, to: To = "/", left: str = "") -> Response:
    """Return the sign-in page with the ways that this service offers."""
    return _page(request, ledger, to, done="Anh/chị đã đăng xuất." if left else "")


@router.get("/provider")
def begin(request: Request, ledger: CurrentLedger, to: To = "/", again: str = "") -> Response:
    """Lead to the provider; `again`: to sign in as somebody else than is signed in there."""
    to = safe_redirect_path(to)
    attempt = Attempt.begin(to if len(to) <= _TO_LENGTH else "/")
    try:
        provider_url = _provider(request).sign_in_url(
            attempt, callback_url(request), again=bool(again)
        )
    except ProviderUnavailable as away:
        return _page(request, ledger, to, wrong=str(away), status=503)
    answer = RedirectResponse(provider_url, 303)
    _set_attempt_cookie(request, answer, attempt.state, attempt.as_cookie(), ATTEMPT_SECONDS)
    return answer


@router.get("/callback")
def come_back(request: Request, ledger: CurrentLedger) -> Response:
    """Begin the session of whom the provider signed in, and lead to the page asked for."""
    answer = request.query_params
    if not {"code", "error"} & answer.keys():  # from signing out there
        return RedirectResponse(SIGNED_OUT_PATH, 303)
    cookie = _attempt_cookie_name(request, answer.get("state", ""))
    attempt = Attempt.read(own_cookies(request).get(cookie, ""))
    if attempt is None or attempt.state != answer.get("state"):
        says = (
            "lần đăng nhập này đã hết hạn, hoặc bắt đầu ở một trình duyệt khác; hãy đăng nhập lại"
        )
        return _page(request, ledger, "/", wrong=says, status=400)
    try:
        sign_in = _provider(request).finish_sign_in(attempt, callback_url(request), answer)
    except NotSignedIn as error:
        response = _page(request, ledger, attempt.to, wrong=str(error), status=403)
    except ProviderUnavailable as away:
        response = _page(request, ledger, attempt.to, wrong=str(away), status=503)
    else:
        identity: Identity = request.app.state.identity
        person = identity.person(ledger, *sign_in.subject)
        if person is None:
            account = sign_in.subject.subject
            response = _page(request, ledger, attempt.to, unlinked=account, status=403)
        else:
            response = enter(request, person, attempt.to, id_token=sign_in.id_token)
    _set_attempt_cookie(request, response, attempt.state, "", 0)
    return response


def _page(
    request: Request,
    ledger: Ledger,
    to: str,
    *,
    done: str = "",
    wrong: str = "",
    unlinked: str = "",
    status: int = 200,
) -> Response:
    """Return the sign-in page, with status 401 if it replaces a protected page."""
    identity: Identity = request.app.state.identity
    no_choice = identity.choice_refusal(request, ledger)
    season_list = None if no_choice else directory(ledger)
    names = names_now(ledger) if season_list else {}
    turned_away = getattr(request.state, "turned_away", False)
    response = render(
        request,
        "sign_in/page.html",
        Page("Đăng nhập"),
        status=401 if turned_away else status,
        to=safe_redirect_path(to),
        turned_away=turned_away,
        done=done,
        wrong=wrong,
        unlinked=unlinked,
        provider=identity.provider,
        passwords=local_accounts.in_use(ledger),
        closed=no_choice if identity.demo else "",
        groups=seat_groups_of(people(ledger), season_list, names) if season_list else (),
    )
    if turned_away:
        response.headers["WWW-Authenticate"] = 'Bearer realm="thidua"'
    return response


def _provider(request: Request) -> Provider:
    identity: Identity = request.app.state.identity
    if identity.provider is None:
        raise NotServed(
            404, "sổ cái này chưa nối với nơi cấp danh tính nào (THIDUA_ISSUER, THIDUA_CLIENT_ID)"
        )
    return identity.provider


def _set_attempt_cookie(
    request: Request, answer: Response, state: str, attempt: str, seconds: int
) -> None:
    """Store a sign-in attempt in a cookie; 0 `seconds` deletes it.

    Under TLS its path is `/`, as the `__Host-` prefix requires.
    """
    secure = over_tls(request)
    answer.set_cookie(
        _attempt_cookie_name(request, state),
        attempt,
        max_age=seconds,
        path="/" if secure else CALLBACK,
        httponly=True,
        samesite="lax",
        secure=secure,
    )


def _attempt_cookie_name(request: Request, state: str) -> str:
    mark = "".join(c for c in state[:12] if c.isascii() and (c.isalnum() or c in "-_"))
    return f"{HOST_PREFIX if over_tls(request) else ''}{_ATTEMPT}{mark}"

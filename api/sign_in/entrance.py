"""Beginning and ending a browser session, shared by every way of signing in."""

from starlette.datastructures import URL
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.pages.current_page import Page
from api.pages.rendering import render
from api.sign_in.cookies import over_tls, own_cookies
from api.sign_in.identity import Identity
from api.sign_in.sessions import COOKIE, LIFE_SECONDS, SECURE_COOKIE, session_id
from ledger.kernel import patterns as re

CALLBACK = "/sign-in/callback"
"""Where the provider of identities leads back to, after signing in and after signing out."""
SIGNED_OUT_PATH = "/sign-in?left=1"

_OUR_OWN = re.compile(r"/(?![/\\])[^\\\x00-\x20\x7f]*")


def safe_redirect_path(target: str) -> str:
    r"""Return a redirect target if it is our own page outside /sign-in, else the start page.

    Browsers read a backslash as a slash and drop tabs and line breaks, so those are rejected.

    >>> tuple(map(safe_redirect_path, ("/seasons/2024?as_of=12", "//ke-gian.example", "/\\x")))
    ('/seasons/2024?as_of=12', '/', '/')
    >>> safe_redirect_path("https://ke-gian.example"), safe_redirect_path("/sign-in?to=/x")
    ('/', '/')
    """
    is_ours = _OUR_OWN.fullmatch(target) and not re.match(r"/sign-in(?=[/?#]|$)", target)
    return target if is_ours else "/"


def enter(
    request: Request, person: str, to: str = "/", *, chosen: bool = False, id_token: str = ""
) -> Response:
    """Begin a session for an authenticated person, and redirect to our page `to`.

    The session gets a new id and the browser's previous one ends, which prevents session fixation.
    `chosen` means that the person was picked in the demo, without credentials.
    """
    identity: Identity = request.app.state.identity
    if earlier := session_id(own_cookies(request)):
        identity.sessions.end(earlier)
    browser = request.headers.get("user-agent", "")
    secure = over_tls(request)
    answer = RedirectResponse(safe_redirect_path(to), 303)
    answer.set_cookie(
        SECURE_COOKIE if secure else COOKIE,
        identity.sessions.begin(person, browser, chosen=chosen, id_token=id_token),
        max_age=LIFE_SECONDS,
        httponly=True,
        samesite="lax",
        secure=secure,
    )
    return answer


def leave(request: Request) -> Response:
    """End the browser's session, here and at the provider that signed the person in."""
    identity: Identity = request.app.state.identity
    open_session = session_id(own_cookies(request))
    id_token = identity.sessions.end(open_session) if open_session else ""
    provider = identity.provider if id_token else None
    logout_url = provider.sign_out_url(id_token, callback_url(request)) if provider else None
    answer: Response = RedirectResponse("/", 303)
    if provider and logout_url:
        # Our CSP forbids a form to redirect to another site, so a page leads there instead. The URL
        # is in its body: as a header it would exceed the 4 kB that nginx allows for all headers.
        request.state.caller = None
        page = Page("Đang đăng xuất")
        answer = render(request, "sign_in/leaving.html", page, there=logout_url, host=provider.host)
    for name in (COOKIE, SECURE_COOKIE):
        if name in request.cookies:
            answer.delete_cookie(name, secure=over_tls(request), httponly=True, samesite="lax")
    return answer


def callback_url(request: Request) -> str:
    """Return the whole address to which the provider leads back."""
    identity: Identity = request.app.state.identity
    return f"{identity.public_url or _asked_at(request.url)}{CALLBACK}"


def _asked_at(url: URL) -> str:
    return f"{url.scheme}://{url.netloc}"

"""Signing in with a name and a password, and the invitation by which somebody chooses them.

Name, password and one-time code are asked for together, so that no answer reveals that the password
alone was right.
"""

from typing import Annotated

from fastapi import APIRouter, Form, Path
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.dependencies import CurrentLedger
from api.pages.current_page import Page
from api.pages.rendering import render
from api.sign_in.cookies import over_tls
from api.sign_in.entrance import enter, safe_redirect_path
from ledger.accounts import local_accounts
from ledger.accounts.password_attempts import KNOWN_DAYS, TooSoon
from ledger.kernel.refusals import Refused, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.officials import official_called

router = APIRouter(prefix="/sign-in", include_in_schema=False, route_class=StrictBodyRoute)

Typed = Annotated[str, Form(max_length=1000)]
"""A field of these pages. It is never cut or cleaned: a password may begin with a space."""

_KNOWN = "thidua-known"
"""The cookie that marks a browser in which an account has signed in before. It grants no access."""
_WRONG = "Tên, mật khẩu hoặc mã xác thực không đúng."
_USED = (
    "lời mời này không dùng được nữa: mỗi lời mời dùng một lần, trong "
    f"{local_accounts.INVITED_DAYS} ngày. Hãy xin người quản trị một lời mời mới"
)


def faults_of(refusal: Refused) -> dict[str, str]:
    """Return what is wrong with each field of a form."""
    return {str(fault.path[0]): fault.says for fault in refusal.errors}


@router.get("/password")
def ask(request: Request, to: str = "/") -> Response:
    """Return the form for name and password."""
    return _form(request, to=to)


@router.post("/password")
def sign_in(
    request: Request,
    ledger: CurrentLedger,
    name: Typed = "",
    password: Typed = "",
    code: Typed = "",
    to: Typed = "/",
) -> Response:
    """Sign a person in; the answer never tells whether an account has that name."""
    try:
        login = local_accounts.check_sign_in(
            ledger,
            name,
            password,
            code,
            browser=request.cookies.get(_browser_cookie_name(request), ""),
        )
    except TooSoon as soon:
        answer = _form(request, 429, wrong=f"Đ{str(soon)[1:]}.", name=name, to=to)
        answer.headers["Retry-After"] = str(soon.seconds)
        return answer
    if login is None:
        return _form(request, 403, wrong=_WRONG, name=name, to=to)
    response = enter(request, login.person, to)
    response.set_cookie(
        _browser_cookie_name(request),
        login.browser,
        max_age=KNOWN_DAYS * 24 * 3600,
        path="/sign-in",
        httponly=True,
        samesite="lax",
        secure=_browser_cookie_name(request) != _KNOWN,
    )
    return response


@router.get("/invitations/{secret}")
def invited(request: Request, ledger: CurrentLedger, secret: Annotated[str, Path()]) -> Response:
    """Return the form of an invitation. Unknown: it cannot be used any more."""
    account = local_accounts.invited_account(ledger, secret)
    if account is None:
        raise Unknown(_USED)
    person = local_accounts.invited_person(ledger, account)
    email = local_accounts.email_of(ledger, person)
    inputs = {"name": account.name or email, "email": email}
    return _invitation(request, ledger, account, inputs, {})


@router.post("/invitations/{secret}")
def accept(
    request: Request,
    ledger: CurrentLedger,
    secret: Annotated[str, Path()],
    name: Typed = "",
    password: Typed = "",
    again: Typed = "",
    email: Typed = "",
    code: Typed = "",
) -> Response:
    """Use an invitation, and sign the person in."""
    account = local_accounts.invited_account(ledger, secret)
    if account is None:
        raise Unknown(_USED)
    inputs = {"name": name, "email": email}
    try:
        person = local_accounts.accept(
            ledger, secret, name=name, password=password, again=again, email=email, code=code
        )
    except Refused as refused:
        return _invitation(request, ledger, account, inputs, faults_of(refused))
    except TooSoon as soon:
        answer = _invitation(request, ledger, account, inputs, {"code": str(soon)})
        answer.status_code = 429
        answer.headers["Retry-After"] = str(soon.seconds)
        return answer
    if person is None:
        raise Unknown(_USED)
    return enter(request, person)


def _browser_cookie_name(request: Request) -> str:
    """Return the name of the known-browser cookie; under https, only TLS pages can set it."""
    return f"__Secure-{_KNOWN}" if over_tls(request) else _KNOWN


def _form(
    request: Request, status: int = 200, *, wrong: str = "", name: str = "", to: str = "/"
) -> Response:
    return render(
        request,
        "sign_in/password.html",
        Page("Đăng nhập"),
        status=status,
        wrong=wrong,
        name=name,
        to=safe_redirect_path(to),
    )


def _invitation(
    request: Request,
    ledger: Ledger,
    account: local_accounts.LocalAccount,
    inputs: dict[str, str],
    faults: dict[str, str],
) -> Response:
    guest = local_accounts.invited_person(ledger, account)
    return render(
        request,
        "sign_in/invitation.html",
        Page("Đặt mật khẩu"),
        status=422 if faults else 200,
        guest=official_called(ledger, guest, guest),
        asks_code=account.asks_codes,
        typed=inputs,
        faults=faults,
    )

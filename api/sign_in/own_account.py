"""The page on which people manage their password, email address and one-time codes.

"Letters" are reminder emails, and an "acting pass" is an API key that may submit commands. The form
field `now` holds the current password, and `again` repeats the new one.
"""

from typing import Annotated, Any

from fastapi import APIRouter, Form
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.bodies import StrictBodyRoute
from api.dependencies import By, CurrentLedger
from api.pages.current_page import Page
from api.pages.qr_codes import qr_picture
from api.pages.rendering import render
from api.sign_in.entrance import enter
from api.sign_in.passwords import Typed, faults_of
from ledger.accounts import local_accounts, one_time_codes
from ledger.accounts.passes.overview import own_passes, revoke_own
from ledger.accounts.password_attempts import TooSoon
from ledger.kernel.refusals import Refused
from ledger.ledger import Ledger
from ledger.mail import letters

router = APIRouter(prefix="/account", include_in_schema=False, route_class=StrictBodyRoute)

_DONE = {
    "password": "Đã đổi mật khẩu. Các phiên khác của anh/chị đã kết thúc.",
    "password-and-passes": (
        "Đã đổi mật khẩu. Các phiên khác của anh/chị đã kết thúc; các khóa ghi sổ mà anh/chị không "
        "chọn giữ đã bị thu hồi."
    ),
    "codes": "Đã bật mã xác thực: đăng nhập cần cả mật khẩu và mã. Các phiên khác đã kết thúc.",
    "email": "Đã lưu địa chỉ thư.",
    "letters": "Từ nay anh/chị lại nhận thư nhắc việc.",
    "no-letters": "Đã ngừng gửi thư cho anh/chị, kể cả thư đang chờ gửi.",
    "no-codes": "Đã tắt mã xác thực. Các phiên khác của anh/chị đã kết thúc.",
}


@router.get("")
def own(request: Request, ledger: CurrentLedger, by: By, done: str = "") -> Response:
    """Return the page on one's own account."""
    return _page(request, ledger, by.person, done=_DONE.get(done, ""))


@router.post("/password")
def change(
    request: Request,
    ledger: CurrentLedger,
    by: By,
    now: Typed = "",
    password: Typed = "",
    again: Typed = "",
    keep: Annotated[tuple[int, ...], Form()] = (),
) -> Response:
    """Change the password; the person's other sessions end, and all acting passes but `keep`.

    Whoever knew the old password could issue a pass, even after this form was drawn. So the passes
    are read once the sessions have ended.
    """
    try:
        local_accounts.change_password(ledger, by.person, now=now, password=password, again=again)
    except (Refused, TooSoon) as answer:
        return _page(request, ledger, by.person, form="password", answer=answer, keep=keep)
    ending = [row for row in own_passes(ledger, by.person) if row.valid and row.number not in keep]
    for row in ending:
        revoke_own(ledger, row.number, by.person)
    return enter(request, by.person, f"/account?done=password{'-and-passes' if ending else ''}")


@router.post("/email")
def email(
    request: Request, ledger: CurrentLedger, by: By, now: Typed = "", email: Typed = ""
) -> Response:
    """Change the address for letters."""
    try:
        local_accounts.change_email(ledger, by.person, now=now, email=email)
    except (Refused, TooSoon) as answer:
        return _page(request, ledger, by.person, form="email", answer=answer, email=email)
    return RedirectResponse("/account?done=email", 303)


@router.post("/letters")
def choose_letters(ledger: CurrentLedger, by: By, wanted: Typed = "") -> Response:
    """Stop the letters to this person, or send them again."""
    letters.set_subscription(ledger, by.person, wanted=bool(wanted))
    return RedirectResponse(f"/account?done={'' if wanted else 'no-'}letters", 303)


@router.post("/codes")
def codes(
    request: Request,
    ledger: CurrentLedger,
    by: By,
    now: Typed = "",
    key: Typed = "",
    code: Typed = "",
    off: Typed = "",
) -> Response:
    """Switch one-time codes on, once the app has shown that it makes them; or off."""
    code_key = one_time_codes.read_key(key) or one_time_codes.new_key()
    try:
        if off:
            local_accounts.disable_codes(ledger, by.person, now=now)
        else:
            local_accounts.enable_codes(ledger, by.person, now=now, key=code_key, code=code)
    except (Refused, TooSoon) as answer:
        return _page(request, ledger, by.person, form="codes", answer=answer, key=code_key)
    return enter(request, by.person, f"/account?done={'no-' if off else ''}codes")


def _page(  # noqa: PLR0913 — what each of its forms gives back
    request: Request,
    ledger: Ledger,
    person: str,
    *,
    done: str = "",
    form: str = "",
    answer: Refused | TooSoon | None = None,
    key: bytes | None = None,
    email: str | None = None,
    keep: tuple[int, ...] = (),
) -> Response:
    account = local_accounts.local_account_of(ledger, person)
    key = key or one_time_codes.new_key()
    context: dict[str, Any] = {"account": account, "done": done, "form": form, "faults": {}}
    context["email"] = local_accounts.email_of(ledger, person) if email is None else email
    context["gets_letters"] = person not in letters.unsubscribed_persons(ledger)
    context["passes"] = [row for row in own_passes(ledger, person) if row.valid]
    context["keep"] = keep
    if isinstance(answer, Refused):
        context["faults"] = faults_of(answer)
    elif answer:
        context["faults"] = {"now": str(answer)}
    if account and account.name and not account.asks_codes:
        address = one_time_codes.otpauth_url(key, account.name)
        context["picture"] = qr_picture(address)
        context |= {"key": one_time_codes.format_key(key), "address": address}
    status = {Refused: 422, TooSoon: 429}.get(type(answer), 200) if answer else 200
    return render(request, "sign_in/own_account.html", Page("Tài khoản"), status=status, **context)

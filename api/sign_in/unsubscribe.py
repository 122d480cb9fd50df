"""The unsubscribe page for emails ("letters"), linked in their `List-Unsubscribe` header.

The secret in the URL replaces signing in. A GET changes nothing, because mail filters open links.
A POST, from the page's button or from the mail program (RFC 8058), stops all emails to the person.
"""

from fastapi import APIRouter
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.kernel.refusals import Unknown
from ledger.mail import letters

router = APIRouter(prefix=letters.STOP_PATH, include_in_schema=False)


@router.api_route("/{secret}", methods=["GET", "POST"])
def stop(request: Request, ledger: CurrentLedger, secret: str) -> Response:
    """Offer to stop the letters, or stop them. Unknown: the letter is no longer kept."""
    person = letters.person_for_secret(ledger, secret)
    if person is None:
        raise Unknown("thư này đã cũ; hãy đăng nhập rồi ngừng nhận thư ở trang tài khoản")
    if request.method == "POST":
        letters.set_subscription(ledger, person, wanted=False)
    has_stopped = person in letters.unsubscribed_persons(ledger)
    return render(
        request, "sign_in/stopping_letters.html", Page("Thư nhắc việc"), stopped=has_stopped
    )

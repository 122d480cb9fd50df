"""The page of the transparency log: its progress, and how an outsider verifies it."""

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.questions.inspecting.proof import log_state_view

router = page_router()


@router.get("/log")
def log_page(request: Request, ledger: CurrentLedger) -> Response:
    """Return the page of the transparency log."""
    title = "Nhật ký minh bạch"
    return render(
        request, "log.html", Page(title, trail=((title, "/log"),)), seen=log_state_view(ledger)
    )

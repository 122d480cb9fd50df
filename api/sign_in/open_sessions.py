"""The page on which people see their open sessions, and end those that they do not recognise.

An administrator sees everybody's sessions, and can end each. Forms refer to a session by its
"mark" rather than by its secret id.
"""

from typing import Annotated

from fastapi import APIRouter, Form
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.bodies import StrictBodyRoute
from api.dependencies import By, CurrentLedger
from api.pages.current_page import Page
from api.pages.rendering import render
from api.sign_in.cookies import own_cookies
from api.sign_in.sessions import session_id
from ledger.accounts import sessions
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.organising.present_roles import work_context

router = APIRouter(prefix="/sessions", include_in_schema=False, route_class=StrictBodyRoute)

_BROWSERS = {
    "Edge": r"Edg(e|A|iOS)?/",
    "Cốc Cốc": r"coc_coc_browser/",
    "Opera": r"OPR/",
    "Firefox": r"(Firefox|FxiOS)/",
    "Chrome": r"(Chrome|CriOS|Chromium)/",
    "Safari": r"Safari/",
}
"""User-Agent patterns. The order matters: most browsers also name those later in the list."""
_SYSTEMS = {
    "điện thoại Android": r"Android",
    "iPhone": r"iPhone",
    "iPad": r"iPad",
    "Windows": r"Windows",
    "máy Mac": r"Mac OS X",
    "Linux": r"Linux|X11",
}


@router.get("")
def listed(request: Request, ledger: CurrentLedger, by: By, ended: str = "") -> Response:
    """Return the caller's open sessions; for an administrator, those of all others as well."""
    present = session_id(own_cookies(request))
    everybody = sessions.open_sessions(ledger) if _administers(ledger, by.person) else []
    others = [row for row in everybody if row.person != by.person]
    return render(
        request,
        "sign_in/sessions.html",
        Page("Phiên đăng nhập"),
        own=sessions.open_sessions(ledger, by.person),
        others=others,
        roles={
            person: work_context(ledger, person, ledger.today())[0]
            for person in {row.person for row in others}
        },
        present=sessions.mark_of(present) if present else "",
        ended=bool(ended),
        browser_said=describe_browser,
        idle_hours=sessions.IDLE_HOURS,
        life_hours=sessions.LIFE_HOURS,
    )


@router.post("")
def end(
    request: Request,
    ledger: CurrentLedger,
    by: By,
    mark: Annotated[str, Form(max_length=64)] = "",
    all_others: Annotated[str, Form(max_length=1)] = "",
) -> Response:
    """End one session, or all of the caller's but this one; one that has ended stays so."""
    if all_others:
        present = session_id(own_cookies(request))
        own_mark = sessions.mark_of(present) if present else ""
        marks = [
            row.mark for row in sessions.open_sessions(ledger, by.person) if row.mark != own_mark
        ]
    else:
        marks = [mark]
    owner = None if _administers(ledger, by.person) else by.person
    for session_mark in marks:
        sessions.end_by_mark(ledger, session_mark, owner)
    ledger.journal.wait_replicated()  # a repeated request finds none left, and writes nothing
    return RedirectResponse("/sessions?ended=1", 303)


def describe_browser(agent: str) -> str:
    """Return in plain words which browser it was, by the text that it sends.

    >>> describe_browser("Mozilla/5.0 (Windows NT 10.0) AppleWebKit/537.36 Chrome/140.0 Edg/140.0")
    'Edge trên Windows'
    >>> describe_browser("curl/8.0")
    'trình duyệt khác'
    """
    browser = _first_match(_BROWSERS, agent) or "trình duyệt khác"
    system = _first_match(_SYSTEMS, agent)
    return f"{browser} trên {system}" if system else browser


def _first_match(patterns: dict[str, str], agent: str) -> str:
    return next((name for name, pattern in patterns.items() if re.search(pattern, agent)), "")


def _administers(ledger: Ledger, person: str) -> bool:
    roles, _ = work_context(ledger, person, ledger.today())
    return any(role.role is Role.ADMIN for role in roles)

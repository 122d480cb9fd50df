"""The page for a form that was sent without a session: it holds what was typed, to be sent again.

The guard passes such a request on to this page. What was typed goes back to its author and is
stored nowhere, because nobody knows yet whose it is.
"""

from fastapi import APIRouter
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import limited_form
from api.pages.current_page import Page
from api.pages.rendering import render
from api.problems import NotServed
from api.sign_in.guard import UNSENT

MAX_FORM_BYTES = 50 * 1024 * 1024
"""The largest form that is given back, with its files; they are read and dropped."""
MAX_FIELDS = 100_000

router = APIRouter(include_in_schema=False)


@router.post(UNSENT)
async def hold(request: Request) -> Response:
    """Return what was sent in a page from which it can be sent again after signing in."""
    target = getattr(request.state, "unsent_to", None)
    if target is None:  # nobody was turned away: this address has no page of its own
        raise NotServed(404, "không có địa chỉ này")
    async with limited_form(request, MAX_FORM_BYTES, max_files=100, max_fields=MAX_FIELDS) as form:
        fields = form.multi_items()
    response = await run_in_threadpool(
        render,
        request,
        "sign_in/unsent.html",
        Page("Chưa gửi được: phiên làm việc đã hết"),
        status=401,
        there=target,
        typed=[(name, value) for name, value in fields if isinstance(value, str)],
        files=[(name, f.filename) for name, f in fields if not isinstance(f, str) and f.filename],
    )
    response.headers["WWW-Authenticate"] = 'Bearer realm="thidua"'
    return response

"""Reject characters that the database cannot store: NUL, and unpaired UTF-16 surrogates.

They are refused where a request enters: in its URL here, in forms and file names by
`api.bodies`, in JSON by the types of `ledger.kernel.values`. HTTP itself allows no NUL in a
header.
"""

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.types import ASGIApp, Receive, Scope, Send

from api.problems import NotServed, field_problem, pointer, problem, respond_with_problem
from ledger.kernel import patterns as re
from ledger.kernel.json_input import printable_excerpt
from ledger.kernel.refusals import Fault

UNSTORABLE = re.compile(r"[\x00\ud800-\udfff]")


def must_be_text(location: str, name: str, value: str | None) -> None:
    """Refuse (422) a part of the path, the query or the body that has such a character."""
    if match := UNSTORABLE.search(name) or UNSTORABLE.search(value or ""):
        says = f"nội dung có ký tự điều khiển U+{ord(match[0]):04X}; hãy gõ lại"
        json_pointer = pointer((location, printable_excerpt(name)) if name else (location,))
        place = f"trường {printable_excerpt(name)}" if name else "địa chỉ"
        raise NotServed(
            422,
            f"{place}: {says}",
            errors=[field_problem(Fault(says, code="invalid"), json_pointer)],
        )


class TextOnly:
    """Refuses a request with a NUL in its path or its query."""

    def __init__(self, app: ASGIApp) -> None:
        """Take the application."""
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass the request on, or refuse it."""
        answer = self.app
        if scope["type"] == "http" and ("\0" in scope["path"] or b"%00" in scope["query_string"]):
            request = Request(scope)
            try:
                must_be_text("path", "", scope["path"])
                for name, value in request.query_params.multi_items():
                    must_be_text("query", name, value)
            except NotServed as refused:
                refusal = problem(refused.status_code, refused.detail, errors=refused.errors)
                # In a thread, because rendering an error page queries the ledger.
                answer = await run_in_threadpool(respond_with_problem, request, refusal)
        await answer(scope, receive, send)

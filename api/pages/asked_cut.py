"""The point in time that a request asked for, as typed, so an error page can show it again.

For example, `?valid_on=31/02/2024` gets a page with that text in its field, and a hint beside it.
"""

from datetime import datetime
from typing import NamedTuple

from starlette.requests import Request

from api.problems import Problem
from ledger.kernel.values import position_written
from ledger.questions.cuts import day_written

_FIELDS = ("as_of", "valid_on")
_ACCEPTED = {
    "as_of": "hãy ghi một ngày có thật như 20/12/2024, hoặc số của một sự kiện như 125",
    "valid_on": "hãy ghi một ngày có thật như 31/12/2024",
}
"""The hint for each field. The API's own messages name formats that officials do not know."""


class AskedCut(NamedTuple):
    """The two time fields as typed, their error messages, and the rest of the URL.

    `besides` holds the other query parameters. `day` is set if `as_of` named a day by which
    nothing had been recorded: events effective by that day may have been recorded later.
    """

    path: str
    as_of: str
    valid_on: str
    faults: dict[str, str]
    besides: tuple[tuple[str, str], ...]
    day: str = ""


def asked_cut(request: Request, problem: Problem) -> AskedCut | None:
    """Return the point in time of a request that got 404 or 422; None if it named none.

    Other statuses also give None.
    """
    query = request.query_params
    if problem.status not in {404, 422} or not any(query.get(name) for name in _FIELDS):
        return None
    as_of, valid_on = (query.get(name, "").strip()[:60] for name in _FIELDS)
    faults = {}
    for error in problem.errors or ():
        for name in _FIELDS:
            if error.pointer == f"/query/{name}":
                faults[name] = (
                    _ACCEPTED[name] if _is_unreadable(query.get(name, "")) else error.says
                )
    refused_names = {
        fault.pointer.removeprefix("/query/")
        for fault in problem.errors or ()
        if fault.code == "not-taken"
    }
    return AskedCut(
        request.url.path,
        as_of,
        valid_on,
        faults,
        tuple(
            (name, value)
            for name, value in query.multi_items()
            if name not in {*_FIELDS, *refused_names}
        ),
        as_of if problem.status == 404 and not valid_on and _is_day(as_of) else "",  # noqa: PLR2004
    )


def _is_unreadable(text: str) -> bool:
    """Return whether a text is neither an event's number, nor a day, nor an instant."""
    if position_written(text.strip()) is not None or _is_day(text.strip()):
        return False
    try:
        datetime.fromisoformat(text)
    except ValueError:
        return True
    return False


def _is_day(text: str) -> bool:
    try:
        return day_written(text) is not None
    except ValueError:
        return False

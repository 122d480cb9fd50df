"""The point in time that a request asked for, as typed, so an error page can show it again.

For example, `?valid_on=31/02/2024` gets a page with that text in its field, and a hint beside it.
"""

from datetime import datetime
from typing import NamedTuple

from starlette.requests import Request

from api.parameters import TIME_PARAMETERS
from api.problems import Problem
from ledger.kernel.values import parse_position
from ledger.questions.cuts import parse_day

_HINTS = {
    "as_of": "hãy ghi một ngày có thật như 20/12/2024, hoặc số của một sự kiện như 125",
    "valid_on": "hãy ghi một ngày có thật như 31/12/2024",
}
"""The hint for each field. The API's own messages name formats that officials do not know."""


class TypedCut(NamedTuple):
    """The two time fields as typed, their error messages, and the rest of the URL.

    `as_of` limits events by when they were recorded, `valid_on` by their effective date. `day` is
    set if `as_of` named a day by which nothing had been recorded: events effective by that day may
    have been recorded later.
    """

    path: str
    as_of: str
    valid_on: str
    faults: dict[str, str]
    other_parameters: tuple[tuple[str, str], ...]
    day: str = ""


def typed_cut_of(request: Request, problem: Problem) -> TypedCut | None:
    """Return the point in time of a request that got 404 or 422; None if it named none.

    Other statuses also give None.
    """
    query = request.query_params
    if problem.status not in {404, 422} or not any(query.get(name) for name in TIME_PARAMETERS):
        return None
    as_of, valid_on = (query.get(name, "").strip()[:60] for name in TIME_PARAMETERS)
    faults = {}
    for error in problem.errors or ():
        for name in TIME_PARAMETERS:
            if error.pointer == f"/query/{name}":
                faults[name] = _HINTS[name] if _is_unreadable(query.get(name, "")) else error.says
    refused_names = {
        fault.pointer.removeprefix("/query/")
        for fault in problem.errors or ()
        if fault.code == "not-taken"
    }
    dropped_names = {*TIME_PARAMETERS, *refused_names}
    others = tuple(pair for pair in query.multi_items() if pair[0] not in dropped_names)
    is_too_early = problem.status == 404 and not valid_on and _is_day(as_of)  # noqa: PLR2004
    day = as_of if is_too_early else ""
    return TypedCut(request.url.path, as_of, valid_on, faults, others, day)


def _is_unreadable(text: str) -> bool:
    """Return whether a text is neither an event's number, nor a day, nor an instant."""
    if parse_position(text.strip()) is not None or _is_day(text.strip()):
        return False
    try:
        datetime.fromisoformat(text)
    except ValueError:
        return True
    return False


def _is_day(text: str) -> bool:
    try:
        return parse_day(text) is not None
    except ValueError:
        return False

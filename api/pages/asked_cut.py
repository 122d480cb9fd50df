"""The point in time that a request asked for, as it was typed: an error page offers it again."""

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
"""What to type; the words of the interface for programs name formats that officials do not know."""


class AskedCut(NamedTuple):
    """What was typed in the two fields, what is wrong there, and the rest of the address.

    `day` is given if a day was asked for by which nothing was recorded yet: what happened up to
    then may still be known from later.
    """

    path: str
    as_of: str
    valid_on: str
    faults: dict[str, str]
    besides: tuple[tuple[str, str], ...]
    day: str = ""


def asked_cut(request: Request, problem: Problem) -> AskedCut | None:
    """Return what a page was asked for that answers with a problem; None if it was for now."""
    query = request.query_params
    if problem.status not in {404, 422} or not any(query.get(name) for name in _FIELDS):
        return None
    as_of, valid_on = (query.get(name, "").strip()[:60] for name in _FIELDS)
    faults = {}
    for error in problem.errors or ():
        for name in _FIELDS:
            if error.pointer == f"/query/{name}":
                faults[name] = _ACCEPTED[name] if _unreadable(query.get(name, "")) else error.says
    refused = {
        e.pointer.removeprefix("/query/") for e in problem.errors or () if e.code == "not-taken"
    }
    return AskedCut(
        request.url.path,
        as_of,
        valid_on,
        faults,
        tuple(
            (name, value) for name, value in query.multi_items() if name not in {*_FIELDS, *refused}
        ),
        as_of if problem.status == 404 and not valid_on and _day(as_of) else "",  # noqa: PLR2004
    )


def _unreadable(typed: str) -> bool:
    """Return whether a text is neither an event's number, nor a day, nor an instant."""
    if position_written(typed.strip()) is not None or _day(typed.strip()):
        return False
    try:
        datetime.fromisoformat(typed)
    except ValueError:
        return True
    return False


def _day(typed: str) -> bool:
    try:
        return day_written(typed) is not None
    except ValueError:
        return False

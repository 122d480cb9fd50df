"""Files that a browser saves."""

from datetime import date, datetime

from starlette.responses import Response

from ledger.kernel.values import VIETNAM
from ledger.questions.answer import CutTold, Moment


def dated_name(name: str, as_of: Moment, valid_on: date | None) -> str:
    """Return a file's name with the point in time that was asked for, if any.

    >>> dated_name("ket-qua.xlsx", None, date(2024, 12, 15)), dated_name("ket-qua.csv", 50, None)
    ('ket-qua-den-2024-12-15.xlsx', 'ket-qua-ghi-den-su-kien-50.csv')
    """
    stem, _, suffix = name.rpartition(".")
    if valid_on:
        stem += f"-den-{valid_on}"
    if isinstance(as_of, datetime):
        as_of = as_of.astimezone(VIETNAM).date()
    if as_of is not None:
        stem += f"-ghi-den-su-kien-{as_of}" if isinstance(as_of, int) else f"-ghi-den-{as_of}"
    return f"{stem}.{suffix}"


def download(body: bytes, media_type: str, name: str, as_of: CutTold | None = None) -> Response:
    """Return a file for the browser to save. `name` is not escaped, so it must be plain.

    The position of `as_of`, the point in time shown, goes into the `Ledger-Position` header.
    """
    headers = {"Content-Disposition": f'attachment; filename="{name}"'}
    if as_of is not None:
        headers["Ledger-Position"] = str(as_of.position)
    return Response(body, headers=headers, media_type=media_type)

"""Files that a browser saves."""

from starlette.responses import Response

from ledger.questions.answer import CutTold


def download(body: bytes, media_type: str, name: str, as_of: CutTold | None = None) -> Response:
    """Return a file that the browser saves under a name of plain letters.

    `as_of`, the point in time that it shows, goes into the header that every answer has.
    """
    headers = {"Content-Disposition": f'attachment; filename="{name}"'}
    if as_of is not None:
        headers["Ledger-Position"] = str(as_of.position)
    return Response(body, headers=headers, media_type=media_type)

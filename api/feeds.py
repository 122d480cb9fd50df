"""Feeds for reporting systems: the read models row by row, as JSON, JSON Lines or CSV.

JSON comes in pages, and its body says where the next page begins. A file cannot say that, so it is
complete unless `limit` or `cursor` was given: nobody would notice that a spreadsheet lacks rows.
"""

from enum import StrEnum
from functools import partial
from typing import Annotated

from fastapi import APIRouter, Depends, Header, Query
from starlette.responses import Response, StreamingResponse

from api.asking import Asked, AsOf, link_next, marked, reader
from api.contract import NEXT, errors, headers
from api.problems import NotServed
from ledger.ledger import Ledger
from ledger.questions.feed_files import FeedFormat, kept_file, text_of
from ledger.questions.feeds import FEEDS, LIMIT, LIMIT_MAX, FeedPage, feed, whole_feed
from ledger.values import LAST_POSITION

router = APIRouter(prefix="/v1/feeds", tags=["feeds"], dependencies=[Depends(reader)])

JSON, LINES, CSV = "application/json", "application/jsonl", "text/csv"
OLDER_LINES = "application/x-ndjson"
"""The name of JSON Lines that many programs ask for; they are answered under it."""
FORMS = (JSON, LINES, CSV)
"""What a feed is written as; the first where any will do."""


class Format(StrEnum):
    """The format of a feed as given in its address, for browsers that set no Accept header."""

    JSON = "json"
    JSONL = "jsonl"
    CSV = "csv"


_FORMS_ASKED = {
    Format.JSON: FeedFormat(JSON),
    Format.JSONL: FeedFormat(LINES),
    Format.CSV: FeedFormat(CSV, for_people=True),
}

FeedName = StrEnum("FeedName", {name.upper(): name for name in FEEDS})  # type: ignore[misc]


@router.get(
    "/{feed}",
    operation_id="feed",
    summary="Các dòng đã thay đổi sau một vị trí",
    response_model=FeedPage,
    responses={
        200: {
            "headers": headers(Link=NEXT),
            "content": {
                LINES: {"schema": {"type": "string"}},
                CSV: {"schema": {"type": "string"}},
            },
        },
        **errors(403, 404, 406, 422),
    },
)
def rows(
    ledger: Asked,
    feed: FeedName,
    accept: Annotated[str, Header(include_in_schema=False)] = "*/*",
    format: Annotated[  # noqa: A002 — the name in the address
        Format | None,
        Query(
            description="Dạng dữ liệu, thay cho tiêu đề Accept. csv là để mở bằng bảng tính: ô nào "
            "có thể bị hiểu là công thức thì được thêm dấu nháy đơn ở đầu."
        ),
    ] = None,
    after: Annotated[int, Query(ge=0, le=LAST_POSITION, description="Sau vị trí này.")] = 0,
    limit: Annotated[
        int | None,
        Query(
            ge=1,
            le=LIMIT_MAX,
            description=f"Số dòng mỗi trang. Để trống: JSON có {LIMIT} dòng mỗi trang, CSV và "
            "JSON Lines có đủ mọi dòng.",
        ),
    ] = None,
    cursor: Annotated[
        str | None, Query(max_length=800, description="Do liên kết next cho.")
    ] = None,
    as_of: AsOf = None,
) -> Response:
    """Return the next rows in the order in which they last moved, and the cut answered for.

    A page that is the last for now has no next; later changes are asked for after its cut. What is
    gone comes with its key and nothing else. The pages of a cut that was asked for are all of it.
    """
    form = _FORMS_ASKED[format] if format else FeedFormat(chosen(accept))
    if form.media_type != JSON and limit is None and cursor is None:
        return _whole(ledger, feed.value, form, _media(form, accept), after=after, as_of=as_of)
    limit = limit or LIMIT
    page = page_of(ledger, feed.value, after=after, limit=limit, cursor=cursor, as_of=as_of)
    response = Response(_page_text(form, page), media_type=_media(form, accept))
    response.headers["Vary"] = "Accept"
    marked(response, page)
    if page.next is not None:
        asked: dict[str, object] = {} if as_of is None else {"as_of": page.as_of.position}
        asked |= {} if format is None else {"format": format.value}
        link_next(response, f"/v1/feeds/{feed.value}", cursor=page.next, limit=limit, **asked)
    return response


def _whole(
    ledger: Ledger, name: str, form: FeedFormat, media: str, *, after: int, as_of: AsOf
) -> Response:
    """Return a whole feed as a file.

    It is written to disk before the first byte leaves: a fault on the way is an error status and
    never half a file, the length is known, and a slow client holds no database connection.
    """
    with whole_feed(ledger, name, after=after, as_of=as_of) as whole:
        file = kept_file(text_of(form, whole.columns, whole.rows))
    suffix = Format.CSV if form.media_type == CSV else Format.JSONL
    return StreamingResponse(
        file.chunks(),
        media_type=media,
        headers={
            "Content-Length": str(file.length),
            "Content-Disposition": f'attachment; filename="{name}-{whole.at.position}.{suffix}"',
            "Ledger-Position": str(whole.at.position),
            "Vary": "Accept",
        },
    )


page_of = feed


def _media(form: FeedFormat, accept: str) -> str:
    """Return the media type of an answer, by the name under which it was asked for."""
    named = accept.lower()
    older = form.media_type == LINES and OLDER_LINES in named and LINES not in named
    return MEDIA[form.media_type].replace(LINES, OLDER_LINES) if older else MEDIA[form.media_type]


def chosen(accept: str) -> str:
    """Return the format that an Accept header prefers. NotServed: it accepts none of ours (406).

    >>> chosen("text/csv;q=0.9, application/*;q=0.5"), chosen("*/*")
    ('text/csv', 'application/json')
    """
    liked = [_liking(form, accept.strip() or "*/*") for form in FORMS]
    best = max(range(len(FORMS)), key=lambda n: (liked[n], -n))
    if liked[best] <= 0:
        raise NotServed(406, f"các dạng có được: {', '.join(FORMS)}")
    return FORMS[best]


def _liking(form: str, accept: str) -> float:
    """Return the weight of a format in a header, 0 to 1; the most specific range decides."""
    best = (-1, 0.0)
    for given in accept.split(","):
        kind, *parameters = (part.strip() for part in given.lower().split(";"))
        kind = LINES if kind == OLDER_LINES else kind
        ranges = ("*/*", form.partition("/")[0] + "/*", form)
        exactness = ranges.index(kind) if kind in ranges else -1
        if exactness > best[0]:
            best = (exactness, _quality(parameters))
    return best[1] if best[0] >= 0 else 0.0


def _quality(parameters: list[str]) -> float:
    for parameter in parameters:
        name, _, value = parameter.partition("=")
        if name.strip() == "q":
            try:
                return min(max(float(value), 0.0), 1.0)
            except ValueError:
                return 0.0
    return 1.0


def _page_text(form: FeedFormat, page: FeedPage) -> str:
    if form.media_type == JSON:
        return page.model_dump_json()
    return "".join(text_of(form, FEEDS[page.feed].columns, page.rows))


WRITERS = {media_type: partial(_page_text, FeedFormat(media_type)) for media_type in FORMS}
"""How a page is written in each form, for programs that import it."""
MEDIA = {JSON: JSON, LINES: f"{LINES}; charset=utf-8", CSV: f"{CSV}; charset=utf-8; header=present"}

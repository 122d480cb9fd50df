"""Feeds for reporting systems: the read models row by row, as JSON, JSON Lines or CSV.

JSON is paginated, and its body points to the next page. A CSV or JSON Lines body cannot do that,
and nobody would notice that a spreadsheet lacks rows. So those formats return the whole feed unless
`limit` or `cursor` is given.
"""

from enum import StrEnum
from typing import Annotated, Any, Literal

from fastapi import Depends, Header, Query
from starlette.datastructures import QueryParams
from starlette.requests import Request
from starlette.responses import Response, StreamingResponse

from api.contract import NEXT_PAGE_DESCRIPTION, errors, headers
from api.dependencies import AsOf, CurrentLedger, api_router, link_next, with_position_header
from api.downloads import dated_name
from api.parameters import parameters_refusal
from api.problems import NotServed, field_problem
from ledger.exports.reporting.feed_descriptions import (
    FeedList,
    data_package,
    feed_list,
    row_schema_name,
)
from ledger.exports.reporting.feed_requests import (
    PAGING_PARAMETERS,
    SERVED,
    FeedRequest,
    decimal_columns,
    read_page,
    read_whole,
    resume_after,
)
from ledger.kernel.refusals import Fault
from ledger.kernel.values import LAST_POSITION, Code
from ledger.ledger import Ledger
from ledger.questions.cuts import IsoDay
from ledger.questions.reporting.feed_files import FeedFormat, serialise_rows, spool_to_file
from ledger.questions.reporting.feeds import FEEDS_WITH_VALID_ON, LIMIT, LIMIT_MAX, FeedPage

router = api_router("/v1/feeds", "feeds")

JSON, LINES, CSV = "application/json", "application/jsonl", "text/csv"
OLDER_LINES = "application/x-ndjson"
"""An older media type for JSON Lines. Clients that ask for it get it as the content type."""
FORMS = (JSON, LINES, CSV)
"""The supported media types; the first is the default."""
RESUME = "Ledger-Resume"
_HEADERS = {
    "Link": NEXT_PAGE_DESCRIPTION,
    RESUME: "mã đọc tiếp, để gửi lại trong resume; không có khi hỏi với valid_on, và ở luồng "
    "findings, overrides, results, quotas",
}


class Format(StrEnum):
    """A feed format named in the URL, for browser users, who cannot set an Accept header."""

    JSON = "json"
    JSONL = "jsonl"
    CSV = "csv"


_FORMS_ASKED = {
    Format.JSON: FeedFormat(JSON),
    Format.JSONL: FeedFormat(LINES),
    Format.CSV: FeedFormat(CSV),
}

FeedName = StrEnum("FeedName", {name.upper(): name for name in SERVED})  # type: ignore[misc]


async def _query_params(request: Request) -> QueryParams:
    return request.query_params


@router.get("", operation_id="feeds", summary="Các luồng số liệu", responses=errors(403))
def feeds() -> FeedList:
    """List every feed with its URL; `/v1/feeds/datapackage.json` describes their columns."""
    return feed_list()


@router.get(
    "/datapackage.json",
    operation_id="feed_schemas",
    summary="Khóa và kiểu các cột của mọi luồng",
    responses=errors(403),
)
def schemas(_ledger: CurrentLedger) -> dict[str, Any]:
    """Return a Data Package with each feed's Table Schema; `incremental` feeds accept `resume`."""
    return data_package()


@router.get(
    "/{feed}",
    operation_id="feed",
    summary="Các dòng đã thay đổi sau một vị trí",
    response_model=FeedPage,
    responses={
        200: {
            "headers": headers(**_HEADERS),
            "content": {
                LINES: {"schema": {"type": "string"}},
                CSV: {"schema": {"type": "string"}},
            },
        },
        **errors(403, 404, 406, 409, 422),
    },
    openapi_extra={
        "x-rows": {n: {"$ref": f"#/components/schemas/{row_schema_name(n)}"} for n in SERVED}
    },
)
def rows(  # noqa: PLR0913 — each is a parameter of the address
    ledger: CurrentLedger,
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
    *,
    season: Annotated[Code | None, Query(description="Chỉ năm thi đua này.")] = None,
    cluster: Annotated[Code | None, Query(description="Chỉ cụm, khối này.")] = None,
    resume: Annotated[
        str | None,
        Query(max_length=1_000, description="Mã đọc tiếp của lần đọc trước, thay cho after."),
    ] = None,
    decimal: Annotated[
        Literal["point", "comma"] | None,
        Query(description="comma: CSV có dấu phẩy thập phân, các ô cách nhau bằng dấu chấm phẩy."),
    ] = None,
    valid_on: Annotated[
        IsoDay | None,
        Query(
            description="Toàn bộ các dòng như lúc hết ngày này, ở luồng findings, overrides, "
            f"results, {', '.join(sorted(FEEDS_WITH_VALID_ON))}. Không dùng cùng "
            f"{', '.join(PAGING_PARAMETERS)}."
        ),
    ] = None,
    live: Annotated[
        bool, Query(description="Không báo các dòng bị xóa trong lúc đang lật trang.")
    ] = False,
    unverified: Annotated[
        bool, Query(description="Vẫn lấy số liệu khi sổ không qua kiểm chứng.")
    ] = False,
    sent: Annotated[QueryParams | None, Depends(_query_params)] = None,
) -> Response:
    """Return a feed's next rows in order of last change, and the point in time they reflect.

    The last page has no `next`; send its `resume` token to get later changes. A row that was
    removed since the reader began is returned as its key and `deleted`. If a point in time was
    requested, every page reflects it. 409 means that the ledger no longer has the history that was
    read, or that an upgrade has changed the feed's definition: start again from the beginning.
    423 means that the ledger has failed an integrity check: keep the rows already read, and wait
    for the repair.

    `findings`, `overrides`, `results` and `quotas` are full snapshots, and so is any feed requested
    with `valid_on`.
    The rows of `scores` have the schema `ScoresFeedRow`, and so on; `x-rows` lists them.

    In `eligibility`, the `headline` ELIGIBLE means eligible for some award, perhaps one below
    `requested`. `requested_met` says whether the unit may get the requested award itself.
    """
    feed_request = FeedRequest(
        feed.value, season, cluster, as_of, valid_on, after or None, resume, cursor, limit, live,
        unverified,
    )  # fmt: skip
    _check_parameters(sent or QueryParams(), feed_request)
    form = _form(format, accept, comma=decimal == "comma")
    if form.media_type != JSON and limit is None and cursor is None:
        response = _whole_feed(ledger, feed_request, form, _media(form, accept))
    else:
        page = read_page(ledger, feed_request)
        text = _page_text(form, page)
        response = Response(text, media_type=_media(form, accept), headers=_resuming(page.resume))
        with_position_header(response, page)
        if page.next is not None:
            carried_params = {
                "cursor": page.next, "limit": limit or LIMIT,
                "as_of": None if as_of is None else page.as_of.position,
                "format": format, "decimal": decimal, "season": season, "cluster": cluster,
                "resume": page.resume, "live": "true" if live else None,
                "unverified": "true" if unverified else None,
            }  # fmt: skip
            query = {name: value for name, value in carried_params.items() if value is not None}
            link_next(response, f"/v1/feeds/{feed.value}", **query)
    response.headers["Vary"] = "Accept"
    return response


def _check_parameters(query: QueryParams, feed_request: FeedRequest) -> None:
    """Raise NotServed (422) for parameters of the route that this request has no use for."""
    accepted_names = (*feed_request.accepted_parameters, "format", "decimal")
    unused_names = [name for name in query if name not in accepted_names]
    # Generated clients send 0 to every feed.
    if feed_request.after is None and "after" in unused_names:
        unused_names.remove("after")
    if unused_names:
        raise parameters_refusal(f"luồng {feed_request.name}", unused_names, (), accepted_names)


def _form(named: Format | None, accept: str, *, comma: bool) -> FeedFormat:
    """Choose the output format from the `format` parameter, or else from the Accept header.

    Decimal commas imply CSV whatever the header says, because spreadsheets accept any media type.
    """
    if not comma:
        return _FORMS_ASKED[named] if named else FeedFormat(preferred_media_type(accept))
    expect_csv(named)
    return FeedFormat(CSV, has_decimal_comma=True)


def expect_csv(format_name: str | None) -> None:
    """Raise NotServed (422) if a request for decimal commas names a format other than CSV."""
    if format_name not in {None, Format.CSV}:
        says = "decimal=comma chỉ dùng với format=csv"
        raise NotServed(
            422, says, errors=[field_problem(Fault(says, code="invalid"), "/query/decimal")]
        )


def _whole_feed(
    ledger: Ledger, feed_request: FeedRequest, form: FeedFormat, media: str
) -> Response:
    """Return a whole feed as a file download.

    The file is written to disk before anything is sent. So a failure gives an error status instead
    of a truncated file, the length is known, and a slow client holds no database connection.
    """
    with read_whole(ledger, feed_request) as snapshot:
        file = spool_to_file(
            serialise_rows(
                form, snapshot.columns, snapshot.rows, decimal_columns(feed_request.name)
            )
        )
    position = snapshot.as_of.position
    try:
        token = resume_after(ledger, feed_request, position)
    except BaseException:
        file.file.close()
        raise
    suffix = Format.CSV if form.media_type == CSV else Format.JSONL
    name = dated_name(f"{feed_request.name}-{position}.{suffix}", None, feed_request.valid_on)
    return StreamingResponse(
        file.chunks(),
        media_type=media,
        headers={
            "Content-Length": str(file.length),
            "Content-Disposition": f'attachment; filename="{name}"',
            "Ledger-Position": str(position),
            **_resuming(token),
        },
    )


def _resuming(token: str | None) -> dict[str, str]:
    return {RESUME: token} if token else {}


def _media(form: FeedFormat, accept: str) -> str:
    """Return the response's content type, using the older JSON Lines name if the client did."""
    header = accept.lower()
    older = form.media_type == LINES and OLDER_LINES in header and LINES not in header
    return MEDIA[form.media_type].replace(LINES, OLDER_LINES) if older else MEDIA[form.media_type]


def preferred_media_type(accept: str) -> str:
    """Return the supported media type that an Accept header prefers.

    Raises NotServed (406) if the header accepts none of them.

    >>> preferred_media_type("text/csv;q=0.9, application/*;q=0.5"), preferred_media_type("*/*")
    ('text/csv', 'application/json')
    """
    qualities = {form: _quality_of(form, accept.strip() or "*/*") for form in FORMS}
    best = max(FORMS, key=lambda form: qualities[form])  # the first of equals
    if qualities[best] <= 0:
        raise NotServed(406, f"các dạng có được: {', '.join(FORMS)}")
    return best


def _quality_of(form: str, accept: str) -> float:
    """Return a media type's q-value (0 to 1) in an Accept header; the most specific range wins."""
    best_exactness, quality = -1, 0.0
    for media_range in accept.split(","):
        kind, *parameters = (part.strip() for part in media_range.lower().split(";"))
        kind = LINES if kind == OLDER_LINES else kind
        ranges = ("*/*", form.partition("/")[0] + "/*", form)
        exactness = ranges.index(kind) if kind in ranges else -1
        if exactness > best_exactness:
            best_exactness, quality = exactness, _quality(parameters)
    return quality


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
    return "".join(
        serialise_rows(form, SERVED[page.feed].columns, page.rows, decimal_columns(page.feed))
    )


MEDIA = {JSON: JSON, LINES: f"{LINES}; charset=utf-8", CSV: f"{CSV}; charset=utf-8; header=present"}

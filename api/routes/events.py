"""Routes for recorded events, and for what would follow from other decisions."""

from functools import partial
from time import monotonic
from typing import Annotated, Any

from anyio import move_on_after
from fastapi import APIRouter, Depends, Path, Query
from pydantic import Field
from starlette.concurrency import run_in_threadpool
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.contract import NEXT_PAGE_DESCRIPTION, QUERY_ERRORS, errors, headers
from api.dependencies import (
    CurrentLedger,
    CurrentSeer,
    QueryCut,
    RequestedCut,
    link_next,
    require_reader,
    with_position_header,
)
from api.heavy_work import FOLLOWING, STOPPING, long_poll_slot
from api.routes.acts import WAIT_SECONDS
from ledger.aggregates.scorecard import Scorecard
from ledger.journal.notifications import POLL_SECONDS
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger
from ledger.questions.inspecting import history as histories
from ledger.questions.inspecting.event_filter import EVERY_EVENT, EventFilter
from ledger.questions.inspecting.history import PAGE_MAX, EventPage, EventWhole
from ledger.questions.inspecting.topic_schemas import TopicList, topic_list, topic_schema
from ledger.questions.organising.persons import NOBODY, NameAccess
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import Supposition, what_if

router = APIRouter(
    prefix="/v1", dependencies=[Depends(require_reader)], route_class=StrictBodyRoute
)

_Names = list[Annotated[str, Field(pattern=r"^[A-Za-z0-9._/+-]{1,300}$")]] | None
_CARD = Scorecard.stream_id("2024", "PA")
_CARDS = Scorecard.stream_prefix("2024")
_FILTERS_MOST = 100
_RETRY_SECONDS = 5
_HEADERS = {
    "Link": NEXT_PAGE_DESCRIPTION,
    "Ledger-Resume": "mã đọc tiếp, để gửi lại trong resume",
    "Retry-After": "có khi đã quá nhiều người đang chờ; hỏi lại sau chừng ấy giây",
}


def _repeatable(says: str, example: str) -> Any:  # noqa: ANN401 — as FastAPI's `Query`
    return Query(max_length=_FILTERS_MOST, description=says, examples=[[example]])


async def _filter(
    stream: Annotated[
        _Names, _repeatable("Chỉ chuỗi sự kiện này; ghi được nhiều lần.", _CARD)
    ] = None,
    stream_prefix: Annotated[
        _Names,
        _repeatable("Chỉ các chuỗi có mã bắt đầu như vậy; ghi được nhiều lần.", _CARDS),
    ] = None,
    topic: Annotated[
        _Names,
        _repeatable(
            "Chỉ loại sự kiện này, trong /v1/topics; ghi được nhiều lần.",
            "scorecard.criterion-adjusted.v1",
        ),
    ] = None,
) -> EventFilter:
    return EventFilter(stream or (), stream_prefix or (), topic or ())


@router.get(
    "/events",
    operation_id="events",
    summary="Các sự kiện theo thứ tự ghi",
    tags=["questions"],
    responses={200: {"headers": headers(**_HEADERS)}, **QUERY_ERRORS, **errors(409)},
)
async def awaited_events(  # noqa: PLR0913 — each is a parameter of the address
    request: Request,
    ledger: CurrentLedger,
    response: Response,
    cut: RequestedCut,
    to: CurrentSeer,
    only: Annotated[EventFilter, Depends(_filter)],
    *,
    after: Annotated[int, Query(ge=0, le=LAST_POSITION, description="Sau vị trí này.")] = 0,
    limit: Annotated[int, Query(ge=1, le=PAGE_MAX)] = 100,
    facts: Annotated[bool, Query(description="Kèm các dữ kiện của từng sự kiện.")] = False,
    resume: Annotated[
        str | None,
        Query(max_length=1_000, description="Mã đọc tiếp của lần đọc trước, thay cho after."),
    ] = None,
    wait: Annotated[
        int,
        Query(
            ge=0, le=WAIT_SECONDS, description="Chưa có sự kiện mới thì chờ tối đa bấy nhiêu giây."
        ),
    ] = 0,
) -> EventPage:
    """Return the next events after a position or a resume token, or wait for them.

    To follow the journal, send each answer's `resume` with the same filters. 409 means that the
    ledger no longer has what was read: read again from the beginning.

    An `after` beyond the journal's end is refused (422).

    A filter also lets through what voids, restores, respells or erases one of its events.
    Each event's `effect` says which version of a fact begins or ends to count.
    """
    ask = partial(events, ledger, response, cut, limit=limit, only=only, facts=facts, to=to)
    if not wait or cut.as_of is not None:  # nothing is added to the past
        return await run_in_threadpool(ask, after=after, resume=resume)
    until = monotonic() + wait
    with long_poll_slot() as may_wait:
        while True:
            async with FOLLOWING.turn():
                page = await run_in_threadpool(ask, after=after, resume=resume)
            if page.events or page.next:
                return page
            if not may_wait:
                response.headers["Retry-After"] = str(_RETRY_SECONDS)
                return page
            if not await _wait_for_new_head(request, ledger, page.as_of.position, until):
                return page
            after, resume = 0, page.resume


async def _wait_for_new_head(request: Request, ledger: Ledger, head: int, until: float) -> bool:
    """Wait until the journal has another head; False if the time is up, or the process stops.

    Raises ClientDisconnect as soon as the reader hangs up, which frees its slot.
    """
    while (now := monotonic()) < until and not STOPPING.is_set():
        # All readers wake at the same tick, so they share a statement.
        tick = now - now % POLL_SECONDS + POLL_SECONDS
        with move_on_after(tick - now):
            while (await request.receive())["type"] != "http.disconnect":
                pass
            raise ClientDisconnect
        async with FOLLOWING.turn():
            if await run_in_threadpool(ledger.cache.head_since, tick) != head:
                return True
    return False


def events(  # noqa: PLR0913 — as the route
    ledger: Ledger,
    response: Response,
    cut: QueryCut,
    after: int = 0,
    limit: int = 100,
    *,
    only: EventFilter = EVERY_EVENT,
    resume: str | None = None,
    facts: bool = False,
    to: NameAccess = NOBODY,
) -> EventPage:
    """Return a page of events without waiting for new ones, and set the response's headers."""
    answer = histories.events(
        ledger, after=after, limit=limit, resume=resume, facts=facts, to=to,
        **only._asdict(), **cut._asdict(),
    )  # fmt: skip
    if answer.resume:
        response.headers["Ledger-Resume"] = answer.resume
    if answer.next is not None:
        carried_params = {
            "as_of": None if cut.as_of is None else answer.as_of.position, "valid_on": cut.valid_on,
            **only._asdict(), "facts": facts and "true", "resume": answer.resume,
        }  # fmt: skip
        params = {name: value for name, value in carried_params.items() if value}
        link_next(response, "/v1/events", after=answer.next, limit=limit, **params)
    return with_position_header(response, answer)


@router.get(
    "/topics", operation_id="topics", summary="Các loại sự kiện", tags=["questions"],
    responses=errors(403),
)  # fmt: skip
def topics() -> TopicList:
    """Return the topic of every kind of event, with the address of its JSON Schema."""
    return topic_list()


@router.get(
    "/topics/{topic}",
    operation_id="topic_schema",
    summary="Lược đồ JSON của các dữ kiện của một loại sự kiện",
    tags=["questions"],
    responses=QUERY_ERRORS,
)
def schema_of_topic(
    topic: Annotated[
        str, Path(max_length=100, description="Loại sự kiện.", examples=["unit.registered.v1"])
    ],
) -> dict[str, Any]:
    """Return the JSON Schema (2020-12) of the `facts` of a topic's events."""
    return topic_schema(topic)


@router.get(
    "/events/{position}",
    operation_id="event",
    summary="Một sự kiện với mọi dữ kiện",
    tags=["questions"],
    responses=QUERY_ERRORS,
)
def event(
    ledger: CurrentLedger,
    response: Response,
    position: Annotated[int, Path(ge=1, le=LAST_POSITION)],
    cut: RequestedCut,
    to: CurrentSeer,
) -> EventWhole:
    """Return one event whole, with a person's name for those who may see it."""
    answer = histories.event(ledger, position, **cut._asdict(), to=to)
    return with_position_header(response, answer)


@router.post(
    "/what-if",
    operation_id="what-if",
    summary="Nếu quyết định khác đi thì sao; không ghi gì",
    tags=["questions"],
    responses=errors(403, 404, 413, 415, 422),
)
def supposed(ledger: CurrentLedger, response: Response, body: Scenario) -> Supposition:
    """Return score, eligibility and standings before and after. Nothing is recorded."""
    answer = what_if(ledger, body)
    return with_position_header(response, answer)

"""Routes for a season's calendar of duties and for its audit lists, and the iCalendar feed.

A finding is something not done as the rules require. A signal is a pattern that an inspector
should look at, but that proves nothing. An override is an entry that overrules another party's.
The feed needs no sign-in: its URL contains a secret.
"""

from email.utils import format_datetime
from hashlib import sha256
from typing import Annotated

from fastapi import APIRouter, Depends, Path, Query
from starlette.responses import Response

from api.contract import QUERY_ERRORS, errors, headers
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.routes.units import Cluster, Season, Unit
from ledger.acts.policy import may_read
from ledger.aggregates.calendar_feed import SECRET_LENGTH
from ledger.inspection.signals.override_list import OverrideFilter, OverridesView, overrides
from ledger.inspection.signals.query import SignalsView, signals
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code
from ledger.questions.awarding.outcome_changes import OutcomeChanges, outcome_changes
from ledger.questions.working_year import calendar as calendars
from ledger.questions.working_year.calendar import Calendar, Findings
from ledger.questions.working_year.ics_feed import (
    MEDIA_TYPE,
    ics,
    last_modified,
    ledger_fingerprint,
    subscriber,
)

router = api_router("/v1/seasons/{season}", "questions")
overrides_router = api_router("/v1", "questions")
feed_router = APIRouter(tags=["feeds"])


async def _override_filter(
    cluster: Annotated[Code | None, Query(description="Chỉ của cụm, khối này.")] = None,
    person: Annotated[Code | None, Query(description="Chỉ do người này ghi.")] = None,
    body: Annotated[Code | None, Query(description="Chỉ liên quan đến nơi này.")] = None,
    *,
    corrections: Annotated[
        bool, Query(description="Những lần tự sửa sai vô hại, thay cho các lần ghi đè.")
    ] = False,
) -> OverrideFilter:
    return OverrideFilter(None, cluster, person, body, corrections)


_Overriding = Annotated[OverrideFilter, Depends(_override_filter)]


@router.get(
    "/clusters/{cluster}/calendar",
    operation_id="calendar",
    summary="Lịch nghĩa vụ của cụm, khối trong năm",
    responses=QUERY_ERRORS,
)
def calendar(
    ledger: CurrentLedger, response: Response, season: Season, cluster: Cluster, cut: RequestedCut
) -> Calendar:
    """Return every duty of the year: its due date and state, who has it, and how it was met."""
    answer = calendars.calendar(ledger, season, cluster, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/clusters/{cluster}/findings",
    operation_id="findings_of_cluster",
    summary="Những việc chưa đúng quy định của cụm, khối",
    responses=QUERY_ERRORS,
)
def of_cluster(
    ledger: CurrentLedger, response: Response, season: Season, cluster: Cluster, cut: RequestedCut
) -> Findings:
    """Return what was not done as the guidance asks, since when, and whether it is mended."""
    answer = calendars.findings_of_cluster(ledger, season, cluster, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/units/{unit}/findings",
    operation_id="findings_of_unit",
    summary="Những việc chưa đúng quy định về một đơn vị",
    responses=QUERY_ERRORS,
)
def of_unit(
    ledger: CurrentLedger, response: Response, season: Season, unit: Unit, cut: RequestedCut
) -> Findings:
    """Return the findings that concern a unit."""
    answer = calendars.findings_of_unit(ledger, season, unit, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/findings",
    operation_id="findings_of_season",
    summary="Những việc chưa đúng quy định trong cả năm thi đua",
    responses=QUERY_ERRORS,
)
def of_season(
    ledger: CurrentLedger, response: Response, season: Season, cut: RequestedCut
) -> Findings:
    """Return the findings of every cluster of a season."""
    answer = calendars.findings_of_season(ledger, season, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/signals",
    operation_id="signals",
    summary="Những dấu hiệu nên kiểm tra trong năm thi đua, quan trọng nhất xếp trước",
    responses=QUERY_ERRORS,
)
def signals_of_season(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    cluster: Annotated[Code | None, Query(description="Chỉ của cụm, khối này.")] = None,
) -> SignalsView:
    """Return where an inspector should look. A signal is an observation, and proves nothing."""
    return with_position_header(response, signals(ledger, season, cluster=cluster, **cut._asdict()))


@router.get(
    "/outcomes",
    operation_id="outcome_changes",
    summary="Ai được, ai mất khen thưởng, xếp loại trong năm thi đua, do việc nào",
    responses=QUERY_ERRORS,
)
def outcomes_of_season(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    cluster: Annotated[Code | None, Query(description="Chỉ của cụm, khối này.")] = None,
) -> OutcomeChanges:
    """Return the units whose outcome differs from an earlier one, and the acts that did it."""
    return with_position_header(
        response, outcome_changes(ledger, season, cluster=cluster, **cut._asdict())
    )


@router.get(
    "/overrides",
    operation_id="overrides",
    summary="Những lần ghi đè trong năm",
    responses=QUERY_ERRORS,
)
def overrides_of_season(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    wanted: _Overriding,
) -> OverridesView:
    """Return who went over whose act, from what to what, and what that changed."""
    return with_position_header(
        response, overrides(ledger, wanted._replace(season=season), **cut._asdict())
    )


@overrides_router.get(
    "/overrides",
    operation_id="all_overrides",
    summary="Những lần ghi đè mọi năm",
    responses=QUERY_ERRORS,
)
def all_overrides(
    ledger: CurrentLedger, response: Response, cut: RequestedCut, wanted: _Overriding
) -> OverridesView:
    """Return the overrides of all seasons."""
    return with_position_header(response, overrides(ledger, wanted, **cut._asdict()))


@feed_router.head("/calendars/{season}/{cluster}/{secret}.ics", include_in_schema=False)
@feed_router.get(
    "/calendars/{season}/{cluster}/{secret}.ics",
    operation_id="calendar_feed",
    summary="Lịch nghĩa vụ tại địa chỉ bí mật, cho chương trình lịch",
    response_class=Response,
    responses={
        200: {
            "headers": headers(ETag="dấu của nội dung, dùng cho If-None-Match"),
            "content": {"text/calendar": {"schema": {"type": "string"}}},
        },
        304: {"description": "Lịch chưa thay đổi so với bản đã tải"},
        **errors(404, 422),
    },
)
def feed(
    ledger: CurrentLedger,
    season: Season,
    cluster: Cluster,
    secret: Annotated[
        str,
        Path(
            min_length=SECRET_LENGTH,
            max_length=128,
            pattern="^[A-Za-z0-9_-]+$",
            description="Mã bí mật mà người được cấp địa chỉ tự tạo.",
        ),
    ],
) -> Response:
    """Return the calendar to anyone who knows its address; a wrong address gets status 404.

    So does the address of a person who holds no role any more.
    """
    person = subscriber(ledger, season, cluster, secret)
    if person is None or not may_read(ledger, person, ledger.today()):
        raise Unknown("không có lịch nào ở địa chỉ này")
    answer = calendars.subscription_calendar(ledger, season, cluster)
    body = ics(answer, ledger_fingerprint(ledger), ledger.regulations.by_id(answer.regulation))
    return Response(
        body,
        headers={
            "Content-Type": MEDIA_TYPE,
            "ETag": f'"{sha256(body).hexdigest()}"',
            "Last-Modified": format_datetime(last_modified(answer), usegmt=True),
        },
    )

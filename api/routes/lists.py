"""The inspector's lists over a whole season: events, late duties, changed awards, questions.

A season is one year of the competition, a "card" a unit's scorecard, and an "act" a command.
`cut` is the point in time at which the request asks to read the ledger.
"""

from datetime import date
from typing import Annotated, NamedTuple

from fastapi import Depends, Query
from starlette.responses import Response

from api.contract import QUERY_ERRORS
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.routes.units import Season, Unit
from ledger.kernel.actors import Role
from ledger.kernel.values import Code, Text
from ledger.questions.awarding import changed_awards as awards
from ledger.questions.awarding.changed_awards import ChangedAwards
from ledger.questions.cuts import IsoDay
from ledger.questions.inspecting import event_list as lists
from ledger.questions.inspecting.event_list import (
    Change,
    EventList,
    EventListFilter,
    Kind,
    Order,
    Sorting,
)
from ledger.questions.inspecting.inquiries import InquiryList, inquiries
from ledger.questions.scoring import side_by_side as cards
from ledger.questions.scoring.side_by_side import SideBySide
from ledger.questions.working_year import season_duties as duties
from ledger.questions.working_year.season_duties import SeasonDuties

router = api_router("/v1/seasons/{season}", "questions")
_LAST_PAGE = 1_000_000


class PageAsked(NamedTuple):
    """In which order the events are asked for, and which page of them."""

    sorting: Sorting
    page: int


async def _subject_filters(  # noqa: PLR0913 — each is a filter
    cluster: Annotated[Code | None, Query(description="Chỉ của cụm, khối này.")] = None,
    unit: Annotated[Code | None, Query(description="Chỉ về đơn vị này.")] = None,
    person: Annotated[Code | None, Query(description="Chỉ do người mang mã này ghi.")] = None,
    role: Annotated[Role | None, Query(description="Chỉ ghi với vai trò này.")] = None,
    kind: Annotated[Kind | None, Query(description="Loại việc.")] = None,
    paper: Annotated[Text | None, Query(description="Một phần số, ký hiệu văn bản.")] = None,
    criterion: Annotated[Code | None, Query(description="Chỉ về tiêu chí này.")] = None,
    *,
    entered: Annotated[bool, Query(description="Chỉ việc Thường trực ghi thay.")] = False,
    entered_for: Annotated[Code | None, Query(description="Chỉ việc ghi thay nơi này.")] = None,
) -> EventListFilter:
    return EventListFilter(
        cluster=cluster, unit=unit, person=person, role=role, kind=kind, paper=paper,
        criterion=criterion, entered=entered, entered_for=entered_for,
    )  # fmt: skip


async def _all_filters(  # noqa: PLR0913 — each is a filter
    about: Annotated[EventListFilter, Depends(_subject_filters)],
    since: Annotated[IsoDay | None, Query(description="Ngày của việc, từ ngày này.")] = None,
    until: Annotated[IsoDay | None, Query(description="Ngày của việc, đến hết ngày này.")] = None,
    change: Annotated[Change | None, Query(description="Chỉ việc làm đổi điểm.")] = None,
    *,
    late: Annotated[bool, Query(description="Chỉ việc ghi sau ngày của việc.")] = False,
    without_setup: Annotated[bool, Query(description="Bỏ các việc lập sổ ban đầu.")] = False,
    after_notice: Annotated[
        bool, Query(description="Chỉ việc làm đổi điểm sau khi đã thông báo kết quả cho đơn vị.")
    ] = False,
    own_unit: Annotated[
        bool, Query(description="Chỉ việc làm cho chính đơn vị của người ghi.")
    ] = False,
    unexplained: Annotated[
        bool, Query(description="Chỉ việc làm đổi điểm mà không ghi lý do hay văn bản.")
    ] = False,
) -> EventListFilter:
    more_filters = {
        "since": since, "until": until, "change": change, "late": late,
        "without_setup": without_setup,
        "after_notice": after_notice, "own_unit": own_unit, "unexplained": unexplained,
    }  # fmt: skip
    return about.model_copy(update=more_filters)


async def _page(
    sort: Annotated[Order, Query(description="Xếp theo.")] = "RECORDED",
    order: Annotated[str, Query(pattern="^(asc|desc)$", description="Tăng hay giảm.")] = "desc",
    page: Annotated[int, Query(ge=1, le=_LAST_PAGE, description="Trang thứ mấy.")] = 1,
) -> PageAsked:
    return PageAsked(Sorting(sort, order == "desc"), page)


@router.get(
    "/events",
    operation_id="events_of_season",
    summary="Các việc đã ghi của năm thi đua, lọc và sắp xếp được",
    responses=QUERY_ERRORS,
)
def events(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    wanted: Annotated[EventListFilter, Depends(_all_filters)],
    asked: Annotated[PageAsked, Depends(_page)],
) -> EventList:
    """Return a page of the events that were asked for, with the figures that each changed."""
    sorting, page = asked
    answer = lists.event_list(ledger, season, wanted, sorting, page=page, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/duties",
    operation_id="duties_of_season",
    summary="Việc quá hạn của mọi cụm, khối",
    responses=QUERY_ERRORS,
)
def late(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    before: Annotated[
        IsoDay | None, Query(description="Chỉ việc chưa làm có hạn đến hết ngày này.")
    ] = None,
) -> SeasonDuties:
    """Return who was late and by how much, or what is missing before a day."""
    day: date | None = before
    return with_position_header(
        response, duties.season_duties(ledger, season, day, **cut._asdict())
    )


@router.get(
    "/awards/changed",
    operation_id="changed_awards",
    summary="Khen thưởng dựa trên số điểm đã thay đổi",
    responses=QUERY_ERRORS,
)
def changed(
    ledger: CurrentLedger, response: Response, season: Season, cut: RequestedCut
) -> ChangedAwards:
    """Return the awards whose points are not those that the last act on them went by."""
    return with_position_header(response, awards.changed_awards(ledger, season, **cut._asdict()))


@router.get(
    "/inquiries",
    operation_id="inquiries",
    summary="Các yêu cầu giải trình của thanh tra, kèm câu trả lời nếu đã có",
    responses=QUERY_ERRORS,
)
def asked_to_explain(
    ledger: CurrentLedger, response: Response, season: Season, cut: RequestedCut
) -> InquiryList:
    """Return what inspectors asked, and the reasons given unasked. An open one has no `answers`."""
    return with_position_header(response, inquiries(ledger, season, **cut._asdict()))


@router.get(
    "/units/{unit}/compare",
    operation_id="side_by_side",
    summary="Hai phiếu chấm điểm cạnh nhau, theo từng tiêu chí",
    responses=QUERY_ERRORS,
)
def compared(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    unit: Unit,
    cut: RequestedCut,
    other_unit: Annotated[Code | None, Query(alias="with", description="Đơn vị kia.")] = None,
    other_season: Annotated[
        Code | None, Query(alias="in", description="Năm của phiếu kia, nếu là năm khác.")
    ] = None,
) -> SideBySide:
    """Return a unit's card beside that of another unit, or of another season."""
    second = (other_season or season, other_unit or unit)
    answer = cards.side_by_side(ledger, (season, unit), second, **cut._asdict())
    return with_position_header(response, answer)

"""The HTTP read API for a season's results: scores, eligibility, awards, rankings and history.

A unit is an organisation that is scored each season, and a cluster is a group of units that are
ranked together. Each query can also be run as of an earlier point in time, for example:

    GET /v1/seasons/2024/units/PA/scorecard?valid_on=2024-12-05
"""

from typing import Annotated, NamedTuple

from fastapi import Depends, Header, Path, Query
from starlette.requests import Request
from starlette.responses import Response

from api.contract import QUERY_ERRORS, Responses, headers
from api.dependencies import (
    AsOf,
    CurrentLedger,
    CurrentSeer,
    RequestedCut,
    ValidOn,
    api_router,
    etag,
    ledger_of,
    with_position_header,
)
from ledger.kernel.values import Code
from ledger.questions.awarding import award_register as registers
from ledger.questions.awarding import eligibility as eligibilities
from ledger.questions.awarding.award_views import AwardRegister
from ledger.questions.awarding.eligibility import Eligibility
from ledger.questions.awarding.unit_result import UnitResult, unit_result
from ledger.questions.inspecting import history as histories
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.inspecting.history import History
from ledger.questions.scoring import comparison as comparisons
from ledger.questions.scoring import explanation as explanations
from ledger.questions.scoring import scorecard as scorecards
from ledger.questions.scoring import standings as places
from ledger.questions.scoring.comparison import LAST_VERSION, Comparison
from ledger.questions.scoring.explanation import Explanation
from ledger.questions.scoring.scorecard import ScorecardTold
from ledger.questions.scoring.standings import Standings

router = api_router("/v1/seasons/{season}", "questions")

Season = Annotated[Code, Path(description="Mã năm thi đua.", examples=["2024"])]
Unit = Annotated[Code, Path(description="Mã đơn vị.", examples=["PA"])]
Cluster = Annotated[Code, Path(description="Mã cụm, khối.", examples=["C01"])]


class Versions(NamedTuple):
    """The two versions of a criteria set to compare.

    `of_season` is the season of the earlier version, or None if both are in the same season.
    """

    earlier: int
    later: int
    of_season: str | None


async def _versions(
    from_: Annotated[int, Query(alias="from", ge=1, le=LAST_VERSION, description="Lần trước.")],
    to: Annotated[int, Query(ge=1, le=LAST_VERSION, description="Lần sau.")],
    from_season: Annotated[
        Code | None, Query(description="Năm của lần trước, nếu là năm khác.")
    ] = None,
) -> Versions:
    return Versions(from_, to, from_season)


NOT_CHANGED: Responses = {304: {"description": "Phiếu chưa thay đổi so với phiên bản đã xem"}}


@router.get(
    "/units/{unit}/scorecard",
    operation_id="scorecard",
    summary="Phiếu chấm điểm của một đơn vị",
    response_model=ScorecardTold,
    responses={
        200: {"headers": headers(ETag="phiên bản của phiếu, dùng cho If-None-Match và If-Match")},
        **QUERY_ERRORS,
        **NOT_CHANGED,
    },
)
def scorecard(
    request: Request,
    season: Season,
    unit: Unit,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    if_none_match: Annotated[str | None, Header()] = None,  # noqa: ARG001 — for the OpenAPI schema
) -> Response:
    """Return a unit's scorecard: its self-scored, reviewed, agreed and council points."""
    # This busiest route avoids the slow dependencies `CurrentLedger` and `RequestedCut`.
    answer = scorecards.scorecard(ledger_of(request), season, unit, as_of=as_of, valid_on=valid_on)
    answer = with_objections(ledger_of(request), answer)
    content = answer.model_dump_json(by_alias=True)  # serialise once, for the ETag and the body
    response = Response(content, media_type="application/json")
    response.headers["ETag"] = etag(answer.version, content)
    response.headers["Ledger-Position"] = str(answer.as_of.position)
    return response


@router.get(
    "/units/{unit}/scorecard/explanation",
    operation_id="explanation",
    summary="Vì sao có những điểm này",
    responses=QUERY_ERRORS,
)
def explanation(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    unit: Unit,
    cut: RequestedCut,
    criterion: Annotated[Code | None, Query(description="Chỉ một tiêu chí.")] = None,
) -> Explanation:
    """Explain a unit's score: return the points of each criterion and the events behind them."""
    answer = explanations.explanation(ledger, season, unit, criterion, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/units/{unit}/eligibility",
    operation_id="eligibility",
    summary="Đơn vị được xét danh hiệu nào, vì sao",
    responses=QUERY_ERRORS,
)
def eligibility(
    ledger: CurrentLedger, response: Response, season: Season, unit: Unit, cut: RequestedCut
) -> Eligibility:
    """Return whether a unit is eligible for each award, with the reasons, clauses and events."""
    answer = eligibilities.eligibility(ledger, season, unit, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/units/{unit}/result",
    operation_id="unit_result",
    summary="Đơn vị được gì, vì sao không được mức cao hơn",
    responses=QUERY_ERRORS,
)
def result(
    ledger: CurrentLedger, response: Response, season: Season, unit: Unit, cut: RequestedCut
) -> UnitResult:
    """Return a unit's award outcome, and every reason why it misses the next higher award.

    This includes which units received the limited award slots instead.
    """
    return with_position_header(response, unit_result(ledger, season, unit, **cut._asdict()))


@router.get(
    "/units/{unit}/history",
    operation_id="history",
    summary="Mọi việc đã ghi về một đơn vị",
    responses=QUERY_ERRORS,
)
def history(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    unit: Unit,
    cut: RequestedCut,
    to: CurrentSeer,
) -> History:
    """Return every event about a unit in a season; only authorised readers see people's names."""
    answer = histories.history(ledger, season, unit, **cut._asdict(), to=to)
    return with_position_header(response, answer)


@router.get(
    "/awards",
    operation_id="awards",
    summary="Sổ khen thưởng: số lượng, từng đề nghị, điều trái quy định",
    responses=QUERY_ERRORS,
)
def awards(
    ledger: CurrentLedger, response: Response, season: Season, cut: RequestedCut
) -> AwardRegister:
    """Return the season's award quotas, and each award with its history and rule violations."""
    answer = registers.award_register(ledger, season, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/clusters/{cluster}/standings",
    operation_id="standings",
    summary="Bảng xếp hạng của cụm, khối",
    responses=QUERY_ERRORS,
)
def standings(
    ledger: CurrentLedger, response: Response, season: Season, cluster: Cluster, cut: RequestedCut
) -> Standings:
    """Return the units of a cluster, ranked by their points."""
    answer = places.standings(ledger, season, cluster, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/clusters/{cluster}/criteria/{group}/comparison",
    operation_id="criteria_comparison",
    summary="So sánh hai lần ban hành của một bộ tiêu chí",
    responses=QUERY_ERRORS,
)
def comparison(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cluster: Cluster,
    group: Annotated[Code, Path(description="Mã nhóm tiêu chí.", examples=["CHUNG"])],
    cut: RequestedCut,
    versions: Annotated[Versions, Depends(_versions)],
) -> Comparison:
    """Return the differences between two versions of a criteria set."""
    answer = comparisons.comparison(
        ledger,
        (season, cluster, group),
        versions.earlier,
        versions.later,
        from_season=versions.of_season,
        **cut._asdict(),
    )
    return with_position_header(response, answer)

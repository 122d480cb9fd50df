"""Read-only routes for a season's reprimands (official criticisms that cost a unit points).

Reprimands are forwarded in batches, such as a month's, so a season, a `batch` and a `document` code
identify one. `batch_season` is needed only if the batch belongs to another season.

The council may also find a `shortcoming` on the basis of the same document, which can lower the
unit's award. The second route simulates this "double effect" before the council decides.

`cut` is the query's point in time: `as_of` limits when events were recorded, and `valid_on` when
they took effect. The Vietnamese texts are the OpenAPI descriptions.
"""

from typing import Annotated

from fastapi import Query
from starlette.responses import Response

from api.contract import QUERY_ERRORS
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.routes.units import Season, Unit
from ledger.kernel.values import Code
from ledger.questions.scoring import double_effect as double_effect_query
from ledger.questions.scoring import reprimands as reprimands_query
from ledger.questions.scoring.double_effect import DoubleEffect, Shortcoming
from ledger.questions.scoring.reprimands import Reprimands

router = api_router("/v1/seasons/{season}", "questions")


@router.get(
    "/reprimands",
    operation_id="reprimands",
    summary="Văn bản phê bình, nhắc nhở: đã áp dụng chưa, ai phải xử lý",
    responses=QUERY_ERRORS,
)
def reprimands(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    cluster: Annotated[Code | None, Query(description="Chỉ một cụm, khối.")] = None,
    unit: Annotated[Code | None, Query(description="Chỉ một đơn vị.")] = None,
) -> Reprimands:
    """Return the state of each document for each unit that it names, and who has to act."""
    answer = reprimands_query.reprimands(
        ledger, season, cluster=cluster, unit=unit, as_of=cut.as_of, valid_on=cut.valid_on
    )
    return with_position_header(response, answer)


@router.get(
    "/units/{unit}/double-effect",
    operation_id="double-effect",
    summary="Một văn bản vừa trừ điểm vừa hạ mức khen thưởng thì sao; không ghi gì",
    responses=QUERY_ERRORS,
)
def double_effect(  # noqa: PLR0913, PLR0917 — each is a parameter of the address
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    unit: Unit,
    cut: RequestedCut,
    batch: Annotated[Code, Query(description="Đợt chuyển văn bản.", examples=["2024-11"])],
    document: Annotated[Code, Query(description="Mã văn bản trong đợt.", examples=["VB1"])],
    batch_season: Annotated[Code | None, Query(description="Năm thi đua của đợt.")] = None,
    shortcoming: Annotated[Shortcoming, Query(description="Loại kết luận.")] = "LIMITATION",
) -> DoubleEffect:
    """Return what a finding based on a document would add to the points it has already cost."""
    answer = double_effect_query.double_effect(
        ledger,
        season,
        unit,
        batch,
        document,
        batch_season=batch_season,
        shortcoming=shortcoming,
        as_of=cut.as_of,
        valid_on=cut.valid_on,
    )
    return with_position_header(response, answer)

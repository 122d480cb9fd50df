"""Routes for a season's reprimands: the state of each, and its double effect on a unit."""

from typing import Annotated

from fastapi import Query
from starlette.responses import Response

from api.asking import Asked, AskedFor, api_router, with_position_header
from api.contract import READ
from api.routes.units import Season, Unit
from ledger.kernel.values import Code
from ledger.questions.scoring import double_effect as double_effects
from ledger.questions.scoring import reprimands as papers
from ledger.questions.scoring.double_effect import DoubleEffect, Shortcoming
from ledger.questions.scoring.reprimands import Reprimands

router = api_router("/v1/seasons/{season}", "questions")


@router.get(
    "/reprimands",
    operation_id="reprimands",
    summary="Văn bản phê bình, nhắc nhở: đã áp dụng chưa, ai phải xử lý",
    responses=READ,
)
def reprimands(
    ledger: Asked,
    response: Response,
    season: Season,
    cut: AskedFor,
    cluster: Annotated[Code | None, Query(description="Chỉ một cụm, khối.")] = None,
    unit: Annotated[Code | None, Query(description="Chỉ một đơn vị.")] = None,
) -> Reprimands:
    """Return the state of each document for each unit that it names, and who has to act."""
    answer = papers.reprimands(ledger, season, cluster=cluster, unit=unit, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/units/{unit}/double-effect",
    operation_id="double-effect",
    summary="Một văn bản vừa trừ điểm vừa hạ mức khen thưởng thì sao; không ghi gì",
    responses=READ,
)
def double_effect(  # noqa: PLR0913, PLR0917 — each is a parameter of the address
    ledger: Asked,
    response: Response,
    season: Season,
    unit: Unit,
    cut: AskedFor,
    batch: Annotated[Code, Query(description="Đợt chuyển văn bản.", examples=["2024-11"])],
    document: Annotated[Code, Query(description="Mã văn bản trong đợt.", examples=["VB1"])],
    batch_season: Annotated[Code | None, Query(description="Năm thi đua của đợt.")] = None,
    shortcoming: Annotated[Shortcoming, Query(description="Loại kết luận.")] = "LIMITATION",
) -> DoubleEffect:
    """Return what a finding based on a document would add to the points it has already cost."""
    answer = double_effects.double_effect(
        ledger,
        season,
        unit,
        batch,
        document,
        batch_season=batch_season,
        shortcoming=shortcoming,
        **cut._asdict(),
    )
    return with_position_header(response, answer)

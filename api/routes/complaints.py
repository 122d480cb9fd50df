"""Routes for the complaints of a season, each with its deadlines under the law."""

from typing import Annotated

from fastapi import Path
from starlette.responses import Response

from api.contract import QUERY_ERRORS
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.routes.units import Season
from ledger.kernel.values import Code
from ledger.questions.disagreements import complaint as complaints
from ledger.questions.disagreements.complaint import ComplaintTold

router = api_router("/v1/seasons/{season}", "questions")

Complaint = Annotated[Code, Path(description="Mã khiếu nại.", examples=["KN-01"])]


@router.get(
    "/complaints/{complaint}",
    operation_id="complaint",
    summary="Khiếu nại và các thời hạn của nó",
    responses=QUERY_ERRORS,
)
def complaint(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    complaint: Complaint,
    cut: RequestedCut,
) -> ComplaintTold:
    """Return a complaint with its deadlines as of the day asked for, or today."""
    answer = complaints.complaint(ledger, season, complaint, **cut._asdict())
    return with_position_header(response, answer)

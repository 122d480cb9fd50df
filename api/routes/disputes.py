"""Read-only routes for a season's disputes, their rounds, and the council's hearing material."""

from typing import Annotated

from fastapi import Path, Query
from starlette.responses import Response

from api.contract import QUERY_ERRORS
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.routes.units import Season
from ledger.kernel.values import Code, Points
from ledger.questions.disagreements import dispute as disputes
from ledger.questions.disagreements.dispute import DisputeTold, HearingFileTold
from ledger.questions.disagreements.dispute_list import Disputes, StateAsked, TurnAsked
from ledger.questions.disagreements.dispute_list import disputes as disputes_of_season
from ledger.questions.disagreements.hearing_sheet import HearingSheet, hearing_sheet

router = api_router("/v1/seasons/{season}", "questions")

Dispute = Annotated[Code, Path(description="Mã ý kiến khác nhau.", examples=["YK-01"])]


@router.get(
    "/disputes",
    operation_id="disputes",
    summary="Các ý kiến khác nhau của năm thi đua: việc nào chờ, chờ ai, từ ngày nào",
    responses=QUERY_ERRORS,
)
def disputes_(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    cut: RequestedCut,
    state: Annotated[StateAsked | None, Query(description="Đang chờ hay đã xong.")] = None,
    turn: Annotated[TurnAsked | None, Query(description="Đến lượt ai.")] = None,
    cluster: Annotated[Code | None, Query(description="Mã cụm, khối.")] = None,
) -> Disputes:
    """List the disputes of a season, pending ones first."""
    answer = disputes_of_season(
        ledger, season, state=state, turn=turn, cluster=cluster, **cut._asdict()
    )
    return with_position_header(response, answer)


@router.get(
    "/disputes/{dispute}",
    operation_id="dispute",
    summary="Ý kiến khác nhau qua từng vòng",
    responses=QUERY_ERRORS,
)
def dispute(
    ledger: CurrentLedger, response: Response, season: Season, dispute: Dispute, cut: RequestedCut
) -> DisputeTold:
    """Return a dispute with the history of all its rounds."""
    answer = disputes.dispute(ledger, season, dispute, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/disputes/{dispute}/hearing",
    operation_id="hearing",
    summary="Phiếu xét: hai bên, vụ tương tự, hệ quả của từng mức điểm, biểu quyết",
    responses=QUERY_ERRORS,
)
def hearing(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    dispute: Dispute,
    cut: RequestedCut,
    points: Annotated[Points | None, Query(description="Thử thêm một mức điểm.")] = None,
) -> HearingSheet:
    """Return the briefing that the council needs to decide a dispute.

    It has both sides' positions, similar cases, the effect of each proposed score, and the vote.
    `points` adds another score to simulate.
    """
    answer = hearing_sheet(ledger, season, dispute, tried=points, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/disputes/{dispute}/hearing-file",
    operation_id="hearing-file",
    summary="Hồ sơ giải quyết ý kiến khác nhau",
    responses=QUERY_ERRORS,
)
def hearing_file(
    ledger: CurrentLedger,
    response: Response,
    season: Season,
    dispute: Dispute,
    cut: RequestedCut,
    round: Annotated[int | None, Query(ge=1, le=10_000, description="Vòng nào.")] = None,  # noqa: A002
) -> HearingFileTold:
    """Return the case file that was frozen when the dispute was escalated to the council.

    The result also compares that snapshot with the journal.
    """
    answer = disputes.hearing_file(ledger, season, dispute, round, **cut._asdict())
    return with_position_header(response, answer)

"""The route for a cluster's working year: what it adopted, registered, reported and held."""

from starlette.responses import Response

from api.contract import QUERY_ERRORS
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.routes.units import Cluster, Season
from ledger.questions.working_year import year as years
from ledger.questions.working_year.year import YearTold

router = api_router("/v1/seasons/{season}", "questions")


@router.get(
    "/clusters/{cluster}/year",
    operation_id="year",
    summary="Năm hoạt động của cụm, khối",
    responses=QUERY_ERRORS,
)
def year(
    ledger: CurrentLedger, response: Response, season: Season, cluster: Cluster, cut: RequestedCut
) -> YearTold:
    """Return what a cluster did in a season, each act with its position."""
    answer = years.year(ledger, season, cluster, **cut._asdict())
    return with_position_header(response, answer)

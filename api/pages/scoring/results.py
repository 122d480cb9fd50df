"""The results of a season, or of one of its clusters, as a workbook."""

from starlette.responses import Response

from api.asking import Asked, page_router
from api.pages.rendering import CutAsked
from api.routes.workbooks import given_results
from ledger.exports.workbooks.results import cluster_results, season_results
from ledger.kernel.values import Code

router = page_router()


@router.get("/seasons/{season}/results.xlsx")
def results_as_workbook(ledger: Asked, season: Code, cut: CutAsked) -> Response:
    """Return the results of all clusters in one workbook."""
    return given_results(season_results(ledger, season, **cut._asdict()), season)


@router.get("/seasons/{season}/clusters/{cluster}/results.xlsx")
def cluster_as_workbook(ledger: Asked, season: Code, cluster: Code, cut: CutAsked) -> Response:
    """Return the results of a cluster as a workbook."""
    found = cluster_results(ledger, season, cluster, **cut._asdict())
    return given_results(found, season, cluster)

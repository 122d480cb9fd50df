"""The results of a season, or of one of its clusters, as a workbook or CSV."""

from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.downloads import dated_name, download
from api.pages.rendering import CutAsked
from api.pages.scoring.standings_table import StandingsTable
from api.routes.workbooks import results_download
from ledger.exports.workbooks.results import cluster_results, season_results
from ledger.exports.workbooks.sheet import CSV, csv_text
from ledger.kernel.values import Code

router = page_router()


@router.get("/seasons/{season}/results.xlsx")
def results_as_workbook(ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return the results of all clusters in one workbook."""
    return results_download(season_results(ledger, season, **cut._asdict()), cut, season)


@router.get("/seasons/{season}/clusters/{cluster}/results.xlsx")
def cluster_as_workbook(
    ledger: CurrentLedger, season: Code, cluster: Code, cut: CutAsked
) -> Response:
    """Return the results of a cluster as a workbook."""
    results = cluster_results(ledger, season, cluster, **cut._asdict())
    return results_download(results, cut, season, cluster)


@router.get("/seasons/{season}/clusters/{cluster}/standings.csv")
def standings_as_csv(ledger: CurrentLedger, season: Code, cluster: Code, cut: CutAsked) -> Response:
    """Return the table of a cluster's page, with the same columns and order."""
    table = StandingsTable(ledger, season, cluster, cut)
    ledger.expect_verified()
    name = dated_name(f"xep-hang-{season}-{cluster}.csv", *cut)
    return download(csv_text(table.sheet()), CSV, name, table.answer.as_of)

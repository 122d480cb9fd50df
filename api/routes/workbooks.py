"""Routes that download results at a point in time (`cut`), or blank forms, as Excel files."""

from datetime import date

from starlette.responses import Response

from api.contract import Responses, errors
from api.dependencies import CurrentLedger, RequestedCut, api_router
from api.downloads import dated_name, download
from api.routes.units import Cluster, Season, Unit
from ledger.exports.workbooks.results import ResultsWorkbook, cluster_results, season_results
from ledger.exports.workbooks.self_score_form import SelfScoreForm, self_score_form
from ledger.exports.workbooks.sheet import XLSX, workbook
from ledger.questions.answer import Moment

router = api_router("/v1/seasons/{season}", "workbooks")


def declared_workbook(says: str) -> Responses:
    """Return the declaration of a workbook, for a route's `responses`."""
    content = {XLSX: {"schema": {"type": "string", "format": "binary"}}}
    return {200: {"description": says, "content": content}, **errors(403, 404, 422)}


_RESULTS = declared_workbook(
    "Xếp hạng, điểm theo tiêu chí, điều chỉnh, khen thưởng: mỗi thứ một trang tính"
)


@router.get(
    "/results.xlsx",
    operation_id="season_results",
    summary="Kết quả của mọi cụm, khối trong năm, dạng bảng tính Excel",
    response_class=Response,
    responses=_RESULTS,
)
def of_season(ledger: CurrentLedger, season: Season, cut: RequestedCut) -> Response:
    """Return the results of all clusters of a season in one workbook."""
    return results_download(season_results(ledger, season, **cut._asdict()), cut, season)


@router.get(
    "/clusters/{cluster}/results.xlsx",
    operation_id="cluster_results",
    summary="Kết quả của một cụm, khối, dạng bảng tính Excel",
    response_class=Response,
    responses=_RESULTS,
)
def of_cluster(
    ledger: CurrentLedger, season: Season, cluster: Cluster, cut: RequestedCut
) -> Response:
    """Return the results of a cluster as a workbook."""
    results = cluster_results(ledger, season, cluster, **cut._asdict())
    return results_download(results, cut, season, cluster)


@router.get(
    "/units/{unit}/self-score-form.xlsx",
    operation_id="self_score_form",
    summary="Phiếu tự chấm điểm để đơn vị điền, dạng bảng tính Excel",
    response_class=Response,
    responses=declared_workbook("Phiếu trống, theo bộ tiêu chí đang dùng cho đơn vị"),
)
def form_of_unit(ledger: CurrentLedger, season: Season, unit: Unit) -> Response:
    """Return the empty self-scoring form of a unit, under the criteria that are issued now."""
    return self_score_form_download(self_score_form(ledger, season, unit))


def results_download(
    results: ResultsWorkbook, cut: tuple[Moment, date | None], *codes: str
) -> Response:
    """Return results as a download named after `codes`: the season, and any cluster."""
    name = "-".join(["ket-qua-thi-dua", *codes])
    return download(results.workbook(), XLSX, dated_name(f"{name}.xlsx", *cut), results.as_of)


def self_score_form_download(form: SelfScoreForm) -> Response:
    """Return a self-scoring form as a file that is named after the season and the unit."""
    criteria = form.criteria
    name = f"phieu-tu-cham-{criteria.season}-{criteria.unit}.xlsx"
    return download(workbook([form], criteria.as_of), XLSX, name, criteria.as_of)

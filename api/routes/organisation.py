"""Routes that list seasons, clusters and units, with their lineage, leaders and past results."""

from typing import Annotated

from fastapi import Path, Query
from starlette.responses import Response

from api.contract import QUERY_ERRORS, errors
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.downloads import dated_name, download
from api.routes.units import Cluster, Season, Unit
from api.routes.workbooks import declared_workbook
from ledger.exports.workbooks.sheet import XLSX
from ledger.exports.workbooks.unit_years import years_workbook
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.answer import Moment
from ledger.questions.awarding.unit_years import YearsOfUnit, unit_years
from ledger.questions.organising import leadership as leaderships
from ledger.questions.organising import lineage as lineages
from ledger.questions.organising.directory import Directory, directory
from ledger.questions.organising.leadership import ClusterLeadership
from ledger.questions.organising.lineage import Lineage
from ledger.questions.organising.listings import (
    ClusterList,
    CriteriaList,
    UnitList,
    cluster_list,
    criteria_list,
    unit_list,
)

router = api_router("/v1", "questions")
_InSeason = Annotated[Code | None, Query(description="Chỉ năm thi đua này.")]


@router.get("/seasons", operation_id="seasons", summary="Các năm thi đua", responses=errors(403))
def seasons(ledger: CurrentLedger, response: Response) -> Directory:
    """Return all seasons with their clusters, the latest first."""
    return with_position_header(response, directory(ledger))


@router.get("/clusters", operation_id="clusters", summary="Các cụm, khối", responses=QUERY_ERRORS)
def clusters(
    ledger: CurrentLedger, response: Response, cut: RequestedCut, season: _InSeason = None
) -> ClusterList:
    """Return all clusters, or those with members in a season, with their members and leaders."""
    return with_position_header(response, cluster_list(ledger, season, **cut._asdict()))


@router.get("/units", operation_id="units", summary="Các đơn vị", responses=QUERY_ERRORS)
def units(
    ledger: CurrentLedger, response: Response, cut: RequestedCut, season: _InSeason = None
) -> UnitList:
    """Return all units, or the members in a season, with their clusters."""
    return with_position_header(response, unit_list(ledger, season, **cut._asdict()))


@router.get(
    "/seasons/{season}/clusters/{cluster}/criteria",
    operation_id="criteria",
    summary="Các bộ tiêu chí của một cụm, khối",
    responses=QUERY_ERRORS,
)
def criteria(
    ledger: CurrentLedger, response: Response, season: Season, cluster: Cluster, cut: RequestedCut
) -> CriteriaList:
    """Return the latest version of each criteria set of a cluster."""
    return with_position_header(response, criteria_list(ledger, season, cluster, **cut._asdict()))


@router.get(
    "/units/{unit}/lineage",
    operation_id="unit_lineage",
    summary="Đơn vị này từ đâu mà có, ai kế thừa, việc gì còn để mở",
    responses=QUERY_ERRORS,
)
def unit_lineage(
    ledger: CurrentLedger,
    response: Response,
    unit: Annotated[Code, Path(description="Mã đơn vị.", examples=["PA"])],
    cut: RequestedCut,
) -> Lineage:
    """Return a unit's predecessors and successors all the way, under the names of their days."""
    answer = lineages.unit_lineage(ledger, unit, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/units/{unit}/years",
    operation_id="unit_years",
    summary="Thành tích các năm của một đơn vị: điểm, thứ hạng, xếp loại, khen thưởng",
    responses=QUERY_ERRORS,
)
def years_of_unit(
    ledger: CurrentLedger, response: Response, unit: Unit, cut: RequestedCut
) -> YearsOfUnit:
    """Return a unit's results year by year, from its seasons and from papers."""
    return with_position_header(response, unit_years(ledger, unit, **cut._asdict()))


@router.get(
    "/units/{unit}/years.xlsx",
    operation_id="unit_years_workbook",
    summary="Thành tích các năm của một đơn vị, dạng bảng tính Excel",
    response_class=Response,
    responses=declared_workbook("Năm, kết quả, quyết định; mỗi đơn vị tiền thân một trang tính"),
)
def years_in_workbook(ledger: CurrentLedger, unit: Unit, cut: RequestedCut) -> Response:
    """Return a unit's results year by year as a workbook."""
    return years_download(ledger, unit_years(ledger, unit, **cut._asdict()), cut.as_of)


def years_download(ledger: Ledger, answer: YearsOfUnit, as_of: Moment) -> Response:
    """Return a unit's years as a file that is named after the unit."""
    ledger.expect_verified()
    name = dated_name(f"thanh-tich-cac-nam-{answer.unit}.xlsx", as_of, answer.valid_on)
    return download(years_workbook(answer), XLSX, name, answer.as_of)


@router.get(
    "/bodies/{body}/lineage",
    operation_id="body_lineage",
    summary="Cơ quan này từ đâu mà có, ai kế thừa, việc gì còn để mở",
    responses=QUERY_ERRORS,
)
def body_lineage(
    ledger: CurrentLedger,
    response: Response,
    body: Annotated[Code, Path(description="Mã cơ quan.", examples=["VP"])],
    cut: RequestedCut,
) -> Lineage:
    """Return a body's predecessors and successors all the way, under the names of their days."""
    answer = lineages.body_lineage(ledger, body, **cut._asdict())
    return with_position_header(response, answer)


@router.get(
    "/clusters/{cluster}/leadership",
    operation_id="leadership",
    summary="Ai làm cụm trưởng, cụm phó khi nào; luân phiên, khuyết, ủy quyền",
    responses=QUERY_ERRORS,
)
def leadership(
    ledger: CurrentLedger,
    response: Response,
    cluster: Annotated[Code, Path(description="Mã cụm, khối.", examples=["C01"])],
    cut: RequestedCut,
) -> ClusterLeadership:
    """Return a cluster's terms, vacancies and delegations, each with the events that made it."""
    answer = leaderships.leadership(ledger, cluster, **cut._asdict())
    return with_position_header(response, answer)

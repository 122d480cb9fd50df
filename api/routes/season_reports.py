"""Routes for the reports of a season (báo cáo), as JSON, CSV or a workbook."""

from enum import StrEnum
from typing import Annotated, Literal

from fastapi import Query
from starlette.responses import Response

from api.contract import errors
from api.dependencies import CurrentLedger, RequestedCut, api_router, with_position_header
from api.downloads import dated_name, download
from api.routes.feeds import expect_csv
from api.routes.units import Season
from ledger.exports.season_reports.files import report_csv, report_sheet
from ledger.exports.season_reports.query import REPORTS, SeasonReport, season_report
from ledger.exports.workbooks.sheet import CSV, XLSX, workbook

router = api_router("/v1/seasons/{season}", "feeds")

ReportName = StrEnum("ReportName", {name.upper(): name for name in REPORTS})  # type: ignore[misc]


@router.get(
    "/reports/{report}",
    operation_id="season_report",
    summary="Một bảng của trang «Báo cáo»",
    response_model=SeasonReport,
    responses={
        200: {
            "content": {
                "text/csv": {"schema": {"type": "string"}},
                XLSX: {"schema": {"type": "string", "format": "binary"}},
            }
        },
        **errors(403, 404, 422),
    },
)
def one_report(
    ledger: CurrentLedger,
    season: Season,
    report: ReportName,
    cut: RequestedCut,
    *,
    format: Annotated[  # noqa: A002 — the name in the address
        Literal["json", "csv", "xlsx"] | None, Query(description="Dạng dữ liệu; để trống là json.")
    ] = None,
    decimal: Annotated[
        Literal["point", "comma"],
        Query(description="comma: tệp CSV có dấu phẩy thập phân, các cột cách nhau bằng dấu «;»."),
    ] = "point",
) -> Response:
    """Return a report's table. Decimal commas mean a CSV, as they do for feeds."""
    comma = decimal == "comma"
    form = format or ("csv" if comma else "json")
    if comma:
        expect_csv(format)
    answer = season_report(ledger, season, report.value, **cut._asdict())
    name = dated_name(f"bao-cao-{season}-{answer.report}.{form}", *cut)
    as_of = answer.as_of
    if form != "json":
        ledger.expect_verified()
    if form == "csv":
        return download(report_csv(answer.report, answer.rows, comma=comma), CSV, name, as_of)
    if form == "xlsx":
        return download(
            workbook([report_sheet(answer.report, answer.rows)], as_of), XLSX, name, as_of
        )
    response = Response(answer.model_dump_json(), media_type="application/json")
    with_position_header(response, answer)
    return response

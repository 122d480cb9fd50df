"""The page of a season's reports, their charts as files, and who lost what on a criterion."""

from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router, service_address
from api.downloads import download
from api.pages.rendering import ENVIRONMENT, CutAsked, Page, PageCut, render
from api.pages.reporting.charts import Measure, ReportChart, ReportCharts, mean_days
from api.routes.season_reports import ReportName
from ledger.exports.season_reports.files import report_sheet
from ledger.exports.season_reports.query import ReportBasis
from ledger.exports.season_reports.rows import ClusterYears, CriterionLoss, ReportRow
from ledger.exports.season_reports.years import means
from ledger.exports.workbooks.sheet import XLSX, workbook
from ledger.kernel.values import Code, viet_whole
from ledger.ledger import Ledger
from ledger.questions.answer import Answer
from ledger.questions.organising.directory import NamesView, season_in_words

router = page_router()


class _Reports(NamedTuple):
    """What the page shows, whoever reads it. `whole` has the means of all units."""

    answer: Answer
    names: NamesView
    previous: str | None
    heading: str
    whole: ClusterYears
    unranked: int
    measure: Measure
    tables: Mapping[str, Sequence[ReportRow]]
    charts: Mapping[str, ReportChart]
    loss_link: Callable[[CriterionLoss], str]


@router.get("/seasons/{season}/reports")
def reports_page(request: Request, ledger: Asked, season: Code, cut: CutAsked) -> Response:
    """Return the reports of a season."""
    return render(
        request,
        "reporting/reports.html",
        Page(f"Báo cáo, năm {season}", *cut),
        **cut.cached(ledger, _reports, season)._asdict(),
        season=season,
        origin=service_address(request),
        mean_days=mean_days,
    )


@router.get("/seasons/{season}/reports.xlsx")
def reports_workbook(ledger: Asked, season: Code, cut: CutAsked) -> Response:
    """Return the tables of the page in one workbook."""
    found = cut.cached(ledger, _reports, season)
    at = found.answer.as_of
    book = workbook([report_sheet(name, rows) for name, rows in found.tables.items()], at)
    return download(book, XLSX, f"bao-cao-{season}.xlsx", at)


@router.get("/seasons/{season}/reports/{report}.svg")
def chart_file(ledger: Asked, season: Code, report: ReportName, cut: CutAsked) -> Response:
    """Return a chart as a picture that needs no stylesheet, and says what it is of."""
    found = cut.cached(ledger, _reports, season)
    picture = ENVIRONMENT.get_template("reporting/chart.svg").render(
        chart=found.charts[report.value],
        season=season_in_words(ledger, season, "Năm thi đua"),
        answer=found.answer,
    )
    name = f"bao-cao-{season}-{report.value}.svg"
    return download(picture.encode(), "image/svg+xml", name, found.answer.as_of)


@router.get("/seasons/{season}/losses")
def losses_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    *,
    cluster: Code,
    group: Code,
    criterion: Code,
) -> Response:
    """Return what each unit lost on one criterion of a set."""
    found = cut.cached(ledger, _reports, season)
    rows = [
        row
        for row in found.tables["losses"]
        if isinstance(row, CriterionLoss)
        if (row.criteria_set, row.criterion) == (f"{cluster}/{group}", criterion)
    ]
    trail = (("Báo cáo", f"/seasons/{season}/reports"),)
    return render(
        request,
        "reporting/losses.html",
        Page(f"Điểm mất ở tiêu chí {criterion}, năm {season}", *cut, trail=trail),
        answer=found.answer,
        names=found.names,
        season=season,
        rows=rows,
    )


def _reports(ledger: Ledger, season: str, cut: PageCut) -> _Reports:
    basis = ReportBasis(ledger, season, *cut)
    units, clusters, losses = basis.units(), basis.clusters(), basis.losses()
    awards, disagreements = basis.awards(), basis.disagreements()
    whole = means(units, None, None)
    measure = Measure(whole.compared > 0, whole.out_of)
    before = season_in_words(ledger, basis.previous) if basis.previous else ""
    drawn = ReportCharts(season, basis.names, Page("", *cut).link)
    return _Reports(
        Answer(as_of=basis.as_of, valid_on=cut.valid_on),
        basis.names,
        basis.previous,
        heading(whole, measure, before),
        whole,
        basis.unranked(),
        measure,
        {
            "clusters": clusters,
            "years": units,
            "losses": losses,
            "awards": awards,
            "disagreements": disagreements,
        },
        {
            "clusters": drawn.clusters(clusters, units, measure, before),
            "years": drawn.units(units, measure, whole),
            "losses": drawn.losses(losses),
            "awards": drawn.awards(awards, clusters),
            "disagreements": drawn.disagreements(disagreements),
        },
        drawn.loss,
    )


def heading(whole: ClusterYears, measure: Measure, before: str) -> str:
    """Return how the units did: against the season that `before` names, else on average."""
    if not whole.units:
        return "Chưa đơn vị nào có đủ điểm để báo cáo"
    if not whole.compared:
        of = f"trên {viet_whole(measure.scale)} điểm" if measure.scale else "thang điểm"
        return f"{whole.units} đơn vị đạt trung bình {measure.says(measure.of(whole))} {of}"
    ways = {"tăng điểm": whole.rose, "giảm điểm": whole.fell}
    moved = [f"{count} đơn vị {way}" for way, count in ways.items() if count]
    return f"{', '.join(moved) or 'Không đơn vị nào tăng hay giảm điểm'} so với {before}"

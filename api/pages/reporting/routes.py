"""The page of a season's reports, their charts as files, and who lost what on a criterion."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import groupby
from operator import attrgetter

from markupsafe import Markup
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router, service_address
from api.downloads import dated_name, download
from api.pages.current_page import Page
from api.pages.rendering import ENVIRONMENT, CutAsked, PageCut, render
from api.pages.reporting.charts import Measure, ReportCharts, mean_days
from api.pages.viewpoint import day_of
from api.routes.season_reports import ReportName
from ledger.exports.reporting.feed_requests import SERVED
from ledger.exports.season_reports.files import report_sheet
from ledger.exports.season_reports.query import REPORTS, ReportBasis
from ledger.exports.season_reports.rows import ClusterYears, ReportRow
from ledger.exports.season_reports.years import cluster_means
from ledger.exports.workbooks.sheet import XLSX, workbook
from ledger.kernel.values import Code, viet_whole
from ledger.ledger import Ledger
from ledger.questions.organising.directory import season_in_words
from ledger.rulebook.unitemised import group_of_rest, rest_name

router = page_router()


class _Reports:
    """The tables and charts of a season's reports, as of the point in time `cut`.

    `whole` has the means of all units, `measure` says how totals are shown (as a change or as they
    are, in points or per cent), and `before` names the previous season, or is empty.
    """

    def __init__(self, ledger: Ledger, season: str, cut: PageCut) -> None:
        self.basis = basis = ReportBasis(ledger, season, *cut)
        self.units = basis.units()
        self.clusters = basis.clusters()
        self.losses = basis.losses()
        self.awards = basis.awards()
        self.disagreements = basis.disagreements()
        self.whole = cluster_means(self.units, None, None)
        self.measure = Measure(self.whole.compared > 0, self.whole.out_of)
        self.before = season_in_words(ledger, basis.previous) if basis.previous else ""
        layout = ReportCharts(season, basis.names, Page("", *cut).link)
        self.loss_link = layout.loss_link
        self.charts = {
            "clusters": layout.clusters(self.clusters, self.units, self.measure, self.before),
            "years": layout.units(self.units, self.measure, self.whole),
            "losses": layout.losses(self.losses),
            "awards": layout.awards(self.awards, self.clusters),
            "disagreements": layout.disagreements(self.disagreements),
        }


@router.get("/seasons/{season}/reports")
def reports_page(request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return the reports of a season."""
    reports = _Reports(ledger, season, cut)
    page = Page(f"Báo cáo, năm {season}", *cut)
    basis, measure = reports.basis, reports.measure

    def by_cluster(table: str, rows: Sequence[ReportRow], caller: Callable[..., str]) -> Markup:
        """Render a table's rows with the macro `caller`, caching each cluster's HTML."""
        parts = []
        for cluster, group in groupby(rows, attrgetter("cluster")):
            cluster_rows, key = [*group], ("report", season, table, cluster)
            source = cluster_rows, page, measure, basis.previous
            parts.append(
                ledger.cache.cached_result(key, partial(caller, cluster_rows), source=source)
            )
        return Markup().join(parts)

    return render(
        request,
        "reporting/reports.html",
        page,
        **vars(reports),
        answer=basis.answer,
        season=season,
        previous=basis.previous,
        heading=reports_heading(reports.whole, measure, reports.before),
        unranked=basis.unranked_count(),
        provisional=sum(row.provisional for row in reports.units),
        rescaled={row.previous_out_of for row in reports.units} - {None, measure.scale},
        by_cluster=by_cluster,
        origin=service_address(request),
        mean_days=mean_days,
        feeds=SERVED,
    )


@router.get("/seasons/{season}/reports.xlsx")
def reports_workbook(ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return the tables of the page in one workbook."""
    basis = ReportBasis(ledger, season, *cut)
    as_of = basis.answer.as_of
    book = workbook([report_sheet(name, kind.rows(basis)) for name, kind in REPORTS.items()], as_of)
    ledger.expect_verified()
    return download(book, XLSX, dated_name(f"bao-cao-{season}.xlsx", *cut), as_of)


@router.get("/seasons/{season}/reports/{report}.svg")
def chart_file(ledger: CurrentLedger, season: Code, report: ReportName, cut: CutAsked) -> Response:
    """Return a chart as a picture that needs no stylesheet, and says what it is of."""
    reports = _Reports(ledger, season, cut)
    picture = ENVIRONMENT.get_template("reporting/chart.svg").render(
        chart=reports.charts[report.value],
        season=season_in_words(ledger, season, "Năm thi đua"),
        answer=reports.basis.answer,
        known_on=day_of(cut.as_of),
    )
    name = dated_name(f"bao-cao-{season}-{report.value}.svg", *cut)
    ledger.expect_verified()
    return download(picture.encode(), "image/svg+xml", name, reports.basis.answer.as_of)


@router.get("/seasons/{season}/losses")
def losses_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    *,
    cluster: Code,
    group: Code,
    criterion: Code,
) -> Response:
    """Return what each unit lost on one criterion of a set."""
    whole_group = group_of_rest(criterion)
    line_name = f"«{rest_name(whole_group)}»" if whole_group else f"tiêu chí {criterion}"
    basis = ReportBasis(ledger, season, *cut)
    rows = [
        row
        for row in basis.losses()
        if (row.criteria_set, row.criterion) == (f"{cluster}/{group}", criterion)
    ]
    trail = (("Báo cáo", f"/seasons/{season}/reports"),)
    return render(
        request,
        "reporting/losses.html",
        Page(f"Điểm mất ở {line_name}, năm {season}", *cut, trail=trail),
        answer=basis.answer,
        names=basis.names,
        season=season,
        rows=rows,
        where=line_name,
    )


def reports_heading(overall: ClusterYears, measure: Measure, before: str) -> str:
    """Return how the units did: against the season that `before` names, else on average."""
    if not overall.units:
        return "Chưa đơn vị nào có đủ điểm để báo cáo"
    if not overall.compared:
        scale_text = f"trên {viet_whole(measure.scale)} điểm" if measure.scale else "thang điểm"
        return (
            f"{overall.units} đơn vị đạt trung bình "
            f"{measure.format_figure(measure.figure_of(overall))} {scale_text}"
        )
    ways = {"tăng điểm": overall.rose, "giảm điểm": overall.fell}
    movements = [f"{count} đơn vị {way}" for way, count in ways.items() if count]
    return f"{', '.join(movements) or 'Không đơn vị nào tăng hay giảm điểm'} so với {before}"

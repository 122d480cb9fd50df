"""The pages that compare changes, clusters and reprimands."""

from collections import Counter
from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.pages.rendering import CutAsked, Page, PageCut, render
from api.pages.working_year.narrowing import NarrowedTo, page_of
from ledger.aggregates.reprimand import ReprimandKind
from ledger.inspection.scrutiny import comparisons
from ledger.inspection.signals.changes import points_of
from ledger.inspection.signals.query import read_record, signals
from ledger.inspection.signals.record import SeasonRecord
from ledger.kernel.code_names import names_of
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, cut_view
from ledger.questions.organising.directory import names_in_season

router = page_router()

OfCluster = Annotated[str, Query(max_length=64)]


@router.get("/seasons/{season}/changes")
def changes_page(
    request: Request, ledger: Asked, season: Code, cut: CutAsked, cluster: OfCluster = ""
) -> Response:
    """Return all clusters side by side, or one cluster's changes by criterion and unit."""
    record, context = _record_and_context(ledger, season, cut, cluster)
    if cluster:
        cluster_record = record.clusters[cluster]
        return render(
            request,
            "scrutiny/grid.html",
            Page(f"Điểm đổi ở đâu: {cluster_record.name}, năm {season}", *cut),
            cluster=cluster_record,
            rows=comparisons.change_grid(cluster_record),
            points_of=points_of,
            status=200,
            **context,
        )
    season_signals = signals(ledger, season, **cut._asdict()).signals
    return render(
        request,
        "scrutiny/clusters.html",
        Page(f"So sánh các cụm, khối, năm {season}", *cut),
        rows=comparisons.clusters_compared(record),
        apart=[signal for signal in season_signals if signal.signal == "LENIENT"],
        signals=Counter(signal.cluster for signal in season_signals),
        status=200,
        **context,
    )


@router.get("/seasons/{season}/reprimands")
def reprimands_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    cluster: OfCluster = "",
) -> Response:
    """Return the reprimands that stand, each with what it cost."""
    record, context = _record_and_context(ledger, season, cut, cluster)
    all_rows = comparisons.papers_charged(record)
    rows = [row for row in all_rows if cluster in {"", row.priced.unit.cluster}]
    return render(
        request,
        "scrutiny/reprimands.html",
        Page(f"Văn bản phê bình, nhắc nhở, năm {season}", *cut),
        rows=rows,
        shown=page_of(rows, asked._replace(cluster=cluster), {}),
        kinds=names_of(ReprimandKind),
        status=200,
        **context,
    )


def _record_and_context(
    ledger: Ledger, season: str, cut: PageCut, cluster: str
) -> tuple[SeasonRecord, dict[str, object]]:
    """Return a season's record, and the template variables that these pages share.

    Raises Unknown if there is no such cluster.
    """
    until, point = ledger.cut(*cut)
    record = read_record(ledger, ledger.reckoning(until), season, cluster or None)
    cards = (unit for unit in record.units.values() if cluster in {"", unit.cluster})
    return record, {
        "redone": any(
            unit.self_score.facts.submission > 1 or unit.card.version > len(unit.card.past)
            for unit in cards
        ),
        "answer": Answer(as_of=cut_view(point), valid_on=cut.valid_on),
        "season": season,
        "names": names_in_season(ledger, season, *cut),
    }

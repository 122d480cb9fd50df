"""Pages on which an inspector compares the score changes and the reprimands of a season.

A cluster is a group of units whose self-scores are reviewed together. A reprimand is a document
that can cost a unit points. A signal is a computed hint for inspectors; LENIENT marks a cluster
whose review lowers far fewer, or far more, units than others. `cut` is the point in time shown.
"""

from collections import Counter
from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, PageCut, render
from api.pages.working_year.list_filters import ListFiltersAsked, page_of
from ledger.aggregates.reprimand import ReprimandKind
from ledger.inspection.scrutiny import comparisons
from ledger.inspection.signals.changes import UnitRecord, points_of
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
    request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked, cluster: OfCluster = ""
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
        rows=comparisons.compare_clusters(record),
        apart=[signal for signal in season_signals if signal.signal == "LENIENT"],  # the outliers
        signals=Counter(signal.cluster for signal in season_signals),
        status=200,
        **context,
    )


@router.get("/seasons/{season}/reprimands")
def reprimands_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    asked: ListFiltersAsked,
    *,
    cluster: OfCluster = "",
) -> Response:
    """Return the reprimands that stand, each with what it cost."""
    record, context = _record_and_context(ledger, season, cut, cluster)
    charges = comparisons.reprimand_charges(record)  # one for each reprimand of each unit
    rows = [charge for charge in charges if _is_selected(charge.priced.unit, cluster)]
    return render(
        request,
        "scrutiny/reprimands.html",
        Page(f"Văn bản phê bình, nhắc nhở, năm {season}", *cut),
        rows=rows,
        shown=page_of(rows, asked._replace(cluster=cluster), {}),  # the requested page of rows
        kinds=names_of(ReprimandKind),
        status=200,
        **context,
    )


def _record_and_context(
    ledger: Ledger, season: str, cut: PageCut, cluster: str
) -> tuple[SeasonRecord, dict[str, object]]:
    """Return the record of all the season's clusters, and the template variables the pages share.

    Raises Unknown if there is no such cluster.
    """
    journal_cut, point_in_time = ledger.cut(*cut)
    ledger_then = ledger.reckoning(journal_cut)
    record = read_record(ledger, ledger_then, season, cluster or None)
    units = (unit for unit in record.units.values() if _is_selected(unit, cluster))
    return record, {
        "redone": any(map(_has_superseded_events, units)),  # the grid warns that it omits those
        "answer": Answer(as_of=cut_view(point_in_time), valid_on=cut.valid_on),
        "season": season,
        "names": names_in_season(ledger, season, *cut),
    }


def _is_selected(unit: UnitRecord, cluster: str) -> bool:
    """Return whether a unit passes the page's cluster filter; an empty filter passes all."""
    return not cluster or unit.cluster == cluster


def _has_superseded_events(unit: UnitRecord) -> bool:
    """Return whether a unit sent its self-score again, or an event of its scorecard was voided."""
    was_sent_again = unit.self_score.facts.submission > 1
    # `version` counts all events of the scorecard's stream; `past` holds only the valid ones.
    return was_sent_again or unit.card.version > len(unit.card.past)

"""The page of signals (dấu hiệu), and the pages that compare changes, clusters and reprimands."""

from collections import Counter
from operator import attrgetter
from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, caller_of, page_router
from api.pages.rendering import CutAsked, Page, PageCut, render
from api.pages.scrutiny import comparisons
from api.pages.scrutiny.overview import at_a_glance, grouped, other_seasons, signals_said
from api.pages.scrutiny.sketches import sketch_of
from api.pages.working_year.narrowing import NarrowedTo, page_of
from ledger.aggregates.reprimand import ReprimandKind
from ledger.audit.signals.changes import points_of
from ledger.audit.signals.query import read_record, signals
from ledger.audit.signals.record import SeasonRecord
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.office.case_files.reading import concluded_signals
from ledger.questions.answer import Answer, cut_view
from ledger.questions.organising.directory import names_in_season

router = page_router()

OfCluster = Annotated[str, Query(max_length=64)]
_ROWS = 10


@router.get("/seasons/{season}/signals")
def signals_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    cluster: OfCluster = "",
) -> Response:
    """Return the first signals of a season, or a page of those of some kinds or of a cluster.

    Those that change nothing are only counted, unless their kind is asked for.
    """
    answer = signals(ledger, season, **cut._asdict())
    names = names_in_season(ledger, season, *cut)
    titles = {signal.signal: signal.title for signal in answer.signals}
    kinds = [code for code in asked.kind.split(",") if code]
    if cluster and cluster not in names:
        raise Unknown(f"không có cụm, khối {cluster}")
    of_kinds = [s for s in answer.signals if not kinds or s.signal in kinds]
    of_cluster = [s for s in answer.signals if cluster in {"", s.cluster}]
    found = [s for s in of_kinds if cluster in {"", s.cluster}]
    is_past = cut != (None, None)
    person = caller_of(request).person
    concluded = {} if is_past else concluded_signals(ledger, person, season, found)
    listed = [s for s in found if kinds or not s.changes_nothing]
    folded = [s for s in found if not kinds and s.changes_nothing]
    size = _ROWS if kinds or cluster or asked.paged else at_a_glance(listed, is_past=is_past)
    return render(
        request,
        "scrutiny/signals.html",
        Page(f"Dấu hiệu, năm {season}", *cut),
        answer=answer,
        season=season,
        names=names,
        heading=signals_said(found, concluded),
        concluded=concluded,
        shown=page_of(listed, asked._replace(cluster=cluster), {}, size),
        ranks={signal.key: rank for rank, signal in enumerate(answer.signals, start=1)},
        titles=titles,
        chosen=kinds,
        by_kind=grouped(of_cluster, attrgetter("signal")),
        by_cluster=grouped(of_kinds, attrgetter("cluster")),
        found=found,
        listed=listed,
        folded=grouped(folded, attrgetter("signal")),
        other_seasons=other_seasons(ledger, season) if kinds and not is_past else (),
        sketch_of=sketch_of,
    )


@router.get("/seasons/{season}/changes")
def changes_page(
    request: Request, ledger: Asked, season: Code, cut: CutAsked, cluster: OfCluster = ""
) -> Response:
    """Return all clusters side by side, or one cluster's changes by criterion and unit."""
    record, given = _read(ledger, season, cut, cluster)
    if cluster:
        chosen = record.clusters[cluster]
        return render(
            request,
            "scrutiny/grid.html",
            Page(f"Điểm đổi ở đâu: {chosen.name}, năm {season}", *cut),
            cluster=chosen,
            rows=comparisons.change_grid(chosen),
            points_of=points_of,
            status=200,
            **given,
        )
    found = signals(ledger, season, **cut._asdict()).signals
    return render(
        request,
        "scrutiny/clusters.html",
        Page(f"So sánh các cụm, khối, năm {season}", *cut),
        rows=comparisons.clusters_compared(record),
        apart=[signal for signal in found if signal.signal == "LENIENT"],
        signals=Counter(signal.cluster for signal in found),
        status=200,
        **given,
    )


@router.get("/seasons/{season}/crossings")
def crossings_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    cluster: OfCluster = "",
) -> Response:
    """Return the units that passed a threshold or a place through changes."""
    record, given = _read(ledger, season, cut, cluster)
    rows = [row for row in comparisons.units_moved(record) if cluster in {"", row.unit.cluster}]
    return render(
        request,
        "scrutiny/crossings.html",
        Page(f"Qua mốc, đổi hạng, năm {season}", *cut),
        rows=rows,
        shown=page_of(rows, asked._replace(cluster=cluster), {}),
        sketch_of=sketch_of,
        status=200,
        **given,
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
    record, given = _read(ledger, season, cut, cluster)
    charged = comparisons.papers_charged(record)
    rows = [row for row in charged if cluster in {"", row.priced.unit.cluster}]
    return render(
        request,
        "scrutiny/reprimands.html",
        Page(f"Văn bản phê bình, nhắc nhở, năm {season}", *cut),
        rows=rows,
        shown=page_of(rows, asked._replace(cluster=cluster), {}),
        kinds=names_of(ReprimandKind),
        status=200,
        **given,
    )


def _read(
    ledger: Ledger, season: str, cut: PageCut, cluster: str
) -> tuple[SeasonRecord, dict[str, object]]:
    """Return a season's record, and what every page of it is given. Unknown: no such cluster."""
    until, at = ledger.cut(*cut)
    record = read_record(ledger, ledger.reckoning(until), season, cluster or None)
    cards = (unit for unit in record.units.values() if cluster in {"", unit.cluster})
    return record, {
        "redone": any(
            unit.self_score.facts.submission > 1 or unit.card.version > len(unit.card.past)
            for unit in cards
        ),
        "answer": Answer(as_of=cut_view(at), valid_on=cut.valid_on),
        "season": season,
        "names": names_in_season(ledger, season, *cut),
    }

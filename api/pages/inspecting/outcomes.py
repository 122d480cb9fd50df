"""The page of which units gained or lost in a season, and which documents caused it.

Each unit's present outcome is compared with a baseline: an earlier state, by default its first
score. The effect of a document is found by a what-if simulation.
"""

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from ledger.kernel.values import Code
from ledger.questions.awarding.outcome_changes import (
    BASELINES,
    SeasonOutcomes,
    changed_units_heading,
    winners_and_losers,
)
from ledger.questions.awarding.outcomes import BaselineKind
from ledger.questions.organising.directory import names_in_season

router = page_router()
_CLUSTERS_AT_ONCE = 12
"""With more clusters than this, the reader must pick one: every document costs a simulation."""


@router.get("/seasons/{season}/outcomes")
def outcomes_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    cluster: str = "",
    since: BaselineKind = "FIRST_SCORE",
) -> Response:
    """Return the units whose outcome differs from that at a baseline, each with its causes."""
    outcomes = SeasonOutcomes(ledger, season, *cut, cluster or None)
    moved_units = outcomes.changed_since(since)
    clusters = sorted({unit.history.cluster for unit in moved_units})
    is_long = len(clusters) > _CLUSTERS_AT_ONCE
    rows = [] if is_long else outcomes.rows(moved_units)
    return render(
        request,
        "outcomes.html",
        Page(f"Ai được, ai mất, năm {season}", *cut),
        season=season,
        cluster=cluster,
        since=since,
        baselines=BASELINES,
        answer=outcomes.answer,
        heading=changed_units_heading(len(moved_units), since),
        lead=winners_and_losers(rows),
        rows={row.unit: row for row in rows},
        losers=outcomes.table(row for row in rows if not row.gained),
        gainers=outcomes.table(row for row in rows if row.gained),
        clusters=clusters if is_long else (),
        undone=outcomes.units_changed_back(),
        names=names_in_season(ledger, season, *cut),
    )

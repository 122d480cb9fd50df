"""Query: the grades and awards that the rules give the units of a cluster, at a point in time."""

from collections.abc import Sequence
from dataclasses import replace

from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import rosters
from ledger.rulebook.placing import Placing


def placing_of(
    ledger: Ledger,
    season: str,
    cluster: str,
    cut: Cut | None = None,
    without: Sequence[AnyRecorded] = (),
) -> Placing:
    """Return a cluster's ranks, grades and awards at `cut` (default: now), `without` some events.

    The result has no units if the cluster belongs to another council than the season does.
    """
    reckoning = ledger.reckoning(cut).supposing(without=without)
    result = cluster_result(reckoning, season, cluster)
    takes_part = cluster in rosters(reckoning, season, reckoning.valid_on)
    return (result if takes_part else replace(result, members=())).placing

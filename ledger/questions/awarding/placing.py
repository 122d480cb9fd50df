"""Query: the grades and awards that the rules give the units of a cluster, at a point in time."""

from dataclasses import replace

from ledger.aggregates.guidance import Guidance
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result, result_around
from ledger.projections.rosters import rosters
from ledger.questions.awarding.place_views import why_outside
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation


def lost_ties(
    ledger: Ledger, season: str, unit: str, rules: Regulation, cut: Cut
) -> dict[str, str]:
    """Return by award how a unit lost a tie for the last place in a number of the guidance."""
    if not ledger.state(Guidance, season, until=cut).quotas:
        return {}
    if (result := result_around(ledger.reckoning(cut), season, unit, rules)) is None:
        return {}
    return {
        code: why_outside(result.placing, unit, code)
        for code, filled in result.placing.awards.items()
        if unit in filled.tied and unit not in (*filled.inside, *filled.contending)
    }


def placing_of(ledger: Ledger, season: str, cluster: str, cut: Cut | None = None) -> Placing:
    """Return a cluster's placing, by default now; that of another council's has no units."""
    read = ledger.reckoning(cut)
    result = cluster_result(read, season, cluster)
    takes_part = cluster in rosters(read, season, read.valid_on)
    return (result if takes_part else replace(result, members=())).placing

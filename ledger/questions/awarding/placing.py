"""Query: the grades and awards that the rules give the units of a cluster, at a point in time."""

from ledger.aggregates.guidance import Guidance
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.awarding.cluster_result import (
    cluster_result,
    result_around,
)
from ledger.questions.awarding.place_views import why_outside
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation


class Placings:
    """The placing of a season's clusters, each worked out when it is first asked for."""

    def __init__(self, ledger: Ledger, season: str, cut: Cut) -> None:
        """Take the point in time."""
        self._read, self._season = ledger.reckoning(cut), season

    def of_cluster(self, cluster: str, rules: Regulation | None = None) -> Placing:
        """Return the placing of a cluster."""
        return cluster_result(self._read, self._season, cluster, rules).placing

    def of_unit(self, unit: str, rules: Regulation) -> Placing | None:
        """Return the placing of a unit's cluster; None if it is in none."""
        result = result_around(self._read, self._season, unit, rules)
        return result.placing if result else None


def lost_ties(
    ledger: Ledger, season: str, unit: str, rules: Regulation, cut: Cut
) -> dict[str, str]:
    """Return by award how a unit lost a tie for the last place in a number of the guidance."""
    if not ledger.state(Guidance, season, until=cut).quotas:
        return {}
    if (placing := Placings(ledger, season, cut).of_unit(unit, rules)) is None:
        return {}
    return {
        code: why_outside(placing, unit, code)
        for code, filled in placing.awards.items()
        if unit in filled.tied and unit not in (*filled.inside, *filled.contending)
    }


def placing_of(ledger: Ledger, season: str, cluster: str, cut: Cut | None = None) -> Placing:
    """Return the placing of one cluster; without a cut, as things are now."""
    return Placings(ledger, season, cut or ledger.cut(None)[0]).of_cluster(cluster)

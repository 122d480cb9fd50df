"""Extract what inspectors' checks need to compare units' self-scores across clusters.

Two warning signals use it: COPIED (two self-scores are nearly identical) and SAME_FILE (units cite
the same file as evidence). `@reckoned` memoises a function of a `Reckoning`, a view of the journal
at one point in time. A review of the scores leaves this extract equal, so the cached comparisons
need not be redone.
"""

from collections.abc import Mapping
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.inspection.signals.record import cluster_record
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import Recorded


class ComparableSelfScore(NamedTuple):
    """A unit's last self-score, with the `points` that it gave itself by criterion.

    `leaves` are the lowest-level criteria of its table; empty if somebody else gave the points.
    `reprimands` are the file hashes of reprimands against it, which SAME_FILE ignores.
    """

    code: str
    name: str
    cluster: str
    self_score: Recorded[SelfScoreSubmitted]
    points: Mapping[str, Decimal]
    leaves: tuple[Criterion, ...]
    reprimands: set[str | None]


@reckoned
def comparable_self_scores(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> tuple[ComparableSelfScore, ...]:
    """Return the self-scores of a cluster."""
    record = cluster_record(reckoning, season, cluster, on)
    leaves_by_unit = {
        unit.code: table.leaves
        for table in record.tables
        for unit in table.units
        if unit.card.entered_by is None  # the unit gave the points itself
    }
    return tuple(
        ComparableSelfScore(
            code=code, name=unit.name, cluster=cluster, self_score=unit.self_score,
            points=unit.card.own, leaves=leaves_by_unit.get(code, ()),
            reprimands={reprimand.document.file for reprimand in unit.reprimands},
        )
        for code, unit in record.units.items()
    )  # fmt: skip

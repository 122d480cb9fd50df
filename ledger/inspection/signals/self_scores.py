"""The data by which self-scores are compared across clusters, for COPIED and SAME_FILE.

A review does not change this data, so the cached comparisons need not be redone.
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


class SentScore(NamedTuple):
    """A unit's last self-score; `reprimands` are the file hashes of its reprimands.

    `leaves` are the criteria that it scored; empty if somebody else gave the points.
    """

    code: str
    name: str
    cluster: str
    self_score: Recorded[SelfScoreSubmitted]
    points: Mapping[str, Decimal]
    leaves: tuple[Criterion, ...]
    reprimands: set[str | None]


@reckoned
def sent_scores(reckoning: Reckoning, season: str, cluster: str, on: date) -> tuple[SentScore, ...]:
    """Return the self-scores of a cluster."""
    record = cluster_record(reckoning, season, cluster, on)
    leaves = {u.code: t.leaves for t in record.tables for u in t.units if u.card.entered_by is None}
    return tuple(
        SentScore(
            code, unit.name, cluster, unit.self_score, unit.card.own, leaves.get(code, ()),
            {paper.document.file for paper in unit.papers},
        )
        for code, unit in record.units.items()
    )  # fmt: skip

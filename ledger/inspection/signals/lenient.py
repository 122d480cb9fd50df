"""The signal LENIENT: a cluster's review lowers far fewer, or far more, units than others.

A signal is a hint for inspectors. Each cluster of units reviews its members' self-scores, and the
share of units that lost points (were "cut") is compared with that in all other clusters together.
Only scorecards whose review is over count: a cluster that has not begun is not lenient.
"""

from collections.abc import Iterator
from decimal import Decimal
from fractions import Fraction
from math import comb
from typing import NamedTuple

from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord, SeasonRecord
from ledger.inspection.signals.view import SignalFigure, SignalKind, SignalView

LENIENT = SignalKind(
    "LENIENT",
    phrase("Cụm, khối rà soát khác hẳn nơi khác"),
    phrase("Cụm, khối dùng bảng tiêu chí khác; các đơn vị đã cùng soát điểm trước khi gửi."),
    rests_on="FACT",
)
_FEWEST_CLUSTERS = 3
"""Clusters are compared only if at least this many have reviewed units."""
_SIGNIFICANCE_LEVEL = Fraction(1, 20)


class ClusterCuts(NamedTuple):
    """A cluster's `reviewed` units, and how many had a net loss of points (`lowered_count`).

    `p_value` is Fisher's p-value against the other clusters, times the number of clusters that have
    reviewed units, and at most 1. None: this one has none, or there are fewer than three.
    """

    cluster: ClusterRecord
    reviewed: tuple[UnitRecord, ...]
    lowered_count: int
    others_reviewed: int
    others_lowered: int
    p_value: Fraction | None

    @property
    def stands_out(self) -> bool:
        """Whether it raises the signal."""
        return self.p_value is not None and self.p_value <= _SIGNIFICANCE_LEVEL


def cluster_cuts(record: SeasonRecord) -> tuple[ClusterCuts, ...]:
    """Return a row for each cluster, by code."""
    reviewed_units = {code: cluster.reviewed_units for code, cluster in record.clusters.items()}
    cuts = {
        code: sum(unit.net_change < 0 for unit in units) for code, units in reviewed_units.items()
    }
    cluster_count = sum(map(bool, reviewed_units.values()))
    all_reviewed, all_cut = sum(map(len, reviewed_units.values())), sum(cuts.values())
    rows = []
    for code, units in reviewed_units.items():
        others = all_reviewed - len(units), all_cut - cuts[code]
        p_value = None
        if units and cluster_count >= _FEWEST_CLUSTERS:
            p_value = min(
                cluster_count * fisher_p_value(len(units), cuts[code], *others), Fraction(1)
            )
        rows.append(ClusterCuts(record.clusters[code], units, cuts[code], *others, p_value))
    return tuple(rows)


def fisher_p_value(size: int, hits: int, other_size: int, other_hits: int) -> Fraction:
    """Return twice the smaller tail of Fisher's exact test on two groups; it may be above 1.

    >>> fisher_p_value(4, 4, 4, 0), fisher_p_value(4, 1, 4, 3)
    (Fraction(1, 35), Fraction(17, 35))
    """
    everyone, all_hits = size + other_size, hits + other_hits
    ways = [comb(all_hits, k) * comb(everyone - all_hits, size - k) for k in range(size + 1)]
    return Fraction(2 * min(sum(ways[: hits + 1]), sum(ways[hits:])), comb(everyone, size))


def lenient_signals(record: SeasonRecord) -> Iterator[SignalView]:
    """Yield one weak signal for each cluster that stands out, in either direction."""
    for row in cluster_cuts(record):
        if not row.stands_out:
            continue
        yield LENIENT.signal(
            phrase(
                "{cluster} giảm điểm của {cut} trong {reviewed} đơn vị khi rà soát; các "
                "cụm, khối khác giảm điểm của {others_cut} trong {others}.",
                cluster=row.cluster.name,
                cut=row.lowered_count,
                reviewed=len(row.reviewed),
                others_cut=row.others_lowered,
                others=row.others_reviewed,
            ),
            cluster=row.cluster.code,
            units=[],
            positions=(unit.self_score.position for unit in row.reviewed),
            strong=False,
            figures=[
                SignalFigure(name=name, value=Decimal(count), is_count=True)
                for name, count in (
                    ("Số đơn vị đã rà soát", len(row.reviewed)),
                    ("Số đơn vị bị giảm điểm", row.lowered_count),
                    ("Số đơn vị đã rà soát ở nơi khác", row.others_reviewed),
                    ("Số đơn vị bị giảm điểm ở nơi khác", row.others_lowered),
                )
            ],
        )

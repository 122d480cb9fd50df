"""The signal RIVAL: the review lowered a close competitor to below the reviewer's own unit.

The cluster's head reviews all units. The rival's self-score was at or just above the head's. It
lost the most points of all members, or its loss gives the head's unit an award. Limits in
points are on a scale of 1000.
"""

from collections.abc import Iterator
from decimal import Decimal
from statistics import median

from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_POINTS, SignalKind, SignalView

RIVAL = SignalKind(
    "RIVAL",
    phrase("Đơn vị sát điểm bị giảm nhiều"),
    phrase("Đơn vị tự chấm quá cao; hãy xem cơ quan khác có giảm điểm của đơn vị này không."),
    rests_on="FACT",
)
NEAREST = 2
"""How many of the units with the next higher self-scores count as the head's rivals."""
UNDER_MEDIAN = 5
"""A signal needs a net change at least this many points below the other members' median."""
LEAST_CUT = 10
"""A strong signal needs a loss of at least this many points."""


def rival(cluster: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for such a unit; `units` are the rival, then the head's."""
    head = cluster.units.get(cluster.head or "")
    if head is None or not head.card.own:
        return
    claiming = (unit for unit in cluster.units.values() if unit.card.own)
    above = [
        other
        for other in claiming
        if other is not head and _self_score_share(other) >= _self_score_share(head)
    ]
    for unit in sorted(above, key=_self_score_share)[:NEAREST]:
        if unit.net < 0 and (signal := _overtaking_signal(cluster, unit, head)):
            yield signal


def _self_score_share(unit: UnitRecord) -> Decimal:
    return unit.per_cent(unit.self_score.facts.total)


def _overtaking_signal(
    cluster: ClusterRecord, unit: UnitRecord, head: UnitRecord
) -> SignalView | None:
    others = [u for u in cluster.units.values() if u is not unit and u is not head]
    nets = [u.lasting(u.judged_changes)[1] for u in others]  # without what the council gave back
    if not nets or median(nets) - unit.net < unit.on_scale(UNDER_MEDIAN):
        return None
    stake = cluster.stakes.of_changes(unit, unit.judged_changes)
    is_most = unit.net <= min(nets)
    if not (is_most or head.code in stake.losers):
        return None
    without = unit.per_cent(stake.without or NO_POINTS)
    if not unit.per_cent(unit.total) < head.per_cent(head.total) <= without:
        return None
    lead = (_self_score_share(unit) - _self_score_share(head)) * unit.card.scale.total / 100
    comparison = phrase(
        "cao hơn {head} (cụm, khối trưởng) {points} điểm"
        if lead
        else "bằng {head} (cụm, khối trưởng)",
        head=head.name,
        points=lead.quantize(NO_POINTS),
    )
    # Another member may have been cut by more, and have got the points back from the council.
    is_deepest = all(unit.net <= other.net for other in others)
    # Where no quota is recorded, only the grants show that the rank decided an award.
    decides = stake.is_award or cluster.stakes.got_less(unit, head)
    cut = -unit.net
    most = phrase(", nhiều nhất trong các thành viên") if is_deepest else ""
    return RIVAL.seen(
        phrase(
            "{unit} tự chấm {claimed}, bị giảm {cut} điểm{most}, và nay xếp sau.",
            unit=unit.name,
            claimed=comparison,
            cut=cut,
            most=most,
        ),
        cluster=cluster.code,
        units=[unit.code, head.code],
        positions=(change.position for change in unit.judged_changes),
        strong=decides and cut >= max(unit.on_scale(LEAST_CUT), -2 * min(nets)),
        points=cut,
        stake=stake,
        figures=(*unit.among([head, *others]), *unit.figures(unit.judged_changes)),
    )

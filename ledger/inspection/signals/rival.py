"""The signal RIVAL: the review lowered a close competitor to below the reviewer's own unit.

A signal is a suspicious pattern for an inspector to check. The cluster's head is a competing unit
that also reviews all members' self-scores (`card.own`). The rival's self-score was at or just above
the head's. It lost the most points of all members, or its loss gives the head's unit an award.

"Judged" changes are the reviewer's own, not deductions for reprimands, and their "stake" is how
the result would differ without them. Limits in points are on a scale of 1000.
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


def rival_signals(cluster: ClusterRecord) -> Iterator[SignalView]:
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
        if unit.net_change < 0 and (signal := _overtaking_signal(cluster, unit, head)):
            yield signal


def _self_score_share(unit: UnitRecord) -> Decimal:
    return unit.per_cent(unit.own_total)


def _overtaking_signal(
    cluster: ClusterRecord, unit: UnitRecord, head: UnitRecord
) -> SignalView | None:
    """Return the signal if `unit` lost unusually much, and only therefore is behind the head."""
    others = [other for other in cluster.units.values() if other is not unit and other is not head]
    lasting_changes = (other.unreversed(other.judged_changes) for other in others)
    lasting_nets = [net for _changes, net in lasting_changes]  # without what was given back
    if not lasting_nets or median(lasting_nets) - unit.net_change < unit.on_scale(UNDER_MEDIAN):
        return None
    stake = cluster.stakes.of_changes(unit, unit.judged_changes)
    has_largest_lasting_loss = unit.net_change <= min(lasting_nets)
    if not (has_largest_lasting_loss or head.code in stake.losers):
        return None
    share_without_cuts = unit.per_cent(stake.total_without or NO_POINTS)
    was_overtaken = unit.per_cent(unit.total) < head.per_cent(head.total) <= share_without_cuts
    if not was_overtaken:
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
    was_cut_most = all(unit.net_change <= other.net_change for other in others)
    # Where no quota is recorded, only the grants show that the rank decided an award.
    decides_award = stake.is_award or cluster.stakes.was_granted_less(unit, head)
    cut = -unit.net_change
    cut_most_note = phrase(", nhiều nhất trong các thành viên") if was_cut_most else ""
    return RIVAL.signal(
        phrase(
            "{unit} tự chấm {claimed}, bị giảm {cut} điểm{most}, và nay xếp sau.",
            unit=unit.name,
            claimed=comparison,
            cut=cut,
            most=cut_most_note,
        ),
        cluster=cluster.code,
        units=[unit.code, head.code],
        positions=(change.position for change in unit.judged_changes),
        strong=decides_award and cut >= max(unit.on_scale(LEAST_CUT), -2 * min(lasting_nets)),
        points=cut,
        stake=stake,
        figures=(*unit.peer_figures([head, *others]), *unit.figures(unit.judged_changes)),
    )

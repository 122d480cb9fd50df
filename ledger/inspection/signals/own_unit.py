"""The signal OWN_UNIT: the reviewers' own unit fared better than every other member.

A cluster's head and deputy review all its units, including their own. Units are compared by
`net_change`, the sum of the reviewers' own changes. There is no p-value: in a cluster of ten,
somebody is always treated best. The limits below are points on a scale of 1000.
"""

from collections.abc import Iterator, Sequence
from statistics import median

from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import describe_gain
from ledger.inspection.signals.view import NO_POINTS, NO_STAKE, SignalKind, SignalView
from ledger.kernel.bilingual import both
from ledger.questions.quotations import signed_change

OWN_UNIT = SignalKind(
    "OWN_UNIT",
    phrase("Đơn vị rà soát được lợi hơn thành viên"),
    phrase("Đơn vị tự chấm khiêm tốn, hoặc nắm bảng điểm rõ hơn các đơn vị khác."),
    rests_on="FACT",
)
ABOVE_MEDIAN = 5
"""A signal needs a net at least this far above the members' median."""
LEAST_NET = 5
"""A strong signal needs at least this net gain."""
ABOVE_BEST = 3
"""A strong signal needs a net at least this far above the best member's."""


def own_unit_signals(cluster: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for the head or deputy, sized by its lead over the members' median."""
    leaders = {
        cluster.deputy: both("cụm, khối phó", "deputy"),
        cluster.head: both("cụm, khối trưởng", "head"),
    }
    members = [unit for unit in cluster.units.values() if unit.code not in leaders]
    if not members:
        return
    nets = sorted(unit.net_change for unit in members)
    for unit in cluster.units.values():
        if unit.code not in leaders:
            continue
        distance = (unit.net_change - median(nets)).quantize(NO_POINTS)
        if unit.net_change <= nets[-1] or distance < unit.on_scale(ABOVE_MEDIAN):
            continue
        stake = (
            cluster.stakes.of_unreversed(unit, unit.judged_changes)
            if unit.net_change > 0
            else NO_STAKE
        )
        # A reprimand or the council can change the total without an adjustment.
        is_kept = unit.total == unit.own_total
        own_change = phrase(
            "giữ nguyên điểm" if is_kept else "không bị cụm, khối tự điều chỉnh điểm"
        )
        if unit.net_change:
            own_change = describe_gain(unit.net_change)
        is_large = unit.net_change >= unit.on_scale(LEAST_NET)
        is_far_ahead = unit.net_change - nets[-1] >= unit.on_scale(ABOVE_BEST)
        positions = [change.position for change in unit.judged_changes]
        yield OWN_UNIT.signal(
            phrase(
                "{unit} ({role}) {fared} {when}; {count} đơn vị thành viên {span}.",
                unit=unit.name,
                role=leaders[unit.code],
                fared=own_change,
                when=_describe_timing(unit),
                count=len(members),
                span=_describe_members(members),
            ),
            cluster=cluster.code,
            units=[unit.code],
            positions=positions or [unit.self_score.position],
            strong=is_large and is_far_ahead and stake.level != "NONE",
            points=distance,
            stake=stake,
            figures=(*unit.peer_figures(members), *unit.figures(unit.judged_changes)),
        )


def _describe_members(members: Sequence[UnitRecord]) -> str:
    """Return a phrase for the range of the members' net changes."""
    nets = sorted(member.net_change for member in members)
    low, high = signed_change(nets[0]), signed_change(nets[-1])
    span = phrase(
        "thay đổi {low} điểm" if low == high else "thay đổi từ {low} đến {high}", low=low, high=high
    )
    if not any(nets):
        span = both("giữ nguyên điểm", "kept their points")
    if any(member.total != member.own_total + member.net_change for member in members):
        span = phrase("{change}, chỉ kể các điều chỉnh do cụm, khối tự quyết", change=span)
    return span


def _describe_timing(unit: UnitRecord) -> str:
    """Return whether a unit's points changed in the review, after the notice, or both, in words."""
    late = [change.is_late for change in unit.judged_changes]
    if not any(late):
        return phrase("khi rà soát")
    if all(late):
        return phrase("sau khi đã thông báo kết quả")
    return phrase("khi rà soát và sau khi đã thông báo kết quả")

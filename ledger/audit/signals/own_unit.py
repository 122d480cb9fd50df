"""OWN_UNIT: the unit of the head or deputy fared better in the review than every other member.

There is no p-value: in a cluster of ten, somebody is always treated best.
"""

from collections.abc import Iterator
from statistics import median

from ledger.audit.signals.record import ClusterRecord
from ledger.audit.signals.view import NO_POINTS, NO_STAKE, SignalKind, SignalView
from ledger.kernel.values import signed, viet

OWN_UNIT = SignalKind(
    "OWN_UNIT",
    "Đơn vị rà soát được lợi hơn thành viên",
    "Đơn vị tự chấm khiêm tốn, hoặc nắm bảng điểm rõ hơn các đơn vị khác.",
    rests_on="FACT",
)
ABOVE_MEDIAN = 5
LEAST_NET = 5
ABOVE_BEST = 3


def own_unit(cluster: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for a leading unit; its points are its distance from the members' median."""
    leaders = {cluster.deputy: "cụm, khối phó", cluster.head: "cụm, khối trưởng"}
    members = [unit for unit in cluster.units.values() if unit.code not in leaders]
    if not members:
        return
    nets = sorted(unit.net for unit in members)
    for unit in cluster.units.values():
        if unit.code not in leaders:
            continue
        distance = (unit.net - median(nets)).quantize(NO_POINTS)
        if unit.net <= nets[-1] or distance < unit.scaled(ABOVE_MEDIAN):
            continue
        stake = cluster.stakes.of_lasting(unit, unit.judged) if unit.net > 0 else NO_STAKE
        # A reprimand or the council can change the total without an adjustment.
        is_kept = unit.total == unit.self_score.facts.total
        fared = "giữ nguyên điểm" if is_kept else "không bị cụm, khối tự điều chỉnh điểm"
        if unit.net:
            fared = f"{'được cộng' if unit.net > 0 else 'bị giảm'} {viet(abs(unit.net))} điểm"
        span = f"từ {signed(nets[0])} đến {signed(nets[-1])}"
        if nets[0] == nets[-1]:
            span = f"{signed(nets[0])} điểm"
        late = [change.late for change in unit.judged]
        when = "khi rà soát"
        if any(late):
            when = f"{'' if all(late) else f'{when} và '}sau khi đã thông báo kết quả"
        yield OWN_UNIT.seen(
            f"{unit.name} ({leaders[unit.code]}) {fared} {when}; {len(members)} đơn vị "
            f"thành viên {f'thay đổi {span}' if any(nets) else 'giữ nguyên điểm'}.",
            cluster=cluster.code,
            units=[unit.code],
            positions=[change.position for change in unit.judged] or [unit.self_score.position],
            strong=unit.net >= unit.scaled(LEAST_NET)
            and unit.net - nets[-1] >= unit.scaled(ABOVE_BEST)
            and stake.level != "NONE",
            points=distance,
            stake=stake,
            figures=(*unit.among(members), *unit.figures(unit.judged)),
        )

"""The signal OWN_UNIT: the reviewers' own unit fared better than every other member.

A cluster's head and deputy review all its units, including their own. Units are compared by
`net`, the sum of the reviewers' own changes. There is no p-value: in a cluster of ten, somebody
is always treated best. The limits below are points on a scale of 1000.
"""

from collections.abc import Iterator
from statistics import median

from ledger.english.phrases import phrase
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import gain_or_loss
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


def own_unit(cluster: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for a leading unit; its points are its distance from the members' median."""
    leaders = {
        cluster.deputy: both("cụm, khối phó", "deputy"),
        cluster.head: both("cụm, khối trưởng", "head"),
    }
    members = [unit for unit in cluster.units.values() if unit.code not in leaders]
    if not members:
        return
    nets = sorted(unit.net for unit in members)
    for unit in cluster.units.values():
        if unit.code not in leaders:
            continue
        distance = (unit.net - median(nets)).quantize(NO_POINTS)
        if unit.net <= nets[-1] or distance < unit.on_scale(ABOVE_MEDIAN):
            continue
        stake = cluster.stakes.of_lasting(unit, unit.judged_changes) if unit.net > 0 else NO_STAKE
        # A reprimand or the council can change the total without an adjustment.
        is_kept = unit.total == unit.self_score.facts.total
        own_change = phrase(
            "giữ nguyên điểm" if is_kept else "không bị cụm, khối tự điều chỉnh điểm"
        )
        if unit.net:
            own_change = gain_or_loss(unit.net)
        low, high = signed_change(nets[0]), signed_change(nets[-1])
        span = phrase(
            "thay đổi {low} điểm" if low == high else "thay đổi từ {low} đến {high}",
            low=low,
            high=high,
        )
        if not any(nets):
            span = both("giữ nguyên điểm", "kept their points")
        if any(member.total != member.self_score.facts.total + member.net for member in members):
            span = phrase("{change}, chỉ kể các điều chỉnh do cụm, khối tự quyết", change=span)
        late = [change.late for change in unit.judged_changes]
        when = phrase("khi rà soát")
        if any(late):
            when = phrase(
                "sau khi đã thông báo kết quả"
                if all(late)
                else "khi rà soát và sau khi đã thông báo kết quả"
            )
        yield OWN_UNIT.seen(
            phrase(
                "{unit} ({role}) {fared} {when}; {count} đơn vị thành viên {span}.",
                unit=unit.name,
                role=leaders[unit.code],
                fared=own_change,
                when=when,
                count=len(members),
                span=span,
            ),
            cluster=cluster.code,
            units=[unit.code],
            positions=[change.position for change in unit.judged_changes]
            or [unit.self_score.position],
            strong=unit.net >= unit.on_scale(LEAST_NET)
            and unit.net - nets[-1] >= unit.on_scale(ABOVE_BEST)
            and stake.level != "NONE",
            points=distance,
            stake=stake,
            figures=(*unit.among(members), *unit.figures(unit.judged_changes)),
        )

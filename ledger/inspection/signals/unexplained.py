"""The signal UNEXPLAINED: points were changed with neither a reason nor a document."""

from collections.abc import Iterator
from dataclasses import replace

from ledger.english.phrases import phrase
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import from_to
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.bilingual import both
from ledger.questions.quotations import signed_change
from ledger.rulebook.total_line import TOTAL_LINE

UNEXPLAINED = SignalKind(
    "UNEXPLAINED",
    phrase("Thay đổi điểm không ghi lý do"),
    phrase("Lý do có trong biên bản giấy, chưa ghi vào sổ."),
    rests_on="ABSENCE",
)
LEAST = 5
"""A strong signal needs a net change of at least this many points, on a scale of 1000."""


def unexplained_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each unit with such changes; strong if enough points decide an award.

    If most units have them and no change has a reason, the cluster evidently does not enter
    reasons, and its signals are weak and routine.
    """
    signals = [*_unit_signals(record)]
    units = record.units.values()
    is_common = 2 * len(signals) > max(len(units), 2)
    if is_common and not any(change.explained for unit in units for change in unit.changes):
        signals = [
            replace(signal, strength="WEAK", routine=True, unrecorded="lý do đổi điểm")
            for signal in signals
        ]
    yield from signals


def _unit_signals(record: ClusterRecord) -> Iterator[SignalView]:
    for unit in record.units.values():
        changes, points = unit.lasting([change for change in unit.changes if not change.explained])
        if not changes:
            continue
        stake = record.stakes.of_changes(unit, changes)
        criteria = {change.criterion for change in changes}
        description = phrase(
            "{count} tiêu chí của {unit} được chấm khác tự chấm, cộng lại {points}",
            count=len(criteria),
            unit=unit.name,
            points=signed_change(points),
        )
        if len(criteria) == 1:
            code = changes[0].criterion
            line = (
                both("Tổng điểm", "The total")
                if code == TOTAL_LINE
                else both(f"Tiêu chí {code}", f"Criterion {code}")
            )
            description = phrase(
                "{line} của {unit} được chấm cao hơn tự chấm {points}"
                if points > 0
                else "{line} của {unit} được chấm thấp hơn tự chấm {points}",
                line=line,
                unit=unit.name,
                points=abs(points),
            )
        crossing = ""
        before, after = unit.around(changes)
        if stake.mark is not None and after - before == points:
            crossing = phrase(", tổng {moved}", moved=from_to(before, after))
        yield UNEXPLAINED.seen(
            phrase(
                "{what} điểm{crossing}; sổ không ghi lý do hay văn bản.",
                what=description,
                crossing=crossing,
            ),
            cluster=unit.cluster,
            units=[unit.code],
            positions=(change.position for change in changes),
            strong=stake.decides_award and abs(points) >= unit.on_scale(LEAST),
            points=points,
            stake=stake,
            figures=unit.figures(changes),
        )

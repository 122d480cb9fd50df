"""The signal UNEXPLAINED: points were changed with neither a reason nor a document.

A signal is a hint for inspectors, computed from events. Its "stake" is what would differ without
the changes: an award, a rank or nothing. A "routine" signal is common in honest reviews.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from decimal import Decimal

from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import describe_move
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
    if is_common and not any(change.is_explained for unit in units for change in unit.changes):
        signals = [
            replace(signal, strength="WEAK", routine=True, unrecorded="lý do đổi điểm")
            for signal in signals
        ]
    yield from signals


def _unit_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for each unit with unexplained changes that were not wholly taken back."""
    for unit in record.units.values():
        changes, points = unit.unreversed(
            [change for change in unit.changes if not change.is_explained]
        )
        if not changes:
            continue
        stake = record.stakes.of_changes(unit, changes)
        description = _describe_changes(unit, changes, points)
        # Show the totals if an award's threshold is at stake and these changes explain the move.
        crossing = ""
        before, after = unit.totals_around(changes)
        if stake.threshold is not None and after - before == points:
            crossing = phrase(", tổng {moved}", moved=describe_move(before, after))
        # The message ends by saying that the ledger records no reason or document.
        yield UNEXPLAINED.signal(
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


def _describe_changes(unit: UnitRecord, changes: Sequence[ScoreChange], points: Decimal) -> str:
    """Say that several criteria differ from the self-score, or that one is higher or lower."""
    criteria = {change.criterion for change in changes}
    if len(criteria) > 1:
        return phrase(
            "{count} tiêu chí của {unit} được chấm khác tự chấm, cộng lại {points}",
            count=len(criteria),
            unit=unit.name,
            points=signed_change(points),
        )
    [code] = criteria
    line = (
        both("Tổng điểm", "The total")
        if code == TOTAL_LINE
        else both(f"Tiêu chí {code}", f"Criterion {code}")
    )
    return phrase(
        "{line} của {unit} được chấm cao hơn tự chấm {points}"
        if points > 0
        else "{line} của {unit} được chấm thấp hơn tự chấm {points}",
        line=line,
        unit=unit.name,
        points=abs(points),
    )

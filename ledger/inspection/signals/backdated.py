"""The signal BACKDATED: points changed after a result was notified, but dated before that.

A signal points inspectors to suspicious scoring. Example: a notice is recorded on 10 December
without a date of its own, and then an adjustment dated 5 December. Before a dated notice such a
change is inserted instead, except in older ledgers. Changes that were wholly taken back are
ignored. The "stake" is what the other points decide: an award, a rank or nothing.

Only the order of journal positions counts, never the delay until recording: in a season that is
entered afterwards, every event is late.
"""

from collections.abc import Iterator, Sequence

from ledger.aggregates.scorecard.movements import line_movements
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.events import AnyRecorded, standing, voided
from ledger.questions.inspecting.overrides import has_day_of_document
from ledger.questions.quotations import signed_change

BACKDATED = SignalKind(
    "BACKDATED",
    phrase("Ghi muộn, sau thông báo kết quả"),
    phrase("Giấy tờ được nhập vào sổ không theo thứ tự; hãy so với tổng điểm trong thông báo."),
    rests_on="FACT",
)


def backdated_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each unit of a cluster that has such changes.

    It is strong if they decide an award, unless they do so only because of a later change.
    """
    for unit in record.units.values():
        if (notice := unit.notice) is None:
            continue
        late = (c for c in unit.changes if c.position > notice.position and c.on < notice.on)
        changes, points = unit.unreversed(
            [c for c in late if not _was_notified(record, c.event, notice)]
        )
        if not changes:
            continue
        stake = record.stakes.of_changes(unit, changes)
        days = sorted({change.on for change in changes})
        day_range = phrase(
            "{first} đến {last}" if len(days) > 1 else "{first}", first=days[0], last=days[-1]
        )
        timing = phrase("đề ngày {days} nhưng được ghi vào sổ", days=day_range)
        if all(has_day_of_document(change.event) for change in changes):
            timing = phrase("theo văn bản ngày {days} được ghi muộn,", days=day_range)
        yield BACKDATED.signal(
            phrase(
                "Thay đổi {points} điểm của {unit} {entered} sau thông báo kết quả ngày {day}.",
                points=signed_change(points),
                unit=unit.name,
                entered=timing,
                day=notice.on,
            ),
            cluster=unit.cluster,
            units=[unit.code],
            positions=[notice.position, *(change.position for change in changes)],
            strong=stake.decides_award and not _became_decisive_later(record, unit.code, changes),
            points=points,
            stake=stake,
            figures=unit.figures(changes),
        )


def _became_decisive_later(
    record: ClusterRecord, unit: str, changes: Sequence[ScoreChange]
) -> bool:
    """Return whether `changes` altered no unit's outcome, but later points altered `unit`'s.

    An outcome is the awards that a unit may get or got. A step is a command in its history.
    """
    positions = {change.position for change in changes}
    steps = (step for history in record.outcomes.values() for step in history.steps)
    if any(
        step.changed_outcome and positions & {r.position for r in step.events} for step in steps
    ):
        return False
    history = record.outcomes.get(unit)
    later_steps = (step for step in (history.steps if history else ()) if step.changed_outcome)
    later_events = (r for step in later_steps for r in step.events if r.position > max(positions))
    return any(line_movements(event.facts) for event in later_events)


def _was_notified(record: ClusterRecord, change: AnyRecorded, notice: AnyRecorded) -> bool:
    """Return whether a change only re-enters one that the notice included and that is now void."""
    history = record.histories.get(change.stream, ())
    valid_at_notice = standing([event for event in history if event.position < notice.position])
    void = voided(history)
    return any(
        event.position in void and [*line_movements(event.facts)] == [*line_movements(change.facts)]
        for event in valid_at_notice
    )

"""TWICE: two events deduct for one reprimand on one card.

A paper is applied only once, but an adjustment, a decision of the council or a self-score can also
cite it as a plain document.
"""

from collections.abc import Iterator

from ledger.english.phrases import phrase
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_POINTS, SignalFigure, SignalKind, SignalView

TWICE = SignalKind(
    "TWICE",
    phrase("Một văn bản, trừ điểm hai lần"),
    phrase("Một văn bản nêu hai lỗi khác nhau của đơn vị."),
    rests_on="FACT",
)


def twice(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one strong signal for each such paper and unit, of the points after the first."""
    for unit in record.units.values():
        for paper in unit.papers:
            taken = dict.fromkeys((one.position for one in paper.deductions), NO_POINTS)
            for one in paper.deductions:
                taken[one.position] += one.points
            if len(taken) <= 1:
                continue
            first, *again = taken.values()
            points = sum(again, NO_POINTS)
            lines = sorted(
                {c for d in paper.deductions if d.position > min(taken) for c in d.criteria}
            )
            yield TWICE.seen(
                phrase(
                    "{document} được dẫn ở {count} lần trừ điểm của {unit}: lần đầu {first} "
                    "điểm, sau đó thêm {more} điểm.",
                    document=paper.document.printed,
                    count=len(taken),
                    unit=unit.name,
                    first=first,
                    more=points,
                ),
                cluster=unit.cluster,
                units=[unit.code],
                about=[unit.code, paper.batch, paper.code],
                positions=taken,
                strong=True,
                points=points,
                stake=record.stakes.of_points(unit, -points, lines, phrase("Nếu chỉ trừ một lần")),
                figures=[
                    SignalFigure(name="Điểm trừ lần đầu", value=first, unit=unit.code),
                    SignalFigure(name="Điểm trừ thêm", value=points, unit=unit.code),
                    *unit.figures(change for change in unit.changes if change.position in taken),
                ],
            )

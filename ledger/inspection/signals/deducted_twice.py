"""The signal TWICE: two events deduct points from one scorecard for the same document.

A signal is a pattern that an inspector should look at. A reprimand (an official criticism) is
applied only once, but an adjustment, a decision of the council or a self-score can also cite it as
a plain document. Any other document may name several faults, so it counts only if reviewers cite it
for deductions ("cuts") of the same size on different days.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.document_register import paper_code
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_POINTS, SignalFigure, SignalKind, SignalView
from ledger.kernel.values import DocumentRef

TWICE = SignalKind(
    "TWICE",
    phrase("Một văn bản, trừ điểm hai lần"),
    phrase("Một văn bản nêu hai lỗi khác nhau của đơn vị."),
    rests_on="FACT",
)


class _Deductions(NamedTuple):
    """One document's deductions by position, the later ones' criteria, and the signal's key."""

    document: DocumentRef
    codes: Sequence[str]
    points: Mapping[int, Decimal]
    criteria: Sequence[str]
    is_reprimand: bool


def deducted_twice_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for each such document and unit, sized by the repeated deductions.

    It is strong for a reprimand, and for another document if those points decide an award.
    """
    for unit in record.units.values():
        for repeat in (*_for_reprimands(unit), *_for_other_documents(unit)):
            first, *later = repeat.points.values()
            points = sum(later, NO_POINTS)
            condition = phrase("Nếu chỉ trừ một lần")
            # What would change for the unit if it got the repeated deductions back.
            stake = record.stakes.of_points(unit, -points, repeat.criteria, condition)
            changes = (change for change in unit.changes if change.position in repeat.points)
            yield TWICE.signal(
                phrase(
                    "{document} được dẫn ở {count} lần trừ điểm của {unit}: lần đầu {first} "
                    "điểm, sau đó thêm {more} điểm.",
                    document=repeat.document.printed,
                    count=len(repeat.points),
                    unit=unit.name,
                    first=first,
                    more=points,
                ),
                cluster=unit.cluster,
                units=[unit.code],
                about=[unit.code, *repeat.codes],
                positions=repeat.points,
                strong=repeat.is_reprimand or stake.decides_award,
                points=points,
                stake=stake,
                figures=[
                    SignalFigure(name="Điểm trừ lần đầu", value=first, unit=unit.code),
                    SignalFigure(name="Điểm trừ thêm", value=points, unit=unit.code),
                    *unit.figures(changes),
                ],
            )


def _for_reprimands(unit: UnitRecord) -> Iterator[_Deductions]:
    for paper in unit.reprimands:
        points = defaultdict[int, Decimal](lambda: NO_POINTS)
        for deduction in paper.deductions:
            points[deduction.position] += deduction.points
        if len(points) > 1:
            later = (
                deduction for deduction in paper.deductions if deduction.position > min(points)
            )
            criteria = sorted({code for deduction in later for code in deduction.criteria})
            codes = paper.batch, paper.code
            yield _Deductions(paper.document, codes, points, criteria, is_reprimand=True)


def _for_other_documents(unit: UnitRecord) -> Iterator[_Deductions]:
    """Yield the equal cuts that cite one document, were not reversed, and differ in their day.

    Only a reviewer's own judgement counts, and not if it was "prompted": made at the meeting, or
    after the unit's explanation or dispute.
    """
    documents: dict[str, DocumentRef] = {}
    cuts_by_day = defaultdict[tuple[str, Decimal], dict[date, ScoreChange]](dict)
    for change in unit.judged_changes:
        if change.points >= 0 or change.is_prompted:
            continue
        for document in vars(change.event.facts).get("documents") or ():
            code = paper_code(document)
            documents.setdefault(code, document)
            cuts_by_day[code, change.points].setdefault(change.on, change)
    for (code, size), by_day in cuts_by_day.items():
        cuts = [*by_day.values()]
        if len(cuts) > 1:
            cuts = [cut for cut in cuts if unit.net_by_criterion([cut]) == {cut.criterion: size}]
        if len(cuts) > 1:
            points = {cut.position: -size for cut in cuts}
            criteria = [cut.criterion for cut in cuts[1:]]
            codes = code, str(-size)
            yield _Deductions(documents[code], codes, points, criteria, is_reprimand=False)

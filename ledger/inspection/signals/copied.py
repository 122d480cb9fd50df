"""The signal COPIED: two self-scores are nearly identical, even where points were lost.

Only self-scores on the same table of criteria are compared; clusters that issued the same
criteria share a table. A unit is reported once, with the earlier self-score that is closest to
its own, so ten equal forms give nine signals and not forty-five.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import combinations
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.english.phrases import phrase
from ledger.inspection.signals.self_scores import ComparableSelfScore
from ledger.inspection.signals.view import SignalFigure, SignalKind, SignalView
from ledger.projections.day_order import day_keys

COPIED = SignalKind(
    "COPIED",
    phrase("Hai bảng tự chấm trùng nhau"),
    phrase("Mẫu tự chấm được điền sẵn; tiêu chí chỉ có ít mức điểm."),
    rests_on="FACT",
)
_FEWEST_PARTIAL = 5
"""Two self-scores must agree on at least this many partial scores (above 0, below full)."""
_STRONG_PARTIAL, _STRONG_DIFFERING = 8, 2
"""A strong signal needs at least 8 equal partial scores, and at most 2 differing criteria."""

_Marks = frozenset[int]
"""A self-score as a set of marks; a mark is an id for one pair of criterion and points."""


class _Form(NamedTuple):
    score: ComparableSelfScore
    marks: _Marks
    partial_marks: _Marks


def copied_signals(scores: Sequence[ComparableSelfScore]) -> Iterator[SignalView]:
    """Yield one signal for each unit whose self-score is nearly an earlier one."""
    tables: dict[object, list[ComparableSelfScore]] = defaultdict(list)
    for unit in scores:
        tables[tuple((leaf.code, leaf.name, leaf.max) for leaf in unit.leaves)].append(unit)
    for units in tables.values():
        leaves = units[0].leaves
        for unit, earlier, differing, partial in _closest_pairs(leaves, units):
            agreeing = len(leaves) - differing
            extent = phrase(
                "{some} trong {count}" if differing else "cả {count}",
                some=agreeing,
                count=len(leaves),
            )
            yield COPIED.signal(
                phrase(
                    "Bảng tự chấm của {unit} và {other} trùng nhau ở {where} tiêu chí, trong "
                    "đó {partial} tiêu chí không đạt điểm tối đa.",
                    unit=unit.name,
                    other=earlier.name,
                    where=extent,
                    partial=partial,
                ),
                cluster=unit.cluster,
                units=[unit.code, earlier.code],
                about=sorted((unit.code, earlier.code)),
                positions=[unit.self_score.position, earlier.self_score.position],
                strong=differing <= _STRONG_DIFFERING and partial >= _STRONG_PARTIAL,
                figures=[
                    SignalFigure(name=name, value=Decimal(count), is_count=True)
                    for name, count in (
                        ("Số tiêu chí", len(leaves)),
                        ("Số tiêu chí trùng điểm", agreeing),
                        ("Số tiêu chí trùng điểm mà không đạt tối đa", partial),
                    )
                ],
            )


def _closest_pairs(
    leaves: Sequence[Criterion], units: Sequence[ComparableSelfScore]
) -> Iterator[tuple[ComparableSelfScore, ComparableSelfScore, int, int]]:
    """Yield (unit, closest earlier unit, count of differing criteria, equal partial scores).

    To avoid comparing all pairs, self-scores are indexed by pairs of marks. Two that differ
    on at most n criteria share two of their n + 2 rarest partial marks, so only those that do
    are compared.
    """
    max_differing = len(leaves) // 5
    forms = [*_as_marks(leaves, units)]
    frequency = Counter(mark for form in forms for mark in form.partial_marks)
    forms_by_pair: dict[tuple[int, int], list[int]] = defaultdict(list)
    for index, form in enumerate(forms):
        rarest_first = sorted(form.partial_marks, key=lambda mark: (frequency[mark], mark))
        pairs = [*combinations(rarest_first[: max_differing + 2], 2)]
        candidates = {earlier for pair in pairs for earlier in forms_by_pair.get(pair, ())}
        matches = []
        for earlier in candidates:
            differing = len(form.marks - forms[earlier].marks)
            if differing > max_differing:
                continue
            shared_count = len(form.partial_marks & forms[earlier].partial_marks)
            if shared_count >= _FEWEST_PARTIAL:
                matches.append((differing, -shared_count, earlier))
        if matches:
            # The closest has the fewest differences, then shares the most, then is the oldest.
            differing, minus_shared_count, closest = min(matches)
            yield form.score, forms[closest].score, differing, -minus_shared_count
            if not differing:  # the earlier one stands for both
                continue
        for pair in pairs:
            forms_by_pair[pair].append(index)


def _as_marks(leaves: Sequence[Criterion], units: Sequence[ComparableSelfScore]) -> Iterator[_Form]:
    """Yield the self-scores that have enough partial marks, the oldest first."""
    numbers: dict[tuple[str, Decimal | None], int] = {}
    keys = day_keys(unit.self_score for unit in units)
    for unit in sorted(units, key=lambda unit: keys[unit.self_score.position]):
        marks, partial = set(), set()
        for leaf in leaves:
            points = unit.points.get(leaf.code)
            mark = numbers.setdefault((leaf.code, points), len(numbers))
            marks.add(mark)
            if points and leaf.max and 0 < points < leaf.max:
                partial.add(mark)
        if len(partial) >= _FEWEST_PARTIAL:
            yield _Form(unit, frozenset(marks), frozenset(partial))

"""The signal COPIED: two self-scores are nearly identical, even where points were lost.

Only self-scores on the same table of criteria are compared; clusters that issued the same
criteria share a table. A unit is reported once, with the earlier self-score that is closest to
its own, so ten equal forms give nine signals and not forty-five.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import combinations

from ledger.aggregates.criteria import Criterion
from ledger.english.phrases import phrase
from ledger.inspection.signals.self_scores import SentScore
from ledger.inspection.signals.view import SignalFigure, SignalKind, SignalView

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


def copied_signals(scores: Sequence[SentScore]) -> Iterator[SignalView]:
    """Yield one signal for each unit whose self-score is nearly an earlier one."""
    tables: dict[object, list[SentScore]] = defaultdict(list)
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
            yield COPIED.seen(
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
    leaves: Sequence[Criterion], units: Sequence[SentScore]
) -> Iterator[tuple[SentScore, SentScore, int, int]]:
    """Yield (unit, closest earlier unit, count of differing criteria, equal partial scores).

    To avoid comparing all pairs, self-scores are indexed by pairs of marks. Two that differ
    on at most `most` criteria share two of their `most + 2` rarest partial marks, so only
    those that do are compared.
    """
    most = len(leaves) // 5
    numbers: dict[tuple[str, Decimal | None], int] = {}
    forms: list[tuple[SentScore, _Marks, _Marks]] = []
    for unit in sorted(units, key=lambda unit: unit.self_score.order):
        marks, partial = set(), set()
        for leaf in leaves:
            points = unit.points.get(leaf.code)
            marks.add(mark := numbers.setdefault((leaf.code, points), len(numbers)))
            if points and leaf.max and 0 < points < leaf.max:
                partial.add(mark)
        if len(partial) >= _FEWEST_PARTIAL:
            forms.append((unit, frozenset(marks), frozenset(partial)))
    frequency = Counter(mark for _, _, partial in forms for mark in partial)
    forms_by_pair: dict[tuple[int, int], list[int]] = defaultdict(list)
    for index, (unit, own_marks, own_partial) in enumerate(forms):
        rarest = sorted(own_partial, key=lambda mark: (frequency[mark], mark))[: most + 2]
        pairs = [*combinations(rarest, 2)]
        candidates = {other for pair in pairs for other in forms_by_pair.get(pair, ())}
        near = [
            (differing, -shared_count, other)
            for other in candidates
            if (differing := len(own_marks - forms[other][1])) <= most
            and (shared_count := len(own_partial & forms[other][2])) >= _FEWEST_PARTIAL
        ]
        if near:
            differing, shared_count, other = min(near)
            yield unit, forms[other][0], differing, -shared_count
            if not differing:  # the earlier one stands for both
                continue
        for pair in pairs:
            forms_by_pair[pair].append(index)

"""Parse computation rules (cách tính) in criteria.csv, and results for them in self_scores.csv.

A rule turns a unit's result into points. `target 100 PX01=50` measures it against a target of 100,
or 50 for unit PX01; `each -2 start=20` takes 2 points from 20 per occurrence. The first word picks
the parser. The full notation is described in `ledger.rulebook.notation`.
"""

from collections.abc import Callable, Sequence
from typing import Any

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.rulebook.formulas import (
    Band,
    Counted,
    Graded,
    KeyPoints,
    Lookup,
    PassFail,
    Quantitative,
    Rule,
    UnitTarget,
)
from ledger.rulebook.notation import BOUNDS, FORMULAS, LOWER, SURPLUS
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import BadCell, a_code, a_measurement, cell_text, points
from ledger.tables.files.sheets import Cell

RULE_EXAMPLES = (
    "target 100 PX01=50; target 2 lower surplus:10; leader 100 PX01=50 PX03=-; "
    "lookup HTXS=60 HTT=45; bands 50=30 80=60; each -2 start=20 min=5 max=15; pass_fail"
)
COUNTED_TYPES = frozenset({"per_occurrence", "bonus", "penalty"})


def a_rule(cell: Cell, _: Answers = NOTHING_ANSWERED) -> Rule:
    """Return a rule; a counting rule has the type `per_occurrence` until its row says otherwise.

    >>> a_rule("target 100 PX01=50").target_of("PX01")
    '50'
    >>> from ledger.rulebook.notation import notation
    >>> notation(a_rule("each -2,5 start=20"))
    'each -2.50 start=20.00'
    >>> notation(a_rule("target Surplus:10% 2,5 lower"))
    'target 2.5 lower surplus:10'
    """
    word, *rest = cell_text(cell).split()
    reader = _READERS.get(word.casefold())
    if reader is None:
        raise BadCell(both("không phải là cách tính", "This is not a scoring rule."), RULE_EXAMPLES)
    return reader(rest)


def _quantitative(formula: str) -> Callable[[Sequence[str]], Rule]:
    def read(parts: Sequence[str]) -> Rule:
        lower = [part for part in parts if part.casefold() == LOWER]
        surplus = [part for part in parts if part.casefold().startswith(SURPLUS)]
        percent = "".join(surplus)[len(SURPLUS) :].removesuffix("%")
        if surplus and not re.fullmatch(r"[1-9][0-9]?|100", percent):
            raise BadCell(
                "mức thưởng vượt chỉ tiêu phải là một số nguyên từ 1 đến 100", "surplus:10"
            )
        parts = [part for part in parts if part not in {*lower, *surplus}]
        common = [part for part in parts if "=" not in part]
        if len(common) > 1:
            raise BadCell("có hai chỉ tiêu chung", RULE_EXAMPLES)
        unit_targets = [_pair(part) for part in parts if "=" in part]
        return Quantitative.model_validate(
            {
                "kind": "quantitative",
                "formula": formula,
                "target": a_measurement(common[0]) if common else None,
                "lower_is_better": True if lower else None,
                "surplus_percent": int(percent) if surplus else None,
                "targets": [
                    UnitTarget(
                        unit=a_code(unit), target=None if text == "-" else a_measurement(text)
                    )
                    for unit, text in unit_targets
                ],
            }
        )

    return read


def _lookup(parts: Sequence[str]) -> Rule:
    rows = [KeyPoints(key=a_code(k), points=points(p)) for k, p in map(_pair, parts)]
    return Lookup(kind="lookup", table=tuple(rows))


def _read_bands(parts: Sequence[str]) -> Rule:
    bands = [
        Band(at_least=a_measurement(least), points=points(text))
        for least, text in map(_pair, parts)
    ]
    return Graded(kind="graded", bands=tuple(bands))


def _read_count_rule(parts: Sequence[str]) -> Rule:
    if not parts or "=" in parts[0]:
        raise BadCell("chưa ghi điểm mỗi lần", RULE_EXAMPLES)
    bounds: dict[str, Any] = {}
    for name, value in map(_pair, parts[1:]):
        if name not in BOUNDS or BOUNDS[name] in bounds:
            raise BadCell(f"«{name}» không dùng được ở đây, hoặc ghi hai lần", RULE_EXAMPLES)
        bounds[BOUNDS[name]] = points(value)
    return Counted(kind="per_occurrence", each=points(parts[0]), **bounds)


def _pass_fail(parts: Sequence[str]) -> Rule:
    if parts:
        raise BadCell("pass_fail không ghi thêm gì", RULE_EXAMPLES)
    return PassFail(kind="pass_fail")


def _pair(part: str) -> tuple[str, str]:
    name, mark, value = part.partition("=")
    if not (name and mark and value):
        raise BadCell(f"«{part}» không có dạng tên=số", RULE_EXAMPLES)
    return name, value


_READERS: dict[str, Callable[[Sequence[str]], Rule]] = {
    **{word: _quantitative(formula) for word, formula in FORMULAS.items()},
    "lookup": _lookup,
    "bands": _read_bands,
    "each": _read_count_rule,
    "pass_fail": _pass_fail,
}


def rule_with_row_type(rule: Rule | None, kind: str | None) -> Rule | None:
    """Return a counting rule with the type of its row."""
    if isinstance(rule, Counted) and kind in COUNTED_TYPES:
        return rule.model_copy(update={"kind": kind})
    return rule


def is_measure(text: str) -> bool:
    """Return whether a result is a measured value and not a key."""
    return not text[:1].isalpha()

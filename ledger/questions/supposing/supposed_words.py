"""The answer of a what-if as a table and a heading, with which pages and the terminal begin."""

from dataclasses import replace

from ledger.english.phrases import phrase
from ledger.journal.regulations import Regulations
from ledger.questions.awarding.effect_table import EffectTable, effect_table
from ledger.questions.supposing.what_if import Supposition, UnitSupposed


def supposed_table(answer: Supposition, regulations: Regulations) -> EffectTable:
    """Return the units whose state would differ, as they are and would be; the highest award first.

    A unit is left out if only its distance to a rival would differ.
    """

    def weight(unit: UnitSupposed) -> tuple[int, bool]:
        rules = regulations.by_id(unit.after.regulation)
        ranks = {**rules.rank, **rules.grade_rank}
        highest = min((ranks.get(code, 0) for code in unit.shift.at_stake), default=len(ranks))
        return highest, unit.before.figure == unit.after.figure

    units = sorted(filter(_differs, answer.units), key=weight)
    regulation_ids = dict.fromkeys(side.regulation for u in units for side in (u.before, u.after))
    pairs = [unit.states for unit in units]
    table = effect_table(pairs, *map(regulations.by_id, regulation_ids), with_misses=True)
    return replace(table, rows=tuple(r for r in table.rows if any(cell[1:] for cell in r.cells)))


def supposed_heading(table: EffectTable) -> str:
    """Return how many units the table of a what-if has, without a full stop."""
    if not table.rows:
        return phrase("Tổng điểm, thứ hạng và kết luận về các đơn vị vẫn như hiện nay")
    return phrase("Kết quả của {count} đơn vị thay đổi", count=len(table.rows))


def _differs(unit: UnitSupposed) -> bool:
    before, after = unit.states.before, unit.states.after
    return unit.changed or replace(before, provisional=after.provisional) != after

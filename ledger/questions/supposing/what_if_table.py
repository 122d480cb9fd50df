"""Summarise a what-if (units' results before and after a hypothetical change) as a table."""

from dataclasses import replace

from ledger.english.phrases import phrase
from ledger.journal.regulations import Regulations
from ledger.questions.awarding.effect_table import EffectRow, EffectTable, effect_table
from ledger.questions.supposing.what_if import Supposition, UnitSupposed


def supposed_table(answer: Supposition, regulations: Regulations) -> EffectTable:
    """Return a before-and-after row for each unit whose result would change.

    Units with the highest award or grade at stake come first; among equals, those whose points
    change. A unit is left out if only its distance to a rival would differ.
    """

    def sort_key(unit: UnitSupposed) -> tuple[int, bool]:
        rules = regulations.by_id(unit.after.regulation)
        ranks = {**rules.rank, **rules.grade_rank}  # of awards and grades by code; 0 is the highest
        # "At stake" is what the unit has, or is tied for, either before or after but not both.
        ranks_at_stake = (ranks.get(code, 0) for code in unit.shift.at_stake)
        has_same_total = unit.before.figure == unit.after.figure
        return min(ranks_at_stake, default=len(ranks)), has_same_total

    units = sorted(filter(_differs, answer.units), key=sort_key)
    regulation_ids = dict.fromkeys(
        side.regulation for unit in units for side in (unit.before, unit.after)
    )
    state_pairs = [unit.states for unit in units]
    # `with_misses` adds a column on what keeps a unit from the next award.
    table = effect_table(state_pairs, *map(regulations.by_id, regulation_ids), with_misses=True)
    return replace(table, rows=tuple(filter(_shows_change, table.rows)))


def _shows_change(row: EffectRow) -> bool:
    # A cell holds one text if before and after agree, else two.
    return any(len(cell) > 1 for cell in row.cells)


def supposed_heading(table: EffectTable) -> str:
    """Return a sentence that says how many units' results would change, without a full stop."""
    if not table.rows:  # "Totals, ranks and conclusions stay as they are now"
        return phrase("Tổng điểm, thứ hạng và kết luận về các đơn vị vẫn như hiện nay")
    return phrase("Kết quả của {count} đơn vị thay đổi", count=len(table.rows))


def _differs(unit: UnitSupposed) -> bool:
    """Return whether a unit's result differs in more than being provisional or final."""
    before, after = unit.states.before, unit.states.after
    return unit.changed or replace(before, provisional=after.provisional) != after

"""The only wording of an effect on awards: one table, or the same cells in one line.

A cell words one part of one unit's state, before and after. It draws no conclusion from other
cells, so it cannot confuse meeting the conditions, having a slot and being granted an award.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ledger.kernel.values import viet
from ledger.questions.awarding.award_state import AwardState, StatePair
from ledger.rulebook.regulation import Regulation

_NONE = "không"
_NOMINATED, _MISSES = "Được suy tôn", "Còn thiếu"
_EMPTY = {"Có suất": "không xét theo suất"}
"""What an empty cell means in a column that is shown, if that is not «không»."""


@dataclass(frozen=True)
class EffectRow:
    """A unit's cells. A cell has one text if both states agree, and otherwise two."""

    unit: str
    cells: tuple[tuple[str, ...], ...]


@dataclass(frozen=True)
class EffectTable:
    """The rows of some units. `provisional`: the second state of one of them can still change."""

    columns: tuple[str, ...] = ()
    rows: tuple[EffectRow, ...] = ()
    provisional: bool = False

    def line(self, row: EffectRow) -> str:
        """Return a row as plain text, such as «điểm: 899,00 → 905,00; hạng: 6 → 5»."""
        cells = zip(self.columns, row.cells, strict=True)
        return "; ".join(f"{column.lower()}: {' → '.join(cell)}" for column, cell in cells)

    def lines(self, names: Mapping[str, str] | None = None) -> list[str]:
        """Return each row's line after its unit's name, or else after its code."""
        return [f"{(names or {}).get(row.unit, row.unit)} – {self.line(row)}" for row in self.rows]


def effect_table(
    pairs: Sequence[StatePair], *rules: Regulation, with_misses: bool = False
) -> EffectTable:
    """Return the table of some pairs, without the columns that are empty for all of them.

    The first of the `rules` that has an award or a grade names it. Nominations are shown only if
    a unit loses one, and what keeps a unit from the next award only `with_misses`.
    """
    sides = [(_cells(pair.before, rules), _cells(pair.after, rules)) for pair in pairs]
    hidden = set() if with_misses else {_MISSES}
    if all({*pair.before.nominated} <= {*pair.after.nominated} for pair in pairs):
        hidden.add(_NOMINATED)
    cells = [side for both in sides for side in both]
    columns = tuple(
        column
        for column in (cells[0] if cells else ())
        if column not in hidden and any(side[column] for side in cells)
    )
    rows = (
        EffectRow(
            pair.unit,
            tuple(
                tuple(dict.fromkeys(side[c] or _EMPTY.get(c, _NONE) for side in both))
                for c in columns
            ),
        )
        for pair, both in zip(pairs, sides, strict=True)
    )
    return EffectTable(columns, tuple(rows), any(pair.after.provisional for pair in pairs))


def changed_cells(before: AwardState, after: AwardState, *rules: Regulation) -> list[str]:
    """Return only the cells that differ between two states, as the parts of a line."""
    was, now = _cells(before, rules), _cells(after, rules)
    changed = (column for column in was if was[column] != now[column])
    return [f"{c.lower()}: {was[c] or _NONE} → {now[c] or _NONE}" for c in changed]


def _cells(state: AwardState, rules: Sequence[Regulation]) -> dict[str, str]:
    """Return a state's text for each column; empty where it has nothing to show."""
    names = {grade.code: grade.name for one in reversed(rules) for grade in one.grades}
    names |= {a.code: one.award_label(a.code) for one in reversed(rules) for a in one.awards}

    def name(code: str | None, note: str = "") -> str:
        label = names.get(code) or rules[0].award_label(code) if code else ""
        return f"{label} ({note})" if label and note else label

    highest = name(state.meets, "chờ thông tin" if state.waits else "")
    meets = ", ".join(filter(None, (highest, *map(name, state.titles))))
    places = [*map(name, state.places or ()), *(name(code, "ngang điểm") for code in state.tied)]
    granted = [name(c, "ngoài kết quả xét" if c in state.unfounded else "") for c in state.granted]
    granted += (name(code, "đã hủy") for code in state.cancelled)
    total = viet(state.total) + " (tạm tính)" * state.is_partly_scored
    misses = " và ".join(dict.fromkeys(obstacle.gist for obstacle in state.misses))
    return {
        "Điểm": "chưa có" if state.total is None else total,
        "Hạng": "không ở cụm, khối" if state.left else str(state.rank or "chưa xếp"),
        "Đủ điều kiện đến": meets or (_NONE if any(one.awards for one in rules) else ""),
        "Có suất": ", ".join(places) or ("" if state.places is None else _NONE),
        "Xếp loại": name(state.grade),
        "Đã xếp loại": name(state.graded),
        _NOMINATED: ", ".join(map(name, state.nominated)),
        "Đã được tặng": ", ".join(granted),
        _MISSES: misses and f"{name(state.wanted)}: {misses}",
    }

"""Display of how a change affects units' awards: a before-and-after table, or a line per unit.

All such effects are worded here. A cell describes one part of one unit's `AwardState`, such as
«hạng: 6 → 5» for its rank. It draws no conclusion from other cells, so it cannot confuse
meeting the conditions, having a slot and being granted an award.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.questions.awarding.award_state import AwardState, StatePair
from ledger.questions.quotations import award_label
from ledger.rulebook.regulation import Regulation

_NONE = both("không", "none")
_NOMINATED, _MISSES = phrase("Được suy tôn"), phrase("Còn thiếu")
_PLACES = phrase("Có suất")
_EMPTY = {_PLACES: phrase("không xét theo suất")}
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
        return join_messages("; ", (_cell_text(column, cell) for column, cell in cells))

    def lines(self, names: Mapping[str, str] | None = None) -> list[str]:
        """Return each row's line after its unit's name, or else after its code."""
        names = names or {}
        return [
            join_messages(" – ", (names.get(row.unit, row.unit), self.line(row)))
            for row in self.rows
        ]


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
    cells = [side for states in sides for side in states]
    allowed_columns = [column for column in cells[0] if column not in hidden] if cells else []
    columns = tuple(column for column in allowed_columns if any(side[column] for side in cells))
    rows = []
    for pair, states in zip(pairs, sides, strict=True):
        row_cells = []
        for column in columns:
            texts = (side[column] or _EMPTY.get(column, _NONE) for side in states)
            row_cells.append(tuple(dict.fromkeys(texts)))
        rows.append(EffectRow(pair.unit, tuple(row_cells)))
    return EffectTable(columns, tuple(rows), any(pair.after.provisional for pair in pairs))


def changed_cells(before: AwardState, after: AwardState, *rules: Regulation) -> list[str]:
    """Return only the cells that differ between two states, as the parts of a line."""
    old, new = _cells(before, rules), _cells(after, rules)
    columns = (column for column in old if old[column] != new[column])
    return [_cell_text(c, (old[c] or _NONE, new[c] or _NONE)) for c in columns]


def _cell_text(column: str, cell: Sequence[str]) -> str:
    label = both(column.lower(), prefer_english(column).lower())
    return join_messages(": ", (label, join_messages(" → ", cell)))


def _cells(state: AwardState, rules: Sequence[Regulation]) -> dict[str, str]:
    """Return a state's text for each column; empty where it has nothing to show."""
    names = {grade.code: grade.name for edition in reversed(rules) for grade in edition.grades}
    names |= {
        award.code: award_label(edition, award.code)
        for edition in reversed(rules)
        for award in edition.awards
    }

    def name(code: str | None, note: str = "") -> str:
        if not code:
            return ""
        label = names.get(code) or award_label(rules[0], code)
        return phrase("{label} ({note})", label=label, note=note) if label and note else label

    highest = name(state.meets, phrase("chờ thông tin") if state.waits else "")
    meets = join_messages(", ", filter(None, (highest, *map(name, state.titles))))
    tie_note, unfounded_note = phrase("ngang điểm"), phrase("ngoài kết quả xét")
    places = [*map(name, state.places or ()), *(name(code, tie_note) for code in state.tied)]
    grants = [
        name(code, unfounded_note if code in state.unfounded else "") for code in state.granted
    ]
    grants += (name(code, phrase("đã hủy")) for code in state.cancelled)
    total = phrase("{total} (tạm tính)" if state.is_partly_scored else "{total}", total=state.total)
    rank = str(state.rank) if state.rank else phrase("chưa xếp")
    gists = dict.fromkeys(obstacle.gist for obstacle in state.misses)
    misses = both(" và ".join(gists), " and ".join(map(prefer_english, gists)))
    return {
        phrase("Điểm"): both("chưa có", "none yet") if state.total is None else total,
        phrase("Hạng"): phrase("không ở cụm, khối") if state.left else rank,
        phrase("Đủ điều kiện đến"): meets
        or (_NONE if any(edition.awards for edition in rules) else ""),
        _PLACES: join_messages(", ", places) or ("" if state.places is None else _NONE),
        phrase("Xếp loại"): name(state.grade),
        phrase("Đã xếp loại"): name(state.graded),
        _NOMINATED: join_messages(", ", map(name, state.nominated)),
        phrase("Đã được tặng"): join_messages(", ", grants),
        _MISSES: misses and join_messages(": ", (name(state.wanted), misses)),
    }

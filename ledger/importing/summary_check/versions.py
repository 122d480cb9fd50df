"""Compare a summary (an office's spreadsheet of scores, ranks and awards) with its earlier version.

Rows are paired by the unit's name, and columns by their meaning or heading. A cell that differs, or
a row that only one version has, gives a CHANGED finding. MOVED is a mere remark on a consequence: a
unit's new rank or award, or a footer (a sum or mean) that follows its column. The findings are
added to the current `CheckedSummary`.
"""

from collections import Counter
from collections.abc import Iterable, Iterator

from ledger.importing.summary_check.findings import CheckedSummary, format_exact
from ledger.importing.summary_check.sums import final_total_column
from ledger.tables.faults import FileFault
from ledger.tables.headings import normalised_text
from ledger.tables.summary.rows import SummaryRow, SummaryTable
from ledger.text.names import bare_name

_WORDS = {"award": "đề nghị khen thưởng", "grade": "xếp loại", "reason": "ghi chú"}


def check_changes(current: CheckedSummary, earlier: CheckedSummary) -> None:
    """Find what differs from an earlier version, and who gained or lost a place or an award."""
    current.earlier_file = earlier.file
    rows = current.summary.rows + current.summary.footer_rows
    before = earlier.summary.rows + earlier.summary.footer_rows
    old_rows = dict(zip(_keys(bare_name(row.unit) for row in before), before, strict=True))
    with_keys = zip(_keys(bare_name(row.unit) for row in rows), rows, strict=True)
    pairs = {row: old_rows.pop(key) for key, row in with_keys if key in old_rows}
    tables = {(row.table, old.table): None for row, old in pairs.items()}
    column_maps = {pair: _pair_columns(current, *pair) for pair in tables}
    footer_rows = {*current.summary.footer_rows}
    changed_columns: set[tuple[SummaryTable, int]] = set()
    for row, old in pairs.items():
        current.checked_cells.update((row, column) for column in column_maps[row.table, old.table])
        for column, says in _changes(row, old, column_maps[row.table, old.table]):
            # A mean moves with its column.
            follows = row in footer_rows and (row.table, column) in changed_columns
            current.add_finding("MOVED" if follows else "CHANGED", row, column, says)
            if row not in footer_rows:
                changed_columns.add((row.table, column))
        if (total := final_total_column(row)) and (moves := [*_moves(current, row, earlier, old)]):
            current.add_finding(
                "MOVED", row, total.column_index, "so với bản trước, " + "; ".join(moves)
            )
    for row in (*(row for row in rows if row not in pairs), *old_rows.values()):
        # "Not in the earlier version", or "no longer in the later one".
        says = "bản trước không có" if row.table.file == current.file else "bản sau không còn"
        current.add_finding("CHANGED", row, min(row.table.columns.indexes_of("unit")), says)


def _pair_columns(
    summary: CheckedSummary, table: SummaryTable, other: SummaryTable
) -> dict[int, int]:
    """Return where each column stands in the other table; ask about those that only one has."""
    columns, other_columns = _columns(table), _columns(other)
    lone_headings = []
    for side, side_columns, others in (
        (table, columns, other_columns),
        (other, other_columns, columns),
    ):
        if alone := [
            side.columns.header.quoted_heading(index)
            for key, index in side_columns.items()
            if key not in others
        ]:
            summary.unchecked.append(f"thay đổi ở {', '.join(alone)}: chỉ {side.file} có")
            lone_headings += alone
    if lone_headings:
        says = (
            f"chưa so được {', '.join(lone_headings)}, vì chỉ một bản có; có cột nào đổi tên không"
        )
        summary.doubts.append(FileFault(table.file, 0, "", says, sheet=table.sheet.name))
    return {index: other_columns[key] for key, index in columns.items() if key in other_columns}


def _changes(
    row: SummaryRow, old: SummaryRow, column_map: dict[int, int]
) -> Iterator[tuple[int, str]]:
    """Yield each column in which a row differs from what it was, and how."""
    for index, old_at in column_map.items():
        if (before := _content(old, old_at)) != (now := _content(row, index)):
            yield index, f"{row.table.columns.header.quoted_heading(index)} từ {before} thành {now}"
    cluster_indexes = row.table.columns.indexes_of("cluster")
    if cluster_indexes and normalised_text(old.cluster) != normalised_text(row.cluster):
        yield cluster_indexes[0], f"từ «{old.cluster}» sang «{row.cluster}»"
    for column, label in _WORDS.items():
        old_text = old.text_in(column)
        new_text = row.text_in(column)
        if normalised_text(old_text) != normalised_text(new_text) and (
            column_indexes := row.table.columns.indexes_of(column)
        ):
            # The column that holds the row's text; without a text, the first column of this kind.
            index = row.words.get(column, column_indexes)[0]
            yield index, f"{label} từ «{old_text or 'không'}» thành «{new_text or 'không'}»"


def _content(row: SummaryRow, column: int) -> str:
    text = (
        row.unreadable_cells[column].found
        if column in row.unreadable_cells
        else row.texts.get(column)
    )
    return (
        f"«{text}»" if text and column not in row.figures else format_exact(row.figures.get(column))
    )


def _keys(names: Iterable[str]) -> Iterator[tuple[str, int]]:
    """Yield each name with how often it has occurred, so that equal ones pair up in order."""
    counts: Counter[str] = Counter()
    for name in names:
        counts[name] += 1
        yield name, counts[name]


def _columns(table: SummaryTable) -> dict[tuple[str, int], int]:
    """Return each column's index by (label, occurrence), the key that pairs it across versions."""
    header = table.columns.header
    labels = {
        index: normalised_text(heading)
        for index, heading in enumerate(header.headings)
        if heading and index not in header.places.values()
    }
    labels |= {
        column.column_index: f"{column.layer} {normalised_text(column.group)}"
        for column in table.columns.figures.values()
    }
    labels |= dict.fromkeys(table.columns.indexes_of("rank"), "rank")
    return dict(zip(_keys(labels.values()), labels, strict=True))


def _moves(
    current: CheckedSummary, row: SummaryRow, earlier: CheckedSummary, old: SummaryRow
) -> Iterator[str]:
    """Yield messages on how a unit's rank, earned grade and awards, and proposal have changed."""
    before = earlier.places.get(old)
    now = current.places.get(row)
    if before and now and before != now:
        yield f"từ thứ {before} {'lên' if now < before else 'xuống'} thứ {now}"
    had = earlier.allowed.get(old, [])
    has = current.allowed.get(row, [])
    yield from (f"nay đạt {name}" for name in has if name not in had)
    yield from (f"không còn đạt {name}" for name in had if name not in has)
    old_award = old.text_in("award")
    new_award = row.text_in("award")
    if normalised_text(old_award) != normalised_text(new_award):
        if new_award:
            yield f"được đề nghị {new_award}"
        if old_award:
            yield f"mất đề nghị {old_award}"

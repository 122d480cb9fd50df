"""Compare a summary with its earlier version."""

from collections import Counter
from collections.abc import Iterable, Iterator

from ledger.importing.summary_check.findings import CheckedSummary, exactly
from ledger.importing.summary_check.sums import total_of
from ledger.tables.faults import FileFault
from ledger.tables.headings import plain
from ledger.tables.summary.rows import SummaryRow, SummaryTable
from ledger.text.names import bare_name

_WORDS = {"award": "đề nghị khen thưởng", "grade": "xếp loại", "reason": "ghi chú"}


def check_changes(current: CheckedSummary, earlier: CheckedSummary) -> None:
    """Find what differs from an earlier version, and who gained or lost a place or an award."""
    current.earlier, rows = earlier.file, current.summary.rows + current.summary.feet
    before = earlier.summary.rows + earlier.summary.feet
    old_rows = dict(zip(_keys(bare_name(row.unit) for row in before), before, strict=True))
    with_keys = zip(_keys(bare_name(row.unit) for row in rows), rows, strict=True)
    pairs = {row: old_rows.pop(key) for key, row in with_keys if key in old_rows}
    tables = {(row.table, old.table): None for row, old in pairs.items()}
    column_maps = {pair: _pair_columns(current, *pair) for pair in tables}
    feet, changed_columns = {*current.summary.feet}, set[tuple[SummaryTable, int]]()
    for row, old in pairs.items():
        current.covered.update((row, column) for column in column_maps[row.table, old.table])
        for column, says in _changes(row, old, column_maps[row.table, old.table]):
            # A mean moves with its column.
            follows = row in feet and (row.table, column) in changed_columns
            current.find("MOVED" if follows else "CHANGED", row, column, says)
            changed_columns |= set() if row in feet else {(row.table, column)}
        if (total := total_of(row)) and (moves := [*_moves(current, row, earlier, old)]):
            current.find("MOVED", row, total.at, "so với bản trước, " + "; ".join(moves))
    for row in (*(row for row in rows if row not in pairs), *old_rows.values()):
        says = "bản trước không có" if row.table.file == current.file else "bản sau không còn"
        current.find("CHANGED", row, min(row.table.columns.all_of("unit")), says)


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
    if (places := row.table.columns.all_of("cluster")) and plain(old.cluster) != plain(row.cluster):
        yield places[0], f"từ «{old.cluster}» sang «{row.cluster}»"
    for column, label in _WORDS.items():
        old_text = old.text_in(column)
        new_text = row.text_in(column)
        if plain(old_text) != plain(new_text) and (places := row.table.columns.all_of(column)):
            index = row.words.get(column, places)[0]
            yield index, f"{label} từ «{old_text or 'không'}» thành «{new_text or 'không'}»"


def _content(row: SummaryRow, column: int) -> str:
    text = row.broken[column].found if column in row.broken else row.texts.get(column)
    return f"«{text}»" if text and column not in row.figures else exactly(row.figures.get(column))


def _keys(names: Iterable[str]) -> Iterator[tuple[str, int]]:
    """Yield each name with how often it has occurred, so that equal ones pair up in order."""
    counts: Counter[str] = Counter()
    for name in names:
        counts[name] += 1
        yield name, counts[name]


def _columns(table: SummaryTable) -> dict[tuple[str, int], int]:
    """Return the places of the columns, by what they are about."""
    header = table.columns.header
    labels = {
        index: plain(heading)
        for index, heading in enumerate(header.headings)
        if heading and index not in header.places.values()
    }
    labels |= {c.at: f"{c.layer} {plain(c.group)}" for c in table.columns.figures.values()}
    labels |= dict.fromkeys(table.columns.all_of("rank"), "rank")
    return dict(zip(_keys(labels.values()), labels, strict=True))


def _moves(
    current: CheckedSummary, row: SummaryRow, earlier: CheckedSummary, old: SummaryRow
) -> Iterator[str]:
    before = earlier.places.get(old)
    now = current.places.get(row)
    if before and now and before != now:
        yield f"từ thứ {before} {'lên' if now < before else 'xuống'} thứ {now}"
    had = earlier.allowed.get(old, [])
    has = current.allowed.get(row, [])
    yield from (f"nay đạt {name}" for name in has if name not in had)
    yield from (f"không còn đạt {name}" for name in had if name not in has)
    if plain(old.text_in("award")) != plain(row.text_in("award")):
        yield from (f"được đề nghị {name}" for name in [row.text_in("award")] if name)
        yield from (f"mất đề nghị {name}" for name in [old.text_in("award")] if name)

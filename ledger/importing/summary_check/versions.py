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


def check_changes(checked: CheckedSummary, earlier: CheckedSummary) -> None:
    """Find what differs from an earlier version, and who gained or lost a place or an award."""
    checked.earlier, rows = earlier.file, checked.summary.rows + checked.summary.feet
    before = earlier.summary.rows + earlier.summary.feet
    was = dict(zip(_keys(bare_name(row.unit) for row in before), before, strict=True))
    keyed = zip(_keys(bare_name(row.unit) for row in rows), rows, strict=True)
    pairs = {row: was.pop(key) for key, row in keyed if key in was}
    tables = {(row.table, old.table): None for row, old in pairs.items()}
    alike = {pair: _alike(checked, *pair) for pair in tables}
    feet, changed = {*checked.summary.feet}, set[tuple[SummaryTable, int]]()
    for row, old in pairs.items():
        checked.covered.update((row, at) for at in alike[row.table, old.table])
        for at, says in _changes(row, old, alike[row.table, old.table]):
            follows = row in feet and (row.table, at) in changed  # a mean moves with its column
            checked.find("MOVED" if follows else "CHANGED", row, at, says)
            changed |= set() if row in feet else {(row.table, at)}
        if (total := total_of(row)) and (moves := [*_moves(checked, row, earlier, old)]):
            checked.find("MOVED", row, total.at, "so với bản trước, " + "; ".join(moves))
    for row in (*(row for row in rows if row not in pairs), *was.values()):
        says = "bản trước không có" if row.table.file == checked.file else "bản sau không còn"
        checked.find("CHANGED", row, min(row.table.columns.all_of("unit")), says)


def _alike(summary: CheckedSummary, table: SummaryTable, other: SummaryTable) -> dict[int, int]:
    """Return where each column stands in the other table; ask about those that only one has."""
    ours, theirs = _columns(table), _columns(other)
    unpaired = []
    for one, own, others in ((table, ours, theirs), (other, theirs, ours)):
        if alone := [one.columns.header.named(at) for key, at in own.items() if key not in others]:
            summary.unchecked.append(f"thay đổi ở {', '.join(alone)}: chỉ {one.file} có")
            unpaired += alone
    if unpaired:
        says = f"chưa so được {', '.join(unpaired)}, vì chỉ một bản có; có cột nào đổi tên không"
        summary.doubts.append(FileFault(table.file, 0, "", says, sheet=table.sheet.name))
    return {at: theirs[key] for key, at in ours.items() if key in theirs}


def _changes(row: SummaryRow, old: SummaryRow, alike: dict[int, int]) -> Iterator[tuple[int, str]]:
    """Yield each column in which a row differs from what it was, and how."""
    for at, old_at in alike.items():
        if (before := _content(old, old_at)) != (now := _content(row, at)):
            yield at, f"{row.table.columns.header.named(at)} từ {before} thành {now}"
    if (places := row.table.columns.all_of("cluster")) and plain(old.cluster) != plain(row.cluster):
        yield places[0], f"từ «{old.cluster}» sang «{row.cluster}»"
    for column, called in _WORDS.items():
        said = old.said(column)
        says = row.said(column)
        if plain(said) != plain(says) and (places := row.table.columns.all_of(column)):
            at = row.words.get(column, places)[0]
            yield at, f"{called} từ «{said or 'không'}» thành «{says or 'không'}»"


def _content(row: SummaryRow, at: int) -> str:
    text = row.broken[at].found if at in row.broken else row.texts.get(at)
    return f"«{text}»" if text and at not in row.figures else exactly(row.figures.get(at))


def _keys(names: Iterable[str]) -> Iterator[tuple[str, int]]:
    """Yield each name with how often it has occurred, so that equal ones pair up in order."""
    seen: Counter[str] = Counter()
    for name in names:
        seen[name] += 1
        yield name, seen[name]


def _columns(table: SummaryTable) -> dict[tuple[str, int], int]:
    """Return the places of the columns, by what they are about."""
    header = table.columns.header
    about = {
        at: plain(h)
        for at, h in enumerate(header.headings)
        if h and at not in header.places.values()
    }
    about |= {c.at: f"{c.layer} {plain(c.group)}" for c in table.columns.figures.values()}
    about |= dict.fromkeys(table.columns.all_of("rank"), "rank")
    return dict(zip(_keys(about.values()), about, strict=True))


def _moves(
    checked: CheckedSummary, row: SummaryRow, earlier: CheckedSummary, old: SummaryRow
) -> Iterator[str]:
    before = earlier.places.get(old)
    now = checked.places.get(row)
    if before and now and before != now:
        yield f"từ thứ {before} {'lên' if now < before else 'xuống'} thứ {now}"
    had = earlier.allowed.get(old, [])
    has = checked.allowed.get(row, [])
    yield from (f"nay đạt {name}" for name in has if name not in had)
    yield from (f"không còn đạt {name}" for name in had if name not in has)
    if plain(old.said("award")) != plain(row.said("award")):
        yield from (f"được đề nghị {name}" for name in [row.said("award")] if name)
        yield from (f"mất đề nghị {name}" for name in [old.said("award")] if name)

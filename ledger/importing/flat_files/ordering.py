"""Put the rows of a folder in the order in which their facts happened.

Rows are sorted by day, and within a day by table. That leaves open the order of two changes
to one criterion on one day, which matters because the last one wins. It is inferred from
the rows' content or from the direction in which the table's dates run, or the user is asked.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import groupby, pairwise, permutations

from ledger.importing.flat_files.facts import FILES, RecordedFact, Row
from ledger.kernel.bilingual import both
from ledger.tables.answers import Answers
from ledger.tables.candidates import choose
from ledger.tables.faults import FileFault
from ledger.tables.questions import CHOICE
from ledger.tables.table import TableReading

_DOWN, _UP = "down", "up"
_MOST_PERMUTED = 6
"""Up to this many rows, every order is tried; beyond it, only the given order and its reverse."""
_DIRECTIONS = {
    _DOWN: both("dòng dưới là việc sau", "a lower row happened later"),
    _UP: both("dòng trên là việc sau", "a higher row happened later"),
}


def in_order(
    rows: Sequence[Row], recorded: Mapping[Row, RecordedFact], answers: Answers
) -> tuple[list[Row], list[FileFault]]:
    """Return the rows in order, and a question for each day whose order is unknown.

    `rows` are as in their files. `recorded` has the facts of those that the ledger already holds.
    """
    directions = {file: _direction([row for row in rows if row.file == file]) for file in FILES}
    turns = {row: -n if directions[row.file] == _UP else n for n, row in enumerate(rows)}
    rivals = defaultdict[object, list[Row]](list)
    for row in rows:
        rivals[row.key.file, row.key.unit, row.key.topic, row.key.day].append(row)
    questions = list[FileFault]()
    for group in rivals.values():
        if not group[0].key.day or len({row.values for row in group}) == 1:
            continue
        by_turn = sorted(group, key=turns.__getitem__)
        evident = _by_content(by_turn) or (by_turn if directions[group[0].file] else None)
        order = evident or _by_answer(group, recorded, answers, questions)
        # Deal the group's sort positions out again, in the order that was found.
        turns |= zip(order, [turns[row] for row in by_turn], strict=True)

    def sort_key(row: Row) -> tuple[object, ...]:
        # Only a row that follows the figure of a group or of the total says whether it itemises it.
        follows_group = row["itemises"] is not None and not directions[row.file]
        return row.day, FILES.index(row.file), follows_group, turns[row]

    return sorted(rows, key=sort_key), questions


def _direction(rows: Sequence[Row]) -> str | None:
    """Return in which direction a table's days run, as a whole or within each unit's block.

    One step back does not make a table run upwards, since a forgotten row is added at the end.
    """
    steps = [(a, b) for a, b in pairwise(rows) if a.day != b.day]
    blocks = [unit for unit, _ in groupby(row["unit"] for row in rows)]
    within_units = [(a, b) for a, b in steps if a["unit"] == b["unit"]]
    for pairs in (steps, within_units if len(blocks) == len({*blocks}) else []):
        if pairs and all(a.day < b.day for a, b in pairs):
            return _DOWN
        if pairs[1:] and all(a.day > b.day for a, b in pairs):
            return _UP
    return None


def _by_content(rows: Sequence[Row]) -> list[Row] | None:
    """Return rows in the only order that their times, statuses or starting points allow."""
    by_time = {time: row for row in rows if (time := dict(row.source.times).get(row.day_column))}
    if len(by_time) == len(rows):
        return [by_time[time] for time in sorted(by_time)]
    provisional = [row for row in rows if row["status"] == "PROVISIONAL"]
    if len(provisional) == 1 == len(rows) - 1:
        return sorted(rows, key=lambda row: row not in provisional)
    # Look for the order in which the rows chain: each starts from the points of the one before.
    orders = permutations(rows) if len(rows) <= _MOST_PERMUTED else (rows, rows[::-1])
    by_links = defaultdict[int, list[Sequence[Row]]](list)
    for order in orders:
        links = [b["from_points"] == a["to_points"] for a, b in pairwise(order) if _has_start(b)]
        if all(links):
            by_links[len(links)].append(order)
    best = by_links[max(by_links, default=0)]
    return [*best[0]] if len(best) == 1 else None


def _has_start(row: Row) -> bool:
    return row["from_points"] is not None


def _by_answer(
    rows: Sequence[Row],
    recorded: Mapping[Row, RecordedFact],
    answers: Answers,
    questions: list[FileFault],
) -> Sequence[Row]:
    """Return rows in the order that a person chose, now or in an earlier load; or else ask."""
    first, last = rows[0], rows[-1]
    lines = ", ".join(str(row.source.line) for row in rows)
    says = both(
        f"các dòng {lines} cùng ngày, cùng việc; không rõ dòng nào là việc sau",
        f"Rows {lines} change the same thing on one day, and nothing shows which came last.",
    )
    remedy = both("ghi from_points", "from_points in these rows") if first.sets_points else None
    reading = TableReading(first.table.layout, first.table.file, answers)
    question = both("Dòng nào là việc sau?", "Which row happened later?")
    key = f"{CHOICE}order-{first.file.partition('.')[0]}"
    if answer := choose(
        reading, last.remark(last.day_column, says, remedy), question, _DIRECTIONS, key
    ):
        return rows if answer == _DOWN else rows[::-1]
    if all(row in recorded for row in rows):
        return sorted(rows, key=lambda row: recorded[row].event.order)
    questions += reading.faults
    return rows

"""Sort the rows of an imported folder of tables into the order in which their facts happened.

Rows are sorted by day, and within a day by table. That leaves open the order of two changes
to one criterion on one day, which matters because the last one wins. It is inferred from the rows'
content: a change from 10 to 8 precedes one from 8 to 7. Failing that, it follows the direction in
which the table's dates run (`_DOWN` if lower rows are later), or else the user is asked.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import groupby, pairwise, permutations

from ledger.importing.flat_files.facts import FILES, RecordedFact, Row
from ledger.kernel.bilingual import both
from ledger.tables.answers import Answers
from ledger.tables.choice_questions import choose
from ledger.tables.faults import FileFault
from ledger.tables.questions import CHOICE_PREFIX
from ledger.tables.table import TableReading

_DOWN, _UP = "down", "up"
_MOST_PERMUTED = 6
"""Up to this many rows, every order is tried; beyond it, only the given order and its reverse."""
_DIRECTIONS = {
    _DOWN: both("dòng dưới là việc sau", "a lower row happened later"),
    _UP: both("dòng trên là việc sau", "a higher row happened later"),
}


def order_rows(
    rows: Sequence[Row], recorded: Mapping[Row, RecordedFact], answers: Answers
) -> tuple[list[Row], list[FileFault]]:
    """Return the rows in order, and a question for each day whose order is unknown.

    `rows` are as in their files. `recorded` has the facts of those that the ledger already holds.
    """
    directions = {file: _direction([row for row in rows if row.file == file]) for file in FILES}
    sort_positions = {row: -n if directions[row.file] == _UP else n for n, row in enumerate(rows)}
    same_day_changes = defaultdict[object, list[Row]](list)
    for row in rows:
        same_day_changes[row.key.file, row.key.unit, row.key.topic, row.key.day].append(row)
    questions = list[FileFault]()
    for group in same_day_changes.values():
        if not group[0].key.day:  # reprimands and withdrawals, which do not overwrite each other
            continue
        if len({row.values for row in group}) == 1:  # any order gives the same result
            continue
        by_position = sorted(group, key=sort_positions.__getitem__)
        order: Sequence[Row] | None = _order_by_content(by_position)
        if not order and directions[group[0].file]:
            order = by_position
        if not order:
            order = _order_by_answer(group, recorded, answers, questions)
        # Deal the group's sort positions out again, in the order that was found.
        sort_positions |= zip(order, [sort_positions[row] for row in by_position], strict=True)

    def sort_key(row: Row) -> tuple[object, ...]:
        # The column `itemises` says whether a row details an earlier change to a whole group of
        # criteria, or to the total. So a row that fills it in must come after that change.
        follows_group = row["itemises"] is not None and not directions[row.file]
        return row.day, FILES.index(row.file), follows_group, sort_positions[row]

    return sorted(rows, key=sort_key), questions


def _direction(rows: Sequence[Row]) -> str | None:
    """Return in which direction a table's days run, as a whole or within each unit's block.

    One step back does not make a table run upwards, since a forgotten row is added at the end.
    """
    all_steps = [(upper, lower) for upper, lower in pairwise(rows) if upper.day != lower.day]
    blocks = [unit for unit, _ in groupby(row["unit"] for row in rows)]
    has_one_block_per_unit = len(blocks) == len({*blocks})
    unit_steps = [(upper, lower) for upper, lower in all_steps if upper["unit"] == lower["unit"]]
    for steps in (all_steps, unit_steps if has_one_block_per_unit else []):
        if steps and all(upper.day < lower.day for upper, lower in steps):
            return _DOWN
        if len(steps) > 1 and all(upper.day > lower.day for upper, lower in steps):
            return _UP
    return None


def _order_by_content(rows: Sequence[Row]) -> list[Row] | None:
    """Return rows in the only order that their times, statuses or starting points allow."""
    # `source.times` has the time of day of each date cell that includes one.
    by_time = {time: row for row in rows if (time := dict(row.source.times).get(row.day_column))}
    if len(by_time) == len(rows):
        return [by_time[time] for time in sorted(by_time)]
    provisional = [row for row in rows if row["status"] == "PROVISIONAL"]
    if len(rows) - 1 == len(provisional) == 1:  # of two rows, the provisional one is the earlier
        return sorted(rows, key=lambda row: row not in provisional)
    return _order_by_chained_points(rows)


def _order_by_chained_points(rows: Sequence[Row]) -> list[Row] | None:
    """Return the order in which rows start from the points of the row before; None if ambiguous.

    A row without starting points fits anywhere, so the order with the most links wins.
    """
    orders = permutations(rows) if len(rows) <= _MOST_PERMUTED else (rows, rows[::-1])
    orders_by_link_count = defaultdict[int, list[Sequence[Row]]](list)
    for order in orders:
        links = [
            later["from_points"] == earlier["to_points"]
            for earlier, later in pairwise(order)
            if later["from_points"] is not None
        ]
        if all(links):
            orders_by_link_count[len(links)].append(order)
    best_orders = orders_by_link_count[max(orders_by_link_count, default=0)]
    return [*best_orders[0]] if len(best_orders) == 1 else None


def _order_by_answer(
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
    key = f"{CHOICE_PREFIX}order-{first.file.partition('.')[0]}"
    fault = last.remark(last.day_column, says, remedy)
    if answer := choose(reading, fault, question, _DIRECTIONS, key):
        return rows if answer == _DOWN else rows[::-1]
    if all(row in recorded for row in rows):
        return sorted(rows, key=lambda row: recorded[row].event.order)
    questions += reading.faults
    return rows

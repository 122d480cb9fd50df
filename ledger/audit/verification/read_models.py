"""Verify the read models by comparing them with a fresh fold of the events.

The fold is written to temporary tables (`FRESH`), and compared with those in use (`LIVE`). A row's
`position` is that of the event that last changed it. `compare_rows` finds missing and different
rows, and comparing its count with `count_rows` shows whether there are surplus ones.
`check_read_models` is the full comparison in both directions, which also names the surplus rows.
"""

from collections.abc import Callable, Collection, Container, Iterable, Iterator, Sequence
from functools import partial
from itertools import groupby
from operator import itemgetter

from psycopg import Connection
from psycopg.rows import TupleRow
from psycopg.sql import SQL, Composed, Identifier

from ledger.audit.verification.finding import Discrepancy
from ledger.journal.checking.checked_reads import Histories
from ledger.journal.mapper import decode
from ledger.journal.server.connecting import is_standby
from ledger.kernel.bilingual import both
from ledger.projections.folding import EVERYTHING, CopyBuffers, fold_spans
from ledger.projections.projection import Table
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.tables import FRESH, LIVE, all_tables, has_stale_tables


def count_rows(
    connection: Connection[TupleRow], after: int, without: Container[str] = ()
) -> dict[str, int]:
    """Count each live table's rows with a position above `after`, except tables in `without`."""
    tables = [table for table in all_tables(PROJECTIONS) if table.name not in without]
    query = SQL(" union all ").join(
        SQL("select {}::text, count(*) from {} where position > {}").format(
            table.name, LIVE.of(table), after
        )
        for table in tables
    )
    return dict(connection.execute(query).fetchall()) if tables else {}


def compare_rows(
    connection: Connection[TupleRow], table: Table, after: int
) -> tuple[list[Discrepancy], int]:
    """Find up to ten rows of a fresh fold that the live table lacks or has with other values.

    Also return how many of the fresh rows with a position above `after` are in the live table. If
    the live table has more such rows, no event accounts for the surplus.
    """

    def columns(alias: str, names: Sequence[str]) -> Composed:
        return SQL(", ").join(Identifier(alias, name) for name in names)

    differing = SQL(  # column by column: PostgreSQL compares whole rows half as fast
        "select l.position is null,"
        " count(*) filter (where l.position is null and f.position > {after}) over (), {keys}"
        " from {fresh} f left join {live} l on ({keys}) = ({live_keys}) where l.position is null"
        " or row({row}) is distinct from row({live_row}) order by {keys} limit 10"
    ).format(
        after=after,
        keys=columns("f", table.keys),
        live_keys=columns("l", table.keys),
        row=columns("f", table.names[table.key :]),
        live_row=columns("l", table.names[table.key :]),
        fresh=FRESH.of(table),
        live=LIVE.of(table),
    )
    differences = connection.execute(differing).fetchall()
    findings = [
        Discrepancy(
            "read models",
            f"{table.name} {tuple(key)}",
            both(
                f"{'thiếu so với' if missing else 'khác với'} dựng lại từ đầu",
                "This differs from what a rebuild gives.",
            ),
        )
        for missing, _, *key in differences
    ]
    row = connection.execute(
        SQL("select count(*) from {} where position > {}").format(FRESH.of(table), after)
    ).fetchone()
    fresh_count = row[0] if row else 0
    missing_count = differences[0][1] if differences else 0  # every row repeats this total
    return findings, fresh_count - missing_count


def can_compare(connection: Connection[TupleRow]) -> bool:
    """Return False on a standby server, or if another release built the read models' tables."""
    return not (is_standby(connection) or has_stale_tables(connection, PROJECTIONS))


def unchecked_histories(
    lost_streams: Collection[str], _connection: Connection[TupleRow], rows: Iterable[TupleRow]
) -> Histories:
    """Yield each stream's decoded events without checking them, skipping `lost_streams`.

    The verifier reports forgeries elsewhere, and must not stop at one here.
    """
    for stream, stream_rows in groupby(rows, itemgetter(2)):
        if stream not in lost_streams:
            yield stream, [decode(*row[:2]) for row in stream_rows]


def check_read_models(
    connection: Connection[TupleRow], head: int, lost_streams: Collection[str] = ()
) -> Iterator[Discrepancy]:
    """Fold all events and find missing, different and surplus rows in the live tables.

    Reports up to ten rows per table in each direction. Rolls the connection's transaction back.
    """
    tables = all_tables(PROJECTIONS)
    for table in tables:  # without a key: events that somebody forged may give a row twice
        connection.execute(SQL("create table {} (like {})").format(FRESH.of(table), LIVE.of(table)))
    no_progress: Callable[[int], None] = lambda _: None  # noqa: E731 — typed
    copies = CopyBuffers(connection, tables, FRESH)
    fold_spans(
        connection,
        copies,
        PROJECTIONS,
        head,
        [EVERYTHING],
        no_progress,
        partial(unchecked_histories, lost_streams),
    )
    for table in tables:
        keys = SQL(", ").join(map(Identifier, table.keys))
        difference = SQL(
            "select {keys} from (select * from {a} except all select * from {b}) d"
            " order by {keys} limit 10"
        )
        english = "This differs from what a rebuild gives."
        live = LIVE.of(table)
        fresh = FRESH.of(table)
        for says, source, other in (
            (both("khác với, hoặc thừa so với, dựng lại từ đầu", english), live, fresh),
            (both("thiếu so với dựng lại từ đầu", english), fresh, live),
        ):
            for key in connection.execute(difference.format(keys=keys, a=source, b=other)):
                yield Discrepancy("read models", f"{table.name} {key}", says)
    connection.rollback()

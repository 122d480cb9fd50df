"""Add signed log entries to an old ledger whose events were recorded before signing existed.

An entry is the signed record that commits to one event (see `entries.py`). All are written in one
transaction that holds the append lock, so no event is recorded meanwhile. After a crash nothing has
changed.
"""

from collections.abc import Callable, Iterator, Sequence
from datetime import datetime
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.aggregates.log import Older
from ledger.journal.inserting import Command, PositionSpan, insert
from ledger.journal.mapper import Stored
from ledger.journal.recorder import LedgerRecorder
from ledger.journal.statements import write_together
from ledger.journal.writers import LIMIT_LOCK_WAIT
from ledger.kernel.events import AnyRecorded
from ledger.proofs.merkle.reading import base64_of
from ledger.proofs.merkle.tree import Frontier

BATCH = 1_000


class NothingOlder(Exception):
    """Every event has an entry already, or there is no event; nothing was recorded."""


Sealing = Callable[[Older, int, datetime], tuple[Sequence[AnyRecorded], Sequence[Stored]]]
"""Builds the event that announces the signing, as envelopes and as rows to store.

Its arguments are a summary of the new entries, and the event's position and recording time.
"""


def begin_entries(
    recorder: LedgerRecorder, stream: str, sealing: Sealing, command: Command | None
) -> Sequence[AnyRecorded]:
    """Sign an entry for every event, and record one more event about it on a new stream.

    Raises NothingOlder if the ledger is empty, or its events have entries already.
    """
    entries = recorder.entries
    entries.ready()
    with recorder.writing() as connection, connection.transaction():
        connection.execute(f"select {LIMIT_LOCK_WAIT}")
        cursor = connection.cursor(row_factory=tuple_row)
        cursor.execute(
            "select head, at, exists (select from ledger.entries) from ledger.advance(1)"
        )
        ((head, now, has_entries),) = cursor.fetchall()
        if has_entries or head == 1:
            raise NothingOlder
        entries.begin(head)
        tree = Frontier()
        for batch in entries.older(_pages(connection, head)):
            write_together(cursor, batch.writes())
            tree.append_many(b"".join(leaf for _, _, leaf in batch.entries))
        key = entries.key
        older = Older(key.origin, key.vkey, tree.size, base64_of(tree.root()))
        recorded, rows = sealing(older, head, now)
        entries.look(cursor, {stream: ()})
        last = entries.made(cursor, rows)
        insert(cursor, rows, command, PositionSpan(head, head), last.writes())
        recorder.read_models.write(cursor, {stream: ()}, recorded)
    entries.promise(last)
    return recorded


def wanting(recorder: LedgerRecorder) -> bool:
    """Return whether the ledger has events and none of them has an entry."""
    with recorder.connection() as connection:
        cursor = connection.cursor(row_factory=tuple_row)
        cursor.execute(
            "select exists (select from ledger.events) and not exists (select from ledger.entries)"
        )
        return bool(next(iter(cursor.fetchall()))[0])


def _pages(connection: Connection[Any], before: int) -> Iterator[list[Stored]]:
    """Yield all events before a position, in order, in pages."""
    with connection.cursor(name="older", row_factory=tuple_row, binary=True) as cursor:
        cursor.execute(
            "select originator_id, originator_version, topic, state, notification_id, recorded_at,"
            " on_day, salt, null, null from ledger.events where notification_id < %s"
            " order by notification_id",
            (before,),
        )
        while page := cursor.fetchmany(BATCH):
            yield [Stored(*row) for row in page]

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

from ledger.aggregates.log import PreSigningEvents
from ledger.journal.inserting import Command, PositionSpan, insert
from ledger.journal.mapper import Stored
from ledger.journal.recorder import LedgerRecorder
from ledger.journal.statements import write_together
from ledger.journal.writers import LIMIT_LOCK_WAIT
from ledger.kernel.events import AnyRecorded
from ledger.proofs.merkle.strict_parsing import base64_of
from ledger.proofs.merkle.tree import Frontier

BATCH = 1_000


class NothingToSign(Exception):
    """Every event has an entry already, or there is no event; nothing was recorded."""


Sealing = Callable[
    [PreSigningEvents, int, datetime], tuple[Sequence[AnyRecorded], Sequence[Stored]]
]
"""Builds the event that announces the signing, as envelopes and as rows to store.

Its arguments are a summary of the new entries, and the event's position and recording time.
"""


def begin_entries(
    recorder: LedgerRecorder, stream: str, sealing: Sealing, command: Command | None
) -> Sequence[AnyRecorded]:
    """Sign an entry for every event, and record one more event about it on a new stream.

    Raises NothingToSign if the ledger is empty, or its events have entries already.
    """
    entries = recorder.entries
    entries.expect_ready()
    with recorder.writing() as connection, connection.transaction():
        connection.execute(f"select {LIMIT_LOCK_WAIT}")
        cursor = connection.cursor(row_factory=tuple_row)
        # `advance` takes the append lock, and reserves the position `head` for the new event.
        cursor.execute(
            "select head, at, exists (select from ledger.entries) from ledger.advance(1)"
        )
        ((head, now, has_entries),) = cursor.fetchall()
        if has_entries or head == 1:
            raise NothingToSign
        entries.begin(head)
        tree = Frontier()  # computes the Merkle root of the old events' entries
        for batch in entries.sign_existing(_pages(connection, head)):
            write_together(cursor, batch.writes())
            tree.append_many(b"".join(leaf for _, _, leaf in batch.entries))
        key = entries.key
        older = PreSigningEvents(key.origin, key.vkey, tree.size, base64_of(tree.root()))
        recorded, rows = sealing(older, head, now)
        entries.read_chain_ends(cursor, {stream: ()})
        last = entries.sign_new(cursor, rows)
        insert(cursor, rows, command, PositionSpan(head, head), last.writes())
        recorder.read_models.write(cursor, {stream: ()}, recorded)
    entries.promise(last)  # notes it outside the database, so that a deletion can be detected
    return recorded


def has_unsigned_events(recorder: LedgerRecorder) -> bool:
    """Return whether the ledger has events and none of them has an entry."""
    with recorder.connection() as connection:
        cursor = connection.cursor(row_factory=tuple_row)
        cursor.execute(
            "select exists (select from ledger.events) and not exists (select from ledger.entries)"
        )
        ((is_unsigned,),) = cursor.fetchall()
        return bool(is_unsigned)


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

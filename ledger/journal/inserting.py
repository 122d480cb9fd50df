"""Insert one command's events (an "act"), their lawfully erasable fields, and other rows."""

from collections.abc import Sequence
from typing import NamedTuple

from psycopg import Cursor

from ledger.journal.event_rows import Row
from ledger.journal.mapper import Stored
from ledger.journal.statements import Write, insert_statement, write_together


class Command(NamedTuple):
    """A command's idempotency record: its author, its id, and the SHA-256 of its content."""

    person: str
    id: str
    fingerprint: bytes


class PositionSpan(NamedTuple):
    """The first and the last position of an act."""

    first: int
    last: int


_EVENT = (
    "insert into ledger.events (originator_id, originator_version, topic, state, notification_id,"
    " recorded_at, on_day, salt) "
)
_ONE = _EVENT + "values (%s, %s, %s, %s, %s, %s, %s, %s)"
_MANY = _EVENT + (
    "select * from unnest(%b::text[], %b::bigint[], %b::text[], %b::bytea[], %b::bigint[],"
    " %b::timestamptz[], %b::date[], %b::bytea[])"
)
_ERASABLE = "insert into ledger.erasable (position, body, salt) "
_ERASABLE_ONE = _ERASABLE + "values (%s, %s, %s)"
_ERASABLE_MANY = _ERASABLE + "select * from unnest(%b::bigint[], %b::bytea[], %b::bytea[])"
_COMMAND = (
    "insert into ledger.commands (person, id, fingerprint, first, last) values (%s, %s, %s, %s, %s)"
)


def insert(
    cursor: Cursor[Row],
    rows: Sequence[Stored],
    command: Command | None,
    span: PositionSpan,
    other_writes: Sequence[Write],
) -> None:
    """Write the events of an act, their erasable parts, its command, and rows of other tables."""
    # The first eight fields of `Stored` are the columns of `_EVENT`.
    writes = [insert_statement(_ONE, _MANY, [row[:8] for row in rows])]
    if private := [(r.position, r.erasable, r.erasable_salt) for r in rows if r.erasable]:
        writes.append(insert_statement(_ERASABLE_ONE, _ERASABLE_MANY, private))
    if command:
        writes.append((_COMMAND, (*command, *span)))
    writes += other_writes
    write_together(cursor, writes)

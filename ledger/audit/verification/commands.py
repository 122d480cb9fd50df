"""Check the stored commands against the events that they claim to have recorded.

`ledger.commands` stores each command's first and last position (an upload has a `file` instead),
and a retried command is answered with those events. `Marks` holds, for each position above
`marks.after`, a hash of the command that the event names. `take_events` clears the hashes that
match a stored command; any left over have no such command.
"""

from collections.abc import Iterator

import psycopg
from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.audit.verification.finding import WHOLE_LEDGER, Discrepancy, at_event
from ledger.audit.verification.marks import Marks, command_mark
from ledger.audit.verification.streams import CONTENT_ERRORS
from ledger.english.phrases import phrase

_FETCH = 1_000
_NO_POSITION = 2**63 - 1
"""Replaces a null first position. It exceeds every last position, so the command is reported."""


def _commands(connection: Connection[TupleRow], after: int) -> Iterator[tuple[str, str, int, int]]:
    """Yield the commands with events after a position: person, id, first and last position."""
    with connection.cursor(name="commands", binary=True) as cursor:
        cursor.itersize = _FETCH
        cursor.execute(
            "select person, id, coalesce(first, %s), last from ledger.commands"
            " where file is null and last > %s",
            (_NO_POSITION, after),
        )
        yield from cursor


def mark_commands(connection: Connection[TupleRow], marks: Marks) -> bool:
    """Mark at each position the command that claims it; return whether no two claim the same one.

    False as well if a command is out of range or unreadable. `check_commands` reports the cause.
    """
    try:
        with connection.transaction():
            return marks.claim(_commands(connection, marks.after))
    except CONTENT_ERRORS:
        return False


def check_commands(connection: Connection[TupleRow], marks: Marks) -> Iterator[Discrepancy]:
    """Find commands that claim events of others, and events whose command is not stored."""
    wrong: list[tuple[int, str]] = []
    for person, name, first, last in _commands(connection, marks.after):
        mark = command_mark(person, name)
        begin = max(first, marks.after + 1)
        if begin > last or not marks.take_events(begin, last, mark):
            wrong.append((first, phrase("lệnh {name} của {person}", name=name, person=person)))
    for _, location in sorted(wrong):
        yield Discrepancy("commands", location, phrase("không khớp với các sự kiện đã ghi"))
    for position in marks.unclaimed_positions():
        says = phrase("lệnh của sự kiện không có trong sổ lệnh")
        yield Discrepancy("commands", at_event(position), says)


def check_commands_in_database(connection: Connection[TupleRow]) -> list[Discrepancy]:
    """Find commands that claim events of others, by a query: for when not all events are read.

    PostgreSQL parses the events' JSON here. It cannot read all that Python can, such as U+0000;
    the ledger records no such event.
    """
    try:
        with connection.transaction():
            rows = connection.execute(
                "select c.person, c.id from ledger.commands c"
                " where c.file is null and (c.first > c.last or"
                " (select count(*) from ledger.events e,"
                "   lateral (select convert_from(e.state, 'UTF8')::jsonb as entry) s"
                "   where e.notification_id between c.first and c.last"
                "   and entry ->> 'command' = c.id"
                "   and coalesce(entry -> 'corrects', entry) -> 'by' ->> 'person' = c.person)"
                " <> c.last - c.first + 1) order by c.first"
            ).fetchall()
    except psycopg.DataError as error:
        says = phrase(
            "PostgreSQL không đọc được JSON của một sự kiện: {error}",
            error=error.diag.message_primary,
        )
        return [Discrepancy("commands", WHOLE_LEDGER, says)]
    return [
        Discrepancy(
            "commands",
            phrase("lệnh {name} của {person}", name=name, person=person),
            phrase("không khớp với các sự kiện đã ghi"),
        )
        for person, name in rows
    ]

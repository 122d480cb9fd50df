"""The events about the transparency log and its keys, read directly from the journal."""

from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.aggregates.log import LOG_STREAM, Log, SuccessorBegun
from ledger.journal.mapper import decode
from ledger.kernel.events import AnyRecorded

_EVENTS = (
    "select topic, state from ledger.events where originator_id = %s order by originator_version"
)


def log_history(connection: Connection[Any]) -> tuple[AnyRecorded, ...]:
    """Return the events of the log's stream, without their erasable parts."""
    cursor = connection.cursor(row_factory=tuple_row)
    rows = cursor.execute(_EVENTS, (LOG_STREAM,)).fetchall()
    return tuple(decode(topic, bytes(state)) for topic, state in rows)


def log_state(connection: Connection[Any]) -> Log:
    """Return the state of the log's stream."""
    return Log.folded(LOG_STREAM, log_history(connection))


def successors(connection: Connection[Any]) -> tuple[SuccessorBegun, ...]:
    """Return the logs that replaced an earlier one, in order."""
    facts = (recorded.facts for recorded in log_history(connection))
    return tuple(event for event in facts if isinstance(event, SuccessorBegun))

"""SQL statements that select stored events; `CheckedReads` turns their rows into events.

Callers append their own conditions, with values as parameters.
"""

from functools import cache
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

Row = tuple[Any, ...]

MOST_SINGLE_PARAMETERS = 2
"""Up to this many streams are passed as single parameters; more are passed as a list."""

COLUMNS = "topic, state, originator_id, notification_id"
"""Stream and position are signed within the state. They are selected to be compared with it."""
_COLUMNS_WITH_TEXT = "topic, state, x.body, x.salt, originator_id, notification_id"
SALT_AND_ENTRY = (
    "salt, coalesce((select entry from ledger.entries where position = notification_id limit 1),"
    " (select ''::bytea from ledger.entries limit 1))"
)
"""The entry is empty if it is missing, and null if the ledger has no entries at all."""

SELECT_EVENTS = f"select {COLUMNS} from ledger.events e "
SELECT_STREAMS = (
    SELECT_EVENTS + "where originator_id = any(%s) and notification_id <= %s"
    " order by originator_id, originator_version"
)
_WITH_ERASABLE = "left join ledger.erasable x on x.position = e.notification_id "
SELECT_WITH_ERASABLE = f"select {_COLUMNS_WITH_TEXT} from ledger.events e {_WITH_ERASABLE}"
SELECT_WITH_ENTRIES = f"select {COLUMNS}, {SALT_AND_ENTRY} from ledger.events "
BEGINNING = "timestamptz '2000-01-01T00:00:00Z'"
"""The time for position 0, before the first event."""
SELECT_HEAD_AND_TIME = (
    f"select h.position, coalesce(e.recorded_at, {BEGINNING}) from ledger.head h"
    " left join ledger.events e on e.notification_id = coalesce(%s::bigint, h.position)"
)
"""The last position, and the time of the event at a given position or at the last one.

The time in `ledger.head` may be later and is not used: so one position always has the same time.
"""
# Every row begins with the last position and the time of the given one, even if it has no event.
_UP_TO = (
    "select h.position, coalesce((select recorded_at from ledger.events"
    " where notification_id = coalesce(%s::bigint, h.position)), {beginning}), {columns}"
    " from ledger.head h left join ledger.events e on originator_id {among}"
    " and notification_id <= coalesce(%s::bigint, 9223372036854775807)"
    " {join}order by originator_id, originator_version"
)
# Steps through the index from stream to stream, so a stream without its version 1 is listed too.
_FIRST_EVENT = (
    "select originator_id, notification_id from ledger.events where originator_id {}"
    " and originator_id < %(end)s order by originator_id, originator_version limit 1"
)
_STREAMS = (
    f"with recursive firsts as (({_FIRST_EVENT.format('>= %(prefix)s')}) union all"
    f" select n.* from firsts f, lateral ({_FIRST_EVENT.format('> f.originator_id')}) n)"
    " select originator_id from firsts"
    " where notification_id <= coalesce(%(until)s, notification_id) order by originator_id"
)


def last_position(connection: Connection[Any]) -> int:
    """Return the last recorded position, which is also the number of events; 0 for none."""
    row = connection.execute("select position from ledger.head").fetchone()
    return int(row[0]) if row else 0


@cache
def select_up_to(*, whole: bool, few: int) -> str:
    """Return SQL that selects the events of some streams up to a position.

    `few` is the number of streams passed as single parameters, or 0 if they are passed as a
    list. The server plans the first form once, and the second each time. `whole` adds the
    erasable fields.
    """
    return _UP_TO.format(
        beginning=BEGINNING,
        columns=_COLUMNS_WITH_TEXT if whole else COLUMNS,
        join=_WITH_ERASABLE if whole else "",
        among=f"in ({', '.join(['%s'] * few)})" if few else "= any(%s)",
    )


def stream_ids(connection: Connection[Any], prefix: str, until: int | None) -> tuple[str, ...]:
    """Return in order the ids of the streams with a prefix that had begun by a position."""
    params = {"prefix": prefix, "end": prefix + "\uffff", "until": until}
    rows = connection.cursor(row_factory=tuple_row).execute(_STREAMS, params).fetchall()
    return tuple(row[0] for row in rows)

"""SQL statements that select events, and the decoding of their rows.

Callers append their own conditions, with values as parameters. An event whose erasable part was
erased is returned with the position of the erasure order.
"""

from collections.abc import Sequence
from functools import cache, lru_cache
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.journal.mapper import decode, with_erasable
from ledger.kernel.events import AnyRecorded

Row = tuple[Any, ...]

decode_known = lru_cache(maxsize=16_384)(decode)
"""`decode`, remembering events by their stored bytes: an act reads the same streams several times.

It has room for a season of 600 units, so that a page on all of them decodes only what is new.
Only for answers and decisions: verification decodes everything itself. Erasable parts are not in
these bytes and never remembered.
"""

FEW = 2
"""Up to this many streams are passed as single parameters; more are passed as a list."""

PLAIN = "select topic, state from ledger.events e "
EACH = (
    "select originator_id, topic, state from ledger.events where originator_id = any(%s)"
    " and notification_id <= %s order by originator_id, originator_version"
)
_WITH_ERASABLE = "left join ledger.erasable x on x.position = e.notification_id "
WHOLE = "select topic, state, x.body from ledger.events e " + _WITH_ERASABLE
_ERASED_BY = (
    "select position, min(ordered) from ledger.erasures where position = any(%s) group by position"
)
BEGINNING = "timestamptz '2000-01-01T00:00:00Z'"
"""The time for position 0, before the first event."""
MOMENT = (
    f"select h.position, coalesce(e.recorded_at, {BEGINNING}) from ledger.head h"
    " left join ledger.events e on e.notification_id = coalesce(%s::bigint, h.position)"
)
"""The last position, and the time of the event at a given position or at the last one.

The time in `ledger.head` may be later and is not used: so one position always has the same time.
"""
# Every row begins with the last position and the time of the given one, even if it has no event.
_UP_TO = (
    "select h.position, coalesce((select recorded_at from ledger.events"
    " where notification_id = coalesce(%s::bigint, h.position)), {beginning}), topic, state{body}"
    " from ledger.head h left join ledger.events e on originator_id {among}"
    " and notification_id <= coalesce(%s::bigint, 9223372036854775807)"
    " {join}order by originator_id, originator_version"
)


def last_position(connection: Connection[Any]) -> int:
    """Return the last recorded position, which is also the number of events; 0 for none."""
    row = connection.execute("select position from ledger.head").fetchone()
    return int(row[0]) if row else 0


@cache
def up_to(*, whole: bool, few: int) -> str:
    """Return the statement for a few streams or, with 0, for a list of streams.

    With single parameters the server plans it once; with a list it plans it each time.
    """
    return _UP_TO.format(
        beginning=BEGINNING,
        body=", x.body" if whole else "",
        join=_WITH_ERASABLE if whole else "",
        among=f"in ({', '.join(['%s'] * few)})" if few else "= any(%s)",
    )


def decoded(connection: Connection[Any], rows: Sequence[Row], *, whole: bool) -> list[AnyRecorded]:
    """Return rows as events; an erased one has the position of the order that erased it."""
    if not whole:
        return [decode_known(topic, state) for topic, state in rows]
    found = [with_erasable(decode_known(topic, state), erasable) for topic, state, erasable in rows]
    if not (gone := [r.position for r in found if r.erased]):
        return found
    orders: dict[int, int] = dict(
        connection.cursor(row_factory=tuple_row).execute(_ERASED_BY, (gone,))
    )
    return [
        r.model_copy(update={"erased_by": orders.get(r.position)}) if r.erased else r for r in found
    ]

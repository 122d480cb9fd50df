"""Read events exactly as they are stored and signed, byte for byte, for proofs.

An event's "entry" is its signed record in the transparency log, and `leaf` is the entry's hash.
Its "erasable" part, such as personal data, is stored apart so that an order can erase it. An
evidence bundle is an export of streams with their proofs; an event records where each one ended.
"""

from collections.abc import Collection, Mapping, Sequence
from typing import Any, NamedTuple

from psycopg import Connection

_COLUMNS = (
    "e.notification_id, e.originator_id, e.originator_version, e.topic, e.state, e.salt, s.entry,"
    " s.leaf, x.body, x.salt"
    " from ledger.events e left join ledger.entries s on s.position = e.notification_id"
    " left join ledger.erasable x on x.position = e.notification_id"
)


class SealedEvent(NamedTuple):
    """A stored event and its entry; fields are None if there is no entry or no erasable part."""

    position: int
    stream: str
    version: int
    topic: str
    state: bytes
    salt: bytes
    entry: bytes | None
    leaf: bytes | None
    erasable: bytes | None
    erasable_salt: bytes | None


def sealed_events(
    connection: Connection[Any], streams: Collection[str], upto: int, others: Collection[int] = ()
) -> list[SealedEvent]:
    """Return in order all events of streams up to a position, and those at other positions."""
    rows = connection.execute(
        f"select {_COLUMNS} where e.originator_id = any(%s) and e.notification_id <= %s"
        " or e.notification_id = any(%s) order by e.notification_id",
        (list(streams), upto, list(others)),
    )
    return [SealedEvent(*row) for row in rows]


def heads(connection: Connection[Any], streams: Sequence[str]) -> dict[str, SealedEvent]:
    """Return the last event of each stream that has one."""
    rows = connection.execute(
        f"select distinct on (e.originator_id) {_COLUMNS} where e.originator_id = any(%s)"
        " order by e.originator_id, e.originator_version desc",
        (list(streams),),
    )
    return {row[1]: SealedEvent(*row) for row in rows}


def erasures(connection: Connection[Any], positions: Collection[int]) -> dict[int, SealedEvent]:
    """Return, by position, the first order that erased an event's erasable part."""
    order_positions = dict(
        connection.execute(
            "select position, min(ordered) from ledger.erasures where position = any(%s)"
            " group by position",
            (list(positions),),
        )
    )
    orders = {
        row.position: row
        for row in sealed_events(connection, (), 0, list(order_positions.values()))
    }
    return {position: orders[order] for position, order in order_positions.items()}


class MisstatedStreamEnd(NamedTuple):
    """A stream whose last event is misstated in an evidence bundle's event.

    `position` is that of the bundle's event, `stated_version` the version that it states, and
    `version` the stream's real one at that time.
    """

    position: int
    stream: str
    stated_version: int
    version: int | None


def misstated_stream_ends(connection: Connection[Any], after: int = 0) -> list[MisstatedStreamEnd]:
    """Return where events about evidence bundles record a wrong end of a stream.

    A bundle is checked against its event, and the event is checked here against the journal. So not
    even the operator who records the event can leave out the last events of a stream.
    """
    rows = connection.execute(
        "select e.notification_id, h.stream, h.version, last.version"
        " from ledger.events e, jsonb_to_recordset("
        "convert_from(e.state, 'UTF8')::jsonb -> 'facts' -> 'streams'"
        ") as h(stream text, version bigint, leaf text)"
        " left join lateral (select x.originator_version as version, s.leaf from ledger.events x"
        " left join ledger.entries s on s.position = x.notification_id"
        ' where x.originator_id = h.stream collate "C" and x.notification_id < e.notification_id'
        " order by x.originator_version desc limit 1) last on true"
        " where e.originator_id >= 'evidence-bundle/' and e.originator_id < 'evidence-bundle0'"
        " and e.topic = 'evidence-bundle.made.v1' and e.notification_id > %s"
        " and (last.version is distinct from h.version"
        " or last.leaf is distinct from decode(h.leaf, 'base64'))"
        " order by e.notification_id, h.stream",
        (after,),
    )
    return [MisstatedStreamEnd(*row) for row in rows]


def stream_keys(connection: Connection[Any], streams: Collection[str]) -> Mapping[str, bytes]:
    """Return the keys under which entries refer to streams."""
    rows = connection.execute(
        "select stream, key from ledger.stream_keys where stream = any(%s)", (list(streams),)
    )
    return {stream: bytes(key) for stream, key in rows}

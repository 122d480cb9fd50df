"""Verify single rows of the journal: their bytes, their columns and their erasable parts.

A row's `state` is its event as canonical JSON, and its other columns must repeat the event's
fields. Personal data is stored apart, in an "erasable part"; the event holds only a salted hash of
it, the "commitment". An erasable part may be missing only if an erasure order in the journal names
it.
"""

import json
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import date, datetime
from operator import itemgetter

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.erasure_register import ErasureOrdered
from ledger.audit.verification.finding import ERASED, UNREADABLE, Discrepancy, at_event
from ledger.english.phrases import phrase
from ledger.journal.canonical import all_canonical, canonical, no_float, read_canonical
from ledger.journal.mapper import UPCASTERS, commitment, decode
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.projections.folding import EVERYTHING
from ledger.proofs.signing.entry import instant

Columns = tuple[int, str, int, str, datetime, date]


def read_sound_rows(
    columns: list[Columns], states: list[bytes], *, is_signed: bool
) -> list[AnyRecorded] | None:
    """Decode a batch of faultless rows quickly; None if `read_row` must examine them singly.

    Each check runs over all rows before the next one begins, which is much faster.
    """
    all_bytes = b"".join(states)
    if b"\\" in all_bytes and _NUL in all_bytes:  # one byte is found much faster, and is rare
        return None
    if not is_signed and not all_canonical(states):
        return None
    topics = [topic for _, _, _, topic, _, _ in columns]
    if UPCASTERS.keys() & topics:
        return None
    try:
        events = [*map(decode, topics, states, strict=False)]
    except ValueError, LookupError, RecursionError:
        return None
    return events if [*map(itemgetter(*_NAMES), map(vars, events))] == columns else None


def read_row(
    position: int, stream: str, version: int, topic: str, state: bytes,
    recorded_at: datetime, on: date, *, is_signed: bool = False,
) -> tuple[list[Discrepancy], AnyRecorded | None]:  # fmt: skip
    """Return what is wrong with a row, and its event, or None if it cannot be read.

    `is_signed`: the application's valid signature shows that the bytes are canonical JSON. The
    erasable part is checked by `check_part`.
    """
    wrong: list[str] = []
    try:
        if not is_signed and read_canonical(state) is None:
            wrong += _form_faults(state)
        if _NUL in state and _ESCAPED_NUL.search(state):
            wrong.append(phrase("PostgreSQL không đọc được JSON của sự kiện: có ký tự U+0000"))
        recorded = decode(topic, state)
        event_fields = (
            recorded.position, recorded.stream, recorded.version,
            _recorded_topic(recorded, topic, state), recorded.recorded_at, recorded.on,
        )  # fmt: skip
        columns = (position, stream, version, topic, recorded_at, on)
        if event_fields != columns:
            wrong += _differing(event_fields, columns)
    except (ValueError, LookupError, RecursionError) as error:
        if (stored_topic := _topic(state)) not in {topic, None}:
            wrong.append(
                phrase(
                    "cột topic là {topic}, bản ghi là {written}", topic=topic, written=stored_topic
                )
            )
        return [
            *_discrepancies_at(position, wrong),
            Discrepancy(
                UNREADABLE,
                at_event(position),
                both(f"bản ghi không đọc được: {error}", "The event cannot be read."),
            ),
        ], None
    return _discrepancies_at(position, wrong) if wrong else [], recorded


def check_part(
    position: int, bound: str | None, body: bytes | None, salt: bytes | None,
    order_position: int | None, *, is_signed: bool = False,
) -> list[Discrepancy]:  # fmt: skip
    """Return what is wrong with the erasable part of an event; `body` is None if it is missing.

    `bound` is the event's commitment to it, `order_position` the position of the order to erase it.
    `is_signed` is as for `read_row`.
    """
    if bound is None and body is None:
        return []
    return _discrepancies_at(
        position, [*_part_faults(bound, body, salt, order_position, is_signed=is_signed)]
    )


def _discrepancies_at(position: int, wrong: Sequence[str]) -> list[Discrepancy]:
    return [Discrepancy("entries", at_event(position), says) for says in wrong]


_NUL = rb"\u0000"
_ESCAPED_NUL = re.compile(rb"(?<!\\)(?:\\\\)*\\u0000")
"""The escape of U+0000 in JSON, after an even number of backslashes."""


_NAMES = ("position", "stream", "version", "topic", "recorded_at", "on")
"""The fields of an event that the columns repeat."""


def _form_faults(state: bytes) -> Iterator[str]:
    """Yield a message if the JSON is not canonical. Raises ValueError if it is no JSON object."""
    entry = _STRICT.decode(state.decode())
    if not isinstance(entry, dict):
        raise ValueError("không phải một đối tượng JSON")  # noqa: TRY004 — as any other bytes
    if canonical(entry) != state:
        yield phrase("bản ghi không ở dạng chuẩn")


def _topic(state: bytes) -> object:
    """Return the topic in the bytes of an event that cannot be read; None if there is none."""
    with suppress(ValueError, AttributeError, RecursionError):
        return json.loads(state).get("topic")
    return None


def _recorded_topic(recorded: AnyRecorded, topic: str, state: bytes) -> str:
    """Return the topic that an event was recorded with; upcasting may have changed it."""
    return json.loads(state)["topic"] if topic in UPCASTERS else recorded.topic


def _differing(event_fields: Columns, columns: Columns) -> Iterator[str]:
    for name, value, column in zip(_NAMES, event_fields, columns, strict=True):
        if value != column:
            yield phrase(
                "cột {name} là {column}, bản ghi là {record}",
                name=name,
                column=_as_text(column),
                record=_as_text(value),
            )


def _as_text(value: object) -> str:
    return instant(value) if isinstance(value, datetime) else str(value)


def _part_faults(
    bound: str | None,
    body: bytes | None,
    salt: bytes | None,
    order_position: int | None,
    *,
    is_signed: bool,
) -> Iterator[str]:
    if body is None or salt is None:
        if bound is not None and order_position is None:
            yield both(
                "phần được xóa không còn, mà không có lệnh xóa theo luật",
                "Its text is gone, without an erasure order.",
            )
    elif order_position is not None:
        yield (
            phrase(
                "lệnh xóa theo luật ở sự kiện số {ordered} chưa được thi hành, phần phải xóa vẫn "
                "còn; hãy chạy thidua erasure reapply",
                ordered=order_position,
            )
        )
    elif bound is None:
        yield phrase("có phần được xóa mà bản ghi không cam kết")
    elif commitment(salt, body) != bound:
        yield both(
            "phần được xóa không khớp với cam kết trong bản ghi", "Its text is not what was signed."
        )
    elif not is_signed and read_canonical(body) is None:
        yield phrase("phần được xóa không ở dạng chuẩn")


_STRICT = json.JSONDecoder(parse_float=no_float)


_COLUMN_TYPES = {
    "events": {
        "originator_id": "text", "originator_version": "bigint", "topic": "text", "state": "bytea",
        "notification_id": "bigint", "recorded_at": "timestamp with time zone", "on_day": "date",
        "salt": "bytea",
    },
    "erasable": {"position": "bigint", "body": "bytea", "salt": "bytea"},
    "entries": {"position": "bigint", "entry": "bytea", "leaf": "bytea"},
    "stream_keys": {"stream": "text", "key": "bytea"},
    "commands": {"person": "text", "id": "text", "first": "bigint", "last": "bigint"},
    "head": {"position": "bigint"},
}  # fmt: skip


def check_column_types(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find columns whose type was changed, so that their values would be misread.

    Run this before anything else is read.
    """
    for table, column, kind in connection.execute(
        "select table_name, column_name, data_type from information_schema.columns"
        " where table_schema = 'ledger' order by table_name, ordinal_position"
    ):
        if (expected_kind := _COLUMN_TYPES.get(table, {}).get(column, kind)) != kind:
            yield Discrepancy(
                UNREADABLE,
                phrase("bảng {table}", table=table),
                phrase(
                    "cột {column} là {kind}, không còn là {made}",
                    column=column,
                    kind=kind,
                    made=expected_kind,
                ),
            )


def check_columns(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find up to 20 unreadable rows: null columns, impossible times or stream names."""
    for position, stream in connection.execute(
        "select notification_id, originator_id from ledger.events where num_nulls(originator_id,"
        " originator_version, topic, state, notification_id, recorded_at, on_day, salt) > 0"
        " or not (originator_id > %s and originator_id <= %s)"
        " or not recorded_at between '0001-01-02Z' and '9999-12-30Z'"
        " or not on_day between '0001-01-01' and '9999-12-31'"
        " order by notification_id + 0 limit 20",  # + 0: in table order, not through the index
        EVERYTHING,
    ):
        says = phrase("có cột trống, hoặc có chuỗi, giờ, ngày không có thật")
        yield Discrepancy(
            UNREADABLE,
            phrase("vị trí {position}, chuỗi {stream}", position=position, stream=stream),
            says,
        )


def check_stray_parts(connection: Connection[TupleRow]) -> Iterator[Discrepancy]:
    """Find erasable parts without an event, and events with more than one."""
    for (position,) in connection.execute(
        "select position from ledger.erasable x where not exists"
        " (select from ledger.events e where e.notification_id = x.position)"
    ):
        yield Discrepancy(
            "entries", at_event(position), phrase("có phần được xóa mà không có sự kiện")
        )
    for (position,) in connection.execute(
        "select position from ledger.erasable group by 1 having count(*) > 1 order by 1"
    ):
        yield Discrepancy("entries", at_event(position), phrase("có hơn một phần được xóa"))


def erasure_findings(connection: Connection[TupleRow]) -> list[Discrepancy]:
    """Return an ERASED finding for each erasable part that was ordered erased and is gone."""
    orders = erasure_orders_by_position(connection)
    rows = connection.execute(
        "select position from ledger.erasable where position = any(%s)", (list(orders),)
    )
    still = {position for (position,) in rows}
    return [
        Discrepancy(
            ERASED,
            at_event(position),
            both(
                f"đã xóa theo luật, theo lệnh ở sự kiện số {order}",
                f"Its text was erased by the order in event {order}.",
            ),
        )
        for position, order in sorted(orders.items())
        if position not in still
    ]


def erasure_orders_by_position(connection: Connection[TupleRow]) -> dict[int, int]:
    """Map an event's position to that of the first valid order to erase its erasable part."""
    orders: dict[int, int] = {}
    for topic, state in connection.execute(
        "select topic, state from ledger.events where starts_with(originator_id, 'erasure/')"
        " and topic = %s order by notification_id",
        (ErasureOrdered.topic,),
    ):
        # An event that cannot be read orders nothing.
        with suppress(ValueError, LookupError, TypeError, RecursionError):
            order = decode(topic, bytes(state))
            if order.facts.approver.person == order.by.person:
                continue  # an order needs two persons
            for position in order.facts.positions:
                if position < order.position:
                    orders.setdefault(position, order.position)
    return orders

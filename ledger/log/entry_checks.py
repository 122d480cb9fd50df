"""The checks of a single event before it becomes a leaf of the log's tree.

The columns must match the canonical state; the state must match the entry's commitment; the entry
must be canonical and hash to the stored leaf; its `oid` must follow from the stream's key; and the
application must have signed it. Checks that need other events (positions without gaps, the stream's
previous entry, time) are in `ledger.log.integrator`.

An entry is the signed record that stands for an event in the log: it holds a salted hash
(commitment) of the event, and an opaque stream id (`oid`). A leaf is the hash of an entry.
"""

import hmac
from collections.abc import Mapping
from datetime import date, datetime
from functools import lru_cache
from typing import NamedTuple

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.log import ClockConfirmed
from ledger.journal.canonical import read_canonical
from ledger.journal.server.connecting import CONNECT_SECONDS, connect
from ledger.journal.server.replication import WatchedConnection
from ledger.log.alarm import Alarm
from ledger.proofs.merkle.strict_parsing import MalformedText
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import (
    Entry,
    commitment_to,
    instant,
    linked_leaf_of,
    message_over,
    oid_of,
    signature_if_matching,
)
from ledger.proofs.signing.signatures import verify

_ROWS = (
    "select e.notification_id, e.originator_id, e.originator_version, e.topic, e.state,"
    " e.recorded_at, e.on_day, e.salt, n.entry, n.leaf, k.key from ledger.events e"
    " left join ledger.entries n on n.position = e.notification_id"
    " left join ledger.stream_keys k on k.stream = e.originator_id"
    " where e.notification_id between %s and %s order by e.notification_id"
)


class RecordedRow(NamedTuple):
    """An event as stored in the database, with its entry."""

    position: int
    stream: str
    version: int
    topic: str
    state: bytes
    recorded_at: datetime
    on: date
    salt: bytes
    entry: bytes | None
    leaf: bytes | None
    key: bytes | None


class CheckedEntry(NamedTuple):
    """A valid entry, and the fields that link it to its stream."""

    entry: bytes
    leaf: bytes
    oid: bytes
    version: int
    previous: bytes | None
    recorded_at: datetime
    topic: str = ""

    @property
    def sets_clock(self) -> bool:
        """Whether its time may be earlier than that of the entry before."""
        return self.topic == ClockConfirmed.topic


CheckedBatch = tuple[list[CheckedEntry], Alarm | None]
"""The valid leaves up to the first error, and that error."""

Span = tuple[int, int]
"""The first and the last position of a range."""


class Reign(NamedTuple):
    """The position from which an application key signs, until the next key takes over."""

    first: int
    key_id: str


class Trust(NamedTuple):
    """The log's name and the application keys against which entries are checked."""

    origin: str
    apps: Mapping[str, bytes]
    """The application's public keys by their key id, 8 hex digits."""
    signatures: bool = True
    """Whether signatures are checked; the product always checks them."""
    reigns: tuple[Reign, ...] = ()
    """In order. Before the first, any known key may sign except those of the later reigns."""

    def reigning_key(self, position: int) -> str | None:
        """Return the id of the key that had to sign an event; None before the first reign."""
        for reign in reversed(self.reigns):
            if reign.first <= position:
                return reign.key_id
        return None

    def may_sign(self, key_id: str, position: int) -> bool:
        """Say whether a key may have signed an event, according to the recorded key changes."""
        if (reigning_key := self.reigning_key(position)) is not None:
            return key_id == reigning_key
        return all(key_id != reign.key_id for reign in self.reigns[1:])


def connect_to_journal(conninfo: str) -> WatchedConnection:
    """Return a connection for reading the journal, in UTC, in autocommit."""
    return connect(
        conninfo, autocommit=True, patience=CONNECT_SECONDS, application_name="thidua log"
    )


def sound(connection: Connection[TupleRow], first: int, last: int, trust: Trust) -> CheckedBatch:
    """Return the valid leaves of these positions up to the first error, and that error."""
    cursor = connection.cursor(binary=True)
    rows = map(RecordedRow._make, cursor.execute(_ROWS, (first, last), prepare=False).fetchall())
    leaves: list[CheckedEntry] = []
    try:
        for position in range(first, last + 1):
            leaf = _check_row(next(rows, None), position, trust)
            leaves.append(leaf)
    except Alarm as alarm:
        return leaves, alarm
    return leaves, None


def _check_row(row: RecordedRow | None, position: int, trust: Trust) -> CheckedEntry:
    """Return the checked entry of a row. Raises Alarm if the row is missing or invalid."""
    if row is None or row.position != position:
        raise Alarm("GAP", f"thiếu sự kiện số {position}", position)
    if row.entry is None or row.leaf is None or row.key is None:
        raise Alarm("ENTRY_MISSING", f"sự kiện số {position} không có mục nhật ký", position)
    try:
        return _check_by_rebuilding(row, row.entry, row.key, trust) or _check_by_parsing(
            row, row.entry, row.key, trust
        )
    except AttributeError, TypeError:
        if None not in row:
            raise
        raise Alarm("COLUMNS", f"sự kiện số {position} có cột trống", position) from None


@lru_cache(maxsize=8192)  # events of a season alternate between its scorecards
def _oid_of(key: bytes, stream: str) -> tuple[bytes, bytes]:
    """Return the id by which entries refer to a stream, as bytes and as hex digits."""
    oid = oid_of(key, stream)
    return oid, oid.hex().encode()


def _check_by_rebuilding(
    row: RecordedRow, data: bytes, key: bytes, trust: Trust
) -> CheckedEntry | None:
    """Return the leaf if the entry equals, byte for byte, one built from its row, and is signed.

    None if anything differs: parsing the entry to name the difference takes three times as long.
    """
    leaf = leaf_hash(data)
    oid, oid_hex = _oid_of(key, row.stream)
    previous = None if row.version == 1 else linked_leaf_of(data)
    commitment = commitment_to(row.salt, row.state)
    signature_parts = signature_if_matching(
        data, row.recorded_at, commitment, oid_hex, row.version, previous
    )
    if signature_parts is None or leaf != row.leaf or not _columns_match(row):
        return None
    key_id, unsigned_entry, sig = signature_parts
    name = key_id.decode("latin-1")
    app = trust.apps.get(name) if trust.may_sign(name, row.position) else None
    message = message_over(unsigned_entry, trust.origin)
    if app is None or (trust.signatures and not verify(app, message, sig)):
        return None
    return CheckedEntry(data, leaf, oid, row.version, previous, row.recorded_at, row.topic)


def _check_by_parsing(row: RecordedRow, data: bytes, key: bytes, trust: Trust) -> CheckedEntry:
    """Parse and check an entry; raise an Alarm that names what is wrong, if anything."""
    position = row.position
    try:
        entry = Entry.parse(data, f"mục {position}")
    except MalformedText as error:
        raise Alarm("ENTRY_MALFORMED", str(error), position) from None
    leaf = leaf_hash(data)
    # Entry fields: c = commitment, k = key id, ov = stream version, p = the stream's previous leaf.
    for code, wrong, says in (
        ("LEAF", leaf != row.leaf, "giá trị băm không phải của mục"),
        ("COLUMNS", not _columns_match(row), "các cột khác với nội dung được ký"),
        (
            "COMMITMENT",
            not hmac.compare_digest(commitment_to(row.salt, row.state), entry.c),
            "nội dung không mở được cam kết",
        ),
        (
            "STREAM",
            (entry.oid, entry.ov) != (oid_of(key, row.stream), row.version),
            "mục thuộc chuỗi hoặc phiên bản khác",
        ),
        ("TIME", entry.at != row.recorded_at, "giờ ghi khác với mục"),
        ("APP_KEY", entry.k not in trust.apps, f"mục ký bằng khóa lạ {entry.k}"),
        ("APP_KEY", not trust.may_sign(entry.k, position), f"khóa {entry.k} không được ký ở đây"),
    ):
        if wrong:
            raise Alarm(code, f"sự kiện số {position}: {says}", position)
    message = Entry.message_of(trust.origin, data)
    if trust.signatures and not verify(trust.apps[entry.k], message, entry.sig):
        raise Alarm("SIGNATURE", f"sự kiện số {position}: chữ ký của ứng dụng sai", position)
    return CheckedEntry(data, leaf, entry.oid, entry.ov, entry.p, entry.at, row.topic)


def _columns_match(row: RecordedRow) -> bool:
    """Say whether the state is canonical and the columns match it."""
    fields = read_canonical(row.state)
    return fields is not None and {
        "position": row.position, "stream": row.stream, "version": row.version, "topic": row.topic,
        "on": row.on.isoformat(), "recorded_at": instant(row.recorded_at),
    }.items() <= fields.items()  # fmt: skip

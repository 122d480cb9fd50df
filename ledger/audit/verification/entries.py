"""Check each event against its entry, the record of it that the application signed.

An entry has a salted hash (commitment) of the event, and links to the hash (leaf) of the
stream's previous entry.

Whoever has the application's key can replace events and entries together. That shows only in the
log, its witnesses and the checkpoints that others keep.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.audit.verification.finding import at_event
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.log.announced import with_announced
from ledger.log.entry_checks import Trust
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.reading import MalformedText
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import Entry, commitment_to, instant, oid_of
from ledger.proofs.signing.keys import origin_of
from ledger.proofs.signing.signatures import verify

Verify = Callable[[bytes, bytes, bytes], bool]
Says = tuple[str, str]
"""The place, and in Vietnamese what is wrong there."""


class SignedRow(NamedTuple):
    """An event with its entry and its stream's key, each None if it is missing."""

    position: int
    stream: str
    version: int
    state: bytes
    salt: bytes
    recorded_at: datetime
    entry: bytes | None
    leaf: bytes | None
    key: bytes | None


def trust_in_keys(connection: Connection[TupleRow], apps: Sequence[VerifierKey]) -> Trust:
    """Return which keys may sign where: the given ones, and those that they announced."""
    origin = origin_of(apps[0]) if apps else ""
    configured_keys = {key.key_id.hex(): key.public for key in apps}
    return with_announced(connection, Trust(origin, configured_keys))


def known_keys(trust: Trust, apps: Sequence[VerifierKey]) -> dict[str, tuple[bytes, str]]:
    """Return each key by its id: the public key, and the origin of its log."""
    configured_keys = {key.key_id.hex(): (key.public, origin_of(key)) for key in apps}
    return {**{k: (public, trust.origin) for k, public in trust.apps.items()}, **configured_keys}


NOT_BEGUN = (
    "{} sự kiện ghi từ trước chưa có mục ký; người quản trị chạy «thidua log begin --as "
    "NGƯỜI:CƠ_QUAN:ADMIN» rồi mới ghi tiếp được"
)


def without_entry(connection: Connection[TupleRow]) -> tuple[int, int] | None:
    """Return (events without an entry, all events); None if there are none or event 1 has one."""
    row = connection.execute(
        "select count(*) filter (where s.position is null), count(*) from ledger.events e"
        " left join ledger.entries s on s.position = e.notification_id"
        " where not exists (select from ledger.entries where position = 1)"
    ).fetchone()
    return (row[0], row[1]) if row and row[1] else None


def wrong_with(
    row: SignedRow,
    previous: bytes | None,
    keys: Mapping[str, tuple[bytes, str]],
    verify_fn: Verify = verify,
) -> Iterator[str]:
    """Yield what is wrong with the entry of a row; `previous` is the stream's previous leaf.

    `keys` are the application's keys by id: the public key, and the origin of its log.
    """
    if row.entry is None:
        yield both("sự kiện không có mục ký", "The event has no signed entry.")
        return
    if leaf_hash(row.entry) != row.leaf:
        yield phrase("cột leaf không phải là giá trị băm của mục ký")
    try:
        entry = Entry.parse(row.entry, "mục ký")
    except MalformedText as malformed:
        yield str(malformed)
        return
    public, origin = keys.get(entry.k, (b"", ""))
    if not public:
        yield both(
            f"mục ký bằng khóa {entry.k}, không phải khóa nào của ứng dụng được biết",
            f"The entry is signed by the unknown key {entry.k}.",
        )
    elif not verify_fn(public, Entry.message_of(origin, row.entry), entry.sig):
        yield both("chữ ký của ứng dụng trên mục ký sai", "The entry's signature is wrong.")
    if entry.p != previous:
        yield both(
            "mục ký không nối về mục trước của chuỗi",
            "The entry does not link to the stream's previous one.",
        )
    yield from _entry_mismatches(row, entry)


def _entry_mismatches(row: SignedRow, entry: Entry) -> Iterator[str]:
    """Yield in what an entry differs from its event."""
    if entry.c != commitment_to(row.salt, row.state):
        yield both(
            "bản ghi không khớp với cam kết trong mục ký", "The event is not what was signed."
        )
    if row.key is None:
        yield phrase("chuỗi {stream} không có khóa tên", stream=row.stream)
    elif entry.oid != oid_of(row.key, row.stream):
        yield phrase("mục ký không phải của chuỗi {stream}", stream=row.stream)
    if entry.ov != row.version:
        yield both(
            f"mục ký là phiên bản {entry.ov} của chuỗi, sự kiện là {row.version}",
            f"The entry has version {entry.ov}, the event {row.version}.",
        )
    if entry.at != row.recorded_at:
        yield phrase(
            "mục ký ghi lúc {signed}, cột là {stored}",
            signed=instant(entry.at),
            stored=instant(row.recorded_at),
        )


def strays(connection: Connection[TupleRow]) -> Iterator[Says]:
    """Yield entries without events, keys without streams, and streams with more than one key."""
    for (position,) in connection.execute(
        "select position from ledger.entries s where not exists"
        " (select from ledger.events e where e.notification_id = s.position) order by 1"
    ):
        yield at_event(position), both("có mục ký mà không có sự kiện", "The entry has no event.")
    for (stream,) in connection.execute(
        "select stream from ledger.stream_keys k where not exists (select from ledger.events e"
        " where e.originator_id = k.stream and e.originator_version = 1) order by 1"
    ):
        yield (
            str(stream),
            both("có khóa tên mà không có chuỗi", "The stream has a key, but no events."),
        )
    for (stream,) in connection.execute(
        "select stream from ledger.stream_keys group by 1 having count(*) > 1 order by 1"
    ):
        yield str(stream), phrase("có hơn một khóa tên")

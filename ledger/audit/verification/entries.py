"""Check each stored event against its entry, the record of it that the application signed.

An entry has these fields: `c`, a salted hash (commitment) of the event; `p`, the hash (leaf) of the
stream's previous entry; `oid`, the stream's name hashed with a key of that stream; `ov`, the
version in the stream; `at`, the recording time; `k`, the signing key's id; and the signature `sig`.
An "origin" is the name of the transparency log, the Merkle tree of all entries.

Whoever has the application's key can replace events and entries together. That shows only in the
log, its witnesses and the checkpoints that others keep.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.audit.verification.finding import FOREIGN_KEY, MISSING_KEY, Discrepancy, at_event
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.log.entry_checks import Trust
from ledger.log.key_rotation import with_announced_keys
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import MalformedText
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import Entry, commitment_to, instant, oid_of
from ledger.proofs.signing.keys import origin_of
from ledger.proofs.signing.signatures import verify

Verify = Callable[[bytes, bytes, bytes], bool]
LocatedMessage = tuple[str, str]
"""The place, and in Vietnamese what is wrong there."""


class SignedRow(NamedTuple):
    """A stored event (`state` is its bytes), with its entry, leaf and stream key, or None."""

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
    """Return which keys may sign which events: `apps`, and the successors that they announced.

    `apps` are the application's public keys, as configured outside the database.
    """
    origin = origin_of(apps[0]) if apps else ""
    configured_keys = {key.key_id.hex(): key.public for key in apps}
    return with_announced_keys(connection, Trust(origin, configured_keys))


def known_keys(trust: Trust, apps: Sequence[VerifierKey]) -> dict[str, tuple[bytes, str]]:
    """Return each key by its id: the public key, and the origin of its log."""
    configured_keys = {key.key_id.hex(): (key.public, origin_of(key)) for key in apps}
    trusted_keys = {key_id: (public, trust.origin) for key_id, public in trust.apps.items()}
    return trusted_keys | configured_keys


def unknown_key_finding(key_id: str, first: int, trust: Trust, *, has_policy: bool) -> Discrepancy:
    """Report a key that signed from position `first` on, and that this host does not have.

    The key is foreign if `trust`, which includes the policy's keys, rules it out.
    """
    if key_id not in trust.apps and (has_policy or trust.reigning_key(first) in trust.apps):
        says = both(
            f"mục ký bằng khóa {key_id}, không phải khóa nào của ứng dụng được biết",
            f"The entry is signed by the unknown key {key_id}.",
        )
        return Discrepancy(FOREIGN_KEY, at_event(first), says)
    says = both(
        f"máy này thiếu khóa công khai {key_id}; hãy chép các tệp app*.vkey vào thư mục khóa",
        f"This host lacks the public key {key_id}. Copy the files app*.vkey to the key directory.",
    )
    return Discrepancy(MISSING_KEY, at_event(first), says)


NOT_BEGUN = (
    "{} sự kiện ghi từ trước chưa có mục ký; người quản trị chạy «thidua log begin --as "
    "NGƯỜI:CƠ_QUAN:ADMIN» rồi mới ghi tiếp được"
)
"""Says that so many older events have no entry, and which command an administrator must run."""


def count_events_without_entry(connection: Connection[TupleRow]) -> tuple[int, int] | None:
    """Count the events without an entry, and all events, of a ledger that predates signing.

    Return None for any other ledger: one that is empty, or whose first event has an entry.
    """
    row = connection.execute(
        "select count(*) filter (where s.position is null), count(*) from ledger.events e"
        " left join ledger.entries s on s.position = e.notification_id"
        " where not exists (select from ledger.entries where position = 1)"
    ).fetchone()
    unsigned_count, event_count = row or (0, 0)
    return (unsigned_count, event_count) if event_count else None


def signed_entry_faults(
    row: SignedRow,
    previous: bytes | None,
    keys: Mapping[str, tuple[bytes, str]],
    verify_fn: Verify = verify,
) -> Iterator[str]:
    """Yield what is wrong with the entry of a row; `previous` is the stream's previous leaf.

    `keys` are the application's keys by id: the public key, and the origin of its log. A key
    that is not among them is reported once for all its entries, by `unknown_key_finding`.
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
    if public and not verify_fn(public, Entry.message_of(origin, row.entry), entry.sig):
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


def stray_entries_and_keys(connection: Connection[TupleRow]) -> Iterator[LocatedMessage]:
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

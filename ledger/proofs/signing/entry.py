"""The signed entry of an event, which is a leaf of the transparency log.

It contains no names or contents. It commits to the stored bytes of the event (`c`, salted), the
stream (`oid`, keyed per stream), the version in the stream (`ov`), the leaf of the stream's
previous entry (`p`) and the time of recording (`at`). It is signed when the event is recorded, and
its bytes are stored and published unchanged, never serialised again.

    {"at":"2026-11-26T19:26:58.238464Z","c":"…","k":"0f1e2d3c","oid":"…","ov":2,"p":"…","sig":"…","v":1}

This is RFC 8785 (JCS): keys sorted, no spaces, ASCII strings without escapes, small whole numbers.
So one regular expression is the whole grammar, and it accepts exactly one form of each entry.
"""

import hmac
import re
from binascii import Error as NotBase64
from binascii import a2b_base64, a2b_hex, b2a_base64
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import cached_property, lru_cache
from hashlib import sha256
from typing import Self

from ledger.proofs.merkle.strict_parsing import (
    HASH_BYTES,
    MalformedText,
    parse_base64,
    parse_decimal,
)
from ledger.proofs.merkle.tree import leaf_hash

ENTRY_BYTES = 65_535
"""The longest entry that fits in a bundle of entries (C2SP tlog-tiles): its length has 16 bits."""

SIGNATURE_BYTES = 64
"""The length of an Ed25519 signature."""

SUCCESSOR_SEPARATOR = "/tiep."
"""In the name of a successor log, separates the former log's name from where it continues."""

_CONTEXT = "thidua/event/v1\n"
_VERSION_MAX = 2**53 - 1  # the largest whole number that all JSON parsers read exactly
_Bytes = bytes  # within the class, `bytes` is the entry's method

# Only `ov` and `p` vary in length, so fast paths slice fields at fixed offsets from either end.
_END = len(',"v":1}')
_BASE64_HASH = 4 * ((HASH_BYTES + 2) // 3)
_BASE64_SIGNATURE = 4 * ((SIGNATURE_BYTES + 2) // 3)
_SIGNED_END = len(',"sig":""') + _BASE64_SIGNATURE + _END
_SIG = slice(-_SIGNED_END + len(',"sig":"'), -_END - len('"'))
_LINK = slice(-_SIGNED_END - len('"') - _BASE64_HASH, -_SIGNED_END - len('"'))
_KEY_BEGIN = len('{"at":"YYYY-MM-DDThh:mm:ss.ffffffZ","c":"","k":"') + _BASE64_HASH
_KEY = slice(_KEY_BEGIN, _KEY_BEGIN + 8)
_COMMITMENT_AT = len('{"at":"YYYY-MM-DDThh:mm:ss.ffffffZ","c":"')
_OID = slice(_KEY.stop + len('","oid":"'), _KEY.stop + len('","oid":"') + 2 * HASH_BYTES)
_VERSION_AT = _OID.stop + len('","ov":')
KEY_AT, KEY_DIGITS = _KEY_BEGIN, 8
"""The place and the length of the signing key's id in an entry."""

_PARTS = (
    ("at", rb'\{"at":"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z)"'),
    ("c", rb',"c":"([A-Za-z0-9+/]{43}=)"'),
    ("k", rb',"k":"([0-9a-f]{8})"'),
    ("oid", rb',"oid":"([0-9a-f]{64})"'),
    ("ov", rb',"ov":([1-9][0-9]{0,15})'),
    ("p", rb'(?:,"p":"([A-Za-z0-9+/]{43}=)")?'),
    ("sig", rb',"sig":"([A-Za-z0-9+/]{86}==)"'),
    ("v", rb',"v":1\}'),
)
_ENTRY_PATTERN = re.compile(b"".join(pattern for _, pattern in _PARTS))


# For HMAC: the block size of SHA-256, and tables that XOR each byte with the inner or outer pad.
_BLOCK = 64
_INNER, _OUTER = (bytes(byte ^ pad for byte in range(256)) for pad in (0x36, 0x5C))


@lru_cache(maxsize=16)  # all events of an act have the same time
def instant(moment: datetime) -> str:
    """Return an instant in UTC with microseconds and `Z` (RFC 3339).

    >>> instant(datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC))
    '2026-01-02T03:04:05.000000Z'
    """
    utc = moment.astimezone(UTC)  # written in two parts, because writing the offset is slow
    return f"{utc.date().isoformat()}T{utc.time().isoformat('microseconds')}Z"


def commitment_to(salt: bytes, body: bytes) -> bytes:
    """Return the commitment to stored bytes: HMAC-SHA256 (RFC 2104) with their salt, 32 bytes.

    It is written out because setting up `hmac` takes longer than the hashing, for every verified
    event.
    """
    if len(salt) > _BLOCK:
        return hmac.digest(salt, body, sha256)
    key = salt.ljust(_BLOCK, b"\0")
    inner = sha256(key.translate(_INNER) + body).digest()
    return sha256(key.translate(_OUTER) + inner).digest()


def ledger_name_of(log: str) -> str:
    """Return the name of the ledger for which the entries of a log are signed.

    >>> ledger_name_of("thidua.example.vn/ha-dong/tiep.120.0f1e2d3c0f1e2d3c")
    'thidua.example.vn/ha-dong'
    """
    return log.partition(SUCCESSOR_SEPARATOR)[0]


def message_over(unsigned_bytes: bytes, origin: str) -> bytes:
    """Return the signed message for an unsigned entry and the log's origin."""
    return _heading(origin) + unsigned_bytes


@lru_cache(maxsize=16)
def _heading(origin: str) -> bytes:
    return f"{_CONTEXT}{origin}\n".encode()


def with_signature(unsigned_bytes: bytes, signature: bytes) -> bytes:
    """Return an entry with its signature, as it is stored."""
    sig = b2a_base64(signature, newline=False)
    return b'%b,"sig":"%b"%b' % (unsigned_bytes[:-_END], sig, unsigned_bytes[-_END:])


def oid_of(stream_key: bytes, stream: str) -> bytes:
    """Return the 32 bytes that identify a stream in entries; only its key links them to it."""
    return hmac.digest(stream_key, stream.encode(), sha256)


def unsigned_entry(
    recorded_at: datetime,
    commitment: bytes,
    key_id: bytes,
    oid: bytes,
    ov: int,
    previous_leaf: bytes | None,
) -> bytes:
    """Return an entry without its signature; `oid` in hexadecimal."""
    return _beginning(recorded_at, commitment, key_id, oid, ov, previous_leaf) + b',"v":1}'


def _beginning(
    recorded_at: datetime,
    commitment: bytes,
    key_id: bytes,
    oid: bytes,
    ov: int,
    previous_leaf: bytes | None,
) -> bytes:
    """Return the part of an entry that comes before its signature."""
    link = (
        b""
        if previous_leaf is None
        else b',"p":"' + b2a_base64(previous_leaf, newline=False) + b'"'
    )
    return b"".join((
        b'{"at":"', instant(recorded_at).encode(),
        b'","c":"', b2a_base64(commitment, newline=False), b'","k":"', key_id,
        b'","oid":"', oid, b'","ov":%d' % ov, link,
    ))  # fmt: skip


Signature = tuple[bytes, bytes, bytes]
"""The id of the key that claims to have signed an entry, the unsigned entry, and the signature."""


def signature_if_matching(
    data: bytes,
    recorded_at: datetime,
    commitment: bytes,
    oid: bytes,
    ov: int,
    previous_leaf: bytes | None,
) -> Signature | None:
    """Return the signature of an entry if everything else in it equals these parts.

    This is a fast path that returns None if anything differs: parsing the entry to name the
    difference takes three times as long. `oid` is in hexadecimal.
    """
    key_id, signature = data[_KEY], data[_SIG]
    beginning = _beginning(recorded_at, commitment, key_id, oid, ov, previous_leaf)
    if b"".join((beginning, b',"sig":"', signature, b'","v":1}')) != data:
        return None
    try:
        sig = a2b_base64(signature)
    except NotBase64:
        return None
    if len(sig) != SIGNATURE_BYTES or b2a_base64(sig, newline=False) != signature:
        return None
    if not 1 <= ov <= _VERSION_MAX or (previous_leaf is None) != (ov == 1):
        return None  # built like an entry, but from values that no entry has
    return key_id, beginning + b',"v":1}', sig


def commits_to(data: bytes, salt: bytes, state: bytes) -> bool:
    """Return whether an entry has the commitment to an event's stored bytes, without parsing it."""
    return data.startswith(b2a_base64(commitment_to(salt, state), newline=False), _COMMITMENT_AT)


def place_in_stream(data: bytes) -> tuple[bytes, int]:
    """Return an entry's `oid` and `ov`, or (b"", 0) if unreadable; the rest is not checked."""
    try:
        return a2b_hex(data[_OID]), int(data[_VERSION_AT:].partition(b",")[0])
    except ValueError:
        return b"", 0


def linked_leaf_of(data: bytes) -> bytes:
    """Return the bytes at the place where an entry names the stream's previous leaf.

    If the entry does not have the expected form, they are other bytes, or none.
    """
    try:
        return a2b_base64(data[_LINK])
    except NotBase64:
        return b""


@dataclass(frozen=True)
class Entry:
    """An entry; `p` is None only for the first entry of a stream."""

    at: datetime
    c: _Bytes
    k: str
    oid: _Bytes
    ov: int
    p: _Bytes | None
    sig: _Bytes = b""

    @classmethod
    def parse(cls, data: _Bytes, place: str = "mục nhật ký") -> Self:
        """Parse an entry. Raises MalformedText unless it is in the one canonical form.

        The signature is not verified here, as that needs a key.
        """
        if len(data) > ENTRY_BYTES:
            raise MalformedText(place, f"dài quá {ENTRY_BYTES} byte")
        match = _ENTRY_PATTERN.fullmatch(data)
        if match is None:
            raise _malformed_error(data, place)
        recorded_at, commitment, key_id, oid, ov, previous_leaf, sig = (
            part.decode() for part in match.groups(b"")
        )
        version = parse_decimal(ov, f"{place}, ov", _VERSION_MAX)
        if (version == 1) == bool(previous_leaf):
            raise MalformedText(f"{place}, p", "chỉ mục đầu của một chuỗi không nối về mục trước")
        return cls(
            _instant_of(recorded_at, f"{place}, at"),
            parse_base64(commitment, f"{place}, c", HASH_BYTES),
            key_id,
            _Bytes.fromhex(oid),
            version,
            parse_base64(previous_leaf, f"{place}, p", HASH_BYTES) if previous_leaf else None,
            parse_base64(sig, f"{place}, sig", SIGNATURE_BYTES),
        )

    def signed_copy(self, origin: str, sign: Callable[[_Bytes], _Bytes]) -> Self:
        """Return this entry with the application's signature for that log."""
        return replace(self, sig=sign(self.message(origin)))

    def message(self, origin: str) -> _Bytes:
        """Return the signed message: heading, origin, and the entry without its signature."""
        return message_over(self.unsigned, origin)

    @property
    def unsigned(self) -> _Bytes:
        """Return the entry without its signature."""
        return unsigned_entry(
            self.at, self.c, self.k.encode(), self.oid.hex().encode(), self.ov, self.p
        )

    @staticmethod
    def message_of(origin: str, data: _Bytes) -> _Bytes:
        """Return the signed message of an entry that was parsed from these bytes. Faster."""
        return message_over(data[:-_SIGNED_END] + data[-_END:], origin)

    @cached_property
    def leaf(self) -> _Bytes:
        """Return its leaf hash (RFC 6962), which the next entry of the stream contains."""
        return leaf_hash(self.bytes)

    @cached_property
    def bytes(self) -> _Bytes:
        """Return the entry as it is stored, hashed and published."""
        return with_signature(self.unsigned, self.sig)


def _instant_of(text: str, place: str) -> datetime:
    try:
        return datetime.fromisoformat(text)
    except ValueError:
        raise MalformedText(place, f"không phải một thời điểm có thật: {text}") from None


def _malformed_error(data: bytes, place: str) -> MalformedText:
    """Build the error that names the first part and byte offset that break the grammar."""
    offset = 0
    for name, pattern in _PARTS:
        match = re.compile(pattern).match(data, offset)
        if match is None:
            return MalformedText(f"{place}, {name}", f"không ở dạng chuẩn, từ byte {offset}")
        offset = match.end()
    return MalformedText(place, f"có dữ liệu thừa, từ byte {offset}")

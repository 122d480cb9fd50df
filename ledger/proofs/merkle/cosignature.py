"""Timestamped Ed25519 cosignatures of checkpoints (C2SP tlog-cosignature).

https://c2sp.org/tlog-cosignature: a witness signs the checkpoint's text after a special heading, so
that a cosignature cannot be mistaken for another signature. The time is stored before the
signature.
"""

from ledger.proofs.merkle.strict_parsing import MAX_NUMBER, NoteError

COSIGNATURE = 0x04
"""The signature type of a timestamped Ed25519 cosignature."""

_TIME_BYTES = 8
_SIGNATURE_BYTES = 64


def cosigned_message(text: str, timestamp: int) -> bytes:
    """Return the signed message: heading, time (POSIX seconds), and the checkpoint's text."""
    if not 0 <= timestamp <= MAX_NUMBER:
        raise NoteError(f"thời điểm đồng ký không hợp lệ: {timestamp}")
    return f"cosignature/v1\ntime {timestamp}\n{text}".encode()


def cosignature_blob(timestamp: int, signature: bytes) -> bytes:
    """Return a `timestamped_signature`: 8 bytes of time, big-endian, and 64 of signature."""
    return timestamp.to_bytes(_TIME_BYTES, "big") + signature


def read_blob(blob: bytes) -> tuple[int, bytes]:
    """Return the time and the signature of a `timestamped_signature`."""
    if len(blob) != _TIME_BYTES + _SIGNATURE_BYTES:
        raise NoteError(f"chữ ký đồng ký có {len(blob)} byte, phải là 72")
    timestamp = int.from_bytes(blob[:_TIME_BYTES], "big")
    if timestamp > MAX_NUMBER:
        raise NoteError(f"thời điểm đồng ký không hợp lệ: {timestamp}")
    return timestamp, blob[_TIME_BYTES:]

"""Time-based one-time codes (TOTP, RFC 6238; mã xác thực) from an authenticator app.

A code is six digits of an HMAC-SHA-1 over the current 30-second "step", as in all such apps.
"""

import hmac
import secrets
from base64 import b32decode, b32encode
from urllib.parse import quote

from cryptography.hazmat.primitives.hashes import SHA1
from cryptography.hazmat.primitives.twofactor.hotp import HOTP

KEY_BYTES = 20
STEP_SECONDS = 30
DIGITS = 6
_ISSUER = "Thidua"
"""What the app shows beside the code; short, so that the QR code stays coarse."""
_STEPS_OFF = 1
"""How many time steps the phone's clock may be ahead or behind (RFC 6238, 5.2)."""


def new_key() -> bytes:
    """Return a random key."""
    return secrets.token_bytes(KEY_BYTES)


def code_at(key: bytes, step: int) -> str:
    """Return the code of a time step.

    >>> code_at(b"12345678901234567890", 1)
    '287082'
    """
    return HOTP(key, DIGITS, SHA1()).generate(step).decode()  # noqa: S303 — as the apps do


def step_of(key: bytes, code: str, seconds: float) -> int | None:
    """Return the time step whose code was typed, near a moment in POSIX seconds; else None."""
    digits = "".join(code.split()).encode()
    now = int(seconds // STEP_SECONDS)
    matching_step = None
    for step in range(now - _STEPS_OFF, now + _STEPS_OFF + 1):
        if hmac.compare_digest(code_at(key, step).encode(), digits):
            matching_step = step
    return matching_step


def format_key(key: bytes) -> str:
    """Return a key as people type it into an app.

    >>> format_key(b"12345678901234567890")
    'GEZD GNBV GY3T QOJQ GEZD GNBV GY3T QOJQ'
    """
    text = b32encode(key).decode()
    return " ".join(text[start : start + 4] for start in range(0, len(text), 4))


def read_key(text: str) -> bytes | None:
    """Parse a base32 key, ignoring spaces and case; None if it is invalid."""
    try:
        key = b32decode("".join(text.split()), casefold=True)
    except ValueError:
        return None
    return key if len(key) == KEY_BYTES else None


def otpauth_url(key: bytes, name: str) -> str:
    """Return the address that hands a key to an app, usually as a QR code."""
    secret = b32encode(key).decode()
    return f"otpauth://totp/{_ISSUER}:{quote(name)}?secret={secret}&issuer={_ISSUER}"

"""The hash under which secrets and names are stored and looked up. Passwords have their own."""

from hashlib import sha256


def digest_of(text: str) -> bytes:
    """Return the SHA-256 hash of a text."""
    return sha256(text.encode()).digest()

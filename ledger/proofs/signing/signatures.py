"""Verify an Ed25519 signature. The verifier of bundles needs this, and none of the secret keys."""

from functools import lru_cache

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

_public_key = lru_cache(64)(Ed25519PublicKey.from_public_bytes)


def verify(public: bytes, message: bytes, signature: bytes) -> bool:
    """Return whether a signature is valid for an Ed25519 public key and a message; never raises."""
    try:
        _public_key(public).verify(signature, message)
    except (InvalidSignature, ValueError):
        return False
    return True

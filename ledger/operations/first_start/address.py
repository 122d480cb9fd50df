"""The one-time URL (`address`) at which an empty ledger gets its first administrator.

Its secret is printed once. The hash is in a file of the data directory, where all processes of
the service find it. The URL expires with the first event, or when the service restarts.
"""

import secrets
from hashlib import sha256
from pathlib import Path

from ledger.kernel import durable
from ledger.ledger import Ledger
from ledger.settings import FIRST_START

PATH = "/sign-in/invitations/first"
"""Below the invitations, whose secrets the proxy's configuration keeps out of its log."""


def new_address(data: Path) -> str:
    """Return the path of a new one-time address; the one before it ends."""
    secret = secrets.token_urlsafe(32)
    durable.replace(data / FIRST_START, _hash(secret), mode=0o600)
    return f"{PATH}/{secret}"


def is_setup_secret(ledger: Ledger, data: Path, secret: str) -> bool:
    """Return whether a secret is that of the one-time address, and the ledger is still empty."""
    try:
        stored_hash = (data / FIRST_START).read_bytes()
    except FileNotFoundError:
        return False
    return secrets.compare_digest(stored_hash, _hash(secret)) and not ledger.journal.head()[0]


def is_setup_awaited(ledger: Ledger, data: Path | None) -> bool:
    """Return whether the ledger still waits for somebody to open its one-time address."""
    return data is not None and (data / FIRST_START).exists() and not ledger.journal.head()[0]


def forget_used_address(ledger: Ledger, data: Path) -> None:
    """Delete the hash once the ledger has an event, lest the URL work on an emptied database."""
    if ledger.journal.head()[0]:
        (data / FIRST_START).unlink(missing_ok=True)


def _hash(secret: str) -> bytes:
    return sha256(secret.encode()).hexdigest().encode()

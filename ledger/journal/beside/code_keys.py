"""Encrypt the secrets of one-time sign-in codes, so that the database and backups hide them.

The encryption key is derived from the application's signing key. So there is no further secret to
save, restore or share between hosts: whoever can record in a ledger can also check its codes.
"""

import hmac
from base64 import urlsafe_b64encode
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Any

from cryptography.fernet import Fernet, InvalidToken
from psycopg import Connection

from ledger.journal.statements import Write, columns
from ledger.proofs.signing.keys import AppKey

_PLAIN_BYTES = 20
"""The length of a key that an earlier format stored unencrypted; a Fernet token is longer."""
_STORED = "select id, code_key from ledger.local_accounts where code_key is not null"
# A key that its owner has changed since it was read is left alone.
_REPLACE = (
    "update ledger.local_accounts a set code_key = c.new"
    " from unnest(%s::text[], %s::bytea[], %s::bytea[]) c (id, old, new)"
    " where a.id = c.id and a.code_key = c.old"
)


def encrypt(code_key: bytes, app_key: AppKey) -> bytes:
    """Return a key of one-time codes as it is stored."""
    return _cipher(app_key).encrypt(code_key)


def decrypt(token: bytes, app_keys: Iterable[AppKey]) -> bytes | None:
    """Return the key of one-time codes in a stored value; None if none of `app_keys` opens it."""
    if len(token) == _PLAIN_BYTES:
        return token
    for app_key in app_keys:
        with suppress(InvalidToken):
            return _cipher(app_key).decrypt(token)
    return None


def stored_keys(connection: Connection[Any]) -> dict[str, bytes]:
    """Return the stored value of each local account that asks for codes, by the account's id."""
    return dict(connection.execute(_STORED).fetchall())


def reencryption_writes(
    app_key: AppKey, tokens: dict[str, bytes], app_keys: Sequence[AppKey]
) -> list[Write]:
    """Return the write that puts stored values under `app_key`; none if nothing needs it.

    A value that none of `app_keys` opens stays, since its application key may be found again.
    """
    changes = []
    for account, value in tokens.items():
        is_current = len(value) != _PLAIN_BYTES and decrypt(value, [app_key])
        if not is_current and (code_key := decrypt(value, app_keys)):
            changes.append((account, value, encrypt(code_key, app_key)))
    return [(_REPLACE, columns(changes))] if changes else []


def _cipher(app_key: AppKey) -> Fernet:
    key = hmac.digest(app_key.signer.seed, b"thidua/one-time-codes/v1", "sha256")
    return Fernet(urlsafe_b64encode(key))

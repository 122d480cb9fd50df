"""Login accounts of persons: a table next to the journal, whose rows can be erased completely.

A row is inserted or deleted in the transaction of the event that links or unlinks the account. The
row is valid only while the journal holds a link with its hash: see
`ledger.questions.organising.accounts`.
"""

import secrets
from collections.abc import Sequence
from hashlib import sha256
from json import dumps
from typing import Any, NamedTuple, Self

from psycopg import Connection

from ledger.journal.statements import Write

SALT_BYTES = 32

_ROWS = "select issuer, subject, person, salt from ledger.accounts"
_WRITE = (
    "insert into ledger.accounts (issuer, subject, person, salt) values (%s, %s, %s, %s)"
    " on conflict (issuer, subject) do update set person = excluded.person, salt = excluded.salt"
)
_ERASE = (
    "delete from ledger.accounts where (issuer, subject) in"
    " (select * from unnest(%s::text[], %s::text[]))"
)


class IssuerAccount(NamedTuple):
    """An account at an identity issuer, the person it belongs to, and the salt of its hash."""

    issuer: str
    subject: str
    person: str
    salt: bytes

    @classmethod
    def new(cls, issuer: str, subject: str, person: str) -> Self:
        """Return an account with a new random salt."""
        return cls(issuer, subject, person, secrets.token_bytes(SALT_BYTES))

    @property
    def mark(self) -> str:
        """Return the salted hash by which events refer to the account."""
        text = dumps([self.issuer, self.subject, self.person], ensure_ascii=False)
        return sha256(self.salt + text.encode()).hexdigest()


def account_upsert(account: IssuerAccount) -> Write:
    """Return the statement that inserts an account, or replaces its older row."""
    return _WRITE, account


def accounts_deletion(accounts: Sequence[IssuerAccount]) -> Write:
    """Return the statement that deletes accounts."""
    return _ERASE, ([a.issuer for a in accounts], [a.subject for a in accounts])


def all_accounts(connection: Connection[Any]) -> list[IssuerAccount]:
    """Return every account, ordered by person, issuer and subject."""
    return _read(connection, f"{_ROWS} order by person, issuer, subject", ())


def accounts_about(connection: Connection[Any], issuer: str, subject: str) -> list[IssuerAccount]:
    """Return the account of a subject at an issuer, and those of the person with that code."""
    condition = "where (issuer = %s and subject = %s) or person = %s"
    return _read(connection, f"{_ROWS} {condition}", (issuer, subject, subject))


def _read(connection: Connection[Any], query: str, values: Sequence[str]) -> list[IssuerAccount]:
    rows = connection.execute(query, values)
    return [IssuerAccount(issuer, sub, person, bytes(salt)) for issuer, sub, person, salt in rows]

"""The one-time address at which an administrator of a founded ledger gets the first password.

A ledger that commands have filled has an administrator, but no account. Each start prints a new
address until an administrator can sign in. Its hash is in a file of the data directory, where all
processes of the service find it.
"""

import secrets
from hashlib import sha256
from pathlib import Path

from ledger.accounts import local_accounts
from ledger.acts.administering.log import administrators
from ledger.kernel import durable
from ledger.kernel.actors import Actor
from ledger.ledger import Ledger
from ledger.operations.first_start.address import PATH
from ledger.questions.organising.accounts import accounts_of

_FILE = "first-sign-in"


def locked_out_admins(ledger: Ledger) -> list[Actor]:
    """Return today's administrators if none of them has a password or an issuer's account."""
    admins = list(administrators(ledger))
    for admin in admins:
        local = local_accounts.local_account_of(ledger, admin.person)
        issuers = {account.issuer for account in accounts_of(ledger, admin.person)}
        if (local and local.has_password) or issuers - {local_accounts.LOCAL}:
            return []
    return admins


def renew_address(ledger: Ledger, data: Path) -> str | None:
    """End the last address and return the path of a new one; None if nobody is locked out."""
    admins = locked_out_admins(ledger)
    if not admins:
        end_address(data)
        return None
    secret = secrets.token_urlsafe(32)
    data.mkdir(parents=True, exist_ok=True)
    durable.replace(data / _FILE, _hash(ledger, admins, secret), mode=0o600)
    return f"{PATH}/{secret}"


def end_address(data: Path) -> None:
    """Remove the hash, so that the address stays used even if the ledger is restored."""
    (data / _FILE).unlink(missing_ok=True)


def admins_admitted_by(ledger: Ledger, data: Path, secret: str) -> list[Actor]:
    """Return the administrators whom a secret lets in; none if it is wrong or was used."""
    try:
        stored_hash = (data / _FILE).read_bytes()
    except FileNotFoundError:
        return []
    admins = locked_out_admins(ledger)
    return admins if secrets.compare_digest(stored_hash, _hash(ledger, admins, secret)) else []


def _hash(ledger: Ledger, admins: list[Actor], secret: str) -> bytes:
    """Hash the secret with the administrators and their accounts, so that any change ends it."""
    marks = sorted(
        account.mark for admin in admins for account in accounts_of(ledger, admin.person)
    )
    return (
        sha256(repr((sorted(admin.person for admin in admins), marks, secret)).encode())
        .hexdigest()
        .encode()
    )

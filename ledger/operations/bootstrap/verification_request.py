"""Build the request to verify the configured ledger: what to read, and which keys to trust.

Events are signed with the application's keys (`apps`) and published in a transparency log, a
Merkle tree whose signed heads are checkpoints. A policy names the trusted log and its witnesses.
The promises file lists, outside the database, the events that were confirmed to users.
"""

from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from ledger.audit.evidence.checkpoint_checks import parse_trust
from ledger.audit.verification import Request
from ledger.operations.bootstrap.log import keyring, log_view, promise_file
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.signatures import verify
from ledger.settings import Settings


def verification_request(
    settings: Settings,
    owner: str,
    policy: Path | None = None,
    pin: Path | None = None,
    since: Path | None = None,
    *,
    signatures: bool = True,
) -> Request:
    """Return what to verify. `owner` is the connection string of the database's owner.

    A `policy` file replaces both the log's own policy and the application keys known here. `pin`
    is a checkpoint file that somebody kept; `since` is one up to which all was verified before.
    """
    view = log_view(settings)
    apps = keyring(settings).known_app_keys()
    text = policy.read_bytes() if policy else view.policy_text()
    trust = None if text is None else _parse_file(policy, parse_trust, text, verify)
    policy_apps = (trust and trust.apps) or None  # the log's own policy may name none
    if policy and trust:
        apps = policy_apps = trust.apps
    return Request(
        conninfo=owner,
        apps=apps,
        policy_apps=policy_apps,
        view=view,
        promises=promise_file(settings),
        policy=trust.policy if trust else None,
        pins=[pin] if pin else [],
        since=_parse_file(since, Note.parse, since.read_bytes()) if since else None,
        signatures=signatures,
    )


def quick_request(settings: Settings, owner: str) -> Request:
    """Return the request to check only the last events, which needs nothing of the log."""
    apps = keyring(settings).known_app_keys()
    policy_apps = None
    with suppress(MerkleError, OSError):  # a full verification reports an unreadable policy
        policy_apps = verification_request(settings, owner).policy_apps
    return Request(
        conninfo=owner, apps=apps, policy_apps=policy_apps, quick=True, always_check_form=True
    )


def _parse_file[**P, T](
    file: Path | None, parse: Callable[P, T], *args: P.args, **kwargs: P.kwargs
) -> T:
    """Parse a file; an error names the file."""
    try:
        return parse(*args, **kwargs)
    except MerkleError as error:
        raise MerkleError(f"{file or 'chính sách của nhật ký'}: {error}") from None

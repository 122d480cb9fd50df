"""What a verification of the configured ledger reads, and whom it trusts."""

from collections.abc import Callable
from pathlib import Path

from ledger.audit.evidence.checkpoint_checks import trust_of
from ledger.audit.verification import Request
from ledger.operations.bootstrap.log import keyring, log_view, promise_file
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.reading import MerkleError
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
    """Return what to verify. The given policy says whom to trust, or else the log's own does."""
    view = log_view(settings)
    apps = keyring(settings).known_apps()
    text = policy.read_bytes() if policy else view.policy_text()
    trust = None if text is None else _parse_file(policy, trust_of, text, verify)
    if policy and trust:
        apps = trust.apps
    return Request(
        conninfo=owner,
        apps=apps,
        view=view,
        promises=promise_file(settings),
        policy=trust.policy if trust else None,
        pins=[pin] if pin else [],
        since=_parse_file(since, Note.parse, since.read_bytes()) if since else None,
        signatures=signatures,
    )


def _parse_file[**P, T](
    file: Path | None, parse: Callable[P, T], *args: P.args, **kwargs: P.kwargs
) -> T:
    """Parse a file; an error names the file."""
    try:
        return parse(*args, **kwargs)
    except MerkleError as error:
        raise MerkleError(f"{file or 'chính sách của nhật ký'}: {error}") from None

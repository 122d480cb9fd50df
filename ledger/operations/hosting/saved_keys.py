"""Save copies of what no backup holds: a hosted ledger's signing keys and its listing.

The listing is the file `ledger.toml`, with the ledger's host name, database and own settings. A
copy is a directory with that file and `keys/`. The ledger keeps a digest of what was copied, so it
can detect that the copy is out of date even while the disk with the copy is locked away.
"""

import hashlib
import shutil
from datetime import datetime
from pathlib import Path

from ledger.kernel import durable
from ledger.kernel.values import VIETNAM
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import keyring, log_view
from ledger.operations.hosting.listing import LISTING, read_listing
from ledger.settings import Settings

_DIGEST = "saved-keys"


def keys_unsaved(settings: Settings) -> bool:
    """Return whether the keys or settings differ from the last saved copy, or that is unknown."""
    try:
        saved_digest = (settings.data / _DIGEST).read_bytes()
        return saved_digest != _digest(settings.data, keyring(settings).folder)
    except OSError, CannotRun:
        return True


def save_keys(settings: Settings, copy: Path) -> None:
    """Update the saved copy. Raises KeyUnusable, leaving the copy alone, if a key is lost."""
    keys = keyring(settings)
    # Load each key that the ledger needs, only to raise if one is missing or unusable.
    keys.app()
    if settings.signer is None:
        keys.log()
    policy = log_view(settings).policy()  # lists the witnesses that cosign the transparency log
    has_local_witness = policy and any(name not in policy.urls for name in policy.witnesses)
    if has_local_witness:  # one without a URL runs here
        keys.witness()
    files = _files(settings.data, keys.folder)
    is_up_to_date = (copy / LISTING).exists() and files == _files(copy, copy / "keys")
    if not is_up_to_date:
        draft = copy.with_name(f".{copy.name}.new")
        shutil.rmtree(draft, ignore_errors=True)
        (draft / "keys").mkdir(parents=True, mode=0o700)
        durable.write_once({draft / name: content for name, content in files.items()}, mode=0o600)
        retire_copy(copy)
        durable.move(draft, copy)
    note_saved(settings, copy)


def retire_copy(copy: Path) -> None:
    """Rename a copy, if there is one, with a timestamp suffix that no ledger's name can have.

    It is not deleted, because old backups may need its keys.
    """
    if copy.exists():
        durable.move(copy, copy.with_suffix(f".{datetime.now(VIETNAM):%Y%m%d-%H%M%S-%f}"))


def note_saved(settings: Settings, copy: Path) -> None:
    """Store the digest of the copy in the ledger's directory, for `keys_unsaved` to compare."""
    digest = _digest(copy, copy / "keys")
    durable.write_shared(settings.data / _DIGEST, digest, over=lambda _: True, mode=0o600)


def _files(data: Path, keys: Path) -> dict[str, bytes]:
    files = {f"keys/{file.name}": file for file in (*keys.glob("*.key"), *keys.glob("*.vkey"))}
    return {name: file.read_bytes() for name, file in {**files, LISTING: data / LISTING}.items()}


def _digest(data: Path, keys: Path) -> bytes:
    """Hash the host, own settings and private keys, but not what a restore creates again."""
    listing = read_listing(data)
    private = sorted(file.read_bytes() for file in keys.glob("*.key"))
    content = repr((listing.host, sorted(listing.own_settings.items()), private))
    return hashlib.sha256(content.encode()).hexdigest().encode()

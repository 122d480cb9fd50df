"""Copies of what no backup holds: a ledger's signing keys and its listing.

A copy is a directory with `ledger.toml` and `keys/`. The ledger keeps a digest of what was copied,
so a later change shows while the disk with the copy is locked away.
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
    """Say whether a listed ledger's keys or own settings are not known to be saved as they are."""
    try:
        saved_digest = (settings.data / _DIGEST).read_bytes()
        return saved_digest != _digest(settings.data, keyring(settings).folder)
    except OSError, CannotRun:
        return True


def save_keys(settings: Settings, copy: Path) -> None:
    """Update the saved copy. Raises KeyUnusable, leaving the copy alone, if a key is lost."""
    keys = keyring(settings)
    keys.app()
    if settings.signer is None:
        keys.log()
    if (policy := log_view(settings).policy()) and policy.witnesses.keys() - policy.urls.keys():
        keys.witness()
    files = _files(settings.data, keys.folder)
    if not (copy / LISTING).exists() or files != _files(copy, copy / "keys"):
        draft = copy.with_name(f".{copy.name}.new")
        shutil.rmtree(draft, ignore_errors=True)
        (draft / "keys").mkdir(parents=True, mode=0o700)
        durable.write_once({draft / name: content for name, content in files.items()}, mode=0o600)
        retire_copy(copy)
        durable.move(draft, copy)
    note_saved(settings, copy)


def retire_copy(copy: Path) -> None:
    """Give a copy, if there is one, a name that no ledger can have. Old backups may need it."""
    if copy.exists():
        durable.move(copy, copy.with_suffix(f".{datetime.now(VIETNAM):%Y%m%d-%H%M%S-%f}"))


def note_saved(settings: Settings, copy: Path) -> None:
    """Note in a ledger's directory what its copy holds."""
    digest = _digest(copy, copy / "keys")
    durable.place(settings.data / _DIGEST, digest, over=lambda _: True, mode=0o600)


def _files(data: Path, keys: Path) -> dict[str, bytes]:
    files = {f"keys/{file.name}": file for file in (*keys.glob("*.key"), *keys.glob("*.vkey"))}
    return {name: file.read_bytes() for name, file in {**files, LISTING: data / LISTING}.items()}


def _digest(data: Path, keys: Path) -> bytes:
    """Hash the host, own settings and private keys, but not what a restore creates again."""
    listing = read_listing(data)
    private = sorted(file.read_bytes() for file in keys.glob("*.key"))
    content = repr((listing.host, sorted(listing.own.items()), private))
    return hashlib.sha256(content.encode()).hexdigest().encode()

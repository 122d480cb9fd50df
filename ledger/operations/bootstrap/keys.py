"""Find the ledger's signing keys at startup; create them only while nothing has been signed.

The application key (`APP`) signs an "entry" for each event. Two other keys sign and cosign the
transparency log's checkpoints. `owner` is the connection string of the database's owner.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import psycopg
from psycopg.sql import SQL

from ledger.english.phrases import phrase
from ledger.journal.checking.known_keys import key_required_instead, next_signing_key
from ledger.journal.entries import SignedEntries
from ledger.journal.server.connecting import connect
from ledger.journal.server.postgres import ServerUnavailable
from ledger.kernel.refusals import LedgerError
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.log.beginning import APP_LINE
from ledger.operations.bootstrap.database import owner_address
from ledger.operations.bootstrap.log import keyring
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.keys import (
    APP,
    KeyMissing,
    Keyring,
    KeyUnusable,
)
from ledger.settings import Settings

_MADE_HERE = "keys-made-here"
"""The file in a data directory that marks the application key as generated automatically."""


def make_keys(owner: str, keys: Keyring) -> list[Path]:
    """Create the missing keys of a ledger without entries; return their files."""
    return keys.make() if keys.missing_roles() and not _has_entries(owner) else []


def make_trial_keys(owner: str, settings: Settings) -> None:
    """Create the missing keys of an empty ledger, and mark them as generated automatically."""
    keys = keyring(settings)
    if keys.file(APP) in make_keys(owner, keys):
        settings.data.mkdir(parents=True, exist_ok=True)
        (settings.data / _MADE_HERE).write_text(keys.app().verifier.text())


def has_brought_keys(settings: Settings) -> bool:
    """Return whether somebody made the keys on purpose or copied them here, as an office does."""
    note = settings.data / _MADE_HERE
    return not path_exists(note) or note.read_text() != keyring(settings).app().verifier.text()


@contextmanager
def discarding_keys_if_refused(keys: Keyring) -> Iterator[None]:
    """Delete the key files that the block adds, if it ends in a refusal.

    After any other error they stay, since the ledger may have recorded a new key.
    """
    before = {*keys.folder.glob("*key")}
    try:
        yield
    except LedgerError, CannotRun, KeyUnusable:
        for file in {*keys.folder.glob("*key")} - before:
            file.unlink()
        raise


def note_public_keys(owner: str, keys: Keyring) -> None:
    """Add the application's public keys to the schema's comment, so that a dump has them.

    Only a restore without keys reads them. A standby or unreadable keys do not stop a command.
    """
    with suppress(psycopg.Error, KeyUnusable, MerkleError, OSError), connect(owner) as connection:
        query = "select coalesce(obj_description('ledger'::regnamespace, 'pg_namespace'), '')"
        [(comment,)] = connection.execute(query).fetchall()
        if new := [app.text() for app in keys.known_app_keys() if app.text() not in comment]:
            comment += "".join(f"\n{APP_LINE}{vkey}\n" for vkey in new)
            connection.execute(SQL("comment on schema ledger is {}").format(comment))


def adopt_recovered_key(owner: str, keys: Keyring) -> None:
    """Start using a key that was announced because the former key's file was lost."""
    if APP in keys.missing_roles() and keys.prepared_keys():
        with connect(owner) as connection, suppress(OSError):  # only root may change it
            keys.promote_if_signing(next_signing_key(connection).key_id or "")


def refuse_unaccepted_key(settings: Settings, keys: Keyring) -> None:
    """Refuse to create an application key that the ledger would not accept.

    Without a database there is no ledger yet, and any key is fine. KeyUnusable says what to do.
    """
    if settings.database_url is None and not path_exists(settings.data / "postgres"):
        return
    set_aside_ids = {key.key_id.hex() for key in keys.published_apps(f"{APP}-*.vkey")}
    try:
        with owner_address(settings) as owner, connect(owner) as connection:
            signing_key_id = key_required_instead(connection, set_aside_ids)
    except (ServerUnavailable, psycopg.OperationalError) as away:
        if keys.published_apps():
            raise KeyUnusable(
                phrase(
                    "chưa tạo khóa ứng dụng: trong {folder} từng có khóa đó, và chưa hỏi được cơ "
                    "sở dữ liệu xem sổ đã có sự kiện hay chưa ({away}). Hãy cho PostgreSQL chạy "
                    "rồi chạy lại",
                    folder=keys.folder,
                    away=away,
                )
            ) from None
        return
    if signing_key_id:
        raise KeyUnusable(
            phrase(
                "không tạo khóa ứng dụng mới: sổ đã có sự kiện ký bằng khóa {key}, và không nhận "
                "khóa nào khác. Hãy chép khóa đó từ bản sao lưu vào {file}. Không còn bản sao nào: "
                "dịch vụ còn chạy thì đừng dừng nó, chạy «thidua keys prepare» rồi gửi khóa được "
                "in ra qua dịch vụ đó (POST /v1/app-key-replacements); dịch vụ đã dừng thì chạy "
                "«thidua keys recover»",
                key=signing_key_id,
                file=keys.file(APP),
            )
        )


def refuse_lost_keys(owner: str, keys: Keyring, settings: Settings) -> None:
    """Refuse to record if a needed key is missing, or if the ledger does not accept the key.

    KeyUnusable says what to do. If the database is configured by an address, log and witness may
    run on other machines; then only the application's key is needed.
    """
    needs_all_keys = settings.database_url is None or settings.demo
    lost_keys = [role for role in keys.missing_roles() if needs_all_keys or role == APP]
    if lost_keys and _has_entries(owner):
        raise KeyUnusable(
            phrase(
                "thiếu khóa ký {files}, mà sổ đã có mục ký bằng khóa đó. Mọi điều đã ghi còn "
                "nguyên và vẫn kiểm chứng được; việc ghi tiếp dừng lại. Hãy chép khóa từ nơi cất "
                "khóa vào đúng chỗ rồi chạy lại; chương trình không tự tạo khóa khác thay khóa đã "
                "mất. Mất hẳn thì chạy «thidua keys recover» (xem docs/operator/incidents.md, mục "
                "«Khóa»)",
                files=[*map(keys.file, lost_keys)],
            )
        )
    keys.app()
    with connect(owner) as connection:
        SignedEntries(keys.app, keyring=keys).accepted_key(connection)


def _has_entries(owner: str) -> bool:
    with connect(owner) as connection:
        row = connection.execute("select exists (select from ledger.entries)").fetchone()
    return bool(row and row[0])


def signing_app(owner: str, keys: Keyring) -> VerifierKey | None:
    """Return the public key that signs a ledger's entries, if it is here; None: unknown."""
    with connect(owner) as connection:
        row = connection.execute("select to_regclass('ledger.keys_announced') is null").fetchone()
        if row and row[0]:  # the database belongs to an older release
            return None
        key_due = next_signing_key(connection)
    if key_due.only_position:  # a key that was replaced by hand may sign next
        with suppress(KeyMissing):
            return keys.app().verifier
    return next((app for app in keys.known_app_keys() if app.key_id.hex() == key_due.key_id), None)

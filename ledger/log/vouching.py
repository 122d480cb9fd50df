"""Verify stored events against evidence that the database's owner cannot change.

An entry, the signed record of an event, is vouched for by its leaf hash in the transparency
log, or by a signature under one of the application's public keys. A host may lack either.
An entry that neither confirms is refused, but not taken for a forgery. The health report
says which checks are impossible (ADR 21).

The log is a Merkle tree on disk: "tiles" are files of its hashes, "bundles" files of its entries.
The "integrator" adds the leaves, and keeps each stream's last version in a SQLite file. An event
that is confirmed to a user but not logged yet has a "promise" in a file beside the log. A
"successor" is a log that replaced an earlier one, and an "origin" is a log's name. `Entry.k` is
the id of the signing key, and a key's "reign" is the run of positions that it signs.
"""

import os
import sqlite3
import weakref
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from threading import Lock
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.journal.checking.checked_reads import OutsideEvidence
from ledger.journal.log_history import successors
from ledger.log.entry_checks import Trust
from ledger.log.key_rotation import with_announced_keys
from ledger.log.succession import first_log_directory, log_directories, log_name_of, promise_file_of
from ledger.log.tree_state import tree_state_file
from ledger.log.view import LogView
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MerkleError
from ledger.proofs.merkle.tiles import WIDTH, unpack_entries
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import Entry
from ledger.proofs.signing.keys import KeyUnusable, origin_of
from ledger.proofs.signing.promises import PromiseReader
from ledger.proofs.signing.signatures import verify

CACHED_TILES = 1_024
LOCK_SECONDS = 1.0
"""How long a reader waits while the integrator commits."""

_STREAM_END = "select version, size from streams, tree where oid = ?"
_ENTRY = "select entry from ledger.entries where position = %s"
_SAMPLES = (
    "select position, entry from ledger.entries where position = any(%s)"
    " or position = (select max(position) from ledger.entries)"
)


class LogEvidence(OutsideEvidence):
    """An entry is genuine if the log has its leaf at that position, or a trusted key signed it."""

    def __init__(self, log: LogView | None, apps: Callable[[], Sequence[VerifierKey]]) -> None:
        """Take the log, if this host has it, and a loader of the application's public keys."""
        self._log, self._apps = log, apps
        self._trust = Trust("", {})
        self._origins: dict[str, str] = {}
        self._tiles: dict[int, bytes] = {}
        self._ends: tuple[object, dict[bytes, tuple[int, int]]] = None, {}
        """The (inode, mtime) of the integrator's file, and the stream ends read from it then."""
        self._connections: dict[tuple[int, int], tuple[sqlite3.Connection, Lock]] = {}
        self._unchecked_position = 0
        self._is_log_outdated = False

    def vouches(self, connection: Connection[Any], position: int, entry: bytes) -> bool | None:
        """Return whether the entry at a position is genuine; None if that cannot be checked."""
        leaf = leaf_hash(entry)
        if (log_leaf := self.logged_leaf(position)) == leaf:
            return True
        if log_leaf and self._has_history_of_log(connection):
            return False
        # A signed entry may differ from the log's: the ledger was restored, and has gone on.
        if (is_signed := self._is_signed(connection, position, entry)) is not None:
            return is_signed
        # This host lacks the signing key, so only the log and the promises can tell.
        if self.is_current(connection):
            if log_leaf := self.logged_leaf(position):  # `is_current` may have switched logs
                return log_leaf == leaf
            awaits_logging = 0 < self._size() < position
            if awaits_logging:
                is_promised = self._is_promised(position, leaf)
                # If this host has the log's latest signing key, take the unknown key as forged.
                if is_promised or self._knows_last_signer():
                    return is_promised
        self._unchecked_position = position
        return None

    def logged_leaf(self, position: int) -> bytes | None:
        """Return the leaf that the log has published for a position; None if it has none."""
        index, offset = divmod(position - 1, WIDTH)
        end = (offset + 1) * HASH_BYTES
        tile = self._tiles.get(index, b"")
        if len(tile) < end and self._log and 0 < position <= (size := self._size()):
            # Partial tiles are written only for checkpoints, so the last leaves may be in none.
            for width in min(size - index * WIDTH, WIDTH), offset + 1:
                with suppress(OSError, MerkleError):
                    tile = self._log.tile(0, index, width)
                    break
            if len(self._tiles) >= CACHED_TILES:
                self._tiles.clear()
            self._tiles[index] = tile
        return tile[end - HASH_BYTES : end] if len(tile) >= end else None

    def has_entries(self) -> bool:
        """Return whether the log has any entry."""
        return self._size() > 0

    def stream_ends(self, oids: Collection[bytes]) -> Mapping[bytes, tuple[int, int]]:
        """Return (last logged version, size of the log) by opaque stream id; (0, 0) if unknown.

        The result is empty if the integrator's file cannot be read.
        """
        try:
            return self._read_ends(oids) if oids else {}
        except OSError, sqlite3.Error:
            return {}

    def is_current(self, connection: Connection[Any]) -> bool:
        """Return whether this host's log is the ledger's current one, or has the same history.

        Only then is it evidence against the database. Switches to this host's newest log first.
        """
        if self._log is None:
            return False
        newest = log_directories(first_log_directory(self._log.directory))[-1]
        if newest != self._log.directory:
            self._log = LogView(newest, verify)
            self._tiles = {}
        recorded_origin = None  # stays None if the ledger has begun no successor
        with suppress(ValueError, LookupError):  # a damaged event begins no log
            if new_logs := successors(connection):
                recorded_origin = new_logs[-1].origin
        is_newest = recorded_origin in {None, log_name_of(newest)}
        self._is_log_outdated = not (is_newest or self._has_history_of_log(connection))
        return not self._is_log_outdated

    def impossible_checks(self, connection: Connection[Any]) -> dict[str, str]:
        """Return the checks that are impossible on this host, by code, with the reason."""
        # Sample the first entry beyond the log, the last that could not be checked, and the newest.
        positions = [self._size() + 1, self._unchecked_position]
        cursor = connection.cursor(row_factory=tuple_row, binary=True)
        samples = cursor.execute(_SAMPLES, (positions,)).fetchall()
        if not samples:
            has_events = cursor.execute("select from ledger.events limit 1").rowcount
            return {"signatures": _UNSIGNED} if has_events else {}
        reasons = {}
        if any(self.vouches(connection, *sample) is None for sample in samples):
            reasons["signatures"] = _KEY_MISSING
        has_ends = False
        with suppress(OSError, sqlite3.Error):
            # Any id will do: this only tests that the integrator's file is readable.
            has_ends = bool(self._read_ends([b""]))
        if not has_ends or self._is_log_outdated:
            reasons["stream_ends"] = _LOG_MISSING
        return reasons

    def _has_history_of_log(self, connection: Connection[Any]) -> bool:
        """Return whether the database has the log's last entry, which no other history has."""
        size = self._size()
        cursor = connection.cursor(row_factory=tuple_row, binary=True)
        row = cursor.execute(_ENTRY, (size,)).fetchone()
        return bool(row and leaf_hash(row[0] or b"") == self.logged_leaf(size))

    def _knows_last_signer(self) -> bool:
        """Return whether this host has the key that signed the log's last published entry."""
        with suppress(OSError, MerkleError, IndexError):
            if self._log and (size := self._log.size()):
                index, offset = divmod(size - 1, WIDTH)
                entries = unpack_entries(self._log.bundle(index, offset + 1) or b"")
                return Entry.parse(entries[offset]).k in self._trust.apps
        return False

    def _is_promised(self, position: int, leaf: bytes) -> bool | None:
        """Return whether the service noted this leaf beside the log; None if that is unreadable."""
        with suppress(OSError, MerkleError):
            if self._log:
                promises = PromiseReader(promise_file_of(self._log.directory))
                return (position, leaf) in promises.promises_after(position - 1)
        self._unchecked_position = position
        return None

    def _size(self) -> int:
        with suppress(OSError, ValueError):  # the log reports its own damaged files
            return self._log.integrated_size() if self._log else 0
        return 0

    def _read_ends(self, oids: Collection[bytes]) -> dict[bytes, tuple[int, int]]:
        """Look streams up in the integrator's file; a result is reused until the file changes."""
        if self._log is None:
            return {}
        file = tree_state_file(self._log.directory)
        status = file.stat()
        stamp = status.st_ino, status.st_mtime_ns
        cached_stamp, ends = self._ends
        if stamp != cached_stamp:
            ends = {}
            self._ends = stamp, ends
        if unread := [oid for oid in oids if oid not in ends]:
            state, lock = self._connection(file, status.st_ino)
            with lock, state:
                state.execute("begin")
                for oid in unread:
                    ends[oid] = state.execute(_STREAM_END, (oid,)).fetchone() or (0, 0)
        return {oid: ends[oid] for oid in oids}

    def _connection(self, file: Path, inode: int) -> tuple[sqlite3.Connection, Lock]:
        """Return the open connection to the integrator's file; opening one slows each command."""
        key = os.getpid(), inode  # a forked worker must not use its parent's connection
        if (connection_and_lock := self._connections.get(key)) is None:
            address = f"{file.absolute().as_uri()}?mode=ro"
            state = sqlite3.connect(
                address, timeout=LOCK_SECONDS, uri=True, check_same_thread=False
            )
            weakref.finalize(self, state.close)
            connection_and_lock = self._connections[key] = state, Lock()
        return connection_and_lock

    def _is_signed(self, connection: Connection[Any], position: int, data: bytes) -> bool | None:
        """Return whether the right key signed an entry; None if this host lacks that key."""
        try:
            entry = Entry.parse(data)
        except MerkleError:
            return False
        trust = self._trust
        if entry.k not in trust.apps or not trust.may_sign(entry.k, position):
            self._trust = trust = self._read_trust(connection)  # a key may have been replaced
        if entry.k not in trust.apps:
            # An unknown signer is a forger only if this host has the key that had to sign.
            return False if trust.reigning_key(position) in trust.apps else None
        # A key may sign only during its reign. But a host with only the newest key cannot follow
        # the announcements and knows no reign of that key; then the signature alone decides.
        is_out_of_turn = not trust.may_sign(entry.k, position)
        if is_out_of_turn and any(reign.key_id == entry.k for reign in trust.reigns):
            return False
        message = Entry.message_of(self._origins.get(entry.k, trust.origin), data)
        return verify(trust.apps[entry.k], message, entry.sig)

    def _read_trust(self, connection: Connection[Any]) -> Trust:
        """Return the public keys on this host, and those that they have announced."""
        apps: Sequence[VerifierKey] = ()
        with suppress(KeyUnusable, OSError, MerkleError):
            apps = self._apps()
        if not apps:
            return Trust("", {})
        self._origins = {key.key_id.hex(): origin_of(key) for key in apps}
        trust = Trust(origin_of(apps[0]), {key.key_id.hex(): key.public for key in apps})
        usual, connection.row_factory = connection.row_factory, tuple_row
        try:
            return with_announced_keys(connection, trust)
        finally:
            connection.row_factory = usual


_UNSIGNED = "chưa đối chiếu sự kiện nào, vì sổ chưa có mục ký («thidua log begin»)"
_KEY_MISSING = (
    "có sự kiện không đọc được, vì thư mục khóa của máy này thiếu khóa công khai (app*.vkey) đã ký "
    "sự kiện đó"
)
_LOG_MISSING = (
    "chưa đối chiếu được các sự kiện cuối của mỗi chuỗi có bị xóa không, vì máy này không đọc được "
    "nhật ký hiện tại của sổ"
)

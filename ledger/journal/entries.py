"""Sign an entry (mục ký) for each event, so that changing or removing an event can be detected.

An entry commits to one event's bytes and is written in the same transaction. Its hash, the leaf,
goes into the transparency log and into the stream's next entry, so each stream is a hash chain.
Two kinds of key occur: the application key signs, and each stream's random key hides the stream's
id, which entries show only as an HMAC (`oid`). Changes of the application key are events in the
log's own stream. A promise is a line in a file outside the database that says an event was
confirmed, so that a database which has lost events is noticed.

An entry is signed while holding the append lock, when position, time and stored bytes are final. It
also needs the stream's key and the leaf of the stream's last entry, which are read in the same
round trip as the lock.
"""

import secrets
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from psycopg import Connection, Cursor

from ledger.aggregates.log import LOG_STREAM, AppKeyRecovered
from ledger.journal.checking.checked_reads import CheckedReads
from ledger.journal.checking.known_keys import KeysChanged, KeyUnknown, KnownSigner, choose_signer
from ledger.journal.event_rows import Row
from ledger.journal.mapper import Stored
from ledger.journal.statements import Write, columns, insert_statement
from ledger.kernel.events import AnyRecorded
from ledger.proofs.merkle.strict_parsing import HASH_BYTES
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import (
    commitment_to,
    message_over,
    oid_of,
    unsigned_entry,
    with_signature,
)
from ledger.proofs.signing.keys import AppKey, Keyring, KeyUnusable
from ledger.proofs.signing.promises import Promises


class EntriesNotBegun(Exception):
    """The ledger has events from before entries existed, and none of them has one yet."""


class ChainEnd(NamedTuple):
    """The end of a stream's chain of entries: the key of the stream's name, and the last leaf."""

    key: bytes
    leaf: bytes | None


class NewEntries(NamedTuple):
    """The rows of new entries, and the keys of new streams."""

    entries: list[tuple[int, bytes, bytes]]
    """Position, entry, leaf."""
    keys: list[tuple[str, bytes]]

    def writes(self) -> list[Write]:
        """Return the statements that insert these entries and stream keys."""
        statements = [insert_statement(_ENTRY, _ENTRIES, self.entries)] if self.entries else []
        return [*statements, (_KEYS, columns(self.keys))] if self.keys else statements


class SignedEntries:
    """Signs the entries of one ledger with the application key that the ledger accepts."""

    def __init__(
        self,
        key: Callable[[], AppKey],
        promises: Promises | None = None,
        *,
        keyring: Keyring | None = None,
        recovers: bool = False,
        former: bool = False,
    ) -> None:
        """Store the function that returns the signing key, and the promise file.

        `key` is called before the first command; the key's name identifies the ledger. `keyring`
        holds the prepared next key and the earlier public keys. With `recovers`, a key that the
        ledger does not know may announce itself. With `former`, a ledger restored to a point before
        its key was changed may be signed with the old key.
        """
        self._configured_key = key
        self.promises = promises
        self._keyring, self._recovers, self._former = keyring, recovers, former
        self._signer: KnownSigner | None = None
        self._keys_in_memory: dict[str, AppKey] = {}
        """The keys that the ledger has accepted, by id, kept in case their files are lost."""

    def expect_ready(self) -> None:
        """Check, before a transaction begins, that entries can be signed and promised.

        Raises KeyUnusable or PromisesBroken if they cannot; then nothing may be recorded.
        """
        self.key  # noqa: B018 — raises if there is no key
        if self.promises:
            self.promises.ensure_writable()

    def promise(self, new_entries: NewEntries) -> None:
        """Write promises for entries that are recorded."""
        current = self._signer
        if current and current.only_position and new_entries.entries:
            first_position, _entry, _leaf = new_entries.entries[0]
            # Once the one append for which this key was admitted is recorded, lift the restriction.
            if first_position == current.only_position:
                self._signer = current._replace(only_position=None)
        if self.promises:
            self.promises.promise((position, leaf) for position, _, leaf in new_entries.entries)

    @property
    def key(self) -> AppKey:
        """The key that the ledger accepted or, if not known yet, the first local one.

        Raises KeyUnusable if there is none.
        """
        current = self._signer  # another thread may clear it meanwhile
        return current.key if current else self._local_keys()[0]

    def _local_keys(self) -> list[AppKey]:
        """Return the configured key, then those in memory. KeyUnusable: there is none.

        A service whose key file was lost while it runs can still sign the event that announces a
        new key.
        """
        in_memory = [*self._keys_in_memory.values()]
        try:
            return [self._configured_key(), *in_memory]
        except KeyUnusable:
            if in_memory:
                return in_memory
            raise

    def available_keys(self) -> list[AppKey]:
        """Return all application keys that this process has, also those that do not sign now."""
        return [
            *self._keys_in_memory.values(),
            *(self._keyring.readable_apps() if self._keyring else ()),
        ]

    def accepted_key(self, connection: Connection[Any], *, again: bool = False) -> AppKey:
        """Return the key that the ledger accepts; read the journal if it is not known yet.

        With `again`, read the journal in any case. Raises KeyUnknown if the accepted key is not
        available here, and PromisesLost if the connection is new and its database lacks events that
        were promised or signed.
        """
        if self.promises:
            self.promises.compare(connection)
        if (current := self._signer) is None or again:
            self._signer = current = self._find_signer(connection)
        return current.key

    def hold_key(self, connection: Connection[Any]) -> AppKey:
        """Look up the accepted key and keep it in memory, in case its file is lost."""
        return self._find_signer(connection).key

    def _find_signer(self, connection: Connection[Any]) -> KnownSigner:
        """Ask the database which available key must sign now, and keep that key in memory.

        The candidates include the key prepared for the next rotation and, with the option
        `former`, retired keys. Raises KeyUnknown if the ledger accepts none of them; with the
        option `recovers`, the first local key is returned instead.
        """
        local_keys, ring = self._local_keys(), self._keyring
        if ring:
            local_keys += [*ring.prepared_keys(), *(ring.former_keys() if self._former else ())]
        # The application's stored public keys let `choose_signer` accept a key replaced by hand.
        public_keys = ring.published_apps() if ring else ()
        try:
            current = choose_signer(
                connection, local_keys, {key.key_id.hex() for key in public_keys}
            )
        except KeyUnknown:
            if not self._recovers:
                raise
            return KnownSigner(local_keys[0], version=_UNKNOWN)
        self._keys_in_memory[current.key.k] = current.key
        return current

    def begin(self, position: int) -> None:
        """Admit the configured key for a ledger's first signed append; hold the append lock."""
        self._signer = KnownSigner(self._configured_key(), version=0, only_position=position)

    def _expect_known(self, version: int, rows: Sequence[Stored]) -> AppKey:
        """Return the signing key; raise KeysChanged if it must be looked up again.

        `version` is the version of the log's stream, as read under the append lock.
        """
        current = self._signer
        # A key that the ledger does not know may only sign an append that begins by announcing it.
        if current and current.version == _UNKNOWN and rows[0].topic == AppKeyRecovered.topic:
            return current.key
        if (
            current is None
            or current.version != version
            or current.only_position not in {None, rows[0].position}
        ):
            self._signer = None
            raise KeysChanged
        return current.key

    def read_chain_ends(
        self, cursor: Cursor[Row], before: Mapping[str, Sequence[AnyRecorded]]
    ) -> None:
        """Read, right after taking the lock, the end of each stream's chain of entries.

        `before` is each stream's history. If a stream has grown since, its version number makes the
        insert fail.
        """
        last = [history[-1].position if history else 0 for history in before.values()]
        if len(last) == 1:
            cursor.execute(_LOOK_AT_ONE, (*before, *last), prepare=True)
        else:
            cursor.execute(_LOOK_AT_MANY, (list(before), last), prepare=True)

    def expect_genuine_ends(
        self,
        cursor: Cursor[Row],
        before: Mapping[str, Sequence[AnyRecorded]],
        checked_reads: CheckedReads,
    ) -> None:
        """Check what `read_chain_ends` has read, before new entries link to it. Raises Damaged."""
        if cursor.pgresult is None:
            return
        for stream, key, leaf, entry, has_entries, _ in cursor.fetchall():
            if has_entries and (history := before[stream]):
                checked_reads.expect_link(cursor.connection, history[-1], entry, leaf, key)
            elif key and not cursor.connection.execute(_HAS_EVENTS, (stream,)).fetchone():
                checked_reads.refuse_deleted(stream)  # only a stream that had events has a key
        cursor.scroll(0, "absolute")  # rewind: `sign_new` reads the same rows

    def sign_new(self, cursor: Cursor[Row], rows: Sequence[Stored]) -> NewEntries:
        """Return the entries of events about to be written, using what `read_chain_ends` has read.

        Raises EntriesNotBegun, KeysChanged, or PromisesLost.
        """
        if self.promises:
            self.promises.expect_after(rows[0].position)
        links: dict[str, ChainEnd] = {}
        generated_keys: list[tuple[str, bytes]] = []
        chain_ends = cursor.fetchall()
        for stream, stored_key, leaf, _, has_entries, _ in chain_ends:
            if not has_entries and rows[0].position > 1:
                raise EntriesNotBegun
            if stored_key is None:
                key = secrets.token_bytes(HASH_BYTES)
                generated_keys.append((stream, key))
            else:
                key = bytes(stored_key)
            links[stream] = ChainEnd(key, leaf)
        *_, log_version = chain_ends[0]  # the same in every row
        app_key = self._expect_known(log_version, rows)
        written_streams = {row.stream for row in rows}  # an act may have decided on no event
        new_keys = [(stream, key) for stream, key in generated_keys if stream in written_streams]
        return NewEntries(self.chained(links, rows, app_key), new_keys)

    def sign_existing(self, pages: Iterable[Sequence[Stored]]) -> Iterator[NewEntries]:
        """Sign an old ledger's events from the first on, and yield the entries page by page."""
        links: dict[str, ChainEnd] = {}
        for rows in pages:
            streams = dict.fromkeys(row.stream for row in rows if row.stream not in links)
            new = [(stream, secrets.token_bytes(HASH_BYTES)) for stream in streams]
            links.update({stream: ChainEnd(key, None) for stream, key in new})
            yield NewEntries(self.chained(links, rows), new)

    def chained(
        self, links: dict[str, ChainEnd], rows: Iterable[Stored], app_key: AppKey | None = None
    ) -> list[tuple[int, bytes, bytes]]:
        """Sign an entry for each event, and return (position, entry, leaf) rows in order.

        `links` maps each stream to the end of its chain, and is updated in place.
        """
        oids: dict[str, bytes] = {}
        app_key = app_key or self.key
        signer_id, origin, sign = app_key.k.encode(), app_key.origin, app_key.sign
        entries = []
        for row in rows:
            key, leaf = links[row.stream]
            if (leaf is None) != (row.version == 1):
                raise RuntimeError(
                    f"the entry before version {row.version} of {row.stream} is gone"
                )
            if (oid := oids.get(row.stream)) is None:
                oid = oids[row.stream] = oid_of(key, row.stream).hex().encode()
            commitment = commitment_to(row.salt, row.state)
            body = unsigned_entry(row.recorded_at, commitment, signer_id, oid, row.version, leaf)
            entry = with_signature(body, sign(message_over(body, origin)))
            leaf = leaf_hash(entry)
            links[row.stream] = ChainEnd(key, leaf)
            entries.append((row.position, entry, leaf))
        return entries


_UNKNOWN = -1
"""The version for a key that the ledger does not know; no stream ever has it."""

# One row for each stream `s`, whose last event is at `s.last`: (stream, its key, last leaf, last
# entry, has_entries, log_version). If the first event has an entry, all events have one. The log's
# version shows whether a key was replaced since this process last read the journal.
_LOOK = (
    "select s.stream, (select k.key from ledger.stream_keys k where k.stream = s.stream),"
    " (select e.leaf from ledger.entries e where e.position = s.last),"
    " (select e.entry from ledger.entries e where e.position = s.last),"
    " exists (select from ledger.entries where position = 1),"
    " (select coalesce(max(originator_version), 0) from ledger.events"
    f" where originator_id = '{LOG_STREAM}')"
    " from {} s (stream, last)"
)
# The server plans the statement for one stream only once. It plans the one for many streams each
# time, as it cannot know the length of the lists, and planning takes longer than the lookup.
_LOOK_AT_ONE = _LOOK.format("(select %b::text, %b::bigint)")
_LOOK_AT_MANY = _LOOK.format("unnest(%b::text[], %b::bigint[])")
_HAS_EVENTS = "select 1 from ledger.events where originator_id = %s limit 1"
_INTO_ENTRIES = "insert into ledger.entries (position, entry, leaf) "
_ENTRY = _INTO_ENTRIES + "values (%b, %b, %b)"
_ENTRIES = _INTO_ENTRIES + "select * from unnest(%b::bigint[], %b::bytea[], %b::bytea[])"
_KEYS = "insert into ledger.stream_keys (stream, key) select * from unnest(%b::text[], %b::bytea[])"

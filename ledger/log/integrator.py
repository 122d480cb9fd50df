"""The integrator: checks every recorded entry and adds it to the tree as a leaf, in order.

It stops with an `Alarm` at the first error and skips nothing. Complete tiles are on disk before the
integrator's own state refers to them; after a crash between the two writes it writes the same tiles
again.

An entry is the signed record of an event, and a tile a file of Merkle tree hashes. A
promise is the position and leaf hash of an event that was confirmed to a user, kept outside
the database.
"""

import fcntl
import os
import secrets
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import Self

from psycopg import Connection
from psycopg.errors import LockNotAvailable
from psycopg.rows import TupleRow

from ledger.journal.server.connecting import expect_primary
from ledger.journal.server.replication import wait_replicated
from ledger.kernel.durable import make_directory
from ledger.log.alarm import Alarm
from ledger.log.checker_processes import Checkers
from ledger.log.entry_checks import CheckedBatch, Trust, connect_to_journal, sound
from ledger.log.key_rotation import with_announced_keys
from ledger.log.publisher import Publisher
from ledger.log.tree_state import IntegratedTree, last_leaf, tree_state_file
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MalformedText
from ledger.proofs.merkle.tiles import WIDTH, TileReader
from ledger.proofs.signing.keys import app_key

BATCH_SIZE = 2048
"""How many events are checked and integrated in one batch."""
PARALLEL_THRESHOLD = 20_000
"""From this many waiting events on, they are checked by several processes."""

# A process that has just ended may still hold the lock until its database session ends.
_PATIENCE = "select set_config('lock_timeout', '3s', %s)"
_LOCK = "select pg_advisory_lock(hashtextextended('thidua.log', 0))"
_LOCK_UNTIL_COMMIT = "select pg_advisory_xact_lock(hashtextextended('thidua.log', 0))"
# A session labels itself with a shared lock on the name of its integrator's lock file.
# `_LEFT_BEHIND` finds a session that has this label and also holds the log's lock.
_LABEL_SESSION = "select pg_advisory_lock_shared(728, hashtext(%s))"
_LEFT_BEHIND = (
    "select from pg_locks log join pg_locks file using (locktype, database, pid, granted)"
    " where locktype = 'advisory' and granted"
    " and database = (select oid from pg_database where datname = current_database())"
    " and (log.classid::bigint << 32 | log.objid::bigint) = hashtextextended('thidua.log', 0)"
    " and log.objsubid = 1"
    " and (file.classid, file.objid, file.objsubid) = (728, hashtext(%s)::oid, 2)"
)
# If this host dies without a word, the server ends its session within 20 s instead of two hours.
_SET_KEEPALIVES = (
    "set tcp_keepalives_idle = 5; set tcp_keepalives_interval = 5; set tcp_keepalives_count = 3;"
    " set tcp_user_timeout = 20000"
)
_HEAD = "select position, exists (select from ledger.entries) from ledger.head"
_LEAF = "select leaf from ledger.entries where position = %s"
_BOOT = Path("/proc/sys/kernel/random/boot_id")
_THIS_PROCESS = secrets.token_hex(16)

Promised = Callable[[int], Iterable[tuple[int, bytes]]]
"""Returns the positions after a given one that were confirmed to users, with their leaves."""


class IntegratorBusy(Exception):  # noqa: N818 — an answer to the operator
    """Another process integrates this ledger, so this one does not. In Vietnamese."""


@contextmanager
def hold_directory(directory: Path) -> Iterator[str]:
    """Lock a log's directory, or raise IntegratorBusy if another process has locked it.

    Yields a name for the locked file that no copy has, not even on a cloned disk.
    """
    make_directory(directory / "integrator")
    with (directory / "integrator" / "lock").open("ab") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise IntegratorBusy(
                f"một tiến trình khác đang giữ nhật ký trong {directory}"
            ) from None
        boot = _BOOT.read_text() if _BOOT.exists() else _THIS_PROCESS
        file = os.fstat(lock.fileno())
        yield f"{boot} {file.st_dev} {file.st_ino}"


def lock_log(connection: Connection[TupleRow], *, until_commit: bool = False) -> bool:
    """Take the log's lock in the database for a session; False: another session keeps it."""
    connection.execute(_PATIENCE, (until_commit,))
    try:
        connection.execute(_LOCK_UNTIL_COMMIT if until_commit else _LOCK)
    except LockNotAvailable:
        return False
    return True


class Integrator:
    """The only process that integrates a ledger; inside this context it holds two locks."""

    def __init__(
        self,
        directory: Path,
        conninfo: str,
        trust: Trust,
        *,
        published: TileReader,
        promised: Promised = lambda _: (),
        processes: int = os.cpu_count() or 1,
        connected: Callable[[Connection[TupleRow]], None] = lambda _: None,
    ) -> None:
        """Take the log's directory, the service's address, and a reader of published tiles.

        `connected` checks each new connection once it has the lock, and may raise an Alarm.
        """
        self._on_connect = connected
        self._directory = directory
        self._publisher = Publisher(directory / "public")
        self._conninfo, self._read_promises = conninfo, promised
        self._given_trust = self._trust = trust
        self._read_published_tile, self._processes = published, processes
        self._resources = ExitStack()
        self._connection: Connection[TupleRow] | None = None
        self._growing: IntegratedTree | None = None
        self._lock_file = ""
        self._locked = False

    def __enter__(self) -> Self:
        """Lock the directory. Raises IntegratorBusy if another process holds the lock."""
        with ExitStack() as stack:
            self._lock_file = stack.enter_context(hold_directory(self._directory))
            self._growing = stack.enter_context(
                closing(IntegratedTree(tree_state_file(self._directory)))
            )
            self._resources = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        """Release both locks."""
        self.disconnect()
        self._growing = None
        self._resources.close()

    @property
    def size(self) -> int:
        """Return how many entries are integrated."""
        return self._tree.size

    def root(self) -> bytes:
        """Return the root of what is integrated."""
        return root_from_tiles(self.size, self.read_tile)

    def signers(self) -> tuple[VerifierKey, ...]:
        """Return the trusted application keys that sign now or signed before a key change."""
        trust, apps = self._trust, self._trust.apps
        key_ids = dict.fromkeys(reign.key_id for reign in trust.reigns if reign.key_id in apps)
        return tuple(app_key(trust.origin, apps[k]) for k in key_ids)

    @property
    def read_tile(self) -> TileReader:
        """Return a reader of all tiles of the integrated tree."""
        return self._tree.tile_reader(self._read_published_tile)

    def catch_up(self) -> int:
        """Integrate all recorded events, and return the size of the tree.

        Raises Alarm at an invalid event, after integrating those before it. Raises psycopg.Error
        or OSError, which can be retried, if the database or the disk failed, and IntegratorBusy if
        another process has the database lock.
        """
        self._tree.load()  # after a failure, the last write may or may not be on disk
        # Read before the head, as every promised event is recorded already.
        promises = self._pending_promises()
        connection = self._database()
        try:
            return self._integrate(promises)
        except Alarm as alarm:
            # Events also seem lost on a standby or a replaced primary; that is a retryable error.
            if alarm.code in {"BEHIND", "OTHER", "PROMISE"}:
                expect_primary(connection)
            raise

    def _integrate(self, promises: dict[int, bytes]) -> int:
        row = self._database().execute(_HEAD).fetchone()
        head, has_entries = row if row and row[1] else (0, False)
        if not has_entries and not self.size and not promises:
            return 0
        self._expect_last_entry(int(head))
        if head > self.size:
            wait_replicated(self._database())  # nothing is signed that a failover could lose
            self._trust = with_announced_keys(self._database(), self._given_trust)
        for batch in self._checked_batches(self.size + 1, int(head)):
            self._integrate_batch(batch, promises)
        if lost_positions := [position for position in promises if position > head]:
            raise Alarm(
                "PROMISE",
                f"sự kiện số {min(lost_positions)} đã hứa mà không còn trong sổ",
                min(lost_positions),
            )
        return self.size

    def write_partial(self) -> None:
        """Publish the incomplete tiles too, before a checkpoint of this size is signed.

        Raises ProofError if complete tiles are missing.
        """
        self._publisher.expect_tiles(self.size)
        self._publisher.write(*self._tree.partial_tiles())

    def database(self) -> Connection[TupleRow]:
        """Return the integrator's connection, connecting and taking the log's lock if needed."""
        return self._database()

    def disconnect(self) -> None:
        """Close the connection, which releases the lock in the database."""
        if self._connection:
            self._connection.close()
        self._connection = None

    @property
    def _tree(self) -> IntegratedTree:
        if self._growing is None:
            raise RuntimeError("the integrator is not entered")
        return self._growing

    def _database(self) -> Connection[TupleRow]:
        try:
            if self._connection is None or self._connection.closed:
                self._connection = connection = connect_to_journal(self._conninfo)
                # Its statements are short, so one that goes on and on has frozen halfway.
                connection.max_wait_seconds = 3 * connection.max_silence_seconds
                self._connection.execute(_SET_KEEPALIVES)
                self._connection.execute(_LABEL_SESSION, (self._lock_file,))
                self._lock(self._connection)
            elif not (self._locked or self._is_locked_by_our_orphan(self._connection)):
                self._lock(self._connection)
        except BaseException:
            self.disconnect()
            raise
        return self._connection

    def _lock(self, connection: Connection[TupleRow]) -> None:
        self._locked = lock_log(connection)
        if not (self._locked or self._is_locked_by_our_orphan(connection)):
            raise IntegratorBusy("một tiến trình khác đang tích hợp nhật ký của sổ này")
        self._on_connect(connection)

    def _is_locked_by_our_orphan(self, connection: Connection[TupleRow]) -> bool:
        """Say whether the log's lock is with a session that was opened under our lock file.

        Nobody uses that session, since we have the file now. It is frozen and cannot be ended, so
        it keeps all other integrators out on our behalf.
        """
        return connection.execute(_LEFT_BEHIND, (self._lock_file,)).rowcount > 0

    def _pending_promises(self) -> dict[int, bytes]:
        """Return the promised leaves that are not integrated yet, by position.

        A promise may be written after its entry was integrated, so the last ones are compared
        again. Raises Alarm if an integrated entry differs from its promise.
        """
        size = self.size
        tiles: dict[int, bytes] = {}
        try:
            promises = dict(self._read_promises(max(size - WIDTH, 0)))
        except MalformedText as error:
            raise Alarm("PROMISE", str(error)) from None
        for position in sorted(position for position in promises if position <= size):
            tile, offset = divmod(position - 1, WIDTH)
            if tile not in tiles:
                tiles[tile] = self.read_tile(0, tile, min(size - tile * WIDTH, WIDTH))
            leaf = tiles[tile][offset * HASH_BYTES : (offset + 1) * HASH_BYTES]
            if promises.pop(position) != leaf:
                raise _broken_promise(position)
        return promises

    def _expect_last_entry(self, head: int) -> None:
        """Raise Alarm if the last integrated entry is gone or changed, as after a rollback."""
        size = self.size
        if head < size:
            raise Alarm(
                "BEHIND", f"sổ chỉ còn {head} sự kiện, nhật ký đã có {size}: sổ đã bị lùi", head + 1
            )
        if not size:
            return
        row = self._database().execute(_LEAF, (size,)).fetchone()
        leaf = last_leaf(size, self.read_tile)
        if row is None or row[0] != leaf:
            raise Alarm("OTHER", f"mục số {size} trong sổ không còn là mục đã tích hợp", size)

    def _checked_batches(self, first: int, last: int) -> Iterator[CheckedBatch]:
        """Yield the checked leaves of these positions in batches, up to the first error."""
        spans = [
            (start, min(start + BATCH_SIZE - 1, last))
            for start in range(first, last + 1, BATCH_SIZE)
        ]
        if last - first < PARALLEL_THRESHOLD or self._processes == 1:
            for span in spans:
                yield sound(self._database(), *span, self._trust)
            return
        with Checkers(self._conninfo, self._trust, self._processes) as checkers:
            for span, (leaves, fault) in zip(spans, checkers.check_spans(spans), strict=True):
                # A checker's connection may have reached another server, which lacks the events.
                yield sound(self._database(), *span, self._trust) if fault else (leaves, None)

    def _integrate_batch(self, batch: CheckedBatch, promises: dict[int, bytes]) -> None:
        """Integrate a batch of leaves up to the first error, and raise that as an Alarm."""
        leaves, fault = batch
        for position, leaf in enumerate(leaves, self.size + 1):
            if promises.pop(position, leaf.leaf) != leaf.leaf:
                leaves, fault = leaves[: position - self.size - 1], _broken_promise(position)
                break
        grown, chain_fault = self._tree.with_leaves(leaves)
        if grown.size > self.size:
            self._publisher.write(grown.tiles, grown.bundles)
            self._tree.store(grown)
            self._write_size(grown.size)
        if alarm := chain_fault or fault:
            raise alarm

    def _write_size(self, size: int) -> None:
        """Write the size for readers; they may see an older number, but always a complete one."""
        draft = self._directory / "integrator" / "integrated.new"
        draft.write_text(str(size))
        draft.replace(draft.with_name("integrated"))


def _broken_promise(position: int) -> Alarm:
    says = f"sự kiện số {position} không phải là sự kiện đã hứa ở vị trí đó"
    return Alarm("PROMISE", says, position)

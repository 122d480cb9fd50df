"""The state of the integrator, which appends the ledger's entries to the log's Merkle tree.

It holds the tree's size, its incomplete tiles, and each stream's last version and leaf hash. It is
a SQLite file next to the log and not part of the ledger's database, because the database is
compared with it. One transaction adds a batch of leaves.

A tile is a file of `WIDTH` Merkle tree hashes, and a bundle a file of `WIDTH` entries. Complete
ones are published, so only the incomplete tile of each level (`edge`) and the incomplete bundle
(`tail`) are stored here. An `oid` identifies a stream.
"""

import sqlite3
import weakref
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

from ledger.kernel.durable import make_directory
from ledger.log.alarm import Alarm
from ledger.log.entry_checks import CheckedEntry
from ledger.proofs.merkle.strict_parsing import HASH_BYTES
from ledger.proofs.merkle.tiles import (
    HEIGHT,
    WIDTH,
    Bundle,
    Tile,
    TileReader,
    new_tiles,
    unpack_entries,
)
from ledger.proofs.merkle.tiles import pack_entries as packed

_COUNT_TABLES = "select count(*) from sqlite_master"
_SCHEMA = """
begin immediate;
create table if not exists tree (
    one integer primary key check (one = 1), size integer not null, at text not null,
    tail blob not null);
create table if not exists edge (level integer primary key, hashes blob not null);
create table if not exists streams (
    oid blob primary key, version integer not null, leaf blob not null) without rowid;
insert or ignore into tree values (1, 0, '2000-01-01T00:00:00+00:00', x'');
commit;
"""


class TreeUpdate(NamedTuple):
    """The tree after a batch of leaves: complete tiles to publish, and the state to store."""

    size: int
    last_recorded_at: datetime
    tiles: dict[Tile, bytes]
    bundles: dict[Bundle, list[bytes]]
    edge: dict[int, bytes]
    tail: list[bytes]
    streams: dict[bytes, tuple[int, bytes]]


def tree_state_file(directory: Path) -> Path:
    """Return the path of this file for the log in a directory."""
    return directory / "integrator" / "state.sqlite"


class IntegratedTree:
    """The tree as far as it is integrated."""

    def __init__(self, file: Path) -> None:
        """Open the file; a missing one means an empty tree. Raises Alarm if it is corrupt."""
        make_directory(file.parent)
        self._file = file
        self._connection = sqlite3.connect(file, isolation_level=None, check_same_thread=False)
        # Nobody calls `close` if this raises. Do not close at exit, when a thread may be using it.
        weakref.finalize(self, self._connection.close).atexit = False
        self.size = 0
        self._last_recorded_at = datetime.min.replace(tzinfo=UTC)
        self._tail: list[bytes] = []
        self._edge: dict[int, bytes] = {}
        with self._alarm_if_corrupt():
            # WAL mode needs memory that all readers share, and two hosts have none. A file of an
            # earlier release stays in that mode while a process of that release has it open.
            with suppress(sqlite3.OperationalError):
                self._connection.execute("pragma journal_mode = delete")
            self._connection.execute("pragma synchronous = extra")
            if self._connection.execute(_COUNT_TABLES).fetchone() == (0,):
                self._connection.executescript(_SCHEMA)
        self.load()

    def load(self) -> None:
        """Read the state from disk. Raises Alarm if it is corrupt."""
        with self._alarm_if_corrupt(), self._connection:
            self._connection.execute("begin")  # another process may be integrating
            size, last_time, tail = self._connection.execute(
                "select size, at, tail from tree"
            ).fetchone()
            self.size, self._last_recorded_at = size, datetime.fromisoformat(last_time)
            self._tail = unpack_entries(tail) if tail else []
            self._edge = dict(self._connection.execute("select * from edge"))

    def close(self) -> None:
        """Close the file."""
        self._connection.close()

    def partial_tiles(self) -> tuple[dict[Tile, bytes], dict[Bundle, list[bytes]]]:
        """Return the incomplete tiles and the incomplete bundle."""
        tiles = {
            Tile(level, self._index(level), len(hashes) // HASH_BYTES): hashes
            for level, hashes in self._edge.items()
        }
        bundle = Bundle(self.size // WIDTH, len(self._tail))
        return tiles, {bundle: self._tail} if self._tail else {}

    def tile_reader(self, read_tile: TileReader) -> TileReader:
        """Return a reader of all tiles: incomplete ones from here, the others from `read_tile`."""

        def read(level: int, index: int, width: int) -> bytes:
            hashes = self._edge.get(level)
            if (
                hashes is not None
                and index == self._index(level)
                and len(hashes) >= width * HASH_BYTES
            ):
                return hashes[: width * HASH_BYTES]
            return read_tile(level, index, width)

        return read

    def with_leaves(self, leaves: Sequence[CheckedEntry]) -> tuple[TreeUpdate, Alarm | None]:
        """Return the tree with these leaves, up to the first invalid one, and why it is invalid.

        Each leaf must follow its stream's last entry, and must not be recorded before the last
        leaf, unless it sets the clock.
        """
        streams: dict[bytes, tuple[int, bytes]] = {}
        alarm, last_time, count = None, self._last_recorded_at, 0
        for position, leaf in enumerate(leaves, self.size + 1):
            last = streams.get(leaf.oid) or self._stream(leaf.oid)
            if alarm := _chain_alarm(leaf, last, last_time, position):
                break
            streams[leaf.oid] = leaf.version, leaf.leaf
            last_time, count = leaf.recorded_at, count + 1
        leaves = leaves[:count]
        grown = self.with_entries([e.entry for e in leaves], b"".join([e.leaf for e in leaves]))
        return grown._replace(last_recorded_at=last_time, streams=streams), alarm

    def with_entries(self, entries: Sequence[bytes], leaves: bytes) -> TreeUpdate:
        """Return the tree with more entries and their joined leaf hashes, without their streams."""
        tiles: dict[Tile, bytes] = {}
        edge = dict(self._edge)
        for tile, hashes in new_tiles(self.size, leaves, self.tile_reader(lambda *_: b"")):
            if tile.width == WIDTH:
                tiles[tile] = hashes
                edge.pop(tile.level, None)
            else:
                edge[tile.level] = hashes
        new_entries = [*self._tail, *entries]
        first_bundle = self.size // WIDTH
        bundled_count = len(new_entries) - len(new_entries) % WIDTH
        bundles = {
            Bundle(first_bundle + start // WIDTH): new_entries[start : start + WIDTH]
            for start in range(0, bundled_count, WIDTH)
        }
        size = self.size + len(entries)
        return TreeUpdate(
            size, self._last_recorded_at, tiles, bundles, edge, new_entries[bundled_count:], {}
        )

    def store(self, grown: TreeUpdate) -> None:
        """Store a grown tree as the current one; it is on disk when this returns."""
        with self._connection as connection:
            connection.execute("begin immediate")
            connection.executemany(
                "insert into streams values (?, ?, ?) on conflict (oid) do update set"
                " version = excluded.version, leaf = excluded.leaf",
                [(oid, *last) for oid, last in grown.streams.items()],
            )
            connection.execute("delete from edge")
            connection.executemany("insert into edge values (?, ?)", grown.edge.items())
            connection.execute(
                "update tree set size = ?, at = ?, tail = ?",
                (
                    grown.size,
                    grown.last_recorded_at.isoformat(),
                    packed(grown.tail) if grown.tail else b"",
                ),
            )
        self.size, self._last_recorded_at = grown.size, grown.last_recorded_at
        self._tail, self._edge = grown.tail, grown.edge

    @contextmanager
    def _alarm_if_corrupt(self) -> Iterator[None]:
        """Turn errors of a corrupt file into an alarm; temporary errors are raised unchanged."""
        try:
            yield
        except sqlite3.OperationalError:
            raise
        except (sqlite3.DatabaseError, ValueError, TypeError) as error:
            raise Alarm("MEMORY", f"kho của bộ tích hợp {self._file} hỏng: {error}") from None

    def _index(self, level: int) -> int:
        """Return the index of the incomplete tile of a level."""
        return (self.size >> HEIGHT * level) // WIDTH

    def _stream(self, oid: bytes) -> tuple[int, bytes] | None:
        row: tuple[int, bytes] | None = self._connection.execute(
            "select version, leaf from streams where oid = ?", (oid,)
        ).fetchone()
        return row


def _chain_alarm(
    leaf: CheckedEntry, last: tuple[int, bytes] | None, last_time: datetime, position: int
) -> Alarm | None:
    """Return why a leaf cannot follow its stream's last entry, or the last leaf; None if it can."""
    version, previous = last or (0, None)
    if leaf.version != version + 1:
        says = f"phiên bản {leaf.version} sau phiên bản {version}: mục bị lặp lại, bỏ sót hoặc thay"
        return Alarm("CHAIN", f"sự kiện số {position}: {says}", position)
    if leaf.previous != previous:
        return Alarm("CHAIN", f"sự kiện số {position}: không nối vào mục trước", position)
    if leaf.recorded_at < last_time and not leaf.sets_clock:
        seconds = (last_time - leaf.recorded_at).total_seconds()
        says = f"ghi sớm hơn sự kiện trước {seconds:.6f} giây"
        return Alarm("TIME", f"sự kiện số {position}: {says}", position)
    return None


def last_leaf(size: int, read_tile: TileReader) -> bytes:
    """Return the hash of the last leaf of a tree of this size."""
    tile, offset = divmod(size - 1, WIDTH)
    return read_tile(0, tile, offset + 1)[-HASH_BYTES:]

"""Compare the ledger's entries with the transparency log's Merkle tree, as others saw it.

A leaf of the tree is the hash of an event's signed entry. We recompute the root from the ledger's
leaves at each size for which somebody holds one. If the trusted root differs, the published tiles
show which leaves do. A tile is a file with up to `WIDTH` hashes of one level of the tree; a bundle
is a file with the entries of one tile of leaves. `fold` returns the root over some hashes.

The signed and witnessed tree decides. An entry that differs from its leaf there was tampered with.
A ledger that is shorter than the tree was rolled back; one that differs from some position to the
end, with valid signatures of the application, is a fork.

`marks` has what an earlier pass found for positions `marks.after` + 1 to `marks.upto`: each event's
leaf, and whether the event is `SOUND` by itself. A `Frontier` is a tree's right edge, which is
enough to append leaves and compute the root.
"""

from collections.abc import Iterator, Sequence
from hashlib import sha256
from typing import NamedTuple

from ledger.audit.verification.finding import FORK, UNCHECKABLE, WHOLE_LEDGER, Discrepancy, at_event
from ledger.audit.verification.marks import MISSING, SOUND, Marks
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import as_layout, both, join_messages
from ledger.log.view import LogView
from ledger.proofs.merkle.proofs import frontier_from_tiles
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MerkleError
from ledger.proofs.merkle.tiles import HEIGHT, WIDTH, entries_path, tile_path, unpack_entries
from ledger.proofs.merkle.tree import Frontier, fold, leaf_hashes, nodes_above

MAX_LISTED_POSITIONS = 20
"""How many differing positions are listed."""


class KeptTree(NamedTuple):
    """The size and the root of a tree of this log, as somebody keeps them."""

    holder: str
    size: int
    root: bytes
    """Empty if only the size is known."""
    note: str = ""
    """The signed checkpoint, which proves it to others."""
    log: str = ""
    """The name of the log, if it is known."""


class PublishedTiles:
    """The published tiles of the log's tree, from the first event that is verified."""

    def __init__(self, view: LogView, size: int, after: int) -> None:
        """Read all tiles. `after` is the number of events verified before."""
        self.view, self.size = view, size
        self.first_index = after // WIDTH
        self.root: bytes | None = None
        """The root over all tiles; None if one that it needs is missing or malformed."""
        self.missing_paths: list[str] = []
        self.corrupt_paths: list[str] = []
        self.roots: dict[int, bytes] = {}
        """The root over each full tile."""
        self._digests_when_read: dict[int, bytes] = {}
        """The SHA-256 of each tile of leaves as it was read, because the file can change later."""
        self._read()

    def _read(self) -> None:
        """Check each tile of leaves against its bundle, and compute the root over all of them."""
        start = self.first_index * WIDTH
        tree = self._edge(start) if start <= self.size else None  # None: no root can be computed
        for index, width in self.tiles():
            hashes = self.tile(level=0, index=index, width=width)
            if hashes is None:
                tree = None
                continue
            self._digests_when_read[index] = sha256(hashes).digest()
            self._check_bundle(index, width, hashes)
            if width == WIDTH:
                self.roots[index] = fold(hashes)
            if tree is not None and width == WIDTH:
                tree.append_full(self.roots[index], HEIGHT)
            elif tree is not None:
                tree.append_many(hashes)
        self.root = None if tree is None else tree.root()
        if self.first_index == 0:  # the higher levels are computed from all tiles of leaves
            self._check_higher_tiles(b"".join(self.roots.values()))

    def tiles(self) -> Iterator[tuple[int, int]]:
        """Yield the index and the width of each tile of leaves."""
        for index in range(self.first_index, -(-self.size // WIDTH)):
            yield index, min(WIDTH, self.size - index * WIDTH)

    def leaves(self, index: int, width: int) -> bytes | None:
        """Read a tile of leaves again; None if it is missing or has changed."""
        try:
            hashes = self.view.tile(0, index, width)
        except MerkleError, OSError:
            return None
        return hashes if self.had_leaves(index, hashes) else None

    def had_leaves(self, index: int, leaves: bytes) -> bool:
        """Return whether a tile had these leaves when it was first read."""
        return self._digests_when_read.get(index) == sha256(leaves).digest()

    def tile(self, level: int, index: int, width: int) -> bytes | None:
        """Return a tile; None, with its path noted, if it is missing or malformed."""
        try:
            hashes = self.view.tile(level, index, width)
        except MerkleError, OSError:
            self.missing_paths.append(tile_path(level, index, width))
            return None
        if len(hashes) != width * HASH_BYTES:
            self.corrupt_paths.append(tile_path(level, index, width))
            return None
        return hashes

    def _edge(self, start: int) -> Frontier | None:
        """Return the tree's right edge after `start` leaves; None if a tile is unreadable."""
        try:
            return frontier_from_tiles(start, self.view.tile)
        except MerkleError, OSError:
            self.missing_paths.append(f"cây {start}")
            return None

    def _check_bundle(self, index: int, width: int, hashes: bytes) -> None:
        """Compare a bundle of entries with its tile of leaves."""
        data = self.view.bundle(index, width)
        if data is None:
            self.missing_paths.append(entries_path(index, width))
            return
        try:
            matches = leaf_hashes(unpack_entries(data)[:width]) == hashes
        except MerkleError:
            matches = False
        if not matches:
            self.corrupt_paths.append(entries_path(index, width))

    def _check_higher_tiles(self, hashes: bytes) -> None:
        """Compare the higher tiles with the hashes computed from the tiles below."""
        tile_bytes = WIDTH * HASH_BYTES
        level = 1
        while hashes:
            for index, offset in enumerate(range(0, len(hashes), tile_bytes)):
                computed_tile = hashes[offset : offset + tile_bytes]
                width = len(computed_tile) // HASH_BYTES
                published_tile = self.tile(level, index, width)
                if published_tile is not None and published_tile != computed_tile:
                    self.corrupt_paths.append(tile_path(level, index, width))
            full_tiles_end = len(hashes) - len(hashes) % tile_bytes
            hashes = nodes_above(hashes[:full_tiles_end], HEIGHT)
            level += 1


def check_tree(
    marks: Marks,
    begin: Frontier,
    trees: Sequence[KeptTree],
    trusted_tree: KeptTree | None,
    tiles: PublishedTiles | None,
) -> Iterator[Discrepancy]:
    """Compare the ledger's leaves with the roots that others keep, and with the published tiles.

    `begin` is the tree before the first marked event. `trusted_tree` is the largest tree that the
    policy accepts, and `tiles` has its tiles if the ledger is long enough.
    """
    for tree in trees:
        if tree.size > marks.upto:  # somebody has seen more events: the ledger was rolled back
            says = phrase(
                "{who} có cây {size} sự kiện, sổ chỉ còn {upto}: sổ đã bị lùi",
                who=tree.holder,
                size=tree.size,
                upto=marks.upto,
            )
            yield Discrepancy(FORK, WHOLE_LEDGER, _with_note(says, tree))
    comparable = [tree for tree in trees if tree.root and marks.after <= tree.size <= marks.upto]
    comparable.sort(key=lambda tree: tree.size)
    comparison = _LeafComparison(marks, tiles) if tiles is not None else None
    roots = dict(_roots(marks, begin, [tree.size for tree in comparable], comparison))
    differing = [tree for tree in comparable if roots[tree.size] != tree.root]
    if trusted_tree is not None and tiles is not None and comparison is not None:
        # Whichever side has the trusted root, the ledger or the tiles, shows the other's faults.
        if roots[trusted_tree.size] == trusted_tree.root:
            yield from _wrong_tiles(tiles, comparison, trusted_tree.root)
        elif tiles.root == trusted_tree.root and comparison.difference_count:
            yield from _wrong_entries(marks, comparison, trusted_tree)
            # The entries just reported explain every tree that includes them.
            differing = [tree for tree in differing if tree.size < comparison.first]
    for tree in differing:
        # If every event is valid by itself, another root means another history, not damage.
        positions = range(marks.after + 1, tree.size + 1)
        is_fork = all(marks.state(position) == SOUND for position in positions)
        says = phrase(
            "cây {size} sự kiện của sổ có gốc khác với gốc mà {who} giữ",
            size=tree.size,
            who=tree.holder,
        )
        yield Discrepancy(FORK if is_fork else "tree", WHOLE_LEDGER, _with_note(says, tree))


def _roots(
    marks: Marks, begin: Frontier, sizes: Sequence[int], comparison: _LeafComparison | None
) -> Iterator[tuple[int, bytes]]:
    """Yield the roots over the ledger's leaves at ascending sizes."""
    tree = begin
    for size in sizes:
        while tree.size < size:
            index, offset = divmod(tree.size, WIDTH)
            tile_end = (index + 1) * WIDTH
            if offset == 0 and tile_end <= size:  # a whole tile, whose root may be known already
                known_root = comparison.matching_roots.get(index) if comparison else None
                tree.append_full(known_root or fold(marks.leaves(tree.size, tile_end)), HEIGHT)
            else:
                tree.append_many(marks.leaves(tree.size, min(size, tile_end)))
        yield size, tree.root()


def _wrong_entries(
    marks: Marks, comparison: _LeafComparison, trusted_tree: KeptTree
) -> Iterator[Discrepancy]:
    """Find the entries that differ from the trusted tree, whose leaves are in the tiles."""
    if comparison.is_other_history:
        says = phrase(
            "từ vị trí {first} sổ là một lịch sử khác với cây {size} sự kiện của {who}: sổ đã bị "
            "đưa lùi rồi ghi tiếp",
            first=comparison.first,
            size=trusted_tree.size,
            who=trusted_tree.holder,
        )
        yield Discrepancy(FORK, WHOLE_LEDGER, _with_note(says, trusted_tree))
        return
    for position in comparison.positions:
        fault = "thiếu, mà là" if marks.state(position) == MISSING else "mục không phải là"
        yield Discrepancy(
            "tree",
            at_event(position),
            both(
                f"{fault} lá {position - 1} của cây đã ký",
                "The entry is missing, or is not the one in the signed log.",
            ),
        )
    if comparison.difference_count > MAX_LISTED_POSITIONS:
        says = phrase(
            "và {count} mục nữa không phải là lá của cây đã ký",
            count=comparison.difference_count - MAX_LISTED_POSITIONS,
        )
        yield Discrepancy("tree", phrase("đến vị trí {last}", last=comparison.last), says)


def _with_note(says: str, tree: KeptTree) -> str:
    return join_messages("\n", [says, as_layout(str(tree.note))]) if tree.note else says


def _wrong_tiles(
    tiles: PublishedTiles, comparison: _LeafComparison, root: bytes
) -> Iterator[Discrepancy]:
    """Find tiles that differ from the ledger, which has the trusted root."""
    location = phrase("nhật ký")
    if missing := tiles.missing_paths:
        says = phrase(
            "{count} mảnh không còn ({first}…); chạy «thidua log rebuild»",
            count=len(missing),
            first=missing[0],
        )
        yield Discrepancy(UNCHECKABLE, location, says)
    elif tiles.root != root or tiles.corrupt_paths or comparison.difference_count:
        first_wrong = (
            tiles.corrupt_paths[0]
            if tiles.corrupt_paths
            else phrase("lá {index}", index=comparison.first - 1)
        )
        says = phrase("mảnh đã công bố không còn là của cây đã ký ({which})", which=first_wrong)
        yield Discrepancy("tiles", location, says)


class _LeafComparison:
    """The positions where the published leaves differ from the ledger's."""

    def __init__(self, marks: Marks, tiles: PublishedTiles) -> None:
        """Compare them tile by tile, from the first marked event."""
        self.size = tiles.size
        self.positions: list[int] = []
        """The first positions that differ."""
        self.difference_count = self.first = self.last = 0
        """How many positions differ, and the first and the last of them; 0 if none does."""
        self.matching_roots: dict[int, bytes] = {}
        """The root over each full tile that equals the ledger's leaves."""
        self._are_differing_sound = True
        for index, width in tiles.tiles():
            start = max(index * WIDTH, marks.after)
            ledger_leaves = marks.leaves(start, index * WIDTH + width)
            if index in tiles.roots and tiles.had_leaves(index, ledger_leaves):
                self.matching_roots[index] = tiles.roots[index]
            elif (tile := tiles.leaves(index, width)) is not None:
                verified_bytes = len(tile) - len(ledger_leaves)  # the leaves up to `marks.after`
                self._compare(marks, start, ledger_leaves, tile[verified_bytes:])

    def _compare(self, marks: Marks, start: int, ledger_leaves: bytes, tile_leaves: bytes) -> None:
        for offset in range(0, len(ledger_leaves), HASH_BYTES):
            end = offset + HASH_BYTES
            if ledger_leaves[offset:end] != tile_leaves[offset:end]:
                position = start + offset // HASH_BYTES + 1
                if self._are_differing_sound:
                    self._are_differing_sound = marks.state(position) == SOUND
                self.first = self.first or position
                self.last = position
                self.difference_count += 1
                if len(self.positions) < MAX_LISTED_POSITIONS:
                    self.positions.append(position)

    @property
    def is_other_history(self) -> bool:
        """Return whether all entries from the first difference on differ, with valid signatures."""
        tail_length = self.size - self.first + 1
        return (
            self._are_differing_sound and tail_length > 0 and self.difference_count == tail_length
        )

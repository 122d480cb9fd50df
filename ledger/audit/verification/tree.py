"""The ledger's entries compared with the log's tree: its tiles, and the roots that others keep.

The signed and witnessed tree decides. An entry that differs from its leaf there was tampered with.
A ledger that is shorter than the tree was rolled back; one that differs from some position to the
end, with valid signatures of the application, is a fork.

The tree is the transparency log's Merkle tree, and a leaf is the hash of an event's signed
entry. A tile is a published file with up to `WIDTH` hashes of one level of the tree.
"""

from collections.abc import Iterator, Sequence
from hashlib import sha256
from typing import NamedTuple

from ledger.audit.verification.finding import FORK, GONE, WHOLE_LEDGER, Discrepancy, at_event
from ledger.audit.verification.marks import MISSING, SOUND, Marks
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.log.view import LogView
from ledger.proofs.merkle.proofs import frontier_from_tiles
from ledger.proofs.merkle.reading import HASH_BYTES, MerkleError
from ledger.proofs.merkle.tiles import HEIGHT, WIDTH, entries_path, tile_path, unpack_entries
from ledger.proofs.merkle.tree import Frontier, fold, leaf_hashes, nodes_above

SHOWN = 20
"""How many differing positions are listed."""


class KeptTree(NamedTuple):
    """The size and the root of a tree of this log, as somebody keeps them."""

    who: str
    size: int
    root: bytes
    """Empty if only the size is known."""
    note: str = ""
    """The signed checkpoint, which proves it to others."""
    log: str = ""
    """The name of the log, if it is known."""


class Published:
    """The published tiles of the log's tree, from the first event that is verified."""

    def __init__(self, view: LogView, size: int, after: int) -> None:
        """Read all tiles. `after` is the number of events verified before."""
        self.view, self.size = view, size
        self.first = after // WIDTH
        self.root: bytes | None = None
        """The root over all tiles; None if one is missing."""
        self.gone: list[str] = []
        self.spoiled: list[str] = []
        self.roots: dict[int, bytes] = {}
        """The root over each full tile."""
        self._read_as: dict[int, bytes] = {}
        """The SHA-256 of each tile of leaves as it was read, because the file can change later."""
        self._read()

    def _read(self) -> None:
        tree = self._edge(self.first * WIDTH) if self.first * WIDTH <= self.size else None
        for index, width in self.tiles():
            hashes = self.tile(0, index, width)
            if hashes is None:
                tree = None
                continue
            self._read_as[index] = sha256(hashes).digest()
            self._check_bundle(index, width, hashes)
            if width == WIDTH:
                self.roots[index] = fold(hashes)
            if tree is not None and width == WIDTH:
                tree.append_full(self.roots[index], HEIGHT)
            elif tree is not None:
                tree.append_many(hashes)
        self.root = None if tree is None else tree.root()
        if not self.first:
            self._check_higher_tiles(b"".join(self.roots.values()))

    def tiles(self) -> Iterator[tuple[int, int]]:
        """Yield the index and the width of each tile of leaves."""
        for index in range(self.first, -(-self.size // WIDTH)):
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
        return self._read_as.get(index) == sha256(leaves).digest()

    def tile(self, level: int, index: int, width: int) -> bytes | None:
        """Return a tile; None, with its path noted, if it is missing or malformed."""
        try:
            hashes = self.view.tile(level, index, width)
        except MerkleError, OSError:
            self.gone.append(tile_path(level, index, width))
            return None
        if len(hashes) != width * HASH_BYTES:
            self.spoiled.append(tile_path(level, index, width))
            return None
        return hashes

    def _edge(self, start: int) -> Frontier | None:
        """Return the tree's right edge after `start` leaves; None if a tile is unreadable."""
        try:
            return frontier_from_tiles(start, self.view.tile)
        except MerkleError, OSError:
            self.gone.append(f"cây {start}")
            return None

    def _check_bundle(self, index: int, width: int, hashes: bytes) -> None:
        """Compare a bundle of entries with its tile of leaves."""
        data = self.view.bundle(index, width)
        if data is None:
            self.gone.append(entries_path(index, width))
            return
        try:
            matches = leaf_hashes(unpack_entries(data)[:width]) == hashes
        except MerkleError:
            matches = False
        if not matches:
            self.spoiled.append(entries_path(index, width))

    def _check_higher_tiles(self, hashes: bytes) -> None:
        """Compare the higher tiles with the hashes computed from the tiles below."""
        level = 1
        while hashes:
            for offset in range(0, len(hashes), WIDTH * HASH_BYTES):
                own_hashes = hashes[offset : offset + WIDTH * HASH_BYTES]
                index = offset // (WIDTH * HASH_BYTES)
                tile_hashes = self.tile(level, index, len(own_hashes) // HASH_BYTES)
                if tile_hashes is not None and tile_hashes != own_hashes:
                    self.spoiled.append(tile_path(level, index, len(own_hashes) // HASH_BYTES))
            full = len(hashes) - len(hashes) % (WIDTH * HASH_BYTES)
            level, hashes = level + 1, nodes_above(hashes[:full], HEIGHT)


def check_tree(
    marks: Marks,
    begin: Frontier,
    trees: Sequence[KeptTree],
    trusted_tree: KeptTree | None,
    tiles: Published | None,
) -> Iterator[Discrepancy]:
    """Compare the ledger's leaves with the roots that others keep, and with the published tiles.

    `begin` is the tree before the first marked event. `trusted_tree` is the largest tree that the
    policy accepts, and `tiles` has its tiles if the ledger is long enough.
    """
    for tree in trees:
        if tree.size > marks.upto:
            says = phrase(
                "{who} có cây {size} sự kiện, sổ chỉ còn {upto}: sổ đã bị lùi",
                who=tree.who,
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
        if roots[trusted_tree.size] == trusted_tree.root:
            yield from _wrong_tiles(tiles, comparison, trusted_tree.root)
        elif tiles.root == trusted_tree.root and comparison.many:
            yield from _wrong_entries(marks, comparison, trusted_tree)
            differing = [tree for tree in differing if tree.size < comparison.first]
    for tree in differing:
        sound = all(marks.state(p) == SOUND for p in range(marks.after + 1, tree.size + 1))
        says = phrase(
            "cây {size} sự kiện của sổ có gốc khác với gốc mà {who} giữ",
            size=tree.size,
            who=tree.who,
        )
        yield Discrepancy(FORK if sound else "tree", WHOLE_LEDGER, _with_note(says, tree))


def _roots(
    marks: Marks, begin: Frontier, sizes: Sequence[int], comparison: _LeafComparison | None
) -> Iterator[tuple[int, bytes]]:
    """Yield the roots over the ledger's leaves at ascending sizes."""
    tree = begin
    for size in sizes:
        while tree.size < size:
            index, offset = divmod(tree.size, WIDTH)
            if not offset and size - tree.size >= WIDTH:
                known_root = comparison.same.get(index) if comparison else None
                tree.append_full(
                    known_root or fold(marks.leaves(index * WIDTH, (index + 1) * WIDTH)), HEIGHT
                )
            else:
                tree.append_many(marks.leaves(tree.size, min(size, (index + 1) * WIDTH)))
        yield size, tree.root()


def _wrong_entries(
    marks: Marks, comparison: _LeafComparison, trusted_tree: KeptTree
) -> Iterator[Discrepancy]:
    """Find the entries that differ from the trusted tree, whose leaves are in the tiles."""
    if comparison.other_history:
        says = phrase(
            "từ vị trí {first} sổ là một lịch sử khác với cây {size} sự kiện của {who}: sổ đã bị "
            "đưa lùi rồi ghi tiếp",
            first=comparison.first,
            size=trusted_tree.size,
            who=trusted_tree.who,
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
    if comparison.many > SHOWN:
        says = phrase(
            "và {count} mục nữa không phải là lá của cây đã ký", count=comparison.many - SHOWN
        )
        yield Discrepancy("tree", phrase("đến vị trí {last}", last=comparison.last), says)


def _with_note(says: str, tree: KeptTree) -> str:
    return join_messages("\n", [says, str(tree.note)]) if tree.note else says


def _wrong_tiles(
    tiles: Published, comparison: _LeafComparison, root: bytes
) -> Iterator[Discrepancy]:
    """Find tiles that differ from the ledger, which has the trusted root."""
    location = phrase("nhật ký")
    if missing := tiles.gone:
        says = phrase(
            "{count} mảnh không còn ({first}…); chạy «thidua log rebuild»",
            count=len(missing),
            first=missing[0],
        )
        yield Discrepancy(GONE, location, says)
    elif tiles.root != root or tiles.spoiled or comparison.many:
        first_wrong = (
            tiles.spoiled[0] if tiles.spoiled else phrase("lá {index}", index=comparison.first - 1)
        )
        says = phrase("mảnh đã công bố không còn là của cây đã ký ({which})", which=first_wrong)
        yield Discrepancy("tiles", location, says)


class _LeafComparison:
    """The positions where the published leaves differ from the ledger's."""

    def __init__(self, marks: Marks, tiles: Published) -> None:
        """Compare them tile by tile, from the first marked event."""
        self.size = tiles.size
        self.positions: list[int] = []
        """The first positions that differ."""
        self.many = self.first = self.last = 0
        self.same: dict[int, bytes] = {}
        """The root over each full tile that equals the ledger's leaves."""
        self._sound = True
        for index, width in tiles.tiles():
            start = max(index * WIDTH, marks.after)
            own_hashes = marks.leaves(start, index * WIDTH + width)
            if index in tiles.roots and tiles.had_leaves(index, own_hashes):
                self.same[index] = tiles.roots[index]
            elif (hashes := tiles.leaves(index, width)) is not None:
                self._compare(marks, start, own_hashes, hashes[len(hashes) - len(own_hashes) :])

    def _compare(self, marks: Marks, start: int, own_hashes: bytes, tile_hashes: bytes) -> None:
        for offset in range(0, len(own_hashes), HASH_BYTES):
            if (
                own_hashes[offset : offset + HASH_BYTES]
                != tile_hashes[offset : offset + HASH_BYTES]
            ):
                position = start + offset // HASH_BYTES + 1
                self._sound = self._sound and marks.state(position) == SOUND
                self.first = self.first or position
                self.last, self.many = position, self.many + 1
                if len(self.positions) < SHOWN:
                    self.positions.append(position)

    @property
    def other_history(self) -> bool:
        """Return whether all entries from the first difference on differ, with valid signatures."""
        return self._sound and self.many == self.size - self.first + 1 > 0

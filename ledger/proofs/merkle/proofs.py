"""Create and verify inclusion and consistency proofs (RFC 6962, sections 2.1.1 and 2.1.2).

The Merkle tree is stored in tiles: runs of up to `WIDTH` (256) hashes from every `HEIGHT`-th (8th)
level. `fold` hashes such a run up to its root. Creating a proof reads O(log n) tiles, each once.
Verifying one needs the trees' sizes and roots from a trusted source, such as a signed checkpoint,
because a proof alone does not determine the tree's size.
"""

from collections.abc import Sequence
from functools import lru_cache

from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MAX_NUMBER, ProofError
from ledger.proofs.merkle.tiles import HEIGHT, WIDTH, Tile, TileReader, checked_tile
from ledger.proofs.merkle.tree import EMPTY_ROOT, Frontier, fold, node_hash


class _Nodes:
    """Computes the nodes of a tree of one size from its tiles, and caches the tiles."""

    def __init__(self, size: int, read_tile: TileReader) -> None:
        self._size = size
        self._read_tile = read_tile
        self._tiles: dict[tuple[int, int], bytes] = {}

    def complete(self, height: int, node_index: int) -> bytes:
        """Return the root of the `node_index`-th complete subtree of 2^height leaves."""
        level, height_in_tile = divmod(height, HEIGHT)
        index, first = divmod(node_index << height_in_tile, WIDTH)
        if (level, index) not in self._tiles:
            width = min(WIDTH, (self._size >> HEIGHT * level) - index * WIDTH)
            self._tiles[level, index] = checked_tile(self._read_tile, Tile(level, index, width))
        tile = self._tiles[level, index]
        below = tile[first * HASH_BYTES : (first + (1 << height_in_tile)) * HASH_BYTES]
        whole_and_lowest = level == 0 and len(tile) == WIDTH * HASH_BYTES
        return fold(below) if whole_and_lowest else _cached_fold(below)

    def edge(self, begin: int, end: int) -> list[bytes]:
        """Return the complete subtrees over leaves [begin, end), largest first.

        `begin` is a multiple of the largest power of two not above `end - begin`, as in every
        subtree that RFC 6962 uses.
        """
        subtrees = []
        while begin < end:
            height = (end - begin).bit_length() - 1
            subtrees.append(self.complete(height, begin >> height))
            begin += 1 << height
        return subtrees

    def root(self, begin: int, end: int) -> bytes:
        """Return MTH(D[begin:end]) of RFC 6962, for at least one leaf."""
        *larger, root = self.edge(begin, end)
        for left in reversed(larger):
            root = node_hash(left, root)
        return root


_cached_fold = lru_cache(maxsize=4096)(fold)
"""`fold` with a cache of at most 16 MB.

Nearly every proof needs the nodes above the lowest tiles and at the right edge, and equal hashes
always have the same parent.
"""


def _split_point(leaves: int) -> int:
    """Return the largest power of two below a number of leaves, where RFC 6962 splits a tree."""
    return 1 << (leaves - 1).bit_length() - 1


def inclusion_proof(index: int, size: int, read_tile: TileReader) -> list[bytes]:
    """Return the audit path of leaf `index` (from 0) in the tree of `size`, from the leaf up."""
    if not 0 <= index < size <= MAX_NUMBER:
        raise ProofError(f"lá {index} không nằm trong cây {size} lá")
    nodes, path = _Nodes(size, read_tile), []
    begin, end = 0, size
    while end - begin > 1:
        middle = begin + _split_point(end - begin)
        if index < middle:
            path.append((middle, end))
            end = middle
        else:
            path.append((begin, middle))
            begin = middle
    return [nodes.root(*span) for span in reversed(path)]


def consistency_proof(old: int, new: int, read_tile: TileReader) -> list[bytes]:
    """Return the proof that the tree of `new` leaves extends the tree of `old` leaves.

    `read_tile` must have the tiles of both. Empty if nothing needs proof: for equal sizes, or an
    `old` of 0 (C2SP tlog-witness).
    """
    if not 0 <= old <= new <= MAX_NUMBER:
        raise ProofError(f"cây không thể lớn từ {old} lên {new} lá")
    if old in {0, new}:
        return []
    nodes, path = _Nodes(new, read_tile), []
    begin, end = 0, new
    while end != old:
        middle = begin + _split_point(end - begin)
        if old <= middle:
            path.append((middle, end))
            end = middle
        else:
            path.append((begin, middle))
            begin = middle
    if begin:  # otherwise this subtree is the old tree, whose root the verifier knows already
        path.append((begin, end))
    return [nodes.root(*span) for span in reversed(path)]


def root_from_tiles(size: int, read_tile: TileReader) -> bytes:
    """Return the root of the tree of `size`, from the tiles at its right edge."""
    return frontier_from_tiles(size, read_tile).root()


def frontier_from_tiles(size: int, read_tile: TileReader) -> Frontier:
    """Return the frontier of the tree of `size`, from the tiles at its right edge."""
    if not 0 <= size <= MAX_NUMBER:
        raise ProofError(f"kích thước cây không hợp lệ: {size}")
    return Frontier(size, _Nodes(size, read_tile).edge(0, size))


def root_by_inclusion(leaf: bytes, index: int, size: int, proof: Sequence[bytes]) -> bytes:
    """Return the root that follows from a leaf hash and its audit path.

    Below the height where the paths of this leaf and of the last leaf meet, each level has a
    sibling on one side; above it, only levels where the path turns right have one.
    """
    if not 0 <= index < size <= MAX_NUMBER:
        raise ProofError(f"lá {index} không nằm trong cây {size} lá")
    below = (index ^ (size - 1)).bit_length()
    _require_hashes((leaf,), 1)
    _require_hashes(proof, below + (index >> below).bit_count())
    root = leaf
    for height, neighbour in enumerate(proof):
        leftward = height >= below or index >> height & 1
        root = node_hash(neighbour, root) if leftward else node_hash(root, neighbour)
    return root


def verify_inclusion(
    leaf: bytes, index: int, size: int, proof: Sequence[bytes], root: bytes
) -> None:
    """Raise ProofError unless the tree of this size and root has the leaf hash at `index`."""
    if root_by_inclusion(leaf, index, size, proof) != root:
        raise ProofError(f"bằng chứng không dẫn từ lá {index} tới gốc của cây {size} lá")


def verify_consistency(
    old: int, new: int, proof: Sequence[bytes], old_root: bytes, new_root: bytes
) -> None:
    """Raise ProofError unless the tree of `new` leaves extends the tree of `old` leaves."""
    if not 0 <= old <= new <= MAX_NUMBER:
        raise ProofError(f"cây không thể lớn từ {old} lên {new} lá")
    _require_hashes((old_root, new_root), 2)
    if old == new:
        _require_hashes(proof, 0)
        roots = old_root, old_root
    elif old == 0:
        _require_hashes(proof, 0)
        roots = EMPTY_ROOT, new_root
    else:
        roots = _roots_by_consistency(old, new, proof, old_root)
    if roots[0] != old_root:
        raise ProofError(f"bằng chứng không dẫn tới gốc của cây {old} lá")
    if roots[1] != new_root:
        raise ProofError(f"bằng chứng không dẫn từ cây {old} lá tới gốc của cây {new} lá")


def _roots_by_consistency(
    old: int, new: int, proof: Sequence[bytes], old_root: bytes
) -> tuple[bytes, bytes]:
    """Return the two roots that follow from a proof, for 0 < old < new.

    It starts at the last complete subtree of the old tree and follows the path of that node. If
    `old` is a power of two, that subtree is the whole old tree; otherwise it is the proof's first
    hash.
    """
    height = (old & -old).bit_length() - 1
    node, last = (old - 1) >> height, (new - 1) >> height
    below = (node ^ last).bit_length()
    is_whole_tree = old == 1 << height
    _require_hashes(proof, (not is_whole_tree) + below + (node >> below).bit_count())
    start, *path = (old_root, *proof) if is_whole_tree else proof
    old_hash = new_hash = start
    for step, neighbour in enumerate(path):
        if step >= below or node >> step & 1:
            old_hash, new_hash = node_hash(neighbour, old_hash), node_hash(neighbour, new_hash)
        else:
            new_hash = node_hash(new_hash, neighbour)
    return old_hash, new_hash


def _require_hashes(hashes: Sequence[bytes], expected: int) -> None:
    """Refuse a number of hashes that does not fit the sizes, and hashes of a wrong length."""
    if len(hashes) != expected:
        raise ProofError(f"có {len(hashes)} giá trị băm, phải là {expected}")
    for number, digest in enumerate(hashes, start=1):
        if len(digest) != HASH_BYTES:
            raise ProofError(
                f"giá trị băm thứ {number} có {len(digest)} byte, phải là {HASH_BYTES}"
            )

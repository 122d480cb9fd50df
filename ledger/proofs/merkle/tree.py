"""The Merkle tree of RFC 6962, section 2.1, with SHA-256: hashes, roots, and the frontier.

Many hashes are passed as one `bytes` object, 32 bytes each, in order. A million leaves take 32 MB
that way and three times as much as a list, and two siblings are a single slice.
"""

from collections.abc import Iterable
from hashlib import sha256

from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MAX_NUMBER, ProofError

EMPTY_ROOT = sha256(b"").digest()
"""The root of a tree without leaves (RFC 6962, section 2.1)."""

LEAF = b"\x00"
"""Prefix of a hashed leaf, so that no leaf can be mistaken for an inner node."""

NODE = b"\x01"
"""Prefix of a hashed inner node."""

_PAIR = 2 * HASH_BYTES
_BLOCK_HEIGHT = 8
_BLOCK_BYTES = HASH_BYTES << _BLOCK_HEIGHT


def leaf_hash(data: bytes) -> bytes:
    """Return the hash of one entry: SHA-256(0x00 ‖ data)."""
    return sha256(LEAF + data).digest()


def leaf_hashes(entries: Iterable[bytes]) -> bytes:
    """Return the hashes of many entries, joined."""
    return b"".join([sha256(LEAF + entry).digest() for entry in entries])


def node_hash(left: bytes, right: bytes) -> bytes:
    """Return the hash of an inner node: SHA-256(0x01 ‖ left ‖ right)."""
    return sha256(NODE + left + right).digest()


def nodes_above(hashes: bytes, heights: int = 1) -> bytes:
    """Return the nodes `heights` levels up; the hashes must come in whole groups of 2^heights."""
    for _ in range(heights):
        hashes = b"".join(
            [
                sha256(NODE + hashes[start : start + _PAIR]).digest()
                for start in range(0, len(hashes), _PAIR)
            ]
        )
    return hashes


def fold(hashes: bytes) -> bytes:
    """Return the root of a tree whose leaves are these joined hashes, one or more.

    A node without a right sibling moves up unchanged. This gives the same tree as RFC 6962's split
    at the largest power of two.
    """
    if not hashes or len(hashes) % HASH_BYTES:
        raise ProofError(f"{len(hashes)} byte không phải là một dãy giá trị băm 32 byte")
    while len(hashes) > HASH_BYTES:
        odd = len(hashes) % _PAIR
        hashes = nodes_above(hashes[: len(hashes) - odd]) + hashes[len(hashes) - odd :]
    return hashes


def root_of(leaves: bytes | Iterable[bytes]) -> bytes:
    """Return the root for leaf hashes, joined or one by one, in order."""
    hashes = leaves if isinstance(leaves, bytes) else b"".join(leaves)
    return fold(hashes) if hashes else EMPTY_ROOT


class Frontier:
    """The frontier of a growing tree: its size and the roots of its complete subtrees.

    They are ordered from the largest, and there is one for each binary 1 in `size`. They are enough
    to compute the root and to add leaves, in O(log n) memory.
    """

    def __init__(self, size: int = 0, hashes: Iterable[bytes] = ()) -> None:
        self.size = size
        self._hashes = list(hashes)
        if not 0 <= size <= MAX_NUMBER:
            raise ProofError(f"kích thước cây không hợp lệ: {size}")
        lengths = {len(digest) for digest in self._hashes}
        if len(self._hashes) != size.bit_count() or lengths - {HASH_BYTES}:
            raise ProofError(f"biên của cây {size} lá phải có {size.bit_count()} giá trị băm")

    def append(self, leaf: bytes) -> None:
        """Add a leaf hash."""
        if len(leaf) != HASH_BYTES:
            raise ProofError(f"giá trị băm của lá có {len(leaf)} byte, phải là {HASH_BYTES}")
        self._push_subtree(leaf, 0)

    def append_many(self, leaves: bytes) -> None:
        """Add joined leaf hashes, with whole blocks of 256 at once."""
        if len(leaves) % HASH_BYTES:
            raise ProofError(f"{len(leaves)} byte không phải là một dãy giá trị băm 32 byte")
        offset = 0
        while offset < len(leaves):
            is_aligned = self.size % (1 << _BLOCK_HEIGHT) == 0
            height = _BLOCK_HEIGHT if is_aligned and len(leaves) - offset >= _BLOCK_BYTES else 0
            length = HASH_BYTES << height
            self._push_subtree(nodes_above(leaves[offset : offset + length], height), height)
            offset += length

    def append_full(self, node: bytes, height: int) -> None:
        """Add a subtree of 2^height leaves by its root; `size` must be a multiple of that."""
        if self.size % (1 << height) or len(node) != HASH_BYTES:
            raise ProofError(f"sau {self.size} lá không thể là một cây đầy đủ cao {height}")
        self._push_subtree(node, height)

    def _push_subtree(self, node: bytes, height: int) -> None:
        """Add a complete subtree of 2^height leaves at the right edge."""
        size = self.size >> height
        while size & 1:
            node = node_hash(self._hashes.pop(), node)
            size >>= 1
        self._hashes.append(node)
        self.size += 1 << height

    def root(self) -> bytes:
        """Return the root of the current tree."""
        if not self._hashes:
            return EMPTY_ROOT
        *larger, root = self._hashes
        for left in reversed(larger):
            root = node_hash(left, root)
        return root

    def hashes(self) -> tuple[bytes, ...]:
        """Return the roots of the complete subtrees, largest first."""
        return tuple(self._hashes)

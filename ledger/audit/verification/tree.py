"""The ledger's entries compared with the log's tree: its tiles, and the roots that others keep.

The signed and witnessed tree decides. An entry that differs from its leaf there was tampered with.
A ledger that is shorter than the tree was rolled back; one that differs from some position to the
end, with valid signatures of the application, is a fork.
"""

from collections.abc import Iterator, Sequence
from hashlib import sha256
from typing import NamedTuple

from ledger.audit.verification.finding import FORK, GONE, WHOLE_LEDGER, Discrepancy, at_event
from ledger.audit.verification.marks import MISSING, SOUND, Marks
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, joined
from ledger.log.view import LogView
from ledger.proofs.merkle.proofs import frontier_from_tiles
from ledger.proofs.merkle.reading import HASH_BYTES, MerkleError
from ledger.proofs.merkle.tiles import HEIGHT, WIDTH, entries_path, tile_path, unpack_entries
from ledger.proofs.merkle.tree import Frontier, fold, leaf_hashes, raised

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
        for n, width in self.tiles():
            hashes = self.tile(0, n, width)
            if hashes is None:
                tree = None
                continue
            self._read_as[n] = sha256(hashes).digest()
            self._bundle(n, width, hashes)
            if width == WIDTH:
                self.roots[n] = fold(hashes)
            if tree is not None and width == WIDTH:
                tree.append_full(self.roots[n], HEIGHT)
            elif tree is not None:
                tree.append_many(hashes)
        self.root = None if tree is None else tree.root()
        if not self.first:
            self._higher(b"".join(self.roots.values()))

    def tiles(self) -> Iterator[tuple[int, int]]:
        """Yield the index and the width of each tile of leaves."""
        for n in range(self.first, -(-self.size // WIDTH)):
            yield n, min(WIDTH, self.size - n * WIDTH)

    def leaves(self, n: int, width: int) -> bytes | None:
        """Read a tile of leaves again; None if it is missing or has changed."""
        try:
            hashes = self.view.tile(0, n, width)
        except MerkleError, OSError:
            return None
        return hashes if self.are(n, hashes) else None

    def are(self, n: int, leaves: bytes) -> bool:
        """Return whether a tile had these leaves when it was first read."""
        return self._read_as.get(n) == sha256(leaves).digest()

    def tile(self, level: int, n: int, width: int) -> bytes | None:
        """Return a tile; None, with its path noted, if it is missing or malformed."""
        try:
            hashes = self.view.tile(level, n, width)
        except MerkleError, OSError:
            self.gone.append(tile_path(level, n, width))
            return None
        if len(hashes) != width * HASH_BYTES:
            self.spoiled.append(tile_path(level, n, width))
            return None
        return hashes

    def _edge(self, begun: int) -> Frontier | None:
        try:
            return frontier_from_tiles(begun, self.view.tile)
        except MerkleError, OSError:
            self.gone.append(f"cây {begun}")
            return None

    def _bundle(self, n: int, width: int, hashes: bytes) -> None:
        """Compare a bundle of entries with its tile of leaves."""
        data = self.view.bundle(n, width)
        if data is None:
            self.gone.append(entries_path(n, width))
            return
        try:
            same = leaf_hashes(unpack_entries(data)[:width]) == hashes
        except MerkleError:
            same = False
        if not same:
            self.spoiled.append(entries_path(n, width))

    def _higher(self, hashes: bytes) -> None:
        """Compare the higher tiles with the hashes computed from the tiles below."""
        level = 1
        while hashes:
            for at in range(0, len(hashes), WIDTH * HASH_BYTES):
                ours = hashes[at : at + WIDTH * HASH_BYTES]
                n = at // (WIDTH * HASH_BYTES)
                theirs = self.tile(level, n, len(ours) // HASH_BYTES)
                if theirs is not None and theirs != ours:
                    self.spoiled.append(tile_path(level, n, len(ours) // HASH_BYTES))
            full = len(hashes) - len(hashes) % (WIDTH * HASH_BYTES)
            level, hashes = level + 1, raised(hashes[:full], HEIGHT)


def check_tree(
    marks: Marks,
    begin: Frontier,
    kept: Sequence[KeptTree],
    trusted: KeptTree | None,
    published: Published | None,
) -> Iterator[Discrepancy]:
    """Compare the ledger's leaves with the roots that others keep, and with the published tiles.

    `begin` is the tree before the first marked event. `trusted` is the largest tree that the policy
    accepts, and `published` has its tiles if the ledger is long enough.
    """
    for one in kept:
        if one.size > marks.upto:
            says = phrase(
                "{who} có cây {size} sự kiện, sổ chỉ còn {upto}: sổ đã bị lùi",
                who=one.who,
                size=one.size,
                upto=marks.upto,
            )
            yield Discrepancy(FORK, WHOLE_LEDGER, _shown(says, one))
    here = [one for one in kept if one.root and marks.after <= one.size <= marks.upto]
    here.sort(key=lambda one: one.size)
    compared = _Compared(marks, published) if published is not None else None
    roots = dict(_roots(marks, begin, [one.size for one in here], compared))
    differing = [one for one in here if roots[one.size] != one.root]
    if trusted is not None and published is not None and compared is not None:
        if roots[trusted.size] == trusted.root:
            yield from _wrong_tiles(published, compared, trusted.root)
        elif published.root == trusted.root and compared.many:
            yield from _wrong_entries(marks, compared, trusted)
            differing = [one for one in differing if one.size < compared.first]
    for one in differing:
        sound = all(marks.state(p) == SOUND for p in range(marks.after + 1, one.size + 1))
        says = phrase(
            "cây {size} sự kiện của sổ có gốc khác với gốc mà {who} giữ", size=one.size, who=one.who
        )
        yield Discrepancy(FORK if sound else "tree", WHOLE_LEDGER, _shown(says, one))


def _roots(
    marks: Marks, begin: Frontier, sizes: Sequence[int], compared: _Compared | None
) -> Iterator[tuple[int, bytes]]:
    """Yield the roots over the ledger's leaves at ascending sizes."""
    tree = begin
    for size in sizes:
        while tree.size < size:
            n, within = divmod(tree.size, WIDTH)
            if not within and size - tree.size >= WIDTH:
                same = compared.same.get(n) if compared else None
                tree.append_full(same or fold(marks.leaves(n * WIDTH, (n + 1) * WIDTH)), HEIGHT)
            else:
                tree.append_many(marks.leaves(tree.size, min(size, (n + 1) * WIDTH)))
        yield size, tree.root()


def _wrong_entries(marks: Marks, compared: _Compared, trusted: KeptTree) -> Iterator[Discrepancy]:
    """Find the entries that differ from the trusted tree, whose leaves are in the tiles."""
    if compared.other_history:
        says = phrase(
            "từ vị trí {first} sổ là một lịch sử khác với cây {size} sự kiện của {who}: sổ đã bị "
            "đưa lùi rồi ghi tiếp",
            first=compared.first,
            size=trusted.size,
            who=trusted.who,
        )
        yield Discrepancy(FORK, WHOLE_LEDGER, _shown(says, trusted))
        return
    for position in compared.positions:
        said = "thiếu, mà là" if marks.state(position) == MISSING else "mục không phải là"
        yield Discrepancy(
            "tree",
            at_event(position),
            both(
                f"{said} lá {position - 1} của cây đã ký",
                "The entry is missing, or is not the one in the signed log.",
            ),
        )
    if compared.many > SHOWN:
        says = phrase(
            "và {count} mục nữa không phải là lá của cây đã ký", count=compared.many - SHOWN
        )
        yield Discrepancy("tree", phrase("đến vị trí {last}", last=compared.last), says)


def _shown(says: str, one: KeptTree) -> str:
    return joined("\n", [says, str(one.note)]) if one.note else says


def _wrong_tiles(published: Published, compared: _Compared, root: bytes) -> Iterator[Discrepancy]:
    """Find tiles that differ from the ledger, which has the trusted root."""
    where = phrase("nhật ký")
    if gone := published.gone:
        says = phrase(
            "{count} mảnh không còn ({first}…); chạy «thidua log rebuild»",
            count=len(gone),
            first=gone[0],
        )
        yield Discrepancy(GONE, where, says)
    elif published.root != root or published.spoiled or compared.many:
        which = (
            published.spoiled[0]
            if published.spoiled
            else phrase("lá {index}", index=compared.first - 1)
        )
        says = phrase("mảnh đã công bố không còn là của cây đã ký ({which})", which=which)
        yield Discrepancy("tiles", where, says)


class _Compared:
    """The positions where the published leaves differ from the ledger's."""

    def __init__(self, marks: Marks, published: Published) -> None:
        """Compare them tile by tile, from the first marked event."""
        self.size = published.size
        self.positions: list[int] = []
        """The first positions that differ."""
        self.many = self.first = self.last = 0
        self.same: dict[int, bytes] = {}
        """The root over each full tile that equals the ledger's leaves."""
        self._sound = True
        for n, width in published.tiles():
            begun = max(n * WIDTH, marks.after)
            ours = marks.leaves(begun, n * WIDTH + width)
            if n in published.roots and published.are(n, ours):
                self.same[n] = published.roots[n]
            elif (hashes := published.leaves(n, width)) is not None:
                self._compare(marks, begun, ours, hashes[len(hashes) - len(ours) :])

    def _compare(self, marks: Marks, begun: int, ours: bytes, theirs: bytes) -> None:
        for at in range(0, len(ours), HASH_BYTES):
            if ours[at : at + HASH_BYTES] != theirs[at : at + HASH_BYTES]:
                position = begun + at // HASH_BYTES + 1
                self._sound = self._sound and marks.state(position) == SOUND
                self.first = self.first or position
                self.last, self.many = position, self.many + 1
                if len(self.positions) < SHOWN:
                    self.positions.append(position)

    @property
    def other_history(self) -> bool:
        """Return whether all entries from the first difference on differ, with valid signatures."""
        return self._sound and self.many == self.size - self.first + 1 > 0

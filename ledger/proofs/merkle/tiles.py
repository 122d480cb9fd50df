"""Tiles and entry bundles of C2SP tlog-tiles (https://c2sp.org/tlog-tiles): paths and contents.

A tile is a sequence of up to 256 hashes of one level, 32 bytes each. A hash at level L+1 is the
root of a full tile at level L. Paths, widths and bundles follow that specification ("Merkle Tree",
"Partial Tiles", "Log entries").
"""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from ledger.proofs.merkle.strict_parsing import (
    HASH_BYTES,
    MAX_NUMBER,
    MalformedText,
    ProofError,
    quote_excerpt,
)
from ledger.proofs.merkle.tree import nodes_above

HEIGHT = 8
"""The height of a tile: eight levels of the tree form one level of tiles."""

WIDTH = 1 << HEIGHT
"""The number of hashes in a full tile, and of entries in a full bundle."""

ENTRY_BYTES = 2**16 - 1
"""The longest entry, in bytes: its length is stored in two bytes."""

TileReader = Callable[[int, int, int], bytes]
"""Returns the `width` * 32 bytes of the tile (level, n, width), perhaps cut from a wider one."""

_HIGHEST_LEVEL = 63
_FULL_BYTES = WIDTH * HASH_BYTES
_CHUNK_BYTES = WIDTH * _FULL_BYTES
_PATH = re.compile(
    r"tile/(?P<level>entries|0|[1-9][0-9]?)"
    r"/(?P<n>(?:x[0-9]{3}/){0,6}[0-9]{3})(?:\.p/(?P<width>[1-9][0-9]{0,2}))?"
)


class Tile(NamedTuple):
    """A tile: its level from the leaves up, its index there, its number of hashes (1 to 256)."""

    level: int
    n: int
    width: int = WIDTH


class Bundle(NamedTuple):
    """A bundle of entries: its index and its number of entries (1 to 256)."""

    n: int
    width: int = WIDTH


def tile_path(level: int, index: int, width: int = WIDTH) -> str:
    """Return the path of a tile, relative to the log's prefix: `tile/0/x001/234`, `….p/17`."""
    if not 0 <= level <= _HIGHEST_LEVEL:
        raise ProofError(f"không có mảnh ở tầng {level}")
    return f"tile/{level}/{_index_path(index, width)}"


def entries_path(index: int, width: int = WIDTH) -> str:
    """Return the path of a bundle of entries: `tile/entries/x001/234`, `….p/17`."""
    return f"tile/entries/{_index_path(index, width)}"


def _index_path(index: int, width: int) -> str:
    """Return the index in groups of three digits, all but the last with an x, and the width."""
    if index < 0 or not 1 <= width <= WIDTH:
        raise ProofError(f"không có mảnh số {index} rộng {width}")
    digits = str(index)
    digits = digits.zfill(-(-len(digits) // 3) * 3)
    groups = [digits[offset : offset + 3] for offset in range(0, len(digits), 3)]
    path = "/".join([*(f"x{group}" for group in groups[:-1]), groups[-1]])
    return path if width == WIDTH else f"{path}.p/{width}"


def read_path(path: str) -> Tile | Bundle:
    """Return the tile or bundle that a path names. Raises MalformedText unless it is canonical."""
    match = _PATH.fullmatch(path)
    if match is None:
        raise MalformedText("đường dẫn", f"không phải đường dẫn của mảnh: {quote_excerpt(path)}")
    index = int(match["n"].replace("x", "").replace("/", ""))
    width = int(match["width"] or WIDTH)
    target = (
        Bundle(index, width)
        if match["level"] == "entries"
        else Tile(int(match["level"]), index, width)
    )
    if (
        index > MAX_NUMBER
        or width > WIDTH
        or (isinstance(target, Tile) and target.level > _HIGHEST_LEVEL)
    ):
        raise MalformedText("đường dẫn", f"không có mảnh như vậy: {quote_excerpt(path)}")
    canonical_path = entries_path(*target) if isinstance(target, Bundle) else tile_path(*target)
    if canonical_path != path:
        raise MalformedText("đường dẫn", f"viết không chuẩn: {quote_excerpt(path)}")
    return target


def tiles_of(old_size: int, new_size: int) -> Iterator[Tile]:
    """Yield the tiles that are new or wider at `new_size` than at `old_size`."""
    _require_growth(old_size, new_size)
    level = 0
    while new := new_size >> HEIGHT * level:
        old = old_size >> HEIGHT * level
        if new > old:
            for index in range(old // WIDTH, -(-new // WIDTH)):
                yield Tile(level, index, min(WIDTH, new - index * WIDTH))
        level += 1


def bundles_of(old_size: int, new_size: int) -> Iterator[Bundle]:
    """Yield the bundles that are new or longer at `new_size` than at `old_size`."""
    _require_growth(old_size, new_size)
    if new_size == old_size:
        return
    for index in range(old_size // WIDTH, -(-new_size // WIDTH)):
        yield Bundle(index, min(WIDTH, new_size - index * WIDTH))


def new_tiles(old_size: int, leaves: bytes, read_tile: TileReader) -> Iterator[tuple[Tile, bytes]]:
    """Yield the tiles of `tiles_of` with their bytes, given the joined hashes of the new leaves.

    This reads the partial tiles at the right edge of the old tree, at most one per level. It needs
    about as much memory as the leaf hashes themselves.
    """
    if len(leaves) % HASH_BYTES:
        raise ProofError(f"{len(leaves)} byte không phải là một dãy giá trị băm 32 byte")
    level, old, new_hashes = 0, old_size, leaves
    while new_hashes:
        old_width = old % WIDTH
        edge = checked_tile(read_tile, Tile(level, old // WIDTH, old_width)) if old_width else b""
        run = edge + new_hashes
        for offset in range(0, len(run), _FULL_BYTES):
            hashes = run[offset : offset + _FULL_BYTES]
            index = old // WIDTH + offset // _FULL_BYTES
            yield Tile(level, index, len(hashes) // HASH_BYTES), hashes
        # The root of each tile that is now full becomes a new hash on the next level.
        full = len(run) - len(run) % _FULL_BYTES
        new_hashes = b"".join(
            nodes_above(run[offset : min(offset + _CHUNK_BYTES, full)], HEIGHT)
            for offset in range(0, full, _CHUNK_BYTES)
        )
        level, old = level + 1, old >> HEIGHT


def checked_tile(read_tile: TileReader, tile: Tile) -> bytes:
    """Return the bytes of a tile. Raises ProofError if the reader returns a wrong length."""
    hashes = read_tile(*tile)
    if len(hashes) != tile.width * HASH_BYTES:
        raise ProofError(
            f"mảnh {tile_path(*tile)} có {len(hashes)} byte, phải là {tile.width * HASH_BYTES}"
        )
    return hashes


def pack_entries(entries: Sequence[bytes]) -> bytes:
    """Return a bundle: up to 256 entries, each preceded by its length in two bytes, big-endian."""
    if not 1 <= len(entries) <= WIDTH:
        raise ProofError(f"một gói có từ 1 đến {WIDTH} bản ghi, không phải {len(entries)}")
    for entry in entries:
        if len(entry) > ENTRY_BYTES:
            raise ProofError(f"bản ghi dài {len(entry)} byte, nhiều nhất là {ENTRY_BYTES}")
    return b"".join([len(entry).to_bytes(2, "big") + entry for entry in entries])


def unpack_entries(data: bytes) -> list[bytes]:
    """Return a bundle's entries. Raises MalformedText for none, over 256, or a truncated one."""
    entries: list[bytes] = []
    offset, size = 0, len(data)
    while offset < size:
        begin = offset + 2
        if begin > size or (end := begin + (data[offset] << 8 | data[offset + 1])) > size:
            raise MalformedText(f"byte {offset}", "bản ghi bị cắt")
        if len(entries) == WIDTH:
            raise MalformedText(f"byte {offset}", f"quá {WIDTH} bản ghi trong một gói")
        entries.append(data[begin:end])
        offset = end
    if not entries:
        raise MalformedText("gói bản ghi", "trống")
    return entries


def _require_growth(old_size: int, new_size: int) -> None:
    """Refuse a new size that is smaller than the old one."""
    if not 0 <= old_size <= new_size <= MAX_NUMBER:
        raise ProofError(f"cây không thể lớn từ {old_size} lên {new_size} lá")

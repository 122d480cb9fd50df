"""Rebuild the published tiles from the ledger's entries if they are missing or corrupt.

The entries are the leaves of a Merkle tree, whose hashes are published in files called tiles. The
"integrator" adds entries to that tree, and keeps its own record of how far it got.

The new tiles are written next to the old ones. They replace them only if their tree has the root
that the integrator reached and the root that was signed last. If entries were changed meanwhile,
the roots differ and nothing is replaced.
"""

import shutil
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

from psycopg.rows import scalar_row

from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import Alarm
from ledger.log.entry_checks import connect_to_journal
from ledger.log.integrator import BATCH_SIZE, hold_directory
from ledger.log.publisher import Publisher
from ledger.log.signer import SignedTree
from ledger.log.tree_state import IntegratedTree, tree_state_file
from ledger.log.view import LogView
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import ProofError
from ledger.proofs.merkle.tree import leaf_hashes
from ledger.proofs.signing.signatures import verify

_ENTRIES = "select entry from ledger.entries where position between %s and %s order by position"


def rebuild(
    directory: Path, conninfo: str, last_signed: SignedTree, report: Callable[[int, int], None]
) -> int:
    """Rebuild all published tiles, and return the number of entries.

    `report` is called with the counts done and in total. Raises Alarm, replacing nothing, if
    the entries differ from those that were integrated and signed. Raises IntegratorBusy if the log
    is running; it must be stopped first.
    """
    draft = directory / "rebuilt"
    with hold_directory(directory), closing(IntegratedTree(tree_state_file(directory))) as tree:
        shutil.rmtree(draft, ignore_errors=True)
        size = tree.size
        if last_signed.size > size:
            raise Alarm("BEHIND", f"đã ký cây {last_signed.size} mục, ở đây mới tích hợp {size}")
        with closing(IntegratedTree(tree_state_file(draft))) as new_tree:
            publisher = Publisher(draft / "public")
            read_draft = LogView(draft, verify).tile
            for entries in _entry_batches(conninfo, size):
                grown = new_tree.with_entries(entries, leaf_hashes(entries))
                publisher.write(grown.tiles, grown.bundles)
                new_tree.store(grown)
                report(new_tree.size, size)
            publisher.write(*new_tree.partial_tiles())
            read_tile = new_tree.tile_reader(read_draft)
            is_same = new_tree.size == size and (
                (root_from_tiles(size, read_tile), root_from_tiles(last_signed.size, read_tile))
                == (root_from_tiles(size, tree.tile_reader(_refuse_tile)), last_signed.root)
            )
        if not is_same:
            raise Alarm("OTHER", "các mục trong sổ không còn là các mục đã tích hợp và đã ký")
        if size:
            _replace_directory(draft / "public" / "tile", directory / "public" / "tile")
        shutil.rmtree(draft)
        return size


def _entry_batches(conninfo: str, size: int) -> Iterator[list[bytes]]:
    """Yield all entries up to a position, in order, in batches."""
    with connect_to_journal(conninfo) as connection:
        cursor = connection.cursor(row_factory=scalar_row, binary=True)
        for first in range(1, size + 1, BATCH_SIZE):
            yield cursor.execute(_ENTRIES, (first, min(first + BATCH_SIZE - 1, size))).fetchall()


def _refuse_tile(*tile: int) -> bytes:
    """Refuse to read a tile: computing the root needs only the incomplete ones."""
    raise ProofError(f"không có mảnh {tile}")


def _replace_directory(new: Path, old: Path) -> None:
    """Replace a directory, if it exists, by another; a crash in between leaves both on disk."""
    backup = old.with_name(f".{old.name}.old")
    shutil.rmtree(backup, ignore_errors=True)
    old.parent.mkdir(parents=True, exist_ok=True)
    if path_exists(old):
        old.rename(backup)
    new.rename(old)
    shutil.rmtree(backup, ignore_errors=True)

"""Write the public files of the transparency log, a Merkle tree over the ledger's signed entries.

A tile holds up to 256 hashes of the tree, and a bundle up to 256 entries. A checkpoint is the
tree's signed size and root. Only the file of the newest checkpoint ever changes.

    public/tile/<L>/<N>[.p/<W>]        tile N of level L, partial if it has only W hashes
    public/tile/entries/<N>[.p/<W>]    bundle N
    public/checkpoints/<size>          every checkpoint published, and <size>.tsr its timestamp
    public/checkpoint                  the newest one

https://c2sp.org/tlog-tiles: any web server may serve them. A partial tile is deleted when the full
one exists, as that specification allows; nothing else is ever deleted.
"""

import shutil
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from ledger.kernel import durable
from ledger.kernel.durable import FileDiffers
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import Alarm
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.strict_parsing import ProofError
from ledger.proofs.merkle.tiles import HEIGHT, Bundle, Tile, entries_path, pack_entries, tile_path


class Publisher:
    """The only writer of the public directory."""

    def __init__(self, directory: Path) -> None:
        """Take the public directory."""
        self.directory = directory

    def write(self, tiles: Mapping[Tile, bytes], bundles: Mapping[Bundle, Iterable[bytes]]) -> None:
        """Write tiles and bundles; they are on disk when this returns.

        Raises Alarm if one exists with other content: the recorded events are not the published
        ones.
        """
        files = {self.directory / tile_path(*tile): data for tile, data in tiles.items()}
        files |= {
            self.directory / entries_path(*bundle): pack_entries(list(entries))
            for bundle, entries in bundles.items()
        }
        try:
            durable.write_once(files)
        except FileDiffers as differs:
            raise Alarm("TILE", f"{differs}: điều đã công bố khác với sổ") from None
        for file in [*files]:
            if file.name.isdigit():  # a full tile or bundle makes its `.p` directory obsolete
                shutil.rmtree(file.with_name(f"{file.name}.p"), ignore_errors=True)

    def expect_tiles(self, size: int) -> None:
        """Check that the first and the last complete tile of each level exist, and the bundles.

        Raises ProofError if one is missing; then others probably are too.
        """
        level = 0
        while complete_tiles := size >> (HEIGHT * (level + 1)):  # a tile has 2**HEIGHT hashes
            first_and_last = (0, complete_tiles - 1)
            paths = [tile_path(level, index) for index in first_and_last]
            if level == 0:  # each tile of leaves has a bundle with their entries
                paths += [entries_path(index) for index in first_and_last]
            for path in paths:
                if not path_exists(self.directory / path):
                    raise ProofError(f"nhật ký không còn mảnh {path}")
            level += 1

    def publish(self, note: Note, accepted: Callable[[Note], bool]) -> None:
        """Publish a signed checkpoint, both under its size and as the newest one.

        A crash may have happened between writing the two files. So an existing checkpoint of this
        size is kept if it is still `accepted`, that is, its signatures satisfy the log's policy.
        Raises Alarm if that one has other content.
        """
        checkpoint = Checkpoint.parse(note.text)
        sized_file = self.directory / "checkpoints" / str(checkpoint.size)
        try:
            durable.write_once({sized_file: note.bytes()})
        except FileDiffers as differs:
            before = Note.parse(sized_file.read_bytes())
            if before.text != note.text:
                raise Alarm("CHECKPOINT", f"{differs}: hai gốc của một cây") from None
            note = before if accepted(before) else note
        durable.replace(self.directory / "checkpoint", note.bytes())

    def stamp(self, size: int, answer: bytes) -> None:
        """Store the timestamp of a published checkpoint next to it."""
        durable.replace(self.directory / "checkpoints" / f"{size}.tsr", answer)

"""The published files: tiles, bundles and checkpoints never change, except the newest checkpoint.

    public/tile/<L>/<N>[.p/<W>]        tiles; entries/<N>[.p/<W>] are the entries themselves
    public/checkpoints/<size>          every checkpoint published, and <size>.tsr its timestamp
    public/checkpoint                  the newest one

https://c2sp.org/tlog-tiles: any web server may serve them. A partial tile is deleted when the full
one exists, as that specification allows; nothing else is ever deleted.
"""

import shutil
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from ledger.kernel import durable
from ledger.kernel.durable import Differs
from ledger.kernel.system_errors import is_there
from ledger.log.alarm import Alarm
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.reading import ProofError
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
        except Differs as differs:
            raise Alarm("TILE", f"{differs}: điều đã công bố khác với sổ") from None
        for file in [*files]:
            if file.name.isdigit():
                shutil.rmtree(file.with_name(f"{file.name}.p"), ignore_errors=True)

    def expect(self, size: int) -> None:
        """Check that the first and the last complete tile of each level exist, and the bundles.

        Raises ProofError if one is missing; then others probably are too.
        """
        level = 0
        while full := size >> HEIGHT * (level + 1):
            paths = [tile_path(level, n) for n in (0, full - 1)]
            paths += [entries_path(n) for n in (0, full - 1)] if level == 0 else []
            for path in paths:
                if not is_there(self.directory / path):
                    raise ProofError(f"nhật ký không còn mảnh {path}")
            level += 1

    def publish(self, note: Note, accepted: Callable[[Note], bool]) -> None:
        """Publish a checkpoint that the policy accepts.

        If there is one of the same size, it is kept as long as the policy accepts it: a crash may
        have happened between writing the two files.
        """
        checkpoint = Checkpoint.parse(note.text)
        sized_file = self.directory / "checkpoints" / str(checkpoint.size)
        try:
            durable.write_once({sized_file: note.bytes()})
        except Differs as differs:
            before = Note.parse(sized_file.read_bytes())
            if before.text != note.text:
                raise Alarm("CHECKPOINT", f"{differs}: hai gốc của một cây") from None
            note = before if accepted(before) else note
        durable.replace(self.directory / "checkpoint", note.bytes())

    def stamp(self, size: int, answer: bytes) -> None:
        """Store the timestamp of a published checkpoint next to it."""
        durable.replace(self.directory / "checkpoints" / f"{size}.tsr", answer)

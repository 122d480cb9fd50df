"""One entry's proof in one file, verified offline: C2SP tlog-proof.

https://c2sp.org/tlog-proof, "Format" and "Verifying a tlog proof".
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Self

from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note, Verify
from ledger.proofs.merkle.policy import AcceptedCheckpoint, Policy
from ledger.proofs.merkle.proofs import verify_inclusion
from ledger.proofs.merkle.strict_parsing import (
    MalformedText,
    at_line,
    base64_of,
    parse_base64,
    parse_decimal,
    parse_hashes,
    parse_lines,
)

HEADING = "c2sp.org/tlog-proof@v1"
_EXTRA = "extra "
_INDEX = "index "


@dataclass(frozen=True, slots=True)
class TlogProof:
    """The index of an entry (from 0), its audit path, and the checkpoint that it is proven in.

    `extra` is not covered by any signature.
    """

    index: int
    hashes: Sequence[bytes]
    note: Note
    extra: bytes | None = None

    @classmethod
    def parse(cls, data: bytes | str) -> Self:
        """Parse a proof file. Raises MalformedText if it, or its checkpoint, is invalid."""
        lines = parse_lines(data, "bằng chứng")
        if lines[0] != HEADING:
            raise MalformedText(at_line(1), f"không phải {HEADING}")
        cursor, extra = 1, None
        if lines[cursor:] and lines[cursor].startswith(_EXTRA):
            extra = parse_base64(lines[cursor].removeprefix(_EXTRA), at_line(cursor + 1))
            cursor += 1
        if not lines[cursor:] or not lines[cursor].startswith(_INDEX):
            raise MalformedText(at_line(cursor + 1), "thiếu dòng index")
        index = parse_decimal(lines[cursor].removeprefix(_INDEX), at_line(cursor + 1))
        cursor += 1
        hashes, note = split_at_blank(lines, cursor)
        return cls(index, hashes, note, extra)

    def text(self) -> str:
        """Return the text of the file."""
        extra = [] if self.extra is None else [_EXTRA + base64_of(self.extra)]
        lines = [HEADING, *extra, f"{_INDEX}{self.index}", *map(base64_of, self.hashes), ""]
        return "".join(f"{line}\n" for line in lines) + self.note.full_text()

    def checkpoint(self) -> Checkpoint:
        """Return the checkpoint in the note, unverified."""
        return Checkpoint.parse(self.note.text)

    def open(self, leaf: bytes, policy: Policy, verify: Verify) -> AcceptedCheckpoint:
        """Return the trusted checkpoint, after checking that it has this leaf hash at `index`.

        Raises NoteError if the policy does not accept the checkpoint, and ProofError if its
        tree does not include the entry.
        """
        trusted_checkpoint = policy.open(self.note, verify)
        tree = trusted_checkpoint.checkpoint
        verify_inclusion(leaf, self.index, tree.size, self.hashes, tree.root)
        return trusted_checkpoint


def split_at_blank(lines: list[str], start: int) -> tuple[tuple[bytes, ...], Note]:
    """Return the hashes from line `start` (from 0) to the blank line, and the note after it."""
    if "" not in lines[start:]:
        raise MalformedText(at_line(len(lines) + 1), "thiếu dòng trống trước điểm kiểm")
    blank = lines.index("", start)
    hashes = parse_hashes(lines[start:blank], start + 1)
    first = blank + 2
    below = "".join(f"{line}\n" for line in lines[blank + 1 :])
    if not below:
        raise MalformedText(at_line(first), "thiếu điểm kiểm")
    note = Note.parse(below, first)
    Checkpoint.parse(note.text, first)
    return hashes, note

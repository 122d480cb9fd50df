"""The messages between a log and a witness: C2SP tlog-witness, add-checkpoint.

https://c2sp.org/tlog-witness: the body of the request, the bodies of the answers, and the path of
the last checkpoint that a witness has cosigned. The witness itself decides on the answer.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import Self

from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import MAX_SIGNATURES, Note, SignatureLine
from ledger.proofs.merkle.proof_text import split_at_blank
from ledger.proofs.merkle.strict_parsing import (
    MalformedText,
    at_line,
    base64_of,
    parse_decimal,
    parse_lines,
)

SIZE_TYPE = "text/x.tlog.size"
"""The media type of an answer that contains only the size last cosigned (409)."""

_OLD = "old "


@dataclass(frozen=True, slots=True)
class AddCheckpoint:
    """A request for a cosignature: the old size, the consistency proof, and the new checkpoint."""

    old: int
    proof: Sequence[bytes]
    note: Note

    @classmethod
    def parse(cls, data: bytes | str) -> Self:
        """Parse a request body. Raises MalformedText, which a witness answers with 400."""
        lines = parse_lines(data, "yêu cầu đồng ký")
        if not lines[0].startswith(_OLD):
            raise MalformedText(at_line(1), "thiếu dòng old")
        old = parse_decimal(lines[0].removeprefix(_OLD), at_line(1))
        return cls(old, *split_at_blank(lines, 1))

    def text(self) -> str:
        """Return the request as a body."""
        lines = [f"{_OLD}{self.old}", *map(base64_of, self.proof), ""]
        return "".join(f"{line}\n" for line in lines) + self.note.full_text()

    def checkpoint(self) -> Checkpoint:
        """Return the checkpoint to be cosigned, unverified."""
        return Checkpoint.parse(self.note.text)


def read_signatures(data: bytes | str) -> tuple[SignatureLine, ...]:
    """Return the signature lines of an answer, at least one; they are not verified."""
    lines = parse_lines(data, "trả lời của nhân chứng")
    if len(lines) > MAX_SIGNATURES:
        raise MalformedText("trả lời của nhân chứng", f"quá {MAX_SIGNATURES} chữ ký")
    return tuple(SignatureLine.parse(line, at_line(i)) for i, line in enumerate(lines, start=1))


def read_size(data: bytes | str) -> int:
    """Return the last cosigned size from a conflict answer (409)."""
    lines = parse_lines(data, "kích thước đã đồng ký")
    if len(lines) != 1:
        raise MalformedText(at_line(2), "thừa dòng")
    return parse_decimal(lines[0], at_line(1))


def checkpoint_path(origin: str) -> str:
    """Return the path of a log's last checkpoint, relative to the witness's monitoring prefix."""
    return f"{sha256(origin.encode()).hexdigest()}/checkpoint"
